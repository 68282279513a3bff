package company

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"parley/internal/base/wait"
)

const (
	// answerWithin is how long a client waits for an answer: the timer F of SIP.
	answerWithin = 32 * time.Second
	// refreshEvery is the period of keep-alives that a node asks for.
	refreshEvery = 2 * time.Minute
	// visibleRooms show their history after the first sign-in. The model has 2.25.
	visibleRooms = 2
	// page is how many messages a client asks for at a time.
	page = 50
)

// device is a person's client. One goroutine calls its methods. An error of the type busy leaves the connection usable.
type device interface {
	// signIn connects to a node. The connection calls heard for each message, and lost when it ends.
	signIn(ctx context.Context, at Node, heard func(message), lost func()) error
	// join enters rooms, and returns those in which there may be a message after the id had(room).
	join(rooms []int, had func(room int) uint64) ([]int, error)
	// history returns the messages of a room after an id, a page at most.
	history(room int, after uint64) ([]message, error)
	// post takes effect once for each key.
	post(key, room int, text string) error
	search(room int, word string) error
	refresh() error
	hangUp()
}

// busy is a refusal that asks for a pause.
type busy time.Duration

func (b busy) Error() string { return "the pool is busy for " + time.Duration(b).String() }

// busyFor returns the refusal for a value of Retry-After. Without one a client waits 1 to 5 seconds.
func busyFor(retryAfter string) busy {
	if n, err := strconv.Atoi(retryAfter); err == nil {
		return busy(time.Duration(n) * time.Second)
	}
	return busy(time.Second + rand.N(4*time.Second))
}

// person does the acts of one person, and stays connected.
type person struct {
	crowd  *Crowd
	number int
	rooms  []int
	acts   []int // numbers of those that are not done
	device device
	node   int
	due    atomic.Int32 // acts whose time has come
	wake   chan struct{}

	mu    sync.Mutex
	seats []seat // as rooms
	line  *line  // the present connection
}

// line is a connection. Its fields belong to person.mu.
type line struct {
	ready, lost bool
	early       []message // delivered before it was ready, while the person read what they had missed
}

func newPerson(c *Crowd, n int) *person {
	p := &person{crowd: c, number: n, rooms: c.model.RoomsOf(n), wake: make(chan struct{}, 1)}
	p.node, p.seats = homeOf(n)%len(c.plan.Nodes), make([]seat, len(p.rooms))
	switch {
	case c.model.isRemote(n):
		p.device = &remote{crowd: c, person: n}
	case usesSIP(n):
		p.device = newPhone(c, n)
	default:
		p.device = newWeb(c.model, n, c.tls)
	}
	return p
}

// prompt tells the person that it is time for the next act.
func (p *person) prompt() {
	p.due.Add(1)
	p.rouse()
}

func (p *person) rouse() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// live connects, calls entered, and acts until ctx ends.
func (p *person) live(ctx context.Context, entered func()) {
	defer p.device.hangUp()
	p.connect(ctx, true)
	entered()
	refresh := time.NewTicker(refreshEvery)
	defer refresh.Stop()
	for again := false; ctx.Err() == nil; {
		var err error
		switch {
		case p.lost():
			err = errors.New("the node ended the connection")
		case p.due.Load() > 0:
			err = p.act(ctx, p.acts[0], again)
			if again = err != nil; !again {
				p.acts = p.acts[1:]
				p.due.Add(-1)
				p.crowd.owed.Add(-1)
			}
		default:
			select {
			case <-ctx.Done():
			case <-p.wake:
			case <-refresh.C:
				err = p.insist(ctx, "", p.device.refresh)
			}
		}
		if err != nil {
			p.crowd.owed.Add(1)
			p.moveOn(ctx, err, 0)
			p.connect(ctx, false)
			p.crowd.note(func(t *Tally) { t.Dropped, t.Back = t.Dropped+1, time.Now().UnixNano() })
			p.crowd.owed.Add(-1)
		}
	}
}

func (p *person) lost() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.line.lost
}

// act does an act. again: it was begun on an earlier connection.
func (p *person) act(ctx context.Context, n int, again bool) error {
	switch a := p.crowd.day[n]; a.Kind {
	case Post:
		sent, repeats := time.Now().UnixNano(), again
		err := p.insist(ctx, "", func() error {
			if repeats {
				p.mu.Lock()
				p.seats[slices.Index(p.rooms, a.Room)].repeated = a.Text
				p.mu.Unlock()
			}
			repeats = true
			return p.device.post(p.crowd.played+n, a.Room, a.Text)
		})
		if err == nil && !again {
			p.crowd.note(func(t *Tally) { t.Posts[n].Sent = sent })
		}
		return err
	case Search:
		return p.insist(ctx, Searching, func() error { return p.device.search(a.Room, a.Text) })
	default:
		p.connect(ctx, false)
		return nil
	}
}

// insist repeats a request after each pause that the pool asks for. It notes the wait if the step has a name,
// and the person has a real client.
func (p *person) insist(ctx context.Context, step Step, request func() error) error {
	if p.crowd.model.isRemote(p.number) {
		step = ""
	}
	for began := time.Now(); ; {
		err := request()
		var pause busy
		if !errors.As(err, &pause) {
			if took := time.Since(began); err == nil && step != "" {
				p.crowd.note(func(t *Tally) { t.Waits[step] = append(t.Waits[step], took) })
			}
			return err
		}
		p.crowd.note(func(t *Tally) { t.Refused, p.crowd.trouble = t.Refused+1, err })
		if err := wait.Sleep(ctx, time.Duration(pause)); err != nil {
			return err
		}
	}
}

// moveOn gives up a connection, pauses, and chooses another node. The pause doubles with each failure in a row, up to 16 to 80 s, as
// RFC 5626 section 4.5 asks of clients.
func (p *person) moveOn(ctx context.Context, cause error, failures int) {
	p.device.hangUp()
	p.crowd.note(func(*Tally) { p.crowd.trouble = cause })
	_ = wait.Sleep(ctx, time.Duration(busyFor(""))<<min(failures, 4)) // the callers watch ctx
	if n := len(p.crowd.plan.Nodes); !p.crowd.plan.Stay && n > 1 {
		p.node = (p.node + 1 + rand.IntN(n-1)) % n
	}
}

// connect makes new connections until the person is in their rooms and has missed nothing, or ctx ends.
func (p *person) connect(ctx context.Context, first bool) {
	for failures := 0; ; failures++ {
		err := p.enter(ctx, first)
		if err == nil || ctx.Err() != nil {
			return
		}
		p.moveOn(ctx, err, failures)
	}
}

func (p *person) enter(ctx context.Context, first bool) error {
	var l *line
	err := p.insist(ctx, SignIn, func() error {
		own := p.newLine()
		l = own
		p.device.hangUp()
		return p.device.signIn(ctx, p.crowd.plan.Nodes[p.node], func(m message) { p.heard(own, m) }, func() {
			p.mu.Lock()
			defer p.mu.Unlock()
			own.lost = true
			p.rouse()
		})
	})
	if err != nil {
		return err
	}
	var unread []int
	if err := p.insist(ctx, Join, func() (err error) { unread, err = p.device.join(p.rooms, p.had); return err }); err != nil {
		return err
	}
	if first { // nothing has been posted yet
		unread = p.rooms[:visibleRooms]
	}
	for _, room := range unread {
		if err := p.catchUp(ctx, room); err != nil {
			return err
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range l.early {
		p.count(m, true, 0)
	}
	l.ready, l.early = true, nil
	return nil
}

func (p *person) newLine() *line {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := range p.seats {
		p.seats[i].live = 0
	}
	p.line = &line{}
	return p.line
}

// catchUp reads the messages of a room that the person has not had.
func (p *person) catchUp(ctx context.Context, room int) error {
	for {
		var got []message
		if err := p.insist(ctx, History, func() (err error) { got, err = p.device.history(room, p.had(room)); return err }); err != nil {
			return err
		}
		p.mu.Lock()
		for _, m := range got {
			p.count(m, false, 0)
		}
		p.mu.Unlock()
		if len(got) < page {
			return nil
		}
	}
}

func (p *person) had(room int) uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.seats[slices.Index(p.rooms, room)].had
}

func (p *person) heard(l *line, m message) {
	now := time.Now().UnixNano()
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case l != p.line: // the client has hung up
	case l.ready:
		p.count(m, true, now)
	default:
		l.early = append(l.early, m)
	}
}

// count is Tally.count for this person. The caller holds the lock.
func (p *person) count(m message, live bool, at int64) {
	p.crowd.note(func(t *Tally) {
		if i := slices.Index(p.rooms, m.room); i < 0 {
			t.fault("person %d got a message of room %d, and is not in it", p.number, m.room)
		} else if t.count(p.crowd.day, p.number, &p.seats[i], m, live, at) {
			p.crowd.owed.Add(-1)
		}
	})
}
