package company

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/base/wait"
	"parley/internal/version"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode"
	"parley/raftnode/router"
	"parley/raftnode/submit"
)

// standIn replaces a node that the machine has no processors for. To the leader it is that node: it has its
// certificate, is a member of the pool, takes every entry of the log, and forwards commands. But it has no projections
// and no clients.
type standIn struct {
	id          event.NodeID
	incarnation event.Incarnation
	log         *log.Log
	router      *submit.Router
}

// OnlyFirstVotes returns the founders of a pool with stand-ins. A stand-in cannot decide commands, so it must not lead.
func OnlyFirstVotes(peers []config.Peer) []config.Peer {
	peers = slices.Clone(peers)
	for i := range peers {
		peers[i].Standby = i > 0
	}
	return peers
}

// startStandIn starts the stand-in for a node of the pool in dir, and records its start. It runs until the process
// ends.
func startStandIn(ctx context.Context, dir string, node int) (*standIn, error) {
	pool, err := pooldir.Open(dir)
	if err != nil {
		return nil, err
	}
	cfg, err := pool.Nodes[node].Load(nil)
	if err != nil {
		return nil, err
	}
	s := &standIn{id: event.NodeID(cfg.Node)}
	const cache = 1 << 20 // nothing reads the log
	s.log, err = log.Open(filepath.Join(cfg.Data, datadir.Log),
		log.Options{FS: unsyncedFS{vfs.Default}, CacheBytes: cache, EntryBytes: cache})
	if err != nil {
		return nil, err
	}
	member, err := s.joinPool(&cfg)
	if err != nil {
		return nil, err
	}
	s.router = router.New(submit.Routes(member, nil, nil))
	return s, s.recordStart(ctx)
}

func (s *standIn) joinPool(cfg *config.Config) (*raftnode.Node, error) {
	identity, err := pki.LoadIdentity(cfg.TLS.CA, cfg.TLS.Cert, cfg.TLS.Key)
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(cfg.Data, datadir.Raft)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", cfg.Listen.Peer)
	if err != nil {
		return nil, err
	}
	var founders []raftnode.Server
	for _, p := range OnlyFirstVotes(cfg.Peers) {
		founders = append(founders, raftnode.Server{ID: event.NodeID(p.ID), Addr: p.Addr, Standby: p.Standby})
	}
	client := func(to event.NodeID) *tls.Config { return identity.PeerClient(string(to)) }
	return raftnode.Open(raftnode.Config{
		ID: s.id, Dir: dir, Log: s.log, Bootstrap: founders, Fresh: identity.Fresh(),
		Network: raftnode.TLS(listener, identity.PeerServer(), client), Advertise: cfg.Self().Addr,
		Logger: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError})),
		Fatal:  func(error) { os.Exit(1) }, // the logger has the cause, and the benchmark fails with this process
	})
}

// recordStart waits until the pool is formed, and begins an incarnation.
func (s *standIn) recordStart(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := s.log.WaitFor(ctx, 1); err != nil {
		return fmt.Errorf("the stand-in for %s has got no event from the leader: %w", s.id, err)
	}
	for {
		out, err := s.do(chat.Request{Origin: s.ownOrigin(), Command: &chat.StartNode{Version: version.Number}})
		s.incarnation = event.Incarnation(out.Result.Epoch)
		if !errors.As(err, new(busy)) || wait.Moment(ctx) != nil {
			return err
		}
	}
}

// ownOrigin is the origin of commands in the name of the node.
func (s *standIn) ownOrigin() chat.Origin {
	return chat.Origin{By: event.NodePrincipal(s.id), Node: s.id}.AsPool()
}

// do submits requests in order, without waiting in between. It returns the outcome of the last one, or the first error.
func (s *standIn) do(requests ...chat.Request) (last chat.Outcome, err error) {
	errs, done := make([]error, len(requests)), make(chan struct{})
	var answered atomic.Int32
	for i, r := range requests {
		s.router.Submit(r, func(out chat.Outcome, err error) {
			errs[i] = err
			if i == len(requests)-1 {
				last = out
			}
			if int(answered.Add(1)) == len(requests) {
				close(done)
			}
		})
	}
	<-done
	for _, err := range errs {
		switch {
		case err == nil:
		case chat.AsRefusal(err).Code == chat.CodeUnavailable:
			return last, fmt.Errorf("%w: %w", busyFor(""), err)
		default:
			return last, err
		}
	}
	return last, nil
}

// unsyncedFS skips the syncs of a stand-in's log. They would delay the real node, which has the same disk.
type unsyncedFS struct{ vfs.FS }

// Create implements vfs.FS.
func (fs unsyncedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return unsynced(fs.FS.Create(name, category))
}

// ReuseForWrite implements vfs.FS.
func (fs unsyncedFS) ReuseForWrite(old, name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return unsynced(fs.FS.ReuseForWrite(old, name, category))
}

func unsynced(file vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	return unsyncedFile{file}, nil
}

type unsyncedFile struct{ vfs.File }

func (unsyncedFile) Sync() error     { return nil }
func (unsyncedFile) SyncData() error { return nil }
