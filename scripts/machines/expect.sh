# How the tests in this folder wait for a result, and check it.
# shellcheck shell=bash
patience=180

# say TEXT names the next part of a test.
say() {
  echo "-- $SECONDS s: $*"
}

# eventually COMMAND... repeats a command until it succeeds. After $patience seconds it fails with the last output.
eventually() {
  local end=$((SECONDS + patience)) output
  until output=$("$@" 2>&1 </dev/null); do
    if ((SECONDS > end)); then
      printf 'waited in vain for: %s\n%s\n' "$*" "$output" >&2
      return 1
    fi
    sleep 1
  done
}

# prints PATTERN COMMAND... succeeds if the command does, and its output matches.
prints() {
  local output
  output=$("${@:2}" 2>&1) && [[ $output =~ $1 ]] && return
  printf 'expected success and "%s" from: %s\n%s\n' "$1" "${*:2}" "$output" >&2
  return 1
}

# refuses PATTERN COMMAND... succeeds if the command fails, and its output matches.
refuses() {
  local output
  ! output=$("${@:2}" 2>&1) && [[ $output =~ $1 ]] && return
  printf 'expected a failure with "%s" from: %s\n%s\n' "$1" "${*:2}" "$output" >&2
  return 1
}
