package chat

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"strconv"

	"parley/log/event"
)

// Key is an idempotency key with its request. The first command that takes effect with it claims the key: as long as that command is
// remembered, another request with the key is a conflict. A pool that does not use format 0.3 ignores it.
//
// The claim is the stored id of that command, so it needs no memory of its own, and is encrypted as all ids are (see commandKey):
//
//	8 bytes of the name | 3 bytes of the request | 5 bytes of the step, or more of the request
type Key struct {
	Name    event.CommandID // hash of the key and its owner; zero: there is no key
	Request event.CommandID // hash of these and of all that the request asks for
	Step    bool            // the request has several commands, and Origin.ID tells them apart
}

const nameEnd, requestEnd = 8, 11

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
func KeyReused() *Refusal {
	return Refuse(CodeConflict, "the key of this request was used for another request in the last 24 hours, "+
		"so nothing was done; use a new key").Because(CauseKeyReused, "")
}

func (s *State) keyed(o *Origin) bool {
	return !o.Key.Name.IsZero() && !o.ID.IsZero() && s.Uses(event.Format03)
}

// claim returns the stored id of a command that claims its key.
func (k *commandKey) claim(o *Origin) event.CommandID {
	id, request := k.stored(o.Key.Name), k.stored(o.Key.Request)
	copy(id[nameEnd:], request[:])
	if o.Key.Step {
		step := k.stored(o.ID)
		copy(id[requestEnd:], step[:])
	}
	return id
}

// claimed returns the id of the command that has claimed the key of o, and the id that o would have had in its place.
func (s *State) claimed(o *Origin) (first, own event.CommandID, ok bool) {
	for _, k := range [...]*commandKey{&s.commandKeys.present, &s.commandKeys.previous} {
		own = k.claim(o)
		if first, ok = s.memory.Beginning(own); ok {
			break
		}
	}
	return first, own, ok
}

// StoredID returns the id that the events of a new command get in the log.
func (s *State) StoredID(o *Origin) event.CommandID {
	if s.keyed(o) {
		if _, _, taken := s.claimed(o); !taken {
			return s.commandKeys.present.claim(o)
		}
	}
	return s.commandKeys.present.stored(o.ID)
}

// earlier returns what is remembered of a command, under its claim or under its id; the id also finds what took effect before
// format 0.3. It refuses a command whose key another request has claimed.
func (s *State) earlier(o *Origin) (offset event.Offset, a, b uint64, ok bool, err error) {
	if s.keyed(o) {
		switch first, own, taken := s.claimed(o); {
		case taken && first == own:
			offset, a, b, ok = s.memory.Recall(own)
			return offset, a, b, ok, nil
		case taken && !bytes.Equal(first[:requestEnd], own[:requestEnd]):
			return 0, 0, 0, false, KeyReused()
		}
	}
	offset, a, b, ok = s.recalled(o.ID)
	return offset, a, b, ok, nil
}

// Began reports whether a command of the request with the key of o has taken effect.
func (s *State) Began(o *Origin) bool {
	if !s.keyed(o) {
		return false
	}
	first, own, taken := s.claimed(o)
	return taken && bytes.Equal(first[:requestEnd], own[:requestEnd])
}

// Took returns the result of a command if this state knows that it took effect, so that a front need not prepare a retry. c gives
// only the type of the command.
func (s *State) Took(o *Origin, c Command) (r Result, ok bool, err error) {
	_, a, b, ok, err := s.earlier(o)
	return remembered(c, a, b), ok, err
}
