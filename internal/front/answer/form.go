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
	header := r.Header.Get("Content-Type")
	mediaType, _, _ := strings.Cut(header, ";")
	if !strings.EqualFold(strings.TrimSpace(mediaType), "multipart/form-data") {
		return "", false
	}
	boundary = boundaryIn(header)
	return boundary, boundary != "" || bodyBeginsWith(r, "--")
}

var boundaryParameter = regexp.MustCompile(`(?i);\s*boundary=(?:"([^"]*)"|([^;]*))`)

// boundaryIn returns the boundary that a Content-Type names, even if it lacks its quotes, as in boundary====123===.
func boundaryIn(contentType string) string {
	if _, parameters, err := mime.ParseMediaType(contentType); err == nil {
		return parameters["boundary"]
	}
	match := boundaryParameter.FindStringSubmatch(contentType)
	if match == nil {
		return ""
	}
	return match[1] + strings.TrimSpace(match[2])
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
