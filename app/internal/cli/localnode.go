package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"parley/app/internal/cli/setup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/datadir/aside"
	"parley/app/internal/datadir/orders"
	"parley/app/internal/datadir/stopped"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/base/wait"
	"parley/log/event"
)

const (
	// answerWithin is how long a node may take to notice an order, or be away for a restart.
	answerWithin = time.Minute
	// othersWithin is how long a command waits for the same command on other machines. A script may run them in turn.
	othersWithin = 3 * time.Second
)

// errNodeExited means that the node has ended before it acted on an order. The order is withdrawn.
var errNodeExited = errors.New("the node has stopped, and nothing was changed; see its server log")

// againIfNodeExits repeats a step once if the node was just exiting. The step then finds a stopped node.
func againIfNodeExits(step func() error) error {
	if err := step(); !errors.Is(err, errNodeExited) {
		return err
	}
	return step()
}

// localNode is the node of this machine, which takes orders through its data directory.
type localNode struct {
	data   string
	id     event.NodeID   // empty: the directory is empty, and there is no configuration
	config *config.Config // nil with --data
}

// findLocalNode returns the node of --data, of --config, of --dir, or else that of the package.
func (a *app) findLocalNode(data string) (n localNode, err error) {
	if a.Server != "" && a.Server != a.Env("PARLEY_SERVER") { // the variable is for all commands
		return n, shell.Usagef("--server has no effect, so nothing was done: this command changes the files of the " +
			"node on this machine. Run it on that node, without --server")
	}
	n.data = data
	if data == "" {
		c, err := a.localConfig()
		if err != nil {
			return n, err
		}
		n = localNode{data: c.Data, id: event.NodeID(c.Node), config: &c}
	}
	if err := stopped.CheckDataDir(n.data); err != nil {
		return n, err
	}
	if n.data, err = filepath.Abs(n.data); err != nil {
		return n, err
	}
	if identity, err := datadir.Read(n.data); err == nil && n.id == "" {
		n.id = identity.Node
	}
	return n, nil
}

func (a *app) localConfig() (c config.Config, err error) {
	load := func(file string) (config.Config, error) {
		return config.Load(config.Sources{File: file, Environ: a.Environ})
	}
	inDir, installed := filepath.Join(a.Dir, pooldir.ConfigFile), filepath.Join(setup.ServiceDir, pooldir.ConfigFile)
	switch {
	case a.ConfigFile != "":
		return load(a.ConfigFile)
	case a.Dir != "" && isPresent(inDir):
		return load(inDir)
	case !isPresent(installed):
		return c, shell.Usagef("no node is installed in %s; name the node with --config FILE", setup.ServiceDir)
	}
	if c, err = load(installed); err != nil || a.Dir == "" {
		return c, err
	}
	// --dir may be the pool's directory. A mistyped one, or that of a test pool, must not lead to the installed node.
	given, _ := pki.Authorities(filepath.Join(a.Dir, pooldir.CAFile)) // what cannot be read matches nothing
	own, _ := pki.Authorities(c.TLS.CA)
	if !pki.Overlap(given, own) {
		return c, shell.Usagef("%s is neither the directory of a node, nor that of the installed node's pool; "+
			"name the node with --config FILE", a.Dir)
	}
	return c, nil
}

// isPresent also counts a file that the user may not see, so that reading it gives the right error.
func isPresent(name string) bool {
	_, err := os.Stat(name)
	return !errors.Is(err, os.ErrNotExist)
}

func (n localNode) runs() bool {
	_, running := datadir.Running(n.data)
	return running
}

// whileStopped calls do if the node is stopped, and keeps it from starting meanwhile.
func (n localNode) whileStopped(do func() error) (isStopped bool, err error) {
	defer orders.Lock(n.data)()
	if n.runs() {
		return false, nil
	}
	return true, do()
}

// startLocalNode starts a stopped node if it is the package's service, and reports whether the node runs or starts.
func (a *app) startLocalNode(ctx context.Context, n localNode) bool {
	if n.runs() {
		return true
	}
	if os.Geteuid() != 0 || !setup.IsServiceData(n.data) || !isPresent("/run/systemd/system") {
		return false
	}
	out, err := exec.CommandContext(ctx, "systemctl", "start", "--no-block", "parley").CombinedOutput()
	if err != nil {
		a.Warn(fmt.Sprintf("the service could not be started: %v: %s", err, strings.TrimSpace(string(out))))
	}
	return err == nil
}

// previewOrder asks a running node what an order would do.
func (a *app) previewOrder(ctx context.Context, n localNode, o orders.Order) (r orders.Report, err error) {
	box := orders.Previews(n.data)
	if o, err = box.Give(o, time.Now()); err != nil {
		return r, err
	}
	r, err = a.awaitReport(ctx, n, box, o, true)
	return r, errors.Join(err, box.Clear())
}

// giveOrder returns when the node has finished with an order, waits for other machines, or has to be started.
func (a *app) giveOrder(ctx context.Context, n localNode, o orders.Order) (r orders.Report, err error) {
	box := orders.Commands(n.data)
	if o, err = box.Give(o, time.Now()); err != nil {
		return r, err
	}
	if wasRunning := n.runs(); wasRunning || a.startLocalNode(ctx, n) {
		r, err = a.awaitReport(ctx, n, box, o, wasRunning)
	} else {
		r = orders.Report{Node: n.id, State: orders.Waiting, Text: "The node is stopped. Start it within an hour: " +
			"it then carries out the command, and writes the result into its server log."}
	}
	howToCancel := "To cancel the command while the node waits, delete " + box.File()
	switch {
	case errors.Is(err, context.Canceled):
		err = fmt.Errorf("%w, but the node goes on with the command for up to an hour, and writes the result into "+
			"its server log. %s", err, howToCancel)
	case r.State == orders.Waiting:
		r.Text += "\n" + howToCancel
	}
	return r, err
}

// awaitReport follows the reports on an order. Unless wasRunning is set, the node may not have started yet.
func (a *app) awaitReport(
	ctx context.Context, n localNode, box orders.Box, o orders.Order, wasRunning bool,
) (orders.Report, error) {
	var last orders.Report
	changed, seenRunning := time.Now(), time.Now()
	for range wait.Ticks(ctx, 100*time.Millisecond) {
		runs := n.runs()            // first, so that the last report of a node that has ended is read
		current, err := box.Order() // before the report, which the node writes before it removes the order
		r, unreadable := box.Report(o)
		if err = errors.Join(err, unreadable); err != nil {
			return r, err
		}
		if r.State != last.State {
			changed = time.Now()
		}
		if r.Text != last.Text && (r.State == orders.Restarting || r.State == orders.Working) {
			a.Hint("%s", r.Text)
		}
		if last = r; runs {
			seenRunning = time.Now()
		}
		switch {
		case r.State == orders.Refused && aside.Interrupted(n.data):
			return r, fmt.Errorf("a part of the data was set aside, and the command can be repeated: %s", r.Text)
		case r.State == orders.Refused:
			return r, fmt.Errorf("nothing was changed: %s", r.Text)
		case r.State == orders.Done, r.State == orders.Waiting && time.Since(changed) > othersWithin:
			return r, nil
		case current == nil || current.ID != o.ID:
			return r, errors.New("another command on this machine has replaced this one")
		case wasRunning && !runs && (r.State == "" || r.State == orders.Checking):
			return r, cmp.Or(box.Withdraw(o), errNodeExited)
		case r.State == "" && time.Since(changed) > answerWithin:
			return r, errors.Join(box.Withdraw(o), errors.New("the node does not answer, and nothing was changed. "+
				"See its server log: it may be unable to start, or still run an earlier version"))
		case time.Since(seenRunning) > answerWithin:
			return r, errors.New("the node has stopped; see its server log, and start it within an hour")
		}
	}
	return last, ctx.Err()
}

// showOrderReport prints the result of an order, and then the next steps if the order is done.
func (a *app) showOrderReport(r orders.Report, next ...string) error {
	if r.Order = ""; a.JSON {
		return a.Emit(r)
	}
	lines := strings.Split(r.Text, "\n")
	if r.State == orders.Done {
		lines = append(lines, next...)
	}
	for _, line := range lines {
		a.Say("%s", line)
	}
	return nil
}
