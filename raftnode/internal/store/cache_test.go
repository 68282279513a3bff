package store

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
)

// A call has few large entries or many small ones, at least one, with the data from the store.
func TestCallsAreBoundedByBytes(t *testing.T) {
	logs := raft.NewInmemStore()
	const count = 10
	for i := uint64(1); i <= count; i++ {
		must(t, logs.StoreLog(&raft.Log{Index: i, Term: 1, Type: raft.LogCommand, Data: make([]byte, callBytes*3/8)}))
	}
	must(t, logs.StoreLog(&raft.Log{Index: count + 1, Term: 1, Type: raft.LogCommand, Data: make([]byte, 2*callBytes)}))
	must(t, logs.StoreLog(&raft.Log{Index: count + 2, Term: 1, Type: raft.LogNoop}))
	call := func(first, last, term uint64) (*raft.AppendEntriesRequest, error) {
		a := &raft.AppendEntriesRequest{}
		for i := first; i <= last; i++ {
			e := &raft.Log{Index: i, Term: term}
			if i == count+2 {
				e.Type = raft.LogNoop
			}
			a.Entries = append(a.Entries, e)
		}
		return a, LoadEntries(a, logs)
	}
	for _, c := range []struct{ first, last, want uint64 }{{1, count, 2}, {9, count + 2, 2}, {count + 1, count + 2, 1}, {count + 2, count + 2, 1}} {
		a, err := call(c.first, c.last, 1)
		must(t, err)
		if uint64(len(a.Entries)) != c.want {
			t.Errorf("entries %d to %d: %d are sent, want %d", c.first, c.last, len(a.Entries), c.want)
		}
		for _, e := range a.Entries {
			if e.Type == raft.LogCommand && len(e.Data) == 0 {
				t.Errorf("entry %d is sent without its data", e.Index)
			}
		}
	}
	if _, err := call(1, 1, 2); err == nil {
		t.Error("an entry of another term was sent")
	}
}

// Outlines are read ahead only where they cannot change.
func TestOutlinesForAFollowerThatIsFarBehind(t *testing.T) {
	const committed, last = 3 * CallEntries, 4 * CallEntries
	l, err := log.Open("log", log.Options{FS: vfs.NewMem()})
	must(t, err)
	defer l.Close()
	appendFrom := func(first event.Index, term uint64) {
		var records []log.Record
		for i := first; i <= last; i++ {
			records = append(records, log.Record{Index: i, Term: term, Type: uint8(raft.LogNoop)})
		}
		must(t, l.Append(records))
	}
	appendFrom(1, 1)
	_, err = l.Commit(committed)
	must(t, err)
	o := &outlines{LogStore: &LogStore{Log: l}}
	wantTerms := func(uncommitted uint64) {
		for i := event.Index(7); i <= last; i++ {
			want := uint64(1)
			if i > committed {
				want = uncommitted
			}
			if r, err := o.outline(i); err != nil || r.Index != i || r.Term != want {
				t.Fatalf("entry %d: %+v, %v; want term %d", i, r, err, want)
			}
		}
	}
	wantTerms(1)
	must(t, l.TruncateSuffix(committed+1))
	appendFrom(committed+1, 2)
	wantTerms(2)
}
