package doctor

import (
	"context"
	"net/url"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// askGuests returns the guests who may chat.
func askGuests(ctx context.Context, c *apiclient.Client) (all []adminapi.Guest, err error) {
	err = c.Do(ctx, apiclient.Get(url.Values{"guests": {"true"}, "enabled": {"true"}}, "users"), &all)
	return all, err
}

// guests names the guests who will soon lose their access, and those who never got their invitation.
func guests(f Facts, out *findings) {
	const names, warningDays = 10, 7
	var ending, unreached []event.Principal
	for _, guest := range f.SignIn.Guests {
		switch {
		case !guest.PasswordSet && guest.MailRefused != "":
			unreached = append(unreached, guest.User)
		case guest.Until.Before(f.Now.AddDate(0, 0, warningDays)):
			ending = append(ending, guest.User)
		}
	}
	if len(unreached) > 0 {
		out.hint("guests", "the mail server has refused the invitations of these guests: %s. Check the addresses, "+
			"and run `parley user invite --guest` again", adminapi.FirstNames(unreached, names, len(unreached)))
	}
	if len(ending) > 0 {
		out.hint("guests", "the access of these guests ends within %d days: %s. To extend it, run "+
			"`parley user set ADDRESS --guest-until DATE`", warningDays,
			adminapi.FirstNames(ending, names, len(ending)))
	}
}
