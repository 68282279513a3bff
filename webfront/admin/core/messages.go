package core

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"parley/internal/front/filesearch"
	"parley/internal/text/asread"
	"parley/internal/text/compliancequery"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/forwards"
	"parley/projections/chat/match"
	"parley/projections/history"
	"parley/webfront/internal/desk"
)

// Selection says which messages of a room are meant.
type Selection struct {
	Query event.Query
	IDs   []uint64       // ascending; none: any
	Among auditindex.IDs // nil: all messages are read

	Typed    *compliancequery.Query // in place of the text of Query; may be nil
	searched *compliancequery.Query // as an alternative to that text; may be nil
	InFiles  *filesearch.Search     // as an alternative to Typed; may be nil

	Forwards map[event.Offset]*forwards.Link // whose originals have the typed words
}

// OnlyID returns the id to which the selection is limited, or 0 if it may have several messages.
func (sel *Selection) OnlyID() uint64 {
	if len(sel.IDs) != 1 {
		return 0
	}
	return sel.IDs[0]
}

// ranges returns the first and the last id of each run of candidates in a room.
func (sel *Selection) ranges(room *chat.Room) iter.Seq2[uint64, uint64] {
	if len(sel.IDs) == 0 {
		return sel.Among.Ranges(room)
	}
	return func(yield func(uint64, uint64) bool) {
		for _, id := range sel.IDs {
			if !yield(id, id) {
				return
			}
		}
	}
}

// AsSearch makes the words mean what they mean in the compliance search: "C++" is not any c, as it is to a filter.
// Words that are wanted as they are written, or that have only punctuation, stay a filter.
func (sel *Selection) AsSearch(ctx context.Context, d *desk.Desk) (err error) {
	if sel.Typed, err = sel.compile(ctx, d); sel.Typed != nil {
		sel.Query.Text = ""
	}
	return err
}

// WithSearch also selects what the compliance search finds by the words of the filter.
func (sel *Selection) WithSearch(ctx context.Context, d *desk.Desk) (err error) {
	sel.searched, err = sel.compile(ctx, d)
	return err
}

// compile returns nil if the compliance search cannot take the words. A recorded search may have invalid ones.
func (sel *Selection) compile(ctx context.Context, d *desk.Desk) (*compliancequery.Query, error) {
	if sel.Query.CaseSensitive {
		return nil, nil
	}
	compiled, err := d.Compile(ctx, sel.Query)
	if err != nil && chat.AsRefusal(err).Code != chat.CodeInvalid {
		return nil, err
	}
	if compiled == nil || compiled.Size() == 0 {
		return nil, nil
	}
	return compiled, nil
}

// Has reports whether some texts that are no message have the typed words.
func (sel *Selection) Has(texts []string) bool { return sel.Typed == nil || sel.Typed.Finds(texts...) }

// StoredMessage is a message of the history, or one that only the log has.
type StoredMessage struct {
	history.Message
	Unlogged bool
}

// pageIDs is the number of ids in one read of a room.
const pageIDs = 512

// Messages returns the messages of a room with first <= id <= last, oldest first.
func (a *Server) Messages(ctx context.Context, s *chat.State, room event.RoomID, first, last uint64,
) iter.Seq2[StoredMessage, error] {
	return func(yield func(StoredMessage, error) bool) {
		r, _ := s.Room(room)
		for from, to := range r.IDPages(first, min(last, r.LastMessage), pageIDs) {
			kept, err := a.History(ctx, room, from, to)
			var unlogged []history.Message
			if err == nil && a.Traces != nil {
				unlogged, err = a.Traces.Unlogged(ctx, s, room, from, to)
			}
			if err = cmp.Or(err, ctx.Err()); err != nil {
				yield(StoredMessage{}, err)
				return
			}
			for len(kept)+len(unlogged) > 0 {
				var m StoredMessage
				if len(kept) == 0 || len(unlogged) > 0 && unlogged[0].ID < kept[0].ID {
					m, unlogged = StoredMessage{unlogged[0], true}, unlogged[1:]
				} else {
					m, kept = StoredMessage{kept[0], false}, kept[1:]
				}
				if !yield(m, nil) {
					return
				}
			}
		}
	}
}

// Filter returns the selection's query for the texts of messages. All nodes of a pool select the same.
func (sel *Selection) Filter(s *chat.State) *match.Query {
	return match.New(sel.Query).By(s.People().Find(sel.Query.Authors...)).ThroughInvisible()
}

// byID returns the candidates of a selection in the order of their ids.
func (a *Server) byID(ctx context.Context, s *chat.State, room chat.Room, sel Selection,
) iter.Seq2[StoredMessage, error] {
	return func(yield func(StoredMessage, error) bool) {
		for first, last := range sel.ranges(&room) {
			for m, err := range a.Messages(ctx, s, room.ID, first, last) {
				if !yield(m, err) {
					return
				}
			}
		}
	}
}

// ByTime returns them in the order of posting.
func (a *Server) ByTime(ctx context.Context, s *chat.State, room chat.Room, sel Selection,
) iter.Seq2[StoredMessage, error] {
	if len(sel.IDs) > 0 {
		return sorted(a.byID(ctx, s, room, sel), func(uint64) bool { return true })
	}
	if room.LastImported == 0 || a.Timeline == nil || sel.Among != nil && sel.Among[room.ID] == nil {
		return a.byID(ctx, s, room, sel)
	}
	if ids := sel.Among[room.ID]; ids != nil && ids.GetCardinality() <= sortedAtMost {
		return sorted(a.byID(ctx, s, room, sel), ids.Contains)
	}
	return func(yield func(StoredMessage, error) bool) {
		t, err := a.Timeline(ctx)
		if err != nil {
			yield(StoredMessage{}, err)
			return
		}
		var unlogged []history.Message // they ascend, but for imported ones that are hidden
		trail := s.Holds().Trail(room.ID)
		nextPage, stop := iter.Pull2(room.IDPages(max(trail.First.MessageID, 1), trail.Last.MessageID, pageIDs))
		defer stop()
		before := func(p history.Place) bool {
			for {
				for len(unlogged) == 0 && a.Traces != nil {
					first, last, more := nextPage()
					if !more {
						break
					}
					if unlogged, err = a.Traces.Unlogged(ctx, s, room.ID, first, last); err != nil {
						yield(StoredMessage{}, err)
						return false
					}
				}
				if len(unlogged) == 0 || unlogged[0].Place().Compare(p) > 0 {
					return true
				}
				if !yield(StoredMessage{unlogged[0], true}, nil) {
					return false
				}
				unlogged = unlogged[1:]
			}
		}
		for m, err := range t.Read(ctx, a.History, room.ID, sel.Query.From, sel.Query.To) {
			// The audit log has recorded a read up to room.LastMessage, so later messages are left out.
			if m.ID <= room.LastMessage && !(before(m.Place()) && yield(StoredMessage{m, false}, err)) {
				return
			}
		}
		before(history.During(0, 0).Last)
	}
}

// sortedAtMost is how many candidates are sorted in memory. For more, the room's period is read in the order of posting.
const sortedAtMost = 4096

// sorted returns those of some messages whose ids are wanted, in the order of posting.
func sorted(all iter.Seq2[StoredMessage, error], wanted func(id uint64) bool) iter.Seq2[StoredMessage, error] {
	return func(yield func(StoredMessage, error) bool) {
		var list []StoredMessage
		for m, err := range all {
			if err != nil {
				yield(m, err)
				return
			}
			if wanted(m.ID) {
				list = append(list, m)
			}
		}
		slices.SortFunc(list, func(a, b StoredMessage) int { return a.Place().Compare(b.Place()) })
		for _, m := range list {
			if !yield(m, nil) {
				return
			}
		}
	}
}

// Find returns the messages of a room that are selected, in the order of their ids.
func (a *Server) Find(ctx context.Context, s *chat.State, room chat.Room, sel Selection,
) iter.Seq2[StoredMessage, error] {
	return sel.Of(s, a.byID(ctx, s, room, sel))
}

// Of returns the candidates that are selected.
func (sel *Selection) Of(s *chat.State, candidates iter.Seq2[StoredMessage, error]) iter.Seq2[StoredMessage, error] {
	withoutWords := Selection{Query: event.Query{From: sel.Query.From, To: sel.Query.To, Authors: sel.Query.Authors}}
	means, scope := sel.Filter(s), withoutWords.Filter(s)
	selects := func(m *StoredMessage) bool {
		var texts []string
		if sel.Query.Text != "" {
			texts = m.AsRead().Texts(asread.Written)
		}
		if means.Means(m.By, m.At, texts...) {
			if sel.Typed == nil || sel.Typed.FindsMessage(m.AsRead()) || sel.InFiles.FindsAny(m.Links) {
				return true
			}
		}
		return sel.searched != nil && scope.Means(m.By, m.At) && sel.searched.FindsMessage(m.AsRead())
	}
	return func(yield func(StoredMessage, error) bool) {
		for m, err := range candidates {
			isSelected := err == nil && (selects(&m) || sel.Forwards[m.Offset] != nil && scope.Means(m.By, m.At))
			if err = cmp.Or(err, sel.InFiles.Err()); (err != nil || isSelected) && !yield(m, err) {
				return
			}
		}
	}
}
