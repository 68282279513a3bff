package officer

import (
	"cmp"
	"maps"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// mailboxRate is the option rate of a feed that signs in as a mailbox, in mails a minute. Exchange Online lets a
// mailbox send 30, but bounces what exceeds 1,200 an hour from one sender to one mailbox.
const mailboxRate = "20"

// addFeedDefaults adds to the options of a feed what it gets unless the request says otherwise. The log stores these
// like given options, so that replays and proofs know them. A feed that exists keeps its form until it is switched.
// mailboxOf is FeedOps.Mailbox.
func addFeedDefaults(
	options, given map[string]string, adapter string, before *chat.Feed, mailboxOf func(string) string,
) {
	recipients, isNew := adminapi.RecipientOptions(adapter), before.Info.Adapter == ""
	if recipients == nil {
		return
	}
	named := slices.Contains(before.Info.Options,
		event.FeedOption{Name: adminapi.OptionParticipants, Value: adminapi.ByRecipients})
	form, chosen := given[adminapi.OptionParticipants]
	switched := !named && form == adminapi.ByRecipients
	resumed := named && before.Removed // it is set again, with only the given options
	if switched || !chosen && (isNew || resumed) {
		addMissing(options, recipients)
	}
	if adapter != "smtp" || mailboxOf == nil || !isNew && !switched && !resumed {
		return
	}
	if mailbox := mailboxOf(cmp.Or(given["server"], options["server"])); mailbox != "" {
		addMissing(options, map[string]string{"from": mailbox})
		if isNew || resumed { // a running feed must not fall behind by it
			addMissing(options, map[string]string{"rate": mailboxRate})
		}
	}
}

func addMissing(options, defaults map[string]string) {
	given := maps.Clone(options)
	maps.Copy(options, defaults)
	maps.Copy(options, given)
}

// chooseParticipants gives an export the form with recipients, if its format has one and no other form was chosen.
func chooseParticipants(q *adminapi.CaseQuery) {
	if form, chosen := q.Options[adminapi.OptionParticipants]; !chosen || form == adminapi.ByRecipients {
		addMissing(q.Options, adminapi.RecipientOptions(q.Format))
	}
}
