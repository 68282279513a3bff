package compliance_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/jsonl"
	"parley/compliance/proof"
	"parley/internal/export/disclosure"
	"parley/internal/testutil/suite"
	"parley/internal/views/eventindex"
	"parley/log/event"
	"parley/projections/chat"
)

// history is a firm in which random things have happened.
type history struct {
	*firm
	random *rand.Rand
	rooms  []event.RoomID
	names  []string // of the people who have an account
	// salted is the first event with a salt. Before it, only what the first release knew has happened.
	salted event.Offset
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

func newHistory(t *testing.T, seed uint64) *history {
	h := &history{firm: newFirm(t), random: rand.New(rand.NewPCG(seed, 57)), salted: 1,
		rooms: []event.RoomID{firmLobby, firmDesk}, names: []string{"ann", "ben", "cat", "dan", "eve"}}
	for _, name := range []string{"Falcon", "Osprey"} {
		info := event.RoomInfo{Name: name, Category: adaptertest.General, Privacy: event.PrivacyOpen}
		h.rooms = append(h.rooms, h.Must(trusted(&chat.CreateRoom{Info: info})).Result.Room)
	}
	for range 15 {
		h.chat()
	}
	if seed%3 == 0 {
		h.salted = h.Head() + 1
	}
	for range 70 {
		if h.random.IntN(2) == 0 {
			h.chat()
		} else {
			h.happen()
		}
	}
	return h
}

// try gives a command that the rules may refuse.
func (h *history) try(name string, c chat.Command) chat.Outcome {
	node, _ := h.State().Node("n1")
	origin := chat.Origin{By: staff(name), Endpoint: "e", Node: "n1", Incarnation: node.Incarnation}
	out, _ := h.Do(chat.Request{Origin: origin, Command: c}) // a refusal has no events
	return out
}

func (h *history) chat() {
	name, room := pick(h.random, h.names), pick(h.random, h.rooms)
	h.try(name, &chat.Join{Rooms: []event.RoomID{room}})
	h.try(name, &chat.Post{Room: room, Text: fmt.Sprint("text ", h.Head())})
	if h.random.IntN(2) == 0 {
		h.try(name, &chat.Part{Rooms: []event.RoomID{room}, Reason: event.PartAsked})
	}
}

// happen does one of the things that make a selection hard.
func (h *history) happen() {
	name, other, room := pick(h.random, h.names), pick(h.random, h.names), pick(h.random, h.rooms)
	asAdmin := func(c chat.Command) {
		_, _ = h.Do(chat.Request{Origin: chat.Origin{By: staff(name), Trusted: true}, Command: c}) // as in try
	}
	switch h.random.IntN(10) {
	case 0, 1:
		if direct := h.try(name, &chat.OpenDirect{With: []event.Principal{staff(other)}}).Result.Room; direct != "" {
			h.rooms = append(h.rooms, direct, direct)
		}
	case 2, 3:
		r, _ := h.State().Room(room)
		posted := pick(h.random, h.Events()).At
		asAdmin(&chat.ImportMessages{Room: room, Source: "old.test", Messages: []chat.ImportedMessage{
			{ID: r.LastMessage + 1, Author: staff(other), PostedAt: posted, Text: "imported"}}})
	case 4:
		rooms := slices.Compact([]event.RoomID{room, pick(h.random, []event.RoomID{room, firmLobby})})
		h.try(name, &chat.SearchMessages{Rooms: rooms, Limit: 9, Query: event.Query{Text: "x", Match: event.MatchAll}})
	case 5:
		asAdmin(&chat.RecordRead{What: "log.read", Filter: "/log/events"})
	case 6:
		node, _ := h.State().Node("n1")
		h.Must(chat.Request{Command: &chat.StartNode{Version: "test"}, Origin: chat.Origin{
			By: event.NodePrincipal("n1"), Node: "n1", Incarnation: node.Incarnation + 1, Trusted: true}})
	case 7: // somebody else gets the address
		renamed := fmt.Sprint("new", h.Head())
		u, _ := h.State().User(staff(name))
		h.Must(trusted(&chat.ChangeUser{User: staff(name), To: staff(renamed), Info: u.Info}))
		h.hire(name)
		h.names = append(h.names, renamed)
	case 8:
		asAdmin(&chat.ClearRoom{Room: room, Until: pick(h.random, h.Events()).At})
	case 9:
		if _, err := h.deliver(h.csvAdapter()); err != nil {
			h.t.Fatal(err)
		}
	}
}

func (h *history) csvAdapter() compliance.Adapter {
	a, err := csv.Kind.New(compliance.Env{Node: "n1", FS: adaptertest.NewDisk(), Dir: "/a"}, compliance.NewOptions(nil))
	if err != nil {
		h.t.Fatal(err)
	}
	return a
}

// ledger returns the log of the history, with a committed index.
func (h *history) ledger() *ledger {
	l := &ledger{World: h.World}
	var chain event.Chain
	for _, e := range h.Events() {
		e.Salted = e.Offset >= h.salted
		chain = l.add(h.t, e, chain)
	}
	l.commitIndex(h.t)
	return l
}

// appendOfNode adds an event of a node, a second after the last one.
func (l *ledger) appendOfNode(t *testing.T, what event.Event) event.Offset {
	last := l.events[len(l.events)-1]
	l.add(t, event.Envelope{Offset: last.Offset + 1, At: last.At + event.Time(time.Second), Event: what,
		Meta: event.Meta{By: event.NodePrincipal("n1"), Node: "n1", Salted: true, Ahead: last.Ahead}}, last.Chain)
	return last.Offset + 1
}

func (l *ledger) commitIndex(t *testing.T) {
	marker := l.appendOfNode(t, &event.IndexMarked{Version: eventindex.Version})
	snapshot, err := eventindex.Build(t.Context(), l, marker)
	if err != nil {
		t.Fatal(err)
	}
	l.index = &disclosure.CommittedIndex{Snapshot: snapshot, Commit: l.appendOfNode(t, snapshot.Committed())}
}

// withIndex returns the ledger, or a copy with a committed index if it has none.
func (l *ledger) withIndex(t *testing.T) *ledger {
	if l.index != nil {
		return l
	}
	if l.copied == nil {
		l.copied = &ledger{World: l.World, events: slices.Clone(l.events), entries: slices.Clone(l.entries)}
		l.copied.commitIndex(t)
	}
	indexed := *l
	indexed.events, indexed.entries, indexed.index = l.copied.events, l.copied.entries, l.copied.index
	return &indexed
}

// question returns a random choice of rooms, people and times.
func (h *history) question() (q compliance.Asked) {
	chance := func(n int) bool { return h.random.IntN(n) == 0 }
	for !chance(2) && len(q.Rooms) < 3 {
		q.Rooms = append(q.Rooms, string(pick(h.random, h.rooms)))
	}
	for !chance(3) && len(q.People) < 2 {
		q.People = append(q.People, string(staff(pick(h.random, h.names))))
	}
	q.Rooms = slices.Compact(q.Rooms)
	if room := string(pick(h.random, h.rooms)); chance(3) && !slices.Equal(q.Rooms, []string{room}) {
		q.Withhold = []string{room}
	}
	q.WithConversations, q.WithRooms = len(q.People) > 0 && chance(2), len(q.People) > 0 && chance(3)
	ends := []event.Time{pick(h.random, h.Events()).At, pick(h.random, h.Events()).At}
	if !chance(4) {
		q.Since = slices.Min(ends)
	}
	if !chance(4) {
		q.Until = slices.Max(ends)
	}
	q.SelectedOnly = true
	return q
}

// exportPeriod writes a case of the times of a question, as a node does.
func (l *ledger) exportPeriod(t *testing.T, k *compliance.Kind, q compliance.Asked) (fstest.MapFS, note.Verifier) {
	t.Helper()
	return l.exportPeriodUpTo(t, k, nil, q, l.index.Marker-1)
}

// exportPeriodUpTo is exportPeriod for the events up to end.
func (l *ledger) exportPeriodUpTo(
	t *testing.T, k *compliance.Kind, options []event.FeedOption, q compliance.Asked, end event.Offset,
) (fstest.MapFS, note.Verifier) {
	t.Helper()
	q.First = end + 1
	for q.First > 1 && l.events[q.First-2].At >= q.Since {
		q.First--
	}
	last := end
	for q.Until != 0 && l.events[last-1].At > q.Until {
		last--
	}
	c, err := compliance.Find(t.Context(), l, q, end, nil)
	if err != nil {
		t.Fatal(err)
	}
	if last, err = c.GoByPosting(t.Context(), l, l.State(), last, end); err != nil {
		t.Fatal(err)
	}
	return l.write(t, k, options, c, last)
}

var offsetOfLine = regexp.MustCompile(`(?m)^\{"offset":(\d+),`)

// eventsIn returns the events in the files of a case as jsonl, without those of some kinds.
func (l *ledger) eventsIn(dir fstest.MapFS, except ...event.Kind) (all []event.Offset) {
	for name, f := range dir {
		if !strings.HasPrefix(name, "case-") {
			continue
		}
		for _, match := range offsetOfLine.FindAllSubmatch(f.Data, -1) {
			o, _ := strconv.Atoi(string(match[1])) // these are digits
			if !slices.Contains(except, l.events[o-1].Kind()) {
				all = append(all, event.Offset(o))
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func seeds() uint64 {
	return suite.Size[uint64](2, 9)
}

// Whatever is asked, a selection is proven by the index, in every format, and has the events of the complete case.
func TestIndexedSelectionHasWhatTheCompleteCaseHas(t *testing.T) {
	formats := append(slices.Clone(caseKinds), rsmfKind)
	for seed := range seeds() {
		h := newHistory(t, seed)
		l := h.ledger()
		for i := range 20 {
			q := h.question()
			t.Run(fmt.Sprintf("seed %d, question %d", seed, i), func(t *testing.T) {
				t.Logf("%+v", q)
				dir, key := l.exportPeriod(t, &jsonl.Kind, q)
				selected := l.eventsIn(dir)
				old, _ := slices.BinarySearch(selected, h.salted)
				s := verified(t, dir, key).Selection
				if !s.Indexed || s.Events != len(selected) || s.Vouched != old || h.salted == 1 && s.WithoutPath > 0 {
					t.Errorf("%+v with the events %v", s, selected)
				}
				if s.Marker != l.index.Marker {
					t.Errorf("the index ends with event %d, not %d", l.index.Marker, s.Marker)
				}
				l.checkHidden(t, dir, selected)

				l.page = true
				paged, _ := l.exportPeriod(t, formats[i%len(formats)], q)
				l.page = false
				top, pages := withPage(t, paged, key)
				if verified(t, top, key); !strings.Contains(pages, "That the server's index of its records is right") {
					t.Error("the page does not say what its reader relies on")
				}

				// A selection lacks the searches that were also elsewhere, and the ends of earlier sessions.
				q.SelectedOnly = false
				if len(q.Withhold) > 0 && h.salted > 1 {
					return // a complete case cannot withhold old events
				}
				complete, _ := l.exportPeriod(t, &jsonl.Kind, q)
				except := []event.Kind{event.KindMessageSearched, event.KindNodeStarted}
				if got, want := l.eventsIn(dir, except...), l.eventsIn(complete, except...); !slices.Equal(got, want) {
					t.Errorf("has the events %v, and the complete case has %v", got, want)
				}
			})
		}
	}
}

// checkHidden checks that a selection names only the rooms and people of its events and of its question, and who erased
// its messages. It must have no hash of an event that would confirm a guess or give the salts of the index away.
func (l *ledger) checkHidden(t *testing.T, dir fstest.MapFS, selected []event.Offset) {
	t.Helper()
	var all []byte
	for _, f := range dir {
		all = append(all, f.Data...)
	}
	allowed := slices.Clone(dir[proof.FileProof].Data)
	for _, o := range selected {
		entry := l.entries[o-1]
		room, _ := l.State().Room(l.events[o-1].Room) // the name of a direct conversation has its members
		allowed = slices.Concat(allowed, entry.Stored(0), entry.Label(0), entry.Body(0), []byte(room.Info.Name))
	}
	var vouched proof.Vouched
	noError(t, json.Unmarshal(dir[proof.FileContext].Data, &vouched))
	for _, erased := range vouched.Erasures {
		allowed = append(allowed, erased.By...)
	}
	hashes := slices.Concat(dir[proof.FileIndex].Data, dir[proof.FileTree].Data)
	for _, e := range l.events {
		for _, name := range [][]byte{[]byte(e.Room), []byte(e.By.Address())} {
			if !bytes.Contains(allowed, name) && bytes.Contains(all, name) && e.By != event.NodePrincipal("n1") {
				at := bytes.Index(all, name)
				t.Fatalf("names %s of event %d: %q", name, e.Offset, all[max(0, at-80):at+len(name)])
			}
		}
		inTree := e.RecordHash()
		if bytes.Contains(hashes, e.Chain[:]) || bytes.Contains(hashes, e.Leaf[:]) ||
			!e.Salted && bytes.Contains(hashes, inTree[:]) {
			t.Errorf("has a hash of event %d", e.Offset)
		}
	}
}

// A root that was committed before texts were erased proves a selection afterwards.
func TestIndexedSelectionAfterAnErasure(t *testing.T) {
	f := newFirm(t)
	f.say("ann", firmLobby, "a secret")
	f.Must(trusted(&chat.ClearRoom{Room: firmLobby, Until: f.State().At()}))
	before, after := newLedger(t, f.World, 0), erasedLedger(t, f.World)
	before.commitIndex(t)
	after.commitIndex(t)
	if before.index.Root != after.index.Root {
		t.Fatal("the erasure has changed the root")
	}
	dir, key := after.exportPeriod(t, &csv.Kind, compliance.Asked{Rooms: []string{"Lobby"}, SelectedOnly: true})
	r := verified(t, dir, key)
	if !r.Selection.Indexed || r.Said.Erased != 1 || bytes.Contains(received(t, dir), []byte("a secret")) {
		t.Errorf("%+v, %+v", r.Selection, r.Said)
	}
}

// An export can name people who have never acted.
func TestIndexedSelectionOfPeopleWithoutEvents(t *testing.T) {
	f := newFirm(t)
	l := newLedger(t, f.World, 0)
	const id = "0f8fad5b-d9cb-469f-a165-70867728950e"
	l.appendOfNode(t, &event.AdminChanged{Admin: "admin:idle"})
	l.appendOfNode(t, &event.TokenIssued{Admin: "admin:eve"})
	l.appendOfNode(t, &event.FormerAddressImported{User: staff("zoe").Park(id), Until: 1, ID: id, DisplayName: "Zoe"})
	l.commitIndex(t)
	for _, name := range []string{"idle", "eve", "Zoe"} {
		dir, key := l.exportPeriod(t, &csv.Kind, compliance.Asked{People: []string{name}, SelectedOnly: true})
		if s := verified(t, dir, key).Selection; !s.Indexed || s.Events > 0 {
			t.Errorf("%s: %+v", name, s)
		}
	}
}

// The proof grows with the logarithm of the other events, within the period and outside of it.
func TestIndexedSelectionStaysSmall(t *testing.T) {
	size := func(others int) (bytes int) {
		f := newFirm(t)
		elsewhere := func() {
			for range others {
				f.say("cat", firmLobby, "elsewhere")
			}
		}
		elsewhere()
		first := f.say("ann", firmDesk, "first")
		elsewhere()
		last := f.say("ann", firmDesk, "last")
		elsewhere()
		l := newLedger(t, f.World, 0)
		l.commitIndex(t)
		dir, key := l.exportPeriod(t, &csv.Kind, compliance.Asked{Rooms: []string{"Desk"}, SelectedOnly: true,
			Since: l.events[first-1].At, Until: l.events[last-1].At})
		verified(t, dir, key)
		for _, file := range dir {
			bytes += len(file.Data)
		}
		return bytes
	}
	if small, large := size(30), size(600); large > 2*small {
		t.Errorf("%d bytes among few other events, and %d among twenty times as many", small, large)
	}
}
