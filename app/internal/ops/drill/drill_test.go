package drill

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/doctor"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
)

func TestFind(t *testing.T) {
	refuses := func() error { return errors.New("no network") }
	grants := func() error { return nil }
	for _, c := range []struct {
		names string
		in    Place
		want  string
	}{
		{"drain hand-over", Place{}, "3 drain hand-over"},
		{"all", Place{}, "3 hand-over drain"},
		{"rolling-restart", Place{}, "3 rolling-restart"},
		{"kill-leader", Place{Sandbox: true}, "3 kill-leader"},
		{"kill-leader", Place{}, "kill-leader would harm a pool in use"},
		{"kil-leader", Place{Sandbox: true}, `there is no drill "kil-leader"; did you mean kill-leader?`},
		{"kill-leader lost-site", Place{Sandbox: true}, "5 kill-leader lost-site"},
		{"lost-site", Place{Sandbox: true, Nodes: 4}, "lost-site needs at least 5 nodes"},
		{"lost-site", Place{Sandbox: true, Nodes: 7}, "7 lost-site"},
		{"full-disk", Place{Sandbox: true, Refuses: refuses}, "full-disk cannot run here: no network"},
		{"full-disk", Place{Sandbox: true, Refuses: grants}, "3 full-disk"},
	} {
		drills, nodes, _, err := Find(strings.Fields(c.names), c.in)
		got := fmt.Sprint(nodes)
		for _, d := range drills {
			got += " " + d.Name
		}
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, c.want) || err == nil && got != c.want {
			t.Errorf("%s in %+v: %s, want %s", c.names, c.in, got, c.want)
		}
	}
	// Of all drills those are left out that cannot run, with the reason.
	drills, _, out, err := Find([]string{"all"}, Place{Sandbox: true, Refuses: refuses})
	if err != nil || len(drills)+len(out) != len(All()) || !strings.Contains(fmt.Sprint(out), "split-leader cannot run here: no network") ||
		!strings.Contains(fmt.Sprint(out), "lost-site needs at least 5 nodes") {
		t.Errorf("%d drills; %v; %v", len(drills), out, err)
	}
}

// What is counted as lost, doubled and felt.
func TestCount(t *testing.T) {
	at := func(ms int) time.Time { return time.UnixMilli(int64(ms)) }
	posts := []post{{"a", at(0), at(10)}, {"b", at(5), at(30)}, {"c", at(40), at(940)}}
	lost, doubled := count(posts, map[string]int{"a": 1, "c": 2, "not acknowledged": 1})
	if got := fmt.Sprint(lost, doubled); got != "[b] [c]" {
		t.Error(got)
	}
	if got := fmt.Sprint(without([]string{"a", "b"}, []string{"b", "c"})); got != "[a]" {
		t.Error(got)
	}
	waits, silence := felt(posts)
	if got := fmt.Sprint(waits, silence, percentile(waits, 50), percentile(waits, 99), percentile(nil, 50)); got != "[10ms 25ms 900ms] 900ms 25ms 900ms 0s" {
		t.Error(got)
	}
}

// A report can be verified with the pool's public key, and a change is found.
func TestReport(t *testing.T) {
	dir := t.TempDir()
	private, public, err := pki.NewSigningKey("x.test")
	if err != nil {
		t.Fatal(err)
	}
	keyFile := filepath.Join(dir, "key")
	if err := os.WriteFile(keyFile, []byte(private+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	keys, err := pki.LoadSigningKeys(keyFile)
	if err != nil {
		t.Fatal(err)
	}
	r := &Report{Pool: "x.test", Passed: true, Drills: []Summary{{Drill: "drain", Runs: 1, GapP50: 12.4, GapMax: 12.4}},
		Runs: []Result{{Drill: "drain", Steps: []Step{{After: 1500 * time.Millisecond, Node: "n1", What: "<is drained>"}}}}}
	base := filepath.Join(dir, "report")
	if err := r.Write(base, keys[0]); err != nil {
		t.Fatal(err)
	}
	html, err := os.ReadFile(base + ".html")
	if err != nil || !strings.Contains(string(html), "1.50 s</td><td>n1 &lt;is drained&gt;") || strings.Count(string(html), "12ms") != 1 {
		t.Errorf("%v\n%s", err, html)
	}
	if pool, err := Verify(base+".sig", public); err != nil || pool != "x.test" {
		t.Errorf("%s, %v", pool, err)
	}
	_, other, err := pki.NewSigningKey("x.test")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Verify(base+".sig", other); err == nil {
		t.Error("another key is accepted")
	}
	if err := os.WriteFile(base+".json", []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Verify(base+".sig", public); err == nil || !strings.Contains(err.Error(), "report.json was changed") {
		t.Errorf("a change is not found: %v", err)
	}
}

// A report that version 0.2 has signed still verifies.
func TestStoredReport(t *testing.T) {
	public, err := os.ReadFile("testdata/0.2.vkey")
	if err != nil {
		t.Fatal(err)
	}
	if pool, err := Verify("testdata/0.2.sig", string(public)); err != nil || pool != "drill.test" {
		t.Errorf("%s, %v", pool, err)
	}
}

// Two drills that start together get different ports, although no node listens yet.
func TestReservePorts(t *testing.T) {
	var bases [2]int
	for i := range bases {
		base, ports, err := reservePorts()
		if err != nil {
			t.Fatal(err)
		}
		defer ports.Close()
		bases[i] = base
	}
	if bases[0] == bases[1] {
		t.Errorf("both have the base port %d", bases[0])
	}
}

// A drill that cannot begin is in the report as failed, and ends it.
func TestRunWithoutAPool(t *testing.T) {
	base, ports, err := reservePorts()
	if err != nil {
		t.Fatal(err)
	}
	defer ports.Close()
	dir, err := pooldir.Init(t.TempDir(), pooldir.Options{Nodes: 3, Domain: "drill.test", BasePort: base}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	api, err := apiclient.New(apiclient.Options{Dir: dir.Dir})
	if err != nil {
		t.Fatal(err)
	}
	rep, err := (&Pool{api: api}).Run(t.Context(), All(), 2)
	if err != nil || rep.Passed || len(rep.Runs) != 1 || rep.Drills[0].Failed != 1 || rep.Drills[0].Count(0) != "?" || rep.Drills[0].Gaps()[2] != "-" || !rep.DoctorBefore[0].ToDo() {
		t.Errorf("%+v, %v", rep, err)
	}
}

func TestCopyHasNoPasswords(t *testing.T) {
	found := doctor.Examine(doctor.Facts{Nodes: []adminapi.NodeStatus{{Node: "n1", Version: "0.3.0", Problems: []string{"passwords: no key", "disk: full"}}}})
	excusePasswords(found)
	isToDo := func(text string) bool {
		matches := func(x doctor.Finding) bool { return x.ToDo() && strings.HasPrefix(x.Text, text) }
		return slices.ContainsFunc(found, matches)
	}
	if isToDo("passwords: ") || !isToDo("disk: ") {
		t.Error(found)
	}
}
