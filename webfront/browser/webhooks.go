package browser

import (
	"log/slog"
	"net/http"
	"strings"

	"parley/webfront/browser/internal/webhook"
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
		webhook.AnswerInText(w, http.StatusMethodNotAllowed, "invalid_method")
		return
	}
	// Jenkins appends a slash and its credential to the address, which may have the token already.
	token, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, WebhookPrefix+"/"), "/")
	f.serveBot(w, r, token, inTokenRoom(func(c *call) error {
		in, err := c.botMessage()
		if err != nil {
			return err
		}
		if strings.TrimSpace(in.Text) == "" {
			return webhook.ErrNoText
		}
		return c.postMessage(in)
	}))
}

// warnOfIgnoredChannel tells the administrator if a program asks a webhook for another room than its own. It does so
// once for each account. The program is not told, because it expects Slack's answer.
func (c *call) warnOfIgnoredChannel(channel string) {
	if channel == "" {
		return
	}
	room, exists := c.front.cfg.Pool.State().Room(c.in.ForRoom)
	if !exists || strings.EqualFold(strings.TrimPrefix(channel, "#"), room.Info.Name) {
		return
	}
	if _, warned := c.front.ignoredChannels.LoadOrStore(c.in.User, true); !warned {
		c.front.cfg.Logger.Warn("an incoming webhook ignores the field channel, and posts to its own room; "+
			"create a webhook for each room", slog.String("user", string(c.in.User)))
	}
}
