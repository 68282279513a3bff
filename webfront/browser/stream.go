package browser

import (
	"context"
	"net/http"
	"strconv"
	"strings"
	"time"

	"parley/internal/front/admission"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/internal/hub"
)

const (
	heartbeat   = 15 * time.Second
	writeWithin = 30 * time.Second
)

// heartbeatHeader asks for a heartbeat after fewer seconds of silence. A proxy without health checks sends it, so that
// a short read timeout finds a node that hangs.
const heartbeatHeader = "Parley-Heartbeat"

// beatEvery returns how long the stream of a request may be silent.
func (c *call) beatEvery() time.Duration {
	seconds, err := strconv.ParseUint(c.r.Header.Get(heartbeatHeader), 10, 8)
	if err != nil || seconds == 0 {
		return c.front.beat
	}
	return min(c.front.beat, time.Duration(seconds)*time.Second)
}

// noLeader ends the streams of a node that is cut off. With beats they would look alive, and their clients would not try another node.
const noLeader hub.Reason = "no_leader"

func (f *Front) cutOff() bool { return f.cfg.CutOff != nil && f.cfg.CutOff() }

// listen puts the request's device into rooms, as join does, and returns a listener with the state that it begins with. Call hangUp
// afterwards, unless it fails.
func (c *call) listen(rooms []event.RoomID, batch bool) (*hub.Listener, *chat.State, error) {
	f := c.front
	if f.cutOff() {
		return nil, nil, chat.Refuse(chat.CodeUnavailable, "this server has lost the others: try again")
	}
	if err := f.checkCapacity(c.in.User); err != nil {
		return nil, nil, err
	}
	if err := f.wait(c.r, admission.Join, len(rooms)); err != nil {
		return nil, nil, err
	}
	if err := f.attend(c.device); err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithTimeout(c.r.Context(), commands.AnswerWithin)
	defer cancel()
	err := f.commands.Reach(ctx, f.settled(ctx, c.device)) // an end of its sessions that is under way would end the new stream
	if err == nil {
		err = c.join(rooms, batch)
	}
	if err != nil {
		f.release(c.device)
		return nil, nil, err
	}
	endIfSilent(c.r)
	l, st := f.hub.Listen(&c.device.in, c.tab())
	f.cfg.Metrics.streamsOf(c.in.Door).Inc()
	return l, st, nil
}

// tab returns the name that a tab has given itself, by which POST enter finds its stream.
func (c *call) tab() string {
	const longest = 64
	name := c.r.URL.Query().Get("tab")
	return strings.Clone(name[:min(len(name), longest)])
}

func (c *call) hangUp(l *hub.Listener) {
	l.Close()
	c.front.cfg.Metrics.streamsOf(c.in.Door).Dec()
	c.front.release(c.device)
}

// stream writes first, and then what encode makes of each notice, or beat when there was nothing for a while. It returns why the
// listener can hear no more, "" if the client has gone. From then on c.w writes also if the sign-in has ended.
//
// The request's goroutine rests here. It keeps a stack of 16 KiB instead of 8 if it uses more than 3.2 KiB of it meanwhile, so the
// work is done in functions that return (parley-bench memory).
func (c *call) stream(l *hub.Listener, first, beat []byte, encode func(*hub.Notice) []byte) (reason hub.Reason) {
	defer func() {
		if reason != "" {
			c.front.cfg.Metrics.ended.WithLabelValues(string(reason)).Inc()
		}
	}()
	c.w = c.unguarded() // write checks the sign-in itself, to tell the reason
	every := c.beatEvery()
	quiet := time.NewTimer(every)
	defer quiet.Stop()
	var oldest event.Time // of the posts in out
	for out, ended := [][]byte{first}, hub.Reason(""); ; {
		if len(out) > 0 {
			if why, ok := c.write(out, oldest); !ok {
				return why
			}
			quiet.Reset(every)
		}
		if ended != "" {
			return ended
		}
		select {
		case <-c.r.Context().Done():
			return ""
		case <-quiet.C:
			if c.front.cutOff() {
				return noLeader
			}
			out, oldest = [][]byte{beat}, 0
		case <-l.Wake():
			out, oldest, ended = take(l, encode)
		}
	}
}

// take encodes what waits for a listener. oldest is the time of the first post in it, 0 if there is none.
func take(l *hub.Listener, encode func(*hub.Notice) []byte) (out [][]byte, oldest event.Time, ended hub.Reason) {
	waiting, ended := l.Take()
	for _, n := range waiting {
		if b := encode(n); len(b) > 0 {
			out = append(out, b)
			if p, ok := n.News.(*notices.Posted); ok && oldest == 0 {
				oldest = p.Event.At
			}
		}
	}
	return out, oldest, ended
}

// write sends parts of a stream while the sign-in lasts. If it fails without a reason, the client has gone.
func (c *call) write(parts [][]byte, oldest event.Time) (why hub.Reason, ok bool) {
	rc := http.NewResponseController(c.w)
	_ = rc.SetWriteDeadline(time.Now().Add(writeWithin)) // without deadlines, the server's limits apply
	for _, b := range parts {
		st := c.front.cfg.Pool.State()
		if c.device.ended(st) || c.expired(st) {
			return hub.SignedOut, false
		}
		if st.CheckOpen(c.in.User) != nil { // the user has lost the role that admits to a closed pool
			return hub.Closed, false
		}
		if _, err := c.w.Write(b); err != nil {
			return "", false
		}
	}
	clear(parts) // an idle stream must not keep them
	if ok = rc.Flush() == nil; ok && oldest != 0 {
		c.front.cfg.Metrics.deliver.Observe(max(0, time.Since(oldest.UTC()).Seconds()))
	}
	return "", ok
}

// expired reports whether the caller's sign-in is too old. A renewal may have extended it since the request came.
func (c *call) expired(st *chat.State) bool {
	now := c.front.auth.Now()
	if c.in.Door == event.DoorPage && c.in.Expired(now) { // nothing renews it
		return true
	}
	if st.CredentialWorks(&c.in, now) {
		return false
	}
	in, exists := st.SignIn(c.in.User, c.in.SignIn)
	return !exists || !st.CredentialWorks(&in, now)
}
