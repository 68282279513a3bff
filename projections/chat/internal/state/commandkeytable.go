package state

import (
	"crypto/aes"
	"crypto/cipher"
	"slices"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/internal/table"
)

// CommandKey is the key of a CommandKeySet. The zero value changes no id.
//
// The id of a command is a hash of what its client sent, often with the text. The log has it encrypted, so that it
// confirms no guess. Only the nodes have the key. They change it daily and erase old ones after a removal, so that in
// the end their own disks cannot confirm an erased text either.
type CommandKey struct {
	Offset event.Offset
	At     event.Time
	key    []byte
	block  cipher.Block // derived; nil without a key, or if a replay met it erased
}

func (k *CommandKey) code(c *wire.Coder) {
	wire.Uint(c, 1, &k.Offset)
	wire.Int(c, 2, &k.At)
	c.Bytes(3, &k.key)
	if c.Reading() {
		k.block, _ = aes.NewCipher(k.key)
	}
}

// Stored returns an id as the log has it.
func (k *CommandKey) Stored(id event.CommandID) event.CommandID {
	if k.block == nil || id.IsZero() {
		return id
	}
	out := id // Encrypt moves its argument to the heap; id stays on the stack
	k.block.Encrypt(out[:], out[:])
	return out
}

// Given undoes Stored.
func (k *CommandKey) Given(stored event.CommandID) event.CommandID {
	if k.block == nil || stored.IsZero() {
		return stored
	}
	id := stored
	k.block.Decrypt(id[:], id[:])
	return id
}

// commandKeyTable has one row. A key lasts as long as commands are remembered, so two are enough to find a retry.
//
//wiregen:method code
type commandKeyTable struct {
	Present, Previous CommandKey     `wire:"1,2"`
	retired           []event.Offset `wire:"3"` // events of earlier keys that are not erased; never changed in place
	Removal           event.Offset   `wire:"4"` // the last event that removed messages
}

func commandKeysRowKey(*commandKeyTable) []byte { return []byte{rowCommandKeys} }

// Load implements table.Rows.
func (t *commandKeyTable) Load(key, value []byte) error {
	return table.Decode(key, value, commandKeysRowKey, (*commandKeyTable).code, func(v *commandKeyTable) { *t = *v })
}

// Each implements table.Rows.
func (t *commandKeyTable) Each(yield func(key, value []byte) bool) bool {
	return t.Present.Offset == 0 || yield(commandKeysRowKey(nil), table.Encode(t, (*commandKeyTable).code))
}

// Retire returns the keys that are out of use after the next change: those to erase, and the others. An erasure
// rewrites the views, so only a removal is worth it.
func (t *commandKeyTable) Retire() (erase, keep []event.Offset) {
	all := slices.Clip(t.retired)
	if t.Previous.Offset != 0 {
		all = append(all, t.Previous.Offset)
	}
	n, _ := slices.BinarySearch(all, t.Removal)
	return all[:n:n], all[n:]
}

// Fold applies an event.
func (t *commandKeyTable) Fold(e *event.Envelope, save table.Saver) {
	switch v := e.Event.(type) {
	case *event.CommandKeySet:
		_, t.retired = t.Retire()
		block, _ := aes.NewCipher(v.Key)
		t.Previous, t.Present = t.Present, CommandKey{e.Offset, e.At, v.Key, block}
	case *event.ClockCorrected:
		if t.Present.At <= e.At {
			return
		}
		t.Present.At = e.At
	case *event.MessagesRemoved, *event.MessagesPurged:
		if t.Present.Offset == 0 {
			return
		}
		t.Removal = e.Offset
	default:
		return
	}
	if save != nil {
		save.Set(commandKeysRowKey(nil), table.Encode(t, (*commandKeyTable).code))
	}
}
