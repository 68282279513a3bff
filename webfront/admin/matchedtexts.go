package admin

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/views/erasure/traces"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// matchedTexts returns the requests that erase the texts of content policies, such as blocked messages, that a removal
// would select if they were messages. A preview counts them, because its number of messages lacks them.
func (x *removal) matchedTexts(ctx context.Context, w http.ResponseWriter, sel core.Selection, isPreview bool,
) ([]chat.Request, error) {
	_, wholeRoom := x.whole.(*chat.RemoveRoom) // they become leftovers
	if x.hide || x.quotes == nil || len(sel.IDs) > 0 || wholeRoom {
		return nil, nil
	}
	filter := sel.Filter(x.s)
	commands, erased, kept, err := x.a.Traces.MatchedTexts(ctx, x.s, x.room.ID, func(m traces.MatchedText) bool {
		if x.approval != nil {
			_, wasAsked := slices.BinarySearch(x.onlyTexts, m.Offset)
			return wasAsked
		}
		return filter.Means(m.By, m.At, m.Text) && (sel.Query.Text == "" || filter.HasSigns(m.Text))
	})
	if err != nil {
		return nil, err
	}
	var reqs []chat.Request
	for _, c := range commands {
		if err := x.quotes.AddMatched(ctx, c.Events); err != nil {
			return nil, err
		}
		reqs = append(reqs, chat.Request{Origin: core.PartOrigin(x.o, fmt.Sprint("matches ", c.Events)), Command: c})
	}
	const texts = "blocked messages and other texts of content policies"
	if erased > 0 && isPreview {
		w.Header().Add(adminapi.WarningHeader, fmt.Sprintf("%s that this removal includes: %d", texts, erased))
	}
	if kept > 0 {
		w.Header().Add(adminapi.WarningHeader,
			fmt.Sprintf("%s that stay because a legal hold or a minimum retention covers them: %d", texts, kept))
	}
	return reqs, nil
}

// textsErasedBy returns, ascending, the events whose texts a request for approval has asked to erase.
func textsErasedBy(plan chat.Plan) (events []event.Offset) {
	for _, c := range plan.Commands {
		if erase, ok := c.(*chat.EraseTexts); ok {
			events = append(events, erase.Events...)
		}
	}
	slices.Sort(events)
	return events
}
