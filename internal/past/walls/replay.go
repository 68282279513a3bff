package walls

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// Replayed says what a wall would have done to what has happened since a time. People do not act differently in it: a refused change
// of a room still takes place, and the wall keeps out whom it brings in.
type Replayed struct {
	Since        string           `json:"since"`
	Events       uint64           `json:"events" doc:"of the log since then"`
	Messages     int              `json:"messages" doc:"posted since then"`
	Rooms        []SharedRoom     `json:"rooms" doc:"that have had both sides, in the order in which they came to"`
	RoomCount    int              `json:"room_count"`
	PutOut       []PutOut         `json:"put_out" doc:"people who entered or read a room, and could not have, by name"`
	PutOutCount  int              `json:"put_out_count"`
	Refused      []RefusedMessage `json:"refused" doc:"messages that would have been refused, in the order of the log"`
	RefusedCount int              `json:"refused_count"`
}

// SharedRoom is a room that has had both sides.
type SharedRoom struct {
	RoomName
	First   string `json:"first" doc:"name of the side that it would have belonged to when the other came; empty: they came at once, and it would have been frozen"`
	Since   string `json:"since" doc:"when it came to have both"`
	Refused int    `json:"refused" doc:"messages in it"`
	Removed bool   `json:"removed,omitempty" doc:"it no longer exists"`
}

// RefusedMessage is a message that a wall would have refused.
type RefusedMessage struct {
	Room     event.RoomID `json:"room_id"`
	RoomName string       `json:"room_name"`
	ID       uint64       `json:"message_id"`
	PersonName
	At string `json:"at"`
}

// The sides of the wall may not have existed yet, so a replay has a wall between two groups of its own, and keeps the people in them.
const trialWall = event.WallID("00000000-0000-0000-0000-00000000ffff")

var trialGroups = [2]event.GroupID{"00000000-0000-0000-0000-00000000fffa", "00000000-0000-0000-0000-00000000fffb"}

// replay follows the log with a wall that it does not have.
type replay struct {
	Pool
	Replayed
	info    *event.WallInfo
	since   event.Time
	most    int
	careers careers

	rights  *logreplay.Partial // only picks the events: the trial's synthetic events need offsets of their own
	then    *chat.State
	pending []event.Draft  // the changes of the directory by one command, which are not folded yet
	last    event.Envelope // the last event that was read
	begun   bool

	addresses logreplay.Addresses

	members map[event.Principal]*member // by their address then
	turns   []turn                      // that are still to come, by offset
	moved   []*member                   // whose side may have changed by the pending events

	sides  map[event.RoomID]event.Side
	names  map[event.RoomID]string // the last one of each room
	shared map[event.RoomID]*SharedRoom
	order  []*SharedRoom
	out    map[event.Principal]*keptOut
}

// member is an account of somebody who was ever on a side.
type member struct {
	*career
	now, address event.Principal // address is empty while there is no account
	side         event.Side
}

// turn is where somebody's side may change.
type turn struct {
	at event.Offset
	*member
}

type keptOut struct {
	side  event.Side
	rooms map[event.RoomID]bool
}

// Replay tries a wall on the log, as if it had been made at a time. Lists have at most so many entries.
func (p Pool) Replay(ctx context.Context, info *event.WallInfo, since event.Time, most int) (*Replayed, error) {
	r := &replay{Pool: p, info: info, since: since, most: most, then: chat.NewStateToRead(), members: map[event.Principal]*member{},
		sides: map[event.RoomID]event.Side{}, names: map[event.RoomID]string{}, shared: map[event.RoomID]*SharedRoom{}, out: map[event.Principal]*keptOut{}}
	start, err := p.Log.At(since - 1)
	if err != nil {
		return nil, err
	}
	start = min(start, p.State.Offset())
	if r.careers, err = p.careers(ctx, [2]event.Principal{info.A, info.B}); err != nil {
		return nil, err
	}
	r.rights = logreplay.ForRights(nil)
	people := r.cast()
	visit := func(e *event.Envelope) error { return r.visit(e, people) }
	if err := r.rights.EachStructural(ctx, p.Index, p.Log, start, visit); err != nil {
		return nil, err
	}
	if err := r.begin(ctx, start); err != nil {
		return nil, err
	}
	if err := logreplay.ReadAhead(ctx, auditindex.Range(start+1, p.State.Offset()), p.Log, visit); err != nil {
		return nil, err
	}
	if err := r.flush(); err != nil {
		return nil, err
	}
	r.Since, r.Events = since.String(), uint64(p.State.Offset()-start)
	return r.result(), nil
}

// cast returns a member for each career, and notes their turns.
func (r *replay) cast() map[event.Principal]*member {
	people := make(map[event.Principal]*member, len(r.careers))
	for who, c := range r.careers {
		people[who] = &member{career: c, now: who}
		for _, s := range slices.Concat(c[0], c[1]) {
			r.turns = append(r.turns, turn{s.from, people[who]}, turn{s.to, people[who]})
		}
	}
	slices.SortFunc(r.turns, func(a, b turn) int { return cmp.Compare(a.at, b.at) })
	return people
}

// begin puts the wall up after an event.
func (r *replay) begin(ctx context.Context, start event.Offset) error {
	if err := r.flush(); err != nil {
		return err
	}
	var rooms []event.RoomID
	for room := range r.then.Rooms() {
		rooms = append(rooms, room.ID)
	}
	past, err := r.written(ctx, r.careers, rooms, start)
	if err != nil {
		return err
	}
	r.begun, r.last.Offset, r.last.At, r.moved = true, start, r.since, slices.Collect(maps.Values(r.members))
	var events []event.Draft
	for _, id := range trialGroups {
		events = append(events, event.Draft{Event: &event.GroupCreated{Group: id, Info: event.GroupInfo{Name: string(id)}}})
	}
	wall := &event.WallSet{Wall: trialWall, Info: event.WallInfo{A: event.GroupPrincipal(trialGroups[0]), B: event.GroupPrincipal(trialGroups[1])}}
	return r.fold(append(append(events, r.regroup()...), event.Draft{Event: wall}), past)
}

func (r *replay) visit(e *event.Envelope, people map[event.Principal]*member) error {
	ofDirectory := directory.Folds(e.Event)
	if !ofDirectory || !logreplay.SameCommand(e, &r.last) {
		if err := r.flush(); err != nil {
			return err
		}
	}
	r.addresses.Follow(e)
	switch v := e.Event.(type) {
	case *event.Posted, *event.MessageImported, *event.Joined, *event.Parted, *event.HistoryRead:
		if r.begun {
			r.used(e, people)
		}
		return nil
	case *event.UserCreated:
		who, _ := r.State.Author(v.User, r.addresses.OwnerTime(v.User, e.Offset, e.At))
		if people[who] != nil {
			m := people[who]
			m.address, m.side, r.members[v.User], r.moved = v.User, 0, m, append(r.moved, m)
		}
	case *event.UserRenamed:
		r.readdress(v.User, v.To)
	case *event.UserRemoved:
		r.readdress(v.User, "")
	case *event.RoomCreated:
		r.names[e.Room] = v.Info.Name
		delete(r.sides, e.Room) // an import can make a removed room again
	case *event.RoomChanged:
		r.names[e.Room] = v.Info.Name
	}
	if !r.rights.IsStructural(e) {
		return nil
	}
	if r.pending, r.last = append(r.pending, event.Draft{Meta: e.Meta, Event: e.Event}), *e; ofDirectory {
		return nil
	}
	return r.flush()
}

func (r *replay) readdress(from, to event.Principal) {
	if m := r.members[from]; m != nil {
		delete(r.members, from)
		if m.address = to; to != "" {
			r.members[to] = m
		}
	}
}

// flush folds the pending events.
func (r *replay) flush() error {
	if len(r.pending) == 0 {
		return nil
	}
	events := r.pending
	if r.pending = nil; r.begun {
		events = append(events, r.regroup()...)
	}
	return r.fold(events, nil)
}

// regroup returns the events that put people into the groups of the sides which they count for after the last event.
func (r *replay) regroup() (out []event.Draft) {
	for ; len(r.turns) > 0 && r.turns[0].at <= r.last.Offset; r.turns = r.turns[1:] {
		r.moved = append(r.moved, r.turns[0].member)
	}
	var added, removed [2][]event.Principal
	for _, m := range r.moved {
		if m.address == "" {
			continue
		}
		now := m.at(r.last.Offset)
		for i, side := range sideNumber {
			if now&^m.side&side != 0 {
				added[i] = append(added[i], m.address)
			} else if m.side&^now&side != 0 {
				removed[i] = append(removed[i], m.address)
			}
		}
		m.side = now
	}
	r.moved = r.moved[:0]
	for i, id := range trialGroups {
		if slices.Sort(added[i]); len(added[i])+len(removed[i]) > 0 {
			slices.Sort(removed[i])
			out = append(out, event.Draft{Event: &event.GroupChanged{Group: id, Info: event.GroupInfo{Name: string(id)}, Added: added[i], Removed: removed[i]}})
		}
	}
	return out
}

// fold applies the events of a decision, and gives rooms to the sides that come by them, or that have written there.
func (r *replay) fold(events []event.Draft, written []event.Claim) error {
	claims, err := r.then.Arrivals(events, r.last.At)
	if err != nil {
		return fmt.Errorf("replay event %d: %w", r.last.Offset, err)
	}
	came := map[event.RoomID]event.Side{}
	for _, c := range append(slices.DeleteFunc(claims, func(c event.Claim) bool { return c.Wall != trialWall }), written...) {
		for _, id := range c.Rooms {
			came[id] |= c.Side
		}
	}
	for _, id := range slices.Sorted(maps.Keys(came)) {
		r.arrive(id, came[id], r.last.At)
	}
	return nil
}

// arrive gives a room to the side that comes first, and notes when it has had both.
func (r *replay) arrive(room event.RoomID, side event.Side, at event.Time) {
	if _, exempt := slices.BinarySearch(r.info.Exempt, room); exempt {
		return
	}
	has := cmp.Or(r.sides[room], side)
	if r.sides[room] = has; has|side != event.SideBoth || r.shared[room] != nil {
		return
	}
	x := &SharedRoom{RoomName: RoomName{ID: room}, Since: at.String()}
	if has != event.SideBoth {
		x.First = sideName(r.State, r.info, has)
	}
	r.shared[room], r.order = x, append(r.order, x)
}

// used judges what somebody did in a room: people of a side have only its rooms, and nobody posts in a frozen one.
func (r *replay) used(e *event.Envelope, people map[event.Principal]*member) {
	m, isMessage := event.MessageOf(e)
	who, side := r.members[e.By], event.Side(0)
	if m.Importer != "" {
		author, _ := r.State.Author(m.By, m.At)
		if who = people[author]; who != nil && who.at(e.Offset) != event.SideBoth {
			r.arrive(e.Room, who.at(e.Offset), e.At)
		}
		if m.At < r.since {
			return
		}
	}
	if who != nil {
		side = who.at(e.Offset)
	}
	has := r.sides[e.Room]
	_, exempt := slices.BinarySearch(r.info.Exempt, e.Room)
	barred := !exempt && (side == event.SideBoth || side != 0 && has != 0 && has != side)
	if barred {
		if r.out[who.now] == nil {
			r.out[who.now] = &keptOut{rooms: map[event.RoomID]bool{}}
		}
		r.out[who.now].side, r.out[who.now].rooms[e.Room] = side, true
	}
	if !isMessage {
		return
	}
	if r.Messages++; !barred && has != event.SideBoth {
		return
	}
	if x := r.shared[e.Room]; x != nil {
		x.Refused++
	}
	if r.RefusedCount++; len(r.Refused) < r.most {
		author, _ := r.State.Author(m.By, m.At)
		r.Refused = append(r.Refused, RefusedMessage{Room: e.Room, ID: m.ID, PersonName: person(r.State, author), At: m.At.String()})
	}
}

// result completes the lists.
func (r *replay) result() *Replayed {
	out := r.Replayed
	out.Rooms, out.RoomCount, out.PutOut, out.PutOutCount, out.Refused = []SharedRoom{}, len(r.order), []PutOut{}, len(r.out), first(r.Refused, All)
	for _, x := range first(r.order, r.most) {
		_, exists := r.State.Room(x.ID)
		x.Name, x.Removed = r.names[x.ID], !exists
		out.Rooms = append(out.Rooms, *x)
	}
	for _, who := range first(names(r.State, r.out), r.most) {
		var rooms []RoomName
		for id := range r.out[who.User].rooms {
			rooms = append(rooms, RoomName{id, r.names[id]})
		}
		slices.SortFunc(rooms, byRoomName)
		out.PutOut = append(out.PutOut, PutOut{who, sideName(r.State, r.info, r.out[who.User].side), first(rooms, Few), len(rooms)})
	}
	for i := range out.Refused {
		out.Refused[i].RoomName = r.names[out.Refused[i].Room]
	}
	return &out
}
