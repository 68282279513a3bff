package originals

import (
	"context"
	"fmt"
	"slices"

	"parley/internal/past/logreplay"
	"parley/internal/rules/chatcmd"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/forwards"
	"parley/projections/history"
)

// Pool is what Complete needs of a node. Submit returns when State has the result.
type Pool interface {
	State() *chat.State
	Submit(context.Context, chat.Command) (chat.Outcome, error)
}

// A command has about linksAtOnce links. The scan records its progress at least every eventsAtOnce events.
const (
	linksAtOnce  = 500
	eventsAtOnce = 1 << 20
)

// Complete records the forwards from before format 0.8, and resolves the links that are unresolved. After a failure it
// goes on from its last record.
func (f Finder) Complete(ctx context.Context, pool Pool) error {
	if first, last := pool.State().Unscanned(); last != 0 {
		if err := f.scan(ctx, pool, first, last); err != nil {
			return fmt.Errorf("cannot find the forwards among earlier messages: %w", err)
		}
	}
	for pool.State().Forwards().HasUnresolved() {
		if err := f.record(ctx, pool, unresolved(pool.State()), 0, nil); err != nil {
			return fmt.Errorf("cannot look up the originals of forwards: %w", err)
		}
	}
	return nil
}

// unresolved returns some forwards with unresolved links. Only those links are marked as unresolved.
func unresolved(s *chat.State) (list []event.Forward) {
	taken, links := map[event.Offset]bool{}, 0
	for link := range s.Forwards().Unresolved() {
		if taken[link.Message.Offset] {
			continue
		}
		taken[link.Message.Offset] = true
		forward := event.Forward{Room: link.Room, Message: link.Message, Imported: link.Imported}
		for _, l := range s.Forwards().LinksOf(link.Room, link.Message.MessageID) {
			original := event.Original{Room: l.ToRoom, MessageID: l.ToID, Unresolved: l.Unresolved}
			forward.Originals = append(forward.Originals, original)
		}
		list = append(list, forward)
		if links += len(forward.Originals); links >= linksAtOnce {
			break
		}
	}
	return list
}

// scan searches the messages of some events for links, and judges each by the rights of its time.
func (f Finder) scan(ctx context.Context, pool Pool, first, last event.Offset) error {
	replay, then := logreplay.ForRights(nil), chat.NewStateToRead()
	replay.Begin(f.Index, f.Log, then, last)
	events := replay.Structural(f.Index, 1, last)
	events.Add(f.Index.Find(1, last, auditindex.All{auditindex.Kinds(event.KindMessagesHidden)}))
	events.Add(f.Index.Find(first, last, auditindex.All{auditindex.Kinds(event.KindPosted, event.KindMessageImported)}))

	hiddenAt := map[event.Offset]event.Offset{} // by the offset of the message; only of the events so far
	var found []event.Forward
	links, recorded := 0, first-1
	err := logreplay.ReadAhead(ctx, events, f.Log, func(e *event.Envelope) error {
		if hidden, ok := e.Event.(*event.MessagesHidden); ok {
			for _, m := range hidden.Messages {
				hiddenAt[m.Offset] = e.Offset
			}
		}
		m, isMessage := event.MessageOf(e)
		if !isMessage {
			return replay.Apply(ctx, then, e)
		}
		if e.Offset < first {
			return nil
		}
		// Release 0.7 previewed links at any place of the list, so all of them count.
		if forward := then.ForwardOf(e, forwards.Targets(&m)); len(forward.Originals) > 0 {
			found, links = append(found, forward), links+len(forward.Originals)
		}
		if links < linksAtOnce && e.Offset-recorded < eventsAtOnce {
			return nil
		}
		err := f.record(ctx, pool, found, e.Offset, hiddenAt)
		found, links, recorded = nil, 0, e.Offset
		return err
	})
	if err != nil {
		return err
	}
	return f.record(ctx, pool, found, last, hiddenAt)
}

// record looks up the originals of some forwards, and submits them until no removal comes between. hiddenAt is nil if
// it is unknown when messages were hidden. Then a hidden message is a new original only of an imported forward.
func (f Finder) record(ctx context.Context, pool Pool, list []event.Forward, scanned event.Offset,
	hiddenAt map[event.Offset]event.Offset,
) error {
	for {
		c, err := f.command(ctx, pool.State(), list, hiddenAt)
		if err != nil {
			return err
		}
		c.Scanned = scanned
		if _, err = pool.Submit(ctx, c); err == nil || chat.AsRefusal(err).Code != chat.CodeConflict {
			return err
		}
	}
}

func (f Finder) command(ctx context.Context, s *chat.State, list []event.Forward,
	hiddenAt map[event.Offset]event.Offset,
) (*chatcmd.RecordForwards, error) {
	c := &chatcmd.RecordForwards{Seen: s.Offset()}
	known := map[forwards.Target]lookup{}
	for _, forward := range list {
		m, err := f.stored(ctx, s, forward.Room, forward.Message.MessageID)
		if err != nil {
			return nil, err
		}
		linked := forward.Originals
		if !isAuthors(m) || m.Offset != forward.Message.Offset { // it was removed
			linked = nil
		}
		forward.Originals = nil
		for _, original := range linked {
			target := forwards.Target{Room: original.Room, ID: original.MessageID}
			found, isKnown := known[target]
			if !isKnown {
				if found, err = f.lookUpLater(ctx, s, target); err != nil {
					return nil, err
				}
				known[target], c.Lookups = found, append(c.Lookups, found.OriginalLookup)
			}
			if !original.Unresolved || found.wasShown(&forward, hiddenAt) {
				forward.Originals = append(forward.Originals, original)
			}
		}
		c.Forwards = append(c.Forwards, forward)
	}
	if hiddenAt != nil { // the scan has no earlier records to replace
		c.Forwards = slices.DeleteFunc(c.Forwards, func(x event.Forward) bool { return len(x.Originals) == 0 })
	}
	return c, nil
}

// lookUpLater is lookUp for a message that may have been hidden since it was forwarded.
func (f Finder) lookUpLater(ctx context.Context, s *chat.State, target forwards.Target) (lookup, error) {
	return lookUp(s, target, func(room event.RoomID, id uint64) (*history.Message, error) {
		m, err := f.stored(ctx, s, room, id)
		if err != nil || m == nil || !m.Hidden && id != target.ID {
			return m, err
		}
		run, err := f.Log.Read(m.Offset, 1)
		if err != nil || len(run) == 0 {
			return nil, err
		}
		if posted, _ := event.MessageOf(&run[0]); posted.Unlogged && id == target.ID { // nobody could ever look it up
			return nil, nil
		}
		return m, nil
	})
}

// wasShown reports whether the readers of its room could read a message when a forward was written.
func (l *lookup) wasShown(forward *event.Forward, hiddenAt map[event.Offset]event.Offset) bool {
	if len(l.Versions) == 0 { // an import may still add it
		return forward.Imported
	}
	if l.withdrawnAt != 0 && l.withdrawnAt <= forward.Message.At {
		return false
	}
	if forward.Imported { // an export file does not say when a message was hidden
		return true
	}
	if l.offset > forward.Message.Offset {
		return false
	}
	at := hiddenAt[l.offset]
	return !l.hidden || hiddenAt != nil && (at == 0 || at > forward.Message.Offset)
}
