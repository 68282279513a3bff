#!/bin/sh
# Makes the PDF files from our own texts. It needs LibreOffice's Writer, Chromium, and fonts for Arabic and Japanese.
set -eu
cd "$(dirname "$0")"
profile=$(mktemp -d)
trap 'rm -rf "$profile"' EXIT
soffice "-env:UserInstallation=file://$profile" --headless --infilter='Text (encoded):UTF8' --convert-to pdf letter.txt

# The last line of mixed.txt is the title.
sed -e '$!s|.*|<p dir="auto">&</p>|' -e '$s|.*|<title>&</title>|' -e '1s|^|<meta charset="utf-8">|' mixed.txt \
  >"$profile/mixed.html"
chromium --headless --no-sandbox --user-data-dir="$profile/chromium" --no-pdf-header-footer \
  --print-to-pdf=mixed.pdf "file://$profile/mixed.html"
