package desk

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"parley/internal/admin/dump"
	"parley/internal/admin/objects"
	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// RoomMoment is a room as it was at a time.
type RoomMoment struct {
	Existed     bool           `json:"existed" doc:"false: this pool did not have the room then, and the other fields are empty"`
	Name        string         `json:"name"`
	Topic       string         `json:"topic"`
	Description string         `json:"description"`
	Category    string         `json:"category" doc:"its name then"`
	Type        event.RoomType `json:"type"`
	Privacy     event.Privacy  `json:"privacy"`
	Disabled    bool           `json:"disabled"`
	History     bool           `json:"chat_history"`
	Retention   uint64         `json:"retention_days" doc:"0: for ever"`
	Lists       []Listed       `json:"lists" doc:"its members, managers and presenters, as they were named: groups are not resolved"`
	Present     []Actor        `json:"present" doc:"who was in the room"`
}

// Listed is an entry in the lists of a room.
type Listed struct {
	Principal event.Principal `json:"principal"`
	Kind      string          `json:"kind" doc:"user, group, unit, domain or everyone"`
	Name      string          `json:"name"`
	Roles     []string        `json:"roles"`
}

// Moment returns a room as it was at a time, 0 for now. It reads only the events of that room, and of categories.
func (d *Desk) Moment(ctx context.Context, id event.RoomID, at event.Time) (RoomMoment, error) {
	out := RoomMoment{Lists: []Listed{}, Present: []Actor{}}
	_, last, err := d.period(event.Period{Until: at})
	if err != nil {
		return out, err
	}
	var info *event.RoomInfo
	var in logreplay.Sessions
	categories, roles := map[event.CategoryID]event.CategoryInfo{}, map[event.Principal]event.Role{}
	grant := func(e *event.Envelope, to event.RoomInfo, access []event.Access) error {
		info = &to
		addresses, err := d.addressesBefore(ctx, e, access)
		if err != nil {
			return err
		}
		for _, a := range access {
			who, _ := d.State.Author(a.Principal, addresses.OwnerTime(a.Principal, e.Offset, e.At))
			roles[who] = a.Role
		}
		return nil
	}
	err = d.each(ctx, 1, last, func(e *event.Envelope) error {
		if e.Room != id && e.Room != "" {
			return nil
		}
		switch v := e.Event.(type) {
		case *event.RoomCreated:
			return grant(e, v.Info, v.Access)
		case *event.RoomChanged:
			return grant(e, v.Info, v.Access)
		case *event.RoomRemoved:
			info = nil
			clear(roles)
		case *event.CategoryCreated:
			categories[v.Category] = v.Info
		case *event.CategoryChanged:
			categories[v.Category] = v.Info
		case *event.GroupRemoved:
			delete(roles, event.GroupPrincipal(v.Group))
		}
		return nil
	}, auditindex.All{auditindex.Rooms(id), auditindex.Kinds(event.KindRoomCreated, event.KindRoomChanged, event.KindRoomRemoved)},
		auditindex.All{auditindex.Kinds(event.KindCategoryCreated, event.KindCategoryChanged, event.KindGroupRemoved)})
	if err == nil {
		err = d.Index.Visits(ctx, d.Log, id, last, func(e *event.Envelope) error {
			in.Follow(e, nil)
			return nil
		})
	}
	if err != nil || info == nil {
		return out, err
	}
	g := categories[info.Category]
	out = RoomMoment{true, info.Name, info.Topic, info.Description, g.Name, info.Type, info.Privacy, info.Disabled, g.ChatHistory, g.RetentionDays, out.Lists, out.Present}
	for who, role := range roles {
		if role != 0 && !left(d.State, who, cmp.Or(at, d.State.At())) {
			is := objects.WhoIs(d.State, who)
			out.Lists = append(out.Lists, Listed{who, is.Kind, cmp.Or(is.Name, d.actor(who, at).Name), dump.Roles(role)})
		}
	}
	slices.SortFunc(out.Lists, func(a, b Listed) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Principal, b.Principal))
	})
	present := map[Actor]bool{}
	for _, session := range in.Open() {
		present[d.actor(session.User, session.At)] = true
	}
	out.Present = append(out.Present, slices.SortedFunc(maps.Keys(present), byName)...)
	return out, nil
}

// addressesBefore returns what tells whom the addresses in a change of roles mean. It reads the log only in the rare
// case that one of them changed its owner at the very time of the change.
func (d *Desk) addressesBefore(
	ctx context.Context, e *event.Envelope, access []event.Access,
) (addresses logreplay.Addresses, err error) {
	changesOwner := func(a event.Access) bool {
		then, _ := d.State.Author(a.Principal, e.At)
		after, _ := d.State.Author(a.Principal, e.At+1)
		return then != after
	}
	if !slices.ContainsFunc(access, changesOwner) {
		return addresses, nil
	}
	first, _, err := d.period(event.Period{Since: e.At})
	if err != nil {
		return addresses, err
	}
	err = d.each(ctx, first, e.Offset, func(earlier *event.Envelope) error {
		addresses.Follow(earlier)
		return nil
	}, auditindex.All{auditindex.Kinds(logreplay.AddressKinds...)})
	return addresses, err
}

func byName(a, b Actor) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.By, b.By)) }

// left reports whether the account of a person was removed by a time.
func left(s *chat.State, who event.Principal, at event.Time) bool {
	had := s.People().Find(who)
	return len(had) > 0 && !slices.ContainsFunc(had, func(t event.Tenure) bool { return t.To == 0 || t.To > at })
}
