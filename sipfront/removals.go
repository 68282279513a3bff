package sipfront

import (
	"parley/internal/base/panics"
	"parley/sipfront/flow"
	"parley/sipfront/internal/catchup"
	"parley/sipfront/internal/display"
)

// removalLine is what the server says about an administrator's removal. The zero value says nothing.
type removalLine struct {
	text string        // for softphones
	info *flow.Payload // for XCCOS clients
}

// removalLines are the lines of one removal. Dialogs that may show equally many of its messages share one.
type removalLines struct {
	mu      panics.Mutex
	byCount map[int]removalLine
}

// removalLine returns the line for a dialog. There is one only with the first part of a removal, and only if the
// device may show one of the messages.
func (a *act) removalLine(d *dialog) removalLine {
	if a.whole == nil || !a.Removal() {
		return removalLine{}
	}
	count := catchup.WindowOf(a.after, d.user, d.endpoint, a.front.cfg.Node, a.Room).CountRemoved(a.whole.News)
	if count == 0 {
		return removalLine{}
	}
	lines := &a.removals
	lines.mu.Lock()
	defer lines.mu.Unlock()
	line, exists := lines.byCount[count]
	if !exists {
		text := display.Removal(a.whole.News, count)
		line = removalLine{text: display.Lines(text), info: a.remark(text)}
		if lines.byCount == nil {
			lines.byCount = map[int]removalLine{}
		}
		lines.byCount[count] = line
	}
	return line
}
