package officer

import (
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
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

func (a *API) reviewRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/review/queues", Right: roles.Review, Out: []adminapi.ReviewQueue{},
			Summary: "The review queues of the caller, with their numbers of items", Handle: a.listReviewQueues},
		{Method: "GET", Path: "/review/items", Right: roles.Review, Recorded: true, Out: []adminapi.ReviewItem{},
			Summary: "Items that the caller can review, with notes and actions but without texts; " +
				"of open ones first the reports, then the others by queue, day and room",
			Params: itemListParams, Handle: a.listReviewItems},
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
		{Method: "POST", Path: "/review/items/{item}/release", Right: roles.HoldChange, Out: adminapi.ItemsReviewed{},
			Summary: "Let retention and the erasure of a person take the text that a violation keeps",
			Params:  []core.Param{core.WhatIf}, Handle: a.releaseItem},
	}
}

func (a *API) listReviewQueues(w http.ResponseWriter, r *http.Request) error {
	review, err := a.ReviewFor(r)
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
		queue := adminapi.ReviewQueue{ID: id, Supervision: s.Name, Open: counts.Open, Overdue: counts.Overdue}
		if id == event.OfficersQueue && review.Roles.Has(roles.ComplianceOfficer) {
			reports, err := review.Queue.WaitingReports(review.State, review.Reviewer)
			if err != nil {
				return err
			}
			queue.Reports = len(reports)
		}
		out = append(out, queue)
	}
	return answer.JSON(w, http.StatusOK, out)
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

func (a *API) releaseItem(w http.ResponseWriter, r *http.Request) error {
	id, err := reviews.ParseID(r.PathValue("item"))
	if err != nil {
		return err
	}
	review, err := a.ReviewFor(r)
	if err != nil {
		return err
	}
	item, err := review.Item(id)
	if err != nil {
		return err
	}
	origin, err := a.Origin(r, nil)
	if err != nil {
		return err
	}
	command := &chatcmd.ReleaseViolation{Facts: item.ItemFacts, Verdict: item.KeptBy, AsOf: review.State.Offset()}
	return a.Submit(w, r, origin, command, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK,
			adminapi.ItemsReviewed{Items: []string{id.String()}, Count: 1, Verdict: item.Verdict, Offset: out.Offset})
	})
}

// submitVerdict completes a command with what the queue knows of some items, and submits it.
func (a *API) submitVerdict(
	w http.ResponseWriter, r *http.Request, o chat.Origin, items []string, cmd *chatcmd.ReviewItems,
) error {
	ids, err := parseItemIDs(items)
	if err != nil {
		return err
	}
	review, err := a.ReviewFor(r)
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
