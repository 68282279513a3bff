package event

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"parley/log/wire"
)

// Head is a recorded event without its label and body, but with their hashes. Chain, Index and Erased are not set.
type Head struct {
	Envelope
	BodyHash  []byte // SHA-256 of the body; nil: the event has none
	LabelHash []byte // the same for the label
	Newer     bool   // its kind, or a field in what was read of it, is not known to this version

	AssignmentHash []byte // SHA-256 of the assignment of a concealed event; nil: it has none
	sealedMatches  []byte // from the label of a flagged post
}

// ParseHead decodes the stored bytes of one event without label and body. An auditor can check it against a hash without
// seeing message text. An event of an unknown kind keeps its bytes. at is the log time.
func ParseHead(o Offset, at Time, stored []byte) (Head, error) {
	e := Entry{Base: o, At: at, raw: [][]byte{stored}}
	c := wire.Coder{Watch: true}
	s, err := e.decodeHead(&c, 0)
	if err != nil {
		return Head{}, err
	}
	h := Head{Envelope: e.envelope(0, &s.draft)}
	h.Leaf = leafHash(stored)
	_, unknown := h.Event.(*Unknown)
	h.Newer = unknown || c.Skipped
	if s.bodyHash != nil {
		h.BodyHash = append([]byte(nil), s.bodyHash...)
	}
	if s.labelHash != nil {
		h.LabelHash = append([]byte(nil), s.labelHash...)
	}
	if len(s.assignmentHash) > 0 {
		h.AssignmentHash = append([]byte(nil), s.assignmentHash...)
	}
	return h, nil
}

// Stored returns the bytes of the event at a position, as they are hashed. The caller must not change them.
func (e *Entry) Stored(i int) []byte { return e.raw[i] }

// RecordHash returns the leaf of an event in the pool's Merkle tree: the RFC 6962 (section 2.1) leaf hash of 40 bytes,
// SHA-256(0x00, at, leaf), with the log time at as 8 bytes big-endian. The event at offset o is leaf o-1, so
// the tree fixes position, time and bytes of each event.
func (e *Envelope) RecordHash() [sha256.Size]byte {
	var b [1 + 8 + sha256.Size]byte
	b[0] = leafDomain
	binary.BigEndian.PutUint64(b[1:], uint64(e.LogTime()))
	copy(b[9:], e.Leaf[:])
	return sha256.Sum256(b[:])
}

// Open reads the body of the event, which must have the hash that the event names. It must be called only once.
// A flagged post gets its terms only if OpenLabel was called before.
func (h *Head) Open(body []byte) error {
	if h.Salted {
		h.BodySalt = saltOf(body)
	}
	return h.open(body, h.BodyHash, func(c *wire.Coder) error { return readBody(c, body, h.sealedMatches, h.Event) })
}

// OpenLabel does the same with the label. A ContentScreened can turn out to be a ContentMatched.
func (h *Head) OpenLabel(label []byte) error {
	return h.open(label, h.LabelHash, func(c *wire.Coder) error {
		sealed, err := readLabel(c, label, &h.Meta, &h.Event)
		h.sealedMatches = slices.Clone(sealed)
		return err
	})
}

// OpenAssignment takes the place of OpenLabel for a concealed event, and reads only to which report of a supervision
// it belongs: the supervisions of a ContentMatched, or the item of a MessageReviewed.
func (h *Head) OpenAssignment(assignment []byte) error {
	return h.open(assignment, h.AssignmentHash, func(c *wire.Coder) error {
		return c.Read(assignment, func(c *wire.Coder) { codeHidden(c, h.Event) })
	})
}

func (h *Head) open(part, hash []byte, read func(*wire.Coder) error) error {
	_, unknown := h.Event.(*Unknown)
	if sum := sha256.Sum256(part); unknown || string(sum[:]) != string(hash) {
		return fmt.Errorf("this is not the content that event %d had: %w", h.Offset, ErrCorrupt)
	}
	c := wire.Coder{Watch: true}
	if err := read(&c); err != nil {
		return fmt.Errorf("the content of event %d (%s) cannot be read: %w", h.Offset, h.Kind(), err)
	}
	h.Newer = h.Newer || c.Skipped
	return nil
}

// Label returns the stored bytes of the label of the event at a position; nil if it has none. The caller must not change them.
func (e *Entry) Label(i int) []byte {
	if len(e.labels) == 0 {
		return nil
	}
	return e.labels[i]
}

// Body returns the stored bytes of the body of the event at a position; nil if it has none, or if it was erased. The caller
// must not change them.
func (e *Entry) Body(i int) []byte {
	if !e.whole || e.erased[i] {
		return nil
	}
	return e.bodies[i]
}

// Unlink removes the hashes with which a guess of this event, or of its neighbours, could be confirmed.
func (e *Envelope) Unlink() { e.Chain, e.Leaf, e.Command = Chain{}, [sha256.Size]byte{}, CommandID{} }
