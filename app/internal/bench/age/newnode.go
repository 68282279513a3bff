package age

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"

	"go.yaml.in/yaml/v3"

	"parley/app/internal/datadir"
	"parley/app/internal/pooldir"
	"parley/internal/base/wait"
)

func (t *trial) addNode(ctx context.Context) error {
	_, err := t.timeNewNode(ctx, "a new node", "n2")
	return err
}

// addNodeWithoutCopies times a new node that gets only the log. The first node tells it an HTTPS address that belongs
// to the benchmark, where nobody answers.
func (t *trial) addNodeWithoutCopies(ctx context.Context) error {
	if err := t.settle(ctx); err != nil {
		return err
	}
	settings := t.node.settings
	_, port, err := net.SplitHostPort(settings.Listen.HTTPS)
	if err != nil {
		return err
	}
	deadEnd, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort("127.0.0.2", port))
	if err != nil {
		return err
	}
	defer deadEnd.Close()
	go hangUpOnCallers(deadEnd)
	const file = "without-copies.yaml"
	self := map[string]string{"id": firstNode, "addr": settings.Self().Addr, "https": deadEnd.Addr().String()}
	if err := errors.Join(t.stopFirstNode(), t.writeSettingsWithPeer(file, self)); err != nil {
		return err
	}
	if t.node, err = startNodeWith(ctx, &t.processes, t.program, t.pool, firstNode, file); err != nil {
		return err
	}
	copied, err := t.timeNewNode(ctx, "a new node without copies", "n3")
	if err == nil && copied {
		err = errors.New("the new node has copied projections")
	}
	return errors.Join(err, t.stopFirstNode())
}

func hangUpOnCallers(l net.Listener) {
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		_ = conn.Close() // nothing was written
	}
}

// writeSettingsWithPeer writes a second configuration file for the first node.
func (t *trial) writeSettingsWithPeer(file string, peer map[string]string) error {
	text, err := os.ReadFile(filepath.Join(t.pool, firstNode, pooldir.ConfigFile))
	if err != nil {
		return err
	}
	var settings map[string]any
	if err := yaml.Unmarshal(text, &settings); err != nil {
		return err
	}
	settings["peers"] = []any{peer}
	if text, err = yaml.Marshal(settings); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(t.pool, firstNode, file), text, 0o600)
}

// timeNewNode adds a node, and removes it again. copied says whether it had unchecked copies when it was ready.
func (t *trial) timeNewNode(ctx context.Context, task, name string) (copied bool, err error) {
	if err := errors.Join(t.settle(ctx), wait.Sleep(ctx, min(t.options.Rest, archivesCheckedAfter))); err != nil {
		return false, err
	}
	var n *node
	c, err := t.measureSettled(ctx, func() error {
		err := t.parley(ctx, "pool", "add", name, "--force")
		if err == nil {
			n, err = t.startAndChat(ctx, t.pool, name)
		}
		return err
	})
	if err != nil {
		return false, err
	}
	reminders, err := filepath.Glob(filepath.Join(n.settings.Data, datadir.Views, "copy-*"))
	if err != nil {
		return false, err
	}
	copied = len(reminders) > 0
	t.options.Progress("age: %s has copied projections: %t", name, copied)
	wall, cpu, peak := c.figures(task + " until it is ready")
	wall.AtMost = 5 * 60
	t.add(wall, cpu, peak)
	if err := errors.Join(t.reportCatchUp(ctx, n, task, c), n.stop()); err != nil {
		return copied, err
	}
	return copied, errors.Join(t.parley(ctx, "pool", "remove", name, "--force"), os.RemoveAll(n.settings.Data))
}
