#!/usr/bin/env bash
# Builds programs of cmd/ as they are shipped, and shows the progress.
#
#   scripts/build.sh VERSION DIRECTORY PROGRAM...
source "$(dirname "$0")/steps.sh"
compile_faster

version=$1
directory=$2
programs=("${@:3}")
packages=("${programs[@]/#/./cmd/}")

# require_go ends the script unless Go is new enough, or fetches a newer toolchain by itself.
require_go() {
  local needed found
  needed=$(sed -n 's/^go 1\.\([0-9]*\).*/\1/p' go.mod)
  found=$("$GO" version 2>/dev/null || GOTOOLCHAIN=local "$GO" version 2>/dev/null || true)
  if ! [[ $found =~ go1\.([0-9]+) ]]; then
    found="no working '$GO' command"
  elif [ "${BASH_REMATCH[1]}" -lt "$needed" ]; then
    found="Go 1.${BASH_REMATCH[1]}"
  else
    return 0
  fi
  echo "parley needs Go 1.$needed or later, and found $found: install it from https://go.dev/dl/" >&2
  exit 1
}

# show_progress PACKAGES counts these packages in the output of go build -v, and passes all other lines on.
show_progress() {
  local line total begun=0 next_report=0
  total=$(($(wc -l <<<"$1")))
  while IFS= read -r line; do
    if [[ $'\n'$1$'\n' != *$'\n'"$line"$'\n'* ]]; then
      echo "$line"
      continue
    fi
    begun=$((begun + 1))
    if [ "$SECONDS" -ge "$next_report" ]; then
      echo "  compiling package $begun of $total (${SECONDS} s)"
      next_report=$((SECONDS + 10))
    fi
  done
}

require_go
echo "Building ${programs[*]} into $directory. The first build takes a few minutes." >&2
stale=$("$GO" list -buildvcs=false -deps -f '{{if .Stale}}{{.ImportPath}}{{end}}' "${packages[@]}")
"$GO" build -v -buildvcs=auto -ldflags "-s -w -X parley/internal/version.Number=$version" -o "$directory/" \
  "${packages[@]}" 2>&1 | show_progress "$stale" >&2
