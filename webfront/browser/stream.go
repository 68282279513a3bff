package browser

import (
	"context"
	"net/http"
	"strconv"
	"strings"
	"time"

	"parley/internal/base/stacks"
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

// untilBeat shortens a silence by less than one per cent, so that many streams send their heartbeats together.
// Waking an idle processor costs more than a heartbeat.
func untilBeat(every time.Duration, now time.Time) time.Duration {
	const momentsPerPeriod = 128
	return now.Add(every).Truncate(every / momentsPerPeriod).Sub(now)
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
// The request's goroutine only rests here, so that a stack of 8 KiB is enough. If it uses more than 3.2 KiB for that, a
// stack that has grown never shrinks again (parley-bench memory).
func (c *call) stream(l *hub.Listener, first, beat []byte, encode func(*hub.Notice) []byte) hub.Reason {
	s := c.newSender(l, first, encode)
	for s.sendSeparately(); !s.ended; {
		select {
		case <-c.r.Context().Done():
			s.ended = true
		case <-s.quiet.C:
			s.sendBeat(beat)
		case <-l.Wake():
			s.sendSeparately()
		}
	}
	return s.finish()
}

// sender writes a stream.
type sender struct {
	call           *call
	listener       *hub.Listener
	encode         func(*hub.Notice) []byte
	sendSeparately func()        // send, on a stack of its own
	every          time.Duration // the longest silence
	quiet          *time.Timer   // for the next heartbeat
	next           [][]byte      // is sent instead of the notices: the first event or a heartbeat
	ended          bool
	reason         hub.Reason // of the end; "": the client has gone
}

func (c *call) newSender(l *hub.Listener, first []byte, encode func(*hub.Notice) []byte) *sender {
	c.w = c.unguarded() // write checks the sign-in itself, to tell the reason
	s := &sender{call: c, listener: l, encode: encode, every: c.beatEvery(), next: [][]byte{first}}
	s.quiet, s.sendSeparately = time.NewTimer(s.every), stacks.Separate(s.send)
	return s
}

func (s *sender) sendBeat(beat []byte) {
	if s.call.front.cutOff() {
		s.ended, s.reason = true, noLeader
		return
	}
	s.next = [][]byte{beat}
	s.sendSeparately()
}

func (s *sender) send() {
	parts, oldest := s.next, event.Time(0)
	s.next = nil
	if parts == nil {
		parts, oldest, s.reason = take(s.listener, s.encode)
		s.ended = s.reason != ""
	}
	if len(parts) == 0 {
		return
	}
	if why, ok := s.call.write(parts, oldest); !ok {
		s.ended, s.reason = true, why
	}
	s.quiet.Reset(untilBeat(s.every, time.Now()))
}

func (s *sender) finish() hub.Reason {
	s.quiet.Stop()
	if s.reason != "" {
		s.call.front.cfg.Metrics.ended.WithLabelValues(string(s.reason)).Inc()
	}
	return s.reason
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
