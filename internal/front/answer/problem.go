// Package answer contains the HTTP helpers that the admin API and the chat page share. They decode JSON requests, and
// write JSON responses, streams of JSON, and errors (RFC 9457).
package answer

import (
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"mime"
	"net/http"
	"strconv"
	"strings"

	"parley/internal/admin/dump"
	"parley/internal/base/panics"
	"parley/internal/text/jsonerror"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/named"
)

// Problem is an error for the client: problem details of RFC 9457 with the code of the refusal.
type Problem struct {
	Type      string          `json:"type"`
	Title     string          `json:"title"`
	Status    int             `json:"status"`
	Detail    string          `json:"detail" doc:"description in one line"`
	Code      string          `json:"code" doc:"class of the error, such as not_found"`
	Rule      string          `json:"rule,omitempty" doc:"the rule that is broken: R1 to R16 for rooms, D1 to D9 for the directory, V1 to V6 for all requests, A1: a role is missing, A2 to A4: approvals, H1: a legal hold"`
	Principal event.Principal `json:"principal,omitempty" doc:"the principal that the error is about"`
	Room      event.RoomID    `json:"room,omitempty"`
	Rows      []ProblemRow    `json:"rows,omitempty" doc:"all bad rows of an import, or the first hundred messages under legal holds"`
	// Other than after the 503 of a pool without a leader, the outcome is known.
	RetryAfter uint32 `json:"retry_after,omitempty" doc:"nothing was done; repeat the request after so many seconds"`

	Cause   chat.Cause `json:"cause,omitempty" doc:"narrows the code, such as unknown_parameter or key_reused"`
	Subject string     `json:"subject,omitempty" doc:"depends on the cause, such as the name of the parameter"`
	Field   string     `json:"field,omitempty" doc:"the wrong parameter or field, in some errors"`

	Effects []string `json:"effects,omitempty" doc:"with needs_force: what the change would lose"`
}

// ProblemRow says what is wrong with a row of an import.
type ProblemRow struct {
	Line  uint32 `json:"line" doc:"line of the row, from 1"`
	Error string `json:"error"`
	Rule  string `json:"rule,omitempty" doc:"the rule that the row breaks"`
}

// Error returns the detail.
func (p *Problem) Error() string { return p.Detail }

// Codes of errors that are not refusals by the rules.
const (
	CodeCorrupt         = "corrupt"          // damage was found
	CodeUnauthenticated = "unauthenticated"  // no credential
	CodeTooMany         = "too_many_guesses" // wait before the next credential
	CodeLongAddress     = "address_too_long"
	CodeLargeHeaders    = "headers_too_large"
	CodeCompressed      = "compressed"         // the body has a Content-Encoding
	CodeTooSlow         = "too_slow"           // the body did not come in time
	CodeWaits           = "waits_for_approval" // the change was asked for, and a second administrator must approve it
)

// Unwrap returns the class of the error, so that errors.Is works for the client too.
func (p *Problem) Unwrap() error {
	if p.Code == CodeCorrupt {
		return event.ErrCorrupt
	}
	return (&chat.Refusal{Code: chat.Code(p.Code)}).Unwrap()
}

// statuses maps the code of a refusal to an HTTP status.
var statuses = map[chat.Code]int{
	chat.CodeInvalid:     http.StatusBadRequest,
	chat.CodeForbidden:   http.StatusForbidden,
	chat.CodeNotFound:    http.StatusNotFound,
	chat.CodeDisabled:    http.StatusConflict,
	chat.CodeConflict:    http.StatusConflict,
	chat.CodeNotJoined:   http.StatusConflict,
	chat.CodeTooLarge:    http.StatusRequestEntityTooLarge,
	chat.CodeUnsupported: http.StatusNotImplemented,
	chat.CodeStaleEpoch:  http.StatusConflict,
	chat.CodeNotArchived: http.StatusConflict,
	chat.CodeNeedsForce:  http.StatusConflict,
	chat.CodeUnavailable: http.StatusServiceUnavailable,
	chat.CodeInternal:    http.StatusInternalServerError,
	CodeCorrupt:          http.StatusInternalServerError,
	CodeUnauthenticated:  http.StatusUnauthorized,
	CodeTooMany:          http.StatusTooManyRequests,
	chat.CodeTooFast:     http.StatusTooManyRequests,
	CodeLongAddress:      http.StatusRequestURITooLong,
	CodeLargeHeaders:     http.StatusRequestHeaderFieldsTooLarge,
	CodeCompressed:       http.StatusUnsupportedMediaType,
	CodeWaits:            http.StatusConflict,
	CodeTooSlow:          http.StatusRequestTimeout,
}

// Of classifies an error. Unknown errors have an unknown outcome, so the client should try again.
func Of(err error) *Problem {
	var tooLarge *http.MaxBytesError
	ref := chat.AsRefusal(err)
	switch {
	case errors.As(err, new(*panics.Panic)):
		ref = chat.Refuse(chat.CodeInternal, "internal error: a bug in parley has stopped this request, and a change "+
			"may or may not have been made. Tell an administrator; `parley doctor` names the place")
	case errors.Is(err, event.ErrCorrupt):
		ref = &chat.Refusal{Code: CodeCorrupt, Text: err.Error()}
	case errors.Is(err, chat.ErrInternal):
		ref = &chat.Refusal{Code: chat.CodeInternal, Text: err.Error()}
	case errors.Is(err, named.ErrUnknown):
		ref = &chat.Refusal{Code: chat.CodeNotFound, Text: err.Error()}
	case errors.Is(err, dump.ErrQuery), errors.Is(err, named.ErrMany):
		ref = &chat.Refusal{Code: chat.CodeInvalid, Text: err.Error()}
	case errors.As(err, &tooLarge):
		ref = chat.Refuse(chat.CodeTooLarge, "the request is larger than %d bytes", tooLarge.Limit)
	}
	status, ok := statuses[ref.Code]
	if !ok {
		status = http.StatusInternalServerError
	}
	p := &Problem{Type: "about:blank", Title: http.StatusText(status), Status: status, Detail: ref.Text, Code: string(ref.Code),
		Rule: ref.Rule, Principal: ref.Principal, Room: ref.Room, RetryAfter: ref.RetryAfter,
		Cause: ref.Cause, Subject: ref.Subject, Field: ref.Field, Effects: ref.Effects}
	for _, row := range ref.Rows {
		p.Rows = append(p.Rows, ProblemRow{Line: row.Line, Error: row.Text, Rule: row.Rule})
	}
	return p
}

// Fail answers a request with an error. It logs a failure of the node that is no refusal: the client is only told to try again,
// and nobody else would learn of it.
func Fail(w http.ResponseWriter, r *http.Request, logger *slog.Logger, err error) {
	LogFailure(r, logger, err)
	WriteProblem(w, err)
}

// LogFailure is the part of Fail that logs. It names the route and not the path, which may have a secret.
func LogFailure(r *http.Request, logger *slog.Logger, err error) {
	expected := errors.As(err, new(*chat.Refusal)) || errors.Is(err, chat.ErrUnavailable) || r.Context().Err() != nil
	if !expected && Of(err).Status >= http.StatusInternalServerError {
		logger.Warn("a request has failed", "route", r.Pattern, "error", err)
	}
}

// WriteProblem answers with an error.
func WriteProblem(w http.ResponseWriter, err error) {
	p := Of(err)
	w.Header().Set("Content-Type", "application/problem+json")
	if p.Status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", "1")
	}
	if p.RetryAfter > 0 {
		w.Header().Set("Retry-After", strconv.FormatUint(uint64(p.RetryAfter), 10))
	}
	w.WriteHeader(p.Status)
	encode(w, p)
}

// JSON answers with an object.
func JSON(w http.ResponseWriter, status int, v any) error {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	encode(w, v)
	return nil
}

// encode writes v. It ignores errors, because the client may have gone.
func encode(w io.Writer, v any) {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	_ = e.Encode(v)
}

// Read reads the body of a request. It refuses unknown fields, so that a misspelt one is not ignored.
func Read(r *http.Request, v any) error {
	if t, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || t != "application/json" {
		return chat.Refuse(chat.CodeInvalid, "the request must have the content type application/json")
	}
	d := json.NewDecoder(r.Body)
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		var tooLarge *http.MaxBytesError
		if errors.As(err, &tooLarge) || errors.As(err, new(*chat.Refusal)) {
			return err
		}
		refusal := chat.Refuse(chat.CodeInvalid, "the JSON of the request is not valid: %v", jsonerror.Reword(err))
		if name, ok := unknownField(err); ok {
			return refusal.Because(chat.CauseUnknownField, name)
		}
		if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
			return refusal.InField(jsonerror.Field(wrong))
		}
		return refusal
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return chat.Refuse(chat.CodeInvalid, "the request has data after its JSON object")
	}
	return nil
}

// unknownField returns the field that a decoder has refused. Package json has no type for this error.
func unknownField(err error) (name string, ok bool) {
	quoted, ok := strings.CutPrefix(err.Error(), "json: unknown field ")
	name, unquoteErr := strconv.Unquote(quoted)
	return name, ok && unquoteErr == nil
}
