package browser

import (
	"io"
	"net/http"
	"slices"
	"unicode/utf8"
)

// The detected types that the browser's own viewers may show. No viewer runs a file's scripts as this site. HTML, SVG
// and XML must never be among them. files/viewers.js has the same types.
var (
	playedTypes = []string{
		"audio/aac", "audio/flac", "audio/mp4", "audio/mpeg", "audio/ogg", "audio/wav", "audio/x-m4a",
		"video/mp4", "video/ogg", "video/quicktime", "video/webm", "video/x-m4v",
	}
	plainTypes = []string{
		"application/json", "application/x-ndjson", "text/csv", "text/plain", "text/tab-separated-values",
	}
)

const pdfType = "application/pdf"

// describeForViewer sets the headers with which a browser shows a file of a detected type. It reports false if the
// file may only be downloaded.
func describeForViewer(h http.Header, detected, name string, content io.ReaderAt) bool {
	switch {
	case detected == pdfType, slices.Contains(playedTypes, detected):
		h.Set("Content-Type", detected)
	case slices.Contains(plainTypes, detected):
		h.Set("Content-Type", "text/plain"+charsetOf(content))
	default:
		return false
	}
	h.Set("Content-Disposition", disposition("inline", name))
	h.Set("X-Content-Type-Options", "nosniff")
	return true
}

// charsetOf returns the parameter for a text that begins in UTF-8. For another text, the browser guesses.
func charsetOf(content io.ReaderAt) string {
	start := make([]byte, 64<<10)
	n, _ := content.ReadAt(start, 0)                   // sending the file meets the same error
	for rest := start[:n]; len(rest) >= utf8.UTFMax; { // the last character may be cut off
		r, size := utf8.DecodeRune(rest)
		if r == utf8.RuneError && size == 1 {
			return ""
		}
		rest = rest[size:]
	}
	return "; charset=utf-8"
}
