package admin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) resumeRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/deletion", Right: roles.PoolRead, Out: adminapi.DeletionStatus{}, Handle: a.getDeletion,
			Summary: "Whether automatic deletion is paused and why, and whether the pool is closed"},
		{Method: "POST", Path: "/resume", Right: roles.PoolResume, PreviewRight: roles.PoolChange, PerNode: true,
			In: adminapi.ResumePool{}, Out: adminapi.PoolResumed{},
			Params: []core.Param{core.WhatIf}, Handle: core.WithBody(a.core, a.resume),
			Summary: "End the pause of automatic deletion, and open a closed pool; what_if shows what is due, " +
				"and shows operators the totals"},
	}
}

func (a *API) getDeletion(w http.ResponseWriter, _ *http.Request) error {
	return answer.JSON(w, http.StatusOK, a.deletionStatus(a.Pool.State()))
}

func (a *API) deletionStatus(s *chat.State) adminapi.DeletionStatus {
	status := adminapi.DeletionStatus{Pauses: []adminapi.DeletionPause{}, Objections: []string{}, Closed: s.Closed()}
	for _, p := range s.DeletionPauses() {
		pause := adminapi.DeletionPause{Cause: string(p.Cause), Since: p.Since.String(), Offset: p.Offset}
		if a.Deletion != nil {
			pause.Text = a.Deletion.Describe(p)
		}
		status.Pauses = append(status.Pauses, pause)
	}
	if a.Deletion != nil {
		status.Objections = append(status.Objections, a.Deletion.Objections()...)
	}
	return status
}

func (a *API) resume(w http.ResponseWriter, r *http.Request, o chat.Origin, in *adminapi.ResumePool) error {
	s := a.Pool.State()
	status := a.deletionStatus(s)
	out := adminapi.PoolResumed{WhatIf: core.AsksWhatIf(r), Ended: status.Pauses, Opened: status.Closed,
		StillPaused: []adminapi.DeletionPause{}, Objections: status.Objections}
	if in.KeepPaused {
		out.Ended, out.StillPaused = out.StillPaused, out.Ended
	}
	c := &chatcmd.ResumePool{KeepPaused: in.KeepPaused}
	if in.Seen != nil {
		c.Seen = *in.Seen
	} else if len(status.Pauses) > 0 {
		c.Seen = status.Pauses[len(status.Pauses)-1].Offset
	}
	if now := a.Now(); s.StandsStill(now) {
		out.Clock = earlyClock(s, now)
		if in.ConfirmClock {
			out.Clock.Confirmed, c.Clock = true, now
		}
	}
	if !out.WhatIf {
		if err := a.refuseUnconfirmedLoss(r.Context(), s, o); err != nil {
			return err
		}
		return a.core.Submit(w, r, o, c, func(done chat.Outcome) error {
			if out.Opened || len(out.Ended) > 0 || c.Clock != 0 {
				out.Offset = done.Offset
			}
			return answer.JSON(w, http.StatusOK, out)
		})
	}
	mayResume := core.CallerOf(r).Roles.May(roles.PoolResume)
	if !mayResume { // the preview is of what an administrator would do
		o = o.AsAdministrator(core.Administrator)
	}
	trial := chat.Env{At: a.Now(), NewID: a.NewID, Trial: true}
	would, err := chat.Decide(a.Pool.Scratch(), chat.Request{Origin: o, Command: c}, trial)
	if err != nil {
		return err
	}
	out.NeedsApproval = len(would.Needs) > 0
	if !in.KeepPaused {
		if out.Due, err = a.dueDeletion(r.Context(), s); err != nil {
			return err
		}
	}
	if !mayResume {
		keepOnlyTotals(&out)
	} else if out.Lost, err = a.lostByRestore(r.Context(), s); err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, out)
}

// lostByRestore returns nil unless a restore pauses the pool.
func (a *API) lostByRestore(ctx context.Context, s *chat.State) (*adminapi.LostChanges, error) {
	for _, pause := range s.DeletionPauses() {
		if pause.Cause == event.PausedByRestore && a.Lost != nil {
			return a.Lost(ctx, s, pause.Offset)
		}
	}
	return nil, nil
}

// refuseUnconfirmedLoss keeps a restored pool closed and paused while it is known to lack a protection or an erasure.
func (a *API) refuseUnconfirmedLoss(ctx context.Context, s *chat.State, o chat.Origin) error {
	if !o.Unforced {
		return nil
	}
	lost, err := a.lostByRestore(ctx, s)
	if err != nil || lost == nil || len(lost.Changes) == 0 {
		return err
	}
	var effects []string
	for _, change := range lost.Changes {
		effects = append(effects, "go on without this change, which the restore has lost: "+change.What)
	}
	return chat.RefuseUnforced(o.By, effects)
}

// keepOnlyTotals takes the names of rooms and legal holds out of a preview, because operators may not read them.
func keepOnlyTotals(preview *adminapi.PoolResumed) {
	if preview.Clock != nil {
		preview.Clock.Holds = []string{}
	}
	if due := preview.Due; due != nil {
		due.Rooms = []adminapi.DueRoom{}
		if len(due.Uncounted) > 0 {
			due.Uncounted = []string{"some items, which an administrator's preview names"}
		}
	}
}

func earlyClock(s *chat.State, now event.Time) *adminapi.EarlyClock {
	clock := &adminapi.EarlyClock{Now: now.String(), LastEvent: s.At().String(), Holds: []string{}}
	for h := range s.Holds().All() {
		if !h.Released && now < h.Info.From && h.Info.From <= s.At() {
			clock.Holds = append(clock.Holds, h.Name)
		}
	}
	return clock
}

// dueCount collects an adminapi.DueDeletion.
type dueCount struct {
	adminapi.DueDeletion
	state *chat.State
	rooms map[event.RoomID]*adminapi.DueRoom
}

func (d *dueCount) room(id event.RoomID) *adminapi.DueRoom {
	if d.rooms[id] == nil {
		room, _ := d.state.Room(id)
		d.rooms[id] = &adminapi.DueRoom{Room: id, Name: cmp.Or(room.Info.Name, string(id))}
	}
	return d.rooms[id]
}

func (d *dueCount) addFile(room event.RoomID, size uint64) {
	d.room(room).Files++
	d.Files++
	d.FileBytes += size
}

// dueDeletion counts what the pool would delete by itself now.
func (a *API) dueDeletion(ctx context.Context, s *chat.State) (*adminapi.DueDeletion, error) {
	due := &dueCount{rooms: map[event.RoomID]*adminapi.DueRoom{},
		DueDeletion: adminapi.DueDeletion{Rooms: []adminapi.DueRoom{}, Backups: []string{}, Uncounted: []string{}}}
	if err := a.core.ResolveHolds(ctx); err != nil {
		due.Uncounted = append(due.Uncounted, "what legal holds with rooms do not keep: "+err.Error())
	}
	due.state = a.Pool.State()
	now, receipts := a.Now(), s.Offset()
	if a.Receipts != nil {
		receipts = min(receipts, a.Receipts())
	}
	// A store that does not answer must not keep the pool closed, so its error only becomes a part of the preview.
	if a.Files != nil {
		unlinked, contents, err := a.Files.Overdue(ctx, time.Unix(0, int64(now)), s.Offset())
		if err != nil {
			due.Uncounted = append(due.Uncounted, "unused files: "+err.Error())
		}
		for _, f := range unlinked {
			due.addFile(f.Room, f.Size)
		}
		due.Contents = contents
	}
	// Overdue has waited for the index of files to catch up, which countExpired reads too.
	for room := range s.Rooms() {
		if err := a.countExpired(ctx, due, room, now, receipts); err != nil {
			return nil, err
		}
	}
	if a.Deletion != nil {
		backups, err := a.Deletion.OldBackups(ctx)
		if err != nil {
			due.Uncounted = append(due.Uncounted, "old backups: "+err.Error())
		}
		due.Backups = append(due.Backups, backups...)
	}
	due.Uncounted = append(due.Uncounted, a.orderedErasures(ctx, s)...)
	for _, room := range due.rooms {
		due.Rooms = append(due.Rooms, *room)
	}
	slices.SortFunc(due.Rooms, func(x, y adminapi.DueRoom) int {
		return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(x.Room, y.Room))
	})
	return &due.DueDeletion, nil
}

// orderedErasures names each `user erase`, and the removals that wait for the end of the pause. Saying which erasures
// of people are finished would reveal reviews.
func (a *API) orderedErasures(ctx context.Context, s *chat.State) (lines []string) {
	if a.Traces == nil {
		return nil
	}
	orders, err := a.Traces.Orders(ctx, s)
	if err != nil {
		return []string{"texts of erased people: " + err.Error()}
	}
	for _, order := range orders.Distinct() {
		const text = "unprotected texts of %s, if `user erase` (event %d) has left any"
		lines = append(lines, fmt.Sprintf(text, order.User.Address(), order.Offset))
	}
	pauses := s.DeletionPauses()
	if len(pauses) == 0 {
		return lines
	}
	removals, err := a.Traces.DeferredRemovals(ctx, s, pauses[0].Offset)
	if err != nil {
		return append(lines, "messages that were removed during the pause: "+err.Error())
	}
	for _, removal := range removals {
		room, _ := s.Room(removal.Room)
		lines = append(lines, fmt.Sprintf("unprotected messages of room %q that were removed during the pause",
			room.Info.Name))
	}
	lines = slices.Compact(lines)
	return lines
}

// countExpired adds the expired messages of a room, and the files that only they link to.
func (a *API) countExpired(ctx context.Context, due *dueCount, room chat.Room, now event.Time,
	receipts event.Offset,
) error {
	days := due.state.Retention(room.ID)
	if days == 0 || room.LastMessage == 0 {
		return nil
	}
	plan, err := a.core.Env.PlanRetention(ctx, due.state, room, days, now, receipts)
	if err != nil {
		return err
	}
	if plan.Unseen {
		const text = "files of expired messages of room %q that are not in its history, if there are any"
		due.Uncounted = append(due.Uncounted, fmt.Sprintf(text, room.Info.Name))
	}
	if plan.Due+plan.Waiting+plan.Held == 0 {
		return nil
	}
	counts := due.room(room.ID)
	counts.Until = plan.Until.String()
	counts.Messages, counts.Waiting, counts.Held = plan.Due+plan.Waiting, plan.Waiting, plan.Held
	due.Messages += counts.Messages
	if a.Files == nil {
		return nil
	}
	for id, links := range plan.Links {
		if _, _, err := a.Files.Known(ctx, id); err != nil { // it waits for the list of files
			return err
		}
		f, exists, err := a.Files.Get(id)
		if err != nil {
			return err
		}
		if exists && f.Room == room.ID && f.Messages > 0 && links >= f.Messages {
			due.addFile(room.ID, f.Size)
		}
	}
	return nil
}
