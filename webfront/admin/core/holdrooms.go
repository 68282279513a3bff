package core

import (
	"context"
	"fmt"

	"parley/internal/past/recipients"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

// ResolveHolds brings the holds with rooms up to date, so that they keep only what their custodians received or read.
// It comes before anything is deleted on request. Without such holds it does nothing.
func (a *Server) ResolveHolds(ctx context.Context) error {
	all := func(holds.Resolution) bool { return true }
	return a.resolve(ctx, recipients.HoldsWithRooms(a.Pool.State(), all))
}

// ResolveHold is ResolveHolds for one hold with rooms.
func (a *Server) ResolveHold(ctx context.Context, name string) error {
	named := func(r holds.Resolution) bool { return r.Hold == name }
	return a.resolve(ctx, recipients.HoldsWithRooms(a.Pool.State(), named))
}

func (a *Server) resolve(ctx context.Context, names []string) error {
	if len(names) == 0 {
		return nil
	}
	if err := a.awaitChecked(ctx, checkedWithin); err != nil { // unresolved, a hold keeps more
		return err
	}
	done, err := a.AwaitReplaySlot(ctx)
	if err != nil {
		return err
	}
	defer done()
	s := a.Pool.State()
	return a.Recipients().ResolveHolds(ctx, s, names, s.Offset(), func(c *chatcmd.ResolveHold) (event.Offset, error) {
		origin := chat.Origin{By: event.NodePrincipal(a.Options.Node), Node: a.Options.Node}
		out, err := a.Pool.Submit(ctx, chat.Request{Origin: origin.AsPool(), Command: c})
		return out.Offset, err
	})
}

// resolveInScratch is ResolveHolds for a state that the caller owns. upTo is its last event that is in the log.
func (x *effectCounter) resolveInScratch(ctx context.Context, scratch *chat.State, upTo event.Offset) error {
	outdated := func(r holds.Resolution) bool { return r.UpTo < upTo || !scratch.Holds().IsResolved(r.Hold) }
	names := recipients.HoldsWithRooms(scratch, outdated)
	if len(names) == 0 {
		return nil
	}
	if !x.hasReplaySlot {
		done, err := x.api.AwaitReplaySlot(ctx)
		if err != nil {
			return err
		}
		defer done()
	}
	return x.api.Recipients().ResolveInScratch(ctx, scratch, names, upTo)
}

// ReceivedOutside says how many messages the custodians of a hold without rooms received or read that the hold does not
// keep. It returns "" if there are none. If ctx ends first, it says what was counted until then.
func (a *Server) ReceivedOutside(ctx context.Context, name string, info event.HoldInfo) string {
	const advice = "; add --with-rooms to keep them too"
	count, complete := a.countReceivedOutside(ctx, name, info)
	switch {
	case complete && count == 0:
		return ""
	case complete:
		return fmt.Sprintf("the hold leaves out %s that its custodians received or read%s",
			plain.Count(count, "message"), advice)
	case count > 0:
		return fmt.Sprintf("the hold leaves out at least %s that its custodians received or read%s",
			plain.Count(count, "message"), advice)
	}
	return "the hold leaves out the messages that its custodians received or read, which were not counted" + advice
}

func (a *Server) countReceivedOutside(ctx context.Context, name string, info event.HoldInfo,
) (count int, complete bool) {
	narrow := a.Pool.Scratch()
	head := narrow.Offset()
	if narrow.FoldDrafts([]event.Draft{{Event: &event.HoldSet{Hold: name, Info: info}}}, narrow.At()) != nil {
		return 0, false
	}
	wide := narrow.Clone()
	info.WithRooms = true
	if wide.FoldDrafts([]event.Draft{{Event: &event.HoldSet{Hold: name, Info: info}}}, wide.At()) != nil {
		return 0, false
	}
	done, err := a.AwaitReplaySlot(ctx)
	if err != nil {
		return 0, false
	}
	defer done()
	if a.Recipients().ResolveInScratch(ctx, wide, []string{name}, head) != nil {
		return 0, false
	}
	counter := a.newEffectCounter(a.Pool.State())
	for _, held := range wide.Holds().HeldRooms(name) {
		room, _ := wide.Room(held.Room)
		change := &roomChange{room: room}
		change.was.keeps, change.is.keeps = wide.Keeps(room.ID), narrow.Keeps(room.ID)
		row, complete, err := counter.count(ctx, change, nil, map[event.Principal]int{})
		count += row.Released
		if err != nil || !complete {
			return count, false
		}
	}
	return count, true
}
