package disclosure

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"parley/compliance/proof/contents"
	"parley/internal/export/culling"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// exposure finds the events without a salt whose stored bytes would reveal a listed or withheld message, or let the
// receiver test a guess of its text or its file.
type exposure struct {
	plan        *culling.Plan
	sieve       *culling.Sieve
	isSelection bool // it has no event outside its scope, and no hash of a text that it lacks

	events []event.Offset
	files  map[event.FileID]*oldFile

	hasLacking bool // a message so far is listed or withheld
}

// oldFile is a shared file with events that have its hash or extension in their stored bytes.
type oldFile struct {
	events                []event.Offset
	isInScope, isProduced bool
	isOfLackingMessage    bool
}

// follow takes the next event in the range of the case.
func (x *exposure) follow(e *event.Envelope, isInScope bool) {
	if x.isSelection && !isInScope {
		return
	}
	switch v := e.Event.(type) {
	case *event.FileUploaded:
		x.followFile(v.File, e, isInScope)
	case *event.FileDownloaded:
		x.followFile(v.File, e, isInScope)
	case *event.MessagesRemoved: // its stored bytes have the replacement text
		if !e.Salted && isInScope && x.sieve.ReplacesLacking(v) {
			x.events = append(x.events, e.Offset)
		}
	case *event.Posted, *event.MessageImported:
		x.followMessage(e, isInScope)
	case *event.RoomCreated:
		x.followRoom(&v.Info, e)
	case *event.RoomChanged:
		x.followRoom(&v.Info, e)
	}
}

// followRoom notes a topic or description that is in the stored bytes, and could quote an earlier message.
func (x *exposure) followRoom(info *event.RoomInfo, e *event.Envelope) {
	isStored := !event.HasBody(e.Event, e.Salted) && info.Topic+info.Description != ""
	if isStored && x.hasLacking {
		x.events = append(x.events, e.Offset)
	}
}

func (x *exposure) followFile(id event.FileID, e *event.Envelope, isInScope bool) {
	if e.Salted {
		return
	}
	if x.files[id] == nil {
		x.files[id] = new(oldFile)
	}
	file := x.files[id]
	file.events, file.isInScope = append(file.events, e.Offset), file.isInScope || isInScope
}

func (x *exposure) followMessage(e *event.Envelope, isInScope bool) {
	fate := x.plan.Fate(e.Offset)
	if !isInScope && fate != culling.IsWithheld {
		return
	}
	isProduced := fate == culling.IsProduced
	x.hasLacking = x.hasLacking || !isProduced
	if !isProduced && !e.Salted && !x.isSelection {
		x.events = append(x.events, e.Offset)
	}
	for _, id := range contents.Linked(e) {
		if file := x.files[id]; file != nil {
			file.isProduced = file.isProduced || isProduced
			file.isOfLackingMessage = file.isOfLackingMessage || !isProduced
		}
	}
}

// exposed returns the result, ascending. An erased message has lost its links, so a file in the scope counts unless a
// produced message links to it.
func (x *exposure) exposed() []event.Offset {
	all := slices.Clone(x.events)
	for _, file := range x.files {
		if !file.isProduced && (file.isInScope || file.isOfLackingMessage) {
			all = append(all, file.events...)
		}
	}
	slices.Sort(all)
	return all
}

// checkUnsalted returns an error that names the events which would undo the plan of the case.
func (c *Case) checkUnsalted(ctx context.Context, log Log) error {
	asked := c.Asked()
	salted, err := firstSalted(log, c.Size)
	if err != nil || salted <= asked.First {
		return err
	}
	if err := c.CatchUp(ctx, log, event.Offset(c.Size)); err != nil {
		return err
	}
	x := &exposure{plan: c.Plan, sieve: culling.NewSieve(c.Plan), isSelection: asked.SelectedOnly,
		files: map[event.FileID]*oldFile{}}
	isInScope := c.ScopeTest()
	kinds := auditindex.Kinds(event.KindPosted, event.KindMessageImported, event.KindFileUploaded,
		event.KindFileDownloaded, event.KindMessagesRemoved, event.KindRoomCreated, event.KindRoomChanged)
	err = asked.Index.Find(asked.First, c.Last, auditindex.All{kinds}).Skim(ctx, log, func(e *event.Envelope) error {
		x.follow(e, isInScope(e))
		return nil
	})
	exposed := x.exposed()
	if err != nil || len(exposed) == 0 {
		return err
	}
	nextStep := "Choose a later --since"
	if !asked.SelectedOnly {
		nextStep += ", or leave out --selected-only=false, which hides old messages but not old files or topics"
	}
	return chat.Refuse(chat.CodeInvalid, "cannot list or withhold what was stored before format 0.3: its hashes have "+
		"no salt, so the receiver could test a guess of a text or a file. The events in the audit log are: %s. %s",
		nameOffsets(exposed), nextStep)
}

// nameOffsets lists the first of some ascending offsets, and counts the others.
func nameOffsets(offsets []event.Offset) string {
	const mostNamed = 20
	var names []string
	for _, offset := range offsets[:min(len(offsets), mostNamed)] {
		names = append(names, fmt.Sprint(offset))
	}
	list := strings.Join(names, ", ")
	if more := len(offsets) - mostNamed; more > 0 {
		list += fmt.Sprintf(" and %d more, up to %d", more, offsets[len(offsets)-1])
	}
	return list
}
