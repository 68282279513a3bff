package im

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"parley/log/event"
	"parley/sipfront/flow"
	"parley/sipfront/internal/bodies"
)

func TestParseTextFormat(t *testing.T) {
	for value, want := range map[string]string{
		"":                          "",
		"text/plain; charset=UTF-8": "",
		"text/plain; charset=UTF-8;msgr=WAAt/AE0+;ms-body=SGk=": "Hi",
		`text/plain; MS-Body="SGk"; charset=UTF-8`:              "Hi",
		"text/plain;msgr=a/b;charset=iso-8859-1;ms-body=/A==":   "ü",
		"text/html; ms-body=PGI+SGk8L2I+":                       "Hi",
		"text/rtf; ms-body=e1xydGYxIEhpfQ==":                    "Hi",
	} {
		if got, err := parseTextFormat(value); got != want || err != nil {
			t.Errorf("%s: %q, %v; want %q", value, got, err, want)
		}
	}
	if _, err := parseTextFormat("text/x-msmsgsinvite; ms-body=SGk="); !errors.Is(err, bodies.ErrType) {
		t.Errorf("a file transfer: %v", err)
	}
	if _, err := parseTextFormat("text/plain; ms-body=!"); err == nil {
		t.Error("a body that is not base64 is accepted")
	}
}

func FuzzInvite(f *testing.F) {
	f.Add("ms-text-format: text/plain; charset=UTF-8;msgr=WAAt;ms-body=SGk=", "Hi")
	f.Add("ms-im-format: text/rtf;ms-body=e1xydGYxIEhpfQ==\r\nEndPoints: <sip:a>, <sip:b>, <sip:c>", "ü\nx")
	f.Add("To: <sip:b>;tag=im-1\r\nContact: <sip:a b>", "")
	f.Fuzz(func(t *testing.T, headers, text string) {
		var m flow.Message
		m.ScanFirst([]byte("INVITE sip:a SIP/2.0\r\n" + headers + "\r\nContent-Length: 0\r\n\r\n"))
		Multiparty(&m)
		InSession(&m)
		if first, err := FirstText(&m); err == nil && !utf8.ValidString(first) {
			t.Errorf("the text %q is not UTF-8", first)
		}
		if target := contactOf(&m); strings.ContainsAny(target, " \r\n<>") {
			t.Errorf("%q cannot be in a request line", target)
		}
		want, err := ReadBody(plainText, []byte(text))
		if err != nil {
			return
		}
		_, value, _ := strings.Cut(strings.TrimSpace(textFormat(text)), ": ")
		if got, err := parseTextFormat(value); got != want.Text || err != nil {
			t.Errorf("%q comes back as %q, %v", text, got, err)
		}
	})
}

func FuzzReadBody(f *testing.F) {
	f.Add("text/rtf", []byte(`{\rtf1 \'fc\u-1?}`))
	f.Add("application/im-iscomposing+xml", []byte("<isComposing/>"))
	f.Fuzz(func(t *testing.T, contentType string, content []byte) {
		if body, err := ReadBody(contentType, content); err == nil && !utf8.ValidString(body.Text) {
			t.Errorf("the text %q is not UTF-8", body.Text)
		}
	})
}

func TestExplanationsCannotFlood(t *testing.T) {
	var a Allowance
	now, taken := time.Now(), 0
	for range 100 {
		if a.Take(now) {
			taken++
		}
	}
	if taken != explanationBurst || !a.Take(now.Add(explanationEvery)) {
		t.Errorf("%d explanations at once, want %d and a further one later", taken, explanationBurst)
	}
}

func TestLoopOfExplanationsEnds(t *testing.T) {
	var streak explanationStreak
	now := time.Now()
	for i := 1; i <= longestStreak; i++ {
		text := streak.next("refused", now)
		if text == "" || strings.Contains(text, "not told") != (i == longestStreak) {
			t.Fatalf("explanation %d is %q", i, text)
		}
		now = now.Add(explanationEvery)
	}
	if text := streak.next("refused", now); text != "" {
		t.Errorf("the loop goes on with %q", text)
	}
	if text := streak.next("refused", now.Add(streakPause)); text != "refused" {
		t.Errorf("after the pause: %q", text)
	}
}

func TestEachRefusalIsCountedInBoundedMemory(t *testing.T) {
	var pending pendingExplanations
	for i := range 200 {
		pending.add(event.UserPrincipal(strings.Repeat("a", 1+i/2)+"@x"), "Not delivered: no")
	}
	if len(pending) != maxUnexplained+1 {
		t.Fatalf("%d explanations wait", len(pending))
	}
	got := []string{pending[0].String(), pending[maxUnexplained].String()}
	want := []string{"2 of your messages were refused. The last one: Not delivered: no",
		"Not delivered: 160 of your messages to other addresses."}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
