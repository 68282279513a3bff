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

# print_new_patch prints the changes since the base, with the moved lines as context.
print_new_patch() {
  # A copy of git's index makes untracked files a part of the diff.
  cp "$(git rev-parse --git-path index)" "$work/index"
  GIT_INDEX_FILE=$work/index git add --intent-to-add -- '*.go'

  # git tells moved lines from new ones only by their colour. sed turns the moved ones (cyan) into context.
  GIT_INDEX_FILE=$work/index git -c color.diff.new=green -c color.diff.newMoved=cyan \
    diff --no-ext-diff --src-prefix=a/ --dst-prefix=b/ --find-renames --color=always \
    --color-moved=blocks --color-moved-ws=ignore-all-space "$base" -- '*.go' |
    sed -e $'s/^\033\\[36m+/ /' -e $'s/\033\\[[0-9;]*m//g' >"$work/changed.patch"
  git diff --no-ext-diff --no-color --no-renames --unified=0 "$base" -- '*.go' | sed -n 's/^-//p' >"$work/removed"
  awk -f scripts/requalified.awk "$work/removed" "$work/changed.patch"
}

if git cat-file -e "$base^{commit}" 2>/dev/null; then
  print_new_patch >"$work/new.patch"
else
  not_checked "new lines are not checked without the commit $base. In a shallow clone, run: git fetch --unshallow"
  : >"$work/new.patch"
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
awk -v linters="$only_for_new_lines" -f scripts/findings.awk "$work/new.patch" "$work/findings"
