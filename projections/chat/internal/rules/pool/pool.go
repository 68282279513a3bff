package pool

import (
	"strings"
	"unicode"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/policy"
)

// FormPool is the first command of a pool.
type FormPool struct {
	Domain, PoolURI string `wire:"1,2"`
}

// PlacePool sets the site of the pool, in lower case; empty for none.
type PlacePool struct {
	Site string `wire:"1"`
}

// SetEndpoint adds another SIP address of the pool, for older clients, or changes its display name.
type SetEndpoint struct {
	Address     event.Principal `wire:"1"`
	DisplayName string          `wire:"2"`
	Restores    bool            `wire:"3"` // in an export file, an account has got the address since
}

// RemoveEndpoint removes an additional SIP address of the pool.
type RemoveEndpoint struct {
	Address event.Principal `wire:"1"`
}

// RecordRecovery records how the pool continued after it had lost a majority of its voters.
//
// The event gets an id floor and a timeline. A pool whose format cannot store them gets event.PreviousFormat with the
// event, whichever release its members run. Other outdated pools wait for RaiseFormat.
type RecordRecovery struct {
	Recovery event.PoolRecovered
	// ExtendsLoss records only that the lost nodes of an earlier recovery went on after it.
	ExtendsLoss bool
	// Pauses, with ExtendsLoss, pauses automatic deletion, because those nodes may have placed a legal hold.
	Pauses bool
}

func (m *RecordRecovery) Code(c *wire.Coder) {
	wire.Strs(c, 1, &m.Recovery.Kept)
	wire.Strs(c, 2, &m.Recovery.Lost)
	wire.Uint(c, 3, &m.Recovery.Missing)
	wire.Int(c, 4, &m.Recovery.After)
	wire.Str(c, 5, &m.Recovery.Reason)
	wire.Uint(c, 6, &m.Recovery.IDFloor)
	wire.Uint(c, 7, &m.Recovery.Timeline)
	c.Bool(8, &m.Recovery.Closed)
	c.Bool(9, &m.Recovery.RolledBack)
	c.Bool(10, &m.ExtendsLoss)
	c.Bool(11, &m.Pauses)
	c.Bool(20, &m.Recovery.SignedOut)
}

// FormPool creates the pool. Repeating it with the same names succeeds without an event.
func (d Decider) FormPool(c *FormPool) (rules.Decision, error) {
	if d.State.Head.Formed {
		if d.State.Head.Domain == c.Domain && d.State.Head.PoolURI == c.PoolURI {
			return rules.Decision{}, nil
		}
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot form a pool with the domain %q: this is already the pool of the domain %s", c.Domain, d.State.Head.Domain)
	}
	if err := rules.CheckPrincipal("cannot form the pool", event.DomainPrincipal(c.Domain)); err != nil {
		return rules.Decision{}, err
	}
	if !state.IsUser(event.Principal(c.PoolURI)) || !strings.HasPrefix(c.PoolURI, "sip:") {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot form the pool %s: its address is %q; use sip:NAME@%s", c.Domain, c.PoolURI, c.Domain)
	}
	formed := &event.PoolFormed{Domain: c.Domain, PoolURI: c.PoolURI, Format: event.NewestFormat}
	return d.One("", formed, rules.Result{})
}

func (d Decider) PlacePool(c *PlacePool) (rules.Decision, error) {
	if c.Site != "" {
		if s, err := policy.ParseScope(string(policy.Site(c.Site))); err != nil || s != policy.Site(c.Site) {
			return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "the site name %q is not valid; use one line in lower case", c.Site)
		}
	}
	if c.Site == d.State.Site() {
		return rules.Decision{}, nil
	}
	ev := &event.PoolPlaced{Site: c.Site}
	out, err := d.withKicks(ev)
	return d.archiving(ev, out, err)
}

// maxEndpoints is the maximum number of other addresses.
const maxEndpoints = 100

func (d Decider) SetEndpoint(c *SetEndpoint) (rules.Decision, error) {
	if !state.IsUser(c.Address) || !strings.HasPrefix(string(c.Address), "sip:") {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot set the endpoint: %q is not an address; use \"sip:user@domain\" in lower case", c.Address)
	}
	if err := rules.CheckPrincipal("cannot set the endpoint", c.Address); err != nil {
		return rules.Decision{}, err
	}
	if err := rules.CheckLine("the display name of the endpoint", c.DisplayName, rules.MaxNameBytes); err != nil {
		return rules.Decision{}, err
	}
	if isPool := string(c.Address) == d.State.Head.PoolURI; isPool || d.State.Dir.User(c.Address) != nil {
		taken := refusal.Refuse(refusal.CodeConflict,
			"cannot set the endpoint: %s is the address of a user or of the pool", c.Address).Breaks("R12", c.Address)
		if d.UnlessRestoring(c.Restores && !isPool, taken) != nil {
			return rules.Decision{}, taken
		}
	}
	old, exists := d.State.Endpoint(c.Address)
	switch {
	case exists && old.DisplayName == c.DisplayName:
		return rules.Decision{}, nil
	case !exists && rules.Count(d.State.Endpoints()) >= maxEndpoints:
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot set the endpoint: there are %d already, which is the maximum; remove one first", maxEndpoints)
	}
	return d.One("", &event.EndpointSet{Address: c.Address, DisplayName: c.DisplayName}, rules.Result{})
}

func (d Decider) RemoveEndpoint(c *RemoveEndpoint) (rules.Decision, error) {
	if _, exists := d.State.Endpoint(c.Address); !exists {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot remove the endpoint: there is none with the address %q", c.Address)
	}
	return d.One("", &event.EndpointRemoved{Address: c.Address}, rules.Result{})
}

// RecordRecovery records the recovery as a node reports it. The id of the command detects a repetition.
func (d Decider) RecordRecovery(c *RecordRecovery) (rules.Decision, error) {
	if c.ExtendsLoss {
		return d.extendLoss(c)
	}
	recovered := c.Recovery
	recovered.Reason = oneLine(recovered.Reason, rules.MaxDescriptionBytes) // nobody can post until this is recorded

	recovered.IDFloor = d.recoveryIDFloor(recovered.IDFloor)
	recovered.Timeline = d.nextTimeline(recovered.Timeline)
	events := []event.Draft{d.Draft("", &recovered)}
	if d.State.Outdated() && !d.State.CanStore(&recovered) {
		events = append(events, d.Draft("", &event.FormatRaised{Format: event.PreviousFormat}))
	}
	return rules.Decision{Events: events}, nil
}

// extendLoss repeats the present timeline, because verifiers take it from the last event of this kind.
func (d Decider) extendLoss(c *RecordRecovery) (rules.Decision, error) {
	if d.State.Outdated() || len(c.Recovery.Lost) == 0 {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid,
			"cannot record the later events of left-out nodes: that needs their names, and a pool that is upgraded")
	}
	reason := oneLine(c.Recovery.Reason, rules.MaxDescriptionBytes)
	loss := &event.PoolRecovered{Lost: c.Recovery.Lost, After: c.Recovery.After, Reason: reason,
		Timeline: d.State.Timeline()}
	events := []event.Draft{d.Draft("", loss)}
	if c.Pauses {
		const detail = "the nodes that it left out went on, and may have placed a legal hold"
		events = append(events, d.Draft("", &event.DeletionPaused{Cause: event.PausedByRecovery, Detail: detail}))
	}
	return rules.Decision{Events: events}, nil
}

// oneLine turns any text into one that CheckLine accepts.
func oneLine(text string, limit int) string {
	line := strings.Join(strings.FieldsFunc(text, unicode.IsControl), " ")
	return plain.Truncate(line, limit)
}
