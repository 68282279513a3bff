package chat

import (
	"testing"

	"parley/log/event"
	"parley/projections/chat/roles"
)

func TestUserAdministratorsStayOnTheirSide(t *testing.T) {
	o := newOffice(t)
	o.must(admin, &SetApprovals{})
	cat := Origin{By: user("cat"), Node: "n1"}.AsAdministrator(rolesNamed(t, roles.UserAdministrator))
	inner := o.group("inner", cat.By, user("ben"))
	research := o.group("research", event.GroupPrincipal(inner), o.ann.By)
	o.must(admin, &SetWall{Info: event.WallInfo{Name: "Great", A: event.GroupPrincipal(research), B: user("dan")}})

	for _, leave := range []Command{o.members(inner, user("ben")), o.members(research), &RemoveGroup{ID: inner}} {
		o.refused(cat, leave, CodeForbidden, RuleRole, cat.By)
	}
	o.must(cat, o.members(inner, cat.By))
	o.must(o.ann, o.members(research, event.GroupPrincipal(inner))) // she may change barriers
}
