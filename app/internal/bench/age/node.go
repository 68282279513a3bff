package age

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/bench/company"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/siptest"
)

// pollEvery is rare enough that the questions add little to the processor time of a node.
const pollEvery = 100 * time.Millisecond

// node is a process of `parley serve`.
type node struct {
	*process
	settings config.Config
	api      *apiclient.Client
	applied  event.Offset // the last event that awaitProjections has seen in a projection
}

// startNode starts a node of the pool in a directory, and returns when it is ready.
func startNode(ctx context.Context, ps *processes, program, dir, name string) (*node, error) {
	return startNodeWith(ctx, ps, program, dir, name, pooldir.ConfigFile)
}

// startNodeWith is startNode with another configuration file in the node's directory.
func startNodeWith(ctx context.Context, ps *processes, program, dir, name, configFile string) (*node, error) {
	file := pooldir.Node{Config: filepath.Join(dir, name, configFile)}
	settings, err := file.Load(nil)
	if err != nil {
		return nil, err
	}
	n := &node{settings: settings}
	if n.api, err = apiclient.New(apiclient.Options{Dir: dir, Server: name}); err != nil {
		return nil, err
	}
	if n.process, err = ps.start(ctx, program, "serve", "--config", file.Config); err != nil {
		return nil, err
	}
	return n, n.await(ctx, func() (bool, error) { return n.isReady(ctx), nil })
}

// await polls a condition for as long as the node runs.
func (n *node) await(ctx context.Context, condition func() (bool, error)) error {
	for range wait.NowAndTicks(ctx, pollEvery) {
		if n.hasEnded() {
			return errors.Join(fmt.Errorf("node %s has ended", n.settings.Node), n.wait())
		}
		if met, err := condition(); met || err != nil {
			return err
		}
	}
	return ctx.Err()
}

func (n *node) isReady(ctx context.Context) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+n.settings.Listen.Ops+"/readyz", nil)
	if err != nil {
		return false
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}

// awaitProjections returns when every projection has read the whole log.
func (n *node) awaitProjections(ctx context.Context) error {
	return n.await(ctx, func() (bool, error) {
		var all []adminapi.ProjectionStatus
		if err := n.api.Do(ctx, apiclient.Get(nil, "projections"), &all); err != nil {
			if errors.Is(err, apiclient.ErrUnavailable) { // a busy node is not ready for a moment
				return false, nil
			}
			return false, err
		}
		for _, p := range all {
			n.applied = max(n.applied, p.Offset)
			if p.State == "stopped" {
				return false, fmt.Errorf("the projection %s has stopped: %s", p.Projection, p.LastError)
			}
		}
		isBehind := func(p adminapi.ProjectionStatus) bool { return p.Lag > 0 || p.State != "running" }
		return !slices.ContainsFunc(all, isBehind), nil
	})
}

// awaitIdle returns when the node uses less than a tenth of a core, so that its earlier work is not measured again.
func (n *node) awaitIdle(ctx context.Context) error {
	const window = time.Second
	return n.await(ctx, func() (bool, error) {
		before, _ := n.usage()
		err := wait.Sleep(ctx, window)
		after, _ := n.usage()
		return after-before < window/10, err
	})
}

// chat has a person sign in with a password, join a room, read its history and post.
func (n *node) chat() error {
	room := chat.RoomURI(company.Domain, company.RoomID(exportedRoom))
	client := siptest.Dial(siptest.Options{Addr: n.settings.Listen.SIP, User: company.User(0).Address(),
		Password: company.Password, NTLM: true, Timeout: stopWithin})
	defer client.Close()
	client.SignIn().Join(room)
	history := client.History(room, 1)
	status := client.Post(room, "Is everything back?")
	if err := client.Err(); err != nil {
		return fmt.Errorf("chat on node %s: %w", n.settings.Node, err)
	}
	if len(history) == 0 || status != http.StatusOK {
		return fmt.Errorf("chat on node %s: the history has %d messages, and a post got the status %d",
			n.settings.Node, len(history), status)
	}
	return nil
}
