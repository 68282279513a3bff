package shell

import (
	"fmt"
	"sync"
	"time"

	"parley/internal/text/plain"
)

// stepsAfter is how long work may take before its steps are printed without a terminal.
const stepsAfter = time.Second

// Steps shows on stderr what a command is doing. A terminal gets each step at once, in a line that is removed at the
// end. Elsewhere steps are printed only once the work is slow, so that a usual run from cron causes no mail, and
// never with --json. With --quiet it shows nothing.
type Steps struct {
	a        *Shell
	what     string
	terminal bool
	timer    *time.Timer

	mu   sync.Mutex
	step string // empty: none is under way
	slow bool
}

// Steps returns a display for the steps of the work that what names. Call its Done before other output.
func (a *Shell) Steps(what string) *Steps {
	return a.steps(what, Terminal(a.Stderr), stepsAfter)
}

func (a *Shell) steps(what string, terminal bool, slowAfter time.Duration) *Steps {
	s := &Steps{a: a, what: what, terminal: terminal}
	s.timer = time.AfterFunc(slowAfter, s.becomeSlow)
	return s
}

func (s *Steps) becomeSlow() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.slow = true
	if !s.terminal {
		s.show()
	}
}

// Begin shows the next step.
func (s *Steps) Begin(step string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.step = step
	s.show()
}

// Done ends the last step.
func (s *Steps) Done() {
	s.timer.Stop()
	s.Begin("")
}

func (s *Steps) show() {
	const clearLine = "\r\x1b[K"
	switch {
	case s.a.Quiet:
	case s.terminal && s.step == "":
		fmt.Fprint(Unguarded(s.a.Stderr), clearLine)
	case s.terminal:
		// The cursor returns to the start of the line, so that a warning meanwhile replaces the step.
		fmt.Fprintf(Unguarded(s.a.Stderr), "%s%s: %s\r", clearLine, s.what, plain.Line(s.step))
	case s.slow && s.step != "" && !s.a.JSON:
		s.a.Hint("%s: %s", s.what, s.step)
	}
}
