#!/usr/bin/env bash
# Installs what the tests with real clients and of XML need, on Debian as root. Elsewhere it says what is missing.
source "$(dirname "$0")/steps.sh"

packages=${APT:-pidgin-sipe libpurple0 libpurple-dev libglib2.0-dev libxml2-dev libxml2-utils gcc make pkg-config \
samba-ad-dc samba winbind krb5-user iproute2 systemd rpm sqlite3 chromium chromium-driver jq openssl}

is_complete() {
  pkg-config --exists purple glib-2.0 libxml-2.0 2>/dev/null &&
    have gcc xmllint samba-tool kinit ip systemd-analyze rpm sqlite3 chromedriver jq openssl &&
    [ -e /usr/lib/purple-2/libsipe.so ]
}

can_install() {
  [ "$(id -u)" = 0 ] && have apt-get
}

# shellcheck disable=SC2086 # lists of packages
if is_complete; then
  :
elif can_install; then
  apt-get update -qq
  apt_install $packages
else
  not_checked "the tests with real clients and of XML need these Debian packages: $packages"
fi

missing=
have python3 || missing+=" python3"
have curl || missing+=" curl"
have nft || missing+=" nftables"
have bindfs || missing+=" bindfs"
have promtool || missing+=" prometheus"
if [ -n "$missing" ] && can_install; then
  apt-get update -qq
  # shellcheck disable=SC2086
  apt_install --no-install-recommends --no-remove $missing
fi
