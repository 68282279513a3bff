package wait

import (
	"runtime"
	"sync/atomic"
	"time"
)

const (
	workBetweenPauses = 2 * time.Millisecond
	longestPause      = time.Second
	heldPause         = 100 * time.Millisecond // short, so that work does not sleep through the time between two holds
	stepsPerLook      = 256                    // small steps between two looks at the clock
)

// holds counts the running calls of HoldBackgroundWork.
var holds atomic.Int32

// HoldBackgroundWork nearly stops all paced work of the process while it calls f, which should take seconds at most.
func HoldBackgroundWork(f func()) {
	holds.Add(1)
	defer holds.Add(-1)
	f()
}

// BackgroundWorkIsHeld reports whether work in the background should pause.
func BackgroundWorkIsHeld() bool { return holds.Load() > 0 }

// pauseWhileHeld pauses until background work is no longer held, for a second at most.
func (p *Pace) pauseWhileHeld() {
	for paused := time.Duration(0); paused < longestPause && BackgroundWorkIsHeld(); paused += heldPause {
		p.pause(heldPause)
	}
}

// Pace makes long work in the background pause, so that the node's users do not notice it. It is for one goroutine.
type Pace struct {
	rest    float64 // length of a pause, as a multiple of the work before it
	hurry   <-chan struct{}
	urgency *Urgency
	resumed time.Time
}

// NewSlowPace returns a pace that takes a fortieth of the processors. There are no more pauses once hurry is closed,
// and none while the urgency is raised. Whoever waits for such work must raise it.
func NewSlowPace(hurry <-chan struct{}, urgency *Urgency) *Pace {
	const share = 40
	rest := share/float64(runtime.GOMAXPROCS(0)) - 1
	return &Pace{rest: rest, hurry: hurry, urgency: urgency, resumed: time.Now()}
}

// NewGentlePace is NewSlowPace for work that takes a quarter of one processor.
func NewGentlePace(hurry <-chan struct{}, urgency *Urgency) *Pace {
	return &Pace{rest: 3, hurry: hurry, urgency: urgency, resumed: time.Now()}
}

// Step pauses if enough work was done since the last pause.
func (p *Pace) Step() {
	worked := time.Since(p.resumed)
	if worked <= workBetweenPauses {
		return
	}
	if BackgroundWorkIsHeld() {
		p.pauseWhileHeld()
	} else {
		// worked is too long if the work has waited for a disk, or the process was stopped.
		p.pause(min(time.Duration(p.rest*float64(worked)), longestPause))
	}
	p.resumed = time.Now()
}

func (p *Pace) pause(d time.Duration) { p.urgency.Pause(p.hurry, d) }

// forSmallSteps returns a Step that seldom reads the clock, and after a time pauses only while work is held.
func (p *Pace) forSmallSteps(patience time.Duration) (step func()) {
	began, steps := time.Now(), 0
	return func() {
		steps++
		if steps%stepsPerLook == 0 && (time.Since(began) < patience || BackgroundWorkIsHeld()) {
			p.Step()
		}
	}
}

// Gently returns a function to call after each small step of long work. It pauses, so that the work takes a quarter of
// one processor. It pauses no more after half a minute, or when hurry is closed.
func Gently(hurry <-chan struct{}) (step func()) {
	return NewGentlePace(hurry, nil).forSmallSteps(30 * time.Second)
}

// Slowly is Gently at the pace of NewSlowPace, for up to five minutes.
func Slowly(hurry <-chan struct{}, urgency *Urgency) (step func()) {
	return NewSlowPace(hurry, urgency).forSmallSteps(5 * time.Minute)
}

// SpreadOver is Gently for work with a deadline. The work begins with a thirteenth of one processor, and its pauses get
// shorter until there are none after d. By then it has had a fifth of that time, unless background work was held.
func SpreadOver(d time.Duration, hurry <-chan struct{}) (step func()) {
	const firstRest = 12
	pace := &Pace{hurry: hurry, resumed: time.Now()}
	end, steps := time.Now().Add(d), 0
	return func() {
		steps++
		if steps%stepsPerLook != 0 {
			return
		}
		if left := time.Until(end); left > 0 {
			pace.rest = firstRest * float64(left) / float64(d)
			pace.Step()
		}
	}
}
