package gate

import (
	"context"
	"errors"
	"strings"
	"time"

	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
)

// Inspection is a request in which an administrator reads data of others. It keeps one promise: each message that the administrator
// gets is before an admin_read of this request in the log. One goroutine uses it.
type Inspection struct {
	// Submit returns when a command is committed and this node has applied it.
	Submit func(context.Context, chat.Request) (chat.Outcome, error)
	// Events reads the node's log.
	Events func(from event.Offset, most int) ([]event.Envelope, error)
	// May refuses an administrator who has lost the credential or the role since the request began.
	May func() error

	request chat.Request // nil Command: not recorded
	at      event.Offset
	renewed time.Time

	searched event.Offset // of the last event of the record with search words; 0: there is none
}

// renewEvery is the least time between two further records of a request. In a busy pool those who follow the log wait that long.
const renewEvery = time.Second

// Record records the request. An origin with an identity shares the record of an earlier request with the same one; that is only for
// requests that show no messages.
func (x *Inspection) Record(ctx context.Context, who chat.Origin, c *chat.RecordRead) error {
	if who.ID.IsZero() {
		who.ID = newID()
	}
	request := chat.Request{Origin: who, Command: c}
	out, err := x.Submit(ctx, request)
	if err != nil {
		f := *chat.AsRefusal(err)
		f.Text = "nothing was read, because this request could not be recorded in the log: " + f.Text
		return &f
	}
	x.request, x.at = request, out.Offset
	if c.Disclosed != nil && strings.TrimSpace(c.Disclosed.Words) != "" {
		x.searched = out.Offset
	}
	return x.May() // this node may have been behind
}

// Offset returns that of the last record, 0 if there is none.
func (x *Inspection) Offset() event.Offset { return x.at }

// Search returns the offset of the event with the request's search words, 0 if there is none.
func (x *Inspection) Search() (event.Offset, error) {
	if x.searched == 0 {
		return 0, nil
	}
	run, err := x.Events(x.searched, 1)
	if len(run) == 1 && run[0].Kind() == event.KindMessagesShown {
		return x.searched - 1, nil
	}
	return x.searched, err
}

// Allowed returns an error if nothing may be sent now.
func (x *Inspection) Allowed() error {
	if x.request.Command == nil {
		return errors.New("internal error: this request was to be answered before it was recorded")
	}
	return x.May()
}

// Show comes before an event is sent. If that has the text of a message or the details of a room, and is later than
// the record, it records the request again. While the pool has no leader it waits.
func (x *Inspection) Show(ctx context.Context, e *event.Envelope) error {
	for e.Offset > x.at && hasContent(e) {
		if wait.Sleep(ctx, time.Until(x.renewed.Add(renewEvery))) != nil {
			return ctx.Err()
		}
		if err := x.Allowed(); err != nil {
			return err
		}
		x.renewed = time.Now()
		x.request.ID = newID()
		out, err := x.Submit(ctx, x.request)
		if err == nil {
			x.at = out.Offset
		} else if chat.AsRefusal(err).Code != chat.CodeUnavailable {
			return err
		}
	}
	return nil
}

// ShowUpTo is Show for all events up to an offset that this node has.
func (x *Inspection) ShowUpTo(ctx context.Context, last event.Offset) error {
	const page = 512
	for from := x.at + 1; from <= last; {
		run, err := x.Events(from, int(min(page, last-from+1)))
		if err != nil || len(run) == 0 {
			return err
		}
		for i := range run {
			if err := x.Show(ctx, &run[i]); err != nil {
				return err
			}
		}
		from = max(run[len(run)-1].Offset, x.at) + 1
	}
	return nil
}

// hasContent reports whether an event has something of a message, or the name, topic or members of a room.
func hasContent(e *event.Envelope) bool {
	if removal, ok := e.Event.(*event.MessagesRemoved); ok {
		return removal.Replaced
	}
	// Not ContentSearch: the record of a read has that, so each record would call for the next one.
	const shown = event.ContentMessage | event.ContentAttachment | event.ContentRoom | event.ContentRoomText
	return e.Kind().Traits().Content.Has(shown)
}
