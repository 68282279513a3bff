package locked

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/compliance/adaptertest"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/log/event"
	"parley/projections/chat"
)

// checkingHolder returns a holder that reads legal holds back, and a function that runs it after some time.
func (p *pool) checkingHolder() (h *Holder, syncAfter func(time.Duration) HoldStatus) {
	h = p.holder("n1")
	h.CheckEvery = time.Minute
	var passed time.Duration
	p.Now = func() time.Time { return p.State().At().UTC().Add(passed) }
	return h, func(d time.Duration) HoldStatus {
		passed += d
		return p.sync(h)
	}
}

func TestLostLegalHoldsAreSetAgain(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	first := p.deliver()
	p.set("folder=new", "lock=6y") // which begins another batch
	p.deliver()
	p.hold("A", event.HoldInfo{})
	h, syncAfter := p.checkingHolder()
	round := func() HoldStatus {
		for range 4 {
			syncAfter(h.CheckEvery)
		}
		return h.Status()
	}
	sound := p.sync(h)
	head := p.world.Head()
	if round() != sound || p.world.Head() != head || p.requests(func() { p.sync(h) }) != 0 {
		t.Errorf("a sound bucket causes events, or requests before their time: %+v", h.Status())
	}

	for _, name := range p.everything() {
		p.setLegalHold(name, "OFF")
	}
	round()
	p.expectHeld("after a round", p.everything()...)
	if status := p.sync(p.holder("n2")); !strings.Contains(status.Problem, "had lost the S3 legal hold") {
		t.Errorf("another node has %+v", status)
	}
	if status := syncAfter(recently); status != sound {
		t.Errorf("a day later: %+v, want %+v", status, sound)
	}

	p.refuse(func(*http.Request) bool { return true })
	if status := round(); status.Problem == "" {
		t.Error("a check that fails is not reported")
	}
	p.server.Intercept(nil)
	p.server.Set(inBucket + first.Name)
	if status := round(); status.Missing != 1 || status.Files != sound.Files {
		t.Errorf("without a file: %+v", status)
	}
	head = p.world.Head()
	if round(); p.world.Head() != head {
		t.Error("the missing file is recorded again")
	}
	p.release("A")
	p.sync(h)
	p.expectHeld("released")
}

// The server may carry out a request of the release after the new hold has reached the file.
func TestHoldAfterAReleaseIsCheckedFirst(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	r, period := p.deliverPeriod()
	p.deliver()
	h, syncAfter := p.checkingHolder()
	p.hold("A", period)
	p.sync(h)
	p.release("A")
	p.sync(h)
	p.hold("B", event.HoldInfo{})
	p.sync(h)
	p.setLegalHold(inBucket+r.Name, "OFF")
	h.checked[deliveredTrack] = h.newest.Offset - 1 // it is the turn of the second delivery
	syncAfter(skew + time.Minute)
	p.expectHeld("after one check", p.everything()...)
}

func TestHoldThatReplacesAForeignOneIsReleased(t *testing.T) {
	p := newPool(t, &eml.Kind)
	kept := inBucket + p.deliver().Name
	for _, name := range p.everything() {
		p.setLegalHold(name, "ON")
	}
	p.hold("A", event.HoldInfo{})
	h, syncAfter := p.checkingHolder()
	p.sync(h)
	for _, name := range p.everything() {
		if name != kept {
			p.setLegalHold(name, "OFF")
		}
	}
	for range 4 {
		syncAfter(h.CheckEvery)
	}
	p.expectHeld("after a round", p.everything()...)
	p.release("A")
	p.sync(p.holder("n1"))
	p.expectHeld("released", kept)
}

func TestLateProofOfAPausedFeedIsHeldWithoutACheck(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	for range nearby + 200 {
		p.alice(&chat.Post{Room: adaptertest.Lobby, Text: "backlog"})
	}
	p.hold("A", event.HoldInfo{})
	p.cut(10)
	p.finish()
	p.cut(20)
	p.do(&chat.PauseFeed{Feed: feed})
	h, seal := p.holder("n1"), p.seal
	p.seal = func(ctx context.Context, fd *chat.Feed, s *chat.State) error {
		p.sync(h) // between the receipt and the proofs
		return seal(ctx, fd, s)
	}
	p.finish()
	if status := p.sync(h); status.State != HoldsSet || status.Problem != "" {
		t.Errorf("%+v", status)
	}
	p.expectHeld("with both proofs", p.everything()...)
}

func TestHoldsOfUnlockedFilesDoNotWaitForTheirTurn(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	stillLocked := inBucket + p.deliver().Name
	for _, folder := range []string{"second", "third"} {
		p.set("folder="+folder, "lock=1d")
		p.deliver()
	}
	p.hold("A", event.HoldInfo{})
	h, syncAfter := p.checkingHolder()
	h.nextCheck = time.Now().AddDate(1, 0, 0) // the turn of no file comes
	sweepAfter := func(d time.Duration) HoldStatus {
		syncAfter(d)
		for range 5 { // without a Rest, a pass ends after each finding
			p.sync(h)
		}
		return h.Status()
	}
	sweepAfter(time.Since(p.Now()) + sweepAhead) // the locks count from the real time
	first := h.SweptAt()
	if first.IsZero() || p.requests(func() { sweepAfter(sweepEvery / 2) }) != 0 {
		t.Errorf("after the sweep at %v, the next one must wait", first)
	}
	for _, name := range p.everything() {
		if name == stillLocked || !strings.HasPrefix(name, inBucket) {
			p.setLegalHold(name, "OFF")
		}
	}

	p.refuse(func(*http.Request) bool { return true })
	sweepAfter(sweepEvery)
	status := sweepAfter(sweepOverdue + time.Hour)
	if !strings.Contains(status.Problem, "has not finished") || !h.SweptAt().Equal(first) {
		t.Errorf("a sweep that fails: %+v, swept at %v", status, h.SweptAt())
	}
	p.server.Intercept(nil)
	status = sweepAfter(time.Minute)
	if strings.Contains(status.Problem, "has not finished") || !h.SweptAt().After(first) {
		t.Errorf("a sweep that succeeds: %+v, swept at %v", status, h.SweptAt())
	}
	want := slices.DeleteFunc(p.everything(), func(name string) bool { return name == stillLocked })
	p.expectHeld("after a sweep", want...)

	p.release("A")
	h.SetIndexUnchecked(true)
	p.sync(h)
	p.expectHeld("with an unchecked index", want...)
	h.SetIndexUnchecked(false)
	p.sync(h)
	p.expectHeld("released")
}
