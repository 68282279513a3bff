package sipfront

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"parley/internal/front/access/apart"
	"parley/internal/front/admission"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/commands"
	"parley/sipfront/flow"
	"parley/sipfront/internal/bodies"
	"parley/sipfront/internal/display"
	"parley/sipfront/internal/im"
	"parley/sipfront/xccos"
)

// message handles a MESSAGE (RFC 3428), which every SIP client can send. A message to the address of a room is a
// post, or one of a few typed commands; a sender who is not in the room enters it. A message to the address of the
// service lists the rooms, and one to a person is a direct message. The rules, the events and the archive are the same
// as for all clients.
func (c *client) message(m *flow.Message) {
	f := c.front
	st := f.backend.State()
	user := c.admit(m, st)
	if user == "" {
		return
	}
	to := userOf(m.URI)
	addressee := im.Resolve(st, user, to)
	room := addressee.Room
	if addressee.Hidden != "" {
		apart.ReportAttempt(f.backend, f.cfg.Node, user, addressee.Hidden)
	}
	c.bindUnregistered(m)
	direct, window := room.ID == "" && !f.serves(st, m.URI), event.Principal(m.URI)
	if im.InSession(m) { // its Request-URI is our Contact
		to, direct = principalOf(m.Get(flow.To)), true
		window = to
	} else if direct && addressee.Refusal != nil {
		c.refuseAddress(m, st, addressee.Refusal)
		return
	}
	cause := f.unavailable()
	if cause == "" && f.load.now() == loadOver {
		cause = "overload"
	}
	if cause != "" {
		c.busy(m, cause)
		c.explainUnlessNotice(m, window, im.Busy)
		return
	}
	read := bodies.Read
	if direct {
		read = im.ReadBody
	}
	text, ok := c.textOf(m, user, window, read)
	if !ok {
		return
	}
	if direct {
		c.postDirect(m, to, text, nil)
		c.messengerOf(m).adviseToSignIn(m)
		return
	}
	post, most := commands.PostOf(room.ID, &xccos.Post{Text: text}), st.Limits().MessageSizeLimit
	if post.Story {
		most = st.Limits().StorySizeLimit
	}
	if uint64(len(post.Text)) > most { // the rules would refuse it only after the sender has entered the room
		why := fmt.Sprintf("the text has %d bytes; the maximum is %d", len(post.Text), most)
		c.refuse(m, 413, "Message Too Large", "post_too_large", f.diagnostics(20001, why))
		c.explainAfterAnswer(window, "Not delivered: "+why)
		return
	}
	c.aimAll(m)
	d := c.plainDialog(m, user, room.ID, c.windowAt(m, &room, "")) // until openWindow
	if d == nil {
		c.tooManyDialogs(m)
		c.explainAfterAnswer(window, fmt.Sprintf("Not delivered: a device can use at most %d rooms.", maxDialogs))
		return
	}
	t := &typing{c: c, d: d, room: room.ID, window: c.windowAt(m, &room, string(m.URI)),
		env: string(m.Get(flow.CallID)), seq: strconv.FormatUint(uint64(m.Seq), 10), body: sha256.Sum256(m.Body),
		echo: m.AppendEcho(make([]byte, 0, 384), newTag())}
	c.after(func() { t.take(text) })
}

// refuseAddress refuses a MESSAGE whose address means no room, or several.
func (c *client) refuseAddress(m *flow.Message, st *chat.State, refusal *chat.Refusal) {
	why := im.NotDelivered(refusal)
	if refusal == im.ErrNoSuchRoom {
		why += " Write to " + c.front.chatURI(st) + " for a list."
	} else {
		c.leaveAmbiguousWindows(m, st)
	}
	c.refuse(m, 404, "Not Found", "no_such_uri", c.front.diagnostics(1003, "No such room"))
	c.explainUnlessNotice(m, event.Principal(m.URI), why)
}

// textOf returns what the user has written in a MESSAGE. If that cannot be read, it answers the request, and
// explains that in the window of an address.
func (c *client) textOf(m *flow.Message, user, window event.Principal,
	read func(contentType string, content []byte) (bodies.Body, error)) (text string, ok bool) {
	body, err := read(string(m.Get(flow.ContentType)), m.Body)
	switch {
	case errors.Is(err, bodies.ErrType):
		c.refuse(m, 415, "Unsupported Media Type", "media_type", "Accept: "+bodies.Types+"\r\n", c.front.diagnostics(20001, err.Error()))
		err = fmt.Errorf("%w. %s", err, c.fileAdvice(userOf([]byte(window))))
	case errors.Is(err, bodies.ErrNotUTF8):
		c.refuse(m, 400, "Not UTF-8", "malformed")
	case err != nil:
		c.refuse(m, 400, "Malformed Body", "malformed", c.front.diagnostics(20001, err.Error()))
	case body.From != "" && commands.Address("sip:"+body.From) != user:
		c.refuse(m, 403, "From of CPIM Is Another User", "wrong_from")
		err = errors.New("the message names another user as its author")
	default:
		return body.Text, true
	}
	c.explainAfterAnswer(window, "Not delivered: "+err.Error())
	return "", false
}

// typing is a MESSAGE of an ordinary client that is being processed.
type typing struct {
	c        *client
	d        *dialog
	room     event.RoomID // "": the message is for the service itself
	window   window       // in which the user has written
	env, seq string       // replacements for the ids of an envelope
	body     [32]byte
	echo     []byte

	asksHistory bool // the message is the command "last", so what the device has missed follows the reply
}

func (t *typing) answer(err error) {
	final := t.c.front.finalAnswer(t.echo, err)
	if err == nil {
		t.c.front.answers.Put(answer{t.c, final})
		return
	}
	t.c.shard.after(0, func(*shard) {
		t.c.send(final)
		t.d.explain(t.room, err)
	})
}

// accept answers the MESSAGE before the requested messages are sent.
func (t *typing) accept() { t.c.send(t.c.front.finalAnswer(t.echo, nil)) }

// take executes a message. It waits until the sender is in the room, so that the messages keep their order.
func (t *typing) take(text string) {
	if text == "" { // a notice of typing or delivery
		t.accept()
		return
	}
	word, n := display.Command(text)
	t.asksHistory = word == "last"
	if !t.prepareWindow(word) {
		return
	}
	switch {
	case t.room == "":
		t.accept()
		t.ask(xccos.CmdChanSrch, &xccos.Data{Search: &xccos.QIB{Type: xccos.SearchByName}}, display.Rooms)
	case word == "leave":
		t.c.inTurn(job{do: func(error) { t.leave() }})
	case word == "help":
		t.accept()
		t.say(display.Help)
	default:
		if err := t.enter(); err != nil {
			t.answer(err)
			return
		}
		t.inside(word, n, text)
	}
}

// prepareWindow makes the reply to a message appear in its window, and reports false if it has refused the message. A
// stored name is never forgotten, so it stores only a window that can come to show the room.
func (t *typing) prepareWindow(command string) bool {
	f := t.c.front
	st := f.backend.State()
	switch {
	case t.room == "":
	case command == "help", command == "leave":
		if !f.ledger.inside(t.d, t.room) && !isFollowed(st, t.d.user, t.room) {
			t.moveToWindow()
			return true
		}
	case !st.Rights(t.room, t.d.user).Join: // the leader has the reason, or a newer state
		if err := t.await(f.ctx); err != nil {
			t.moveToWindow()
			t.answer(err)
			return false
		}
	}
	err := t.openWindow()
	if err != nil {
		t.c.send(f.finalAnswer(t.echo, err))
		if g := t.d.in.messenger.Load(); g != nil {
			g.Explain(event.Principal(t.window.address), im.NotDelivered(chat.AsRefusal(err)))
		}
	}
	return err == nil
}

// inside executes the commands that need a sender who is in the room.
func (t *typing) inside(word string, n int, text string) {
	if word == "" {
		t.post(text)
		return
	}
	t.accept()
	room := []xccos.ChanIB{{URI: chat.RoomURI(t.c.front.backend.State().Domain(), t.room)}}
	switch word {
	case "join", "who":
		t.ask(xccos.CmdGetPL, &xccos.Data{Chans: room}, func(st *chat.State, d *xccos.Data) string {
			return strings.TrimSpace(display.Who(d) + "\n" + display.GuestReaders(st, t.room))
		})
	case "last":
		t.ask(xccos.CmdBCContext, &xccos.Data{Chans: room, Context: &xccos.BCQ{Last: &xccos.Count{N: uint32(n)}}},
			func(_ *chat.State, d *xccos.Data) string { return display.Last(d) })
	}
}

// say sends a text to the client.
func (t *typing) say(text string) {
	t.c.shard.after(0, func(s *shard) { s.say(t.d, text, s.reply) })
}

// ask executes a command of the wire protocol and sends its reply as text.
func (t *typing) ask(id string, data *xccos.Data, show func(*chat.State, *xccos.Data) string) {
	f := t.c.front
	k := &commands.Call{Origin: f.origin(t.d), Item: &xccos.Item{Kind: xccos.Cmd, ID: id, Seq: t.seq, Data: data}, Env: t.env, Body: t.body,
		Contain: t.c.conn.Contain,
		After:   t.c.afterDelivery,
		Reply: func(at event.Offset, make func(*chat.State) (*xccos.Data, *chat.Refusal)) {
			t.c.shard.after(at, func(s *shard) {
				data, refusal := t.c.makeReply(s.state, make)
				if t.asksHistory {
					defer s.catchUpSoftphone(t.d, t.room, data)
				}
				if refusal != nil {
					why := plain.WithoutRules(refusal.Text)
					s.say(t.d, plain.Line(strings.ToUpper(why[:1])+why[1:]), s.reply)
					return
				}
				s.say(t.d, show(s.state, data), s.reply)
				s.expectShown(t.d, data)
			})
		}}
	t.c.acquire() // bounds the backlog
	t.c.inTurn(jobOf(t.d, k.Item, func(refusal error) {
		t.c.release()
		if refusal != nil {
			k.Reply(0, func(*chat.State) (*xccos.Data, *chat.Refusal) { return nil, chat.AsRefusal(refusal) })
			return
		}
		f.desk.Answer(k)
	}))
}

// enter makes the sender enter the room, and waits for the result.
func (t *typing) enter() error {
	err := t.await(t.c.front.ctx)
	if err == nil {
		t.c.front.follow(t.d, t.room, t.window.address)
	}
	return err
}

// await is join for a caller that can wait.
func (t *typing) await(ctx context.Context) error {
	if f := t.c.front; !f.ledger.inside(t.d, t.room) {
		if err := f.cfg.Admission.Hurry(admission.Join); err != nil {
			return err
		}
	}
	done := make(chan error, 1)
	t.join(func(err error) { done <- err })
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return chat.Refuse(chat.CodeUnavailable, "the sign-in has ended, or the node is stopping")
	}
}

// join makes the client enter the room, and then calls done.
func (t *typing) join(done func(error)) {
	f := t.c.front
	if f.ledger.inside(t.d, t.room) {
		done(nil)
		return
	}
	f.ledger.join(t.d, &chat.Join{Rooms: []event.RoomID{t.room}}, func(seats map[event.RoomID]*seat, o chat.Outcome, err error) {
		t.c.shard.after(o.Offset, func(s *shard) {
			h := seats[t.room]
			if err != nil {
				f.ledger.settle(t.d, t.room, h, refused, 0, chat.AsRefusal(err).Code == chat.CodeUnavailable)
				done(err)
				return
			}
			f.ledger.settle(t.d, t.room, h, joins, o.Offset, false)
			joined := f.ledger.stageOf(h) == inside && s.state.Joined(t.room, t.d.user, t.d.endpoint, f.cfg.Node)
			if joined && !t.d.deaf {
				s.enterRoom(t.d, t.room, isFollowed(s.state, t.d.user, t.room))
			}
			if !t.asksHistory {
				s.catchUpSoftphone(t.d, t.room, nil)
			}
			done(nil)
		})
	})
}

// leave makes the sender leave the room.
func (t *typing) leave() {
	f := t.c.front
	gone := func(at event.Offset) {
		t.c.shard.after(at, func(s *shard) { s.unsubscribe(t.d, t.room) })
		// Wait for that, or a client that registers at once would be in the room again.
		f.unfollow(f.origin(t.d), t.room, func(unfollowed event.Offset, err error) {
			if err != nil {
				t.answer(err)
				return
			}
			t.accept()
			t.c.shard.after(max(at, unfollowed), func(s *shard) { s.say(t.d, "You have left the room.", s.reply) })
		})
	}
	id := commands.ID(t.d.user, t.d.endpoint, t.room, t.env, t.seq, 0, t.body)
	_, submitted := f.ledger.part(t.d, t.room, id, func(seated bool, o chat.Outcome, err error) {
		if err != nil && !errors.Is(err, chat.ErrNotJoined) {
			if seated {
				f.ledger.unparted(t.d, t.room)
			}
			t.answer(err)
			return
		}
		gone(o.Offset)
	})
	if !submitted {
		gone(0)
	}
}

// postOf returns the command for a message of a user, in which a full name after an @ has become a mention. A message
// with RTF stays as it is, so that its two forms agree.
func (f *Front) postOf(room event.RoomID, author event.Principal, message *xccos.Post) *chat.Post {
	post := commands.PostOf(room, message)
	if post.RTF == "" {
		post.Text = f.people.ResolveIfClear(f.backend.State(), author, post)
	}
	return post
}

// post posts a text. The answer is sent after the commit.
func (t *typing) post(text string) {
	f := t.c.front
	o := f.origin(t.d)
	o.ID = commands.ID(t.d.user, t.d.endpoint, t.room, t.env, t.seq, 0, t.body)
	t.d.sent.add(o.ID, xccos.Ref{})
	t.c.acquire()
	post := f.postOf(t.room, t.d.user, &xccos.Post{Text: text})
	f.texts.Submit(chat.Request{Origin: o, Command: post}, func(out chat.Outcome, err error) {
		t.c.release()
		if err != nil || out.Result.Duplicate {
			t.d.sent.take(o.ID)
		}
		t.answer(err)
	})
}
