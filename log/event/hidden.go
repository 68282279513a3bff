package event

import (
	"crypto/sha256"
	"fmt"
	"io"
	"reflect"

	"parley/log/wire"
)

// Whoever gets a proof sees the stored bytes of all events in it. So those of a salted event (Meta.Salted) have nothing that
// people wrote, and no hash of it that can be guessed. Such fields have the tag hidden, and are in one of two parts, of which
// the stored bytes have only the hash:
//
//   - hidden:"label": names, and what else the pool needs for ever. A label is never erased.
//   - hidden:"body": texts. They are added to the body, which can be erased.
//
// Each part has its own random salt, and the fields in the form of the payload. An event with neither part has a salt in its
// stored bytes, so that the hash of no salted event confirms a guess of it.
const (
	fieldHidden = 14
	fieldSalt   = 15
	saltBytes   = 16
)

// hiddenFields are the fields of a kind that a salted event does not have in its payload.
type hiddenFields struct{ label, body []taggedField }

// hidden has the kinds that have such fields.
var hidden = func() map[Kind]*hiddenFields {
	out := map[Kind]*hiddenFields{}
	for k, row := range kinds {
		for _, f := range tagged(reflect.TypeOf(row.make()).Elem(), "hidden", nil) {
			if out[k] == nil {
				out[k] = new(hiddenFields)
			}
			if h := out[k]; f.tag == "body" {
				h.body = append(h.body, f)
			} else {
				h.label = append(h.label, f)
			}
		}
	}
	return out
}()

// hiddenWithErasableWords are the hidden fields of a PreferencesSet with ErasableWords. Words is its first field.
var hiddenWithErasableWords = &hiddenFields{
	body:  hidden[KindPreferencesSet].label[:1],
	label: hidden[KindPreferencesSet].label[1:],
}

// hiddenOf returns the hidden fields of an event, or nil if it has none.
func hiddenOf(e Event) *hiddenFields {
	if preferences, ok := e.(*PreferencesSet); ok && preferences.ErasableWords {
		return hiddenWithErasableWords
	}
	return hidden[e.Kind()]
}

// HasBody reports whether an event is stored with a body.
func HasBody(e Event, salted bool) bool {
	_, bodied := e.(Bodied)
	fields := hiddenOf(e)
	return bodied || salted && fields != nil && fields.body != nil
}

// WithoutBody returns a copy of an event as it is read after its body was erased.
func WithoutBody(e Event, salted bool) Event {
	out := New(e.Kind())
	payload, err := new(wire.Coder).Write(e.code)
	if out == nil || err != nil || new(wire.Coder).Read(payload, out.code) != nil {
		return e // of an unknown kind, or never stored: it has no body to erase
	}
	if h := hiddenOf(e); salted && h != nil {
		for _, f := range h.body {
			reflect.ValueOf(out).Elem().FieldByIndex(f.index).SetZero()
		}
	}
	return out
}

// SecretBody reports whether the bodies of a kind have secrets of the pool or of an account. No proof, feed or dump shows them.
func (k Kind) SecretBody() bool {
	body := k.Traits().Body
	return body == ErasableSecret || body == KeptSecret
}

// split returns copies of an event: one without the hidden fields, and one with only those of each part, nil if there are none.
func (h *hiddenFields) split(e Event) (open, label, body Event) {
	whole := reflect.ValueOf(e).Elem()
	rest := reflect.New(whole.Type())
	rest.Elem().Set(whole)
	take := func(fields []taggedField) Event {
		if fields == nil {
			return nil
		}
		part := reflect.New(whole.Type())
		for _, f := range fields {
			part.Elem().FieldByIndex(f.index).Set(whole.FieldByIndex(f.index))
			rest.Elem().FieldByIndex(f.index).SetZero()
		}
		return part.Interface().(Event)
	}
	label, body = take(h.label), take(h.body)
	return rest.Interface().(Event), label, body
}

// needsNoLabel reports whether an event is stored without the label of its kind. Imported messages had none before
// format 0.5, and most have nothing to put there.
func needsNoLabel(e Event) bool {
	imported, ok := e.(*MessageImported)
	return ok && imported.AuthorName == ""
}

// encoder encodes events one after the other with the same memory.
type encoder struct {
	event, label, body wire.Coder
	salts              io.Reader // nil: no event is salted
	salt               [saltBytes]byte
	concealment        concealment
}

// encoded has the stored bytes of an event, and of its label and body; nil if it has none.
type encoded struct{ raw, label, body []byte }

// encode encodes an event. The result is valid until the next call.
func (e *encoder) encode(d *Draft) (out encoded, err error) {
	meta, kind := d.Meta, d.Event.Kind()
	meta.Salted = meta.Salted && e.salts != nil
	meta.Concealed = meta.Concealed && meta.Salted
	whole := d.Event
	if meta.Concealed {
		whole = e.concealment.take(&meta, whole)
	}
	open, label, texts := whole, Event(nil), Event(nil)
	if h := hiddenOf(whole); h != nil && meta.Salted && !needsNoLabel(whole) {
		open, label, texts = h.split(whole)
	}
	if meta.Concealed && isFlaggedText(whole) {
		kind, e.concealment.fields, label = KindContentScreened, label, nil
	}
	var labelSum, bodySum, assignmentSum [sha256.Size]byte // zero: not written
	if label != nil && !meta.Concealed {
		if out.label, err = e.part(&e.label, nil, label, true); err != nil {
			return out, err
		}
	}
	if own, _ := whole.(Bodied); own != nil || texts != nil {
		if out.body, err = e.part(&e.body, own, texts, meta.Salted); err != nil {
			return out, err
		}
		bodySum = sha256.Sum256(out.body)
	}
	if meta.Concealed {
		if out.label, assignmentSum, err = e.concealedLabel(label); err != nil {
			return out, err
		}
	}
	if out.label != nil {
		labelSum = sha256.Sum256(out.label)
	}
	bare := meta.Salted && out.label == nil && out.body == nil
	if bare {
		if err := e.drawSalt(); err != nil {
			return out, err
		}
	}
	out.raw, err = e.event.Write(func(c *wire.Coder) {
		c.Sub(1, meta.code)
		wire.Uint(c, 2, &kind)
		c.Sub(3, open.code)
		c.Fixed(4, bodySum[:])
		c.Fixed(5, labelSum[:])
		if bare {
			c.Fixed(6, e.salt[:])
		}
		c.Fixed(7, assignmentSum[:])
	})
	return out, err
}

func (e *encoder) drawSalt() error {
	if _, err := io.ReadFull(e.salts, e.salt[:]); err != nil {
		return fmt.Errorf("there is no salt: %w", err)
	}
	return nil
}

// part returns a label or a body, never nil. own and fields may be nil.
func (e *encoder) part(c *wire.Coder, own Bodied, fields Event, salted bool) ([]byte, error) {
	if salted {
		if err := e.drawSalt(); err != nil {
			return nil, err
		}
	}
	b, err := c.Write(func(c *wire.Coder) {
		if own != nil {
			own.codeBody(c)
		}
		if fields != nil {
			c.Sub(fieldHidden, fields.code)
		}
		if salted {
			c.Fixed(fieldSalt, e.salt[:])
		}
	})
	if b == nil {
		b = []byte{}
	}
	return b, err
}

// codeHidden reads the fields that all salted parts have.
func codeHidden(c *wire.Coder, to Event) {
	c.Raw(fieldSalt)
	if c.Raw(fieldHidden) != nil { // messages have none, and Sub needs memory
		c.Sub(fieldHidden, to.code)
	}
}

// readLabel adds the fields of a label to an event and its meta. It can replace the event: see eventOfLabel. Its
// result is for readBody.
func readLabel(c *wire.Coder, label []byte, meta *Meta, to *Event) (sealedMatches []byte, err error) {
	err = c.Read(label, func(c *wire.Coder) {
		codeHidden(c, *to)
		if meta.Concealed {
			*to = eventOfLabel(c, *to)
			sealedMatches = readConcealed(c, meta, *to)
		}
	})
	return sealedMatches, err
}

// readBody adds the fields of a body to an event, and the matches that its label has encrypted.
func readBody(c *wire.Coder, body, sealedMatches []byte, to Event) error {
	var salt []byte
	err := c.Read(body, func(c *wire.Coder) {
		if own, ok := to.(Bodied); ok {
			own.codeBody(c)
		}
		codeHidden(c, to)
		salt = c.Raw(fieldSalt)
	})
	if err != nil || sealedMatches == nil {
		return err
	}
	return unsealMatches(sealedMatches, salt, to)
}
