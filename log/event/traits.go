package event

import (
	"fmt"
	"reflect"
	"strings"

	"parley/log/wire"
)

// Traits is the place for new fields of a message. Every shape of a message embeds it, from the command to the JSON of the APIs
// and of exports, so a field that is added here is in all of them. The older fields cannot move here, because each shape has
// published them under its own names and numbers. docs/develop/extend.md has the steps.
//
// Its own fields are numbers and switches. They are never erased, and every proof shows them.
//
//wiregen:method code
type Traits struct {
	BodyTraits `wire:"-"` // has a method of its own

	ReplyTo uint64 `wire:"16" json:"reply_to,omitempty" since:"v0.3" doc:"id of the message that this one answers"`
	// ThreadOnly counts only with ReplyTo: see Folded.
	ThreadOnly bool `wire:"18" json:"thread_only,omitempty" since:"v0.5" doc:"the reply is shown only in its thread"`
}

// Folded reports whether the web client shows the message only in its thread, and not in the room.
func (t *Traits) Folded() bool { return t.ThreadOnly && t.ReplyTo != 0 }

// BodyTraits has the traits that are erased with the text of the message.
type BodyTraits struct{}

// Traits are visited among the fields of each shape, which keeps the numbers up to 15 for itself, and 63.
// Both types share 16 to 62.

func (t *BodyTraits) codeBody(c *wire.Coder) {}

// CodeTraits visits all traits, for commands and rows.
func (t *Traits) CodeTraits(c *wire.Coder) { t.code(c); t.codeBody(c) }

// Listed returns name=value for each trait that is set, those of the body last.
func (t Traits) Listed() (out []string) {
	if t == (Traits{}) { // most messages have none, and reflection is slow
		return nil
	}
	for _, v := range []reflect.Value{reflect.ValueOf(t), reflect.ValueOf(t.BodyTraits)} {
		for i := range v.NumField() {
			if name, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ","); name != "" && !v.Field(i).IsZero() {
				out = append(out, fmt.Sprint(name, "=", v.Field(i)))
			}
		}
	}
	return out
}

// Inherit gives a correction the traits of the earlier version that it does not set itself.
func (t *Traits) Inherit(earlier Traits) {
	for _, f := range reflect.VisibleFields(reflect.TypeOf(earlier)) {
		if own := reflect.ValueOf(t).Elem().FieldByIndex(f.Index); own.IsZero() {
			own.Set(reflect.ValueOf(earlier).FieldByIndex(f.Index))
		}
	}
}
