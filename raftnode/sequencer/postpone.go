package sequencer

// postponement is an error of Decide that refuses nothing: the command is decided again when Ready is closed.
type postponement interface {
	error
	Ready() <-chan struct{}
}

// postponed has the commands that wait outside the queue. Only the goroutine of Lead changes it.
type postponed[C, R any] struct {
	waiters []waiter[C, R] // in the order of their arrival; changed with Sequencer.mu locked
	senders map[string]bool
	ready   <-chan struct{} // of the first waiter; nil without waiters
}

func (s *Sequencer[C, R]) senderOf(c C) string {
	if s.cfg.Sender == nil {
		return ""
	}
	return s.cfg.Sender(c)
}

// followsPostponed reports whether an earlier command of the same sender is postponed.
func (s *Sequencer[C, R]) followsPostponed(c C) bool {
	return s.postponed.ready != nil && s.postponed.senders[s.senderOf(c)]
}

// postpone sets aside a command that was just taken from the queue.
func (s *Sequencer[C, R]) postpone(w waiter[C, R], ready <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.postponed.ready == nil {
		s.postponed = postponed[C, R]{ready: ready, senders: map[string]bool{}}
	}
	s.postponed.waiters = append(s.postponed.waiters, w)
	s.postponed.senders[s.senderOf(w.command)] = true
}

// requeuePostponed puts all postponed commands before the queued ones. Decide may postpone some of them again.
func (s *Sequencer[C, R]) requeuePostponed() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.postponed.ready == nil {
		return
	}
	all := queue[waiter[C, R]]{items: s.postponed.waiters}
	for s.queue.len() > 0 {
		all.push(s.queue.pop())
	}
	s.queue, s.postponed = all, postponed[C, R]{}
	s.urge()
}
