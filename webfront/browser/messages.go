package browser

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/internal/front/answer"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/browser/internal/webhook"
	"parley/webfront/browser/view"
)

// Post is the body of a request to post a message.
type Post struct {
	// Key identifies the message. A request that is repeated with the same key, on any node, posts once; another
	// request with that key is a conflict.
	Key   string      `json:"key"`
	Text  string      `json:"text"`
	Alert bool        `json:"alert,omitempty"`
	Files []view.File `json:"files,omitempty"` // uploaded before
	event.Traits

	Story bool   `json:"story,omitempty"` // a longer text, with a title
	Title string `json:"title,omitempty"`

	fromBot bool
}

// Committed is a message that a majority of the nodes has stored.
type Committed struct {
	ID     uint64       `json:"id"`
	At     time.Time    `json:"at"`
	Offset event.Offset `json:"offset"`
}

func (c *call) post() error {
	var in Post
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	return c.postMessage(&in)
}

// maxKey is the maximum length of a key in bytes.
const maxKey = 100

// checkKey refuses a message that cannot be told from others.
func checkKey(key string) error {
	if key == "" || len(key) > maxKey {
		return chat.Refuse(chat.CodeInvalid, "a message needs a key of 1 to %d bytes", maxKey)
	}
	return nil
}

func (c *call) postMessage(in *Post) error {
	if err := checkKey(in.Key); err != nil {
		return err
	}
	room, err := c.room()
	if err != nil {
		return err
	}
	post, id, err := c.prepare(room.ID, in, 0)
	if err != nil {
		return err
	}
	out, err := c.do(post, id)
	return c.committed(post, out, err)
}

// owner is whose keys those of a request are. It is part of stored command ids, so it also says "web-" for bots.
func (c *call) owner() []string { return []string{string(c.device.user), "web-" + string(c.in.SignIn)} }

// prepare returns the command for a message, with its identity. target is the message that the request replaces, or 0.
func (c *call) prepare(room event.RoomID, in *Post, target uint64) (*chat.Post, event.CommandID, error) {
	post := &chat.Post{Room: room, Text: lineFeeds.Replace(in.Text), Alert: in.Alert, Story: in.Story, Title: in.Title, Traits: in.Traits}
	request := []string{c.r.Method, string(room), strconv.FormatUint(target, 10), post.Text, strconv.FormatBool(in.Alert)}
	for _, f := range in.Files {
		request = append(request, string(f.ID), f.Name)
	}
	if in.Story {
		request = append(request, in.Title)
	}
	var unclear error // of a name that can mean several people
	if st := c.front.cfg.Pool.State(); in.fromBot {
		post.Text = c.botTextWithAccounts(st, post)
	} else if strings.ContainsAny(post.Text, spans.AtSigns) {
		post.Text, unclear = c.front.people.At(st).WriterIn(st, room, c.in.User).Resolve(post.Text)
	}
	c.key = chat.NewKey(append(c.owner(), in.Key), append(request, in.Listed()...)...)
	id := c.idOf(room, in.Key)
	// A retry is answered as the first time, also if the user has left the room or a file is gone.
	if _, again, err := c.earlier(id, post); again || err != nil {
		return post, id, err
	}
	err := unclear
	if err == nil {
		err = c.attendRoom(room)
	}
	if err == nil {
		post.Links, err = c.links(room, in.Files)
	}
	if err == nil {
		post.ReplyTo, err = c.answered(room, in.ReplyTo)
	}
	post.ThreadOnly = false
	if err == nil && target == 0 {
		err = c.prepareReply(post, in.ThreadOnly)
	}
	return post, id, err
}

// botTextWithAccounts returns the text of a bot's post with accounts in the place of full names. Programs with a token
// for one room rely on their texts, so these change only if they would mention the wrong person. Webhooks name accounts
// in Slack's way, and their texts never change.
func (c *call) botTextWithAccounts(st *chat.State, post *chat.Post) string {
	if isWebhook(c.r) {
		return post.Text
	}
	resolved := c.front.people.ResolveIfClear(st, c.in.User, post)
	if resolved == post.Text || c.in.ForAllRooms() {
		return resolved
	}
	meant := spans.Mentioned(st.Spans(resolved, c.in.User, st.Offset()))
	for _, user := range spans.Mentioned(st.Spans(post.Text, c.in.User, st.Offset())) {
		if !slices.Contains(meant, user) {
			return resolved
		}
	}
	return post.Text
}

var lineFeeds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

func (c *call) idOf(room event.RoomID, key string) event.CommandID {
	return chat.HashID(append(c.owner(), string(room), key)...)
}

// earlier returns the result of the request's command, if this node knows that it took effect.
func (c *call) earlier(id event.CommandID, cmd chat.Command) (chat.Result, bool, error) {
	return c.front.cfg.Pool.State().Took(&chat.Origin{ID: id, Key: c.key}, cmd)
}

// differs reports whether a message of the user is known to have another text than post.
func differs(m *history.Message, post *chat.Post) bool {
	return m != nil && !m.Erased && !m.ByAdmin && m.Text != post.Text
}

// resolvesNames reports whether prepare may have changed the text of a post, or refused it for a name.
func (c *call) resolvesNames(post *chat.Post) bool {
	return (c.in.InBrowser() && post.Text == "") || strings.ContainsAny(post.Text, spans.AtSigns)
}

// committed answers with the outcome of a post or a correction.
func (c *call) committed(post *chat.Post, out chat.Outcome, err error) error {
	if err != nil {
		return err
	}
	if out.Result.Duplicate {
		m, err := c.one(post.Room, out.Result.MessageID)
		if err != nil {
			return err
		}
		if m != nil && !m.Erased && !m.ByAdmin && c.resolvesNames(post) {
			post.Text = m.Text // a name may have meant somebody else at the first time
		}
		if differs(m, post) { // the key was used before format 0.3, when the pool did not bind it to its request
			return chat.KeyReused()
		}
		if m != nil {
			out.At, post.Traits = m.At, m.Traits
		}
	}
	if isWebhook(c.r) {
		webhook.AnswerInText(c.w, http.StatusOK, "ok")
		return nil
	}
	st := c.front.cfg.Pool.State()
	all := view.NewSpans(st, post.Room, post.Text, c.device.user, out.Offset, out.At)
	stored := storedPost{Committed: Committed{ID: out.Result.MessageID, At: out.At.UTC(), Offset: out.Offset}}
	stored.OK, stored.Spans, stored.Outside = true, all, outsiders(st, post.Room, all)
	stored.InThread = post.Folded()
	return answer.JSON(c.w, http.StatusOK, stored)
}

// storedPost is the answer to a post or a correction.
type storedPost struct {
	Committed
	// Spans let the page show the message before the stream has it. Their texts are what was stored.
	Spans []spans.Span `json:"spans,omitempty"`
	// OK is for programs that were made for Slack, which take an answer without it for a failure.
	OK bool `json:"ok"`
	// Outside are mentioned or written to, but cannot read the room and are not told.
	Outside  []view.Person `json:"outside,omitempty"`
	InThread bool          `json:"in_thread,omitempty"` // as in Message
}
