package browser

import (
	"context"
	"errors"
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
	if !st.Uses(event.Format07) {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	for _, d := range f.streamsToCheck(now) {
		if d.isKnownToBeConnected(st) {
			continue
		}
		if f.cfg.Admission.Wait(ctx, admission.Join, 1, admission.Forever) != nil {
			return
		}
		f.mu.Lock()
		if d.listening > 0 && d.leaving == nil && !f.closed {
			f.publishStream(d, true)
		}
		f.mu.Unlock()
	}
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

// publishStream says whether a browser has a stream on this node. The caller holds the lock.
func (f *Front) publishStream(d *device, isOpen bool) {
	d.leaving, d.isAnnounced = make(chan struct{}), true
	command := &chatcmd.PublishStatus{SignIn: d.in.SignIn, OnlyStream: true, HasStream: isOpen}
	f.cfg.Pool.Submit(chat.Request{Origin: f.origin(d), Command: command}, func(out chat.Outcome, err error) {
		if err != nil {
			f.cfg.Logger.Debug("the presence of a browser cannot be published", slog.String("error", err.Error()))
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		close(d.leaving)
		d.leaving, d.left = nil, max(d.left, out.Offset)
		d.isAnnounced = isOpen || errors.Is(err, chat.ErrUnavailable) // then the next tick tries again
	})
}

// withdrawStreams ends what a drain has left: the announced streams of browsers that were in rooms too.
func (f *Front) withdrawStreams(ctx context.Context, all []*device) {
	f.mu.Lock()
	for _, d := range all {
		if d.isAnnounced && d.leaving == nil {
			f.publishStream(d, false)
		}
	}
	f.mu.Unlock()
	for _, d := range all {
		f.settled(ctx, d)
	}
}
