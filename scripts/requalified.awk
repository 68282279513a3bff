# Turns the added lines of a patch into context if they have only moved to another package, which changes qualifiers
# and capitals. The first file has the removed lines, the second the patch. Short lines stay: they match by chance.

function normalised(line) {
  gsub(/[A-Za-z0-9_]+\./, "", line)
  gsub(/\(\)|[ \t]/, "", line)
  return tolower(line)
}

FILENAME == ARGV[1] {
  removed[normalised($0)] = 1
  next
}

/^\+/ && length($0) > 80 && normalised(substr($0, 2)) in removed {
  print " " substr($0, 2)
  next
}

{ print }
