#!/bin/sh
# package.sh BIN DIST GO NFPM writes packages of the programs in BIN into DIST. GO runs the tool NFPM, a package path with its
# version, which is no part of go.mod. $VERSION says which version of parley it is. Other files in DIST stay.
# $ARCH is the architecture of the programs, if it is not that of this machine. $MAINTAINER is who builds the packages.
set -eu
bin=$(cd "$1" && pwd) dist=$2 go=$3 nfpm=$4 here=$(dirname "$0")
arch=${ARCH:-$("$go" env GOARCH)}
# The same commit gives the same bytes.
: "${SOURCE_DATE_EPOCH:=$(git log -1 --format=%ct 2>/dev/null || stat -c %Y go.mod)}"
export SOURCE_DATE_EPOCH MAINTAINER="${MAINTAINER:-parley maintainers <maintainers@parley.invalid>}"
mkdir -p "$dist"
dist=$(cd "$dist" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

name=parley-$VERSION-linux-$arch out=$work/out
mkdir "$out"
DESTDIR=$work/$name PREFIX=/usr "$here/install.sh" "$bin"
GOARCH=$arch "$here/licenses.sh" "$go" ./cmd/parley ./cmd/parley-verify >"$work/$name/usr/share/doc/parley/LICENSES"
install -m 644 "$here/INSTALL" "$work/$name/INSTALL"
gzip -9n "$work/$name"/usr/share/man/man1/*.1
find "$work/$name" -exec touch -hd "@$SOURCE_DATE_EPOCH" {} +
tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner -cf - "$name" | gzip -n >"$out/$name.tar.gz"

mv "$work/$name/usr" "$work/usr"
mv "$work/usr/share/zsh/site-functions/_parley" "$work/_parley" # each distribution has its own place for it
rm -r "$work/usr/share/zsh"
cp -r "$here" "$work/packaging"
cat >"$work/changelog.yaml" <<END
- semver: $VERSION-1
  date: $(date -u -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)
  packager: '$(printf '%s' "$MAINTAINER" | sed "s/'/''/g")'
  deb: {urgency: medium, distributions: [stable]}
  changes: [{note: "See /usr/share/doc/parley/CHANGELOG.md."}]
END
find "$work/packaging" "$work/usr" -exec touch -hd "@$SOURCE_DATE_EPOCH" {} +
# Built like the programs, nfpm shares their compiled packages.
. scripts/goenv.sh
for format in deb rpm; do
	(cd "$work" && ARCH=$arch "$go" run "$nfpm" package \
		--config packaging/nfpm.yaml --packager $format --target "$out" >/dev/null)
done
for file in "$out"/*; do
	mv -f "$file" "$dist/"
	echo "$dist/${file##*/}"
done
