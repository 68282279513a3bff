package projections

import (
	"errors"
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"parley/log/event"
)

// bulky changes random rows, and with every third event so much that the changes are ingested.
type bulky struct {
	random *rand.Rand
	after  []map[byte]int // by offset: the length of each row
}

func newBulky() *bulky { return &bulky{rand.New(rand.NewPCG(1, 2)), []map[byte]int{{}}} }

func (*bulky) Name() string { return "bulky" }
func (*bulky) Version() int { return 1 }

func (p *bulky) Apply(w Writer, e event.Envelope) (err error) {
	lengths := maps.Clone(p.after[e.Offset-1])
	p.after = append(p.after, lengths)
	for range 10 {
		set, deleted := byte(p.random.IntN(20)), byte(p.random.IntN(20))
		lengths[set] = p.random.IntN(100)
		err = errors.Join(err, w.Set([]byte{set}, make([]byte, lengths[set])), w.Delete([]byte{deleted}))
		delete(lengths, deleted)
	}
	if e.Offset%3 != 0 {
		return err
	}
	lengths[0] = leastIngested
	return errors.Join(err, w.Set([]byte{0}, make([]byte, leastIngested)))
}

// open opens the rows on a disk, and checks that they are those of their checkpoint.
func (p *bulky) open(t *testing.T, disk vfs.FS) *rows {
	t.Helper()
	store, err := OpenStore("/", Options{FS: disk})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() }) // one of the disks fails
	r, err := openRows(store, nil, p)
	if err != nil {
		t.Fatal(err)
	}
	lengths := map[byte]int{}
	err = r.Scan(nil, nil, func(key, value []byte) bool {
		lengths[key[0]] = len(value)
		return true
	})
	if want := p.after[r.cp.Offset]; err != nil || !maps.Equal(lengths, want) {
		t.Fatalf("at event %d: %v, want %v: %v", r.cp.Offset, lengths, want, err)
	}
	return r
}

func TestLargeChangesAreIngestedAsAWhole(t *testing.T) {
	disk, p := vfs.NewCrashableMem(), newBulky()
	r := p.open(t, disk)
	for at := event.Offset(1); at <= 7; at++ {
		if err := r.Apply([]event.Envelope{{Offset: at}}); err != nil {
			t.Fatal(err)
		}
		if kept := p.open(t, disk.CrashClone(vfs.CrashCloneCfg{})).cp.Offset; kept < at-at%3 {
			t.Errorf("a power cut at event %d leaves %d", at, kept)
		}
	}
	if logged := dbOf(r.s).Metrics().WAL.BytesIn; logged >= leastIngested {
		t.Errorf("the write-ahead log got %d bytes", logged)
	}
}

func TestFailedTableLeavesTheCheckpoint(t *testing.T) {
	disk, p, tables := vfs.NewMem(), newBulky(), temporaryTables.Load()
	r := p.open(t, errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileWrite && temporaryTables.Load() > tables+1 && !isWAL(op.Path) {
			return errorfs.ErrInjected
		}
		return nil
	})))
	err := r.Apply([]event.Envelope{{Offset: 1}, {Offset: 2}, {Offset: 3}})
	if !errors.Is(err, errorfs.ErrInjected) || r.s.Close() == nil {
		t.Fatalf("the store has not failed: %v", err)
	}
	if at := p.open(t, disk).cp.Offset; at != 0 || r.cp.Offset != 0 {
		t.Errorf("at event %d, and after a restart at %d", r.cp.Offset, at)
	}
}
