#!/usr/bin/env bash
# Writes all that a download page needs into a directory. It runs on Linux. The same commit and release of Go give the
# same programs. If SIGNING_KEY names a key of gpg, the checksums are signed with it. MAINTAINER, such as
# "A firm <chat@example.com>", is named in the packages and the SBOM.
#
#   scripts/release.sh VERSION DIRECTORY NFPM
source "$(dirname "$0")/steps.sh"

export VERSION=$1
directory=$2/parley-$VERSION
nfpm=$3
cyclonedx=github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod@v1.10.0

refuse() {
  echo "make release: $1" >&2
  exit 1
}

have umoci skopeo zip || refuse "umoci, skopeo and zip are needed (Debian: apt-get install umoci skopeo zip)"
[ ! -e "$directory" ] || refuse "$directory exists; remove it, or choose another DIST"
if [ -n "${SIGNING_KEY:-}" ] && ! gpg --list-secret-keys "$SIGNING_KEY" >/dev/null; then
  refuse "gpg has no secret key $SIGNING_KEY"
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
out=$work/out
mkdir "$out"

# The builder's own settings must not reach the files.
export GOFLAGS=$shared_flags GOWORK=off GOAMD64=v1 GOARM64=v8.0 GOFIPS140=off
unset GOOS GOARCH GOEXPERIMENT
: "${SOURCE_DATE_EPOCH:=$(git log -1 --format=%ct 2>/dev/null || stat -c %Y go.mod)}"
export SOURCE_DATE_EPOCH

# build SYSTEM ARCHITECTURE writes the programs into $work/SYSTEM-ARCHITECTURE.
build() {
  GOOS=$1 GOARCH=$2 scripts/build.sh "$VERSION" "$work/$1-$2" parley parley-verify
  cp "$out/parley-verify.html" "$work/$1-$2/"
}

# list_components PROGRAM NAME writes the SBOM of a program, in the format CycloneDX.
list_components() {
  "$GO" run "$cyclonedx" bin -json -noserial -notimestamp -std -licenses -version "v$VERSION" "$1" |
    "$GO" run ./internal/tools/sbom -time "$SOURCE_DATE_EPOCH" -supplier "${MAINTAINER:-parley maintainers}" \
      -pdfium "$("$GO" list -m -f '{{.Dir}}' github.com/klippa-app/go-pdfium)" >"$out/$2.cdx.json"
}

release_linux() {
  local programs=$work/linux-$1
  ARCH=$1 cmd/packaging/package.sh "$programs" "$out" "$GO" "$nfpm" >/dev/null
  ARCH=$1 cmd/packaging/image.sh "$programs" "$out" "$GO" >/dev/null
  list_components "$programs/parley" "parley-$VERSION-linux-$1"
}

release_macos() {
  local name=parley-$VERSION-macos-$1
  mv "$work/darwin-$1" "$work/$name"
  GOOS=darwin GOARCH=$1 cmd/packaging/licenses.sh "$GO" ./cmd/parley ./cmd/parley-verify >"$work/$name/LICENSES"
  tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" --mode=u=rwX,go=rX \
    -cf - "$name" | gzip -n >"$out/$name.tar.gz"
  list_components "$work/$name/parley" "$name"
}

# Windows opens a zip file without another program.
release_powershell() (
  "$HOST_PROGRAM" --quiet powershell "$work/powershell"
  cp LICENSE "$work/powershell/Parley/"
  cd "$work/powershell"
  export TZ=UTC LC_ALL=C
  chmod 644 Parley/*
  touch -d "@$SOURCE_DATE_EPOCH" Parley/*
  zip -qX "$out/parley-$VERSION-powershell.zip" Parley/*
)

scripts/verifier.sh all "$VERSION" "$out" >/dev/null
cmd/packaging/chart.sh "$out" >/dev/null
for architecture in amd64 arm64; do
  build linux $architecture
  build darwin $architecture
done

# The manual pages and completions of all packages come from the program that runs here.
export HOST_PROGRAM
HOST_PROGRAM=$work/linux-$("$GO" env GOHOSTARCH)/parley
for architecture in amd64 arm64; do
  release_linux $architecture
  release_macos $architecture
done

release_powershell

(cd "$out" && LC_ALL=C && sha256sum -- *) >"$work/SHA256SUMS"
mv "$work/SHA256SUMS" "$out/"
if [ -n "${SIGNING_KEY:-}" ]; then
  gpg --armor --local-user "$SIGNING_KEY" --detach-sign "$out/SHA256SUMS"
else
  echo "The checksums are not signed. To sign them, give SIGNING_KEY=ID with a key of gpg." >&2
fi
mkdir -p "$2"
mv "$out" "$directory"
printf '%s\n' "$directory"/*
