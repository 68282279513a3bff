package browser

import (
	"context"
	"net/http"
	"strconv"
	"strings"
	"time"

	"parley/internal/front/admission"
	"parley/internal/front/httpd"
	"parley/log/event"
	"parley/projections/chat"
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
		return nil, nil, commands.ErrCutOff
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
	isListening := false
	defer func() {
		if !isListening { // after an error or a panic
			f.release(c.device)
		}
	}()
	ctx, cancel := context.WithTimeout(c.r.Context(), commands.AnswerWithin)
	defer cancel()
	err := f.commands.Reach(ctx, f.settled(ctx, c.device)) // an end of its sessions that is under way would end the new stream
	if err == nil {
		err = c.join(rooms, batch)
	}
	if err != nil {
		return nil, nil, err
	}
	f.checkStreamSoon(c.device)
	endIfSilent(c.r)
	l, st := f.hub.Listen(&c.device.in, c.tab())
	f.cfg.Metrics.streamsOf(c.device.in.Door).Inc()
	isListening = true
	return l, st, nil
}

// tab returns the name that a tab has given itself, by which POST enter finds its stream.
func (c *call) tab() string {
	const longest = 64
	name := c.r.URL.Query().Get("tab")
	return strings.Clone(name[:min(len(name), longest)])
}

func (f *Front) hangUp(d *device, l *hub.Listener) {
	l.Close()
	f.cfg.Metrics.streamsOf(d.in.Door).Dec()
	f.release(d)
}

// streamWriter writes to a stream while its sign-in lasts. It keeps neither the call nor the request in memory.
type streamWriter struct {
	front   *Front
	device  *device
	w       http.ResponseWriter
	timeout *httpd.WriteTimeout
}

// newStreamWriter moves the check of the sign-in from c.w to the result, so c.w can still say why a stream has ended.
func (c *call) newStreamWriter() streamWriter {
	c.w = c.unguarded()
	return streamWriter{front: c.front, device: c.device, w: c.w, timeout: httpd.NewWriteTimeout(c.w, writeWithin)}
}

// write sends parts of a stream. oldest is the time of the first post in them, 0 if there is none. If write fails
// without a reason, the client has gone.
func (s *streamWriter) write(parts [][]byte, oldest event.Time) (why hub.Reason, ok bool) {
	s.timeout.Start()
	defer s.timeout.Stop()
	var checked *chat.State
	for _, b := range parts {
		if st := s.front.cfg.Pool.State(); st != checked {
			if why := s.reasonToEnd(st); why != "" {
				return why, false
			}
			checked = st
		}
		if _, err := s.w.Write(b); err != nil {
			return "", false
		}
	}
	if ok = http.NewResponseController(s.w).Flush() == nil; ok && oldest != 0 {
		s.front.cfg.Metrics.deliver.Observe(max(0, time.Since(oldest.UTC()).Seconds()))
	}
	return "", ok
}

// reasonToEnd returns why the client may read no more, or "".
func (s *streamWriter) reasonToEnd(st *chat.State) hub.Reason {
	switch {
	case s.device.endedAt(st, max(st.At(), s.front.auth.Now())):
		return hub.SignedOut
	case st.CheckOpen(s.device.user) != nil: // the user has lost the role that admits to a closed pool
		return hub.Closed
	case st.AwaitsNotice(&s.device.in):
		return hub.NewNotice
	}
	return ""
}

// finish counts the end of a stream, and limits the time for its last bytes.
func (s *streamWriter) finish(why hub.Reason) {
	s.timeout.LimitRest()
	if why != "" {
		s.front.cfg.Metrics.ended.WithLabelValues(string(why)).Inc()
	}
}
