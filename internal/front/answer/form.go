package answer

import (
	"bufio"
	"io"
	"mime"
	"net/http"
	"regexp"
	"strings"

	"parley/projections/chat"
)

// FormBoundary reports whether the body of a request is a form (multipart/form-data), and returns its boundary.
//
// Some programs give a plain file that type, but name no boundary. Such a body counts as a form only if it begins like
// one. FormBoundary then replaces r.Body by a reader that still has all bytes.
func FormBoundary(r *http.Request) (boundary string, isForm bool) {
	header := ContentType(r)
	mediaType, _, _ := strings.Cut(header, ";")
	if !strings.EqualFold(strings.TrimSpace(mediaType), "multipart/form-data") {
		return "", false
	}
	if _, parameters, err := mime.ParseMediaType(header); err == nil {
		boundary = parameters["boundary"]
	}
	return boundary, boundary != "" || bodyBeginsWith(r, "--")
}

var unquotedBoundary = regexp.MustCompile(`(?i)(;\s*boundary=)([^";\s]+)`)

// ContentType returns that header of a request. It adds the quotes that some programs leave out of a boundary, as in
// boundary====123===, and without which package mime cannot parse the header.
func ContentType(r *http.Request) string {
	return unquotedBoundary.ReplaceAllString(r.Header.Get("Content-Type"), `$1"$2"`)
}

func bodyBeginsWith(r *http.Request, prefix string) bool {
	body := bufio.NewReader(r.Body)
	r.Body = struct {
		io.Reader
		io.Closer
	}{body, r.Body}
	start, err := body.Peek(len(prefix))
	return err == nil && string(start) == prefix
}

// RefuseForm refuses a form on a route that takes a file as its body.
func RefuseForm(r *http.Request) error {
	if _, isForm := FormBoundary(r); !isForm {
		return nil
	}
	return chat.Refuse(chat.CodeInvalid,
		"this route takes no form (multipart/form-data); send the file as the body, as curl --data-binary @FILE does")
}
