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
		a := Archives{reports: map[string]*feedReport{}}
		a.progressOf("journal").note()
		time.Sleep(stallsAfter / 2)
		if err := a.wrongFilesOf(nil, nil); err != nil {
			t.Errorf("while a step is under way: %v", err)
		}
		time.Sleep(stallsAfter)
		if err := a.wrongFilesOf(nil, nil); err == nil || !strings.Contains(err.Error(), "journal") {
			t.Errorf("while a step hangs: %v", err)
		}
		a.progressOf("journal").rest()
		if err := a.wrongFilesOf(nil, nil); err != nil {
			t.Errorf("after the check has ended: %v", err)
		}
	})
}

func TestTrialCopyLeavesArchivesAlone(t *testing.T) {
	var a Archives
	for _, job := range a.Jobs(nil) {
		if !job.Outside {
			t.Errorf("the job %s would run", job.Name)
		}
	}
}
