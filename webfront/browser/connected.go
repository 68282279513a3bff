package browser

import (
	"context"
	"log/slog"
	"time"

	"parley/internal/front/admission"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// All nodes derive presence from the log, which has the sessions in rooms. This file adds the browsers that have an
// open stream but are in no room, as when they show only a topic feed.

// checkRoomsEvery is how soon the pool learns that a browser has left its last room, and still listens.
const checkRoomsEvery = 5 * time.Second

// announceStreams tells the pool of the streams that it cannot know of. What is not done within a second is left to a
// later tick.
func (f *Front) announceStreams(now time.Time) {
	st := f.cfg.Pool.State()
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	for _, d := range f.streamsToCheck(now) {
		if d.isKnownToBeConnected(st) {
			continue
		}
		if f.cfg.Admission.Wait(ctx, admission.Join, 1, admission.Forever) != nil {
			return
		}
		f.mu.Lock() // the browser may have entered a room during the wait
		if d.listening > 0 && d.leaving == nil && !f.closed && !d.isKnownToBeConnected(f.cfg.Pool.State()) {
			f.publishStream(d, true)
		}
		f.mu.Unlock()
	}
}

// checkStreamSoon is called when a new stream has joined its rooms. A page without any gets a moment to enter one.
func (f *Front) checkStreamSoon(d *device) {
	f.mu.Lock()
	defer f.mu.Unlock()
	d.nextCheck = time.Now().Add(afterwards)
}

func (f *Front) streamsToCheck(now time.Time) (due []*device) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, d := range f.devices {
		if d.listening > 0 && d.in.InBrowser() && !now.Before(d.nextCheck) {
			d.nextCheck = now.Add(checkRoomsEvery)
			due = append(due, d)
		}
	}
	return due
}

// isKnownToBeConnected also holds for a device whose sign-in has ended, because nothing is to be told of it.
func (d *device) isKnownToBeConnected(st *chat.State) bool {
	in, exists := st.SignIn(d.user, d.in.SignIn)
	return !exists || st.HasStream(&in) || st.HasSession(d.user, func(e event.Endpoint) bool { return e == d.endpoint })
}

// isAnnounced reports whether the log says that a browser has a stream on this node.
func (f *Front) isAnnounced(st *chat.State, d *device) bool {
	in, exists := st.SignIn(d.user, d.in.SignIn)
	return exists && st.Enabled(d.user) && st.HasStream(&in) && in.StreamNode == f.cfg.Node
}

// publishStream says whether a browser has a stream on this node. If that fails, a later tick tries again. The caller
// holds the lock.
func (f *Front) publishStream(d *device, isOpen bool) {
	d.leaving = make(chan struct{})
	command := &chatcmd.PublishStatus{SignIn: d.in.SignIn, OnlyStream: true, HasStream: isOpen}
	origin := f.commands.Origin(d.user, d.endpoint) // without Proven: the rule ignores a sign-in that has ended
	f.cfg.Pool.Submit(chat.Request{Origin: origin, Command: command}, func(out chat.Outcome, err error) {
		if err != nil {
			f.cfg.Logger.Debug("the presence of a browser cannot be published", slog.String("error", err.Error()))
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		close(d.leaving)
		d.leaving, d.left = nil, max(d.left, out.Offset)
	})
}

// withdrawStreams tells the pool that the announced streams have ended. A drain calls it after ending the sessions.
func (f *Front) withdrawStreams(ctx context.Context, all []*device) {
	st := f.cfg.Pool.State()
	f.mu.Lock()
	for _, d := range all {
		if d.leaving == nil && f.isAnnounced(st, d) {
			f.publishStream(d, false)
		}
	}
	f.mu.Unlock()
	for _, d := range all {
		f.settled(ctx, d)
	}
}
