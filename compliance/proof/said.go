package proof

import (
	"bufio"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"slices"

	"golang.org/x/mod/sumdb/tlog"

	"parley/compliance/proof/contents"
	"parley/internal/export/culling"
	"parley/internal/export/guestlist"
	"parley/internal/export/verdict"
	"parley/internal/export/versions"
	"parley/log/event"
)

// Said is the result of comparing the contents of the files with the events.
type Said struct {
	Compared  bool // false: the proof is of the first format
	Adapter   string
	Selected  []Selected // by the settings of the feed, each with the first event that they hold for
	People    int        // in the files
	Messages  int
	LeftOut   Left                    // by the selection of the feed
	Erased    int                     // messages whose text was erased before the delivery, so that the files do not have it either
	Lost      int                     // messages whose text was erased after the delivery, so that nothing is left to compare with
	Others    int                     // messages of a case that its people have imported, and others wrote
	Earlier   int                     // messages of a case that replace or withdraw others from before it
	Unshown   contents.Kinds          // of a case: what its format cannot have
	Lacks     contents.Kinds          // what rooms saw, and the format of the files or an earlier form of it cannot have
	Imported  map[event.Principal]int // messages in the files by who imported them: the log does not show who wrote them
	Omitted   int                     // imported messages that an earlier version did not archive
	Unread    int                     // deliveries whose files nobody but their author can read
	UnreadWhy string
	Unsigned  bool // only proof.json says which adapter wrote the files
	Signed    bool // the pool has signed the case as a whole
	Shared    Shared
	Addressed Addressed

	ErasedOthers, LostOthers int  // as Erased and Lost, for events that are no messages
	Unheld                   int  // of Erased: only the signature of the case says that no hold kept them from a purge
	Withheld                 int  // searches in a case that were also in other rooms: it lacks their words
	Described                bool // the files show descriptions of rooms, so the proof has their topics too

	// WithheldOutside counts the events outside of rooms that a case leaves out because of its withheld rooms.
	WithheldOutside int

	// Listed and WithheldMessages count the messages that a case selects and does not produce, because of its Culling.
	// Sealed counts the other events that it has only in its proof for that reason, such as searches and uploads.
	Listed, WithheldMessages, Sealed int

	Received int // messages that others wrote in the direct conversations of the people of a case
	// ReceivedInRooms counts the messages that others wrote, and that the people of a case received or read elsewhere.
	ReceivedInRooms int
	// UnknownConversations counts the imported direct conversations that a case with conversations leaves out, and of
	// which the log does not name every member. Only the pool's signature says that its people were not in them.
	UnknownConversations int
	// UnlistedImports counts the rooms with imported messages that such a case does not list as conversations, and
	// that were created secret and with no role other than member. Direct messages from Slack look like that in a case
	// in the form of 0.4.
	UnlistedImports int

	excludedFiles int // uploaded or linked, and left out by the settings

	culledErased      int              // listed and withheld messages whose texts were erased
	culledMaybeErased int              // those that were erased unless an undisclosed legal hold kept them
	erasures          verdict.Erasures // of a case: the causes of Erased and culledErased
}

// Selected describes which events a feed archives from an event on. Only is a text for people; "" means all events.
type Selected struct {
	From event.Offset
	Only string // with the last names of rooms and categories

	by contents.Selection
}

// Left counts what the filter of a feed left out. Rooms counts the rooms in which it left out messages.
type Left struct {
	Events, Messages, Rooms int
	Moved                   int // messages in rooms of the files that were in a category that is not selected when they were posted
}

// feedState is what the log says about a feed.
type feedState struct {
	set     event.Head // the event that set it last; its Event is nil for a feed of the nodes' configuration
	since   event.Offset
	removed bool
}

func (f *feedState) follow(feed string, e *event.Head) {
	switch v := e.Event.(type) {
	case *event.FeedSet:
		if v.Feed == feed {
			if f.removed || f.since == 0 {
				f.since = e.Offset
			}
			f.set, f.removed = *e, false
		}
	case *event.FeedRemoved:
		f.removed = f.removed || v.Feed == feed
	case *event.FeedClaimed:
		if v.Feed == feed && (v.Epoch == 1 && f.since == 0 || v.Again) {
			f.since, f.removed = e.Offset, false
		}
	}
}

// delivery is a receipt with what the feed was set to.
type delivery struct {
	*event.FeedReceipt
	set    event.Head   // when the delivery began
	since  event.Offset // texts that were removed before were not delivered
	at     event.Offset // of the receipt
	format string       // of the files

	timeline uint64 // the last one that began in the entries before the receipt; see timelineOf
}

// timelineOf returns the timeline of a delivery. One that began before the entries is in their context.
func (v *verifier) timelineOf(d *delivery) uint64 {
	if d.timeline != 0 || v.proof.Case != nil {
		return d.timeline
	}
	for _, e := range slices.Backward(v.before) {
		if recovered, ok := e.Event.(*event.PoolRecovered); ok && e.Offset < v.report.First {
			return recovered.Timeline
		}
	}
	return 0
}

// said compares the contents of the files with the events. The caller has checked the receipts and the hashes.
func (v *verifier) said() (err error) {
	r, c := v.report, v.comparison()
	for i := range v.before {
		e := &v.before[i]
		v.removals.add(e)
		if e.Offset > v.proof.End {
			v.removed(e)
		}
		v.withdrawn.add(e)
		c.shared.other(e)
	}
	if r.Case != nil && r.Case.Page != "" {
		v.paging = newPaging(v.proof, c.scene)
	}
	r.Said.Unsigned = v.proof.Adapter != ""
	if err := c.walk(); errors.Is(err, errFound) {
		return nil
	} else if err != nil {
		return err
	}
	if v.opened.rooms > 0 && !r.Said.Described {
		v.find(FileContext, "has topics and descriptions of rooms, which the files do not show")
	}
	c.count.done(c.scene)
	c.compareWithheld()
	if r.Case != nil && v.proof.Adapter == contents.RSMF {
		if err := v.compareDays(); err != nil {
			return err
		}
	}
	if c.conversations != nil {
		r.Said.UnknownConversations = len(c.conversations.unknown)
		r.Said.UnlistedImports = len(c.conversations.unlistedImports)
	}
	if err := v.links(c.shared); err != nil {
		return err
	}
	if err := v.checkFilesOfAnnexes(c.shared.seen); err != nil {
		return err
	}
	return v.unshared(c.shared.seen)
}

// errFound says that a finding has ended the comparison.
var errFound = errors.New("there is a finding")

// comparison follows the events through the deliveries.
type comparison struct {
	*verifier
	scene *contents.Scene

	guests        *guestlist.List // nil until it is needed
	hasWrongGuest bool

	names  namings
	texts  *texts
	count  *counter
	chain  event.Chain
	shared *sharing
	next   int           // the present delivery
	files  *contents.Cut // what its files must say; nil: it has not begun
	// show, unless nil, gets each selected event. The files were compared before then.
	show func(*event.Head) error

	sieve *culling.Sieve // nil: the proof seals no event
	lists listReaders

	conversations *conversationCheck
	withheld      map[event.RoomID]int // messages
	recipients    *contents.Recipients
	crosscheck    *contents.Crosscheck
	reception     *receptionCheck
	received      map[event.RoomID]event.OffsetRanges // of a case
}

// comparison returns one that stands before the first event.
func (v *verifier) comparison() *comparison {
	c := &comparison{verifier: v, scene: contents.NewScene(), names: namings{}, count: newCounter(v.report), chain: event.Chain(*v.proof.Chain), shared: newSharing()}
	c.conversations, c.reception = newConversationCheck(v.proof), newReceptionCheck(v.proof)
	if v.proof.Case != nil {
		c.received = v.proof.Case.receivedRanges()
	}
	c.withheld, c.sieve = map[event.RoomID]int{}, culling.NewSieve(v.proof.Case.plan())
	c.crosscheck = contents.NewCrosscheck(c.scene)
	for i := range v.before {
		if e := &v.before[i]; e.Offset < v.report.First {
			c.conversations.follow(e)
			c.crosscheck.Follow(e, false)
			c.reception.follow(e)
			c.scene.Follow(e)
			c.names.follow(e, v.opened.of[e.Offset])
		} else {
			c.scene.Name(e)
		}
	}
	return c
}

// walk reads the events with their texts.
func (c *comparison) walk() (err error) {
	entries, err := c.dir.Open(FileEntries)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, entries.Close()) }()
	f, err := c.dir.Open(FileTexts)
	if err != nil {
		return cmp.Or(c.missing(FileTexts, err), errFound)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if c.vouched != nil {
		defer func(all Vouched) { *c.vouched = all }(*c.vouched) // tell forgets
		c.vouched.tell(c.scene, 0)                               // the names of rooms without events
	}
	c.texts = &texts{in: bufio.NewReaderSize(f, 1<<20)}
	done, err := c.openRecipients()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, done()) }()
	closeLists, err := c.openLists()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, closeLists()) }()
	if err := c.all(bufio.NewReaderSize(entries, 1<<20)); err != nil {
		return err
	}
	c.endLists()
	if more, err := c.texts.peek(); more || err != nil {
		c.find(FileTexts, "has texts that belong to none of the events in the file %s", FileEntries)
	}
	if err := c.recipients.End(); err != nil && c.show == nil {
		c.find(FileRecipients, "%v", err)
	}
	return nil
}

func (c *comparison) stop(where, format string, args ...any) error {
	c.find(where, format, args...)
	return errFound
}

func (c *comparison) all(entries io.Reader) error {
	for e, err := range c.proof.records(entries) {
		if err == nil {
			err = c.reach(e.Offset)
		}
		if err != nil || c.files == nil {
			return err
		}
		if err := c.add(&e, &c.deliveries[c.next]); err != nil {
			return err
		}
	}
	return c.reach(math.MaxUint64)
}

// reach compares the deliveries that end before an event, and begins the next one if there is one.
func (c *comparison) reach(o event.Offset) error {
	for ; c.next < len(c.deliveries); c.next, c.files = c.next+1, nil {
		d, feed := &c.deliveries[c.next], c.report.Feed
		if c.files == nil {
			c.files = contents.NewCut(feed, d.First, d.Last, d.settings(c.proof.Adapter), c.scene)
			c.files.Timeline, c.files.Recipients = c.timelineOf(d), c.recipients
			c.files.Salted = d.Salted && c.proof.Has(FeatureSalts)
			if c.files.Format = d.format; c.vouched != nil {
				c.files.New = c.vouched.changes()
			}
			if c.proof.Case != nil {
				c.files.Selection.People, c.files.Selection.During, c.files.Case = c.proof.Case.People, c.proof.Case.During, true
				c.files.Selection.Conversations, c.files.Selection.Received = c.proof.Case.Conversations, c.received
				c.files.Selection.WithoutMatches = c.proof.Case.WithoutMatches
				c.files.Selection.OmittedKinds = c.proof.Case.OmittedKinds
				c.files.Selection.ByAuthor = c.proof.Case.ByAuthor
				c.files.Selection.RoomRanges = rangesByRoom(c.proof.Case.RoomRanges)
			}
			c.files.Selection.Withheld = c.proof.Case.withheldRooms()
			if x := c.proof.Case; x != nil && x.ByPosting {
				c.files.Selection.Period = &event.Period{Since: x.Since, Until: x.Until}
			}
			if c.files.Settings.Adapter == "" {
				return c.stop(FileProof, "does not name the adapter of feed %s, and the log does not either", feed)
			}
			if c.proof.Case == nil && c.proof.Adapter != "" && d.set.Event != nil {
				return c.stop(FileProof, "names an adapter, but feed %s has its settings in the log", feed)
			}
			c.report.Said.Described = c.report.Said.Described || contents.Describes(&c.files.Settings)
		}
		if o <= d.Last {
			return nil
		}
		if c.show != nil {
			continue
		}
		c.report.Said.selected(d.First, c.files.Selection, c.scene)
		if err := c.compare(c.files, d); err != nil {
			return err
		}
	}
	return nil
}

// add adds the next event to its delivery.
func (c *comparison) add(e *event.Head, d *delivery) error {
	if err := c.openConcealed(e); err != nil {
		return c.stop(FileTexts, "%v", err)
	}
	if c.vouched != nil {
		c.vouched.tell(c.scene, e.Offset)
		e.Unlink()
	} else {
		c.chain = chainAfter(c.chain, e)
		e.Chain = c.chain
	}
	if err := c.conversations.check(e); err != nil {
		return c.stop(FileProof, "%v", err)
	}
	wanted := c.files.Wants(e)
	if !wanted && c.vouched != nil {
		return c.stop(FileEntries, "has event %d, which the export does not select", e.Offset)
	}
	c.countWithheld(e)
	if err := c.reception.check(e, wanted || c.files.Withholds(e), &c.files.Selection); err != nil {
		return c.stop(FileProof, "%v", err)
	}
	sealed := wanted && c.sieve.Seals(&e.Envelope)
	if sealed {
		wanted = false
		c.addSealed(e)
	} else {
		c.count.event(e, wanted, &c.files.Selection, c.scene)
	}
	if wanted {
		c.checkGuestAuthor(e)
	}
	known, lost, err := c.open(e, d, wanted)
	if err != nil {
		return c.stop(FileTexts, "%v", err)
	}
	if wanted && c.sieve != nil {
		c.sieve.NoteLinks(e.Offset, contents.Linked(&e.Envelope))
	}
	if c.show != nil {
		if sealed {
			c.followSealed(e)
			return nil
		}
		if wanted {
			err = c.show(e)
		}
		c.scene.Follow(e)
		return err
	}
	var entries []contents.Entry // on the page
	if wanted {
		if e.Newer {
			c.newer, c.needsNewer = e, true
			return errFound
		}
		c.report.needs07.note(e)
		if err := c.address(e); err != nil {
			return c.stop(FileRecipients, "%v", err)
		}
		if err := c.share(e, c.files, d, c.shared); err != nil {
			return err
		}
		c.report.Said.ofCase(c.proof, e, c.received[e.Room].Has(e.Offset), c.further)
		if c.paging != nil {
			entries = c.files.Entries(e)
			c.paging.Learn(e, entries)
			c.paging.needs06 = c.paging.needs06 || event.Since(e.Event) == event.Format06
		}
	} else if c.files.Case && c.files.Contents() {
		c.shared.other(e)
	}
	c.followUnreplayed(e, d, wanted, lost)
	if c.vouched != nil {
		c.removed(e)
	} else {
		erased := func(e *event.Head) bool { return c.removedBefore(e, event.Offset(c.proof.Size)+1) }
		if wanted {
			if err := c.names.demand(c.files, e, erased); err != nil {
				return c.stop(FileContext, "%v", err)
			}
		}
		c.names.follow(e, known)
	}
	if c.proof.Has(FeatureRecipients) {
		c.crosscheck.Follow(e, true)
	}
	if sealed {
		c.followSealed(e)
	} else {
		c.files.Add(e, lost)
	}
	for i := range entries {
		c.paging.LearnName(entries[i].Room, c.scene.Room(entries[i].Room))
	}
	return nil
}

// openConcealed opens the label of a concealed event if the proof must or may have it. That comes first, because the
// label can say who acted, and so whether the event is selected.
func (c *comparison) openConcealed(e *event.Head) error {
	labels := c.files.Labels()
	if !e.Concealed || !labels.Has(&e.Envelope) {
		return nil
	}
	isNeeded := c.files.Wants(e) && !c.sieve.Seals(&e.Envelope)
	if !isNeeded && !labels.Select(&e.Envelope) {
		return nil
	}
	label, err := c.texts.of(e.Offset)
	switch {
	case err != nil:
		return err
	case label != nil:
		return e.OpenLabel(label)
	case isNeeded:
		return fmt.Errorf("the label of event %d (%s) is missing", e.Offset, e.Kind())
	}
	return nil
}

// open opens the parts of an event that the proof has, and demands those that the files show. lost says that the body was erased
// after the delivery. Of known, only whether a part is nil counts.
func (c *comparison) open(e *event.Head, d *delivery, wanted bool) (known parts, lost bool, err error) {
	adapter, isCase := c.files.Settings.Adapter, c.proof.Case != nil
	known = c.opened.of[e.Offset]
	rest := known
	if wanted && e.LabelHash != nil && !e.Concealed && c.files.Labels().Has(&e.Envelope) && !c.proof.Case.seals(e) {
		if known.label, err = c.texts.of(e.Offset); err == nil && known.label == nil {
			err = fmt.Errorf("the names in event %d (%s) are missing", e.Offset, e.Kind())
		}
		if err != nil {
			return known, false, err
		}
		if err := e.OpenLabel(known.label); err != nil {
			return known, false, err
		}
		rest.label = nil
	}
	if isCase && c.proof.Case.hidesQuery(e) {
		return known, false, rest.open(e)
	}
	if wanted && (e.Salted || d.format == event.Format03) && c.proof.Case.beyond(e.Event) &&
		!contents.Omits(adapter, e.Event) {
		e.Erased = true
		c.report.Said.Withheld++
	} else if wanted && e.BodyHash != nil && contents.Shows(adapter, isCase, &e.Envelope) {
		body, err := c.texts.of(e.Offset)
		switch {
		case err != nil:
		case body == nil && rest.body == nil:
			lost, err = c.erased(e, d)
		case body == nil:
			err = fmt.Errorf("the text of event %d is missing", e.Offset)
		case c.removedBefore(e, d.since):
			err = fmt.Errorf("there is a text of event %d, which was removed before the files were written", e.Offset)
		default:
			known.body, rest.body, err = body, nil, e.Open(body)
		}
		if err != nil {
			return known, false, err
		}
	}
	return known, lost, rest.open(e)
}

// beyond reports whether an event is a search that was also in rooms that a case does not select. c may be nil.
func (c *Case) beyond(e event.Event) bool {
	v, ok := e.(*event.MessageSearched)
	if ok && c.searchesWithheld(v) {
		return true
	}
	return ok && c != nil && len(c.Rooms) > 0 &&
		(v.Everywhere || slices.ContainsFunc(v.Rooms, func(r event.RoomID) bool { return !slices.Contains(c.Rooms, r) }))
}

// removedBefore reports whether the proof shows that the body of an event was removed before another event. A purge whose
// exceptions for holds are not disclosed does not show that.
func (c *comparison) removedBefore(e *event.Head, before event.Offset) bool {
	return slices.ContainsFunc(c.removals.of(e, before), func(x *event.Head) bool { return !c.opened.sealed(x) })
}

// erased finds out why the body of a selected event is missing, and counts it.
func (c *comparison) erased(e *event.Head, d *delivery) (lost bool, err error) {
	said := &c.report.Said
	_, message := event.MessageOf(&e.Envelope)
	switch {
	case c.vouched != nil || c.removedBefore(e, d.since):
	case c.proof.Case != nil && len(c.removals.of(e, d.since)) > 0:
		said.Unheld++
	case c.removedBefore(e, event.Offset(c.proof.Size)+1):
		if c.unreplayed[d.First] != nil {
			return true, nil
		}
		if message {
			said.Lost++
		} else {
			said.LostOthers++
		}
		return true, nil
	default:
		return false, fmt.Errorf("the text of event %d is missing, and nobody removed it", e.Offset)
	}
	if e.Erased = true; message {
		said.Erased++
		c.countErasure(e)
	} else {
		said.ErasedOthers++
	}
	return false, nil
}

// ofCase counts what a reader of a case should know about a selected event.
func (s *Said) ofCase(p *Proof, e *event.Head, received bool, further *versions.Index) {
	c := p.Case
	if c == nil {
		return
	}
	if contents.Unshown(p.Adapter, &e.Envelope) {
		s.Unshown.Add(e.Kind())
	}
	m, ok := event.MessageOf(&e.Envelope)
	if ok && len(c.People) > 0 && !(slices.Contains(c.People, m.By) && c.During.Allows(m.By, m.At)) {
		if _, direct := slices.BinarySearch(c.Conversations, e.Room); direct {
			s.Received++
		} else if received {
			s.ReceivedInRooms++
		} else {
			s.Others++
		}
	}
	lacksReplaced := m.Replaces.Any() && m.Replaces.At < c.Since && !further.HasVersion(e.Room, m.Replaces.MessageID)
	if ok && (m.Importer == "" || c.ByPosting) && lacksReplaced {
		s.Earlier++
	}
}

// selected adds what a delivery selects, unless the one before selects the same.
func (s *Said) selected(from event.Offset, by contents.Selection, scene *contents.Scene) {
	if n := len(s.Selected); n == 0 || !s.Selected[n-1].by.Equal(&by) {
		s.Selected = append(s.Selected, Selected{From: from, by: by})
	}
	s.Selected[len(s.Selected)-1].Only = by.Describe(scene)
}

// settings returns what the feed was set to. Feeds of the nodes' configuration have only an adapter.
func (d *delivery) settings(adapter string) event.FeedInfo {
	if s, ok := d.set.Event.(*event.FeedSet); ok {
		return s.Info
	}
	return event.FeedInfo{Adapter: adapter}
}

// namesOf returns the files of a delivery, without their list. If ok is false there is a finding or an error.
func (v *verifier) namesOf(d *delivery) (names []string, ok bool, err error) {
	if d.Name == "" {
		return nil, true, nil
	}
	if !IsList(d.Name) {
		return []string{d.Name}, true, nil
	}
	b, err := readSmall(v.dir, d.Name, MaxList)
	if err != nil {
		return nil, false, v.missing(d.Name, err)
	}
	list, malformed := ParseList(b) // the check of the receipts has reported that
	for _, f := range list {
		names = append(names, f.Name)
	}
	return names, malformed == nil, nil
}

// compare compares the files of a delivery with its events.
func (v *verifier) compare(cut *contents.Cut, d *delivery) error {
	v.report.Said.Adapter = cut.Settings.Adapter
	if cut.ByDays() {
		return nil
	}
	if u := v.unreplayed[d.First]; u != nil {
		v.endUnreplayed(u, d)
		return nil
	}
	names, ok, err := v.namesOf(d)
	if !ok {
		return err
	}
	diff, free, err := cut.Compare(v.dir, names)
	if err != nil {
		return err
	}
	v.report.Said.Omitted += cut.Omitted
	if free == "" {
		for what, n := range cut.Lacks {
			v.report.Said.Lacks.Count(what, n)
		}
	}
	if free != "" {
		v.report.Said.Unread++
		v.report.Said.UnreadWhy = free
	}
	for _, x := range diff {
		v.find(x.File, "%s", x.What)
	}
	return nil
}

// context reads the events from outside of the run, and checks that they are in the signed log. If it returns false there is a
// finding or an error.
func (v *verifier) context() (ok bool, err error) {
	root, err := v.outside()
	if unread := new(fs.PathError); errors.As(err, &unread) {
		return false, v.missing(FileContext, err)
	}
	if err == nil && len(v.before) > 0 && root != v.report.Checkpoint.Root {
		err = errors.New("its events are not those of the log that the pool signed")
	}
	if err != nil {
		v.find(FileContext, "%v", err)
	}
	return err == nil, nil
}

// outside reads the file context, and returns the root that its events lead to.
func (v *verifier) outside() (root tlog.Hash, err error) {
	f, err := v.dir.Open(FileContext)
	if err != nil {
		return root, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	x, err := readContext(f, v.proof.Size)
	if err != nil {
		return root, err
	}
	v.before, v.opened.loose = x.events, x.parts
	for i := range v.before {
		e := &v.before[i]
		if v.meet(e); e.Offset < v.report.First {
			v.feed.follow(v.report.Feed, e)
			if e.Offset == v.report.First-1 {
				v.report.Before = e.At
			}
		}
	}
	return x.root, nil
}

// chainAfter returns the value of the log's hash chain after an event: log/FORMAT.md section 2.
func chainAfter(before event.Chain, e *event.Head) event.Chain {
	b := append([]byte{2}, before[:]...)
	b = binary.BigEndian.AppendUint64(b, uint64(e.Offset))
	b = binary.BigEndian.AppendUint64(b, uint64(e.LogTime()))
	return sha256.Sum256(append(b, e.Leaf[:]...))
}
