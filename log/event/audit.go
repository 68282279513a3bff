package event

import (
	"crypto/sha256"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"parley/log/wire"
)

// Auditor verifies entries one after the other with the same memory, for readers of millions of entries. It reads only
// what the hashes cover. The zero value is ready. One goroutine uses it.
type Auditor struct {
	parser parser
	entry  Entry
	c      wire.Coder
}

// Audited is the result of Audit.
type Audited struct {
	Base, Last  Offset
	At          Time
	Prev, Chain Chain // before the first event, and after the last one
}

// Audit recomputes the chain over the events of an entry and the hash of each label and body that is there. It appends to told
// the events whose bodies are erased, and those of kinds for which wants returns true; their Chain is not set. bodies
// must not be nil.
func (a *Auditor) Audit(head, bodies []byte, index Index, wants func(Kind) bool, told []Envelope) (Audited, []Envelope, error) {
	e := &a.entry
	if err := a.parser.parse(e, head, bodies); err != nil {
		return Audited{}, told, err
	}
	chain := e.Prev
	for i, raw := range e.raw {
		at := e.Base + Offset(i)
		leaf := leafHash(raw)
		chain = chain.next(at, e.At, leaf)
		kind, sum, labelSum, err := frameOf(raw)
		if err != nil {
			return Audited{}, told, fmt.Errorf("event %d: %w", at, err)
		}
		if err := e.vouched(i, sum); err != nil {
			return Audited{}, told, err
		}
		if err := e.labelVouched(i, labelSum); err != nil {
			return Audited{}, told, err
		}
		if !e.erased[i] && !wants(kind) {
			continue
		}
		d, err := e.decode(&a.c, i)
		if err != nil {
			return Audited{}, told, err
		}
		one := e.envelope(i, &d)
		one.Index, one.Leaf, one.Erased = index, leaf, e.erased[i]
		told = append(told, one)
	}
	if chain != e.Chain {
		return Audited{}, told, fmt.Errorf("events %d to %d: %w", e.Base, e.Last(), ErrChain)
	}
	return Audited{Base: e.Base, Last: e.Last(), At: e.At, Prev: e.Prev, Chain: chain}, told, nil
}

// Decode returns all verified events of an entry. They share no memory with it or the auditor.
func (a *Auditor) Decode(head, bodies []byte, index Index) (Audited, []Envelope, error) {
	e := &a.entry
	if err := a.parser.parse(e, head, bodies); err != nil {
		return Audited{}, nil, err
	}
	out, err := e.envelopes(&a.c, index)
	return Audited{Base: e.Base, Last: e.Last(), At: e.At, Prev: e.Prev, Chain: e.Chain}, out, err
}

// frameOf reads the kind of a stored event and the hashes of its body and its label, nil if it has none. It is a faster
// stored.Code for these fields.
func frameOf(raw []byte) (kind Kind, sum, labelSum []byte, err error) {
	for len(raw) > 0 {
		num, typ, n := protowire.ConsumeTag(raw)
		if n < 0 {
			return 0, nil, nil, fmt.Errorf("a field has no valid number: %w: %w", protowire.ParseError(n), ErrCorrupt)
		}
		raw = raw[n:]
		switch {
		case num == 2 && typ == protowire.VarintType:
			var v uint64
			if v, n = protowire.ConsumeVarint(raw); n >= 0 {
				kind = Kind(v)
				if uint64(kind) != v {
					return 0, nil, nil, fmt.Errorf("the number %d of its kind is too large: %w", v, ErrCorrupt)
				}
			}
		case num == 4 && typ == protowire.BytesType:
			if sum, n = protowire.ConsumeBytes(raw); len(sum) == 0 {
				sum = nil
			}
		case num == 5 && typ == protowire.BytesType:
			if labelSum, n = protowire.ConsumeBytes(raw); len(labelSum) == 0 {
				labelSum = nil
			}
		case num == 2, num == 4, num == 5:
			return 0, nil, nil, fmt.Errorf("field %d has wire type %d: %w", num, typ, ErrCorrupt)
		default:
			n = protowire.ConsumeFieldValue(num, typ, raw)
		}
		if n < 0 {
			return 0, nil, nil, fmt.Errorf("field %d: %w: %w", num, protowire.ParseError(n), ErrCorrupt)
		}
		raw = raw[n:]
	}
	return kind, sum, labelSum, nil
}

// vouched compares the body at a position with the hash in its event. The hash is nil if the event has no body.
func (e *Entry) vouched(i int, sum []byte) error {
	at := e.Base + Offset(i)
	body, erased := e.bodies[i], e.erased[i]
	switch {
	case sum == nil && body != nil:
		return fmt.Errorf("event %d has a content that does not belong to it: %w", at, ErrCorrupt)
	case sum != nil && body == nil:
		return fmt.Errorf("the content of event %d is missing: %w", at, ErrCorrupt)
	case sum != nil && !erased:
		if got := sha256.Sum256(body); string(got[:]) != string(sum) {
			return fmt.Errorf("the content of event %d was changed: %w", at, ErrCorrupt)
		}
	}
	return nil
}

// labelVouched compares the label at a position with the hash in its event. The hash is nil if the event has no label.
func (e *Entry) labelVouched(i int, sum []byte) error {
	label := e.Label(i)
	if sum == nil && label == nil {
		return nil
	}
	if got := sha256.Sum256(label); label == nil || string(got[:]) != string(sum) {
		return fmt.Errorf("the names of event %d were changed: %w", e.Base+Offset(i), ErrCorrupt)
	}
	return nil
}
