package desk

import (
	"context"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// threadReach is how many messages of a thread are shown on either side of a message, besides the first one.
const threadReach = 50

// Surroundings are the messages around a message or a moment.
type Surroundings struct {
	Conversation []Said `json:"conversation" doc:"the message and its neighbours, oldest first"`
	Thread       []Said `json:"thread" doc:"the first message of its thread, and up to 50 on either side of it"`
}

// Messages returns those of the conversation and of the thread. A message can be in both.
func (s *Surroundings) Messages() []Said { return slices.Concat(s.Conversation, s.Thread) }

// Versions returns all versions of a message, oldest first.
func (m *Said) Versions() []MessageVersion { return append(slices.Clip(m.Earlier), m.MessageVersion) }

// AroundMessage returns a message with some messages on either side. Unless that number is 0, it adds the thread.
func (d *Desk) AroundMessage(ctx context.Context, of chat.Room, id uint64, eachSide int) (Surroundings, error) {
	r, err := d.open(ctx, of)
	if err != nil {
		return Surroundings{}, err
	}
	message, err := r.saidWith(ctx, id)
	if err != nil {
		return Surroundings{}, err
	}
	before, after := history.During(0, 0), history.During(0, 0)
	before.Last, after.First = message.place.Previous(), message.place.Next()
	out, err := r.between(ctx, before, []Said{message}, after, eachSide)
	inThread := message.Thread != 0 || message.Versions()[0].ReplyTo != 0
	if err == nil && inThread && eachSide > 0 {
		out.Thread, err = r.threadAround(ctx, message.place.ID)
	}
	return out, err
}

// AroundMoment returns some messages of a room on either side of a time.
func (d *Desk) AroundMoment(ctx context.Context, of chat.Room, at event.Time, eachSide int) (Surroundings, error) {
	r, err := d.open(ctx, of)
	if err != nil {
		return Surroundings{}, err
	}
	return r.between(ctx, history.During(0, at), nil, history.During(at+1, 0), eachSide)
}

// between puts messages between the last ones of a span and the first ones of another.
func (r *room) between(
	ctx context.Context, before history.Span, middle []Said, after history.Span, eachSide int,
) (Surroundings, error) {
	earlier, err := r.walk(ctx, []Said{}, before, true, Window{Size: eachSide})
	if err != nil {
		return Surroundings{}, err
	}
	slices.Reverse(earlier)
	all, err := r.walk(ctx, append(earlier, middle...), after, false, Window{Size: eachSide})
	return Surroundings{Conversation: all, Thread: []Said{}}, err
}

// saidWith returns the message that has a version with an id.
func (r *room) saidWith(ctx context.Context, id uint64) (Said, error) {
	all, err := r.versions(ctx, id)
	if err != nil {
		return Said{}, err
	}
	return r.said(all, 0)
}

// threadAround returns the first message of a message's thread, and the replies near that message.
func (r *room) threadAround(ctx context.Context, centre uint64) ([]Said, error) {
	ids, err := r.indexedThread(ctx, centre)
	if err == nil && ids == nil {
		ids, err = r.loggedThread(ctx, centre)
	}
	if err != nil {
		return nil, err
	}
	root, position := ids[0], slices.Index(ids, centre)
	var thread []Said
	for i, id := range ids {
		if id != root && (i < position-threadReach || i > position+threadReach) {
			continue
		}
		message, err := r.saidWith(ctx, id)
		if err != nil {
			return nil, err
		}
		message.Thread = root
		thread = append(thread, message)
	}
	slices.SortFunc(thread, func(a, b Said) int { return a.place.Compare(b.place) })
	return thread, nil
}

// indexedThread returns the ids in the thread of a message, the root first. It returns nil if the index of threads
// may lack some of them: it has no messages of rooms without history, and it can be behind.
func (r *room) indexedThread(ctx context.Context, id uint64) ([]uint64, error) {
	if r.Threads == nil || !r.State.ShowsHistory(r.ID) {
		return nil, nil
	}
	index := r.Threads()
	if isCurrent, err := index.Has(r.ID, r.LastMessage); !isCurrent {
		return nil, err
	}
	roots, err := index.Roots(r.ID, []uint64{id})
	root := roots[id]
	if err != nil || root == 0 {
		return nil, err
	}
	// The index takes any id for a root: that of a message which was never imported, or of a version which is gone.
	if isFirst, err := r.beginsThread(ctx, root); !isFirst {
		return nil, err
	}
	replies, err := index.AllReplies(r.ID, root)
	if err != nil {
		return nil, err
	}
	known, _ := slices.BinarySearch(replies, r.LastMessage+1) // the index may be ahead of the state
	if lacks, err := r.lacksFirstVersion(ctx, replies[:known]); lacks || err != nil {
		return nil, err
	}
	return append([]uint64{root}, replies[:known]...), nil
}

// lacksFirstVersion reports whether an import has brought only the later versions of one of some messages.
func (r *room) lacksFirstVersion(ctx context.Context, ids []uint64) (bool, error) {
	for _, id := range ids {
		if id >= r.LastImported {
			break
		}
		newest, err := r.timeline.Newest(r.ID, id)
		if err != nil {
			return false, err
		}
		if newest == id {
			continue
		}
		if e, err := r.message(ctx, id); e == nil {
			return true, err
		}
	}
	return false, nil
}

// beginsThread reports whether a message exists, and is neither a reply nor a later version.
func (r *room) beginsThread(ctx context.Context, id uint64) (bool, error) {
	e, err := r.message(ctx, id)
	if e == nil {
		return false, err
	}
	message := history.Of(e)
	return message.ReplyTo == 0 && !message.Replaces.Any(), err
}

// loggedThread is indexedThread for any message. It reads the room's replies in the log.
func (r *room) loggedThread(ctx context.Context, id uint64) ([]uint64, error) {
	root, err := r.rootOf(ctx, id)
	if err != nil {
		return nil, err
	}
	places, err := r.placesInThread(ctx, &root)
	ids := []uint64{root.ID}
	for _, place := range places {
		if place.ID != root.ID {
			ids = append(ids, place.ID)
		}
	}
	return ids, err
}
