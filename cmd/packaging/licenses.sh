#!/bin/sh
# licenses.sh GO PACKAGE... prints the licences of the code in these programs: who passes them on has to add them.
set -eu
go=$1
shift
export LC_ALL=C # the same order on every machine
. scripts/goenv.sh # with cgo, Go would list a library that the programs do not contain
modules=$("$go" list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}} {{.Dir}}{{end}}{{end}}' "$@")
printf '==== parley\n\n'
cat LICENSE
echo
printf '%s\n' "$modules" | sort -u |
	while read -r path version dir; do
		printf '==== %s %s\n\n' "$path" "$version"
		find "$dir" -maxdepth 1 -type f \( -iname 'licen[sc]e*' -o -iname 'copying*' -o -iname 'notice*' \) | sort |
			while read -r file; do cat "$file"; done
		echo
	done
case " $* " in *" ./cmd/parley "*)
	client=webfront/page/client
	printf '==== highlight.js, in the web client\n\n'
	sed -n '/(c) /{s/^ *//p;q}' "$client/markup/hljs-common.min.js"
	cat "$client/markup/hljs-LICENSE.txt"
	printf '\n==== gemoji, in the web client\n\n'
	sed -n '/^(The MIT License)$/,/^$/p' "$client/writing/emoji.txt"
	printf '\n==== PDFium, in go-pdfium\n\n'
	cat internal/text/filetext/pdf/pdfium-LICENSES.txt
	;;
esac
printf '==== Go\n\n'
# Distributions move the licence out of GOROOT. This module of the Go project has the same text.
cat "$("$go" list -m -f '{{.Dir}}' golang.org/x/mod)/LICENSE"
