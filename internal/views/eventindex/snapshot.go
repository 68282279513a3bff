package eventindex

import (
	"bytes"
	"cmp"
	"slices"

	"parley/log/event"
)

// Log is the part of the audit log that the index reads.
type Log interface {
	// Read returns up to maxEvents committed events from an offset on.
	Read(from event.Offset, maxEvents int) ([]event.Envelope, error)
}

// rowReader reads the rows of an index that may have grown since a marker.
type rowReader interface {
	Get(key []byte) (value []byte, ok bool, err error)
}

// Snapshot is the index at a marker. It never changes, and takes 48 bytes for each subject.
type Snapshot struct {
	Marker event.Offset
	Root   Hash

	chain  event.Chain // after the marker
	leaves []mapLeaf   // ascending by place
	rows   rowReader
	log    Log
}

type mapLeaf struct {
	place salt
	hash  Hash
}

func comparePlace(leaf mapLeaf, place salt) int { return bytes.Compare(leaf.place[:], place[:]) }

// takeSnapshot computes the map of rows that end with the marker.
func takeSnapshot(rows store, marker *event.Envelope) (*Snapshot, error) {
	s := &Snapshot{Marker: marker.Offset, chain: marker.Chain}
	var h head
	var damage error
	err := rows.Scan([]byte{rowHead}, []byte{rowHead + 1}, func(key, value []byte) bool {
		var subject Subject
		if subject, damage = subjectOfHead(key); damage == nil {
			damage = h.decode(subject, value)
		}
		if damage != nil {
			return false
		}
		salts := saltsOf(subject, &s.chain)
		s.leaves = append(s.leaves, mapLeaf{salts.place, subjectHash(subject, h.parts(subject, &salts))})
		return true
	})
	if err := cmp.Or(err, damage); err != nil {
		return nil, err
	}
	slices.SortFunc(s.leaves, func(a, b mapLeaf) int { return comparePlace(a, b.place) })
	levels := s.levels()
	s.Root = levels[len(levels)-1][0] // the pool is always a subject
	return s, nil
}

// parts returns the hashes of a subject's lists, and then that of a room's secret.
func (h *head) parts(s Subject, salts *subjectSalts) []Hash {
	parts := make([]Hash, 0, len(salts.parts))
	for slot := range s.lists() {
		parts = append(parts, listHash(salts.parts[slot], h.lists[slot].size, h.lists[slot].peaks))
	}
	if s.Type == TypeRoom {
		parts = append(parts, secretHash(salts.parts[len(parts)], h.secret))
	}
	return parts
}

// levels returns the nodes of the map, from the leaves up to the root.
func (s *Snapshot) levels() [][]Hash {
	level := make([]Hash, len(s.leaves))
	for i := range s.leaves {
		level[i] = s.leaves[i].hash
	}
	levels := [][]Hash{level}
	for len(level) > 1 {
		level = levelAbove(level)
		levels = append(levels, level)
	}
	return levels
}

// Has reports whether a subject existed at the marker.
func (s *Snapshot) Has(subject Subject) bool {
	_, found := s.find(subject)
	return found
}

func (s *Snapshot) find(subject Subject) (position int, found bool) {
	return slices.BinarySearchFunc(s.leaves, saltsOf(subject, &s.chain).place, comparePlace)
}

// Committed returns the event that records the root.
func (s *Snapshot) Committed() *event.IndexCommitted {
	return &event.IndexCommitted{Marker: s.Marker, Root: slices.Clone(s.Root[:]), Version: Version}
}
