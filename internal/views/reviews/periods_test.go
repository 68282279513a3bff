package reviews

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

func wantOffsets(t *testing.T, what string, got []event.Offset, want ...event.Offset) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func TestPopulationIsWhoWasSupervisedAtThatMoment(t *testing.T) {
	const caroline event.Principal = "sip:caroline@contoso.test"
	f := newFirm(t)
	f.post(alice, f.lobby, "before the supervision")
	f.do(f.supervision(event.WholeSample, 0))
	want := []event.Offset{f.post(alice, f.lobby, "in the group"), f.post(bob, f.lobby, "in the group")}
	f.do(&chat.ChangeGroup{ID: f.group, Info: event.GroupInfo{Name: "Desk"}, Remove: []event.Principal{bob}})
	f.post(bob, f.lobby, "has left the group")
	f.do(f.supervision(event.WholeSample, 0, carol))
	f.post(carol, f.lobby, "is supervised from the next period")
	wantOffsets(t, "before the draw", f.list(Selection{Queue: desk, Status: Open}))
	f.nextDay()

	f.do(&chat.ChangeUser{User: carol, To: caroline, Info: event.UserInfo{DisplayName: "Caroline", Enabled: true}})
	want = append(want, f.post(caroline, f.lobby, "under a new address"))
	f.do(f.supervision(0, 0))
	f.do(&chatcmd.RemoveSupervision{Name: "desk"})
	want = append(want, f.post(alice, f.lobby, "the open period keeps its rate"))
	f.nextDay()

	f.post(alice, f.lobby, "after the last period")
	f.do(f.supervision(event.WholeSample, 0))
	want = append(want, f.post(alice, f.lobby, "the supervision continues"))
	f.nextDay()
	wantOffsets(t, "drawn", f.list(Selection{Queue: desk, Status: Open}), want...)

	loaded := chat.NewState()
	check(t, loaded.Load(f.state.Rows()))
	if loaded.Hash() != f.state.Hash() || len(loaded.SupervisionsOf(alice)) != 1 {
		t.Error("the stored state differs")
	}
}

func TestPeriodClosesOnceAndOnlyWithItsSeed(t *testing.T) {
	f := newFirm(t)
	f.do(f.supervision(event.WholeSample, 0))
	opened := f.event(f.state.Offset()).Event.(*event.ReviewPeriodOpened)
	if opened.Ends%day != 0 {
		t.Errorf("a daily period ends at %s", opened.Ends)
	}
	forged := &chatcmd.CloseReviewPeriod{
		Supervision: desk, Period: 1, Last: f.state.Offset(), Seed: []byte("another"), Next: NewSeed(f.vault),
	}
	_, err := f.Submit(t.Context(), forged)
	wantRefusal(t, err, "is not over")
	f.log.Pass(time.Duration(day))
	_, err = f.Submit(t.Context(), forged)
	wantRefusal(t, err, "has another seed")
	_, err = f.decide(chat.Origin{By: root}.AsAdministrator(f.state.AdminRoles(root)), forged)
	wantRefusal(t, err, "only nodes")

	f.nextDay()
	head := f.state.Offset()
	closed := f.event(head - 1).Event.(*event.ReviewPeriodClosed)
	seedHash, chain := sha256.Sum256(closed.Seed), f.event(closed.Last).Chain
	if !bytes.Equal(seedHash[:], opened.SeedSHA256) || !bytes.Equal(closed.LastChain, chain[:]) {
		t.Errorf("the period was closed with %+v", closed)
	}
	f.do(forged)
	if f.state.Offset() != head {
		t.Error("the period was closed again")
	}
}

func TestPostWhileAPeriodClosesIsNotLost(t *testing.T) {
	f := newFirm(t)
	f.do(f.supervision(event.WholeSample, 0))
	postAndClose := func(period uint64) event.Offset {
		f.log.Pass(time.Duration(day))
		closing := &chatcmd.CloseReviewPeriod{
			Supervision: desk, Period: period, Last: f.state.Offset(), Next: NewSeed(f.vault),
		}
		late := f.post(alice, f.lobby, "after the last offset")
		f.do(closing)
		return late
	}
	first := postAndClose(1)
	wantOffsets(t, "period 1", f.list(Selection{Queue: desk, Status: Open}))
	f.do(&chatcmd.RemoveSupervision{Name: "Desk"})
	second := postAndClose(2)
	wantOffsets(t, "the final period", f.list(Selection{Queue: desk, Status: Open}), first, second)
}

func TestLostKeyDoesNotEndTheSampling(t *testing.T) {
	f := newFirm(t)
	f.do(f.supervision(0, 1))
	message := f.post(alice, f.lobby, "hello")
	f.vault = newVault(t, "the key of a restored pool")
	f.nextDay()
	if closed := f.event(f.state.Offset() - 1).Event.(*event.ReviewPeriodClosed); len(closed.Seed) != 0 {
		t.Errorf("the period claims the seed %x", closed.Seed)
	}
	wantOffsets(t, "drawn", f.list(Selection{Queue: desk, Status: Open}), message)
}

// The expected offsets were computed with Python's hmac and hashlib.
func TestDraw(t *testing.T) {
	lottery := newDraw([]byte("seed"), []byte("chain"), 20_000, 2)
	for offset := event.Offset(1); offset <= 300; offset++ {
		author := alice
		if offset > 290 {
			author = bob
		}
		lottery.add(candidate{offset: offset, author: author})
	}
	lottery.add(candidate{offset: 301, author: carol})
	var drawn []event.Offset
	for _, message := range lottery.sample() {
		drawn = append(drawn, message.offset)
	}
	wantOffsets(t, "drawn", drawn, 44, 88, 102, 116, 168, 186, 226, 251, 277, 292, 295, 301)
}

func TestBadSettingsAreRefused(t *testing.T) {
	f := newFirm(t)
	for want, spoil := range map[string]func(*chatcmd.SetSupervision){
		"at least one user":         func(c *chatcmd.SetSupervision) { c.Info.Users = nil },
		"no such account":           func(c *chatcmd.SetSupervision) { c.Info.Users[0] = "sip:alcie@contoso.test" },
		"without the role reviewer": func(c *chatcmd.SetSupervision) { c.Info.Reviewers[0] = carol },
		"from 0 to 100%":            func(c *chatcmd.SetSupervision) { c.Info.Rate = event.WholeSample + 1 },
		"a period must last":        func(c *chatcmd.SetSupervision) { c.Info.EverySeconds = 0 },
		"has no key":                func(c *chatcmd.SetSupervision) { c.Seed = NewSeed(nil) },
		"somebody has changed":      func(c *chatcmd.SetSupervision) { c.Revision = 1 },
	} {
		command := f.supervision(0, 1)
		spoil(command)
		_, err := f.Submit(t.Context(), command)
		wantRefusal(t, err, want)
	}
}
