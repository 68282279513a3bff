package admin

import (
	"context"
	"fmt"
	"net/http"

	"parley/internal/views/erasure/traces"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// While automatic deletion is paused, the rules record a removal as an order. The request then hides the messages and
// says so, and the leader erases them after the pause.

const (
	nothingErased   = "Nothing is erased yet, because automatic deletion is paused. "
	erasedLater     = "After the pause, the pool erases each text unless a legal hold or a minimum retention covers it."
	deferredTexts   = nothingErased + erasedLater
	deferredRemoval = nothingErased + "The messages are hidden from users, without a notice; " +
		"an administrator's replacement texts stay visible. " + erasedLater
	deferredRoom = " The room is disabled, and is removed once it is empty, unless you change it before."
)

// warnOfPause completes the preview of a removal, whose events are those that follow the pause.
func (a *API) warnOfPause(w http.ResponseWriter) {
	if a.isDeletionPaused() {
		core.AddWarning(w, "automatic deletion is paused, so messages would only be hidden at first. Texts are "+
			"erased after the pause, unless a legal hold covers them by then")
	}
}

// deferredBy reports whether the command whose events end at an offset has left its erasure for later, and returns the
// removals of messages that it has deferred.
func (a *API) deferredBy(last event.Offset) (deferred bool, removals []traces.DeferredRemoval, err error) {
	var end event.Envelope
	for offset := last; offset > 0; offset-- {
		run, err := a.Log.Read(offset, 1)
		if err != nil || len(run) == 0 {
			return false, nil, err
		}
		e := run[0]
		if offset == last {
			end = e
		}
		if e.Index != end.Index || e.Command != end.Command {
			break
		}
		switch v := e.Event.(type) {
		case *event.MessagesRemoved, *event.MessagesPurged, *event.RoomRemoved:
			return false, nil, nil
		case *event.TextsErased:
			deferred = deferred || len(v.Events) == 0
		case *event.RemovalDeferred:
			deferred = true
			removals = append(removals, traces.DeferredRemoval{RemovalDeferred: v, Room: e.Room, Offset: e.Offset})
		}
	}
	return deferred, removals, nil
}

// noteOnTexts returns whether the erasure of texts that ends at an offset is deferred, and the note that says so.
func (a *API) noteOnTexts(last event.Offset) (deferred bool, note string, err error) {
	if deferred, _, err = a.deferredBy(last); deferred {
		note = deferredTexts
	}
	return deferred, note, err
}

// hideIfDeferred hides the messages of the command whose events end at an offset, if the rules have deferred it.
func (x *removal) hideIfDeferred(ctx context.Context, last event.Offset) error {
	if x.hide || x.a.Traces == nil {
		return nil
	}
	deferred, removals, err := x.a.deferredBy(last)
	x.deferred = x.deferred || deferred
	hiding := traces.Executor{Finder: x.a.Traces, State: x.a.Pool.State, Submit: x.hideForAdministrator}
	for _, removal := range removals {
		if err := hiding.Hide(ctx, removal); err != nil {
			return fmt.Errorf("the removal waits for the end of the pause of deletion, but users may still see its "+
				"messages; repeat it: %w", err)
		}
	}
	return err
}

func (x *removal) hideForAdministrator(ctx context.Context, c chat.Command) error {
	origin := chat.Origin{By: x.o.By, Node: x.o.Node}.AsPool()
	out, err := x.a.core.Persist(ctx, chat.Request{Origin: origin, Command: c})
	x.hiddenAt = max(x.hiddenAt, out.Offset)
	return err
}

// note is part of the answer to a removal.
func (x *removal) note(ctx context.Context) string {
	_, wholeRoom := x.whole.(*chat.RemoveRoom)
	switch {
	case !x.deferred:
		return x.a.noteOnCopies(ctx, x.earliest)
	case wholeRoom:
		return deferredRemoval + deferredRoom
	}
	return deferredRemoval
}
