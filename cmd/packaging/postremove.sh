#!/bin/sh
# Configuration, data and a prepared restore stay, even if the package is purged: they may be the only copy of messages.
set -e
if [ -d /run/systemd/system ]; then
	systemctl daemon-reload
fi
