package accounts

// This file keeps bot accounts and people's accounts apart, so that no administrator gets a person's token.

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/lexicon"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// DeclaredBots returns the ordinary accounts that some changes make bot accounts.
func DeclaredBots(s *state.State, changes []event.Event) (declared []*state.User) {
	renamedFrom := map[event.Principal]event.Principal{}
	for _, change := range changes {
		switch v := change.(type) {
		case *event.UserRenamed:
			renamedFrom[v.To] = cmp.Or(renamedFrom[v.User], v.User)
		case *event.UserChanged:
			if old := s.Dir.User(cmp.Or(renamedFrom[v.User], v.User)); v.Info.Bot && old != nil && !old.Info.Bot {
				declared = append(declared, old)
			}
		}
	}
	return declared
}

// checkDeclaredBots refuses changes that make a bot account of a person's account.
func (d Decider) checkDeclaredBots(changes []event.Event) error {
	for _, account := range DeclaredBots(d.State, changes) {
		if why := cmp.Or(d.State.SignOfPerson(account.URI, d.Env.At), d.whyUndeclarable(account)); why != "" {
			return refusal.Refuse(refusal.CodeConflict,
				"%s cannot become a bot account, because it %s; make a new one with `parley bot new`",
				account.URI.Address(), why).About(account.URI).InField("bot")
		}
	}
	return nil
}

// whyUndeclarable says why an account may be meant for a person, although none uses it, or returns "".
func (d Decider) whyUndeclarable(account *state.User) string {
	switch {
	case slices.Contains(rules.AdministratorsIn(d.Configured), account.URI):
		return "has a role"
	case account.Info.Origin.Directory != "":
		return "comes from a directory"
	case directory.NoSecret(&account.Secret):
		return "has no password that a program could use"
	}
	return ""
}

// CheckBotName refuses a name with which a new bot could pass for a person.
func (d Decider) CheckBotName(name string) error {
	if d.imitatesColleague(lexicon.NewName(name), func(u *state.User) bool { return !u.Info.Bot }) {
		return refusal.Refuse(refusal.CodeConflict, "the name is taken: it resembles that of a person").InField("name")
	}
	return nil
}

// checkBotSignIn keeps a bot account out of the web client, where its posts would lack the label. It also keeps out a
// person whom Kerberos or a front end knows under the address of a bot.
func (d Decider) checkBotSignIn(c *SignIn) error {
	account, inBrowser := d.State.Dir.User(d.By), c.Door == event.DoorProvider || c.Door == event.DoorPage
	if account.Info.Bot && (inBrowser || directory.NoSecret(&account.Secret)) {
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
// for all rooms; State.CheckTokenIssuer checks such a token again at each use.
func (d Decider) checkTokenHolder(id event.RoomID) error {
	holder, room := d.State.Dir.User(d.By), d.State.RoomTable.Get(id)
	if !d.State.IsOnASide(holder) || room != nil && !d.State.WallsBarring(room, holder).Any() {
		return nil
	}
	return refusal.Refuse(refusal.CodeForbidden,
		"cannot issue a token: %s is on a side of an information barrier, and the token could read the other side; "+
			"ask an administrator who is on no side", d.By.Address()).Breaks(state.RuleWall, d.By)
}
