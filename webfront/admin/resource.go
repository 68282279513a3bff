package admin

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// resource serves one type of object.
type resource[V, J, C any, P objects.Changer[C]] struct {
	*objects.Resource[V, J, C, P]
	a *API
}

// serve returns the routes of a type of object.
func serve[V, J, C any, P objects.Changer[C]](a *API, o *objects.Resource[V, J, C, P]) []core.Route {
	rs := &resource[V, J, C, P]{Resource: o, a: a}
	return rs.routes()
}

func (rs *resource[V, J, C, P]) routes() []core.Route {
	a := rs.a
	one := rs.Path + "/{" + rs.Key + "}"
	shown := []core.Param{}
	if rs.AsObjects {
		shown = append(shown, core.AsObject)
	}
	written := append(slices.Clone(shown), core.WhatIf)
	if rs.AsObjects {
		shown = append(shown, core.ListSize)
	}
	out := []core.Route{
		{Method: "GET", Path: rs.Path, Right: rs.Read, Summary: rs.Lists, Out: []J{},
			Params: slices.Concat(rs.ListParams, shown, []core.Param{core.ResultSize, core.Skip, core.PoolParam}), Handle: rs.getAll},
		{Method: "GET", Path: one, Right: rs.Read, Summary: "One " + rs.Noun, Out: *new(J), Params: append(slices.Clone(shown), core.PoolParam), Handle: rs.getOne},
	}
	if rs.Make != nil {
		out = append(out, core.Route{Method: "POST", Path: rs.Path, Right: rs.Create, Summary: rs.Makes, In: *new(C), Out: *new(J), Status: http.StatusCreated,
			Params: append(slices.Clone(written), core.PoolParam), Handle: core.WithBody(a.core, rs.post)})
	}
	if rs.Alter != nil {
		out = append(out, core.Route{Method: "PATCH", Path: one, Right: rs.Change, Summary: rs.Alters,
			In: *new(C), Out: *new(J), Params: written, Handle: core.WithBody(a.core, rs.patch)})
	}
	if rs.Drop != nil {
		out = append(out, core.Route{Method: "DELETE", Path: one, Right: rs.Remove, Summary: rs.Drops,
			Out:    adminapi.Removed{},
			Params: append(slices.Clone(rs.RmParams), core.WhatIf), Handle: rs.delete})
	}
	return out
}

func (rs *resource[V, J, C, P]) view(s *chat.State, r *http.Request) (objects.View, error) {
	q := r.URL.Query()
	most, err := core.Number(q, core.ListSize, 0)
	return objects.View{State: s, Objects: q.Get(core.AsObject.Name) == "true", Now: event.Time(time.Now().UnixNano()),
		ListSize: most, Viewer: core.ViewerOf(r)}, err
}

// getAll orders the objects first, so that it has to show only those of one page.
func (rs *resource[V, J, C, P]) getAll(w http.ResponseWriter, r *http.Request) error {
	v, err := rs.view(rs.a.Pool.State(), r)
	if err != nil {
		return err
	}
	v = v.OfList()
	if rs.MatchIDs != nil {
		ids, err := rs.pageOfIDs(w, r, v.State)
		if err != nil {
			return err
		}
		out := make([]J, len(ids))
		for i, id := range ids {
			out[i] = rs.Show(v, rs.ByID(v.State, id))
		}
		return answer.JSON(w, http.StatusOK, out)
	}
	all, err := rs.matching(r, v.State)
	if err != nil {
		return err
	}
	from, to, err := core.PageOf(w, r, len(all))
	if err != nil {
		return err
	}
	type placed struct {
		key string
		at  int
	}
	order := make([]placed, len(all))
	for i := range all {
		if rs.Place != nil {
			order[i] = placed{strings.ToLower(rs.Place(v.State, all[i])), i}
		} else {
			order[i] = placed{strings.ToLower(rs.Order(rs.Show(v, *all[i]))), i}
		}
	}
	slices.SortFunc(order, func(x, y placed) int { return cmp.Or(strings.Compare(x.key, y.key), x.at-y.at) })
	out := make([]J, 0, to-from)
	for _, p := range order[from:to] {
		out = append(out, rs.Show(v, *all[p.at]))
	}
	return answer.JSON(w, http.StatusOK, out)
}

// pageOfIDs returns the ids on the page that a request selects. The values of a repeated parameter add up.
func (rs *resource[V, J, C, P]) pageOfIDs(w http.ResponseWriter, r *http.Request, s *chat.State) ([]string, error) {
	queries, err := core.Alternatives(r.URL.Query())
	if err != nil {
		return nil, err
	}
	var ids []string
	for _, q := range queries {
		found, err := rs.MatchIDs(s, q)
		if err != nil {
			return nil, err
		}
		ids = append(ids, found...)
		slices.Sort(ids)
		ids = slices.Compact(ids)
	}
	from, to, err := core.PageOf(w, r, len(ids))
	if err != nil {
		return nil, err
	}
	return ids[from:to], nil
}

// matching returns the objects that a request selects. The values of a repeated parameter add up.
func (rs *resource[V, J, C, P]) matching(r *http.Request, s *chat.State) (all []*V, err error) {
	queries, err := core.Alternatives(r.URL.Query())
	if err != nil {
		return nil, err
	}
	if len(queries) == 1 {
		return rs.matchingOne(r, s, queries[0])
	}
	seen := map[string]bool{}
	for _, q := range queries {
		found, err := rs.matchingOne(r, s, q)
		if err != nil {
			return nil, err
		}
		for _, o := range found {
			if id := rs.ID(*o); !seen[id] {
				seen[id] = true
				all = append(all, o)
			}
		}
	}
	return all, nil
}

// matchingOne is matching for a query without repeated parameters.
func (rs *resource[V, J, C, P]) matchingOne(r *http.Request, s *chat.State, q url.Values) ([]*V, error) {
	list, err := rs.list(r, s, q)
	all := make([]*V, len(list))
	for i := range list {
		all[i] = &list[i]
	}
	return all, err
}

// list returns the objects that match a query, and that the caller of a request may see.
func (rs *resource[V, J, C, P]) list(r *http.Request, s *chat.State, q url.Values) ([]V, error) {
	if rs.ListAs != nil {
		return rs.ListAs(r.Context(), s, core.ViewerOf(r), q)
	}
	return rs.List(r.Context(), s, q)
}

// find returns the object in the path of a request, if the caller may see it.
func (rs *resource[V, J, C, P]) find(r *http.Request, s *chat.State) (V, error) {
	if rs.FindAs != nil {
		return rs.FindAs(s, core.ViewerOf(r), r.PathValue(rs.Key))
	}
	return rs.Find(s, r.PathValue(rs.Key))
}

// reply answers with one object.
func (rs *resource[V, J, C, P]) reply(w http.ResponseWriter, r *http.Request, status int, s *chat.State, o V) error {
	v, err := rs.view(s, r)
	if err != nil {
		return err
	}
	return answer.JSON(w, status, rs.Show(v, o))
}

func (rs *resource[V, J, C, P]) getOne(w http.ResponseWriter, r *http.Request) error {
	s := rs.a.Pool.State()
	o, err := rs.find(r, s)
	if err != nil {
		return err
	}
	return rs.reply(w, r, http.StatusOK, s, o)
}

func (rs *resource[V, J, C, P]) answer(w http.ResponseWriter, r *http.Request, status int, id string, at event.Offset) error {
	s := rs.a.Pool.State()
	o, err := rs.Find(s, id)
	if err != nil {
		return answer.JSON(w, status, adminapi.Gone{ID: id, Removed: true, Offset: at})
	}
	return rs.reply(w, r, status, s, o)
}

func (rs *resource[V, J, C, P]) post(w http.ResponseWriter, r *http.Request, o chat.Origin, c *C) error {
	if P(c).Saw() != nil {
		return chat.Refuse(chat.CodeInvalid, "a new %s has no revision yet; leave revision out", rs.Noun)
	}
	cmd, err := rs.Make(rs.a.Pool.State(), c)
	if err != nil {
		return err
	}
	return rs.a.core.Submit(w, r, o, cmd, func(out chat.Outcome) error {
		id := rs.Made(rs.a.Pool.State(), c, out.Result)
		w.Header().Set("Location", adminapi.Prefix+rs.Path+"/"+url.PathEscape(id))
		return rs.answer(w, r, http.StatusCreated, id, out.Offset)
	})
}

func (rs *resource[V, J, C, P]) patch(w http.ResponseWriter, r *http.Request, o chat.Origin, c *C) error {
	first, err := rs.Find(rs.a.Pool.State(), r.PathValue(rs.Key))
	if err != nil {
		e, err := rs.a.core.Repeated(r, o, err)
		if err != nil {
			return err
		}
		id := subject(e)
		if id == "" {
			return chat.Refuse(chat.CodeConflict,
				"the %s was used for another request; use a new one", adminapi.KeyHeader)
		}
		rs.a.core.Confirmed(r.Context(), w, e.Offset)
		return rs.answer(w, r, http.StatusOK, id, e.Offset)
	}
	id := rs.ID(first)
	change := func() error {
		s := rs.a.Pool.State()
		now, err := rs.Find(s, id)
		if err != nil {
			return chat.Refuse(chat.CodeNotFound, "%s %q was removed", rs.Noun, r.PathValue(rs.Key))
		}
		revision := rs.Revision(now)
		if seen := P(c).Saw(); seen != nil {
			revision = *seen
		}
		cmd, err := rs.Alter(s, now, c, revision)
		if err != nil {
			return err
		}
		return rs.a.core.Submit(w, r, o, cmd, func(out chat.Outcome) error {
			if rs.Altered != nil {
				return rs.answer(w, r, http.StatusOK, rs.Altered(cmd), out.Offset)
			}
			return rs.answer(w, r, http.StatusOK, id, out.Offset)
		})
	}
	if P(c).Saw() != nil {
		return change()
	}
	return core.RetryConflict(r.Context(), func() (at event.Offset) {
		if now, err := rs.Find(rs.a.Pool.State(), id); err == nil {
			at = rs.Revision(now)
		}
		return at
	}, change)
}

func (rs *resource[V, J, C, P]) delete(w http.ResponseWriter, r *http.Request) error {
	o, err := rs.a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	found, err := rs.Find(rs.a.Pool.State(), r.PathValue(rs.Key))
	if err != nil {
		e, err := rs.a.core.Repeated(r, o, err)
		if err != nil {
			return err
		}
		rs.a.core.Confirmed(r.Context(), w, e.Offset)
		again := adminapi.Removed{Removed: nameOfRemoved(e, r.PathValue(rs.Key)), Offset: e.Offset}
		if e.Kind() == event.KindRoomRemoved {
			again.Note = rs.a.noteOnCopies(r.Context(), 1) // its messages are not known any more
		}
		return answer.JSON(w, http.StatusOK, again)
	}
	cmd, err := rs.Drop(found, r.URL.Query())
	if err != nil {
		return err
	}
	done := func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, adminapi.Removed{Removed: rs.Name(found), Offset: out.Offset})
	}
	if removal, isRoom := cmd.(*chat.RemoveRoom); isRoom {
		return rs.a.removeRoom(w, r, o, removal, rs.Name(found))
	}
	return rs.a.core.Submit(w, r, o, cmd, done)
}

// subject returns the identity of the object that an event changes, "" if there is none.
func subject(e event.Envelope) string {
	switch v := e.Event.(type) {
	case *event.RoomChanged:
		return string(e.Room)
	case *event.CategoryChanged:
		return string(v.Category)
	case *event.AddInChanged:
		return string(v.AddIn)
	case *event.GroupChanged:
		return string(v.Group)
	case *event.UnitChanged:
		return string(v.Unit)
	case *event.UserRenamed:
		return string(v.To)
	case *event.UserChanged:
		return string(v.User)
	}
	return ""
}

// nameOfRemoved returns the name of the object that an event removes; otherwise is the default.
func nameOfRemoved(e event.Envelope, otherwise string) string {
	switch v := e.Event.(type) {
	case *event.RoomRemoved:
		return v.Name
	case *event.AddInRemoved:
		return v.Name
	case *event.GroupRemoved:
		return v.Name
	case *event.UnitRemoved:
		return v.Name
	}
	return otherwise
}
