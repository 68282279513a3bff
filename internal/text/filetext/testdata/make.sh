#!/bin/sh
# Makes the documents in this folder from our own texts in sources/. It needs LibreOffice's Writer, Calc and Impress.
set -eu
cd "$(dirname "$0")"
profile=$(mktemp -d)
trap 'rm -rf "$profile"' EXIT

convert() {
  source=$1
  shift
  for format; do
    LC_ALL=C.UTF-8 soffice "-env:UserInstallation=file://$profile" --headless --convert-to "$format" "sources/$source"
  done
}

convert letter.fodt docx odt rtf html
convert accounts.fods xlsx ods
convert slides.fodp pptx odp
