package disclosure

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"hash"
	"io"
	"maps"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"parley/compliance"
	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/internal/export/forwarded"
	"parley/internal/export/guestlist"
	"parley/internal/export/mentioned"
	"parley/internal/export/rsmf"
	"parley/internal/export/verdict"
	"parley/internal/export/versions"
	"parley/log/event"
	"parley/projections/chat"
)

// Piece is the most bytes of a file that are passed on at once.
const Piece = 1 << 20

// Case is a case to be written.
type Case struct {
	*compliance.Case
	Last     event.Offset   // the last event of its time, or the last import of a message of that time
	Settings event.FeedInfo // the format and its options
	Adapter  func(compliance.FS) (compliance.Adapter, error)

	WithPage bool // a page will be beside it

	Now           *chat.State // has all events of the case
	Groups        []proof.CaseGroup
	EarlierOwners []proof.EarlierOwner
	// Originals has the messages to show with a version of a forward, by the offset of that version.
	Originals map[event.Offset][]event.Original
	// WithVersions adds the versions of the produced messages that the case does not select.
	WithVersions bool
	// WhyWithheld, unless nil, returns why the case would withhold a message if it selected it, or "".
	WhyWithheld func(*event.Envelope) (string, error)

	// Index lets a case of only the selected events prove that they are all. Its marker is after Last, and the
	// checkpoint has its commit. Other cases need none.
	Index *CommittedIndex

	Checkpoint []byte // signed by Key
	Size       int64
	Key        note.Signer
	Keys       *proof.Keys // nil: the pool has its first key
	Earlier    int64       // size of an earlier checkpoint; 0: none

	// Shared writes the content of an uploaded file, or returns the event up to the checkpoint that has removed it.
	Shared func(f *event.FileUploaded, to io.Writer) (removed event.Offset, err error)
	// Uploaded returns the event that has uploaded a file, or 0.
	Uploaded func(event.FileID) (event.Offset, error)
	// Files has the shared files for formats that attach them.
	Files compliance.SharedFiles
	// RSMFLimits are those of the format RSMF, which needs no Adapter.
	RSMFLimits rsmf.Limits
	// Out gets the files in pieces. Those of different files may alternate, but see Unbroken.
	Out func(name string, piece []byte) error
}

// Unbroken reports whether Out gets no piece of another such file between those of this one.
func (c *Case) Unbroken(name string) bool {
	return strings.HasPrefix(name, proof.CaseName+"-") || name == proof.FileEntries && !c.Asked().SelectedOnly
}

// Written says what a reader of a case may not expect.
type Written struct {
	Unshown contents.Kinds // selected events that the format cannot have
	Vouched int            // in a selection: events that only the signature of the case vouches for
}

// file is a file of the case while it is written.
type file struct {
	*bufio.Writer
	to *pieces
}

func (c *Case) file(name string) *file {
	to := &pieces{name: name, out: c.Out, hash: proof.NewContextHash()}
	return &file{bufio.NewWriterSize(to, Piece/16), to}
}

// pieces passes a file on in pieces, and hashes it.
type pieces struct {
	name    string
	out     func(name string, piece []byte) error
	hash    hash.Hash
	written bool
}

// Write implements io.Writer.
func (f *pieces) Write(p []byte) (int, error) {
	f.written = true
	f.hash.Write(p)
	for piece := range slices.Chunk(p, Piece) {
		if err := f.out(f.name, piece); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

// end passes on the rest. An empty file exists too.
func (f *file) end() error {
	if err := f.Flush(); err != nil || f.to.written {
		return err
	}
	return f.to.out(f.to.name, nil)
}

// Close implements io.Closer.
func (f *file) Close() error { return f.end() }

// whole writes a file at once, and returns its hash.
func (c *Case) whole(name string, b []byte) (hash.Hash, error) {
	f := c.file(name)
	_, err := f.Write(b)
	return f.to.hash, errors.Join(err, f.end())
}

// writing is a case while it is written.
type writing struct {
	*Case
	*teller
	Written
	about   proof.Case
	entries *file
	context *file
	signed  map[string]hash.Hash          // of the files
	removed map[event.FileID]event.Offset // shared files, with their removals
	shared  map[event.FileID]bool
	copied  map[event.FileID]bool // that are in proof.SharedDir, or would be unless they were removed
	linked  []event.Envelope      // uploads that are not selected, of files that selected messages have
	names   pageNames

	lists *listWriter // of a case with a plan
	// keepSealed gets each event that the plan seals, with the room that its row in a list names, or the zero Room.
	keepSealed func(*event.Envelope, *chat.Room) error

	mentioned mentioned.Names
	annex     forwarded.Annex
	hasLinks  map[event.Offset]bool     // the messages in annex.Links
	shownIDs  map[event.RoomID][]uint64 // of the messages whose text the export has
	produced  producedMessages
	versions  versions.Annex

	guests       guestlist.List
	activeGuests guestlist.List // who have caused selected events other than messages
	guestAccess  guestAccess

	elsewhere map[event.FileID]bool // files of other rooms that selected messages link to
	restored  contents.Restorations // the proof names only the rooms with selected events
}

// Write writes all files of the case.
func (c *Case) Write(ctx context.Context, log Log) (Written, error) {
	if err := c.CheckPlan(ctx, log); err != nil {
		return Written{}, err
	}
	c.Plan = sealingQuotingKinds(c.Plan)
	asked, texts := c.Asked(), c.file(proof.FileTexts)
	w := &writing{Case: c, entries: c.file(proof.FileEntries), context: c.file(proof.FileContext), removed: map[event.FileID]event.Offset{}, shared: map[event.FileID]bool{},
		teller: newTeller(log, true, func(o event.Offset, b []byte) error { return proof.WriteText(texts, o, b) }),
		about: proof.Case{Rooms: c.Rooms, People: c.People, During: c.During,
			Since: asked.Since, Until: asked.Until, ByPosting: c.ByPosting}}
	w.index, w.elsewhere = asked.Index, map[event.FileID]bool{}
	w.copied, w.hasLinks = map[event.FileID]bool{}, map[event.Offset]bool{}
	w.shownIDs = map[event.RoomID][]uint64{}
	w.produced = newProducedMessages()
	w.about.WithoutMatches, w.about.Narrowing = asked.WithoutMatches, narrowingOf(&asked)
	w.withoutQueries = asked.WithoutAdministration
	w.labels = contents.Labels{IsCase: true, WithoutMatches: asked.WithoutMatches, HasPeople: len(c.People) > 0}
	if c.WithPage {
		w.about.Page = proof.PageFormat
	}
	c.Omission = omissionOf(c.Case)
	w.omission = c.Omission
	if len(c.Withheld) > 0 {
		w.seal = w.sealWithheld
	}
	recipients := c.file(proof.FileRecipients)
	w.recipients = newRecipientWriter(recipients, c.Files)
	w.names = pageNames{rooms: map[event.RoomID]roomName{}, periods: map[ownedAddress]event.Tenure{}}
	w.signed = map[string]hash.Hash{proof.FileEntries: w.entries.to.hash, proof.FileContext: w.context.to.hash}
	for _, o := range c.Settings.Options {
		if w.about.Options == nil {
			w.about.Options = map[string]string{}
		}
		w.about.Options[o.Name] = o.Value
	}
	span := verdict.Span{First: asked.First, Last: c.Last, Until: asked.Until, WithLaterImports: c.ByPosting}
	if err := w.findLosses(ctx, span, c.Size); err != nil {
		return Written{}, err
	}
	write, keys := w.complete, c.Keys
	if asked.SelectedOnly {
		write = w.selection
	}
	made, err := write(ctx)
	if err == nil {
		err = w.writeGuests()
	}
	if err == nil {
		err = w.writeForwards(ctx, made)
	}
	if err == nil {
		err = errors.Join(w.writeVersions(made), w.writeSearches(made))
	}
	if err == nil && keys != nil && asked.SelectedOnly {
		keys, err = keys.Bare()
	}
	if err == nil {
		err = errors.Join(w.entries.end(), texts.end(), w.context.end())
	}
	if err == nil && contents.NamesRecipients(&c.Settings) {
		w.signed[proof.FileRecipients], err = recipients.to.hash, recipients.end()
	}
	if err == nil {
		err = w.sign(made, keys)
	}
	return w.Written, err
}

// sign writes the files that make the directory a proof, proof.json last.
func (w *writing) sign(made *proof.Proof, keys *proof.Keys) error {
	if keys != nil {
		b, err := keys.Encode()
		if err == nil {
			w.signed[proof.FileKeys], err = w.whole(proof.FileKeys, b)
		}
		if err != nil {
			return err
		}
	}
	if w.Now.Uses(event.Format08) {
		made.Require(proof.FeatureConcealed)
	}
	encoded, err := made.Encode()
	if err != nil {
		return err
	}
	checkpoint, err := proof.SignFiles(w.Checkpoint, encoded, w.signed, w.Key)
	if err != nil {
		return err
	}
	if _, err := w.whole(proof.FileCheckpoint, checkpoint); err != nil {
		return err
	}
	_, err = w.whole(proof.FileProof, encoded)
	return err
}

// files writes the files of the format and the shared ones, and calls visit for each selected event.
func (w *writing) files(ctx context.Context, end event.Offset, visit func(compliance.Cut, *event.Envelope) error) (*compliance.Needed, error) {
	adapter, first, size := w.Adapter, w.Asked().First, event.Offset(w.Size)
	w.NoRecipients = !contents.NamesRecipients(&w.Settings) && !w.Now.HasGuests() // their list needs the rooms' roles
	if err := w.startLists(); err != nil {
		return nil, err
	}
	if err := w.findRestored(ctx); err != nil {
		return nil, err
	}
	if err := w.findGuestAccess(ctx); err != nil {
		return nil, err
	}
	hidden, err := w.findHidden(ctx)
	if err != nil {
		return nil, err
	}
	if w.Settings.Adapter == rsmf.Name {
		adapter = func(compliance.FS) (compliance.Adapter, error) { return w.rsmfAdapter(ctx), nil }
		w.OnePart = true
		if err := w.startRoster(ctx); err != nil {
			return nil, err
		}
	}
	need, err := w.Case.Case.Write(ctx, w.Log, first, w.Last, end, size, adapter, func(x compliance.Part) error {
		w.about.Parts = append(w.about.Parts, proof.CasePart{First: x.First, Last: x.Last, Name: x.Receipt.Name, Bytes: x.Receipt.Bytes, SHA256: tlog.Hash(x.Receipt.SHA256)})
		for _, name := range slices.Sorted(maps.Keys(x.Contents)) {
			f := w.file(name)
			_, err := io.Copy(f, x.Contents[name])
			if err := errors.Join(err, f.end()); err != nil {
				return err
			}
		}
		return nil
	}, func(cut compliance.Cut, e event.Envelope) error {
		if v, ok := e.Event.(*event.MessagesRemoved); ok && w.Plan != nil && v.Query.Text != "" { // no node writes that
			return fmt.Errorf("the removal in event %d has search words, which could quote a message", e.Offset)
		}
		if creations := w.restored[e.Room]; creations != nil {
			w.about.Restored[e.Room] = creations
		}
		if hidden[e.Offset] {
			w.about.Hidden = append(w.about.Hidden, e.Offset)
		}
		if err := w.lists.addUnread(cut, &e); err != nil {
			return err
		}
		addMentions(&w.mentioned, cut.State, &e)
		w.learnLinks(&e)
		w.learnProduced(&e)
		w.learnGuests(cut, &e)
		if contents.Unshown(w.Settings.Adapter, &e) {
			w.Unshown.Add(e.Kind())
		}
		if compliance.HasContents(&w.Settings) || contents.Attaches(&w.Settings) {
			if err := w.contents(&e); err != nil {
				return err
			}
		}
		if err := w.address(ctx, &w.Settings, cut, &e); err != nil {
			return err
		}
		return visit(cut, &e)
	})
	if err != nil {
		return nil, err
	}
	return need, w.findFurtherTexts(ctx)
}

// rsmfAdapter returns an adapter whose files leave at once, because its one part has the whole case.
func (w *writing) rsmfAdapter(ctx context.Context) compliance.Adapter {
	findImportedDirect := func(rooms []event.RoomID) (func(event.RoomID) bool, error) {
		imported, err := w.ImportedConversationsAmong(ctx, w.Log, rooms, w.Last)
		return func(room event.RoomID) bool { // the proof names only the rooms that have files
			if i, listed := slices.BinarySearch(w.about.ImportedDirect, room); imported[room] && !listed {
				w.about.ImportedDirect = slices.Insert(w.about.ImportedDirect, i, room)
			}
			return imported[room]
		}, err
	}
	return &rsmf.Adapter{Create: func(name string) io.WriteCloser { return w.file(name) }, Limits: w.RSMFLimits,
		Files: w.Files, Attach: contents.Attaches(&w.Settings), Custodians: w.People, During: w.During,
		Roster: w.recipients.roster, FindImportedDirect: findImportedDirect, Restored: w.restored,
		Hidden: w.about.Hidden}
}

// complete writes a case with the stored bytes of all events of its time.
func (w *writing) complete(ctx context.Context) (*proof.Proof, error) {
	r := Range{First: w.Asked().First, Last: w.Last, End: min(w.Last+1, event.Offset(w.Size)), Size: w.Size}
	if err := w.CheckWithheld(ctx, w.Log, r.End); err != nil {
		return nil, err
	}
	for o := r.First; o <= r.End; o++ {
		s, err := w.stored(o)
		if err == nil {
			err = errors.Join(proof.WriteRecord(w.entries, s.at, s.bytes), ctx.Err())
		}
		if err != nil {
			return nil, err
		}
	}
	if err := w.entries.Flush(); err != nil {
		return nil, err
	}
	w.keepSealed = func(_ *event.Envelope, room *chat.Room) error {
		if room.ID != "" {
			w.named[room.Revision] = true
		}
		return nil
	}
	purges := map[event.Offset]bool{} // that are selected with their labels
	need, err := w.files(ctx, r.End, func(cut compliance.Cut, e *event.Envelope) error {
		if e.Kind() == event.KindMessagesPurged && !w.Omission.HasSealed(e.Offset) {
			purges[e.Offset] = true
		}
		w.learnNames(cut, e)
		return w.event(&w.Settings, cut, e)
	})
	if err != nil {
		return nil, err
	}
	w.discloseLastNames()
	w.describePeople()
	w.describeOmissions()
	for _, e := range w.linked {
		if _, removed := w.removed[e.Event.(*event.FileUploaded).File]; !removed { // its hash would confirm a guess
			w.named[e.Offset] = true
		}
	}
	need.Context = slices.AppendSeq(need.Context, maps.Values(w.removed))
	if err := w.teller.context(ctx, w.context, r, need, func(e *event.Envelope) bool {
		p, ok := e.Event.(*event.MessagesPurged) // it has the names of holds, and whom they are for
		return ok && len(p.Keeps) > 0 && !purges[e.Offset]
	}); err != nil {
		return nil, err
	}
	w.describeLaterChanges()
	if err := w.endLists(); err != nil {
		return nil, err
	}
	return proof.ProveCase(ctx, w.Log, &w.about, w.Settings.Adapter, r.First, r.Last, w.Size, w.Earlier)
}
