package gate

import (
	"context"
	"slices"

	"parley/internal/front/filesearch"
	"parley/internal/text/excerpt"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/files"
	"parley/projections/history"
)

// Search collects what an index has found, and keeps it until the search is recorded.
type Search struct {
	gate Gate
	hits []Hit

	files *filesearch.Search // may be nil
}

// Hit is a message that a search shows.
type Hit struct {
	Room event.RoomID
	history.Message
	Excerpts []excerpt.OfFile
}

// Incomplete is the error of a search that returns hits, but perhaps not all. Its text is what clients are told.
type Incomplete struct {
	Behind bool         // the index lacks newer messages; otherwise the time was over
	Next   event.Offset // where to go on, if the time was over before the page was full; otherwise 0
}

func (e *Incomplete) Error() string {
	if e.Behind {
		return "index_behind"
	}
	return "time_over"
}

// Search begins a search.
func (g Gate) Search() *Search { return &Search{gate: g} }

// SearchWithFiles begins a search whose hits have excerpts of the files with its words. files may be nil.
func (g Gate) SearchWithFiles(files *filesearch.Search) *Search {
	return &Search{gate: g, files: files}
}

// MaySearchFile reports whether a user's search may look into a file, which may be of another room than its message.
func MaySearchFile(st *chat.State, file *files.File, user event.Principal) bool {
	return Searchable(st, file.Room, user) && st.MayDownload(file.Room, user) == nil
}

// Searchable reports whether a user's search may find messages of a room.
func Searchable(st *chat.State, room event.RoomID, user event.Principal) bool {
	return st.ShowsMessages(room, user)
}

// SearchableBy returns Searchable for one user, with a cache. The function is not safe for concurrent use.
func SearchableBy(st *chat.State, user event.Principal) func(event.RoomID) bool {
	seen := map[event.RoomID]bool{}
	return func(room event.RoomID) bool {
		may, known := seen[room]
		if !known {
			may = Searchable(st, room, user)
			seen[room] = may
		}
		return may
	}
}

// Findable reports whether a search still finds a message that it has once found. The message may be nil.
func Findable(m *history.Message) bool {
	return m != nil && !m.Erased && m.Newest == 0 && !m.Replaces.Withdrawn && (!m.ByAdmin || m.Importer != "")
}

// Add adds a message to the hits, unless it was removed, replaced or withdrawn since the index saw it, or keep rejects it. keep may be nil.
func (s *Search) Add(ctx context.Context, room event.RoomID, id uint64, keep func(*history.Message) bool) error {
	list, err := s.gate.pool.History(ctx, room, id, id)
	if err != nil || len(list) == 0 {
		return err
	}
	if m := &list[0]; !m.Erased && m.Newest == 0 && !m.Replaces.Withdrawn && (keep == nil || keep(m)) {
		s.hits = append(s.hits, Hit{room, *m, s.files.Excerpts(ctx, m.Links)})
	}
	return s.files.Err()
}

// Record records the question with the hits, and then passes them to done in the order in which they were added. The rules refuse the
// search if the user may not read one of its rooms, and hide the rooms that show no history.
//
// A search with Everywhere has more rooms than an event can name, or none. Its record names those with hits.
func (s *Search) Record(ask chat.SearchMessages, done func(at event.Offset, hits []Hit, err error)) {
	g := s.gate
	rooms := slices.Clone(ask.Rooms)
	if ask.Everywhere {
		rooms = nil
	}
	for i := range s.hits {
		h := &s.hits[i]
		ask.Shown = append(ask.Shown, event.Hit{Room: h.Room, MessageID: h.ID})
		if !slices.Contains(rooms, h.Room) {
			rooms = append(rooms, h.Room)
		}
		s.dropLostExcerpts(h)
		for _, shown := range h.Excerpts {
			file, _ := s.files.File(shown.File)
			if hit := (event.FileHit{Room: file.Room, File: file.ID}); !slices.Contains(ask.Excerpts, hit) {
				ask.Excerpts = append(ask.Excerpts, hit)
			}
			if !slices.Contains(rooms, file.Room) { // so the rules check the right, and the room's readers are known
				rooms = append(rooms, file.Room)
			}
		}
	}
	if err := s.files.Err(); err != nil {
		done(0, nil, err)
		return
	}
	ask.Contents = s.files != nil
	ask.Rooms, ask.Found = rooms, uint64(len(s.hits))
	g.submit(&ask, func(o chat.Outcome, err error) {
		if err != nil {
			done(0, nil, err)
			return
		}
		st := g.pool.State()
		for i := range s.hits {
			s.dropLostExcerpts(&s.hits[i])
		}
		done(o.Offset, slices.DeleteFunc(s.hits, func(h Hit) bool {
			return !Searchable(st, h.Room, g.who.By) || slices.ContainsFunc(o.Result.Refused, func(r chat.Refusal) bool { return r.Room == h.Room })
		}), nil)
	})
}

// dropLostExcerpts takes the excerpts from a hit whose files the user can no longer have.
func (s *Search) dropLostExcerpts(h *Hit) {
	h.Excerpts = slices.DeleteFunc(h.Excerpts, func(shown excerpt.OfFile) bool {
		_, allowed := s.files.File(shown.File)
		return !allowed
	})
}
