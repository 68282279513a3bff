package officer

import (
	"net/http"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

// The values of CategoryGap.Archive.
const (
	archiveAllRooms  = "all_rooms"
	archivePaused    = "paused"
	archiveSomeRooms = "some_rooms"
	archiveNone      = "none"
)

func (a *API) overviewRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/compliance-overview", Right: roles.HoldRead, Out: adminapi.ComplianceOverview{},
			Handle:  a.getComplianceOverview,
			Summary: "Approvals, requests, review items, holds, and categories without archive or minimum retention"},
	}
}

func (a *API) getComplianceOverview(w http.ResponseWriter, r *http.Request) error {
	s, now := a.Pool.State(), a.Now()
	out := adminapi.ComplianceOverview{Gaps: []adminapi.CategoryGap{}, OpenRequests: a.CountOpen(r)}
	out.ReviewSummary = a.ReviewSummary(r)
	out.SubjectProblems, out.WithoutFiles = a.SubjectProblems(r), a.WithoutFiles(r)
	_, out.ApprovalsOn = s.ApprovalRule()
	for crossing := range s.Crossings() {
		if crossing.ApprovedBy == "" && crossing.Until > now {
			out.WaitingCrossings++
		}
	}
	for hold := range s.Holds().All() {
		if !hold.Released {
			out.Holds++
		}
	}
	for range s.Walls() {
		out.Barriers++
	}
	feeds := a.ExistingFeeds(s)
	for c := range s.Categories() {
		out.Categories++
		gap := adminapi.CategoryGap{
			Category: c.Info.Name, ID: c.ID, Archive: archiveOf(s, feeds, c.ID), KeepAtLeastDays: c.Info.KeepDays,
		}
		if gap.Archive != archiveAllRooms || gap.KeepAtLeastDays == 0 {
			out.Gaps = append(out.Gaps, gap)
		}
	}
	slices.SortFunc(out.Gaps, func(x, y adminapi.CategoryGap) int { return strings.Compare(x.Category, y.Category) })
	return answer.JSON(w, http.StatusOK, out)
}

// archiveOf says how far some feeds archive a category. A feed that lists rooms lacks the category's future rooms.
func archiveOf(s *chat.State, feeds []chat.Feed, category event.CategoryID) string {
	archive := archiveNone
	for _, feed := range feeds {
		archivesRoom := func(id event.RoomID) bool {
			room, exists := s.Room(id)
			return exists && room.Info.Category == category && feed.Archives(id, category)
		}
		whole := feed.Archives("", category)
		switch {
		case whole && !feed.Paused:
			return archiveAllRooms
		case whole:
			archive = archivePaused
		case archive == archiveNone && !feed.Paused && slices.ContainsFunc(feed.Info.Rooms, archivesRoom):
			archive = archiveSomeRooms
		}
	}
	return archive
}
