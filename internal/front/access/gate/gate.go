// Package gate is the one place where stored messages and files leave a node. It checks the right, has the read recorded in the
// log, and hands the content over only then. If the record cannot be written, there is no content. Each read has a record of its
// own, also one that a client repeats. The parts in which a viewer fetches a file count as one read.
//
// Live messages do not pass here. They go to the sessions that the log has (package notices), so joined and parted are their record.
package gate

import (
	"context"
	"crypto/rand"
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// Pool is what the gate for users needs of a node.
type Pool interface {
	// Submit gives a command to the leader, in the order of the calls, and calls done once.
	Submit(r chat.Request, done func(chat.Outcome, error))
	State() *chat.State
	// History returns the messages first..last of a room that are kept, as far as State has them.
	History(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error)
}

// Gate gives content to one device of a user.
type Gate struct {
	pool Pool
	who  chat.Origin
}

// For returns the gate for the device that an origin names.
func For(p Pool, who chat.Origin) Gate { return Gate{p, who} }

// newID returns the identity of a record. With it a record that is given to the next leader again is written once.
func newID() (id event.CommandID) {
	_, _ = rand.Read(id[:]) // it never fails
	return id
}

// submit gives a command with a new identity.
func (g Gate) submit(c chat.Command, done func(chat.Outcome, error)) {
	o := g.who
	o.ID = newID()
	g.pool.Submit(chat.Request{Origin: o, Command: c}, done)
}

// record is submit for callers that can wait.
func (g Gate) record(ctx context.Context, c chat.Command) (chat.Result, error) {
	type answer struct {
		result chat.Result
		err    error
	}
	done := make(chan answer, 1)
	g.submit(c, func(o chat.Outcome, err error) { done <- answer{o.Result, err} })
	select {
	case a := <-done:
		return a.result, a.err
	case <-ctx.Done():
		return chat.Result{}, chat.Refuse(chat.CodeUnavailable, "nothing was read, because the read could not be recorded in time: try again")
	}
}

// May refuses a user who has lost the right to read a room after the leader had decided. A front whose answers wait in a queue asks
// it again when their turn has come.
func May(st *chat.State, room event.RoomID, user event.Principal) *chat.Refusal {
	if !st.Rights(room, user).ReadHistory {
		return chat.Refuse(chat.CodeForbidden, "%s may not read room %s; a manager of the room or an administrator can change that", user.Address(), room)
	}
	return nil
}

// Read is a range of a room's history that the log has recorded.
type Read struct {
	Offset      event.Offset // of the record
	First, Last uint64       // ids of messages; 0: none

	gate     Gate
	ask      chat.ReadHistory // the recorded range
	repeated bool
}

// Read has the rules fix and record a range of the history. If the origin has an identity, a repetition gets the same range.
func (g Gate) Read(ask *chat.ReadHistory, done func(Read, error)) {
	answer := func(o chat.Outcome, err error) {
		if err != nil {
			done(Read{}, err)
			return
		}
		r := &o.Result
		done(Read{Offset: o.Offset, First: r.First, Last: r.Last, gate: g, repeated: r.Duplicate && !g.who.ID.IsZero(),
			ask: chat.ReadHistory{Room: ask.Room, From: r.First, UpTo: r.Last, Last: r.Last - r.First + 1, Counted: ask.Counted}}, nil)
	}
	if g.who.ID.IsZero() {
		g.submit(ask, answer)
		return
	}
	g.pool.Submit(chat.Request{Origin: g.who, Command: ask}, answer)
}

// Messages returns the messages of the range that are kept, oldest first. Call it once, when the node has applied the record.
func (r *Read) Messages(ctx context.Context) ([]history.Message, error) {
	return r.messagesFrom(ctx, r.gate.pool.History)
}

// A loader returns what Pool.History does.
type loader func(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error)

func (r *Read) messagesFrom(ctx context.Context, load loader) ([]history.Message, error) {
	if r.ask.UpTo == 0 {
		return nil, nil
	}
	g := r.gate
	if r.repeated { // the record is that of the first time
		if again, err := g.record(ctx, &r.ask); err != nil || again.Last == 0 {
			return nil, err
		}
	}
	list, err := load(ctx, r.ask.Room, r.ask.From, r.ask.UpTo)
	if err != nil {
		return nil, err
	}
	if refusal := May(g.pool.State(), r.ask.Room, g.who.By); refusal != nil {
		return nil, refusal
	}
	return list, nil
}

// Some returns those of some messages of a room that are kept, by id. It is for messages that do not follow each other.
func (g Gate) Some(ctx context.Context, room event.RoomID, ids []uint64) (out []history.Message, err error) {
	known, _ := g.pool.State().Room(room) // the leader knows at least these, so it records them
	ids = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(ids))), func(id uint64) bool { return id > known.LastMessage })
	if r, err := g.record(ctx, &chat.ReadMessages{Room: room, IDs: ids}); err != nil || r.Last == 0 {
		return nil, err
	}
	for _, id := range ids {
		one, err := g.pool.History(ctx, room, id, id)
		if err != nil {
			return nil, err
		}
		out = append(out, one...)
	}
	if refusal := May(g.pool.State(), room, g.who.By); refusal != nil {
		return nil, refusal
	}
	return out, nil
}

// About returns who posted a message and when, and what it replaces; nil if it is not kept. That is no read: the message has its text,
// title and links only if the user wrote them.
func (g Gate) About(ctx context.Context, room event.RoomID, id uint64) (*history.Message, error) {
	list, err := g.pool.History(ctx, room, id, id)
	if err != nil || len(list) == 0 {
		return nil, err
	}
	m := &list[0]
	if !g.pool.State().Wrote(g.who.By, m.By, m.At) || m.ByAdmin || m.Importer != "" {
		m.DropBody()
	}
	return m, nil
}

// Mentioned returns whom a message mentions by name. The caller must not show them, because that is no read.
func (g Gate) Mentioned(ctx context.Context, room event.RoomID, id uint64) ([]event.Principal, error) {
	list, err := g.pool.History(ctx, room, id, id)
	if len(list) > 0 && list[0].Newest != 0 {
		list, err = g.pool.History(ctx, room, list[0].Newest, list[0].Newest)
	}
	if len(list) == 0 || list[0].ByAdmin || list[0].Importer != "" {
		return nil, err
	}
	return spans.Mentioned(g.pool.State().Spans(list[0].Text, list[0].By, list[0].Offset)), nil
}

// RecordMembers records that a bot is about to get the members of a room.
func (g Gate) RecordMembers(ctx context.Context, room event.RoomID) error {
	_, err := g.record(ctx, &chatcmd.ListMembers{Room: room})
	return err
}
