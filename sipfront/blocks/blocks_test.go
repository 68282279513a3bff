package blocks

import (
	"testing"

	"parley/projections/chat"
)

func TestReplacementIsMarkedOnce(t *testing.T) {
	for text, want := range map[string]string{
		"Sell now":              "[Replaced by an administrator] Sell now",
		chat.DefaultReplacement: chat.DefaultReplacement,
	} {
		if got := markReplaced(text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}
