package state

import (
	"crypto/aes"
	"crypto/cipher"
	"slices"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/memory"
	"parley/projections/chat/table"
)

// The id of a command is a hash of what its client sent, often with the text. The log has it encrypted, so that it confirms no
// guess. Only the nodes have the key. They change it daily and erase old ones after a removal, so that in the end their own
// disks cannot confirm an erased text either.

// CommandKey is the key of a CommandKeySet. The zero value changes no id.
type CommandKey struct {
	offset event.Offset
	at     event.Time
	key    []byte
	block  cipher.Block // derived; nil without a key, or if a replay met it erased
}

func (k *CommandKey) code(c *wire.Coder) {
	wire.Uint(c, 1, &k.offset)
	wire.Int(c, 2, &k.at)
	c.Bytes(3, &k.key)
	if c.Reading() {
		k.block, _ = aes.NewCipher(k.key)
	}
}

func (k *CommandKey) Stored(id event.CommandID) event.CommandID {
	if k.block == nil || id.IsZero() {
		return id
	}
	out := id // Encrypt moves its argument to the heap; id stays on the stack
	k.block.Encrypt(out[:], out[:])
	return out
}

// commandKeys is a table with one row. A key lasts as long as commands are remembered, so two are enough to find a retry.
type commandKeys struct {
	Present, Previous CommandKey     `wire:"1,2"`
	retired           []event.Offset `wire:"3"` // events of earlier keys that are not erased; never changed in place
	Removal           event.Offset   `wire:"4"` // the last event that removed messages
}

func commandKeysRow(*commandKeys) []byte { return []byte{rowCommandKeys} }

func (t *commandKeys) Load(key, value []byte) error {
	return table.Decode(key, value, commandKeysRow, (*commandKeys).code, func(v *commandKeys) { *t = *v })
}

func (t *commandKeys) Each(yield func(key, value []byte) bool) bool {
	return t.Present.offset == 0 || yield(commandKeysRow(nil), table.Encode(t, (*commandKeys).code))
}

// Retire returns the keys that are out of use after the next change: those to erase, and the others. An erasure rewrites the
// views, so only a removal is worth it.
func (t *commandKeys) Retire() (erase, keep []event.Offset) {
	all := slices.Clip(t.retired)
	if t.Previous.offset != 0 {
		all = append(all, t.Previous.offset)
	}
	n, _ := slices.BinarySearch(all, t.Removal)
	return all[:n:n], all[n:]
}

func (t *commandKeys) Fold(e *event.Envelope, save Saver) {
	switch v := e.Event.(type) {
	case *event.CommandKeySet:
		_, t.retired = t.Retire()
		block, _ := aes.NewCipher(v.Key)
		t.Previous, t.Present = t.Present, CommandKey{e.Offset, e.At, v.Key, block}
	case *event.ClockCorrected:
		if t.Present.at <= e.At {
			return
		}
		t.Present.at = e.At
	case *event.MessagesRemoved, *event.MessagesPurged:
		if t.Present.offset == 0 {
			return
		}
		t.Removal = e.Offset
	default:
		return
	}
	if save != nil {
		save.Set(commandKeysRow(nil), table.Encode(t, (*commandKeys).code))
	}
}

// CommandKeyDue reports whether the pool needs a new key for the ids of commands.
func (s *State) CommandKeyDue(now event.Time) bool {
	k := &s.CommandKeys.Present
	return s.Uses(event.Format03) && (k.offset == 0 || now-k.at > memory.For)
}

// CommandOf returns the id that the client gave the command of an event, which must be from the last day, and have no Key.
func (s *State) CommandOf(e *event.Envelope) event.CommandID {
	k := &s.CommandKeys.Present
	if e.Offset <= k.offset {
		k = &s.CommandKeys.Previous
	}
	if k.block == nil || e.Command.IsZero() {
		return e.Command
	}
	id := e.Command
	k.block.Decrypt(id[:], id[:])
	return id
}

// Recalled returns what is remembered of the command that its client gave an id.
func (s *State) Recalled(id event.CommandID) (offset event.Offset, a, b uint64, ok bool) {
	keys := &s.CommandKeys
	if offset, a, b, ok = s.Memory.Recall(keys.Present.Stored(id)); ok || keys.Present.offset == 0 {
		return offset, a, b, ok
	}
	return s.Memory.Recall(keys.Previous.Stored(id))
}
