package stopped

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"golang.org/x/mod/semver"

	"parley/app/internal/datadir"
	"parley/internal/base/class"
	"parley/log"
	"parley/log/event"
	"parley/raftnode"
	"parley/raftnode/evidence"
)

// Found describes the data in one directory.
type Found struct {
	Node   event.NodeID `json:"node"`
	Data   string       `json:"data"`
	Entry  event.Index  `json:"entry"`  // the last entry
	Events event.Offset `json:"events"` // events that can have been acknowledged
	At     string       `json:"at"`     // time of the last event
}

// Survey says what is left of a pool, and how it would continue after a recovery.
type Survey struct {
	Found    []Found
	Domain   string
	Best     int                 // index of the directory whose log the pool would use
	Recovery event.PoolRecovered // without the reason
	Rejoin   []event.NodeID      // other nodes whose directories were given; they keep these
	members  []raftnode.Server
	others   []Place // where the members answered whose directories were not given

	survivors []event.NodeID // see Keep
	expires   time.Time

	// EndsWayBack says that earlier releases can read the log now, but not after the recovery.
	EndsWayBack bool
}

// Place is an address of a node.
type Place struct {
	Node event.NodeID `json:"node"`
	Addr string       `json:"address"`
}

func (p Place) String() string { return fmt.Sprintf("%s answers at %s", p.Node, p.Addr) }

const askWithin = 2 * time.Second

// Answering returns the other nodes that run, as far as it can be seen from here: something accepts connections at their addresses. The
// pool may be alive then, and must not be recovered.
func (s Survey) Answering(ctx context.Context) (out []Place) {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	answers := make([]bool, len(s.others))
	var work sync.WaitGroup
	for i, p := range s.others {
		work.Go(func() {
			if conn, err := new(net.Dialer).DialContext(ctx, "tcp", p.Addr); err == nil {
				answers[i] = conn.Close() == nil
			}
		})
	}
	work.Wait()
	for i, p := range s.others {
		if answers[i] {
			out = append(out, p)
		}
	}
	return out
}

// places returns the addresses of the members whose directories were not given: those in the membership, and those that the stopped
// nodes remember.
func places(members []raftnode.Server, all []evidence.Node) (out []Place) {
	for _, m := range members {
		if slices.ContainsFunc(all, func(n evidence.Node) bool { return n.ID == m.ID }) {
			continue
		}
		at := []Place{{m.ID, m.Addr}}
		for _, n := range all {
			if p := (Place{m.ID, n.Others[m.ID].Addr}); p.Addr != "" && !slices.Contains(at, p) {
				at = append(at, p)
			}
		}
		out = append(out, at...)
	}
	return out
}

// Look examines the directories and writes nothing.
func Look(dirs []string) (s Survey, err error) {
	var all []evidence.Node
	defer func() {
		for _, n := range all {
			err = errors.Join(err, n.Log.Close())
		}
	}()
	for _, data := range dirs {
		n, lost, err := open(data)
		if errors.Is(err, log.ErrInUse) {
			return s, class.Errorf(log.ErrInUse, "a running node uses %s; a recovery needs stopped nodes. "+
				"Stop it only if `parley pool status` shows that the pool has lost its majority", data)
		}
		if err != nil {
			return s, err
		}
		all = append(all, n)
		if lost != nil {
			return s, fmt.Errorf("%w. A pool cannot continue with this directory. If no other one is left, `parley backup create --data %s BACKUP` saves what can be read of its log, "+
				"and `parley backup restore` makes a new pool from that backup", lost, data)
		}
		if n.ID == "" {
			return s, fmt.Errorf("%s does not name its node, because an older version wrote it. Start the node once with this version, and stop it", data)
		}
	}
	if err := onePool(all); err != nil {
		return s, err
	}
	e, err := evidence.Weigh(all)
	if err != nil {
		return s, fmt.Errorf("%w. These directories do not belong together. Give only those with the log that the pool must use, and keep the others", err)
	}
	s.Best = e.Best
	for _, n := range all {
		if _, err := n.Log.Assume(n.Log.LastIndex()); err != nil {
			return s, fmt.Errorf("%s: %w", n.Name, err)
		}
		h := n.Log.Head()
		s.Found = append(s.Found, Found{Node: n.ID, Data: n.Name, Entry: n.Log.LastIndex(), Events: h.Offset, At: h.At.String()})
	}
	best := all[e.Best]
	if best.Log.LastIndex() == 0 {
		return s, fmt.Errorf("the log in %s is empty, so a pool cannot continue with it; leave this directory out", best.Name)
	}
	members, err := best.Members()
	if err != nil {
		return s, err
	}
	// The best node continues alone, and the others join it again: a node with a shorter log votes by the old membership.
	if !slices.ContainsFunc(members, func(m raftnode.Server) bool { return m.ID == best.ID }) {
		return s, fmt.Errorf("%s has the most complete log, but its node %s is not in the pool, because it was removed or never added; leave this directory out", best.Name, best.ID)
	}
	s.members, s.others = members, places(members, all)
	s.Recovery.Kept = []event.NodeID{best.ID}
	voters := 0
	var able []event.NodeID
	for _, m := range members {
		at := slices.IndexFunc(all, func(n evidence.Node) bool { return n.ID == m.ID })
		if at >= 0 && m.ID != best.ID {
			s.Rejoin = append(s.Rejoin, m.ID)
		}
		if m.Standby {
			continue
		}
		voters++
		if at >= 0 && all[at].Voteless == "" {
			able = append(able, m.ID)
		}
		if m.ID != best.ID {
			s.Recovery.Lost = append(s.Recovery.Lost, m.ID)
		}
	}
	// Only the operator knows that a single server is on an old copy of its disk.
	s.Recovery.RolledBack = len(members) == 1
	if len(able) > voters/2 && !s.Recovery.RolledBack {
		return s, fmt.Errorf("a majority of the voters is left: start %s, and the pool continues by itself", event.And(able))
	}
	for _, n := range all {
		for id, other := range n.Others {
			if slices.Contains(s.Recovery.Lost, id) && !slices.Contains(s.Rejoin, id) && other.Last.Index > best.Log.LastIndex() {
				s.Recovery.Missing = max(s.Recovery.Missing, uint64(other.Last.Index-best.Log.LastIndex()))
			}
		}
	}
	if s.EndsWayBack, err = EndsWayBack(best.Log); err != nil {
		return s, fmt.Errorf("%s: %w", best.Name, err)
	}
	s.Recovery.After = best.Log.LastTime()
	run, err := best.Log.Read(1, 1)
	if err != nil || len(run) == 0 {
		return s, errors.Join(err, fmt.Errorf("the log in %s has no events, so there is nothing to recover", best.Name))
	}
	if f, ok := run[0].Event.(*event.PoolFormed); ok {
		s.Domain = f.Domain
	}
	return s, nil
}

// EndsWayBack reports whether earlier releases can read a log now, but not after a recovery.
func EndsWayBack(l *log.Log) (bool, error) {
	oldest, err := l.OldestRelease(l.LastIndex())
	needed := event.Since(&event.PoolRecovered{Timeline: 1}) // a recovery raises an older format
	return semver.Compare(oldest, needed) < 0, err
}

// Recover makes the best node continue the pool. It changes only the directory of that node.
func (s Survey) Recover(reason string) (err error) {
	data := s.Found[s.Best].Data
	l, err := log.Open(filepath.Join(data, datadir.Log), log.Options{CacheBytes: cacheBytes})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	r := s.Recovery
	r.Reason = reason
	r.IDFloor = event.IDFloorAt(event.Time(time.Now().UnixNano()))
	r.Timeline = 1 // asks for a new timeline, whose number the leader chooses
	return raftnode.RecoverWithSurvivors(filepath.Join(data, datadir.Raft), l, s.members, r, s.survivors, s.expires)
}
