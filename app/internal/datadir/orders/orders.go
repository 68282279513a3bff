// Package orders passes an operator's command to the node of a data directory, through files in that directory. That
// works without a leader and without a token: whoever can write to the disk has the authority. A running node notices
// an order within a second, and a stopped node at its next start.
package orders

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"parley/internal/base/durable"
	"parley/log/event"
)

// Lifetime is how long a node follows an order. A forgotten order must not take effect weeks later.
const Lifetime = time.Hour

// Action is what an order asks for.
type Action string

// The actions.
const (
	Recover Action = "recover"
	Rejoin  Action = "rejoin"
)

// Order is an operator's command.
type Order struct {
	ID     string    `json:"id"`
	Action Action    `json:"action"`
	Given  time.Time `json:"given"`

	Survivors []event.NodeID `json:"survivors,omitempty"` // sorted
	Domain    string         `json:"domain,omitempty"`    // as the operator has typed it
	Reason    string         `json:"reason,omitempty"`

	SetAside bool `json:"set_aside,omitempty"` // whatever is known about the history
}

// Expired reports whether the order is too old, or the clock was put back so far that its age is unknown.
func (o Order) Expired(now time.Time) bool { return now.Sub(o.Given).Abs() > Lifetime }

// State says how far a node is with an order.
type State string

// The states.
const (
	Checking   State = "checking"   // the node asks the other nodes
	Waiting    State = "waiting"    // for the same command on other machines
	Restarting State = "restarting" // the node's next start changes the data directory
	Working    State = "working"
	Done       State = "done"
	Refused    State = "refused"
)

// Report is the answer of a node to an order.
type Report struct {
	Order string       `json:"order,omitempty"` // its ID
	Node  event.NodeID `json:"node"`
	State State        `json:"state"`
	Text  string       `json:"text"`

	Domain      string       `json:"pool,omitempty"`
	Continues   event.NodeID `json:"goes_on_with,omitempty"`  // the survivor with the longest log
	Entry       event.Index  `json:"entry,omitempty"`         // the end of that log before the recovery
	After       string       `json:"missing_after,omitempty"` // the time of the last event that is kept
	EndsWayBack bool         `json:"ends_way_back,omitempty"`

	Copy *Copy `json:"set_aside,omitempty"`
}

// Copy describes data that was set aside.
type Copy struct {
	Dir string `json:"dir"`
	// Compared says that the numbers are known.
	Compared bool         `json:"compared"`
	Common   event.Offset `json:"last_common_event"`
	Messages uint64       `json:"messages"` // that the pool lacks
}

// Final reports whether the node has finished with the order.
func (r Report) Final() bool { return r.State == Done || r.State == Refused }

// Box holds one order and the report on it. A new order replaces the earlier one.
type Box struct{ order, report string }

// Commands returns the box for the order that a node carries out.
func Commands(dir string) Box { return box(dir, "order") }

// Previews returns the box for an order that a node only describes. So a preview replaces no order that waits.
func Previews(dir string) Box { return box(dir, "preview") }

func box(dir, name string) Box {
	return Box{filepath.Join(dir, name+".json"), filepath.Join(dir, name+"-report.json")}
}

// Files returns the names of the files that this package writes into a data directory.
func Files() []string {
	commands, previews := Commands(""), Previews("")
	return []string{commands.order, commands.report, previews.order, previews.report, rejoinFile}
}

// File returns the path of the order. Deleting it cancels an order that waits.
func (b Box) File() string { return b.order }

// Give stores an order, and returns it with its ID and time.
func (b Box) Give(o Order, now time.Time) (Order, error) {
	o.ID, o.Given = rand.Text(), now
	return o, write(b.order, o)
}

// Order returns the order that is not finished yet, or nil.
func (b Box) Order() (*Order, error) {
	var o Order
	if found, err := read(b.order, &o); !found || o.ID == "" {
		return nil, err
	}
	if r, err := b.Report(o); err != nil || r.Final() {
		return nil, errors.Join(err, b.Withdraw(o)) // the node ended between the two writes of Answer
	}
	return &o, nil
}

// Report returns the newest report on an order. Its state is empty if the node has not seen the order.
func (b Box) Report(o Order) (Report, error) {
	var r Report
	if found, err := read(b.report, &r); !found || r.Order != o.ID {
		return Report{}, err
	}
	return r, nil
}

// Answer stores a report. A final report ends the order.
func (b Box) Answer(o Order, r Report) error {
	r.Order = o.ID
	if err := write(b.report, r); err != nil || !r.Final() {
		return err
	}
	return b.Withdraw(o)
}

// Withdraw removes an order, unless another one has replaced it.
func (b Box) Withdraw(o Order) error {
	var stored Order
	if found, err := read(b.order, &stored); !found || stored.ID != o.ID {
		return err
	}
	return remove(b.order)
}

// Clear removes the order and the report.
func (b Box) Clear() error { return errors.Join(remove(b.order), remove(b.report)) }

func remove(name string) error {
	if err := os.Remove(name); !errors.Is(err, fs.ErrNotExist) {
		return errors.Join(err, durable.Sync(filepath.Dir(name)))
	}
	return nil
}

// read reports whether a file exists. A damaged file leaves into empty, so nothing is done by it.
func read[T any](name string, into *T) (found bool, err error) {
	content, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return false, nil
	}
	var whole T
	if json.Unmarshal(content, &whole) == nil {
		*into = whole
	}
	return err == nil, err
}

// write replaces a file atomically. The file belongs to the owner of its directory, even if root writes it.
func write(name string, value any) error {
	dir := filepath.Dir(name)
	f, err := os.CreateTemp(dir, "."+filepath.Base(name)+".*")
	if err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	err = errors.Join(giveToOwnerOf(dir, f), json.NewEncoder(f).Encode(value), f.Sync(), f.Close())
	if err == nil {
		err = os.Rename(f.Name(), name)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("write %s: %w", name, err), os.Remove(f.Name()))
	}
	return durable.Sync(dir)
}

func giveToOwnerOf(dir string, f *os.File) error {
	info, err := os.Stat(dir)
	if err != nil {
		return err
	}
	owner, known := info.Sys().(*syscall.Stat_t)
	if !known || os.Geteuid() != 0 {
		return nil
	}
	return f.Chown(int(owner.Uid), int(owner.Gid))
}

// Lock keeps a node from opening its data directory while a command works on it, and the other way round. systemd
// starts a failed node again every few seconds. If the directory cannot be locked, only the log's own lock protects it.
func Lock(dir string) (unlock func()) {
	f, err := os.Open(dir)
	if err != nil {
		return func() {}
	}
	for errors.Is(syscall.Flock(int(f.Fd()), syscall.LOCK_EX), syscall.EINTR) {
	}
	return func() { _ = f.Close() } // nothing was written
}
