package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/ediscovery"
	"parley/app/internal/heap"
	"parley/app/internal/node/archives"
	"parley/app/internal/node/compare"
	"parley/app/internal/node/delegation"
	"parley/app/internal/node/directories"
	"parley/app/internal/node/filereading"
	"parley/app/internal/node/health"
	"parley/app/internal/node/tracing"
	"parley/app/internal/node/views"
	"parley/app/internal/pki"
	"parley/compliance"
	"parley/internal/base/panics"
	"parley/internal/front/access/signins"
	"parley/internal/front/admission"
	"parley/internal/front/filereader"
	"parley/internal/front/httpd/proxies"
	"parley/internal/storage/destination"
	"parley/log"
	"parley/log/blobs"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/webfront/admin"
	"parley/webfront/browser"
	"parley/webfront/files"
)

// Open starts a node. It returns before the node is ready, because that needs a leader and so other nodes.
// adapters are further archive adapters, which have passed archives.CheckAdded.
func Open(cfg config.Config, logger *slog.Logger, adapters ...compliance.Kind) (*Node, error) {
	return openWithTiming(cfg, logger, adapters, programTiming())
}

func openWithTiming(cfg config.Config, logger *slog.Logger, adapters []compliance.Kind, times timing) (*Node, error) {
	n, err := open(cfg, logger, adapters, times)
	if errors.Is(err, projections.ErrDamaged) {
		logger.Warn("the projections of this node are damaged; it rebuilds them from the log", keyError, err)
		return open(cfg, logger, adapters, times)
	}
	return n, err
}

func open(cfg config.Config, logger *slog.Logger, adapters []compliance.Kind, times timing) (*Node, error) {
	n := &Node{cfg: cfg, id: event.NodeID(cfg.Node), logger: logger, timing: times,
		adapters: adapters, raftUp: make(chan struct{}), ready: make(chan struct{}), done: make(chan struct{})}
	n.ineffectiveSettings = cfg.Ineffective(time.Now())
	n.panics = panics.NewRecorder(logger)
	n.registry = health.NewRegistry(n.panics)
	n.proxies = proxies.New(proxies.Settings{TrustedProxies: cfg.Proxies(), ProxyProtocol: cfg.ProxyProtocol,
		ForwardedHeader: cfg.ForwardedHeader}, logger, n.panics)
	n.guard.LimitLoopback = !cfg.Limits.ExemptLoopback
	n.browserMetrics = browser.NewMetrics()
	n.run, n.cancel = context.WithCancel(panics.NewContext(context.Background(), n.panics))
	n.unfenced, n.endJobs = context.WithCancel(n.run)
	n.admission = admission.New(n.catchUp)
	n.admission.WatchMemory(heap.Full)
	n.registry.MustRegister(n.admission.Collectors()...)
	n.registry.MustRegister(health.Jobs{Runner: &n.jobs}, health.Panics{Recorder: n.panics})
	steps := []func() error{n.openData, n.openRaft, n.openSettings, n.openFiles,
		n.openReaders, n.openProvider, n.openBackups, n.openPublic, n.openWeb}
	for _, step := range steps {
		if err := step(); err != nil {
			ctx, cancel := context.WithTimeout(context.Background(), closeWithin)
			defer cancel()
			return nil, errors.Join(err, n.close(ctx))
		}
	}
	n.startJobs(n.run, n.startupJobs())
	n.members.Tell(n.Addresses(), false)
	n.vital(n.start)
	n.followOrders()
	n.background(n.watchFence)
	return n, nil
}

// closeWithin limits the closing of a node's parts after a failed start.
const closeWithin = 5 * time.Second

// claimData checks that the data directory belongs to this node, before anything in it is opened for writing.
func (n *Node) claimData() (err error) {
	if n.identity, err = pki.LoadIdentity(n.cfg.TLS.CA, n.cfg.TLS.Cert, n.cfg.TLS.Key); err != nil {
		return err
	}
	n.nodes = admin.NewNodes(n.identity.PeerClient)
	if err := compare.Quarantined(n.cfg.Data); err != nil {
		return err
	}
	o := datadir.Owner{Node: event.NodeID(n.cfg.Node), PoolURI: n.cfg.PoolURI}
	if n.cfg.Domain == config.Default().Domain { // the default may mean that the key is not set; the log has the real domain
		o.PoolURI = ""
	}
	if o.Authorities, err = n.identity.Authorities(); err != nil {
		return err
	}
	n.claimed, err = datadir.Claim(n.cfg.Data, o)
	if err == nil {
		err = n.fenceTrial()
	}
	if err != nil {
		return err
	}
	for _, d := range []string{datadir.Log, datadir.Views, datadir.Raft, datadir.Search} {
		if err := os.MkdirAll(filepath.Join(n.cfg.Data, d), 0o700); err != nil {
			return err
		}
	}
	return nil
}

// openStores opens the log, and what is derived from it.
func (n *Node) openStores() (err error) {
	if n.tracer, err = tracing.Open(n.cfg.Tracing, n.id, n.logger); err != nil {
		return err
	}
	if n.log, err = log.Open(filepath.Join(n.cfg.Data, datadir.Log), log.Options{Logger: n.logger}); err != nil {
		return fmt.Errorf("open the log: %w", datadir.Damaged(n.cfg.Data, err))
	}
	n.views, err = views.Open(n.run, n.cfg.Data, n.log, n.logger, peopleWaiting{n.admission}, n.applied)
	if err != nil {
		return err
	}
	context.AfterFunc(n.run, heap.AddCache(n.views.DropCaches))
	n.deletion = n.newDeletionGuard()
	n.registry.MustRegister(n.deletion.Collector())
	if n.tracer != nil {
		n.tracer.ID = func(o *chat.Origin) event.CommandID { return n.views.State().StoredID(o) }
	}
	return nil
}

// openFiles opens the service for the files that users share.
func (n *Node) openFiles() error {
	store, err := blobs.Open(filepath.Join(n.cfg.Data, datadir.Files))
	if err != nil {
		return fmt.Errorf("open the contents of the files that users share: %w", err)
	}
	c := files.Config{Store: store, Index: n.views.Files.Rows, Settled: func(ctx context.Context) error { return n.views.Files.WaitFor(ctx, n.log.Head().Offset) },
		Members: n.members.ForFiles, Client: n.nodes.Client, Blocked: n.cfg.Files.Blocked, Unscanned: n.cfg.Files.AcceptUnscanned, Logger: n.logger}
	c.Keeps = func(room event.RoomID) []event.Keep {
		s := n.views.State()
		return append(s.KeepsOfUploads(room), s.Shortest(room).Keeps(s.At())...)
	}
	if a := n.cfg.Files.Clamd; a != "" {
		c.Scan = files.Clamd(a)
		n.scannerCheck = &files.ScannerCheck{Scan: c.Scan}
		c.ScannerCheck = n.scannerCheck
	}
	if c.Bucket, err = n.cfg.Files.S3.Open(); err != nil {
		return fmt.Errorf("files.s3: %w", err)
	}
	n.destinations = destination.NewGuard(n.cfg.Data, n.logger)
	n.destinations.Log, n.destinations.Node, n.destinations.Trial = auditLog{n}, n.cfg.Node, n.jobs.Trial
	n.destinations.IsCluster = func() bool { return len(n.raft.Status()) > 1 }
	c.Destinations = n.destinations
	c.PausedSince = n.pausedSince
	c.LogTime = func() event.Time { return n.views.State().At() }
	c.InReview = n.views.IsUploadInReview
	c.Now = func() time.Time { return n.timing.clock().UTC() }
	c.Withheld = func() ([]event.FileID, error) { return n.archives.WithheldFiles(n.run) }
	cache := filepath.Join(n.cfg.Data, datadir.Cache)
	n.fileReader = filereader.New(filereader.Config{CacheDir: cache, Logger: n.logger})
	n.registry.MustRegister(filereading.Metrics{List: n.views.Files.Rows})
	n.files = files.New(c)
	return nil
}

// openReaders opens the parts that need the log, its views and the pool.
func (n *Node) openReaders() error {
	n.views.Now = n.raft.Now
	n.signIns = signins.New(n.id, n.backend(), n.logger)
	n.signIns.Load(n.cfg.Data)
	n.archives = &archives.Archives{Config: &n.cfg, Log: n.log, Views: n.views, Files: n.files, Pool: n.agent, Now: n.raft.Now, Logger: n.logger}
	n.prover = &ediscovery.Prover{Node: n.id, Log: n.log, Index: n.views.Postings.Rows, Views: n.views,
		Base: n.views.CheckedSnapshot, Receipts: n.views.Receipts.Rows,
		Files: n.files, Keys: pki.KeyFile(n.cfg.SigningKey), Static: n.cfg.Feeds, Adapter: n.archives.Adapter, Spool: n.spool}
	n.prover.AwaitReceipts, n.prover.Suspected = n.views.Receipts.WaitFor, n.suspectedLosses
	n.archives.Added, n.archives.Spool, n.prover.Shared = n.adapters, n.spool, n.archives.SharedFiles()
	n.prover.CommitIndex, n.prover.Trial = n.agent.CommitIndex, n.jobs.Trial
	n.archives.Prove, n.archives.Destinations, n.archives.Members = n.proveDeliveries, n.destinations, n.members.Members
	n.archives.Nodes, n.archives.Peers, n.archives.Drained = n.nodes, n.members, &n.members.Drained
	n.comparer = &compare.Comparer{Node: n.id, Data: n.cfg.Data, Log: n.log, Views: n.views, Others: n.members.Others,
		Ask: n.nodes.Digest, Logger: n.logger, Busy: n.admission.Busy}
	n.directories = &directories.Runner{Pool: n.admin(), Self: n.agent.Request(nil).Origin, Vault: n.vault,
		Admission: n.admission, Others: n.members.Others, Ask: n.nodes.Directories, Log: n.log, Logger: n.logger}
	n.directories.Load(n.cfg.Data)
	n.board = &delegation.Board{Node: n.id, Pool: n.members, Logger: n.logger}
	return n.archives.Open(n.registry)
}
