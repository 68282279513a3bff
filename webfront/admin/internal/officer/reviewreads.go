package officer

import (
	"net/http"
	"net/url"
	"slices"

	"parley/internal/front/answer"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

var aroundParam = core.Param{
	Name: "around", Kind: "integer", Doc: "messages on either side, 0 to 10; default 10; 0 also leaves out the thread",
}

func (a *API) displayItems(w http.ResponseWriter, r *http.Request) error {
	v := core.QueryOf(r)
	ids, err := parseItemIDs(v.Values["item"])
	if err != nil {
		return err
	}
	around, err := core.Number(v.Values, aroundParam, desk.ContextReach)
	if err != nil || around > desk.ContextReach {
		return chat.Refuse(chat.CodeInvalid,
			"around=%q is not a number from 0 to %d", v.Get("around"), desk.ContextReach).InField("around")
	}
	review, err := a.ReviewFor(r)
	if err != nil {
		return err
	}
	var items []desk.ItemInContext
	for _, id := range ids {
		item, err := review.InContext(r.Context(), id, around)
		if err != nil {
			return err
		}
		items = append(items, item)
	}
	for _, read := range readsOfItems(items) {
		if err := a.SubmitRead(r, read); err != nil {
			return err
		}
	}
	// The records count as a display of all verdicts before them, so the answer must have these.
	if review, err = a.ReviewFor(r); err != nil {
		return err
	}
	for i := range items {
		if err := review.UpdateVerdicts(r.Context(), &items[i]); err != nil {
			return err
		}
		items[i].HideFileIDs()
	}
	return answer.JSON(w, http.StatusOK, items)
}

// readsOfItems returns a record for each report, and one for the other items of each queue. The report of a
// supervision contains its records, so they must name nothing else.
func readsOfItems(items []desk.ItemInContext) []core.PendingRead {
	var reads []core.PendingRead
	var queues []event.SupervisionID
	byQueue := map[event.SupervisionID][]*desk.ItemInContext{}
	for i := range items {
		item := &items[i]
		if item.Report != nil {
			reads = append(reads, readOfReport(item))
			continue
		}
		queue := item.ID().Supervision
		if byQueue[queue] == nil {
			queues = append(queues, queue)
		}
		byQueue[queue] = append(byQueue[queue], item)
	}
	for _, queue := range queues {
		reads = append(reads, readOfQueue(byQueue[queue]))
	}
	return reads
}

// readOfReport names the item, but neither its room nor its messages, because in a direct conversation these identify
// the reporter. So its scope, which must not be narrower than the answer, is all rooms.
func readOfReport(item *desk.ItemInContext) core.PendingRead {
	return core.PendingRead{
		Scope:    event.Disclosure{Messages: true, Details: true},
		Question: desk.DisplayQuestion(item.ID()),
		Items:    &[]event.ReviewItem{item.ID()},
	}
}

func readOfQueue(items []*desk.ItemInContext) core.PendingRead {
	scope, query := event.Disclosure{Details: true}, url.Values{}
	var shown []event.Hit
	var ids []event.ReviewItem
	var quoted []event.FileHit
	for _, item := range items {
		if item.File != nil && len(item.Texts) > 0 {
			quoted = append(quoted, event.FileHit{Room: item.RoomID, File: item.File.ID})
		}
		query.Add("item", item.Item)
		ids = append(ids, item.ID())
		shown = append(shown, desk.Shown(item.RoomID, item.Messages())...)
		scope.Rooms = append(scope.Rooms, item.RoomID)
		for _, original := range desk.OriginalsShown(item.Messages()) {
			shown, scope.Rooms = append(shown, original), append(scope.Rooms, original.Room)
		}
	}
	if slices.Contains(scope.Rooms, "") { // a text outside rooms, such as a profile
		scope.Rooms = nil
	}
	shown = withoutRepeats(shown)
	scope.Messages = len(shown) > 0
	return core.PendingRead{
		Scope: scope, Question: "/review/context?" + query.Encode(), Shown: &shown, Items: &ids, Excerpts: quoted,
	}
}

func withoutRepeats(messages []event.Hit) []event.Hit {
	var distinct []event.Hit
	seen := map[event.Hit]bool{}
	for _, message := range messages {
		if !seen[message] {
			seen[message] = true
			distinct = append(distinct, message)
		}
	}
	return distinct
}

func (a *API) getFileOfItem(w http.ResponseWriter, r *http.Request) error {
	id, err := reviews.ParseID(r.PathValue("item"))
	if err != nil {
		return err
	}
	review, err := a.ReviewFor(r)
	if err != nil {
		return err
	}
	item, err := review.InContext(r.Context(), id, desk.ContextReach)
	if err != nil {
		return err
	}
	asked := askedFile(r)
	file, inContext := item.FindFile(asked)
	if !inContext {
		return chat.Refuse(chat.CodeNotFound, "the context of item %s has no file with the id %q", id, asked)
	}
	var read core.PendingRead
	if item.Report != nil { // as in readOfReport
		read.Question = desk.FileQuestion(id)
		read.Scope = event.Disclosure{Files: true}
	}
	room, _ := review.State.Room(item.RoomID)
	return a.sendFile(w, r, &room, file.ID, file.Name, read)
}
