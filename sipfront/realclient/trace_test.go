package realclient

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

// A trace of pidgin-sipe has no word that it does not know, and no name or text.
func TestTraceOfPidginIsReadable(t *testing.T) {
	suite.Long(t)
	p := sandbox(t)
	ulrikeName := p.newUser(t, "ulrike", "Ulrike Zanzibar")
	viktorName := p.newUser(t, "viktor", "Viktor Zanzibar")
	file := filepath.Join(t.TempDir(), "ulrike.trace")
	trace := p.command(p.parley, "sip", "trace", "--dir", p.dir, "--user", ulrikeName, "--out", file)
	if err := trace.Start(); err != nil {
		t.Fatal(err)
	}
	defer trace.Process.Kill() //nolint:errcheck // it has ended, unless the test has failed
	await := func(text string, times int) string {
		t.Helper()
		for deadline := time.Now().Add(waitTime); ; time.Sleep(20 * time.Millisecond) {
			written, err := os.ReadFile(file)
			if strings.Count(string(written), text) >= times {
				return string(written)
			}
			if time.Now().After(deadline) {
				t.Fatalf("no %q in the trace: %v\n%s", text, err, written)
			}
		}
	}
	await(" started\n", len(p.nodes))

	ulrike := p.signIn(t, ulrikeName, p.nodes[2], "tcp")
	ulrike.rooms() // by then it has its list
	ulrike.AddBuddy(viktorName, "Zanzibar")
	ulrike.SetStatus("busy", "zanzibar")
	ulrike.IM("nobody", "zanzibar")
	ulrike.WaitUndelivered("nobody")
	ulrike.Join("Lobby")
	ulrike.Send("say zanzibar " + p.word())
	ulrike.Do("wait-msg ^zanzibar")
	ulrike.RemoveBuddy(viktorName, "Zanzibar")
	ulrike.rooms()
	ulrike.Quit()
	await(p.nodes[2].Node+" closed TCP", 1)
	if err := trace.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if err := trace.Wait(); err != nil {
		t.Fatal(err)
	}
	text := await("=== end (interrupted)", 1)
	await("<chat>[text]</chat>", 2)
	const unreadable = `\bword-[0-9a-f]{8}|SIP/2\.0 \d+ \[text\]`
	wrong := regexp.MustCompile(`(?i).*(` + unreadable + `|zanzibar|ulrike|viktor|contoso|lobby).*`)
	if lines := wrong.FindAllString(text, 40); lines != nil {
		t.Errorf("the trace has\n%s", strings.Join(lines, "\n"))
	}
}
