package officer

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/userinput"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/internal/core"
	"parley/webfront/internal/desk"
)

var itemStatuses = map[string]reviews.Status{
	"open": reviews.Open, "escalated": reviews.Escalated, "overdue": reviews.Overdue, "closed": reviews.Closed,
}

func (a *API) reviewRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/review/queues", Right: roles.Review, Out: []adminapi.ReviewQueue{},
			Summary: "The review queues of the caller, with their numbers of items", Handle: a.listReviewQueues},
		{Method: "GET", Path: "/review/items", Right: roles.Review, Recorded: true, Out: []adminapi.ReviewItem{},
			Summary: "Items that the caller can review, without texts; open ones by queue, day and room",
			Params: []core.Param{
				{Name: "supervision", Doc: "its name or number; 0: the queue of the compliance officers"},
				{Name: "status", Values: []string{"open", "escalated", "overdue", "closed"}, Doc: "default: open"},
				{Name: "after", Doc: "the last item of the page before"},
				{Name: core.ResultSize.Name, Kind: "integer", Doc: "0 to 500; default 25"},
			}, Handle: a.listReviewItems},
		{Method: "GET", Path: "/review/context", Right: roles.Review, Recorded: true, Out: []desk.ItemInContext{},
			Summary: "Display review items with their texts and context; only displayed items can be decided",
			Params:  []core.Param{{Name: "item", Many: true, Doc: "1 to 50 ids, such as 1-4711"}, aroundParam},
			Handle:  a.displayItems},
		{Method: "GET", Path: "/review/items/{item}/file", Right: roles.Review, Recorded: true, File: true,
			Summary: "The content of a file in the context of a review item",
			Params:  []core.Param{{Name: "file", Doc: "its id in the item; required"}}, Handle: a.getFileOfItem},
		{Method: "POST", Path: "/review/close", Right: roles.Review,
			In: adminapi.CloseItems{}, Out: adminapi.ItemsReviewed{},
			Summary: "Close review items with a verdict, all of them or none",
			Params:  []core.Param{core.WhatIf}, Handle: core.WithBody(a.Server, a.closeItems)},
		{Method: "POST", Path: "/review/items/{item}/escalate", Right: roles.Review,
			In: adminapi.EscalateItem{}, Out: adminapi.ItemsReviewed{},
			Summary: "Leave the verdict on a review item to another person",
			Params:  []core.Param{core.WhatIf}, Handle: core.WithBody(a.Server, a.escalateItem)},
	}
}

// reviewFor returns the review queue as the caller of a request may see it.
func (a *API) reviewFor(r *http.Request) (*desk.Review, error) {
	d, caller := a.Desk(), core.CallerOf(r)
	d.Threads = a.ThreadIndex(r.Context())
	queue, err := a.ReviewQueue(r.Context())
	return &desk.Review{Desk: d, Queue: queue, Reviewer: caller.Who, Roles: caller.Roles, Now: a.Now()}, err
}

func (a *API) listReviewQueues(w http.ResponseWriter, r *http.Request) error {
	review, err := a.reviewFor(r)
	if err != nil {
		return err
	}
	out := []adminapi.ReviewQueue{}
	for _, id := range review.Queues() {
		counts, err := review.Queue.CountFor(review.State, review.Reviewer, id, review.Now)
		if err != nil {
			return err
		}
		s, _ := review.State.Supervision(id)
		out = append(out, adminapi.ReviewQueue{ID: id, Supervision: s.Name, Open: counts.Open, Overdue: counts.Overdue})
	}
	return answer.JSON(w, http.StatusOK, out)
}

func (a *API) listReviewItems(w http.ResponseWriter, r *http.Request) error {
	review, err := a.reviewFor(r)
	if err != nil {
		return err
	}
	v := core.QueryOf(r)
	page := desk.ItemPage{Status: itemStatuses[cmp.Or(objects.Lower(v.Get("status")), "open")], Size: v.PageSize()}
	page.Queues, err = queuesNamed(review, v.Get("supervision"))
	v.Fail(err)
	if v.Get("after") != "" {
		page.After, err = reviews.ParseID(v.Get("after"))
		v.Fail(err)
	}
	if v.Err != nil {
		return v.Err
	}
	items, more, err := review.List(r.Context(), page)
	if err != nil {
		return err
	}
	if more {
		next := adminapi.MoreBySize
		if len(items) > 0 {
			next = "after=" + items[len(items)-1].Item
		}
		w.Header().Add(adminapi.MoreHeader, next)
	}
	// The record names no rooms, because the room of a report can identify the reporter.
	return a.answerPage(w, r, event.Disclosure{Details: true}, items)
}

// queuesNamed returns the reviewer's queue with a name or number, or without a name all of them.
func queuesNamed(review *desk.Review, name string) ([]event.SupervisionID, error) {
	assigned := review.Queues()
	if name == "" {
		return assigned, nil
	}
	queue, known := event.OfficersQueue, true
	if name != "0" {
		found, err := objects.FindSupervision(review.State, name)
		queue, known = found.ID, err == nil
	}
	if !known || !slices.Contains(assigned, queue) {
		return nil, chat.Refuse(chat.CodeNotFound, "you review no supervision %q", name)
	}
	return []event.SupervisionID{queue}, nil
}

// parseItemIDs reads ids that are separated by commas or blanks. A repeated id counts once.
func parseItemIDs(texts []string) ([]event.ReviewItem, error) {
	var ids []event.ReviewItem
	for text := range strings.FieldsSeq(strings.Join(userinput.Split(texts), " ")) {
		id, err := reviews.ParseID(text)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
		if len(ids) > chat.MaxBulkItems {
			return nil, chat.Refuse(chat.CodeTooLarge, "name at most %d items at a time", chat.MaxBulkItems)
		}
	}
	if len(ids) == 0 {
		return nil, chat.Refuse(chat.CodeInvalid, "name at least one item")
	}
	return ids, nil
}

func (a *API) closeItems(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.CloseItems) error {
	verdict := event.Verdict(objects.Lower(c.Verdict))
	if !verdict.Closes() {
		return chat.Refuse(chat.CodeInvalid, "%q is no verdict; use no-issue, false-positive or violation", c.Verdict)
	}
	return a.submitVerdict(w, r, o, c.Items, &chatcmd.ReviewItems{Verdict: verdict, Note: c.Note})
}

func (a *API) escalateItem(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.EscalateItem) error {
	cmd := &chatcmd.ReviewItems{Verdict: event.VerdictEscalated, Note: c.Note}
	return a.submitVerdict(w, r, o, []string{r.PathValue("item")}, cmd)
}

// submitVerdict completes a command with what the queue knows of some items, and submits it.
func (a *API) submitVerdict(
	w http.ResponseWriter, r *http.Request, o chat.Origin, items []string, cmd *chatcmd.ReviewItems,
) error {
	ids, err := parseItemIDs(items)
	if err != nil {
		return err
	}
	review, err := a.reviewFor(r)
	if err != nil {
		return err
	}
	reviewed := adminapi.ItemsReviewed{Count: len(ids), Verdict: cmd.Verdict}
	for _, id := range ids {
		if _, err := review.Item(id); err != nil { // first, so that no other refusal shows that the item exists
			return err
		}
		reviewed.Items = append(reviewed.Items, id.String())
	}
	cmd.AsOf = review.State.Offset()
	if cmd.Items, err = review.Queue.ForVerdict(o.By, ids); err != nil {
		return err
	}
	return a.Submit(w, r, o, cmd, func(out chat.Outcome) error {
		reviewed.Offset = out.Offset
		return answer.JSON(w, http.StatusOK, reviewed)
	})
}
