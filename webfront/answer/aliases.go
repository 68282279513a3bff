// Package answer contains the HTTP helpers that the admin API and the chat page share. They decode JSON requests, and
// write JSON responses, streams of JSON, and errors (RFC 9457).
//
// The code is in internal/answer. This package keeps the names for programs outside the module.
package answer

import (
	"log/slog"
	"net/http"

	"parley/internal/answer"
)

// Proxies refuse or rewrite some names in a path, such as those with a slash, but leave the query alone. So a request
// may have Placeholder in its path, and the name in the parameter InPath: /holds/-?in_path=2026%2F14.
const (
	Placeholder = answer.Placeholder
	InPath      = answer.InPath
)

// UnsafeInPath reports whether a name belongs into the parameter InPath. console/request.js has the same rule.
func UnsafeInPath(name string) bool { return answer.UnsafeInPath(name) }

// FillPath replaces the placeholders in the path of a request by the values of InPath, in their order. Afterwards the
// request is as if the names had been in its path. Call it after the route was chosen, which a name cannot change.
func FillPath(r *http.Request) error { return answer.FillPath(r) }

// EscapeSegment escapes a name for a path. Unlike url.PathEscape it also escapes "." and "..".
func EscapeSegment(name string) string { return answer.EscapeSegment(name) }

// Problem is an error for the client: problem details of RFC 9457 with the code of the refusal.
type Problem = answer.Problem

// ProblemRow says what is wrong with a row of an import.
type ProblemRow = answer.ProblemRow

// Codes of errors that are not refusals by the rules.
const (
	CodeCorrupt         = answer.CodeCorrupt         // damage was found
	CodeUnauthenticated = answer.CodeUnauthenticated // no credential
	CodeTooMany         = answer.CodeTooMany         // wait before the next credential
	CodeLongAddress     = answer.CodeLongAddress
	CodeLargeHeaders    = answer.CodeLargeHeaders
	CodeCompressed      = answer.CodeCompressed // the body has a Content-Encoding
	CodeTooSlow         = answer.CodeTooSlow    // the body did not come in time
	CodeWaits           = answer.CodeWaits      // the change was asked for, and a second administrator must approve it
)

// Of classifies an error. Unknown errors have an unknown outcome, so the client should try again.
func Of(err error) *Problem { return answer.Of(err) }

// Fail answers a request with an error. It logs a failure of the node that is no refusal: the client is only told to
// try again, and nobody else would learn of it.
func Fail(w http.ResponseWriter, r *http.Request, logger *slog.Logger, err error) {
	answer.Fail(w, r, logger, err)
}

// LogFailure is the part of Fail that logs. It names the route and not the path, which may have a secret.
func LogFailure(r *http.Request, logger *slog.Logger, err error) {
	answer.LogFailure(r, logger, err)
}

// WriteProblem answers with an error.
func WriteProblem(w http.ResponseWriter, err error) { answer.WriteProblem(w, err) }

// JSON answers with an object.
func JSON(w http.ResponseWriter, status int, v any) error { return answer.JSON(w, status, v) }

// Read reads the body of a request. It refuses unknown fields, so that a misspelt one is not ignored.
func Read(r *http.Request, v any) error { return answer.Read(r, v) }

// Stream writes lines of JSON (NDJSON). An error after the first line becomes a last line {"problem": ...}.
type Stream = answer.Stream

// NewStream returns a stream that has not begun. Before the first line another answer can be given.
func NewStream(w http.ResponseWriter) *Stream { return answer.NewStream(w) }

// Unbuffered asks a proxy to pass each part of an answer on at once.
func Unbuffered(w http.ResponseWriter) { answer.Unbuffered(w) }
