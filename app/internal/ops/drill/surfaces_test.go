package drill

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// surface is one of the places where a fault shows.
type surface struct {
	name  string
	shows func() (string, error) // what it says of the fault, or an error with what it says instead
}

func (s *scene) surfaces(f fault) []surface {
	at := func() event.NodeID {
		if f.at == nil {
			return s.other
		}
		return f.at(s)
	}
	asked := at
	if f.asked != nil {
		asked = func() event.NodeID { return f.asked(s) }
	}
	says := s.named(f.says)
	problem := says // of a node
	if f.check == "" {
		problem = ""
	}
	all := []surface{
		{"readyz", func() (string, error) { return s.readyzShows(at(), f.check, problem) }},
		{"pool status", func() (string, error) { return s.statusShows(asked(), at(), problem) }},
		{"doctor", func() (string, error) { return s.doctorShows(asked(), says) }},
		{"console", func() (string, error) { return s.consoleShows(asked(), says) }},
		{"alerts", func() (string, error) { return s.alertsShow(f.check, f.alert) }},
	}
	if f.logs != "" {
		all = append(all, surface{"server log", func() (string, error) { return lineWith(s.serverLog(at()), f.logs) }})
	}
	return all
}

// named puts the names of the nodes into a text of the table. A plus joins two names in their order.
func (s *scene) named(text string) string {
	withLeader := func(id event.NodeID) string { return string(min(s.leader, id) + " and " + max(s.leader, id)) }
	return strings.NewReplacer(
		"LEADER+ONE", withLeader(s.one), "LEADER+OTHER", withLeader(s.other),
		"LEADER", string(s.leader), "ONE", string(s.one), "OTHER", string(s.other),
	).Replace(text)
}

// skipWithout skips a test that lacks a program. In CI it fails.
func skipWithout(t *testing.T, tools ...string) {
	for _, tool := range tools {
		if installed(tool) {
			continue
		}
		if os.Getenv("CI") != "" {
			t.Fatalf("it needs the program %s", tool)
		}
		t.Skipf("it needs the program %s", tool)
	}
}

// needTools fails in CI if a program is missing without which a surface is left out.
func needTools(t *testing.T) {
	for _, tool := range []string{"promtool", "node"} {
		if !installed(tool) {
			t.Logf("%s is missing, so the alerts (promtool) or the console (node) are not checked", tool)
			if os.Getenv("CI") != "" {
				t.FailNow()
			}
		}
	}
}

func installed(tool string) bool {
	_, err := exec.LookPath(tool)
	return err == nil
}

// lineWith returns the first line of a text that has all the parts.
func lineWith(text string, parts ...string) (string, error) {
	for line := range strings.Lines(text) {
		if !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(line, part) }) {
			return strings.TrimSpace(line), nil
		}
	}
	return "", fmt.Errorf("no line with %q in:\n%s", parts, text[max(0, len(text)-4000):])
}

func (s *scene) serverLog(id event.NodeID) string {
	return s.read(filepath.Join(s.box.Dir(), string(id)+".log"))
}

// monitors keep their connections, as Prometheus does. They are found by the directory of the node.
var monitors = map[string]*http.Client{}

// page returns the status and the text of a page that only the node's own machine can read. The status is 0 if the
// node does not answer.
func (s *scene) page(id event.NodeID, path string) (int, string) {
	addr, machines := s.config(id).Listen.Ops, s.box.machines
	dir := s.file(id, "")
	if monitors[dir] == nil {
		connect := func(ctx context.Context, network, addr string) (conn net.Conn, err error) {
			dial := func() error {
				conn, err = (&net.Dialer{}).DialContext(ctx, network, addr)
				return err
			}
			if machines == nil {
				return conn, dial()
			}
			return conn, machines.within(number(id), dial)
		}
		monitors[dir] = &http.Client{Timeout: 4 * time.Second, Transport: &http.Transport{DialContext: connect}}
	}
	resp, err := monitors[dir].Get("http://" + addr + path)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return 0, err.Error()
	}
	return resp.StatusCode, string(text)
}

// readyzShows returns the line of a check that fails or warns. Without a check, all must pass.
func (s *scene) readyzShows(at event.NodeID, check, says string) (string, error) {
	status, page := s.page(at, "/readyz?verbose")
	if check == "" {
		if status != http.StatusOK || strings.Contains(page, "[!]") {
			return "", errors.New(page)
		}
		return "all checks pass", nil
	}
	if line, err := lineWith(page, "[-]"+check+" ", says); err == nil && status == http.StatusServiceUnavailable {
		return line, nil
	}
	return lineWith(page, "[!]"+check+" ", says)
}

func (s *scene) server(id event.NodeID) string {
	cfg := s.config(id)
	return apiclient.Reachable(cfg.Reached(cfg.Listen.HTTPS))
}

// jsonLines runs a command of parley against a node, and returns what it has printed and its exit code.
func jsonLines[T any](s *scene, asked event.NodeID, args ...string) (rows []T, exit int) {
	args = append(args, "--json", "--dir", s.box.Pool.Dir, "--server", s.server(asked))
	cmd := exec.CommandContext(s.t.Context(), s.program, args...)
	cmd.Env = s.box.env
	out, err := cmd.Output()
	if !errors.As(err, new(*exec.ExitError)) {
		s.must(err)
	}
	for line := range bytes.Lines(out) {
		var row T
		s.must(json.Unmarshal(line, &row))
		rows = append(rows, row)
	}
	return rows, cmd.ProcessState.ExitCode()
}

func isReady(n adminapi.NodeStatus) bool { return n.Ready }

// serves reports whether the pool has a leader and a node that is ready.
func serves(nodes []adminapi.NodeStatus) bool {
	isLeader := func(n adminapi.NodeStatus) bool { return n.State == adminapi.StateLeader }
	return slices.ContainsFunc(nodes, isLeader) && slices.ContainsFunc(nodes, isReady)
}

// statusShows returns a problem that `pool status` reports. READY of a node must agree with its /readyz, and the exit
// code with READY.
func (s *scene) statusShows(asked, at event.NodeID, says string) (string, error) {
	nodes, exit := jsonLines[adminapi.NodeStatus](s, asked, "pool", "status")
	const unavailable = 3
	if serves(nodes) && exit != 0 || !serves(nodes) && exit != unavailable {
		return "", fmt.Errorf("exit code %d for %+v", exit, nodes)
	}
	status, _ := s.page(at, "/readyz")
	var problems strings.Builder
	for _, n := range nodes {
		if n.Node == at && n.Ready != (status == http.StatusOK) {
			return "", fmt.Errorf("/readyz answers %d, and the status is %+v", status, n)
		}
		fmt.Fprintf(&problems, "%s %s, ready %v, exit code %d\n", n.Node, n.State, n.Ready, exit)
		for _, problem := range n.Problems {
			fmt.Fprintf(&problems, "%s %s, ready %v, exit code %d: %s\n", n.Node, n.State, n.Ready, exit, problem)
		}
	}
	return lineWith(problems.String(), says)
}

// toDo returns the findings that need action, a line for each.
func toDo(findings []adminapi.Finding) string {
	var lines strings.Builder
	for _, x := range findings {
		if isToDo(x) {
			fmt.Fprintf(&lines, "%s %s: %s\n", x.Check, x.Nodes, x.Text)
		}
	}
	return lines.String()
}

// isToDo skips that a sandbox has its backups on the disk of its data.
func isToDo(x adminapi.Finding) bool {
	return !x.OK && !x.Skipped && !strings.Contains(x.Text, "is on the same disk as the data")
}

func (s *scene) doctorShows(asked event.NodeID, says string) (string, error) {
	findings, exit := jsonLines[adminapi.Finding](s, asked, "doctor")
	if exit != 1 {
		return "", fmt.Errorf("exit code %d for %+v", exit, findings)
	}
	return lineWith(toDo(findings), says)
}

// findings returns what the console's overview lists as "To do". The console shows a refusal in its place.
func (s *scene) findings(asked event.NodeID) string {
	findings, err := s.consoleFindings(asked)
	if err != nil {
		return err.Error()
	}
	return toDo(findings)
}

// consoleShows returns a line of the console's overview. Its verdict must agree with the status of the nodes.
func (s *scene) consoleShows(asked event.NodeID, says string) (string, error) {
	list := s.findings(asked)
	if !installed("node") {
		return "not checked", nil
	}
	nodes, err := s.status(asked)
	if err != nil {
		return "", err
	}
	want := "good"
	switch {
	case !serves(nodes) || slices.ContainsFunc(nodes, func(n adminapi.NodeStatus) bool { return n.Reports("archive") }):
		want = "warn"
	case slices.ContainsFunc(nodes, func(n adminapi.NodeStatus) bool { return !n.Ready }):
		want = "note"
	}
	verdict := s.verdict(nodes)
	if !strings.HasPrefix(verdict, want+": ") {
		return "", fmt.Errorf("the verdict is not of the tone %q: %s", want, verdict)
	}
	return lineWith(list+verdict, says)
}

// verdict runs the console's own code, and returns the tone and the words of the banner of its overview.
func (s *scene) verdict(nodes []adminapi.NodeStatus) string {
	const script = `await import("./test/browser.mjs");
		const { verdict } = await import("./console/overview.js");
		const { tone, title, text } = verdict(JSON.parse(process.argv[1]));
		console.log(tone + ": " + title + ". " + text);`
	status, err := json.Marshal(nodes)
	s.must(err)
	cmd := exec.CommandContext(s.t.Context(), "node", "--input-type=module", "--eval", script, string(status))
	cmd.Dir = "../../../../webfront/page"
	out, err := cmd.CombinedOutput()
	if err != nil {
		s.t.Fatalf("%v: %s", err, out)
	}
	return string(out)
}

// wrong returns what some surface still complains about, "" if all is well.
func (s *scene) wrong() string {
	var id event.NodeID
	for _, n := range s.box.Pool.Nodes {
		id = event.NodeID(n.ID)
		if _, err := s.readyzShows(id, "", ""); err != nil {
			return n.ID + ": " + err.Error()
		}
		all, err := s.status(id)
		unwell := func(m adminapi.NodeStatus) bool { return !m.Ready || len(m.Problems) > 0 }
		if err != nil || len(all) != len(s.box.Pool.Nodes) || !serves(all) || slices.ContainsFunc(all, unwell) {
			return fmt.Sprintf("%s says: %+v, %v", n.ID, all, err)
		}
	}
	if list := s.findings(id); list != "" {
		return "the console says: " + list
	}
	if findings, _ := jsonLines[adminapi.Finding](s, id, "doctor"); len(findings) == 0 || toDo(findings) != "" {
		return "doctor says: " + toDo(findings)
	}
	if nodes, exit := jsonLines[adminapi.NodeStatus](s, id, "pool", "status", "--all-ready"); exit != 0 {
		return fmt.Sprintf("pool status ends with %d: %+v", exit, nodes)
	}
	if firing := s.alerts(); len(firing) > 0 {
		return "these alerts fire: " + strings.Join(firing, ", ")
	}
	return ""
}
