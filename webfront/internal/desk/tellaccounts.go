package desk

import (
	"context"
	"maps"
	"slices"

	"parley/internal/views/auditindex"
	"parley/log/event"
)

// accountChange is a deed that changes an account.
type accountChange struct {
	deed    int // in its page
	offset  event.Offset
	account event.Principal
	email   string // from then on
	name    string // likewise
}

// tellAccountChanges adds new names and mail addresses to the deeds of a page, because archives show people by them.
// It reads the events of the page's accounts backwards, until it has the one before each change.
func (d *Desk) tellAccountChanges(ctx context.Context, page *DeedPage) error {
	if len(page.accountChanges) == 0 {
		return nil
	}
	pending := map[event.Principal][]accountChange{} // newest first
	for _, c := range page.accountChanges {
		pending[c.account] = append(pending[c.account], c)
	}
	accounts := auditindex.Accounts(slices.Collect(maps.Keys(pending))...)
	events := d.Index.Find(1, page.accountChanges[0].offset-1, auditindex.All{accounts})
	for step := uint64(len(page.accountChanges)); len(pending) > 0 && events.Len() > 0; step = min(2*step, 4096) {
		var run []accountChange
		err := events.Pop(step).Skim(ctx, d.Log, func(e *event.Envelope) error {
			if account, info := auditindex.AccountOf(e.Event); info != nil {
				change := accountChange{offset: e.Offset, account: account, email: info.Email, name: info.DisplayName}
				run = append(run, change)
			}
			return nil
		})
		if err != nil {
			return err
		}
		for _, earlier := range slices.Backward(run) {
			changes := pending[earlier.account]
			for ; len(changes) > 0 && changes[0].offset > earlier.offset; changes = changes[1:] {
				if name := changes[0].name; name != earlier.name && name != "" {
					page.Deeds[changes[0].deed].What += "; its name is now “" + name + "”"
				}
				page.Deeds[changes[0].deed].What += mailClause(earlier.email, changes[0].email)
			}
			if pending[earlier.account] = changes; len(changes) == 0 {
				delete(pending, earlier.account)
			}
		}
	}
	return nil
}

// mailClause says how a mail address has changed; "" if it has not.
func mailClause(before, now string) string {
	switch {
	case before == now:
		return ""
	case before == "":
		return "; its mail address is now " + now
	case now == "":
		return "; its mail address " + before + " was removed"
	}
	return "; its mail address changed from " + before + " to " + now
}
