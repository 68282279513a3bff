// Package drift records the pool-wide settings of a node in the audit log, and compares them with those of the other
// nodes. A running node tells the digest of its settings. For a node that is down, its record in the log counts.
package drift

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"parley/app/internal/config"
	"parley/internal/base/panics"
	"parley/internal/base/wait"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/ops"
)

// Peer is what a node knows about another member from its own contact with it.
type Peer struct {
	ID     event.NodeID
	Digest string // of its settings, as it has told since this node started; empty: it has told none
	// Awaited says that the peer has not answered, and that this node has only just begun to ask.
	Awaited bool
}

// Watcher records and compares the settings for one node. The caller sets the exported fields.
type Watcher struct {
	Node   event.NodeID
	Read   func() config.Settings // returns the result of config.PoolWide, which changes with the files of secrets
	Tell   func(digest string)    // tells the other nodes of new settings
	State  func() *chat.State
	Peers  func() []Peer
	Submit func(context.Context, chat.Command) (chat.Outcome, error)
	// Ask calls a peer for its settings, which the log may not have yet.
	Ask func(context.Context, event.NodeID) (config.Settings, error)

	mu      panics.Mutex
	own     config.Settings // the last result of Read
	asked   map[event.NodeID]config.Settings
	refusal error // why the pool does not record own
}

// askWithin is how long a peer may take to answer.
const askWithin = 5 * time.Second

// Refresh reads the node's settings, and tells the other nodes if they are new. The caller calls it once before all
// other methods.
func (w *Watcher) Refresh() {
	own := w.Read()
	w.mu.Lock()
	isNew := w.own == nil || !maps.Equal(w.own, own)
	w.own = own
	w.mu.Unlock()
	if isNew {
		w.Tell(own.Digest())
	}
}

// Own returns the node's settings.
func (w *Watcher) Own() config.Settings {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.own
}

// Record records the node's settings, if they are new. It returns when that is done or refused, or when ctx ends.
// Problem reports a refusal.
func (w *Watcher) Record(ctx context.Context) {
	own := w.Own()
	if maps.Equal(w.State().NodeSettings(w.Node), own) {
		return
	}
	var record chatcmd.RecordSettings
	for _, key := range slices.Sorted(maps.Keys(own)) {
		record.Settings = append(record.Settings, event.SettingChange{Key: key, New: own[key]})
	}
	_, err := w.Submit(ctx, &record)
	for errors.Is(err, chat.ErrUnavailable) && wait.Moment(ctx) == nil {
		_, err = w.Submit(ctx, &record)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.refusal = err
}

// Update records the settings if they have changed, and asks the peers whose settings the log lacks.
func (w *Watcher) Update(ctx context.Context) error {
	w.Refresh()
	w.Record(ctx)
	for _, p := range w.Peers() {
		if p.Digest != "" && w.settingsOf(w.State(), p) == nil {
			w.ask(ctx, p.ID)
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.refusal
}

// ask keeps the answer of a peer. Without an answer the peer stays unknown, which Problem and Objection report.
func (w *Watcher) ask(ctx context.Context, id event.NodeID) {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	if settings, err := w.Ask(ctx, id); err == nil {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.asked == nil {
			w.asked = map[event.NodeID]config.Settings{}
		}
		w.asked[id] = settings
	}
}

// settingsOf returns the settings of a peer, or nil if they are not known.
func (w *Watcher) settingsOf(s *chat.State, p Peer) config.Settings {
	recorded := config.Settings(s.NodeSettings(p.ID))
	if p.Digest == "" {
		return recorded
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, candidate := range []config.Settings{w.own, recorded, w.asked[p.ID]} {
		if candidate != nil && candidate.Digest() == p.Digest {
			return candidate
		}
	}
	return nil
}

// comparison is the result of one look at all members.
type comparison struct {
	differences []config.Difference
	unknown     []string // peers that are about to tell their settings
	silent      []string // peers that are down, and have left no record
}

func (w *Watcher) compare() (c comparison) {
	s := w.State()
	byNode := map[string]config.Settings{string(w.Node): w.Own()}
	for _, p := range w.Peers() {
		settings := w.settingsOf(s, p)
		_, hasRun := s.Node(p.ID)
		switch {
		case p.Digest == "" && !hasRun: // it was only added
		case p.Digest == "" && p.Awaited, p.Digest != "" && settings == nil: // its record may be outdated
			c.unknown = append(c.unknown, string(p.ID))
		case settings == nil:
			c.silent = append(c.silent, string(p.ID))
		default:
			byNode[string(p.ID)] = settings
		}
	}
	c.differences = config.Differences(byNode)
	return c
}

// Problem is the health check: it names the keys in which the nodes differ.
func (w *Watcher) Problem() error {
	c := w.compare()
	w.mu.Lock()
	refusal := w.refusal
	w.mu.Unlock()
	switch {
	case len(c.differences) > 0:
		return differ(c.differences)
	case refusal != nil:
		return fmt.Errorf("the audit log lacks the settings of this node: %w", refusal)
	case len(c.unknown)+len(c.silent) > 0:
		return notKnownYet(append(c.unknown, c.silent...))
	}
	return nil
}

// Objection returns why nothing may be deleted automatically: the nodes differ, or may differ, in a key that governs a
// deletion.
func (w *Watcher) Objection() error {
	c := w.compare()
	governing := slices.DeleteFunc(c.differences, func(d config.Difference) bool { return !d.GovernsDeletion() })
	switch {
	case len(governing) > 0:
		return differ(governing)
	case len(c.silent) > 0:
		return fmt.Errorf("the settings of %s are not known yet: start each node that is down, or remove it "+
			"from the pool", strings.Join(c.silent, ", "))
	case len(c.unknown) > 0:
		return notKnownYet(c.unknown)
	}
	return nil
}

func notKnownYet(nodes []string) error {
	return ops.Unchecked("the settings of " + strings.Join(nodes, ", ") + " are not known yet")
}

func differ(differences []config.Difference) error {
	var texts []string
	for _, d := range differences {
		texts = append(texts, d.String())
	}
	return fmt.Errorf("%s: give all nodes the same settings, and restart those that you change",
		strings.Join(texts, "; "))
}
