package archives

import (
	"context"
	"errors"
	"fmt"
	"time"

	"parley/compliance"
	"parley/internal/base/jobs"
	"parley/internal/storage/locked"
	"parley/internal/storage/s3"
	"parley/log/event"
	"parley/projections/chat"
)

func (a *Archives) openBuckets() (err error) {
	a.Locked = &locked.Archive{Buckets: map[string]*s3.Bucket{}, Log: a.Log, Index: a.Views.Postings.Rows, State: a.Pool.State, Now: time.Now,
		Content: a.Files.Content, Prove: a.Prove, Spool: a.Config.Data, Disk: a.Spool}
	for i := range a.Config.LockedBuckets {
		b := &a.Config.LockedBuckets[i]
		if a.Locked.Buckets[b.Bucket], err = b.Open(); err != nil {
			return fmt.Errorf("locked_buckets[%d]: %w", i, err)
		}
	}
	return nil
}

// claimWithin leaves an administrator's client time to show why a bucket does not answer.
const claimWithin = 12 * time.Second

// checkBucket is Check for the target of a feed with valid options.
func (a *Archives) checkBucket(feed string, info *event.FeedInfo, whatIf bool) error {
	if a.Config.SigningKey == "" {
		return errors.New("a locked bucket gets signed checkpoints, but this node has no signing_key")
	}
	if err := chat.CheckFeedName(feed); err != nil { // it is a part of names that stay
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), claimWithin)
	defer cancel()
	return a.Locked.Claim(ctx, locked.Read(compliance.OptionsOf(info)), feed, whatIf)
}

// The owner of a feed lists its folder in the bucket this often, and less often if that takes long: requests cost money.
const (
	listEvery   = time.Minute
	listAtLeast = 6 * time.Hour
	listRest    = 50 // how many times longer the node rests than a listing takes
)

// looked is what the list of a folder has shown.
type looked struct {
	fileReport
	err      error
	revision event.Offset // of the feed then, or the start of the timeline
	next     time.Time
}

// watchBucket returns the job that compares a feed's folder with its receipts while this node owns the feed. On the
// leader, the job also stores the last proof of a paused or removed feed. On every node, it compares a bucket that was
// away at the start.
func (a *Archives) watchBucket(feed string) jobs.Func {
	var sealed sealAttempt
	var last looked
	var comparedAt time.Time
	return func(ctx context.Context) error {
		state := a.Pool.State()
		fd, _ := state.Feed(feed)
		if a.isUncompared(&fd) && time.Since(comparedAt) >= a.leastListRest() {
			_ = a.compareBucket(ctx, &fd) // the start has logged the cause, and the check of deletion warns
			comparedAt = time.Now()
		}
		sealed = a.sealIfStopped(ctx, &fd, sealed)
		switch {
		case sealed.err != nil:
			last = looked{fileReport: fileReport{texts: []string{sealed.err.Error()}, unusable: sealed.err}}
			last.err = sealed.err
		case !locked.Has(&fd) || fd.Owner != a.Pool.Node():
			last = looked{}
		case last.revision != max(fd.Revision, state.TimelineOffset()) || time.Now().After(last.next):
			last = a.look(ctx, &fd)
		}
		if ctx.Err() == nil {
			a.report(feed, func(r *feedReport) { r.bucket = last.fileReport })
		}
		return last.err
	}
}

// sealAttempt is the last attempt to store the last proof of a stopped feed.
type sealAttempt struct {
	revision, receipt event.Offset
	format            string
	err               error
	at                time.Time
}

// sealIfStopped makes another attempt if the feed has changed since the last one, or if that has failed a while ago.
func (a *Archives) sealIfStopped(ctx context.Context, fd *chat.Feed, last sealAttempt) sealAttempt {
	if !fd.Paused && !fd.Removed || !a.Pool.IsLeader() || a.Views.HasCopies() {
		return sealAttempt{}
	}
	format := a.Pool.State().Format()
	unchanged := last.revision == fd.Revision && last.receipt == fd.Receipt && last.format == format
	if unchanged && (last.err == nil || time.Since(last.at) < listEvery) {
		return last
	}
	return sealAttempt{fd.Revision, fd.Receipt, format, a.Locked.SealStopped(ctx, fd, a.Logger), time.Now()}
}

func (a *Archives) look(ctx context.Context, fd *chat.Feed) looked {
	l := looked{revision: max(fd.Revision, a.Pool.State().TimelineOffset())}
	began, least := time.Now(), a.leastListRest()
	err := a.Locked.Look(ctx, fd, func(f locked.Fault) error {
		if l.count++; l.count <= maxFaults {
			l.texts = append(l.texts, f.String())
		}
		return nil
	})
	if err == nil {
		err = a.compareBucket(ctx, fd)
	}
	if l.count > maxFaults {
		l.texts = append(l.texts, fmt.Sprintf("and %d more, which `parley feed prove` names", l.count-maxFaults))
	}
	rest := min(max(least, listRest*time.Since(began)), listAtLeast)
	if err != nil {
		l.texts, rest = append(l.texts, fmt.Sprintf("its bucket cannot be checked: %v", err)), least
	}
	if l.count == 0 {
		l.unusable = err
	}
	l.next, l.err = time.Now().Add(rest), err
	return l
}

// leastListRest returns the shortest time between two listings of a bucket.
func (a *Archives) leastListRest() time.Duration {
	if a.Config.Demo {
		return 0
	}
	return listEvery
}

func (a *Archives) hasBucketFindings(feed string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.reportOf(feed).bucket.texts) > 0
}
