package browser

import (
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"

	"parley/internal/answer"
	"parley/projections/chat"
)

// WebhookPrefix begins the path of incoming webhooks, which take the place of Slack's. The rest of the path is a bot's
// token, so it must never be logged or repeated in an answer.
const WebhookPrefix = "/hooks"

func isWebhook(r *http.Request) bool { return strings.HasPrefix(r.URL.Path, WebhookPrefix+"/") }

func (f *Front) webhookRoutes(mux *routes) {
	mux.HandleFunc("POST "+WebhookPrefix+"/{token}", f.serveWebhook)
	mux.ServeMux.HandleFunc(WebhookPrefix+"/", f.serveWebhook) // longer paths, and other methods
}

// webhookURL returns the address of a token's webhook.
func (f *Front) webhookURL(r *http.Request, token string) string {
	base := "https://" + r.Host
	if f.cfg.PublicURL != "" {
		base = strings.TrimSuffix(f.cfg.PublicURL, "/")
	} else if r.TLS == nil {
		base = "http://" + r.Host
	}
	return base + WebhookPrefix + "/" + token
}

func (f *Front) serveWebhook(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		answerInText(w, http.StatusMethodNotAllowed, "invalid_method")
		return
	}
	// Jenkins appends a slash and its credential to the address, which may have the token already.
	token, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, WebhookPrefix+"/"), "/")
	f.serveBot(w, r, token, func(c *call) error {
		in, err := c.botMessage()
		if err != nil {
			return err
		}
		if strings.TrimSpace(in.Text) == "" {
			return errNoText
		}
		return c.postMessage(in)
	})
}

var errNoText = &chat.Refusal{Code: chat.CodeInvalid, Text: "the message has no text"}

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

// failAsSlack answers with an error in text: Slack's word for it, and then the cause, unless the word says it all.
func (f *Front) failAsSlack(w http.ResponseWriter, r *http.Request, err error) {
	answer.LogFailure(r, f.cfg.Logger, err)
	p := answer.Of(err)
	status, word := p.Status, p.Code
	if known, ok := slackErrors[chat.Code(p.Code)]; ok {
		status, word = known.status, known.word
	}
	if p.RetryAfter > 0 || status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", strconv.FormatUint(uint64(max(p.RetryAfter, 1)), 10))
	}
	switch {
	case errors.Is(err, errNoText):
		answerInText(w, status, "no_text")
	case p.Code == answer.CodeUnauthenticated:
		answerInText(w, status, word)
	default:
		answerInText(w, status, word+": "+p.Detail)
	}
}

func answerInText(w http.ResponseWriter, status int, text string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(status)
	_, _ = io.WriteString(w, text) // the client may have gone
}
