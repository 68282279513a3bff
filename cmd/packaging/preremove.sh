#!/bin/sh
# Stops the node and the timer when the package is removed, and not when it is upgraded: dpkg says "remove", rpm how
# many versions stay.
set -e
case "$1" in
remove | 0)
	if [ -d /run/systemd/system ]; then
		systemctl disable --now parley.service parley-prepare.timer
		systemctl stop parley-prepare.service
	fi
	;;
esac
