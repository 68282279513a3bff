#!/usr/bin/env bash
# Runs golangci-lint, which analyses each package once for all checks. go vet and staticcheck apply to all code. The
# other checks apply to the lines that are new since release 0.3, tests and uncommitted work included. Lines that have
# only moved, within a file or to another file or package, are not new.
#
#   scripts/lint-go.sh [PACKAGE...]    default: every package
source "$(dirname "$0")/steps.sh"
compile_faster

base=f4cee6fd
only_for_new_lines='errcheck|errorlint|ineffassign|lll|nilerr|nolintlint'
version=v2.16.0
# The linter cannot read the packages of a Go that is newer than the one that has built it.
linter=${GOLANGCI_LINT:-$cache/golangci-lint-$version-$("$GO" env GOVERSION)/golangci-lint}

if [ ! -x "$linter" ]; then
  echo "Building golangci-lint into $(dirname "$linter"). That takes a few minutes, once."
  GOBIN=$(dirname "$linter") "$GO" install -ldflags '-s -w' \
    "github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$version"
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# print_changes OPTION prints the patch since the base.
print_changes() {
  GIT_INDEX_FILE=$work/index git diff --no-ext-diff --no-color --src-prefix=a/ --dst-prefix=b/ --unified=0 "$1" \
    "$base" -- '*.go'
}

print_new_lines() {
  # A copy of git's index makes untracked files a part of the patch.
  cp "$(git rev-parse --git-path index)" "$work/index"
  GIT_INDEX_FILE=$work/index git add --intent-to-add -- '*.go'
  print_changes --no-renames >"$work/removed.patch"
  print_changes --find-renames >"$work/added.patch" 2> >(grep -v '^warning: .*rename' >&2)
  awk -f scripts/moved.awk "$work/removed.patch" "$work/added.patch"
}

if git cat-file -e "$base^{commit}" 2>/dev/null; then
  print_new_lines >"$work/new-lines"
else
  not_checked "new lines are not checked without the commit $base. In a shallow clone, run: git fetch --unshallow"
  : >"$work/new-lines"
fi

# Under the compiler's limit of memory, the analysis would spend most of its time collecting garbage.
lint() {
  GOMEMLIMIT=8GiB "$linter" run --allow-parallel-runners --issues-exit-code 0 --show-stats=false \
    --output.text.path stdout --output.text.print-issued-lines=false "$@" >>"$work/findings"
}

if [ $# = 0 ]; then
  GOOS=js GOARCH=wasm lint --disable staticcheck,unused ./cmd/parley-verify/wasm
fi
lint "${@:-./...}"
awk -v linters="$only_for_new_lines" -f scripts/findings.awk "$work/new-lines" "$work/findings"
