package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/internal/text/asread"
	"parley/internal/views/erasure/traces"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
	"parley/webfront/transfer/importer"
)

// hiddenPageIDs is the number of ids in one read of hidden messages, which few rooms have.
const hiddenPageIDs = 10_000

// removal takes messages out of a room: those that a query selects with all their versions, and the copies of their texts in
// other events. Or it only hides them.
type removal struct {
	a    *API
	s    *chat.State
	room chat.Room
	o    chat.Origin

	hide     bool
	template chat.RemoveMessages // of the commands that list messages
	// whole is a *chat.ClearRoom or a *chat.RemoveRoom, or nil. It takes the messages up to until, which need no list.
	whole chat.Command
	until event.Time

	keptVersions []event.Keep // see traces.Finder.KeptVersions
	heldVersions chat.Held    // those of them that whole would take

	// Of a removal that is approved: the messages that were asked for, unless it has whole, and the request that has all its commands.
	only      []event.MessageRef
	onlyTexts []event.Offset // ascending; see matchedTexts
	approval  func([]chat.Request) chat.Request

	firsts   map[uint64]bool // ids of the first versions of the messages that need a list, or may get a version that does
	from, to uint64          // their versions have ids in this range
	quotes   *traces.Quotes  // nil: the pool cannot erase other texts than those of messages
	keeping  []event.RoomID  // the rooms that hits looks at; nil: not known yet
	messages int             // that it takes
	left     int             // messages without history that whole leaves because of a hold
	spared   int             // messages that match the filter only without its punctuation
	further  []uint64        // first versions of the messages that only the compliance search finds by the filter
	replaced int             // messages that are not hidden because they have an administrator's text
	offset   event.Offset    // of its last event that removed something
	earliest event.Offset    // of the messages that it takes; 0: none

	deferred bool         // it erases nothing yet, because automatic deletion is paused
	hiddenAt event.Offset // of the last event that has hidden messages instead

	edits map[event.Principal][]importedEdit // that it takes, by author
}

func (a *API) newRemoval(s *chat.State, room chat.Room, o chat.Origin) *removal {
	x := &removal{a: a, s: s, room: room, o: o, template: chat.RemoveMessages{Room: room.ID}, firsts: map[uint64]bool{}, from: math.MaxUint64}
	if a.Traces != nil {
		x.quotes = x.a.Traces.QuotesBy(s, room.ID, x.hits)
	}
	return x
}

// resolveHolds lets the holds with rooms keep only what their custodians received or read, and continues with the state
// that results.
func (x *removal) resolveHolds(ctx context.Context) error {
	if x.hide {
		return nil
	}
	if err := x.a.core.ResolveHolds(ctx); err != nil {
		return err
	}
	if s := x.a.Pool.State(); s.Holds().Epoch() != x.s.Holds().Epoch() {
		x.s = s
		if x.quotes != nil {
			x.quotes = x.a.Traces.QuotesBy(s, x.room.ID, x.hits)
		}
	}
	return nil
}

// findKeptVersions prepares the clearing of a room. Any other removal takes all versions of a message, so the rules
// refuse it for the version that a hold covers.
func (x *removal) findKeptVersions(ctx context.Context) (err error) {
	if _, clears := x.whole.(*chat.ClearRoom); clears {
		x.keptVersions, err = x.a.Traces.KeptVersions(ctx, x.s, x.room.ID, x.s.Keeps(x.room.ID))
	}
	return err
}

// hits implements traces.Search: it searches again, in the rooms that have a hold or a shortest retention.
func (x *removal) hits(ctx context.Context, query event.Query, before event.Offset, withFiles bool,
) (out []event.RoomID, err error) {
	if x.keeping == nil {
		x.keeping = []event.RoomID{}
		for room := range x.s.Rooms() {
			if room.LastMessage > 0 && len(x.s.KeepsAt(room.ID, x.s.At())) > 0 {
				x.keeping = append(x.keeping, room.ID)
			}
		}
	}
	if len(x.keeping) == 0 {
		return nil, nil
	}
	sel := core.Selection{Query: query}
	if err := sel.AsSearch(ctx, x.a.core.Desk()); err != nil {
		return nil, err
	}
	if withFiles && sel.Typed != nil {
		if sel.InFiles, err = x.a.core.Desk().SearchFiles(ctx, query); err != nil {
			return nil, err
		}
	}
	if err := x.a.narrow(ctx, x.s, &sel, query.Text, nil); err != nil {
		return nil, err
	}
	for _, id := range x.keeping {
		room, _ := x.s.Room(id)
		for m, err := range x.a.core.Find(ctx, x.s, room, sel) {
			if err != nil {
				return nil, err
			}
			if m.Offset < before {
				out = append(out, id)
			}
			break // the others are later
		}
	}
	return out, nil
}

func firstVersion(m *core.StoredMessage) uint64 {
	return cmp.Or(m.Replaces.Original(), m.VersionOf, m.ID)
}

// choose reads the selected messages.
func (x *removal) choose(ctx context.Context, sel core.Selection) error {
	keeps, correctable := x.s.Keeps(x.room.ID), x.a.Now()-event.Time(chat.CorrectWithin)
	filter := sel.Filter(x.s)
	if err := sel.WithSearch(ctx, x.a.core.Desk()); err != nil {
		return err
	}
	for m, err := range x.a.core.Find(ctx, x.s, x.room, sel) {
		if err != nil {
			return err
		}
		if _, asked := slices.BinarySearchFunc(x.only, m.ID, func(r event.MessageRef, id uint64) int { return cmp.Compare(r.MessageID, id) }); x.only != nil && !asked {
			continue
		}
		if sel.Query.Text != "" {
			texts := m.AsRead().Texts(asread.Written)
			if !filter.Means(m.By, m.At, texts...) {
				x.further = append(x.further, firstVersion(&m))
				continue
			}
			if !filter.HasSigns(texts...) {
				x.spared++
				continue
			}
		}
		if x.whole != nil {
			if m.Unlogged && slices.ContainsFunc(keeps, func(k event.Keep) bool { return k.Covers(m.Offset, m.By, m.At) }) {
				x.left++
				continue
			}
			x.heldVersions.Look(x.keptVersions, 0, event.MessageRef{MessageID: m.ID, Offset: m.Offset}, m.By, m.At)
			if err := x.take(ctx, &m); err != nil {
				return err
			}
			if c, ok := x.whole.(*chat.ClearRoom); ok && m.Importer == "" {
				c.UpTo = max(c.UpTo, m.ID)
			}
		}
		listed := x.whole == nil || m.Newest != 0 || firstVersion(&m) != m.ID
		if listed {
			x.from, x.to = min(x.from, firstVersion(&m)), max(x.to, m.ID, m.Newest)
		}
		if m.VersionOf != 0 { // it does not know the newest version
			x.to = x.room.LastMessage
		}
		if listed || m.At >= correctable {
			x.firsts[firstVersion(&m)] = true
		}
	}
	x.to = min(x.to, x.room.LastMessage)
	slices.Sort(x.further)
	x.further = slices.DeleteFunc(slices.Compact(x.further), func(first uint64) bool { return x.firsts[first] })
	return x.reachOlderVersions(ctx)
}

// reachOlderVersions extends the range of ids to the older versions that were imported after the newest one.
func (x *removal) reachOlderVersions(ctx context.Context) error {
	if x.from > x.to || x.a.Traces == nil {
		return nil
	}
	for first, last := range x.room.IDPages(x.to+1, x.room.LastImported, hiddenPageIDs) {
		hidden, err := x.a.Traces.Hidden(ctx, x.s, x.room.ID, first, last)
		if err != nil {
			return err
		}
		for i := range hidden {
			if x.firsts[hidden[i].VersionOf] {
				x.to = hidden[i].ID
			}
		}
	}
	return nil
}

func (x *removal) take(ctx context.Context, m *core.StoredMessage) error {
	x.earliest = min(cmp.Or(x.earliest, m.Offset), m.Offset)
	x.noteEdit(&m.Message)
	if x.messages++; x.quotes == nil {
		return nil
	}
	return x.quotes.Add(ctx, &m.Message)
}

// lists returns the requests that remove the versions of the chosen messages in a range of ids. The refusal for holds,
// or for the shortest retention, covers all of them.
func (x *removal) lists(ctx context.Context, s *chat.State, from, to uint64) (reqs []chat.Request, err error) {
	if x.hide {
		return x.hides(ctx, s, from, to)
	}
	var parts []*chat.RemoveMessages
	var held chat.Held
	var early chat.Early
	keeps, periods, now, n := s.Keeps(x.room.ID), s.Shortest(x.room.ID), x.a.Now(), 0
	for m, err := range x.a.core.Messages(ctx, s, x.room.ID, from, to) {
		if err != nil {
			return nil, err
		}
		if !x.firsts[firstVersion(&m)] || x.whole != nil && m.At <= x.until {
			continue
		}
		if err := x.take(ctx, &m); err != nil {
			return nil, err
		}
		if n%chat.MaxRemoved == 0 {
			c := x.template
			parts = append(parts, &c)
		}
		n++
		c, ref := parts[len(parts)-1], event.MessageRef{MessageID: m.ID, Offset: m.Offset}
		c.Messages, c.Facts = append(c.Messages, ref), append(c.Facts, chat.Fact{By: m.By, At: m.At})
		held.Look(keeps, n, ref, m.By, m.At)
		early.Look(periods, ref, m.At, now)
	}
	for _, c := range parts {
		part := fmt.Sprintf("%d to %d", c.Messages[0].Offset, c.Messages[len(c.Messages)-1].Offset)
		reqs = append(reqs, chat.Request{Origin: core.PartOrigin(x.o, part), Command: c})
	}
	const what = "remove messages of room"
	return reqs, cmp.Or(early.Refusal(what, x.room.ID), held.Refusal(what, x.room.ID, s.HoldNotice()))
}

func (x *removal) erasing(commands []*chat.EraseTexts) (reqs []chat.Request) {
	o := x.o
	o.Reason = "" // it stands with the removal of the messages
	for _, c := range commands {
		part := fmt.Sprint("texts ", c.Events)
		if len(c.Deferred) > 0 {
			part = fmt.Sprint("deferred texts ", c.Deferred)
		}
		reqs = append(reqs, chat.Request{Origin: core.PartOrigin(o, part), Command: c})
	}
	return reqs
}

// run removes what a selection means, or answers what_if. done writes the answer after a removal.
//
// The words of other events go first, because only the messages tell which they are: a removal that is cut short can be
// repeated.
func (x *removal) run(w http.ResponseWriter, r *http.Request, sel core.Selection, done func() error) error {
	ctx := r.Context()
	if err := x.resolveHolds(ctx); err != nil {
		return err
	}
	if err := x.findKeptVersions(ctx); err != nil {
		return err
	}
	if err := x.choose(ctx, sel); err != nil {
		return err
	}
	reqs, held := x.lists(ctx, x.s, x.from, x.to)
	held = cmp.Or(held, x.heldVersions.Refusal("clear room", x.room.ID, x.s.HoldNotice()))
	if held != nil && x.whole == nil {
		return held
	}
	matched, err := x.matchedTexts(ctx, w, sel, core.AsksWhatIf(r))
	if err != nil {
		return err
	}
	reqs = append(matched, reqs...)
	var words []chat.Request
	var notes []*chat.EraseTexts
	_, wholeRoom := x.whole.(*chat.RemoveRoom)
	var doubtful, keptByHold, keptByRetention []event.Offset
	if x.quotes != nil {
		commands, _, err := x.quotes.Commands(ctx, wholeRoom)
		if err != nil {
			return err
		}
		notes = x.quotes.Notes()
		doubtful = x.quotes.Doubtful()
		keptByHold, keptByRetention = x.quotes.Protected()
		words, x.quotes = x.erasing(commands), nil
	}
	s, looked := x.a.Pool.Scratch(), error(nil)
	if x.whole != nil {
		looked = x.a.look(ctx, s, x.whole)
		reqs = append(reqs, chat.Request{Origin: x.o, Command: x.whole})
	}
	second := false
	for _, req := range slices.Backward(reqs) { // so that a refusal leaves everything as it is
		d, err := chat.Decide(s, req, x.a.core.TrialEnv())
		if err != nil {
			return heldRefusal(looked, heldRefusal(held, err))
		}
		second = second || len(d.Needs) > 0
		if d.Result.Duplicate { // they were erased before it, and what was posted since stays
			words, notes = nil, nil
		}
	}
	if held != nil {
		return held
	}
	if err := x.checkUnlinkedVersions(ctx, w); err != nil {
		return err
	}
	x.warn(w)
	warnOfProtectedSearches(w, "a legal hold", keptByHold)
	warnOfProtectedSearches(w, "a minimum retention", keptByRetention)
	warnOfDoubtfulSearches(w, doubtful)
	if x.approval != nil {
		reqs, words, second = []chat.Request{x.approval(append(words, reqs...))}, nil, false
	}
	if core.AsksWhatIf(r) {
		if !x.hide {
			x.a.warnOfPause(w)
		}
		return x.a.core.ForeseeRemoval(ctx, w, x.messages, append(reqs, words...)...)
	}
	if second {
		return x.a.core.Ask(ctx, w, x.o, commandsOf(reqs)...)
	}
	if err := x.a.eraseNotesBefore(ctx, reqs, notes); err != nil {
		return err
	}
	for _, req := range words {
		if _, err := x.a.core.Persist(ctx, req); err != nil {
			return err
		}
	}
	// Authors may have corrected a message meanwhile. They cannot once its newest version is gone.
	for read := x.room.LastMessage; len(reqs) > 0; {
		if err := x.submit(ctx, reqs); err != nil {
			return err
		}
		s = x.a.Pool.State()
		now, _ := s.Room(x.room.ID)
		if reqs, err = x.lists(ctx, s, read+1, now.LastMessage); err != nil {
			return err
		}
		read = now.LastMessage
	}
	x.leftovers(ctx)
	x.a.core.Confirmed(ctx, w, max(x.offset, x.hiddenAt))
	return done()
}

func (x *removal) submit(ctx context.Context, reqs []chat.Request) error {
	removed := 0
	for _, req := range reqs {
		res, err := x.a.core.Persist(ctx, req)
		if err != nil && removed > 0 {
			return importer.Stopped("removal", removed, x.messages, "messages", err)
		}
		if err != nil {
			return err
		}
		switch c := req.Command.(type) {
		case *chat.RemoveMessages:
			removed += len(c.Messages)
		case *chat.HideMessages:
			removed += len(c.Messages)
		}
		x.offset = res.Offset
		if err := x.hideIfDeferred(ctx, res.Offset); err != nil {
			return err
		}
	}
	return nil
}

// warn tells what stays, though the administrator may expect it to go.
func (x *removal) warn(w http.ResponseWriter) {
	if x.s.Began(&x.o) {
		w.Header().Add(adminapi.WarningHeader,
			"this request was carried out before, and the answer counts only what was left; "+
				"the events messages_removed in the log list all that it removed")
	}
	if x.left > 0 {
		w.Header().Add(adminapi.WarningHeader, fmt.Sprintf(
			"messages that stay because a legal hold keeps them: %d. "+
				"Only officers see them; remove them after the hold's release", x.left))
	}
	if x.spared > 0 {
		w.Header().Add(adminapi.WarningHeader, fmt.Sprintf(
			"messages that match the filter only without its punctuation, and so are not selected: %d. "+
				"To remove them too, leave the punctuation out, or name them by id", x.spared))
	}
	warnOfFurtherMessages(w, x.further)
	if x.replaced > 0 {
		w.Header().Add(adminapi.WarningHeader, fmt.Sprintf(
			"messages that stay because they have an administrator's text, "+
				"which can be removed but not hidden: %d", x.replaced))
	}
}

// warnOfFurtherMessages names the messages that the compliance search finds by the words of a filter, and that stay.
func warnOfFurtherMessages(w http.ResponseWriter, ids []uint64) {
	if len(ids) == 0 {
		return
	}
	core.AddWarning(w, fmt.Sprintf("further messages that the compliance search finds by another spelling or by the "+
		"name of a mentioned person, and that are not selected: %d. Read them with `parley message get --filter`. "+
		"To include them, repeat the command without --filter, and with %s", len(ids), idOption(ids)))
}

// idOption returns the option that selects some messages.
func idOption(ids []uint64) string {
	const mostListed = 50
	var listed []string
	for _, id := range ids[:min(len(ids), mostListed)] {
		listed = append(listed, strconv.FormatUint(id, 10))
	}
	advice := "--id " + strings.Join(listed, ",")
	if len(ids) > mostListed {
		advice += fmt.Sprintf(" for the first %d", mostListed)
	}
	return advice
}

// leftovers erases the replacement texts, topics and descriptions that belong to nothing any more.
func (x *removal) leftovers(ctx context.Context) {
	if x.hide || x.a.Traces == nil || x.a.isDeletionPaused() {
		return
	}
	commands, err := x.a.Traces.Leftovers(ctx, x.a.Pool.State(), x.room.ID)
	for _, req := range x.erasing(commands) {
		if err == nil {
			req.Origin = req.AsPool() // the pool would do it by itself, so it needs no approval
			_, err = x.a.Pool.Submit(ctx, req)
		}
	}
	if err != nil {
		x.a.Logger.Warn("topics or replacement texts could not be erased with a removal; the leader does it later", core.KeyErr, err)
	}
}

func (x *removal) answer(ctx context.Context, w http.ResponseWriter) error {
	return answer.JSON(w, http.StatusOK, adminapi.MessagesRemoved{Room: x.room.Info.Name, Messages: x.messages,
		Offset: x.offset, Note: x.note(ctx), Deferred: x.deferred})
}

// removeRoom is submit for the removal of a room.
func (a *API) removeRoom(w http.ResponseWriter, r *http.Request, o chat.Origin, c *chat.RemoveRoom, name string) error {
	s := a.Pool.State()
	room, _ := s.Room(c.ID)
	x := a.newRemoval(s, room, o)
	x.whole, x.until = c, math.MaxInt64
	return x.run(w, r, core.Selection{}, func() error {
		return answer.JSON(w, http.StatusOK,
			adminapi.Removed{Removed: name, Offset: x.offset, Note: x.note(r.Context()), Deferred: x.deferred})
	})
}

// heldRefusal prefers the refusal that lists the messages over that of the rules, which only names the holds.
func heldRefusal(looked, err error) error {
	if f := (*chat.Refusal)(nil); looked != nil && errors.As(err, &f) && keeping(f) {
		return looked
	}
	return err
}

// keeping reports whether a legal hold or a shortest retention is the cause of a refusal.
func keeping(f *chat.Refusal) bool { return f.Rule == chat.RuleHold || f.Rule == chat.RuleShortest }
