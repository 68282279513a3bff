package invites

import (
	"parley/log/event"
	"parley/projections/internal/table"
)

// link is the form of an Invitation in memory.
type link struct {
	id uint64
	at event.Time
}

func (l link) invitation(user event.Principal, room event.RoomID) Invitation {
	return Invitation{User: user, Room: room, ID: l.id, At: l.at}
}

// invitationTable has a row for each invitation.
type invitationTable struct {
	links  table.Relation[link]
	prefix byte
}

func (t invitationTable) key(i *Invitation) []byte { return t.keyIn(nil, i) }

func (t invitationTable) keyIn(buffer *table.Buffer, i *Invitation) []byte {
	return buffer.Key(t.prefix, string(i.User), string(i.Room))
}

func (t invitationTable) put(save table.Saver, i Invitation) {
	t.links.Set(i.User, i.Room, link{i.ID, i.At})
	if save != nil {
		buffer := table.BufferOf(save)
		save.Set(t.keyIn(buffer, &i), table.Value(buffer, i.code))
	}
}

func (t invitationTable) drop(save table.Saver, i Invitation) {
	if t.links.Remove(i.User, i.Room, link{}) && save != nil {
		save.Delete(t.key(&i))
	}
}

// Load implements table.Rows.
func (t invitationTable) Load(key, value []byte) error {
	return table.Decode(key, value, t.key, (*Invitation).code, func(i *Invitation) { t.put(nil, *i) })
}

// Each implements table.Rows.
func (t invitationTable) Each(yield func(key, value []byte) bool) bool { return t.EachIn(nil, yield) }

// EachIn implements table.BufferedRows.
func (t invitationTable) EachIn(buffer *table.Buffer, yield func(key, value []byte) bool) bool {
	var i Invitation // one for all rows, because it escapes to the heap
	return t.links.ByPrincipal(func(user event.Principal, room event.RoomID, l link) bool {
		i = l.invitation(user, room)
		return yield(t.keyIn(buffer, &i), table.EncodeIn(buffer, &i, (*Invitation).code))
	})
}

// counters is the form of an inbox in memory.
type counters struct{ last, read uint64 }

func (c counters) inbox(user string) inbox { return inbox{event.Principal(user), c.last, c.read} }

// inboxTable has a row for each user who was ever invited.
type inboxTable struct {
	byUser table.Dict[counters]
	prefix byte
}

func (t inboxTable) key(box *inbox) []byte { return table.Key(t.prefix, string(box.user)) }

func (t inboxTable) put(save table.Saver, box inbox) {
	t.byUser.Set(string(box.user), counters{box.last, box.read})
	if save != nil {
		buffer := table.BufferOf(save)
		save.Set(buffer.Key(t.prefix, string(box.user)), table.Value(buffer, box.code))
	}
}

func (t inboxTable) drop(save table.Saver, user event.Principal) {
	if t.byUser.Delete(string(user)) && save != nil {
		save.Delete(t.key(&inbox{user: user}))
	}
}

// Load implements table.Rows.
func (t inboxTable) Load(key, value []byte) error {
	return table.Decode(key, value, t.key, (*inbox).code, func(box *inbox) { t.put(nil, *box) })
}

// Each implements table.Rows.
func (t inboxTable) Each(yield func(key, value []byte) bool) bool { return t.EachIn(nil, yield) }

// EachIn implements table.BufferedRows.
func (t inboxTable) EachIn(buffer *table.Buffer, yield func(key, value []byte) bool) bool {
	return t.byUser.Scan(func(user string, c *counters) bool {
		box := c.inbox(user)
		return yield(buffer.Key(t.prefix, user), table.Value(buffer, box.code))
	})
}
