package backup

import (
	"errors"
	"path/filepath"
	"testing"
	"time"

	"parley/app/internal/datadir"
	"parley/app/internal/pooldir"
	"parley/internal/past/logreplay"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
)

func partUntil(from Mark, last event.Offset, at time.Time) Part {
	to := Mark{Entry: event.Index(last), Term: 1, Event: last, At: event.Time(at.UnixNano())}
	return Part{Header: Header{From: from, To: to}}
}

func TestRestoreToATimePassesMisdatedEvents(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	ahead := partUntil(Mark{}, 10, now.AddDate(0, 1, 0))
	corrected := partUntil(ahead.To, 20, now.Add(time.Hour))
	corrected.To.Corrected = event.Correction{Offset: 11, At: event.Time(now.UnixNano())}
	s := &Set{Parts: []Part{ahead, corrected}}

	m := s.afterCorrections(Moment{Time: event.Time(now.Add(time.Minute).UnixNano())})
	if !m.covers(10, ahead.To.At) || m.covers(20, corrected.To.At) || m.in(&ahead.Header) || !m.in(&corrected.Header) {
		t.Errorf("a minute after the correction: %+v", m)
	}
	m = s.afterCorrections(Moment{Time: event.Time(now.Add(-time.Minute).UnixNano())})
	if m.covers(10, ahead.To.At) || !m.in(&ahead.Header) || m.in(&corrected.Header) {
		t.Errorf("a minute before the correction: %+v", m)
	}
}

func TestFullBackupFromTheFutureIsReplaced(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	s := &Set{Parts: []Part{partUntil(Mark{}, 10, now.AddDate(0, 1, 0))}}
	if s.fullIsDue(&Creating{FullEvery: time.Hour}, now) {
		t.Error("a full backup is due while the log is still ahead")
	}
	s.Parts = append(s.Parts, partUntil(s.Parts[0].To, 20, now))
	if !s.fullIsDue(&Creating{FullEvery: time.Hour}, now) {
		t.Error("no full backup is due after the correction")
	}
}

func TestRestoreWithAClockAheadEndsNoMinimumRetention(t *testing.T) {
	p, rooms := town(t)
	dir := t.TempDir()
	talk(t, p, rooms, 2)
	add(t, dir, p.Log, false)
	last := p.State().At()
	for gap, doubted := range map[time.Duration]bool{29 * time.Hour: false, 400 * 24 * time.Hour: true} {
		o := Restoring{Dir: t.TempDir(), Pool: pooldir.Options{Nodes: 1, BasePort: 15000}, NoKeys: true}
		r, err := reopen(t, dir).Restore(t.Context(), o, last.UTC().Add(gap), nil)
		if err != nil {
			t.Fatal(err)
		}
		if s := restoredState(t, r.Pool); (s.SureTime() <= last) != doubted {
			t.Errorf("restored %v after %s, a minimum retention ends by %s", gap, last, s.SureTime())
		}
	}
}

func restoredState(t *testing.T, p *pooldir.Pool) *chat.State {
	t.Helper()
	node, err := p.Nodes[0].Load(nil)
	if err != nil {
		t.Fatal(err)
	}
	l, err := log.Open(filepath.Join(node.Data, datadir.Log), log.Options{ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	s := chat.NewState()
	if err := errors.Join(logreplay.Advance(t.Context(), l, s, l.Head().Offset, nil), l.Close()); err != nil {
		t.Fatal(err)
	}
	return s
}
