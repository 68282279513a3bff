package locked

import (
	"log/slog"
	"slices"
	"strings"
	"testing"

	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/projections/chat"
)

func TestStoppedFeedGetsItsLastProof(t *testing.T) {
	p := newPool(t, &csv.Kind)
	for range nearby + 200 {
		p.alice(&chat.Post{Room: adaptertest.Lobby, Text: "backlog"})
	}
	sealStopped := func(fd *chat.Feed) {
		if err := p.SealStopped(t.Context(), fd, slog.New(slog.DiscardHandler)); err != nil {
			t.Fatal(err)
		}
	}
	deliverTen := func() {
		p.cut(p.feed().Receipt + 10)
		p.finish()
	}
	var want []string
	expectNew := func(when string, ranges ...string) {
		t.Helper()
		var got []string
		for _, name := range p.everything() {
			if strings.HasSuffix(name, ".proof.zip") {
				got = append(got, string(p.server.Objects()[name][0].Content))
			}
		}
		if want = append(want, ranges...); !slices.Equal(got, want) {
			t.Fatalf("%s: proofs %q, want %q", when, got, want)
		}
	}
	deliverTen()
	deliverTen()
	expectNew("in the backlog")
	p.cut(30)
	p.do(&chat.PauseFeed{Feed: feed})
	sealStopped(p.feed())
	expectNew("paused", "1 20")
	p.finish()
	expectNew("with the delivery that was under way", "21 30")

	p.do(&chat.ResumeFeed{Feed: feed})
	deliverTen()
	p.do(&chat.PauseFeed{Feed: feed})
	paused := p.feed()
	p.do(&chat.ResumeFeed{Feed: feed})
	deliverTen()
	sealStopped(paused)
	expectNew("the owner was faster", "31 40", "41 50")

	deliverTen()
	expectNew("in the backlog again")
	p.do(&chat.RemoveFeed{Feed: feed})
	sealStopped(p.feed())
	expectNew("removed", "51 60")
	p.once()
}
