package desk

import (
	"context"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// Review is the review queue as one person may see it, for one request.
type Review struct {
	*Desk
	Queue    *reviews.Queue
	Reviewer event.Principal
	Roles    roles.Set
	Now      event.Time

	actionCache  actionCache
	accountNames nameSet                           // nil until a note needs them
	names        teller                            // remembers the names of removed rooms
	exceptions   map[event.Offset]policyExceptions // by the revision of their content policy
	flaggedFiles map[event.ReviewItem]*flaggedFile
}

// Queues returns the reviewer's queues, ascending.
func (r *Review) Queues() []event.SupervisionID {
	var assigned []event.SupervisionID
	if r.State.MayReviewQueue(r.Reviewer, r.Roles, event.OfficersQueue) {
		assigned = append(assigned, event.OfficersQueue)
	}
	for supervision := range r.State.Supervisions() {
		if r.State.MayReviewQueue(r.Reviewer, r.Roles, supervision.ID) {
			assigned = append(assigned, supervision.ID)
		}
	}
	return assigned
}

// maySee also hides items that are newer than the state, which cannot tell who is involved in them.
func (r *Review) maySee(item *reviews.Item) bool {
	return item.ID.Offset <= r.State.Offset() && r.State.MayReview(r.Reviewer, r.Roles, &item.ItemFacts)
}

// Item returns an item. One that the reviewer may not see is refused like one that does not exist.
func (r *Review) Item(id event.ReviewItem) (*reviews.Item, error) {
	item, exists, err := r.Queue.Item(id)
	if err != nil {
		return nil, err
	}
	if !exists || !r.maySee(&item) {
		return nil, chat.RefuseReviewItem(id)
	}
	return &item, nil
}

// summary returns an item without its texts. The notes on a report may name the reporter.
func (r *Review) summary(ctx context.Context, item *reviews.Item) (out adminapi.ReviewItem, err error) {
	supervision, _ := r.State.Supervision(item.ID.Supervision)
	author := r.actor(item.Author, item.WrittenAt)
	out = adminapi.ReviewItem{
		Item: item.ID.String(), Supervision: supervision.Name, Sources: sourcesOf(item),
		Status: statusOf(item), Verdict: item.Verdict, RoomID: item.Room, MessageID: item.MessageID,
		Author: author.By, AuthorName: author.Name, At: item.WrittenAt.String(),
		Due: item.Due.String(), Overdue: item.IsOverdue(r.Now), BulkAllowed: !item.NeedsOwnVerdict(),
	}
	if item.Room != "" {
		r.names.Desk = r.Desk
		if _, out.Room, err = r.names.room(ctx, item.Room); err != nil {
			return out, err
		}
	}
	if out.Policies, err = r.policiesOf(item); err != nil {
		return out, err
	}
	if out.Verdicts, err = r.verdictsOn(ctx, item); err != nil {
		return out, err
	}
	if len(out.Verdicts) > 0 {
		out.Note = out.Verdicts[len(out.Verdicts)-1].ShownNote()
	}
	file, err := r.fileOf(ctx, item)
	if err != nil {
		return out, err
	}
	out.MessageID = file.messageOr(item).MessageID
	out.Actions, err = r.actionsOn(ctx, file.messageOr(item))
	out.ActionSummary = kindsOfActions(out.Actions)
	out.Kept = item.KeptBy != 0 && !slices.ContainsFunc(out.Actions, erasesText)
	return out, err
}

func erasesText(action adminapi.ReviewAction) bool {
	return slices.Contains([]string{"removed", "replaced", "expired"}, action.Action)
}

func sourcesOf(item *reviews.Item) []string {
	var sources []string
	if item.IsReport() {
		sources = append(sources, "reported")
	}
	if item.Repeats != 0 {
		sources = append(sources, "repeated")
	}
	if item.Outcome != "" {
		sources = append(sources, string(item.Outcome))
	}
	if item.ForFile {
		sources = append(sources, "file")
	}
	if item.Period != 0 {
		sources = append(sources, "sample")
	}
	return sources
}

func statusOf(item *reviews.Item) string {
	switch {
	case item.Verdict == event.VerdictEscalated:
		return adminapi.ItemEscalated
	case item.IsOpen():
		return adminapi.ItemOpen
	}
	return adminapi.ItemClosed
}
