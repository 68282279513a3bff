package officer

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
	"parley/webfront/internal/download"
)

var itemStatuses = map[string]reviews.Status{
	"open": reviews.Open, "escalated": reviews.Escalated, "overdue": reviews.Overdue, "closed": reviews.Closed,
	"kept": reviews.Kept, "all": reviews.All,
}

var itemListParams = []core.Param{
	{Name: "supervision", Doc: "its name or number; 0: the queue of the compliance officers"},
	{Name: "status", Values: []string{"open", "escalated", "overdue", "closed", "kept", "all"},
		Doc: "default: open, or the status that the verdict implies"},
	{Name: "verdict", Values: []string{"no-issue", "false-positive", "violation", "escalated"}, Doc: "the latest one"},
	{Name: "author", Many: true, Exists: objects.IsAuthor, Doc: "written by these people, under any address"},
	{Name: "policy", Doc: "matches of this content policy, even a removed one"},
	{Name: "since", Kind: "date-time", Doc: "not written earlier, RFC 3339"},
	{Name: "until", Kind: "date-time", Doc: "not written later, RFC 3339"},
	{Name: "after", Doc: "the last item of the page before"},
	{Name: core.ResultSize.Name, Kind: "integer", Doc: "0 to 500; default 25"},
	{Name: "csv", Kind: "boolean", Doc: "answer with all selected items as a CSV file for a spreadsheet"},
}

func (a *API) listReviewItems(w http.ResponseWriter, r *http.Request) error {
	review, err := a.ReviewFor(r)
	if err != nil {
		return err
	}
	query := core.QueryOf(r)
	filter, size := itemFilterIn(query, review), query.PageSize()
	if query.Err != nil {
		return query.Err
	}
	if err := checkPolicyName(r, review, filter.Policy); err != nil {
		return err
	}
	core.WarnOfStrangers(w, review.State, filter.Authors)
	if query.Get("csv") == "true" {
		return a.answerItemTable(w, r, review, filter)
	}
	page, err := review.List(r.Context(), filter, size)
	if err != nil {
		return err
	}
	if err := a.recordItemList(r); err != nil {
		return err
	}
	if page.More {
		next := adminapi.MoreBySize
		if len(page.Items) > 0 {
			next = "after=" + page.Items[len(page.Items)-1].Item
		}
		w.Header().Add(adminapi.MoreHeader, next)
	}
	warnOfUnknownPolicies(w, page.PolicyUnknown)
	return answer.JSON(w, http.StatusOK, page.Items)
}

func (a *API) answerItemTable(w http.ResponseWriter, r *http.Request, review *desk.Review, f *desk.ItemFilter) error {
	table, err := review.Table(r.Context(), f)
	if err != nil {
		return err
	}
	if err := a.recordItemList(r); err != nil {
		return err
	}
	warnOfUnknownPolicies(w, table.PolicyUnknown)
	if table.NotedReports > 0 {
		w.Header().Add(adminapi.WarningHeader, fmt.Sprintf("reported messages with notes: %d. Colleagues' names "+
			"are replaced, but a note can describe a reporter, so read the notes before you pass the file on",
			table.NotedReports))
	}
	return download.Table(w, "review-items.csv", table.Rows)
}

// recordItemList names no room, author or period. Beside the id of a report, in this record or in the officer's next
// one, they would show what was reported.
func (a *API) recordItemList(r *http.Request) error {
	recorded := url.Values{}
	for _, name := range []string{"supervision", "status", "verdict", "after", core.ResultSize.Name, "csv"} {
		recorded[name] = r.URL.Query()[name]
	}
	return a.SubmitRead(r, core.PendingRead{
		Scope: event.Disclosure{Details: true}, Shown: new([]event.Hit),
		Question: strings.TrimSuffix("/review/items?"+recorded.Encode(), "?"),
	})
}

func warnOfUnknownPolicies(w http.ResponseWriter, items int) {
	if items > 0 {
		w.Header().Add(adminapi.WarningHeader, fmt.Sprintf("items that are left out because their matches were "+
			"erased with their texts: %d. To see them, do not filter by policy", items))
	}
}

// itemFilterIn reads a filter. The query keeps the first refusal.
func itemFilterIn(query *core.Query, review *desk.Review) *desk.ItemFilter {
	filter := &desk.ItemFilter{
		Verdict: event.Verdict(objects.Lower(query.Get("verdict"))), Authors: query.People(review.State, "author"),
		Policy: strings.TrimSpace(query.Get("policy")), Written: query.Period("since", "until"),
	}
	var err error
	filter.Status, err = statusFor(objects.Lower(query.Get("status")), filter.Verdict)
	query.Fail(err)
	filter.Queues, err = queuesNamed(review, query.Get("supervision"))
	query.Fail(err)
	if query.Get("after") != "" {
		filter.After, err = reviews.ParseID(query.Get("after"))
		query.Fail(err)
	}
	return filter
}

// statusFor returns the status with a name, or else the one that a verdict implies.
func statusFor(name string, verdict event.Verdict) (reviews.Status, error) {
	status := itemStatuses[name]
	switch {
	case name == "" && verdict.Closes():
		return reviews.Closed, nil
	case name == "":
		return reviews.Open, nil
	case verdict != "" && status != reviews.All && status != reviews.Kept &&
		verdict.Closes() != (status == reviews.Closed):
		return 0, chat.Refuse(chat.CodeInvalid, "no %s item has the verdict %s; choose the status all", name, verdict).
			InField("status")
	}
	return status, nil
}

// checkPolicyName refuses a misspelt name, which would look like a policy without matches. Somebody who may not read
// content policies must not be able to test for their names.
func checkPolicyName(r *http.Request, review *desk.Review, name string) error {
	if name == "" || !review.Roles.May(roles.SupervisionRead) {
		return nil
	}
	known, err := review.HasHadPolicy(r.Context(), name)
	if err != nil || known {
		return err
	}
	return chat.Refuse(chat.CodeNotFound, "there has never been a content policy %q", name).InField("policy")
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
