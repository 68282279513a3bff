package proof_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"sort"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/compliance/proof"
	"parley/internal/past/logreplay"
	"parley/internal/testutil/oldlog"
	"parley/internal/testutil/suite"
	"parley/internal/views/auditindex"
	"parley/internal/views/eventindex"
	"parley/log"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
)

// memoryLog is a log that has ended.
type memoryLog []event.Envelope

func (l memoryLog) Head() log.Head {
	last := &l[len(l)-1]
	return log.Head{Offset: last.Offset, Chain: last.Chain, At: last.At}
}

func (l memoryLog) Read(from event.Offset, most int) ([]event.Envelope, error) {
	rest := l[min(int(from-1), len(l)):]
	return slices.Clone(rest[:min(most, len(rest))]), nil
}

func (l memoryLog) WaitFor(ctx context.Context, o event.Offset) error {
	if int(o) > len(l) {
		<-ctx.Done()
	}
	return ctx.Err()
}

// indexedPool is a finished pool with the indexes of a node.
type indexedPool struct {
	*pool
	stored   memoryLog
	index    *auditindex.Index
	snapshot *eventindex.Snapshot
	base     logreplay.Base
	read     map[event.Offset]bool // by the last short proof, apart from the verifiable index
	rows     *countedRows
}

// countedRows is the audit index. It counts the bytes of joins, parts and reads that are scanned.
type countedRows struct {
	*auditindex.Index
	visitBytes int
}

func (c *countedRows) Load(r projections.Reader, at event.Offset) error {
	return c.Index.Load(countingReader{r, &c.visitBytes}, at)
}

type countingReader struct {
	projections.Reader
	visitBytes *int
}

func (r countingReader) Scan(first, end []byte, visit func(k, v []byte) bool) error {
	return r.Reader.Scan(first, end, func(k, v []byte) bool {
		if bytes.Contains(v, []byte("sip:")) { // other rows have only offsets
			*r.visitBytes += len(v)
		}
		return visit(k, v)
	})
}

// snapshotsEvery lets short proofs start from snapshots of the room state. The log must have no faults.
func (x *indexedPool) snapshotsEvery(events event.Offset) {
	x.base = func(ctx context.Context, at event.Offset) (*chat.State, error) {
		s := chat.NewStateToRead()
		return s, logreplay.Advance(ctx, x.stored, s, at-at%events, nil)
	}
}

// indexed commits the verifiable index. The audit index gets blocks of a size.
func (p *pool) indexed(block event.Offset) *indexedPool {
	x := &indexedPool{pool: p}
	p.append(draft("node:n1", "", &event.IndexMarked{Version: eventindex.Version}))
	var err error
	x.snapshot, err = eventindex.Build(p.t.Context(), memoryLog(p.events), event.Offset(len(p.events)))
	p.check(err)
	p.append(draft("node:n1", "", x.snapshot.Committed()))
	x.stored = p.events

	views, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	p.check(err)
	p.t.Cleanup(func() { p.check(views.Close()) })
	x.index = auditindex.New(x.stored, block)
	x.rows = &countedRows{Index: x.index}
	runner, err := views.Run(context.Background(), x.stored, x.rows)
	p.check(err)
	p.check(runner.WaitFor(p.t.Context(), x.stored.Head().Offset))
	return x
}

func (x *indexedPool) Read(from event.Offset, most int) ([]event.Envelope, error) {
	run, err := x.stored.Read(from, most)
	for i := range run {
		x.read[run[i].Offset] = true
	}
	return run, err
}

func (x *indexedPool) past(wall event.WallID, since event.Time) *logreplay.WallPast {
	corrections := x.corrections()
	first := event.Offset(sort.Search(len(x.log), func(i int) bool {
		return event.NotAfterCorrections(x.events[i].Offset, x.events[i].At, corrections) >= since
	}))
	return &logreplay.WallPast{Wall: wall, First: first, Log: x, Index: x.index, Snapshot: x.snapshot,
		Base: x.base, Commit: x.stored.Head().Offset}
}

func (x *indexedPool) writeShort(wall event.WallID, period event.Period, past proof.WallPast) (fstest.MapFS, error) {
	dir := fstest.MapFS{}
	x.read, x.rows.visitBytes = map[event.Offset]bool{}, 0
	src := &proof.WallSource{Source: x, Checkpoint: x.checkpoint(), Size: int64(len(x.log)), Key: x.signer, Past: past}
	src.Corrections = x.corrections()
	src.Stored = func(o event.Offset) (event.Time, []byte, []byte, error) {
		x.read[o] = true
		return x.log[o-1].at, x.log[o-1].stored, x.log[o-1].label, nil
	}
	return dir, proof.WriteWall(x.t.Context(), src, wall, period, func(name string, piece []byte) error {
		if dir[name] == nil {
			dir[name] = new(fstest.MapFile)
		}
		dir[name].Data = append(dir[name].Data, piece...)
		return nil
	})
}

func (x *indexedPool) short(period event.Period) fstest.MapFS {
	x.t.Helper()
	dir, err := x.writeShort(deals, period, x.past(deals, period.Since))
	x.check(err)
	return dir
}

var aboutEarlierEvents = regexp.MustCompile(`(?s)Breaches before the period[^\n]*\n|The proof has no messages.*`)

// sameAsWhole compares the short proof with the whole one. It returns their report, or "" if the wall did not stand.
func (x *indexedPool) sameAsWhole(wall event.WallID, period event.Period) string {
	x.t.Helper()
	whole, wholeErr := x.write(wall, period, 0)
	short, shortErr := x.writeShort(wall, period, x.past(wall, period.Since))
	if wholeErr != nil && shortErr != nil {
		return ""
	}
	x.check(wholeErr)
	x.check(shortErr)
	r := x.verify(short)
	if r.Wall == nil || len(r.Findings) > 1 || r.Wall.Held != (len(r.Findings) == 0) {
		x.t.Fatalf("%v: %v", period, r.Findings)
	}
	got := aboutEarlierEvents.ReplaceAllString(r.WallReport, "")
	if want := aboutEarlierEvents.ReplaceAllString(string(whole[proof.FileReport].Data), ""); got != want {
		x.t.Fatalf("%v: the short proof says\n%s\nand the whole one\n%s", period, got, want)
	}
	return r.WallReport
}

// fault appends an event that the rules have not decided, and that they do not get to know of.
func (c *chance) fault(mayTrespass bool) {
	c.now += hour / 60
	who, room := c.person(), c.roomID()
	r, _ := c.state.Room(room)
	faults := list(
		draft(olivia, room, &event.RoomChanged{Info: r.Info, Access: members(who)}),
		draft(olivia, room, &event.MessageImported{Author: who, PostedAt: c.now, Text: "x"}))
	if mayTrespass && len(c.state.Barring(room, who)) > 0 {
		faults = list(draft(who, room, &event.HistoryRead{}), draft(who, room, &event.Joined{Endpoint: "tablet"}))
	}
	c.append(pick(c, faults...))
	c.now += hour / 60
}

// Trespasses are only in the periods. An earlier one can give a room a side, which only the whole proof sees.
func TestShortProofSaysWhatTheWholeOneSays(t *testing.T) {
	suite.Long(t)
	var reports []string
	for seed := range uint64(*wallSeeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			c := &chance{pool: newPool(t, event.NewestFormat), Rand: rand.New(rand.NewPCG(seed, 1))}
			c.free = nil
			const stepsBeforeTrespasses = 1800
			start, lastSince := c.now, c.now
			for i := range 2500 {
				if c.step(); i < stepsBeforeTrespasses {
					lastSince = c.now
				}
				if seed%2 == 1 && i%20 == 0 {
					c.fault(i >= stepsBeforeTrespasses)
				}
			}
			x := c.indexed(64)
			if seed%4 == 0 {
				x.snapshotsEvery(300)
			}
			for _, wall := range c.walls {
				for range 4 {
					since := start + hour + event.Time(c.Int64N(int64(lastSince-start-hour)))
					period := event.Period{Since: since, Until: pick(c, 0, since+20*hour)}
					reports = append(reports, x.sameAsWhole(wall, period))
				}
			}
		})
	}
	all := "\n" + strings.Join(reports, "\n")
	for _, want := range list("\nHELD", "\nNOT HELD", "still has a session", "both sides are or were in it",
		"read the history, and", ", after room", "; was in room") {
		if !strings.Contains(all, want) {
			t.Errorf("no report has %q", want)
		}
	}
}

// busyDay lets everybody come, read, post and go.
func (b bank) busyDay() {
	for who, room := range map[event.Principal]event.RoomID{ravi: notes, ben: deal, nora: deal} {
		b.must(who, &chat.Part{Rooms: list(room)})
		b.must(who, &chat.Join{Rooms: list(room)})
		b.must(who, &chat.Post{Room: room, Text: "x"})
		b.must(who, &chat.ReadHistory{Room: room, Last: 1})
	}
}

// nextPeriod returns a period that begins after all events so far.
func (b bank) nextPeriod() event.Period {
	b.now += hour
	return event.Period{Since: b.now}
}

func TestShortProofDoesNotGrowWithAge(t *testing.T) {
	var sizes, reads []int
	for _, days := range list(20, 200) {
		b := newBank(t)
		b.must(olivia, wallOfDeals(townHall))
		for range days {
			b.busyDay()
		}
		period, first := b.nextPeriod(), event.Offset(len(b.log))
		b.busyDay()
		b.must(olivia, b.group(research, list(nora), nil))
		x := b.indexed(4)
		if report := x.sameAsWhole(deals, period); !strings.Contains(report, `after room "Deal"`) {
			t.Errorf("Nora's earlier use is missing:\n%s", report)
		}
		size := 0
		for _, f := range x.short(period) {
			size += len(f.Data)
		}
		sizes, reads = append(sizes, size), append(reads, len(x.read))
		daily := list(event.KindJoined, event.KindParted, event.KindHistoryRead, event.KindPosted)
		maps.DeleteFunc(x.read, func(o event.Offset, _ bool) bool {
			return o >= first-4 || !slices.Contains(daily, x.log[o-1].kind)
		})
		if roomsOfNora := 3; len(x.read) > roomsOfNora {
			t.Errorf("the events %v were read, but the period follows event %d", x.read, first)
		}
	}
	if sizes[1] > sizes[0]+sizes[0]/10 || reads[1] != reads[0] {
		t.Errorf("at ten times the age: %v bytes, %v events read", sizes, reads)
	}
}

// Earlier visits are scanned only since a snapshot, and in the rooms of those who come to a side.
func TestShortProofScansNoOldVisitsOfOtherRooms(t *testing.T) {
	var scanned []int
	for _, days := range list(20, 200) {
		b := newBank(t)
		b.must(olivia, wallOfDeals(townHall))
		newcomer := user("new")
		b.must(olivia, &chat.CreateUser{User: newcomer, Info: event.UserInfo{Enabled: true}})
		b.must(olivia, b.room(vacant, nil, members(newcomer, ben)...))
		b.must(newcomer, &chat.Join{Rooms: list(vacant)})
		for range days {
			b.busyDay()
		}
		period := b.nextPeriod()
		b.busyDay()
		b.must(olivia, b.group(research, list(newcomer), nil))
		x := b.indexed(4)
		without := x.short(period)
		x.snapshotsEvery(24)
		if report := x.sameAsWhole(deals, period); !strings.Contains(report, `after room "Vacant"`) {
			t.Errorf("the newcomer's earlier use is missing:\n%s", report)
		}
		scanned = append(scanned, x.rows.visitBytes)
		for name, f := range x.short(period) {
			if !bytes.Equal(f.Data, without[name].Data) {
				t.Errorf("after %d days, the file %s depends on the snapshot", days, name)
			}
		}
	}
	if scanned[0] == 0 || scanned[1] > scanned[0]+scanned[0]/2 {
		t.Errorf("at ten times the age: %v bytes of visits are scanned", scanned)
	}
}

// What happened before the period counts in it.
func TestShortProofKnowsThePast(t *testing.T) {
	for want, do := range map[string]struct{ before, within func(bank) }{
		"nora@contoso.test (side A) still has a session": {within: func(b bank) {
			b.must(olivia, b.group(research, list(nora), nil), b.without(event.KindParted))
		}},
		`"Notes": both sides are or were in it`: {before: func(b bank) { b.unwalled(olivia, history(notes, 1, ben)) }},
		`afterwards wrote in room "Notes"`: {
			before: func(b bank) {
				b.must(olivia, b.group(equities, nil, list(ravi)))
				b.must(ravi, &chat.RecordRead{What: "message.read", Shown: &[]event.Hit{{Room: deal, MessageID: 1}}})
			},
			within: func(b bank) { b.must(ravi, &chat.Post{Room: notes, Text: "x"}) }},
		`ravi@contoso.test: left side A`: { // his session began while the room had no side
			before: func(b bank) {
				b.must(olivia, b.group(equities, nil, list(ravi)))
				b.must(olivia, b.room(vacant, nil, members(ravi)...))
				b.must(ravi, &chat.Join{Rooms: list(vacant)})
				b.must(olivia, b.room(vacant, nil, members(ben)...))
				b.must(ravi, &chat.Part{Rooms: list(vacant)})
			},
			within: func(b bank) { b.must(ravi, &chat.Post{Room: notes, Text: "x"}) }},
		`after room "Town hall"`: { // a post in a session from the exemption
			before: func(b bank) {
				b.must(olivia, &chat.CreateUser{User: user("new"), Info: event.UserInfo{Enabled: true}})
				b.append(draft(user("new"), townHall, &event.Joined{Endpoint: "pc"}))
				b.must(olivia, wallOfDeals())
				b.append(draft(user("new"), townHall, &event.Posted{Endpoint: "pc", Text: "x"}))
			},
			within: func(b bank) { b.must(olivia, b.group(research, list(user("new")), nil)) }},
	} {
		for _, block := range list[event.Offset](1, 1000) { // the audit index has all events, or none
			b := newBank(t)
			b.must(olivia, wallOfDeals(townHall))
			if do.before != nil {
				do.before(b)
			}
			b.append(draft(olivia, "", &event.AdminRead{What: "wall.read"}))
			period := b.nextPeriod()
			if do.within != nil {
				do.within(b)
			}
			b.must(bea, &chat.Post{Room: deal, Text: "x"})
			if report := b.indexed(block).sameAsWhole(deals, period); !strings.Contains(report, want) {
				t.Errorf("want %s in:\n%s", want, report)
			}
		}
	}
}

// A period can begin before, at or after a corrected clock, a restore, a new address or the removal of a room.
func TestShortProofOfEveryStart(t *testing.T) {
	b := newBank(t)
	start := b.now
	b.must(olivia, wallOfDeals(townHall))
	right := b.now + hour
	b.now += 24 * hour
	b.busyDay()
	b.must(olivia, b.room(vacant, nil, members(ben)...))
	b.correctClock(right)
	b.must(olivia, b.account(rita, func(c *chat.ChangeUser) { c.To = user("rita2") }))
	b.must(user("rita2"), &chat.Join{Rooms: list(notes)})
	b.must(olivia, &chat.RemoveRoom{ID: vacant})
	b.now += hour / 60
	b.commit(draft("node:n1", "", &event.PoolRecovered{After: right}))
	b.busyDay()
	b.must(olivia, b.group(research, nil, list(user("rita2"))))
	b.must(olivia, b.account(user("rita2"), func(c *chat.ChangeUser) { c.Info.Unit = banking }))
	x := b.indexed(8)
	x.snapshotsEvery(7)
	for since := start; since <= b.now; since += hour / 60 {
		if report := x.sameAsWhole(deals, event.Period{Since: since}); !strings.HasPrefix(report, "HELD") {
			t.Fatalf("since %s:\n%s", since, report)
		}
	}
}

// Events before a correction can all count as of one time, and then only their uses show who was in a room when. The
// manual names this difference.
func TestShortProofMissesAnUnrecordedStayUnderAWrongClock(t *testing.T) {
	b := newBank(t)
	b.must(olivia, wallOfDeals(townHall))
	right := b.now + hour
	b.now += 24 * hour
	b.unwalled(olivia, b.room(vacant, nil, members(ben)...))
	b.unwalled(ben, &chat.ReadHistory{Room: vacant, Last: 1})
	b.must(olivia, b.room(vacant, nil, event.Access{Principal: ben}))
	b.correctClock(right)
	period := b.nextPeriod()
	b.must(olivia, b.room(vacant, nil, members(rita)...))
	x := b.indexed(8)
	whole, short := x.verify(x.prove(deals, period)), x.verify(x.short(period))
	if whole.Wall.Held || !short.Wall.Held {
		t.Errorf("the whole proof says\n%s\nand the short one\n%s", whole.WallReport, short.WallReport)
	}
}

// lyingPast changes what an honest pool would say. The pool then writes and signs all files to fit.
type lyingPast struct {
	*logreplay.WallPast
	without event.Offset // an earlier event
	pruned  bool         // the index shows only its bounds
}

func (p lyingPast) WriteIndex(ctx context.Context, w io.Writer) ([]event.Offset, error) {
	if !p.pruned {
		all, err := p.WallPast.WriteIndex(ctx, w)
		return slices.DeleteFunc(all, func(o event.Offset) bool { return o == p.without }), err
	}
	var all []event.Offset
	query := eventindex.Query{Wanted: func(b eventindex.Bounds) bool { return b.First < p.First },
		Open: func(e *event.Envelope, _ event.Time) (eventindex.Opening, error) {
			if e.Offset == p.without {
				return eventindex.Opening(3 * (e.Offset % 2)), nil // its bounds, or its tag
			}
			all = append(all, e.Offset)
			return eventindex.OpenEvent, nil
		}}
	err := p.Snapshot.Prover().Prove(ctx, w, eventindex.Request{Subject: eventindex.Access(),
		Lists: map[eventindex.List]eventindex.Query{eventindex.AccessChanges: query, eventindex.Imports: query}})
	slices.Sort(all)
	return all, err
}

// numbered splits the file earlier into its records.
func numbered(file []byte) (records [][]byte) {
	for len(file) > 0 {
		n := 20 + binary.BigEndian.Uint32(file[16:])
		records, file = append(records, file[:n:n]), file[n:]
	}
	return records
}

// agedBank returns a pool with a past of all kinds, and a period in which Nora leaves a session.
func agedBank(t *testing.T, before03 bool) (*indexedPool, event.Period) {
	b := bank{newPool(t, event.NewestFormat)}
	if before03 {
		b = bank{newPool(t, oldlog.Format02)}
		b.must(olivia, &chat.CreateUser{User: user("old"), Info: event.UserInfo{Enabled: true}})
		b.upgrade()
	}
	b.found()
	b.quarter()
	period := b.nextPeriod()
	b.must(nora, &chat.Part{Rooms: list(vacant)})
	return b.indexed(8), period
}

func (x *indexedPool) mustFind(what string, dir fstest.MapFS) {
	x.t.Helper()
	if r := x.verify(dir); len(r.Findings) == 0 || r.Wall != nil {
		x.t.Errorf("%s was not found: %v", what, r.Findings)
	}
}

func (x *indexedPool) changed(dir fstest.MapFS, name string, content []byte) fstest.MapFS {
	dir = maps.Clone(dir)
	dir[name], dir[proof.FileCheckpoint] = &fstest.MapFile{Data: content}, new(fstest.MapFile)
	x.resign(dir)
	return dir
}

func TestShortProofNeedsEveryEarlierEvent(t *testing.T) {
	for _, before03 := range list(false, true) {
		x, period := agedBank(t, before03)
		if report := x.sameAsWhole(deals, period); strings.Contains(report, "before format 0.3") != before03 {
			t.Fatalf("events without a salt: %v\n%s", before03, report)
		}
		honest := x.short(period)
		records, lies := numbered(honest["earlier"].Data), 0
		for i, record := range records {
			o := event.Offset(binary.BigEndian.Uint64(record))
			with := func(instead ...[]byte) fstest.MapFS {
				return x.changed(honest, "earlier", bytes.Join(slices.Concat(records[:i], instead, records[i+1:]), nil))
			}
			x.mustFind(fmt.Sprint("the lack of event ", o), with())
			moved := append(binary.BigEndian.AppendUint64(nil, uint64(o+1)), record[8:]...)
			x.mustFind(fmt.Sprint("the move of event ", o), with(moved))
			x.mustFind(fmt.Sprint("a copy of event ", o), with(record, moved))
			for _, at := range list(15, len(record)-1) { // in its time, and in its stored bytes
				altered := slices.Clone(record)
				altered[at] ^= 1
				x.mustFind(fmt.Sprint("a change of event ", o), with(altered))
			}
			for _, pruned := range list(false, true) {
				dir, err := x.writeShort(deals, period, lyingPast{x.past(deals, period.Since), o, pruned})
				if err == nil && i < len(records)-1 {
					lies++
					x.mustFind(fmt.Sprint("a proof made without event ", o), dir)
				}
			}
		}
		if lies < len(records) {
			t.Errorf("only %d proofs were made without one of %d events", lies, len(records))
		}
	}
}

// The index has no hash of an event without a salt, so the pool could otherwise give a group other members.
func TestShortProofNeedsPathsOfUnsaltedEvents(t *testing.T) {
	x, period := agedBank(t, true)
	var tree bytes.Buffer
	size := int64(len(x.log))
	err := proof.WriteTree(t.Context(), &tree, x, list(event.Offset(size)), size)
	x.check(err)
	x.mustFind("a tree without these paths", x.changed(x.short(period), proof.FileTree, tree.Bytes()))
}

func TestShortProofOfSessions(t *testing.T) {
	x, period := agedBank(t, false)
	honest := x.short(period)
	var without []byte
	for line := range bytes.Lines(honest["vouched"].Data) {
		if !bytes.Contains(line, []byte(vacant)) {
			without = append(without, line...)
		}
	}
	x.mustFind("the lack of a session that ends in the period", x.changed(honest, "vouched", without))
	honest["vouched"].Data = append(honest["vouched"].Data, '\n')
	if r := x.verify(honest); len(r.Findings) == 0 {
		t.Error("the signature does not cover the file vouched")
	}
}

// The entries of an honest proof of a later period lack the breach at the start of this one.
func TestShortProofCannotBeginLate(t *testing.T) {
	b := newBank(t)
	b.must(olivia, wallOfDeals(townHall))
	period := b.nextPeriod()
	b.unwalled(bea, &chat.ReadHistory{Room: shared, Last: 1})
	b.must(bea, &chat.Post{Room: deal, Text: "x"})
	later := b.nextPeriod()
	b.must(bea, &chat.Post{Room: deal, Text: "x"})
	x := b.indexed(8)
	dir := x.short(later)
	replace(t, dir, proof.FileProof, fmt.Sprint(int64(later.Since)), fmt.Sprint(int64(period.Since)))
	x.resign(dir)
	x.mustFind("a late start", dir)
}
