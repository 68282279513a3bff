package doctor

import (
	"strings"
	"testing"
	"time"

	"parley/webfront/admin"
)

func TestNoSchedule(t *testing.T) {
	ago := func(d time.Duration) *admin.BackupRun {
		return &admin.BackupRun{At: now.Add(-d).Unix(), By: "admin:ann", To: "/mnt/b"}
	}
	for want, c := range map[string]struct {
		last    *admin.BackupRun
		skipped bool
	}{
		"records no backup":        {&admin.BackupRun{}, false},
		"began at 2031-05-03":      {ago(72 * time.Hour), false},
		"`--backup /mnt/b`":        {ago(time.Hour), true},
		"no node says that it has": {nil, true},
	} {
		f := healthy()
		f.Backup, f.Machines[1].LastBackup = nil, c.last
		var got findings
		backups(f, &got)
		if len(got) != 1 || got[0].OK || got[0].Skipped != c.skipped || !strings.Contains(got[0].Text, want) {
			t.Errorf("got %+v, want %q", got, want)
		}
	}
}
