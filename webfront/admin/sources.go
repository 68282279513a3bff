package admin

import (
	"context"
	"net/http"
	"time"

	"parley/internal/answer"
	"parley/internal/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// Directories reads the LDAP directories of the pool.
type Directories interface {
	// Try connects and binds, and looks for the base.
	Try(ctx context.Context, info *event.DirectoryInfo, password string) error
	// Sync makes a run in somebody's name. One that stops and asks is no error: its result has Stopped.
	Sync(ctx context.Context, name string, by chat.Origin, how SyncDirectory, whatIf bool, progress func(pass string, done int)) (DirectoryRun, error)
	// Runs returns what this node knows of the last runs, by directory.
	Runs() map[string]LastRuns
	// Hear asks the other nodes what they know.
	Hear(ctx context.Context)
}

// Directory is an LDAP directory in the API, without its password.
type Directory struct {
	Directory   string       `json:"directory"`
	URL         string       `json:"url" doc:"several servers are separated by blanks"`
	BindDN      string       `json:"bind_dn"`
	Base        string       `json:"base"`
	CASet       bool         `json:"ca_set" doc:"it has certificates of its own to trust; otherwise those of the system count"`
	AddressFrom []string     `json:"address_from" doc:"empty: msRTCSIP-PrimaryUserAddress, proxyAddresses, mail"`
	Every       string       `json:"every" doc:"time between runs; 0s: only when asked"`
	Revision    event.Offset `json:"revision"`
	State       string       `json:"state" doc:"ok, failing, stopped (it waits for a confirmation), or waiting (no run is known)"`
	AgeSeconds  *int64       `json:"age_seconds,omitempty" doc:"since the last good sync"`
	Filter      string       `json:"filter,omitempty" doc:"LDAP filter for the people who get accounts"`
	LastRuns
}

// LastRuns is what nodes remember of the runs of a directory. It is not in the log, where a run without changes leaves nothing.
type LastRuns struct {
	LastRun     time.Time  `json:"last_run,omitzero" doc:"when the last run ended"`
	LastGoodRun time.Time  `json:"last_good_run,omitzero" doc:"when the last run ended after which the pool agreed with the directory"`
	LastError   string     `json:"last_error" doc:"why the last run failed or stopped; empty: it was good"`
	Confirm     string     `json:"confirm,omitempty" doc:"the code that lets a stopped run go on"`
	Accounts    int        `json:"accounts" doc:"at the last good sync"`
	Groups      int        `json:"groups" doc:"at the last good sync"`
	Units       int        `json:"units" doc:"at the last good sync"`
	Odd         int        `json:"odd" doc:"entries that were set aside, or not taken as they are"`
	SetAside    []OddEntry `json:"set_aside,omitempty" doc:"the first 100 odd entries"`
	Unresolved  []OddEntry `json:"unresolved,omitempty" doc:"denied groups with members that the pool cannot know"`

	Entries      DirectoryTotals `json:"entries,omitzero" doc:"at the last complete read"`
	Members      DirectoryTotals `json:"members,omitzero" doc:"of groups, at the last complete read"`
	UnknownState []SkipReason    `json:"unknown_state,omitempty" doc:"accounts whose state cannot be read"`
	UnresolvedAt time.Time       `json:"unresolved_at,omitzero" doc:"when unresolved last changed without a sync"`

	UnavailableServers []string `json:"unavailable_servers,omitempty" doc:"at the last sync, each with the cause"`
	FilterDoubt        string   `json:"filter_doubt,omitempty" doc:"why no account is created or enabled"`
	Uncounted          string   `json:"uncounted,omitempty" doc:"why the totals leave out entries of other classes"`
	NoAddresses        string   `json:"no_addresses,omitempty" doc:"a warning that nobody has an address any more"`
	FilteredEnabled    string   `json:"filtered_enabled,omitempty" doc:"enabled accounts of filtered-out people"`
}

// OddEntry is an entry of a directory that needs attention.
type OddEntry struct {
	DN  string `json:"dn"`
	Why string `json:"why"`
}

// SyncDirectory is the body of POST /directories/{directory}/sync.
type SyncDirectory struct {
	Confirm string `json:"confirm,omitempty" doc:"the code of a run that stopped: go on if the questions are still the same"`
	Force   bool   `json:"force,omitempty" doc:"go on whatever the questions are"`
}

// DirectoryRun is the result of a run.
type DirectoryRun struct {
	Directory string `json:"directory"`
	WhatIf    bool   `json:"what_if"`
	Stopped   bool   `json:"stopped" doc:"it waits for a confirmation; the counts are those of the whole sync"`
	Accounts  int    `json:"accounts" doc:"in the directory"`
	Groups    int    `json:"groups" doc:"in the directory"`
	Units     int    `json:"units" doc:"in the directory"`

	Changed  int      `json:"changed" doc:"events"`
	Created  int      `json:"created" doc:"accounts, groups and units"`
	Renamed  int      `json:"renamed" doc:"accounts with a new address"`
	Disabled int      `json:"disabled"`
	Enabled  int      `json:"enabled"`
	Updated  int      `json:"updated" doc:"accounts, groups and units with other changes"`
	Joined   int      `json:"joined" doc:"new memberships"`
	Left     int      `json:"left" doc:"memberships that end"`
	Changes  []string `json:"changes,omitempty" doc:"the first 200, for people"`

	Odd        int        `json:"odd" doc:"entries that were set aside, or not taken as they are"`
	SetAside   []OddEntry `json:"set_aside" doc:"the first 100 odd entries"`
	Unresolved []OddEntry `json:"unresolved,omitempty" doc:"denied groups with members that the pool cannot know"`
	Questions  []string   `json:"questions" doc:"what needs a confirmation"`
	Confirm    string     `json:"confirm,omitempty" doc:"the code that confirms them"`

	Offset      event.Offset `json:"offset" doc:"of the last event; 0: none"`
	Unconfirmed string       `json:"unconfirmed,omitempty" doc:"nodes that have not applied it yet, and why"`

	Walls []string `json:"walls,omitempty" doc:"for people: who is on both sides of a wall or moves at one, and sides that are gone"`

	Coverage []string `json:"coverage,omitempty" doc:"for people: whose messages are less protected afterwards"`

	Entries      DirectoryTotals   `json:"entries,omitzero" doc:"that the server has sent"`
	Members      DirectoryTotals   `json:"members,omitzero" doc:"of the groups that the server has sent"`
	UnknownState []SkipReason      `json:"unknown_state,omitempty" doc:"accounts whose state cannot be read"`
	Meanwhile    *DirectoryChanges `json:"meanwhile,omitempty" doc:"what a stopped or failed sync has applied"`

	SignedOut          int      `json:"signed_out" doc:"sign-ins that end because of a changed password"`
	NoPasswordTimes    bool     `json:"no_password_times,omitempty" doc:"no entry shows when its password was set"`
	UnavailableServers []string `json:"unavailable_servers,omitempty" doc:"each with the cause"`
	FilterDoubt        string   `json:"filter_doubt,omitempty" doc:"why no account is created or enabled"`
	Uncounted          string   `json:"uncounted,omitempty" doc:"why the totals leave out entries of other classes"`
	NoAddresses        string   `json:"no_addresses,omitempty" doc:"a warning that nobody has an address any more"`
	FilteredEnabled    string   `json:"filtered_enabled,omitempty" doc:"enabled accounts of filtered-out people"`
	Failure            string   `json:"failure,omitempty" doc:"why it failed; see the field meanwhile for its changes"`
}

func (a *API) sourceRoutes() []route {
	const one = "/directories/{directory}"
	return []route{
		{method: "GET", path: "/directories", right: roles.UserRead, summary: "LDAP directories with their last runs, by name", out: []Directory{}, handle: a.listSources},
		{method: "GET", path: one, right: roles.UserRead, summary: "One LDAP directory", out: Directory{}, handle: a.getSource},
		{method: "PUT", path: one, right: roles.DirectoryChange, in: DirectoryChange{}, out: Directory{}, params: []param{whatIf}, handle: withBody(a, a.setSource),
			summary: "Add or change an LDAP directory; nothing is stored unless the bind works and the base exists"},
		{method: "DELETE", path: one, right: roles.DirectoryChange, out: Removed{}, params: []param{whatIf}, handle: a.removeSource,
			summary: "Remove an LDAP directory; its accounts, groups and units stay"},
		{method: "POST", path: one + "/sync", right: roles.UserChange, imports: true, only: theLeader, in: SyncDirectory{}, out: DirectoryRun{}, lines: true, params: []param{whatIf},
			handle: withBody(a, a.syncSource), summary: "Read an LDAP directory now, and make the pool agree; answers with lines of progress, then the result"},
		{method: "GET", path: "/node/directories", right: roles.UserRead, nodes: true, out: []Directory{}, summary: "What this node knows of the runs of LDAP directories",
			handle: show(a.sources)},
	}
}

// Directories asks a node what it knows of the runs of directories.
func (n *Nodes) Directories(ctx context.Context, m Member) (all []Directory, err error) {
	return all, n.askUpTo(ctx, m, "/node/directories", nil, 64<<20, &all)
}

func (a *API) sources() []Directory {
	var runs map[string]LastRuns
	if a.Directories != nil {
		runs = a.Directories.Runs()
	}
	out := []Directory{}
	for x := range a.Pool.State().Sources() {
		i := &x.Info
		d := Directory{Directory: x.Name, URL: i.URL, BindDN: i.BindDN, Base: i.Base, CASet: i.CA != "", AddressFrom: append([]string{}, i.AddressFrom...),
			Every: (time.Duration(i.Every) * time.Second).String(), Revision: x.Revision, State: "ok", LastRuns: runs[x.Name]}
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
	o, err := a.origin(r, nil)
	if err != nil {
		return err
	}
	name := a.sourceName(r)
	return a.submit(w, r, o, &chat.RemoveDirectory{Directory: name}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, Removed{Removed: name, Offset: out.Offset})
	})
}

// syncSource runs on the leader, where it waits for a scheduled run instead of competing with it.
func (a *API) syncSource(w http.ResponseWriter, r *http.Request, o chat.Origin, c *SyncDirectory) error {
	if l := leaderOf(a.Pool.Members()); l.ID != "" && l.ID != a.Options.Node && l.HTTPS != "" {
		a.passOn(w, r, l)
		return nil
	}
	name := a.sourceName(r)
	if _, ok := a.Pool.State().Source(name); !ok || a.Directories == nil {
		return chat.NoSource(name)
	}
	out := answer.NewStream(w)
	res, err := a.Directories.Sync(r.Context(), name, o, *c, asksWhatIf(r), progress(out))
	a.recordRefusedInStream(r, err)
	if res.Failure != "" {
		_ = out.Object(failedSync{ImportProgress{Pass: "report"}, &res}) // an error means that the client has gone
	}
	if err != nil {
		return out.End(err)
	}
	res.Unconfirmed = a.confirmed(r.Context(), w, res.Offset)
	return out.Object(res)
}
