package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/freeport"
	"parley/internal/testutil/suite"
	"parley/sipfront/siptest"
)

// A trace that is asked of one node has a client of another, and Ctrl-C leaves a complete file.
func TestSIPTrace(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	dir, out := filepath.Join(t.TempDir(), "box"), filepath.Join(t.TempDir(), "alice.trace")
	base := freeport.Program.Ports(t, 30) - 10
	b := startBox(t, "--dir", dir, "--nodes", "3", "--base-port", fmt.Sprint(base), "--no-chatter")
	defer b.end()
	args := []string{"sip", "trace", "--dir", dir, "--server", "n1", "--user", "alice", "--out", out}
	written := func() string {
		text, _ := os.ReadFile(out) // it may not exist yet
		return string(text)
	}

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var stdout, stderr strings.Builder
	ended := make(chan int, 1)
	a := newApp(&stdout, &stderr, "HOME="+t.TempDir())
	go func() { ended <- a.run(ctx, args) }()
	until(t, "all nodes trace", func() bool { return strings.Count(written(), " started\n") == 3 })
	for _, n := range b.nodes[1:] {
		alice := siptest.Dial(siptest.Options{Addr: n.SIP, User: "alice@contoso.test", Password: "parley",
			Timeout: time.Minute}).SignIn()
		if err := alice.Err(); err != nil {
			t.Fatal(err)
		}
		alice.Close()
		until(t, "the end of the connection", func() bool { return strings.Contains(written(), n.Node+" closed TCP") })
	}
	interrupt()
	if code := <-ended; code != 0 || !strings.Contains(stdout.String(), "wrote "+out) {
		t.Fatalf("exit code %d\n%s%s", code, &stdout, &stderr)
	}

	text := written()
	if !strings.Contains(text, "=== end (interrupted)") || strings.Contains(text, "alice") {
		t.Error(text)
	}
	senders := regexp.MustCompile(`\nREGISTER (?:.+\n)+?From: <(.+?)>`).FindAllStringSubmatch(text, -1)
	if len(senders) < 2 || senders[0][1] != senders[len(senders)-1][1] {
		t.Errorf("the nodes do not agree on a pseudonym: %q", senders)
	}
	if info, err := os.Stat(out); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("%v %v", info, err)
	}
	parley(t, 1, args...)
	if written() != text {
		t.Error("the file was overwritten")
	}
	log := strings.Join(audited(t, dir, "--kind", "trace_started").Await(1), "")
	if strings.Count(log, "sip:alice") != 1 {
		t.Errorf("the audit log has\n%s", log)
	}
	short := parley(t, 0, "sip", "trace", "--dir", dir, "--address", "::1", "--for", "1s", "--out", out+"2", "--json")
	if !strings.Contains(short, `"ended":"time"`) {
		t.Error(short)
	}
}
