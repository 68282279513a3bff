package chat

import (
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// vouches returns whom an event makes an approver, or as which other privileged user it may let the caller act. what
// says how. Both are empty for other events.
func (d decider) vouches(e event.Event) (whom event.Principal, what string) {
	switch v := e.(type) {
	case *event.AdminChanged:
		return d.appoints(v)
	case *event.TokenIssued: // even without a role, which can follow
		if v.Admin != d.By {
			return v.Admin, "get a token that acts as " + d.titled(v.Admin)
		}
	case *event.PasswordLinkIssued:
		return d.actsAs(v.User, "get a link that sets the password of %s")
	case *event.UserChanged:
		switch {
		case !directory.NoSecret(&v.Secret):
			return d.actsAs(v.User, "set the password of %s")
		case v.Info.ID != "" && v.Info.ID != d.State.PeopleTable.ID(v.User):
			return d.actsAs(v.User, "give the account of %s to the person with the id %s", v.Info.ID)
		}
	case *event.UserRenamed:
		if whom, what := d.actsAs(v.User, "let whoever can sign in as %[2]s act as %[1]s", v.To); whom != "" {
			return v.To, what
		}
	case *event.FactorsReset:
		return d.actsAs(v.User, "remove the second factors of %s, so that the password alone signs them in")
	case *event.AccountUnbound:
		return d.actsAs(v.User, "let another user of the sign-in service act as %s")
	}
	return "", ""
}

// actsAs is vouches for an event that gives access to an account. The first argument of format is that account.
func (d decider) actsAs(user event.Principal, format string, more ...any) (whom event.Principal, what string) {
	if user == d.By || d.rolesOf(user) == 0 {
		return "", ""
	}
	return user, fmt.Sprintf(format, append([]any{d.titled(user)}, more...)...)
}

// appoints is vouches for a change of roles. Every first role counts, because one administrator can take over an
// account that has none. Otherwise they could remove somebody's role, set the password, and give the role back.
func (d decider) appoints(v *event.AdminChanged) (whom event.Principal, what string) {
	had := d.State.Reg.Admin(v.Admin)
	gets := func(role roles.Role) bool { return slices.Contains(v.Roles, string(role)) && !had.Has(role) }
	switch {
	case gets(roles.Administrator), len(v.Roles) == 0 && !administers(had) && d.isConfigured(v.Admin):
		what = fmt.Sprintf("make %s an administrator, who can approve requests", v.Admin)
	case gets(roles.ComplianceOfficer) && !administers(d.rolesOf(v.Admin)):
		what = fmt.Sprintf("make %s a compliance officer, who can approve requests", v.Admin)
	case len(v.Roles) > 0 && d.rolesOf(v.Admin) == 0 && v.Admin != d.By:
		what = fmt.Sprintf("give the role %s to %s", strings.Join(v.Roles, " and "), v.Admin)
	default:
		return "", ""
	}
	// Release 0.3 lacks these words, and its requests would lapse.
	if d.State.Uses(event.Format04) && d.mayBeShared(v.Admin) {
		what += " (somebody else may have set their password or token)"
	}
	return v.Admin, what
}

// mayBeShared reports whether somebody else may have got a credential of a user since approvals were turned on.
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
	return u != nil && !directory.NoSecret(&u.Secret) &&
		u.Revision > state.RuleOffset(d.State.ApprovalRuleTable.Get(""))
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
	configured := append(rules.AdministratorsIn(d.Configured), d.State.ApprovalRuleTable.Get("").Configured...)
	return slices.Contains(configured, p)
}

// titled returns a name with its roles, such as "auditor sip:ann@example.com".
func (d decider) titled(p event.Principal) string {
	has := d.rolesOf(p)
	if administers(has) {
		has = administrator
	}
	return strings.TrimSpace(strings.Join(has.Names(), " and ") + " " + string(p))
}

func administers(has roles.Set) bool { return has.Has(roles.Administrator) }
