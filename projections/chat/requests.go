package chat

import (
	"fmt"
	"reflect"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/roles"
)

// row is one command of the table.
type row struct {
	number uint16
	right  Right
	of     reflect.Type
	empty  func() Command
	decide func(decider, Command) (Decision, error)
}

// command makes a row. The type of the command is that of decide's argument.
func command[D ~struct{ *rules.Decider }, T any, C interface {
	*T
	Command
}](number uint16, right Right, decide func(D, C) (Decision, error)) row {
	return row{number, right, reflect.TypeFor[C](), func() Command { return C(new(T)) },
		func(d decider, c Command) (Decision, error) { return decide(D(d), c.(C)) }}
}

var byNumber, byType = map[uint16]*row{}, map[reflect.Type]*row{}

// The table refers to these maps, because an approval decides other commands.
func init() {
	for i := range commands {
		byNumber[commands[i].number], byType[commands[i].of] = &commands[i], &commands[i]
	}
}

// rowOf returns the row of a command, nil if it is in no table.
func rowOf(c Command) *row { return byType[reflect.TypeOf(c)] }

// Right says who may give a command. Decide checks it first, and the admin API checks it for routes that lead to a command.
type Right struct {
	Users bool         // users may give it; their rights in the room or category decide
	Admin roles.Action // what an administrator must be allowed to do; roles.ActAsUser and roles.PoolItself allow no administrator
	rule  string       // the rule that a user breaks who may not give it

	guests bool // guests may give it too
}

// anyUser admits guests too. Neither the result nor a refusal of such a command may reveal other people or rooms.
func anyUser(a roles.Action) Right { return Right{Users: true, Admin: a, rule: RuleRole, guests: true} }

func users(a roles.Action) Right                 { return Right{Users: true, Admin: a, rule: RuleRole} }
func admins(a roles.Action) Right                { return adminsBy(RuleRole, a) }
func adminsBy(rule string, a roles.Action) Right { return Right{Admin: a, rule: rule} }

// RightOf returns who may give a command.
func RightOf(c Command) Right {
	if r := rowOf(c); r != nil {
		return r.right
	}
	return Right{}
}

// entitled refuses a command from a caller who may never give it. What a user may do in a room is checked later.
//
// Rule A1: An administrator needs a role that permits the command. Only somebody who may give roles can change an
// account that has a role, or change that account's policy, even through a group, a unit or a claim value.
//
// Rule "Administrators": An administrator's rights come from their administrative roles (A1), not from a role in the
// room. R2, R4, R9 and R10 do not limit administrators. The rules for valid rooms, roles and names do.
func (r *Request) entitled() error {
	row := rowOf(r.Command)
	if row == nil {
		return Refuse(CodeUnsupported, "this node does not know the command %T: upgrade it to the version of the other nodes", r.Command)
	}
	rule := RuleRole
	switch {
	case !r.Trusted && !row.right.Users:
		rule = row.right.rule
	case rules.LacksRight(&r.Origin, row.right.Admin) && !r.recordsReview():
	default:
		return nil
	}
	return Refuse(CodeForbidden, "%s", roles.Denial(string(r.By), row.right.Admin)).Breaks(rule, r.By)
}

// recordsReview reports whether a reviewer records a read of the review queue. Reviewers may read nothing else.
func (r *Request) recordsReview() bool {
	read, isRead := r.Command.(*RecordRead)
	return isRead && read.What == string(roles.Review) && !rules.LacksRight(&r.Origin, roles.Review)
}

// Request is a command with its origin. Nodes queue, forward and decide requests.
type Request struct {
	Origin
	Command Command
}

// Code reads or writes the request: field 1 is the origin, 2 the number of the command, 3 the command.
func (r *Request) Code(c *wire.Coder) {
	c.Sub(1, func(c *wire.Coder) { rules.CodeOrigin(&r.Origin, c) })
	var n uint16
	if !c.Reading() {
		n = rowOf(r.Command).number
	}
	wire.Uint(c, 2, &n)
	if c.Reading() {
		row := byNumber[n]
		if row == nil {
			c.Fail(fmt.Errorf("this node does not know the command with the number %d: upgrade it to the version of the other nodes: %w", n, ErrUnsupported))
			return
		}
		r.Command = row.empty()
	}
	c.Sub(3, r.Command.Code)
}

// Outcome is the result of a command that is committed.
type Outcome struct {
	Offset event.Offset // of the command's last event; the end of the log if it needed none
	At     event.Time
	Result Result
}

// Reply is an outcome or a refusal, as it travels back to the node that forwarded the request.
type Reply struct {
	Outcome Outcome
	Refusal *Refusal
}

// Code reads or writes the reply.
func (r *Reply) Code(c *wire.Coder) {
	wire.Uint(c, 1, &r.Outcome.Offset)
	wire.Int(c, 2, &r.Outcome.At)
	c.Sub(3, r.Outcome.Result.Code)
	if c.Reading() {
		var f Refusal
		c.Sub(4, f.Wire)
		if f.Code != "" {
			r.Refusal = &f
		}
	} else if r.Refusal != nil {
		c.Sub(4, r.Refusal.Wire)
	}
}

// StoredID returns the id that the events of a new command get in the log.
func (s *State) StoredID(o *Origin) event.CommandID { return rules.StoredID(&s.state, o) }

// Began reports whether a command of the request with the key of o has taken effect.
func (s *State) Began(o *Origin) bool { return rules.Began(&s.state, o) }
