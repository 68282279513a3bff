package rules

import (
	"iter"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/plan"
	"parley/projections/chat/internal/coverage"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/state"
)

// Env is what a decision needs from outside.
type Env struct {
	At    event.Time    // of the batch that the events will be in
	NewID func() string // returns a new GUID in lower case
	Ahead event.Time    // by how much the log time of that batch is later than At
	Trial bool          // what needs a second administrator is not refused, but named in Decision.Needs

	Lexicons *Lexicons // nil: a decision with a text compiles the content policies anew
	// BeforeMatching gets the events of a decision before any of their texts is matched, and at most once. Its error
	// refuses the command. It may be nil.
	BeforeMatching func([]event.Draft) error
}

// Decision is the outcome of Decide.
type Decision struct {
	Events []event.Draft // none: the command changes nothing, and succeeds
	Result Result
	// Offset is the offset that the caller is told; 0: that of the last of Events. A duplicate has the offset that it
	// had the first time. If Events end with the match of a flagged text, Offset is that of the text.
	Offset event.Offset
	Needs  []string // with Env.Trial: what in it needs a second administrator, in words

	Effects []effect.Effect         // of a command that an administrator has given
	Losses  []coverage.CoverageLoss // those of the effects that lower coverage

	// Attempt goes with a refusal: these events record what was tried, and are committed although the command fails.
	Attempt []event.Draft
}

// Decider decides one command. Each command has a method (see commands).
type Decider struct {
	Origin
	State *state.State
	Env   Env

	Complete bool // the command is about a request for approval: the events of its change have been through decide
}

// Draft returns an event in the name of the caller.
func (d *Decider) Draft(room event.RoomID, e event.Event) event.Draft {
	return event.Draft{Meta: event.Meta{By: d.By, Room: room, Node: d.Node, Command: d.ID}, Event: e}
}

// One returns a decision of one event. room may be empty.
func (d *Decider) One(room event.RoomID, e event.Event, r Result) (Decision, error) {
	return Decision{Events: []event.Draft{d.Draft(room, e)}, Result: r}, nil
}

// Parted returns the event that ends a session, in the name of its user.
func (d *Decider) Parted(x *state.Session, reason event.PartReason) event.Draft {
	return event.Draft{Meta: event.Meta{By: x.User, Room: x.Room, Node: x.Node, Command: d.ID},
		Event: &event.Parted{Endpoint: x.Endpoint, Incarnation: x.Incarnation, Reason: reason}}
}

// Actor returns the account of the caller, who must be enabled.
//
// Rule R15: A user needs an enabled account, and a policy that allows persistent chat. Only the [most specific
// policy](../administer/users.md#control-who-may-chat-with-a-policy) applies. **Without any policy, an enabled account
// is sufficient. In Microsoft's server, persistent chat is off by default.**
// Source: New-CsPersistentChatPolicy; without a policy: ours.
func (d *Decider) Actor() (*state.User, error) { return d.readActor(new(state.User)) }

// readActor keeps Actor short enough to be inlined, so that the account can be on the caller's stack.
func (d *Decider) readActor(into *state.User) (*state.User, error) {
	u := d.State.Dir.User(d.By)
	if u == nil {
		return nil, refusal.Refuse(refusal.CodeForbidden, "%s has no account in this pool", d.By).Breaks("R15", d.By)
	}
	if !d.Trusted && !d.State.IsEnabled(u) {
		return nil, refusal.Refuse(refusal.CodeForbidden, "%s may not use persistent chat: the account is not enabled for it, or a policy forbids it", d.By).Breaks("R15", d.By)
	}
	*into = *u
	return into, nil
}

// Admit returns a room and the caller's rights there. It refuses a disabled room, and treats a secret room that the caller
// may not see as missing.
//
// Rule R7: Disabling a room ends all sessions in the room at once. Nobody can join a disabled room, or post or read
// there, and searches do not find it. Its managers still see the room, and find it if they search for disabled rooms.
// Settings, roles and messages are kept.
// Source: SDK ChatRoom.IsDisabled; cmdlets.
func (d *Decider) Admit(what string, id event.RoomID) (*state.Room, state.Rights, error) {
	u, err := d.Actor()
	if err != nil {
		return nil, state.Rights{}, err
	}
	r := d.State.RoomTable.Get(id)
	if r == nil {
		return nil, state.Rights{}, refusal.InRoom(id, refusal.CodeNotFound, "cannot %s: there is no room %s", what, id)
	}
	rights := d.State.RightsOf(r, u)
	if (state.AccessOf(r).Gate.Hides(rights) || u.Info.GuestUntil != 0 && !rights.Member) && !d.Trusted {
		return nil, state.Rights{}, refusal.InRoom(id, refusal.CodeNotFound, "cannot %s: there is no room %s", what, id)
	}
	if !rights.Join && d.State.Sides != nil {
		if f := d.behindWall(what, r, u); f != nil {
			return nil, state.Rights{}, f
		}
	}
	if r.Info.Disabled {
		return nil, state.Rights{}, refusal.InRoom(id, refusal.CodeDisabled, "cannot %s: room %s is disabled; a manager of the room can enable it again", what, id).Breaks("R7", "")
	}
	return r, rights, nil
}

// FreshID returns want, or a new id if want is empty.
func (d *Decider) FreshID(what, want string) (string, error) {
	if want == "" {
		want = d.Env.NewID()
	}
	if !event.IsGUID(want) {
		return "", refusal.Refuse(refusal.CodeInvalid, "cannot %s: the id %q is not a GUID in lower case", what, want)
	}
	return want, nil
}

func Count[T any](all iter.Seq[T]) (n int) {
	for range all {
		n++
	}
	return n
}

// CheckKnown refuses groups and units that do not exist (rule D3). Accounts may be named before they exist.
func (d *Decider) CheckKnown(what string, list []event.Principal) error {
	for _, p := range list {
		if directory.IsCollective(p) && !d.State.Dir.Exists(p) {
			return state.Faulty(what, plan.Refuse(plan.NotFound, "D3", p, "%s does not exist", p))
		}
	}
	return nil
}

// AtHome refuses a command from an old incarnation of a node: nobody would end a session opened for it.
func (d *Decider) AtHome() error {
	n := d.State.NodeTable.Get(d.Node)
	if n == nil || n.Alive && n.Incarnation == d.Incarnation {
		return nil
	}
	return refusal.Refuse(refusal.CodeUnavailable, "node %s has restarted; try again", d.Node)
}

// behindWall refuses a caller whom a wall keeps out of a room. The pool itself cannot act for such a person either. Users do not
// learn the name of the wall, which may be that of a deal.
func (d *Decider) behindWall(what string, r *state.Room, u *state.User) *refusal.Refusal {
	switch barring := d.State.WallsBarring(r, u); {
	case barring.And(state.StandingOf(r).Frozen()).Any():
		return d.Frozen(what, r)
	case barring.Any() || d.Trusted && d.State.KeepsOut(r, u):
		return refusal.InRoom(r.ID, refusal.CodeForbidden,
			"cannot %s: an information barrier keeps %s out of room %s; a compliance officer can allow a crossing",
			what, d.By, r.ID).Breaks(state.RuleWall, d.By)
	}
	return nil
}

func (d *Decider) Frozen(what string, r *state.Room) *refusal.Refusal {
	return refusal.InRoom(r.ID, refusal.CodeForbidden,
		"cannot %s: room %s has both sides of an information barrier, and is frozen until a compliance officer "+
			"chooses one", what, r.ID).Breaks(state.RuleFrozen, d.By)
}

// LogTime returns the log time of the events that are being decided. No message has a later time.
func (d *Decider) LogTime() event.Time { return max(d.Env.At+d.Env.Ahead, d.State.LogTime()) }
