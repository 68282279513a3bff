package proof_test

import (
	"bytes"
	"crypto/sha256"
	"io/fs"
	"runtime"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"parley/compliance/proof"
	"parley/log/event"
)

// stream is the directory of a proof whose entries are generated while they are read: posts, then the receipt.
type stream struct {
	fstest.MapFS
	post, receipt record
	posts         int
	looked        uint64 // maximum live memory, sampled during reading
}

type record struct {
	stored []byte
	leaf   [32]byte
}

func (s *stream) Open(name string) (fs.File, error) {
	if name != proof.FileEntries {
		return s.MapFS.Open(name)
	}
	return &streamed{s: s}, nil
}

type streamed struct {
	s    *stream
	next int
	left bytes.Buffer
}

func (f *streamed) Read(p []byte) (int, error) {
	for f.left.Len() < len(p) && f.next <= f.s.posts {
		if f.next%(f.s.posts/4) == 0 {
			f.s.look()
		}
		r := f.s.post
		if f.next == f.s.posts {
			r = f.s.receipt
		}
		f.next++
		if err := proof.WriteRecord(&f.left, event.Time(f.next), r.stored); err != nil {
			return 0, err
		}
	}
	return f.left.Read(p)
}

func (f *streamed) Stat() (fs.FileInfo, error) { return f, nil }
func (f *streamed) Close() error               { return nil }
func (f *streamed) Name() string               { return proof.FileEntries }
func (f *streamed) Size() int64                { return 0 }
func (f *streamed) Mode() fs.FileMode          { return 0o444 }
func (f *streamed) ModTime() time.Time         { return time.Time{} }
func (f *streamed) IsDir() bool                { return false }
func (f *streamed) Sys() any                   { return nil }

func (s *stream) look() {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	s.looked = max(s.looked, m.HeapAlloc)
}

// newStream returns a proof of a log of posts that were delivered in one file.
func newStream(t *testing.T, posts int) *stream {
	w := newWorld(t)
	w.add(&event.Posted{MessageID: 1, Text: "what people write"})
	one := record{w.stored[0], w.events[0].Leaf}
	data, name := []byte("<all/>"), "all.xml"
	sum := sha256.Sum256(data)
	w.add(&event.FeedReceipt{Feed: feed, Epoch: 1, First: 1, Last: event.Offset(posts), Name: name, Bytes: uint64(len(data)), SHA256: sum[:]})
	last := record{w.stored[1], w.events[1].Leaf}

	var tree proof.Frontier
	for i := range posts {
		tree.Append((&event.Envelope{At: event.Time(i + 1), Leaf: one.leaf}).RecordHash())
	}
	tree.Append((&event.Envelope{At: event.Time(posts + 1), Leaf: last.leaf}).RecordHash())
	signed, err := proof.Checkpoint{Origin: w.signer.Name(), Size: tree.Size(), Root: tree.Root()}.Sign(w.signer)
	if err != nil {
		t.Fatal(err)
	}
	js, err := (&proof.Proof{Format: "parley-proof/1", Feed: feed, First: 1, Last: event.Offset(posts),
		End: event.Offset(posts + 1), Size: tree.Size()}).Encode()
	if err != nil {
		t.Fatal(err)
	}
	s := &stream{MapFS: fstest.MapFS{proof.FileProof: {Data: js}, proof.FileCheckpoint: {Data: signed}, name: {Data: data}, proof.FileEntries: {}},
		post: one, receipt: last, posts: posts}
	r := verify(t, s, nil, w.key)
	if len(r.Findings) > 0 || len(r.Rooms) != 1 || r.Rooms[0].Posts != posts {
		t.Fatalf("%d posts: %+v", posts, r)
	}
	return s
}

// Without texts, the memory for a verification does not depend on the number of events.
func TestMemory(t *testing.T) {
	const posts, slack = 30_000, 256 << 10 // posts; more than fit into a buffer
	short, long := newStream(t, posts), newStream(t, 4*posts)
	if long.looked > short.looked+slack {
		t.Errorf("%d KiB in use for %d events, %d KiB for %d", long.looked>>10, 4*posts, short.looked>>10, posts)
	}
}

// weighed is a directory that takes the live memory when its entries have been read.
type weighed struct {
	stream
	fs.File
}

func (w *weighed) Open(name string) (f fs.File, err error) {
	if f, err = w.MapFS.Open(name); name == proof.FileEntries {
		w.File, f = f, w
	}
	return f, err
}

func (w *weighed) Read(p []byte) (int, error) {
	n, err := w.File.Read(p)
	if err != nil {
		w.look()
	}
	return n, err
}

// memory returns how much it takes to verify the proof of a wall.
func (p *pool) memory(dir fstest.MapFS) int64 {
	w := &weighed{stream: stream{MapFS: dir}}
	runtime.GC() // pools of memory are emptied by the second one
	w.look()
	before := w.looked
	if r, err := proof.Verify(w, nil, p.key); err != nil || len(r.Findings) > 0 || w.looked == before {
		p.t.Fatalf("%v, %v, %d bytes", r, err, w.looked-before)
	}
	return int64(w.looked - before)
}

func TestMemoryOfAWall(t *testing.T) {
	b := newBank(t)
	b.must(olivia, wallOfDeals())
	few := b.memory(b.prove(deals, event.Period{}))
	for range 20 {
		b.now++
		b.append(slices.Repeat(list(draft(bea, deal, &event.Posted{Endpoint: "pc"})), 1000)...)
	}
	if many := b.memory(b.prove(deals, event.Period{})); many > few+100<<10 {
		t.Errorf("%d KiB in use, and %d KiB with 20,000 more messages", few>>10, many>>10)
	}
}
