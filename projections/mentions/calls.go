package mentions

import (
	"bytes"
	"slices"

	"parley/internal/base/panics"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections"
)

// calls knows which groups were ever mentioned, and which rooms have a mention of everybody. People are in hundreds of
// groups and few of those are mentioned, so this spares each sign-in most reads of rows. Removed mentions may still
// count.
type calls struct {
	mu     panics.RWMutex
	groups map[event.Principal]bool
	rooms  map[event.RoomID]bool
}

func newCalls() *calls {
	return &calls{groups: map[event.Principal]bool{}, rooms: map[event.RoomID]bool{}}
}

// note counts a mention, before its row is written.
func (c *calls) note(name event.Principal, room event.RoomID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if name == spans.Here {
		c.rooms[room] = true
	} else if _, isGroup := name.Group(); isGroup {
		c.groups[name] = true
	}
}

// load notes the stored mentions. It reads one row for each group and room.
func (c *calls) load(rows projections.Reader) error {
	groupPrefix := event.GroupPrincipal("")
	err := eachPart(rows, append([]byte{rowName}, groupPrefix...), func(id string) error {
		c.note(groupPrefix+event.Principal(id), "")
		return nil
	})
	if err != nil {
		return err
	}
	return eachPart(rows, namePrefix(spans.Here), func(room string) error {
		c.note(spans.Here, event.RoomID(room))
		return nil
	})
}

// eachPart visits the different texts that keys have between a prefix and the next NUL.
func eachPart(rows projections.Reader, prefix []byte, visit func(string) error) error {
	end := slices.Concat(prefix, []byte{0xff})
	for from := prefix; ; {
		var part string
		err := rows.Scan(from, end, func(key, _ []byte) bool {
			text, _, _ := bytes.Cut(key[len(prefix):], []byte{0})
			part = string(text)
			return false
		})
		if err != nil || part == "" {
			return err
		}
		if err := visit(part); err != nil {
			return err
		}
		from = slices.Concat(prefix, []byte(part), []byte{1})
	}
}

// called returns the candidates that are in a set of c, each once. It does not ask for them if the set is empty.
func called[T ~string](c *calls, set map[T]bool, candidates func() []T) (found []T) {
	c.mu.RLock()
	isEmpty := len(set) == 0
	c.mu.RUnlock()
	if isEmpty {
		return nil
	}
	all := candidates() // without the lock: listing thousands of rooms must not hold up a post
	c.mu.RLock()
	defer c.mu.RUnlock()
	for _, candidate := range all {
		if set[candidate] {
			found = append(found, candidate)
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}
