package browser

import (
	"cmp"
	"context"
	"log/slog"
	"math"
	"net/http"
	"slices"

	"parley/internal/front/access/gate"
	"parley/internal/front/answer"
	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
	"parley/webfront/internal/userlists"
)

// Thread is a message with all replies to it and to those replies.
type Thread struct {
	Root     uint64         `json:"root"`              // id of the first message, which may be gone
	Messages []view.Message `json:"messages"`          // that message and the replies, oldest first
	Earlier  uint64         `json:"earlier,omitempty"` // there are more replies before this one
	Replies  *view.Replies  `json:"replies,omitempty"` // of the whole thread

	Followed *view.FollowedThread `json:"followed,omitempty"` // what it is to the user
	Outline  []view.OutlinedReply `json:"outline,omitempty"`  // with outline=true: others' replies before Earlier
}

// ListedThread is a thread that the user follows.
type ListedThread struct {
	Room    event.RoomID  `json:"room"`
	Name    string        `json:"name"`
	Root    uint64        `json:"root"`
	Replies int64         `json:"replies"`
	Recent  []uint64      `json:"recent"`          // ids of the newest replies
	First   *view.Message `json:"first,omitempty"` // nil: it is deleted or removed
	Last    *view.Message `json:"last,omitempty"`

	Followed view.FollowedThread `json:"followed"`
}

const (
	threadPage       = 100 // replies in one answer
	maxListedThreads = 50  // and all with unread replies, up to view.MaxUnreadThreads
)

func errNoThreads() error { return chat.Refuse(chat.CodeNotFound, "this server keeps no threads") }

// addThreads gives each reply of a list its root, and each root its summary. ids are those of first versions.
func (c *call) addThreads(room event.RoomID, list []view.Message, ids []uint64) error {
	roots, sums, err := c.front.reader.ThreadsOf(c.r.Context(), room, ids)
	var threadOnly []uint64
	for i := range list {
		if root := roots[ids[i]]; root == ids[i] {
			list[i].Replies = sums[root]
		} else {
			list[i].Thread = root
		}
		if list[i].Folded() && list[i].Replaces == 0 {
			threadOnly = append(threadOnly, ids[i])
		}
	}
	if err != nil || len(threadOnly) == 0 || roots == nil {
		return err
	}
	folded, err := c.front.reader.ThreadIndex(c.r.Context()).Folded(room, threadOnly)
	for i := range list {
		list[i].InThread = folded[list[i].ID]
	}
	return err
}

// followers is a threads.FollowersFunc.
func (f *Front) followers(room event.RoomID, reply uint64, offset event.Offset) ([]event.Principal, bool) {
	source, hasThreads := f.cfg.Pool.(threads.Source)
	if !hasThreads {
		return nil, true
	}
	index := source.Threads(context.Background())
	if progress, canLag := source.(threads.Progress); canLag && progress.ThreadsOffset() < offset {
		return nil, false
	}
	users, err := index.FollowersOf(room, reply)
	if err != nil {
		f.cfg.Logger.Warn("a thread cannot be read, so nobody is notified of a reply",
			slog.String("error", err.Error()))
	}
	return users, true
}

// readThread answers with the thread of the message of the path: its root and the newest replies, or those before one
// (before=ID). A message without replies is the root of its own.
func (c *call) readThread() error {
	room, err := c.room()
	if err != nil {
		return err
	}
	id, err := messageID(c.r.PathValue("message"))
	if err != nil {
		return err
	}
	before := uint64(math.MaxUint64)
	if text := c.r.URL.Query().Get("before"); text != "" {
		if before, err = messageID(text); err != nil {
			return err
		}
	}
	if id > room.LastMessage {
		if err := c.learn(); err != nil {
			return err
		}
	}
	thread, replies, err := c.locateThread(room.ID, id, before)
	if err != nil {
		return err
	}
	if thread.Messages, err = c.threadMessages(room.ID, thread.Root, replies); err != nil {
		return err
	}
	if len(thread.Messages) == 0 { // a room that shows no history does not reveal its threads
		thread = Thread{Root: id, Messages: thread.Messages}
	}
	if thread.Earlier != 0 && c.r.URL.Query().Get("outline") == "true" {
		if thread.Outline, err = c.outlineEarlier(room.ID, &thread); err != nil {
			return err
		}
	}
	return answer.JSON(c.w, http.StatusOK, thread)
}

// outlineEarlier returns the replies of others before a page of a thread, oldest first.
func (c *call) outlineEarlier(room event.RoomID, page *Thread) ([]view.OutlinedReply, error) {
	index := c.front.reader.ThreadIndex(c.r.Context())
	timeline, err := c.front.reader.Timeline(c.r.Context())
	if err != nil {
		return nil, err
	}
	person := c.front.cfg.Pool.State().People().Find(c.in.User)
	ids, err := index.RepliesOfOthers(room, page.Root, page.Earlier-1, person)
	if err != nil {
		return nil, err
	}
	folded, err := index.Folded(room, ids)
	if err != nil {
		return nil, err
	}
	outline := make([]view.OutlinedReply, len(ids))
	for i, id := range ids {
		newest, err := timeline.Newest(room, id)
		if err != nil {
			return nil, err
		}
		outline[i] = view.OutlinedReply{ID: id, InThread: folded[id]}
		if newest != id {
			outline[i].Version = newest
		}
	}
	return outline, nil
}

// threadMessages reads the root of a thread and some of its replies, in that order. The root can have been imported
// after them, and the first version of a reply can have expired.
func (c *call) threadMessages(room event.RoomID, root uint64, replies []uint64) ([]view.Message, error) {
	timeline, err := c.front.reader.Timeline(c.r.Context())
	if err != nil {
		return nil, err
	}
	ids := []uint64{root}
	for _, reply := range replies {
		newest, err := timeline.Newest(room, reply)
		if err != nil {
			return nil, err
		}
		ids = append(ids, newest)
	}
	list, err := c.some(room, ids)
	for i := range list {
		if list[i].ID != root {
			list[i].Thread = root
		}
	}
	slices.SortFunc(list, func(a, b view.Message) int { // the root has no Thread
		return cmp.Or(cmp.Compare(a.Thread, b.Thread), cmp.Compare(a.ID, b.ID))
	})
	return list, err
}

// locateThread returns the thread of a message without its messages, and the ids of a page of its replies.
func (c *call) locateThread(room event.RoomID, id, before uint64) (thread Thread, replies []uint64, err error) {
	index, root, err := c.rootOf(room, id)
	if err != nil {
		return thread, nil, err
	}
	thread.Root = root
	if thread.Replies, err = view.RepliesOf(index, c.front.cfg.Pool.State(), room, root); err != nil {
		return thread, nil, err
	}
	followed, err := c.front.reader.FollowedThread(c.r.Context(), c.in.User, room, root)
	if err != nil {
		return thread, nil, err
	}
	thread.Followed = &followed
	replies, err = index.Replies(room, thread.Root, before-1, threadPage+1)
	if len(replies) > threadPage {
		replies = replies[1:]
		thread.Earlier = replies[0]
	}
	return thread, replies, err
}

// ownThread is a thread that the user follows.
type ownThread struct {
	threads.Thread
	room     event.RoomID
	root     uint64
	followed view.FollowedThread
}

// ownThreads returns the threads that the user follows in their rooms: those with unread replies, and then those with
// the newest ones.
func (c *call) ownThreads(index *threads.Index, st *chat.State) ([]ownThread, error) {
	isShown := func(room event.RoomID) bool { return view.ShowsThreads(st, room, c.in.User) }
	withUnread, err := index.UnreadBy(c.in.User)
	if err != nil {
		return nil, err
	}
	latest, err := index.LatestFollowedBy(c.in.User, maxListedThreads, isShown)
	if err != nil {
		return nil, err
	}
	latest = slices.DeleteFunc(latest, func(one threads.Followed) bool {
		return slices.ContainsFunc(withUnread, func(other threads.Followed) bool {
			return other.Root == one.Root && other.Room == one.Room
		})
	})
	var unread, read []ownThread
	for _, one := range slices.Concat(withUnread, latest) {
		if !isShown(one.Room) {
			continue
		}
		own := ownThread{room: one.Room, root: one.Root}
		if own.Thread, err = index.Thread(one.Room, one.Root); err != nil {
			return nil, err
		}
		if own.followed, err = view.WithUnread(index, st, c.in.User, one); err != nil {
			return nil, err
		}
		if own.followed.Unread > 0 {
			unread = append(unread, own)
		} else if own.Replies > 0 {
			read = append(read, own)
		}
	}
	latestFirst := func(a, b ownThread) int {
		return cmp.Or(cmp.Compare(b.LastAt, a.LastAt), cmp.Compare(b.Offset, a.Offset))
	}
	slices.SortFunc(unread, latestFirst)
	slices.SortFunc(read, latestFirst)
	unread = unread[:min(len(unread), view.MaxUnreadThreads)]
	return append(unread, read[:min(len(read), max(maxListedThreads-len(unread), 0))]...), nil
}

// listThreads answers with the user's threads, each with its first and its last message. It is recorded as a search.
func (c *call) listThreads() error {
	ctx, cancel := context.WithTimeout(c.r.Context(), searchWithin)
	defer cancel()
	st := c.front.cfg.Pool.State()
	index := c.front.reader.ThreadIndex(ctx)
	if index == nil {
		return errNoThreads()
	}
	own, err := c.ownThreads(index, st)
	if err != nil {
		return err
	}
	timeline, err := c.front.reader.Timeline(ctx)
	if err != nil {
		return err
	}
	hits, err := c.readEnds(ctx, own)
	if err != nil {
		return err
	}
	listed := []ListedThread{}
	for _, thread := range own {
		one := ListedThread{Room: thread.room, Root: thread.root, Replies: thread.Replies, Followed: thread.followed}
		if one.Recent, err = index.Replies(thread.room, thread.root, math.MaxUint64, view.MaxUnseen); err != nil {
			return err
		}
		lastVersion, err := timeline.Newest(thread.room, thread.LastID) // its id, if the first version has expired
		if err != nil {
			return err
		}
		for i := range hits {
			switch hit := &hits[i]; {
			case hit.Room != thread.room:
			case hit.Message.ID == thread.root:
				one.Name, one.First = hit.Name, &hit.Message
			case hit.Message.ID == thread.LastID, hit.Message.ID == lastVersion:
				one.Name, one.Last = hit.Name, &hit.Message
			}
		}
		if one.First != nil || one.Last != nil {
			listed = append(listed, one)
		}
	}
	return answer.JSON(c.w, http.StatusOK, map[string][]ListedThread{"threads": listed})
}

// readEnds reads the first and the last message of some threads, and records that.
func (c *call) readEnds(ctx context.Context, own []ownThread) ([]view.Hit, error) {
	t, err := c.front.reader.Timeline(ctx)
	if err != nil {
		return nil, err
	}
	search := c.gate().Search()
	for _, thread := range own {
		for _, id := range []uint64{thread.root, thread.LastID} {
			newest, err := t.Newest(thread.room, id)
			if err != nil {
				return nil, err
			}
			if err := search.Add(ctx, thread.room, newest, nil); err != nil {
				return nil, err
			}
		}
	}
	var shown []gate.Hit
	query := userlists.Threads(c.in.User)
	search.Record(chat.SearchMessages{Everywhere: true, Query: query, Limit: 2 * view.MaxUnreadThreads},
		func(_ event.Offset, hits []gate.Hit, refused error) { shown, err = hits, refused })
	if err != nil {
		return nil, err
	}
	return c.hits(c.front.cfg.Pool.State(), shown)
}
