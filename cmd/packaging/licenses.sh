#!/bin/sh
# licenses.sh GO prints the licences of the libraries in the installed programs: who passes the programs on has to add them.
set -eu
. scripts/goenv.sh # with cgo, Go would list a library that the programs do not contain
"$1" list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}} {{.Dir}}{{end}}{{end}}' ./cmd/parley ./cmd/parley-verify | sort -u |
	while read -r path version dir; do
		printf '==== %s %s\n\n' "$path" "$version"
		find "$dir" -maxdepth 1 -type f \( -iname 'licen[sc]e*' -o -iname 'copying*' -o -iname 'notice*' \) | sort | xargs -d '\n' cat
		echo
	done
client=webfront/page/client
printf '==== highlight.js, in the web client\n\n'
sed -n '/(c) /{s/^ *//p;q}' "$client/markup/hljs-common.min.js"
cat "$client/markup/hljs-LICENSE.txt"
printf '\n==== gemoji, in the web client\n\n'
sed -n '/^(The MIT License)$/,/^$/p' "$client/writing/emoji.txt"
printf '==== Go\n\n'
cat "$("$1" env GOROOT)/LICENSE"
