package main

import (
	"fmt"
	"io/fs"
	"regexp"
)

// component is code that the program contains, and that is no Go module.
type component struct {
	name, version string // the version is empty if the program's files do not reveal it
	purlType      string
	licence       string // an SPDX expression
	partOf        string // the name of another component; empty: the program
}

const (
	pdfium        = "pdfium"
	pdfiumProgram = "internal/pdfium_wasm/pdfium.wasm" // in go-pdfium
)

// bundledComponents returns the libraries of the web client and of the PDF reader. A test compares the latter with
// the list of their licences.
func bundledComponents(source, goPdfium fs.FS) (all []component, err error) {
	versionIn := func(files fs.FS, name, prefix string) string {
		version, readErr := readVersion(files, name, prefix)
		if err == nil {
			err = readErr
		}
		return version
	}
	const client = "webfront/page/client/"
	all = []component{
		{name: "highlight.js", purlType: "npm", licence: "BSD-3-Clause",
			version: versionIn(source, client+"markup/hljs-common.min.js", "Highlight.js v")},
		{name: "gemoji", purlType: "npm", licence: "MIT",
			version: versionIn(source, client+"writing/emoji.txt", "npm package gemoji ")},
		// By its README, go-pdfium embeds the newest version of PDFium that it supports.
		{name: pdfium, purlType: "generic", licence: "BSD-3-Clause",
			version: versionIn(goPdfium, ".github/workflows/go.yml", `PDFIUM_EXPERIMENTAL_VERSION: "`)},
	}
	for _, library := range []component{
		{name: "abseil", licence: "Apache-2.0"},
		{name: "agg23", licence: "LicenseRef-agg23", version: "2.3"},
		{name: "brotli", licence: "MIT"},
		{name: "fast_float", licence: "MIT"},
		{name: "freetype", licence: "FTL"},
		{name: "icu", licence: "Unicode-3.0", version: versionIn(goPdfium, pdfiumProgram, "icudt")},
		{name: "lcms", licence: "MIT"},
		{name: "libjpeg-turbo", licence: "IJG AND BSD-3-Clause AND Zlib",
			version: versionIn(goPdfium, pdfiumProgram, "libjpeg-turbo version ")},
		{name: "libopenjpeg", licence: "BSD-2-Clause"},
		{name: "libpng", licence: "libpng-2.0"},
		{name: "libtiff", licence: "libtiff"},
		{name: "llvm-libc", licence: "Apache-2.0 WITH LLVM-exception"},
		{name: "musl", licence: "MIT"},
		{name: "simdutf", licence: "MIT"},
		{name: "zlib", licence: "Zlib"},
	} {
		library.purlType, library.partOf = "generic", pdfium
		all = append(all, library)
	}
	return all, err
}

// readVersion returns the number that follows a text in a file.
func readVersion(files fs.FS, name, prefix string) (string, error) {
	content, err := fs.ReadFile(files, name)
	if err != nil {
		return "", err
	}
	found := regexp.MustCompile(regexp.QuoteMeta(prefix) + `(\d+(?:\.\d+)*)`).FindSubmatch(content)
	if found == nil {
		return "", fmt.Errorf("%s has no version after %q", name, prefix)
	}
	return string(found[1]), nil
}

// purl returns the package URL by which scanners know the component.
func (c component) purl() string {
	purl := "pkg:" + c.purlType + "/" + c.name
	if c.version != "" {
		purl += "@" + c.version
	}
	return purl
}
