package compliance_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/compliance/lyncxml"
	"parley/internal/past/logreplay"
	"parley/internal/testutil/suite"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// indexed is a stored log with its audit index and its snapshots.
type indexed struct {
	log       *projectionstest.Log
	index     *auditindex.Index
	snapshots []*chat.State
}

func newIndexed(t *testing.T, log *projectionstest.Log, block, snapshotEvery event.Offset) *indexed {
	t.Helper()
	x := &indexed{log: log, index: auditindex.New(log, block)}
	views, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	noError(t, err)
	t.Cleanup(func() { noError(t, views.Close()) })
	runner, err := views.Run(context.Background(), log.Log, x.index)
	noError(t, err)
	noError(t, runner.WaitFor(t.Context(), log.Appended()))
	s := chat.NewStateToRead()
	for at := snapshotEvery; at <= log.Appended(); at += snapshotEvery {
		noError(t, compliance.FoldTo(t.Context(), log, s, at))
		x.snapshots = append(x.snapshots, s.Clone())
	}
	return x
}

func (x *indexed) base(_ context.Context, at event.Offset) (*chat.State, error) {
	for _, s := range slices.Backward(x.snapshots) {
		if s.Offset() <= at {
			return s.Clone(), nil
		}
	}
	return nil, nil
}

// storedWorld stores the events of a world, those of one time in one entry. The snapshots have all texts, and the log
// has erased those that were removed in its first half.
func storedWorld(t *testing.T, w *adaptertest.World, block event.Offset) (*indexed, *ledger) {
	t.Helper()
	log := projectionstest.NewLog(t)
	log.Pass(1)
	for rest := w.Events(); len(rest) > 0; {
		var drafts []event.Draft
		at := rest[0].At
		for ; len(rest) > 0 && rest[0].At == at; rest = rest[1:] {
			drafts = append(drafts, event.Draft{Meta: rest[0].Meta, Event: rest[0].Event})
		}
		log.Pass(time.Duration(at - log.Now()))
		log.Add(drafts...)
	}
	x := newIndexed(t, log, block, 97)
	_, err := log.Erase(t.Context(), w.Head()/2)
	noError(t, err)
	l := &ledger{World: w}
	l.files = extensionFiles{l}
	for e, err := range logreplay.Events(t.Context(), log, 1, w.Head()) {
		noError(t, err)
		entry, err := log.Entry(e.Offset)
		noError(t, err)
		l.events, l.entries = append(l.events, e), append(l.entries, entry)
	}
	return x, l
}

// randomQuestion returns a question about rooms, people and a period of a ledger, and the last event of that period.
func randomQuestion(r *rand.Rand, l *ledger) (q compliance.Asked, last event.Offset) {
	var rooms, people []string
	for _, e := range l.events {
		switch v := e.Event.(type) {
		case *event.RoomCreated:
			rooms = append(rooms, string(e.Room))
		case *event.Posted: // so that the busy ones are asked for more often
			rooms, people = append(rooms, string(e.Room)), append(people, e.By.Address())
		case *event.MessageImported:
			people = append(people, v.Author.Address())
		}
	}
	some := func(all []string, n int) (names []string) {
		for range n {
			names = append(names, oneOf(r, all...))
		}
		return names
	}
	q.Rooms, q.People = some(rooms, oneOf(r, 0, 0, 1, 1, 3)), some(people, oneOf(r, 0, 0, 1, 1, 2))
	q.Withhold, q.SelectedOnly = some(rooms, oneOf(r, 0, 0, 0, 1)), r.IntN(4) > 0
	if !q.SelectedOnly && !l.events[0].Salted { // the stored bytes would reveal the room
		q.Withhold = nil
	}
	if len(q.People) > 0 {
		q.WithConversations, q.WithRooms = r.IntN(2) == 0, r.IntN(3) == 0
	}
	times := []event.Time{oneOf(r, l.events...).At, oneOf(r, l.events...).At}
	q.Since, q.Until = oneOf(r, 0, slices.Min(times), slices.Min(times)), oneOf(r, 0, slices.Max(times))
	q.First = event.Offset(1 + slices.IndexFunc(l.events, func(e event.Envelope) bool { return e.At >= q.Since }))
	last = l.Head()
	for q.Until != 0 && l.events[last-1].At > q.Until {
		last--
	}
	return q, last
}

// With the index and the snapshots, every file of a case is the same as if all events are read and folded.
func TestSparseCaseIsTheSameAsAFullOne(t *testing.T) {
	addressed := []event.FeedOption{byRecipients}
	detailed := []event.FeedOption{{Name: "room_details", Value: "true"}}
	formats := []struct {
		kind    *compliance.Kind
		options []event.FeedOption
	}{
		{&jsonl.Kind, nil}, {&csv.Kind, nil}, {&lyncxml.Kind, detailed}, {&eml.Kind, nil}, {&actiance.Kind, nil},
		{&eml.Kind, addressed}, {&actiance.Kind, addressed}, {&actiance.Kind, addressed}, {rsmfKind, nil},
	}
	for seed := range uint64(suite.Size(2, 12)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			f := newRandomFirm(t, seed, 700)
			x, l := storedWorld(t, f.World, oneOf[event.Offset](f.random, 8, 64))
			compared := 0
			for range 60 {
				q, last := randomQuestion(f.random, l)
				format := oneOf(f.random, formats...)
				l.page = oneOf(f.random, false, true)
				export := func(sparse bool) fstest.MapFS {
					c, last, err := x.findCase(t, l, q, last, sparse)
					if err != nil {
						return nil
					}
					dir, _ := l.write(t, format.kind, format.options, c, last)
					counts := fmt.Appendln(nil, c.Later(), c.Corrected(), c.Conversations())
					dir["counts"] = &fstest.MapFile{Data: counts}
					return dir
				}
				full, sparse := export(false), export(true)
				if name := differentFile(full, sparse); name != "" {
					t.Fatalf("%s %v of %+v: the file %s differs", format.kind.Name, format.options, q, name)
				}
				if full != nil {
					compared++
				}
			}
			if compared < 30 {
				t.Errorf("only %d cases were not refused", compared)
			}
		})
	}
}

// findCase prepares a case as a node does. Without sparse, Write then reads and folds all events.
func (x *indexed) findCase(
	t *testing.T, l *ledger, q compliance.Asked, last event.Offset, sparse bool,
) (*compliance.Case, event.Offset, error) {
	t.Helper()
	var base logreplay.Base
	if sparse || q.WithRooms { // where two received ranges are joined depends on the index
		q.Index = x.index
	}
	if sparse {
		base, q.Last = x.base, last%l.Head()
	}
	c, err := compliance.Find(t.Context(), l, q, l.Head(), base)
	if err != nil {
		return nil, 0, err
	}
	last, err = c.GoByPosting(t.Context(), l, l.State(), last, l.Head())
	noError(t, err)
	if !sparse {
		c.ForgetIndex()
	}
	return c, last, nil
}

// differentFile returns the name of a file that is not the same in two directories, or "".
func differentFile(a, b fstest.MapFS) string {
	for _, dir := range []fstest.MapFS{a, b} {
		for name := range dir {
			if a[name] == nil || b[name] == nil || !bytes.Equal(a[name].Data, b[name].Data) {
				return name
			}
		}
	}
	return ""
}

// countedLog counts the events that are decoded. It has no entries, so nothing is read past it.
type countedLog struct {
	compliance.Source
	events int
}

func (l *countedLog) Read(from event.Offset, most int) ([]event.Envelope, error) {
	run, err := l.Source.Read(from, most)
	l.events += len(run)
	return run, err
}

const teamSize = 4

func teamRoom(team int) event.RoomID {
	return event.RoomID(fmt.Sprintf("00000000-0000-4000-8000-%012d", team))
}

func teamMember(team, member int) event.Principal {
	return event.UserPrincipal(fmt.Sprintf("t%dm%d@%s", team, member, adaptertest.Domain))
}

// workingDays returns a log in which each team does the same in an open room of its own on each day. ends has the last
// event of each day, and first that of the directory.
func workingDays(t *testing.T, teams, days int) (_ *indexed, ends []event.Offset) {
	t.Helper()
	log := projectionstest.NewLog(t)
	var drafts []event.Draft
	add := func(by event.Principal, room event.RoomID, e event.Event) {
		drafts = append(drafts, event.Draft{Meta: event.Meta{By: by, Room: room, Node: "n1"}, Event: e})
	}
	endDay := func() {
		ends, drafts = append(ends, log.Add(drafts...)), nil
		log.Pass(24 * time.Hour)
	}
	add("admin:a", "", &event.PoolFormed{Domain: adaptertest.Domain, Format: event.Format05})
	add("admin:a", "", &event.CategoryCreated{Category: adaptertest.General,
		Info: event.CategoryInfo{Name: "General", Allowed: []event.Principal{event.Everyone}}})
	for team := range teams {
		info := event.RoomInfo{Name: fmt.Sprint("Team ", team), Category: adaptertest.General,
			Privacy: event.PrivacyOpen}
		add("admin:a", teamRoom(team), &event.RoomCreated{Info: info})
		for member := range teamSize {
			add("admin:a", "", &event.UserCreated{User: teamMember(team, member), Info: event.UserInfo{Enabled: true}})
		}
	}
	endDay()
	const visits = 5
	for day := range days {
		add("admin:a", "", &event.UserChanged{User: teamMember(1, 0), Info: event.UserInfo{Enabled: true}})
		for team := range teams {
			for visit := range visits * teamSize {
				by, room := teamMember(team, visit%teamSize), teamRoom(team)
				id := uint64(1 + day*visits*teamSize + visit)
				add(by, room, &event.Joined{Endpoint: "e"})
				add(by, room, &event.Posted{MessageID: id, Text: "hello"})
				add(by, "", &event.Marked{ForRoom: room, Opened: true, Read: id})
				add(by, room, &event.Parted{Endpoint: "e"})
			}
		}
		endDay()
	}
	return newIndexed(t, log, 16, 100), ends
}

// eventsRead returns how many events a selection reads that has the days first..last of workingDays.
func (x *indexed) eventsRead(t *testing.T, q compliance.Asked, ends []event.Offset, first, last int) int {
	t.Helper()
	head, log := x.log.Appended(), &countedLog{Source: x.log}
	q.Index, q.SelectedOnly, q.First, q.Last = x.index, true, ends[first-1]+1, ends[last]%head
	var err error
	q.Since, err = x.log.TimeOf(q.First)
	noError(t, err)
	q.Until, err = x.log.TimeOf(ends[last])
	noError(t, err)
	c, err := compliance.Find(t.Context(), log, q, head, x.base)
	noError(t, err)
	adapter := func(fs compliance.FS) (compliance.Adapter, error) {
		return jsonl.Kind.New(compliance.Env{Node: "n1", FS: fs, Dir: "case"}, compliance.NewOptions(nil))
	}
	selected := 0
	_, err = c.Write(t.Context(), log, q.First, ends[last], ends[last], head, adapter,
		func(compliance.Part) error { return nil },
		func(compliance.Cut, event.Envelope) error {
			selected++
			return nil
		})
	if err != nil || selected == 0 {
		t.Fatalf("%d events are selected: %v", selected, err)
	}
	return log.events
}

// The same selection reads about as many events in a pool with ten times the people, or ten times the age.
func TestSelectionReadsWhatItContains(t *testing.T) {
	const teams, days = 3, 4
	small, smallEnds := workingDays(t, teams, days)
	large, largeEnds := workingDays(t, 10*teams, days)
	old, oldEnds := workingDays(t, teams, 10*days)
	room, person := []string{"Team 0"}, []string{teamMember(0, 0).Address()}
	for name, q := range map[string]compliance.Asked{
		"a room":                      {Rooms: room},
		"a person":                    {People: person},
		"a person in a room":          {People: person, Rooms: room},
		"a person with conversations": {People: person, WithConversations: true},
		"a person with rooms":         {People: person, WithRooms: true},
	} {
		usual := small.eventsRead(t, q, smallEnds, 2, days)
		for pool, read := range map[string]int{
			"ten times the people":        large.eventsRead(t, q, largeEnds, 2, days),
			"ten times the age before it": old.eventsRead(t, q, oldEnds, 9*days+2, 10*days),
			"ten times the age after it":  old.eventsRead(t, q, oldEnds, 2, days),
		} {
			if 2*read > 3*usual {
				t.Errorf("%s, with %s: %d events are read instead of %d", name, pool, read, usual)
			}
		}
	}
}

// An event of an unknown kind could change names or rights, so it stops a case even if it is in another room.
func TestSparseCaseStopsAtAnUnknownKind(t *testing.T) {
	x, ends := workingDays(t, 2, 2)
	unknown := event.Envelope{Offset: ends[2] + 1, At: x.log.Now(), Meta: event.Meta{Room: teamRoom(1)},
		Event: &event.Unknown{Type: 999}}
	log := withEvent{x.log, unknown}
	q := compliance.Asked{First: ends[1] + 1, Rooms: []string{"Team 0"}, SelectedOnly: true, Index: x.index}
	c, err := compliance.Find(t.Context(), log, q, unknown.Offset, x.base)
	noError(t, err)
	adapter := func(fs compliance.FS) (compliance.Adapter, error) {
		return csv.Kind.New(compliance.Env{Node: "n1", FS: fs, Dir: "case"}, compliance.NewOptions(nil))
	}
	_, err = c.Write(t.Context(), log, q.First, unknown.Offset, unknown.Offset, unknown.Offset, adapter,
		func(compliance.Part) error { return nil }, func(compliance.Cut, event.Envelope) error { return nil })
	if !errors.Is(err, chat.ErrContradiction) {
		t.Errorf("the error is %v", err)
	}
}

// withEvent is a log with one more event at its end.
type withEvent struct {
	compliance.Source
	last event.Envelope
}

func (l withEvent) Read(from event.Offset, most int) ([]event.Envelope, error) {
	if from == l.last.Offset {
		return []event.Envelope{l.last}, nil
	}
	return l.Source.Read(from, most)
}
