# Prints the findings of golangci-lint in the second file, and fails if it has printed any. The findings of `linters`
# count only on the lines that the patch in the first file adds.

FILENAME == ARGV[1] {
  if (/^\+\+\+ /) {
    file = substr($2, 3)
  } else if (/^@@ /) {
    line = int($3)
  } else if (/^\+/) {
    added[file ":" line++] = 1
  } else if (/^ /) {
    line++
  }
  next
}

{
  split($0, place, ":")
  if ($0 !~ "\\((" linters ")\\)$" || (place[1] ":" place[2]) in added) {
    print
    found = 1
  }
}

END { exit found }
