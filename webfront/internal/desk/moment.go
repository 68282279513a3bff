package desk

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"parley/internal/auditindex"
	"parley/internal/dump"
	"parley/internal/objects"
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
	categories, roles, in := map[event.CategoryID]event.CategoryInfo{}, map[event.Principal]event.Role{}, sessions{}
	grant := func(e *event.Envelope, to event.RoomInfo, access []event.Access) {
		info = &to
		for _, a := range access {
			who, _ := d.State.Author(a.Principal, e.At)
			roles[who] = a.Role
		}
	}
	err = d.each(ctx, 1, last, func(e *event.Envelope) error {
		if e.Room != id && e.Room != "" {
			return nil
		}
		switch v := e.Event.(type) {
		case *event.RoomCreated:
			grant(e, v.Info, v.Access)
		case *event.RoomChanged:
			grant(e, v.Info, v.Access)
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
			in.follow(e, func(*event.Envelope) {})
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
	for _, joined := range in {
		present[d.actor(joined.By, joined.At)] = true
	}
	out.Present = append(out.Present, slices.SortedFunc(maps.Keys(present), byName)...)
	return out, nil
}

func byName(a, b Actor) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.By, b.By)) }

// left reports whether the account of a person was removed by a time.
func left(s *chat.State, who event.Principal, at event.Time) bool {
	had := s.People().Find(who)
	return len(had) > 0 && !slices.ContainsFunc(had, func(t event.Tenure) bool { return t.To == 0 || t.To > at })
}

// sessions has the joined of each open session of one room.
type sessions map[session]event.Envelope

type session struct {
	node     event.NodeID
	user     event.Principal
	endpoint event.Endpoint
}

// follow takes the next event, and passes the joined of each session that it ends to ended.
func (s sessions) follow(e *event.Envelope, ended func(joined *event.Envelope)) {
	end := func(k session) {
		if joined, ok := s[k]; ok {
			delete(s, k)
			ended(&joined)
		}
	}
	switch v := e.Event.(type) {
	case *event.Joined:
		s[session{e.Node, e.By, v.Endpoint}] = *e
	case *event.Parted:
		end(session{e.Node, e.By, v.Endpoint})
	case *event.NodeLost, *event.NodeStarted:
		for k := range s {
			if k.node == e.Node {
				end(k)
			}
		}
	}
}
