package chat

import (
	"cmp"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat/roles"
)

// A command comes from a user, from an administrator or from the pool itself. An Origin is a user's unless AsPool or
// AsAdministrator has made it. app/e2e/archtest forbids other code to set Origin.Trusted.

// AsPool returns the origin with the rights of the pool itself, which needs no role and no approval.
func (o Origin) AsPool() Origin {
	o.Trusted, o.Roles = true, 0
	return o
}

// AsAdministrator returns the origin with the rights of some roles. Without a role it may do nothing.
func (o Origin) AsAdministrator(has roles.Set) Origin {
	o.Trusted, o.Roles = true, cmp.Or(has, roles.None)
	return o
}

// IsPool reports whether the origin has the rights of the pool itself.
func (o *Origin) IsPool() bool { return o.Trusted && o.Roles == 0 }

// lacksRight reports whether the origin is an administrator whose roles do not allow an action.
func (o *Origin) lacksRight(action roles.Action) bool {
	return o.Trusted && !o.IsPool() && !o.Roles.May(action)
}

// Credentials lists the administrators who have a credential in a node's configuration. It is a text, so that origins
// can be compared.
type Credentials string

// CredentialsOf returns the list of these administrators.
func CredentialsOf(administrators []event.Principal) Credentials {
	var list strings.Builder
	for _, name := range slices.Sorted(slices.Values(administrators)) {
		list.WriteString(string(name) + "\n")
	}
	return Credentials(list.String())
}

func (c Credentials) administrators() []event.Principal {
	var names []event.Principal
	for line := range strings.Lines(string(c)) {
		names = append(names, event.Principal(strings.TrimSuffix(line, "\n")))
	}
	return names
}
