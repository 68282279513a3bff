package sipfront

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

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

// plainInterval is how long an ordinary client may be silent. After half of that time it is probed.
const plainInterval = 4 * time.Minute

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
	room, ok := im.RoomAt(st, user, to)
	if hidden, exists := st.RoomAt(to); exists && !ok && !st.Enabled(to) {
		apart.ReportAttempt(f.backend, f.cfg.Node, user, hidden.ID)
	}
	c.bindUnregistered(m)
	direct, window := !ok && !f.serves(st, m.URI), event.Principal(m.URI)
	if im.InSession(m) { // its Request-URI is our Contact
		to, direct = principalOf(m.Get(flow.To)), true
		window = to
	} else if direct && !im.IsForPerson(st, to) {
		c.refuse(m, 404, "Not Found", "no_such_uri", f.diagnostics(1003, "No such room"))
		c.explainUnlessNotice(m, window, "Not delivered: there is no such room. Write to "+f.chatURI(st)+" for a list.")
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
	d := c.plainDialog(m, user, &room, string(m.URI))
	if d == nil {
		c.tooManyDialogs(m)
		c.explainAfterAnswer(window, fmt.Sprintf("Not delivered: a device can use at most %d rooms.", maxDialogs))
		return
	}
	t := &typing{c: c, d: d, room: room.ID, own: string(m.URI), env: string(m.Get(flow.CallID)), seq: strconv.FormatUint(uint64(m.Seq), 10), body: sha256.Sum256(m.Body),
		echo: m.AppendEcho(make([]byte, 0, 384), newTag())}
	c.after(func() { t.take(text) })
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

// plainDialog returns the dialog for the messages of a room to an ordinary client. They are sent from own, the
// address to which the client wrote, so that it shows them in the same conversation.
func (c *client) plainDialog(m *flow.Message, user event.Principal, room *chat.Room, own string) *dialog {
	if d := c.plain[room.ID]; d != nil && !d.ended.Load() {
		d.touch()
		return d
	}
	if !plainURI([]byte(own)) {
		if own = c.front.chatURI(c.front.backend.State()); room.ID != "" {
			own = chat.RoomAddress(c.front.backend.State().Domain(), room.ID)
		}
	}
	d := &dialog{client: c, in: c.in, user: user, endpoint: event.Endpoint(strings.Clone(string(c.endpointOf(m)))), callID: newTag(), tag: newTag(), plain: true,
		address: event.Principal(own), from: []byte("<" + string(user) + ">")}
	d.capacity = display.CapacityOf(string(m.Get(flow.UserAgent)), own, true, c.byDatagrams(m))
	d.touch()
	d.interval.Store(int64(plainInterval))
	d.refresh.Store(flow.NewRequest("OPTIONS", ""))
	d.refreshed.Store(time.Now().UnixNano())
	d.dest = d.series("", `"`+quoteText(room.Info.Name)+`" <`+own+">")
	c.aim(d, m)
	if !c.add(d) {
		return nil
	}
	if c.plain == nil {
		c.plain = map[event.RoomID]*dialog{}
	}
	c.plain[room.ID] = d
	return d
}

// series returns the sending half of an ordinary client's dialog, with messages from an address.
func (d *dialog) series(head, from string) *flow.Dest {
	return flow.NewSeries(head, "\r\nMax-Forwards: 70\r\nFrom: "+from+";tag="+d.tag+"\r\nTo: "+string(d.from)+"\r\nCSeq: ", d.callID)
}

// aimAll calls aim for the dialogs of an ordinary client, and forgets those that have ended.
func (c *client) aimAll(m *flow.Message) {
	for room, d := range c.plain {
		if d.ended.Load() {
			delete(c.plain, room)
		} else {
			c.aim(d, m)
		}
	}
}

// aim says where the messages of an ordinary client's dialog go and for how long, after a proven request: to the contact
// that is registered for the longest time, by its Path (RFC 3327 section 5.4). Without one they go to the Contact of a request, or to the user's address.
func (c *client) aim(d *dialog, m *flow.Message) {
	b := c.registered()
	target, routes, until := cmp.Or(b.uri, d.target, string(d.user)), b.path, b.until
	if until.IsZero() {
		if a := flow.Addr(m.Get(flow.Contact)); plainURI(a) {
			target = string(a)
		}
		if c.byDatagrams(m) && !c.listener.AllowUnchallenged {
			until = time.Now().Add(datagramStay)
		}
	}
	if d.until.Store(0); !until.IsZero() {
		d.until.Store(until.UnixNano())
	}
	if target != d.target || routes != d.routes {
		d.target, d.routes = target, routes
		c.conn.Retarget(d.dest, c.requestHead(target, routes, d.tag))
	}
}

// typing is a MESSAGE of an ordinary client that is being processed.
type typing struct {
	c        *client
	d        *dialog
	room     event.RoomID // "": the message is for the service itself
	own      string       // address to which the client wrote
	env, seq string       // replacements for the ids of an envelope
	body     [32]byte
	echo     []byte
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
	word, n := display.Command(text)
	switch {
	case text == "":
		t.accept()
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
		t.ask(xccos.CmdGetPL, &xccos.Data{Chans: room},
			func(_ *chat.State, d *xccos.Data) string { return display.Who(d) })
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
		t.c.front.follow(t.d, t.room, t.own)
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
				s.enterRoom(t.d, t.room, follows(s.state, t.d.user)[t.room] != "")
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
		f.unfollow(t.d, t.room, func(unfollowed event.Offset, err error) { // or a client that registers at once would be in the room again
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
