package admin

import (
	"net/http"
	"strings"

	"parley/internal/answer"
	"parley/internal/objects"
	"parley/internal/walls"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

func (a *API) crossingRoutes() []route {
	change := []param{whatIf}
	return []route{
		{method: "GET", path: "/crossings", right: roles.WallRead, summary: "Crossings that wait or are in force, newest first", out: []walls.Crossing{},
			handle: show(func() []walls.Crossing {
				return walls.Crossings(a.Pool.State(), func(*chat.Crossing) bool { return true })
			})},
		{method: "POST", path: "/rooms/{room}/crossings", right: roles.WallChange, summary: "Apply for one person to cross the walls of a room", in: walls.NewCrossing{},
			out: walls.Crossing{}, status: http.StatusCreated, params: change, handle: withBody(a, a.askCrossing)},
		{method: "POST", path: "/rooms/{room}/crossings/approve", right: roles.WallChange, summary: "Approve a crossing that somebody else has applied for", in: walls.CrossingApproval{},
			out: walls.Crossing{}, params: change, handle: withBody(a, a.approveCrossing)},
		{method: "POST", path: "/rooms/{room}/crossings/end", right: roles.WallChange, summary: "End a crossing, or decline one that waits", in: walls.Crosser{},
			out: Removed{}, params: change, handle: withBody(a, a.endCrossing)},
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
	return a.submit(w, r, o, &chat.AskCrossing{Room: room, User: user, Until: until, Reason: strings.TrimSpace(c.Reason)}, a.answerCrossing(w, http.StatusCreated, room, user))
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
	return a.submit(w, r, o, cmd, a.answerCrossing(w, http.StatusOK, room, user))
}

func (a *API) endCrossing(w http.ResponseWriter, r *http.Request, o chat.Origin, c *walls.Crosser) error {
	room, user, err := c.Find(a.Pool.State(), r.PathValue("room"))
	if err != nil {
		return err
	}
	return a.submit(w, r, o, &chat.EndCrossing{Room: room, User: user}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, Removed{Removed: user.Address(), Offset: out.Offset})
	})
}
