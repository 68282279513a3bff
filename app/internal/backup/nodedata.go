package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"parley/app/internal/backup/internal/prepared"
	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/base/durable"
	"parley/log"
	"parley/log/event"
	"parley/raftnode"
)

// StartFile is in the directory of each node of a restored pool, next to its configuration. With it and the backup,
// RestoreNode makes the node's data on another machine. It has no secret.
const StartFile = "restore.json"

const startFormat = 1

// start is what all nodes of a restored pool must agree on.
type start struct {
	Format   int               `json:"parley_restore"`
	Timeline uint64            `json:"timeline"` // of the backup
	End      Mark              `json:"end"`      // of the history that is taken from the backup
	Members  []raftnode.Server `json:"members"`
	Opening  []byte            `json:"opening"` // the first batch of the new timeline
	Trial    bool              `json:"trial"`
}

// fill makes the data directories of all nodes from an advanced directory, which it uses up. timeline is that of the
// backup.
func (r *Restored) fill(
	ctx context.Context, p *pooldir.Pool, history string, timeline uint64, now time.Time,
) (err error) {
	nodes := make([]config.Config, len(p.Nodes))
	for i, n := range p.Nodes {
		if nodes[i], err = n.Load(nil); err != nil {
			return err
		}
	}
	st := start{Format: startFormat, Timeline: timeline, End: r.Mark, Trial: r.Trial}
	for _, peer := range nodes[0].Peers {
		member := raftnode.Server{ID: event.NodeID(peer.ID), Addr: peer.Addr, Standby: peer.Standby}
		st.Members = append(st.Members, member)
	}
	if st.Opening, err = r.opening(p, st.Members, now); err != nil {
		return err
	}
	content, err := json.Marshal(st)
	if err != nil {
		return err
	}
	for i, c := range nodes {
		if i < len(nodes)-1 {
			err = prepared.Clone(ctx, history, c.Data, nil, func(error) {})
		} else {
			err = prepared.Move(history, c.Data)
		}
		if err == nil {
			err = st.begin(c)
		}
		if err == nil {
			err = os.WriteFile(filepath.Join(filepath.Dir(p.Nodes[i].Config), StartFile), content, 0o600)
		}
		if err != nil {
			return fmt.Errorf("make the data of node %s: %w", c.Node, err)
		}
	}
	return nil
}

// begin begins the new timeline in a node's data directory, which has the history.
func (st *start) begin(c config.Config) error {
	if st.Trial {
		if err := datadir.MarkTrial(c.Data); err != nil {
			return err
		}
	}
	l, err := log.Open(filepath.Join(c.Data, datadir.Log), log.Options{})
	if err != nil {
		return err
	}
	err = raftnode.Restore(filepath.Join(c.Data, datadir.Raft), l, st.Members, st.Opening)
	if err := errors.Join(err, l.Close()); err != nil {
		return err
	}
	return claim(c)
}

// claim records that the data belongs to a node of the new pool, so that one of the old pool refuses it.
func claim(c config.Config) error {
	authorities, err := pki.Authorities(c.TLS.CA)
	if err != nil {
		return err
	}
	owner := datadir.Owner{Node: event.NodeID(c.Node), PoolURI: c.PoolURI, Authorities: authorities}
	_, err = datadir.Claim(c.Data, owner)
	return err
}

// NodeRestoring says what RestoreNode makes.
type NodeRestoring struct {
	Start string // the node's StartFile
	// Config is the node's. Its CA certificate must exist. Its data directory must be new or empty.
	Config   config.Config
	Key      *Key
	Prepared string // as in Restoring
	Notify   Notify
}

// RestoreNode makes the data directory that Restore has made for a node, on another machine. It selects the timeline.
func (s *Set) RestoreNode(
	ctx context.Context, o NodeRestoring, progress func(done, total event.Offset),
) (out Advanced, err error) {
	st, err := readStart(o.Start, event.NodeID(o.Config.Node))
	if err != nil {
		return out, err
	}
	s.Select(st.Timeline)
	if last := s.Last(); last == nil || last.To.Entry < st.End.Entry {
		return out, fmt.Errorf("%s does not reach event %d of timeline %d; give the backup from which the pool was "+
			"restored, with all its files", s.Dir, st.End.Event, st.Timeline)
	}
	data := o.Config.Data
	if err := checkOutside(data, o.Prepared); err != nil {
		return out, err
	}
	err = buildIn(data, func(work string) error {
		o.Config.Data = filepath.Join(work, "data")
		end := Moment{Event: st.End.Event, lastEntry: st.End.Entry}
		step := advancing{dir: o.Config.Data, at: end, key: o.Key, progress: progress}
		if out, err = s.advanceFrom(ctx, o.Prepared, step, o.Notify); err != nil {
			return explainDamage(o.Prepared, err)
		}
		if !out.same(st.End) {
			return fmt.Errorf("%s has another history than the restored pool; give the backup from which that pool "+
				"was restored", s.Dir)
		}
		if err := st.begin(o.Config); err != nil {
			return explainDamage(o.Prepared, err)
		}
		return settle(o.Config.Data, data, datadir.Raft)
	})
	if err != nil {
		return out, err
	}
	return out, errors.Join(os.Chmod(data, 0o700), durable.Sync(data)) //nolint:gosec // a directory
}

func readStart(name string, node event.NodeID) (st start, err error) {
	const advice = "copy the node's directory again from the machine on which the pool was restored"
	content, err := os.ReadFile(name)
	if err != nil {
		return st, fmt.Errorf("%w; %s", err, advice)
	}
	err = json.Unmarshal(content, &st)
	isNode := func(m raftnode.Server) bool { return m.ID == node }
	switch {
	case st.Format > startFormat:
		return st, fmt.Errorf("%s was written by a newer version of parley; use that version", name)
	case err != nil || !st.opensAtEnd():
		return st, fmt.Errorf("%s is damaged; %s", name, advice)
	case !slices.ContainsFunc(st.Members, isNode):
		return st, fmt.Errorf("the pool of %s has no node %s; %s", name, node, advice)
	}
	return st, nil
}

// opensAtEnd reports whether the opening batch is intact and continues the history.
func (st *start) opensAtEnd() bool {
	b, _, err := decode(new(event.Auditor), &log.Record{Index: st.End.Entry + 1, Data: st.Opening})
	return err == nil && b.Base == st.End.Event+1 && b.Prev.String() == st.End.Chain
}
