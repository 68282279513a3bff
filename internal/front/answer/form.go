package answer

import (
	"mime"
	"net/http"
	"strings"

	"parley/projections/chat"
)

// FormBoundary reports whether a request has the type multipart/form-data, and returns its boundary if it names one.
func FormBoundary(r *http.Request) (boundary string, isForm bool) {
	header := r.Header.Get("Content-Type")
	mediaType, _, _ := strings.Cut(header, ";")
	if !strings.EqualFold(strings.TrimSpace(mediaType), "multipart/form-data") {
		return "", false
	}
	_, parameters, err := mime.ParseMediaType(header)
	if err != nil {
		return "", true
	}
	return parameters["boundary"], true
}

// RefuseForm refuses a form on a route that takes a file as its body.
func RefuseForm(r *http.Request) error {
	if boundary, _ := FormBoundary(r); boundary == "" {
		return nil
	}
	return chat.Refuse(chat.CodeInvalid,
		"this route takes no form (multipart/form-data); send the file as the body, as curl --data-binary @FILE does")
}
