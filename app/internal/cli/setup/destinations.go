package setup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"syscall"

	"parley/compliance"
	"parley/internal/storage/destination"
)

// claimForService claims a directory to which the server writes, and proves that the server's user can write there.
func (d *directories) claimForService(dir, advice string, harmless ...string) error {
	err := d.account.runOrAsRoot(func() error {
		return destination.Explain(dir, d.claim(dir, destinationMode, advice, harmless...))
	})
	if err != nil {
		return err
	}
	if err := d.claimed[len(d.claimed)-1].giveTo(d.account); err != nil {
		return fmt.Errorf("give %s to the user %s: %w", dir, serviceUser, err)
	}
	return d.account.run(func() error { return probe(dir) })
}

// claimData claims the data directory, but does not keep it locked, because a node locks it when it starts. The lock
// of the server's directory keeps other runs of the command away.
func (d *directories) claimData(dir, advice string, harmless ...string) error {
	if err := d.claimForService(dir, advice, harmless...); err != nil {
		return err
	}
	_ = syscall.Flock(int(d.claimed[len(d.claimed)-1].lock.Fd()), syscall.LOCK_UN) // fails only where locking did
	return nil
}

// giveTo makes the account the owner of the directory, if root may do that. Otherwise the directory is on a share
// whose server decides who may write.
func (c *claimedDirectory) giveTo(a *account) error {
	if a == nil {
		return nil
	}
	info, err := c.lock.Stat()
	if err == nil {
		err = c.lock.Chown(a.uid, a.gid)
	}
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL) {
		return nil
	}
	if err != nil {
		return err
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); ok && (int(stat.Uid) != a.uid || int(stat.Gid) != a.gid) {
		c.formerOwner = stat
	}
	return nil
}

// probe writes a temporary file into a directory, as a node does before it accepts a feed, and removes the file.
func probe(dir string) error {
	return destination.Explain(dir, compliance.Probe(compliance.OS{}, dir, "init"))
}

// markBackupDir marks the directory for backups, because no node does.
func (p *plan) markBackupDir(ctx context.Context) error {
	return p.account.run(func() error { return destination.Place{Dir: p.backupDir}.Mark(ctx, destinationMode) })
}
