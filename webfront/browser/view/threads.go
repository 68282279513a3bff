package view

import (
	"cmp"
	"context"
	"slices"
	"time"

	"parley/internal/front/access/gate"
	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/chat"
)

// Replies sums up a thread.
type Replies struct {
	Offset event.Offset `json:"offset"` // of the last change: answers and events can overtake each other
	Count  int          `json:"count"`
	LastAt *time.Time   `json:"last_at,omitempty"` // of the newest reply
	People []Person     `json:"people,omitempty"`  // who wrote the newest replies, the latest first
}

const facesOfThread = 3

// ThreadIndex returns the index of threads, or nil if the pool has none.
func (v *Reader) ThreadIndex(ctx context.Context) *threads.Index {
	if source, ok := v.Pool.(threads.Source); ok {
		return source.Threads(ctx)
	}
	return nil
}

// RepliesOf returns the summary of a thread.
func RepliesOf(index *threads.Index, st *chat.State, room event.RoomID, root uint64) (*Replies, error) {
	thread, err := index.Thread(room, root)
	out := &Replies{Offset: thread.Offset, Count: int(thread.Replies)}
	if err != nil || thread.LastID == 0 {
		return out, err
	}
	authors, err := index.RecentAuthors(st, room, root, facesOfThread)
	people := make([]Person, len(authors))
	for i, author := range authors {
		people[i] = PersonOf(st, author)
	}
	out.LastAt, out.People = new(thread.LastAt.UTC()), people
	return out, err
}

// ThreadsOf returns the roots of those of some messages that are in threads, and the summaries by root.
func (v *Reader) ThreadsOf(ctx context.Context, room event.RoomID, ids []uint64) (
	roots map[uint64]uint64, sums map[uint64]*Replies, err error) {
	index := v.ThreadIndex(ctx)
	if index == nil {
		return nil, nil, nil
	}
	if roots, err = index.Roots(room, ids); err != nil {
		return nil, nil, err
	}
	sums = map[uint64]*Replies{}
	for _, root := range roots {
		if sums[root] != nil {
			continue
		}
		if sums[root], err = RepliesOf(index, v.Pool.State(), room, root); err != nil {
			return nil, nil, err
		}
	}
	return roots, sums, nil
}

// Folds reports whether new replies in a room can be shown only in their threads.
func Folds(st *chat.State, r *chat.Room) bool {
	return r.Info.Direct == 0 && st.ShowsHistory(r.ID)
}

// FollowedThread is what a thread is to one user.
type FollowedThread struct {
	Room      event.RoomID `json:"room"`
	Root      uint64       `json:"root"`
	Following bool         `json:"following"`
	From      uint64       `json:"from,omitempty"`   // the folded replies of others from this id on are unread
	Unread    int          `json:"unread,omitempty"` // their number, up to maxUnreadReplies
	Offset    event.Offset `json:"offset"`           // all this is at least as new: answers can overtake events
	Last      uint64       `json:"last,omitempty"`   // with Unread: id of the room's newest message
}

const (
	maxUnreadReplies = 100
	// MaxUnreadThreads is how many threads with unread replies a client is told of when it connects: the latest ones.
	MaxUnreadThreads = 200
)

// FollowedThread returns what a thread is to a user.
func (v *Reader) FollowedThread(
	ctx context.Context, user event.Principal, room event.RoomID, root uint64,
) (FollowedThread, error) {
	st := v.Pool.State()
	index := v.ThreadIndex(ctx)
	if index == nil {
		return FollowedThread{Room: room, Root: root}, nil
	}
	thread, err := index.ForUser(user, room, root)
	if err != nil {
		return FollowedThread{}, err
	}
	return WithUnread(index, st, user, thread)
}

// WithUnread returns a thread of a user with the number of its unread replies.
func WithUnread(
	index *threads.Index, st *chat.State, user event.Principal, thread threads.Followed,
) (out FollowedThread, err error) {
	out = FollowedThread{Room: thread.Room, Root: thread.Root, Following: thread.Following, Offset: st.Offset()}
	out.Unread, err = index.CountUnread(thread, st.People().Find(user), maxUnreadReplies)
	if out.Unread > 0 {
		room, _ := st.Room(thread.Room)
		out.From, out.Last = thread.Unread, room.LastMessage
	}
	return out, err
}

// UnreadThreads returns the threads with unread replies in a user's rooms, the latest first.
func (v *Reader) UnreadThreads(ctx context.Context, st *chat.State, user event.Principal) ([]FollowedThread, error) {
	index := v.ThreadIndex(ctx)
	if index == nil {
		return nil, nil
	}
	candidates, err := index.UnreadBy(user)
	slices.SortFunc(candidates, func(a, b threads.Followed) int { return cmp.Compare(b.Since, a.Since) })
	var unread []FollowedThread
	for i := 0; i < len(candidates) && len(unread) < MaxUnreadThreads && err == nil; i++ {
		if !ShowsThreads(st, candidates[i].Room, user) {
			continue
		}
		var thread FollowedThread
		if thread, err = WithUnread(index, st, user, candidates[i]); thread.Unread > 0 {
			unread = append(unread, thread)
		}
	}
	return unread, err
}

// ShowsThreads reports whether a user has a room in the list, and may read it. Only then do its threads count.
func ShowsThreads(st *chat.State, room event.RoomID, user event.Principal) bool {
	r, _ := st.Room(room)
	return gate.Searchable(st, room, user) && st.Listed(&r, user)
}

// OutlinedReply has those fields of a Message with which a client counts a reply as unread, and marks it as read.
type OutlinedReply struct {
	ID       uint64 `json:"id"`
	Version  uint64 `json:"version,omitempty"`
	InThread bool   `json:"thread_only,omitempty"`
}
