package realclient

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// clientTypes is a set of the programs from which something can be sent.
type clientTypes uint8

const (
	fromWeb clientTypes = 1 << iota
	fromBot
	fromPidgin
	fromBaresip
	fromLinphone

	fromHTTP = fromWeb | fromBot
	fromAll  = fromHTTP | fromPidgin | fromBaresip | fromLinphone
)

// places is a set of the kinds of conversation.
type places uint8

const (
	inRoom      places = 1 << iota // that the readers have joined
	inDirect                       // the sender and one reader
	inGroup                        // a direct conversation of the sender and all readers
	inOtherRoom                    // that the readers have not joined
	inNewRoom                      // that the sender creates

	inAll     = inRoom | inDirect | inGroup
	notJoined = inOtherRoom | inNewRoom
)

// row is something that a person can send. It is sent from each of its client types in each of its places, and read
// in pidgin-sipe, baresip, Linphone and Chromium.
//
// In the texts, {text} is the text that is sent, and {new} that of a reply or an edit. {author} is the author's name,
// and {room} the name of the room. * stands for a part that varies, such as a time.
type row struct {
	thing  string
	from   clientTypes
	in     places
	after  string // the thing that is sent first
	send   func(sender, message)
	sip    string // the message that pidgin-sipe, baresip and Linphone show
	pidgin string // instead, in pidgin-sipe, for a room
	page   string // the messages that Chromium ends with, one a line. For another room: what its list of rooms says
	covers string // the names in the code that the row tries: see TestEveryKindOfMessageHasARow
}

var table = []row{
	{thing: "post", from: fromAll, in: inAll, send: post,
		sip:    `{text}`,
		page:   `{text}`,
		covers: "event.Posted Posted.Text notices.Posted"},
	{thing: "long text", from: fromAll, in: inAll, send: postLongText,
		sip:  `{long text}`,
		page: `{long text}`},
	{thing: "high importance", from: fromHTTP, in: inAll, send: postImportant,
		sip:    `[High importance] {text}`,
		page:   `Important | {text}`,
		covers: "Posted.Alert"},
	{thing: "story", from: fromHTTP, in: inAll, send: postStory,
		sip:    "Minutes\n{text}",
		page:   `Minutes | {text}`,
		covers: "Posted.Story Posted.Title"},
	{thing: "file", from: fromHTTP, in: inAll, send: postFile,
		sip:    "{text}\nplan.txt (8 bytes): https://*",
		page:   `{text} | plan.txt*`,
		covers: "event.FileUploaded Posted.Links"},
	{thing: "reply in a thread", from: fromHTTP, in: inRoom, after: "post", send: reply,
		sip:    `Reply to the message of {author} "{text}":` + "\n{new}",
		page:   "{text} | 1 reply*",
		covers: "Posted.ThreadOnly"},
	{thing: "reply", from: fromHTTP, in: inDirect | inGroup, after: "post", send: reply,
		sip:    `Reply to the message of {author} "{text}":` + "\n{new}",
		page:   "{text} | 1 reply*\nReply to {author in page} {text} | {new}",
		covers: "Posted.ReplyTo"},
	{thing: "edit", from: fromHTTP, in: inAll, after: "post", send: edit,
		sip:    `[Edited the message of {author} from * UTC "{text}"]` + "\n{new}",
		page:   `{new} | edited *`,
		covers: "Posted.Replaces"},
	{thing: "deletion", from: fromHTTP, in: inAll, after: "post", send: withdraw,
		sip:    `[Deleted the message of {author} from * UTC]`,
		page:   `This message was deleted by its author.`,
		covers: "Replaced.Withdrawn"},
	{thing: "reaction", from: fromHTTP, in: inAll, after: "post", send: react,
		sip:    `Reacted with 👍 to the message of {author} "{text}"`,
		page:   `{text} | 👍 1`,
		covers: "event.Reacted Reacted.Emoji notices.Reacted"},
	{thing: "reaction taken back", from: fromHTTP, in: inAll, after: "reaction", send: takeReactionBack,
		sip:    `Took back the reaction 👍 to the message of {author} "{text}"`,
		page:   `{text}`,
		covers: "Reacted.Undone"},
	{thing: "pin", from: fromHTTP, in: inAll, after: "post", send: pin,
		sip:    `Pinned the message of {author} "{text}"`,
		page:   `Pinned | {text}`,
		covers: "event.Pinned notices.Pinned"},
	{thing: "pin taken back", from: fromHTTP, in: inAll, after: "pin", send: unpin,
		sip:    `Unpinned the message of {author} "{text}"`,
		page:   `{text}`,
		covers: "Pinned.Undone"},
	{thing: "mention", from: fromAll, in: inRoom, send: mention,
		sip:  `@pia @bea @lina @cora {text}`,
		page: `@Pia Park @Bea Bell @Lina Lee @Cora Cole {text}`},
	{thing: "mention", from: fromAll, in: inOtherRoom, send: mention,
		sip:    `[parley] {author} mentioned you in the room "{room}". Write "last" to sip:room-*, or open *`,
		pidgin: `[parley] {author} mentioned you in the room "{room}". Join it from the room list, or open *`,
		page:   `*mentions you*`},
	{thing: "invitation", from: fromWeb, in: inNewRoom, send: invite,
		sip:    `[parley] You are invited to the room "{room}". Write "join" to sip:room-*, or open *`,
		pidgin: `[parley] You are invited to the room "{room}". Join it from the room list, or open *`,
		page:   `Invited`,
		covers: "notices.Invited"},
}

// Everything that a person can send is read as the table says, and once, in each real client on another node. Then
// each client writes to people whom it cannot reach, and at last the readers' node is killed.
func TestClientTypes(t *testing.T) {
	if !*peers {
		t.Skip("only with -peers: make peers STEP=softphones")
	}
	o := openOffice(t)
	for _, by := range o.authors {
		for _, c := range by.conversations {
			for _, r := range table {
				if r.from&by.kind != 0 && r.in&c.place != 0 {
					o.try(r, by, c)
				}
			}
		}
	}
	o.refusals()
	last := o.authors[0] // what has come twice, or to the wrong reader, is before this post
	o.try(table[0], last, last.conversations[0])
	o.failover()
}

// try sends the thing of a row, and compares what each reader gets to see.
func (o *office) try(r row, by *author, c conversation) {
	m := message{conversation: c, text: "Buy 500 " + o.pool.word(), new: "Buy 50 " + o.pool.word()}
	fill := strings.NewReplacer("{text}", m.text, "{new}", m.new, "{long text}", m.longText(), "{author}", by.name,
		"{author in page}", by.nameInPage(), "{room}", c.name).Replace
	steps := r.steps()
	for i, step := range steps {
		step.send(by.sender, m)
		for _, reader := range c.readers {
			var want []string
			for _, text := range reader.expects(steps[:i+1], c) {
				want = append(want, fill(text))
			}
			if err := o.sees(reader, by, c, want); err != nil {
				o.t.Errorf("%s from %s in %s, read in %s: %v", step.thing, by.program, c.name, reader.program, err)
			}
		}
	}
	for _, reader := range c.readers {
		reader.markRead()
	}
}

// steps returns the rows that are sent first, and then the row itself.
func (r row) steps() []row {
	if r.after == "" {
		return []row{r}
	}
	before := slices.IndexFunc(table, func(other row) bool { return other.thing == r.after })
	return append(table[before].steps(), r)
}

// expects returns the column of a reader. A SIP client adds a message for each step; the page changes those it has.
func (r *reader) expects(steps []row, c conversation) (texts []string) {
	if r.kind == fromWeb {
		return strings.Split(steps[len(steps)-1].page, "\n")
	}
	for _, step := range steps {
		text := step.sip
		if r.kind == fromPidgin && c.place&(inDirect|inGroup) == 0 {
			text = cmp.Or(step.pidgin, text)
		}
		texts = append(texts, text)
	}
	return texts
}

// message is what one cell of the table sends.
type message struct {
	conversation
	text, new string
}

// longText is twice as long as what baresip shows in one message, and nearly as long as what it can send.
func (m message) longText() string {
	words := []string{m.text}
	for i := range 95 {
		words = append(words, fmt.Sprint("Größe", i))
	}
	return strings.Join(words, " ")
}

func post(s sender, m message)         { s.post(m.conversation, m.text) }
func postLongText(s sender, m message) { s.post(m.conversation, m.longText()) }
func mention(s sender, m message) {
	s.post(m.conversation, "@"+strings.Join(m.users(), " @")+" "+m.text)
}

func postImportant(s sender, m message)    { s.(richSender).postImportant(m) }
func postStory(s sender, m message)        { s.(richSender).postStory(m, "Minutes") }
func postFile(s sender, m message)         { s.(richSender).postFile(m, "plan.txt", "1. swim\n") }
func reply(s sender, m message)            { s.(richSender).reply(m) }
func edit(s sender, m message)             { s.(richSender).edit(m) }
func withdraw(s sender, m message)         { s.(richSender).withdraw(m) }
func react(s sender, m message)            { s.(richSender).react(m, "👍", true) }
func takeReactionBack(s sender, m message) { s.(richSender).react(m, "👍", false) }
func pin(s sender, m message)              { s.(richSender).pin(m, true) }
func unpin(s sender, m message)            { s.(richSender).pin(m, false) }
func invite(s sender, m message)           { s.(*webSender).invite(m) }
