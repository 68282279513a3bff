package dump

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/internal/text/addresslist"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/named"
)

// Source is the part of *log.Log that this package needs.
type Source interface {
	// Read returns up to maxEvents events from an offset on, none at the end of the log.
	Read(from event.Offset, maxEvents int) ([]event.Envelope, error)
	// WaitFor returns when the event at an offset is committed.
	WaitFor(ctx context.Context, at event.Offset) error
	// At returns the last offset whose time is not later than t, 0 if there is none.
	At(t event.Time) (event.Offset, error)
}

// Query selects events. The zero value selects all.
type Query struct {
	From, To event.Offset // 0: from the first, to the end of the log at the time of the request
	Rooms    []string     // each a ma-chan URI, GUID, or a present or earlier name; empty: all
	Users    []string     // who acted, or wrote an imported message, as named.Names.People has them; empty: everybody
	Kinds    []string     // empty: all kinds
	Follow   bool         // wait for new events; To and Until must be 0
	Since    event.Time   // 0: no limit. For an imported message the time when it was posted counts too
	Until    event.Time   // 0: no limit
	// Reads selects only events by which somebody saw messages or files, or could see them, of Rooms if there are any. The first
	// are those before From or Since that still count then: who was in a room, and which feeds were set.
	Reads bool
	// Before is called for each selected event before its line is emitted. An error ends the run. It may be nil.
	Before func(*event.Envelope) error
	Index  *auditindex.Index // of the log; nil: all events are read
	// Widened is called when the query begins to select more than its Disclosure had so far, because another room got
	// one of the names or a user got another address. An error ends the run. It may be nil.
	Widened func() error
}

// ErrQuery is the class of invalid queries.
var ErrQuery = errors.New("bad query")

// badQuery is an error of class ErrQuery that has only its own text.
type badQuery struct{ error }

func (e badQuery) Unwrap() []error { return []error{e.error, ErrQuery} }

func bad(format string, args ...any) error { return badQuery{fmt.Errorf(format, args...)} }

// pageEvents is the number of events in one read.
const pageEvents = 512

// Run passes the line of each selected event, without line end, to emit, in the order of the log. It ends at To, at
// head (the committed head at the time of the request), with an error of emit, or, with Follow, with ctx. Damage is of
// class event.ErrCorrupt; lines before it are emitted.
func Run(ctx context.Context, src Source, head event.Offset, q Query, emit func(line []byte) error) error {
	p, err := Prepare(ctx, src, head, q)
	if err != nil {
		return err
	}
	return p.Run(ctx, head, emit)
}

// Prepared is a valid query.
type Prepared struct {
	src Source
	q   Query
	m   *matcher
}

// Prepare checks a query before anything is returned.
func Prepare(ctx context.Context, src Source, head event.Offset, q Query) (*Prepared, error) {
	m, err := q.matcher()
	if err != nil {
		return nil, err
	}
	if m.names, err = q.Index.Names(ctx, src, head, slices.Concat(q.Rooms, q.Users)...); err != nil {
		return nil, err
	}
	m.domain, m.learned = m.names.Domain(), head
	if err := m.find(q); err != nil {
		return nil, err
	}
	return &Prepared{src, q, m}, nil
}

// Run is the function Run for a prepared query. head may be later than that of Prepare.
func (p *Prepared) Run(ctx context.Context, head event.Offset, emit func(line []byte) error) error {
	q, m, src := p.q, p.m, p.src
	if q.To == 0 || q.To > head {
		q.To = head
	}
	from := max(q.From, 1)
	if q.Since != 0 {
		before, err := src.At(q.Since - 1)
		if err != nil {
			return err
		}
		from = max(from, before+1)
	}
	end := q.To
	if q.Until != 0 {
		last, err := src.At(q.Until)
		if err != nil {
			return err
		}
		q.To = min(q.To, last)
	}
	people, rooms, kinds := auditindex.People(m.users.Addresses()...), auditindex.Rooms(slices.Collect(maps.Keys(m.rooms))...), auditindex.Kinds(slices.Collect(maps.Keys(m.kinds))...)
	selected := []auditindex.All{{people, rooms, kinds}}
	if m.readers != nil {
		var followed []auditindex.All
		followed, selected = readersNeed(people, rooms, q.Follow)
		if err := p.candidates(1, min(from-1, q.To), followed...).Each(ctx, src, func(e *event.Envelope) error { m.readers.learn(e); return nil }); err != nil {
			return err
		}
		if !q.Follow && from <= q.To+1 {
			for _, e := range m.readers.open() {
				if m.readers.read(&e, m.rooms) {
					if err := m.pass(&e, emit); err != nil {
						return err
					}
				}
			}
		}
	}
	if err := p.candidates(from, q.To, selected...).Each(ctx, src, func(e *event.Envelope) error { return m.show(e, emit) }); err != nil {
		return err
	}
	if q.Until != 0 && m.readers == nil && (m.kinds == nil || m.kinds[event.KindMessageImported]) {
		return p.candidates(max(from, q.To+1), end, auditindex.All{auditindex.Dated(q.Since, q.Until), people, rooms}).Each(ctx, src, func(e *event.Envelope) error { // imported later
			if v, ok := e.Event.(*event.MessageImported); !ok || v.PostedAt < q.Since || v.PostedAt > q.Until {
				return nil
			}
			return m.show(e, emit)
		})
	}
	if !q.Follow {
		return nil
	}
	for from = max(from, head+1); ; {
		if err := src.WaitFor(ctx, from); err != nil {
			return err
		}
		run, err := src.Read(from, pageEvents)
		if err != nil {
			return err
		}
		for i := range run {
			if f, ok := run[i].Event.(*event.PoolFormed); ok {
				m.domain = f.Domain
			}
			if err := m.show(&run[i], emit); err != nil {
				return err
			}
			from = run[i].Offset + 1
		}
	}
}

// candidates returns the events first..last that the matcher must see. After Prepare those are all, because another room may get
// one of the names.
func (p *Prepared) candidates(first, last event.Offset, questions ...auditindex.All) auditindex.Candidates {
	c := p.q.Index.Find(first, min(last, p.m.learned), questions...)
	c.Add(auditindex.Range(max(first, p.m.learned+1), last))
	return c
}

type matcher struct {
	domain  string
	q       Query
	names   *named.Names
	learned event.Offset // up to which names has the log
	rooms   map[event.RoomID]bool
	users   event.Tenures
	readers *readers // nil: all events, not only reads
	kinds   map[event.Kind]bool
}

func (q Query) matcher() (*matcher, error) {
	m := &matcher{q: q}
	if q.Reads {
		m.readers = newReaders()
	}
	if q.Follow && (q.To != 0 || q.Until != 0) {
		return nil, bad("follow cannot be used together with to or until")
	}
	if q.Until != 0 && q.Since > q.Until {
		return nil, bad("since %s is after until %s", q.Since, q.Until)
	}
	if q.To != 0 && q.From > q.To {
		return nil, bad("the range begins with event %d, which is after its end, event %d", q.From, q.To)
	}
	for _, k := range q.Kinds {
		kind, ok := event.ParseKind(k)
		if !ok {
			return nil, bad("%q is not a kind of event; 'parley manual spec/events' lists the kinds", k)
		}
		if m.kinds == nil {
			m.kinds = map[event.Kind]bool{}
		}
		m.kinds[kind] = true
	}
	return m, nil
}

// find sets the rooms and users of the query. It is an error if the log does not know one, so that a misspelt name is not taken
// for somebody who did nothing.
func (m *matcher) find(q Query) error {
	for _, name := range q.Rooms {
		if _, _, err := chat.ParseRoomURI(name); err != nil && strings.Contains(name, "://") {
			return bad("room %q: %w", name, err)
		}
		found, err := m.names.Rooms(name)
		if err != nil {
			return err
		}
		if m.rooms == nil {
			m.rooms = map[event.RoomID]bool{}
		}
		for _, id := range found {
			m.rooms[id] = true
		}
	}
	for _, name := range q.Users {
		found, err := m.names.People(addresslist.Bare(name))
		if err != nil {
			return err
		}
		m.users = append(m.users, m.names.Tenures(found...)...)
	}
	return nil
}

// meanwhile adds a room that gets one of the names while the log is followed, and follows the users to new addresses.
func (m *matcher) meanwhile(e *event.Envelope) {
	leaves := func(address event.Principal) (selected bool) {
		for i := range m.users {
			if t := &m.users[i]; t.Address == address && t.To == 0 {
				t.To, selected = e.At, true
			}
		}
		return selected
	}
	switch v := e.Event.(type) {
	case *event.UserRenamed:
		if leaves(v.User) {
			m.users = append(m.users, event.Tenure{Address: v.To, From: e.At + 1})
		}
	case *event.UserRemoved:
		leaves(v.User)
	case *event.RoomCreated, *event.RoomChanged:
		m.names.Learn(e)
		for _, name := range m.q.Rooms {
			found, _ := m.names.Rooms(name) // it was found before
			for _, id := range found {
				m.rooms[id] = true
			}
		}
	}
}

func (m *matcher) show(e *event.Envelope, emit func([]byte) error) error {
	if e.Offset > m.learned {
		before := len(m.rooms) + len(m.users)
		m.meanwhile(e)
		if len(m.rooms)+len(m.users) > before && m.q.Widened != nil {
			if err := m.q.Widened(); err != nil {
				return err
			}
		}
	}
	ofRoom := m.rooms == nil || m.rooms[e.Room] || slices.ContainsFunc(auditindex.WalledRooms(e.Event), func(id event.RoomID) bool { return m.rooms[id] })
	if m.readers != nil {
		for _, part := range m.readers.learn(e) {
			if m.rooms == nil || m.rooms[part.Room] {
				if err := m.pass(&part, emit); err != nil {
					return err
				}
			}
		}
		ofRoom = m.readers.read(e, m.rooms)
	}
	if !ofRoom {
		return nil
	}
	if err := m.pass(e, emit); err != nil || !m.kinds[event.KindContentMatched] || !event.IsFlaggedPost(e.Event) {
		return err
	}
	return m.pass(new(event.AsMatch(*e)), emit)
}

// pass emits an event of the rooms if its user and kind are selected too.
func (m *matcher) pass(e *event.Envelope, emit func([]byte) error) error {
	if m.users != nil && !m.by(e) || m.kinds != nil && !m.kinds[e.Kind()] {
		return nil
	}
	if m.q.Before != nil {
		if err := m.q.Before(e); err != nil {
			return err
		}
	}
	return emit(Line(e, m.domain))
}

// by reports whether one of the users acted, or is one of those whom the event concerns. auditindex.People holds for
// these events.
func (m *matcher) by(e *event.Envelope) bool {
	at := e.At
	if imported, ok := e.Event.(*event.MessageImported); ok {
		at = imported.PostedAt
	}
	selected := func(p event.Principal) bool { return m.users.Has(p, at) }
	return m.users.Has(e.By, e.At) || slices.ContainsFunc(event.PeopleIn(e.Event), selected)
}

// IsGUID reports whether s is a GUID in lower case.
func IsGUID(s string) bool { return event.IsGUID(s) }
