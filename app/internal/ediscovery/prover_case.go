package ediscovery

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"parley/compliance"
	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/internal/admin/adminapi"
	"parley/internal/export/culling"
	"parley/internal/export/disclosure"
	"parley/internal/export/rsmf"
	"parley/internal/export/verdict"
	"parley/log/event"
	"parley/projections/chat"
	projected "parley/projections/files"
)

// Case implements adminapi.Prover.
func (p *Prover) Case(ctx context.Context, q adminapi.CaseQuery, begin func() error, write func(name string, piece []byte) error) (lacks adminapi.CaseLacks, err error) {
	if !slices.Contains(proof.CaseAdapters, q.Format) {
		return lacks, chat.Refuse(chat.CodeInvalid, "format %q is not one of %s", q.Format, strings.Join(proof.CaseAdapters, ", "))
	}
	info := event.FeedInfo{Adapter: q.Format}
	for _, name := range slices.Sorted(maps.Keys(q.Options)) {
		info.Options = append(info.Options, event.FeedOption{Name: name, Value: q.Options[name]})
	}
	adapter := func(fs compliance.FS) (compliance.Adapter, error) { return p.Adapter(&info, fs, compliance.CaseFeed) }
	if q.Format == rsmf.Name {
		err = rsmf.CheckOptions(&info)
	} else {
		_, err = adapter(compliance.NewMemory())
	}
	if err != nil {
		return lacks, chat.Refuse(chat.CodeInvalid, "%v", err)
	}
	c, err := p.find(ctx, &q)
	if err != nil {
		return lacks, err
	}
	if err := begin(); err != nil {
		return lacks, err
	}
	if err := p.Files.Removed(ctx); err != nil { // the case must not have those of removed messages
		return lacks, err
	}
	index, err := p.indexFor(ctx, &q)
	if err != nil {
		return lacks, err
	}
	size, signed, key, err := p.sign(ctx)
	if err != nil {
		return lacks, err
	}
	end := event.Offset(size) // this request is an event too
	if index != nil {
		end = index.Marker - 1
	}
	_, last, err := p.between(q.Since, q.Until, end)
	if err == nil || errors.Is(err, chat.ErrNotFound) {
		last, err = c.GoByPosting(ctx, p.Log, p.Views.State(), last, end)
	}
	if err != nil {
		return lacks, err
	}
	if q.Earlier > size {
		return lacks, tooLong(q.Earlier, size)
	}
	if err := c.CatchUp(ctx, p.Log, event.Offset(size)); err != nil {
		return lacks, err
	}
	messages := p.messagesOf(c, &q)
	messages.inScope = c.ScopeTest()
	chosen, err := p.cull(ctx, messages, &q, last)
	if err != nil {
		return lacks, err
	}
	if q.Hold != nil {
		q.SetLimits(messages.widenForVersions(messages.originals.widen(c.Limits())))
	}
	if chosen.Plan != nil {
		c.LeaveOutMatches()
	}
	now := p.Views.State()
	keys, err := p.rotations(ctx, now, size)
	if err != nil {
		return lacks, err
	}
	out := disclosure.Case{Case: c, Last: last, Settings: info, Adapter: adapter, Now: now,
		Checkpoint: signed, Size: size, Key: key, Keys: keys, Earlier: q.Earlier, Out: write,
		Uploaded: func(id event.FileID) (event.Offset, error) {
			f, _, err := p.Files.Get(id)
			return f.Offset, err
		},
		Shared: func(f *event.FileUploaded, to io.Writer) (event.Offset, error) {
			return p.share(ctx, f, event.Offset(size), to)
		}}
	out.Files, out.Index, out.Plan, c.Spool = p.Shared, index, chosen.Plan, p.Spool
	out.Originals, out.WithVersions, out.WhyWithheld = messages.originals, q.Hold != nil, chosen.WhyWithheld
	for _, group := range q.Groups {
		out.Groups = append(out.Groups, proof.CaseGroup(group))
	}
	for _, owner := range q.EarlierOwners {
		out.EarlierOwners = append(out.EarlierOwners, proof.EarlierOwner(owner))
	}
	var made disclosure.Written
	if q.Page {
		made, err = p.withPage(ctx, &out)
	} else {
		made, err = out.Write(ctx, p.logFor(&out))
	}
	if errors.Is(err, compliance.ErrErasedLater) {
		return lacks, chat.Refuse(chat.CodeUnavailable, "a text was removed during the export: try again")
	}
	// This comes from an event that was recorded after find, so the next try takes it into account.
	if errors.Is(err, disclosure.ErrGrown) {
		return lacks, chat.Refuse(chat.CodeUnavailable, "%v: try again", err)
	}
	if err != nil {
		return lacks, err
	}
	if l := c.Later(); l.Messages > 0 {
		lacks.Later = &adminapi.ImportedLater{Messages: l.Messages, First: l.First.String(), Last: l.Last.String()}
	}
	if l := c.Corrected(); l.Messages > 0 {
		lacks.Newer = &adminapi.CorrectedLater{Messages: l.Messages, First: l.First.String(), Last: l.Last.String()}
	}
	lacks.Unshown, lacks.Vouched = made.Unshown, made.Vouched
	return lacks, nil
}

// indexFor commits the verifiable index for a case of only the selected events. For others it is nil.
func (p *Prover) indexFor(ctx context.Context, q *adminapi.CaseQuery) (*disclosure.CommittedIndex, error) {
	if !q.SelectedOnly {
		return nil, nil
	}
	snapshot, commit, err := p.CommitIndex(ctx)
	if err != nil {
		return nil, err
	}
	return &disclosure.CommittedIndex{Snapshot: snapshot, Commit: commit}, nil
}

// find starts a case, or refuses one of a time without events.
func (p *Prover) find(ctx context.Context, q *adminapi.CaseQuery) (*compliance.Case, error) {
	if err := p.Views.Settle(ctx); err != nil {
		return nil, err
	}
	head := p.Views.State().Offset()
	first, last, none := p.between(q.Since, q.Until, head)
	if none != nil && !errors.Is(none, chat.ErrNotFound) {
		return nil, none
	}
	if none != nil {
		none = p.explainEmptyPeriod(ctx, none, verdict.Span{First: first, Last: last, Until: q.Until}, head)
	}
	asked := compliance.Asked{Since: q.Since, Until: q.Until, Rooms: q.Rooms, People: q.People, Index: p.Index,
		SelectedOnly: q.SelectedOnly, WithConversations: q.WithConversations, WithRooms: q.WithRooms,
		Withhold: q.Withhold, WithoutMatches: q.WithoutMatches}
	asked.WithoutAdministration = q.WithoutAdministration && len(q.Rooms)+len(q.People) > 0
	asked.ByAuthor = len(q.People) > 0 && (q.WithoutAdministration || q.Hold != nil)
	if q.Hold != nil {
		if q.Hold.From > head {
			return nil, chat.Refuse(chat.CodeNotFound, "the hold begins at event %d, which is yet to come", q.Hold.From)
		}
		asked.RoomRanges, asked.FromEvent = q.Hold.Rooms, q.Hold.From > first
		first = max(first, q.Hold.From)
		if none == nil && first > last {
			none = chat.Refuse(chat.CodeNotFound, "the hold begins at event %d, after the end of the period", first)
		}
	}
	first = min(first, head)
	if last == head { // the period may not be over
		last = 0
	}
	asked.First, asked.Last = first, last
	c, err := compliance.Find(ctx, p.Log, asked, head, p.Base)
	if err != nil {
		return nil, err
	}
	switch {
	case none == nil, c.Later().Messages > 0: // messages of the period can have been imported after it
	case len(c.People) > 0 && !q.WithRooms:
		return nil, chat.Refuse(chat.CodeNotFound,
			"%v; to look for imported messages that these people received, give --with-rooms", none)
	default:
		return nil, none
	}
	q.SetLimits(c.Limits())
	return c, nil
}

// explainEmptyPeriod adds to the refusal of a period without events that they may be lost, if that is so.
func (p *Prover) explainEmptyPeriod(ctx context.Context, refusal error, span verdict.Span, head event.Offset) error {
	losses, err := disclosure.Losses(ctx, p, p.Index, head)
	if err != nil {
		return err
	}
	for _, loss := range losses {
		if loss.Touches(span) {
			return chat.Refuse(chat.CodeNotFound, "%v, but %s", refusal, loss.Gap().Line)
		}
	}
	return refusal
}

// Count says how much a case has. It reads only the messages of the case, as far as the index has them.
func (p *Prover) Count(ctx context.Context, q adminapi.CaseQuery) (n adminapi.CaseCount, err error) {
	c, err := p.find(ctx, &q)
	if err != nil {
		return n, err
	}
	messages, now := p.messagesOf(c, &q), p.Views.State()
	chosen, err := p.cull(ctx, messages, &q, messages.head)
	if err != nil {
		return n, err
	}
	n.Hits, n.Unsearched = chosen.Hits, unsearchedOf(now, chosen.Plan)
	n.Marked, n.Quotations = listWithheld(now, &q, &chosen)
	rooms, authors, files := map[event.RoomID]bool{}, map[event.Principal]bool{}, map[event.FileID]event.RoomID{}
	elsewhere, shown := map[event.FileID]bool{}, map[event.Offset]bool{}
	countFiles := func(e *event.Envelope) error {
		linked := contents.Linked(e)
		if f, ok := e.Event.(*event.FileUploaded); ok {
			linked = append(linked, f.File)
		}
		for _, id := range linked {
			switch f, exists, err := p.storedFile(ctx, id); {
			case err != nil:
				return err
			case exists && f.Room != e.Room:
				elsewhere[id] = true
			case exists && files[id] == "":
				files[id], n.FileBytes = f.Room, n.FileBytes+f.Size
			}
		}
		return nil
	}
	err = messages.each(ctx, messages.head, func(e *event.Envelope) error {
		m, message := event.MessageOf(e)
		if slices.Contains(c.Withheld, e.Room) {
			if message {
				n.Withheld++
			}
			return nil
		}
		switch fate := chosen.Plan.Fate(e.Offset); {
		case chosen.Plan != nil && !message: // it has only the files of produced messages
			return nil
		case fate == culling.IsListed:
			n.Listed++
			return nil
		case fate == culling.IsWithheld:
			n.WithheldMessages++
			return nil
		}
		if message {
			author, _ := now.Author(m.By, m.At)
			rooms[e.Room], authors[author], n.Messages = true, true, n.Messages+1
		}
		if err := countFiles(e); err != nil {
			return err
		}
		return messages.originals.each(p.Log, e.Offset, shown, countFiles)
	})
	n.Rooms, n.People, n.Files = len(rooms), len(authors), len(files)
	maps.DeleteFunc(elsewhere, func(id event.FileID, _ bool) bool { return files[id] != "" })
	if len(elsewhere) > 0 {
		n.Notes = FilesElsewhereNote(len(elsewhere))
	}
	return n, err
}

// storedFile returns a file that was uploaded and not removed.
func (p *Prover) storedFile(ctx context.Context, id event.FileID) (f projected.File, exists bool, err error) {
	if _, _, err := p.Files.Known(ctx, id); err != nil { // it waits for the list of files
		return f, false, err
	}
	f, exists, err = p.Files.Get(id)
	return f, exists && f.Removed == 0, err
}

// FilesElsewhereNote says that a case lacks some files, and how to get them.
func FilesElsewhereNote(files int) string {
	return fmt.Sprintf("the export lacks %d files that its messages link to, because they were uploaded in other "+
		"rooms. An export of those rooms has them", files)
}

// share writes the content of an uploaded file. If the file was removed up to the event size, it returns that event instead,
// although some node may still have the content.
func (p *Prover) share(ctx context.Context, f *event.FileUploaded, size event.Offset, to io.Writer) (removed event.Offset, err error) {
	was, _, err := p.Files.Get(f.File)
	if err != nil || was.Removed != 0 && was.Removed <= size {
		return was.Removed, err
	}
	from, err := p.Files.Content(ctx, f)
	if errors.Is(err, fs.ErrNotExist) { // a case without it could not be proven
		return 0, chat.Refuse(chat.CodeUnavailable, "the content of file %s is missing, or was removed during the "+
			"export: try again, or export with the option files=false", f.File)
	}
	if err != nil {
		return 0, fmt.Errorf("read the content of file %s: %w", f.File, err)
	}
	_, err = io.Copy(to, from)
	return 0, errors.Join(err, from.Close())
}

// between returns the events of a time, in a log of size events. If there are none, last is first-1, and the error is of class
// chat.ErrNotFound.
func (p *Prover) between(since, until event.Time, size event.Offset) (first, last event.Offset, err error) {
	first, last = 1, size
	if until != 0 && since > until {
		return 0, 0, chat.Refuse(chat.CodeInvalid, "the start %s is after the end %s", since, until)
	}
	if since != 0 {
		o, err := p.Log.At(since - 1)
		if err != nil {
			return 0, 0, err
		}
		first = o + 1
	}
	if until != 0 {
		o, err := p.Log.At(until)
		if err != nil {
			return 0, 0, err
		}
		last = min(o, size)
	}
	if first > last {
		return first, last, chat.Refuse(chat.CodeNotFound, "the log has no events in this time")
	}
	return first, last, nil
}
