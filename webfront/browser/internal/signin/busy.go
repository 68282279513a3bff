package signin

import (
	"fmt"
	"net/http"
	"net/url"
	"path"

	"parley/internal/front/usermail"
	"parley/log/event"
	"parley/projections/chat"
)

const busyPage = `<!doctype html>
<html lang="%[1]s" dir="%[2]s">
<meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark">
<title>%[3]s</title>
<p role="status">%[3]s</p>
</html>
`

// busyNotices has the web client's text in each of its languages.
var busyNotices = map[usermail.Language]struct{ direction, text string }{
	"en": {"ltr", "The server is busy. Trying again in %d s…"},
	"de": {"ltr", "Der Server ist ausgelastet. Neuer Versuch in %d s…"},
	"ar": {"rtl", "الخادم مشغول. ستُعاد المحاولة بعد %d ث…"},
}

// busyPageFor returns the page in the language that a browser prefers.
func busyPageFor(acceptLanguage string, refusal *chat.Refusal) []byte {
	language := usermail.RequesterLanguage(acceptLanguage, event.Preferences{})
	if _, translated := busyNotices[language]; !translated {
		language = "en"
	}
	notice := busyNotices[language]
	return fmt.Appendf(nil, busyPage, language, notice.direction, fmt.Sprintf(notice.text, refusal.RetryAfter))
}

func isOverload(refusal *chat.Refusal) bool {
	return refusal.Code == chat.CodeUnavailable && refusal.RetryAfter > 0
}

// retryLater answers a step of a single sign-on with a page that begins it again after the pause of a refusal.
func (s *Service) retryLater(w http.ResponseWriter, r *http.Request, a *attempt, refusal *chat.Refusal) {
	query := url.Values{"to": {OwnPage(a.To)}}
	if a.Fresh {
		query.Set("fresh", "1")
	}
	start := path.Dir(s.cfg.CallbackPath) + "?" + query.Encode()
	header := w.Header()
	header.Set("Content-Type", "text/html; charset=utf-8")
	header.Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
	header.Set("Referrer-Policy", "no-referrer")
	header.Set("Retry-After", fmt.Sprint(refusal.RetryAfter))
	header.Set("Refresh", fmt.Sprintf("%d; url=%s", refusal.RetryAfter, start))
	w.WriteHeader(http.StatusServiceUnavailable)
	_, _ = w.Write(busyPageFor(r.Header.Get("Accept-Language"), refusal)) // the client may have gone
}
