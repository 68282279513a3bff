package browser

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"maps"
	"slices"
	"time"

	"parley/internal/front/admission"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
)

const (
	// afterwards is how long a browser without a stream stays in its rooms: long enough to load the page again. No message
	// reaches it meanwhile, although the log has it in the room. A bot stays until a tick at which it has no request at work.
	afterwards = 2 * time.Second

	// Open streams on one node. Each tab of a browser has one, and a bot has one token for each room.
	maxDeviceStreams = 64
	maxUserStreams   = 1000
)

// key identifies a device.
type key struct {
	user     event.Principal
	endpoint event.Endpoint
}

// device is a browser in which a user has signed in, or the programs that have one token.
type device struct {
	key
	in        chat.SignedIn // never changes
	busy      int           // requests at work, and streams
	listening int           // streams that are open, or about to be
	deaf      time.Time     // since when it has sessions but does not listen
	leaving   chan struct{} // open while its sessions are being ended, or its stream is being published; nil afterwards
	left      event.Offset  // where that was done last
	nextCheck time.Time     // when to look whether the log shows it as connected
}

// ended reports whether the sign-in of a device has ended or is suspended in a state.
func (d *device) ended(st *chat.State) bool { return d.endedAt(st, st.At()) }

// endedAt is like ended, but checks the expiry at the given time.
func (d *device) endedAt(st *chat.State, now event.Time) bool {
	in, ok := st.SignIn(d.user, d.in.SignIn)
	return (!ok || !st.CredentialWorks(&in, now)) && st.Offset() >= d.in.Offset
}

// sessions yields the sessions of a device on all nodes.
func (d *device) sessions(st *chat.State) iter.Seq[chat.Session] {
	return func(yield func(chat.Session) bool) {
		st.SessionsOf(d.user)(func(s chat.Session) bool { return s.Endpoint != d.endpoint || yield(s) })
	}
}

// listens reports whether a device has a stream on this node.
func (f *Front) listens(d *device) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return d.listening > 0
}

// enter notes that a device is in use.
func (f *Front) enter(c *call) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return chat.Refuse(chat.CodeUnavailable, "this server is stopping: try again")
	}
	k := key{c.in.User, c.in.Endpoint}
	if c.device = f.devices[k]; c.device == nil {
		c.device = &device{key: k, in: c.in}
		f.devices[k], f.idle[c.device] = c.device, struct{}{}
	}
	c.device.busy++
	return nil
}

func (f *Front) exit(d *device) {
	f.mu.Lock()
	defer f.mu.Unlock()
	d.busy--
}

// attend counts a stream of a device, and keeps its sessions open until release is called.
func (f *Front) attend(d *device) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if d.listening >= maxDeviceStreams || f.streams[d.user] >= maxUserStreams {
		r := chat.Refuse(chat.CodeTooFast, "too many streams are open: the maximum is %d for a browser or a token, and %d for a user; close one", maxDeviceStreams, maxUserStreams)
		r.RetryAfter = uint32(heartbeat.Seconds()) // a stream whose client has gone ends at the next one
		return r
	}
	d.listening++
	d.nextCheck = time.Now().Add(commands.AnswerWithin) // a stream that is still joining its rooms needs no event
	d.busy++                                            // a stream outlasts its handler
	f.streams[d.user]++
	delete(f.idle, d)
	return nil
}

func (f *Front) release(d *device) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.streams[d.user]--; f.streams[d.user] == 0 {
		delete(f.streams, d.user)
	}
	d.busy--
	if d.listening--; d.listening == 0 {
		d.deaf, f.idle[d] = time.Now(), struct{}{}
	}
}

// endIdle ends the sessions of the devices that have not listened for a while. Thousands can go at once, so each waits for
// its turn. What is not done within a second is left to the next tick.
func (f *Front) endIdle(now time.Time) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	due := func(d *device) bool {
		_, idle := f.idle[d]
		if d.in.Door == event.DoorBot {
			return idle && d.busy == 0
		}
		return idle && now.Sub(d.deaf) >= afterwards
	}
	f.mu.Lock()
	all := slices.DeleteFunc(slices.Collect(maps.Keys(f.idle)), func(d *device) bool { return !due(d) })
	f.mu.Unlock()
	for _, d := range all {
		st, events := f.cfg.Pool.State(), 0
		for range st.SessionsOf(d.user) {
			events++
		}
		if f.isAnnounced(st, d) {
			events++
		}
		if events > 0 && f.cfg.Admission.Wait(ctx, admission.Leave, events, admission.Forever) != nil {
			return
		}
		f.mu.Lock()
		if due(d) {
			f.endSessions(d, event.PartClosed)
		}
		f.mu.Unlock()
	}
}

// endSessions ends the sessions of a device, or forgets it if it has none. If that fails, the next tick tries again. The caller holds
// the lock.
func (f *Front) endSessions(d *device, reason event.PartReason) {
	st := f.cfg.Pool.State()
	if d.leaving != nil || st.Offset() < d.left {
		return
	}
	var rooms []event.RoomID
	for s := range d.sessions(st) {
		if s.Node == f.cfg.Node && len(rooms) < chat.MaxJoinRooms {
			rooms = append(rooms, s.Room)
		}
	}
	if len(rooms) == 0 {
		if f.isAnnounced(st, d) {
			f.publishStream(d, false)
		} else if d.busy == 0 {
			delete(f.devices, d.key)
			delete(f.idle, d)
		}
		return
	}
	d.leaving, d.deaf = make(chan struct{}), time.Time{}
	f.cfg.Pool.Submit(chat.Request{Origin: f.origin(d), Command: &chat.Part{Rooms: rooms, Reason: reason}}, func(out chat.Outcome, err error) {
		if err != nil && !errors.Is(err, chat.ErrUnavailable) && !errors.Is(err, chat.ErrNotJoined) {
			f.cfg.Logger.Error("the sessions of a user's browser could not be ended", slog.String("user", string(d.user)), slog.String("error", err.Error()))
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		close(d.leaving)
		d.leaving, d.left = nil, out.Offset
	})
}

// settled waits for the pool's answer to an endSessions that is under way, and returns where the sessions were ended last.
func (f *Front) settled(ctx context.Context, d *device) event.Offset {
	f.mu.Lock()
	defer f.mu.Unlock()
	if leaving := d.leaving; leaving != nil {
		f.mu.Unlock()
		select {
		case <-leaving:
		case <-ctx.Done():
		}
		f.mu.Lock()
	}
	return d.left
}

// Drain ends all streams and sessions: the browsers connect to another node.
func (f *Front) Drain(ctx context.Context) error {
	defer f.drained.Store(true)
	f.hub.Stop()
	f.mu.Lock()
	f.closed = true
	all := slices.Collect(maps.Values(f.devices))
	for _, d := range all {
		f.endSessions(d, event.PartNodeStopped)
	}
	f.mu.Unlock()
	for _, d := range all {
		f.settled(ctx, d)
	}
	f.withdrawStreams(ctx, all)
	return ctx.Err()
}

// Devices returns the number of browsers that are connected, or were a moment ago.
func (f *Front) Devices() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.devices)
}

// isClosed reports whether Drain was called.
func (f *Front) isClosed() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.closed
}
