package auditindex_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/admin/dump"
	"parley/internal/testutil/suite"
	"parley/internal/text/sampletext"
	"parley/internal/views/auditindex"
	"parley/log"
	"parley/log/event"
	"parley/projections"
	"parley/projections/projectionstest"
)

// years writes a log with the same number of events in each month. In the first ten months person 0 is there, and posts in
// room 0, where nobody else does. So the answers to the questions are the same however many months follow.
func years(l *projectionstest.Log, months, perMonth, people, rooms int) map[string]dump.Query {
	const perEntry = 8
	r, text := rand.New(rand.NewPCG(1, 2)), sampletext.NewText(1)
	begin := l.Now()
	l.Add(event.Draft{Event: &event.PoolFormed{Domain: "contoso.test"}}, event.Draft{Meta: event.Meta{Room: room(0)}, Event: &event.RoomCreated{Info: event.RoomInfo{Name: "Board"}}})
	drafts := make([]event.Draft, perEntry)
	for n := 0; n < months*perMonth; n += perEntry {
		for i := range drafts {
			drafts[i] = event.Draft{Meta: event.Meta{By: user(1 + r.IntN(people)), Room: room(1 + r.IntN(rooms)), Node: "n1"}, Event: &event.Posted{Text: text.Message()}}
			if r.IntN(4) == 0 {
				drafts[i].Event = &event.HistoryRead{}
			}
			if n < 10*perMonth && r.IntN(200) == 0 {
				drafts[i].By, drafts[i].Room = user(0), room(0)
			}
		}
		l.Pass(30 * 24 * time.Hour / time.Duration(perMonth/perEntry))
		if l.Append(drafts...); n%(64*perEntry) == 0 {
			l.CommitAll()
		}
	}
	l.CommitAll()
	since, until := begin+150*day, begin+180*day
	return map[string]dump.Query{
		"person": {Users: []string{"u0"}}, "room": {Rooms: []string{"Board"}}, "readers": {Rooms: []string{"Board"}, Reads: true},
		"month": {Since: since, Until: until}, "person_in_a_month": {Users: []string{"u1"}, Since: since, Until: until},
	}
}

func TestTenTimesTheLog(t *testing.T) {
	read, lines := map[string][]int{}, map[string][]int{}
	for _, months := range []int{10, 100} {
		l := projectionstest.NewLog(t)
		questions := years(l, months, 320, 20, 10)
		x, _ := index(t, openStore(t, vfs.NewMem()), l, 64)
		for name, q := range questions {
			c := &counted{Log: l}
			lines[name] = append(lines[name], strings.Count(ask(t, c, x, q), "\n"))
			read[name] = append(read[name], c.events)
		}
	}
	for name, n := range read {
		if l := lines[name]; l[0] == 0 || l[0] != l[1] || n[1] > 2*n[0] {
			t.Errorf("%s: answers of %d lines have cost %d events", name, l, n)
		}
	}
}

func cpu(b *testing.B) float64 {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return float64(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkQuestions asks `log dump` with and without the index. Nearly every event of a block has another person and another room,
// which is the worst case for the size of the index. The log has no cache of entries to speak of.
func BenchmarkQuestions(b *testing.B) {
	for _, months := range []int{10, 100} {
		perMonth := suite.Size(200, 20_000)
		dir, events := b.TempDir(), float64(months*perMonth)
		stored, err := log.Open(filepath.Join(dir, "log"), log.Options{CacheBytes: 1 << 20})
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { _ = stored.Close() })
		l := projectionstest.Continue(b, stored)
		questions := years(l, months, perMonth, suite.Size(800, 80_000), suite.Size(330, 33_000))
		s, err := projections.OpenStore(filepath.Join(dir, "views"), projections.Options{})
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { _ = s.Close() })
		before := cpu(b)
		x, _ := index(b, s, l, auditindex.Block)
		built := cpu(b) - before
		if err := s.Purge(b.Context()); err != nil { // it writes all rows to tables
			b.Fatal(err)
		}
		tables, _ := filepath.Glob(filepath.Join(dir, "views", "*.sst"))
		size := 0.0
		for _, name := range tables {
			if f, err := os.Stat(name); err == nil {
				size += float64(f.Size())
			}
		}
		fmt.Printf("the index of %.0f events: %.1f us of processor time and %.1f bytes for each\n", events, built/events/1e3, size/events)
		for _, name := range []string{"person", "room", "readers", "month", "person_in_a_month"} {
			for i, with := range []*auditindex.Index{x, nil} {
				b.Run(fmt.Sprintf("%.0f/%s/%s", events, name, []string{"index", "pass"}[i]), func(b *testing.B) {
					q, c, before := questions[name], &counted{Log: l}, cpu(b)
					q.Index = with
					b.ReportAllocs()
					for b.Loop() {
						if err := dump.Run(b.Context(), c, l.Appended(), q, func([]byte) error { return nil }); err != nil {
							b.Fatal(err)
						}
					}
					b.ReportMetric((cpu(b)-before)/1e6/float64(b.N), "cpu-ms/op")
					b.ReportMetric(float64(c.events/b.N), "events/op")
				})
			}
		}
	}
}
