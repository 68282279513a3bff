package duties

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"parley/app/internal/node/rates"
	"parley/internal/views/policycache"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/state"
	"parley/raftnode/sequencer"
)

// decider gives the sequencer the chat rules with a scratch state of its own.
type decider struct {
	state *chat.State
	rates *rates.Limiter
	rooms *state.Rooms
	since event.Offset // at which state was cloned from rooms

	firstFolded, lastFolded event.Time // the log times of the events that state has folded since then; 0: none

	lexicons chat.Lexicons
	awaited  *policycache.Entry // the terms that the present decision has lacked

	rebuilds      func() uint64 // counts the rebuilds of rooms; nil: there are none
	knownRebuilds uint64        // when state was cloned
	// wasWrong reports whether rooms is known to have been wrong after so many rebuilds. nil: never.
	wasWrong func(rebuilds uint64) bool
	// isCopied reports whether rooms is an unchecked copy of another node's state. nil: never.
	isCopied func() bool

	// recent has the last events that state has folded, while state waits to be replaced.
	recent []event.Envelope

	node   event.NodeID
	dating chat.Dating // of the entry that is being decided

	// recovery returns the recovery that this node has still to record. It is nil once there is none.
	recovery func() (*event.PoolRecovered, error)
}

// awaitRecovery refuses new messages until a recovery is in the log: they would get the ids of lost ones.
func (d *decider) awaitRecovery(events []event.Draft) error {
	if d.recovery == nil || !slices.ContainsFunc(events, takesMessageID) {
		return nil
	}
	if pending, err := d.recovery(); pending != nil || err != nil {
		return chat.Refuse(chat.CodeUnavailable, "the pool is recording its recovery; try again")
	}
	d.recovery = nil
	return nil
}

// awaitCheckedState refuses to delete by a copied room state, which may lack a legal hold.
func (d *decider) awaitCheckedState(events []event.Draft) error {
	if d.isCopied == nil || !d.isCopied() || !slices.ContainsFunc(events, erasesInRoom) {
		return nil
	}
	return chat.Refuse(chat.CodeUnavailable, "the leader deletes nothing until it has checked the room state that "+
		"it has copied from another node: try again later, or make another node the leader")
}

// erasesInRoom leaves out the texts of ended approvals and old keys, which must not delay a change of access.
func erasesInRoom(e event.Draft) bool {
	kind := e.Event.Kind()
	return kind.Traits().Erases == event.Yes && e.Room != "" || kind == event.KindRoomRemoved
}

func takesMessageID(e event.Draft) bool {
	return e.Event.Kind() == event.KindPosted || e.Event.Kind() == event.KindMessageImported
}

func (d *decider) Decide(r chat.Request, at event.Time) ([]event.Draft, chat.Result, error) {
	d.shareMemory()
	if d.wasWrong != nil && d.wasWrong(d.knownRebuilds) {
		const why = "the leader is rebuilding its room state; try again"
		return nil, chat.Result{}, chat.Refuse(chat.CodeUnavailable, why)
	}
	if chat.IsQuery(r.Command) {
		if err := d.rates.TakeQuery(&r.Origin, uptime()); err != nil {
			return nil, chat.Result{}, err
		}
	}
	env := chat.Env{At: at, Ahead: d.dating.LogTime - d.dating.At, NewID: uuid.NewString, Lexicons: &d.lexicons}
	var charged bool // before its texts were matched
	var matchingSince event.Time
	env.BeforeMatching = func(events []event.Draft) error {
		matchingSince = uptime()
		err := d.rates.TakeText(&r.Origin, events, matchingSince)
		charged = err == nil
		return err
	}
	dec, err := chat.Decide(d.state, r, env)
	if awaited := d.awaited; awaited != nil {
		d.awaited = nil
		return nil, chat.Result{}, compilingError{awaited}
	}
	if charged {
		d.rates.SpendOnMatching(&r.Origin, matchingSince, uptime())
	}
	if err := cmp.Or(d.awaitRecovery(dec.Events), d.awaitCheckedState(dec.Events)); err != nil {
		return nil, chat.Result{}, err
	}
	if !charged {
		if err := d.rates.Take(&r.Origin, dec.Events, uptime()); err != nil {
			return nil, chat.Result{}, err
		}
	}
	dec.Result.Offset = dec.Offset
	return dec.Events, dec.Result, err
}

// Patient reports whether a command is one of those that come in floods while people sign in.
func Patient(r chat.Request) bool {
	switch r.Command.(type) {
	case *chat.SignIn, *chat.CloseSignIns, *chat.Join, *chat.Part, *chat.ReadHistory, *chat.ChangeMark:
		return true
	}
	return false
}

func (d *decider) Fold(e event.Envelope) error {
	if err := d.state.Fold(e, nil); err != nil {
		return err
	}
	if kind := e.Event.Kind(); kind == event.KindContentPolicySet || kind == event.KindContentPolicyRemoved {
		clear(d.lexicons.ByRevision) // frees the ended revision even if nobody posts
	}
	d.firstFolded, d.lastFolded = cmp.Or(d.firstFolded, e.LogTime()), e.LogTime()
	if d.cloneIsDue() {
		if len(d.recent) == mostRecent {
			d.recent = nil
		}
		d.recent = append(d.recent, e)
	}
	return nil
}

// cloneIsDue reports whether the scratch state is old, or stems from a state that was rebuilt, and so may be wrong.
func (d *decider) cloneIsDue() bool {
	isOld := d.state.Offset() > d.since+chat.ShareAfter || d.lastFolded-d.firstFolded > maxScratchAge
	return isOld || d.rebuilds != nil && d.rebuilds() != d.knownRebuilds
}

// maxScratchAge limits the drift of the scratch state while events are few. One of them may change thousands of rows.
const maxScratchAge = event.Time(15 * time.Second)

// mostRecent limits the events that shareMemory folds again, while commands wait.
const mostRecent = 8192

// shareMemory replaces the scratch state by a clone of the node's state now and then, because the two share less memory
// with each event. A busy leader always has events in flight, so the clone gets those too.
func (d *decider) shareMemory() {
	now := d.state.Offset()
	inReach := func(s *chat.State) bool { return s.Offset() <= now && now-s.Offset() <= event.Offset(len(d.recent)) }
	if !d.cloneIsDue() || !inReach(d.rooms.Current()) {
		return
	}
	var rebuilds uint64
	if d.rebuilds != nil {
		rebuilds = d.rebuilds()
	}
	clone := d.rooms.Clone()
	if !inReach(clone) {
		return
	}
	inFlight := d.recent[len(d.recent)-int(now-clone.Offset()):]
	if rebuilds != d.knownRebuilds { // the terms may have been wrong
		clear(d.lexicons.ByRevision)
	}
	d.since, d.recent, d.knownRebuilds = now, nil, rebuilds
	d.firstFolded, d.lastFolded = 0, 0
	for _, e := range inFlight {
		if clone.Fold(e, nil) != nil { // the log has another leader's events, so nothing decided here takes effect
			return
		}
	}
	d.state = clone
}

// Scratch returns a scratch state at the head of the committed log. The sequencer calls it after the barrier of
// its term, so no other node writes and the head does not change.
func (a *Agent) Scratch(
	ctx context.Context, head log.Head,
) (sequencer.Decider[chat.Request, chat.Result], sequencer.Head, error) {
	v, l := a.Views, a.Config.Limits
	if err := v.Rooms.WaitFor(ctx, head.Offset); err != nil {
		return nil, sequencer.Head{}, fmt.Errorf("wait for the room state at event %d: %w", head.Offset, err)
	}
	rebuilds := v.StateRebuilds()
	s := v.Rooms.Rows.Clone()
	if s.Offset() != head.Offset {
		return nil, sequencer.Head{}, fmt.Errorf("the room state ends at event %d, but the log at event %d: another node leads now", s.Offset(), head.Offset)
	}
	limiter := rates.New(rates.Limits{Posts: l.PostsPerMinute, Reads: l.ReadsPerMinute, Changes: l.ChangesPerMinute})
	d := &decider{state: s, rates: limiter, rooms: v.Rooms.Rows, since: s.Offset(), recovery: a.Raft.Recovery,
		rebuilds: v.StateRebuilds, knownRebuilds: rebuilds, wasWrong: v.StateWasWrong, isCopied: v.StateIsCopied,
		node: a.Node()}
	d.takeLexiconsFrom(a.Policies.Get)
	return d, sequencer.Head{Offset: head.Offset, Chain: head.Chain, At: head.At}, nil
}
