package desk

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"parley/internal/past/logreplay"
	"parley/internal/text/compliancequery"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/userlists"
)

// Way says how somebody came to see something.
type Way string

// The ways.
const (
	Wrote    Way = "wrote"
	Uploaded Way = "uploaded"
	Live     Way = "live"
	History  Way = "history"
	Searched Way = "search"
	Mentions Way = "mentions"
	Threads  Way = "threads"
	Excerpt  Way = "excerpt"
	Download Way = "download"
	Looked   Way = "administrator"
)

// Reader is somebody who got something in one way, under one purpose.
type Reader struct {
	Actor
	Way      Way    `json:"way" doc:"wrote, uploaded; live: was in the room when it was posted; history, search, download; mentions, threads: in these lists of the web client; excerpt: of a file, by a search or a review; administrator: by the admin API or the console"` //nolint:lll // a tag cannot be split
	First    string `json:"first" doc:"when; for live, when the message was posted"`
	Last     string `json:"last"`
	Times    int    `json:"times" doc:"for live, messages; each device counts"`
	Perhaps  bool   `json:"perhaps" doc:"it may not have arrived, or the log does not show exactly what was read"`
	Versions []int  `json:"versions,omitempty" doc:"of an edited message: which versions, from 1"`
	Purpose  string `json:"purpose,omitempty" doc:"that the administrator gave, each of these times"`
	Erased   bool   `json:"erased,omitempty" doc:"a removal has erased the question, and any purpose"`

	Via string `json:"via,omitempty" doc:"credential and address; with the way feed or account, what gave access"`
}

// how is what all the times of a Reader have in common.
type how struct {
	way     Way
	perhaps bool
	purpose string
	erased  bool
	via     string
}

// row is a Reader that is being counted.
type row struct {
	Reader
	first, last event.Time
}

// Subject is what somebody may have seen: a message with all its versions and files, a file, or else anything of the room.
type Subject struct {
	Message uint64
	File    event.FileID
	During  event.Period // when it was seen
	joins   bool         // coming into the room counts, also if nothing is posted

	// Review is the asker's view of the review queue. It tells which messages the read of a report has shown. Without
	// it, such a read may have shown any earlier message.
	Review *Review
}

// tally collects the readers of a subject.
type tally struct {
	*room
	Subject
	versions []version // of the message
	files    map[event.FileID]bool
	in       logreplay.Sessions
	uploaded event.Offset // of the file, once it is read
	rows     map[rowKey]*row

	possibleFiles map[event.FileID]bool // that an erased version may have had

	acknowledged acknowledgements
	inContextOf  map[event.Offset]bool // results of mayBeInContext, by reported message

	searches map[recordedSearch]*compliancequery.Query // nil: it cannot be compiled
}

type rowKey struct {
	who event.Principal
	how
}

// Readers returns who got a subject, by the time when they first did.
func (d *Desk) Readers(ctx context.Context, of chat.Room, s Subject) ([]Reader, error) {
	r, err := d.open(ctx, of)
	if err != nil {
		return nil, err
	}
	t := &tally{
		room: r, Subject: s,
		files: map[event.FileID]bool{}, rows: map[rowKey]*row{}, inContextOf: map[event.Offset]bool{},
		possibleFiles: map[event.FileID]bool{},
	}
	first := event.Offset(1) // of the reads that count
	if s.File != "" {
		t.files[s.File] = true
	} else if s.Message != 0 {
		if t.versions, err = r.versions(ctx, s.Message); err != nil {
			return nil, err
		}
		first = t.versions[0].Offset
	}
	for i, v := range t.versions {
		if !v.Replaces.Withdrawn && !v.ByAdmin {
			t.add(v.By, v.At, how{way: Wrote}, i)
		}
		for _, f := range versionOf(&v.Message, false).Files {
			t.files[f.ID] = true
		}
		if err := t.addFilesOfErased(ctx, &v); err != nil {
			return nil, err
		}
	}
	kinds := []event.Kind{event.KindFileUploaded, event.KindFileDownloaded, event.KindMessageSearched}
	if s.File == "" {
		if err := t.visits(ctx); err != nil {
			return nil, err
		}
	}
	reads, err := t.readsFrom(first, kinds)
	if err != nil {
		return nil, err
	}
	if err := reads.Skim(ctx, d.Log, func(e *event.Envelope) error { return t.read(ctx, e) }); err != nil {
		return nil, err
	}
	err = t.addIndirectReaders(ctx)
	rank := map[Way]int{Wrote: -1, Uploaded: -1}
	out := make([]Reader, 0, len(t.rows))
	for _, r := range slices.SortedFunc(maps.Values(t.rows), func(a, b *row) int {
		if a.first != b.first {
			return cmp.Compare(a.first, b.first)
		}
		return cmp.Or(cmp.Compare(rank[a.Way], rank[b.Way]), byName(a.Actor, b.Actor), cmp.Compare(a.Way, b.Way),
			cmp.Compare(a.Purpose, b.Purpose), cmp.Compare(a.Via, b.Via), cmp.Compare(a.doubt(), b.doubt()))
	}) {
		r.First, r.Last = r.first.String(), r.last.String()
		slices.Sort(r.Versions)
		out = append(out, r.Reader)
	}
	return out, err
}

// readsFrom returns the candidates for what read needs from an event on: the events of some kinds in the room, and
// privileged reads, as far as they may be in the period. A message in any room can link to a file, so the rooms of a
// privileged read do not limit its excerpts.
func (t *tally) readsFrom(first event.Offset, kinds []event.Kind) (auditindex.Candidates, error) {
	from, to, err := t.period(t.During)
	if err != nil {
		return auditindex.Of(), err
	}
	inRoom := auditindex.Rooms(t.ID)
	privileged := auditindex.Kinds(event.KindAdminRead, event.KindMessagesShown)
	questions := []auditindex.All{{inRoom, auditindex.Kinds(kinds...)}, {privileged}}
	found := t.Index.Find(max(first, from), to, questions...)
	for _, question := range questions { // their own times can be in the period, although the log finds them before it
		misdated, err := t.Index.Misdated(t.Log, min(from-1, to), question)
		if err != nil {
			return found, err
		}
		found.Add(misdated.Between(first, to))
	}
	if t.File != "" { // its upload decides which later reads can have had it
		found.Add(t.Index.Find(1, min(from-1, to), auditindex.All{inRoom, auditindex.Kinds(event.KindFileUploaded)}))
	}
	return found, nil
}

// doubt orders rows that are otherwise alike.
func (r *row) doubt() int { return map[bool]int{true: 2}[r.Perhaps] + map[bool]int{true: 1}[r.Erased] }

func (t *tally) wholeRoom() bool { return t.Message == 0 && t.File == "" }

// add notes that somebody got the subject, or some of its versions.
func (t *tally) add(by event.Principal, at event.Time, h how, versions ...int) {
	if at >= t.During.Since && (t.During.Until == 0 || at <= t.During.Until) {
		t.addMany(by, at, at, 1, h, versions...)
	}
}

// addMany is add for several times within the period.
func (t *tally) addMany(by event.Principal, first, last event.Time, times int, h how, versions ...int) {
	if isNode(by) {
		return
	}
	who := t.actor(by, first)
	r := t.rows[rowKey{who.By, h}]
	if r == nil {
		r = &row{Reader: Reader{Actor: who, Way: h.way, Perhaps: h.perhaps, Purpose: h.purpose, Erased: h.erased}, first: first}
		r.Via = h.via
		t.rows[rowKey{who.By, h}] = r
	}
	r.Times, r.first, r.last = r.Times+times, min(r.first, first), max(r.last, last)
	for _, i := range versions {
		if len(t.versions) > 1 && !slices.Contains(r.Versions, i+1) {
			r.Versions = append(r.Versions, i+1)
		}
	}
}

// had returns the versions that existed at an event and that has selects. Users get only the newest, and only from the history.
func (t *tally) had(e *event.Envelope, users bool, has func(*version) bool) (out []int) {
	for i := range t.versions {
		v := &t.versions[i]
		hidden := v.unlogged || v.hid != nil && v.hid.Offset < e.Offset || i+1 < len(t.versions) && t.versions[i+1].Offset < e.Offset
		if v.Offset < e.Offset && !v.Replaces.Withdrawn && (v.removed == nil || e.Offset < v.removed.Offset) && !(users && hidden) && has(v) {
			out = append(out, i)
		}
	}
	return out
}

// got notes who caused an event, if has selects a version, or for the whole room if they got anything.
func (t *tally) got(e *event.Envelope, h how, anything bool, has func(*version) bool) {
	if versions := t.had(e, h.way != Looked, has); len(versions) > 0 || t.wholeRoom() && anything {
		t.add(e.By, e.At, h, versions...)
	}
}

// read notes who got the subject by an event that is no visit.
func (t *tally) read(ctx context.Context, e *event.Envelope) error {
	listed := func(by how, hits []event.Hit) {
		t.got(e, by, slices.ContainsFunc(hits, func(h event.Hit) bool { return h.Room == t.ID }),
			func(v *version) bool { return slices.Contains(hits, event.Hit{Room: t.ID, MessageID: v.ID}) })
	}
	switch v := e.Event.(type) {
	case *event.FileUploaded:
		if e.Room == t.ID && v.File == t.File {
			t.uploaded = e.Offset
			t.add(e.By, e.At, how{way: Uploaded})
		}
	case *event.FileDownloaded:
		if e.Room == t.ID {
			t.addDownload(e, v.File, how{})
		}
	case *event.MessageSearched:
		if t.addExcerpts(e, how{erased: e.Erased}); t.File != "" {
			return nil
		}
		if len(v.Shown) > 0 {
			t.gotBy(e, v.Endpoint, wayOf(e.By, v), t.rangesOf(v.Shown)...)
		} else if v.Found > 0 && slices.Contains(v.Rooms, t.ID) { // before format 0.3
			selects := func(m *version) bool { return t.selects(v.Query, m) }
			t.got(e, how{way: Searched, perhaps: true, erased: e.Erased}, true, selects)
		}
	case *event.MessagesShown:
		if !slices.ContainsFunc(v.Excerpts, t.mayHaveFile) && (t.File != "" || len(t.rangesOf(v.Shown)) == 0) {
			return nil
		}
		asked, err := t.event(e.Offset - 1)
		if err != nil {
			return err
		}
		if read, ok := asked.Event.(*event.AdminRead); ok {
			looked := how{way: Looked, purpose: read.Purpose, erased: asked.Erased, via: credentialOf(read)}
			listed(looked, v.Shown)
			t.addExcerpts(e, looked)
		}
	case *event.AdminRead:
		return t.looked(ctx, e, v)
	}
	return nil
}

// wayOf tells the lists of the web client, which the log records as searches, from the searches that a user typed.
func wayOf(user event.Principal, search *event.MessageSearched) Way {
	is := func(list event.Query) bool {
		return search.Everywhere && search.Query.Text == list.Text && search.Query.Match == list.Match
	}
	switch {
	case is(userlists.Mentions(user)):
		return Mentions
	case is(userlists.Threads(user)):
		return Threads
	}
	return Searched
}

// rangesOf returns the hits in the room.
func (t *tally) rangesOf(hits []event.Hit) (ranges []event.MessageRange) {
	for _, hit := range hits {
		if hit.Room == t.ID {
			ranges = append(ranges, event.MessageRange{First: hit.MessageID, Last: hit.MessageID})
		}
	}
	return ranges
}
