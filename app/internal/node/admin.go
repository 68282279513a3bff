package node

import (
	"context"
	"fmt"
	"math"
	"path/filepath"
	"time"

	"github.com/google/uuid"

	"parley/app/internal/backup"
	"parley/app/internal/datadir/aside"
	"parley/app/internal/datadir/disk"
	"parley/app/internal/demo"
	"parley/app/internal/node/health"
	"parley/app/internal/node/members"
	"parley/internal/admin/adminapi"
	"parley/internal/front/siptrace"
	"parley/internal/version"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin"
	"parley/webfront/admin/core"
	"parley/webfront/browser"
)

// adminPool gives the admin API access to the node.
type adminPool struct {
	*members.Pool
	n *Node
}

func (n *Node) admin() adminPool { return adminPool{n.members, n} }

// Submit submits an administrator's command.
func (p adminPool) Submit(ctx context.Context, r chat.Request) (chat.Outcome, error) {
	if _, ok := r.Command.(*chat.SetFeed); ok { // a new feed leaves out the files whose removal is before it in the log
		if err := p.n.files.Removed(ctx); err != nil {
			return chat.Outcome{}, err
		}
	}
	if _, ok := r.Command.(*chat.ResumeFeed); ok && p.n.jobs.Trial {
		return chat.Outcome{}, errTrial
	}
	if _, ok := r.Command.(*chat.PurgeMessages); ok {
		if err := p.n.checkDeletion("nothing was purged"); err != nil {
			return chat.Outcome{}, err
		}
	}
	if _, approves := r.Command.(*chat.Approve); approves || chat.ErasesOnRequest(r.Command) {
		r.Paused = p.n.defersErasures(ctx)
	}
	out, err := p.n.Do(ctx, r)
	if _, ok := r.Command.(*chat.FinishUpgrade); ok && err == nil {
		p.n.awaitForwards(ctx)
	}
	return out, err
}

// State returns the newest snapshot.
func (p adminPool) State() *chat.State { return p.n.views.State() }

// Scratch returns a copy of the newest snapshot that the caller may change.
func (p adminPool) Scratch() *chat.State { return p.n.views.Rooms.Rows.Clone() }

// Await waits until this node, and its chat clients, can see the event at an offset.
func (p adminPool) Await(ctx context.Context, at event.Offset) error {
	if err := p.n.views.Rooms.WaitFor(ctx, at); err != nil {
		return err
	}
	if f := p.n.front.Load(); f != nil {
		return f.WaitFor(ctx, at)
	}
	return nil
}

// Node returns this node's own figures.
func (p adminPool) Node() adminapi.NodeStatus {
	head := p.n.log.Head().Offset
	applied := p.n.views.Rooms.Offset()
	st := p.n.views.State()
	self, _ := st.Node(p.n.id)
	s := adminapi.NodeStatus{Node: p.n.id, Applied: applied, Committed: head, Version: version.Number, Incarnation: self.Incarnation, Drained: p.Drained.Load()}
	s.Timeline, s.Trial = st.Timeline(), p.n.jobs.Trial
	if head > applied {
		s.Lag = head - applied
	}
	s.Sessions = st.CountSessionsOn(p.n.id)
	if f := p.n.front.Load(); f != nil {
		s.Clients = f.Sessions()
	}
	s.Ready, s.Failing, s.Idle = p.n.isReady(), p.n.health.Failing(), p.Idle()
	s.NoSIP = !p.n.cfg.HasSIP()
	s.Problems, s.Unchecked = p.n.Problems(), p.n.health.Unchecked()
	if p.Disputed() == "" && !p.n.isStranded() && !p.n.isFenced() { // otherwise the check nodes does not look either
		s.Network, s.Relayed = p.Views()
	}
	s.Symptoms = health.Symptoms(p.n.health.Errors)
	return s
}

// Digest returns the hashes by which this node is compared with others. A copied room state is left out.
func (p adminPool) Digest(ctx context.Context, at event.Offset) (adminapi.Digest, error) {
	copied := p.n.views.StateIsCopied()
	d, err := p.n.comparer.Digest(ctx, at)
	if copied {
		d.State = ""
	}
	return d, err
}

// Projections returns the state of this node's derived data.
func (p adminPool) Projections() []adminapi.ProjectionStatus { return p.n.views.Status(p.n.id) }

// Rebuild makes derived data of this node again.
func (p adminPool) Rebuild(ctx context.Context, name string) error {
	return p.n.views.Rebuild(ctx, name)
}

// Feeds returns this node's view of the compliance feeds.
func (p adminPool) Feeds() []adminapi.FeedStatus { return p.n.archives.Status() }

func (n *Node) adminOptions() core.Options {
	o := core.Options{Pool: n.admin(), Log: n.log, Node: n.id, Logger: n.logger, Now: n.raft.Now, NewID: uuid.NewString,
		DigestMD5: n.cfg.SIP.DigestMD5, Vault: n.vault, Guard: &n.guard, SignIns: n.signIns, Admission: n.admission,
		Silent: n.members.Silent, Attempts: &n.attempts, Threads: n.views, SingleSignOn: n.provider,
		Spans:          n.views.Mentions.Rows.Spans,
		RemoteDownload: n.nodes.Download, GiveUpNode: n.giveUpNode,
		CheckDrain: n.checkDrain,

		Machine: n.machine, MayStart: n.mayStart, Look: n.health.Look, Remote: n.nodes.Status, Runs: n.raft.Runs, RemoteKeys: n.nodes.Keys, Current: n.current.Load,
		Base:    n.views.Snapshots.Before,
		History: n.views.History, Timeline: n.views.Timeline, Traces: n.views.Finder, Index: n.views.Postings.Rows,
		Search: n.views.Search, Receipts: n.purgeableUpTo,
		Files: n.files,
		FeedOps: core.FeedOps{
			Check: n.archives.Check, Replay: n.archives.Replay, ReplayRefused: n.archives.ReplayRefused,
			ReadStored: n.archives.ReadStored, Stock: n.archives.Stock, Chunk: n.archives.Chunk,
			Mailbox: n.archives.Mailbox, MoveWarning: n.archives.MoveWarning, Holdings: n.archives.Holdings,
			Adapters: n.archives.Adapters(), Locked: n.archives.Locked, Remote: admin.PeerFeeds(n.identity.PeerClient),
			MayRetire: func() error { return n.checkDeletion("nothing was retired") }, IsDemo: n.cfg.Demo,
		},
		Backups: backup.LockedSource{Source: n.backupSource(), Config: n.cfg.Backup},
		Spool:   n.spool, Directories: n.directories,
		Mail: n.mailSender(), Performer: n.board.Performer,
		Visitor: n.visitor, Relay: n.relay, PageURL: n.pageURL, Examine: examine, Minutes: n.lastHour.Minutes,
		SignInOf: browser.SignInOf, CheckVisitor: n.checkVisitor, CheckSignOn: n.checkSignOn,
		Reviews:  n.views.ReviewQueue,
		Deletion: deletionView{n},
		Lost:     n.lostByRestore,
		Policies: &n.agent.Policies,
		Trace:    n.traceSIP, RemoteTrace: n.nodes.Trace,

		AwaitChecked: n.views.AwaitChecked,
		FormatWaits:  n.agent.FormatWaits,
	}
	if n.cfg.SigningKey != "" { // config.Check has verified that it can be read
		o.Prover, o.Keys = n.prover, n.prover.Keys
	}
	if n.backups != nil {
		o.BackUp = n.backups.Now
	}
	if n.jobs.Trial {
		refuseOutsideWrites(&o)
	}
	for _, c := range n.cfg.Admin.Credentials {
		o.Credentials = append(o.Credentials, core.Credential{Name: c.Name, SHA256: c.SHA256})
	}
	return o
}

// traceSIP is admin.Options.Trace.
func (n *Node) traceSIP(ctx context.Context, r siptrace.NodeRequest, emit func(siptrace.Record) error) error {
	f := n.front.Load()
	if f == nil {
		return chat.Refuse(chat.CodeUnavailable, "it does not serve SIP clients now")
	}
	return f.Trace(ctx, r, emit)
}

// spool keeps imports on the data's disk. The one for temporary files is often small, or in memory.
func (n *Node) spool() (dir string, free uint64) {
	room, err := disk.Of(n.cfg.Data)
	if err != nil { // not all systems tell
		room.Free = math.MaxInt64
	}
	return n.cfg.Data, room.Free
}

// machine returns what a node knows about its machine.
func (n *Node) machine(ctx context.Context, m adminapi.Member) (adminapi.Machine, error) {
	if m.ID != n.id {
		if m.HTTPS == "" {
			return adminapi.Machine{}, fmt.Errorf("%s has not contacted %s yet", m.ID, n.id)
		}
		return n.nodes.Machine(ctx, m)
	}
	out := adminapi.Machine{Node: n.id, Certificate: n.identity.NotAfter().Unix(), PublicCertificate: n.publicEnd(), SpareVoters: n.members.SpareVoters(), Unusual: n.cfg.Unusual()}
	out.Backup, out.Alike = n.backupStatus(), n.cfg.Alike()
	out.Settings, out.Ineffective = n.drift.Own(), n.ineffectiveSettings
	out.Jobs = health.Jobs{Runner: &n.jobs}.Report(n.id)
	out.LastBackup, out.OtherWriters = n.backupHistory.Known(), n.otherWriters()
	// The accounts are not named, because an operator may read this but may not list users.
	if !n.cfg.Demo && len(demo.Exposed(n.views.State(), n.vault)) > 0 {
		out.Unusual = append(out.Unusual,
			"demo accounts still have the password that everybody knows; disable them, or set other passwords. "+
				"'parley manual administer/security' lists them")
	}
	if r, err := disk.Of(n.cfg.Data); err == nil {
		out.DiskFree, out.DiskSize = r.Free, r.Total
	}
	copies, _ := aside.Unused(n.cfg.Data) // the health checks report a directory that cannot be read
	for _, path := range copies {
		out.SetAside = append(out.SetAside, filepath.Base(path))
	}
	out.GrowthPerDay, out.GrowthDays = n.growth.PerDay()
	out.ClockMS = time.Now().UnixMilli()
	return out, nil
}
