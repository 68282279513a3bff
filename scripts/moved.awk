# Prints FILE:LINE for each line that the second patch adds, unless the line has only moved. The first patch has the
# removed lines. git diff --color-moved finds the same blocks, but takes more than a minute.
#
# A line has moved if, apart from white space, it is in a block of at least 20 letters and digits that was removed
# somewhere. A long line has also moved if it differs only in qualifiers and capitals, as it does in another package.

function unqualified(text) {
  gsub(/[A-Za-z0-9_]+\./, "", text)
  gsub(/\(\)|[ \t]/, "", text)
  return tolower(text)
}

# collect appends the current line to the run of removed or added lines.
function collect(text) {
  text = substr($0, 2)
  long[++count] = length(text) >= 80
  bare[count] = unqualified(text)
  gsub(/[ \t]/, "", text)
  run[count] = text
  letters[count] = gsub(/[A-Za-z0-9]/, "", text)
}

# block returns the shortest block of the run that begins at a line and goes on in a direction, or "" if the run ends
# before it is long enough. It sets `last` to the block's last line.
function block(first, direction, text, sum) {
  for (last = first; last >= 1 && last <= count; last += direction) {
    text = text "\n" run[last]
    sum += letters[last]
    if (sum >= 20) {
      return direction text
    }
  }
  return ""
}

function remember_run(i) {
  for (i = 1; i <= count; i++) {
    removed_lines[bare[i]]
    removed_blocks[block(i, 1)]
    removed_blocks[block(i, -1)]
  }
  delete removed_blocks[""]
}

function print_run(i, j, direction, moved) {
  for (i = 1; i <= count; i++) {
    for (direction = -1; direction <= 1; direction += 2) {
      if (block(i, direction) in removed_blocks) {
        for (j = i; j != last + direction; j += direction) {
          moved[j]
        }
      }
    }
  }
  for (i = 1; i <= count; i++) {
    if (!(i in moved) && !(long[i] && bare[i] in removed_lines)) {
      print file ":" first_line + i - 1
    }
  }
}

function end_run() {
  if (adding) {
    print_run()
  } else {
    remember_run()
  }
  count = 0
}

FNR == 1 {
  end_run()
  adding = FILENAME != ARGV[1]
}

!/^(\+\+\+|---) / && substr($0, 1, 1) == (adding ? "+" : "-") {
  collect()
  next
}

{ end_run() }
/^\+\+\+ / { file = substr($2, 3) }
/^@@ / { first_line = int($3) }
END { end_run() }
