package doctor

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/internal/backup"
	"parley/app/internal/config"
	"parley/internal/admin/adminapi"
	"parley/internal/storage/destination"
	"parley/log/event"
)

func TestNoSchedule(t *testing.T) {
	ago := func(d time.Duration) *adminapi.BackupRun {
		return &adminapi.BackupRun{At: now.Add(-d).Unix(), By: "admin:ann", To: "/mnt/b"}
	}
	for want, c := range map[string]struct {
		last    *adminapi.BackupRun
		skipped bool
	}{
		"records no backup":        {&adminapi.BackupRun{}, false},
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

func TestBackupFromTheFuture(t *testing.T) {
	future := now.AddDate(0, 1, 0)
	for name, set := range map[string]func(*Facts){
		"scheduled": func(f *Facts) { f.Machines[1].Backup = &adminapi.ScheduledBackup{Last: future.Unix()} },
		"given":     func(f *Facts) { f.Backup.Last = future },
		"recorded": func(f *Facts) {
			f.Backup, f.Machines[1].LastBackup = nil, &adminapi.BackupRun{At: future.Unix()}
		},
	} {
		f := healthy()
		set(&f)
		var got findings
		backups(f, &got)
		if len(got) == 0 || got[0].OK || !strings.Contains(got[0].Text, "is in the future") {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// The age is that of the last event, whenever the file was copied. It does not matter while the pool has no later one.
func TestAgeOfBackup(t *testing.T) {
	dir, at := t.TempDir(), now.AddDate(0, 0, -3)
	header, err := json.Marshal(backup.Header{Format: 1, To: backup.Mark{At: event.Time(at.UnixNano())}})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "copy.backup"), fmt.Appendf(nil, "%-1024s", header), 0o600); err != nil {
		t.Fatal(err)
	}
	for committed, ok := range map[event.Offset]bool{0: true, 1: false} {
		f := healthy()
		nodes := []adminapi.NodeStatus{{State: adminapi.StateLeader, Committed: committed}}
		if f.Backup, err = NewestBackup(t.Context(), nil, dir, nodes); err != nil || !f.Backup.Last.Equal(at) {
			t.Fatalf("%+v, %v", f.Backup, err)
		}
		var got findings
		backups(f, &got)
		if len(got) != 1 || got[0].OK != ok {
			t.Errorf("with %d later events: %+v", committed, got)
		}
	}
}

func TestScheduledBackupIsOKOnlyAfterALook(t *testing.T) {
	var unseen findings
	scheduled("n1", 100, &adminapi.ScheduledBackup{Last: 90}, &unseen)
	if len(unseen) != 1 || !unseen[0].Skipped {
		t.Errorf("before the leader has looked: %+v", unseen)
	}
}

func TestOnlyBackupOnTheDataDiskIsToDo(t *testing.T) {
	data := t.TempDir()
	beside := &adminapi.ScheduledBackup{To: t.TempDir(), Checked: 99, OnDataDisk: true}
	onShare := &adminapi.ScheduledBackup{To: "/mnt/backup", Checked: 99}
	created := t.TempDir()
	if err := (destination.Place{Dir: created}).Mark(t.Context(), 0o700); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		scheduled *adminapi.ScheduledBackup
		recorded  string // in the audit log, as the place of the last backup
		given     string // with --backup
		isToDo    bool
	}{
		"scheduled":                   {scheduled: beside, isToDo: true},
		"with a copy on that disk":    {scheduled: beside, given: t.TempDir(), isToDo: true},
		"with a copy elsewhere":       {scheduled: beside, given: "s3://backups/chat"},
		"by hand":                     {given: t.TempDir(), isToDo: true},
		"by hand, besides a schedule": {scheduled: onShare, given: t.TempDir()},
		"only in the log":             {recorded: created, isToDo: true},
		"in the log, with a schedule": {scheduled: onShare, recorded: created},
		"made on another machine":     {recorded: t.TempDir()},
		"on a share":                  {scheduled: onShare},
	} {
		f := healthy()
		f.Backup, f.Machines[0].Backup = nil, c.scheduled
		if c.given != "" {
			f.Backup = &Backup{Dir: c.given, Last: f.Now}
		}
		f.Machines[0].LastBackup = &adminapi.BackupRun{At: f.Now.Unix(), To: c.recorded}
		f.LocateBackup(t.Context(), []config.Config{{Data: data}})
		var got findings
		backups(f, &got)
		isAboutTheDisk := func(x Finding) bool { return x.ToDo() && strings.Contains(x.Text, "same disk") }
		if slices.ContainsFunc(got, isAboutTheDisk) != c.isToDo {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
