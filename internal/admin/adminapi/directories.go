package adminapi

import (
	"context"
	"fmt"
	"strings"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

// ImportProgress is the progress of an import.
type ImportProgress struct {
	Pass string `json:"pass" doc:"check, import or compare"`
	Rows int    `json:"rows_done"`
}

// ImportRow is one account, group or organisational unit of an import. Missing fields stay as they are; in a new object
// they are empty, and a new account is enabled.
type ImportRow struct {
	Line        uint32    `json:"line" doc:"line of the file, for messages"`
	Kind        string    `json:"kind" doc:"user, group or ou"`
	Remove      bool      `json:"remove,omitempty" doc:"remove the object"`
	Address     string    `json:"address,omitempty" doc:"of an account"`
	ID          string    `json:"id,omitempty" doc:"GUID; an account that has it gets the address"`
	Name        *string   `json:"name,omitempty"`
	Unit        *string   `json:"unit,omitempty" doc:"distinguished name of the organisational unit; for a unit, its parent"`
	DisplayName *string   `json:"display_name,omitempty"`
	Email       *string   `json:"email,omitempty"`
	Description *string   `json:"description,omitempty"`
	GivenName   *string   `json:"given_name,omitempty"`
	Surname     *string   `json:"surname,omitempty"`
	Company     *string   `json:"company,omitempty"`
	Enabled     *bool     `json:"enabled,omitempty"`
	Password    *string   `json:"password,omitempty"`
	Members     *[]string `json:"members,omitempty" doc:"of a group: replaces all members"`
	MemberOf    []string  `json:"member_of,omitempty" doc:"groups to which the object is added"`
	Lenient     bool      `json:"lenient,omitempty" doc:"ignore members that are not in the directory"`
}

// ImportDirectory is the body of POST /directory/import.
type ImportDirectory struct {
	Rows []ImportRow `json:"rows"`
}

// DirectoryImported is the answer to POST /directory/import.
type DirectoryImported struct {
	Rows    int          `json:"rows"`
	Changed int          `json:"changed" doc:"events that were written, or would be with what_if"`
	Offset  event.Offset `json:"offset" doc:"offset of the last event; 0: none"`
	WhatIf  bool         `json:"what_if"`
	// Header UnconfirmedHeader, because the answer has begun already.
	Unconfirmed string `json:"unconfirmed,omitempty" doc:"nodes that have not applied it yet, and why"`

	Walls *[]string `json:"walls,omitempty" doc:"for people: who is on both sides of a barrier, or changes side"`

	Coverage   *[]string `json:"coverage,omitempty" doc:"for people: whose messages are less protected afterwards"`
	Duplicates *[]string `json:"duplicates,omitempty" doc:"for people: who may have a second account afterwards"`
	Tokens     *[]string `json:"tokens,omitempty" doc:"for people: the tokens that outlast the access of their issuers"`
}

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
	KeptAccess         []string `json:"kept_access,omitempty" doc:"warnings about access that no sync ends"`

	SuspectTokens []event.TokenID `json:"suspect_tokens,omitempty" doc:"admin tokens that a password thief may have"`

	Pending PendingLeavers `json:"pending,omitzero" doc:"only between nodes"`
}

// PendingLeavers is a mass disabling that waits for a confirmation. It lets later syncs tell other leavers from it.
type PendingLeavers struct {
	Waiting []uint32 `json:"waiting,omitempty" doc:"sorted checksums of the addresses in question"`
	Passed  []uint32 `json:"passed,omitempty" doc:"the same of other leavers since the question arose"`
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

	Walls []string `json:"walls,omitempty" doc:"who is on both sides of a barrier or changes side; missing sides"`

	Coverage   []string `json:"coverage,omitempty" doc:"for people: whose messages are less protected afterwards"`
	Duplicates []string `json:"duplicates,omitempty" doc:"for people: who may have a second account afterwards"`
	Tokens     []string `json:"tokens,omitempty" doc:"for people: the tokens that outlast the access of their issuers"`

	Entries      DirectoryTotals   `json:"entries,omitzero" doc:"that the server has sent"`
	Members      DirectoryTotals   `json:"members,omitzero" doc:"of the groups that the server has sent"`
	UnknownState []SkipReason      `json:"unknown_state,omitempty" doc:"accounts whose state cannot be read"`
	Meanwhile    *DirectoryChanges `json:"meanwhile,omitempty" doc:"what a stopped or failed sync has applied"`

	Pictures DirectoryPictures `json:"pictures,omitzero"`

	SignedOut          int      `json:"signed_out" doc:"sign-ins that end because of a changed password"`
	NoPasswordTimes    bool     `json:"no_password_times,omitempty" doc:"no entry shows when its password was set"`
	UnavailableServers []string `json:"unavailable_servers,omitempty" doc:"each with the cause"`
	FilterDoubt        string   `json:"filter_doubt,omitempty" doc:"why no account is created or enabled"`
	Uncounted          string   `json:"uncounted,omitempty" doc:"why the totals leave out entries of other classes"`
	NoAddresses        string   `json:"no_addresses,omitempty" doc:"a warning that nobody has an address any more"`
	FilteredEnabled    string   `json:"filtered_enabled,omitempty" doc:"enabled accounts of filtered-out people"`
	KeptAccess         []string `json:"kept_access,omitempty" doc:"warnings about access that no sync ends"`
	Failure            string   `json:"failure,omitempty" doc:"why it failed; see the field meanwhile for its changes"`
}

// DirectoryChange is the body of PUT /directories/{directory}. Missing fields stay as they are.
type DirectoryChange struct {
	URL      *string `json:"url,omitempty" doc:"ldaps://HOST, or ldap://HOST for StartTLS; blanks separate servers"`
	BindDN   *string `json:"bind_dn,omitempty"`
	Password *string `json:"password,omitempty" doc:"needed again with another url, bind_dn or ca"`
	Base     *string `json:"base,omitempty"`
	CA       *string `json:"ca,omitempty" doc:"certificates to trust, in PEM; empty: those of the system"`

	AddressFrom *[]string `json:"address_from,omitempty" doc:"attributes for the SIP address, the best first"`

	Every  *string `json:"every,omitempty" doc:"time between syncs; default 5m; 0: only when asked"`
	Filter *string `json:"filter,omitempty" doc:"LDAP filter for the people who get accounts; empty: everybody"`
}

// DirectoryTotals accounts for the entries of a directory, or for the members of its groups.
type DirectoryTotals struct {
	Total    int          `json:"total" doc:"imported plus skipped"`
	Imported int          `json:"imported"`
	Skipped  int          `json:"skipped" doc:"the sum of the counts of the reasons"`
	Reasons  []SkipReason `json:"reasons,omitempty" doc:"the most frequent first"`
}

// SkipReason counts the entries or members that are skipped for one reason.
type SkipReason struct {
	Reason  string `json:"reason"`
	Count   int    `json:"count"`
	Example string `json:"example"`
}

// AsUnknownState describes an element of DirectoryRun.UnknownState.
func (r SkipReason) AsUnknownState() string {
	if r.Count == 1 {
		return fmt.Sprintf("the account of %s is %s", r.Example, r.Reason)
	}
	return fmt.Sprintf("%d accounts, such as that of %s, are %s", r.Count, r.Example, r.Reason)
}

// DirectoryChanges is the part of a sync that needs no confirmation. The fields are those of DirectoryRun.
type DirectoryChanges struct {
	Changed  int      `json:"changed" doc:"events"`
	Created  int      `json:"created"`
	Renamed  int      `json:"renamed"`
	Disabled int      `json:"disabled"`
	Enabled  int      `json:"enabled"`
	Updated  int      `json:"updated"`
	Joined   int      `json:"joined"`
	Left     int      `json:"left"`
	Changes  []string `json:"changes,omitempty" doc:"the first 200, for people"`
}

// String returns the counts as a phrase.
func (c *DirectoryChanges) String() string {
	return fmt.Sprintf("%d created, %d renamed, %d disabled, %d enabled, %d changed otherwise; "+
		"%d memberships begun and %d ended", c.Created, c.Renamed, c.Disabled, c.Enabled, c.Updated, c.Joined, c.Left)
}

// Question says why a sync has stopped, and how it goes on.
func (r *DirectoryRun) Question() string {
	return "the sync has stopped, and holds back the changes in question: " + strings.Join(r.Questions, "; ") +
		". If that is right, go on with `parley directory sync " + r.Directory + " --confirm " + r.Confirm +
		"`; --what-if shows the changes"
}

// DirectoryPictures is what a sync has done about profile pictures.
type DirectoryPictures struct {
	Changed    int    `json:"changed" doc:"pictures that were copied or removed"`
	Unreadable int    `json:"unreadable" doc:"pictures that are too large, or no JPEG, PNG or GIF"`
	Example    string `json:"example,omitempty" doc:"an account with an unreadable picture, and the cause"`
	Waiting    int    `json:"waiting" doc:"left for the next sync"`
	Failure    string `json:"failure,omitempty" doc:"why the pictures are not up to date; the rest is still applied"`
}

// Lines returns what a report says of the pictures, which may be nothing.
func (p *DirectoryPictures) Lines() (lines []string) {
	if p.Changed > 0 {
		lines = append(lines, fmt.Sprint("profile pictures changed: ", p.Changed))
	}
	if p.Waiting > 0 {
		lines = append(lines, fmt.Sprint("profile pictures left for the next sync: ", p.Waiting))
	}
	if p.Unreadable > 0 {
		const text = "profile pictures that cannot be used: %d, such as that of %s"
		lines = append(lines, fmt.Sprintf(text, p.Unreadable, p.Example))
	}
	if p.Failure != "" {
		lines = append(lines, "the profile pictures are not up to date: "+p.Failure)
	}
	return lines
}
