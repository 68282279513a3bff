package doctor

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"parley/app/internal/backup"
	"parley/app/internal/config"
	"parley/internal/admin/adminapi"
	"parley/internal/storage/destination"
	"parley/log/event"
	"parley/projections/chat"
)

// Backup is the newest file of a backup.
type Backup struct {
	Dir  string
	Last time.Time // of its last event; zero: there is none
	// Current says that the pool has no later event.
	Current bool
	// Foreign says that the pool does not have the last event of the backup, or was restored from it.
	Foreign   bool
	Unmatched error // why Foreign is not known
	Broken    error // why it cannot be restored, as far as the headers of its files tell

	OtherTimelines int  // that have backups in Dir
	OnDataDisk     bool // Dir is on the file system of a node's data
}

// locateWithin is how long doctor waits for the directory of the last backup, which may be on a share that hangs.
const locateWithin = 5 * time.Second

// LocateBackup sets Backup.OnDataDisk, or else ByHandOnDataDisk. configs are those of the nodes that may run on this
// machine.
func (f *Facts) LocateBackup(ctx context.Context, configs []config.Config) {
	var onDataDisk []string
	for _, c := range configs {
		onDataDisk = append(onDataDisk, c.Data)
	}
	for _, m := range f.known() {
		if m.Backup != nil && m.Backup.OnDataDisk {
			onDataDisk = append(onDataDisk, m.Backup.To)
		}
	}
	if f.Backup != nil {
		f.Backup.OnDataDisk = slices.ContainsFunc(onDataDisk, destination.Place{Dir: f.Backup.Dir}.SharesDiskWith)
		return
	}
	last, isScheduled := lastBackup(*f)
	if isScheduled || last == nil || last.To == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, locateWithin)
	defer cancel()
	place := destination.Place{Dir: last.To}
	isHere, _ := place.Marked(ctx) // after an error, doctor says that it has not looked at the backup
	if isHere && slices.ContainsFunc(onDataDisk, place.SharesDiskWith) {
		f.ByHandOnDataDisk = last.To
	}
}

func backups(f Facts, out *findings) {
	for _, m := range f.known() {
		switch b := m.Backup; {
		case b == nil || b.Failing: // health tells
		case b.Last == 0:
			out.unknown("backup", m.Node, "this node has not made or found a backup in %s yet", b.To)
		case time.Duration(b.Last-m.ClockMS/1000)*time.Second > chat.ClockTolerance:
			out.bad("backup", m.Node, "the newest backup in %s %s", b.To, inFuture(time.Unix(b.Last, 0)))
		case m.ClockMS/1000-b.Last > b.Every*3/2+30*60: // as the alert
			out.bad("backup", m.Node, "the newest backup in %s is of %s: look at the log messages of the node", b.To, time.Unix(b.Last, 0).UTC().Format(time.RFC3339))
		default:
			scheduled(m.Node, m.ClockMS/1000, b, out)
		}
	}
	switch b := f.Backup; {
	case b == nil:
		unscheduled(f, out)
	case b.Broken != nil:
		out.bad("backup", "", "a restore would fail: %v", b.Broken)
	case b.Last.IsZero() && !b.Foreign:
		out.bad("backup", "", "%s has no backup. Is it mounted? If it is new, `parley backup create` makes one", b.Dir)
	case b.Foreign:
		out.bad("backup", "", "the backup in %s is not of this pool, or is from before a restore or a recovery: "+
			"use the directory with the backup of this pool, or make one with `parley backup create`", b.Dir)
	case b.Last.Sub(f.Now) > chat.ClockTolerance:
		out.bad("backup", "", "the last event in %s %s", b.Dir, inFuture(b.Last))
	case f.Now.Sub(b.Last) > late && !b.Current:
		out.bad("backup", "", "the last event in %s is of %s: run `parley backup create` every day",
			b.Dir, b.Last.UTC().Format(time.DateOnly))
	default:
		out.ok("backup", "the last event in %s is %v old; only `parley backup verify` reads the contents",
			b.Dir, max(0, f.Now.Sub(b.Last)).Round(time.Second))
		if b.Unmatched != nil {
			out.unknown("backup", "", "whether it is of this pool: %v", b.Unmatched)
		}
		adviseOnTimelines(b.Dir, b.OtherTimelines, out)
	}
	if dir := onlyOnDataDisk(f); dir != "" {
		out.bad("backup", "", "the only known backup, %s, is on the same disk as the data, so one failure can take "+
			"both: set backup.dir to a share and mark it ('parley manual operate/backup#destinations'). If you copy "+
			"the backup to another machine, check that copy with `parley doctor --backup DIR`", dir)
	}
}

// onlyOnDataDisk returns the directory of a backup if all known ones are on the disk of a node's data, or else "".
func onlyOnDataDisk(f Facts) (dir string) {
	dir = f.ByHandOnDataDisk
	if b := f.Backup; b != nil && !b.OnDataDisk {
		return ""
	}
	if b := f.Backup; b != nil && !b.Last.IsZero() {
		dir = b.Dir
	}
	for _, m := range f.known() {
		switch b := m.Backup; {
		case b == nil || b.Checked == 0 || b.Failing: // other findings tell
		case !b.OnDataDisk:
			return ""
		default:
			dir = b.To
		}
	}
	return dir
}

// inFuture ends a sentence about a backup whose time is still to come.
func inFuture(t time.Time) string {
	return "has the time " + t.UTC().Format(time.RFC3339) + ", which is in the future, so its age is not known: " +
		"check the clocks, and make a new backup"
}

// scheduled says what the leader has found in the destination of a schedule that works. now is a Unix time.
func scheduled(leader event.NodeID, now int64, b *adminapi.ScheduledBackup, out *findings) {
	since := func(then int64) time.Duration { return time.Duration(max(0, now-then)) * time.Second }
	if b.Checked == 0 { // the leader has not looked yet
		out.unknown("backup", leader, "whether %s still has the newest backup, which is %v old; "+
			"`parley doctor --backup DIR` looks at its files", b.To, since(b.Last))
		return
	}
	out.ok("backup", "the newest backup in %s is %v old; %s found its files there %v ago",
		b.To, since(b.Last), leader, since(b.Checked))
	adviseOnTimelines(b.To, b.OtherTimelines, out)
}

func adviseOnTimelines(place string, others int, out *findings) {
	if others > 0 {
		text := fmt.Sprintf("%s also has backups of other timelines, which parley never removes. %s",
			place, backup.RemovalAdvice)
		*out = append(*out, Finding{Check: "backup", OK: true, Advice: true, Text: text})
	}
}

// lastBackup returns the last backup that the log records, unless a node has a schedule. It is nil if no node tells.
func lastBackup(f Facts) (last *adminapi.BackupRun, isScheduled bool) {
	for _, m := range f.known() {
		if m.Backup != nil || m.Settings["backup.dir"] != "" || m.Settings["backup.s3.endpoint"] != "" {
			return nil, true
		}
		if run := m.LastBackup; run != nil && (last == nil || run.At > last.At) {
			last = run
		}
	}
	return last, false
}

// unscheduled says what the log knows of backups, if no node has a schedule. The log records a backup when it begins.
func unscheduled(f Facts, out *findings) {
	last, isScheduled := lastBackup(f)
	if isScheduled {
		return
	}
	if last == nil {
		out.unknown("backup", "", "no node says that it has a schedule, or when the last backup was made; "+
			"`--backup DIR` looks at the files of one")
		return
	}
	began := time.Unix(last.At, 0).UTC()
	switch {
	case last.At == 0:
		out.bad("backup", "", "the pool has no backup schedule, and its log records no backup: set backup.dir on "+
			"every node, or run `parley backup create`. A backup of stopped nodes (--data) is not recorded: "+
			"give it with --backup")
	case began.Sub(f.Now) > chat.ClockTolerance:
		out.bad("backup", "", "the pool has no backup schedule, and its last backup %s", inFuture(began))
	case f.Now.Sub(began) > late:
		out.bad("backup", "", "the pool has no backup schedule, and its last backup began at %s: set backup.dir on "+
			"every node, or run `parley backup create` every day", began.Format(time.RFC3339))
	default:
		out.unknown("backup", "", "whether the backup that %s began at %s is complete: the pool has no schedule, "+
			"and `--backup %s` looks at the files", last.By, began.Format(time.RFC3339), cmp.Or(last.To, "DIR"))
	}
}
