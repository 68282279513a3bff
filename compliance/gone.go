package compliance

import (
	"context"
	"slices"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// gone has the messages, other texts and shared files that were removed before a feed was set. Each node erases texts on its own, so nodes could
// deliver different bytes. For such a feed they therefore count as erased on all nodes. Texts that are
// removed later wait for the feed; see Feeds.Receipted.
type gone struct {
	since  event.Offset // the feed's
	listed map[event.Offset]bool
	texts  map[event.Offset]bool // of events that are not messages
	files  map[event.Offset]bool // by their uploads
	clears map[event.RoomID][]clear
	purges map[event.RoomID][]purge
}

// clear is a removal of all messages up to a time.
type clear struct {
	at    event.Offset
	until event.Time
}

// purge is a purge with its offset.
type purge struct {
	at event.Offset
	*event.MessagesPurged
}

// goneBefore finds the messages from an offset on that were removed before a feed was set. It reads the log between the
// two, once for a feed that starts in the past.
func goneBefore(ctx context.Context, src Source, from, since event.Offset) (*gone, error) {
	g := newGone(since)
	if since <= from {
		return g, nil
	}
	for e, err := range logreplay.Events(ctx, src, from, since) {
		if err != nil {
			return nil, err
		}
		g.add(&e)
	}
	return g, nil
}

func newGone(since event.Offset) *gone {
	return &gone{since: since, listed: map[event.Offset]bool{}, texts: map[event.Offset]bool{}, files: map[event.Offset]bool{},
		clears: map[event.RoomID][]clear{}, purges: map[event.RoomID][]purge{}}
}

// removing holds for the events that add needs.
var removing = auditindex.All{auditindex.Kinds(append(
	event.KindsWith(func(t event.KindTraits) bool { return t.Erases == event.Yes }), event.KindFilesRemoved)...)}

func (g *gone) add(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.TextsErased:
		for _, o := range v.Events {
			if o < e.Offset {
				g.texts[o] = true
			}
		}
	case *event.FilesRemoved:
		for _, f := range v.Files {
			g.files[f.Offset] = true
		}
	case *event.MessagesPurged:
		g.purges[e.Room] = append(g.purges[e.Room], purge{e.Offset, v})
	case *event.MessagesRemoved:
		if v.Until != 0 {
			g.clears[e.Room] = append(g.clears[e.Room], clear{e.Offset, v.Until})
		}
		for _, m := range v.Messages {
			g.listed[m.Offset] = true
		}
	}
}

// has reports whether the body of an event was removed.
func (g *gone) has(e *event.Envelope) bool {
	m, ok := event.MessageOf(e)
	if !ok {
		return g.texts[e.Offset] && e.Kind().Erasable() && event.HasBody(e.Event, e.Salted)
	}
	return g.listed[e.Offset] ||
		slices.ContainsFunc(g.clears[e.Room], func(c clear) bool { return e.Offset < c.at && m.At <= c.until }) ||
		slices.ContainsFunc(g.purges[e.Room], func(p purge) bool {
			return e.Offset < p.at && p.Names(event.MessageRef{MessageID: m.ID, Offset: e.Offset}, m.By, m.At)
		})
}

// redact returns an event without its body if that was removed.
func (g *gone) redact(e *event.Envelope) event.Envelope {
	redacted := *e
	if !e.Erased && g.has(e) {
		redacted.Event, redacted.Erased = event.WithoutBody(e.Event, e.Salted), true
		redacted.BodySalt = event.BodySalt{}
	}
	return redacted
}

// Redaction returns a function that gives a message of the case as Write has it under a checkpoint of a size: without
// its text if that was removed, even if this node has not erased it yet.
func (c *Case) Redaction(ctx context.Context, src Source, size event.Offset,
) (func(*event.Envelope) event.Envelope, error) {
	return c.RedactionFrom(ctx, src, c.asked.First, size)
}

// RedactionFrom is Redaction for the messages in the rooms of the case from the event first on.
func (c *Case) RedactionFrom(ctx context.Context, src Source, first, size event.Offset,
) (func(*event.Envelope) event.Envelope, error) {
	inRooms := append(slices.Clip(removing), auditindex.Rooms(c.Rooms...))
	r := reading{src: src, removals: c.asked.Index.Find(first, size, inRooms)}
	removed, err := r.gone(ctx, size)
	return removed.redact, err
}

// without is the log without the texts in gone.
type without struct {
	Source
	gone *gone
}

// Read implements Source.
func (w without) Read(from event.Offset, most int) ([]event.Envelope, error) {
	run, err := w.Source.Read(from, most)
	copied := false
	for i := range run {
		if run[i].Erased || !w.gone.has(&run[i]) {
			continue
		}
		if !copied {
			run, copied = slices.Clone(run), true
		}
		run[i] = w.gone.redact(&run[i])
	}
	return run, err
}

// erases reports whether the body of an event that is no message counts as erased.
func (w without) erases(o event.Offset) bool {
	if w.gone == nil || !w.gone.texts[o] {
		return false
	}
	run, err := w.Read(o, 1) // one from before format 0.3 may have no body
	return err != nil || len(run) == 0 || run[0].Erased
}

// lacksFile reports whether the file of an upload counts as removed, although nodes may still have its content.
func (w without) lacksFile(upload event.Offset) bool { return w.gone != nil && w.gone.files[upload] }

// redacted returns the log as a feed delivers it from an offset on. known is an earlier result, to be reused.
func redacted(ctx context.Context, src Source, fd *chat.Feed, from event.Offset, known **gone) (Source, error) {
	if fd.Since <= from { // no event is older than the feed
		return src, nil
	}
	if *known == nil || (*known).since != fd.Since {
		g, err := goneBefore(ctx, src, from, fd.Since)
		if err != nil {
			return nil, err
		}
		*known = g
	}
	return without{src, *known}, nil
}
