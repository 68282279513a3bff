// Package past shows the state of a pool at a time in the past: its rooms, who was in them, who could see them, and
// their last messages. It applies the events of the log up to that time, by the same rules as the live server. A
// running node and a parley subcommand that reads the data directory of a stopped node use the same code.
package past

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strconv"
	"time"

	"parley/internal/admin/objects"
	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// Log is the part of *log.Log that this package needs.
type Log interface {
	// Read returns up to maxEvents events from an offset on, none at the end of the log.
	Read(from event.Offset, maxEvents int) ([]event.Envelope, error)
	// At returns the last offset whose time is not later than t, 0 if there is none.
	At(t event.Time) (event.Offset, error)
}

// ErrMoment is the class of errors about a time or offset that the log does not have.
var ErrMoment = errors.New("no such time or offset")

// noMoment is an error of class ErrMoment that has only its own text.
type noMoment string

func (e noMoment) Error() string { return string(e) }
func (noMoment) Unwrap() error   { return ErrMoment }

// Moment finds the offset for "OFFSET" or an RFC 3339 time, in a log whose committed head is head. A time means the
// last event that is not later.
func Moment(l Log, head event.Offset, at string) (event.Offset, error) {
	if n, err := strconv.ParseUint(at, 10, 64); err == nil {
		if n == 0 || event.Offset(n) > head {
			return 0, noMoment(fmt.Sprintf("there is no event %d: the log has events 1 to %d", n, head))
		}
		return event.Offset(n), nil
	}
	t, err := time.Parse(time.RFC3339Nano, at)
	if err != nil {
		return 0, noMoment(fmt.Sprintf("%q is neither an offset nor a time such as 2026-01-31T08:15:00Z", at))
	}
	switch year := t.UTC().Year(); { // the range of event.Time; no event has another time
	case year > 2261:
		t = time.Date(2262, 1, 1, 0, 0, 0, 0, time.UTC)
	case year < 1970:
		t = time.Unix(0, 0)
	}
	o, err := l.At(event.Time(t.UnixNano()))
	if err != nil {
		return 0, err
	}
	if o == 0 {
		return 0, noMoment(at + " is before the first event")
	}
	return min(o, head), nil
}

// Pool is the first line of the answer.
type Pool struct {
	Offset     event.Offset `json:"offset"`
	At         string       `json:"at" doc:"time of the event"`
	Chain      string       `json:"chain" doc:"hexadecimal chain value after the event"`
	State      string       `json:"state" doc:"hexadecimal hash of the state; all nodes have the same at this offset"`
	PoolURI    string       `json:"pool_uri"`
	Users      int          `json:"users"`
	Categories int          `json:"categories"`
	Rooms      int          `json:"rooms"`
	Sessions   int          `json:"sessions"`
}

// Room is a room at that time, on its own line.
type Room struct {
	objects.Room
	Sessions []Session `json:"sessions" doc:"sessions in the room"`
	// Only if a single room is requested.
	Sights []Sight   `json:"sights,omitempty" doc:"users who could see it"`
	Screen []Message `json:"screen,omitempty" doc:"the last messages in its history, oldest first"`
}

// Session is a session in the room.
type Session struct {
	User     event.Principal `json:"user"`
	Endpoint event.Endpoint  `json:"endpoint"`
	Node     event.NodeID    `json:"node"`
	Since    event.Offset    `json:"since" doc:"offset of the join"`
}

// Sight is a user who could see the room, with other rights.
type Sight struct {
	User   event.Principal `json:"user"`
	Join   bool            `json:"join"`
	Post   bool            `json:"post"`
	Read   bool            `json:"read_history"`
	Manage bool            `json:"manage"`
}

// Message is a message as it was at that time. Removed messages are missing, or have their replacement text.
type Message struct {
	ID     uint64          `json:"message_id"`
	Offset event.Offset    `json:"offset"`
	At     string          `json:"at"`
	By     event.Principal `json:"by"`
	Body   string          `json:"body"`
	Erased bool            `json:"erased,omitempty" doc:"its text was erased later"`
	event.Traits

	ImportedBy event.Principal `json:"imported_by,omitempty" doc:"who imported the message; without it, the author posted it here"`
	ByAdmin    bool            `json:"by_admin,omitempty" doc:"an administrator has put this text in the place of the author's"`
	Replaces   uint64          `json:"replaces,omitempty" doc:"id of the message that this one corrects, or that its author has withdrawn"`
	Withdrawn  bool            `json:"withdrawn,omitempty" doc:"the author has withdrawn the message that is named in replaces"`
	Newest     uint64          `json:"newest,omitempty" doc:"id of the newest version, which users saw; without it, it is this one"`

	Title string    `json:"title,omitempty" doc:"title of a story"`
	Files *[]string `json:"files,omitempty" doc:"names of its files"` // a pointer, so that messages can be compared

	Pinned    bool              `json:"pinned,omitempty"`
	Reactions *[]event.Reaction `json:"reactions,omitempty"`
}

// DefaultScreen is the number of messages that a client shows when it joins a room.
const DefaultScreen = 25

// MaxScreen is the maximum number of messages in an answer.
const MaxScreen = 10000

// State applies the log up to an offset. progress may be nil; it is called often and must not block.
func State(ctx context.Context, l Log, at event.Offset, progress func(done, total event.Offset)) (*chat.State, error) {
	s := chat.NewState()
	return s, logreplay.Advance(ctx, l, s, at, progress)
}

// Lines passes the pool and its rooms, by name, to emit.
func Lines(s *chat.State, emit func(any) error) error {
	if err := emit(Summary(s)); err != nil {
		return err
	}
	rooms := slices.Collect(s.Rooms())
	sort.Slice(rooms, func(i, j int) bool { return rooms[i].Info.Name < rooms[j].Info.Name })
	for _, r := range rooms {
		if err := emit(roomOf(s, r)); err != nil {
			return err
		}
	}
	return nil
}

// Detail passes the pool and one room to emit, with the users who could see it and its last messages. The room is named
// by URI, GUID or its name at that time. Detail reads the log again, and keeps the messages of the room in memory.
func Detail(ctx context.Context, l Log, s *chat.State, room string, screen int, emit func(any) error) error {
	return DetailBy(ctx, nil, l, s, room, screen, emit)
}

// DetailBy is Detail that reads only the events of the room, as far as an index has them.
func DetailBy(ctx context.Context, index *auditindex.Index, l Log, s *chat.State, room string, screen int, emit func(any) error) error {
	r, err := objects.FindRoom(s, room)
	if err != nil {
		return err
	}
	out := roomOf(s, r)
	for u := range s.Users() {
		if may := s.Rights(r.ID, u.URI); may.See {
			out.Sights = append(out.Sights, Sight{User: u.URI, Join: may.Join, Post: may.Post, Read: may.ReadHistory, Manage: may.Manage})
		}
	}
	sort.Slice(out.Sights, func(i, j int) bool { return out.Sights[i].User < out.Sights[j].User })
	if out.Screen, err = screenOf(ctx, l, s, r.ID, index.Find(1, s.Offset(), auditindex.All{auditindex.Rooms(r.ID)}), screen); err != nil {
		return err
	}
	if err := emit(Summary(s)); err != nil {
		return err
	}
	return emit(out)
}

// Summary describes the pool in a state.
func Summary(s *chat.State) Pool {
	hash := s.Hash()
	p := Pool{Offset: s.Offset(), At: s.At().String(), Chain: s.Chain().String(), State: fmt.Sprintf("%x", hash), PoolURI: s.PoolURI()}
	for range s.Users() {
		p.Users++
	}
	for range s.Categories() {
		p.Categories++
	}
	for range s.Rooms() {
		p.Rooms++
	}
	for range s.Sessions() {
		p.Sessions++
	}
	return p
}

func roomOf(s *chat.State, r chat.Room) Room {
	out := Room{Room: objects.ShowRoom(s, r), Sessions: []Session{}}
	for x := range s.SessionsIn(r.ID) {
		out.Sessions = append(out.Sessions, Session{User: x.User, Endpoint: x.Endpoint, Node: x.Node, Since: x.Since})
	}
	sort.Slice(out.Sessions, func(i, j int) bool {
		a, b := out.Sessions[i], out.Sessions[j]
		return a.User < b.User || a.User == b.User && a.Endpoint < b.Endpoint
	})
	return out
}

// screenOf applies the history projection to the room's events.
func screenOf(ctx context.Context, l Log, s *chat.State, room event.RoomID, events auditindex.Candidates, n int) ([]Message, error) {
	h, rows := history.New(), newRows()
	last := uint64(0)
	if err := h.Load(rows, 0); err != nil {
		return nil, err
	}
	err := events.Each(ctx, l, func(e *event.Envelope) error {
		if e.Room != room {
			return nil
		}
		if m, ok := event.MessageOf(e); ok {
			last = max(last, m.ID)
		}
		return h.Apply(rows, *e)
	})
	if err != nil {
		return nil, fmt.Errorf("read the messages of room %s: %w", room, err)
	}
	all, err := h.Messages(room, 0, last)
	if err != nil {
		return nil, err
	}
	history.Sort(all)
	out := make([]Message, 0, min(n, len(all)))
	for _, m := range all[max(0, len(all)-n):] {
		var names []string
		var files *[]string
		for _, l := range m.Links {
			if l.Kind == event.LinkFile {
				names, files = append(names, l.Name), &names
			}
		}
		out = append(out, Message{ID: m.ID, Offset: m.Offset, At: m.At.String(), By: m.By, Body: m.Text, Erased: m.Erased, ImportedBy: m.Importer,
			Replaces: m.Replaces.MessageID, Withdrawn: m.Replaces.Withdrawn, Newest: m.Newest, ByAdmin: m.ByAdmin, Title: m.Title, Files: files, Traits: m.Traits,
			Pinned: s.IsPinned(room, m.ID)})
		if reactions, err := h.Timeline().AllReactions(room, m.ID); err != nil {
			return nil, err
		} else if len(reactions) > 0 {
			out[len(out)-1].Reactions = &reactions
		}
	}
	return out, nil
}
