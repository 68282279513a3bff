package receipts_test

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log/event"
	"parley/projections"
	"parley/projections/projectionstest"
	"parley/projections/receipts"
)

// reads is a log that notes the first event that was read.
type reads struct {
	*projectionstest.Log
	first event.Offset
}

func (r *reads) Read(from event.Offset, n int) ([]event.Envelope, error) {
	r.first = min(r.first, from)
	return r.Log.Read(from, n)
}

// After a restart the receipts are there without reading the log again.
func TestRestart(t *testing.T) {
	l, fs := projectionstest.NewLog(t), vfs.NewMem()
	l.Add(event.Draft{Event: &event.FeedSet{Feed: "arc", Info: event.FeedInfo{Options: []event.FeedOption{{Name: "dir", Value: "/a"}, {Name: "files", Value: "true"}}}}})
	for id := range uint64(100) {
		l.Add(event.Draft{Meta: event.Meta{By: "sip:a@x", Room: "r"}, Event: &event.Posted{MessageID: id + 1, Text: "x"}})
	}
	l.Add(event.Draft{Event: &event.FeedCut{Feed: "arc", First: 1, Last: 101}})
	l.Add(event.Draft{Meta: event.Meta{By: "node:n1"}, Event: &event.FeedReceipt{Feed: "arc", First: 1, Last: 101, Name: "f", SHA256: []byte{7}}})
	last := l.Add(event.Draft{Event: &event.FileUploaded{File: "0aa0a000-0000-4000-8000-0000000000f1", Extension: "txt", SHA256: []byte{8}}})
	const rest = "   [] [] [] []}"
	const want = "[{1 feed_set  arc 0 0 /a [] true" + rest + " {102 feed_cut  arc 1 101  [] false" + rest +
		" {103 feed_receipt node:n1 arc 1 101 f [7] false" + rest +
		" {104 file_uploaded   0 0 0aa0a000-0000-4000-8000-0000000000f1.txt [8] false" + rest + "]"
	for _, first := range []event.Offset{1, last} {
		s, err := projections.OpenStore("views", projections.Options{FS: fs, CacheBytes: 1 << 20})
		if err != nil {
			t.Fatal(err)
		}
		list, src := receipts.New(), &reads{l, last + 1}
		run, err := s.Run(t.Context(), src, list)
		if err != nil {
			t.Fatal(err)
		}
		if err := run.WaitFor(t.Context(), last); err != nil {
			t.Fatal(err)
		}
		var got []receipts.Row
		if err := list.From(1, func(r *receipts.Row) bool { got = append(got, *r); return true }); err != nil || fmt.Sprint(got) != want {
			t.Errorf("%v, %v, want %s", got, err, want)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if src.first < first {
			t.Errorf("the log was read from event %d, want %d", src.first, first)
		}
	}
}
