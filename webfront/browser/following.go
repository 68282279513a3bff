package browser

import (
	"log/slog"
	"net/http"
	"slices"

	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/spans"
	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

// threadChange is the body of a request that changes what a thread is to the user.
type threadChange struct {
	Following *bool  `json:"following"`
	Read      uint64 `json:"read"` // id of the last reply that the user has read

	UnreadFrom uint64 `json:"unread_from"` // id of a folded reply; the user follows the thread from now on
}

// markThread follows the thread of the message of the path, stops that, or marks its replies as read or unread.
func (c *call) markThread() error {
	var in threadChange
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	room, err := c.room()
	if err != nil {
		return err
	}
	id, err := messageID(c.r.PathValue("message"))
	if err != nil {
		return err
	}
	st := c.front.cfg.Pool.State()
	_, root, err := c.rootOf(room.ID, id)
	if err != nil {
		return err
	}
	if err := c.changeThread(room.ID, root, in); err != nil {
		return err
	}
	follows := in.UnreadFrom > 0 || in.Following != nil && *in.Following
	if follows && !st.Listed(&room, c.in.User) { // only a room's people are told of replies
		if err := c.mark(&chat.ChangeMark{Room: room.ID, Change: chat.MarkJoin}); err != nil {
			return err
		}
	}
	followed, err := c.front.reader.FollowedThread(c.r.Context(), c.in.User, room.ID, root)
	if err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, followed)
}

func (c *call) changeThread(room event.RoomID, root uint64, change threadChange) error {
	mark := &chatcmd.MarkThread{Room: room, Root: root, Change: event.ThreadRead, Read: change.Read}
	switch {
	case change.UnreadFrom > 0 && !c.front.cfg.Pool.State().Rights(room, c.in.User).ReadHistory:
		return chat.Refuse(chat.CodeForbidden, "cannot mark the thread: you may not read this room's history")
	case change.UnreadFrom > 0:
		marker := event.ThreadMarker{Room: room, Root: root, Read: change.UnreadFrom - 1}
		return c.moveReadMarkers(chatcmd.MoveReadMarkers{Threads: []event.ThreadMarker{marker}, Back: true})
	case change.Following != nil && *change.Following:
		mark.Change = event.ThreadFollow
	case change.Following != nil:
		mark.Change = event.ThreadUnfollow
	}
	_, err := c.do(mark, event.CommandID{})
	return err
}

// rootOf returns the first message of the thread that a message is in, or would begin.
func (c *call) rootOf(room event.RoomID, id uint64) (*threads.Index, uint64, error) {
	id, err := c.answered(room, id)
	if err != nil {
		return nil, 0, err
	}
	index := c.front.reader.ThreadIndex(c.r.Context())
	if index == nil {
		return nil, 0, errNoThreads()
	}
	roots, err := index.Roots(room, []uint64{id})
	if roots[id] != 0 {
		id = roots[id]
	}
	return index, id, err
}

// prepareReply adds to a new reply who begins to follow its thread. It folds the reply if the author wants that, and if
// the room has a first message that leads to it.
func (c *call) prepareReply(post *chat.Post, threadOnly bool) error {
	st := c.front.cfg.Pool.State()
	room, _ := st.Room(post.Room)
	if post.ReplyTo == 0 || !view.Folds(st, &room) || c.front.reader.ThreadIndex(c.r.Context()) == nil {
		return nil
	}
	post.ThreadOnly = threadOnly
	if post.ReplyTo > room.LastMessage || !st.Rights(room.ID, c.in.User).Post {
		return nil // the leader decides about the post
	}
	index, root, err := c.rootOf(room.ID, post.ReplyTo)
	if err != nil {
		return err
	}
	hasRoot, err := index.Has(room.ID, root)
	if err != nil {
		return err
	}
	post.ThreadOnly = threadOnly && hasRoot
	post.Followers, err = c.newFollowers(st, index, post, root)
	return err
}

// followCorrection makes those whom a corrected message mentions follow its thread, unless they have declined. The
// correction is stored already, so a failure is only logged.
func (c *call) followCorrection(post *chat.Post, message uint64) {
	st, index := c.front.cfg.Pool.State(), c.front.reader.ThreadIndex(c.r.Context())
	if room, _ := st.Room(post.Room); index == nil || !view.Folds(st, &room) {
		return
	}
	roots, err := index.Roots(post.Room, []uint64{message})
	if root := roots[message]; root != 0 {
		mentioned := spans.Mentioned(st.Spans(post.Text, c.in.User, st.Offset()))
		newcomers := slices.DeleteFunc(mentioned, func(user event.Principal) bool {
			thread, err := index.ForUser(user, post.Room, root)
			return err != nil || thread.Decided
		})
		err = c.addFollowers(post.Room, root, newcomers)
	}
	if err != nil {
		c.front.cfg.Logger.Warn("the people whom a corrected reply mentions do not follow its thread",
			slog.String("error", err.Error()))
	}
}

func (c *call) addFollowers(room event.RoomID, root uint64, newcomers []event.Principal) error {
	if len(newcomers) == 0 {
		return nil
	}
	mention := &chatcmd.MarkThread{Room: room, Root: root, Change: event.ThreadMention, Mentioned: newcomers}
	_, err := c.do(mention, event.CommandID{})
	return err
}

// newFollowers returns who follows a thread because of a reply: those whom it mentions, and with the first reply those
// whom the first message mentions, unless they have declined.
func (c *call) newFollowers(
	st *chat.State, index *threads.Index, reply *chat.Post, root uint64,
) (users []event.Principal, err error) {
	inReply := spans.Mentioned(st.Spans(reply.Text, c.in.User, st.Offset()))
	var inRoot []event.Principal
	thread, err := index.Thread(reply.Room, root)
	if err == nil && thread.Offset == 0 {
		inRoot, err = c.gate().Mentioned(c.r.Context(), reply.Room, root)
	}
	if err != nil {
		return nil, err
	}
	for _, user := range slices.Concat(inReply, inRoot) {
		had, err := index.ForUser(user, reply.Room, root)
		if err != nil {
			return nil, err
		}
		if !had.Following && (!had.Decided || slices.Contains(inReply, user)) && !slices.Contains(users, user) {
			users = append(users, user)
		}
	}
	return users, nil
}
