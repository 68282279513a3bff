package chat

import (
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/feeds"
	"parley/projections/chat/holds"
	"parley/projections/chat/invites"
	"parley/projections/chat/keys"
	"parley/projections/chat/memory"
	"parley/projections/chat/policy"
	"parley/projections/chat/registry"
	"parley/projections/chat/table"
	"parley/projections/internal/people"
)

// State is the state of the pool's rooms, users and configuration at an offset of the log. It is a copy-on-write value:
// Clone takes O(1), and clones share what neither changes. One goroutine owns a State and folds into it. Its clones may
// be read by many goroutines, or be owned by another one.
type State struct {
	head        head
	commandKeys commandKeys

	dir        *directory.Directory // accounts, groups and units
	people     people.Book          // who had which address
	sources    table.Keyed[string, Source]
	categories table.Keyed[event.CategoryID, category]
	rooms      table.Keyed[event.RoomID, Room]
	tallies    table.Unordered[event.RoomID, tally]
	pinboards  table.Keyed[event.RoomID, pinboard]
	grants     table.Tupled[grant]
	sessions   table.Index[Session] // by user; each tally has those of its room
	settings   table.Tupled[PublishedSetting]
	marks      table.Tupled[Mark]
	signIns    table.Tupled[SignedIn]
	endings    table.Keyed[event.Principal, ending]
	bindings   table.Keyed[event.Principal, Binding]
	nodes      table.Keyed[event.NodeID, Node]
	feeds      feeds.Feeds
	keys       keys.Keys         // rotations of the key that signs checkpoints
	memory     memory.Memory     // commands that took effect, to detect duplicates
	book       policy.Book       // policies and configurations
	reg        registry.Registry // add-ins, administrators, addresses, active nodes, site
	box        invites.Box
	holds      holds.Holds // legal holds, and what they need to know of messages
	promises   table.Keyed[event.RoomID, promises]

	preferences table.Keyed[event.Principal, preferences]
	enrolments  table.Keyed[event.Principal, enrolment]
	factorRule  table.Keyed[string, factorRule] // one row, or none

	approvalRule table.Keyed[string, ApprovalRule] // one row, or none
	approvals    table.Keyed[string, Approval]
	walls        table.Keyed[event.WallID, Wall]
	crossings    table.Keyed[event.RoomID, crossers]

	// Derived from the tables above by reindex; neither saved nor hashed.
	roomNames     table.Map[string, event.RoomID]
	categoryNames table.Map[string, event.CategoryID]
	grantsOf      table.Index[grant] // by principal
	lastOpened    *Session           // its strings are shared with the next one, which is mostly of the same client
	sessionsOn    sessionCounts
	remains       []remains         // never changed in place
	marksIn       table.Index[Mark] // by room
	markCounts    table.Map[event.Principal, int]
	settingsIn    table.Index[PublishedSetting] // those of marks, by room
	sides         *sideIndex
	crossingEnds  event.Time // the first end of a crossing; 0: there is none
}

// head is the position in the log and the fields of the pool itself.
type head struct {
	offset  event.Offset `wire:"1"`
	at      event.Time   `wire:"2"`
	chain   event.Chain  `wire:"3"`
	index   event.Index  `wire:"4"`
	formed  bool         `wire:"5"`
	domain  string       `wire:"6"`
	poolURI string       `wire:"7"`
	awaited event.Offset `wire:"8"` // the last event that feeds have to deliver
	format  string       `wire:"9"` // see Uses

	lengthened event.Offset `wire:"17"` // the last event that made the shortest retention of a room longer
	idFloor    uint64       `wire:"18"` // see IDFloor
}

// NewState returns the state before the first event.
func NewState() *State {
	return &State{
		dir:        directory.New(rowUser, rowGroup, rowUnit, rowMember),
		people:     people.New(rowOwner),
		sources:    table.NewKeyed(rowSource, 0, func(x *Source) string { return x.Name }, (*Source).code),
		categories: table.NewHashed(rowCategory, 0, func(g *category) event.CategoryID { return g.ID }, (*category).code),
		rooms:      table.NewHashed(rowRoom, 0, func(r *Room) event.RoomID { return r.ID }, (*Room).code),
		tallies:    table.NewUnordered(rowTally, func(t *tally) event.RoomID { return t.room }, (*tally).code),
		pinboards:  table.NewKeyed(rowPins, 0, func(b *pinboard) event.RoomID { return b.room }, (*pinboard).code),
		grants:     table.NewTupled(rowGrant, (*grant).hint, grantsByRoom, (*grant).parts, (*grant).code),
		sessions:   table.NewIndex((*Session).userHint, sessionsByUser),
		settings: table.NewTupled(rowSetting, (*PublishedSetting).hint, settingsByUser, (*PublishedSetting).parts,
			(*PublishedSetting).code),
		nodes:  table.NewKeyed(rowNode, 0, func(n *Node) event.NodeID { return n.ID }, (*Node).code),
		feeds:  feeds.New(rowFeed, rowClock),
		keys:   keys.New(rowKey),
		memory: memory.New(rowSeen, MaxRemembered),

		marks:    table.NewTupled(rowMark, (*Mark).userHint, marksByUser, (*Mark).parts, (*Mark).code),
		signIns:  table.NewTupled(rowSignIn, (*SignedIn).hint, signInsByUser, (*SignedIn).parts, (*SignedIn).code),
		endings:  table.NewKeyed(rowEnding, skipScheme, func(e *ending) event.Principal { return e.user }, (*ending).code),
		bindings: table.NewKeyed(rowBinding, skipScheme, func(b *Binding) event.Principal { return b.User }, (*Binding).code),

		preferences: table.NewKeyed(rowPreferences, skipScheme, func(p *preferences) event.Principal { return p.user }, (*preferences).code),

		approvalRule: table.NewKeyed(rowApprovalRule, 0, func(*ApprovalRule) string { return "" }, (*ApprovalRule).code),
		approvals:    table.NewKeyed(rowApproval, 0, func(a *Approval) string { return approvalKey(a.Number) }, (*Approval).code),
		walls:        table.NewKeyed(rowWall, 0, func(w *Wall) event.WallID { return w.ID }, (*Wall).code),
		crossings:    table.NewKeyed(rowCrossers, 0, func(x *crossers) event.RoomID { return x.room }, (*crossers).code),

		enrolments: table.NewKeyed(rowEnrolment, skipScheme, (*enrolment).key, (*enrolment).code),
		factorRule: table.NewKeyed(rowFactorRule, 0, func(*factorRule) string { return "" }, (*factorRule).code),

		book: policy.NewBook(policyRows),
		reg:  registry.New(registryRows),
		box:  invites.NewBox(rowInvitation, rowInbox),

		holds:    holds.New(holdRows),
		promises: table.NewKeyed(rowPromises, 0, func(p *promises) event.RoomID { return p.room }, (*promises).code),

		roomNames:     table.NewMap[string, event.RoomID](),
		categoryNames: table.NewMap[string, event.CategoryID](),
		grantsOf:      table.NewIndex((*grant).userHint, grantsByPrincipal),
		marksIn:       table.NewIndex((*Mark).roomHint, marksByRoom),
		markCounts:    table.NewMap[event.Principal, int](),
		settingsIn:    table.NewIndex((*PublishedSetting).roomHint, settingsByRoom),
	}
}

// NewStateToRead returns the state before the first event, for a reader that never decides. It does not remember
// commands, which can take 600 MiB, so Decide would not detect duplicates.
func NewStateToRead() *State {
	s := NewState()
	s.Forget()
	return s
}

// ShareAfter is after how many events a clone that folds for itself should be replaced by a new one. Each event makes the two share
// less, until each has its own half gigabyte.
const ShareAfter = 50_000

// Clone returns an independent copy in O(1). Only the owner of s may call it.
func (s *State) Clone() *State {
	c := *s
	c.dir, c.people = s.dir.Copy(), s.people.Copy()
	c.sources = s.sources.Copy()
	c.categories = s.categories.Copy()
	c.rooms = s.rooms.Copy()
	c.tallies, c.pinboards = s.tallies.Copy(), s.pinboards.Copy()
	c.grants = s.grants.Copy()
	c.sessions = s.sessions.Copy()
	c.settings, c.settingsIn = s.settings.Copy(), s.settingsIn.Copy()
	c.marks, c.marksIn, c.markCounts = s.marks.Copy(), s.marksIn.Copy(), s.markCounts.Copy()
	c.signIns, c.endings, c.bindings = s.signIns.Copy(), s.endings.Copy(), s.bindings.Copy()
	c.preferences = s.preferences.Copy()
	c.enrolments, c.factorRule = s.enrolments.Copy(), s.factorRule.Copy()
	c.approvalRule, c.approvals = s.approvalRule.Copy(), s.approvals.Copy()
	c.walls, c.crossings = s.walls.Copy(), s.crossings.Copy()
	c.nodes = s.nodes.Copy()
	c.feeds, c.keys = s.feeds.Copy(), s.keys.Copy()
	c.memory = s.memory.Copy()
	c.book, c.reg, c.box = s.book.Copy(), s.reg.Copy(), s.box.Copy()
	c.holds, c.promises = s.holds.Copy(), s.promises.Copy()
	c.roomNames = s.roomNames.Copy()
	c.categoryNames = s.categoryNames.Copy()
	c.grantsOf = s.grantsOf.Copy()
	return &c
}

// Offset returns the offset of the last event folded, 0 before the first.
func (s *State) Offset() event.Offset { return s.head.offset }

// Chain returns the chain value after the last event folded.
func (s *State) Chain() event.Chain { return s.head.chain }

// At returns the time of the last event folded.
func (s *State) At() event.Time { return s.head.at }

// Index returns the Raft index of the entry that carried the last event folded.
func (s *State) Index() event.Index { return s.head.index }

// Formed reports whether the pool exists.
func (s *State) Formed() bool { return s.head.formed }

// Domain returns the SIP domain of the pool, the authority of its room URIs.
func (s *State) Domain() string { return s.head.domain }

// PoolURI returns the SIP URI of the pool.
func (s *State) PoolURI() string { return s.head.poolURI }
