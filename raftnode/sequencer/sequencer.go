// Package sequencer is the single writer of the pool. On the leader, one goroutine takes commands from a queue and
// decides each of them: it turns the command into events or a refusal. Decisions are based on the scratch state, which
// also reflects the events that are not committed yet. The sequencer packs the events of many commands into one Raft
// entry, and answers the callers after the entry is committed.
//
// Sharing one entry among many commands makes the pool fast, because a commit needs one synced write on each node,
// whatever the size of the entry. Commands queue up while MaxInFlight entries are waiting for their commit, and the
// next entry then takes the queued commands together. So entries grow with the load, and a command in an idle pool is
// proposed at once. Only commands that Config.Patient names are held back a little to collect more.
//
// The package knows neither Raft nor rooms: a Proposer replicates entries, and a Decider knows the rules.
package sequencer

import (
	"bufio"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"parley/internal/base/panics"
	"parley/log/event"
)

// Limits of packing. In measurements, throughput differs little between 64 and 1024 commands per entry. Small entries
// keep the read of a single event cheap.
const (
	MaxCommands  = 64        // commands in one entry while the queue is short
	DeepCommands = 256       // commands in one entry while more than MaxCommands wait
	MaxBytes     = 256 << 10 // of events in one entry before compression; a single command may exceed it
	MaxInFlight  = 4         // entries that are proposed but not committed
	maxPacked    = 4096      // events in an entry with several commands; a single command may have event.MaxBatchEvents
	maxCommand   = 8 << 20   // bytes of events of one command: half of what an entry may have
)

var (
	// ErrNotLeader says that this node does not decide commands. The command had no effect.
	ErrNotLeader = errors.New("this node does not lead the pool")
	// ErrBusy says that the queue is full. The command had no effect.
	ErrBusy = errors.New("too many commands are waiting for the leader")
	// ErrUnknownOutcome says that the command may take effect or not. A retry with the same identity is safe.
	ErrUnknownOutcome = errors.New("it is not known whether the command took effect")
	// ErrTooLarge says that the events of one command do not fit into an entry. The command had no effect.
	ErrTooLarge = errors.New("the command makes too many changes at once; divide it")
	// ErrInternal says that a bug prevented the decision. The command had no effect.
	ErrInternal = errors.New("the command failed because of a fault in the program; the log output of the leader has the details")
)

// Head is the position of a scratch state in the log.
type Head struct {
	Offset event.Offset
	Chain  event.Chain
	At     event.Time // the log time
}

// Decider has the rules and a scratch state of its own. Only one goroutine calls it.
type Decider[C, R any] interface {
	// Decide returns the events of a command that is decided at the time at, and a result for its caller. It does not
	// change the state, and may be called again for the same command. An error refuses the command. Events that come
	// with an error record the attempt, and are committed before the caller gets the error.
	//
	// An error with the method Ready() <-chan struct{} postpones the command until that channel is closed. Later
	// commands of its sender wait behind it, and all others overtake it.
	Decide(c C, at event.Time) ([]event.Draft, R, error)
	// Fold applies one event to the scratch state. The entry is not sealed yet, so Chain, Index and Leaf are zero.
	Fold(event.Envelope) error
}

// Future waits for the result of an entry. It is an alias of an unnamed type, so that a Proposer in another package
// implements the interface without importing this package.
type Future = interface {
	// Wait returns the offsets of the entry's first and last event after the entry is committed. After any error the
	// outcome is unknown. If ctx ends first, it returns an error.
	Wait(ctx context.Context) (first, last event.Offset, err error)
}

// Proposer replicates entries in the pool. raftnode.Node implements it.
type Proposer interface {
	// Propose submits an entry. Entries are committed in the order of calls or not at all. Only one goroutine calls it.
	Propose(s *event.Sealed) Future
	// Verify's Future returns without an error after a majority of voters has confirmed that this node still led the
	// pool after the call. Its offsets have no meaning.
	Verify() Future
	// Barrier waits until every entry that was proposed before, in any term, is either committed and applied here, or void.
	Barrier(ctx context.Context) error
}

// Outcome is the result of a command after its commit.
type Outcome[R any] struct {
	First  event.Offset // of the command's first event; 0: the command needed none
	Last   event.Offset // of its last event; if it needed none, of the log's head at the decision
	At     event.Time   // when it was decided
	Result R
}

// Config configures a sequencer. QueueLimit, Patient, Sender, Logger, Metrics and Panics are optional.
type Config[C, R any] struct {
	Proposer Proposer
	// Open returns a scratch state that has folded all committed events, and its position. It is called after the
	// barrier of a term, when the committed log does not change because no other node writes.
	Open       func(ctx context.Context) (Decider[C, R], Head, error)
	Now        func() event.Time
	QueueLimit int // maximum number of commands in the queue; 0: 16384
	Logger     *slog.Logger
	Metrics    *Metrics
	Panics     *panics.Recorder
	// Patient reports whether a command may wait a moment for others while entries follow each other closely.
	Patient func(C) bool
	// Sender names whose commands keep their order when one is postponed. nil: all commands have the same sender.
	Sender func(C) string
}

// Sequencer has a queue of commands, and decides them while this node leads.
type Sequencer[C, R any] struct {
	cfg           Config[C, R]
	clockWarnings rate.Sometimes
	clock         clock // used by Lead only

	mu      sync.Mutex
	leading bool
	lead    uint64 // counts the calls of Lead
	queue   queue[waiter[C, R]]
	wake    chan struct{} // one token: the queue may have become non-empty
	urgent  bool          // the queue may have a command that is not patient, or enough for an entry
	hurry   chan struct{} // one token: urgent may have become true

	postponed postponed[C, R]
}

// waiter is a caller whose done has not been called.
type waiter[C, R any] struct {
	lane    *Lane[C, R] // nil: the command has no lane
	command C
	done    func(Outcome[R], error)
	out     Outcome[R]
	err     error // why the command was refused
}

// New returns a sequencer. It decides nothing before Lead is called.
func New[C, R any](cfg Config[C, R]) *Sequencer[C, R] {
	if cfg.QueueLimit == 0 {
		cfg.QueueLimit = 1 << 14
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Panics == nil {
		cfg.Panics = panics.NewRecorder(cfg.Logger)
	}
	if cfg.Metrics == nil {
		cfg.Metrics = NewMetrics()
	}
	return &Sequencer[C, R]{cfg: cfg, wake: make(chan struct{}, 1), hurry: make(chan struct{}, 1),
		clockWarnings: rate.Sometimes{Interval: warnEvery}, clock: newClock()}
}

// Enqueue queues a command. Commands are decided in the order of the calls, unless the Decider postpones one.
// Enqueue never blocks. It calls done exactly once, and done must not block.
// After ErrBusy and ErrNotLeader done is called before Enqueue returns;
// otherwise it is called on a goroutine of the sequencer, in the order of the decisions.
//
// The Outcome of a refused command has the Result that Decide returned with the refusal.
//
// A refusal, and the answer to a command that needed no event, may depend on events that are not committed yet. So
// they are delayed until all earlier events are committed and a majority has confirmed that this node still led. No
// caller gets an answer that is based on events that are later lost.
func (s *Sequencer[C, R]) Enqueue(c C, done func(Outcome[R], error)) { s.enqueue(nil, c, done) }

func (s *Sequencer[C, R]) enqueue(l *Lane[C, R], c C, done func(Outcome[R], error)) {
	s.mu.Lock()
	var err error
	switch {
	case !s.leading || l.closedLocked():
		l.breakLocked()
		err = ErrNotLeader
	case s.queue.len()+len(s.postponed.waiters) >= s.cfg.QueueLimit:
		err = ErrBusy
	default:
		s.queue.push(waiter[C, R]{lane: l, command: c, done: done})
		if s.cfg.Patient == nil || !s.cfg.Patient(c) || s.queue.len() >= DeepCommands {
			s.urge()
		}
	}
	s.mu.Unlock()
	if err != nil {
		if errors.Is(err, ErrBusy) {
			s.cfg.Metrics.busy.Inc()
		}
		done(Outcome[R]{}, err)
		return
	}
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// Lead decides commands until ctx ends, which must be when this node loses leadership. It first waits for the barrier
// of the term. If an entry fails or is void while ctx continues, Lead drops the scratch state, fails the commands in
// flight with ErrUnknownOutcome, and starts again with a barrier. It returns nil when ctx has ended. It returns an
// error if the barrier or Open fails: this node cannot decide then, and another one should lead.
func (s *Sequencer[C, R]) Lead(ctx context.Context) error {
	s.mu.Lock()
	if s.leading {
		s.mu.Unlock()
		return errors.New("sequencer: Lead is already running")
	}
	s.leading = true
	s.lead++
	s.mu.Unlock()
	defer s.close()
	for {
		err := s.leadOnce(ctx)
		s.requeuePostponed() // they fail or stay like all undecided commands
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
		s.failBroken()
		s.cfg.Metrics.restarts.Inc()
	}
}

// close fails the commands that were not decided. No command is in flight at this point.
func (s *Sequencer[C, R]) close() {
	s.mu.Lock()
	s.leading = false
	undecided := s.queue
	s.queue = queue[waiter[C, R]]{}
	s.mu.Unlock()
	for undecided.len() > 0 {
		undecided.pop().done(Outcome[R]{}, ErrNotLeader)
	}
}

// batch is an entry that is under way. Without events it only waits for the confirmation that this node still leads.
type batch[C, R any] struct {
	event.Batch
	linked  *event.Linked // nil without events
	future  Future
	waiters []waiter[C, R]
}

// recycle clears a batch whose waiters have their answers, so that its memory can be reused. It returns false if the
// batch is unusually large.
func (b *batch[C, R]) recycle() bool {
	if cap(b.waiters) > 2*DeepCommands || cap(b.Events) > maxPacked {
		return false
	}
	clear(b.waiters)
	clear(b.Events)
	*b = batch[C, R]{waiters: b.waiters[:0], Batch: event.Batch{Events: b.Events[:0]}}
	return true
}

// leadOnce decides commands with one scratch state. It returns nil if the scratch state had to be dropped.
func (s *Sequencer[C, R]) leadOnce(ctx context.Context) error {
	if err := s.cfg.Proposer.Barrier(ctx); err != nil {
		return fmt.Errorf("wait until the entries of earlier leaders are committed: %w", err)
	}
	decider, head, err := s.cfg.Open(ctx)
	if err != nil {
		return fmt.Errorf("read the state on which commands are decided: %w", err)
	}
	rctx, drop := context.WithCancelCause(ctx)
	defer drop(nil)
	// The memory of batches and of their encoded forms is reused, because there are hundreds a second.
	done := make(chan *batch[C, R], MaxInFlight)
	spare := make(chan *event.Linked, MaxInFlight)
	p := packer[C, R]{decider: decider, head: head, seq: s, done: done, salts: bufio.NewReader(rand.Reader)}
	s.clock.read(s.cfg.Now()) // a leap before this term is no alarm

	// One slot for each batch in flight, so that sending to these channels never blocks.
	packed := make(chan *batch[C, R], MaxInFlight)
	inflight := make(chan *batch[C, R], MaxInFlight)
	slots := make(chan struct{}, MaxInFlight)
	released := make(chan struct{})
	go func() {
		defer close(inflight)
		s.propose(packed, inflight, spare, drop)
	}()
	go func() {
		defer close(released)
		s.release(rctx, drop, inflight, slots, done)
	}()
	var last time.Time // of the last entry
	for !p.broken {
		select {
		case slots <- struct{}{}:
		case <-rctx.Done():
		}
		if !s.await(rctx) {
			break
		}
		if len(slots) > 1 { // the last entry is still on its way
			s.gather(rctx, last)
		}
		last = time.Now()
		b := p.pack()
		if len(b.waiters) == 0 && len(b.Events) == 0 {
			<-slots
			continue
		}
		if len(b.Events) > 0 {
			select {
			case b.linked = <-spare:
			default:
				b.linked = new(event.Linked)
			}
			if err := b.linked.Link(&b.Batch); err != nil { // a bug, because the packer has checked every draft; nothing was proposed
				s.cfg.Logger.Error("fault in the program: the events of a command could not be encoded, so the command was refused", keyError, err)
				for i := range b.waiters {
					b.waiters[i].err = fmt.Errorf("%w: %w", ErrInternal, err)
				}
				b.Events, b.linked = nil, nil
				p.broken = true
			} else {
				p.head.Chain = b.linked.Chain
			}
		}
		packed <- b
	}
	close(packed)
	<-released
	if cause := context.Cause(rctx); rctx.Err() != nil && ctx.Err() == nil {
		s.cfg.Logger.Warn("an entry failed, so the commands that wait for this leader are decided again", keyError, cause)
	}
	return nil
}

// propose seals and proposes the batches while the next ones are decided: sealing is half of the work. If sealing
// fails, later batches are not proposed, because they would be void.
func (s *Sequencer[C, R]) propose(packed <-chan *batch[C, R], inflight chan<- *batch[C, R], spare chan<- *event.Linked, drop context.CancelCauseFunc) {
	var press event.Press
	var failed error
	for b := range packed {
		switch {
		case failed != nil:
			b.future = notProposed{failed}
		case b.linked == nil:
			b.future = s.cfg.Proposer.Verify()
		default:
			sealed, err := b.linked.Seal(&press)
			select {
			case spare <- b.linked:
			default:
			}
			b.linked = nil
			if failed = err; err != nil {
				s.cfg.Logger.Error("fault in the program: the events of some commands could not be encoded; the commands are sent again", keyError, err)
				drop(err)
				b.future = notProposed{err}
				break
			}
			s.cfg.Metrics.entryBytes.Observe(float64(len(sealed.Data)))
			s.cfg.Metrics.entryCommands.Observe(float64(len(b.waiters)))
			b.future = s.cfg.Proposer.Propose(sealed)
		}
		inflight <- b
	}
}

// notProposed is the Future of a batch that was not proposed.
type notProposed struct{ err error }

func (f notProposed) Wait(context.Context) (first, last event.Offset, err error) { return 0, 0, f.err }

// await waits until a command is queued. It returns false if ctx ends.
func (s *Sequencer[C, R]) await(ctx context.Context) bool {
	for {
		if ctx.Err() != nil {
			return false
		}
		select {
		case <-s.postponed.ready:
			s.requeuePostponed()
		default:
		}
		s.mu.Lock()
		n := s.queue.len()
		s.mu.Unlock()
		if n > 0 {
			return true
		}
		select {
		case <-s.wake:
		case <-s.postponed.ready:
		case <-ctx.Done():
		}
	}
}

// release waits for the batches in order and answers their waiters. After the first failure all later batches fail
// too, because they were decided on a state that may never be committed. Some of them may be committed nevertheless,
// so their outcome is unknown.
func (s *Sequencer[C, R]) release(ctx context.Context, drop context.CancelCauseFunc, inflight <-chan *batch[C, R], slots <-chan struct{}, done chan<- *batch[C, R]) {
	var failed error
	for b := range inflight {
		if failed == nil {
			first, last, err := b.future.Wait(ctx)
			if want := b.Base + event.Offset(len(b.Events)); err == nil && len(b.Events) > 0 && (first != b.Base || last != want-1) {
				err = fmt.Errorf("the entry was committed as events %d to %d instead of %d to %d", first, last, b.Base, want-1)
			}
			if err != nil {
				failed = fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
				drop(err)
			}
		}
		if failed != nil {
			s.breakLanes(b.waiters)
		}
		for _, w := range b.waiters {
			switch {
			case failed != nil:
				s.cfg.Metrics.unknown.Inc()
				w.done(Outcome[R]{}, failed)
			case w.err != nil:
				s.cfg.Metrics.refused.Inc()
				w.done(w.out, w.err)
			default:
				s.cfg.Metrics.decided.Inc()
				w.done(w.out, nil)
			}
		}
		if b.recycle() {
			select {
			case done <- b:
			default:
			}
		}
		<-slots
	}
}
