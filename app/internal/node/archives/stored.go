package archives

// A proof has the files that an archive really stores, with whatever is wrong with them, so that the verifier finds it.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"parley/compliance"
	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/internal/storage/archivewatch"
	"parley/internal/storage/locked"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
)

// storedCheck is one reading of a feed's archive.
type storedCheck struct {
	*Archives
	adminapi.StoredReader
	feed *chat.Feed

	read      archivewatch.Range // the events of the deliveries so far
	elsewhere event.OffsetRanges // the deliveries that are in no bucket
	isPartial bool               // some of their files were not looked at, so earlier damage may remain
	damage    event.FeedDamage
	findings  []string
	sent      map[string]bool // names that the reader has got; an import can repeat a shared file
}

// ReadStored reads the deliveries of a feed from its buckets and from the directories of all nodes, compares them with
// the receipts, and records a change of their damage.
func (a *Archives) ReadStored(ctx context.Context, fd *chat.Feed, r adminapi.StoredReader) error {
	c := &storedCheck{Archives: a, StoredReader: r, feed: fd, sent: map[string]bool{}}
	if err := c.readBuckets(ctx); err != nil {
		return err
	}
	var err error
	switch {
	case len(c.elsewhere) == 0:
	case r.OnlyBuckets:
		c.isPartial = true
	case fd.Info.Adapter == "smtp":
		return c.replayMails(ctx)
	default:
		err = c.readDirectories(ctx)
	}
	if err != nil {
		return err
	}
	return c.record(ctx)
}

func (c *storedCheck) readBuckets(ctx context.Context) error {
	reader := locked.Reader{Whole: c.Whole, Fault: c.bucketFault, Delivery: func(d locked.Delivery) error {
		c.read = archivewatch.Range{First: cmp.Or(c.read.First, d.First), Last: d.Last}
		if d.Lock.Bucket == "" {
			c.elsewhere = append(c.elsewhere, event.OffsetRange{First: d.First, Last: d.Last})
		}
		return c.tell(adminapi.BucketLine{Delivery: adminapi.ShowDelivery(d.FeedReceipt, d.At)})
	}}
	if c.File != nil {
		reader.File = c.send
	}
	err := c.Locked.ReadBack(ctx, c.feed, c.From, c.To, reader)
	if err != nil && ctx.Err() == nil && !errors.As(err, new(*chat.Refusal)) {
		return chat.Refuse(chat.CodeUnavailable, "cannot read feed %s back from its bucket: %v", c.feed.Name, err)
	}
	c.elsewhere = event.MergeRanges(c.elsewhere)
	return err
}

func (c *storedCheck) bucketFault(f locked.Fault) error {
	switch f.What {
	case "foreign": // its lock may keep it there for years, and the regular listing reports it until it is hidden
	case "archived":
		c.isPartial = true
	default:
		c.damage.InBucket = true
		c.found(f.String())
	}
	return c.tell(adminapi.BucketLine{Fault: (*adminapi.BucketFault)(&f)})
}

// replayMails gives the reader the mails that a feed has sent, because no node can read a mail archive. It leaves out
// the deliveries that have lost a text or an attachment, and the verdict names them.
func (c *storedCheck) replayMails(ctx context.Context) error {
	err := c.Replay(ctx, c.feed.Name, c.read.First, c.read.Last, func(cut adminapi.ReplayedCut) error {
		for name, content := range cut.All() {
			if err := c.send(name, content); err != nil {
				return err
			}
		}
		return nil
	})
	skipped, hasSkipped := errors.AsType[*compliance.Skipped](err)
	switch {
	case !hasSkipped && err != nil:
		return err
	case hasSkipped && !c.Pool.State().Uses(event.Format08): // the format of release 0.7 has no such gap
		return chat.Refuse(chat.CodeConflict, "parley cannot read a mail archive, so it writes the mails of a proof "+
			"again. Run `parley pool upgrade finish` first, or choose a period without the %v", skipped)
	}
	return c.tell(adminapi.BucketLine{Note: "the mail archive was not checked, because parley cannot read it. The " +
		"proof has the mails that were sent, written again from the audit log. Compare the archive's by Message-ID"})
}

func (c *storedCheck) tell(line adminapi.BucketLine) error {
	if c.Line == nil {
		return nil
	}
	return c.Line(line)
}

// found notes a damaged file.
func (c *storedCheck) found(text string) {
	const longest = 300 // characters
	c.damage.Files++
	if len(c.findings) < maxFaults {
		c.findings = append(c.findings, fmt.Sprintf("%.*s", longest, plain.Line(strings.ToValidUTF8(text, "?"))))
	}
}

// record tells the pool what the check has found, unless that can change nothing.
func (c *storedCheck) record(ctx context.Context) error {
	state := c.Pool.State()
	now, _ := state.Feed(c.feed.Name)
	if !state.Uses(event.Format08) || c.damage.Files == 0 && now.Damage.Files == 0 {
		return nil
	}
	command := &chatcmd.RecordFeedCheck{Feed: c.feed.Name}
	if !c.isPartial {
		command.First, command.Last = c.read.First, c.read.Last
	}
	if c.damage.Files > 0 {
		command.Found = c.damage
		command.Found.First, command.Found.Last = c.read.First, c.read.Last
		command.Found.Findings = strings.Join(c.findings, "; ")
	}
	out, err := c.Pool.Submit(ctx, command)
	if err != nil {
		return fmt.Errorf("cannot record the check of feed %s: %w", c.feed.Name, err)
	}
	return c.Views.Rooms.WaitFor(ctx, out.Offset)
}

// damageReport returns what checks have found, with advice.
func damageReport(fd *chat.Feed) fileReport {
	damage := &fd.Damage
	if damage.Files == 0 || fd.Removed || damage.Last <= fd.Retired {
		return fileReport{}
	}
	texts := []string{fmt.Sprintf("a check has found %s: %s", plain.Count(damage.Files, "wrong file"), damage.Findings)}
	next := fmt.Sprintf("after the repair, `parley feed prove --feed %s --out DIR` checks the archive again", fd.Name)
	return fileReport{count: int(damage.Files), texts: slices.Concat(texts, []string{next})}
}

// recheck reads the deliveries again in which a proof has found damage, once the regular check sees nothing wrong. It
// leaves buckets alone, because their requests cost money.
func (w *directoryWatch) recheck(ctx context.Context) error {
	fd, _ := w.Pool.State().Feed(w.feed)
	isDue := damageReport(&fd).count > 0 && !fd.Damage.InBucket && fd.Owner == w.Pool.Node()
	if !isDue || w.hasDirectoryFindings(w.feed) || time.Now().Before(w.nextRecheck) {
		return nil
	}
	began := time.Now()
	from := max(fd.Damage.First, fd.Retired+1)
	err := w.ReadStored(ctx, &fd, adminapi.StoredReader{From: from, To: fd.Damage.Last})
	w.nextRecheck = time.Now().Add(listRest * time.Since(began))
	return err
}
