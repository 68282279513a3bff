#!/bin/sh
# image.sh BIN DIST GO writes a container image of the programs in BIN into DIST, without a daemon and without root. It has no base image
# and no shell. $VERSION says which version of parley it is, and $ARCH its architecture.
set -eu
bin=$1 dist=$2 go=$3 here=$(dirname "$0")
arch=${ARCH:-$("$go" env GOARCH)} user=65532 tag=$(printf %s "$VERSION" | tr -c 'A-Za-z0-9._-' _)
for tool in umoci skopeo; do
	command -v $tool >/dev/null || { echo "make image: $tool is missing (Debian: apt-get install umoci skopeo)" >&2; exit 1; }
done
# The same commit gives the same layers.
: "${SOURCE_DATE_EPOCH:=$(git log -1 --format=%ct 2>/dev/null || stat -c %Y go.mod)}"
created=$(date -u -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022

root=$work/root
install -D -t "$root/usr/bin" "$bin/parley" "$bin/parley-verify"
install -D -m 644 -t "$root/usr/share/parley" "$bin/parley-verify.html"
install -D -m 644 -t "$root/usr/share/doc/parley" LICENSE
"$here/manual.sh" "$root/usr/share/doc/parley"
GOARCH=$arch "$here/licenses.sh" "$go" ./cmd/parley ./cmd/parley-verify >"$root/usr/share/doc/parley/LICENSES"
install -D -m 644 "${CA_BUNDLE:-/etc/ssl/certs/ca-certificates.crt}" "$root/etc/ssl/certs/ca-certificates.crt" # for outside services
install -d "$root/etc/parley" "$root/var/lib/parley" "$root/mnt/archive" "$root/mnt/backup"
install -d -m 1777 "$root/tmp"
echo "parley:x:$user:$user:parley:/var/lib/parley:/sbin/nologin" >"$root/etc/passwd"
echo "parley:x:$user:" >"$root/etc/group"
pack() { tar -C "$root" --sort=name --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" "$@"; }
pack --owner=0 --group=0 --exclude=var/lib/parley --exclude='mnt/*' -cf "$work/layer.tar" etc mnt tmp usr var
# A new volume gets this owner.
pack --owner=$user --group=$user -rf "$work/layer.tar" mnt/archive mnt/backup var/lib/parley

image=$work/oci:parley
umoci init --layout "$work/oci"
umoci new --image "$image"
umoci raw add-layer --image "$image" --history.created "$created" "$work/layer.tar"
umoci config --image "$image" --no-history --created "$created" --os linux --architecture "$arch" \
	--config.user $user:$user --config.workingdir /var/lib/parley --config.volume /var/lib/parley \
	--config.env PATH=/usr/bin --config.env HOME=/var/lib/parley \
	--config.entrypoint /usr/bin/parley --config.cmd serve --config.cmd=--config=/etc/parley/parley.yaml \
	--config.exposedports 15011/tcp --config.exposedports 15012/tcp \
	--config.label org.opencontainers.image.title=parley --config.label "org.opencontainers.image.version=$VERSION" \
	--config.label org.opencontainers.image.licenses=Apache-2.0
mkdir -p "$dist"
skopeo --insecure-policy --tmpdir "$work" copy --quiet --additional-tag parley:latest "oci:$image" "docker-archive:$work/image.tar:parley:$tag" # it is not signed
mv "$work/image.tar" "$dist/parley-$VERSION-linux-$arch.image.tar"
echo "$dist/parley-$VERSION-linux-$arch.image.tar"
