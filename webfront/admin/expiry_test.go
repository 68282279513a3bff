package admin_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/textkinds"
	"parley/log/event"
	"parley/projections/chat"
)

func (p *place) purge(query, body string) string {
	got := want[objects.Purged](p.fixture, 200, "POST", "/categories/Of%20Desk/purge"+query, body)
	return fmt.Sprint(got.Rooms, got.Messages, got.Held, got.Waiting, got.Offset > 0)
}

// purgeCounts returns what an administrator is told before and after a purge. Message 0 is no report.
func purgeCounts(t *testing.T, reported uint64, hidden bool) (before, after, later []string) {
	p := newPlace(t, true)
	p.obeyReviews()
	texts := []string{"one", "two", "three"}
	for _, text := range texts {
		p.say("alice", text)
	}
	var left []string
	if reported > 0 {
		p.reportAlice(reported, "why")
		left = texts[reported-1:]
	}
	if hidden {
		p.hides(1, `,"id":3`)
	}
	p.pool.Advance(50 * 24 * time.Hour)
	p.keep(`"retention_days":30`)
	previews := func() []string {
		due := want[adminapi.PoolResumed](p.fixture, 200, "POST", "/resume?what_if=true", "{}").Due
		return []string{fmt.Sprint(due.Messages, len(due.Rooms), due.Uncounted),
			p.purge("?what_if=true", `{"retention_days":1}`), p.purge("?what_if=true", `{"retention_days":40}`)}
	}
	before = append(previews(), p.purge("", "{}"))
	after = append(previews(), p.purge("", "{}"))
	p.has(left...)
	p.pool.Must(t, chat.Origin{By: "node:n1"}.AsPool(), &chatcmd.PauseDeletion{Cause: event.PausedByRollback})
	after = append(after, previews()...)
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/probe", `{"user_uri":["alice"]}`)
	p.keep(`"retention_days":90`)
	return before, after, previews()
}

func TestPurgeCountsLocateNoReport(t *testing.T) {
	for _, hidden := range []bool{false, true} {
		before, after, later := purgeCounts(t, 0, hidden)
		without := slices.Concat(before, after, later)
		if with := slices.Concat(purgeCounts(t, 2, hidden)); !slices.Equal(with, without) {
			t.Errorf("with a report:\n%q\nwithout:\n%q", with, without)
		}
		if _, with, _ := purgeCounts(t, 1, hidden); !slices.Equal(with, after) {
			t.Errorf("with a report of the oldest message:\n%q\nwithout:\n%q", with, after)
		}
	}
}

// expiredPlace has three messages that are due for a purge.
func expiredPlace(t *testing.T) *place {
	p := newPlace(t, true)
	p.obeyReviews()
	for _, text := range []string{"one", "two", "three"} {
		p.say("alice", text)
	}
	p.pool.Advance(50 * 24 * time.Hour)
	p.keep(`"retention_days":30`)
	return p
}

// reportAfterQuery lets report run just after the review queue has answered a number of queries.
func (f *fixture) reportAfterQuery(number int, report func()) {
	reviewedUpTo, queries := f.pool.Traces.ReviewedUpTo, 0
	f.pool.Traces.ReviewedUpTo = func(ctx context.Context, room event.RoomID) (event.Offset, error) {
		reviewed, err := reviewedUpTo(ctx, room)
		queries++
		if queries == number {
			report()
		}
		return reviewed, err
	}
}

func TestPurgeNoticesAReportMadeMeanwhile(t *testing.T) {
	const forCounts, forCommands, beforeSubmit = 1, 2, 3
	without := expiredPlace(t).purge("", "{}")
	for _, query := range []int{forCounts, forCommands, beforeSubmit} {
		p := expiredPlace(t)
		p.reportAfterQuery(query, func() { p.reportAlice(2, "why") })
		if with := p.purge("", "{}"); with != without {
			t.Errorf("the answer is %q with a report after query %d, and %q without", with, query, without)
		}
		p.has("two", "three")
	}

	p := expiredPlace(t)
	other := p.place("Other", true)
	id := other.say("alice", "rude")
	p.reportAfterQuery(beforeSubmit, func() { other.reportAlice(id, "why") })
	if with := p.purge("", "{}"); with != without {
		t.Errorf("the answer is %q with a report in another room, and %q without", with, without)
	}
	p.has()
}

func (f *fixture) storedKindsOfText() map[*textkinds.Kind]bool {
	if _, err := f.pool.Log.Erase(f.t.Context(), f.head()); err != nil {
		f.t.Fatal(err)
	}
	stored := map[*textkinds.Kind]bool{}
	for offset := range f.head() {
		for text := range textkinds.Of(new(f.at(offset + 1))) {
			stored[text.Kind] = true
		}
	}
	return stored
}

func TestRetentionErasesTheDeclaredKindsOfText(t *testing.T) {
	p := newPlace(t, true)
	p.setContentPolicy(blockSecrets)
	want[any](p.fixture, 200, "PUT", "/content-policies/Trees", `{"action":"flag","terms":["oak"]}`)
	id := p.say("alice", "an oak")
	p.react("bob", id, "🎉", false)
	p.search("bob", "oak")
	p.closeWithNote(p.reportAlice(id, "an oak"), "an oak")
	p.closeWithNote(p.blockedPost("alice", "secret"), "secret")
	link := event.Link{Kind: event.LinkURL, URI: "https://contoso.test/"}
	p.pool.Must(t, userOrigin("alice"), &chat.Post{Room: p.id, Text: "see", Links: []event.Link{link}})
	p.takes(1, rm, fmt.Sprintf(`{"id":%d,"replace_message":"replaced"}`, p.say("bob", "wrong")))
	want[any](p.fixture, 200, "PATCH", "/rooms/Desk", `{"managers":{"add":["alice"]}}`)
	room, _ := p.pool.State().Room(p.id)
	room.Info.Topic = "oak"
	p.pool.Must(t, userOrigin("alice"), &chat.ChangeRoom{ID: p.id, Info: room.Info, Revision: room.Revision})

	before := p.storedKindsOfText()
	p.pool.Advance(50 * 24 * time.Hour)
	p.keep(`"retention_days":30`)
	p.purge("", "{}")
	p.eraseLeftovers()
	after := p.storedKindsOfText()
	for _, kind := range textkinds.All() {
		if kind == textkinds.FileContents { // a node's job erases them with the file; package evidence tests that
			continue
		}
		if erased := before[kind] && !after[kind]; erased != kind.Erased.Has(textkinds.ByRetention) {
			t.Errorf("%s are stored before a purge: %t, and after it: %t", kind.Name, before[kind], after[kind])
		}
	}
}
