// Package dirsync compares a whole read of a directory with the pool, and plans the commands that make them agree. It changes nothing
// itself. The commands have rows as those of a file, so package bulk decides what a row does.
//
// A file with a bad row is refused. A sync has nobody who repairs its input, so it settles beforehand what the rules
// would refuse: it finds free names, opens cycles, and sets aside what is left (match.go, members.go). totals.go
// accounts for all of that. steps.go orders the changes, guards.go finds those that somebody must confirm, and
// holdback.go plans what is done until then.
package dirsync

import (
	"cmp"
	"fmt"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/dirimport"
	"parley/internal/front/access/apart"
	"parley/internal/front/access/issuers"
	"parley/internal/front/access/whois"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/bulk"
)

// Plan is what a sync would do.
type Plan struct {
	// Steps are submitted in order. After each of them everybody has the rights from before the run, or those from after it.
	Steps  []*chat.SyncDirectory
	Report adminapi.DirectoryRun
	// Takes is a hash of the changes that take something away, "" if there are none.
	Takes string
	// Failure says why the read is of no use, because nearly everybody in it is skipped; "" if it is usable.
	Failure string
	// Incomplete are the groups with members that the pool cannot know.
	Incomplete []IncompleteGroup
	// Pending is for the Options of the next sync. It is zero unless the plan holds back a mass disabling.
	Pending Pending
	// WaitingLeavers counts the leavers who stay enabled in a plan of DisableLeavers.
	WaitingLeavers int

	comparison *comparison // for HoldBack
}

// Release frees the memory of the comparison, which has the whole directory and a copy of the pool's state. HoldBack
// must not be called afterwards.
func (p *Plan) Release() { p.comparison = nil }

// Options say what a comparison needs besides the two sides.
type Options struct {
	Source chat.Source // as it was before the directory was read
	Now    event.Time
	NewID  func() string
	// ReadAt is when the read began.
	ReadAt event.Time
	// Pending is that of the last sync, if it is known.
	Pending Pending
	// Viewer is who gets the report.
	Viewer apart.Viewer
	// Log has the issuers of older webhooks. It may be nil.
	Log issuers.Log

	limits limits // zero: the usual ones
}

// Compare plans a sync, and tries it on scratch, which it changes. Its error is a *RefusedError, unless
// the directory's settings or another sync have changed the pool since Options.Source was taken.
func Compare(scratch *chat.State, list *dirimport.Listing, o Options) (*Plan, error) {
	before := scratch.Clone()
	c := &comparison{Options: o, list: list, before: before, dir: before.Directory(), after: scratch,
		of: map[*dirimport.Object]*item{}, inPool: map[event.Principal]*item{}, mark: list.Mark,
		skipped: reasonsByEntry{}, unaddressed: reasonsByEntry{}, overfull: map[*dirimport.Object]bool{}}
	c.doubtful = map[*dirimport.Object]string{}
	c.noAddress = dirimport.NoAddressIn(o.Source.Info.AddressFrom)
	c.limits = cmp.Or(o.limits, usual)
	c.Report = adminapi.DirectoryRun{Directory: o.Source.Name, SetAside: []adminapi.OddEntry{}, Questions: []string{}}
	c.loadPool()
	c.matchUnits()
	c.matchGroups()
	c.findLimitingGroups()
	c.matchAccounts()
	c.matchFiltered()
	c.noteGone()
	c.keepInDeniedUnits()
	c.giveNames()
	c.nest()
	c.keepInUnreadableGroups()
	c.keepInDeniedGroups()
	c.compareMembers()
	c.touchGroupsOfFiltered()
	c.stamp()
	c.notePasswordChanges()
	c.noteHomeForests()
	if err := c.order(); err != nil {
		if current, exists := before.Source(o.Source.Name); !exists || current.Serial != o.Source.Serial {
			return nil, err // the read is outdated, so not even its leavers count
		}
		return nil, &RefusedError{cause: err, comparison: c}
	}
	return c.finishPlan(), nil
}

// finishPlan adds the questions and the report to the steps.
func (c *comparison) finishPlan() *Plan {
	c.moves = apart.Moves(c.before, c.after)
	c.findQuestions()
	c.hashRemovals()
	c.tell()
	c.tellOfWalls()
	c.Report.Coverage = coverageWarnings(c.before, c.after)
	c.Report.Duplicates = whois.Warnings(whois.NewDuplicates(c.before, c.after))
	c.Report.Tokens = issuers.OutlastingTokens(c.Log, c.before, c.after)
	c.countEntries()
	c.countMembers()
	c.findIncompleteGroups()
	c.Report.Unresolved = Unresolved(c.after, c.Incomplete)
	c.Report.FilterDoubt, c.Report.Uncounted = c.list.FilterDoubt, c.list.Uncounted
	c.checkUsable()
	c.Plan.comparison = c
	return new(c.Plan)
}

type reasonsByEntry = map[*dirimport.Object]dirimport.Reason

// comparison is one call of Compare.
type comparison struct {
	Options
	Plan
	list          *dirimport.Listing
	before, after *chat.State
	dir           *directory.Directory // of before

	units, groups, accounts []*item // all of the pool and of the directory
	of                      map[*dirimport.Object]*item
	inPool                  map[event.Principal]*item
	abroad                  map[string]*item       // those of other directories by normal name; nil until it is needed
	unitsByID               map[event.UnitID]*item // nil until it is needed

	skipped     reasonsByEntry             // entries that have no account, group or unit of this directory
	unaddressed reasonsByEntry             // entries of known accounts that have no valid address any more
	overfull    map[*dirimport.Object]bool // entries that are in too many groups
	noAddress   dirimport.Reason
	limiting    limitingGroups

	filteredWithAccess map[string]bool              // by DN: people with an enabled account from somewhere else
	claimants          map[event.Principal]int      // how many enabled entries have an address; nil until it is needed
	doubtful           map[*dirimport.Object]string // entries of which it is not clear whose account they should get
	unidentified       bool                         // the Failure is that entries cannot be recognised
	stillPending       Pending                      // if the questions are not answered

	displaced []*item // accounts of others that lose their address
	older     []*item // whose entries are older than what the pool has from them
	oversized []*item // should change in one command but do not fit, so that people are paused
	waiting   batch
	untried   bool // see join
	tryAll    bool // the state afterwards is needed whole
	moves     []apart.Move
	mark      event.DirectoryMark // for the steps
	questions []question
}

// item is an account, group or unit of the pool, of the directory, or of both.
type item struct {
	kind    bulk.Kind
	id      string            // empty: an account that has none from a directory
	entry   *dirimport.Object // nil: it is gone, or the directory has never had it
	was     event.Principal   // empty: it is new
	own     bool              // the directory decides its fields
	vacates bool              // another one takes its name
	adopted bool              // the pool does not know the account by id yet

	want, joins, leaves []*item // groups of the directory that it is directly in
	countedIn           *item   // the last group in which countMembers has met it

	old, now fields // large, so after the fields that are read for each membership
	held     held
	filtered *dirimport.Object // the entry of an account, if the filter leaves it out

	// Of groups:
	visit   visit
	denied  bool  // a category denies it or a wall names it, or a group that it will be in
	touched bool  // it gains or loses members
	partial bool  // some of its members are skipped
	opens   bool  // some groups in it are replaced by their members
	unread  bool  // its list of members cannot be read completely
	planned int   // how many members it will have
	has     *item // the member that is being compared, if the pool has it in this group
}

// fields are those of an account, group or unit that a directory decides.
type fields struct {
	Address                                                            event.Principal
	Unit                                                               event.UnitID
	Name, DisplayName, Email, Description, Given, Surname, Firm, Title string
	Origin                                                             event.Origin
}

// principal returns the item as it will be named.
func (it *item) principal() event.Principal {
	switch it.kind {
	case bulk.KindGroup:
		return event.GroupPrincipal(event.GroupID(it.id))
	case bulk.KindUnit:
		return event.UnitPrincipal(event.UnitID(it.id))
	}
	return it.now.Address
}

// String names the item for people.
func (it *item) String() string {
	if it.kind == bulk.KindUser {
		return string(it.now.Address)
	}
	return fmt.Sprintf("%s %q", it.kind, it.now.Name)
}

func (it *item) changes() bool { return it.now != it.old || len(it.joins)+len(it.leaves) > 0 }

// turnsOff reports whether the sync disables an account that was there before.
func (it *item) turnsOff() bool { return it.was != "" && it.now.Origin.Off && !it.old.Origin.Off }

func (it *item) turnsOn() bool { return it.old.Origin.Off && !it.now.Origin.Off }

// staysEnabled reports whether the directory has an account enabled before and after the sync.
func (it *item) staysEnabled() bool {
	return it.kind == bulk.KindUser && !it.old.Origin.Off && !it.now.Origin.Off
}

// takes reports whether the change of an item can take a right away, or lift a denial.
func (it *item) takes() bool {
	return it.was != "" && (it.turnsOff() || len(it.leaves) > 0 || it.now.Unit != it.old.Unit || it.now.Address != it.old.Address)
}

func (c *comparison) all() []*item { return slices.Concat(c.units, c.groups, c.accounts) }

// The most lines of each list in a report.
const (
	maxOdd     = 100
	maxChanges = 200
)

// setAside names an entry that is not taken as it is.
func (c *comparison) setAside(o *dirimport.Object, format string, args ...any) {
	if c.Report.Odd++; c.Report.Odd <= maxOdd {
		c.Report.SetAside = append(c.Report.SetAside, odd(o, fmt.Sprintf(format, args...)))
	}
}

func odd(o *dirimport.Object, why string) adminapi.OddEntry {
	return adminapi.OddEntry{DN: fmt.Sprintf("%.400s", o.DN), Why: fmt.Sprintf("%.400s", why)}
}

// tell counts the objects and the changes, and lists the first changes.
func (c *comparison) tell() {
	r := &c.Report
	say := func(n *int, it *item, what string, other fmt.Stringer) {
		if *n++; len(r.Changes) < maxChanges {
			line := it.String() + " " + what
			if other != nil {
				line += " " + other.String()
			}
			r.Changes = append(r.Changes, line)
		}
	}
	counts := map[bulk.Kind]*int{bulk.KindUser: &r.Accounts, bulk.KindGroup: &r.Groups, bulk.KindUnit: &r.Units}
	for _, it := range c.all() {
		if it.own && it.entry != nil {
			*counts[it.kind]++
		}
		switch {
		case it.was == "":
			say(&r.Created, it, "is created", nil)
		case it.turnsOff():
			say(&r.Disabled, it, "is disabled", nil)
		case it.old.Origin.Off && !it.now.Origin.Off:
			say(&r.Enabled, it, "is enabled in the directory", nil)
		case it.now.Address != it.old.Address:
			say(&r.Renamed, it, "is the new address of "+string(it.was), nil)
		case it.now.Origin.DN == "" && it.old.Origin.DN != "":
			say(&r.Updated, it, "is gone", nil)
		case it.now != it.old:
			say(&r.Updated, it, "is changed", nil)
		}
		for _, g := range it.joins {
			say(&r.Joined, it, "joins", g)
		}
		for _, g := range it.leaves {
			say(&r.Left, it, "leaves", g)
		}
	}
}
