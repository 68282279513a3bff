package event

// This file keeps supervisions and policy matches out of the stored bytes, which every proof shows. From format 0.8
// on, the events that could reveal them are concealed (Meta.Concealed): they always have a label, and the revealing
// fields are there. Readers of the log get the whole event, as with any label.

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"parley/log/wire"
)

// ConcealedAuthor takes the place of Meta.By in the stored bytes of the record of a blocked text, so the verifiable
// index lists all these events under one address. It is also Meta.By of each IndexMarked from Format08 on, because the
// index can only prove that the list of an existing address has no match. Readers take it for a node, not for a person.
const ConcealedAuthor Principal = "node:(concealed)"

// The fields that the label of a concealed event has beside fieldHidden and fieldSalt.
const (
	fieldSealedMatches = 10
	fieldActor         = 11
	fieldAssignment    = 12
	fieldConcealed     = 13
)

// matchesPadding is the unit of the length of encrypted matches, so that the length does not identify a term.
const matchesPadding = 256

// IsConcealable reports whether a pool with Format08 conceals an event. That never depends on whether a post is
// supervised or flagged.
func IsConcealable(e Event) bool {
	switch v := e.(type) {
	case *Posted, *ContentMatched, *ContentScreened, *MessageReviewed:
		return true
	case *MessagesShown:
		return len(v.Items) > 0
	}
	return false
}

// isFlaggedText reports whether an event is the match of the text before it. Concealed, it has the stored bytes of a
// ContentScreened.
func isFlaggedText(e Event) bool {
	match, ok := e.(*ContentMatched)
	return ok && match.Outcome != "" && match.Outcome != OutcomeBlocked // without its label it has no outcome
}

// StoredKind returns the kind as the stored bytes have it, which is all that a reader without the label knows.
func (e *Envelope) StoredKind() Kind {
	if e.Concealed && isFlaggedText(e.Event) {
		return KindContentScreened
	}
	return e.Kind()
}

// StoredBy returns Meta.By as the stored bytes have it.
func (e *Envelope) StoredBy() Principal {
	if e.Concealed && e.StoredKind() == KindContentMatched {
		return ConcealedAuthor
	}
	return e.By
}

// WithoutOversight returns a copy of a post as its stored bytes and its body have it, if it is concealed. The
// copy lacks Files too.
func (e *Posted) WithoutOversight() Posted {
	rest := *e
	rest.Supervisions, rest.FileToReview, rest.Match, rest.Files = nil, false, nil, nil
	return rest
}

// concealment has what only the label of a concealed event shows. An encoder reuses it, so a post needs no memory.
type concealment struct {
	fields  Event         // may be nil
	actor   Meta          // By, Node and Command of a blocked text
	matches []PolicyMatch // of a post

	// assignment says to which report of a supervision the event belongs. It is a salted part within the label, so
	// that a report can show that an event is not one of its own, and nothing else about it. It may be nil.
	assignment Event

	restOfPost, fieldsOfPost Posted
}

// take moves the revealing fields out of an event and its meta, and returns the rest of the event.
func (c *concealment) take(meta *Meta, e Event) Event {
	c.fields, c.actor, c.matches, c.assignment = nil, Meta{}, nil, nil
	switch v := e.(type) {
	case *Posted:
		c.restOfPost = v.WithoutOversight()
		if len(v.Supervisions) > 0 || v.FileToReview || v.Match != nil || len(v.Files) > 0 {
			c.fieldsOfPost = Posted{
				Supervisions: v.Supervisions, FileToReview: v.FileToReview, Match: v.Match, Files: v.Files,
			}
			c.fields = &c.fieldsOfPost
		}
		if v.Match != nil {
			c.matches = v.Match.Matches
		}
		return &c.restOfPost
	case *ContentMatched:
		if isFlaggedText(v) { // encode stores it as a ContentScreened
			return v
		}
		c.actor = Meta{By: meta.By, Node: meta.Node, Command: meta.Command}
		meta.By, meta.Node, meta.Command = ConcealedAuthor, "", CommandID{}
		c.assignment = &ContentMatched{Supervisions: v.Supervisions}
		rest := *v
		rest.Supervisions = nil
		return &rest
	case *MessageReviewed: // the index needs the number of the supervision
		c.assignment = &MessageReviewed{Item: ReviewItem{Offset: v.Item.Offset}}
		rest := *v
		rest.Item.Offset = 0
		return &rest
	case *MessagesShown:
		c.fields = v
		return v.onlyRooms()
	}
	return e
}

// onlyRooms returns the event with one entry for each room, and without ids. The proof of an information barrier
// must list the rooms in which administrators have read.
func (e *MessagesShown) onlyRooms() *MessagesShown {
	rooms := new(MessagesShown)
	for _, hit := range e.Shown {
		if room := (Hit{Room: hit.Room}); !slices.Contains(rooms.Shown, room) {
			rooms.Shown = append(rooms.Shown, room)
		}
	}
	for _, hit := range e.Excerpts {
		if room := (FileHit{Room: hit.Room}); !slices.Contains(rooms.Excerpts, room) {
			rooms.Excerpts = append(rooms.Excerpts, room)
		}
	}
	return rooms
}

// concealedLabel returns the label of a concealed event, and the hash of its assignment, which is zero if there is
// none. hidden has the fields with the tag hidden:"label", or is nil. The body was the last part to be encoded.
func (e *encoder) concealedLabel(hidden Event) (label []byte, assignmentSum [sha256.Size]byte, err error) {
	parts := &e.concealment
	var sealed, assignment []byte
	if len(parts.matches) > 0 {
		if sealed, err = sealMatches(parts.matches, e.salt[:]); err != nil {
			return nil, assignmentSum, err
		}
	}
	if parts.assignment != nil {
		if assignment, err = e.part(new(wire.Coder), nil, parts.assignment, true); err != nil {
			return nil, assignmentSum, err
		}
		assignmentSum = sha256.Sum256(assignment)
	}
	if err := e.drawSalt(); err != nil {
		return nil, assignmentSum, err
	}
	label, err = e.label.Write(func(c *wire.Coder) {
		c.Bytes(fieldSealedMatches, &sealed)
		if parts.actor != (Meta{}) {
			c.Sub(fieldActor, parts.actor.code)
		}
		c.Bytes(fieldAssignment, &assignment)
		if parts.fields != nil {
			c.Sub(fieldConcealed, parts.fields.code)
		}
		if hidden != nil {
			c.Sub(fieldHidden, hidden.code)
		}
		c.Fixed(fieldSalt, e.salt[:])
	})
	return label, assignmentSum, err
}

// readConcealed adds to an event and its meta what only the label of a concealed event has. It returns the encrypted
// matches of a post, which share the memory of the label.
func readConcealed(c *wire.Coder, meta *Meta, to Event) (sealedMatches []byte) {
	if c.Raw(fieldActor) != nil { // most events have none of these fields, and Sub needs memory
		c.Sub(fieldActor, meta.code)
	}
	if c.Raw(fieldAssignment) != nil {
		c.Sub(fieldAssignment, func(c *wire.Coder) { codeHidden(c, to) })
	}
	if c.Raw(fieldConcealed) != nil {
		if shown, ok := to.(*MessagesShown); ok {
			*shown = MessagesShown{}
		}
		c.Sub(fieldConcealed, to.code)
	}
	return c.Raw(fieldSealedMatches)
}

// eventOfLabel returns the event into which the label of a concealed event is read: a ContentMatched in place of a
// ContentScreened whose label has a match.
func eventOfLabel(c *wire.Coder, stored Event) Event {
	if stored.Kind() == KindContentScreened && c.Raw(fieldConcealed) != nil {
		return new(ContentMatched)
	}
	return stored
}

// AssignmentIn returns the assignment in the label of a concealed event, or nil without one. See Head.OpenAssignment.
func AssignmentIn(label []byte) (assignment []byte, err error) {
	err = new(wire.Coder).Read(label, func(c *wire.Coder) { assignment = c.Raw(fieldAssignment) })
	return assignment, err
}

// sealMatches encrypts the matches of a post. They reveal words of its text, so they must go with the body, but must
// not be in it, because exports disclose the body. The key follows from the salt of the body, which is erased with it.
func sealMatches(matches []PolicyMatch, bodySalt []byte) ([]byte, error) {
	encoded, err := new(wire.Coder).Write((&PostedMatch{Matches: matches}).codeBody)
	if err != nil {
		return nil, err
	}
	padded := append(binary.AppendUvarint(nil, uint64(len(encoded))), encoded...)
	padded = append(padded, make([]byte, (matchesPadding-len(padded)%matchesPadding)%matchesPadding)...)
	return cryptMatches(padded, bodySalt)
}

// unsealMatches adds the result of sealMatches to a post that has its label.
func unsealMatches(sealed, bodySalt []byte, to Event) error {
	posted, ok := to.(*Posted)
	if !ok || posted.Match == nil {
		return fmt.Errorf("it has terms, but no match: %w", ErrCorrupt)
	}
	padded, err := cryptMatches(sealed, bodySalt)
	if err != nil {
		return err
	}
	encoded, _, ok := cut(padded)
	if !ok {
		return fmt.Errorf("the length of its terms is out of range: %w", ErrCorrupt)
	}
	return new(wire.Coder).Read(encoded, posted.Match.codeBody)
}

// cryptMatches encrypts or decrypts. Each key is used once, so the counter can begin at zero. The hash of the label
// shows a change.
func cryptMatches(in, bodySalt []byte) ([]byte, error) {
	key := sha256.Sum256(append([]byte("parley matches"), bodySalt...))
	block, err := aes.NewCipher(key[:])
	if err != nil {
		return nil, err
	}
	out := make([]byte, len(in))
	cipher.NewCTR(block, make([]byte, aes.BlockSize)).XORKeyStream(out, in)
	return out, nil
}
