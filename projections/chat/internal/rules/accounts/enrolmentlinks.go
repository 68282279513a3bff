package accounts

import (
	"crypto/sha256"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

func (d Decider) IssueEnrolmentLink(c *chatcmd.IssueEnrolmentLink) (rules.Decision, error) {
	_, validID := signInNumber(c.SignIn)
	switch {
	case !d.State.Enabled(c.User):
		const text = "cannot make a link: %s has no account that may use persistent chat"
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, text, c.User.Address()).Breaks("R15", c.User)
	case d.State.Enrolments.Get(c.User) != nil:
		const text = "cannot make a link: %s has a second factor; if it is lost, run `parley second-factor reset` first"
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, text, c.User.Address()).About(c.User)
	case !validID || len(c.SHA256) != sha256.Size || c.Expires == 0 || d.State.FindSignIn(c.User, c.SignIn) != nil:
		const text = "internal error: the link lacks a new id, its hash or its end"
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, text)
	}
	return d.One("", new(event.EnrolmentLinkIssued(*c)), rules.Result{})
}

// checkMayEnrol refuses a factor whose link has ended during the setup. With a link, the sign-in need not be fresh.
func (d Decider) checkMayEnrol(c *AddFactor) error {
	if c.Link == "" {
		return d.State.CheckFirstFactor(d.State.FindSignIn(d.By, c.SignIn))
	}
	link := d.State.FindSignIn(d.By, c.Link)
	if link == nil || link.Door != event.DoorEnrolment || link.Expired(d.Env.At) {
		return refusal.Refuse(refusal.CodeNotFound, "this link has been used or has expired")
	}
	return nil
}
