package webhook

import (
	"fmt"
	"strings"
	"testing"
)

func TestCutWebhookTextClosesItsCodeAndSaysSo(t *testing.T) {
	const limit = 200
	for _, fence := range []string{"```", "`````"} {
		text := "log:\n" + fence + "\n" + strings.Repeat("größer\n", 100) + fence
		end := fmt.Sprintf("…\n%s\n[Cut: the whole text had %d bytes]", fence, len(text))
		if got := cutWithNote(text, limit); len(got) > limit || !strings.HasSuffix(got, end) {
			t.Errorf("%d bytes: %q", len(got), got)
		}
		if got := cutWithNote(text, len(text)); got != text {
			t.Errorf("a text that fits became %q", got)
		}
		if got := cutWithNote(text, 7); got != "log:…" {
			t.Errorf("without room for the note: %q", got)
		}
	}
}
