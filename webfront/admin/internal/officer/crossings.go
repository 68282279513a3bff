package officer

import (
	"net/http"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/past/walls"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) crossingRoutes() []core.Route {
	change := []core.Param{core.WhatIf}
	return []core.Route{
		{Method: "GET", Path: "/crossings", Right: roles.WallRead, Summary: "Crossings that wait or are in force, newest first", Out: []walls.Crossing{},
			Handle: core.Show(func() []walls.Crossing {
				return walls.Crossings(a.Pool.State(), func(*chat.Crossing) bool { return true })
			})},
		{Method: "POST", Path: "/rooms/{room}/crossings", Right: roles.WallChange, In: walls.NewCrossing{},
			Summary: "Apply for one person to cross the information barriers of a room",
			Out:     walls.Crossing{}, Status: http.StatusCreated, Params: change,
			Handle: core.WithBody(a.Server, a.askCrossing)},
		{Method: "POST", Path: "/rooms/{room}/crossings/approve", Right: roles.WallChange, Summary: "Approve a crossing that somebody else has applied for", In: walls.CrossingApproval{},
			Out: walls.Crossing{}, Params: change, Handle: core.WithBody(a.Server, a.approveCrossing)},
		{Method: "POST", Path: "/rooms/{room}/crossings/end", Right: roles.WallChange, Summary: "End a crossing, or decline one that waits", In: walls.Crosser{},
			Out: adminapi.Removed{}, Params: change, Handle: core.WithBody(a.Server, a.endCrossing)},
	}
}

// answerCrossing returns the end of a request that leaves a crossing.
func (a *API) answerCrossing(w http.ResponseWriter, status int, room event.RoomID, user event.Principal) func(chat.Outcome) error {
	return func(chat.Outcome) error {
		s := a.Pool.State()
		c, ok := s.Crossing(room, user)
		if !ok {
			return chat.Refuse(chat.CodeNotFound, "the crossing of %s has ended meanwhile", user)
		}
		return answer.JSON(w, status, walls.ShowCrossing(s, &c))
	}
}

func (a *API) askCrossing(w http.ResponseWriter, r *http.Request, o chat.Origin, c *walls.NewCrossing) error {
	room, user, err := c.Find(a.Pool.State(), r.PathValue("room"))
	if err != nil {
		return err
	}
	until, err := objects.ParseTime("until", c.Until)
	if err != nil {
		return err
	}
	return a.Submit(w, r, o, &chat.AskCrossing{Room: room, User: user, Until: until, Reason: strings.TrimSpace(c.Reason)}, a.answerCrossing(w, http.StatusCreated, room, user))
}

func (a *API) approveCrossing(w http.ResponseWriter, r *http.Request, o chat.Origin, c *walls.CrossingApproval) error {
	s := a.Pool.State()
	room, user, err := c.Find(s, r.PathValue("room"))
	if err != nil {
		return err
	}
	asked, _ := s.Crossing(room, user)
	cmd := &chat.ApproveCrossing{Room: room, User: user, Revision: asked.Revision}
	objects.Set(&cmd.Revision, c.Revision)
	return a.Submit(w, r, o, cmd, a.answerCrossing(w, http.StatusOK, room, user))
}

func (a *API) endCrossing(w http.ResponseWriter, r *http.Request, o chat.Origin, c *walls.Crosser) error {
	room, user, err := c.Find(a.Pool.State(), r.PathValue("room"))
	if err != nil {
		return err
	}
	return a.Submit(w, r, o, &chat.EndCrossing{Room: room, User: user}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, adminapi.Removed{Removed: user.Address(), Offset: out.Offset})
	})
}
