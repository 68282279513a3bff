package archives

import (
	"fmt"
	"sync/atomic"
	"time"
)

// stallsAfter is how long the check of one file or directory may take.
const stallsAfter = time.Minute

// progress notices that the check of the archives hangs, as it does on a share whose server is gone.
type progress struct{ step atomic.Pointer[step] }

type step struct {
	feed  string
	began time.Time
}

// note says that the check of a feed takes its next step.
func (p *progress) note(feed string) { p.step.Store(&step{feed, time.Now()}) }

// rest says that no check is under way.
func (p *progress) rest() { p.step.Store(nil) }

// stalled returns an error if the present step takes too long.
func (p *progress) stalled() error {
	s := p.step.Load()
	if s == nil || time.Since(s.began) < stallsAfter {
		return nil
	}
	return fmt.Errorf("feed %s: the check of its files has not advanced for over a minute; "+
		"check the server of the share", s.feed)
}
