package objects

import (
	"cmp"
	"context"
	"slices"
	"time"

	"parley/internal/views/subjects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
	"parley/projections/history"
)

// Hold is a legal hold.
type Hold struct {
	Hold          string             `json:"hold" doc:"name"`
	Reason        string             `json:"reason"`
	Rooms         []event.RoomID     `json:"rooms" doc:"messages in these rooms or categories; both empty: all"`
	Categories    []event.CategoryID `json:"categories" doc:"categories that the room is in, or was in when the message was posted"`
	UserURI       []event.Principal  `json:"user_uri" doc:"custodians: addresses, and group:ID; empty: all"`
	StartDate     string             `json:"start_date" doc:"posted at or after; empty: open"`
	EndDate       string             `json:"end_date" doc:"posted at or before; empty: open"`
	FromOffset    event.Offset       `json:"from_offset" doc:"messages whose event has this offset or a higher one; 0: all"`
	SetBy         event.Principal    `json:"set_by"`
	SetAt         string             `json:"set_at"`
	Since         event.Offset       `json:"since" doc:"offset of the event that set it"`
	Released      bool               `json:"released"`
	ReleasedBy    event.Principal    `json:"released_by"`
	ReleasedAt    string             `json:"released_at"`
	ReleaseReason string             `json:"release_reason"`
	Revision      event.Offset       `json:"revision"`

	WithConversations bool `json:"with_conversations" doc:"also what others wrote in their direct conversations"`
	WithRooms         bool `json:"with_rooms" doc:"also what they received or read in any room"`
	Unresolved        bool `json:"unresolved,omitempty" doc:"with rooms: it keeps everybody's messages for now"`

	Groups  []HeldGroup       `json:"groups,omitempty" doc:"the groups in user_uri"`
	Members []event.Principal `json:"members,omitempty" doc:"members of these groups, in the period or since"`
	Notes   []string          `json:"notes,omitempty" doc:"for people: what is not held, although one may expect it"`
}

// HeldGroup is a group that a legal hold names.
type HeldGroup struct {
	Group  event.Principal `json:"group" doc:"as in user_uri"`
	Name   string          `json:"name" doc:"empty if the group was removed"`
	Exists bool            `json:"exists"`
}

// HoldChange is the body of PUT /holds/{hold}. Missing fields stay as they are; in a new hold they do not restrict it.
// A new hold takes no empty list.
type HoldChange struct {
	Reason     *string       `json:"reason,omitempty" doc:"for people, at most 4096 bytes"`
	Rooms      *[]string     `json:"rooms,omitempty" doc:"names, addresses or GUIDs; empty: all"`
	Categories *[]string     `json:"categories,omitempty" doc:"names or GUIDs; empty: all"`
	UserURI    *[]string     `json:"user_uri,omitempty" doc:"custodians: people, and group:NAME; empty: all"`
	StartDate  *string       `json:"start_date,omitempty" doc:"RFC 3339; empty: open"`
	EndDate    *string       `json:"end_date,omitempty" doc:"RFC 3339; empty: open"`
	FromOffset *event.Offset `json:"from_offset,omitempty"`
	Create     bool          `json:"create,omitempty" doc:"make a new hold: fail if it exists"`
	Revision   *event.Offset `json:"revision,omitempty" doc:"fail if the hold has changed since this revision"`

	WithConversations *bool `json:"with_conversations,omitempty" doc:"also what others wrote to them directly"`
	WithRooms         *bool `json:"with_rooms,omitempty" default:"true" doc:"also all that they received or read"`

	Remark string `json:"remark,omitempty" doc:"why the hold changes; the audit log records it, and the reason stays"`
}

// ShowHold converts a hold for the API.
func ShowHold(h holds.Hold) Hold {
	at := func(t event.Time) string {
		if t == 0 {
			return ""
		}
		return t.String()
	}
	return Hold{Hold: h.Name, Reason: h.Info.Reason, Rooms: filled(h.Info.Rooms), Categories: filled(h.Info.Categories), UserURI: filled(h.Info.Authors),
		StartDate: at(h.Info.From), EndDate: at(h.Info.To), FromOffset: h.Info.FromOffset, SetBy: h.By, SetAt: at(h.At), Since: h.Since,
		Released: h.Released, ReleasedBy: h.ReleasedBy, ReleasedAt: at(h.ReleasedAt), ReleaseReason: h.Why,
		Revision: h.Revision, WithConversations: h.Info.WithConversations, WithRooms: h.Info.WithRooms}
}

// ShowHoldIn is ShowHold with the addresses that the custodians have in a state, and with the hold's groups.
func ShowHoldIn(s *chat.State, h holds.Hold) Hold {
	out := ShowHold(h)
	out.UserURI = filled(h.Authors(s.People()))
	for principal := range h.Groups() {
		held := HeldGroup{Group: principal}
		id, _ := principal.Group()
		if group := s.Directory().Group(id); group != nil {
			held.Name, held.Exists = group.Info.Name, true
		}
		out.Groups = append(out.Groups, held)
	}
	for _, id := range h.MemberIDs() {
		out.Members = append(out.Members, s.People().Name(id))
	}
	slices.Sort(out.Members)
	if !h.Released {
		out.Unresolved = h.Info.WithRooms && !s.Holds().IsResolved(h.Name)
		out.Notes = subjects.OfHold(&h).Notes(s)
	}
	return out
}

// filled returns an empty list for nil.
func filled[T any](list []T) []T { return append([]T{}, list...) }

// HoldCommand applies a change to the definition of a hold, and returns the command.
func HoldCommand(s *chat.State, name string, c *HoldChange) (*chat.SetHold, error) {
	cmd := &chat.SetHold{Hold: name, Create: c.Create}
	if h, ok := s.Holds().Hold(name); ok && !h.Released {
		cmd.Info, cmd.Revision = h.Info, h.Revision
	} else if err := c.checkNoEmptyList(); err != nil {
		return nil, err
	}
	if c.Revision != nil {
		cmd.Revision = *c.Revision
	}
	i := &cmd.Info
	Set(&i.Reason, c.Reason)
	Set(&i.FromOffset, c.FromOffset)
	before := *i
	if err := SetPlaces(s, &i.Rooms, c.Rooms, &i.Categories, c.Categories); err != nil {
		return nil, err
	}
	if list := emptiedList(&before, i); list != "" && c.Revision == nil && !c.Create {
		return nil, chat.Refuse(chat.CodeInvalid, "an empty list would release the %s of the legal hold %q, so "+
			"nothing was changed; name them, or confirm with its revision (--revision %d)", list, name, cmd.Revision)
	}
	if c.UserURI != nil {
		var err error
		i.Authors, err = AuthorsAndGroups(s, *c.UserURI) // also removed accounts, because their messages exist
		if err != nil {
			return nil, InField("user_uri", err)
		}
		i.AsOf = 0
		if len(i.Authors) > 0 {
			i.AsOf = s.At()
		}
	}
	reach, err := c.reachAfter(&before, len(i.Authors) > 0)
	if err != nil {
		return nil, err
	}
	i.WithConversations, i.WithRooms = reach.WithConversations, reach.WithRooms
	if !i.KeepsConversations() {
		i.Conversations = nil
	}
	for _, t := range []struct {
		name string
		to   *event.Time
		from *string
	}{{"start_date", &i.From, c.StartDate}, {"end_date", &i.To, c.EndDate}} {
		if t.from == nil {
			continue
		}
		at, err := ParseTime(t.name, *t.from)
		if err != nil {
			return nil, err
		}
		*t.to = at
	}
	return cmd, nil
}

// checkNoEmptyList refuses an empty list in a new hold. It would mean all, but may be a variable that is not set.
func (c *HoldChange) checkNoEmptyList() error {
	for _, list := range []struct {
		field string
		items *[]string
	}{{"user_uri", c.UserURI}, {"rooms", c.Rooms}, {"categories", c.Categories}} {
		if list.items != nil && len(*list.items) == 0 {
			return chat.Refuse(chat.CodeInvalid, "the list %s is empty, so no legal hold was set; fill it, or leave "+
				"it out if it is not to limit the hold", list.field).InField(list.field)
		}
	}
	return nil
}

// reachAfter returns the reach of a hold after a change. A hold that had people and keeps some also keeps the options
// that the change lacks. A hold on everybody covers all that anybody received, so its first people get the default.
func (c *HoldChange) reachAfter(before *event.HoldInfo, namesPeople bool) (Reach, error) {
	if !namesPeople || len(before.Authors) == 0 {
		return ReachOf(namesPeople, c.WithConversations, c.WithRooms)
	}
	next := Reach{WithConversations: before.WithConversations, WithRooms: before.WithRooms}
	if c.WithRooms == nil && c.WithConversations != nil && !*c.WithConversations {
		if before.WithConversations && !before.WithRooms {
			return Reach{}, chat.Refuse(chat.CodeInvalid, "with_conversations=false alone does not say what the hold "+
				"is to cover. For all that the people received, add --with-rooms; for only what they wrote, add "+
				"--with-rooms=false (with_rooms in the API)")
		}
		return next, nil
	}
	Set(&next.WithConversations, c.WithConversations)
	Set(&next.WithRooms, c.WithRooms)
	return next, nil
}

// emptiedList names the list of a hold that a change empties while the other one limits the hold. Only then does an
// empty list keep less: without rooms and categories, a hold covers all rooms.
func emptiedList(before, after *event.HoldInfo) string {
	switch {
	case len(before.Rooms) > 0 && len(after.Rooms) == 0 && len(after.Categories) > 0:
		return "rooms"
	case len(before.Categories) > 0 && len(after.Categories) == 0 && len(after.Rooms) > 0:
		return "categories"
	}
	return ""
}

// Look reads the messages that a command would remove, if legal holds or a shortest retention may keep some. Either the command then
// says what was checked, or the error lists the messages that are kept.
func (e *Env) Look(ctx context.Context, s *chat.State, c chat.Command, now event.Time) error {
	var what string
	var id event.RoomID
	var look *chat.Look
	var removal *chat.RemoveRoom
	until := max(now, s.LogTime()) // as the rules do
	switch c := c.(type) {
	case *chat.ClearRoom:
		what, id, look, until = "clear room", c.Room, &c.Look, min(c.Until, until)
	case *chat.RemoveRoom:
		what, id, look, removal = "remove room", c.ID, &c.Look, c
	default:
		return nil
	}
	keeps, periods := s.Keeps(id), s.Shortest(id)
	room, ok := s.Room(id)
	if !ok || len(keeps)+len(periods) == 0 {
		return nil
	}
	var held chat.Held
	var early chat.Early
	for m, err := range e.Messages(ctx, room) {
		if err != nil {
			return err
		}
		if ref := (event.MessageRef{MessageID: m.ID, Offset: m.Offset}); m.At <= until {
			held.Look(keeps, 0, ref, m.By, m.At)
			early.Look(periods, ref, m.At, now)
			look.Until = max(look.Until, periods.Until(m.Offset, m.At))
		}
	}
	var unloggedKeeps []event.Keep // a room is cleared around those that a hold keeps
	if removal != nil && e.Traces != nil && len(keeps) > 0 && s.Holds().Trail(id).First.MessageID != 0 {
		unloggedKeeps, removal.ReadUnlogged = keeps, true
	}
	if e.Traces != nil && len(periods)+len(unloggedKeeps) > 0 {
		for m, err := range pages(room, func(first, last uint64) ([]history.Message, error) { return e.Traces.Unlogged(ctx, s, id, first, last) }) {
			if err != nil {
				return err
			}
			if ref := (event.MessageRef{MessageID: m.ID, Offset: m.Offset}); m.At <= until {
				held.Look(unloggedKeeps, 0, ref, m.By, m.At)
				early.Look(periods, ref, m.At, now)
			}
		}
	}
	if err := cmp.Or(early.Refusal(what, id), held.Refusal(what, id, s.HoldNotice())); err != nil {
		return err
	}
	look.To, look.Periods = room.LastMessage, s.Offset()
	for _, name := range holds.Names(keeps) {
		h, _ := s.Holds().Hold(name)
		look.Holds = append(look.Holds, chat.Seen{Hold: name, Revision: h.Revision})
	}
	return nil
}

// ParseTime reads a time in a request; "" is 0.
func ParseTime(name, text string) (event.Time, error) {
	if text == "" {
		return 0, nil
	}
	t, err := time.Parse(time.RFC3339Nano, text)
	if err == nil && (t.Year() < 1970 || t.Year() > 2261) {
		return 0, chat.Refuse(chat.CodeInvalid, "%s=%q is not a time from 1970 to 2261", name, text).InField(name)
	}
	if err != nil {
		return 0, chat.Refuse(chat.CodeInvalid, "%s=%q is not a time such as 2024-02-29T23:59:59Z", name, text).
			InField(name)
	}
	return event.Time(t.UnixNano()), nil
}

// PurgeCategory is the body of POST /categories/{category}/purge.
type PurgeCategory struct {
	RetentionDays *uint64 `json:"retention_days,omitempty" doc:"with what_if: days of retention to try"`
}

// Purged is the answer to POST /categories/{category}/purge.
type Purged struct {
	WhatIf        bool         `json:"what_if" doc:"nothing was purged; the other fields say what would be"`
	Category      string       `json:"category"`
	RetentionDays uint64       `json:"retention_days"`
	Until         string       `json:"until" doc:"messages up to this time have expired"`
	Rooms         int          `json:"rooms" doc:"rooms with expired messages"`
	Messages      int          `json:"messages" doc:"purged messages; those that a review needs go later"`
	Held          int          `json:"held" doc:"expired messages kept by a legal hold, or by an earlier shortest retention"`
	Waiting       int          `json:"waiting" doc:"expired messages that wait for a feed"`
	Offset        event.Offset `json:"offset" doc:"offset of the last event; 0: none"`
}

// PlanPurge returns what can be purged in a category now, and the commands for it, none with what_if. receipts is the
// offset up to which all feeds have receipts.
func (e *Env) PlanPurge(ctx context.Context, s *chat.State, category string, c *PurgeCategory, now event.Time, receipts event.Offset, whatIf bool) (out Purged, cmds []*chat.PurgeMessages, err error) {
	g, err := FindCategory(s, category)
	if err != nil {
		return out, nil, err
	}
	out = Purged{WhatIf: whatIf, Category: g.Info.Name, RetentionDays: g.Info.RetentionDays}
	if c.RetentionDays != nil {
		g.Info.RetentionDays = *c.RetentionDays
		if err := chat.CheckRetention("purge", &g.Info); err != nil {
			return out, nil, err
		}
		if !whatIf {
			return out, nil, chat.Refuse(chat.CodeInvalid, "cannot purge category %q with another retention than its own: that can only be tried (--what-if); change the retention of the category first", g.Info.Name)
		}
		out.RetentionDays = *c.RetentionDays
	}
	if out.RetentionDays == 0 || out.RetentionDays > holds.MaxDays {
		return out, nil, chat.Refuse(chat.CodeConflict, "cannot purge category %q: it keeps messages for ever; set a retention of 1 to %d days first", g.Info.Name, holds.MaxDays)
	}
	until := holds.ExpiredUpTo(now, out.RetentionDays)
	out.Until = until.String()
	for room := range s.Rooms() {
		if room.Info.Category != g.ID {
			continue
		}
		p, err := e.PlanRetention(ctx, s, room, out.RetentionDays, now, receipts)
		if err != nil {
			return out, nil, err
		}
		if len(p.Commands) > 0 {
			out.Rooms++
		}
		out.Messages, out.Held, out.Waiting = out.Messages+p.Due, out.Held+p.Held, out.Waiting+p.Waiting
		if whatIf || len(p.Commands) == 0 {
			continue
		}
		purges, err := e.sparingReviews(ctx, s, room, &p, now, receipts)
		if err != nil {
			return out, nil, err
		}
		cmds = append(cmds, purges...)
		out.Offset = s.Offset() // 0 would reveal that a review keeps the first message
	}
	return out, cmds, nil
}
