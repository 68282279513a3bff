# Adds up the lines of timed.sh by package: USER SYSTEM ACTION PACKAGE, and "[PACKAGE.test]" if it was compiled for the
# tests of that package.

$1 ~ /^[0-9]/ && NF >= 4 {
  gsub(/,/, ".") # the shell may write decimal commas
  package = $NF
  gsub(/^\[|(\.test)?\]?$/, "", package)
  if (package != "parley" && !sub(/^parley\//, "", package)) {
    package = "(libraries)"
  }
  action = ($3 == "run" || $3 == "link") ? $3 : "compile"
  add(package, action, $1 + $2)
  add("(all packages)", action, $1 + $2)
}

function add(package, action, seconds) {
  total[package] += seconds
  part[package, action] += seconds
}

END {
  for (package in total) {
    printf "%8.1f %8.1f %8.1f %8.1f  %s\n", total[package],
      part[package, "compile"], part[package, "link"], part[package, "run"], package
  }
}
