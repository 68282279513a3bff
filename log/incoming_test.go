package log

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log/event"
)

func recordsOf(t testing.TB, entries, eventsEach int) (records []Record) {
	var c chain
	for i := range entries {
		data := c.seal(t, slices.Repeat([]string{"text"}, eventsEach)...)
		records = append(records, Record{Index: event.Index(i + 1), Term: 1, Data: data})
	}
	return records
}

func openInMemory(t testing.TB, entryBytes int) *Log {
	l, err := Open("/log", Options{FS: vfs.NewMem(), EntryBytes: entryBytes})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

func TestEveryRecordOfALargeAppendIsVerified(t *testing.T) {
	l, records := openInMemory(t, 0), recordsOf(t, 512, 4)
	for _, bad := range []int{511, 256, 0} { // the first of the bad ones is named
		records[bad].Data[len(records[bad].Data)-1] ^= 1
		err := l.Append(records)
		if !errors.Is(err, ErrInvalid) || !strings.Contains(err.Error(), fmt.Sprintf("entry %d:", bad+1)) {
			t.Errorf("with a bad entry %d: %v", bad+1, err)
		}
	}
	if l.LastIndex() != 0 {
		t.Errorf("%d entries were written", l.LastIndex())
	}
}

func TestCommitDoesNotReadLargeEntriesAgain(t *testing.T) {
	l := openInMemory(t, 1)
	if err := l.Append(recordsOf(t, 3, 50)); err != nil {
		t.Fatal(err)
	}
	if err := dbOf(l).Delete(entryKey(1, partEntry), nil); err != nil { // so a read would fail
		t.Fatal(err)
	}
	if _, err := l.Commit(3); err != nil || l.Head().Offset != 150 || len(l.entries.ends) != 0 {
		t.Errorf("%v; the log has %d events, and keeps %d ends", err, l.Head().Offset, len(l.entries.ends))
	}
}

func TestCommitForgetsTruncatedEntries(t *testing.T) {
	l := openInMemory(t, 1)
	err := errors.Join(l.Append(recordsOf(t, 3, 50)), l.TruncateSuffix(1), l.Append(recordsOf(t, 3, 1)))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.Commit(3); err != nil || l.Head().Offset != 3 {
		t.Errorf("%v; the log has %d events", err, l.Head().Offset)
	}
}

// BenchmarkReceive appends and commits 65,536 events as a new node does.
func BenchmarkReceive(b *testing.B) {
	for _, eventsEach := range []int{1, 4, 128} {
		b.Run(fmt.Sprint(eventsEach, " events an entry"), func(b *testing.B) {
			records := recordsOf(b, 1<<16/eventsEach, eventsEach)
			b.ReportAllocs()
			for b.Loop() {
				l := openInMemory(b, 0)
				for call := range slices.Chunk(records, 512) {
					appendErr := l.Append(call)
					if _, err := l.Commit(l.LastIndex()); err != nil || appendErr != nil {
						b.Fatal(appendErr, err)
					}
				}
			}
		})
	}
}
