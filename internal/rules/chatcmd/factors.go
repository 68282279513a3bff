package chatcmd

import "parley/log/event"

// SetFactorScope requires a second factor of everybody, or takes that requirement back to accounts with a role.
type SetFactorScope struct {
	Everybody bool `wire:"1"`
}

// IssueEnrolmentLink lets a user enrol a first second factor without a fresh sign-in, once.
type IssueEnrolmentLink struct {
	User    event.Principal `wire:"1"`
	SignIn  event.SignInID  `wire:"2"`
	SHA256  []byte          `wire:"3"`
	Expires event.Time      `wire:"4"`
}
