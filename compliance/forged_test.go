package compliance_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/jsonl"
	"parley/compliance/proof"
	"parley/log/event"
	"parley/projections/chat"
)

// exporter is dishonest: it has the pool's key and its log, and alters a selection. It cannot alter the checkpoint,
// which others have seen.
type exporter struct {
	t   *testing.T
	l   *ledger
	dir fstest.MapFS
	key note.Verifier
}

// record is an event in the file entries of a selection.
type record struct {
	offset event.Offset
	at     event.Time
	stored []byte
}

func (f *exporter) records() (all []record) {
	for b := f.dir[proof.FileEntries].Data; len(b) > 0; {
		end := 20 + binary.BigEndian.Uint32(b[16:])
		offset, at := binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:])
		all, b = append(all, record{event.Offset(offset), event.Time(at), b[20:end]}), b[end:]
	}
	return all
}

func bigEndian[T ~uint64 | ~int64](values ...T) (b []byte) {
	for _, v := range values {
		b = binary.BigEndian.AppendUint64(b, uint64(v))
	}
	return b
}

func encodeRecords(all []record) (b []byte) {
	for _, r := range all {
		b = append(append(b, bigEndian(r.offset)...), bigEndian(r.at)...)
		b = append(binary.BigEndian.AppendUint32(b, uint32(len(r.stored))), r.stored...)
	}
	return b
}

// with returns a copy with another content of a file.
func (f *exporter) with(name string, data []byte) *exporter {
	changed := &exporter{f.t, f.l, maps.Clone(f.dir), f.key}
	changed.dir[name] = &fstest.MapFile{Data: data}
	return changed
}

// withRecords returns a copy with other events. No message has a path in it, which would give the forger away.
func (f *exporter) withRecords(all []record) *exporter {
	slices.SortFunc(all, func(a, b record) int { return int(a.offset) - int(b.offset) })
	var tree bytes.Buffer
	commit := []event.Offset{f.l.index.Commit}
	if err := proof.WriteIndexedTree(f.t.Context(), &tree, f.l, commit, commit, 1, int64(len(f.l.events))); err != nil {
		f.t.Fatal(err)
	}
	return f.with(proof.FileEntries, encodeRecords(all)).with(proof.FileTree, tree.Bytes())
}

func (f *exporter) withProof(change func(*proof.Proof)) *exporter {
	p, err := proof.ParseProof(f.dir[proof.FileProof].Data)
	if err != nil {
		f.t.Fatal(err)
	}
	change(p)
	b, err := p.Encode()
	if err != nil {
		f.t.Fatal(err)
	}
	return f.with(proof.FileProof, b)
}

// The forms of an undisclosed item in the index.
const formPruned, formTag, formKind = 0, 3, 4

// hiding returns a copy in which the items of an event have another form, with hashes that still lead to the root.
func (f *exporter) hiding(offset event.Offset, form byte) *exporter {
	sum := func(what byte, parts ...[]byte) []byte {
		h := sha256.Sum256(append([]byte{what}, slices.Concat(parts...)...))
		return h[:]
	}
	text := func(s string) []byte { return append(binary.BigEndian.AppendUint32(nil, uint32(len(s))), s...) }
	e := &f.l.events[offset-1]
	posted, author, inTree := e.At, "", e.RecordHash()
	if imported, ok := e.Event.(*event.MessageImported); ok {
		posted, author = imported.PostedAt, string(imported.Author)
	}
	digest := inTree[:]
	if !e.Salted {
		digest = sum(0x10, text(string(e.By)), text(string(e.Room)), text(author))
	}
	created := f.l.events[slices.IndexFunc(f.l.events, func(x event.Envelope) bool { return x.Room == e.Room })].At
	bounds := slices.Concat(bigEndian(offset, offset), bigEndian(e.At, e.At, posted, posted))
	kind := binary.BigEndian.AppendUint16(nil, uint16(e.Kind()))

	pieces := bytes.Split(f.dir[proof.FileIndex].Data, append([]byte{2}, bigEndian(offset)...))
	out := slices.Clone(pieces[0])
	for _, b := range pieces[1:] {
		boundsSalt, tag, kindSalt, eventSalt, rest := b[:16], b[16:32], b[32:48], b[48:64], b[64:]
		var start []byte
		if bytes.HasPrefix(rest, bigEndian(created)) {
			start, rest = rest[:8], rest[8:]
		}
		boundsHash, eventHash := sum(0x16, boundsSalt, bounds), sum(0x11, eventSalt, digest)
		kindHash := sum(0x12, kindSalt, eventHash, kind, start)
		out = slices.Concat(out, []byte{form}, map[byte][]byte{
			formPruned: slices.Concat(boundsSalt, bounds, sum(0x14, tag, kindHash)),
			formTag:    slices.Concat(boundsHash, tag, kindHash),
			formKind:   slices.Concat(boundsHash, tag, kindSalt, eventHash, kind, start),
		}[form], rest)
	}
	return f.with(proof.FileIndex, out)
}

// findings signs the case again, and verifies it.
func (f *exporter) findings() string {
	dir, hashes := maps.Clone(f.dir), map[string]hash.Hash{}
	unsign(dir)
	for name, file := range dir {
		hashes[name] = proof.NewContextHash()
		hashes[name].Write(file.Data)
	}
	by, _ := signer(f.t)
	signed, err := proof.SignFiles(dir[proof.FileCheckpoint].Data, dir[proof.FileProof].Data, hashes, by)
	if err != nil {
		f.t.Fatal(err)
	}
	return findings(f.t, dir, f.key, proof.FileCheckpoint, signed)
}

// isCaught demands a finding of the check of the index. That comes before the files are compared with the events, so a
// forger gains nothing by altering them too.
func (f *exporter) isCaught(what string, starts ...string) {
	f.t.Helper()
	got := f.findings()
	if !slices.ContainsFunc(append(starts, "index: "), func(s string) bool { return strings.HasPrefix(got, s) }) {
		f.t.Errorf("%s, and the findings are %q", what, got)
	}
}

func (f *exporter) drop(i int) {
	all := f.records()
	victim := all[i]
	without := f.withRecords(slices.Delete(all, i, i+1))
	without.isCaught(fmt.Sprintf("event %d is dropped", victim.offset))
	for _, form := range []byte{formPruned, formTag, formKind} {
		without.hiding(victim.offset, form).isCaught(fmt.Sprintf("event %d has the form %d", victim.offset, form))
	}
	if f.l.events[victim.offset-1].Kind() != event.KindNodeStarted {
		return
	}
	index := f.dir[proof.FileIndex].Data
	end := 8 + binary.BigEndian.Uint64(index)
	others := append(f.with(proof.FileEntries, index[8:end]).records(), victim)
	slices.SortFunc(others, func(a, b record) int { return int(a.offset) - int(b.offset) })
	events := encodeRecords(others)
	without.with(proof.FileIndex, slices.Concat(bigEndian(uint64(len(events))), events, index[end:])).
		isCaught(fmt.Sprintf("event %d is said to end no session", victim.offset))
}

// addAndMove puts an event at a free offset, at another time, and in the place of another one.
func (f *exporter) addAndMove(i, other int, free event.Offset) {
	change := func(how func(all []record) []record) *exporter { return f.withRecords(how(f.records())) }
	victim := f.records()[i]
	if free != 0 {
		change(func(all []record) []record { return append(all, record{free, victim.at, victim.stored}) }).
			isCaught(fmt.Sprintf("event %d is added", free))
		moved := change(func(all []record) []record {
			all[i].offset = free
			return all
		})
		item := func(o event.Offset) []byte { return append([]byte{2}, bigEndian(o)...) }
		moved.with(proof.FileIndex, bytes.ReplaceAll(f.dir[proof.FileIndex].Data, item(victim.offset), item(free))).
			isCaught(fmt.Sprintf("event %d is moved to %d", victim.offset, free))
	}
	change(func(all []record) []record {
		all[i].at++
		return all
	}).isCaught(fmt.Sprintf("event %d has another time", victim.offset))
	if f.records()[other].at != victim.at {
		change(func(all []record) []record {
			all[i].offset, all[other].offset = all[other].offset, all[i].offset
			return all
		}).isCaught(fmt.Sprintf("event %d has changed places", victim.offset))
	}
}

// An exporter who signs again cannot drop, add or move an event of a selection, at the ends of its period either.
func TestForgedSelection(t *testing.T) {
	attempts := map[string]int{}
	for seed := range seeds() {
		h := newHistory(t, seed)
		l := h.ledger()
		for range 12 {
			q := h.question()
			dir, key := l.exportPeriod(t, &jsonl.Kind, q)
			f := &exporter{t, l, dir, key}
			all := f.records()
			if got := f.withRecords(all).findings(); got != "" {
				t.Fatalf("seed %d, %+v: an unaltered case that is signed again: %s", seed, q, got)
			}
			r := verified(t, dir, key)
			selected := l.eventsIn(dir)
			for i, victim := range all {
				e := &l.events[victim.offset-1]
				isEnd, isRare := i == 0 || i == len(all)-1, e.Kind() == event.KindNodeStarted
				if !isEnd && !isRare && h.random.IntN(len(all)) > 3 {
					continue
				}
				if search, ok := e.Event.(*event.MessageSearched); !ok || !isUncovered(search, r.Case) {
					f.drop(i)
					attempts[e.Kind().String()]++
				}
				free := r.First + event.Offset(h.random.IntN(int(r.Last-r.First)+1))
				if slices.Contains(selected, free) {
					free = 0
				}
				f.addAndMove(i, h.random.IntN(len(all)), free)
			}
			attempts["a shorter period"] += f.shorten(q, selected)
			if t.Failed() {
				t.Fatalf("seed %d, %+v", seed, q)
			}
		}
	}
	for _, what := range []string{"posted", "joined", "message_imported", "node_started", "a shorter period"} {
		if attempts[what] == 0 {
			t.Errorf("nothing was tried with %s", what)
		}
	}
}

// isUncovered reports whether the verdict says that a case can lack a search.
func isUncovered(search *event.MessageSearched, c *proof.Case) bool {
	if len(c.Rooms) > 0 {
		return len(search.Rooms) > 1
	}
	return len(c.Withheld) > 0
}

// shorten exports a period without the first or the last selected event, and claims the whole period. It returns how
// often it has tried that.
func (f *exporter) shorten(q compliance.Asked, selected []event.Offset) (attempts int) {
	if len(selected) == 0 {
		return 0
	}
	late, early := q, q
	late.Since, early.Until = f.l.events[selected[0]-1].At+1, f.l.events[selected[len(selected)-1]-1].At-1
	for _, shorter := range []compliance.Asked{late, early} {
		hasEvents := slices.ContainsFunc(f.l.Events(), func(e event.Envelope) bool {
			return e.At >= shorter.Since && (shorter.Until == 0 || e.At <= shorter.Until)
		})
		if !hasEvents || shorter.Since < q.Since || q.Until != 0 && shorter.Until > q.Until {
			continue
		}
		dir, key := f.l.exportPeriod(f.t, &jsonl.Kind, shorter)
		if slices.Equal(f.l.eventsIn(dir), selected) { // an import counts by the time of its posting
			continue
		}
		short := &exporter{f.t, f.l, dir, key}
		short.withProof(func(p *proof.Proof) { p.Case.Since, p.Case.Until = q.Since, q.Until }).
			isCaught(fmt.Sprintf("the period is from %d to %d", shorter.Since, shorter.Until), "proof.json: the events")
		attempts++
	}
	return attempts
}

// A root counts only if it is in the signed log, and goes beyond the case. A case must have the proofs for all that it
// claims to select.
func TestForgedClaims(t *testing.T) {
	firm := newFirm(t)
	firm.say("ann", firmDesk, "one")
	firm.say("ben", firmLobby, "two")
	until := firm.State().At()
	firm.Must(trusted(&chat.ImportMessages{Room: firmLobby, Source: "old.test",
		Messages: []chat.ImportedMessage{{ID: 9, Author: staff("ben"), PostedAt: until, Text: "imported later"}}}))
	l := newLedger(t, firm.World, 0)
	l.commitIndex(t)
	export := func(q compliance.Asked) *exporter {
		q.SelectedOnly = true
		dir, key := l.exportPeriod(t, &jsonl.Kind, q)
		return &exporter{t, l, dir, key}
	}
	desk := export(compliance.Asked{Rooms: []string{"Desk"}})
	size := int64(len(l.events))
	root := l.root(0, size)
	desk.with(proof.FileTree, append(bigEndian(1, size), root[:]...)).isCaught("the root has no path")
	index := bytes.Replace(desk.dir[proof.FileIndex].Data, l.index.Root[:], root[:], 1)
	desk.with(proof.FileIndex, index).isCaught("the root is another", "entries: the events and the file tree")
	desk.withProof(func(p *proof.Proof) { p.Last, p.End = p.Last+1, p.End+1 }).isCaught("it ends with the marker")
	desk.withProof(func(p *proof.Proof) { p.Case.Rooms = nil }).isCaught("it claims all rooms")
	desk.withProof(func(p *proof.Proof) { p.Case.Rooms = append(p.Case.Rooms, firmLobby) }).isCaught("and the lobby")

	ann := export(compliance.Asked{Rooms: []string{"Desk"}, People: []string{"ann"}})
	ann.withProof(func(p *proof.Proof) { p.Case.People = nil }).isCaught("it claims all people")
	ann.withProof(func(p *proof.Proof) { p.Case.WithConversations = true }).isCaught("it claims conversations")

	// The import follows the last event of the period, where a case ends that does not go by posting.
	lobby := export(compliance.Asked{Rooms: []string{"Lobby"}, Until: until})
	all := lobby.records()
	imported := all[len(all)-1].offset
	lobby.withRecords(all[:len(all)-1]).hiding(imported, formPruned).withProof(func(p *proof.Proof) {
		p.Case.ByPosting, p.Last, p.End = false, all[len(all)-2].offset, all[len(all)-2].offset
	}).isCaught("a later import is dropped")
}

// No change of the file index makes the verifier panic, and none passes, even if the pool signs it.
func FuzzIndexFile(f *testing.F) {
	random := rand.New(rand.NewPCG(5, 7))
	for range 100 {
		f.Add(random.Uint32(), uint8(random.IntN(2)), []byte{byte(random.IntN(6))})
	}
	var honest *exporter
	f.Fuzz(func(t *testing.T, position uint32, removed uint8, inserted []byte) {
		if honest == nil {
			l := newHistory(t, 1).ledger()
			dir, key := l.exportPeriod(t, &jsonl.Kind, compliance.Asked{People: []string{"ann"}, WithRooms: true,
				Withhold: []string{"Lobby"}, Since: l.events[40].At, Until: l.events[120].At, SelectedOnly: true})
			honest = &exporter{nil, l, dir, key}
		}
		whole := honest.dir[proof.FileIndex].Data
		from := int(position) % len(whole)
		changed := slices.Concat(whole[:from], inserted, whole[min(len(whole), from+int(removed)):])
		forged := honest.with(proof.FileIndex, changed)
		forged.t = t
		if got := forged.findings(); (got == "") != bytes.Equal(changed, whole) {
			t.Errorf("after a change at byte %d, the findings are %q", from, got)
		}
	})
}
