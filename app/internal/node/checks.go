package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"parley/app/internal/node/drift"
	"parley/app/internal/node/health"
	"parley/internal/base/jobs"
	"parley/internal/base/shortage"
	"parley/internal/base/symptom"
	"parley/internal/version"
	"parley/projections/chat"
	"parley/raftnode"
	"parley/webfront/ops"
)

// electionTakes returns how long the node stays ready without a leader: the silence that it waits for, the election,
// and the time between two checks.
func (n *Node) electionTakes() time.Duration {
	return n.cfg.Raft.HeartbeatTimeout + n.raft.Grace() + 4*time.Second
}

// checks are the conditions of /readyz: whether people can chat on this node. docs/operate/monitoring.md lists them.
func (n *Node) checks() []ops.Check {
	type check = func(context.Context) error
	quick := func(problem func() error) check { return func(context.Context) error { return problem() } }
	// unless skips a check, for a reason.
	unless := func(skip func() bool, why ops.Unchecked, run check) check {
		return func(ctx context.Context) error {
			if skip() {
				return why
			}
			return run(ctx)
		}
	}
	// given keeps a check from passing before it has what it needs to look.
	given := func(has func() bool, otherwise ops.Unchecked, run check) check {
		return func(ctx context.Context) error {
			if err := run(ctx); err != nil || has() {
				return err
			}
			return otherwise
		}
	}
	// While nodes have committed different events, the advice of some checks is wrong, and one-history says what to do.
	undisputed := func(run check) check {
		return unless(func() bool { return n.members.Disputed() != "" }, "one-history fails", run)
	}
	settled := func(run check) check {
		return given(func() bool { _, ok := n.raft.Presence(); return ok }, "the other nodes may not have answered yet", run)
	}
	withOthers := func(run check) check { return given(n.hearsOthers, "no other node answers", run) }
	secrets := new(health.Secrets)
	out := []ops.Check{
		{Name: "started", Logged: true, Run: undisputed(quick(func() error { return n.starting("the node") }))},
		{Name: "leader", Run: undisputed(ops.Tolerate(n.electionTakes, n.leaderAnswers))},
		{Name: "copied-state", GuardsData: true, Logged: true, Run: quick(n.wrongStateProblem)},
		{Name: "log", GuardsData: true, Live: true, Run: quick(n.log.Err)},
		{Name: "disk", GuardsData: true, Run: quick(health.Disk(n.cfg.Data).Problem)},
		{Name: "clock", Warn: true, Run: withOthers(quick(n.members.Clock))},
		{Name: "log-time", Warn: true, Run: quick(n.agent.LogTimeProblem)},
		{Name: "certificate", Logged: true, Run: quick(func() error { return health.Certificate(n.identity) })},
		{Name: "public-certificate", Warn: true, Run: quick(n.publicProblem)}, // failing would take all nodes out at once
		{Name: "feeds", Warn: true, Run: quick(n.feedsProblem)},
		{Name: "archive-files", Warn: true, Logged: true, Detail: n.archives.SkippedFiles,
			Run: quick(n.archives.WrongFiles)},
		{Name: "archive", Warn: true, Run: quick(n.archives.Silencing)},
		{Name: "deletion", Warn: true, Run: quick(n.deletion.Check)},
		{Name: "signing-key", Warn: true, Run: quick(n.prover.KeyMissing)}, // clients need no signatures
		{Name: "nodes-agree", Warn: true, Logged: true, Run: given(n.comparer.Compared, "the node was not compared with another one lately", quick(n.comparer.Differing))},
		{Name: "proof-index", Warn: true, Run: quick(n.agent.IndexProblem)},
		{Name: "settings", Warn: true, Run: quick(n.settingsProblem)},
		{Name: "restart", Warn: true, Run: quick(n.restartProblem)},
		{Name: "nodes", Warn: true, Logged: true, Run: undisputed(settled(quick(n.members.CheckNodes)))},
		{Name: "one-pool", Warn: true, Run: withOthers(quick(n.members.Rivals))}, // a forgotten node with an old disk must not take a pool out of service
		{Name: "drained", Logged: true, Run: quick(n.members.Draining)},          // so that load balancers leave the node out
		{Name: "files", Warn: true,
			Run: given(n.files.Counted, "the node has not gone through the list of files yet", n.filesProblem)},
		{Name: "member", Logged: true, Run: quick(n.members.Outside)},
		{Name: "one-history", GuardsData: true, Run: quick(n.members.Halted)},
		// A pool with a leader has a majority that passes this check, so it cannot take all nodes out of service.
		{Name: "vote", Logged: true, Run: undisputed(quick(n.members.Voteless))},
		{Name: "active-servers", Run: settled(quick(n.activeServersProblem))},
		{Name: "connections", Run: quick(func() error { return health.Connections(n.front.Load()) })},
		{Name: "load", Warn: true, Run: quick(n.admission.Problem)},
		{Name: "https-connections", Warn: true, Run: quick(n.httpsLimit.Problem)},
		{Name: "descriptors", Run: quick(n.descriptorsProblem)},
		{Name: "passwords", Warn: true, Run: quick(func() error { return secrets.Problem(n.views.State(), n.vault) })},
		{Name: "directory", Warn: true, Logged: true, Run: quick(n.directories.Problem), Detail: n.directories.Ages},
		{Name: "jobs", Warn: true, Run: quick(func() error { return n.jobs.Problem(jobs.DefaultCheck) })},
		{Name: "panics", Warn: true, Logged: true, Run: quick(health.Panics{Recorder: n.panics}.Problem)},
		{Name: "subjects", Warn: true, Run: quick(func() error { return health.Subjects(n.views.State()) })},
		{Name: "search", Warn: true, Run: quick(func() error { return health.Search(n.views.SearchLag()) })},
	}
	if n.provider != nil {
		out = append(out, ops.Check{Name: "sign-in-service", Warn: true, Run: quick(func() error { return health.Provider(n.provider) })})
		out = append(out, ops.Check{Name: "provider-groups", Warn: true, Run: quick(func() error {
			return health.ProviderGroups(n.views.State(), n.provider, n.cfg.OIDC.CreateAccounts)
		})})
	}
	if n.cfg.OIDC.Only {
		out = append(out, ops.Check{Name: "sign-on-only", Warn: true, Run: n.signOnOnlyProblem,
			Detail: n.describeLockouts})
	}
	if n.cfg.SIP.KerberosKeytab != "" || n.cfg.NegotiateKeytab != "" {
		out = append(out, ops.Check{Name: "kerberos", Warn: true, Run: quick(n.keytabProblem)})
	}
	if scanner := n.scannerCheck; scanner != nil {
		run := given(scanner.Probed, "clamd has not answered yet", quick(scanner.Problem))
		out = append(out, ops.Check{Name: "virus-scanner", Warn: true, Run: run})
	}
	if n.backups != nil {
		out = append(out, ops.Check{Name: "backup", Warn: true, Logged: true, Run: quick(n.backupProblem)})
	}
	for _, r := range n.views.Runners() {
		out = append(out, ops.Check{Name: "projection-" + r.Name(), Logged: true,
			Run:    quick(func() error { return health.Projection(r.Err()) }),
			Detail: func() string { return n.views.Progress(r.Name()).String() }})
	}
	for i, c := range out {
		if n.jobs.Trial && (c.Name == "feeds" || c.Name == "archive-files" || c.Name == "directory") {
			c.Run = quick(func() error { return ops.Unchecked("a trial copy archives nothing") })
		}
		named := func(ctx context.Context) error { return health.NameShortage(n.withFailingJobs(c.Name, c.Run(ctx))) }
		if c.Name != "member" && !c.Live { // that check names the cause, and the advice of the others would be wrong
			named = unless(n.isFenced, "member fails", named)
		}
		out[i].Run = unless(n.isStranded, "data fails", named) // what they would find follows from that
	}
	data := func() error { return n.withFailingJobs("data", n.whyStranded()) }
	return append(out, ops.Check{Name: "data", GuardsData: true, Logged: true, Run: quick(data)})
}

// withFailingJobs makes a check warn of its failing jobs, unless the check has found a problem itself.
func (n *Node) withFailingJobs(check string, found error) error {
	if found != nil && !errors.As(found, new(ops.Unchecked)) {
		return found
	}
	if failing := n.jobs.Problem(check); failing != nil {
		return ops.Warning(failing)
	}
	return found
}

// descriptorsProblem checks the file descriptors, and tells the other nodes if none is free.
func (n *Node) descriptorsProblem() error {
	problem := health.Descriptors{}.Problem()
	n.members.TellOutOfDescriptors(errors.Is(problem, shortage.ErrNoDescriptors))
	return problem
}

// feedsProblem names the feeds that do not archive.
func (n *Node) feedsProblem() error {
	missing, failing := drift.MissingFeeds(n.views.State(), n.cfg.Feeds), n.archives.Failing()
	if missing != nil && errors.As(failing, new(ops.Unchecked)) {
		failing = nil // it would hide the missing feeds
	}
	return errors.Join(missing, failing)
}

// filesProblem checks the shared files. Without a bucket, those that this node lacks come from the other nodes.
func (n *Node) filesProblem(ctx context.Context) error {
	err := n.files.Check(ctx)
	if n.cfg.Files.S3.Bucket != "" {
		return err
	}
	return symptom.Tag(err, symptom.About{Follows: "nodes"})
}

// hearsOthers reports whether another member answers this node.
func (n *Node) hearsOthers() bool {
	members, _ := n.raft.Presence()
	return slices.ContainsFunc(members, func(m raftnode.Presence) bool { return m.ID != n.id && m.Answers })
}

// noLeaderProblem says why the node has no leader.
func (n *Node) noLeaderProblem() error {
	err := errors.New(n.members.Leaderless())
	if len(n.raft.Forming()) > 0 || len(n.raft.Keepers()) > 0 || n.raft.Unadded() != "" || n.raft.Dataless() != "" {
		return symptom.Tag(err, symptom.About{Kind: symptom.NoPool})
	}
	return err
}

// leaderAnswers submits a command without an effect, in the way that a post goes. The leader answers it once a majority has
// confirmed that it leads.
func (n *Node) leaderAnswers(ctx context.Context) error {
	id, _, ok := n.raft.Leader()
	if !ok {
		return n.noLeaderProblem()
	}
	answer := make(chan error, 1)
	nothing := n.agent.Request(&chat.LoseNode{Node: n.id}) // incarnation 0 was replaced by the first start
	n.Submit(nothing, func(_ chat.Outcome, err error) { answer <- err })
	var err error
	select {
	case err = <-answer:
	case <-ctx.Done():
		err = ctx.Err()
	}
	unanswered := errors.Is(err, chat.ErrUnavailable) || ctx.Err() != nil
	if unanswered && id == n.id {
		return fmt.Errorf("this node leads the pool, but no majority confirms its commands, and posts wait: look at "+
			"its disk, and at the network between it and the other voters: %w", err)
	}
	if unanswered {
		return fmt.Errorf("%s leads the pool but does not answer, and posts wait: look at its log messages, and at the network between it and %s; `parley pool transfer` lets another node lead: %w", id, n.id, err)
	}
	return nil // a refusal is an answer too
}

// registerMetrics registers the metrics of the parts that are open from the start to the end.
func (n *Node) registerMetrics(openApprovals func() int) {
	gauge := func(name, help string, value func() float64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, value)
	}
	build := version.Get()
	n.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "parley_build_info", Help: "Always 1. The labels name the program that runs.",
		ConstLabels: prometheus.Labels{"version": build.Version, "revision": build.Commit, "goversion": build.Go}}, func() float64 { return 1 }))
	n.registry.MustRegister(slices.Concat(n.raft.Collectors(), n.views.Collectors(), n.signIns.Collectors(), n.browserMetrics.Collectors())...)
	n.registry.MustRegister(n.views.ReviewMetrics(n.raft.Now)...)
	n.registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
		n.log.Metrics(), n.members, n.directories, health.Disk(n.cfg.Data),
		gauge("parley_requests_waiting", "Requests of users, administrators and this node that have no answer yet.",
			func() float64 { return float64(n.router.Waiting()) }),
		gauge("parley_approvals_waiting", "Requests that wait for a second administrator, and have not lapsed.",
			func() float64 { return float64(openApprovals()) }),
		gauge("parley_proof_index_wrong_roots",
			"Roots of the verifiable index in the audit log that differ from this node's.",
			func() float64 { return float64(n.views.ProofIndex.Rows.Checks().Wrong) }),
		gauge("parley_certificate_not_after_seconds", "When the certificate of this node expires, as a Unix time.",
			func() float64 { return float64(n.identity.NotAfter().Unix()) }),
		gauge("parley_upgrade_unfinished", "1 while the pool uses an older format than this program's newest.",
			func() float64 {
				if n.current.Load() && n.views.State().Format() != chat.NewestFormat() {
					return 1
				}
				return 0
			}),
		gauge("parley_proof_key_missing", "1 while this node does not have the key that signs checkpoints, so that it cannot sign any.",
			func() float64 {
				if n.prover.KeyMissing() != nil {
					return 1
				}
				return 0
			}))
}

// starting returns an error until the node is ready for the first time. who names the node in it.
func (n *Node) starting(who string) error {
	select {
	case <-n.ready:
		return nil
	default:
		return chat.Refuse(chat.CodeUnavailable, "%s is not ready yet: %s", who, n.Waits())
	}
}

// Waits says, for people, why a node is not ready yet.
func (n *Node) Waits() string {
	return cmp.Or(n.members.Waits(), n.agent.FormatWaits(), n.views.Behind(),
		"the pool has not yet noted the start of this node")
}

// isReady reports whether no health check fails: the node serves clients, and its vote counts if it has one. This is
// the only meaning of "ready": a new condition belongs in checks.
func (n *Node) isReady() bool { return n.health.IsReady() }

// Problems returns the health checks that fail or warn, each with its reason.
func (n *Node) Problems() []string { return n.health.Problems() }

// Alive reports whether the node gets on with its work: its log can be written, and its room state has moved since the last
// call, or has all that was committed then. A node that hangs may also not answer. One that has no leader, or is cut off
// from the others, is alive: a new start would not help it.
func (n *Node) Alive() bool {
	return n.pulse.Beats(n.views.Rooms.Offset(), n.log.Head().Offset) && n.log.Err() == nil
}

// activeServersProblem reports that no node accepts new SIP clients. That does not concern a node without SIP.
func (n *Node) activeServersProblem() error {
	if !n.cfg.HasSIP() {
		return nil
	}
	return n.members.NoActiveServer()
}
