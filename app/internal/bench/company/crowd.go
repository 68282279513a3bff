package company

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"parley/app/internal/pki"
	"parley/internal/base/wait"
)

// patience is how long a crowd waits while none of its people gets any further.
const patience = 3 * time.Minute

// Node has the addresses of a node.
type Node struct{ SIPS, HTTPS string }

// Plan describes a crowd. All crowds of a company have the same plan but for Part.
type Plan struct {
	Percent     int
	Seed        uint64
	Nodes       []Node
	CA          string // file with the pool's authority
	Stay        bool   // people wait for their node when it is gone, because the others have no room for them
	Contacts    int    // of each SIP user
	AtOnce      int    // people of all crowds who sign in at the same time before the day
	Part, Parts int

	// StandInsOf is the directory of a pool of which only the first node runs; empty: all run. Each crowd then has the
	// stand-in for another node, so Parts must be Nodes-1.
	StandInsOf string
}

// Crowd is a part of the connected people, as many as one process can have. Half of them use SIP with NTLM, the others a
// browser, all over TLS.
type Crowd struct {
	plan   Plan
	model  *Model
	day    []Act // the present one; it changes only while all rest
	played int   // acts of earlier days
	tls    *tls.Config
	people map[int]*person

	standIn *standIn        // nil: all nodes run
	posted  []atomic.Uint64 // by room: posts whose time has come

	owed atomic.Int64 // sign-ins, acts and deliveries that are still to come

	mu      sync.Mutex
	tally   *Tally
	trouble error // the last thing that a person had to try again
}

// NewCrowd returns a crowd that is not connected yet.
func NewCrowd(ctx context.Context, p Plan) (*Crowd, error) {
	roots, err := pki.LoadPool(p.CA)
	if err != nil {
		return nil, err
	}
	m := New(p.Percent, p.Seed)
	c := &Crowd{plan: p, model: m, tls: trusting(roots), people: map[int]*person{}}
	c.tally, c.posted = newTally(c.day), make([]atomic.Uint64, len(m.Rooms))
	m.OneNode = p.StandInsOf != ""
	for n := range m.Connected {
		if c.has(n) {
			c.people[n] = newPerson(c, n)
		}
	}
	if m.OneNode {
		c.standIn, err = startStandIn(ctx, p.StandInsOf, p.Part+1)
	}
	return c, err
}

// has reports whether a person belongs to this crowd. People with and without clients share a crowd's queue for signing
// in. So the rooms fill evenly from all nodes, and the clients are told of as many arrivals as with four nodes.
func (c *Crowd) has(person int) bool {
	if c.model.isRemote(person) {
		return homeOf(person) == c.plan.Part+1
	}
	return person*c.plan.Parts/c.model.Connected == c.plan.Part
}

// trusting returns the TLS settings of a crowd. It accepts every node of the pool's authority, at any address, and
// verifies each certificate once, not for each person.
func trusting(roots *x509.CertPool) *tls.Config {
	var verified sync.Map
	verify := func(state tls.ConnectionState) error {
		leaf := state.PeerCertificates[0]
		if _, ok := verified.Load(string(leaf.Raw)); ok {
			return nil
		}
		_, err := leaf.Verify(x509.VerifyOptions{Roots: roots})
		if err == nil {
			verified.Store(string(leaf.Raw), true)
		}
		return err
	}
	// #nosec G402 -- verify checks the authority
	return &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: true, VerifyConnection: verify,
		DynamicRecordSizingDisabled: true,
		// As in browsers. By default, Go's clients also make a P-384 key, which nodes do not use.
		CurvePreferences: []tls.CurveID{tls.X25519MLKEM768, tls.X25519}}
}

// Enter signs everybody in. They stay in their rooms until ctx ends.
func (c *Crowd) Enter(ctx context.Context) error {
	c.owed.Add(int64(len(c.people)))
	go func() {
		signingIn := make(chan struct{}, max(1, c.plan.AtOnce/c.plan.Parts))
		for _, p := range c.people {
			signingIn <- struct{}{}
			go p.live(ctx, func() {
				<-signingIn
				c.owed.Add(-1)
			})
		}
	}()
	return c.Rest(ctx)
}

// Prepare makes a day the next one to play, with an empty tally. Call it while all crowds rest.
func (c *Crowd) Prepare(period time.Duration, multiple float64) {
	day := c.model.Day(period, multiple)
	c.note(func(*Tally) { c.day, c.tally, c.played = day, newTally(day), c.played+len(c.day) })
	posts := make([]int64, len(c.model.Rooms))
	for n, a := range c.day {
		if a.Kind == Post {
			posts[a.Room]++
		}
		if who := c.people[a.Person]; who != nil {
			who.acts = append(who.acts, n)
		}
	}
	for _, p := range c.people {
		c.owed.Add(int64(len(p.acts)))
		if c.model.isRemote(p.number) {
			continue
		}
		for _, room := range p.rooms {
			c.owed.Add(posts[room])
		}
	}
}

// Play plays the day from a moment on, and waits until the people have done their acts and got all posts of their rooms.
func (c *Crowd) Play(ctx context.Context, from time.Time) error {
	for _, a := range c.day {
		if err := wait.Sleep(ctx, time.Until(from.Add(a.At))); err != nil {
			return err
		}
		if a.Kind == Post {
			c.posted[a.Room].Add(1)
		}
		if p := c.people[a.Person]; p != nil {
			p.prompt()
		}
	}
	return c.Rest(ctx)
}

// Rest waits until everybody is connected and has nothing left to do or to get. It fails as soon as a delivery is wrong.
func (c *Crowd) Rest(ctx context.Context) error {
	last, moved := c.owed.Load(), time.Now()
	for range wait.Ticks(ctx, 50*time.Millisecond) {
		c.mu.Lock()
		faults, trouble := c.tally.Faults, c.trouble
		c.mu.Unlock()
		switch owed := c.owed.Load(); {
		case len(faults) > 0:
			return errors.New(faults[0])
		case owed <= 0:
			return nil
		case owed != last:
			last, moved = owed, time.Now()
		case time.Since(moved) > patience:
			return fmt.Errorf("%d sign-ins, acts or deliveries did not happen within %v; the last error of a client: %v", owed, patience, trouble)
		}
	}
	return ctx.Err()
}

// Tally returns what the people have seen so far.
func (c *Crowd) Tally() *Tally {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := *c.tally
	t.Posts, t.Waits = slices.Clone(t.Posts), maps.Clone(t.Waits)
	return &t
}

// note changes the tally.
func (c *Crowd) note(change func(*Tally)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change(c.tally)
}
