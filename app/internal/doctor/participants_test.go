package doctor

import (
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
)

func TestParticipants(t *testing.T) {
	feed := func(name, configured, form string) adminapi.Feed {
		return adminapi.Feed{FeedStatus: adminapi.FeedStatus{Feed: name, Adapter: "eml", Offset: 41},
			Configured: configured, Options: map[string]string{"participants": form}}
	}
	f := Facts{MailFeeds: []adminapi.Feed{feed("old", "log", ""),
		feed("kept", "log", "sessions"), feed("new", "log", "recipients"), feed("static", "file", "")}}
	var out findings
	participants(f, &out)
	if len(out) != 2 || out[0].ToDo() || !strings.Contains(out[1].Text, "--from 42`") ||
		!strings.Contains(out[0].Text, "`parley feed set old --option participants=recipients`") {
		t.Errorf("%v", out)
	}
}
