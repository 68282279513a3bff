// Package index checks the proofs from the pool's verifiable index with which a case of only the selected events shows
// that none is missing. It is written from docs/spec/index-format.md, and shares no code with the pool's index.
package index

import (
	"crypto/sha256"
	"encoding/binary"

	"parley/log/event"
)

// Version is the format of the index that this package checks.
const Version = 1

type (
	hash = [sha256.Size]byte
	salt = [16]byte // also a secret or a tag
)

// The first byte of a hashed input.
const (
	hashOfUnsalted = 0x10 + iota
	hashOfEvent
	hashOfKind
	hashOfTag
	hashOfItem
	hashOfChildren
	hashOfBounds
	_ // not used
	hashOfList
	hashOfSecret
	hashOfSubject
	hashOfMap
)

func sum(what byte, parts ...[]byte) hash {
	input := append(make([]byte, 0, 128), what)
	for _, part := range parts {
		input = append(input, part...)
	}
	return sha256.Sum256(input)
}

func number[T ~uint64 | ~int64](n T) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)) }

func text[T ~string](s T) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(s))), s...)
}

// times is a range of times. Both ends are included.
type times struct{ from, to event.Time }

// overlaps reports whether the range has a time from since to until. 0 is an open end.
func (t times) overlaps(since, until event.Time) bool {
	return (since == 0 || t.to >= since) && (until == 0 || t.from <= until)
}

// bounds has the lowest and highest values of the events below a node.
type bounds struct {
	first, last event.Offset
	at, posted  times
}

func (b bounds) hash(s salt) hash {
	return sum(hashOfBounds, s[:], number(b.first), number(b.last), number(b.at.from), number(b.at.to),
		number(b.posted.from), number(b.posted.to))
}

// Events has what the index commits to of the events that a case discloses, by offset.
type Events map[event.Offset]disclosed

type disclosed struct {
	digest     hash
	at, posted event.Time
	kind       event.Kind
	inIndex    bool // a proof has opened its item
}

// Add adds a disclosed event.
func (all Events) Add(e *event.Head) {
	d := disclosed{digest: e.RecordHash(), at: e.At, posted: e.At, kind: e.StoredKind()}
	var author event.Principal
	if imported, ok := e.Event.(*event.MessageImported); ok {
		author, d.posted = imported.Author, imported.PostedAt
	}
	if !e.Salted {
		d.digest = sum(hashOfUnsalted, text(e.By), text(e.Room), text(author))
	}
	all[e.Offset] = d
}
