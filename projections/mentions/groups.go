package mentions

import (
	"encoding/binary"
	"errors"
	"slices"

	"parley/internal/written/spans"
	"parley/log/event"
	"parley/projections/chat"
)

// OfUser visits each message that mentions a user once, until visit returns false: by name, as one of a group, or with @here. Who is in a
// group or room is as st has it; what was said before the user became a member does not count.
func (m *Mentions) OfUser(st *chat.State, user event.Principal, visit func(event.RoomID, uint64) bool) error {
	type message struct {
		room event.RoomID
		id   uint64
	}
	person, seen, more := st.People().Find(user), map[message]bool{}, true
	once := func(room event.RoomID, id uint64) bool {
		if more && !seen[message{room, id}] {
			seen[message{room, id}], more = true, visit(room, id)
		}
		return more
	}
	err := m.OfPerson(person, once)
	if err != nil {
		return err
	}
	earlier := map[event.RoomID]uint64{}
	scan := func(group event.Principal, in event.RoomID) {
		prefix := append(append([]byte{rowName}, group...), 0)
		from := slices.Concat(prefix, []byte(in))
		err = errors.Join(err, (*m.rows.Load()).Scan(from, append(slices.Clone(from), 0xff), func(k, v []byte) bool {
			room, id := event.RoomID(k[len(prefix):len(k)-9]), binary.BigEndian.Uint64(k[len(k)-8:])
			last, known := earlier[room]
			if !known {
				if last = ^uint64(0); st.Reaches(spans.Here, room, user) {
					if last = 0; st.Rights(room, user).Member {
						last = st.Earlier(room, user)
					}
				}
				earlier[room] = last
			}
			return id <= last || person.Has(event.Principal(v[8:]), event.Time(binary.BigEndian.Uint64(v))) || once(room, id)
		}))
	}
	for _, p := range st.Directory().Containing(user) {
		if _, ok := p.Group(); ok {
			scan(p, "")
		}
	}
	rooms := st.Listable(user)
	slices.Sort(rooms)
	for _, room := range slices.Compact(rooms) {
		scan(spans.Here, room)
	}
	return err
}
