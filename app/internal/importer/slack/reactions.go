package slack

import (
	"slices"
	"strconv"
	"strings"

	"parley/app/internal/importer/convert"
	"parley/internal/export/exportformat"
	"parley/internal/text/mrkdwn"
	"parley/log/event"
	"parley/projections/chat"
)

// reaction is an emoji below a message. Of a long list of users an export has only the beginning.
type reaction struct {
	Name  string
	Count number
	Users []string
}

// count returns how many users have made the reaction.
func (x reaction) count() int {
	whole, _, _ := strings.Cut(string(x.Count), ".") // programs that rewrite an export make 2.0 of 2
	stated, err := strconv.ParseInt(whole, 10, 32)
	if err != nil {
		return len(x.Users)
	}
	return max(int(stated), len(x.Users))
}

func (m *message) reactionCount() (n int) {
	for _, x := range m.Reactions {
		n += x.count()
	}
	return n
}

// pin is an entry of a conversation's list of pins.
type pin struct{ ID number }

// annotations are what the entry of a message says besides its content. They belong to its first version.
type annotations struct {
	thread    stamp // of the first message of the thread; 0: the message is in none
	broadcast bool  // the reply was also sent to the channel
	pinned    bool
	reactions []event.Reaction
}

func threadOf(m *message) annotations {
	broadcast := m.Subtype == "thread_broadcast" || m.Subtype == "reply_broadcast"
	return annotations{thread: m.ThreadTS.stamp(), broadcast: broadcast}
}

// annotationsOf reads them from the entry of the message at a time, and counts the reactions that cannot be kept.
func (c *conversion) annotationsOf(r *room, m *message, at stamp) annotations {
	a := threadOf(m)
	a.pinned = slices.Contains(m.PinnedTo, r.ID) || slices.ContainsFunc(r.Pins, func(p pin) bool { return p.ID.stamp() == at })
	m.annotated = true
	total := 0
	for _, x := range m.Reactions {
		kept, all := event.Reaction{Emoji: mrkdwn.Text(":"+x.Name+":", nil)}, x.count()
		why := "the export does not say who has made it"
		switch {
		case !chat.IsEmoji(kept.Emoji):
			why, x.Users = "its emoji is a picture of the workspace, or is not known", nil
		case len(a.reactions) == chat.MaxEmoji || total+len(x.Users) > chat.MaxReactions:
			why, x.Users = "its message has more than a pool allows", nil
		}
		for _, id := range x.Users {
			p := c.author(&message{User: id})
			kept.By = append(kept.By, p.address)
		}
		if total += len(kept.By); len(kept.By) > 0 {
			a.reactions = append(a.reactions, kept)
		}
		c.w.Imported(reactionNoun, len(kept.By))
		c.w.LeftOutMany(all-len(kept.By), reactionNoun, why, r.place(at))
	}
	return a
}

// to adds them to a version of the message at a time. A thread becomes folded replies to its first message.
func (a annotations) to(v *exportformat.Message, at stamp) {
	if v.Pinned, v.Reactions = a.pinned, a.reactions; a.thread != 0 && a.thread != at {
		v.ReplyTo, v.ReplyPostedAt = uint64(a.thread), convert.Time(a.thread.time())
		v.ThreadOnly = !a.broadcast
	}
}
