package chat

import (
	"testing"

	"parley/log/event"
	"parley/projections/chat/roles"
)

func TestTheLastAdministratorStays(t *testing.T) {
	ann := officer("ann")
	removals := map[string]func(*State) Command{
		"the role":    func(*State) Command { return &ChangeAdmin{Admin: ann.By} },
		"the account": func(*State) Command { return &RemoveUser{User: ann.By} },
		"disabling": func(s *State) Command {
			account, _ := s.User(ann.By)
			account.Info.Enabled = false
			return &ChangeUser{User: ann.By, Info: account.Info, Revision: account.Revision}
		},
	}
	for name, removal := range removals {
		t.Run(name, func(t *testing.T) {
			p, _ := demoPool(t, "ann", "ben")
			s := scene{testPool: p, t: t}
			s.must(admin, &ChangeAdmin{Admin: ann.By, Roles: administrator})
			s.refused(ann, removal(s.s), CodeConflict, RuleLastAdministrator, "")

			withCredential := ann
			withCredential.Configured = CredentialsOf([]event.Principal{"admin:root"})
			s.must(withCredential, removal(s.s))
		})
	}
}

// Both have been admitted before either change is made.
func TestTwoAdministratorsCannotRemoveEachOther(t *testing.T) {
	p, _ := demoPool(t, "ann", "ben")
	s := scene{testPool: p, t: t}
	ann, ben := officer("ann"), officer("ben")
	s.must(admin, &ChangeAdmin{Admin: ann.By, Roles: administrator})
	s.must(admin, &ChangeAdmin{Admin: ben.By, Roles: administrator})
	s.must(ann, &ChangeAdmin{Admin: ben.By})
	s.refused(ben, &ChangeAdmin{Admin: ann.By}, CodeConflict, RuleLastAdministrator, ann.By)
}

func TestWithoutARoleAnAdministratorMayDoNothing(t *testing.T) {
	p, _ := demoPool(t, "ann")
	s := scene{testPool: p, t: t}
	nobody := Origin{By: "admin:x", Node: "n1"}.AsAdministrator(0)
	s.refused(nobody, &RemoveUser{User: user("ann")}, CodeForbidden, RuleRole, "")
}

// Taking a policy away locks somebody out too, if the next policy forbids chat.
func TestUserAdministratorCannotChangeThePolicyOfAnAdministrator(t *testing.T) {
	p, _ := demoPool(t, "ann", "ben", "cy")
	s := scene{testPool: p, t: t}
	ann, ben, cy := user("ann"), user("ben"), user("cy")
	helpDesk := Origin{By: "admin:desk", Node: "n1"}.AsAdministrator(rolesNamed(t, roles.UserAdministrator))
	s.must(admin, &ChangeAdmin{Admin: ann, Roles: administrator})
	s.must(admin, &ChangeAdmin{Admin: ben, Roles: administrator})
	s.must(admin, &SetPolicy{Scope: "user:nochat", Create: true})

	grant := &GrantPolicy{Users: []event.Principal{cy, ann}, Scope: "user:nochat"}
	s.refused(helpDesk, grant, CodeForbidden, RuleRole, ann)
	s.must(helpDesk, &GrantPolicy{Users: []event.Principal{cy}, Scope: "user:nochat"})
	s.must(officer("ben"), grant)
	s.refused(helpDesk, &GrantPolicy{Users: []event.Principal{ann}}, CodeForbidden, RuleRole, ann)
}
