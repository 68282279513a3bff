package rules

import (
	"cmp"
	"slices"
	"strings"

	"parley/log/event"
	"parley/log/wire"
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

// Forced returns the origin with its losses confirmed. It is for the steps of a change that is judged as a whole.
func (o Origin) Forced() Origin {
	o.Unforced = false
	return o
}

// IsPool reports whether the origin has the rights of the pool itself.
func (o *Origin) IsPool() bool { return o.Trusted && o.Roles == 0 }

// LacksRight reports whether the origin is an administrator whose roles do not allow an action.
func LacksRight(o *Origin, action roles.Action) bool {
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

func AdministratorsIn(c Credentials) []event.Principal {
	var names []event.Principal
	for line := range strings.Lines(string(c)) {
		names = append(names, event.Principal(strings.TrimSuffix(line, "\n")))
	}
	return names
}

// Origin says who gave a command and where it entered the pool.
type Origin struct {
	By          event.Principal
	Endpoint    event.Endpoint
	Node        event.NodeID
	Incarnation event.Incarnation
	ID          event.CommandID // identifies a retry; zero: the command is idempotent or never retried
	Trusted     bool            // given by an administrator or the pool itself: rights in rooms are not checked
	Roles       roles.Set       // set by AsAdministrator and AsPool, together with Trusted
	Proven      event.Offset    // of the state against which the credentials of By were checked; 0: there were none
	Key         Key             // that the client has sent with the request, if any
	Reason      string          // that an administrator gives for a change, if any
	Configured  Credentials     // of the node that has admitted an administrator
	Stale       bool            // it comes from a console whose sign-in is not fresh: see RuleFreshSignIn
	Screening   Screening       // how content policies treat its texts
	// Unforced says that an administrator has not confirmed a loss: see RuleLoss. It is not the other way round,
	// because the administrators at a node of 0.7 cannot confirm, and would be locked out.
	Unforced bool
	// Paused says that the node of an administrator objects to automatic deletion, which the log need not show.
	Paused bool
}

func CodeOrigin(o *Origin, c *wire.Coder) {
	wire.Str(c, 1, &o.By)
	wire.Str(c, 2, &o.Endpoint)
	wire.Str(c, 3, &o.Node)
	wire.Uint(c, 4, &o.Incarnation)
	c.Fixed(5, o.ID[:])
	c.Bool(6, &o.Trusted)
	wire.Uint(c, 7, &o.Roles)
	wire.Uint(c, 10, &o.Proven)
	c.Fixed(11, o.Key.Name[:])
	c.Fixed(12, o.Key.Request[:])
	c.Bool(13, &o.Key.Step)
	wire.Str(c, 14, &o.Reason)
	wire.Str(c, 15, &o.Configured)
	c.Bool(20, &o.Stale)
	wire.Uint(c, 25, &o.Screening)
	c.Bool(30, &o.Unforced)
	c.Bool(35, &o.Paused)
}

// SeesHolds reports whether the caller may learn the names of legal holds and feeds.
func SeesHolds(o *Origin) bool { return o.Trusted && !LacksRight(o, roles.HoldRead) }
