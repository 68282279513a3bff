package browser

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"parley/webfront/files"
)

// The content decides what a viewer gets, whatever the file is called.
func TestViewersGetNoMarkup(t *testing.T) {
	const utf8Text, onlyDownloaded = "text/plain; charset=utf-8", ""
	for content, want := range map[string]string{
		"%PDF-1.4\n":                                             "application/pdf",
		"RIFF\x24\x00\x00\x00WAVEfmt ":                           "audio/wav",
		"\x00\x00\x00\x14ftypisom\x00\x00\x00\x00isom":           "video/mp4",
		"Grüße aus Köln":                                         utf8Text,
		"Gr\xfc\xdfe aus K\xf6ln":                                "text/plain",
		"a,b\n1,2\n3,4\n":                                        utf8Text,
		`{"a":"<script>x()</script>"}`:                           utf8Text,
		"see <script>x()</script>":                               utf8Text,
		"<!doctype html><p>a page":                               onlyDownloaded,
		" <script>x()</script>":                                  onlyDownloaded,
		`<svg xmlns="http://www.w3.org/2000/svg" onload="x()"/>`: onlyDownloaded,
		`<?xml version="1.0"?><a/>`:                              onlyDownloaded,
		"PK\x03\x04":                                             onlyDownloaded,
	} {
		file := io.NewSectionReader(strings.NewReader(content), 0, int64(len(content)))
		h := http.Header{}
		isShown := describeForViewer(h, files.KindOf(file).Type, "a.pdf", file)
		if got := h.Get("Content-Type"); got != want || isShown != (h.Get("X-Content-Type-Options") == "nosniff") {
			t.Errorf("%q has the headers %v, want the type %q", content, h, want)
		}
	}
}
