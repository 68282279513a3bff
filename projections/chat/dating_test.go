package chat

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/state"
)

const (
	datingStart = event.Time(1_800_000_000 * time.Second)
	datingDay   = 24 * time.Hour
)

// datedLog is a pool whose entries State.Date dates.
type datedLog struct {
	t *testing.T
	s *State
}

// formedLog returns a pool that was formed when the clock showed a time since the start.
func formedLog(t *testing.T, format string, clock time.Duration) *datedLog {
	l := &datedLog{t, NewState()}
	l.add(clock, 0, "", &event.PoolFormed{Domain: "a.test", PoolURI: "sip:pool@a.test", Format: format})
	return l
}

// newDatedLog returns a pool that has run for 40 days at the start.
func newDatedLog(t *testing.T, format string) *datedLog {
	l := formedLog(t, format, -40*datingDay)
	l.key(0, 40*datingDay)
	return l
}

// add writes an entry when the clock shows a time since the start, and returns the kinds with which it begins.
func (l *datedLog) add(clock, steady time.Duration, by event.Principal, events ...event.Event) string {
	l.t.Helper()
	d := l.s.Date("n1", Reading{Now: datingStart + event.Time(clock), Steady: steady})
	var kinds []event.Kind
	for _, e := range d.Events {
		kinds = append(kinds, e.Event.Kind())
	}
	for _, e := range events {
		d.Events = append(d.Events, event.Draft{Meta: event.Meta{By: by}, Event: e})
	}
	for _, e := range d.Events {
		e.Ahead = d.LogTime - d.At
		err := l.s.Fold(event.Envelope{Offset: l.s.Offset() + 1, At: d.At, Meta: e.Meta, Event: e.Event}, nil)
		if err != nil {
			l.t.Fatal(err)
		}
	}
	return fmt.Sprint(kinds)
}

func (l *datedLog) key(clock, steady time.Duration) string {
	l.t.Helper()
	return l.add(clock, steady, "", &event.CommandKeySet{Key: make([]byte, 16)})
}

func (l *datedLog) at() time.Duration {
	return time.Duration(l.s.At() - datingStart).Round(time.Second)
}

func TestDating(t *testing.T) {
	const (
		day       = datingDay
		none      = "[]"
		skipped   = "[time_skipped]"
		leapt     = "[time_skipped deletion_paused]"
		corrected = "[clock_corrected]"
		setBack   = "[clock_corrected deletion_paused]"
		paused    = "[deletion_paused]"
	)
	type step struct {
		clock, steady time.Duration
		begins        string
		at            time.Duration
	}
	for name, steps := range map[string][]step{
		"a quiet weekend":      {{3 * day, 4 * day, none, 3 * day}},
		"an ordinary restart":  {{29 * time.Hour, time.Second, skipped, 29 * time.Hour}},
		"a long stop":          {{31 * time.Hour, time.Second, leapt, 31 * time.Hour}},
		"a small step back":    {{-time.Minute, 0, none, 0}},
		"behind":               {{-time.Hour, 0, none, 0}, {-day, 0, paused, 0}, {-day, 0, none, 0}},
		"behind after silence": {{day, 2 * day, none, day}, {day - 5*time.Hour, 0, paused, day}},
		"ahead and corrected":  {{400 * day, 0, leapt, 400 * day}, {time.Hour, 0, setBack, time.Hour}},
		"minutes ahead": {
			{9 * time.Minute, 0, skipped, 9 * time.Minute}, {time.Minute, 0, corrected, time.Minute},
		},
		"ahead, then behind": {{9 * day, 0, leapt, 9 * day}, {-time.Second, 0, none, 9 * day}},
		"corrected in two steps": {
			{9 * day, 0, leapt, 9 * day}, {day, 0, setBack, day}, {time.Hour, 0, setBack, time.Hour},
			{-time.Hour, 0, none, time.Hour},
		},
		"two leaps": {{40 * day, 0, leapt, 40 * day}, {80 * day, 0, leapt, 80 * day}, {day, 0, setBack, day}},
		"hours ahead for weeks": {
			{9 * time.Hour, 0, skipped, 9 * time.Hour}, {20*day + 9*time.Hour, 21 * day, none, 20*day + 9*time.Hour},
			{20 * day, 0, setBack, 20 * day},
		},
		"an old stop is forgotten": {
			{day, 0, skipped, day}, {40 * day, 40 * day, none, 40 * day}, {40*day - 5*time.Hour, 0, paused, 40 * day},
		},
	} {
		l := newDatedLog(t, event.NewestFormat)
		for i, x := range steps {
			logged := l.s.LogTime()
			if begins := l.key(x.clock, x.steady); begins != x.begins || l.at() != x.at || l.s.LogTime() <= logged {
				t.Errorf("%s, step %d: %s at %v, want %s at %v", name, i, begins, l.at(), x.begins, x.at)
			}
		}
	}
}

func TestOlderFormatIsCorrectedAfterTheUpgrade(t *testing.T) {
	l := newDatedLog(t, event.Format04)
	l.key(time.Second, 0)
	begins := l.key(30*datingDay, 0) + l.add(time.Hour, 0, "admin:a", &event.FormatRaised{Format: event.PreviousFormat})
	if begins != "[][]" || l.at() != 30*datingDay {
		t.Fatalf("format 0.4: %s at %v", begins, l.at())
	}
	if l.key(2*time.Hour, 0); l.at() != 2*time.Hour {
		t.Errorf("after the upgrade the time is %v", l.at())
	}
}

func TestTimeStaysInThePeriodOfAHold(t *testing.T) {
	l := newDatedLog(t, event.NewestFormat)
	from := datingStart + event.Time(8*time.Hour)
	l.add(9*time.Hour, 0, "admin:a", &event.HoldSet{Hold: "case", Info: event.HoldInfo{From: from}})
	if l.key(4*time.Hour, 0); l.at() != 9*time.Hour {
		t.Errorf("the time went back to %v, before the hold", l.at())
	}
}

func TestWhatLapsesMovesBackWithTheClock(t *testing.T) {
	const ann, leap, life = event.Principal("sip:ann@a.test"), 400 * datingDay, 30 * datingDay
	ends := datingStart + event.Time(leap+life)
	l := newDatedLog(t, event.NewestFormat)
	l.add(time.Second, 0, "admin:a", &event.UserCreated{User: ann, Info: event.UserInfo{Enabled: true}})
	l.add(leap, 0, "admin:a", &event.UserRemoved{User: ann})
	l.add(leap+time.Second, 0, "admin:a", &event.UserCreated{User: ann, Info: event.UserInfo{Enabled: true}},
		&event.CommandKeySet{Key: make([]byte, 16)})
	l.add(leap+2*time.Second, 0, ann, &event.SignedIn{SignIn: "1", Door: event.DoorPage, Expires: ends})
	l.add(time.Hour, 0, "")

	in, _ := l.s.SignIn(ann, "1")
	if now := l.s.At(); in.Expired(now+event.Time(life-time.Minute)) || !in.Expired(now+event.Time(life)) {
		t.Errorf("at %s the sign-in ends at %s", now, in.Expires)
	}
	if !l.s.CommandKeyDue(l.s.At() + event.Time(25*time.Hour)) {
		t.Error("the command key lasts as long as the leap")
	}
	if !l.s.Wrote(ann, ann, l.s.At()) {
		t.Error("a new message is by the former owner of the address")
	}
}

func TestPoolThatWasFormedAhead(t *testing.T) {
	for _, c := range []struct {
		ahead, at time.Duration
		begins    string
	}{
		{2 * time.Hour, 0, "[clock_corrected deletion_paused]"},
		{14 * time.Hour, 0, "[clock_corrected deletion_paused]"},
		{30 * time.Minute, 30 * time.Minute, "[]"},
		{16 * time.Hour, 16 * time.Hour, "[deletion_paused]"},
	} {
		l := formedLog(t, event.NewestFormat, c.ahead)
		if begins := l.key(0, 0); begins != c.begins || l.at() != c.at {
			t.Errorf("formed %v ahead: %s at %v, want %s at %v", c.ahead, begins, l.at(), c.begins, c.at)
		}
	}
}

// A restore writes its event without a leader, so no TimeSkipped precedes it.
func TestPoolThatWasRestoredAhead(t *testing.T) {
	l := newDatedLog(t, event.Format04)
	l.add(90*datingDay, 0, "", &event.PoolRecovered{Timeline: 1}, &event.FormatRaised{Format: event.PreviousFormat})
	if l.key(time.Hour, 0); l.at() != time.Hour {
		t.Errorf("after the correction the time is %v", l.at())
	}
}

func TestSmallCorrectionRevivesNoWarning(t *testing.T) {
	l := newDatedLog(t, event.NewestFormat)
	l.key(400*datingDay, 0)
	if l.key(time.Hour, 0); !l.s.ClockCorrected() {
		t.Fatal("the large correction is not reported")
	}
	l.add(time.Hour, 0, "admin:a", &event.PoolResumed{Ended: []event.PauseCause{event.PausedByClock}})
	if begins := l.key(50*time.Minute, 0); begins != "[clock_corrected]" || l.s.ClockCorrected() {
		t.Errorf("%s; reported, although there is no pause to end: %t", begins, l.s.ClockCorrected())
	}
}

const (
	datedUser = event.Principal("sip:ann@a.test")
	datedRoom = event.RoomID("00000000-0000-4000-8000-000000000001")
)

// in writes an event of datedRoom at the time of the last one.
func (l *datedLog) in(command byte, e event.Event) {
	l.t.Helper()
	meta := event.Meta{By: datedUser, Room: datedRoom, Command: event.CommandID{command}}
	meta.Ahead = l.s.LogTime() - l.s.At()
	if err := l.s.Fold(event.Envelope{Offset: l.s.Offset() + 1, At: l.s.At(), Meta: meta, Event: e}, nil); err != nil {
		l.t.Fatal(err)
	}
}

// newDatedRoom returns a pool with a user, and a room that keeps its messages for at least 30 days.
func newDatedRoom(t *testing.T) *datedLog {
	l := newDatedLog(t, event.NewestFormat)
	l.add(0, 0, "admin:a", &event.UserCreated{User: datedUser, Info: event.UserInfo{Enabled: true}},
		&event.CategoryCreated{Category: "c", Info: event.CategoryInfo{Name: "Kept", KeepDays: 30}})
	l.in(0, &event.RoomCreated{Info: event.RoomInfo{Name: "Desk", Category: "c"}})
	return l
}

func TestLeapEndsNoMinimumRetentionBeforeTheResume(t *testing.T) {
	l := newDatedRoom(t)
	l.in(0, &event.Posted{MessageID: 1, Text: "kept"})
	message, posted := event.MessageRef{MessageID: 1, Offset: l.s.Offset()}, l.s.At()
	keep := func(days uint64) event.Event {
		return &event.CategoryChanged{Category: "c", Info: event.CategoryInfo{Name: "Kept", KeepDays: days}}
	}
	l.add(time.Second, time.Second, "admin:a", keep(2))
	l.add(40*datingDay, 0, "admin:a", keep(1))
	look := Look{To: 1, Until: posted + event.Time(30*datingDay), Periods: l.s.Offset()}
	if until := l.s.Shortest(datedRoom).Until(message.Offset, posted); until != look.Until {
		t.Errorf("the message is kept until %s, want %s", until, look.Until)
	}
	for _, paused := range []bool{true, false} {
		for _, c := range []Command{
			&RemoveMessages{Room: datedRoom, Messages: []event.MessageRef{message}, Facts: []Fact{{At: posted}}},
			&ClearRoom{Room: datedRoom, Until: posted, Look: look},
			&RemoveRoom{ID: datedRoom, Look: look},
		} {
			_, err := Decide(l.s, Request{Origin: Origin{By: "admin:a", Trusted: true}, Command: c}, Env{At: l.s.At()})
			if (err != nil) != paused || paused && !strings.Contains(err.Error(), "date, and run `parley pool resume") {
				t.Errorf("%T, paused=%t: %v", c, paused, err)
			}
		}
		l.add(40*datingDay, 0, "admin:a", &event.PoolResumed{Ended: []event.PauseCause{event.PausedByClock}})
	}
}

func TestRightsMoveBackWithTheClock(t *testing.T) {
	const leap, life = 400 * datingDay, event.Time(datingDay)
	l := newDatedRoom(t)
	ends := datingStart + event.Time(leap) + life
	step := uint64(datingStart+event.Time(leap)) / uint64(30*time.Second)
	wall := event.WallInfo{Name: "Deal", A: event.DomainPrincipal("a.test"), B: event.DomainPrincipal("b.test")}
	l.add(leap, 0, datedUser, &event.TokenIssued{Token: "t", Admin: datedUser, Expires: ends},
		&event.WallSet{Wall: "w", Info: wall}, &event.FactorAdded{Factor: "f", Type: event.FactorTOTP},
		&event.FactorUsed{Factor: "f", Type: event.FactorTOTP, Counter: step}, &event.ApprovalAsked{Expires: ends})
	request := l.s.Offset()
	l.in(0, &event.CrossingAsked{User: datedUser, Walls: []event.WallID{"w"}, Until: ends})
	if l.add(time.Hour, 0, ""); l.at() != time.Hour {
		t.Fatalf("after the correction the time is %v", l.at())
	}

	s, now := &l.s.state, l.s.At()
	token, _ := s.Reg.Token("t")
	approval, _ := s.Approval(request)
	crossing, _ := s.Crossing(datedRoom, datedUser)
	for what, got := range map[string]event.Time{
		"token": token.Expires, "request": approval.Expires, "crossing": crossing.Until,
	} {
		if got != now+life {
			t.Errorf("at %s the %s ends at %s", now, what, got)
		}
	}
	if w := s.WallTable.Get("w"); w.SetAt != now {
		t.Errorf("a review of the barrier would begin at %s", w.SetAt)
	}
	code := state.FactorProof{Counter: uint64(now) / uint64(30*time.Second)}
	if !state.FactorAccepts(s.Enrolments.Get(datedUser).Find("f"), &code) {
		t.Error("the present one-time code counts as used")
	}
}

func TestArchiveLagCountsFromTheCorrection(t *testing.T) {
	l := newDatedRoom(t)
	l.key(400*datingDay, 0)
	feed := Feed{Receipt: l.s.Offset()}
	l.in(0, &event.Posted{MessageID: 1, Text: "waits"})
	if l.add(time.Hour, 0, ""); l.s.FeedWaits(&feed) != l.s.At() {
		t.Errorf("at %s the message waits since %s", l.s.At(), l.s.FeedWaits(&feed))
	}
}

func TestMisdatedCommandsAreForgotten(t *testing.T) {
	l := newDatedRoom(t)
	l.key(400*datingDay, 0)
	l.in(1, &event.Posted{MessageID: 1, Text: "ahead"})
	l.add(time.Hour, 0, "")
	l.in(2, &event.Posted{MessageID: 2, Text: "after"})
	if n, _ := l.s.Remembered(); n != 2 {
		t.Errorf("after the correction %d commands are remembered, want both", n)
	}
	l.key(26*time.Hour, 2*datingDay)
	l.key(51*time.Hour, 3*datingDay)
	if n, _ := l.s.Remembered(); n != 0 {
		t.Errorf("two days later %d commands are remembered", n)
	}
}

// resume decides a ResumePool at the time of the last event, and writes its events.
func (l *datedLog) resume(clock time.Duration, c *chatcmd.ResumePool) {
	l.t.Helper()
	d, err := Decide(l.s, Request{Origin: Origin{By: "admin:a", Trusted: true}, Command: c}, Env{At: l.s.At()})
	if err != nil || len(d.Events) != 1 {
		l.t.Fatalf("%+v: %v, %v", c, d.Events, err)
	}
	l.add(clock, 0, "admin:a", d.Events[0].Event)
}

func TestConfirmedClockIsFollowed(t *testing.T) {
	const year = 365 * datingDay
	l := formedLog(t, event.NewestFormat, year)
	l.add(year, 0, "admin:a", &event.HoldSet{Hold: "case", Info: event.HoldInfo{From: datingStart + event.Time(year)}})
	l.key(0, 0)
	l.resume(0, &chatcmd.ResumePool{Seen: l.s.Offset()})
	if l.key(time.Second, 0); l.at() != year {
		t.Fatalf("without a confirmation the time went back to %v", l.at())
	}
	l.resume(time.Minute, &chatcmd.ResumePool{Seen: l.s.Offset(), Clock: datingStart + event.Time(time.Minute)})
	if begins := l.key(time.Hour, 0); begins != "[clock_corrected]" || l.at() != time.Hour {
		t.Errorf("after the confirmation: %s at %v", begins, l.at())
	}
	if len(l.s.DeletionPauses()) > 0 || l.s.ClockCorrected() {
		t.Errorf("the operator has to resume again: %v", l.s.DeletionPauses())
	}
	if l.key(2*time.Minute, 0); l.at() != time.Hour {
		t.Errorf("the confirmation was used twice: the time is %v", l.at())
	}
}

func TestConfirmationCoversOnlyItsClock(t *testing.T) {
	for name, clocks := range map[string][]time.Duration{
		"a clock that is further back": {-2 * datingDay},
		"a later fault":                {time.Second, -datingDay},
	} {
		l := newDatedLog(t, event.NewestFormat)
		l.key(-datingDay, 0)
		l.resume(-datingDay, &chatcmd.ResumePool{KeepPaused: true, Clock: datingStart - event.Time(datingDay)})
		for _, clock := range clocks {
			l.key(clock, time.Minute)
		}
		if l.at() < 0 {
			t.Errorf("%s: the time went back to %v", name, l.at())
		}
	}
}

func TestRetryIsFoundAfterLeaps(t *testing.T) {
	l := newDatedRoom(t)
	renew := func(clock, steady time.Duration, key byte) bool {
		l.add(clock, steady, "")
		due := l.s.CommandKeyDue(datingStart + event.Time(clock))
		if due {
			l.add(clock, steady, "", &event.CommandKeySet{Key: slices.Repeat([]byte{key}, 16)})
		}
		return due
	}
	l.add(23*time.Hour, datingDay, "admin:a", &event.AdminRead{})
	l.in(1, &event.Posted{MessageID: 1, Text: "once"})
	id := l.s.state.CommandKeys.Present.Given(event.CommandID{1})
	renew(25*time.Hour, 2*datingDay, 1)
	renew(10*datingDay, 0, 2)
	renew(20*datingDay, 0, 3)
	if _, _, _, found := l.s.state.Recalled(id); !found {
		t.Error("the retry would be posted again")
	}
	if !renew(21*datingDay+time.Second, 2*datingDay, 4) {
		t.Error("a day after the leaps, no key is due")
	}
}

func TestHoldKeepsWhatAWrongClockDatedAfterItsEnd(t *testing.T) {
	at := func(d time.Duration) event.Time { return datingStart + event.Time(d) }
	for name, c := range map[string]struct {
		hold  event.HoldInfo
		keeps bool
	}{
		"ends during the leap":        {event.HoldInfo{To: at(time.Minute)}, true},
		"ends after the correction":   {event.HoldInfo{To: at(datingDay)}, true},
		"ends before the leap":        {event.HoldInfo{To: at(-time.Minute)}, false},
		"begins after the correction": {event.HoldInfo{From: at(2 * time.Hour), To: at(datingDay)}, false},
		"the address changes hands":   {event.HoldInfo{Authors: []event.Principal{datedUser}}, true},
	} {
		l := newDatedRoom(t)
		l.key(400*datingDay, 0)
		l.in(0, &event.Posted{MessageID: 1, Text: "ahead"})
		offset, dated := l.s.Offset(), l.s.At()
		l.add(time.Hour, 0, "admin:a", &event.HoldSet{Hold: "case", Info: c.hold})
		l.add(2*time.Hour, datingDay, "admin:a", &event.UserRemoved{User: datedUser},
			&event.UserCreated{User: datedUser, Info: event.UserInfo{Enabled: true}})
		kept := func(o event.Offset) bool {
			covers := func(k event.Keep) bool { return k.Covers(o, datedUser, dated) }
			return slices.ContainsFunc(l.s.LastingKeeps(datedRoom), covers)
		}
		if kept(offset) != c.keeps || kept(l.s.Offset()+1) {
			t.Errorf("%s: event %d of %s, and the hold keeps %+v", name, offset, dated, l.s.LastingKeeps(datedRoom))
		}
	}
}
