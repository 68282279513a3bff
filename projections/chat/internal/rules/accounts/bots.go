package accounts

// This file keeps bot accounts and people's accounts apart, so that no administrator gets a person's token.

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// checkDeclaredBots refuses changes that make a bot account of a person's account.
func (d Decider) checkDeclaredBots(changes []event.Event) error {
	renamedFrom := map[event.Principal]event.Principal{}
	for _, change := range changes {
		switch v := change.(type) {
		case *event.UserRenamed:
			renamedFrom[v.To] = cmp.Or(renamedFrom[v.User], v.User)
		case *event.UserChanged:
			old := d.State.Dir.User(cmp.Or(renamedFrom[v.User], v.User))
			if !v.Info.Bot || old == nil || old.Info.Bot {
				continue
			}
			if sign := d.signOfPerson(old); sign != "" {
				return refusal.Refuse(refusal.CodeConflict,
					"%s cannot become a bot account, because it %s; make a new one with `parley bot new`",
					old.URI.Address(), sign).About(old.URI).InField("bot")
			}
		}
	}
	return nil
}

// signOfPerson says what shows that an account is a person's, or returns "".
func (d Decider) signOfPerson(account *state.User) string {
	switch user := account.URI; {
	case d.State.Reg.Admin(user) != 0, slices.Contains(rules.AdministratorsIn(d.Configured), user):
		return "has a role"
	case d.State.Bindings.Get(user) != nil:
		return "is bound to single sign-on"
	case d.State.Enrolments.Get(user) != nil:
		return "has a second factor"
	case account.Info.Origin.Directory != "":
		return "comes from a directory"
	case directory.NoSecret(&account.Secret) && d.isInUse(user): // with a password, IssueBotToken refuses it
		return "has an invitation, a sign-in, read markers or direct conversations"
	}
	return ""
}

func (d Decider) isInUse(user event.Principal) bool {
	for room := range d.State.RoomsOf(user, event.RoleMember) {
		if room.Info.Direct != 0 {
			return true
		}
	}
	return rules.Count(d.State.SignIns(user))+rules.Count(d.State.Marks(user)) > 0
}

// checkBotSignIn keeps out a person whom a provider, Kerberos or a front end knows under the address of a bot.
func (d Decider) checkBotSignIn(c *SignIn) error {
	account := d.State.Dir.User(d.By)
	if account.Info.Bot && (c.Door == event.DoorProvider || directory.NoSecret(&account.Secret)) {
		return refusal.Refuse(refusal.CodeForbidden,
			"the account %s belongs to a bot: ask an administrator", d.By.Address()).Breaks(RuleBound, d.By)
	}
	return nil
}

func (d Decider) IssueBotToken(c *chatcmd.IssueBotToken) (out rules.Decision, err error) {
	if err := cmp.Or(d.checkTokenHolder(c.ForRoom), d.checkBotToken(c)); err != nil {
		return out, err
	}
	for old := range d.State.SignIns(c.User) {
		out.Events = d.endSignIn(out.Events, &old, event.SignOutAsked)
	}
	out.Events = append(out.Events, d.Draft("", new(event.BotTokenIssued(*c))))
	return out, nil
}

func (d Decider) checkBotToken(c *chatcmd.IssueBotToken) error {
	refuse := func(code refusal.Code, why string) error {
		return refusal.Refuse(code, "cannot issue a token: %s %s", c.User.Address(), why).About(c.User)
	}
	account := d.State.Dir.User(c.User)
	switch _, valid := signInNumber(c.SignIn); {
	case account == nil || !account.Info.Bot:
		return refuse(refusal.CodeNotFound, "is not a bot account")
	case !directory.NoSecret(&account.Secret):
		return refuse(refusal.CodeConflict, "has a password, so a person may use the account; "+
			"request the token with that password (POST /bots/v1/token), or make a new bot")
	case !d.State.IsEnabled(account):
		return refuse(refusal.CodeConflict, "is disabled, or a policy forbids it to use persistent chat")
	case c.ForRoom != "" && !d.State.Rights(c.ForRoom, c.User).Join:
		return refuse(refusal.CodeConflict, "may not enter that room")
	case !valid || len(c.SHA256) != sha256.Size || d.State.FindSignIn(c.User, c.SignIn) != nil:
		return refusal.Refuse(refusal.CodeInvalid, "internal error: the token lacks a new id or its hash")
	}
	return nil
}

// checkTokenHolder refuses a token with which the caller could read across an information barrier. An empty id stands
// for all rooms.
func (d Decider) checkTokenHolder(id event.RoomID) error {
	holder := d.State.Dir.User(d.By)
	if holder == nil || d.State.Sides == nil {
		return nil
	}
	sides, room := d.State.SidesOf(holder), d.State.RoomTable.Get(id)
	if !sides.A.Or(sides.B).Any() || room != nil && !d.State.WallsBarring(room, holder).Any() {
		return nil
	}
	return refusal.Refuse(refusal.CodeForbidden,
		"cannot issue a token: %s is on a side of an information barrier, and the token could read the other side; "+
			"ask an administrator who is on no side", d.By.Address()).Breaks(state.RuleWall, d.By)
}
