package proof_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/csv"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"parley/compliance/proof"
	"parley/internal/views/eventindex"
	"parley/log/event"
	"parley/projections/chat"
)

const deskID event.SupervisionID = 1

// desk is a bank in which Nora reviews the group Research. The real rules mark the supervised messages. The events of
// periods and verdicts are made here, so that they can be wrong.
type desk struct {
	bank
	period uint64
	ends   event.Time

	endError event.Time // by how much new periods miss their scheduled end
}

func newDesk(t testing.TB, rate, atLeast uint64) *desk {
	d := &desk{bank: newBank(t)}
	d.start(rate, atLeast)
	return d
}

func (d *desk) start(rate, atLeast uint64) {
	d.free = nil
	d.define(rate, atLeast, event.GroupPrincipal(research))
	d.open()
}

func (d *desk) head() event.Offset { return event.Offset(len(d.events)) }

func (d *desk) conceals() bool { return d.state.Uses(event.Format08) }

func (d *desk) record(by event.Principal, e event.Event) event.Offset {
	recorded := draft(by, "", e)
	recorded.Concealed = d.conceals() && event.IsConcealable(e)
	d.commit(recorded)
	return d.head()
}

func (d *desk) define(rate, atLeast uint64, users ...event.Principal) event.Offset {
	const day = 24 * 60 * 60
	return d.record(olivia, &event.SupervisionSet{Supervision: deskID, Name: "Desk <b>", Info: event.SupervisionInfo{
		Users: users, Reviewers: list(nora, rita), Rate: rate, AtLeast: atLeast, EverySeconds: day, DueSeconds: 2 * day,
	}})
}

func (d *desk) seed() []byte { return bytes.Repeat([]byte{byte(d.period)}, 32) }

// open opens a period that ends at midnight, plus endError.
func (d *desk) open() {
	d.period++
	d.ends = d.now - d.now%(24*hour) + 24*hour + d.endError
	s, _ := d.state.Supervision(deskID)
	hash := sha256.Sum256(d.seed())
	d.record("node:n1", &event.ReviewPeriodOpened{Supervision: deskID, Period: d.period, Ends: d.ends,
		Rate: s.Info.Rate, AtLeast: s.Info.AtLeast, DueSeconds: s.Info.DueSeconds, SeedSHA256: hash[:],
		Files: s.Info.Files})
}

// close ends the period at its time, and opens the next one unless it was the final one.
func (d *desk) close(changes ...func(*event.ReviewPeriodClosed)) event.Offset {
	d.now = max(d.now, d.ends)
	closed := &event.ReviewPeriodClosed{Supervision: deskID, Period: d.period, Last: d.head(),
		LastChain: slices.Clone(d.chain[:]), Seed: d.seed()}
	for _, change := range changes {
		change(closed)
	}
	at := d.record("node:n1", closed)
	if !closed.Final {
		d.open()
	}
	return at
}

func (d *desk) post(by event.Principal, room event.RoomID) event.Offset {
	d.t.Helper()
	d.must(by, &chat.Post{Room: room, Text: "SECRET text"})
	return d.head()
}

// match records a match of Ravi in the room Notes, and returns the offset of its item.
func (d *desk) match(outcome event.MatchOutcome) event.Offset {
	match := &event.ContentMatched{Outcome: outcome, Supervisions: list(deskID), ForRoom: notes, Written: "message",
		Matches: []event.PolicyMatch{{Policy: "Promises", Term: "SECRET term"}}, Text: "SECRET text"}
	if outcome == event.OutcomeBlocked {
		return d.record(ravi, match)
	}
	if d.conceals() {
		d.must(ravi, &chat.Post{Room: notes, Text: "SECRET term"}, edit(func(_ *event.Meta, posted *event.Posted) {
			posted.Match = &event.PostedMatch{Outcome: outcome, Written: match.Written, Matches: match.Matches}
		}))
		return d.head()
	}
	d.must(ravi, &chat.Post{Room: notes, Text: "SECRET term"},
		edit(func(_ *event.Meta, posted *event.Posted) { match.MessageID = posted.MessageID }),
		func(decided []event.Draft) []event.Draft { return append(decided, draft(ravi, "", match)) })
	return d.head() - 1
}

// review shows an item to somebody, and records their verdict.
func (d *desk) review(by event.Principal, offset event.Offset, verdict event.Verdict,
	changes ...func(*event.MessageReviewed),
) event.Offset {
	item := event.ReviewItem{Supervision: deskID, Offset: offset}
	reviewed := &event.MessageReviewed{Item: item, Verdict: verdict, Note: "SECRET note"}
	reviewed.Shown = d.record(by, &event.MessagesShown{Items: list(item)})
	for _, change := range changes {
		change(reviewed)
	}
	return d.record(by, reviewed)
}

func (d *desk) reference(message event.Offset) event.MessageRef {
	m, _ := event.MessageOf(&d.events[message-1])
	return event.MessageRef{MessageID: m.ID, Offset: message}
}

// source commits the index.
func (d *desk) source() *proof.SupervisionSource {
	by := event.NodePrincipal("n1")
	if d.conceals() {
		by = event.ConcealedAuthor
	}
	marker := d.record(by, &event.IndexMarked{Version: eventindex.Version})
	snapshot, err := eventindex.Build(d.t.Context(), memoryLog(d.events), marker)
	d.check(err)
	commit := d.record("node:n1", snapshot.Committed())
	return &proof.SupervisionSource{
		Source: d.pool, Checkpoint: d.checkpoint(), Size: int64(commit), Key: d.signer,
		WriteIndex: snapshot.ProveSupervision, Marker: marker, Commit: commit,
		Stored: func(o event.Offset) (event.Time, []byte, []byte, error) {
			return d.log[o-1].at, d.log[o-1].stored, d.log[o-1].label, nil
		},
		Find: func(first, last event.Offset, kinds []event.Kind, visit func(*event.Envelope)) error {
			for _, e := range d.events[first-1 : last] {
				if slices.Contains(kinds, e.Kind()) {
					visit(&e)
				}
			}
			return nil
		},
	}
}

func (d *desk) writeReport(src *proof.SupervisionSource, period event.Period) (fstest.MapFS, error) {
	dir := fstest.MapFS{}
	return dir, proof.WriteSupervision(d.t.Context(), src, deskID, period, func(name string, piece []byte) error {
		if dir[name] == nil {
			dir[name] = new(fstest.MapFile)
		}
		dir[name].Data = append(dir[name].Data, piece...)
		return nil
	})
}

// report returns a report that the verifier accepts, and that contains some phrases. "^" is its beginning.
func (d *desk) report(period event.Period, phrases ...string) fstest.MapFS {
	d.t.Helper()
	dir, err := d.writeReport(d.source(), period)
	d.check(err)
	r := d.verify(dir)
	if r.Supervision == nil || r.Supervision.Complete != (len(r.Findings) == 0) {
		d.t.Fatalf("findings: %v", r.Findings)
	}
	for _, phrase := range phrases {
		if !strings.Contains("^"+r.Supervision.Text, phrase) {
			d.t.Errorf("the report lacks %q:\n%s", phrase, r.Supervision.Text)
		}
	}
	return dir
}

// refuses checks that the verifier comes to no result, and names a reason.
func (d *desk) refuses(dir fstest.MapFS, reason string) {
	d.t.Helper()
	if r := d.verify(dir); r.Supervision != nil || !strings.Contains(fmt.Sprint(r.Findings), reason) {
		d.t.Errorf("want the finding %q, got %v", reason, r.Findings)
	}
}

// offsetsIn returns the column offset of a CSV file.
func (d *desk) offsetsIn(file *fstest.MapFile) (offsets []event.Offset) {
	rows, err := csv.NewReader(bytes.NewReader(file.Data)).ReadAll()
	d.check(err)
	for _, row := range rows[1:] {
		offset, err := strconv.ParseUint(row[slices.Index(rows[0], "offset")], 10, 64)
		d.check(err)
		offsets = append(offsets, event.Offset(offset))
	}
	return offsets
}

func (d *desk) wantPopulation(dir fstest.MapFS, want ...event.Offset) {
	d.t.Helper()
	if got := d.offsetsIn(dir["population.csv"]); !slices.Equal(got, want) {
		d.t.Errorf("the population is %v, want %v", got, want)
	}
}
