package chat

import (
	"fmt"
	"testing"
	"time"

	"parley/log/event"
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

func newDatedLog(t *testing.T, format string) *datedLog {
	l := &datedLog{t, NewState()}
	l.add(0, 0, "", &event.PoolFormed{Domain: "a.test", PoolURI: "sip:pool@a.test", Format: format})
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
		l := newDatedLog(t, event.Format05)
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
	begins := l.key(30*datingDay, 0) + l.add(time.Hour, 0, "admin:a", &event.FormatRaised{Format: event.Format05})
	if begins != "[][]" || l.at() != 30*datingDay {
		t.Fatalf("format 0.4: %s at %v", begins, l.at())
	}
	if l.key(2*time.Hour, 0); l.at() != 2*time.Hour {
		t.Errorf("after the upgrade the time is %v", l.at())
	}
}

func TestTimeStaysInThePeriodOfAHold(t *testing.T) {
	l := newDatedLog(t, event.Format05)
	from := datingStart + event.Time(8*time.Hour)
	l.add(9*time.Hour, 0, "admin:a", &event.HoldSet{Hold: "case", Info: event.HoldInfo{From: from}})
	if l.key(4*time.Hour, 0); l.at() != 9*time.Hour {
		t.Errorf("the time went back to %v, before the hold", l.at())
	}
}

func TestWhatLapsesMovesBackWithTheClock(t *testing.T) {
	const ann, leap, life = event.Principal("sip:ann@a.test"), 400 * datingDay, 30 * datingDay
	ends := datingStart + event.Time(leap+life)
	l := newDatedLog(t, event.Format05)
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
