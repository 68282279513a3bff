package sipfront

import (
	"crypto/sha256"
	"errors"
	"slices"
	"strings"
	"sync"

	"parley/internal/base/panics"
	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/blocks"
	"parley/sipfront/commands"
	"parley/sipfront/flow"
	"parley/sipfront/internal/display"
	"parley/sipfront/xccos"
)

// info handles an INFO with one XCCOS envelope. For commands it answers 200 at once, and the reply follows in another
// INFO. A post has no reply, so it gets its final answer after the commit.
func (c *client) info(m *flow.Message) {
	d := c.inDialog(m)
	if d == nil {
		return
	}
	if c.overloaded(m) {
		d.answeredWith(m.Seq, 503)
		c.busy(m, "overload")
		return
	}
	if len(m.Body) == 0 {
		d.answeredWith(m.Seq, 200)
		c.respond(m, 200, "OK")
		return
	}
	env, err := xccos.Decode(m.Body)
	if err != nil {
		var e *xccos.Error
		status, reason := 400, "Malformed XCCOS"
		if errors.As(err, &e) {
			status, reason = sipStatus(decodeCode(e))
			reason += ": " + quoteText(e.Text)
		}
		d.answeredWith(m.Seq, status)
		c.refuse(m, status, reason, "malformed_xccos")
		return
	}
	posts := 0
	for i := range env.Items {
		if env.Items[i].Kind == xccos.GrpChat {
			posts++
		}
	}
	body := sha256.Sum256(m.Body)
	lastAnswered := d.lastAnswered
	if posts == 0 {
		d.answeredWith(m.Seq, 200)
		c.respond(m, 200, "OK")
		c.after(func() { c.commands(d, env, body, lastAnswered) })
		return
	}
	p := &posting{d: d, seq: m.Seq, left: posts, echo: m.AppendEcho(make([]byte, 0, 384), d.tag)}
	c.after(func() {
		c.commands(d, env, body, lastAnswered)
		for i := range env.Items {
			if env.Items[i].Kind == xccos.GrpChat {
				c.post(p, env, i, body)
			}
		}
	})
}

// maxPost is the maximum size of the texts of a post when they are sent, in bytes. The rules limit their length, but
// escaping can make a text ten times longer, for example by line ends for pidgin-sipe. Outgoing messages must not
// be larger than incoming ones may be.
const maxPost = flow.MaxMessage - flow.MaxHead

// posting is an INFO whose posts are pending. Its answer is the first error, or 200 after all are committed.
type posting struct {
	d    *dialog
	seq  uint32
	echo []byte

	mu   panics.Mutex
	left int
	err  error
}

func (p *posting) done(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.left--; p.err == nil {
		p.err = err
	}
	if p.left > 0 {
		return
	}
	status := 200
	if p.err != nil {
		status, _ = sipStatus(chat.AsRefusal(p.err).Code)
	}
	p.d.answeredWith(p.seq, status)
	c := p.d.client
	c.front.answers.Put(answer{c, c.front.finalAnswer(p.echo, p.err)})
}

// post submits one message. The rules check whether the sender is in the room, not the front: the retry of a
// successful post must get the same answer as the first time, even if the sender has left.
func (c *client) post(p *posting, env *xccos.Envelope, place int, body [32]byte) {
	it := &env.Items[place]
	c.front.metrics.commands.WithLabelValues("grpchat").Inc()
	if it.Err != nil {
		p.done(chat.Refuse(decodeCode(it.Err), "%s", it.Err.Text))
		return
	}
	d := p.d
	if commands.Address(it.Post.Author) != d.user {
		p.done(chat.Refuse(chat.CodeForbidden, "the author of the message is not the user of this connection"))
		return
	}
	room, refusal := commands.RoomOf(c.front.backend.State(), it.Post.ChanURI)
	if refusal == nil && xccos.PostLen(it.Post) > maxPost {
		refusal = chat.Refuse(chat.CodeTooLarge, "the message needs more than %d bytes when it is sent", maxPost)
		d.explain(room, refusal)
	}
	if refusal != nil {
		p.done(refusal)
		return
	}
	o := c.front.origin(d)
	o.ID = commands.ID(d.user, d.endpoint, room, env.EnvID, it.Seq, place, body)
	uri := strings.Clone(it.Post.ChanURI)
	d.sent.add(o.ID, xccos.Ref{Seq: strings.Clone(it.Seq), EnvID: strings.Clone(env.EnvID)})
	c.acquire()
	// A post to a room that the client is about to enter waits for the join.
	c.inTurn(job{post: c.front.ledger.inside(d, room), barrier: true, do: func(error) {
		post := c.front.postOf(room, d.user, it.Post)
		c.front.texts.Submit(chat.Request{Origin: o, Command: post}, func(out chat.Outcome, err error) {
			c.release()
			switch {
			case err != nil:
				d.sent.take(o.ID)
				d.explain(room, err)
			case out.Result.Duplicate:
				d.copyAgain(o.ID, uri, room, out.Result.MessageID, out.Offset)
			}
			p.done(err)
		})
	}})
}

// moves are the commands for entering and leaving rooms.
var moves = map[string]bool{xccos.CmdJoin: true, xccos.CmdBJoin: true, xccos.CmdPart: true}

// commands runs the commands of an envelope in order. body is the hash of the INFO's body.
func (c *client) commands(d *dialog, env *xccos.Envelope, body [32]byte, lastAnswered uint32) {
	for i := range env.Items {
		if it := &env.Items[i]; it.Kind == xccos.Cmd {
			c.acquire()
			k := &call{d: d, env: env, it: it, place: i, body: body, slot: d.expect(moves[it.ID] || d.sipe)}
			k.lastAnswered = lastAnswered
			c.inTurn(jobOf(d, it, func(refusal error) { c.command(k, refusal) }))
		}
	}
}

// call is a command that is being processed.
type call struct {
	d   *dialog
	env *xccos.Envelope
	it  *xccos.Item
	// Parts of the command's identity: its position in the envelope, and the hash of the INFO's body.
	place int
	body  [32]byte
	slot  *reply

	lastAnswered uint32         // dialog.lastAnswered when the command arrived
	joined       []event.RoomID // the rooms that the command has entered
}

// reply sends the reply to the command when its turn has come, with the data that make returns for the state at that moment.
func (k *call) reply(at event.Offset, settle func(*shard), make func(s *shard) (*xccos.Data, *chat.Refusal)) {
	k.d.complete(k.slot, at, settle, func(s *shard) {
		data, refusal := make(s)
		k.send(s, data, refusal)
	})
}

// send queues the reply.
func (k *call) send(s *shard, data *xccos.Data, refusal *chat.Refusal) {
	code, text := 200, xccos.Success
	if refusal != nil {
		code, text = k.refusal(refusal)
		data = nil
	}
	if k.d.sipe {
		display.SpellOutAll(data)
	}
	if listsUsers(data) {
		s.updateRoster(k.d)
	}
	var shown []uint64
	rejoin := s.rejoinOf(k)
	if rejoin != nil {
		shown = rejoin.markHistory(data, k.d.sipe)
	}
	payload := s.payload(xccos.AppendReply(s.scratch, s.nextEnv(), k.env, k.it, code, text, data))
	k.queueNotingJoins(s, func() { s.reply(k.d, payload) })
	s.expectShown(k.d, data)
	if rejoin != nil {
		s.reportGap(k.d, rejoin, shown)
	}
}

// fail refuses the command.
func (k *call) fail(r *chat.Refusal) {
	k.reply(0, nil, func(*shard) (*xccos.Data, *chat.Refusal) { return nil, r })
}

// fault answers a command that is unknown or incomplete.
func (k *call) fault(r *chat.Refusal) {
	k.d.complete(k.slot, 0, nil, func(s *shard) {
		code, text := k.refusal(r)
		s.reply(k.d, flow.NewPayload(contentType, xccos.AppendError(nil, s.nextEnv(), k.env, k.it, code, text)))
	})
}

// command starts one command, unless it was refused a turn.
func (c *client) command(k *call, refusal error) {
	f := c.front
	f.metrics.commands.WithLabelValues(commandLabel(k.it.ID)).Inc()
	switch {
	case refusal != nil:
		k.fail(chat.AsRefusal(refusal))
		return
	case k.it.Err != nil:
		k.fault(chat.Refuse(decodeCode(k.it.Err), "%s", k.it.Err.Text))
		return
	case k.it.ID != xccos.CmdPart && !f.backend.State().Enabled(k.d.user): // leaving is always allowed
		k.fail(chat.Refuse(chat.CodeForbidden, "%s is not enabled for persistent chat", k.d.user).Breaks("R15", k.d.user))
		return
	}
	switch k.it.ID {
	case xccos.CmdJoin, xccos.CmdBJoin:
		c.join(k)
	case xccos.CmdPart:
		c.part(k)
	default:
		if !f.desk.Answer(k.call()) {
			k.fault(chat.Refuse(chat.CodeUnsupported, "this command is not supported"))
		}
	}
}

// afterDelivery is commands.Call.After.
func (c *client) afterDelivery(at event.Offset, fn func()) {
	c.shard.after(at, func(*shard) { c.conn.Contain(fn) })
}

var errPanicked = chat.Refuse(chat.CodeInternal, "internal error")

// makeReply runs the part of a command that only reads the state, so its panic leaves the shard intact.
func (c *client) makeReply(st *chat.State, make func(*chat.State) (*xccos.Data, *chat.Refusal)) (
	data *xccos.Data, refusal *chat.Refusal,
) {
	if !c.conn.Contain(func() { data, refusal = make(st) }) {
		return nil, errPanicked
	}
	return data, refusal
}

// call returns the command in the form of package commands.
func (k *call) call() *commands.Call {
	c := k.d.client
	return &commands.Call{Origin: c.front.origin(k.d), Item: k.it, Place: k.place, Env: k.env.EnvID, Body: k.body,
		Recent:    k.recent,
		LiveAfter: k.liveAfter,
		Contain:   c.conn.Contain,
		After:     c.afterDelivery,
		Reply: func(at event.Offset, make func(*chat.State) (*xccos.Data, *chat.Refusal)) {
			k.reply(at, nil, func(s *shard) (*xccos.Data, *chat.Refusal) {
				data, refusal := c.makeReply(s.state, make)
				if refusal != nil && refusal.Code == chat.CodeUnsupported && k.it.ID == xccos.CmdGetFUTok {
					s.explainRefusedUpload(k.d, refusal.Room)
				}
				return data, refusal
			})
		}}
}

// labels are the commands with their own time series. A name from the network must not create one.
var labels = func() map[string]bool {
	all := map[string]bool{}
	for _, e := range xccos.Entries() {
		all[e.ID] = e.Reply != ""
	}
	return all
}()

func commandLabel(id string) string {
	if labels[id] {
		return id
	}
	return "other"
}

// lastingID returns the id of a room as a string that keeps no request in memory, and that all clients share.
func lastingID(st *chat.State, id event.RoomID) event.RoomID {
	if room, ok := st.Room(id); ok {
		return room.ID
	}
	return event.RoomID(strings.Clone(string(id)))
}

// join starts sessions. For the client a join takes effect when its reply is rendered: earlier posts are in the
// history, later ones are sent live, and none is missing in between.
func (c *client) join(k *call) {
	st := c.front.backend.State()
	cmd := &chat.Join{Batch: k.it.ID == xccos.CmdBJoin}
	var foreign []xccos.ChanID
	seen := map[event.RoomID]bool{}
	for _, r := range k.it.Data.Rooms {
		room := lastingID(st, r.Room())
		if r.Domain != "" && !strings.EqualFold(r.Domain, st.Domain()) {
			foreign = append(foreign, r)
		} else if !seen[room] {
			seen[room] = true
			cmd.Rooms = append(cmd.Rooms, room)
		}
	}
	if !cmd.Batch && (len(foreign) > 0 || len(cmd.Rooms) > 1) {
		if len(foreign) > 0 {
			k.fail(chat.Refuse(chat.CodeNotFound, "there is no such room in this pool"))
		} else {
			k.fail(chat.Refuse(chat.CodeInvalid, "cmd:join must have exactly one room"))
		}
		return
	}
	if len(cmd.Rooms) == 0 {
		k.reply(0, nil, func(s *shard) (*xccos.Data, *chat.Refusal) {
			return blocks.Join(s.state, k.d.sipe, nil, blocks.Failed(s.state, nil, foreign)), nil
		})
		return
	}
	c.front.ledger.join(k.d, cmd, func(seats map[event.RoomID]*seat, o chat.Outcome, err error) {
		if err != nil {
			r := chat.AsRefusal(err)
			k.reply(0, func(*shard) {
				for room, h := range seats {
					c.front.ledger.settle(k.d, room, h, refused, 0, r.Code == chat.CodeUnavailable)
				}
			}, func(*shard) (*xccos.Data, *chat.Refusal) { return nil, r })
			return
		}
		no := map[event.RoomID]bool{}
		for i := range o.Result.Refused {
			no[o.Result.Refused[i].Room] = true
		}
		k.reply(o.Offset, func(*shard) {
			for room, h := range seats {
				m := joins
				if no[room] {
					m = refused
				}
				c.front.ledger.settle(k.d, room, h, m, o.Offset, false)
			}
		}, func(s *shard) (*xccos.Data, *chat.Refusal) { return c.enter(s, k, cmd, no, seats, foreign) })
	})
}

// enter adds the dialog to the audiences of the joined rooms and creates the reply, both at the same position of the
// log. That may be much later than the join, if earlier replies took long.
func (c *client) enter(
	s *shard, k *call, cmd *chat.Join, no map[event.RoomID]bool, seats map[event.RoomID]*seat, foreign []xccos.ChanID,
) (*xccos.Data, *chat.Refusal) {
	d := k.d
	d.rooms = slices.Grow(d.rooms, max(0, len(cmd.Rooms)-len(d.rooms)))
	var in, failed []event.RoomID
	for _, room := range cmd.Rooms {
		switch stage := c.front.ledger.stageOf(seats[room]); {
		case no[room]:
			failed = append(failed, room)
		case stage == left: // the client has already left again: the join was successful
			in = append(in, room)
		case stage == inside && s.state.Joined(room, d.user, d.endpoint, c.front.cfg.Node):
			s.enterRoom(d, room, cmd.Batch) // pidgin-sipe sends cmd:join when its user opens a room
			k.joined = append(k.joined, room)
			in = append(in, room)
		default: // the user was removed between the commit and now
			failed = append(failed, room)
		}
	}
	if !cmd.Batch && len(failed) > 0 {
		return nil, chat.Refuse(chat.CodeForbidden, "the user was removed from the room")
	}
	d.explainFailedRejoin(len(failed))
	data := blocks.Join(s.state, d.sipe, in, blocks.Failed(s.state, failed, foreign))
	d.keepTitlesApart(s.state, data, cmd.Batch)
	return data, nil
}

// part ends a session.
func (c *client) part(k *call) {
	uri := k.it.Data.Chans[0].URI
	room, refusal := commands.RoomOf(c.front.backend.State(), uri)
	if refusal != nil {
		k.fail(refusal)
		return
	}
	left := func(s *shard) (*xccos.Data, *chat.Refusal) {
		s.unsubscribe(k.d, room)
		return &xccos.Data{Chans: []xccos.ChanIB{{URI: uri}}}, nil // in the client's spelling
	}
	id := commands.ID(k.d.user, k.d.endpoint, room, k.env.EnvID, k.it.Seq, k.place, k.body)
	seated, submitted := c.front.ledger.part(k.d, room, id, func(seated bool, o chat.Outcome, err error) {
		if err == nil || seated && errors.Is(err, chat.ErrNotJoined) { // the pool has ended the session meanwhile, which is the wanted result
			k.reply(o.Offset, nil, left)
			return
		}
		k.reply(0, func(*shard) {
			if seated {
				c.front.ledger.unparted(k.d, room)
			}
		}, func(s *shard) (*xccos.Data, *chat.Refusal) {
			if _, ok := s.state.Room(room); (!ok || apart.KeptOut(s.state, room, k.d.user)) && errors.Is(err, chat.ErrNotJoined) {
				return nil, chat.Refuse(chat.CodeNotFound, "there is no such room in this pool")
			}
			return nil, chat.AsRefusal(err)
		})
	})
	switch {
	case submitted:
	case seated:
		k.reply(0, nil, left)
	default:
		k.fail(chat.Refuse(chat.CodeNotJoined, "the user is not in the room"))
	}
}

// readers runs reads that may wait for a disk on a few goroutines, which exist only while there is work.
type readers struct {
	max int

	mu      panics.Mutex
	running int
	queue   []func()
	wg      sync.WaitGroup
}

func (r *readers) wait() { r.wg.Wait() }

func (r *readers) waiting() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.queue)
}

func (r *readers) run(fn func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.queue = append(r.queue, fn)
	if r.running < r.max {
		r.running++
		r.wg.Go(r.work)
	}
}

func (r *readers) work() {
	for {
		r.mu.Lock()
		if len(r.queue) == 0 {
			r.queue = nil
			r.running--
			r.mu.Unlock()
			return
		}
		fn := r.queue[0]
		r.queue[0] = nil
		r.queue = r.queue[1:]
		r.mu.Unlock()
		fn()
	}
}
