package browser

import (
	"context"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
	"parley/internal/base/stacks"
	"parley/log/event"
	"parley/projections/notices"
	"parley/webfront/internal/hub"
)

// sender writes the notices of a listener to a stream. It has a goroutine only while it has something to send. The
// request's goroutine sleeps until the end, so its stack stays small.
type sender struct {
	streamWriter
	ctx      context.Context // of the request
	listener *hub.Listener
	encode   func(*hub.Notice) []byte
	first    []byte
	beat     []byte
	every    time.Duration // the longest silence
	quiet    *time.Timer   // for the next heartbeat; nil until first is sent

	// wakes counts the wake-ups that are not yet handled. Whoever raises it from 0 starts sending. After the end it
	// stays above 0, so nothing writes to a finished answer.
	wakes   atomic.Int64
	beatDue atomic.Bool

	done   chan struct{}
	reason hub.Reason   // of the end; "": the client has gone
	relay  panics.Relay // gives a panic to the request
}

// newSender returns a sender that writes first, and then what encode makes of each notice, or beat when there was
// nothing for a while.
func (c *call) newSender(l *hub.Listener, first, beat []byte, encode func(*hub.Notice) []byte) *sender {
	return &sender{
		streamWriter: c.newStreamWriter(), ctx: c.r.Context(), listener: l, encode: encode,
		first: first, beat: beat, every: c.beatEvery(), done: make(chan struct{}),
	}
}

// stream sends until the listener can hear no more. It returns why, or "" if the client has gone.
func (s *sender) stream() hub.Reason {
	s.listener.OnWake(s.wake)
	select {
	case <-s.done:
	case <-s.ctx.Done():
		s.wake()
		<-s.done
	}
	if s.quiet != nil {
		s.quiet.Stop()
	}
	s.relay.Resume()
	s.finish(s.reason)
	return s.reason
}

func (s *sender) wake() {
	if s.wakes.Add(1) == 1 {
		go s.sendWhileWoken()
	}
}

// wakeForBeat runs on a goroutine of the timer.
func (s *sender) wakeForBeat() {
	s.beatDue.Store(true)
	if s.wakes.Add(1) == 1 {
		s.sendWhileWoken()
	}
}

func (s *sender) sendWhileWoken() {
	stacks.Reserve()
	goesOn := false
	s.relay.Run(func() { goesOn = s.sendUntilIdle() })
	if !goesOn {
		close(s.done)
	}
}

// sendUntilIdle handles all wake-ups, and reports whether the stream goes on.
func (s *sender) sendUntilIdle() bool {
	for wakes := s.wakes.Load(); wakes > 0; wakes = s.wakes.Add(-wakes) {
		if s.ctx.Err() != nil || !s.sendFirst() || !s.sendWaiting() {
			return false
		}
	}
	return true
}

// sendFirst begins the stream, unless it has begun. Like the methods below, it reports whether the stream goes on.
func (s *sender) sendFirst() bool {
	if s.quiet != nil {
		return true
	}
	first := s.first
	s.first, s.quiet = nil, time.AfterFunc(s.every, s.wakeForBeat)
	return s.send([][]byte{first}, 0)
}

// sendWaiting sends all notices that wait with one flush, or else a heartbeat if it is due.
func (s *sender) sendWaiting() bool {
	const usualParts = 8 // so many stay on the stack
	parts, oldest := make([][]byte, 0, usualParts), event.Time(0)
	waiting, ended := s.listener.Take()
	for _, n := range waiting {
		if b := s.encode(n); len(b) > 0 {
			parts = append(parts, b)
			if p, ok := n.News.(*notices.Posted); ok && oldest == 0 {
				oldest = p.Event.At
			}
		}
	}
	if s.beatDue.Swap(false) && len(parts) == 0 && ended == "" {
		if s.front.cutOff() {
			ended = noLeader
		} else {
			parts = append(parts, s.beat)
		}
	}
	if len(parts) > 0 && !s.send(parts, oldest) {
		return false
	}
	s.reason = ended
	return ended == ""
}

func (s *sender) send(parts [][]byte, oldest event.Time) (ok bool) {
	s.reason, ok = s.write(parts, oldest)
	s.quiet.Reset(untilBeat(s.every, time.Now()))
	return ok
}
