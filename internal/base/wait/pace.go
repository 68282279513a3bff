package wait

import (
	"runtime"
	"sync/atomic"
	"time"
)

const (
	workBetweenPauses = 2 * time.Millisecond
	longestPause      = time.Second
)

// holds counts the running calls of HoldBackgroundWork.
var holds atomic.Int32

// HoldBackgroundWork nearly stops all paced work of the process while it calls f, which should take seconds at most.
func HoldBackgroundWork(f func()) {
	holds.Add(1)
	defer holds.Add(-1)
	f()
}

// BackgroundWorkIsHeld reports whether work that paces itself should call PauseWhileHeld.
func BackgroundWorkIsHeld() bool { return holds.Load() > 0 }

// PauseWhileHeld calls pause until background work is no longer held, for a second at most. The pauses are short, so
// that the work does not sleep through the time between two holds.
func PauseWhileHeld(pause func(time.Duration)) {
	const step = 100 * time.Millisecond
	for paused := time.Duration(0); paused < longestPause && BackgroundWorkIsHeld(); paused += step {
		pause(step)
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
		PauseWhileHeld(p.pause)
	} else {
		// worked is too long if the work has waited for a disk, or the process was stopped.
		p.pause(min(time.Duration(p.rest*float64(worked)), longestPause))
	}
	p.resumed = time.Now()
}

func (p *Pace) pause(d time.Duration) { p.urgency.Pause(p.hurry, d) }

// forSmallSteps returns a Step that seldom reads the clock, and after a time pauses only while work is held.
func (p *Pace) forSmallSteps(patience time.Duration) (step func()) {
	const stepsPerLook = 256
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
