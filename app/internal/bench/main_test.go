package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
	"parley/log/event"
)

//suite:slow it starts servers
//suite:norace its tests measure other processes
//suite:cost long=160

// TestMain makes the test binary also the child that the benches start.
func TestMain(m *testing.M) {
	if os.Getenv(childEnv) != "" {
		os.Exit(childMain())
	}
	os.Exit(m.Run())
}

// tiny are sizes that only test that the benches work; the figures have no meaning.
func tiny(t *testing.T, out io.Writer) *options {
	return &options{rounds: 1, restarts: 1, period: 100 * time.Millisecond, members: 5, posts: 20, events: 600, storm: 5, idle: 10, readers: 5, stream: 600, audited: 20_000, messages: 1000, history: 500, moved: 6000, scale: 40,
		dir: t.TempDir(), json: true, out: out, log: testLog{t}}
}

type testLog struct{ t *testing.T }

func (l testLog) Write(p []byte) (int, error) {
	l.t.Log(strings.TrimSpace(string(p)))
	return len(p), nil
}

// TestBenches runs every bench with real servers, processes and clients.
func TestBenches(t *testing.T) {
	suite.Long(t)
	want := map[string]int{
		"commit": 7, "fanout": 4, "signing": 3, "rejoin": 4, "memory": 2, "stall": 5, "compliance": 18,
		"backup": 3, "search": 16, "posts": 4, "newnode": 7, "movein": 9, "ldap": 2, "failover": 6, "files": 4,
	}
	for _, b := range benches {
		t.Run(b.name, func(t *testing.T) {
			if _, err := exec.LookPath("sqlite3"); err != nil && b.name == "search" && os.Getenv("CI") == "" {
				t.Skip("needs sqlite3")
			}
			t.Parallel() // most of the time they wait for elections
			var out bytes.Buffer
			o := tiny(t, &out)
			if err := o.measure(t.Context(), []bench{b}); err != nil {
				t.Fatal(err)
			}
			n := 0
			for dec := json.NewDecoder(&out); ; n++ {
				var f figure
				if err := dec.Decode(&f); err == io.EOF {
					break
				} else if err != nil {
					t.Fatal(err)
				}
				if strings.HasSuffix(f.Name, ": elections") { // a count, which has no baseline
					continue
				}
				if f.Bench != b.name || f.Name == "" || f.Unit == "" || f.Against == "" || f.Rounds != 1 {
					t.Errorf("incomplete: %+v", f)
				}
				// The memory of ten clients may be too small to measure. All other figures are above 0.
				if math.IsNaN(f.Ratio) || b.name != "memory" && b.name != "signing" && (f.Value <= 0 || f.Baseline <= 0 || f.Ratio <= 0) {
					t.Errorf("not a measurement: %+v", f)
				}
				// The results of stalled clients and their history do not depend on the sizes.
				if b.name == "stall" && strings.HasPrefix(f.Target, "ratio ≥") && !*f.Met {
					t.Errorf("missed: %+v", f)
				}
			}
			if n != want[b.name] {
				t.Errorf("%d figures, want %d", n, want[b.name])
			}
			if left, err := os.ReadDir(o.dir); err != nil || len(left) > 0 {
				t.Errorf("left behind: %v, %v", left, err)
			}
		})
	}
}

var withEjabberd = flag.Bool("ejabberd", false, "run the comparison with Debian's ejabberd")

func TestPeer(t *testing.T) {
	if !*withEjabberd {
		t.Skip("needs -ejabberd")
	}
	var out bytes.Buffer
	if err := tiny(t, &out).measure(t.Context(), []bench{{"peer", peerBench}}); err != nil {
		t.Fatal(err)
	}
	if figures := strings.Count(out.String(), `"against":"us, ejabberd"`); figures != 3 {
		t.Errorf("%d figures, want 3:\n%s", figures, &out)
	}
}

func TestUsage(t *testing.T) {
	for _, args := range [][]string{{}, {"everything"}, {"commit", "peer"}, {"commit", "--nonsense"}} {
		var out, errs bytes.Buffer
		if code := run(t.Context(), args, &out, &errs); code != exitUsage || errs.Len() == 0 || out.Len() > 0 {
			t.Errorf("%v: exit %d, stderr %q, stdout %q", args, code, errs.String(), out.String())
		}
	}
	for _, option := range []string{"--tasks=export,nonsense", "--people=3", "--days=0"} {
		var errs bytes.Buffer
		code := run(t.Context(), []string{"age", option}, io.Discard, &errs)
		if code != exitUsage || strings.Count(errs.String(), "\n") != 1 {
			t.Errorf("age %s: exit %d, %q", option, code, &errs)
		}
	}
	var out, errs bytes.Buffer
	if code := run(t.Context(), []string{"memory", "--write", filepath.Join(t.TempDir(), "absent.md")}, &out, &errs); code != exitFailed || out.Len() > 0 {
		t.Errorf("a missing document: exit %d, %q", code, errs.String())
	}
}

// An interrupted bench ends soon, reports it, and leaves no files or processes.
func TestCancelled(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	o := tiny(t, io.Discard)
	o.period = time.Hour
	time.AfterFunc(time.Second, cancel)
	if err := o.measure(ctx, benches[:1]); err == nil {
		t.Error("an interrupted bench reported success")
	}
	if left, err := os.ReadDir(o.dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}

// A child ends when its input does.
func TestChildEndsWithItsParent(t *testing.T) {
	p, err := spawn(t.Context(), childConfig{}, testLog{t})
	if err != nil {
		t.Fatal(err)
	}
	if a, err := p.usage(); err != nil || a.CPU <= 0 || a.Mallocs == 0 {
		t.Errorf("usage: %+v, %v", a, err)
	}
	if _, err := p.do(order{Do: "nonsense"}); err == nil {
		t.Error("an unknown order was accepted")
	}
	done := make(chan error, 1)
	go func() { done <- p.stop() }()
	select {
	case err := <-done:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(time.Minute):
		p.kill()
		t.Error("the child still runs after its input has ended")
	}
}

func TestSeveralBenchmarksCanBeNamed(t *testing.T) {
	chosen := benchesNamed([]string{"memory", "commit"})
	if len(chosen) != 2 || chosen[0].name != "memory" || chosen[1].name != "commit" {
		t.Errorf("chosen: %v", chosen)
	}
}

func TestTableLeavesOutAMissingBaseline(t *testing.T) {
	r := &report{options: &options{out: io.Discard}, bench: "failover"}
	if err := r.state("elections", 1, "each time", nil); err != nil {
		t.Fatal(err)
	}
	if want := "| failover | elections | 1 each time |  |  |\n"; !strings.HasSuffix(r.table(), want) {
		t.Errorf("the table does not end with %q:\n%s", want, r.table())
	}
}

func TestReport(t *testing.T) {
	doc := filepath.Join(t.TempDir(), "doc.md")
	if err := os.WriteFile(doc, []byte("# Title\n"+beginMark+"\nold\n"+endMark+"\ntail\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	r := &report{options: &options{out: &out, log: io.Discard, write: doc, rounds: 3}, bench: "b"}
	s := series{}
	for _, v := range []float64{30, 10, 20} {
		s.add(v, 10)
	}
	if err := r.add("plain", "ms", "ms", s, atMost("value", 15), ""); err != nil {
		t.Fatal(err)
	}
	s.inverse = true
	if err := r.add("inverse", "us", "us", s, atLeast("ratio", 0.5), "a note"); err != nil {
		t.Fatal(err)
	}
	plain, inverse := r.figures[0], r.figures[1]
	if plain.Value != 20 || plain.Ratio != 2 || plain.RatioMin != 1 || plain.RatioMax != 3 || *plain.Met {
		t.Errorf("plain: %+v", plain)
	}
	if inverse.Ratio != 0.5 || !*inverse.Met {
		t.Errorf("inverse: %+v", inverse)
	}
	if err := r.add("nothing", "", "", series{value: []float64{1}, baseline: []float64{0}}, nil, ""); err == nil {
		t.Error("a ratio without a baseline was reported")
	}
	if strings.Contains(out.String(), "target") || !strings.Contains(out.String(), "ratio 2 [1..3] to 10") {
		t.Errorf("printed:\n%s", out.String())
	}
	r.note("beware")
	for range 2 { // twice, because the markers must remain
		if err := r.finish(); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(doc)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"# Title\n", "| b | plain | 20 ms | 10 ms | 2 [1..3] |\n", "| b | inverse; a note |",
		"Note: beware.", endMark + "\ntail\n"} {
		if strings.Count(string(got), want) != 1 {
			t.Errorf("document lacks %q:\n%s", want, got)
		}
	}
	if strings.Contains(string(got), "old") {
		t.Error("the old table is still there")
	}
	if _, err := splice("no markers", "x"); err == nil {
		t.Error("a document without markers was changed")
	}
}

func TestMedian(t *testing.T) {
	for want, in := range map[float64][]float64{2: {3, 1, 2}, 2.5: {4, 1, 2, 3}, 7: {7}} {
		if got := median(in); got != want {
			t.Errorf("median of %v is %v, want %v", in, got, want)
		}
	}
	if d := percentile([]time.Duration{4, 1, 3, 2}, 50); d != 3 {
		t.Errorf("p50 is %d", d)
	}
}

// A committed record is as large as that of the baseline, and its text does not repeat.
func TestRecordSize(t *testing.T) {
	seen := map[string]bool{}
	for _, text := range postTexts() {
		d := event.Draft{Meta: event.Meta{By: userURI(100), Room: roomID(1), Node: "n1", Command: event.CommandID{1}},
			Event: &event.Posted{Endpoint: "bench", MessageID: 1 << 20, Text: text}}
		if n, err := d.Size(); err != nil || n != recordBytes {
			t.Fatalf("a post has %d bytes, want %d: %v", n, recordBytes, err)
		}
		seen[text[:80]] = true
	}
	if len(seen) < 1000 {
		t.Errorf("only %d different texts", len(seen))
	}
}
