package rules

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"strconv"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/state"
)

// Key is an idempotency key with its request. The first command that takes effect with it claims the key: as long as that command is
// remembered, another request with the key is a conflict.
//
// The claim is the stored id of that command, so it needs no memory of its own, and is encrypted as all ids are (see
// package commandkeys):
//
//	8 bytes of the name | 3 bytes of the request | 5 bytes of the step, or more of the request
type Key struct {
	Name    event.CommandID // hash of the key and its owner; zero: there is no key
	Request event.CommandID // hash of these and of all that the request asks for
	Step    bool            // the request has several commands, and Origin.ID tells them apart
}

const NameEnd, requestEnd = 8, 11

// NewKey returns the key of a request. name is what the client has sent, and whose key it is.
func NewKey(name []string, request ...string) Key {
	return Key{Name: HashID(name...), Request: HashID(slices.Concat(name, request)...)}
}

// HashID returns an id that depends on each part, and on where it ends.
func HashID(parts ...string) event.CommandID {
	h := sha256.New()
	for _, s := range parts {
		h.Write([]byte(strconv.Itoa(len(s)) + ":" + s))
	}
	return event.CommandID(h.Sum(nil)[:len(event.CommandID{})])
}

// KeyReused returns the refusal of a request whose key was used for another one.
//
// Rule "Retries": An *idempotency key* identifies a request, so that retries are safe. For 24 hours after a request
// takes effect, a different request with its key is refused as a conflict (V4). This rule applies to the web client,
// bots, uploads and the admin API.
func KeyReused() *refusal.Refusal {
	return refusal.Refuse(refusal.CodeConflict,
		"the key of this request was used for another request in the last 24 hours, "+
			"so nothing was done; use a new key").Because(refusal.CauseKeyReused, "")
}

func keyed(o *Origin) bool { return !o.Key.Name.IsZero() && !o.ID.IsZero() }

// claim returns the stored id of a command that claims its key.
func claim(k *state.CommandKey, o *Origin) event.CommandID {
	id, request := k.Stored(o.Key.Name), k.Stored(o.Key.Request)
	copy(id[NameEnd:], request[:])
	if o.Key.Step {
		step := k.Stored(o.ID)
		copy(id[requestEnd:], step[:])
	}
	return id
}

// claimed returns the id of the command that has claimed the key of o, and the id that o would have had in its place.
func claimed(s *state.State, o *Origin) (first, own event.CommandID, ok bool) {
	for _, k := range [...]*state.CommandKey{&s.CommandKeys.Present, &s.CommandKeys.Previous} {
		own = claim(k, o)
		if first, ok = s.Memory.Beginning(own); ok {
			break
		}
	}
	return first, own, ok
}

// StoredID returns the id that the events of a new command get in the log.
func StoredID(s *state.State, o *Origin) event.CommandID {
	if keyed(o) {
		if _, _, taken := claimed(s, o); !taken {
			return claim(&s.CommandKeys.Present, o)
		}
	}
	return s.CommandKeys.Present.Stored(o.ID)
}

// Earlier returns what is remembered of a command, under its claim or under its id. It refuses a command whose key
// another request has claimed.
func Earlier(s *state.State, o *Origin) (offset event.Offset, a, b uint64, ok bool, err error) {
	if keyed(o) {
		switch first, own, taken := claimed(s, o); {
		case taken && first == own:
			offset, a, b, ok = s.Memory.Recall(own)
			return offset, a, b, ok, nil
		case taken && !bytes.Equal(first[:requestEnd], own[:requestEnd]):
			return 0, 0, 0, false, KeyReused()
		}
	}
	offset, a, b, ok = s.Recalled(o.ID)
	return offset, a, b, ok, nil
}

// Began reports whether a command of the request with the key of o has taken effect.
func Began(s *state.State, o *Origin) bool {
	if !keyed(o) {
		return false
	}
	first, own, taken := claimed(s, o)
	return taken && bytes.Equal(first[:requestEnd], own[:requestEnd])
}
