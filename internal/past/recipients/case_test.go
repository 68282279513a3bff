package recipients_test

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"parley/compliance"
	"parley/compliance/jsonl"
	"parley/compliance/proof"
	"parley/internal/export/disclosure"
	"parley/internal/past/logreplay"
	"parley/internal/past/recipients"
	"parley/internal/testutil/suite"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
)

// A person's export with rooms has exactly what they sent, received or read, and the verifier agrees.
func TestExportAgreesWithTheRecipientsOfEachMessage(t *testing.T) {
	for seed := range uint64(suite.Size(2, 16)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			f := newFirm(t, newPool(t), seed)
			for range 300 {
				f.step()
			}
			source := newProvable(t, f.pool.Log.Log, f.pool.State().Offset())
			for person := range f.people {
				f.checkExport(source, person, 1)
				f.checkExport(source, person, f.pool.State().Offset()/2)
			}
		})
	}
}

// checkExport exports a person from about an event on.
func (f *firm) checkExport(source *provable, person int, from event.Offset) {
	s := f.pool.State()
	asked := compliance.Asked{First: 1, People: []string{f.people[person].Address()}, WithRooms: true}
	asked.Index = f.pool.Index
	if from > 1 {
		asked.Since = source.events[from-1].At
		asked.First += event.Offset(slices.IndexFunc(source.events, func(e event.Envelope) bool {
			return e.At == asked.Since
		}))
	}
	received := source.export(f.t, s, asked)
	theirs := s.People().Find(f.people[person])
	for _, m := range f.messages {
		has := received.Has(m.room, m.offset)
		if m.offset >= asked.First && !theirs.Has(m.by, m.at) && has != m.got[person] {
			f.t.Fatalf("event %d is exported for %s from event %d on: %t", m.offset, f.people[person], from, has)
		}
	}
}

// provable is a log with its Merkle tree.
type provable struct {
	*log.Log
	events []event.Envelope
	hashes []tlog.Hash
}

func newProvable(t *testing.T, l *log.Log, head event.Offset) *provable {
	p := &provable{Log: l}
	for e, err := range logreplay.Events(t.Context(), l, 1, head) {
		if err != nil {
			t.Fatal(err)
		}
		more, err := tlog.StoredHashesForRecordHash(int64(len(p.events)), e.RecordHash(), p)
		if err != nil {
			t.Fatal(err)
		}
		p.events, p.hashes = append(p.events, e), append(p.hashes, more...)
	}
	return p
}

func (p *provable) ReadHashes(indexes []int64) (hashes []tlog.Hash, _ error) {
	for _, i := range indexes {
		hashes = append(hashes, p.hashes[i])
	}
	return hashes, nil
}

func (p *provable) Tree(context.Context, int64) (tlog.HashReader, error) { return p, nil }

// export writes a case up to the end of the log, verifies it, and returns what it says was received.
func (p *provable) export(t *testing.T, now *chat.State, asked compliance.Asked) recipients.Received {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	private, public, err := note.GenerateKey(rand.NewChaCha8([32]byte{1}), domain)
	must(err)
	signer, err := note.NewSigner(private)
	must(err)
	key, err := note.NewVerifier(public)
	must(err)
	size := int64(len(p.events))
	root, err := tlog.TreeHash(size, p)
	must(err)
	checkpoint, err := proof.Checkpoint{Origin: signer.Name(), Size: size, Root: root}.Sign(signer)
	must(err)
	found, err := compliance.Find(t.Context(), p, asked, event.Offset(size), nil)
	must(err)

	dir, settings := fstest.MapFS{}, event.FeedInfo{Adapter: jsonl.Kind.Name}
	c := disclosure.Case{
		Case: found, Last: event.Offset(size), Settings: settings, Now: now,
		Checkpoint: checkpoint, Size: size, Key: signer,
		Adapter: func(fs compliance.FS) (compliance.Adapter, error) {
			return jsonl.Kind.New(compliance.Env{Node: "n1", FS: fs, Dir: "case"}, compliance.OptionsOf(&settings))
		},
		Out: func(name string, piece []byte) error {
			dir[name] = cmp.Or(dir[name], new(fstest.MapFile))
			dir[name].Data = append(dir[name].Data, piece...)
			return nil
		},
	}
	_, err = c.Write(t.Context(), p)
	must(err)
	report, err := proof.Verify(dir, nil, key)
	if err != nil || len(report.Findings) > 0 {
		t.Fatalf("%v, %v", err, report.Findings)
	}
	received := recipients.Received{}
	for _, room := range report.Case.Received {
		received[room.Room] = room.Ranges
	}
	return received
}
