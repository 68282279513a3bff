package admin

import (
	"context"
	"net/http"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) sourceRoutes() []core.Route {
	const one = "/directories/{directory}"
	return []core.Route{
		{Method: "GET", Path: "/directories", Right: roles.UserRead,
			Summary: "LDAP directories with their last runs, by name", Out: []adminapi.Directory{},
			Handle: a.listSources},
		{Method: "GET", Path: one, Right: roles.UserRead, Summary: "One LDAP directory", Out: adminapi.Directory{},
			Handle: a.getSource},
		{Method: "PUT", Path: one, Right: roles.DirectoryChange, In: adminapi.DirectoryChange{},
			Out:    adminapi.Directory{},
			Params: []core.Param{core.WhatIf}, Handle: core.WithBody(a.core, a.setSource),
			Summary: "Add or change an LDAP directory; nothing is stored unless the bind works and the base exists"},
		{Method: "DELETE", Path: one, Right: roles.DirectoryChange, Out: adminapi.Removed{},
			Params: []core.Param{core.WhatIf}, Handle: a.removeSource,
			Summary: "Remove an LDAP directory; its accounts, groups and units stay"},
		{Method: "POST", Path: one + "/sync", Right: roles.UserChange, Imports: true, Only: core.TheLeader,
			In: adminapi.SyncDirectory{}, Out: adminapi.DirectoryRun{}, Lines: true, Params: []core.Param{core.WhatIf},
			Handle: core.WithBody(a.core, a.syncSource),
			Summary: "Read an LDAP directory now, and make the pool agree; " +
				"answers with lines of progress, then the result"},
		{Method: "GET", Path: "/node/directories", Right: roles.UserRead, Nodes: true, Out: []adminapi.Directory{},
			Summary: "What this node knows of the runs of LDAP directories",
			Handle:  core.Show(a.sourcesForNodes)},
	}
}

// Directories asks a node what it knows of the runs of directories.
func (n *Nodes) Directories(ctx context.Context, m adminapi.Member) (all []adminapi.Directory, err error) {
	return all, n.askUpTo(ctx, m, "/node/directories", nil, 64<<20, &all)
}

func (a *API) sources() []adminapi.Directory {
	all := a.sourcesForNodes()
	for i := range all {
		all[i].Pending = adminapi.PendingLeavers{}
	}
	return all
}

func (a *API) sourcesForNodes() []adminapi.Directory {
	var runs map[string]adminapi.LastRuns
	if a.Directories != nil {
		runs = a.Directories.Runs()
	}
	out := []adminapi.Directory{}
	for x := range a.Pool.State().Sources() {
		i := &x.Info
		d := adminapi.Directory{Directory: x.Name, URL: i.URL, BindDN: i.BindDN, Base: i.Base, CASet: i.CA != "",
			AddressFrom: append([]string{}, i.AddressFrom...), Every: (time.Duration(i.Every) * time.Second).String(),
			Revision: x.Revision, State: "ok", LastRuns: runs[x.Name]}
		d.Filter = i.Filter
		switch {
		case d.Confirm != "":
			d.State = "stopped"
		case d.LastError != "":
			d.State = "failing"
		case d.LastRun.IsZero():
			d.State = "waiting"
		}
		if !d.LastGoodRun.IsZero() {
			d.AgeSeconds = new(max(0, int64(time.Since(d.LastGoodRun).Seconds())))
		}
		out = append(out, d)
	}
	return out
}

func (a *API) listSources(w http.ResponseWriter, r *http.Request) error {
	if a.Directories != nil {
		a.Directories.Hear(r.Context())
	}
	return answer.JSON(w, http.StatusOK, a.sources())
}

// sourceName returns the directory that a request names, in any case of letters.
func (a *API) sourceName(r *http.Request) string {
	return objects.Known(r.PathValue("directory"), func(yield func(string) bool) {
		for x := range a.Pool.State().Sources() {
			if !yield(x.Name) {
				return
			}
		}
	})
}

func (a *API) getSource(w http.ResponseWriter, r *http.Request) error {
	if a.Directories != nil {
		a.Directories.Hear(r.Context())
	}
	name := a.sourceName(r)
	for _, d := range a.sources() {
		if d.Directory == name {
			return answer.JSON(w, http.StatusOK, d)
		}
	}
	return chat.NoSource(name)
}

func (a *API) removeSource(w http.ResponseWriter, r *http.Request) error {
	o, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	name := a.sourceName(r)
	return a.core.Submit(w, r, o, &chat.RemoveDirectory{Directory: name}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, adminapi.Removed{Removed: name, Offset: out.Offset})
	})
}

// syncSource runs on the leader, where it waits for a scheduled run instead of competing with it.
func (a *API) syncSource(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.SyncDirectory) error {
	if l := a.performerOf(adminapi.JobDirectorySync); l.ID != "" && l.ID != a.Options.Node && l.HTTPS != "" {
		a.core.PassOn(w, r, l)
		return nil
	}
	name := a.sourceName(r)
	if _, ok := a.Pool.State().Source(name); !ok || a.Directories == nil {
		return chat.NoSource(name)
	}
	out := answer.NewStream(w)
	res, err := a.Directories.Sync(r.Context(), name, o, *c, core.AsksWhatIf(r), progress(out))
	a.recordRefusedInStream(r, err)
	if res.Failure != "" {
		// An error means that the client has gone.
		_ = out.Object(failedSync{adminapi.ImportProgress{Pass: "report"}, &res})
	}
	if err != nil {
		return out.End(err)
	}
	res.Unconfirmed = a.core.Confirmed(r.Context(), w, res.Offset)
	return out.Object(res)
}
