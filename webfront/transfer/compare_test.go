package transfer_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/admin/admintest"
	"parley/webfront/transfer/importer"
)

// oldMessage is posted n seconds after the year 2015 began.
func oldMessage(n int) *exportformat.Message {
	return &exportformat.Message{Room: oldRoom, MessageID: uint64(n), Author: "sip:yves@old.test",
		Text:     fmt.Sprint("text ", n),
		PostedAt: time.Date(2015, 1, 1, 0, 0, n, 0, time.UTC).Format(time.RFC3339)}
}

// piece returns a converted file with the messages first to last of one room, and more rows.
func piece(t *testing.T, first, last int, more ...any) *bytes.Reader {
	rows := []any{
		&exportformat.Category{ID: oldCategory, Name: "Old", Allowed: []event.Principal{"*"}, ChatHistory: true},
		&exportformat.Room{ID: oldRoom, Name: "Desk", Category: oldCategory, Type: event.RoomNormal,
			Privacy: event.PrivacyOpen, Invitations: event.InvitationsInherit},
	}
	for n := first; n <= last; n++ {
		rows = append(rows, oldMessage(n))
	}
	return converted(t, append(rows, more...)...)
}

// tallyOf is the Tally of these messages as docs/spec/export-format.md defines it.
func tallyOf(first, last int) exportformat.Tally {
	sum := sha256.New()
	for n := first; n <= last; n++ {
		text := oldMessage(n).Text
		fmt.Fprintf(sum, "%d %d000000000 sip:yves@old.test 0 %d\n%s\n", n, 1420070400+n, len(text), text)
	}
	posted := func(n int) exportformat.Posted {
		return exportformat.Posted{MessageID: uint64(n),
			PostedAt: strings.Replace(oldMessage(n).PostedAt, "Z", ".000000000Z", 1), Author: "sip:yves@old.test"}
	}
	return exportformat.Tally{Messages: last - first + 1, First: posted(first), Last: posted(last),
		SHA256: fmt.Sprintf("%x", sum.Sum(nil))}
}

// Each piece, and then the whole, is the same on both sides, also in a room where people talk.
func TestComparePieces(t *testing.T) {
	p := admintest.New(t, "")
	p.Must(t, boss, &chat.CreateUser{User: "sip:alice@contoso.test", Info: event.UserInfo{Enabled: true}})
	alice := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
	for _, c := range []struct{ first, last, added int }{{501, 600, 100}, {1, 300, 300}, {1, 600, 200}, {1, 600, 0}} {
		dry, err := load(t, p, piece(t, c.first, c.last), true)
		if err != nil || dry.Added != c.added || dry.Rooms[0].Missing != c.added || dry.Rooms[0].Equal != (c.added == 0) {
			t.Fatalf("%v, what if: %+v, %v", c, dry, err)
		}
		res, err := load(t, p, piece(t, c.first, c.last), false)
		want := tallyOf(c.first, c.last)
		if err != nil || res.Added != c.added || res.Present != want.Messages-c.added || len(res.Rooms) != 1 {
			t.Fatalf("%v: %+v, %v", c, res, err)
		}
		if r := res.Rooms[0]; r.Source != want || r.Pool != want || !r.Equal || r.Name != "Desk" {
			t.Errorf("%v: %+v, want %+v", c, r, want)
		}
		p.Must(t, alice, &chat.Join{Rooms: []event.RoomID{oldRoom}})
		p.Must(t, alice, &chat.Post{Room: oldRoom, Text: "today"})
	}
}

// What is not in the pool as the source has it is counted with its reason, and not as present.
func TestLeftOut(t *testing.T) {
	p := admintest.New(t, "")
	if _, err := load(t, p, piece(t, 1, 5), false); err != nil {
		t.Fatal(err)
	}
	here, err := p.History(t.Context(), oldRoom, 1, 5)
	if err != nil {
		t.Fatal(err)
	}
	ref := func(i int) []event.MessageRef {
		return []event.MessageRef{{MessageID: here[i].ID, Offset: here[i].Offset}}
	}
	p.Must(t, boss, &chat.RemoveMessages{Room: oldRoom, Messages: ref(0)})
	p.Must(t, boss, &chat.RemoveMessages{Room: oldRoom, Messages: ref(1), Replace: true, Text: "no"})
	edited := oldMessage(5)
	edited.Text = "edited since"
	empty := &exportformat.Note{Room: oldRoom, What: exportformat.RowMessage, Reason: "it has no text", Count: 2,
		LeftOut: true}
	res, err := load(t, p, piece(t, 1, 4, edited, oldMessage(6), empty,
		&exportformat.Source{Room: oldRoom, Messages: 8}), false)
	if err != nil {
		t.Fatal(err)
	}
	r := res.Rooms[0]
	if res.Present != 2 || res.Added != 1 || r.Found != 8 || r.Source.Messages != 6 || r.Pool.Messages != 5 || r.Pool.First.MessageID != 2 || r.Equal || r.Missing != 0 {
		t.Errorf("%+v", res)
	}
	var reasons []string
	for _, n := range r.Notes {
		reasons = append(reasons, fmt.Sprint(n.Count, " ", n.Reason, n.Examples))
	}
	differ(t, reasons, []string{"2 it has no text[]", "1 " + history.Removed.String() + "[1 in Desk]", "1 " + history.Replaced.String() + "[2 in Desk]", "1 " + history.Differs.String() + "[5 in Desk]"})

	head := p.Log.Head()
	incomplete := piece(t, 1, 7, &exportformat.Source{Room: oldRoom, Messages: 8})
	if _, err := load(t, p, incomplete, false); err == nil ||
		!strings.Contains(err.Error(), "the source has 8 messages") || p.Log.Head() != head {
		t.Errorf("a converter has lost a message: %v", err)
	}
}

// The pool's side is read from the pool: a command that is acknowledged but lost, or that takes effect twice, fails the import.
func TestCompareFindsFaults(t *testing.T) {
	for _, times := range []int{0, 2} {
		p := admintest.New(t, "")
		to := target(p)
		submit := to.Submit
		to.Submit = func(ctx context.Context, step string, c chat.Command) (out chat.Outcome, err error) {
			m, ok := c.(*chat.ImportMessages)
			if !ok {
				return submit(ctx, step, c)
			}
			for range times {
				if out, err = submit(ctx, step, m); err != nil {
					break
				}
				m.After = out.Result.Last
			}
			return out, err
		}
		res, err := importer.Import(t.Context(), piece(t, 1, 3), to, false, func(string, int) {})
		if !errors.Is(err, chat.ErrConflict) || len(res.Rooms) != 1 {
			t.Fatalf("%d times: %+v, %v", times, res, err)
		}
		if r := res.Rooms[0]; r.Equal || r.Pool.Messages != 3*times || r.Missing+r.Doubled != 3 {
			t.Errorf("%d times: %+v", times, r)
		}
	}
}

// Two imports of one file at the same time add each message once.
func TestImportsAtOnce(t *testing.T) {
	p := admintest.New(t, "")
	if _, err := load(t, p, piece(t, 1, 1), false); err != nil {
		t.Fatal(err)
	}
	var both sync.WaitGroup
	for range 2 {
		f := piece(t, 1, 600)
		both.Go(func() {
			if res, err := load(t, p, f, false); err != nil || res.Rooms[0].Pool != tallyOf(1, 600) {
				t.Errorf("%+v, %v", res, err)
			}
		})
	}
	both.Wait()
}

// Messages that retention is about to erase are announced.
func TestPastRetention(t *testing.T) {
	p := admintest.New(t, "")
	p.Must(t, boss, &chat.CreateCategory{ID: oldCategory, Info: event.CategoryInfo{Name: "Old", Allowed: []event.Principal{"*"}, ChatHistory: true, RetentionDays: 30}})
	res, err := load(t, p, piece(t, 1, 2), true)
	if err != nil || !slices.Equal(noted(res.Notes), []string{"2 message false 1 in Desk,2 in Desk"}) {
		t.Errorf("%+v, %v", res.Notes, err)
	}
}

func TestWithoutTimeline(t *testing.T) {
	to := target(admintest.New(t, ""))
	to.Timeline = nil
	for _, c := range []struct{ last, skipped int }{{2, 0}, {3, 2}} {
		res, err := importer.Import(t.Context(), piece(t, 1, c.last), to, false, func(string, int) {})
		if err != nil || res.Skipped != c.skipped || res.Added != c.last-c.skipped {
			t.Errorf("%+v, %v", res, err)
		}
	}
}
