// Package webhook adapts to senders that were written for the incoming webhooks of Slack and Teams: it answers with the
// errors that they know, and makes a story of a text that is too long.
package webhook

import (
	"errors"
	"io"
	"net/http"
	"strconv"

	"log/slog"

	"parley/internal/front/answer"
	"parley/projections/chat"
)

// ErrNoText refuses a webhook without a text.
var ErrNoText = &chat.Refusal{Code: chat.CodeInvalid, Text: "the message has no text"}

// slackErrors has Slack's status and word for the code of a refusal.
var slackErrors = map[chat.Code]struct {
	status int
	word   string
}{
	answer.CodeUnauthenticated: {http.StatusForbidden, "invalid_token"},
	chat.CodeInvalid:           {http.StatusBadRequest, "invalid_payload"},
	chat.CodeTooLarge:          {http.StatusRequestEntityTooLarge, "invalid_payload"},
	chat.CodeForbidden:         {http.StatusForbidden, "action_prohibited"},
	chat.CodeNotFound:          {http.StatusNotFound, "channel_not_found"},
	chat.CodeDisabled:          {http.StatusGone, "channel_is_archived"},
	chat.CodeTooFast:           {http.StatusTooManyRequests, "rate_limited"},
	chat.CodeUnavailable:       {http.StatusServiceUnavailable, "service_unavailable"},
	chat.CodeNotArchived:       {http.StatusServiceUnavailable, "service_unavailable"}, // senders do not repeat a 409
}

// Fail answers with an error in text: Slack's word for it, and then the cause, unless the word says it all.
func Fail(w http.ResponseWriter, r *http.Request, logger *slog.Logger, err error) {
	answer.LogFailure(r, logger, err)
	p := answer.Of(err)
	status, word := p.Status, p.Code
	if known, ok := slackErrors[chat.Code(p.Code)]; ok {
		status, word = known.status, known.word
	}
	if p.RetryAfter > 0 || status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", strconv.FormatUint(uint64(max(p.RetryAfter, 1)), 10))
	}
	switch {
	case errors.Is(err, ErrNoText):
		AnswerInText(w, status, "no_text")
	case p.Code == answer.CodeUnauthenticated:
		AnswerInText(w, status, word)
	default:
		AnswerInText(w, status, word+": "+p.Detail)
	}
}

// AnswerInText answers with plain text, as Slack does.
func AnswerInText(w http.ResponseWriter, status int, text string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(status)
	_, _ = io.WriteString(w, text) // the client may have gone
}
