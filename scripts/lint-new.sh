#!/usr/bin/env bash
# Runs golangci-lint on the Go lines that are new since release 0.3, tests and uncommitted work included.
# Lines that have only moved, within a file or to another file or package, are not new.
#
#   scripts/lint-new.sh [PACKAGE...]    default: every package with new lines
source "$(dirname "$0")/steps.sh"

base=f4cee6fd
version=v2.16.0
linter=${GOLANGCI_LINT:-$PWD/bin/golangci-lint-$version/golangci-lint}

if ! git cat-file -e "$base^{commit}" 2>/dev/null; then
  echo "golangci-lint did not run: it needs the commit $base. In a shallow clone, run: git fetch --unshallow" >&2
  [ -z "${CI:-}" ]
  exit
fi

if [ ! -x "$linter" ]; then
  GOBIN=$(dirname "$linter") "$GO" install "github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$version"
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# A copy of git's index makes untracked files a part of the diff.
cp "$(git rev-parse --git-path index)" "$work/index"
GIT_INDEX_FILE=$work/index git add --intent-to-add -- '*.go'

# git tells moved lines from new ones only by their colour. sed turns the moved ones (cyan) into context.
GIT_INDEX_FILE=$work/index git -c color.diff.new=green -c color.diff.newMoved=cyan \
  diff --no-ext-diff --src-prefix=a/ --dst-prefix=b/ --find-renames --color=always \
  --color-moved=blocks --color-moved-ws=ignore-all-space "$base" -- '*.go' |
  sed -e $'s/^\033\\[36m+/ /' -e $'s/\033\\[[0-9;]*m//g' >"$work/changed.patch"
git diff --no-ext-diff --no-color --no-renames --unified=0 "$base" -- '*.go' | sed -n 's/^-//p' >"$work/removed"
awk -f scripts/requalified.awk "$work/removed" "$work/changed.patch" >"$work/new.patch"

lint() {
  "$linter" run --allow-parallel-runners --new-from-patch "$work/new.patch" "$@"
}

if [ $# = 0 ]; then
  GOOS=js GOARCH=wasm lint ./cmd/parley-verify/wasm
  # shellcheck disable=SC2046 # folders of Go packages have no spaces
  set -- $(sed -n 's|^+++ b/|./|p' "$work/new.patch" |
    sed -e '\|/testdata/|d' -e '/_js\.go$/d' -e 's|/[^/]*$||' | sort -u)
fi
if [ $# = 0 ]; then
  echo "golangci-lint: no Go code is new since $base"
  exit
fi
lint "$@"
