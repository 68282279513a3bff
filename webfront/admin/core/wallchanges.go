package core

// This file has what any change means for information barriers: the same words in a preview and after the change.

import (
	"context"
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/dump"
	"parley/internal/front/access/apart"
	"parley/internal/front/access/issuers"
	"parley/internal/past/walls"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// ViewerOf returns the caller of a request as somebody from whom an information barrier may hide rooms.
func ViewerOf(r *http.Request) apart.Viewer { return CallerOf(r).viewer() }

func (c Caller) viewer() apart.Viewer { return apart.ViewerOf(c.Who, c.Roles) }

// compareAccess adds to a preview who loses and who gets rooms by its events, and returns the warnings of information
// barriers, locks and ended access. It takes the rooms that are hidden from the viewer out of the preview.
func (a *Server) compareAccess(
	out *adminapi.WhatIf, viewer apart.Viewer, before *chat.State, events []event.Draft,
) []string {
	hidden := func(room event.RoomID) bool { return viewer.Hides(before, room) }
	out.Events = []dump.RawLine{}
	for i := range events {
		if !hidden(events[i].Room) && !slices.ContainsFunc(auditindex.WalledRooms(events[i].Event), hidden) {
			out.Events = append(out.Events, dump.DraftLine(&events[i], before.Domain()))
		}
	}
	after := before.Clone()
	if after.FoldDrafts(events, a.Now()) != nil {
		return nil // commands that were decided one by one need not fit together
	}
	out.Losing = losing(before, after, events, viewer)
	out.Opening = apart.OpeningOf(before, after, viewer)
	out.ShortLocks = shortLocks(before, after)
	forGuests := apart.GuestWarnings(before, after, viewer)
	return slices.Concat(walls.Warnings(before, after), out.Opening.Warnings(), out.ShortLocks, forGuests,
		a.endedAccess(before, after), botTokenEffects(before, after), issuers.OutlastingTokens(a.Log, before, after))
}

// beforePeopleMove returns the state before a request that can change the sides of people or rooms, and nil for other
// requests. Imports of people and directory syncs, which answer in lines, have a report of their own.
func (a *Server) beforePeopleMove(rt *Route) *chat.State {
	moving := []roles.Action{roles.UserChange, roles.WallChange, roles.ApprovalDecide}
	if slices.Contains(moving, rt.Right) && !rt.Lines || rt.Right == roles.DataImport {
		return a.Pool.State()
	}
	changesRooms := slices.Contains([]roles.Action{roles.RoomChange, roles.RoomRemove, roles.CategoryChange}, rt.Right)
	if st := a.Pool.State(); changesRooms && st.HasGuests() {
		return st
	}
	return nil
}

// warnOfBarriers names the people whom a request has put on both sides of an information barrier, or taken off a side,
// and the rooms that it has opened to them. Barriers refuse no change of the directory.
func warnOfBarriers(ctx context.Context, w http.ResponseWriter, after *chat.State) {
	ask, _ := ctx.Value(AskedKey{}).(Asked)
	if ask.before == nil {
		return
	}
	opening := apart.OpeningOf(ask.before, after, ask.viewer())
	AddLateWarnings(w, append(walls.Warnings(ask.before, after), opening.Warnings()...))
	AddLateWarnings(w, apart.GuestWarnings(ask.before, after, ask.viewer()))
}

// AddLateWarnings adds warnings to an answer that may have begun, as that of a long import has.
func AddLateWarnings(w http.ResponseWriter, texts []string) {
	name := adminapi.WarningHeader
	if w.Header().Get("Content-Type") != "" {
		name = http.TrailerPrefix + name
	}
	for _, text := range texts {
		w.Header().Add(name, text)
	}
}

// WarningsInTrailers returns the warnings that AddLateWarnings has added after the answer began.
func WarningsInTrailers(w http.ResponseWriter) []string {
	return w.Header().Values(http.TrailerPrefix + adminapi.WarningHeader)
}
