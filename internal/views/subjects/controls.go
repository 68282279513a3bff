package subjects

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
	"parley/projections/chat/roles"
)

// kind is a type of control.
type kind struct {
	noun    string
	check   string       // in `parley doctor`
	command string       // the word after `parley`
	right   roles.Action // to see it
}

var (
	legalHold     = kind{"legal hold", "holds", "hold", roles.HoldRead}
	contentPolicy = kind{"content policy", "policies", "content-policy", roles.SupervisionRead}
	supervision   = kind{"supervision", "supervisions", "supervision", roles.SupervisionRead}
	barrier       = kind{"information barrier", "walls", "wall", roles.WallRead}
)

// Control has what a hold, policy, supervision or barrier names. One that has ended names nothing.
type Control struct {
	kind
	name       string
	people     []event.Principal
	categories []event.CategoryID
	rooms      []event.RoomID
	hold       *holds.Hold // only of a legalHold
}

// OfHold returns the subjects of a legal hold. Its people are only its groups, because leavers stay held.
func OfHold(h *holds.Hold) Control {
	if h.Released {
		return Control{}
	}
	return Control{
		kind: legalHold, name: h.Name, hold: h,
		people: slices.Collect(h.Groups()), categories: h.Info.Categories, rooms: h.Info.Rooms,
	}
}

// OfPolicy returns the subjects of a content policy.
func OfPolicy(p *chat.ContentPolicy) Control {
	return Control{kind: contentPolicy, name: p.Name, people: p.Info.Users, categories: p.Info.Categories}
}

// OfSupervision returns the subjects of a supervision.
func OfSupervision(s *chat.Supervision) Control {
	if s.Removed {
		return Control{}
	}
	return Control{kind: supervision, name: s.Name, people: s.Info.Users}
}

// OfBarrier returns the sides of an information barrier. A removed room leaves its exemptions by itself.
func OfBarrier(w *chat.Wall) Control {
	return Control{kind: barrier, name: w.Info.Name, people: []event.Principal{w.Info.A, w.Info.B}}
}

func inForce(s *chat.State) (all []Control) {
	for hold := range s.Holds().All() {
		all = append(all, OfHold(&hold))
	}
	for policy := range s.ContentPolicies() {
		all = append(all, OfPolicy(&policy))
	}
	for one := range s.Supervisions() {
		all = append(all, OfSupervision(&one))
	}
	for wall := range s.Walls() {
		all = append(all, OfBarrier(&wall))
	}
	return slices.DeleteFunc(all, func(c Control) bool { return c.kind == kind{} })
}
