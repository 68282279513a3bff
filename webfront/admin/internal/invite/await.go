package invite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	// patience is how long a request waits for the next of its mails. The others are then reported as queued.
	patience  = 8 * time.Second
	lookEvery = 100 * time.Millisecond
)

// mailEnd is what has become of the mail of an invitation.
type mailEnd struct {
	outcome event.InvitationOutcome
	refusal string // the mail server's answer
}

var withdrawals = map[event.InvitationOutcome]string{
	event.InvitationExpired:        "the mail server has not taken the mail within 7 days",
	event.InvitationReplaced:       "the account has got another link or a way to sign in, or was signed out",
	event.InvitationDisabled:       "the account was disabled, or declared a bot",
	event.InvitationMailboxChanged: "the mail address has changed",
	event.InvitationRoleGiven:      "the account has got a role",
	event.InvitationSignInChanged:  "single sign-on was turned on or off",
}

// failure says why the mail was not sent, or returns "".
func (e *mailEnd) failure() string {
	switch e.outcome {
	case event.InvitationSent:
		return ""
	case event.InvitationRefused:
		return "the mail was refused: " + cmp.Or(e.refusal, "see `parley pool jobs`")
	}
	return "the invitation was withdrawn: " + cmp.Or(withdrawals[e.outcome], "the account has changed")
}

// endOfOwed returns what has become of the last invitation that was owed to an account.
func endOfOwed(record *chat.MailRecord) *mailEnd {
	return &mailEnd{outcome: record.Invitation, refusal: record.Refusal}
}

// end returns nil while the mail waits.
func (v *invitation) end(st *chat.State) *mailEnd {
	if !v.isOwed {
		return v.ownMail.Load()
	}
	if _, waits := st.OwedInvitation(v.User); waits || st.Offset() < v.committed {
		return nil
	}
	return endOfOwed(new(st.MailRecord(v.User)))
}

// awaitMails waits for as long as the mail server takes or refuses the request's mails, and reports the rest as queued.
func (q *request) awaitMails(ctx context.Context) {
	waiting := slices.DeleteFunc(slices.Clone(q.invitations), func(v *invitation) bool { return v.MailTo == "" })
	for progress := time.Now(); len(waiting) > 0 && time.Since(progress) < patience; {
		if wait.Sleep(ctx, lookEvery) != nil {
			break
		}
		st := q.server.Pool.State()
		waiting = slices.DeleteFunc(waiting, func(v *invitation) bool {
			end := v.end(st)
			if end == nil {
				return false
			}
			progress = time.Now()
			if failure := end.failure(); failure != "" {
				v.fail(errors.New("the account exists, but " + failure + "; invite this person again"))
			}
			return true
		})
	}
	for _, v := range waiting {
		v.Status = adminapi.InviteeQueued
	}
	if len(waiting) > 0 {
		q.out.Warnings = append(q.out.Warnings, q.describeQueued(waiting))
	}
}

func (q *request) describeQueued(waiting []*invitation) string {
	text := fmt.Sprintf("the mail server has not taken %s yet", plain.Count(len(waiting), "invitation"))
	if delay := q.server.Mail.Delay(); delay != nil {
		text += fmt.Sprintf(" (%v)", delay)
	}
	text += "; parley keeps trying. See `parley user invitations` and `parley pool jobs`"
	unlisted := len(slices.DeleteFunc(slices.Clone(waiting), func(v *invitation) bool { return v.isOwed }))
	if unlisted > 0 {
		text += fmt.Sprintf(". This node keeps %s only in its memory, because the account has a role. "+
			"Such a mail is not listed, and is lost after a day or if the node restarts",
			plain.Count(unlisted, "invitation"))
	}
	return text
}
