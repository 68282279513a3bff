package desk

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/views/reviews"
)

// ItemTable has review items for a CSV file.
type ItemTable struct {
	Rows          [][]string // the first one is the head
	NotedReports  int        // how many of the items are reports with a note
	PolicyUnknown int        // as in ItemPage
}

// Table returns all items that a filter selects.
func (r *Review) Table(ctx context.Context, filter *ItemFilter) (ItemTable, error) {
	table := ItemTable{Rows: [][]string{{
		"Item", "Supervision", "Sources", "Policies", "Written (UTC)", "Author", "Address", "Room", "Message",
		"Status", "Due (UTC)", "Verdict", "Reviewer", "Decided (UTC)", "Bulk", "Note", "Earlier verdicts", "Actions",
	}}}
	unknown, err := r.eachItem(ctx, filter, func(item *reviews.Item) (bool, error) {
		listed, err := r.listed(ctx, item)
		if err != nil {
			return false, err
		}
		table.Rows = append(table.Rows, itemRow(&listed, item.IsReport()))
		if item.IsReport() && (listed.Note != "" || len(listed.Verdicts) > 1) {
			table.NotedReports++
		}
		return true, nil
	})
	table.PolicyUnknown = unknown
	return table, err
}

func itemRow(item *adminapi.ReviewItem, isReport bool) []string {
	written, room, message := second(item.At), item.Room, ""
	if isReport { // people pass the file on, and the conversation of a message can identify its reporter
		written, room = written[:len(time.DateOnly)], ""
	} else if item.MessageID != 0 {
		message = strconv.FormatUint(item.MessageID, 10)
	}
	var reviewer, decided, bulk string
	var earlier, actions []string
	if count := len(item.Verdicts); count > 0 {
		latest := item.Verdicts[count-1]
		reviewer, decided, bulk = latest.By.Address(), second(latest.At), "no"
		if latest.Bulk {
			bulk = "yes"
		}
		for _, v := range item.Verdicts[:count-1] {
			line := fmt.Sprintf("%s by %s at %s: %s", v.Verdict, v.By.Address(), second(v.At), v.ShownNote())
			earlier = append(earlier, strings.TrimSuffix(line, ": "))
		}
	}
	for _, action := range item.Actions {
		when := "at " + second(action.At)
		if isReport { // the time would lead to one event, which names the message
			when = "on " + second(action.At)[:len(time.DateOnly)]
		}
		// The name of a legal hold would tell an examiner of an unrelated lawsuit.
		actions = append(actions, fmt.Sprintf("%s by %s %s", action.Action, action.By.Address(), when))
	}
	return []string{
		item.Item, item.Supervision, strings.Join(item.Sources, ", "), strings.Join(item.Policies, ", "), written,
		item.AuthorName, item.Author.Address(), room, message, item.Status, second(item.Due), string(item.Verdict),
		reviewer, decided, bulk, item.Note, strings.Join(earlier, "\n"), strings.Join(actions, "\n"),
	}
}
