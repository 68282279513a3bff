package processes

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

// As on Kubernetes, the administrator reaches only a load balancer, and none of the addresses in the pool's directory.
func TestCommandsThroughBalancer(t *testing.T) {
	suite.Long(t)
	p := startPool(t, 3)
	dir, server := p.hideBehindBalancer()
	through := func(line string) string {
		t.Helper()
		return p.parley(append(strings.Fields(line), "--dir", dir, "--server", server)...)
	}
	p.until("a whole pool", time.Minute, func() bool {
		return exec.Command(p.program, "pool", "status", "--all-ready", "--dir", dir, "--server", server).Run() == nil
	})
	if out, err := exec.Command(p.program, "pool", "status", "--dir", dir).CombinedOutput(); err == nil {
		t.Fatalf("a node answers without the balancer: %s", out)
	}

	through("test message --timeout 60s")
	for _, node := range p.nodes {
		for _, command := range []string{"projection list", "projection rebuild history"} {
			if got := nodesIn(t, through(command+" --json --node "+node)); len(got) != 1 || !got[node] {
				t.Errorf("%s --node %s is answered by %v", command, node, got)
			}
		}
		through("projection wait --node " + node)
		through("log verify --node " + node)
		p.parley("pool", "remove", "n3", "--what-if", "--dir", p.dir, "--server", node) // only the leader can check it
	}
	if got := nodesIn(t, through("projection rebuild --all --json")); len(got) != 1 {
		t.Errorf("the rebuilds are spread over %v", got)
	}

	report := filepath.Join(t.TempDir(), "report")
	through("drill run hand-over drain rolling-restart --clients 4 --report " + report)
	var result struct {
		Objective struct{ Conditions []string }
		Runs      []struct{ Verified []string }
	}
	if err := json.Unmarshal([]byte(text(t, report+".json")), &result); err != nil || len(result.Runs) != 3 {
		t.Fatalf("%+v: %v", result, err)
	}
	if said := strings.Join(result.Objective.Conditions, " "); strings.Contains(said, "on every node, a new") {
		t.Errorf("the report claims more than was tried: %s", said)
	}

	p.kill("n3")
	for line, want := range map[string]string{
		"log verify --dir " + dir + " --node n3": "n3",
		"log verify --dir " + dir + " --node n9": `there is no node "n9"`,
		"drill run hand-over":                    "add --dir",
		"test message":                           "add --dir",
		"pool rejoin --what-if --dir " + dir:     "--server has no effect",
	} {
		cmd := exec.Command(p.program, append(strings.Fields(line), "--server", server)...)
		if out, err := cmd.CombinedOutput(); err == nil || !strings.Contains(string(out), want) {
			t.Errorf("%s: %v, want an error with %q: %s", line, err, want, out)
		}
	}

	// A node that has started without a majority still serves the administrator, as behind `kubectl port-forward`.
	p.kill("n2")
	p.kill("n1")
	alone := exec.Command(p.program, "serve", "--config", filepath.Join(p.dir, "n1", "parley.yaml"))
	if err := alone.Start(); err != nil { // p.start would wait until the node is ready
		t.Fatal(err)
	}
	p.procs["n1"] = alone
	p.until("a status without a majority", time.Minute, func() bool {
		out, _ := exec.Command(p.program, "pool", "status", "--dir", dir, "--server", server).CombinedOutput()
		return regexp.MustCompile(`(?s)n1 .*n2 +down.*n3 +down.*no leader`).Match(out)
	})
	// For some seconds after its start or a stall, a node does not judge the others.
	p.until("a bundle with the nodes that are down", time.Minute, func() bool {
		bundle := filepath.Join(t.TempDir(), "bundle.zip")
		through("doctor --bundle " + bundle)
		return strings.Contains(unzipped(t, text(t, bundle))["status.json"], `"down"`)
	})
}

// nodesIn returns the values of the field node in lines of JSON.
func nodesIn(t *testing.T, lines string) map[string]bool {
	nodes := map[string]bool{}
	for line := range strings.Lines(lines) {
		var row struct{ Node string }
		if err := json.Unmarshal([]byte(line), &row); err != nil {
			t.Fatal(err)
		}
		nodes[row.Node] = true
	}
	return nodes
}

// hideBehindBalancer starts a balancer for SIP and HTTPS. It returns its URL, and a directory of the pool in which all
// nodes have the balancer's ports, at an address where nothing listens.
func (p *drillPool) hideBehindBalancer() (dir, server string) {
	dir = p.t.TempDir()
	if out, err := exec.Command("sh", "-c", `tar -C "$0" --exclude=data --exclude='*.err' -c . | tar -C "$1" -x`,
		p.dir, dir).CombinedOutput(); err != nil {
		p.t.Fatalf("%v: %s", err, out)
	}
	for _, service := range []string{"sips", "https"} {
		setting := regexp.MustCompile(`(?m)^  ` + service + `: "?([\d.:]+)"?`)
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			p.t.Fatal(err)
		}
		p.t.Cleanup(func() { _ = listener.Close() }) // it only ends the balancer
		hidden := fmt.Sprintf("  %s: 127.0.0.2:%d", service, listener.Addr().(*net.TCPAddr).Port)
		var nodes []string
		for _, node := range p.nodes {
			file := filepath.Join(dir, node, "parley.yaml")
			settings := text(p.t, file)
			nodes = append(nodes, setting.FindStringSubmatch(settings)[1])
			if err := os.WriteFile(file, []byte(setting.ReplaceAllString(settings, hidden)), 0o600); err != nil {
				p.t.Fatal(err)
			}
		}
		go balanceInTurn(listener, nodes)
		server = "https://" + listener.Addr().String()
	}
	return dir, server
}

// balanceInTurn passes each connection to the next node that accepts it.
func balanceInTurn(listener net.Listener, nodes []string) {
	pipe := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // until one side ends
		_ = to.Close()
	}
	for turn := 0; ; turn++ {
		client, err := listener.Accept()
		if err != nil {
			return
		}
		go func() {
			defer client.Close()
			for i := range nodes {
				if node, err := net.Dial("tcp", nodes[(turn+i)%len(nodes)]); err == nil {
					go pipe(node, client)
					pipe(client, node)
					return
				}
			}
		}()
	}
}
