package compliance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"strings"

	"parley/internal/past/logreplay"
	"parley/log/event"
	"parley/projections/chat"
)

// Replayed is a cut that a replay has written again.
type Replayed struct {
	First, Last event.Offset
	At          event.Offset // of the receipt
	Receipt     Receipt
	Files       map[string][]byte
	// Contents has readers for the same files. They are valid until the function that gets the cut returns.
	Contents map[string]*io.SectionReader

	written *Memory
}

// ErrReplay says that a replay gives another result than the receipt. Either a text was erased since, which the error
// names, or the log, the adapter or the configuration has changed.
var ErrReplay = errors.New("the events were written again, but not with the same bytes as at first")

// erasedSince is an ErrReplay for a delivery that has lost a text or a shared file.
type erasedSince struct{ error }

func (e erasedSince) Unwrap() error { return e.error }

// Skipped is the ErrReplay of a replay that has written all deliveries but those that have lost texts or shared files.
type Skipped struct {
	Feed   string
	Ranges event.OffsetRanges // the events of the skipped deliveries
	Count  int                // of these deliveries
	first  error
}

// Error implements error.
func (s *Skipped) Error() string {
	const mostNamed = 10
	var named []string
	for _, r := range s.Ranges[:min(len(s.Ranges), mostNamed)] {
		named = append(named, fmt.Sprintf("%d to %d", r.First, r.Last))
	}
	if len(s.Ranges) > mostNamed {
		named = append(named, fmt.Sprintf("more up to %d", s.Ranges[len(s.Ranges)-1].Last))
	}
	return fmt.Sprintf("deliveries of feed %s that cannot be written again, so that only the archive and its backups "+
		"have them: %d, with the events %s. In the first one, %v", s.Feed, s.Count, strings.Join(named, ", "), s.first)
}

// Unwrap returns why the first delivery was skipped.
func (s *Skipped) Unwrap() error { return s.first }

func (s *Skipped) add(r *event.FeedReceipt, why error) {
	if n := len(s.Ranges); n > 0 && s.Ranges[n-1].Last+1 == r.First {
		s.Ranges[n-1].Last = r.Last
	} else {
		s.Ranges = append(s.Ranges, event.OffsetRange{First: r.First, Last: r.Last})
	}
	s.Count, s.first = s.Count+1, cmp.Or(s.first, why)
}

// ErrNoReplay says that a feed's adapter does not support replays.
var ErrNoReplay = errors.New("this adapter cannot write again what it has delivered")

// Replay writes again, in memory, what a feed has delivered of the events from..to: all cuts that overlap with them,
// complete and in order. make returns the adapter for a cut's configuration that writes to fs. Each result is compared
// with the receipt before each is called; a difference is ErrReplay. After an erasure the replay continues with the
// next cut, and ends with a *Skipped.
//
// The copies of shared files that a feed makes with the option files are not written again.
//
// A replay needs only the log. It does not affect the feed, and works on any node. base is as in FeedConfig; it may be
// nil.
func Replay(ctx context.Context, src Source, feed string, from, to event.Offset, base func(context.Context, event.Offset) (*chat.State, error),
	mk func(fs FS, cut *event.FeedInfo) (Adapter, error), each func(Replayed) error) error {
	return replay{feed: feed, from: from, to: to, base: base, adapter: mk}.run(ctx, src, each)
}

// Replayer replays without keeping the files of a cut in memory.
type Replayer struct {
	Log     Source
	Adapter func(fs FS, cut *event.FeedInfo) (Adapter, error)
	Spool   Spool // unless it is nil, the results have only Contents
}

// All is Replay.
func (r Replayer) All(ctx context.Context, feed string, from, to event.Offset, each func(Replayed) error) error {
	return replay{feed: feed, from: from, to: to, adapter: r.Adapter, spool: r.Spool}.run(ctx, r.Log, each)
}

// Refused is All for the refused mails of a feed that are not released. Its results have only their files, and no
// receipt. A receipt covers all mails of a delivery, so it is not compared if another mail has lost a text or file.
func (r Replayer) Refused(
	ctx context.Context, feed *chat.Feed, from, to event.Offset, each func(Replayed) error,
) error {
	if feed.Refused == 0 {
		return nil
	}
	p := replay{feed: feed.Name, from: from, to: to, adapter: r.Adapter, spool: r.Spool, refusedSince: feed.RefusedAt}
	return p.run(ctx, r.Log, each)
}

// replay has the arguments of a replay.
type replay struct {
	feed         string
	from, to     event.Offset
	base         func(context.Context, event.Offset) (*chat.State, error)
	adapter      func(FS, *event.FeedInfo) (Adapter, error)
	refusedSince event.Offset // only the refused mails of the receipts from here on; 0: all files
	timeline     uint64       // of the delivery that is being written
	spool        Spool
}

func (p replay) run(ctx context.Context, src Source, each func(Replayed) error) error {
	skipped := &Skipped{Feed: p.feed}
	if err := p.deliveries(ctx, src, each, skipped); err != nil || skipped.Count == 0 {
		return err
	}
	return skipped
}

func (p replay) deliveries(ctx context.Context, src Source, each func(Replayed) error, skipped *Skipped) error {
	feed, from, to, base := p.feed, p.from, p.to, p.base
	// Read the log once for the receipts, which come after their ranges, while the state follows cut by cut.
	at := chat.NewStateToRead() // for the configuration of the feed when each cut was made
	state := chat.NewStateToRead()
	var known *gone
	if base != nil {
		b, err := base(ctx, max(from, 1)-1)
		if err != nil {
			return err
		}
		if b != nil {
			state = b.Clone()
		}
	}
	state.Forget() // the state never decides
	for {          // up to the head if necessary, because a receipt comes after its range
		run, err := src.Read(at.Offset()+1, readEvents)
		if err != nil || len(run) == 0 {
			return err // the end of the log
		}
		for _, e := range run {
			if err := ctx.Err(); err != nil {
				return err
			}
			fd, _ := at.Feed(feed)
			if err := logreplay.Apply(at, &e); err != nil {
				return err
			}
			r, ok := e.Event.(*event.FeedReceipt)
			if !ok || r.Feed != feed || r.Last < from {
				continue
			}
			if r.First > to {
				return nil
			}
			if p.refusedSince != 0 && (len(r.Refused) == 0 || e.Offset < p.refusedSince) {
				continue
			}
			if state.Offset() >= r.First { // the base was too new
				state = chat.NewStateToRead()
			}
			if err := FoldTo(ctx, src, state, r.First-1); err != nil {
				return err
			}
			asDelivered, err := redacted(ctx, src, &fd, r.First, &known)
			if err != nil {
				return err
			}
			p.timeline = at.Timeline()
			again, next, err := p.inAnyForm(ctx, asDelivered, state, &fd, r)
			if errors.As(err, new(erasedSince)) {
				skipped.add(r, err)
				continue
			}
			if err != nil {
				return fmt.Errorf("cannot write the events %d to %d of feed %s again: %w", r.First, r.Last, feed, err)
			}
			again.At, state = e.Offset, next
			err = each(again)
			again.written.Close()
			if err != nil {
				return err
			}
		}
	}
}

// inAnyForm writes a cut again in the form that matches its receipt.
func (p replay) inAnyForm(ctx context.Context, src Source, state *chat.State, fd *chat.Feed,
	r *event.FeedReceipt) (out Replayed, next *chat.State, err error) {
	info := &fd.CutInfo
	if recorded := (Cut{}).In(fd.CutFormat); recorded.Full() {
		return p.inForm(ctx, src, state, info, r, recorded.form)
	}
	var first error
	for _, f := range forms {
		if out, next, err = p.inForm(ctx, src, state, info, r, f); !errors.Is(err, ErrReplay) {
			return out, next, err
		}
		if first == nil {
			first = err
		}
	}
	return out, nil, first
}

func (p replay) inForm(ctx context.Context, src Source, state *chat.State, info *event.FeedInfo, r *event.FeedReceipt,
	form form) (_ Replayed, _ *chat.State, err error) {
	m := NewSpooled(p.spool)
	isDelivered := false // stays so if the adapter panics
	defer func() {
		if err != nil || !isDelivered {
			m.Close()
		}
	}()
	a, err := p.adapter(m, info)
	if err != nil {
		return Replayed{}, nil, err
	}
	cut, run, err := NewCut(r.Feed, r.First, r.Last, state, src, FilterOf(info))
	if err != nil {
		return Replayed{}, nil, err
	}
	cut.form, cut.limit, cut.Timeline, cut.salted = form, r.Limit, p.timeline, r.Salted
	since := event.Offset(0) // the first text that was erased after the delivery
	isRefused, refusedAreWhole := inRefusedMail(r), true
	got, err := a.Deliver(ctx, cut, func(yield func(event.Envelope, error) bool) {
		for e, err := range run {
			if w, _ := src.(without); e.Erased && (w.gone == nil || !w.gone.has(&e)) {
				since = cmp.Or(since, e.Offset)
				refusedAreWhole = refusedAreWhole && !isRefused(&e)
			}
			if !yield(e, err) {
				return
			}
		}
	})
	if err != nil {
		return Replayed{}, nil, err
	}
	isDelivered = true
	same := got.Name == r.Name && got.Bytes == r.Bytes && (got.Empty() || string(got.SHA256[:]) == string(r.SHA256))
	for i := range cut.dir.missing {
		refusedAreWhole = refusedAreWhole && !isRefused(&cut.dir.missing[i])
	}
	// The receipt's hash covers the whole batch, and cannot match after an erasure. If only other mails lost texts or
	// files, the refused mails are replayed without that check.
	onlyOthersErased := (since != 0 || len(cut.dir.missing) > 0) && refusedAreWhole
	out := Replayed{First: r.First, Last: r.Last, Contents: m.Contents(), written: m}
	if p.spool == nil {
		out.Files = m.Files()
	}
	if p.refusedSince != 0 && cut.dir.ended && (same || onlyOthersErased) {
		err := out.keepRefused(r)
		return out, cut.dir.state, err
	}
	if !cut.dir.ended || !same {
		switch {
		case since != 0:
			err = erasedSince{fmt.Errorf("%w, because the text of event %d was erased since", ErrReplay, since)}
		case len(cut.dir.missing) > 0:
			file := cut.dir.missing[0].Event.(*event.FileUploaded).File
			err = erasedSince{fmt.Errorf("%w, because the shared file %s was removed since", ErrReplay, file)}
		default:
			err = fmt.Errorf("%w: this is %q with %d bytes, and the receipt has %q with %d",
				ErrReplay, got.Name, got.Bytes, r.Name, r.Bytes)
		}
		return Replayed{}, nil, err
	}
	out.Receipt = got
	return out, cut.dir.state, nil
}

// keepRefused drops the files that a receipt does not name as refused.
func (out *Replayed) keepRefused(r *event.FeedReceipt) error {
	refused := map[string]bool{}
	for _, file := range r.Refused {
		if out.Contents[file.Name] == nil {
			return fmt.Errorf("%w: the refused file %q is not among them", ErrReplay, file.Name)
		}
		refused[file.Name] = true
	}
	maps.DeleteFunc(out.Contents, func(name string, _ *io.SectionReader) bool { return !refused[name] })
	maps.DeleteFunc(out.Files, func(name string, _ []byte) bool { return !refused[name] })
	return nil
}
