package archives

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// A check that hangs in a directory must not leave its last good result standing.
func TestStalledCheckIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var a Archives
		a.progress.note("journal")
		time.Sleep(stallsAfter / 2)
		if err := a.WrongFiles(); err != nil {
			t.Errorf("while a step is under way: %v", err)
		}
		time.Sleep(stallsAfter)
		if err := a.WrongFiles(); err == nil || !strings.Contains(err.Error(), "journal") {
			t.Errorf("while a step hangs: %v", err)
		}
		a.progress.rest()
		if err := a.WrongFiles(); err != nil {
			t.Errorf("after the check has ended: %v", err)
		}
	})
}
