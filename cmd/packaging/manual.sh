#!/bin/sh
# manual.sh DIR copies the manual into DIR: the files that manual.go embeds. They keep their paths, so that the links
# between them work.
set -eu
umask 022
find README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md log/FORMAT.md docs -type f ! -name '.*' | while read -r file; do
	mkdir -p "$1/$(dirname "$file")"
	install -m 644 "$file" "$1/$file"
done
