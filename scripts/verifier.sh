#!/usr/bin/env bash
# Builds what the recipient of a proof needs: parley-verify.html, and with "all" also the programs for Windows and
# macOS, their licences and their checksums. The same source, VERSION and release of Go give the same bytes.
#
#   scripts/verifier.sh page|all VERSION DIRECTORY
source "$(dirname "$0")/steps.sh"
compile_faster

what=$1
version=$2
directory=$3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/out" "$directory"

# The builder's own settings must not reach the files.
export GOFLAGS="$shared_flags -buildvcs=false" GOWORK=off GOAMD64=v1 GOARM64=v8.0 GOFIPS140=off
unset GOOS GOARCH GOEXPERIMENT GOWASM

# compile SYSTEM ARCHITECTURE PACKAGE FILE
# The build ID stays: it is reproducible, and without it a program for macOS gets no UUID.
compile() {
  echo "Building the verifier for $1/$2." >&2
  GOOS=$1 GOARCH=$2 "$GO" build -ldflags "-s -w -X parley/internal/version.Number=$version" -o "$4" "$3"
}

checksums() {
  if have sha256sum; then
    sha256sum "$@"
  else
    shasum -a 256 "$@" # macOS
  fi
}

compile js wasm ./cmd/parley-verify/wasm "$work/program.wasm"
GOOS=js GOARCH=wasm cmd/packaging/licenses.sh "$GO" ./cmd/parley-verify/wasm >"$work/licences"
"$GO" run ./internal/tools/verifierpage -source webfront/page/verifier -program "$work/program.wasm" \
  -runtime "$("$GO" env GOROOT)/lib/wasm/wasm_exec.js" -licences "$work/licences" -version "$version" \
  >"$work/out/parley-verify.html"

if [ "$what" = all ]; then
  for architecture in amd64 arm64; do
    compile windows $architecture ./cmd/parley-verify "$work/out/parley-verify-windows-$architecture.exe"
    compile darwin $architecture ./cmd/parley-verify "$work/out/parley-verify-macos-$architecture"
  done
  GOOS=windows cmd/packaging/licenses.sh "$GO" ./cmd/parley-verify >"$work/out/parley-verify.LICENSES"
  (cd "$work/out" && LC_ALL=C && checksums parley-verify*) >"$work/sums"
  mv "$work/sums" "$work/out/parley-verify.SHA256SUMS"
fi

for file in "$work"/out/*; do
  mv -f "$file" "$directory/"
  echo "$directory/${file##*/}"
done
