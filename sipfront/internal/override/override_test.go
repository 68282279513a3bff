package override

import (
	"strings"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

func warnOfEveryText(r chat.Request, done func(chat.Outcome, error)) {
	if r.Screening == chat.ScreenOverridden {
		done(chat.Outcome{}, nil)
		return
	}
	done(chat.Outcome{}, chat.Refuse(chat.CodeForbidden, "careful").Because(chat.CauseContentWarning, ""))
}

func TestOnlyANewMessageOverrides(t *testing.T) {
	now := time.Unix(1e9, 0)
	submitter := New(warnOfEveryText, func() time.Time { return now })
	for _, step := range []struct {
		name       string
		after      time.Duration
		id         byte
		signIn     event.Offset
		text, want string
	}{
		{"the first message", 0, 1, 1, "a", "told"},
		{"its retry", time.Minute, 1, 1, "a", "told"},
		{"a new request at once", time.Millisecond, 2, 1, "a", "refused"},
		{"a late retry of the first", time.Minute, 1, 1, "a", "told"},
		{"another text", time.Minute, 3, 1, "b", "told"},
		{"after a new sign-in", time.Minute, 4, 2, "a", "told"},
		{"the text as a new message", time.Minute, 5, 1, "a", "posted"},
		{"once more", time.Minute, 6, 1, "a", "told"},
		{"much later", time.Hour, 7, 1, "a", "told"},
	} {
		now = now.Add(step.after)
		origin := chat.Origin{By: "sip:ann@example.com", ID: event.CommandID{step.id}, Proven: step.signIn}
		request, got := chat.Request{Origin: origin, Command: &chat.Post{Text: step.text}}, ""
		submitter.Submit(request, func(_ chat.Outcome, err error) {
			switch line, _ := Explanation(err); {
			case err == nil:
				got = "posted"
			case strings.Contains(line, "send the same text again"):
				got = "told"
			case chat.AsRefusal(err).Code == chat.CodeForbidden:
				got = "refused"
			}
		})
		if got != step.want {
			t.Errorf("%s: got %q, want %q", step.name, got, step.want)
		}
	}
	if kept := len(submitter.warnings); kept != 1 {
		t.Errorf("%d warnings are kept, and only the last one has not expired", kept)
	}
}
