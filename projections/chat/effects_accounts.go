package chat

import (
	"cmp"
	"slices"
	"strings"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/coverage"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/accounts"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// past is the state as an effect.Past.
type past struct{ s *state.State }

func (p past) Account(user event.Principal) (id event.UserID, email string) {
	account, _ := p.s.User(user)
	return p.s.PeopleTable.ID(user), account.Info.Email
}

func (p past) Feed(name string) *event.FeedInfo {
	if feed, _ := p.s.Feed(name); feed.Configured() {
		return &feed.Info
	}
	return nil
}

func (p past) Directory(name string) *event.DirectoryInfo {
	if source := p.s.SourceTable.Get(name); source != nil {
		return &source.Info
	}
	return nil
}

// describeAccess adds the roles of the account and the words to a result of effect.Of.
func (d decider) describeAccess(e effect.Effect) effect.Effect {
	if e.Object.Type == effect.Account {
		has := d.rolesOf(e.People[0])
		if administers(has) { // it includes all other roles
			has = administrator
		}
		e.Roles = has.Names()
	}
	who := strings.TrimSpace(strings.Join(e.Roles, " and ") + " " + e.Object.Key)
	switch e.Kind {
	case effect.IssueToken:
		return e.Described("get a token that acts as %s", who)
	case effect.IssueBotToken:
		return e.Described("get a bot token of %s", who)
	case effect.IssuePasswordLink:
		return e.Described("get a link that sets the password of %s", who)
	case effect.IssueFactorLink:
		return e.Described("get a link that enrols a second factor for %s", who)
	case effect.SetPassword:
		return e.Described("set the password of %s", who)
	case effect.ChangeAccountID:
		return e.Described("give the account of %s to the person with the id %s", who, e.Details[0])
	case effect.RenameAccount:
		return e.Described("let whoever can sign in as %s act as %s", e.NewAddress, who)
	case effect.UnbindAccount:
		return e.Described("let another user of the sign-in service act as %s", who)
	case effect.ResetFactors:
		if e.Own {
			return e.Described("remove the second factors of %s, who is the applicant", who)
		}
		return e.Described("remove the second factors of %s, so that the password alone signs them in", who)
	case effect.TrustDirectory:
		const text = "let directory %q at %s decide who signs in as whom, administrators too"
		return e.Described(text, e.Object.Key, e.Details[0])
	}
	return e
}

// botDeclarations is no part of effectOf, because the same event may also set a password.
func (d decider) botDeclarations(events []event.Draft) (effects []effect.Effect) {
	changes := make([]event.Event, len(events))
	for i := range events {
		changes[i] = events[i].Event
	}
	for _, account := range accounts.DeclaredBots(d.State, changes) {
		effects = append(effects, effect.OnAccount(effect.DeclareBot, d.By, account.URI).
			Described("declare %s a bot, whose password needs neither single sign-on nor a second factor", account.URI))
	}
	return effects
}

// factorRuleChange returns the effect of a rule that requires a second factor of fewer people.
func (d decider) factorRuleChange(v *event.FactorRuleSet) effect.Effect {
	const text = "stop requiring a second factor of %s"
	switch wasForEverybody := d.State.EverybodyNeedsFactor(); {
	case wasForEverybody && !v.Required:
		return effect.OnPool(effect.RelaxFactorRule, "everybody").Described(text, "anybody")
	case wasForEverybody && !v.Everybody:
		return effect.OnPool(effect.RelaxFactorRule, "without_role").Described(text, "people without a role")
	case !v.Required:
		return effect.OnPool(effect.RelaxFactorRule).Described(text, "people with a role")
	}
	return effect.Effect{}
}

// roleChange returns the effect of a change of roles. Every first role is an appointment, because one administrator can
// take over an account that has none. Otherwise they could remove somebody's role, set the password, and give it back.
func (d decider) roleChange(v *event.AdminChanged) effect.Effect {
	e := effect.OnAccount(effect.Appoint, d.By, v.Admin, v.Roles)
	had := d.State.Reg.Admin(v.Admin)
	gets := func(role roles.Role) bool { return slices.Contains(v.Roles, string(role)) && !had.Has(role) }
	switch {
	case gets(roles.Administrator), len(v.Roles) == 0 && !administers(had) && d.isConfigured(v.Admin):
		e = e.Described("make %s an administrator, who can approve requests", v.Admin)
	case gets(roles.ComplianceOfficer) && !administers(d.rolesOf(v.Admin)):
		e = e.Described("make %s a compliance officer, who can approve requests", v.Admin)
	case gets(roles.ComplianceOfficer): // an administrator lacks only these rights
		e = e.Described("make %s a compliance officer, who sees reported messages and all review items", v.Admin)
	case len(v.Roles) > 0 && d.rolesOf(v.Admin) == 0 && !e.Own:
		e = e.Described("give the role %s to %s", strings.Join(v.Roles, " and "), v.Admin)
	default:
		e.Kind = effect.ChangeRoles
		return e
	}
	if d.mayBeShared(v.Admin) {
		e.What += " (somebody else may have set their password or token)"
	}
	notes := d.State.ApprovalNotes.Account(v.Admin)
	if notes.Unbound != 0 {
		e.What += " (somebody else unbound their account from single sign-on at " + toSecond(notes.Unbound) + ")"
	}
	if notes.FactorsReset != 0 {
		e.What += " (somebody else reset their second factors at " + toSecond(notes.FactorsReset) + ")"
	}
	return e
}

// selfAssignment returns the effect of a supervision that gives the caller the review items of more people. Their
// matches would leave the officers' queue, and the caller could close them. Officers get all items anyway.
func (d decider) selfAssignment(v *event.SupervisionSet) effect.Effect {
	added := v.Info.Users
	if old, _ := d.State.Oversight.Supervision(v.Supervision); !old.Removed {
		added = state.Without(added, old.Info.Users)
	}
	if len(added) == 0 || !slices.Contains(v.Info.Reviewers, d.By) || d.Roles.Has(roles.ComplianceOfficer) {
		return effect.Effect{}
	}
	e := effect.On(effect.AssignSelf, effect.Supervision, v.Name, added)
	e.Named = coverage.UnlessWholePool(d.State, added)
	return e.Described("let %s, who is the applicant, review %s in supervision %q",
		d.By, coverage.SomeOf(added, d.State.Called), v.Name)
}

// vouchedFor returns whom an effect appoints, or as which other privileged user it may let the applicant act. It
// returns "" for other effects.
func vouchedFor(e effect.Effect) event.Principal {
	actsAsAnother := e.Kind.OpensAccount() && e.Object.Type == effect.Account && !e.Own && e.NeedsApproval()
	if e.Kind == effect.Appoint || actsAsAnother {
		return cmp.Or(e.NewAddress, e.People[0])
	}
	return ""
}

// mayBeShared reports whether somebody else may have got a credential of a user.
func (d decider) mayBeShared(user event.Principal) bool {
	for t := range d.State.Reg.Tokens() {
		if t.Admin == user {
			return true
		}
	}
	for in := range d.State.SignIns(user) {
		if in.Door == event.DoorLink {
			return true
		}
	}
	u := d.State.Dir.User(user)
	return u != nil && !directory.NoSecret(&u.Secret)
}

// rolesOf returns the roles of an administrator, including those that a credential in the configuration gives.
func (d decider) rolesOf(p event.Principal) roles.Set {
	has := d.State.Reg.Admin(p)
	if has == 0 && d.isConfigured(p) {
		return administrator
	}
	return has
}

// isConfigured reports whether somebody has a credential in the configuration.
func (d decider) isConfigured(p event.Principal) bool {
	return slices.Contains(d.configuredAdministrators(), p)
}

// configuredAdministrators returns who has a credential in the configuration, or had one when approvals were turned on.
func (d decider) configuredAdministrators() []event.Principal {
	rule, _ := d.State.ApprovalRule()
	return append(rules.AdministratorsIn(d.Configured), rule.Configured...)
}

func administers(has roles.Set) bool { return has.Has(roles.Administrator) }
