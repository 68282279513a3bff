package desk

import (
	"context"

	"parley/internal/auditindex"
	"parley/log/event"
)

// mailAddress is the mail address that an account has from an event on.
type mailAddress struct {
	from    event.Offset
	address string
}

// ofUserChange puts the change of an account into words. It names a new mail address, because archives find a person's
// messages by it.
func (t *teller) ofUserChange(ctx context.Context, e *event.Envelope, change *event.UserChanged) (string, error) {
	what, _, err := t.words(e)
	if err == nil {
		err = t.learnMailAddresses(ctx)
	}
	before, now := change.Info.Email, change.Info.Email
	for _, earlier := range t.mailAddresses[change.User] {
		if earlier.from < e.Offset {
			before = earlier.address
		}
	}
	switch {
	case before == now:
	case before == "":
		what += "; its mail address is now " + now
	case now == "":
		what += "; its mail address " + before + " was removed"
	default:
		what += "; its mail address changed from " + before + " to " + now
	}
	return what, err
}

// learnMailAddresses reads which mail addresses the accounts have had, once. The index does not know the events about
// one account.
func (t *teller) learnMailAddresses(ctx context.Context) error {
	if t.mailAddresses != nil {
		return nil
	}
	t.mailAddresses = map[event.Principal][]mailAddress{}
	note := func(e *event.Envelope, account event.Principal, address string) {
		history := t.mailAddresses[account]
		if len(history) == 0 || history[len(history)-1].address != address {
			t.mailAddresses[account] = append(history, mailAddress{e.Offset, address})
		}
	}
	return t.each(ctx, 1, t.State.Offset(), func(e *event.Envelope) error {
		switch v := e.Event.(type) {
		case *event.UserCreated:
			note(e, v.User, v.Info.Email)
		case *event.UserChanged:
			note(e, v.User, v.Info.Email)
		case *event.UserRenamed:
			note(e, v.To, v.Info.Email)
		}
		return nil
	}, auditindex.All{auditindex.Kinds(event.KindUserCreated, event.KindUserChanged, event.KindUserRenamed)})
}
