package walls

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/rooms"
	"parley/projections/chat/internal/state"
)

// Limits of crossings.
const (
	MaxCrossings    = 5000 // of a pool, with those that wait
	MaxCrossingDays = 366
)

// AskCrossing applies for a crossing.
type AskCrossing struct {
	Room   event.RoomID    `wire:"1"`
	User   event.Principal `wire:"2"`
	Until  event.Time      `wire:"3"`
	Reason string          `wire:"4"`
}

// ApproveCrossing approves the application with this Revision, or with 0 the one that waits.
type ApproveCrossing struct {
	Room     event.RoomID    `wire:"1"`
	User     event.Principal `wire:"2"`
	Revision event.Offset    `wire:"3"`
}

// EndCrossing ends a crossing before its time, or withdraws or declines the application.
type EndCrossing struct {
	Room event.RoomID    `wire:"1"`
	User event.Principal `wire:"2"`
}

// EndCrossings ends the crossings whose time is over, in a pool in which nothing else happens: every decision does that first.
type EndCrossings struct{}

func (*EndCrossings) Code(*wire.Coder) {}

func (d Decider) EndCrossings(*EndCrossings) (rules.Decision, error) { return rules.Decision{}, nil }

// AskCrossing decides the request for a wall crossing.
//
// Rule W5: A wall crossing needs one person, one room, a reason, an end time, and the approval of a second compliance
// officer or administrator. It gives no access after its end time.
func (d Decider) AskCrossing(c *AskCrossing) (rules.Decision, error) {
	r, u, reason := d.State.RoomTable.Get(c.Room), d.State.Dir.User(c.User), strings.TrimSpace(c.Reason)
	if r == nil {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeNotFound, "cannot apply for the crossing: there is no room %s", c.Room)
	}
	refuse := func(code refusal.Code, format string, args ...any) (rules.Decision, error) {
		return rules.Decision{}, refusal.InRoom(r.ID, code, "cannot let %s into room %q: %s", c.User.Address(), r.Info.Name, fmt.Sprintf(format, args...)).Breaks(state.RuleCrossing, c.User)
	}
	if err := rules.CheckLine("the reason", reason, rules.MaxDescriptionBytes); err != nil {
		return rules.Decision{}, err
	}
	switch has := d.State.FindCrossing(c.Room, c.User); {
	case u == nil || !d.State.IsEnabled(u):
		return refuse(refusal.CodeNotFound, "there is no such user who can chat")
	case reason == "":
		return refuse(refusal.CodeInvalid, "a crossing needs a reason")
	case c.Until <= d.Env.At || c.Until > d.Env.At+event.Time(MaxCrossingDays*24*time.Hour):
		return refuse(refusal.CodeInvalid, "a crossing needs an end within the next %d days", MaxCrossingDays)
	case has != nil:
		return refuse(refusal.CodeConflict, "%s has applied for that already, until %s; end that crossing first", has.AskedBy.Address(), refusal.ToSecond(has.Until))
	case state.StandingOf(r).Frozen().Any():
		return refuse(refusal.CodeConflict, "the room is frozen; choose a side for it first")
	case !d.State.WallsBarring(r, u).Any():
		return refuse(refusal.CodeConflict, "no information barrier keeps them out; make them a member")
	case rules.Count(d.State.Crossings()) >= MaxCrossings:
		return refuse(refusal.CodeTooLarge, "the pool has %d crossings, which is the maximum", MaxCrossings)
	}
	if _, err := d.letIn(r, u); err != nil { // so that the approver does not meet it
		return rules.Decision{}, err
	}
	asked := &event.CrossingAsked{User: u.URI, Until: c.Until, Reason: reason}
	for _, w := range d.State.WallsIn(d.State.WallsBarring(r, u)) {
		asked.Walls = append(asked.Walls, w.ID)
	}
	return d.One(r.ID, asked, rules.Result{Room: r.ID})
}

// letIn makes somebody a member who could not enter a room even without walls.
func (d Decider) letIn(r *state.Room, u *state.User) (rules.Decision, error) {
	if d.State.RightsBy(d.State.Dir, r, u).Join {
		return rules.Decision{}, nil
	}
	return rooms.Decider(d).ChangeRoom(&rooms.ChangeRoom{ID: r.ID, Info: r.Info,
		Access: []event.Access{{Principal: u.URI, Role: d.State.Role(r.ID, u.URI) | event.RoleMember}}})
}

func (d Decider) noCrossing(room event.RoomID, user event.Principal) *refusal.Refusal {
	name := string(room)
	if r := d.State.RoomTable.Get(room); r != nil {
		name = r.Info.Name
	}
	return refusal.InRoom(room, refusal.CodeNotFound, "there is no crossing of %s into room %q; it may have ended", user.Address(), name).Breaks(state.RuleCrossing, user)
}

func (d Decider) ApproveCrossing(c *ApproveCrossing) (rules.Decision, error) {
	x := d.State.FindCrossing(c.Room, c.User)
	if x == nil {
		return rules.Decision{}, d.noCrossing(c.Room, c.User)
	}
	r := d.State.RoomTable.Get(x.Room)
	refuse := func(code refusal.Code, why string) (rules.Decision, error) {
		return rules.Decision{}, refusal.InRoom(r.ID, code, "%s cannot approve the crossing of %s into room %q: %s", d.By.Address(), x.User.Address(), r.Info.Name, why).Breaks(state.RuleCrossing, d.By)
	}
	switch {
	case x.ApprovedBy != "":
		return refuse(refusal.CodeConflict, x.ApprovedBy.Address()+" has approved it already")
	case c.Revision != 0 && c.Revision != x.Revision:
		return refuse(refusal.CodeConflict, "the application that you have read was withdrawn, and this is another one")
	case !d.State.AnotherPerson(x.AskedBy, x.AskedAt, d.By, d.Env.At):
		return refuse(refusal.CodeForbidden, x.AskedBy.Address()+" has applied for it, so another administrator must")
	case !d.State.AnotherPerson(x.User, d.Env.At, d.By, d.Env.At):
		return refuse(refusal.CodeForbidden, "nobody approves their own crossing")
	}
	out, err := d.letIn(r, d.State.Dir.User(x.User))
	if err != nil {
		return rules.Decision{}, err
	}
	gives := len(out.Events) > 0 && d.State.Role(r.ID, x.User)&event.RoleMember == 0
	out.Events = slices.Insert(out.Events, 0, d.Draft(r.ID, &event.CrossingApproved{User: x.User, GivesRole: gives}))
	out.Result.Room = r.ID
	return out, nil
}

func (d Decider) EndCrossing(c *EndCrossing) (rules.Decision, error) {
	x := d.State.FindCrossing(c.Room, c.User)
	if x == nil {
		return rules.Decision{}, d.noCrossing(c.Room, c.User)
	}
	out, err := d.One(x.Room, &event.CrossingEnded{User: x.User, Expired: x.Until <= d.Env.At}, rules.Result{Room: x.Room})
	r, role := d.State.RoomTable.Get(x.Room), d.State.Role(x.Room, x.User)
	if state.GaveRole(x) && role&event.RoleMember != 0 {
		role &= event.RoleManager
		out.Events = append(out.Events, d.Draft(r.ID, &event.RoomChanged{Info: r.Info, Access: []event.Access{{Principal: x.User, Role: role}}}))
		out.Events = d.Kick(out.Events, r.ID, &r.Info, d.State.CategoryTable.Get(r.Info.Category), map[event.Principal]event.Role{x.User: role})
	}
	return out, err
}
