package chatcmd

import "parley/log/event"

// GroupsClaim is what the single sign-on provider says about a person's groups. The zero value changes no group.
type GroupsClaim struct {
	Present bool     `wire:"1"` // with no values, the person is in no group
	Values  []string `wire:"2"`

	AsOf event.Offset `wire:"3"` // of the state when the provider sent the claim

	Form    event.ClaimForm `wire:"4"` // what the pool is to remember; zero: what it has stays
	Missing bool            `wire:"5"` // the provider has left the claim out, which counts as no values
}

// FollowGroupsClaim applies a groups claim before a sign-in, because whether the user may sign in can depend on the
// policies of the groups.
type FollowGroupsClaim struct {
	User    event.Principal `wire:"1"`
	Issuer  string          `wire:"2"`
	Subject string          `wire:"3"`
	Groups  GroupsClaim     `wire:"4"`
}

// AcceptGroups applies the changes from the provider's groups claim that wait for an administrator.
type AcceptGroups struct {
	User event.Principal `wire:"1"`
}
