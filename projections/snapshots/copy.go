package snapshots

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
)

// Offsets returns the offsets of the snapshots, ascending.
func (s *Store) Offsets() []event.Offset {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.have)
}

// Send writes the snapshot at an offset, for Receive. If there is none, the error is fs.ErrNotExist.
func (s *Store) Send(w io.Writer, at event.Offset) error {
	f, err := os.Open(filepath.Join(s.o.Dir, name(at)))
	if err != nil {
		return err
	}
	_, err = io.Copy(w, f)
	return errors.Join(err, f.Close())
}

// Receive adds a snapshot of another node, if it is intact, has this version and belongs to this log. clean is as in
// Rewrite, and is called before anything is written.
func (s *Store) Receive(from io.Reader, at event.Offset, clean func(*chat.State) (bool, error)) error {
	state, err := s.decode(from, at, func() {})
	if err != nil {
		return err
	}
	return s.Put(state, clean)
}

// Put writes a snapshot, and replaces any other at its offset. clean is as in Receive, and may change the state.
func (s *Store) Put(state *chat.State, clean func(*chat.State) (bool, error)) error {
	lower := s.urgency.Raise()
	s.writing.Lock() // an erasure that clean does not see yet rewrites this snapshot afterwards
	lower()
	defer s.writing.Unlock()
	if _, err := clean(state); err != nil {
		return err
	}
	return s.Take(state)
}

// Clear deletes all snapshots.
func (s *Store) Clear() {
	s.writing.Lock()
	defer s.writing.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, at := range s.have {
		s.remove(at)
	}
	s.have = nil
}
