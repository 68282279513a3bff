package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/setup"
	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/ops/rolling"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// askNodeWithin limits the question to a running node, which runs the installed program twice to answer it.
const askNodeWithin = time.Minute

// serviceProblems returns what the service would find wrong with a configuration that is right for the caller. pool is
// the directory whose token may ask the running node; empty: the node is not asked.
func (a *app) serviceProblems(ctx context.Context, file string, c *config.Config, pool string) []*config.Problem {
	pid, running := datadir.Running(c.Data)
	if running && pid == os.Getppid() { // the node itself runs this check, before a restart
		return nil
	}
	if problems := setup.UnreadableByService(file, c); len(problems) > 0 || !running || pool == "" {
		return problems
	}
	err := askNode(ctx, pool, c.Node)
	refusal, refused := errors.AsType[*adminapi.Problem](err)
	switch {
	case err == nil || refused && refusal.Cause == chat.CauseSharedProcess:
	case errors.Is(err, chat.ErrConflict):
		return []*config.Problem{{Key: "node", Text: err.Error()}}
	default:
		a.Warn(fmt.Sprintf("the running node %s could not be asked whether it would start again: %v", c.Node, err))
	}
	return nil
}

func askNode(ctx context.Context, pool, node string) error {
	ctx, cancel := context.WithTimeout(ctx, askNodeWithin)
	defer cancel()
	client, err := apiclient.New(apiclient.Options{Dir: pool, Server: node})
	if err != nil {
		return err
	}
	return client.Do(ctx, rolling.WouldStart(event.NodeID(node)), nil)
}

// poolToAsk returns the pool directory that has a configuration file, or nothing. It also returns nothing to the
// service's own user: the check is right for that user already, and a node that is asked runs it as that user.
func poolToAsk(file string, c *config.Config) string {
	if uid, ok := datadir.OwnerID(c.Data); !ok || uid == os.Geteuid() {
		return ""
	}
	return poolWithFile(file)
}

// poolWithFile returns the pool directory that has a configuration file, or nothing.
func poolWithFile(file string) string {
	file, err := filepath.Abs(file)
	if err != nil {
		return ""
	}
	for _, dir := range []string{filepath.Dir(file), filepath.Dir(filepath.Dir(file))} {
		p, err := pooldir.Open(dir)
		if err != nil {
			continue
		}
		for _, n := range p.Nodes {
			if n.Config == file {
				return dir
			}
		}
	}
	return ""
}
