#!/bin/sh
# Makes letter.pdf from our own text. It needs LibreOffice's Writer, and fonts for Arabic and Japanese.
set -eu
cd "$(dirname "$0")"
profile=$(mktemp -d)
trap 'rm -rf "$profile"' EXIT
soffice "-env:UserInstallation=file://$profile" --headless --infilter='Text (encoded):UTF8' --convert-to pdf letter.txt
