package core

import (
	"net/http"
	"strconv"
	"strings"

	"parley/internal/admin/adminapi"
)

// warningLengthsHeader has the length of each warning of an answer, in bytes.
const warningLengthsHeader = "Parley-Warning-Lengths"

// measuredWarnings lets the console tell the warnings of an answer apart. A browser joins repeated headers with commas,
// which the warnings contain too.
type measuredWarnings struct {
	http.ResponseWriter
	isSent bool
}

func (m *measuredWarnings) Unwrap() http.ResponseWriter { return m.ResponseWriter }

func (m *measuredWarnings) WriteHeader(status int) {
	m.measure()
	m.ResponseWriter.WriteHeader(status)
}

func (m *measuredWarnings) Write(p []byte) (int, error) {
	m.measure()
	return m.ResponseWriter.Write(p)
}

func (m *measuredWarnings) measure() {
	if m.isSent {
		return
	}
	m.isSent = true
	var lengths []string
	for _, warning := range m.Header().Values(adminapi.WarningHeader) {
		lengths = append(lengths, strconv.Itoa(len(strings.TrimSpace(warning))))
	}
	if len(lengths) > 1 {
		m.Header().Set(warningLengthsHeader, strings.Join(lengths, ","))
	}
}
