// Package core has what all routes of the admin API share: the declaration of a route, authentication and rights, query
// parameters, the record of privileged reads, and the way of a change through preview, approval and confirmation.
// It has no routes of its own.
package core

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"parley/internal/admin/objects"
	"parley/internal/past/recipients"
	"parley/internal/views/mentionnames"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
)

// Server is what the handlers of all routes use.
type Server struct {
	*Options
	Env           objects.Env
	ConfirmWithin time.Duration                // how long to wait until other nodes have applied a change
	Rebuilds      chan struct{}                // has an element for each past state that is being built
	EffectBudget  int                          // messages that the preview of one change may read
	NamesByHash   map[[sha256.Size]byte]string // the credentials of the configuration, by the hash of the token

	Received *recipients.Cache // for searches
	names    mentionnames.Cache
}

// New returns a Server that keeps o, and fills in its defaults.
func New(o *Options) (*Server, error) {
	if o.Guard == nil {
		o.Guard = new(passwords.Guard)
	}
	a := &Server{
		Options:       o,
		Env:           objects.Env{History: o.History, DigestMD5: o.DigestMD5, Vault: o.Vault, Traces: o.Traces},
		ConfirmWithin: confirmWithin,
		Rebuilds:      make(chan struct{}, MaxRebuilds),
		EffectBudget:  maxEffectReading,
		Received:      recipients.NewCache(o.Now),
		NamesByHash:   map[[sha256.Size]byte]string{},
	}
	for _, c := range o.Credentials {
		b, err := hex.DecodeString(c.SHA256)
		if err != nil || len(b) != sha256.Size {
			return nil, fmt.Errorf("the credential of %s is not a SHA-256 in hex (64 digits)", c.Name)
		}
		a.NamesByHash[[sha256.Size]byte(b)] = c.Name
	}
	return a, nil
}

// maxBody is the default limit for the body of a request in bytes. A list of 10,000 principals fits.
const maxBody = 1 << 20

// Attribute keys of log lines.
const (
	KeyAdmin  = "admin"
	KeyAction = "action"
	KeyNode   = "member"
	KeyErr    = "error"
)

// MaxRebuilds is the maximum number of past states that are built at the same time. Each needs memory for a whole state, half a
// gigabyte in the largest pool.
const MaxRebuilds = 2

// confirmWithin is how long a change waits for the other nodes. They normally need milliseconds.
const confirmWithin = 5 * time.Second

// NoKey returns the error of a node that has no keys.
func (a *Server) NoKey() error {
	return chat.Refuse(chat.CodeNotFound, "node %s has no signing key: set signing_key in the configuration of every node, and give all nodes the same file", a.Options.Node)
}

// AcquireReplaySlot takes one of the places for a past state, until done is called.
func (a *Server) AcquireReplaySlot() (done func(), err error) {
	select {
	case a.Rebuilds <- struct{}{}:
		return func() { <-a.Rebuilds }, nil
	default:
		return nil, chat.Refuse(chat.CodeUnavailable, "this node is already building %d past states, which is the maximum: try again, or use another node", MaxRebuilds)
	}
}

// AwaitReplaySlot is AcquireReplaySlot for a caller that waits for its turn.
func (a *Server) AwaitReplaySlot(ctx context.Context) (done func(), err error) {
	select {
	case a.Rebuilds <- struct{}{}:
		return func() { <-a.Rebuilds }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// NameNodeIn names this node in an error of its log: the user may have asked any node of the pool.
func (a *Server) NameNodeIn(err error) error {
	node := a.Pool.Node().Node
	if errors.Is(err, event.ErrCorrupt) {
		return fmt.Errorf("the log of node %s is damaged "+
			"('parley manual operate/disaster-recovery#rescue-a-damaged-single-server'): %w", node, err)
	}
	return fmt.Errorf("%s: %w", node, err)
}
