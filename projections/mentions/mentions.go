// Package mentions finds the messages that mention a user, such as "@alice, please look". It is a projection. When a
// message is edited, only users who are newly named in it get a mention.
package mentions

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"strconv"
	"sync/atomic"

	"golang.org/x/mod/semver"

	"parley/internal/base/panics"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
	"parley/projections/internal/addresses"
)

// Name is the projection's name in the store.
const Name = "mentions"

// version of the rows. Increase it when they change.
const version = 4

// message is what a row of a message has.
//
//wiregen:method Code
type message struct {
	offset   event.Offset    `wire:"1"`
	by       event.Principal `wire:"2"`
	at       event.Time      `wire:"3"`
	mentions []mention       `wire:"4"`
}

// mention is a name with the id of the version that was the first to have it.
type mention struct {
	name event.Principal `wire:"1"`
	id   uint64          `wire:"2"`
}

// Rows: 'm', room, NUL, id of the newest version (8 bytes): message. 'n', name, NUL, room, NUL, message id: its time (8 bytes) and
// author. A name is the principal that a user had then, that of a group, or spans.Here. 'a', offset (8 bytes), principal: whether the account
// exists from then on ("true", "false" or guestAccount), or the name that the group has. 'd': the pool's domain.
// 'f': the offset (8 bytes) at which the pool reached format 0.6. 'F': the same for format 0.8.
const (
	rowAccount = 'a'
	rowDomain  = 'd'
	rowFormat  = 'f'
	rowFormat8 = 'F'
	rowMessage = 'm'
	rowName    = 'n'
)

// guestAccount is the value of the row of a guest's account. Only logs of format 0.7 have guests.
const guestAccount = "guest"

func messageKey(room event.RoomID, id uint64) []byte {
	return binary.BigEndian.AppendUint64(append(append([]byte{rowMessage}, room...), 0), id)
}

func nameKey(name event.Principal, room event.RoomID, id uint64) []byte {
	k := append(append([]byte{rowName}, name...), 0)
	return binary.BigEndian.AppendUint64(append(append(k, room...), 0), id)
}

// Mentions is the projection and its reader.
type Mentions struct {
	rows  atomic.Pointer[projections.Reader]
	calls atomic.Pointer[calls]

	mu       panics.RWMutex
	accounts addresses.Book
	guests   addresses.Book           // those of the accounts that are guests
	groups   map[event.GroupID]string // their names
	domain   string
	allFrom  event.Offset // see addresses.Book.WithAllFrom
	at       event.Offset // of the last event that they know

	format08At event.Offset // see spans.ParseStored
}

var (
	_ projections.Projection = (*Mentions)(nil)
	_ projections.Loader     = (*Mentions)(nil)
	_ projections.Forker     = (*Mentions)(nil)
)

// New returns a projection without rows, for a projections.Store to run.
func New() *Mentions {
	m := &Mentions{accounts: addresses.New(), guests: addresses.New(), groups: map[event.GroupID]string{}}
	m.calls.Store(newCalls())
	return m
}

// Fork implements Forker.
func (m *Mentions) Fork() projections.Projection { return New() }

// Name implements Projection.
func (m *Mentions) Name() string { return Name }

// Version implements Projection.
func (m *Mentions) Version() int { return version }

// Load implements Loader.
func (m *Mentions) Load(r projections.Reader, at event.Offset) error {
	accounts, guests, groups := addresses.New(), addresses.New(), map[event.GroupID]string{}
	domain, _, err := r.Get([]byte{rowDomain})
	allFrom, formatErr := readOffset(r, rowFormat)
	format08At, format8Err := readOffset(r, rowFormat8)
	err = errors.Join(err, formatErr, format8Err)
	err = errors.Join(err, r.Scan([]byte{rowAccount}, []byte{rowAccount + 1}, func(k, v []byte) bool {
		who, from := event.Principal(k[9:]), event.Offset(binary.BigEndian.Uint64(k[1:]))
		if id, ok := who.Group(); ok {
			accounts.SetGroup(id, from, groups[id], string(v))
			groups[id] = string(v)
		} else {
			noteAccount(accounts, guests, who, from, string(v))
		}
		return true
	}))
	stored := newCalls()
	if err := errors.Join(err, stored.load(r)); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.accounts, m.guests, m.groups, m.domain, m.at = accounts, guests, groups, string(domain), at
	m.allFrom, m.format08At = allFrom, format08At
	m.calls.Store(stored)
	m.rows.Store(&r)
	return nil
}

// readOffset returns the offset in a row, or 0 if there is no such row.
func readOffset(r projections.Reader, row byte) (event.Offset, error) {
	value, found, err := r.Get([]byte{row})
	if !found {
		return 0, err
	}
	return event.Offset(binary.BigEndian.Uint64(value)), err
}

// noteAccount enters the value of an account's row into the books.
func noteAccount(accounts, guests addresses.Book, user event.Principal, at event.Offset, value string) {
	accounts.Set(user, at, value != "false")
	if isGuest := value == guestAccount; isGuest != guests.Has(user, at) {
		guests.Set(user, at, isGuest)
	}
}

// learn notes what an event changes about the meaning of names.
func (m *Mentions) learn(w projections.Writer, e *event.Envelope) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.at = e.Offset
	key := func(who event.Principal) []byte {
		return append(binary.BigEndian.AppendUint64([]byte{rowAccount}, uint64(e.Offset)), who...)
	}
	account := func(user event.Principal, exists, isGuest bool) error {
		value := strconv.FormatBool(exists)
		if isGuest {
			value = guestAccount
		}
		noteAccount(m.accounts, m.guests, user, e.Offset, value)
		return w.Set(key(user), []byte(value))
	}
	group := func(id event.GroupID, name string) error {
		if m.groups[id] == name {
			return nil
		}
		m.accounts.SetGroup(id, e.Offset, m.groups[id], name)
		m.groups[id] = name
		return w.Set(key(event.GroupPrincipal(id)), []byte(name))
	}
	switch v := e.Event.(type) {
	case *event.PoolFormed:
		m.domain = v.Domain
		return errors.Join(w.Set([]byte{rowDomain}, []byte(v.Domain)), m.learnFormat(w, v.Format))
	case *event.FormatRaised:
		return m.learnFormat(w, v.Format)
	case *event.UserCreated:
		return account(v.User, true, v.Info.GuestUntil != 0)
	case *event.UserRenamed:
		isGuest := m.guests.Has(v.User, e.Offset)
		return errors.Join(account(v.User, false, false), account(v.To, true, isGuest))
	case *event.UserRemoved:
		return account(v.User, false, false)
	case *event.GroupCreated:
		return group(v.Group, v.Info.Name)
	case *event.GroupChanged:
		return group(v.Group, v.Info.Name)
	case *event.GroupRemoved:
		return group(v.Group, "")
	}
	return nil
}

// learnFormat notes from which event on the rules of a format decide what a mention is. The caller has the lock.
func (m *Mentions) learnFormat(w projections.Writer, format string) error {
	note := func(row byte, since string, reachedAt *event.Offset) error {
		if *reachedAt != 0 || semver.Compare(format, since) < 0 {
			return nil
		}
		*reachedAt = m.at
		return w.Set([]byte{row}, binary.BigEndian.AppendUint64(nil, uint64(m.at)))
	}
	return errors.Join(note(rowFormat, event.Format06, &m.allFrom), note(rowFormat8, event.Format08, &m.format08At))
}

// Spans returns the spans of a message that an author posted at an event, with the accounts of that time. ok is false if the projection
// has not come so far.
func (m *Mentions) Spans(text string, by event.Principal, at event.Offset) (all []spans.Span, ok bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if at > m.at {
		return nil, false
	}
	names := m.accounts.WithAllFrom(m.allFrom).WithGroups(!m.guests.Has(by, at))
	return spans.ParseStored(text, names.For(by, at, m.domain), at, m.format08At), true
}

// Apply implements Projection.
func (m *Mentions) Apply(w projections.Writer, e event.Envelope) error {
	if err := projections.Known(e); err != nil {
		return err
	}
	if err := m.learn(w, &e); err != nil {
		return err
	}
	if removed := event.RemovalOf(event.ForUsers(&e)); removed != nil {
		return forget(w, e.Room, removed)
	}
	p, ok := event.MessageOf(&e)
	if !ok {
		return nil
	}
	row := message{offset: e.Offset, by: p.By, at: p.At}
	if !p.Unlogged && !e.Erased && !p.ByAdmin && p.Importer == "" { // history notifies nobody
		all, _ := m.Spans(p.Text, p.By, e.Offset)
		for _, user := range append(spans.Mentioned(all), spans.Groups(all)...) {
			row.mentions = append(row.mentions, mention{user, p.ID})
		}
	}
	if p.Replaces.Any() {
		if err := row.follow(w, e.Room, p.Replaces.MessageID); err != nil {
			return err
		}
	}
	if len(row.mentions) == 0 {
		return nil
	}
	for _, is := range row.mentions {
		m.calls.Load().note(is.name, e.Room)
		if err := w.Set(nameKey(is.name, e.Room, is.id), append(binary.BigEndian.AppendUint64(nil, uint64(p.At)), p.By...)); err != nil {
			return err
		}
	}
	return w.Set(messageKey(e.Room, p.ID), wire.Marshal(&row))
}

// follow takes over the mentions of the version before that the new one still has, and deletes the others.
func (m *message) follow(w projections.Writer, room event.RoomID, replaced uint64) error {
	rows, ok := w.(projections.ReadWriter)
	if !ok {
		return errors.New("internal error: a correction needs a projections.ReadWriter")
	}
	var old message
	var bad error
	k := messageKey(room, replaced)
	err := rows.Scan(k, append(k, 0), func(_, v []byte) bool {
		bad = wire.Unmarshal(v, &old)
		return false
	})
	if err = errors.Join(err, bad); err != nil || old.offset == 0 {
		return err
	}
	for _, was := range old.mentions {
		if i := slices.IndexFunc(m.mentions, func(is mention) bool { return is.name == was.name }); i >= 0 {
			m.mentions[i] = was
		} else if err := w.Delete(nameKey(was.name, room, was.id)); err != nil {
			return err
		}
	}
	return w.Delete(k)
}

// forget deletes the rows of removed messages.
func forget(
	w projections.Writer, room event.RoomID, removed func(event.MessageRef, event.Principal, event.Time) bool,
) error {
	rows, ok := w.(projections.ReadWriter)
	if !ok {
		return errors.New("internal error: a removal needs a projections.ReadWriter")
	}
	var keys [][]byte
	var bad error
	err := rows.Scan(messageKey(room, 0), append(messageKey(room, math.MaxUint64), 0), func(k, v []byte) bool {
		var m message
		id := binary.BigEndian.Uint64(k[len(k)-8:])
		if bad = wire.Unmarshal(v, &m); bad == nil && removed(event.MessageRef{MessageID: id, Offset: m.offset}, m.by, m.at) {
			keys = append(keys, append([]byte(nil), k...))
			for _, was := range m.mentions {
				keys = append(keys, nameKey(was.name, room, was.id))
			}
		}
		return bad == nil
	})
	err = errors.Join(err, bad)
	for _, k := range keys {
		if err == nil {
			err = w.Delete(k)
		}
	}
	return err
}

// ErrNotRunning is returned by reads before a Store has loaded the projection.
var ErrNotRunning = errors.New("the list of mentions is not loaded yet; try again")

// Of visits the messages that mention an address, until visit returns false.
func (m *Mentions) Of(user event.Principal, visit func(event.RoomID, uint64) bool) error {
	return m.OfPerson(event.Tenures{{Address: user}}, visit)
}

// OfPerson is Of for the addresses that somebody has had.
func (m *Mentions) OfPerson(person event.Tenures, visit func(event.RoomID, uint64) bool) (err error) {
	r := m.rows.Load()
	if r == nil {
		return ErrNotRunning
	}
	more := true
	for _, user := range person.Addresses() {
		prefix := append(append([]byte{rowName}, user...), 0)
		err = (*r).Scan(prefix, append(slices.Clone(prefix), 0xff), func(k, v []byte) bool {
			if len(v) >= 8 && person.Has(user, event.Time(binary.BigEndian.Uint64(v))) {
				more = visit(event.RoomID(k[len(prefix):len(k)-9]), binary.BigEndian.Uint64(k[len(k)-8:]))
			}
			return more
		})
		if err != nil || !more {
			break
		}
	}
	return err
}
