package compliance

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"parley/internal/base/panics"
	"parley/internal/past/logreplay"
	"parley/log/event"
	"parley/projections/chat"
)

// Withheld is what refused mails contain, as long as no administrator has released them. No archive has it, so the pool
// must not erase it.
type Withheld struct {
	Events []event.Offset // ascending
	Files  []event.FileID
}

// refusals has what is known of the refused mails of each feed, so that the log is read for them only once.
type refusals struct {
	mu     panics.Mutex
	byFeed map[string]*feedRefusals
}

type feedRefusals struct {
	Withheld
	first event.Offset // of the first receipt that is not released
	next  event.Offset // where to look for further receipts
	mails uint64       // in the receipts before next
}

// Receipted is Slowest for callers that spare what Withheld returns: refused mail does not hold it back.
func (f *Feeds) Receipted(head event.Offset) event.Offset {
	state := f.pool.State()
	head = min(head, state.Offset()) // a feed may have been set after it
	for feed := range state.Feeds() {
		if feed.Configured() && feed.IsArchive() {
			head = min(head, feed.Receipt)
		}
	}
	for _, static := range f.cfg.Static {
		feed, _ := state.Feed(static.Name)
		head = min(head, feed.Receipt)
	}
	return head
}

// Withheld returns what must not be erased although Receipted has passed it. Call it after Receipted, because one
// receipt both moves Receipted and names what was refused.
func (f *Feeds) Withheld(ctx context.Context) (Withheld, error) {
	f.refusals.mu.LockLong()
	defer f.refusals.mu.Unlock()
	state := f.pool.State()
	var all Withheld
	byFeed := map[string]*feedRefusals{}
	for feed := range state.Feeds() {
		if feed.Refused == 0 || feed.Removed {
			continue
		}
		known := f.refusals.byFeed[feed.Name]
		if known == nil || known.first != feed.RefusedAt {
			known = &feedRefusals{first: feed.RefusedAt, next: feed.RefusedAt}
		}
		if err := known.catchUp(ctx, f.src, &feed, state.Offset()); err != nil {
			return Withheld{}, fmt.Errorf("cannot tell what the refused mails of feed %s contain: %w", feed.Name, err)
		}
		byFeed[feed.Name] = known
		all.Events = append(all.Events, known.Events...)
		all.Files = append(all.Files, known.Files...)
	}
	f.refusals.byFeed = byFeed
	slices.Sort(all.Events)
	return all, nil
}

// catchUp reads receipts until it has all refused mails of the feed.
func (k *feedRefusals) catchUp(ctx context.Context, src Source, feed *chat.Feed, head event.Offset) error {
	if k.mails >= feed.Refused {
		return nil
	}
	for e, err := range logreplay.Events(ctx, src, k.next, head) {
		if err != nil {
			return err
		}
		receipt, ok := e.Event.(*event.FeedReceipt)
		if !ok || receipt.Feed != feed.Name || len(receipt.Refused) == 0 {
			continue
		}
		if err := k.add(ctx, src, receipt); err != nil {
			return err
		}
		k.next = e.Offset + 1
		k.mails += uint64(len(receipt.Refused))
		if k.mails >= feed.Refused {
			return nil
		}
	}
	return fmt.Errorf("the receipts name %d of its %d refused mails", k.mails, feed.Refused)
}

// add adds what the refused mails of a delivery contain.
func (w *Withheld) add(ctx context.Context, src Source, receipt *event.FeedReceipt) error {
	contains := inRefusedMail(receipt)
	for e, err := range logreplay.Events(ctx, src, receipt.First, receipt.Last) {
		if err != nil {
			return err
		}
		if !contains(&e) {
			continue
		}
		w.Events = append(w.Events, e.Offset)
		if upload, ok := e.Event.(*event.FileUploaded); ok {
			w.Files = append(w.Files, upload.File)
		}
		message, _ := event.MessageOf(&e)
		for _, link := range message.Links {
			if id, ok := chat.ParseFileURI(link.URI); ok {
				w.Files = append(w.Files, id)
			}
		}
	}
	return nil
}

// guidLength is the length of a room's id.
const guidLength = 36

// inRefusedMail returns a function that reports whether an event of a delivery belongs to a mail that was refused. A
// mail has what happened in one room, and the room's id is in its name (Cut.PartName). The parts of a long mail belong
// together, because each text decides where the next part begins. A file with another name may have any event.
func inRefusedMail(receipt *event.FeedReceipt) func(*event.Envelope) bool {
	cut := Cut{Feed: receipt.Feed, First: receipt.First, Last: receipt.Last}
	cut.Timeline = TimelineOfFile(receipt.Feed, receipt.Name)
	prefix := strings.TrimSuffix(cut.PartName("", ""), ".")
	rooms := map[event.RoomID]bool{}
	for _, file := range receipt.Refused {
		part, ok := strings.CutPrefix(file.Name, prefix)
		if !ok || len(part) < guidLength || !event.IsGUID(part[:guidLength]) {
			return func(*event.Envelope) bool { return true }
		}
		rooms[event.RoomID(part[:guidLength])] = true
	}
	return func(e *event.Envelope) bool {
		if search, ok := e.Event.(*event.MessageSearched); ok {
			return slices.ContainsFunc(search.Rooms, func(room event.RoomID) bool { return rooms[room] })
		}
		return rooms[e.Room] || rooms[event.ProfilesID] && e.Kind() == event.KindProfileSet
	}
}

// TimelineOfFile returns the timeline in a name that Cut.FileName or Cut.PartName has made.
func TimelineOfFile(feed, name string) uint64 {
	stem := len(Cut{Feed: feed}.FileName("")) - len(".")
	return event.TimelineOfTag(name[min(stem, len(name)):])
}
