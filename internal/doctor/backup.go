package doctor

import "time"

// Backup is the newest file of a backup.
type Backup struct {
	Dir  string
	Last time.Time // zero: there is none
	// Foreign says that the pool does not have the last event of the backup, or was restored from it.
	Foreign   bool
	Unmatched error // why Foreign is not known
	Broken    error // why it cannot be restored, as far as the headers of its files tell
}

func backups(f Facts, out *findings) {
	for _, m := range f.known() {
		switch b := m.Backup; {
		case b == nil || b.Failing: // health tells
		case b.Last == 0:
			out.unknown("backup", m.Node, "this leader has not made or found a backup in %s yet", b.To)
		case m.ClockMS/1000-b.Last > b.Every*3/2+30*60: // as the alert
			out.bad("backup", m.Node, "the newest backup in %s is of %s: look at the log messages of the node", b.To, time.Unix(b.Last, 0).UTC().Format(time.RFC3339))
		default:
			out.ok("backup", "the newest backup in %s is %v old, as %s remembers; `--backup` looks at its files", b.To, time.Duration(max(0, m.ClockMS/1000-b.Last))*time.Second, m.Node)
		}
	}
	switch b := f.Backup; {
	case b == nil:
	case b.Broken != nil:
		out.bad("backup", "", "a restore would fail: %v", b.Broken)
	case b.Last.IsZero():
		out.bad("backup", "", "%s has no backup: `parley backup create` makes one", b.Dir)
	case b.Foreign:
		out.bad("backup", "", "the backup in %s is not of this pool, or this pool has lost the last event of the backup, for example because it was restored: use the directory with the backup of this pool, or make a backup in a new directory with `parley backup create`", b.Dir)
	case f.Now.Sub(b.Last) > late:
		out.bad("backup", "", "the newest file in %s is of %s: run `parley backup create` every day", b.Dir, b.Last.UTC().Format(time.DateOnly))
	default:
		out.ok("backup", "the newest file in %s is %v old; only `parley backup verify` reads the contents", b.Dir, f.Now.Sub(b.Last).Round(time.Second))
		if b.Unmatched != nil {
			out.unknown("backup", "", "whether it is of this pool: %v", b.Unmatched)
		}
	}
}
