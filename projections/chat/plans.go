package chat

import (
	"bytes"
	"crypto/sha256"
	"math"
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/log/wire"
)

// Plan has the commands of a request for approval: any one command, or those of one removal.
type Plan struct {
	Commands []Command
	salt     string // so that the hash, which stays in the log, confirms no guess of the commands, which do not
}

func (p *Plan) code(c *wire.Coder) {
	wire.Subs(c, 1, &p.Commands, func(one *Command, c *wire.Coder) {
		r := Request{Command: *one}
		r.Code(c)
		*one = r.Command
	})
	wire.Str(c, 2, &p.salt)
}

// Bytes returns the plan for a command or an event.
func (p Plan) Bytes() event.Plan {
	b, _ := new(wire.Coder).Write(p.code) // text that is not UTF-8 is refused when it is read
	return b
}

// ReadPlan is the reverse of Bytes.
func ReadPlan(b event.Plan) (p Plan, err error) {
	if err := new(wire.Coder).Read(b, p.code); err != nil {
		return Plan{}, Refuse(CodeInvalid, "the commands of the request cannot be read: %v", err)
	}
	return p, nil
}

// Removal returns the room whose messages the plan erases, "" if it is another change.
func (p Plan) Removal() event.RoomID {
	for _, c := range p.Commands {
		switch c := c.(type) {
		case *RemoveMessages:
			return c.Room
		case *ClearRoom:
			return c.Room
		case *RemoveRoom:
			return c.ID
		}
	}
	return ""
}

// erasesOnlyTextsOfARoom reports whether the plan is a removal that has selected no message, but other texts.
func (p Plan) erasesOnlyTextsOfARoom() bool {
	return !slices.ContainsFunc(p.Commands, func(c Command) bool {
		erase, ok := c.(*EraseTexts)
		return !ok || erase.Room == ""
	})
}

// sum returns the hash of what a plan does that was asked for with the event at an offset. A removal is planned again when it is
// approved, so the hash leaves out what its node has to look up then: what holds keep, the words of searches, and the
// versions that authors have added to the messages since. It also leaves out the rooms in which the sides of a new
// barrier have written.
func (p Plan) sum(asked event.Offset) []byte {
	room, lasting := p.Removal(), Plan{salt: p.salt}
	for _, c := range p.Commands {
		switch v := c.(type) {
		case *RemoveMessages:
			early := slices.DeleteFunc(slices.Clone(v.Messages), func(m event.MessageRef) bool { return m.Offset > asked })
			if len(early) == 0 && v.Room == room {
				continue
			}
			c = &RemoveMessages{Room: v.Room, Messages: early, Replace: v.Replace, Text: v.Text}
		case *ClearRoom:
			c = &ClearRoom{Room: v.Room, Until: v.Until}
		case *RemoveRoom:
			c = &RemoveRoom{ID: v.ID}
		case *EraseTexts:
			if room != "" && v.Room == room {
				continue
			}
		case *SetWall:
			c = &SetWall{ID: v.ID, Info: v.Info, Revision: v.Revision}
		}
		lasting.Commands = append(lasting.Commands, c)
	}
	sum := sha256.Sum256(lasting.Bytes())
	return sum[:]
}

// Repeats reports whether a plan makes the same change as an earlier one.
func (p Plan) Repeats(earlier Plan) bool { return bytes.Equal(p.identity(), earlier.identity()) }

// identity returns a hash of a plan without what differs when somebody asks for it again: reasons, new secrets, and
// the time of asking.
func (p Plan) identity() []byte {
	var bare Plan
	for _, c := range p.Commands {
		switch v := c.(type) {
		case *ReleaseHold:
			c = &ReleaseHold{Hold: v.Hold}
		case *ReleaseFeed:
			c = &ReleaseFeed{Feed: v.Feed, Mails: v.Mails}
		case *PauseFeed:
			c = &PauseFeed{Feed: v.Feed}
		case *SetHold:
			info := v.Info
			info.AsOf = 0
			c = &SetHold{Hold: v.Hold, Info: info}
		case *chatcmd.SetSupervision:
			c = &chatcmd.SetSupervision{Name: v.Name, Info: v.Info}
		case *chatcmd.OrderErasure:
			c = &chatcmd.OrderErasure{User: v.User, Person: v.Person}
		case *CreateUser:
			c = &CreateUser{User: v.User, Info: v.Info}
		case *ChangeUser:
			c = &ChangeUser{User: v.User, Info: v.Info, To: v.To}
		case *IssuePasswordLink:
			c = &IssuePasswordLink{User: v.User}
		case *chatcmd.IssueEnrolmentLink:
			c = &chatcmd.IssueEnrolmentLink{User: v.User}
		case *chatcmd.IssueBotToken:
			c = &chatcmd.IssueBotToken{User: v.User, ForRoom: v.ForRoom}
		case *chatcmd.CreateBot:
			c = &chatcmd.CreateBot{Token: chatcmd.IssueBotToken{User: v.Token.User}}
		case *IssueToken:
			c = &IssueToken{Admin: v.Admin, Description: v.Description, Roles: v.Roles}
		}
		bare.Commands = append(bare.Commands, c)
	}
	return bare.sum(math.MaxInt64)
}

// try decides the commands of a plan for somebody, as if none needed an approval.
func (d decider) try(p Plan, o Origin) (all Decision, err error) {
	listed := 0
	for _, c := range p.Commands {
		switch c := c.(type) {
		case *AskApproval, *Approve, *DropApproval:
			return all, Refuse(CodeInternal, "internal error: a request for approval has the command %T", c)
		case *RemoveMessages:
			listed += len(c.Messages)
		}
		env := d.Env
		env.Trial = true
		out, err := decide(d.State, Request{Origin: o, Command: c}, env)
		if err != nil {
			return Decision{}, err
		}
		all.Events = append(all.Events, out.Events...)
		all.Needs = append(all.Needs, out.Needs...)
		all.Effects = append(all.Effects, out.Effects...)
		all.Losses = append(all.Losses, out.Losses...)
		all.Result = out.Result
	}
	switch {
	case len(p.Commands) > 1 && p.Removal() == "" && !p.erasesOnlyTextsOfARoom(): // they all saw the same state
		err = Refuse(CodeInternal, "internal error: a request for approval has %d commands", len(p.Commands))
	case listed > MaxRemoved:
		err = Refuse(CodeTooLarge, "one request for approval can list %d messages, and this one has %d; ask for one period after the other, or clear the room", MaxRemoved, listed)
	}
	return all, err
}
