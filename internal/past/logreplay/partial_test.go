package logreplay_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

// Package recipients compares Partial, AccessChange and AudienceChange with a full replay, in logreplay_test.go: its
// random firm has groups, barriers, renames and marks.

// indexOf returns the index of a log, with small blocks.
func indexOf(t *testing.T, log projections.Source) *auditindex.Index {
	t.Helper()
	views, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := views.Close(); err != nil {
			t.Error(err)
		}
	})
	index := auditindex.New(log, 8)
	runner, err := views.Run(context.Background(), log, index)
	if err != nil {
		t.Fatal(err)
	}
	projectionstest.Wait(t, runner, log.Head().Offset)
	return index
}

func noSessions(event.RoomID, event.Principal) bool { return false }

func TestRightsEventsGiveTheRightsOfTheWholeLog(t *testing.T) {
	life := livedPool(t)
	s, replay := chat.NewStateToRead(), logreplay.ForRights(nil)
	var visited event.Offset
	err := replay.EachStructural(t.Context(), nil, life.Log, life.State.Offset(), func(e *event.Envelope) error {
		visited++
		return replay.Apply(t.Context(), s, e)
	})
	if err != nil {
		t.Fatal(err)
	}
	if visited > life.State.Offset()/4 {
		t.Errorf("%d of %d events were visited", visited, life.State.Offset())
	}
	for room := range life.State.Rooms() {
		for user := range life.State.Users() {
			if got, want := s.Rights(room.ID, user.URI), life.State.Rights(room.ID, user.URI); got != want {
				t.Errorf("%s in room %s: %+v, want %+v", user.URI, room.ID, got, want)
			}
		}
	}
}

// An event of an unknown kind could change rights, even if it is by somebody else and in another room.
func TestPartialStopsAtAnUnknownKind(t *testing.T) {
	log := laterLog{projectionstest.NewLog(t), &event.Unknown{Type: 999}}
	log.Add(event.Draft{Event: &event.PoolFormed{Domain: "d.test"}})
	log.Add(event.Draft{Meta: event.Meta{By: "sip:bob@d.test", Room: "other"}, Event: &event.AdminRead{}})
	for range 20 { // so that the event is in a finished block of the index
		log.Add(event.Draft{Event: &event.AdminRead{}})
	}
	rooms := map[event.RoomID]bool{"wanted": true}
	for _, index := range []*auditindex.Index{nil, indexOf(t, laterLog{log.Log, laterEvent{&event.AdminRead{}}})} {
		for name, replay := range map[string]*logreplay.Partial{
			"rights": logreplay.ForRights(rooms),
			"people": logreplay.ForPeople(map[event.Principal]bool{"sip:ann@d.test": true}, rooms),
			"rooms":  logreplay.ForRooms([]event.RoomID{"wanted"}, noSessions),
		} {
			s := chat.NewStateToRead()
			replay.Begin(index, log, s, log.Appended())
			err := replay.EachStructural(t.Context(), index, log, log.Appended(), func(e *event.Envelope) error {
				return replay.Apply(t.Context(), s, e)
			})
			if !errors.Is(err, chat.ErrContradiction) || s.Offset() != 1 {
				t.Errorf("%s, with an index %t: the error is %v after event %d", name, index != nil, err, s.Offset())
			}
		}
	}
	unknown := &event.Envelope{Event: log.second}
	if c := logreplay.AudienceChange(chat.NewStateToRead(), unknown); !c.Everyone {
		t.Errorf("the event concerns only %+v", c)
	}
}

func TestNoKindThatChangesRightsIsDispensable(t *testing.T) {
	replay := logreplay.ForRooms(nil, noSessions)
	for _, kind := range logreplay.RightsKinds {
		if !replay.IsStructural(&event.Envelope{Event: event.New(kind)}) {
			t.Errorf("%s must not be in dispensableKinds", kind)
		}
	}
}

// laterLog is the log of a later version: its second event is of a kind that this version does not know.
type laterLog struct {
	*projectionstest.Log
	second event.Event
}

// laterEvent is that event for the later version, which has written the index.
type laterEvent struct{ event.Event }

func (laterEvent) Kind() event.Kind { return 999 }

func (l laterLog) Read(from event.Offset, most int) ([]event.Envelope, error) {
	run, err := l.Log.Read(from, most)
	run = slices.Clone(run)
	for i := range run {
		if run[i].Offset == 2 {
			run[i].Event = l.second
		}
	}
	return run, err
}
