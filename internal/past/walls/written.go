package walls

import (
	"context"
	"slices"

	"parley/internal/views/auditindex"
	"parley/log/event"
)

// Written returns the rooms that each side of a new wall has had, for chat.SetWall.Past: those in which people have written while they
// counted for it, and those that it inherits from other walls.
func (p Pool) Written(ctx context.Context, info *event.WallInfo) ([]event.Claim, error) {
	all, err := p.careers(ctx, [2]event.Principal{info.A, info.B})
	if err != nil {
		return nil, err
	}
	var rooms []event.RoomID
	for r := range p.State.Rooms() {
		rooms = append(rooms, r.ID)
	}
	claims, err := p.written(ctx, all, rooms, p.State.Offset())
	return append(claims, p.State.Inherited(info)...), err
}

// written is Written for a wall that is made after an event.
func (p Pool) written(ctx context.Context, all careers, rooms []event.RoomID, last event.Offset) ([]event.Claim, error) {
	sides := map[event.RoomID]event.Side{}
	count := func(room event.RoomID, c *career, at event.Offset) {
		if c == nil {
			return
		}
		if then := c.at(at); then != event.SideBoth {
			sides[room] |= then
		}
	}
	plain, doubtful, err := p.addresses(ctx, all)
	if err != nil {
		return nil, err
	}
	var authors []event.Principal
	for address := range plain {
		authors = append(authors, address)
	}
	err = p.Index.Written(ctx, p.Log, last, rooms, authors, func(room event.RoomID, by event.Principal, at event.Offset) { count(room, plain[by], at) })
	if err == nil && len(doubtful) > 0 {
		err = p.each(ctx, func(e *event.Envelope) {
			if m, ok := event.MessageOf(e); ok && e.Offset <= last {
				who, _ := p.State.Author(m.By, m.At)
				count(e.Room, all[who], e.Offset)
			}
		}, auditindex.All{auditindex.People(doubtful...), auditindex.Kinds(event.KindPosted, event.KindMessageImported)})
	}
	var claims []event.Claim
	for _, side := range sideNumber {
		if in := slices.DeleteFunc(slices.Clone(rooms), func(id event.RoomID) bool { return sides[id]&side == 0 }); len(in) > 0 {
			claims = append(claims, event.Claim{Side: side, Rooms: in})
		}
	}
	return claims, err
}

// addresses returns under which addresses some people have written. It needs the message to tell the author if the address has had
// several owners, or if it is of an administrator, who may have imported the messages of others.
func (p Pool) addresses(ctx context.Context, all careers) (plain map[event.Principal]*career, doubtful []event.Principal, err error) {
	admins := map[event.Principal]bool{}
	err = p.each(ctx, func(e *event.Envelope) {
		if v, ok := e.Event.(*event.AdminChanged); ok {
			who, _ := p.State.Author(v.Admin, e.At)
			admins[who] = true
		}
	}, auditindex.All{auditindex.Kinds(event.KindAdminChanged)})
	plain = make(map[event.Principal]*career, len(all))
	for who, c := range all {
		for _, t := range p.State.People().Find(who) {
			if t.From != 0 || t.To != 0 && len(p.State.People().Owners(t.Address)) > 1 || admins[who] {
				doubtful = append(doubtful, t.Address)
			} else {
				plain[t.Address] = c
			}
		}
	}
	return plain, doubtful, err
}
