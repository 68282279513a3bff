package company

import (
	"cmp"
	"errors"
	"fmt"
	"time"
)

// message is a message as a client gets it. The messages of a room have the ids 1, 2, 3 and so on.
type message struct {
	room int
	id   uint64
	text string
}

// seat is what a person has had of a room.
type seat struct {
	had  uint64 // all messages up to this id
	live uint64 // id of the last one that the present connection has delivered; 0: none

	repeated string // the text that the person has last sent here a second time; a SIP client then gets its copy again
}

// take notes a message, delivered or read from the history, and reports whether it is new. The two may overlap after a
// return, but a connection delivers without gaps and repeats.
func (s *seat) take(id uint64, live bool) (bool, error) {
	var err error
	switch {
	case live && s.live != 0 && id != s.live+1:
		err = fmt.Errorf("message %d was delivered after message %d", id, s.live)
	case id > s.had+1:
		err = fmt.Errorf("message %d came while message %d was missing", id, s.had+1)
	}
	if live {
		s.live = id
	}
	fresh := id > s.had
	s.had = max(s.had, id)
	return fresh, err
}

// Fate is what became of a post. Times are in nanoseconds since 1970, so that processes can compare them.
type Fate struct {
	ID      uint64
	Readers int
	Sent    int64 // 0: its author lost the connection before the answer
	Last    int64 // when it was last delivered to somebody who was there
}

// Step is something for which a person waits.
type Step string

// The steps. Their waits include the pauses after refusals.
const (
	SignIn    Step = "sign-in"
	Join      Step = "join of all rooms"
	History   Step = "history"
	Searching Step = "search"
)

// mostFaults is how many faults a tally describes.
const mostFaults = 10

// Tally is what the people of a crowd saw.
type Tally struct {
	Posts   []Fate // by the number of the act
	Waits   map[Step][]time.Duration
	Refused int   // requests that the pool was too busy for
	Dropped int   // connections that their clients did not end
	Back    int64 // when the last person was back after that
	Faults  []string

	Notified int // changes of a contact's presence that arrived in notifications
}

func newTally(day []Act) *Tally {
	return &Tally{Posts: make([]Fate, len(day)), Waits: map[Step][]time.Duration{}}
}

func (t *Tally) fault(format string, args ...any) {
	if len(t.Faults) < mostFaults {
		t.Faults = append(t.Faults, fmt.Sprintf(format, args...))
	}
}

// count notes that a person got a message, and reports whether it is a new one. at is 0 if the person was not there for it.
func (t *Tally) count(day []Act, person int, s *seat, m message, live bool, at int64) bool {
	if inTurn := s.live != 0 && m.id == s.live+1; m.text == s.repeated && m.id <= s.had && !inTurn {
		return false
	}
	fresh, err := s.take(m.id, live)
	if err != nil {
		t.fault("person %d in room %d: %v", person, m.room, err)
	}
	n, ok := postOf(day, m.room, m.text)
	if !ok {
		t.fault("person %d in room %d: nobody has posted %q there", person, m.room, m.text)
	} else if fresh {
		t.add(n, Fate{ID: m.id, Readers: 1, Last: at})
	}
	return ok && fresh
}

func (t *Tally) add(n int, f Fate) {
	p := &t.Posts[n]
	if p.ID != 0 && f.ID != 0 && p.ID != f.ID {
		t.fault("post %d is doubled: it is message %d and message %d", n, p.ID, f.ID)
	}
	*p = Fate{cmp.Or(p.ID, f.ID), p.Readers + f.Readers, max(p.Sent, f.Sent), max(p.Last, f.Last)}
}

// Sum adds up the tallies of all crowds. It fails unless every connected person got each post of their rooms once, and in order.
func (m *Model) Sum(day []Act, parts []*Tally) (*Tally, error) {
	t := newTally(day)
	for _, part := range parts {
		for _, f := range part.Faults {
			t.fault("%s", f)
		}
		for n, f := range part.Posts {
			t.add(n, f)
		}
		for step, waits := range part.Waits {
			t.Waits[step] = append(t.Waits[step], waits...)
		}
		t.Notified += part.Notified
		t.Refused, t.Dropped, t.Back = t.Refused+part.Refused, t.Dropped+part.Dropped, max(t.Back, part.Back)
	}
	for n, a := range day {
		if a.Kind != Post {
			continue
		}
		if want := len(m.readers(a.Room)); t.Posts[n].Readers != want {
			t.fault("post %d in room %d reached %d of %d people", n, a.Room, t.Posts[n].Readers, want)
		}
	}
	var errs []error
	for _, f := range t.Faults {
		errs = append(errs, errors.New(f))
	}
	return t, errors.Join(errs...)
}

// Wait returns the time from a post to its last reader, if both kept their connections.
func (f Fate) Wait() (time.Duration, bool) {
	return time.Duration(f.Last - f.Sent), f.Sent != 0 && f.Last != 0
}
