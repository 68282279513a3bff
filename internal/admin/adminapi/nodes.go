package adminapi

import (
	"slices"
	"strings"
	"time"

	"parley/internal/admin/objects"
	"parley/internal/base/progress"
	"parley/log/event"
)

// Digest has the hashes of a node's log and state at an offset. Equal digests mean that two nodes have the same data.
type Digest struct {
	Node    event.NodeID `json:"node"`
	Offset  event.Offset `json:"offset"`
	Version string       `json:"version" doc:"version of the program; states are compared only between equal versions"`
	Chain   string       `json:"chain" doc:"of the log, in hex"`
	State   string       `json:"state" doc:"hexadecimal hash of the room state; empty: only the log can be compared"`

	IndexMarker event.Offset `json:"index_marker,omitempty" doc:"the last marker of the verifiable index on this node"`
	IndexRoot   string       `json:"index_root,omitempty" doc:"the root that this node has computed there, in hex"`
}

// TimelineHeader has NodeStatus.Timeline in the answers of /readyz on the HTTPS ports.
const TimelineHeader = "Parley-Timeline"

// MaxNodes is the maximum size of a pool: Microsoft's server allows four active and four standby nodes.
const MaxNodes = 8

// Member is a node as Raft knows it.
type Member struct {
	ID    event.NodeID
	Addr  string // peer address
	HTTPS string // of its API; empty if this node does not know it
	State string // leader, voter, standby, down
	Admin string // where administrators reach its API; empty: at HTTPS
	Site  string
	Vote  string // see NodeStatus
	// OutOfDescriptors says that the node still calls this one, and reports that it has no free file descriptor.
	OutOfDescriptors bool
}

// NodeStatus is the status of a node, a line of `pool status --json`.
type NodeStatus struct {
	Node      event.NodeID `json:"node"`
	State     string       `json:"state" doc:"leader, voter, standby, down; outside: the asked node does not belong to the pool"`
	Applied   event.Offset `json:"applied" doc:"event offset up to which the node's room state is"`
	Committed event.Offset `json:"committed" doc:"event offset of the node's committed mark"`
	Lag       event.Offset `json:"lag" doc:"committed events that it has not applied yet"`
	Version   string       `json:"version"`
	Sessions  int          `json:"sessions" doc:"sessions in rooms on this node"`
	Clients   int          `json:"clients" doc:"SIP clients that are signed in on this node"`
	Ready     bool         `json:"ready" doc:"its /readyz passes: it serves clients, and its vote counts"`
	Failing   []string     `json:"failing,omitempty" doc:"names of the checks of its /readyz that fail"`
	Drained   bool         `json:"drained,omitempty" doc:"it accepts no clients until a restart, or until it is taken back"`
	Idle      bool         `json:"idle,omitempty" doc:"it is not among the active servers, so it accepts no new SIP clients"`
	NoSIP     bool         `json:"no_sip,omitempty" doc:"it has neither listen.sip nor listen.sips"`
	Problems  []string     `json:"problems,omitempty" doc:"checks of its /readyz that fail or warn, with the reason; why it is down"`
	Unchecked []string     `json:"unchecked,omitempty" doc:"checks of its /readyz that could not look, with the reason"`
	Symptoms  []Symptom    `json:"symptoms,omitempty" doc:"the parts of some problems, with what each is about"`

	Incarnation event.Incarnation `json:"incarnation" doc:"counts the starts of the node"`
	Timeline    uint64            `json:"timeline,omitempty" doc:"changes with each restore, recovery and rollback"`
	Trial       bool              `json:"trial,omitempty" doc:"the pool is a copy that writes nothing outside"`

	API  string `json:"api,omitempty" doc:"HOST:PORT of its admin API; may be missing, as for the node that answers"`
	Site string `json:"site,omitempty" doc:"where it stands"`
	Vote string `json:"vote,omitempty" doc:"also of a node that is down: yes, no; lent: it gets its vote back when it has caught up; stand-in: it votes until then"`

	Network *NetworkView `json:"network,omitempty" doc:"what it knows of the other nodes; missing in its first seconds"`
	// Relayed lets doctor judge a link although it gets the status of only one end.
	Relayed map[event.NodeID]NetworkView `json:"relayed,omitempty" doc:"views of the nodes beyond its faulty links"`
}

// The values of NodeStatus.Vote.
const (
	VoteYes     = "yes"
	VoteNo      = "no"
	VoteLent    = "lent"
	VoteStandIn = "stand-in"
)

// Votes reports whether the node counts for the quorum.
func (s NodeStatus) Votes() bool {
	return s.Vote == VoteYes || s.Vote == VoteStandIn || s.Vote == "" && (s.State == StateLeader || s.State == StateVoter)
}

// Disputes reports whether the node accepts no commands because it and another one have committed different events.
func (s NodeStatus) Disputes() bool { return s.Reports("one-history") }

// Reports says whether a health check of the node fails or warns.
func (s NodeStatus) Reports(check string) bool {
	return slices.ContainsFunc(s.Problems, func(p string) bool { return strings.HasPrefix(p, check+": ") })
}

// WhyNotReady returns the problem that keeps the node from being ready, or "" if it reports none.
func (s NodeStatus) WhyNotReady() string {
	for _, problem := range s.Problems {
		check, _, _ := strings.Cut(problem, ": ")
		if slices.Contains(s.Failing, check) {
			return problem
		}
	}
	return ""
}

// ProjectionStatus is the status of derived data on one node, a line of `projection list --json`.
type ProjectionStatus struct {
	Projection string       `json:"projection"`
	Node       event.NodeID `json:"node"`
	Version    int          `json:"version"`
	State      string       `json:"state" doc:"running, rebuilding, stopped"`
	Offset     event.Offset `json:"offset"`
	Lag        event.Offset `json:"lag"`
	LastError  string       `json:"last_error"`

	Progress ProjectionProgress `json:"progress,omitzero" doc:"only during a long step"`
}

// KeepAliveParam asks a route for empty lines while it works, and then for its answer as the last line.
const KeepAliveParam = "keep_alive"

// NodeParam names the node that shall answer a request about one node. Any other node passes the request on.
const NodeParam = "node"

// StepRebuilding is the step of `parley projection rebuild`.
const StepRebuilding = "rebuilding"

// ProjectionProgress says how far a long step of a projection is.
type ProjectionProgress struct {
	Step        string `json:"step" doc:"catching up, copying, rebuilding, checking the copy"`
	Done        int64  `json:"done"`
	Total       int64  `json:"total" doc:"0: not known"`
	Unit        string `json:"unit" doc:"events, KiB"`
	SecondsLeft int64  `json:"seconds_left" doc:"an estimate; 0: not known"`
}

// Amount says how much is done, and how long the rest takes.
func (p ProjectionProgress) Amount() string {
	return progress.Describe(p.Done, p.Total, p.Unit, time.Duration(p.SecondsLeft)*time.Second)
}

// String names the step and its amount. It is empty if there is no step.
func (p ProjectionProgress) String() string {
	if p.Step == "" {
		return ""
	}
	return p.Step + ": " + p.Amount()
}

// RotateKey is the body of POST /keys.
type RotateKey struct {
	Key         string       `json:"key" doc:"the new public key, or the hash in it (8 hexadecimal digits)"`
	Revoke      bool         `json:"revoke,omitempty" doc:"the old key is compromised: its checkpoints from revoked_from on are not valid"`
	RevokedFrom event.Offset `json:"revoked_from,omitempty" doc:"size of the first checkpoint that is not valid; default: the present size of the log"`
	Reason      string       `json:"reason,omitempty"`
	Force       bool         `json:"force,omitempty" doc:"rotate even if a node does not answer or does not have the key; it cannot sign until it has"`
}

// Machine is what a node knows about its machine and its configuration, for `parley doctor`.
type Machine struct {
	Node              event.NodeID `json:"node"`
	Error             string       `json:"error,omitempty" doc:"why the rest is not known"`
	ClockMS           int64        `json:"clock_ms" doc:"its clock, in milliseconds since 1970"`
	AskedMS           int64        `json:"asked_ms" doc:"the clock of the node that asked it, halfway between the question and the answer"`
	Certificate       int64        `json:"certificate_not_after" doc:"when its certificate ends, in seconds since 1970"`
	PublicCertificate int64        `json:"public_certificate_not_after,omitempty" doc:"the same of its certificate for browsers and SIP clients, if it has one"`
	DiskFree          uint64       `json:"disk_free" doc:"bytes that it may still write to its data disk"`
	DiskSize          uint64       `json:"disk_size" doc:"bytes; 0: not known"`
	GrowthPerDay      uint64       `json:"growth_per_day" doc:"bytes by which its data disk fills in a day"`
	GrowthDays        int          `json:"growth_days,omitempty" doc:"days of readings; a forecast needs 8"`
	SetAside          []string     `json:"set_aside,omitempty" doc:"subdirectories of its data directory with old data"`
	SpareVoters       int          `json:"spare_voters" doc:"how many more voters the pool can lose; less than 0: it has no majority"`
	Unusual           []string     `json:"unusual,omitempty" doc:"settings that are unusual, and what they mean"`
	Ineffective       []string     `json:"ineffective,omitempty" doc:"warnings about settings that have no effect"`

	Alike  map[string]string `json:"alike,omitempty" doc:"a summary of settings that all nodes should have in common"`
	Backup *ScheduledBackup  `json:"backup,omitempty" doc:"only of the node that makes the scheduled backups"`

	OtherWriters []OtherWriter `json:"other_writers,omitempty" doc:"other timelines that write to its destinations"`

	Settings map[string]string `json:"settings,omitempty" doc:"its pool-wide settings, without paths and secrets"`

	LastBackup *BackupRun `json:"last_backup,omitempty" doc:"the last backup in the log, once the node has read it"`

	Jobs []JobStatus `json:"jobs,omitempty" doc:"its background jobs"`
}

// Symptom is a part of what a health check reports. Its fields let `parley doctor` tell causes from consequences.
type Symptom struct {
	Check       string `json:"check"`
	Text        string `json:"text"`
	Kind        string `json:"kind,omitempty" doc:"such as destination, delivery, paused, waiting or no-pool"`
	Feed        string `json:"feed,omitempty" doc:"the archive feed that it is about"`
	Destination string `json:"destination,omitempty" doc:"the directory or bucket that it is about"`
	Storage     string `json:"storage,omitempty" doc:"the share, bucket or server that has failed as a whole"`
	Follows     string `json:"follows,omitempty" doc:"a check whose problem, if it has one, is the cause"`
}

// Finding is a line of `parley doctor`.
type Finding struct {
	Check   string `json:"check"`
	OK      bool   `json:"ok"`
	Nodes   string `json:"nodes,omitempty" doc:"that it is about; empty: the pool"`
	Skipped bool   `json:"skipped,omitempty" doc:"the check could not look, for a reason that needs no action"`
	Text    string `json:"text" doc:"what was found, and what to do if it is not ok"`

	Advice bool `json:"advice,omitempty" doc:"it is ok, and the text is a recommendation"`

	ID       int `json:"id,omitempty" doc:"only of a cause that has consequences"`
	CausedBy int `json:"caused_by,omitempty" doc:"only of a consequence, which needs no action: the id of its cause"`
}

// Guest is what the checks of `parley doctor` need of a guest's account.
type Guest struct {
	User        event.Principal `json:"user"`
	Until       time.Time       `json:"guest_until"`
	PasswordSet bool            `json:"password_set"`
	MailRefused string          `json:"mail_refused"`
}

// Minute is what happened in the pool in one minute.
type Minute struct {
	At     time.Time `json:"at" doc:"its start"`
	Posts  int       `json:"posts"`
	WaitMS float64   `json:"wait_ms" doc:"the longest time from the stamp of a post until the node that answers had applied it"`
	People int       `json:"people" doc:"users who were in a room, at the last count"`
}

// Upkeep says when the pool was last backed up and drilled, as far as the last 90 days of its log tell.
type Upkeep struct {
	BackupAt string          `json:"backup_at" doc:"when an administrator last began a backup; empty: none did. Scheduled ones are in /machines"`
	BackupBy event.Principal `json:"backup_by"`
	DrillAt  string          `json:"drill_at" doc:"when drills last began on this pool; empty: none did. Those on a copy leave no trace here"`
	DrillBy  event.Principal `json:"drill_by"`
}

// PoolInfo describes the pool.
type PoolInfo struct {
	Domain  string       `json:"domain"`
	PoolURI string       `json:"pool_uri"`
	Site    string       `json:"site" doc:"empty: none"`
	Formed  bool         `json:"formed"`
	Format  string       `json:"format" doc:"format of the data that the pool writes, such as 0.8; see /upgrade"`
	Leader  event.NodeID `json:"leader" doc:"empty: none known"`
	Node    event.NodeID `json:"node" doc:"which answers"`
	Offset  event.Offset `json:"offset" doc:"offset of the room state in the answer"`

	FileQuota string `json:"file_quota" doc:"maximum total size of all files, from the configuration that applies; empty: no limit"`
	FileBytes uint64 `json:"file_bytes" doc:"size of the files of all rooms"`

	Regulated *Regulated `json:"regulated,omitempty" doc:"only if the pool has a default minimum retention"`
}

// Regulated says how far a pool with a default minimum retention has the controls that belong to it.
type Regulated struct {
	KeepAtLeastDays   uint64 `json:"keep_at_least_days" doc:"the default minimum retention"`
	ShorterCategories int    `json:"shorter_categories" doc:"how many categories have a lower minimum, or none"`
	ApprovalsOn       bool   `json:"approvals_on" doc:"four-eyes approval is on"`
	FactorRequired    bool   `json:"factor_required" doc:"roles need a second factor"`

	Archives []CategoryArchives `json:"archives" doc:"one entry for all categories that have the same archive feeds"`
}

// CategoryArchives names the feeds that archive all rooms of some categories.
type CategoryArchives struct {
	Feeds      []string `json:"feeds"`
	Categories int      `json:"categories" doc:"their number"`
}

// PoolChange is the body of PATCH /pool.
type PoolChange struct {
	Site *string `json:"site,omitempty" doc:"name of the site, empty for none; policies and configurations of site:NAME apply to the pool"`
}

// ActiveServers says which nodes accept new connections.
type ActiveServers struct {
	ActiveServers []event.NodeID `json:"active_servers" doc:"nodes that accept new connections"`
	IdleServers   []event.NodeID `json:"idle_servers" doc:"nodes that only keep existing connections"`
}

// ActiveServersChange is the body of PATCH /active-servers (Set-CsPersistentChatActiveServer).
type ActiveServersChange struct {
	ActiveServers *objects.ListChange `json:"active_servers,omitempty" doc:"names of nodes"`
	Swap          bool                `json:"swap,omitempty" doc:"swap the active and the idle nodes"`
}

// States of a node.
const (
	StateLeader  = "leader"
	StateVoter   = "voter"
	StateStandby = "standby"
	StateDown    = "down"
	// StateOutside is the state of a node that does not belong to the pool. Only the node itself tells of it.
	StateOutside = "outside"
)

// AddMember is the body of POST /members.
type AddMember struct {
	ID      event.NodeID `json:"id"`
	Addr    string       `json:"addr" doc:"peer address, HOST:PORT; empty: the last address of an earlier member"`
	Standby bool         `json:"standby,omitempty" doc:"add it as a standby, without a vote"`
}

// MemberChanged is the answer to a change of the membership.
type MemberChanged struct {
	Action string       `json:"action" doc:"add, remove, promote, demote or transfer"`
	Node   event.NodeID `json:"node"`
	WhatIf bool         `json:"what_if,omitempty" doc:"nothing was changed"`
	Voters int          `json:"voters,omitempty" doc:"after remove and demote: how many voters run"`
	// For a node that was in the pool before add.
	Addr      string `json:"addr,omitempty" doc:"after add for a node that was in the pool already: its address"`
	Was       string `json:"was,omitempty" doc:"the address that it had before"`
	Unchanged bool   `json:"unchanged,omitempty" doc:"it already was as the request wants it"`
}

// Transfer is the body of POST /leader.
type Transfer struct {
	To event.NodeID `json:"to,omitempty" doc:"node that gets the leadership; empty: the most current one"`
}

// Shed is the body of POST /members/{member}/shed.
type Shed struct {
	Clients int `json:"clients" doc:"how many clients it sends away"`
}
