#!/bin/sh
# Makes the user and the directories of the service. It starts nothing: a new machine has no configuration yet, and after an
# upgrade the nodes of a pool are to be restarted one after the other.
set -e
if command -v systemd-sysusers >/dev/null; then
	systemd-sysusers parley.conf
	systemd-tmpfiles --create parley.conf
fi
if [ -d /run/systemd/system ]; then
	systemctl daemon-reload
fi
if [ ! -e /etc/parley/parley.yaml ]; then
	echo "parley is installed. To set up a server on this machine, run as root:"
	echo "  parley init --dir /etc/parley --host NAME --domain DOMAIN --admin ADDRESS"
fi
