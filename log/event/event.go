// Package event defines the events of the log, their identifiers, and their stored form.
//
// An Event is a fact, named in the past tense. A Draft is an event that was decided and has no position yet. An
// Envelope is an event that the log has recorded, with its offset, time and chain value.
//
// The package uses no clock, disk or network. log/FORMAT.md and event.proto describe the byte formats. The golden files
// in testdata never change, but new ones may be added.
package event

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"parley/log/wire"
)

// Offset is a position in the event log. Offsets are dense and start at 1; 0 means "nothing yet". It is not an Index.
type Offset uint64

// Index is a position in the Raft log. An entry has zero or more events.
type Index uint64

// Time is a time in nanoseconds since the Unix epoch, UTC. The leader's sequencer sets it once for each batch; nothing
// else on the write path reads a clock.
type Time int64

// UTC returns the time as a time.Time in UTC.
func (t Time) UTC() time.Time { return time.Unix(0, int64(t)).UTC() }

// String returns the time in RFC 3339 format with nanoseconds.
func (t Time) String() string { return t.UTC().Format("2006-01-02T15:04:05.000000000Z07:00") }

// Principal is somebody who acts: the SIP URI of a user ("sip:alice@contoso.test", lower case), a node ("node:n1"), or
// an administrator ("admin:NAME").
type Principal string

// Address returns the principal without its "sip:" scheme.
func (p Principal) Address() string { return strings.TrimPrefix(string(p), "sip:") }

// FoldName returns the form in which names are compared, without case and in composed letters (Unicode Standard Annex
// 15).
func FoldName(name string) string { return norm.NFC.String(strings.ToLower(name)) }

// UserPrincipal returns the canonical principal of a SIP address, with or without scheme, without parameters.
func UserPrincipal(address string) Principal {
	a := FoldName(strings.TrimSpace(address))
	a = strings.TrimPrefix(a, "sips:")
	a = strings.TrimPrefix(a, "sip:")
	if i := strings.IndexAny(a, ";?"); i >= 0 {
		a = a[:i]
	}
	if a == "" {
		return ""
	}
	return Principal("sip:" + a)
}

// NodePrincipal returns the principal of a node.
func NodePrincipal(n NodeID) Principal { return Principal("node:" + string(n)) }

// RoomID is the GUID of a room in lower case, 8-4-4-4-12 hex digits.
type RoomID string

// CategoryID is the GUID of a category, same form as RoomID.
type CategoryID string

// NodeID names a node of the pool, for example "n1".
type NodeID string

// And joins the names of nodes for people: "n1, n2 and n3".
func And(ids []NodeID) string {
	var b strings.Builder
	for i, id := range ids {
		switch {
		case i > 0 && i == len(ids)-1:
			b.WriteString(" and ")
		case i > 0:
			b.WriteString(", ")
		}
		b.WriteString(string(id))
	}
	return b.String()
}

// Incarnation counts the starts of a node. Sessions of earlier incarnations have ended.
type Incarnation uint64

// Endpoint identifies a device of a user: epid of From, otherwise +sip.instance.
type Endpoint string

// CommandID identifies a client's command, to detect retries. Zero means "none".
type CommandID [16]byte

// IsZero reports whether there is no id.
func (c CommandID) IsZero() bool { return c == CommandID{} }

// Chain is the value of the hash chain after an event.
type Chain [sha256.Size]byte

// String returns the chain value in hex.
func (c Chain) String() string { return hex.EncodeToString(c[:]) }

// Meta has the fields that all kinds of events share. Fields that do not apply are empty.
//
//wiregen:method code
type Meta struct {
	By      Principal `wire:"1"` // who acted
	Room    RoomID    `wire:"2"` // the room that it is about
	Node    NodeID    `wire:"3"` // the node that the principal was connected to
	Command CommandID `wire:"4"` // the command that caused it
	// it is stored as format 0.3 says: its texts and names are hidden behind salted hashes
	Salted bool `wire:"5" json:",omitempty"`
	// it is stored as format 0.8 says: only its label shows supervisions and policy matches; see IsConcealable
	Concealed bool `wire:"7" json:",omitempty"`
	// by how much the time of its entry is ahead of its true time, after a ClockCorrected; since format 0.5
	Ahead Time `wire:"6" json:",omitempty"`
}

// Event is a fact of some kind. codec_gen.go lists the kinds.
type Event interface {
	Kind() Kind
	code(*wire.Coder)
}

// Bodied is an Event with a part that may have to be erased by law: the text of a message, or the secrets of an
// account. This part, the body, is stored in its own row, and the event has its hash. So the body can be erased without
// breaking the chain. Salted events of other kinds can have a body too: see HasBody.
type Bodied interface {
	Event
	codeBody(*wire.Coder)
}

// Draft is an event that was decided and has no offset yet.
type Draft struct {
	Meta
	Event Event
}

// Envelope is a recorded event.
type Envelope struct {
	Offset Offset
	At     Time  // by the pool's clock; see LogTime
	Chain  Chain // after this event
	Index  Index // of the Raft entry that has it
	Meta
	Event  Event
	Leaf   [sha256.Size]byte // RFC 6962 section 2.1 leaf hash of the stored event bytes
	Erased bool              // the body was erased by a removal; the other fields of Event are there
	// BodySalt is as secret as the body, and is erased with it. No dump, feed or answer may show it.
	BodySalt BodySalt `json:"-"`
}

// Kind returns the kind of the event.
func (e Envelope) Kind() Kind { return e.Event.Kind() }

// Unknown is an event of a kind that this version does not know. It is replicated and chained like any other. A
// projection must stop at it, not skip it.
type Unknown struct {
	Type    Kind
	Payload []byte
}

// Kind returns the stored number.
func (u *Unknown) Kind() Kind { return u.Type }

// code refuses to write. An Unknown lacks the fields around its payload, so it can only be copied as stored bytes.
func (u *Unknown) code(c *wire.Coder) {
	if !c.Reading() {
		c.Fail(fmt.Errorf("internal error: an event of the unknown kind %d was to be written", u.Type))
	}
}

// ErrCorrupt is the class of all errors about stored bytes that differ from what was written.
var ErrCorrupt = wire.ErrCorrupt
