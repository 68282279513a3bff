package store

import (
	"bytes"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"parley/log"
	"parley/raftnode/internal/store/storetest"
)

func TestReadingAheadSendsTheRequestedEntries(t *testing.T) {
	const committed, last = 4 * CallEntries, 5 * CallEntries
	r := newRig(t, vfs.NewMem(), time.Hour)
	stored := storetest.Chained(t, new(log.Head), 1, last, 1)
	must(t, r.StoreLogs(stored))
	_, err := r.Log.Commit(committed)
	must(t, err)
	cache, err := NewLogCache(r.LogStore)
	must(t, err)
	for _, call := range []struct {
		name      string
		first     uint64
		failure   error
		readAhead int
	}{
		{"the first call", 1, nil, CallEntries},
		{"the next call", 1 + CallEntries, nil, CallEntries},
		{"the follower has lost entries", 7, nil, CallEntries},
		{"the follower is gone", 7 + CallEntries, errors.New("no answer"), 0},
		{"uncommitted entries follow", committed - CallEntries, nil, 0},
	} {
		args := &raft.AppendEntriesRequest{}
		for i := range uint64(CallEntries) {
			args.Entries = append(args.Entries, new(raft.Log))
			must(t, cache.GetLog(call.first+i, args.Entries[i]))
		}
		if err := cache.Send("n2", args, func() error { return call.failure }); !errors.Is(err, call.failure) {
			t.Fatalf("%s: %v", call.name, err)
		}
		for i, want := range stored[call.first-1:][:CallEntries] {
			if got := args.Entries[i]; got.Index != want.Index || !bytes.Equal(got.Data, want.Data) {
				t.Fatalf("%s: entry %d is sent as %+v", call.name, want.Index, got)
			}
		}
		heartbeat := &raft.AppendEntriesRequest{}
		must(t, cache.Send("n2", heartbeat, func() error { return nil }))
		records := cache.ahead.remove("n2")
		if len(records) != call.readAhead {
			t.Errorf("%s: %d entries were read ahead, want %d", call.name, len(records), call.readAhead)
		}
		cache.ahead.put("n2", records)
	}
}

func TestReadAheadDataIsSentOnlyForItsTerm(t *testing.T) {
	r := newRig(t, vfs.NewMem(), time.Hour)
	stored := storetest.Chained(t, new(log.Head), 1, 1, 1)
	must(t, r.StoreLogs(stored))
	cache, err := NewLogCache(r.LogStore)
	must(t, err)
	planted := []byte("read ahead")
	for term, want := range map[uint64][]byte{stored[0].Term: planted, stored[0].Term + 1: stored[0].Data} {
		cache.ahead.put("n2", []log.Record{{Index: 1, Term: term, Data: planted}})
		args := &raft.AppendEntriesRequest{Entries: []*raft.Log{{}}}
		must(t, cache.GetLog(1, args.Entries[0]))
		must(t, cache.Send("n2", args, func() error { return nil }))
		if got := args.Entries[0].Data; !bytes.Equal(got, want) {
			t.Errorf("after reading ahead in term %d, the call contains %q", term, got)
		}
	}
}

func TestUnusedReadAheadExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var calls nextCalls
		calls.put("n2", []log.Record{{Index: 1}})
		time.Sleep(2 * readAheadKeptFor)
		if records := calls.remove("n2"); records != nil {
			t.Errorf("the leader still keeps %v", records)
		}
	})
}
