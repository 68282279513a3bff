package node

import (
	"context"
	"slices"
	"time"

	"parley/app/internal/node/health"
	"parley/internal/admin/adminapi"
	"parley/internal/base/jobs"
	"parley/internal/views/policycache"
	"parley/internal/views/reviews"
)

// This is the table of background jobs. A part with its own intervals returns its rows itself.
// docs/reference/jobs.md lists all jobs.

const (
	twiceASecond     = time.Second / 2
	fourTimesASecond = time.Second / 4
)

// StartJobs runs jobs until the node stops or is fenced.
func (n *Node) StartJobs(table ...jobs.Job) { n.startJobs(n.unfenced, table) }

func (n *Node) startJobs(ctx context.Context, table []jobs.Job) {
	for _, job := range table {
		if alter := n.timing.alterJob; alter != nil {
			job = alter(n.id, job)
		}
		n.jobs.Start(ctx, job)
	}
}

// startupJobs returns the jobs that already run while the node waits for a leader and catches up.
func (n *Node) startupJobs() []jobs.Job {
	agent := n.agent
	table := []jobs.Job{
		{Name: "data-directory", Does: "checks that the data directory is still there",
			Every: time.Second, Run: jobs.Infallible(n.checkData), Problem: n.whyStranded, Check: "data"},
		{Name: "certificate", Does: "logs problems of the node's certificate",
			Every: 5 * time.Second, Run: health.WatchCertificate(n.identity, n.logger), Check: "certificate"},
		{Name: "ca-changes", Does: "stores new CAs in the data directory",
			Every: time.Minute, StartsLate: true, Run: health.FollowAuthorities(n.identity, n.cfg.Data, n.claimed)},
		{Name: "absent-nodes", Does: "probes the other nodes, and logs those that do not answer",
			Every: time.Second, Run: n.members.Watch(n.logger, n.isOutOfPool)},
		{Name: "progress", Does: "measures and logs the progress of long steps",
			Every: time.Second, Run: n.views.ReportProgress()},
		{Name: "people-count", Does: "counts the people in rooms for the console",
			Every: 30 * time.Second, Run: jobs.Infallible(n.lastHour.CountPeople)},
		{Name: "snapshots", Does: "writes snapshots of the room state",
			Run: n.writeSnapshots, Problem: n.views.Snapshots.Err},
		{Name: "lost-nodes", Does: "ends the sessions of lost nodes", Every: twiceASecond, LeaderOnly: true,
			Run: agent.WhileDeciding(agent.RecordLostNodes), Reset: agent.ForgetSilentNodes},
		{Name: "older-nodes", Does: "lets a node of an older release lead a pool that is too old for this one",
			Every: 2 * time.Second, LeaderOnly: true, Run: agent.WhileDeciding(agent.YieldToOlderNodes)},
		{Name: "command-key", Does: "renews the key that identifies repeated commands",
			Every: twiceASecond, LeaderOnly: true, Run: agent.WhileServing(agent.RenewCommandKey)},
		{Name: "wall-crossings", Does: "ends wall crossings whose time is over",
			Every: twiceASecond, LeaderOnly: true, Confidential: true, Run: agent.WhileServing(agent.EndCrossings)},
		{Name: "guests", Does: "disables guests at their end date",
			Every: time.Second, LeaderOnly: true, Run: agent.WhileServing(agent.EndGuests)},
	}
	if n.provider != nil {
		table = append(table, n.provider.Job(4*time.Second))
	}
	if n.scannerCheck != nil {
		table = append(table, n.scannerCheck.Job())
	}
	return append(table, n.signIns.Jobs()...)
}

// jobTable returns the jobs that begin when the node is ready.
func (n *Node) jobTable() []jobs.Job {
	return slices.Concat(
		n.poolJobs(),
		n.complianceJobs(),
		n.optionalJobs(),
		n.webJobs(),
		n.archives.Jobs(n.deletion.Check),
		n.backups.Jobs(),
		n.backupHistory.Jobs(),
		n.files.Jobs(n.agent, n.archives.Delivered),
		n.fileReadingJobs(),
	)
}

func (n *Node) poolJobs() []jobs.Job {
	return []jobs.Job{
		{Name: "rejoin", Does: "brings the node back after the pool has recorded it as lost",
			Every: fourTimesASecond, Run: n.returnToPool},
		{Name: "rollbacks", Does: "records that the pool runs on an old copy of its data",
			Every: fourTimesASecond, Run: n.recordRollback, Check: "deletion"},
		{Name: "old-histories", Does: "records that nodes went on after a recovery had left them out",
			Every: time.Second, Run: n.recordOldHistories()},
		{Name: "late-destinations", Does: "checks archives and backups that were away at the start",
			Every: time.Second, StartsLate: true, Run: n.compareLateDestinations()},
		{Name: "clock-leaps", Does: "records leaps of the clock",
			Every: twiceASecond, Run: n.agent.RecordClockLeaps},
		{Name: "settings", Does: "records the node's settings and compares them",
			Every: time.Second, Run: n.drift.Update, Check: "settings"},
		{Name: "disk-growth", Does: "measures how fast the data disk fills",
			Every: time.Hour, Run: n.measureDisk},
		{Name: "login-throttling", Does: "asks the other nodes for wrong passwords",
			Every: time.Second, Run: n.members.HearOfGuesses(n.nodes, &n.guard)},
		{Name: "directory-results", Does: "asks the other nodes for the results of directory syncs",
			Every: 5 * time.Second, Run: n.directories.Share},
		n.board.Job(),
		{Name: adminapi.JobDirectorySync, Does: "syncs a directory when that is due",
			Every: time.Second, HangsAfter: jobs.Never, LeaderOnly: true, Outside: true, Check: "directory",
			Assigned: n.board.Performs(adminapi.JobDirectorySync),
			Subjects: n.directories.Scheduled, RunFor: n.directories.SyncWhenDue, ProblemOf: n.directories.LastError},
	}
}

func (n *Node) complianceJobs() []jobs.Job {
	periods := &reviews.Scheduler{Pool: n.agent, Vault: n.vault, Now: n.raft.Now, Logger: n.logger}
	every := n.cfg.Retention.Every
	return []jobs.Job{
		n.retentionJob(),
		{Name: "erasure", Does: "erases the texts of removed messages",
			Retry: time.Minute, Deletes: true, RunsWhilePaused: true, Run: n.erase},
		{Name: "leftovers", Does: "erases texts of removed rooms, replaced messages and cleared profiles",
			Every: every, StartsLate: true, Retry: min(every, time.Minute), HangsAfter: jobs.Never,
			LeaderOnly: true, Deletes: true, Confidential: true, Run: n.erasureExecutor().EraseLeftovers},
		{Name: "person-erasure", Does: "erases what the erasure of a person, or a removal in a pause, has left",
			Every: every, Retry: min(every, time.Minute), HangsAfter: jobs.Never,
			LeaderOnly: true, Deletes: true, Confidential: true, Run: n.erasureExecutor().Continue},
		{Name: "hold-conversations", Does: "adds earlier direct conversations and group members to legal holds",
			Every: 5 * time.Second, Rest: 10, Retry: 10 * time.Second, HangsAfter: jobs.Never,
			LeaderOnly: true, Confidential: true, Run: n.completeHolds()},
		{Name: "forwards", Does: "records the forwards among imported messages and those of earlier releases",
			Every: fourTimesASecond, HangsAfter: jobs.Never, LeaderOnly: true, Run: n.completeForwards},
		{Name: policycache.Job, Does: "compiles the terms of content policies",
			Every: time.Second, Confidential: true, Run: n.agent.CompilePolicies},
		{Name: "review-periods", Does: "closes the review periods of supervisions",
			Every: time.Second, LeaderOnly: true, Confidential: true, Run: periods.ClosePeriods},
		{Name: "index-roots", Does: "records the daily root of the verifiable index",
			Every: time.Minute, StartsLate: true, Retry: time.Minute, HangsAfter: jobs.Never,
			LeaderOnly: true, Run: n.commitIndexRoot, Check: "proof-index"},
	}
}

// optionalJobs returns the jobs that depend on the configuration.
func (n *Node) optionalJobs() (table []jobs.Job) {
	if every := n.cfg.Scrub.Every; every > 0 {
		table = append(table, jobs.Job{Name: "log-scrub", Does: "searches the audit log for damage",
			Every: every, Retry: min(every, time.Minute), HangsAfter: jobs.Never, Run: n.scrubLog()})
	}
	if n.cfg.Scrub.CompareEvery > 0 {
		table = append(table, jobs.Job{Name: "node-comparison", Does: "compares the node's data with the other nodes",
			Run: n.compareNodes, Problem: n.comparer.Differing, Check: "nodes-agree"})
	}
	if n.acme != nil {
		table = append(table, jobs.Job{Name: "acme", Does: "renews the public certificate",
			Every: time.Second, Outside: true, Run: n.acme.Keep, Problem: n.acme.Problem, Check: "public-certificate"})
	}
	return table
}
