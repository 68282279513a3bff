// Package mentions finds the messages that mention a user, such as "@alice, please look". It is a projection. When a
// message is edited, only users who are newly named in it get a mention.
package mentions

import (
	"encoding/binary"
	"errors"
	"math"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
)

// Name is the projection's name in the store.
const Name = "mentions"

// version of the rows. Increase it when they change.
const version = 1

// most is how many people one message can mention.
const most = 50

// named matches an @ at the beginning of a word, and what follows: the address of a user, or its part before the @.
var named = regexp.MustCompile(`(?:^|[^\pL\pN@._-])@([\pL\pN][\pL\pN._+-]*(?:@[\pL\pN.-]*[\pL\pN])?)`)

// In returns the names after an @ in a text, sorted: addresses of users, or the part of an address before its @.
func In(text string) (names []string) {
	if !strings.Contains(text, "@") {
		return nil
	}
	for _, m := range named.FindAllStringSubmatch(event.FoldName(text), most) {
		names = append(names, strings.TrimRight(m[1], ".-_"))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// NamesOf returns the names by which a text mentions a user.
func NamesOf(user event.Principal) []string {
	short, _, _ := strings.Cut(user.Address(), "@")
	return []string{short, user.Address()}
}

// message is what a row of a message has.
type message struct {
	offset event.Offset
	by     event.Principal
	at     event.Time
	names  []string
	before []mention // of earlier versions that the newest one still has
}

// mention is a name with the id of the version that was the first to have it.
type mention struct {
	name string
	id   uint64
}

func (m *mention) code(c *wire.Coder) {
	wire.Str(c, 1, &m.name)
	wire.Uint(c, 2, &m.id)
}

// all returns the mentions of a message.
func (m *message) all(id uint64) []mention {
	out := slices.Clone(m.before)
	for _, name := range m.names {
		out = append(out, mention{name, id})
	}
	return out
}

func (m *message) Code(c *wire.Coder) {
	wire.Uint(c, 1, &m.offset)
	wire.Str(c, 2, &m.by)
	wire.Int(c, 3, &m.at)
	wire.Strs(c, 4, &m.names)
	wire.Subs(c, 5, &m.before, (*mention).code)
}

// Rows: 'm', room, NUL, id of the newest version (8 bytes): message. 'n', name, NUL, room, NUL, message id: nothing.
const (
	rowMessage = 'm'
	rowName    = 'n'
)

func messageKey(room event.RoomID, id uint64) []byte {
	return binary.BigEndian.AppendUint64(append(append([]byte{rowMessage}, room...), 0), id)
}

func nameKey(name string, room event.RoomID, id uint64) []byte {
	k := append(append([]byte{rowName}, name...), 0)
	return binary.BigEndian.AppendUint64(append(append(k, room...), 0), id)
}

// Mentions is the projection and its reader.
type Mentions struct {
	rows atomic.Pointer[projections.Reader]
}

var (
	_ projections.Projection = (*Mentions)(nil)
	_ projections.Loader     = (*Mentions)(nil)
)

// New returns a projection without rows, for a projections.Store to run.
func New() *Mentions { return new(Mentions) }

// Name implements Projection.
func (m *Mentions) Name() string { return Name }

// Version implements Projection.
func (m *Mentions) Version() int { return version }

// Load implements Loader.
func (m *Mentions) Load(r projections.Reader, _ event.Offset) error {
	m.rows.Store(&r)
	return nil
}

// Apply implements Projection.
func (m *Mentions) Apply(w projections.Writer, e event.Envelope) error {
	if err := projections.Known(e); err != nil {
		return err
	}
	if removed := event.RemovalOf(&e); removed != nil {
		return forget(w, &e, removed)
	}
	p, ok := event.MessageOf(&e)
	if !ok {
		return nil
	}
	row := message{offset: e.Offset, by: p.By, at: p.At}
	if !p.Unlogged && !e.Erased {
		row.names = In(p.Text)
	}
	if p.Replaces.Any() {
		if err := row.follow(w, e.Room, p.Replaces.MessageID); err != nil {
			return err
		}
	}
	if len(row.names)+len(row.before) == 0 {
		return nil
	}
	for _, name := range row.names {
		if err := w.Set(nameKey(name, e.Room, p.ID), nil); err != nil {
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
	for _, was := range old.all(replaced) {
		if i := slices.Index(m.names, was.name); i >= 0 {
			m.names, m.before = slices.Delete(m.names, i, i+1), append(m.before, was)
		} else if err := w.Delete(nameKey(was.name, room, was.id)); err != nil {
			return err
		}
	}
	return w.Delete(k)
}

// forget deletes the rows of removed messages.
func forget(w projections.Writer, e *event.Envelope, removed func(event.MessageRef, event.Principal, event.Time) bool) error {
	rows, ok := w.(projections.ReadWriter)
	if !ok {
		return errors.New("internal error: a removal needs a projections.ReadWriter")
	}
	var keys [][]byte
	var bad error
	err := rows.Scan(messageKey(e.Room, 0), append(messageKey(e.Room, math.MaxUint64), 0), func(k, v []byte) bool {
		var m message
		id := binary.BigEndian.Uint64(k[len(k)-8:])
		if bad = wire.Unmarshal(v, &m); bad == nil && removed(event.MessageRef{MessageID: id, Offset: m.offset}, m.by, m.at) {
			keys = append(keys, append([]byte(nil), k...))
			for _, was := range m.all(id) {
				keys = append(keys, nameKey(was.name, e.Room, was.id))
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

// Of visits the messages that mention a user, until visit returns false. A message with both names is visited twice.
func (m *Mentions) Of(user event.Principal, visit func(event.RoomID, uint64) bool) error {
	r := m.rows.Load()
	if r == nil {
		return ErrNotRunning
	}
	for _, name := range NamesOf(user) {
		prefix := append(append([]byte{rowName}, name...), 0)
		more := true
		err := (*r).Scan(prefix, append(slices.Clone(prefix), 0xff), func(k, _ []byte) bool {
			room := k[len(prefix) : len(k)-9]
			more = visit(event.RoomID(room), binary.BigEndian.Uint64(k[len(k)-8:]))
			return more
		})
		if err != nil || !more {
			return err
		}
	}
	return nil
}
