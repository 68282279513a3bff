# Prints the findings of golangci-lint in the second file, and fails if it has printed any. The findings of `linters`
# count only on the lines that the first file lists as FILE:LINE.

FILENAME == ARGV[1] {
  added[$0]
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
