package processes

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof"
	"parley/internal/testutil/suite"
)

// The leader is killed while supervised people post and periods close. The verifier and a script, which have code of
// their own, must draw the items that every node has in its queue.
func TestDrawAcrossAKilledLeader(t *testing.T) {
	suite.Long(t)
	p := startPool(t, 3)
	p.parley("supervision", "set", "Desk", "--user", "alice@contoso.test,bob@contoso.test",
		"--sample", "10%", "--at-least", "1", "--every", "1s", "--dir", p.dir)
	p.postAcrossAKilledLeader()
	p.parley("supervision", "rm", "Desk", "--force", "--dir", p.dir)
	p.awaitClosedPeriods(0)

	result, drawn := p.proveSupervision()
	if result.Complete || len(result.Gaps) > 0 || !strings.Contains(result.Text, "Broken rules: 0") ||
		!strings.Contains(result.Text, "carol@contoso.test: ") {
		t.Fatalf("before the review:\n%s", result.Text)
	}
	for _, node := range p.nodes {
		if queued := p.queuedItems(node); !slices.Equal(queued, drawn) {
			t.Fatalf("%s has the items %v, but the verifier has drawn %v", node, queued, drawn)
		}
	}
	for items := range slices.Chunk(drawn, 50) {
		p.parley(append([]string{"review", "get", "--dir", p.dir}, items...)...)
		p.parley(append([]string{"review", "close", "--verdict", "no-issue", "--dir", p.dir}, items...)...)
	}
	result, _ = p.proveSupervision()
	t.Log(result.Text)
	if !result.Complete {
		t.Error("the report is not complete after the review")
	}
	p.parley("log", "verify", "--dir", p.dir)
	p.checkRefusedReports()
}

func (p *drillPool) checkRefusedReports() {
	file := filepath.Join(p.t.TempDir(), "refused.zip")
	for arguments, want := range map[string]string{
		"Dusk":                    `there is no supervision "Dusk"`,
		"1 --until 2020-01-01":    `"Desk" has had no period in this time`,
		"desk --since 2200-01-01": `"Desk" has had no period in this time`,
	} {
		line := append([]string{"supervision", "prove", "--out", file, "--dir", p.dir}, strings.Fields(arguments)...)
		out, err := exec.Command(p.program, line...).CombinedOutput()
		if _, missing := os.Stat(file); err == nil || missing == nil || !strings.Contains(string(out), want) {
			p.t.Errorf("%s: want %q and no file, got %v: %s", arguments, want, err, out)
		}
	}
}

func (p *drillPool) postAcrossAKilledLeader() {
	var posts atomic.Int64
	var clients sync.WaitGroup
	stop := make(chan struct{})
	defer clients.Wait()
	defer close(stop)
	for i := range 3 { // Alice, Bob and Carol
		clients.Go(func() {
			p.chatter(i, stop, func(string) {
				posts.Add(1)
				time.Sleep(50 * time.Millisecond) // keeps the queue short
			})
		})
	}
	goOn := func() {
		want := posts.Load() + 60
		p.until("60 more posts", 2*time.Minute, func() bool { return posts.Load() >= want })
		p.awaitClosedPeriods(2)
	}
	goOn()
	leader := p.leader()
	p.kill(leader)
	goOn()
	p.start(leader)
}

// awaitClosedPeriods waits until some more periods are closed, or with 0 until the final one is.
func (p *drillPool) awaitClosedPeriods(more int) {
	if more == 0 {
		p.audited("review_period_closed", `"final":true`).Await(1)
		return
	}
	closed := p.audited("review_period_closed")
	closed.Await(len(closed.Now()) + more)
}

// queuedItems returns the open items of the supervision Desk on a node, sorted.
func (p *drillPool) queuedItems(node string) (items []string) {
	list := []string{"review", "list", "--supervision", "Desk", "--json", "--dir", p.dir, "--server", node}
	for page := p.parley(list...); page != ""; page = p.parley(append(list, "--after", items[len(items)-1])...) {
		for line := range strings.Lines(page) {
			var listed struct{ Item string }
			if err := json.Unmarshal([]byte(line), &listed); err != nil {
				p.t.Fatalf("%s: %v", line, err)
			}
			items = append(items, listed.Item)
		}
	}
	slices.Sort(items)
	return items
}

// proveSupervision makes and verifies the report of the supervision Desk. It also returns the items, sorted.
func (p *drillPool) proveSupervision() (_ *proof.SupervisionResult, items []string) {
	file := filepath.Join(p.t.TempDir(), "desk.zip")
	out, exit := exec.Command(p.program, "supervision", "prove", "Desk", "--out", file, "--dir", p.dir).CombinedOutput()
	check := func(err error) {
		if err != nil {
			p.t.Fatalf("%v\n%s", err, out)
		}
	}
	archive, err := zip.OpenReader(file)
	check(err)
	defer archive.Close()
	key, err := note.NewVerifier(strings.TrimSpace(text(p.t, filepath.Join(p.dir, "pool.vkey"))))
	check(err)
	report, err := proof.Verify(archive, nil, key)
	check(err)
	if report.Supervision == nil || report.Supervision.Complete != (exit == nil) {
		p.t.Fatalf("findings: %v; the command ended with %v:\n%s", report.Findings, exit, out)
	}
	table, err := fs.ReadFile(archive, "items.csv")
	check(err)
	rows, err := csv.NewReader(bytes.NewReader(table)).ReadAll()
	check(err)
	for _, row := range rows[1:] {
		items = append(items, row[0])
	}
	slices.Sort(items)
	p.checkDrawWithScript(file, len(items))
	return report.Supervision, items
}

// checkDrawWithScript gives a report to the script that was written from the specification alone.
func (p *drillPool) checkDrawWithScript(report string, drawn int) {
	if _, err := exec.LookPath("python3"); err != nil && os.Getenv("CI") != "true" {
		p.t.Log("python3 is missing, so only the verifier has checked the draw")
		return
	}
	out, err := exec.Command("python3", "../../../cmd/parley-verify/testdata/draw.py", report).CombinedOutput()
	if err != nil || !strings.Contains(string(out), fmt.Sprintf(", %d drawn", drawn)) {
		p.t.Errorf("draw.py: want %d drawn messages, got %v: %s", drawn, err, out)
	}
}
