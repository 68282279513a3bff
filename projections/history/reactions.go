package history

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
	"parley/projections/chat"
)

// Reactions belong to the first version of a message. Each address has a row with its reactions, and one more row
// counts them, so that a page of history costs the same however many there are. Both are changed only by Update.

// Reactions counts the reactions to a message.
type Reactions struct {
	Offset event.Offset // of the last change
	Counts []Count      // in the order in which the emoji came

	hidden uint64  // how many of the reactions users do not get
	shown  []Count // Counts without them, if there are any
}

// Count says how many people have reacted with an emoji.
type Count struct {
	Emoji  string // as the first of them spelled it
	People uint64
}

// Code reads or writes a row.
func (r *Reactions) Code(c *wire.Coder) {
	wire.Uint(c, 1, &r.Offset)
	wire.Subs(c, 2, &r.Counts, (*Count).code)
	wire.Uint(c, 3, &r.hidden)
	wire.Subs(c, 4, &r.shown, (*Count).code)
}

func (n *Count) code(c *wire.Coder) {
	wire.Str(c, 1, &n.Emoji)
	wire.Uint(c, 2, &n.People)
}

// Find returns where an emoji is in Counts, -1 if it is not.
func (r *Reactions) Find(emoji string) int { return findCount(r.Counts, emoji) }

func findCount(counts []Count, emoji string) int {
	emoji = bare(emoji)
	return slices.IndexFunc(counts, func(n Count) bool { return bare(n.Emoji) == emoji })
}

// bare returns an emoji without the selectors of its colourful form, which some keyboards add and others do not.
func bare(emoji string) string { return strings.ReplaceAll(emoji, "\ufe0f", "") }

// Reactor is one reaction.
type Reactor struct {
	Emoji string          // for Reactions.Find
	By    event.Principal // the address at that time
	At    event.Time      // of an imported one: that of its message

	Ordinal uint64 // see event.Reacted
	Bot     bool   // it was sent with a token

	offset event.Offset // of its event
	hidden bool         // from users
}

// reactorKey is that of the message, then the address and NUL. The row has the reactions of that address. No key has an
// emoji, because Pebble's manifest keeps some keys after their rows were erased.
func reactorKey(room event.RoomID, id uint64, by event.Principal) []byte {
	return append(append(key(reacted+room, id), by...), 0)
}

// reactorRow has the reactions of one address to one message, by emoji and ordinal. It does not store Reactor.By.
type reactorRow []Reactor

// Code reads or writes a row.
func (row *reactorRow) Code(c *wire.Coder) {
	wire.Subs(c, 1, (*[]Reactor)(row), func(r *Reactor, c *wire.Coder) {
		wire.Str(c, 1, &r.Emoji)
		wire.Int(c, 2, &r.At)
		wire.Uint(c, 3, &r.Ordinal)
		c.Bool(4, &r.Bot)
		wire.Uint(c, 5, &r.offset)
		c.Bool(6, &r.hidden)
	})
}

// set adds a reaction or takes it away, and reports whether the row had it, and whether it was hidden.
func (row *reactorRow) set(reaction Reactor, undo bool) (had, wasHidden bool) {
	i, had := slices.BinarySearchFunc(*row, reaction, func(a, b Reactor) int {
		return cmp.Or(cmp.Compare(a.Emoji, b.Emoji), cmp.Compare(a.Ordinal, b.Ordinal))
	})
	wasHidden = had && (*row)[i].hidden
	switch {
	case had && undo:
		*row = slices.Delete(*row, i, i+1)
	case had:
		(*row)[i] = reaction
	case !undo:
		*row = slices.Insert(*row, i, reaction)
	}
	return had, wasHidden
}

var errUpdater = errors.New("internal error: a reaction needs a projections.Updater")

// react applies the reactions that an event has, if any.
func react(w projections.Writer, e *event.Envelope) error {
	switch v := e.Event.(type) {
	case *event.Reacted:
		if !e.Erased { // otherwise a later event removes the message or the reaction
			details := Reactor{At: e.At, Ordinal: v.Ordinal, Bot: v.Endpoint.IsBot()}
			return count(w, e, v.MessageID, details, v.Undone,
				event.Reaction{Emoji: v.Emoji, By: []event.Principal{cmp.Or(v.Under, e.By)}})
		}
	case *event.TextsErased:
		for _, ref := range v.Reactions {
			if err := takeBack(w, e, ref); err != nil {
				return err
			}
		}
	case *event.MessageImported:
		return countImported(w, e, v)
	}
	return nil
}

// countImported adds the reactions of an imported message, and then marks those that were sent with a token.
func countImported(w projections.Writer, e *event.Envelope, m *event.MessageImported) error {
	if len(m.Reactions) == 0 {
		return nil
	}
	err := count(w, e, m.MessageID, Reactor{At: m.PostedAt}, false, m.Reactions...)
	for _, r := range m.Reactions {
		if err == nil && len(r.Bots) > 0 {
			byBots := event.Reaction{Emoji: r.Emoji, By: r.Bots}
			err = count(w, e, m.MessageID, Reactor{At: m.PostedAt, Bot: true}, false, byBots)
		}
	}
	return err
}

// takeBack removes a reaction, if its message has it.
func takeBack(w projections.Writer, e *event.Envelope, ref event.ReactionRef) error {
	rows, ok := w.(projections.ReadWriter)
	if !ok {
		return errUpdater
	}
	var row reactorRow
	var damage error
	first := reactorKey(e.Room, ref.MessageID, ref.By)
	err := rows.Scan(first, append(slices.Clip(first), 0), func(_, v []byte) bool {
		damage = wire.Unmarshal(v, &row)
		return false
	})
	err = errors.Join(err, damage)
	for _, r := range slices.DeleteFunc(row, func(r Reactor) bool { return r.At != ref.At }) {
		reaction := event.Reaction{Emoji: r.Emoji, By: []event.Principal{ref.By}}
		err = errors.Join(err, count(w, e, ref.MessageID, r, true, reaction))
	}
	// A node that has never seen the emoji must give clients the same offset of the last change.
	return errors.Join(err, count(w, e, ref.MessageID, Reactor{}, true))
}

// count adds reactions, or takes them away. One that is so already does not count. The list has their emoji and
// addresses, and details has the other fields, which they share.
func count(
	w projections.Writer, e *event.Envelope, id uint64, details Reactor, undo bool, list ...event.Reaction,
) error {
	rows, ok := w.(projections.Updater)
	if !ok {
		return errUpdater
	}
	return rows.Update(key(counted+e.Room, id), func(old []byte) ([]byte, error) {
		var sum Reactions
		if err := wire.Unmarshal(old, &sum); err != nil {
			return nil, err
		}
		for _, r := range list {
			details.Emoji, details.offset = bare(r.Emoji), e.Offset
			for _, by := range r.By {
				err := rows.Update(reactorKey(e.Room, id, by), func(stored []byte) ([]byte, error) {
					var row reactorRow
					if err := wire.Unmarshal(stored, &row); err != nil {
						return nil, err
					}
					had, wasHidden := row.set(details, undo)
					sum.change(r.Emoji, undo, had, wasHidden)
					if len(row) == 0 {
						return nil, setByUpdate(rows, addressKey(e.Room, id, by), nil)
					}
					return wire.Marshal(&row), setByUpdate(rows, addressKey(e.Room, id, by), []byte{1})
				})
				if err != nil {
					return nil, err
				}
			}
		}
		sum.Offset = e.Offset // the row stays without reactions, so that clients know what is newer
		return wire.Marshal(&sum), nil
	})
}

// change counts a reaction that is added or taken away. had and wasHidden are the results of reactorRow.set.
func (r *Reactions) change(emoji string, undo, had, wasHidden bool) {
	if had == undo {
		r.Counts = changeCount(r.Counts, emoji, undo)
	}
	if wasHidden {
		r.hidden--
	}
	if wasShown := had && !wasHidden; r.hidden == 0 {
		r.shown = nil
	} else if wasShown == undo {
		r.shown = changeCount(r.shown, emoji, undo)
	}
}

func changeCount(counts []Count, emoji string, less bool) []Count {
	switch i := findCount(counts, emoji); {
	case i < 0 && !less:
		return append(counts, Count{emoji, 1})
	case i < 0:
	case !less:
		counts[i].People++
	case counts[i].People == 1:
		return slices.Delete(counts, i, i+1)
	default:
		counts[i].People--
	}
	return counts
}

// dropReactions deletes the reactions to some messages, which ascend by id.
func dropReactions(rows projections.ReadWriter, room event.RoomID, gone []Message) (err error) {
	if len(gone) == 0 {
		return nil
	}
	var keys [][]byte
	for _, kind := range []event.RoomID{counted, reacted} {
		first := key(kind+room, gone[0].ID)
		err = cmp.Or(err, rows.Scan(first, key(kind+room, gone[len(gone)-1].ID+1), func(k, _ []byte) bool {
			id := binary.BigEndian.Uint64(k[len(first)-8:])
			if _, is := slices.BinarySearchFunc(gone, id, func(m Message, id uint64) int { return cmp.Compare(m.ID, id) }); is {
				keys = append(keys, slices.Clone(k))
				if kind == reacted {
					keys = append(keys, addressKey(room, id, event.Principal(k[len(first):len(k)-1])))
				}
			}
			return true
		}))
		if len(keys) == 0 {
			return err
		}
	}
	w, ok := rows.(projections.Updater)
	if !ok {
		return errUpdater
	}
	for _, k := range keys {
		err = cmp.Or(err, setByUpdate(w, k, nil))
	}
	return err
}

// setByUpdate writes a row, or with nil deletes it.
func setByUpdate(rows projections.Updater, key, value []byte) error {
	return rows.Update(key, func([]byte) ([]byte, error) { return value, nil })
}

// scanReactions visits rows of reactions until visit fails or wants no more.
func (t Timeline) scanReactions(first, end []byte, visit func(k, v []byte) (more bool, err error)) (bad error) {
	rows := t.h.rows.Load()
	if rows == nil {
		return ErrNotRunning
	}
	err := (*rows).Scan(first, end, func(k, v []byte) (more bool) {
		more, bad = visit(k, v)
		return more && bad == nil
	})
	if err := errors.Join(err, bad); err != nil {
		return fmt.Errorf("cannot read the reactions: %w", err)
	}
	return nil
}

// Reactions returns the counts of those messages with first <= id <= last that have ever had reactions.
func (t Timeline) Reactions(room event.RoomID, first, last uint64) (map[uint64]Reactions, error) {
	out := map[uint64]Reactions{}
	end := append(key(counted+room, last), 0)
	err := t.scanReactions(key(counted+room, first), end, func(k, v []byte) (bool, error) {
		var r Reactions
		err := wire.Unmarshal(v, &r)
		out[binary.BigEndian.Uint64(k[len(k)-8:])] = r
		return true, err
	})
	return out, cmp.Or(err, t.keepShown(room, out))
}

// ReactionsTo is Reactions for some messages, in any order.
func (t Timeline) ReactionsTo(room event.RoomID, ids []uint64) (map[uint64]Reactions, error) {
	out := map[uint64]Reactions{}
	for ids = slices.Sorted(slices.Values(ids)); len(ids) > 0; {
		n := 1
		for n < len(ids) && ids[n]-ids[n-1] <= seekAfter {
			n++
		}
		near, err := t.Reactions(room, ids[0], ids[n-1])
		if err != nil {
			return nil, err
		}
		for _, id := range ids[:n] {
			if r, ok := near[id]; ok {
				out[id] = r
			}
		}
		ids = ids[n:]
	}
	return out, nil
}

// Firsts returns the ids of the first versions of messages.
func Firsts(list []Message) (ids []uint64) {
	for i := range list {
		ids = append(ids, cmp.Or(list[i].Replaces.Original(), list[i].ID))
	}
	return ids
}

// ReactorsAs returns the reactions of a user to a message, under all addresses that the user has had.
func (t Timeline) ReactorsAs(s *chat.State, room event.RoomID, id uint64, user event.Principal) (out []Reactor, err error) {
	for _, o := range s.People().Addresses(s.People().ID(user)) {
		under, err := t.Reactors(room, id, o.Address, math.MaxInt)
		if err != nil {
			return nil, err
		}
		out = append(out, slices.DeleteFunc(under, func(r Reactor) bool { return !s.Wrote(user, r.By, r.At) })...)
	}
	return out, nil
}

// NextOrdinal returns event.Reacted.Ordinal for a new reaction of a user.
func (t Timeline) NextOrdinal(s *chat.State, room event.RoomID, id uint64, user event.Principal, emoji string,
) (next uint64, err error) {
	under, err := t.h.Timeline().Reactors(room, id, user, math.MaxInt) // a hidden reaction keeps its ordinal
	for _, r := range under {
		if r.Emoji == bare(emoji) && !s.Wrote(user, r.By, r.At) {
			next = max(next, r.Ordinal+1)
		}
	}
	return next, err
}

// Reactors returns at most that many reactions to a message, by address. Unless by is empty, it returns only those under that address.
func (t Timeline) Reactors(room event.RoomID, id uint64, by event.Principal, most int) (out []Reactor, err error) {
	first, end := key(reacted+room, id), key(reacted+room, id+1)
	skip := len(first)
	if by != "" {
		first = reactorKey(room, id, by)
		end = append(slices.Clip(first), 0)
	}
	err = t.scanReactions(first, end, func(k, v []byte) (bool, error) {
		address, ok := strings.CutSuffix(string(k[skip:]), "\x00")
		var row reactorRow
		if !ok || wire.Unmarshal(v, &row) != nil {
			return false, fmt.Errorf("a reaction to message %d of room %s has a wrong form: %w", id, room, event.ErrCorrupt)
		}
		if t.isForUsers() {
			row = slices.DeleteFunc(row, func(r Reactor) bool { return r.hidden })
		}
		for _, r := range row[:min(len(row), most-len(out))] {
			r.By = event.Principal(address)
			out = append(out, r)
		}
		return len(out) < most, nil
	})
	return out, err
}

// AllReactions returns the reactions to a message with everybody's address, nil if it has none.
func (t Timeline) AllReactions(room event.RoomID, id uint64) (out []event.Reaction, err error) {
	sums, err := t.Reactions(room, id, id)
	sum := sums[id]
	if err != nil || len(sum.Counts) == 0 {
		return nil, err
	}
	for _, n := range sum.Counts {
		out = append(out, event.Reaction{Emoji: n.Emoji})
	}
	all, err := t.Reactors(room, id, "", math.MaxInt)
	for _, r := range all {
		if i := sum.Find(r.Emoji); i >= 0 { // otherwise it has come just now
			out[i].By = append(out[i].By, r.By)
			if r.Bot {
				out[i].Bots = append(out[i].Bots, r.By)
			}
		}
	}
	for i := range out {
		out[i].By = slices.Compact(out[i].By) // several owners of one address
		out[i].Bots = slices.Compact(out[i].Bots)
	}
	return slices.DeleteFunc(out, func(r event.Reaction) bool { return r.By == nil }), err
}

// setReplies completes the imported messages of a list that came before those which they answer.
func (t Timeline) setReplies(room event.RoomID, list []Message) (err error) {
	for i := 0; i < len(list) && err == nil; i++ {
		if m := &list[i]; m.Answers.MessageID != 0 {
			err = t.scan(kept, room, During(m.Answers.At, m.Answers.At), false, func(p Place, row []byte) bool {
				if source, _ := binary.Uvarint(row); cmp.Or(source, p.ID) == m.Answers.MessageID && p.ID != m.ID {
					m.ReplyTo = p.ID
				}
				return m.ReplyTo == 0
			})
		}
	}
	return err
}
