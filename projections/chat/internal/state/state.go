package state

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/feeds"
	"parley/projections/chat/forwards"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/approvalnotes"
	"parley/projections/chat/internal/oversight"
	"parley/projections/chat/internal/personal"
	"parley/projections/chat/invites"
	"parley/projections/chat/keys"
	"parley/projections/chat/memory"
	"parley/projections/chat/policy"
	"parley/projections/chat/registry"
	"parley/projections/internal/people"
	"parley/projections/internal/table"
)

// State is the state of the pool's rooms, users and configuration at an offset of the log. It is a copy-on-write value:
// Clone takes O(1), and clones share what neither changes. One goroutine owns a State and folds into it. Its clones may
// be read by many goroutines, or be owned by another one.
type State struct {
	Head        head
	CommandKeys commandKeyTable

	Dir           *directory.Directory // accounts, groups and units
	PeopleTable   people.Book          // who had which address
	SourceTable   table.Keyed[string, Source]
	CategoryTable table.Keyed[event.CategoryID, CategoryRow]
	RoomTable     table.Keyed[event.RoomID, Room]
	Tallies       table.Unordered[event.RoomID, tally]
	pinboards     table.Keyed[event.RoomID, pinboard]
	Grants        grantTable
	SessionIndex  table.Relation[sessionLink] // with the remains
	SettingTable  table.Tupled[PublishedSetting]
	MarkTable     markTable
	signIns       signInTable
	endings       table.Keyed[event.Principal, ending]
	Bindings      table.Keyed[event.Principal, Binding]
	claimNotes    table.Keyed[event.Principal, claimNote]
	personMarks   table.Unordered[event.Principal, personMark]
	NodeTable     table.Keyed[event.NodeID, Node]
	nodeSettings  table.Keyed[event.NodeID, nodeSettings]
	FeedTable     feeds.Feeds
	Keys          keys.Keys         // rotations of the key that signs checkpoints
	Memory        memory.Memory     // commands that took effect, to detect duplicates
	Book          policy.Book       // policies and configurations
	Reg           registry.Registry // add-ins, administrators, addresses, active nodes, site
	Box           invites.Box
	HoldTable     holds.Holds // legal holds, and what they need to know of messages
	promises      table.Keyed[event.RoomID, promises]
	forwardTable  forwards.Table

	lastingExpiries table.Keyed[event.RoomID, lastingExpiry]

	passwordSetters table.Unordered[event.Principal, passwordSetter]

	Personal   personal.Book // preferences and contact lists
	Profiles   personal.Profiles
	Enrolments table.Keyed[event.Principal, Enrolment]
	factorRule table.Keyed[string, factorRule] // one row, or none
	deviceRule table.Keyed[string, factorRule] // the same, for device passwords

	ApprovalRuleTable table.Keyed[string, ApprovalRule] // one row, or none
	ApprovalTable     table.Keyed[string, Approval]
	ApprovalNotes     approvalnotes.Tables
	WallTable         table.Keyed[event.WallID, Wall]
	crossings         table.Keyed[event.RoomID, crossers]
	Oversight         oversight.Tables // content policies and supervisions

	monitoringNotice table.Keyed[string, MonitoringNotice] // one row, or none
	acceptances      table.Keyed[event.Principal, Acceptance]

	owedInvitations table.Keyed[event.Principal, OwedInvitation]
	mailRecords     table.Keyed[event.Principal, MailRecord]

	accessHistories historyTable
	milestones      table.Keyed[event.RoomID, milestones]

	// Derived from the tables above by reindex; neither saved nor hashed.
	RoomNames     table.Map[string, event.RoomID]
	CategoryNames table.Map[string, event.CategoryID]
	filledRooms   table.Map[event.RoomID, event.RoomID] // by RoomInfo.ImportedID
	lastClient    *sessionClient                        // the newest, because a client mostly joins many rooms at once
	loadedClients map[sessionClient]*sessionClient      // only during Load
	sessionsOn    sessionCounts
	Remains       []remains                     // never changed in place
	SettingsIn    table.Index[PublishedSetting] // those of marks, by room
	Sides         *sideIndex
	crossingEnds  event.Time // the first end of a crossing; 0: there is none

	BindingsBySubject table.Index[Binding]

	AccountsChanged   event.Offset // no account was created, changed or removed after it
	lastAccountChange *accountChange

	generation *generation // nil until it is needed
}

// generation identifies one state between two clones. It has a size so that two never have the same address.
type generation struct{ _ byte }

// head is the position in the log and the fields of the pool itself.
type head struct {
	Offset  event.Offset `wire:"1"`
	at      event.Time   `wire:"2"`
	chain   event.Chain  `wire:"3"`
	index   event.Index  `wire:"4"`
	Formed  bool         `wire:"5"`
	Domain  string       `wire:"6"`
	PoolURI string       `wire:"7"`
	Awaited event.Offset `wire:"8"` // the last event that feeds have to deliver
	Format  string       `wire:"9"` // see Uses

	ahead     event.Time `wire:"30"` // of the last event; see LogTime
	skips     []skip     `wire:"31"` // never changed in place
	corrected bool       `wire:"32"` // see ClockCorrected
	confirmed event.Time `wire:"33"` // see ConfirmsClock

	Lengthened event.Offset `wire:"17"` // the last event that made the shortest retention of a room longer
	idFloor    uint64       `wire:"18"` // see RecoveryIDFloor
	startFloor uint64       `wire:"38"` // the highest NodeStarted.IDFloor

	timeline uint64          `wire:"19"` // see Timeline
	closed   bool            `wire:"20"` // see Closed
	pauses   []DeletionPause `wire:"21"` // never changed in place

	timelineOffset  event.Offset `wire:"25"` // see TimelineOffset
	restoreTimeline uint64       `wire:"26"` // see RestoreTimeline

	lastMessage event.Offset `wire:"49"` // the newest message outside direct conversations, from format 0.6 on
	accessStamp uint64       `wire:"50"` // the latest result of stampChange
	format06At  event.Offset `wire:"51"` // the event with which the pool reached format 0.6
	lastReport  event.Offset `wire:"52"` // see MayHaveReportAfter
	format08At  event.Offset `wire:"59"` // the event with which the pool reached format 0.8

	LastFileRead  event.Offset `wire:"60"` // the newest FileRead
	FilesRevision event.Offset `wire:"61"` // as files.Files.Revision, from format 0.7 on

	readingSwitches []event.Offset `wire:"62"` // the events that turned the reading of files on and off, in turn

	scanned, scanEnd event.Offset `wire:"70,71"` // see Unscanned
	holdsNarrowed    event.Offset `wire:"72"`    // see holds.Holds.SetNarrowed
}

// NewState returns the state before the first event.
func NewState() *State {
	s := &State{
		Dir:         directory.New(RowUser, rowGroup, rowUnit, rowMember),
		PeopleTable: people.New(RowOwner),
		SourceTable: table.NewKeyed(rowSource, 0, func(x *Source) string { return x.Name }, (*Source).code),
		CategoryTable: table.NewHashed(rowCategory, 0, func(g *CategoryRow) event.CategoryID { return g.ID },
			(*CategoryRow).code),
		RoomTable:    table.NewHashed(rowRoom, 0, func(r *Room) event.RoomID { return r.ID }, (*Room).code),
		Tallies:      table.NewUnordered(rowTally, func(t *tally) event.RoomID { return t.room }, (*tally).code),
		pinboards:    table.NewKeyed(rowPins, 0, func(b *pinboard) event.RoomID { return b.room }, (*pinboard).code),
		Grants:       grantTable{table.NewRelation[grantLink](nil)},
		SessionIndex: table.NewRelation(compareClients),
		SettingTable: table.NewTupled(rowSetting, (*PublishedSetting).hint, settingsByUser, (*PublishedSetting).parts,
			(*PublishedSetting).code),
		NodeTable: table.NewKeyed(rowNode, 0, func(n *Node) event.NodeID { return n.ID }, (*Node).code),
		FeedTable: feeds.New(rowFeed, rowClock),
		Keys:      keys.New(rowKey),
		Memory:    memory.New(RowSeen, MaxRemembered),

		nodeSettings: table.NewKeyed(rowNodeSettings, 0, (*nodeSettings).key, (*nodeSettings).code),

		MarkTable: markTable{table.NewRelation[markLink](nil)},
		signIns:   signInTable{table.NewSortedDict[[]packedSignIn]()},
		endings:   table.NewKeyed(RowEnding, skipScheme, func(e *ending) event.Principal { return e.user }, (*ending).code),
		Bindings:  table.NewKeyed(rowBinding, skipScheme, func(b *Binding) event.Principal { return b.User }, (*Binding).code),

		claimNotes:  table.NewKeyed(rowClaimNote, skipScheme, (*claimNote).key, (*claimNote).code),
		personMarks: table.NewUnordered(rowPersonMark, (*personMark).key, (*personMark).code),

		passwordSetters: table.NewUnordered(rowPasswordSetter, (*passwordSetter).key, (*passwordSetter).code),

		owedInvitations: table.NewKeyed(rowOwedInvitation, skipScheme, (*OwedInvitation).key, (*OwedInvitation).code),
		mailRecords:     table.NewKeyed(rowMailRecord, skipScheme, (*MailRecord).key, (*MailRecord).code),

		Personal: personal.New(rowPreferences, rowContacts),
		Profiles: personal.NewProfiles(rowProfile, rowProfileClearing),

		ApprovalRuleTable: table.NewKeyed(RowApprovalRule, 0, func(*ApprovalRule) string { return "" },
			(*ApprovalRule).code),
		ApprovalNotes: approvalnotes.New(rowPoolWide, rowAccountNotes),
		ApprovalTable: table.NewKeyed(RowApproval, 0, func(a *Approval) string { return ApprovalKey(a.Number) },
			(*Approval).code),
		WallTable: table.NewKeyed(rowWall, 0, func(w *Wall) event.WallID { return w.ID }, (*Wall).code),
		crossings: table.NewKeyed(rowCrossers, 0, func(x *crossers) event.RoomID { return x.room }, (*crossers).code),

		Enrolments: table.NewKeyed(rowEnrolment, skipScheme, (*Enrolment).key, (*Enrolment).Code),
		factorRule: table.NewKeyed(rowFactorRule, 0, func(*factorRule) string { return "" }, (*factorRule).code),
		deviceRule: table.NewKeyed(rowDeviceRule, 0, func(*factorRule) string { return "" }, (*factorRule).code),

		Book: policy.NewBook(policyRows),
		Reg:  registry.New(registryRows),
		Box:  invites.NewBox(rowInvitation, rowInbox),

		HoldTable: holds.New(holdRows),
		Oversight: oversight.New(rowContentPolicy, rowSupervision, rowRecentVerdict, rowUnreadUpload),
		promises:  table.NewKeyed(rowPromises, 0, func(p *promises) event.RoomID { return p.room }, (*promises).code),

		lastingExpiries: table.NewKeyed(rowLastingExpiry, 0, (*lastingExpiry).key, (*lastingExpiry).code),

		monitoringNotice: table.NewKeyed(rowMonitoringNotice, 0, (*MonitoringNotice).key, (*MonitoringNotice).code),
		acceptances:      table.NewKeyed(rowAcceptance, skipScheme, (*Acceptance).key, (*Acceptance).code),

		forwardTable: forwards.New(rowForward, rowOriginal),

		accessHistories: historyTable{table.NewDict[storedHistory]()},
		milestones:      table.NewHashed(rowMilestones, 0, (*milestones).key, (*milestones).code),

		RoomNames:     table.NewMap[string, event.RoomID](),
		filledRooms:   table.NewMap[event.RoomID, event.RoomID](),
		CategoryNames: table.NewMap[string, event.CategoryID](),
		SettingsIn:    table.NewIndex((*PublishedSetting).roomHint, settingsByRoom),

		BindingsBySubject: table.NewIndex((*Binding).subjectHint, bindingsBySubject),
	}
	s.Book.UseDirectory(s.Dir)
	return s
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
	c := new(State)
	s.CopyTo(c)
	return c
}

// CopyTo is Clone into a state that the caller has allocated.
func (s *State) CopyTo(c *State) {
	if s.generation != nil { // a snapshot is not written to
		s.generation = nil
	}
	*c = *s
	c.sessionsOn = slices.Clone(s.sessionsOn)
	c.Dir = s.Dir.Copy()
	c.PeopleTable = s.PeopleTable.Copy()
	c.SourceTable = table.Copy(s.SourceTable)
	c.CategoryTable = table.Copy(s.CategoryTable)
	c.RoomTable = table.Copy(s.RoomTable)
	c.Tallies = table.Copy(s.Tallies)
	c.pinboards = table.Copy(s.pinboards)
	c.Grants.links = table.Copy(s.Grants.links)
	c.SessionIndex = table.Copy(s.SessionIndex)
	c.SettingTable = table.Copy(s.SettingTable)
	c.SettingsIn = table.Copy(s.SettingsIn)
	c.MarkTable.links = table.Copy(s.MarkTable.links)
	c.signIns.lists = table.Copy(s.signIns.lists)
	c.endings = table.Copy(s.endings)
	c.Bindings = table.Copy(s.Bindings)
	c.claimNotes = table.Copy(s.claimNotes)
	c.personMarks, c.passwordSetters = table.Copy(s.personMarks), table.Copy(s.passwordSetters)
	c.Personal = s.Personal.Copy()
	c.Profiles = s.Profiles.Copy()
	c.BindingsBySubject = table.Copy(s.BindingsBySubject)
	c.deviceRule = table.Copy(s.deviceRule)
	c.monitoringNotice = table.Copy(s.monitoringNotice)
	c.acceptances = table.Copy(s.acceptances)
	c.Enrolments = table.Copy(s.Enrolments)
	c.factorRule = table.Copy(s.factorRule)
	c.ApprovalRuleTable = table.Copy(s.ApprovalRuleTable)
	c.ApprovalTable = table.Copy(s.ApprovalTable)
	c.WallTable = table.Copy(s.WallTable)
	c.crossings = table.Copy(s.crossings)
	c.NodeTable = table.Copy(s.NodeTable)
	c.nodeSettings = table.Copy(s.nodeSettings)
	c.FeedTable = s.FeedTable.Copy()
	c.Keys = s.Keys.Copy()
	c.Oversight = s.Oversight.Copy()
	c.ApprovalNotes = s.ApprovalNotes.Copy()
	c.Memory = s.Memory.Copy()
	c.Book = s.Book.Copy()
	c.Book.UseDirectory(c.Dir)
	c.Reg = s.Reg.Copy()
	c.Box = s.Box.Copy()
	c.owedInvitations = table.Copy(s.owedInvitations)
	c.mailRecords = table.Copy(s.mailRecords)
	c.HoldTable = s.HoldTable.Copy()
	c.forwardTable = s.forwardTable.Copy()
	c.promises, c.lastingExpiries = table.Copy(s.promises), table.Copy(s.lastingExpiries)
	c.accessHistories.rows = table.Copy(s.accessHistories.rows)
	c.milestones = table.Copy(s.milestones)
	c.RoomNames = table.Copy(s.RoomNames)
	c.filledRooms = table.Copy(s.filledRooms)
	c.CategoryNames = table.Copy(s.CategoryNames)
}

// Offset returns the offset of the last event folded, 0 before the first.
func (s *State) Offset() event.Offset { return s.Head.Offset }

// Chain returns the chain value after the last event folded.
func (s *State) Chain() event.Chain { return s.Head.chain }

// At returns the time of the last event folded.
func (s *State) At() event.Time { return s.Head.at }

// Index returns the Raft index of the entry that carried the last event folded.
func (s *State) Index() event.Index { return s.Head.index }

// Formed reports whether the pool exists.
func (s *State) Formed() bool { return s.Head.Formed }

// Domain returns the SIP domain of the pool, the authority of its room URIs.
func (s *State) Domain() string { return s.Head.Domain }

// PoolURI returns the SIP URI of the pool.
func (s *State) PoolURI() string { return s.Head.PoolURI }
