package rooms

import (
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// maxMentionedInThread covers all that a reply and the first message of its thread can mention.
const maxMentionedInThread = 100

func (d Decider) MarkThread(c *chatcmd.MarkThread) (rules.Decision, error) {
	const what = "mark the thread"
	r, rights, err := d.Admit(what, c.Room)
	if err != nil {
		return rules.Decision{}, err
	}
	last := d.State.LastMessage(c.Room)
	switch {
	case !rights.ReadHistory:
		return rules.Decision{}, d.keptOut(what, c.Room)
	case c.Root == 0 || c.Root > last:
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeNotFound, "there is no such message")
	}
	marked := &event.ThreadMarked{ForRoom: c.Room, Root: c.Root, Change: c.Change}
	switch c.Change {
	case event.ThreadFollow, event.ThreadUnfollow:
	case event.ThreadRead:
		marked.Read = min(c.Read, last)
	case event.ThreadMention:
		if !rights.Post {
			return rules.Decision{}, d.silent("post", r)
		}
		marked.Mentioned = d.newFollowers(c.Room, c.Mentioned)
		if len(marked.Mentioned) == 0 {
			return rules.Decision{}, nil
		}
	default:
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot %s: unknown change %.20q", what, c.Change)
	}
	return d.One("", marked, rules.Result{})
}

// newFollowers returns those of some mentioned users who can follow a thread, because they may read its room.
func (d Decider) newFollowers(room event.RoomID, mentioned []event.Principal) []event.Principal {
	mentioned = mentioned[:min(len(mentioned), maxMentionedInThread)]
	return slices.DeleteFunc(slices.Clone(mentioned), func(user event.Principal) bool {
		return !d.State.Rights(room, user).ReadHistory
	})
}
