package desk

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"parley/internal/past/logreplay"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// What a row of an insider list can say besides the ways of a Reader.
const (
	CouldRead Way = "could_read"
	Entered   Way = "joined"
)

// Insider is a row of the insider list of a room: a period in which somebody could read it for one reason, or one way in which they did.
type Insider struct {
	Actor
	What       Way             `json:"what" doc:"could_read; or what the person did: joined, live (was in the room when something was posted), history, search, download, administrator"`
	From       string          `json:"from" doc:"start of the period, or the first time"`
	To         string          `json:"to" doc:"its end, or the last time; empty: the person still can"`
	Why        string          `json:"why" doc:"in words; of an administrator, the purpose"`
	Through    string          `json:"through,omitempty" doc:"of could_read: member, group (also a unit, a domain or everyone), open or crossing"`
	ApprovedBy event.Principal `json:"approved_by,omitempty" doc:"of a crossing"`
	Times      int             `json:"times,omitempty"`
	Perhaps    bool            `json:"perhaps,omitempty" doc:"as of a reader"`
	Via        string          `json:"via,omitempty" doc:"as of a reader"`
}

// FindEver finds a room that may have been removed, by its id or a name that it has had.
func (d *Desk) FindEver(ctx context.Context, identity string) (chat.Room, error) {
	names, err := d.Index.Names(ctx, d.Log, d.State.Offset(), identity)
	if err != nil {
		return chat.Room{}, err
	}
	ids, err := names.Rooms(identity)
	switch {
	case err != nil:
		return chat.Room{}, chat.Refuse(chat.CodeNotFound, "%v", err)
	case len(ids) > 1:
		return chat.Room{}, chat.Refuse(chat.CodeInvalid, "several rooms were called %q; give one of their ids: %q", identity, ids)
	}
	if r, ok := d.State.Room(ids[0]); ok {
		return r, nil
	}
	return chat.Room{ID: ids[0], LastImported: math.MaxUint64}, nil // it may have had any
}

// Namesakes returns the other rooms that have had the name by which a room was found.
func (d *Desk) Namesakes(ctx context.Context, identity string, room event.RoomID) ([]event.RoomID, error) {
	names, err := d.Index.Names(ctx, d.Log, d.State.Offset(), identity)
	if err != nil {
		return nil, err
	}
	ids, _ := names.Rooms(identity) // none for a spelling that only the state knows
	return slices.DeleteFunc(ids, func(id event.RoomID) bool { return id == room }), nil
}

// Insiders returns who could read a room during a period, and who did, by person and time.
func (d *Desk) Insiders(ctx context.Context, room chat.Room, during event.Period) ([]Insider, error) {
	out, err := d.admitted(ctx, room.ID, during)
	if err != nil {
		return nil, err
	}
	readers, err := d.Readers(ctx, room, Subject{During: during, joins: true})
	for _, r := range readers {
		out = append(out, Insider{Actor: r.Actor, What: r.Way, From: r.First, To: r.Last, Why: r.Purpose,
			Times: r.Times, Perhaps: r.Perhaps, Via: r.Via})
	}
	slices.SortStableFunc(out, func(a, b Insider) int { return byName(a.Actor, b.Actor) })
	return out, err
}

// admission follows who can read a room.
type admission struct {
	*Desk
	room   event.RoomID
	during event.Period
	then   *chat.State
	rows   []Insider

	addresses logreplay.Addresses

	gate     event.RoomInfo              // what its settings were when the people were last looked at
	in       map[event.Principal]*access // by their address then
	changed  map[event.Principal]bool    // principals whose people have to be looked at again
	everyone bool                        // all have to
}

// access is a period that has not ended.
type access struct {
	ground
	who  Actor
	from event.Time
}

// ground is why somebody can read.
type ground struct {
	through, why string
	approver     event.Principal
	until        event.Time // of a crossing
}

// admitted returns the periods in which people could read a room, by their start. The rules say who can, after each command.
func (d *Desk) admitted(ctx context.Context, room event.RoomID, during event.Period) ([]Insider, error) {
	a := &admission{Desk: d, room: room, during: during, then: chat.NewStateToRead(), rows: []Insider{}, in: map[event.Principal]*access{}, changed: map[event.Principal]bool{}}
	var last event.Envelope
	replay := logreplay.ForRights(map[event.RoomID]bool{room: true})
	err := replay.EachStructural(ctx, d.Index, d.Log, d.State.Offset(), func(e *event.Envelope) error {
		if !logreplay.SameCommand(e, &last) {
			a.look(&last)
		}
		a.addresses.Follow(e)
		a.note(e)
		last = *e
		return replay.Apply(ctx, a.then, e)
	})
	a.look(&last)
	for p := range a.in {
		a.end(p, 0)
	}
	slices.SortFunc(a.rows, func(x, y Insider) int { return cmp.Compare(x.From, y.From) })
	return a.rows, err
}

// note says whom an event can concern, before it is folded.
func (a *admission) note(e *event.Envelope) {
	if a.gate.Category == "" && e.Room != a.room { // the room does not exist
		return
	}
	change := logreplay.AccessChange(a.then, e, a.room)
	a.everyone = a.everyone || change.Everyone
	for _, p := range change.People {
		a.changed[p] = true
	}
	switch v := e.Event.(type) {
	case *event.GroupChanged: // the reason for a period contains the names of groups
		if old := a.then.Directory().Group(v.Group); old != nil && old.Info.Name != v.Info.Name {
			a.changed[event.GroupPrincipal(v.Group)] = true
		}
	case *event.UserRemoved:
		a.end(v.User, e.At)
	case *event.UserRenamed:
		if a.in[v.User] != nil {
			a.in[v.To] = a.in[v.User]
			delete(a.in, v.User)
		}
	}
}

// look begins and ends the periods of the people who were noted. last is the last event of a command.
func (a *admission) look(last *event.Envelope) {
	if len(a.changed) == 0 && !a.everyone {
		return
	}
	at := last.At
	room, _ := a.then.Room(a.room)
	a.gate = room.Info
	if a.everyone {
		for p := range a.in {
			a.changed[p] = true
		}
		for x := range a.then.Access(a.room) {
			a.changed[x.Principal] = true
		}
		if c, _ := a.then.Category(room.Info.Category); room.Info.Privacy == event.PrivacyOpen {
			for _, p := range c.Info.Allowed {
				a.changed[p] = true
			}
		}
	}
	var groups []event.Principal // that are members; nil until somebody needs them
	seen := map[event.Principal]bool{}
	for p := range a.changed {
		for u := range a.then.Directory().UsersIn(p) {
			if seen[u.URI] {
				continue
			}
			if seen[u.URI] = true; !a.then.Rights(a.room, u.URI).Join {
				a.end(u.URI, at)
			} else if g := a.groundOf(u.URI, &groups); a.in[u.URI] == nil || a.in[u.URI].ground != g {
				a.end(u.URI, at)
				who := a.actor(u.URI, a.addresses.OwnerTime(u.URI, last.Offset+1, at))
				a.in[u.URI] = &access{g, who, at}
			}
		}
	}
	a.changed, a.everyone = map[event.Principal]bool{}, false
}

// groundOf returns the most personal reason for which somebody can read.
func (a *admission) groundOf(p event.Principal, groups *[]event.Principal) ground {
	if x, ok := a.then.Crossing(a.room, p); ok && x.ApprovedBy != "" {
		approver := a.actor(x.ApprovedBy, x.ApprovedAt)
		return ground{"crossing", fmt.Sprintf("wall crossing until %s, applied for by %s and approved by %s: %s",
			time.Unix(0, int64(x.Until)).UTC().Format(time.DateTime+" UTC"), a.actor(x.AskedBy, x.AskedAt).Name, approver.Name,
			cmp.Or(x.Reason, "(the reason was erased)")), approver.By, x.Until}
	}
	if a.then.Role(a.room, p)&event.RoleMember != 0 {
		return ground{through: "member", why: "member by name"}
	}
	if *groups == nil {
		*groups = []event.Principal{}
		for x := range a.then.Access(a.room) {
			if x.Role&event.RoleMember != 0 && directory.IsCollective(x.Principal) {
				*groups = append(*groups, x.Principal)
			}
		}
	}
	if slices.ContainsFunc(*groups, func(g event.Principal) bool { return a.then.Directory().Contains(g, p) }) {
		return ground{through: "group", why: "member" + Through(ChainTo(a.then, p, *groups))}
	}
	c, _ := a.then.Category(a.gate.Category)
	return ground{through: "open", why: "open room of the category " + c.Info.Name}
}

// end closes the period of somebody, if there is one, and keeps it if it touches the period that was asked for. at is 0 if it goes on.
func (a *admission) end(p event.Principal, at event.Time) {
	x := a.in[p]
	delete(a.in, p)
	if x != nil && x.until != 0 { // the event of its end can be late, but the pool lets nothing be read before it
		at = min(at, x.until)
	}
	if x == nil || at != 0 && at < a.during.Since || a.during.Until != 0 && x.from > a.during.Until {
		return
	}
	row := Insider{Actor: x.who, What: CouldRead, From: x.from.String(), Why: x.why, Through: x.through, ApprovedBy: x.approver}
	if at != 0 {
		row.To = at.String()
	}
	a.rows = append(a.rows, row)
}
