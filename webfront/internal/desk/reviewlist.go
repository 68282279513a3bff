package desk

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/views/auditindex"
	"parley/internal/views/reviews"
	"parley/log/event"
)

// ItemFilter selects review items. Queues and Status are required.
type ItemFilter struct {
	Queues  []event.SupervisionID // ascending
	Status  reviews.Status
	Verdict event.Verdict // the latest one
	Authors []event.Principal
	Policy  string
	Written event.Period
	After   event.ReviewItem // the last item of the page before
}

// ItemPage is a part of the review queue.
type ItemPage struct {
	Items []adminapi.ReviewItem
	More  bool
	// PolicyUnknown counts the items that a filter by policy has left out, because their matches are erased.
	PolicyUnknown int
}

// List returns a page of items. It does not name reporters: only opening a report does.
func (r *Review) List(ctx context.Context, filter *ItemFilter, size int) (ItemPage, error) {
	page := ItemPage{Items: []adminapi.ReviewItem{}}
	unknown, err := r.eachItem(ctx, filter, func(item *reviews.Item) (bool, error) {
		if len(page.Items) == size {
			page.More = true
			return false, nil
		}
		listed, err := r.listed(ctx, item)
		page.Items = append(page.Items, listed)
		return true, err
	})
	page.PolicyUnknown = unknown
	return page, err
}

func (r *Review) listed(ctx context.Context, item *reviews.Item) (adminapi.ReviewItem, error) {
	out, err := r.summary(ctx, item)
	if item.IsReport() {
		r.maskNotes(&out, item)
	}
	return out, err
}

// eachItem visits the items that the reviewer may see and a filter selects, until visit returns false or an error.
func (r *Review) eachItem(
	ctx context.Context, filter *ItemFilter, visit func(*reviews.Item) (bool, error),
) (policyUnknown int, err error) {
	parts, err := r.partsOf(filter)
	if err != nil {
		return 0, err
	}
	authors := r.State.People().Find(filter.Authors...)
	consider := func(item *reviews.Item) (bool, error) {
		if !filter.admits(item, authors, r.Now) || !r.maySee(item) {
			return true, nil
		}
		if filter.Status == reviews.Kept { // the queue does not know whether the text still exists
			if summary, err := r.summary(ctx, item); err != nil || !summary.Kept {
				return true, err
			}
		}
		if filter.Policy == "" {
			return visit(item)
		}
		policies, err := r.policiesOf(item)
		if slices.ContainsFunc(policies, func(name string) bool { return strings.EqualFold(name, filter.Policy) }) {
			return visit(item)
		}
		if item.Match != 0 && len(policies) == 0 {
			policyUnknown++
		}
		return true, err
	}
	for _, part := range parts {
		goOn, skipsReports := true, filter.hasReportsFirst() && part.Status != reviews.OpenReports
		var visitErr error
		err := r.Queue.List(part, func(item *reviews.Item) bool {
			if !skipsReports || !item.IsReport() {
				goOn, visitErr = consider(item)
			}
			return goOn && visitErr == nil && ctx.Err() == nil
		})
		if err := cmp.Or(err, visitErr, ctx.Err()); err != nil || !goOn {
			return policyUnknown, err
		}
	}
	return policyUnknown, nil
}

// hasReportsFirst reports whether the filter selects only items that wait.
func (f *ItemFilter) hasReportsFirst() bool {
	return f.Status != reviews.Closed && f.Status != reviews.Kept && f.Status != reviews.All
}

// admits checks all that needs no event of the audit log.
func (f *ItemFilter) admits(item *reviews.Item, authors event.Tenures, now event.Time) bool {
	return f.Status.Includes(item, now) &&
		(f.Verdict == "" || item.Verdict == f.Verdict) &&
		(len(f.Authors) == 0 || authors.Has(item.Author, item.WrittenAt)) &&
		(f.Written.Since == 0 || item.WrittenAt >= f.Written.Since) &&
		(f.Written.Until == 0 || item.WrittenAt <= f.Written.Until)
}

// partsOf returns the lists of the projection that remain to be read, in their order.
func (r *Review) partsOf(filter *ItemFilter) ([]reviews.Selection, error) {
	after := filter.After
	inReports := filter.hasReportsFirst() && slices.Contains(filter.Queues, event.OfficersQueue)
	if after != (event.ReviewItem{}) {
		previous, err := r.Item(after) // the place of an unseen item in the list would reveal its room
		if err != nil {
			return nil, err
		}
		inReports = inReports && previous.IsReport()
	}
	var parts []reviews.Selection
	if inReports {
		parts = append(parts, reviews.Selection{Status: reviews.OpenReports, After: after.Offset})
		after = event.ReviewItem{}
	}
	for _, queue := range filter.Queues {
		part := reviews.Selection{Queue: queue, Status: filter.Status, Now: r.Now}
		if queue == after.Supervision {
			part.After = after.Offset
		}
		if queue >= after.Supervision {
			parts = append(parts, part)
		}
	}
	return parts, nil
}

// policiesOf returns the names of the content policies that match an item. They are erased with its text.
func (r *Review) policiesOf(item *reviews.Item) ([]string, error) {
	if item.Match == 0 {
		return nil, nil
	}
	matched, err := r.matchOf(item)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, match := range matched.Matches {
		if !slices.Contains(names, match.Policy) {
			names = append(names, match.Policy)
		}
	}
	return names, nil
}

// HasHadPolicy reports whether a content policy exists or was removed.
func (d *Desk) HasHadPolicy(ctx context.Context, name string) (bool, error) {
	_, found := d.State.ContentPolicy(name)
	if found {
		return true, nil
	}
	err := d.each(ctx, 1, d.State.Offset(), func(e *event.Envelope) error {
		removed, isRemoval := e.Event.(*event.ContentPolicyRemoved)
		found = found || isRemoval && strings.EqualFold(removed.Policy, name)
		return nil
	}, auditindex.All{auditindex.Kinds(event.KindContentPolicyRemoved)})
	return found, err
}
