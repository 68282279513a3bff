package node

import (
	"context"
	"errors"

	"parley/app/internal/backup"
	"parley/app/internal/datadir"
	"parley/internal/admin/adminapi"
	"parley/internal/storage/destination"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// A trial copy is fenced in five places: its configuration has no outside services, the runner starts no job that is
// marked Outside, the guard of destinations admits no writer, the admin API refuses what would start one, and a sign-in
// asks no directory.

var errTrial = chat.Refuse(chat.CodeConflict, "%v", destination.ErrTrial)

// fenceTrial finds out whether the node belongs to a trial copy. It must precede all that can reach the outside.
func (n *Node) fenceTrial() error {
	marked, err := datadir.IsTrial(n.cfg.Data)
	if err != nil || !marked && !n.identity.IsTrial() {
		return err
	}
	n.jobs.Trial, n.cfg = true, n.cfg.ForTrial()
	n.logger.Info("this pool is a trial copy, and writes nothing outside its own directory")
	return nil
}

// confirmTrial marks the data directory if the audit log is that of a trial copy. A certificate is not enough for that,
// because it may be on a real node by mistake. confirmTrial ends a node that is not fenced yet, because its disk was
// empty and its certificate is of another CA. Its next start is fenced.
func (n *Node) confirmTrial() error {
	began := n.views.State().TimelineOffset()
	marked, err := datadir.IsTrial(n.cfg.Data)
	if err != nil || began == 0 || marked && n.jobs.Trial {
		return err
	}
	first, err := n.log.Read(began, 1)
	if err != nil || len(first) == 0 || !backup.BeginsTrial(first[0].Event) {
		return err
	}
	if err := datadir.MarkTrial(n.cfg.Data); err != nil || n.jobs.Trial {
		return err
	}
	return errors.New("this node has joined a trial copy; start it again, and it runs as a part of that copy")
}

// refuseOutsideWrites takes the operations that write outside from the admin API of a trial copy.
func refuseOutsideWrites(o *core.Options) {
	o.BackUp = func(context.Context, event.Principal, bool) (adminapi.BackupResult, error) {
		return adminapi.BackupResult{}, errTrial
	}
	o.Directories = unaskedDirectories{o.Directories}
	o.FeedOps.Check = func(string, *event.FeedInfo, bool) error { return errTrial } // the check tries the target
	o.FeedOps.MayRetire = func() error {
		return chat.Refuse(chat.CodeConflict, "nothing was retired: this pool is a trial copy, and the files belong "+
			"to production, which may have newer legal holds; run the command there")
	}
}

// unaskedDirectories keeps a trial copy from signing in at a directory: its password may be outdated, and would then
// lock the account that production reads with.
type unaskedDirectories struct{ adminapi.Directories }

var errAsksNoDirectory = chat.Refuse(chat.CodeConflict, "this pool is a trial copy, and asks no directory")

func (unaskedDirectories) Try(context.Context, *event.DirectoryInfo, string) error {
	return errAsksNoDirectory
}

func (unaskedDirectories) Sync(context.Context, string, chat.Origin, adminapi.SyncDirectory, bool, func(string, int),
) (adminapi.DirectoryRun, error) {
	return adminapi.DirectoryRun{}, errAsksNoDirectory
}
