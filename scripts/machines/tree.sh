#!/usr/bin/env bash
# Builds the Debian tree from which the test machines boot, unless it is there. This is the only part of those tests
# that uses the network. It needs root, debootstrap and eatmydata, and takes some minutes.
#
#   scripts/machines/tree.sh DIR
set -euo pipefail
tree=${1%/}
release=trixie
packages=(systemd systemd-sysv dbus iproute2 procps curl ca-certificates openssl pebble
  nftables docker.io docker-cli docker-compose)

# The stamp is written last, and says what the tree was built from.
stamp="$release ${packages[*]}"
[ "$(cat "$tree/.complete" 2>/dev/null)" != "$stamp" ] || exit 0

if [ -n "$(ls -A "$tree" 2>/dev/null)" ] && [ ! -e "$tree/.complete" ] && [ ! -e "$tree.unfinished" ]; then
  echo "$tree has files that this script has not written; give a new or empty directory" >&2
  exit 1
fi

echo "building a Debian tree in $tree"
mkdir -p "$tree"
touch "$tree.unfinished"
rm -rf --one-file-system "$tree"
mkdir "$tree"
# In namespaces of its own, no mount and no process outlives the build.
isolated() {
  unshare --mount --pid --fork "$@"
}
isolated eatmydata debootstrap --variant=minbase --include=eatmydata "$release" "$tree" \
  "${DEBIAN_MIRROR:-http://deb.debian.org/debian}" >/dev/null
printf '#!/bin/sh\nexit 101\n' >"$tree/usr/sbin/policy-rc.d" # packages start no services
chmod +x "$tree/usr/sbin/policy-rc.d"
DEBIAN_FRONTEND=noninteractive isolated --mount-proc="$tree/proc" chroot "$tree" \
  eatmydata apt-get install -y -qq --no-install-recommends "${packages[@]}" >/dev/null
rm "$tree/usr/sbin/policy-rc.d"
chroot "$tree" apt-get clean

# A machine finds names only in /etc/hosts, and starts only what a test starts.
sed -i 's/^hosts:.*/hosts: files/' "$tree/etc/nsswitch.conf"
echo 'nameserver 127.0.0.1' >"$tree/etc/resolv.conf"
systemctl=(isolated --mount-proc="$tree/proc" chroot "$tree" systemctl --quiet)
"${systemctl[@]}" disable docker.service docker.socket containerd.service
"${systemctl[@]}" mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer fstrim.timer
echo "$stamp" >"$tree/.complete"
rm "$tree.unfinished"
