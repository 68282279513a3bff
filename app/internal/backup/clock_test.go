package backup

import (
	"testing"
	"time"

	"parley/log/event"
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
