package chat

import (
	"slices"
	"testing"
	"time"

	"parley/internal/testutil/oldlog"
	"parley/log/event"
)

var outdatedFormats = []string{oldlog.Format02, event.Format03, event.Format04, event.Format05, event.Format06}

// inOutdatedFormats runs a test on a pool of each format that this version does not decide in. The pool has alice and
// a room, and its node n1 runs this release.
func inOutdatedFormats(t *testing.T, test func(t *testing.T, s *scene)) {
	for _, format := range outdatedFormats {
		t.Run(format, func(t *testing.T) {
			s, _ := markPoolIn(t, format)
			s.standsIn = false
			test(t, s)
		})
	}
}

func (p *testPool) start(node event.NodeID, version string) {
	p.t.Helper()
	p.must(Origin{By: event.NodePrincipal(node), Node: node, Trusted: true}, &StartNode{Version: version})
}

func TestOutdatedPoolRefusesAllOtherCommands(t *testing.T) {
	allowed := []Command{&StartNode{}, &LoseNode{}, &ChooseVoters{}, &SetActiveServers{}, &RecordRecovery{},
		&RaiseFormat{}, &FinishUpgrade{}, &QueryLeader{}}
	inOutdatedFormats(t, func(t *testing.T, s *scene) {
		want := RefuseOutdated(s.s.Format()).Error()
		for i := range commands {
			command := commands[i].empty()
			isAllowed := slices.ContainsFunc(allowed, func(c Command) bool { return rowOf(c) == &commands[i] })
			for _, origin := range []Origin{as("alice"), officer("alice"), admin.AsPool()} {
				d, err := Decide(s.s, Request{Origin: origin, Command: command}, s.env())
				isRefused := err != nil && AsRefusal(err).Code == CodeUnavailable && AsRefusal(err).Text == want
				if isRefused == isAllowed || isRefused && len(d.Events) > 0 {
					t.Errorf("%T by %s leads to %d events and %v", command, origin.By, len(d.Events), err)
				}
			}
		}
	})
}

// Nodes of the earlier release may still run, so the pool must not get an event that they cannot read.
func TestOutdatedPoolStoresOnlyEventsOfItsFormat(t *testing.T) {
	inOutdatedFormats(t, func(t *testing.T, s *scene) {
		format := s.s.Format()
		s.start("n2", format+".0")
		var stored []event.Draft
		for _, c := range []Command{
			&StartNode{Version: NewestFormat(), SkipIDsAt: event.Time(time.Hour)},
			&SetActiveServers{Nodes: []event.NodeID{"n1"}},
			&LoseNode{Node: "n2", Incarnation: 1},
		} {
			stored = append(stored, s.must(admin, c).Events...)
		}
		leap := s.s.Date("n1", Reading{Now: s.now + event.Time(100*24*time.Hour)})
		for _, e := range append(stored, leap.Events...) {
			if err := s.s.CheckFormat(e.Event); err != nil || e.Salted != (format != "0.2") {
				t.Errorf("%s is salted: %t, %v", e.Event.Kind(), e.Salted, err)
			}
		}

		// The precautions against a wrong clock and a rollback are taken wherever the format has them.
		want := s.s.Uses(event.Format05)
		if leap.Leap == "" || (len(leap.Events) > 0) != want || (s.s.IDFloor() != 0) != want {
			t.Errorf("the leap is %+v, and the id floor %d", leap, s.s.IDFloor())
		}
	})
}

func TestRaiseFormatWaitsForEveryMember(t *testing.T) {
	inOutdatedFormats(t, func(t *testing.T, s *scene) {
		waits := func(why string, members ...event.NodeID) {
			t.Helper()
			if d := s.must(admin, &RaiseFormat{Members: members}); len(d.Events) > 0 {
				t.Fatalf("the format is raised although %s", why)
			}
		}
		waits("the members are not known")
		waits("n2 has never started", "n1", "n2")
		s.start("n2", "0.7.0")
		waits("n2 runs the previous release", "n1", "n2")
		waits("n2 runs, and has joined after the members were listed", "n1")
		s.must(admin, &LoseNode{Node: "n2", Incarnation: 1})
		waits("n2 is down, and may come back with the previous release", "n1", "n2")

		s.start("n2", NewestFormat())
		s.must(admin, &RaiseFormat{Members: []event.NodeID{"n1", "n2"}})
		if got := "v" + s.loaded().Format(); got != event.PreviousFormat || s.s.Outdated() {
			t.Fatalf("the pool has format %s", got)
		}
		s.must(admin, &CreateUser{User: user("bob")})
	})
}

// A clock that is far ahead must not erase messages, even if the format could not record its leap.
func TestRaiseFormatPausesDeletionAfterAnUnrecordedLeap(t *testing.T) {
	for stopped, pauses := range map[time.Duration]int{29 * time.Hour: 0, 31 * time.Hour: 1} {
		s, _ := markPoolIn(t, event.Format04)
		s.must(admin, &RenewCommandKey{Key: [16]byte{1}})
		s.standsIn = false
		s.now += event.Time(stopped)
		s.must(admin, &RaiseFormat{Members: []event.NodeID{"n1"}})
		if got := s.loaded(); got.Outdated() || len(got.DeletionPauses()) != pauses {
			t.Errorf("after %v: format %s, paused by %q", stopped, got.Format(), pauseCauses(got))
		}
	}
}

func TestPreviousFormatIsNeverRaisedByItself(t *testing.T) {
	s, _ := markPoolIn(t, event.PreviousFormat)
	for _, c := range []Command{&RaiseFormat{Members: []event.NodeID{"n1"}}, &RecordRecovery{}} {
		s.must(admin, c)
		if got := "v" + s.s.Format(); got != event.PreviousFormat {
			t.Errorf("after %T the pool has format %s", c, got)
		}
	}
}

func TestOutdatedPoolCanFinishItsUpgradeInOneStep(t *testing.T) {
	inOutdatedFormats(t, func(t *testing.T, s *scene) {
		s.must(admin, &FinishUpgrade{Members: []event.NodeID{"n1"}, Format: NewestFormat()})
		if got := s.loaded().Format(); got != NewestFormat() {
			t.Errorf("the pool has format %s", got)
		}
	})
}

// A recovery needs a timeline. It ends the way back of the other survivors only if the format has no timelines.
func TestRecoveryOfAnOutdatedPool(t *testing.T) {
	inOutdatedFormats(t, func(t *testing.T, s *scene) {
		want := event.PreviousFormat
		if s.s.Uses(event.Format05) {
			want = "v" + s.s.Format()
		}
		s.start("n2", s.s.Format()+".0")
		lost := event.PoolRecovered{Kept: []event.NodeID{"n1"}, Lost: []event.NodeID{"n2"}}
		s.refused(admin, &RecordRecovery{Recovery: lost, ExtendsLoss: true}, CodeInvalid, "V1", "")
		s.must(admin, &RecordRecovery{Recovery: lost})
		got := s.loaded()
		if "v"+got.Format() != want || got.Timeline() == 0 || got.IDFloor() == 0 || len(got.DeletionPauses()) == 0 {
			t.Errorf("format %s, timeline %d, id floor %d, paused by %q",
				got.Format(), got.Timeline(), got.IDFloor(), pauseCauses(got))
		}
	})
}

func TestEventsWaitForTheirFormat(t *testing.T) {
	for since, e := range map[string]event.Event{
		event.Format03: &event.VotersChosen{},                                   // a kind
		event.Format05: &event.NodeStarted{IDFloor: 1},                          // a field
		event.Format04: &event.FeedSet{Info: event.FeedInfo{Adapter: "syslog"}}, // a value
		event.Format07: &event.FileReadingSet{},
	} {
		for _, format := range append(outdatedFormats, event.PreviousFormat, event.NewestFormat) {
			err := newPoolIn(t, format).s.CheckFormat(e)
			want := "this needs format " + since[1:] + "; when all nodes have it, run `parley pool upgrade finish`"
			if isNewer := since > format; isNewer != (err != nil) || isNewer && err.Error() != want {
				t.Errorf("%s in format %s: %v", e.Kind(), format, err)
			}
		}
	}

	// Decide checks the events of every command.
	s, _ := markPoolIn(t, oldlog.Format02)
	s.standsIn = false
	_, _, err := s.do(admin, &ChooseVoters{Nodes: []event.NodeID{"n1"}})
	wantCode(t, err, CodeUnsupported)
}

// The bytes of a delivery must not depend on who delivers it when.
func TestOpenDeliveryKeepsItsFormWhenThePoolRises(t *testing.T) {
	for format, form := range map[string]string{
		oldlog.Format02: "", event.Format03: event.Format03, event.Format05: event.Format03,
		event.Format06: event.Format06,
	} {
		p := newPoolIn(t, format)
		p.start("n1", NewestFormat())
		p.must(admin, &SetFeed{Feed: "mail", Info: event.FeedInfo{Adapter: "smtp"}})
		epoch := p.must(admin, &ClaimFeed{Feed: "mail"}).Result.Epoch
		p.must(admin, &CutFeed{Feed: "mail", Epoch: epoch, First: 1, Last: 2})
		p.standsIn = false
		p.must(admin, &RaiseFormat{Members: []event.NodeID{"n1"}})

		epoch = p.must(admin, &ClaimFeed{Feed: "mail"}).Result.Epoch
		again := p.must(admin, &CutFeed{Feed: "mail", Epoch: epoch, First: 1, Last: 4})
		if feed, _ := p.loaded().Feed("mail"); again.Result.Last != 2 || feed.CutFormat != form {
			t.Errorf("format %s: up to event %d, in the form %q", format, again.Result.Last, feed.CutFormat)
		}
		p.must(admin, &ReceiptFeed{Receipt: event.FeedReceipt{Feed: "mail", Epoch: epoch, First: 1, Last: 2}})

		next := p.must(admin, &CutFeed{Feed: "mail", Epoch: epoch, First: 3, Last: 4}).Events[0].Event.(*event.FeedCut)
		if feed, _ := p.loaded().Feed("mail"); next.Format != event.Format03 || feed.CutFormat != event.Format06 {
			t.Errorf("after format %s, the next event names %q, and the form is %q",
				format, next.Format, feed.CutFormat)
		}
	}
}

// Release 0.2 had no command to release refused mail. Resuming the feed did that.
func TestResumedFeedOfFormat02HasNoRefusedMail(t *testing.T) {
	p := newPoolIn(t, oldlog.Format02)
	p.start("n1", NewestFormat())
	p.must(admin, &SetFeed{Feed: "mail", Info: event.FeedInfo{Adapter: "smtp"}})
	epoch := p.must(admin, &ClaimFeed{Feed: "mail"}).Result.Epoch
	p.must(admin, &CutFeed{Feed: "mail", Epoch: epoch, First: 1, Last: 2})
	receipt := event.FeedReceipt{Feed: "mail", Epoch: epoch, First: 1, Last: 2, Refused: make([]event.RefusedFile, 1)}
	p.must(admin, &ReceiptFeed{Receipt: receipt})
	before, _ := p.s.Feed("mail")
	p.commit([]event.Draft{{Meta: event.Meta{By: admin.By}, Event: &event.FeedResumed{Feed: "mail"}}})
	if after, _ := p.loaded().Feed("mail"); before.Refused != 1 || after.Refused != 0 {
		t.Errorf("%d mails are refused before, and %d after", before.Refused, after.Refused)
	}
}
