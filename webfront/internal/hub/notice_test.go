package hub

import (
	"log/slog"
	"testing"

	"parley/internal/base/panics"
)

func TestPanicOfOneListenerLosesNoNoticeForOthers(t *testing.T) {
	var n Notice
	recorder := panics.NewRecorder(slog.New(slog.DiscardHandler))
	faulty := func() []byte { panic("a bug") }
	if recorder.Run(panics.Place{Kind: panics.Request}, func() { n.Encoded(Page, faulty) }) == nil {
		t.Fatal("the first listener has not failed")
	}
	second := n.Encoded(Page, func() []byte { return []byte("notice") })
	if third := n.Encoded(Page, faulty); string(second) != "notice" || string(third) != "notice" {
		t.Errorf("the other listeners get %q and %q", second, third)
	}
}
