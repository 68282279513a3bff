package slack

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"parley/app/internal/importer/convert"
	"parley/internal/export/exportformat"
	"parley/internal/text/mrkdwn"
	"parley/log/event"
)

// addRooms adds the rooms, and the categories that they need.
func (c *conversion) addRooms(spaces []*workspace) {
	type kind struct {
		space  *workspace
		ending string
	}
	categories := map[kind]*exportformat.Category{}
	var inOrder []*exportformat.Category
	var rooms []exportformat.Room
	for _, id := range slices.Sorted(maps.Keys(c.rooms)) {
		r := c.rooms[id]
		r.shared = len(spaces) > 1 && r.space == spaces[0]
		v := c.roomRow(r)
		of := kind{r.space, c.categoryEnding(r, &v)}
		if categories[of] == nil {
			categories[of] = r.space.category(of.ending)
			categories[of].Guests = of.ending == withGuests && c.w.GuestsUntil() != ""
			inOrder = append(inOrder, categories[of])
		}
		if r.guests {
			categories[of].Allowed = append(categories[of].Allowed, v.Members...)
		}
		v.Category = categories[of].ID
		rooms = append(rooms, v)
	}
	for _, v := range inOrder {
		c.w.Category(*v)
	}
	for _, v := range rooms {
		c.w.Room(v)
	}
	c.w.Imported(exportformat.RowRoom, len(rooms))
}

// members returns those members of a conversation who get a role in its room, and counts the others.
func (c *conversion) members(r *room) (kept []*person) {
	seen := map[*person]bool{}
	for _, id := range r.Members {
		var why string
		switch p := c.people[id]; {
		case p == nil:
			why = "users.json lacks the member, who may be of another organisation"
		case bool(p.Bot):
			why = "the member is a bot, and bots do not join imported rooms (listed by conversation and Slack ID)"
		case bool(p.Deleted):
			why = "the member is deactivated"
		case r.space.deactivated(p):
			why = "the member is deactivated in this workspace"
		case bool(p.Invited && !r.Private): // as a guest, the member would make the room secret
			why = "the member never accepted the invitation"
		case seen[p]:
			why = "the member is listed twice, and has the role once"
		default:
			seen[p] = true
			kept = append(kept, p)
			continue
		}
		c.w.LeftOut(roleNoun, why, r.label()+" "+id)
	}
	c.w.Imported(roleNoun, len(kept))
	return kept
}

// roomRow returns the room of a conversation, and notes whether it has guests.
func (c *conversion) roomRow(r *room) exportformat.Room {
	v := exportformat.Room{ID: r.id, Name: r.label(), Privacy: event.PrivacySecret}
	for _, p := range c.members(r) {
		v.Members = append(v.Members, p.address)
		if !r.space.fullMembers[p] {
			r.guests = true
		} else if p.ID == r.Creator && !r.direct {
			v.Managers = append(v.Managers, p.address)
		}
	}
	if p := c.people[r.Creator]; p != nil {
		v.CreatedBy = p.address
	}
	if at := r.Created.stamp(); at != 0 {
		v.CreatedAt = convert.Time(at.time())
	}
	v.ReadOnly = bool(r.Archived)
	switch {
	case r.direct:
		v.Name = c.directName(r)
		for _, id := range slices.Compact(slices.Sorted(slices.Values(r.Members))) {
			if p := c.people[id]; p != nil && !bool(p.Bot) && !slices.Contains(v.Members, p.address) {
				v.FormerMembers = append(v.FormerMembers, exportformat.Party{User: p.address})
			}
		}
		return v
	case bool(r.Private):
	case r.guests || r.shared:
		c.w.Changed(exportformat.RowRoom,
			"it is public, but has guests or belongs to several workspaces; only its members see the room", r.label())
	default:
		v.Privacy = event.PrivacyOpen
	}
	text := func(markup string) string {
		return mrkdwn.Text(markup, c.names(r, &person{address: event.UserPrincipal("anybody@" + c.w.Domain())}, nil))
	}
	v.Description, v.Topic = text(r.Purpose.Value), new(text(r.Topic.Value))
	return v
}

// directName returns the name of the room of a direct conversation. The import counts the people in it, to find out
// whether all of them are members.
func (c *conversion) directName(r *room) string {
	names := slices.Clone(r.Members)
	for i, id := range names {
		if p := c.people[id]; p != nil {
			names[i] = cmp.Or(p.Handle, p.name())
		}
	}
	slices.Sort(names)
	return "Direct: " + strings.Join(slices.Compact(names), ", ")
}
