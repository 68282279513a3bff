package compliance_test

import (
	"archive/zip"
	"bytes"
	"maps"
	"slices"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/proof"
	"parley/log/event"
	"parley/projections/chat"
)

// erasedLedger returns the log of a node whose eraser has carried out all removals.
func erasedLedger(t *testing.T, w *adaptertest.World) *ledger {
	l := newLedger(t, w, 0)
	for i, by := range l.events {
		listed, _ := by.Event.(*event.TextsErased)
		removes := event.RemovalOf(&by)
		for k := 0; k < i && (listed != nil || removes != nil); k++ {
			e := &l.events[k]
			m, message := event.MessageOf(e)
			if listed != nil && listed.Names(e.Offset, e.Kind()) && event.HasBody(e.Event, e.Salted) ||
				removes != nil && message && e.Room == by.Room && removes(event.MessageRef{MessageID: m.ID, Offset: e.Offset}, m.By, m.At) {
				e.Event, e.Erased = event.WithoutBody(e.Event, e.Salted), true
			}
		}
	}
	return l
}

// inBucket returns a proof as the folder of a locked archive has it.
func inBucket(t *testing.T, dir fstest.MapFS) fstest.MapFS {
	folder, packed := maps.Clone(dir), fstest.MapFS{}
	for _, name := range []string{proof.FileProof, proof.FileCheckpoint, proof.FileEntries, proof.FileTexts, proof.FileContext} {
		packed[name] = dir[name]
		delete(folder, name)
	}
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	if err := z.AddFS(packed); err != nil || z.Close() != nil {
		t.Fatal(err)
	}
	folder["all"+proof.ProofSuffix] = &fstest.MapFile{Data: b.Bytes()}
	return folder
}

// Files and proofs agree about every kind whose body can be erased: in each format, as feed, locked archive and case, whether the
// files were written before or after that.
func TestErasedBodiesOfEveryKind(t *testing.T) {
	m := newMarked(t)
	m.first = 1
	m.do("admin:root", &chat.CreateCategory{Info: event.CategoryInfo{Name: "Kept", ChatHistory: true, KeepDays: 7}})
	m.ask(&chat.SetApprovals{})

	var bodies []event.Offset
	has := map[event.Kind]bool{}
	for _, e := range m.Events() {
		if has[e.Kind()] = true; e.Kind().Erasable() && event.HasBody(e.Event, e.Salted) {
			bodies = append(bodies, e.Offset)
		}
	}
	for _, k := range event.Kinds() {
		if !has[k] && k.Erasable() && event.HasBody(event.New(k), true) {
			t.Errorf("add a %s to newMarked", k)
		}
	}

	check := func(what string, dir fstest.MapFS, key note.Verifier) {
		t.Helper()
		if r, err := proof.Verify(dir, nil, key); err != nil || len(r.Findings) > 0 || r.Said.Messages == 0 || r.Said.Unread > 0 {
			t.Errorf("%s: %v %v", what, err, r.Findings)
		}
	}
	type feed struct {
		name  string
		files map[string]string
	}
	feeds := map[string]feed{}
	for _, when := range []string{" before the erasure", " after the erasure"} {
		for _, k := range caseKinds {
			name, files := m.archive(k, event.FeedInfo{}, event.FeedLock{Bucket: "records", Folder: "vault", Version: "1", Mode: "compliance", Until: 1 << 62, Files: 1})
			feeds[k.Name+" written"+when] = feed{name, files}
		}
		l := erasedLedger(t, m.World)
		l.page = true
		for _, what := range slices.Sorted(maps.Keys(feeds)) {
			dir, key := l.prove(t, feeds[what].name, 0, 0, feeds[what].files)
			check("feed "+what+", proven"+when, dir, key)
			check("locked "+what+", proven"+when, inBucket(t, dir), key)
		}
		for _, k := range caseKinds {
			for what, q := range map[string]compliance.Asked{"case": {First: 1}, "selection": {First: 1, SelectedOnly: true}} {
				dir, key := l.exportAs(t, k, nil, q, m.Head())
				top, _ := withPage(t, dir, key)
				check(what+" "+k.Name+when, top, key)
			}
		}
		m.do("node:n1", &chat.EraseTexts{Room: m.board, Events: bodies, Holds: m.State().KeepEpoch()})
	}
}
