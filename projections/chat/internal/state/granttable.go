package state

import (
	"iter"

	"parley/log/event"
	"parley/projections/internal/table"
)

// Grant gives a principal roles in a room.
type Grant struct {
	Room      event.RoomID    `wire:"1"`
	Principal event.Principal `wire:"2"`
	role      event.Role      `wire:"3"`
	after     uint64          `wire:"4"` // id of the newest message when the principal became a member
}

func (g *Grant) key() []byte { return g.keyIn(nil) }

func (g *Grant) keyIn(buffer *table.Buffer) []byte {
	return buffer.Key(rowGrant, string(g.Room), string(g.Principal))
}

// grantLink is the form of a Grant in memory.
type grantLink struct {
	role  event.Role
	after uint64
}

func (l grantLink) grant(room event.RoomID, p event.Principal) Grant {
	return Grant{Room: room, Principal: p, role: l.role, after: l.after}
}

// grantTable has the grants of all rooms.
type grantTable struct{ links table.Relation[grantLink] }

// Len returns the number of grants.
func (t grantTable) Len() int { return t.links.Len() }

// Of returns the grants of exactly this principal, by room.
func (t grantTable) Of(p event.Principal) iter.Seq[Grant] {
	return func(yield func(Grant) bool) {
		t.links.Of(p, func(room event.RoomID, l grantLink) bool { return yield(l.grant(room, p)) })
	}
}

// hasAny reports whether a principal has a role in some room.
func (t grantTable) hasAny(p event.Principal) bool { return len(t.links.SomeOf(p)) > 0 }

// get returns a grant. Its role is 0 if the principal has none in the room.
func (t grantTable) get(room event.RoomID, p event.Principal) Grant {
	if links := t.links.Between(p, room); len(links) > 0 {
		return links[0].Value.grant(room, p)
	}
	return Grant{Room: room, Principal: p}
}

func (t grantTable) put(save Saver, g Grant) {
	t.links.Set(g.Principal, g.Room, grantLink{g.role, g.after})
	if save != nil {
		save.Set(g.key(), table.Encode(new(g), (*Grant).Code))
	}
}

func (t grantTable) drop(save Saver, g Grant) {
	if t.links.Remove(g.Principal, g.Room, grantLink{}) && save != nil {
		save.Delete(g.key())
	}
}

// Load implements table.Rows.
func (t grantTable) Load(key, value []byte) error {
	return table.Decode(key, value, (*Grant).key, (*Grant).Code, func(g *Grant) { t.put(nil, *g) })
}

// Each implements table.Rows.
func (t grantTable) Each(yield func(key, value []byte) bool) bool { return t.EachIn(nil, yield) }

// EachIn implements table.BufferedRows.
func (t grantTable) EachIn(buffer *table.Buffer, yield func(key, value []byte) bool) bool {
	var g Grant // one for all rows, because it escapes to the heap
	return t.links.ByRoom(func(p event.Principal, room event.RoomID, l grantLink) bool {
		g = l.grant(room, p)
		return yield(g.keyIn(buffer), table.EncodeIn(buffer, &g, (*Grant).Code))
	})
}
