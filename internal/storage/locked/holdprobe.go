package locked

import (
	"context"
	"errors"
	"fmt"
	"time"

	"parley/compliance"
	"parley/compliance/proof"
	"parley/log/event"
)

// HoldProbe says how to test legal holds.
type HoldProbe struct {
	OnlyRead bool
	Within   time.Duration // limits the setting of the test hold, and again its removal
}

// HoldWarning tests whether legal holds reach the folder that a feed has claimed, and says why they do not. It returns
// "" if they do, or if the feed has no bucket.
func (a *Archive) HoldWarning(ctx context.Context, feed string, info *event.FeedInfo, probe HoldProbe) string {
	settings := Read(compliance.OptionsOf(info))
	if a.Buckets[settings.Bucket] == nil {
		return ""
	}
	f, err := a.open(settings.place(feed, a.State().Timeline()))
	if err == nil {
		err = f.probeHold(ctx, probe)
	}
	if err == nil {
		return ""
	}
	return fmt.Sprintf("the test of S3 legal holds in the bucket %s has failed: %v. The feed still delivers and locks "+
		"its files, but do not rely on legal holds there until `parley feed set %s` gives no warning",
		settings.Bucket, err, feed)
}

// probeHold sets and removes a legal hold on the file that says whose folder it is, which no hold of the pool covers.
func (f *folder) probeHold(ctx context.Context, probe HoldProbe) error {
	ctx, cancel := context.WithTimeout(ctx, probe.Within)
	defer cancel()
	o, err := f.object(ctx, proof.FileOwner)
	if err != nil || len(o.Versions) == 0 {
		return err
	}
	version := o.Versions[0].ID
	held, err := f.bucket.LegalHold(ctx, f.prefix+o.Name, version)
	if err != nil {
		return fmt.Errorf("cannot read a hold: %w", err)
	}
	if held || probe.OnlyRead { // somebody else's hold must stay
		return nil
	}
	notSet := f.switchHold(ctx, o.Name, version, true)
	// A request that has failed or was cancelled may still have set the hold.
	cleanup, done := context.WithTimeout(context.WithoutCancel(ctx), probe.Within)
	defer done()
	notRemoved := f.switchHold(cleanup, o.Name, version, false)
	switch {
	case notSet != nil:
		return fmt.Errorf("cannot set a hold: %w", notSet)
	case notRemoved != nil:
		return fmt.Errorf("cannot remove the test hold from %s%s, so remove it yourself: %w", f, o.Name, notRemoved)
	}
	return nil
}

// switchHold sets or removes a legal hold, and reads it back.
func (f *folder) switchHold(ctx context.Context, name, version string, on bool) error {
	if err := f.bucket.SetLegalHold(ctx, f.prefix+name, version, on); err != nil {
		return err
	}
	held, err := f.bucket.LegalHold(ctx, f.prefix+name, version)
	if err == nil && held != on {
		return errors.New("the S3 server accepts the request, but ignores it")
	}
	return err
}
