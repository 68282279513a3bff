package admin

import (
	"context"
	"net/http"
	"strings"
	"time"

	"parley/internal/base/ldapconn"
	"parley/internal/written"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory/dn"
	"parley/projections/chat/roles"
	"parley/webfront/answer"
	"parley/webfront/objects"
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
	URL         string       `json:"url"`
	BindDN      string       `json:"bind_dn"`
	Base        string       `json:"base"`
	CASet       bool         `json:"ca_set" doc:"it has certificates of its own to trust; otherwise those of the system count"`
	AddressFrom []string     `json:"address_from" doc:"empty: msRTCSIP-PrimaryUserAddress, proxyAddresses, mail"`
	Every       string       `json:"every" doc:"time between runs; 0s: only when asked"`
	Revision    event.Offset `json:"revision"`
	State       string       `json:"state" doc:"ok, failing, stopped (it waits for a confirmation), or waiting (no run is known)"`
	AgeSeconds  *int64       `json:"age_seconds,omitempty" doc:"since the last good run"`
	LastRuns
}

// LastRuns is what nodes remember of the runs of a directory. It is not in the log, where a run without changes leaves nothing.
type LastRuns struct {
	LastRun     time.Time  `json:"last_run,omitzero" doc:"when the last run ended"`
	LastGoodRun time.Time  `json:"last_good_run,omitzero" doc:"when the last run ended after which the pool agreed with the directory"`
	LastError   string     `json:"last_error" doc:"why the last run failed or stopped; empty: it was good"`
	Confirm     string     `json:"confirm,omitempty" doc:"the code that lets a stopped run go on"`
	Accounts    int        `json:"accounts" doc:"at the last good run, as the next fields"`
	Groups      int        `json:"groups"`
	Units       int        `json:"units"`
	Odd         int        `json:"odd" doc:"entries that were set aside, or not taken as they are"`
	SetAside    []OddEntry `json:"set_aside,omitempty" doc:"the first 100 of them"`
	Unresolved  []OddEntry `json:"unresolved,omitempty" doc:"denied groups with members that the pool cannot know"`
}

// OddEntry is an entry of a directory that needs attention.
type OddEntry struct {
	DN  string `json:"dn"`
	Why string `json:"why"`
}

// DirectoryChange is the body of PUT /directories/{directory}. Missing fields stay as they are.
type DirectoryChange struct {
	URL         *string   `json:"url,omitempty" doc:"ldaps://HOST, or ldap://HOST for StartTLS"`
	BindDN      *string   `json:"bind_dn,omitempty"`
	Password    *string   `json:"password,omitempty" doc:"needed again with another url, bind_dn or ca"`
	Base        *string   `json:"base,omitempty"`
	CA          *string   `json:"ca,omitempty" doc:"certificates to trust, in PEM; empty: those of the system"`
	AddressFrom *[]string `json:"address_from,omitempty" doc:"attributes that can have the SIP address; the first with a value counts"`
	Every       *string   `json:"every,omitempty" doc:"time between runs; default 5m; 0: only when asked"`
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
	Stopped   bool   `json:"stopped" doc:"it has questions that were not confirmed, and changed nothing; the counts say what it would do"`
	Accounts  int    `json:"accounts" doc:"in the directory, as the next two"`
	Groups    int    `json:"groups"`
	Units     int    `json:"units"`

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
	SetAside   []OddEntry `json:"set_aside" doc:"the first 100 of them"`
	Unresolved []OddEntry `json:"unresolved,omitempty" doc:"denied groups with members that the pool cannot know"`
	Questions  []string   `json:"questions" doc:"what needs a confirmation"`
	Confirm    string     `json:"confirm,omitempty" doc:"the code that confirms them"`

	Offset      event.Offset `json:"offset" doc:"of the last event; 0: none"`
	Unconfirmed string       `json:"unconfirmed,omitempty" doc:"nodes that have not applied it yet, and why"`

	Walls []string `json:"walls,omitempty" doc:"for people: who is on both sides of a wall or moves at one, and sides that are gone"`
}

// Question says why a run has stopped, and how it goes on.
func (r *DirectoryRun) Question() string {
	return "the run has stopped, and nothing was changed: " + strings.Join(r.Questions, "; ") +
		". If that is right, go on with `parley directory sync " + r.Directory + " --confirm " + r.Confirm + "`; --what-if shows the changes"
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

// defaultEvery is the time between runs in seconds.
const defaultEvery = 300

func (a *API) setSource(w http.ResponseWriter, r *http.Request, o chat.Origin, c *DirectoryChange) error {
	if a.Directories == nil || a.Vault == nil {
		return chat.Refuse(chat.CodeUnsupported, "this node cannot keep the password of a directory: it needs signing_key in its configuration")
	}
	name := a.sourceName(r)
	old, exists := a.Pool.State().Source(name)
	if !exists {
		old.Info.Every = defaultEvery
	}
	info, err := c.apply(old.Info)
	if err != nil {
		return err
	}
	var password string
	switch {
	case c.Password != nil:
		password = *c.Password
	case info.Account() != old.Info.Account():
		return chat.Refuse(chat.CodeInvalid, "give the password of %s with --password-file; it is needed again with another URL, bind DN or CA", info.BindDN)
	default:
		if password, err = a.Vault.Reveal(info.Account(), &old.Secret); err != nil {
			return chat.Refuse(chat.CodeInvalid, "give the password again: %v", err)
		}
	}
	if len(password) > objects.MaxPassword {
		return chat.Refuse(chat.CodeInvalid, "the password has %d bytes; the maximum is %d", len(password), objects.MaxPassword)
	}
	if c.Password != nil || info.Base != old.Info.Base { // the rest can be changed while the server is down
		if err := a.Directories.Try(r.Context(), &info, password); err != nil {
			return chat.Refuse(chat.CodeInvalid, "nothing was changed: %v", err)
		}
	}
	set := &chat.SetDirectory{Directory: name, Info: info, Secret: a.Vault.Conceal(info.Account(), password), Revision: old.Revision}
	return a.submit(w, r, o, set, func(chat.Outcome) error { return a.getSource(w, r) })
}

// apply returns the changed settings, if they are complete and well-formed.
func (c *DirectoryChange) apply(i event.DirectoryInfo) (event.DirectoryInfo, error) {
	objects.Set(&i.URL, c.URL)
	objects.Set(&i.BindDN, c.BindDN)
	objects.Set(&i.Base, c.Base)
	objects.Set(&i.CA, c.CA)
	objects.Set(&i.AddressFrom, c.AddressFrom)
	if i.URL, i.BindDN, i.Base = written.Bare(i.URL), written.Trim(i.BindDN), written.Trim(i.Base); len(i.AddressFrom) == 0 {
		i.AddressFrom = nil
	}
	if i.URL == "" || i.BindDN == "" || i.Base == "" {
		return i, chat.Refuse(chat.CodeInvalid, "a directory needs --url, --bind-dn, --password-file and --base")
	}
	if err := (ldapconn.Server{URL: i.URL, CA: []byte(i.CA)}).Check(); err != nil {
		return i, chat.Refuse(chat.CodeInvalid, "%v", err)
	}
	if url := strings.TrimRight(i.URL, "/"); strings.HasSuffix(url, ":3268") || strings.HasSuffix(url, ":3269") {
		return i, chat.Refuse(chat.CodeInvalid, "%s is a global catalogue, which lacks the members of most groups; leave the port out", i.URL)
	}
	if _, err := dn.Parse(i.Base); err != nil {
		return i, chat.Refuse(chat.CodeInvalid, "the base: %v", err)
	}
	if c.Every != nil {
		every, err := written.Duration(*c.Every)
		if err != nil {
			return i, chat.Refuse(chat.CodeInvalid, "the time between runs: %v", err)
		}
		if every != 0 && every < time.Second {
			return i, chat.Refuse(chat.CodeInvalid, "the time between runs is %v; use 1s or more, or 0 for runs only when asked", every)
		}
		i.Every = uint64(every / time.Second)
	}
	return i, nil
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
	if err != nil {
		return out.End(err)
	}
	res.Unconfirmed = a.confirmed(r.Context(), w, res.Offset)
	return out.Object(res)
}
