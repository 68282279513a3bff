package chat

import (
	"fmt"
	"iter"
	"strings"
	"unicode"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/policy"
	"parley/projections/chat/registry"
)

// FormPool is the first command of a pool.
type FormPool struct {
	Domain, PoolURI string `wire:"1,2"`
	// the pool writes the format of 0.2 until RaiseFormat, as one that was formed by that version
	Before03 bool `wire:"3"`
}

// PlacePool sets the site of the pool, in lower case; empty for none.
type PlacePool struct {
	Site string `wire:"1"`
}

// SetEndpoint adds another SIP address of the pool, for older clients, or changes its display name.
type SetEndpoint struct {
	Address     event.Principal `wire:"1"`
	DisplayName string          `wire:"2"`
}

// RemoveEndpoint removes an additional SIP address of the pool.
type RemoveEndpoint struct {
	Address event.Principal `wire:"1"`
}

// RecordRecovery records how the pool continued after a majority of its voters had lost their disks.
//
// The event gets an id floor, which needs format 0.4. A pool of an older format is raised to it only if the command has
// an IDFloor already: `parley pool recover` sets one, after it has told the operator.
type RecordRecovery struct{ Recovery event.PoolRecovered }

func (m *RecordRecovery) Code(c *wire.Coder) {
	wire.Strs(c, 1, &m.Recovery.Kept)
	wire.Strs(c, 2, &m.Recovery.Lost)
	wire.Uint(c, 3, &m.Recovery.Missing)
	wire.Int(c, 4, &m.Recovery.After)
	wire.Str(c, 5, &m.Recovery.Reason)
	wire.Uint(c, 6, &m.Recovery.IDFloor)
}

// formPool creates the pool. Repeating it with the same names succeeds without an event.
func (d *decider) formPool(c *FormPool) (Decision, error) {
	if d.s.head.formed {
		if d.s.head.domain == c.Domain && d.s.head.poolURI == c.PoolURI {
			return Decision{}, nil
		}
		return Decision{}, Refuse(CodeConflict, "cannot form a pool with the domain %q: this is already the pool of the domain %s", c.Domain, d.s.head.domain)
	}
	if err := checkPrincipal("cannot form the pool", event.DomainPrincipal(c.Domain)); err != nil {
		return Decision{}, err
	}
	if !isUser(event.Principal(c.PoolURI)) || !strings.HasPrefix(c.PoolURI, "sip:") {
		return Decision{}, Refuse(CodeInvalid, "cannot form the pool %s: its address is %q; use sip:NAME@%s", c.Domain, c.PoolURI, c.Domain)
	}
	formed := &event.PoolFormed{Domain: c.Domain, PoolURI: c.PoolURI}
	if !c.Before03 {
		formed.Format = newestFormat
	}
	return d.one("", formed, Result{})
}

func (d *decider) placePool(c *PlacePool) (Decision, error) {
	if c.Site != "" {
		if s, err := policy.ParseScope(string(policy.Site(c.Site))); err != nil || s != policy.Site(c.Site) {
			return Decision{}, Refuse(CodeInvalid, "the site name %q is not valid; use one line in lower case", c.Site)
		}
	}
	if c.Site == d.s.Site() {
		return Decision{}, nil
	}
	ev := &event.PoolPlaced{Site: c.Site}
	out, err := d.withKicks(ev)
	return d.archiving(ev, out, err)
}

// maxEndpoints is the maximum number of other addresses.
const maxEndpoints = 100

func (d *decider) setEndpoint(c *SetEndpoint) (Decision, error) {
	if !isUser(c.Address) || !strings.HasPrefix(string(c.Address), "sip:") {
		return Decision{}, Refuse(CodeInvalid, "cannot set the endpoint: %q is not an address; use \"sip:user@domain\" in lower case", c.Address)
	}
	if err := checkPrincipal("cannot set the endpoint", c.Address); err != nil {
		return Decision{}, err
	}
	if err := checkLine("the display name of the endpoint", c.DisplayName, MaxNameBytes); err != nil {
		return Decision{}, err
	}
	if d.s.dir.User(c.Address) != nil || string(c.Address) == d.s.head.poolURI {
		return Decision{}, Refuse(CodeConflict, "cannot set the endpoint: %s is the address of a user or of the pool", c.Address).Breaks("R12", c.Address)
	}
	old, exists := d.s.Endpoint(c.Address)
	switch {
	case exists && old.DisplayName == c.DisplayName:
		return Decision{}, nil
	case !exists && count(d.s.Endpoints()) >= maxEndpoints:
		return Decision{}, Refuse(CodeTooLarge, "cannot set the endpoint: there are %d already, which is the maximum; remove one first", maxEndpoints)
	}
	return d.one("", &event.EndpointSet{Address: c.Address, DisplayName: c.DisplayName}, Result{})
}

func (d *decider) removeEndpoint(c *RemoveEndpoint) (Decision, error) {
	if _, exists := d.s.Endpoint(c.Address); !exists {
		return Decision{}, Refuse(CodeNotFound, "cannot remove the endpoint: there is none with the address %q", c.Address)
	}
	return d.one("", &event.EndpointRemoved{Address: c.Address}, Result{})
}

// recordRecovery records the recovery as a node reports it. The id of the command detects a repetition.
func (d *decider) recordRecovery(c *RecordRecovery) (Decision, error) {
	recovered := c.Recovery
	recovered.Reason = oneLine(recovered.Reason, MaxDescriptionBytes) // nobody can post until this is recorded
	hasFloors := d.s.Uses(event.Format04)
	if !hasFloors && recovered.IDFloor == 0 {
		return d.one("", &recovered, Result{})
	}
	recovered.IDFloor = max(recovered.IDFloor, event.IDFloorAt(d.env.At), d.s.IDFloor()+1)
	events := []event.Draft{d.draft("", &recovered)}
	if !hasFloors {
		events = append(events, d.draft("", &event.FormatRaised{Format: event.Format04}))
	}
	return Decision{Events: events}, nil
}

// oneLine turns any text into one that checkLine accepts.
func oneLine(text string, limit int) string {
	line := strings.Join(strings.FieldsFunc(text, unicode.IsControl), " ")
	return strings.ToValidUTF8(line[:min(len(line), limit)], "")
}

// foldPool folds the events of policies, configurations, add-ins, administrators, holds, feeds and keys.
func (s *State) foldPool(e *event.Envelope, save Saver) (known bool, err error) {
	if recovered, ok := e.Event.(*event.PoolRecovered); ok {
		s.head.idFloor = max(s.head.idFloor, recovered.IDFloor)
	}
	limit := s.book.Limits().ParticipantUpdateLimit
	if known, err = s.book.Fold(e.Event, e.Offset, save); !known {
		known, err = s.reg.Fold(e, save)
	}
	if !known && err == nil {
		if known, err = s.holds.Fold(e, save); known && err == nil {
			s.holds.Follow(&s.people, e)
		}
	}
	if !known && err == nil {
		known, err = s.feeds.Fold(e, save)
	}
	if !known && err == nil {
		known, err = s.keys.Fold(e, save)
	}
	if err != nil {
		return true, fmt.Errorf("%w: %w", ErrContradiction, err)
	}
	if _, placed := e.Event.(*event.PoolPlaced); placed {
		s.book.Place(s.head.domain, s.reg.Site())
	}
	if now := s.book.Limits().ParticipantUpdateLimit; now != limit {
		s.requiet(save)
	}
	return known, nil
}

// Site returns the site of the pool, "" if none is set.
func (s *State) Site() string { return s.reg.Site() }

// Endpoint returns another SIP address of the pool.
func (s *State) Endpoint(address event.Principal) (registry.Endpoint, bool) {
	return s.reg.Endpoint(address)
}

// Endpoints returns the other SIP addresses of the pool, by address.
func (s *State) Endpoints() iter.Seq[registry.Endpoint] { return s.reg.Endpoints() }
