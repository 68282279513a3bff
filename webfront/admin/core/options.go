package core

import (
	"context"
	"log/slog"
	"net/http"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/dump"
	"parley/internal/admin/objects"
	"parley/internal/export/handover"
	"parley/internal/front/access/lockout"
	"parley/internal/front/access/signins"
	"parley/internal/front/admission"
	"parley/internal/front/siptrace"
	"parley/internal/front/usermail"
	"parley/internal/storage/archivewatch"
	"parley/internal/storage/locked"
	"parley/internal/text/spans"
	"parley/internal/views/auditindex"
	"parley/internal/views/erasure/traces"
	"parley/internal/views/policycache"
	"parley/internal/views/reviews"
	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/projections/history"
	"parley/search"
	"parley/webfront/files"
	"parley/webfront/provider"
)

// Pool is the node that the API runs in.
type Pool interface {
	// Submit returns when the command is committed and State includes it, or with a *chat.Refusal. A node that does not
	// lead forwards the command to the leader.
	Submit(ctx context.Context, r chat.Request) (chat.Outcome, error)
	// State returns the newest snapshot of this node.
	State() *chat.State
	// Scratch returns a copy of it that the caller may change.
	Scratch() *chat.State
	// Node returns the status of this node.
	Node() adminapi.NodeStatus
	// Digest returns the digest of this node at an offset, once the state reaches it. It fails if the state is already
	// beyond it.
	Digest(ctx context.Context, at event.Offset) (adminapi.Digest, error)
	// Await returns when this node has applied the event at an offset, or when ctx ends.
	Await(ctx context.Context, at event.Offset) error
	// Members returns the nodes of the pool, as this node knows them.
	Members() []adminapi.Member
	// Add, Remove, Promote, Demote and Transfer change the membership. On a node that does not lead they return
	// ErrNotLeader. Transfer to "" lets Raft choose.
	Add(ctx context.Context, id event.NodeID, addr string, standby bool) error
	Remove(ctx context.Context, id event.NodeID) error
	// MayRemove returns an error if the pool would have no majority without a node.
	MayRemove(id event.NodeID) error
	Promote(ctx context.Context, id event.NodeID) error
	Demote(ctx context.Context, id event.NodeID) error
	Transfer(ctx context.Context, to event.NodeID) error
	// Drain makes this node hand its clients and the leadership over to the others; Resume takes that back.
	Drain(ctx context.Context) error
	Resume(ctx context.Context) error
	// Shed makes this node send some of its clients to the others.
	Shed(ctx context.Context, clients int) error
	// Restart returns the function that restarts this node, or an error if the pool needs it.
	Restart() (begin func(), err error)
	// Feeds and Projections return the status on this node.
	Feeds() []adminapi.FeedStatus
	Projections() []adminapi.ProjectionStatus
	// Rebuild reads the log again for a projection of this node, and replaces its data at the end.
	Rebuild(ctx context.Context, projection string) error
}

// Log is the node's log.
type Log interface {
	dump.Source
	// At returns the last offset whose time is not later than t, 0 if there is none.
	At(t event.Time) (event.Offset, error)
	// Verify verifies events on disk. Damage is of class event.ErrCorrupt.
	Verify(ctx context.Context, first, last event.Offset, progress func(done, total event.Offset)) error
}

// Credential is an administrator who is defined in the node's configuration. Without roles in the pool such an
// administrator may do everything.
type Credential struct {
	Name   string
	SHA256 string // of the token, in hex
}

// Options of the API. All fields are required unless their comment says otherwise.
type Options struct {
	Pool        Pool
	Log         Log
	Node        event.NodeID // this node
	Credentials []Credential
	Logger      *slog.Logger
	Now         func() event.Time
	NewID       func() string // returns a new GUID in lower case
	// Policies has the compiled content policies of the node; nil: each request compiles those that it needs.
	Policies *policycache.Cache
	// History returns the messages of a room with first <= id <= last, including those of all events in State.
	History func(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error)
	// Timeline returns the order of posting of those messages; nil: rooms are in the order of ids, and take no older messages.
	Timeline func(ctx context.Context) (history.Timeline, error)
	// Threads has the threads of those messages; nil: answers do not name the thread of a message.
	Threads threads.Source
	// Spans parses a message with the accounts of its time, if it can; nil: the accounts of the room state count.
	Spans func(text string, by event.Principal, at event.Offset) (all []spans.Span, ok bool)
	// Reviews has the review queue; nil: this node has none.
	Reviews reviews.Source
	// Traces finds messages that are in no history, and other texts that a removal takes; nil: only the history counts.
	Traces *traces.Finder
	// Index finds events of Log for the questions of auditors; nil: they read all of it.
	Index *auditindex.Index
	// Base returns a saved state at or before an event, or nil if there is none; nil: replays begin with event 1.
	Base func(context.Context, event.Offset) (*chat.State, error)
	// Search finds messages of Log by their words; nil: all are read.
	Search *search.Search
	// Remote asks another node for its status, once it has applied the event at an offset (0: at once); see Nodes. nil:
	// the status of other nodes is unknown, and they confirm nothing.
	Remote func(ctx context.Context, m adminapi.Member, at event.Offset) (adminapi.NodeStatus, error)
	// Runs reports whether another node answers on its port for nodes; nil: one whose API does not answer is down.
	Runs func(event.NodeID) bool
	// Silent reports whether another node is known not to answer on its port for nodes; nil: none is.
	Silent func(event.NodeID) bool
	// Look brings the problems of this node up to date before its status is told; nil: they are.
	Look func(ctx context.Context)
	// MayStart returns why this node would not start again, or nil. It is asked before a restart; nil: nothing is checked.
	MayStart func(ctx context.Context) error
	// CheckDrain returns why a drain of this node is refused, or else its warnings; nil: nothing is checked.
	CheckDrain func(ctx context.Context) (warnings []string, err error)
	// Machine returns what a node, this one or another, knows about its machine; nil: not available.
	Machine func(ctx context.Context, m adminapi.Member) (adminapi.Machine, error)
	// Prover proves what feeds have delivered; nil: this node has no key to sign with.
	Prover adminapi.Prover
	// Current reports whether State has everything that was committed when this node started. Before that the API only
	// returns the node's own status, and only to credentials of the configuration and to nodes. nil: always.
	Current func() bool
	// FormatWaits says what a node waits for that has caught up with an outdated pool, or else "". It may be nil.
	FormatWaits func() string
	// AwaitChecked fails if, after patience, the node still uses projections that it has copied from another node and
	// not checked. nil: it never does.
	AwaitChecked func(ctx context.Context, patience time.Duration) error
	// Keys has the keys that sign checkpoints; nil: this node has none.
	Keys KeyRing
	// RemoteKeys asks another node for its keys; see Nodes. nil: other nodes are not asked.
	RemoteKeys func(ctx context.Context, m adminapi.Member) (objects.NodeKeys, error)
	// RemoteDownload asks another node for one of its downloads; see Nodes. nil: other nodes are not asked.
	RemoteDownload func(ctx context.Context, m adminapi.Member, id string) (handover.DownloadStatus, error)
	// FeedOps has the operations on feeds. Fields that are nil are not available.
	FeedOps FeedOps
	// Backups copies the log; nil: this node makes no backups.
	Backups adminapi.Backups
	// BackUp writes a backup to the node's configured destination, for an administrator; nil: the node has none.
	BackUp func(ctx context.Context, by event.Principal, full bool) (adminapi.BackupResult, error)
	// Performer returns the node that runs a job which the leader can delegate; nil: the leader runs them.
	Performer func(job string) event.NodeID
	// Deletion is the node's guard for automatic deletion; nil: only the pauses in the log count.
	Deletion adminapi.DeletionGuard
	// Lost compares the pool with this node's set-aside data and archives. restore is the event of the restore. nil:
	// nothing is compared.
	Lost func(ctx context.Context, s *chat.State, restore event.Offset) (*adminapi.LostChanges, error)
	// Directories reads LDAP directories; nil: this node reads none.
	Directories adminapi.Directories
	// Files has the files that users share; nil: they are neither exported nor imported.
	Files *files.Service
	// GiveUpNode records that a node which a recovery left out will not return. It refuses any other name with
	// chat.ErrNotFound. It may be nil.
	GiveUpNode func(ctx context.Context, by event.Principal, id event.NodeID, whatIf bool) error
	// Spool returns the directory for a file while it is imported, and its free bytes; nil: the one for temporary files.
	Spool func() (dir string, free uint64)
	// Receipts returns the offset up to which no feed delays a purge; nil: no limit.
	Receipts func() event.Offset
	// DigestMD5 also stores the MD5 hash of passwords.
	DigestMD5 bool
	// Vault seals passwords; nil: the pool has no key for that.
	Vault *passwords.Vault
	// SingleSignOn is the provider through which people sign in; nil: there is none.
	SingleSignOn *provider.Provider
	// Guard slows down password guessing; nil: the API has its own.
	Guard *passwords.Guard
	// Attempts has the passwords that this node has sent to Active Directory; nil: none.
	Attempts *lockout.Ledger
	// SignIns records refused tokens; nil: nothing does.
	SignIns *signins.Recorder
	// Admission lets posts go before imports and reads; nil: nothing waits.
	Admission *admission.Queue
	// Visitor returns who has signed in on the chat page with the browser of a request, in the state that it returns too; nil: the
	// API takes only tokens.
	Visitor func(r *http.Request) (event.Principal, *chat.State, bool)
	// SignInOf returns the sign-in of that visitor; nil: its age is not limited, and it has no second factor.
	SignInOf func(r *http.Request, s *chat.State) (chat.SignedIn, bool)
	// CheckVisitor and CheckSignOn have the provider asked about a dormant single sign-on: that of a request's cookie,
	// and that behind a token. Both may be nil.
	CheckVisitor func(r *http.Request) error
	CheckSignOn  func(context.Context, *chat.SignedIn) error
	// Relay lets another node answer a request that only that node can serve; nil: such a request is refused.
	Relay func(w http.ResponseWriter, r *http.Request, to adminapi.Member)
	// PageURL returns the address of the chat page, without the last slash; nil: links to it cannot be made.
	PageURL func() string
	// Mail sends invitations; nil: the pool sends no mail to its users.
	Mail *usermail.Sender
	// Examine returns the findings of `parley doctor`; nil: there are none.
	Examine func(Examined) []adminapi.Finding
	// Trace traces the SIP messages of this node; nil: it cannot be traced.
	Trace siptrace.Source
	// RemoteTrace is Trace for another node; see Nodes. nil: other nodes cannot be traced.
	RemoteTrace func(context.Context, adminapi.Member, siptrace.NodeRequest, func(siptrace.Record) error) error
	// Minutes returns what this node has seen in the last hour; nil: nothing.
	Minutes func() []adminapi.Minute
}

// FeedOps has the operations on feeds that need the node.
type FeedOps struct {
	// Check returns an error for a configuration that would not work: an unknown adapter or option, a target that this
	// node cannot use, or an interval that this pool does not allow. With whatIf it writes nothing, and may miss that a
	// directory is not writable.
	Check func(feed string, info *event.FeedInfo, whatIf bool) error
	// MoveWarning says which deliveries the directory of a valid configuration lacks, if it is new; otherwise "".
	MoveWarning func(ctx context.Context, feed string, info *event.FeedInfo) string
	// Holdings returns which deliveries of a feed this node has in its directories.
	Holdings func(feed string) archivewatch.Holdings
	// ReadStored reads what the archive of a feed really has, and records damage.
	ReadStored func(ctx context.Context, feed *chat.Feed, r adminapi.StoredReader) error
	// Stock and Chunk answer another node's ReadStored.
	Stock func(ctx context.Context, feed string, events archivewatch.Range) (adminapi.ArchiveStock, error)
	Chunk func(feed, name string, offset int64) (adminapi.ArchiveChunk, error)
	// MayRetire returns a refusal while this node cannot allow the deletion of deliveries. It may be nil.
	MayRetire func() error
	// Mailbox returns the address with which the node signs in to one of its mail servers; "" if there is none.
	Mailbox func(server string) string
	// Replay writes again what a feed has delivered of some events, cut by cut.
	Replay func(ctx context.Context, feed string, from, to event.Offset, each func(adminapi.ReplayedCut) error) error
	// ReplayRefused is Replay for the refused mails that are not released. Its cuts have no name.
	ReplayRefused func(ctx context.Context, feed string, from, to event.Offset,
		each func(adminapi.ReplayedCut) error) error
	// Remote asks another node for its status of the feeds.
	Remote func(ctx context.Context, m adminapi.Member) ([]adminapi.FeedStatus, error)
	// IsDemo says that the feed of the configuration files only shows the format, and is nobody's archive.
	IsDemo bool
	// Adapters are those that the node has.
	Adapters []adminapi.FeedAdapter
	// Locked has the receipts of feeds, and their locked buckets.
	Locked *locked.Archive
}

// KeyRing has the keys of a node that can sign checkpoints.
type KeyRing interface {
	// Held returns the public keys of this node in the order of its file. Before the pool's first rotation the first
	// one signs.
	Held() ([]string, error)
	// Vouch signs a rotation with both keys. It fails if this node does not have one of them.
	Vouch(e event.SigningKeyRotated) (event.SigningKeyRotated, error)
}

// Examined is what Options.Examine looks at. What the caller may not read is nil.
type Examined struct {
	Nodes      []adminapi.NodeStatus
	Machines   []adminapi.Machine
	Feeds      []adminapi.FeedStatus
	FactorRule *adminapi.FactorRule
	Regulated  *adminapi.Regulated
	Guests     []adminapi.Guest // those who may chat
}
