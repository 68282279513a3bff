package reviews

import (
	"slices"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

var spreadsheet = []event.Link{{Kind: event.LinkFile, URI: "ma-filelink://contoso.test/1.xlsx", Name: "prices.xlsx"}}

func (f *firm) queueFiles(on bool, rate uint64) {
	set := f.supervision(rate, 0)
	set.Info.Files = on
	f.do(set)
}

// send decides a post or an edit in the lobby, and returns its offset.
func (f *firm) send(user event.Principal, c chat.Command) event.Offset {
	f.t.Helper()
	for category := range f.State().Categories() {
		category.Info.FileUpload = true
		f.do(&chat.ChangeCategory{ID: category.ID, Info: category.Info})
	}
	f.as(user, &chat.Join{Rooms: []event.RoomID{f.lobby}})
	next := f.state.Offset() + 1
	f.as(user, c)
	return next
}

func (f *firm) wantOpen(queue event.SupervisionID, want ...event.Offset) {
	f.t.Helper()
	if got := f.list(Selection{Queue: queue, Status: Open}); !slices.Equal(got, want) {
		f.t.Errorf("queue %d has the items %v, want %v", queue, got, want)
	}
}

func TestEveryMessageWithAFileIsQueued(t *testing.T) {
	f := newFirm(t)
	f.queueFiles(true, 0)
	other := f.supervision(0, 0)
	other.Name = "Without files"
	f.do(other)

	const download = "https://chat.contoso.test/chat/v1/files/1/prices.xlsx"
	withFile := chat.Post{Room: f.lobby, Links: spreadsheet}
	first := f.event(f.post(alice, f.lobby, "no file yet: https://example.com/files/1"))
	want := []event.Offset{f.send(alice, &chat.Correct{New: withFile, Old: chat.Version{
		MessageRef: event.MessageRef{MessageID: 1, Offset: first.Offset},
		By:         alice, At: first.At, First: first.At, Seen: first.Offset,
	}})}
	for _, post := range []chat.Post{
		withFile,
		{Text: "see " + spreadsheet[0].URI},
		{Text: "see " + download},
		{Text: "see this", Links: []event.Link{{Kind: event.LinkURL, URI: download, Name: "this"}}},
	} {
		post.Room = f.lobby
		want = append(want, f.send(alice, &post))
		f.send(carol, &post) // who is not supervised
	}
	f.wantOpen(desk, want...)
	f.wantOpen(desk + 1)

	f.queueFiles(false, 0)
	want = append(want, f.send(bob, &withFile))
	f.nextDay()
	if later := f.event(f.send(bob, &withFile)); event.Since(later.Event) == event.Format06 {
		t.Error("a message has the mark, although no supervision needs it")
	}
	f.wantOpen(desk, want...)
}

func TestFileThatIsFlaggedOrDrawnIsOneItem(t *testing.T) {
	f := newFirm(t)
	f.queueFiles(true, event.WholeSample)
	f.do(&chatcmd.SetContentPolicy{Name: "Gifts", Info: event.ContentPolicyInfo{
		Action: event.ActionFlag, Terms: []string{"bribe"},
	}})
	post := func(text string) event.Offset {
		return f.send(alice, &chat.Post{Room: f.lobby, Text: text, Links: spreadsheet})
	}
	flagged, waiting, closed := post("a bribe"), post("one"), post("two")
	check(t, f.review(rita, event.VerdictNoIssue, "", ofDesk(closed)))
	f.nextDay()
	f.wantOpen(desk, flagged, waiting)
	for _, offset := range []event.Offset{flagged, waiting} {
		item := f.item(ofDesk(offset))
		isFlagged := item.Match != 0
		if !item.ForFile || item.Period != 1 || item.Due != item.WrittenAt+2*day || isFlagged != (offset == flagged) {
			t.Errorf("%+v", item)
		}
	}
}
