package desk

import (
	"slices"
	"testing"
	"time"

	"parley/internal/admin/dump"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// erasingLog lacks the body of one event.
type erasingLog struct {
	dump.Source
	erased event.Offset
}

func (l erasingLog) Read(from event.Offset, most int) ([]event.Envelope, error) {
	run, err := l.Source.Read(from, most)
	run = slices.Clone(run)
	for i := range run {
		if e := &run[i]; e.Offset == l.erased {
			e.Event, e.Erased = event.WithoutBody(e.Event, e.Salted), true
		}
	}
	return run, err
}

func TestErasedMessageGetsTheUploadsThatWaitedForIt(t *testing.T) {
	r := newSIPRoom(t, event.Format06, 0)
	post := func(id uint64, file event.FileID) {
		link := event.Link{Kind: event.LinkFile, URI: chat.FileURI("d.test", lobby, file, ""), Name: "salaries"}
		r.add("ann", &event.Posted{MessageID: id, Text: "look", Links: []event.Link{link}})
	}
	const postedBefore = "00000000-0000-4000-8000-000000000009"
	r.add("ann", &event.FileUploaded{File: "abandoned"})
	r.Pass(25 * time.Hour)
	r.add("ann", &event.FileUploaded{File: postedBefore})
	r.add("ann", &event.FileUploaded{File: sharedFile})
	r.add("bob", &event.FileUploaded{File: "by another person"})
	post(1, postedBefore)
	post(2, sharedFile)
	message := r.Appended()
	r.add("ann", &event.FileUploaded{File: "later"})

	d := deskOf(t, r.Log)
	d.Log = erasingLog{r.Log, message}
	got := &tally{room: &room{Desk: d, Room: chat.Room{ID: lobby}}, possibleFiles: map[event.FileID]bool{}}
	err := got.addFilesOfErased(t.Context(), &version{Message: history.Message{Offset: message}})
	if err != nil || len(got.possibleFiles) != 1 || !got.possibleFiles[sharedFile] {
		t.Errorf("%v, %v", got.possibleFiles, err)
	}
}

func TestErasedMessageNamesTheFileThatItLinkedAgain(t *testing.T) {
	r := newSIPRoom(t, event.Format08, 0)
	r.add("bob", &event.FileUploaded{File: sharedFile})
	r.add("ann", &event.FileUploaded{File: "never posted"})
	message := r.Add(event.Draft{
		Meta:  event.Meta{By: userNamed("ann"), Room: lobby, Salted: true, Concealed: true},
		Event: &event.Posted{MessageID: 1, Text: "look", Files: []event.FileID{sharedFile}},
	})
	d := deskOf(t, r.Log)
	d.Log = erasingLog{r.Log, message}
	got := &tally{room: &room{Desk: d, Room: chat.Room{ID: lobby}},
		files: map[event.FileID]bool{}, possibleFiles: map[event.FileID]bool{}}
	err := got.addFilesOfErased(t.Context(), &version{Message: history.Message{Offset: message}})
	if err != nil || len(got.files) != 1 || !got.files[sharedFile] || len(got.possibleFiles) > 0 {
		t.Errorf("%v and perhaps %v, %v", got.files, got.possibleFiles, err)
	}
}

func TestExcerptOfAnErasedSearchIsStillListed(t *testing.T) {
	r := newSIPRoom(t, event.Format07, 0)
	r.add("ann", &event.FileUploaded{File: sharedFile})
	r.add("bob", &event.MessageSearched{Rooms: []event.RoomID{lobby}, Query: event.Query{Text: "salaries"},
		Contents: true, Excerpts: []event.FileHit{{Room: lobby, File: sharedFile}}})
	for _, isErased := range []bool{false, true} {
		d := deskOf(t, r.Log)
		if isErased {
			d.Log = erasingLog{r.Log, r.Appended()}
		}
		room, _ := d.State.Room(lobby)
		readers, err := d.Readers(t.Context(), room, Subject{File: sharedFile})
		isWanted := func(got Reader) bool {
			return got.By == userNamed("bob") && got.Way == Excerpt && !got.Perhaps && got.Erased == isErased
		}
		if err != nil || !slices.ContainsFunc(readers, isWanted) {
			t.Errorf("erased: %t; the readers are %+v, %v", isErased, readers, err)
		}
	}
}
