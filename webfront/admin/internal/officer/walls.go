package officer

import (
	"net/http"
	"net/url"

	"parley/internal/admin/adminapi"
	"parley/internal/front/admission"
	"parley/internal/front/answer"
	"parley/internal/past/walls"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

// trialSize is the default length of the lists of a trial.
const trialSize = 100

func (a *API) wallRoutes() []core.Route {
	size := core.Param{Name: core.ListSize.Name, Kind: "integer",
		Doc: "maximum number of frozen rooms, and of entries in each list of people; default or 0: all"}
	brief := core.Param{Name: "brief", Kind: "boolean", Doc: "leave out the review, a recorded read of the log"}
	return append([]core.Route{
		{Method: "GET", Path: "/walls", Right: roles.WallRead,
			Summary: "Information barriers, by name; always without the review",
			Out:     []walls.Wall{}, Params: []core.Param{size, brief, core.Purpose}, Handle: a.listWalls},
		{Method: "GET", Path: "/walls/{wall}", Right: roles.WallRead,
			Summary: "One information barrier, by name or GUID",
			Out:     walls.Wall{}, Params: []core.Param{size, brief, core.Purpose}, Handle: a.getWall},
		{Method: "POST", Path: "/walls", Right: roles.WallChange, In: walls.NewWall{}, Out: walls.Wall{},
			Foreseen: walls.Trial{}, Status: http.StatusCreated, Handle: core.WithBody(a.Server, a.makeWall),
			Summary: "Make an information barrier; it freezes the rooms that have both sides, " +
				"or in which they have written",
			Params: []core.Param{core.WhatIf,
				{Name: "since", Kind: "date-time", Doc: "with what_if: also replay the audit log as if the barrier " +
					"had been made then; that is recorded as a read"},
				{Name: core.ResultSize.Name, Kind: "integer",
					Doc: "with what_if: maximum length of each list; default 100. The counts are complete"},
				core.Purpose}},
		{Method: "PATCH", Path: "/walls/{wall}", Right: roles.WallChange, In: walls.WallChange{}, Out: walls.Wall{},
			Summary: "Change the exempt rooms of an information barrier",
			Params:  []core.Param{core.WhatIf}, Handle: core.WithBody(a.Server, a.changeWall)},
		{Method: "DELETE", Path: "/walls/{wall}", Right: roles.WallChange, Summary: "Remove an information barrier",
			Out: adminapi.Removed{}, Params: []core.Param{core.WhatIf}, Handle: a.removeWall},
		{Method: "POST", Path: "/walls/{wall}/choose", Right: roles.WallChange,
			In: walls.SideChoice{}, Out: walls.Wall{},
			Summary: "Give frozen rooms to one side of an information barrier, for good",
			Params:  []core.Param{core.WhatIf}, Handle: core.WithBody(a.Server, a.chooseSide)},
	}, a.crossingRoutes()...)
}

// wallListSize returns how long the lists of a wall may be.
func wallListSize(r *http.Request) (int, error) {
	most, err := core.Number(r.URL.Query(), core.ListSize, 0)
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
		return a.NameNodeIn(err)
	}
	return answer.JSON(w, http.StatusOK, out)
}

// beginReview admits and records the review of an information barrier, which tells who has used which room.
func (a *API) beginReview(r *http.Request, wall string) (done func(), err error) {
	if err := a.Admission.Wait(r.Context(), admission.Search, 1, admission.Briefly); err != nil {
		return nil, err
	}
	release, err := a.AcquireReplaySlot()
	if err != nil {
		return nil, err
	}
	defer func() {
		if done == nil { // after an error or a panic
			release()
		}
	}()
	if err := a.RecordRead(r, event.Disclosure{Details: true, Name: wall}); err != nil {
		return nil, err
	}
	return release, nil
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
	if q := r.URL.Query(); !core.AsksWhatIf(r) && (q.Has("since") || q.Has(core.ResultSize.Name)) {
		return chat.Refuse(chat.CodeInvalid,
			"an information barrier is in force from when it is made; since and the size of lists are only for a "+
				"trial: add --what-if (what_if=true)")
	}
	pool := walls.Pool{State: a.Pool.State(), Log: a.Log, Index: a.Index}
	info, err := c.Info(pool.State)
	if err != nil {
		return err
	}
	cmd := &chat.SetWall{Info: info}
	if cmd.Past, err = pool.Written(r.Context(), &info); err != nil {
		return a.NameNodeIn(err)
	}
	if core.AsksWhatIf(r) {
		return a.tryWall(w, r, pool, chat.Request{Origin: o, Command: cmd})
	}
	return a.Submit(w, r, o, cmd, func(chat.Outcome) error {
		w.Header().Set("Location", adminapi.Prefix+"/walls/"+url.PathEscape(info.Name))
		return a.answerWall(w, r, http.StatusCreated, info.Name)
	})
}

// tryWall answers with what a new wall would do now, and would have done since a time.
func (a *API) tryWall(w http.ResponseWriter, r *http.Request, pool walls.Pool, req chat.Request) error {
	q := core.QueryOf(r)
	since := q.Time("since")
	most, err := core.Number(q.Values, core.ResultSize, trialSize)
	if q.Fail(err); most > maxTableRows {
		q.Fail(chat.Refuse(chat.CodeInvalid, "result_size=%d is above the maximum, %d", most, maxTableRows).
			InField("result_size"))
	}
	if since > a.Now() {
		q.Fail(chat.Refuse(chat.CodeInvalid, "since=%s is in the future", since).InField("since"))
	}
	if q.Err != nil {
		return q.Err
	}
	tried := a.Pool.Scratch()
	out, err := walls.Try(tried, req, chat.Env{At: a.Now(), NewID: a.NewID}, most)
	if err != nil {
		return err
	}
	core.AddLateWarnings(w, walls.SuspendedBots(pool.State, tried))
	if q.Get("since") != "" {
		done, err := a.AcquireReplaySlot()
		if err != nil {
			return err
		}
		defer done()
		info := &req.Command.(*chat.SetWall).Info
		question := "/walls?" + url.Values{"between": {string(info.A)}, "and": {string(info.B)}, "since": {since.String()}}.Encode()
		trial := core.PendingRead{Scope: event.Disclosure{Details: true}, Question: question, Shown: new([]event.Hit)}
		if err := a.SubmitRead(r, trial); err != nil {
			return err
		}
		if out.Past, err = pool.Replay(r.Context(), info, since, most); err != nil {
			return a.NameNodeIn(err)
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
		return a.Submit(w, r, o, cmd, func(chat.Outcome) error { return a.answerWall(w, r, http.StatusOK, identity) })
	}
	if c.Revision != nil {
		return change()
	}
	return core.RetryConflict(r.Context(), func() event.Offset {
		wall, _ := walls.Find(a.Pool.State(), identity)
		return wall.Revision
	}, change)
}

func (a *API) removeWall(w http.ResponseWriter, r *http.Request) error {
	o, err := a.Origin(r, nil)
	if err != nil {
		return err
	}
	wall, err := walls.Find(a.Pool.State(), r.PathValue("wall"))
	if err != nil {
		e, err := a.Repeated(r, o, err)
		if err != nil {
			return err
		}
		return answer.JSON(w, http.StatusOK, adminapi.Removed{Removed: r.PathValue("wall"), Offset: e.Offset})
	}
	warnOfOpening(w, walls.Frees(a.Pool.State(), &wall))
	return a.Submit(w, r, o, &chat.RemoveWall{ID: wall.ID}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, adminapi.Removed{Removed: wall.Info.Name, Offset: out.Offset})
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
	return a.Submit(w, r, o, cmd, func(chat.Outcome) error { return a.answerWall(w, r, http.StatusOK, string(wall.ID)) })
}

func warnOfOpening(w http.ResponseWriter, text string) {
	if text != "" {
		w.Header().Set(adminapi.WarningHeader, text)
	}
}
