#!/bin/sh
# chart.sh DIST packs the Helm chart into DIST, without Helm. $VERSION says which version of parley it is.
set -eu
dist=$1 here=$(dirname "$0")
tag=$(printf %s "$VERSION" | tr -c 'A-Za-z0-9._-' _) # as in image.sh
# The same commit gives the same bytes.
: "${SOURCE_DATE_EPOCH:=$(git log -1 --format=%ct 2>/dev/null || date +%s)}"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

cp -r "$here/helm/parley" "$work/"
sed -i "s/^version: .*/version: \"$VERSION\"/; s/^appVersion: .*/appVersion: \"$tag\"/" "$work/parley/Chart.yaml"
mkdir -p "$dist"
tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" --mode=u=rwX,go=rX \
	-czf "$dist/parley-$VERSION.chart.tgz" parley
echo "$dist/parley-$VERSION.chart.tgz"
