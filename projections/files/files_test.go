package files_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/files"
	"parley/projections/projectionstest"
)

const (
	room   = event.RoomID("00000000-0000-4000-8000-00000000000a")
	other  = event.RoomID("00000000-0000-4000-8000-00000000000b")
	plan   = event.FileID("00000000-0000-4000-8000-0000000000f1")
	photo  = event.FileID("00000000-0000-4000-8000-0000000000f2")
	copied = event.FileID("00000000-0000-4000-8000-0000000000f3")
)

type bench struct {
	t   *testing.T
	log *projectionstest.Log
	*files.Files
	run *projections.Runner
}

func open(t *testing.T) *bench {
	b := &bench{t: t, log: projectionstest.NewLog(t), Files: files.New()}
	s, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	if b.run, err = s.Run(context.Background(), b.log, b.Files); err != nil {
		t.Fatal(err)
	}
	return b
}

func (b *bench) add(in event.RoomID, e event.Event) event.Offset {
	b.t.Helper()
	o := b.log.Add(event.Draft{Meta: event.Meta{By: "sip:alice@contoso.test", Room: in}, Event: e})
	projectionstest.Wait(b.t, b.run, o)
	return o
}

func (b *bench) upload(id event.FileID, content byte) event.Offset {
	return b.add(room, &event.FileUploaded{File: id, Size: 10, SHA256: sum(content), Extension: "txt"})
}

func sum(content byte) []byte { return append(make([]byte, 31), content) }

// post adds a message with links to files.
func (b *bench) post(in event.RoomID, id uint64, links ...event.FileID) event.Offset {
	p := &event.Posted{MessageID: id, Text: "x"}
	for _, f := range links {
		p.Links = append(p.Links, event.Link{Kind: event.LinkFile, URI: chat.FileURI("contoso.test", room, f, "txt")})
	}
	return b.add(in, p)
}

// due returns what is to be removed after a time.
func (b *bench) due(after time.Duration) (ids []event.FileID) {
	b.t.Helper()
	list, err := b.Due(b.log.Now()+event.Time(after), 100)
	if err != nil {
		b.t.Fatal(err)
	}
	for _, f := range list {
		ids = append(ids, f.ID)
	}
	return ids
}

func (b *bench) expect(what string, got []event.FileID, want ...event.FileID) {
	b.t.Helper()
	if !slices.Equal(got, want) {
		b.t.Errorf("%s: %v, want %v", what, got, want)
	}
}

// A file lives as long as a message of its room that links to it.
func TestLife(t *testing.T) {
	b := open(t)
	b.upload(plan, 1)
	b.upload(photo, 2)
	b.expect("just uploaded", b.due(0))
	b.expect("a day later", b.due(files.Unposted), plan, photo)

	first := b.post(room, 1, plan, photo)
	second := b.post(room, 2, photo)
	b.post(other, 1, plan) // a message elsewhere does not keep it
	b.expect("linked", b.due(48*time.Hour))
	if f, ok, err := b.Get(photo); err != nil || !ok || f.Messages != 2 || f.Room != room {
		t.Errorf("photo: %+v %v %v", f, ok, err)
	}

	b.add(room, &event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 1, Offset: first}}})
	b.expect("one message is removed", b.due(0), plan)
	b.add(room, &event.MessagesPurged{First: event.MessageRef{MessageID: 1, Offset: first}, Last: event.MessageRef{MessageID: 2, Offset: second}, Until: b.log.Now()})
	b.expect("both are removed", b.due(0), plan, photo)
	if f, ok, err := b.Get(photo); err != nil || !ok || !f.DueAt(b.log.Now()) {
		t.Errorf("no message has the photo any more: %+v %v %v", f, ok, err)
	}

	gone := b.add(room, &event.FilesRemoved{Files: []event.FileRef{{File: plan}}})
	b.expect("the file is removed", b.due(0), photo)
	if _, ok, err := b.Get(plan); ok || err != nil {
		t.Errorf("the removed file: %v, %v", ok, err)
	}
	for at, want := range map[event.Offset]bool{gone - 1: true, gone: false} {
		if needed, known, err := b.Needed(sum(1), at); needed != want || !known || err != nil {
			t.Errorf("needed after %d: %v %v %v", at, needed, known, err)
		}
	}
	b.upload(copied, 1)
	if needed, _, err := b.Needed(sum(1), gone); !needed || err != nil {
		t.Errorf("another file has the same content: %v %v", needed, err)
	}
	if needed, known, err := b.Needed(sum(9), gone); needed || known || err != nil {
		t.Errorf("an unknown content: %v %v %v", needed, known, err)
	}
}

func TestRebuildKnowsTheFilesOfAnErasedMessage(t *testing.T) {
	b := open(t)
	b.upload(plan, 1)
	posted := b.log.Add(event.Draft{
		Meta:  event.Meta{By: "sip:alice@contoso.test", Room: room, Salted: true, Concealed: true},
		Event: &event.Posted{MessageID: 1, Text: "x", Files: []event.FileID{plan}}, // an erasure takes the links
	})
	removal := b.add(room, &event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 1, Offset: posted}}})
	if f, _, err := b.Get(plan); err != nil || f.LastMessage != posted || f.LastRemoval != removal || f.Shown() {
		t.Errorf("got %+v, %v", f, err)
	}
}

// Users cannot have a file any more when its author has replaced or withdrawn all messages with it. The file lives as long as these
// messages, for archives.
func TestReplaced(t *testing.T) {
	b := open(t)
	b.upload(plan, 1)
	shown := func(what string, want bool) {
		t.Helper()
		f, ok, err := b.Get(plan)
		if err != nil || !ok || f.Shown() != want {
			t.Errorf("%s: %+v %v %v", what, f, ok, err)
		}
		b.expect(what, b.due(24*time.Hour))
	}
	correct := func(id, old uint64, links ...event.Link) event.Offset {
		return b.add(room, &event.Posted{MessageID: id, Links: links, Replaces: event.Replaced{MessageID: old, Withdrawn: len(links) == 0}})
	}
	first := b.post(room, 1, plan)
	b.post(room, 2, plan)
	shown("two messages have it", true)
	correct(3, 2)
	shown("one of them is withdrawn", true)
	correct(4, 1, event.Link{Kind: event.LinkFile, URI: chat.FileURI("contoso.test", room, plan, "txt")})
	shown("the other one has a new text", true)
	correct(5, 4)
	shown("both are withdrawn", false)
	b.add(room, &event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 1, Offset: first}}})
	shown("the first version is removed", false)
	b.post(room, 6, plan)
	shown("another message has it", true)
	b.add(room, &event.MessagesRemoved{Until: b.log.Now()})
	b.expect("all are removed", b.due(0), plan)
	if f, _, err := b.Get(plan); err != nil || f.Messages != 0 || f.Replaced != 0 {
		t.Errorf("all are removed: %+v %v", f, err)
	}
}

// After returns all files that exist, in parts.
func TestAfter(t *testing.T) {
	b := open(t)
	b.upload(plan, 1)
	b.upload(photo, 2)
	b.upload(copied, 1)
	b.add(room, &event.FilesRemoved{Files: []event.FileRef{{File: photo}}})
	var ids []event.FileID
	for at := event.Offset(0); ; {
		list, next, err := b.After(at, 2)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range list {
			ids = append(ids, f.ID)
		}
		if next == at {
			break
		}
		at = next
	}
	b.expect("all", ids, plan, copied)
}

// A file of a room without history stays as long as its message, and goes with it.
func TestWithoutHistory(t *testing.T) {
	b := open(t)
	b.upload(plan, 1)
	b.add(room, &event.Posted{MessageID: 1, Unlogged: true, Links: []event.Link{{Kind: event.LinkFile, URI: chat.FileURI("contoso.test", room, plan, "txt")}}})
	b.expect("posted", b.due(2*files.Unposted))
	b.add(room, &event.MessagesRemoved{Until: b.log.Now()})
	b.expect("cleared", b.due(0), plan)
}

// A link from another room keeps a file while a hold keeps that message, but users do not get it.
func TestHeldByAnotherRoom(t *testing.T) {
	b := open(t)
	b.upload(plan, 1)
	b.upload(photo, 2)
	b.post(room, 1, plan, photo)
	b.post(other, 1, photo)
	linked := b.post(other, 2, plan)
	b.add(room, &event.MessagesRemoved{Until: b.log.Now()})
	due := func(held event.RoomID) (ids []event.FileID) {
		t.Helper()
		list, err := b.DueUnlessHeld(b.log.Now(), 1, func(r event.RoomID) []event.Keep {
			return map[event.RoomID][]event.Keep{held: {{Hold: "case", First: linked}}}[r]
		})
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range list {
			ids = append(ids, f.ID)
		}
		return ids
	}
	b.expect("a hold on its own room", due(room), plan)
	b.expect("a hold on one of the links", due(other), photo)
	if f, ok, err := b.Get(plan); !ok || err != nil || f.Shown() {
		t.Errorf("the file that is held: %+v %v %v", f, ok, err)
	}
	b.add(other, &event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 2, Offset: linked}}})
	b.expect("that message is removed", due(other), plan)
}

func TestHoldKeepsUploadThatWasNeverPosted(t *testing.T) {
	b := open(t)
	b.upload(plan, 1)
	uploaded, _, err := b.Get(plan)
	if err != nil {
		t.Fatal(err)
	}
	for custodian, wantDue := range map[event.Principal]int{uploaded.By: 0, "sip:other@contoso.test": 1} {
		due, err := b.DueUnlessHeld(uploaded.Due, 1, func(event.RoomID) []event.Keep {
			return []event.Keep{{Hold: "case", Authors: []event.Principal{custodian}}}
		})
		if err != nil || len(due) != wantDue {
			t.Errorf("with a hold on %s, %d files are due, want %d: %v", custodian, len(due), wantDue, err)
		}
	}
}

// Since format 0.3 a new link brings back neither a withdrawn file nor a removed one. A correction can keep its file.
func TestLinkedAgain(t *testing.T) {
	b := open(t)
	b.upload(plan, 1)
	b.upload(photo, 2)
	post := func(id uint64, replaces event.Replaced, ids ...event.FileID) event.Offset {
		p := &event.Posted{MessageID: id, Replaces: replaces}
		for _, f := range ids {
			p.Links = append(p.Links, event.Link{Kind: event.LinkFile, URI: chat.FileURI("contoso.test", room, f, "txt")})
		}
		o := b.log.Add(event.Draft{Meta: event.Meta{Room: room, Salted: true}, Event: p})
		projectionstest.Wait(t, b.run, o)
		return o
	}
	shown := func(what string, id event.FileID, want bool) {
		t.Helper()
		if f, ok, err := b.Get(id); err != nil || !ok || f.Shown() != want {
			t.Errorf("%s: %+v %v %v", what, f, ok, err)
		}
	}
	post(1, event.Replaced{}, plan)
	post(2, event.Replaced{MessageID: 1}, plan)
	shown("corrected", plan, true)
	post(3, event.Replaced{MessageID: 2, First: 1, Withdrawn: true})
	b.add(room, &event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 4, Offset: post(4, event.Replaced{}, photo)}}})
	post(5, event.Replaced{}, plan, photo)
	shown("withdrawn and linked again", plan, false)
	shown("removed and linked again", photo, false)
	b.expect("linked again", b.due(0), photo)
	projectionstest.Wait(t, b.run, b.log.Add(event.Draft{Meta: event.Meta{By: "admin:boss", Room: room, Salted: true},
		Event: &event.MessageImported{MessageID: 6, Links: []event.Link{{Kind: event.LinkFile, URI: chat.FileURI("contoso.test", room, photo, "txt")}}}}))
	shown("imported before the pool has deleted it", photo, true)
}

// A second import can bring the files of messages that the first one has brought.
func TestImportedBeforeItsFile(t *testing.T) {
	b := open(t)
	for i, id := range []event.FileID{plan, photo, copied} {
		b.add(room, &event.MessageImported{MessageID: uint64(i + 1), Links: []event.Link{{Kind: event.LinkFile, URI: chat.FileURI("contoso.test", room, id, "txt")}}})
	}
	b.add(room, &event.MessageImported{MessageID: 4, Replaces: event.Replaced{MessageID: 2, Withdrawn: true}})
	b.upload(plan, 1)
	b.upload(photo, 2)
	b.add(other, &event.FileUploaded{File: copied, SHA256: sum(3)})
	b.post(other, 1, copied)
	b.expect("imported", b.due(2*files.Unposted))
	for id, want := range map[event.FileID]bool{plan: true, photo: false} {
		if f, _, err := b.Get(id); err != nil || f.Shown() != want {
			t.Errorf("%+v %v", f, err)
		}
	}
	b.add(room, &event.MessagesRemoved{Until: b.log.Now()})
	b.expect("cleared", b.due(0), plan, photo)
}
