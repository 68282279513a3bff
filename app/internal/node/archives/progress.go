package archives

import (
	"sync/atomic"
	"time"
)

// stallsAfter is how long the check of one file or directory may take.
const stallsAfter = time.Minute

// progress notices that the check of an archive hangs, as it does on a share whose server is gone.
type progress struct{ stepBegan atomic.Pointer[time.Time] }

// note says that the check takes its next step.
func (p *progress) note() { p.stepBegan.Store(new(time.Now())) }

// rest says that no check is under way.
func (p *progress) rest() { p.stepBegan.Store(nil) }

// stalled reports whether the present step takes too long.
func (p *progress) stalled() bool {
	began := p.stepBegan.Load()
	return began != nil && time.Since(*began) >= stallsAfter
}
