package admin

import (
	"net/http"
	"net/url"

	"parley/internal/admission"
	"parley/internal/answer"
	"parley/internal/walls"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// trialSize is the default length of the lists of a trial.
const trialSize = 100

func (a *API) wallRoutes() []route {
	size := param{Name: listSize.Name, Kind: "integer",
		Doc: "maximum number of frozen rooms, and of entries in each list of people; default or 0: all"}
	brief := param{Name: "brief", Kind: "boolean", Doc: "leave out the review, a recorded read of the log"}
	return append([]route{
		{method: "GET", path: "/walls", right: roles.WallRead, summary: "Walls, by name; always without the review",
			out: []walls.Wall{}, params: []param{size, brief, purpose}, handle: a.listWalls},
		{method: "GET", path: "/walls/{wall}", right: roles.WallRead, summary: "One wall, by name or GUID",
			out: walls.Wall{}, params: []param{size, brief, purpose}, handle: a.getWall},
		{method: "POST", path: "/walls", right: roles.WallChange, in: walls.NewWall{}, out: walls.Wall{}, foreseen: walls.Trial{}, status: http.StatusCreated, handle: withBody(a, a.makeWall),
			summary: "Make a wall; it freezes the rooms that have both sides, or in which they have written",
			params: []param{whatIf, {Name: "since", Kind: "date-time", Doc: "with what_if: also replay the log as if the wall had been made then; the log records that as a read"},
				{Name: resultSize.Name, Kind: "integer", Doc: "with what_if: maximum length of each list; default 100. The counts are complete"}, purpose}},
		{method: "PATCH", path: "/walls/{wall}", right: roles.WallChange, summary: "Change the exempt rooms of a wall", in: walls.WallChange{}, out: walls.Wall{}, params: []param{whatIf},
			handle: withBody(a, a.changeWall)},
		{method: "DELETE", path: "/walls/{wall}", right: roles.WallChange, summary: "Remove a wall", out: Removed{}, params: []param{whatIf}, handle: a.removeWall},
		{method: "POST", path: "/walls/{wall}/choose", right: roles.WallChange, summary: "Give frozen rooms to one side of a wall, for good", in: walls.SideChoice{}, out: walls.Wall{},
			params: []param{whatIf}, handle: withBody(a, a.chooseSide)},
	}, a.crossingRoutes()...)
}

// wallListSize returns how long the lists of a wall may be.
func wallListSize(r *http.Request) (int, error) {
	most, err := number(r.URL.Query(), listSize, 0)
	if most == 0 {
		most = walls.All
	}
	return most, err
}

func (a *API) listWalls(w http.ResponseWriter, r *http.Request) error {
	most, err := wallListSize(r)
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, walls.List(a.Pool.State(), most))
}

func (a *API) getWall(w http.ResponseWriter, r *http.Request) error {
	most, err := wallListSize(r)
	if err != nil {
		return err
	}
	pool := walls.Pool{State: a.Pool.State(), Log: a.Log, Index: a.Index}
	wall, err := walls.Find(pool.State, r.PathValue("wall"))
	if err != nil {
		return err
	}
	out := walls.Show(pool.State, &wall, most)
	if r.URL.Query().Get("brief") == "true" {
		return answer.JSON(w, http.StatusOK, out)
	}
	done, err := a.beginReview(r, wall.Info.Name)
	if err != nil {
		out.Review = &walls.Review{Unavailable: err.Error()}
		return answer.JSON(w, http.StatusOK, out)
	}
	defer done()
	if out.Review, err = pool.Review(r.Context(), &wall, most); err != nil {
		return a.here(err)
	}
	return answer.JSON(w, http.StatusOK, out)
}

// beginReview admits and records the review of an information barrier, which tells who has used which room.
func (a *API) beginReview(r *http.Request, wall string) (done func(), err error) {
	if err := a.Admission.Wait(r.Context(), admission.Search, 1, admission.Briefly); err != nil {
		return nil, err
	}
	if done, err = a.rebuild(); err != nil {
		return nil, err
	}
	if err := a.recordRead(r, event.Disclosure{Details: true, Name: wall}); err != nil {
		done()
		return nil, err
	}
	return done, nil
}

func (a *API) answerWall(w http.ResponseWriter, r *http.Request, status int, identity string) error {
	most, err := wallListSize(r)
	if err != nil {
		return err
	}
	s := a.Pool.State()
	wall, err := walls.Find(s, identity)
	if err != nil {
		return err
	}
	return answer.JSON(w, status, walls.Show(s, &wall, most))
}

func (a *API) makeWall(w http.ResponseWriter, r *http.Request, o chat.Origin, c *walls.NewWall) error {
	if q := r.URL.Query(); !asksWhatIf(r) && (q.Has("since") || q.Has(resultSize.Name)) {
		return chat.Refuse(chat.CodeInvalid, "a wall is in force from when it is made; since and the size of lists are only for a trial: add --what-if (what_if=true)")
	}
	pool := walls.Pool{State: a.Pool.State(), Log: a.Log, Index: a.Index}
	info, err := c.Info(pool.State)
	if err != nil {
		return err
	}
	cmd := &chat.SetWall{Info: info}
	if cmd.Past, err = pool.Written(r.Context(), &info); err != nil {
		return a.here(err)
	}
	if asksWhatIf(r) {
		return a.tryWall(w, r, pool, chat.Request{Origin: o, Command: cmd})
	}
	return a.submit(w, r, o, cmd, func(chat.Outcome) error {
		w.Header().Set("Location", Prefix+"/walls/"+url.PathEscape(info.Name))
		return a.answerWall(w, r, http.StatusCreated, info.Name)
	})
}

// tryWall answers with what a new wall would do now, and would have done since a time.
func (a *API) tryWall(w http.ResponseWriter, r *http.Request, pool walls.Pool, req chat.Request) error {
	q := queryOf(r)
	since := q.time("since")
	most, err := number(q.Values, resultSize, trialSize)
	if q.fail(err); most > maxTableRows {
		q.fail(chat.Refuse(chat.CodeInvalid, "result_size=%d is above the maximum, %d", most, maxTableRows))
	}
	if since > a.Now() {
		q.fail(chat.Refuse(chat.CodeInvalid, "since=%s is in the future", since))
	}
	if q.err != nil {
		return q.err
	}
	out, err := walls.Try(a.Pool.Scratch(), req, chat.Env{At: a.Now(), NewID: a.NewID}, most)
	if err != nil {
		return err
	}
	if q.Get("since") != "" {
		done, err := a.rebuild()
		if err != nil {
			return err
		}
		defer done()
		info := &req.Command.(*chat.SetWall).Info
		question := "/walls?" + url.Values{"between": {string(info.A)}, "and": {string(info.B)}, "since": {since.String()}}.Encode()
		trial := read{scope: event.Disclosure{Details: true}, question: question, shown: new([]event.Hit)}
		if err := a.submitRead(r, trial); err != nil {
			return err
		}
		if out.Past, err = pool.Replay(r.Context(), info, since, most); err != nil {
			return a.here(err)
		}
	}
	return answer.JSON(w, http.StatusOK, out)
}

func (a *API) changeWall(w http.ResponseWriter, r *http.Request, o chat.Origin, c *walls.WallChange) error {
	identity := r.PathValue("wall")
	change := func() error {
		s := a.Pool.State()
		wall, err := walls.Find(s, identity)
		if err != nil {
			return err
		}
		cmd, err := c.Command(s, &wall)
		if err != nil {
			return err
		}
		warnOfOpening(w, walls.Opens(s, &wall, event.SideBoth, cmd.Info.Exempt))
		return a.submit(w, r, o, cmd, func(chat.Outcome) error { return a.answerWall(w, r, http.StatusOK, identity) })
	}
	if c.Revision != nil {
		return change()
	}
	return retryConflict(r.Context(), func() event.Offset {
		wall, _ := walls.Find(a.Pool.State(), identity)
		return wall.Revision
	}, change)
}

func (a *API) removeWall(w http.ResponseWriter, r *http.Request) error {
	o, err := a.origin(r, nil)
	if err != nil {
		return err
	}
	wall, err := walls.Find(a.Pool.State(), r.PathValue("wall"))
	if err != nil {
		e, err := a.repeated(r, o, err)
		if err != nil {
			return err
		}
		return answer.JSON(w, http.StatusOK, Removed{Removed: r.PathValue("wall"), Offset: e.Offset})
	}
	warnOfOpening(w, walls.Frees(a.Pool.State(), &wall))
	return a.submit(w, r, o, &chat.RemoveWall{ID: wall.ID}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, Removed{Removed: wall.Info.Name, Offset: out.Offset})
	})
}

func (a *API) chooseSide(w http.ResponseWriter, r *http.Request, o chat.Origin, c *walls.SideChoice) error {
	s := a.Pool.State()
	wall, err := walls.Find(s, r.PathValue("wall"))
	if err != nil {
		return err
	}
	cmd, err := c.Command(s, &wall)
	if err != nil {
		return err
	}
	warnOfOpening(w, walls.Opens(s, &wall, cmd.Side, cmd.Rooms))
	return a.submit(w, r, o, cmd, func(chat.Outcome) error { return a.answerWall(w, r, http.StatusOK, string(wall.ID)) })
}

func warnOfOpening(w http.ResponseWriter, text string) {
	if text != "" {
		w.Header().Set(WarningHeader, text)
	}
}
