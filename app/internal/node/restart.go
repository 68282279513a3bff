package node

import (
	"context"
	"errors"
	"fmt"

	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/node/compare"
	"parley/app/internal/node/health"
	"parley/app/internal/pki"
	"parley/log/event"
	"parley/projections/chat"
)

// Restarter restarts the process of a node.
type Restarter struct {
	// Next lets the installed program check the configuration, and returns what the node would start with.
	Next func(context.Context) (Next, error)
	// Changed returns the keys in which the configuration file now differs from what the node runs with. It may be nil.
	Changed func() ([]string, error)
	// Begin ends the process and starts it again.
	Begin func()
}

// Next is what a node would start with.
type Next struct {
	Version string
	Config  *config.Config // nil: only the installed program can read it
}

// OnRestart lets administrators restart this node.
func (n *Node) OnRestart(r Restarter) { n.restart.Store(&r) }

var errSharedProcess = chat.Refuse(chat.CodeConflict,
	"the node runs in one process with other nodes: stop this process, and start it again").
	Because(chat.CauseSharedProcess, "")

// Restart returns the function that restarts the node, if the pool goes on meanwhile.
func (p adminPool) Restart() (begin func(), err error) {
	r := p.n.restart.Load()
	if r == nil {
		return nil, errSharedProcess
	}
	return r.Begin, p.n.members.MayStop()
}

// mayStart refuses the restart of a node that would stay down.
func (n *Node) mayStart(ctx context.Context) error {
	r := n.restart.Load()
	if r == nil || r.Next == nil {
		return errSharedProcess
	}
	oldest, err := n.views.OldestRelease()
	if err != nil {
		return err
	}
	next, err := r.Next(ctx)
	if err == nil {
		err = next.follows(&n.cfg, oldest)
	}
	if err == nil {
		err = n.dataAllowsStart(next)
	}
	if err != nil {
		return chat.Refuse(chat.CodeConflict, "%s would not start again: %v", n.id, err)
	}
	return nil
}

// dataAllowsStart returns what a start would find wrong with the data directory and its disk.
func (n *Node) dataAllowsStart(next Next) error {
	dir := n.cfg.Data
	if next.Config != nil {
		dir = next.Config.Data
	}
	if err := n.kept(); err != nil {
		return err
	}
	if err := compare.Quarantined(dir); err != nil {
		return err
	}
	if err := health.Disk(dir).Full(); err != nil { // whatever has filled the disk may take the reserve too
		return err
	}
	return datadir.Restartable(dir)
}

// follows finds what a check of the configuration alone cannot: whether it fits the pool, the data and the machine of a node that runs.
func (next Next) follows(now *config.Config, format string) error {
	if !event.Knows(next.Version, "v"+format) {
		return fmt.Errorf("the installed program has version %s, and the pool's data need %s or later", next.Version, format)
	}
	c := next.Config
	if c == nil {
		return nil
	}
	if c.Node != now.Node {
		return fmt.Errorf("its configuration now calls it %s", c.Node)
	}
	id, err := pki.LoadIdentity(c.TLS.CA, c.TLS.Cert, c.TLS.Key)
	if err != nil {
		return err
	}
	owner := datadir.Owner{Node: event.NodeID(c.Node)}
	if owner.Authorities, err = id.Authorities(); err != nil {
		return err
	}
	return errors.Join(datadir.Claimable(c.Data, owner), tryPorts(now, c))
}
