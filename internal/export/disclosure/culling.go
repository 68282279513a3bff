package disclosure

import (
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/mod/sumdb/tlog"

	"parley/compliance"
	"parley/compliance/proof/contents"
	"parley/compliance/render"
	"parley/internal/export/culling"
	"parley/internal/text/textkinds"
	"parley/log/event"
	"parley/projections/chat"
)

// CheckPlan returns an error if the case has a plan that it cannot follow. Write calls it before it writes anything.
func (c *Case) CheckPlan(ctx context.Context, log Log) error {
	if c.Plan == nil {
		return nil
	}
	if err := c.Plan.Check(); err != nil {
		return chat.Refuse(chat.CodeInvalid, "cannot export: %v", err)
	}
	if contents.Describes(&c.Settings) {
		return chat.Refuse(chat.CodeInvalid, "an export by terms or with withheld messages has no descriptions of "+
			"rooms, because they can quote a message: leave out the option room_details")
	}
	return c.checkUnsalted(ctx, log)
}

// quotingKinds has the events with a text that could quote a listed or withheld message.
var quotingKinds = textkinds.Events(func(k *textkinds.Kind) bool { return !k.InCulled })

// sealingQuotingKinds returns a copy of a plan that seals quotingKinds, or nil if the plan is nil.
func sealingQuotingKinds(plan *culling.Plan) *culling.Plan {
	if plan == nil {
		return nil
	}
	sealing := *plan
	sealing.SealedKinds = nil
	for _, kind := range quotingKinds {
		if kind.Traits().Erases == event.No { // the sieve has its own rule for a removal
			sealing.SealedKinds = append(sealing.SealedKinds, kind.String())
		}
	}
	return &sealing
}

// listWriter writes the lists of a case with a plan.
type listWriter struct {
	rows  culling.Rows
	files map[string]*file
	out   map[string]*csv.Writer

	unread []culling.UnreadFile // that have no row yet
}

func (c *Case) newListWriter() (*listWriter, error) {
	l := &listWriter{rows: culling.Rows{Plan: c.Plan, Guard: render.Guard},
		files: map[string]*file{}, out: map[string]*csv.Writer{}, unread: c.Plan.Unread}
	for _, name := range c.Plan.Lists() {
		l.files[name] = c.file(name)
		l.out[name] = csv.NewWriter(l.files[name])
		l.out[name].UseCRLF = true
		if err := l.out[name].Write(culling.FirstRow(name)); err != nil {
			return nil, err
		}
	}
	return l, nil
}

// add writes the row of a sealed event, if it has one. It is the present event of the cut.
func (l *listWriter) add(cut compliance.Cut, e *event.Envelope, roomName string) error {
	name, row := l.rows.Of(e, roomName, func() []event.Principal {
		recipients := cut.Recipients(e)
		return slices.Sorted(slices.Values(slices.Concat(recipients.Audience, recipients.Mentioned)))
	})
	if name == "" {
		return nil
	}
	return l.out[name].Write(row)
}

// addUnread writes the rows for the unread files of a sealed or produced event. l may be nil.
func (l *listWriter) addUnread(cut compliance.Cut, e *event.Envelope) error {
	for ; l != nil && len(l.unread) > 0 && l.unread[0].Offset == e.Offset; l.unread = l.unread[1:] {
		room, _ := cut.State().Room(e.Room)
		if err := l.out[culling.FileUnsearched].Write(l.rows.OfUnread(&l.unread[0], e, room.Info.Name)); err != nil {
			return err
		}
	}
	return nil
}

// startLists begins the lists if the case has a plan.
func (w *writing) startLists() (err error) {
	if w.Plan == nil {
		return nil
	}
	w.NoRecipients = w.NoRecipients && len(w.Plan.Withheld) == 0
	w.OnSealed = func(cut compliance.Cut, e *event.Envelope) error {
		var room chat.Room // only a message has a row
		if _, isMessage := event.MessageOf(e); isMessage {
			room, _ = cut.State().Room(e.Room)
		}
		if err := errors.Join(w.lists.add(cut, e, room.Info.Name), w.lists.addUnread(cut, e)); err != nil {
			return err
		}
		return w.keepSealed(e, &room)
	}
	w.lists, err = w.newListWriter()
	return err
}

// endLists ends the lists, and adds their hashes and the plan to proof.json.
func (w *writing) endLists() error {
	if w.Plan == nil {
		return nil
	}
	if len(w.lists.unread) > 0 {
		return fmt.Errorf("the export lacks event %d, which has a file that was not searched", w.lists.unread[0].Offset)
	}
	for i := range w.Plan.Unselected {
		row := w.lists.rows.OfUnselected(&w.Plan.Unselected[i])
		if err := w.lists.out[culling.FilePrivilegeLog].Write(row); err != nil {
			return err
		}
	}
	for _, room := range w.Withheld {
		row := w.lists.rows.OfRoom(room, w.WithheldMessages(room))
		if err := w.lists.out[culling.FilePrivilegeLog].Write(row); err != nil {
			return err
		}
	}
	w.about.Culling, w.about.CulledLists = w.Plan, map[string]tlog.Hash{}
	for _, name := range w.Plan.Lists() {
		out, file := w.lists.out[name], w.lists.files[name]
		out.Flush()
		if err := errors.Join(out.Error(), file.end()); err != nil {
			return err
		}
		w.about.CulledLists[name] = tlog.Hash(file.to.hash.Sum(nil))
	}
	return nil
}
