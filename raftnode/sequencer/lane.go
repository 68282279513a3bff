package sequencer

// Lane submits the commands of one caller, and keeps their order even if some fail. After ErrNotLeader or
// ErrUnknownOutcome the caller sends a command again, so no later command may take effect before it. The lane is
// therefore broken after these errors: every later command on it fails with ErrNotLeader and has no effect. The caller
// opens a new lane and submits there the first failed command and everything after it.
//
// Other errors, such as ErrBusy, are final answers to one command and do not break the lane.
//
// A command that the Decider postpones keeps its order only with the commands of the same Config.Sender.
//
// A lane belongs to the call of Lead in which it was opened. So a command that was meant for an earlier leadership of
// this node cannot take effect in a later one.
type Lane[C, R any] struct {
	seq    *Sequencer[C, R]
	lead   uint64 // number of the call of Lead that it belongs to
	broken bool   // guarded by seq.mu
}

// Lane opens a lane. If Lead is not running, the lane is broken from the start.
func (s *Sequencer[C, R]) Lane() *Lane[C, R] {
	s.mu.Lock()
	defer s.mu.Unlock()
	return &Lane[C, R]{seq: s, lead: s.lead, broken: !s.leading}
}

// Enqueue queues a command as Sequencer.Enqueue does.
func (l *Lane[C, R]) Enqueue(c C, done func(Outcome[R], error)) { l.seq.enqueue(l, c, done) }

// closedLocked and breakLocked are called with seq.mu locked. l is nil for a command without a lane.
func (l *Lane[C, R]) closedLocked() bool { return l != nil && (l.broken || l.lead != l.seq.lead) }

func (l *Lane[C, R]) breakLocked() {
	if l != nil {
		l.broken = true
	}
}

// breakLanes breaks the lanes of failed commands. It must be called before their callers get the error, and before
// the next scratch state decides a command. Later commands on these lanes fail in failBroken if they are already in
// the queue, and in enqueue otherwise.
func (s *Sequencer[C, R]) breakLanes(failed []waiter[C, R]) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range failed {
		w.lane.breakLocked()
	}
}

// failBroken removes from the queue the commands whose lanes are broken, and fails them.
func (s *Sequencer[C, R]) failBroken() {
	var failed []waiter[C, R]
	s.mu.Lock()
	kept := queue[waiter[C, R]]{}
	for s.queue.len() > 0 {
		if w := s.queue.pop(); w.lane.closedLocked() {
			failed = append(failed, w)
		} else {
			kept.push(w)
		}
	}
	s.queue = kept
	s.mu.Unlock()
	var none Outcome[R]
	for _, w := range failed {
		w.done(none, ErrNotLeader)
	}
}
