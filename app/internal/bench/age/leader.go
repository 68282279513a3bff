package age

import (
	crand "crypto/rand"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/google/uuid"

	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
)

// entriesPerAppend is the number of entries that share one write to the disk.
const entriesPerAppend = 4096

// leader decides commands with the real rules and writes their events to a real log. Unlike the leader of a pool, it
// has a simulated clock, and syncs many entries at once.
type leader struct {
	log    *log.Log
	state  *chat.State
	format string // of the pool
	random *rand.ChaCha8

	now     event.Time
	index   event.Index
	chain   event.Chain
	waiting []log.Record
}

func newLeader(l *log.Log, format string) *leader {
	var seed [32]byte
	_, _ = crand.Read(seed[:]) // it never fails
	return &leader{log: l, state: chat.NewState(), format: format, random: rand.NewChaCha8(seed)}
}

// advanceTo moves the clock forward.
func (l *leader) advanceTo(t time.Time) { l.now = max(l.now, event.Time(t.UnixNano())) }

func (l *leader) fillRandom(b []byte) {
	_, _ = l.random.Read(b) // it never fails
}

// submit gives a command an entry of its own, unless it has no effect.
func (l *leader) submit(origin chat.Origin, command chat.Command) (chat.Result, error) {
	entry, result, err := l.decide(origin, command)
	if err != nil || entry == nil {
		return result, err
	}
	l.index++
	l.waiting = append(l.waiting, log.Record{Index: l.index, Term: 1, Data: entry})
	if len(l.waiting) == entriesPerAppend {
		err = l.commit()
	}
	return result, err
}

// decide applies a command to the state, and returns its sealed entry. That is nil if the command has no effect.
func (l *leader) decide(origin chat.Origin, command chat.Command) (entry []byte, result chat.Result, err error) {
	l.now++
	request := chat.Request{Origin: origin, Command: command}
	decision, err := chat.Decide(l.state, request, chat.Env{At: l.now, NewID: uuid.NewString})
	if err != nil {
		return nil, result, fmt.Errorf("%T of %s: %w", command, origin.By, err)
	}
	if len(decision.Events) == 0 {
		return nil, decision.Result, nil
	}
	batch := event.Batch{Base: l.state.Offset() + 1, At: l.now, Prev: l.chain, Events: decision.Events, Salts: l.random}
	for i, draft := range batch.Events {
		if formed, ok := draft.Event.(*event.PoolFormed); ok {
			formed.Format = l.format // the rules form only pools of the newest format
		}
		e := event.Envelope{Offset: batch.Base + event.Offset(i), At: l.now, Meta: draft.Meta, Event: draft.Event}
		if err := l.state.Fold(e, nil); err != nil {
			return nil, result, err
		}
	}
	entry, l.chain, err = batch.Seal()
	return entry, decision.Result, err
}

// commit writes the entries that wait, so that they can be read.
func (l *leader) commit() error {
	if len(l.waiting) == 0 {
		return nil
	}
	if err := l.log.Append(l.waiting); err != nil {
		return err
	}
	l.waiting = nil
	_, err := l.log.Commit(l.index)
	return err
}
