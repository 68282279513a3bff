package cli

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"parley/app/internal/cli/server"
	"parley/app/internal/datadir/stopped"
	"parley/internal/testutil/freeport"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// killedPool runs a pool of three nodes, in which a user posts, and kills it at the moment of the last answer. It
// returns the data directories and the acknowledged posts.
func killedPool(t *testing.T) (data, acked []string) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "box")
	base := freeport.Program.Ports(t, 30) - 10
	cmd := exec.Command("parley", "sandbox", "--json", "--dir", dir, "--nodes", "3", "--base-port", fmt.Sprint(base), "--no-chatter")
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	kill := func() {
		_ = cmd.Process.Signal(syscall.SIGKILL) // it may already have ended
		_ = cmd.Wait()
	}
	t.Cleanup(kill)
	for lines := bufio.NewScanner(out); lines.Scan() && !strings.HasPrefix(lines.Text(), `{"ready":`); {
		var n server.NodeLine
		if err := json.Unmarshal(lines.Bytes(), &n); err != nil {
			t.Fatalf("%v in %s", err, lines.Text())
		}
		data = append(data, n.Data)
	}
	lobby := ""
	for line := range strings.Lines(parley(t, 0, "room", "get", "--dir", dir, "--json")) {
		var r struct{ Name, Room string }
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			t.Fatal(err)
		}
		if r.Name == "Lobby" {
			lobby = r.Room
		}
	}
	c := siptest.Dial(siptest.Options{Addr: fmt.Sprintf("127.0.0.1:%d", base+10), User: "alice@contoso.test", Password: "parley",
		Epid: "00000000a11c", Timeout: time.Minute, OnPost: func(*xccos.Post) {}}).SignIn()
	defer c.Close()
	c.Join(lobby)
	for i := range 30 {
		text := fmt.Sprintf("evidence %d.", i)
		if st := c.Post(lobby, text); st != 200 {
			t.Fatalf("post %d: %d, %v", i, st, c.Err())
		}
		acked = append(acked, text)
	}
	kill()
	return data, acked
}

// After all nodes were killed, their directories show everything that was acknowledged, and a lost end of a log is detected.
func TestKilledPool(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a pool")
	}
	t.Parallel()
	data, acked := killedPool(t)
	with := func(dirs []string, verb ...string) (args []string) {
		for _, d := range dirs {
			verb = append(verb, "--data", d)
		}
		return verb
	}
	missing := func(dump string) (out []string) {
		for _, text := range acked {
			if !strings.Contains(dump, text) {
				out = append(out, text)
			}
		}
		return out
	}
	for _, dirs := range [][]string{data, data[:2], data[1:], {data[2], data[0]}} {
		if m := missing(parley(t, 0, with(dirs, "log", "dump", "--json")...)); m != nil {
			t.Errorf("acknowledged, but not shown from %d directories: %v", len(dirs), m)
		}
		var res stopped.Result
		if err := json.Unmarshal([]byte(parley(t, 0, with(dirs, "log", "verify", "--json")...)), &res); err != nil || !res.OK || res.Last == 0 {
			t.Errorf("%+v, %v", res, err)
		}
		if s := parley(t, 0, with(dirs, "log", "state", "--at", fmt.Sprint(res.Last), "--room", "Lobby")...); !strings.Contains(s, acked[len(acked)-1]) {
			t.Errorf("the last acknowledged post is not on the screen:\n%s", s)
		}
	}
	parley(t, 1, with([]string{data[0], data[0]}, "log", "verify")...)
	// One of the nodes was the leader, so it knew that everything was committed.
	if !slices.ContainsFunc(data, func(d string) bool { return missing(parley(t, 0, "log", "dump", "--json", "--data", d)) == nil }) {
		t.Error("no single directory shows everything that was acknowledged")
	}

	var cut []string
	for _, d := range data {
		to := filepath.Join(t.TempDir(), "cut")
		if err := os.CopyFS(to, os.DirFS(d)); err != nil {
			t.Fatal(err)
		}
		logs, err := filepath.Glob(filepath.Join(to, "log", "*.log"))
		if err != nil || len(logs) == 0 {
			t.Fatalf("%v, %v", logs, err)
		}
		info, err := os.Stat(logs[len(logs)-1])
		if err == nil {
			err = os.Truncate(logs[len(logs)-1], info.Size()-5000)
		}
		if err != nil {
			t.Fatal(err)
		}
		parley(t, 4, "log", "verify", "--data", to)
		cut = append(cut, to)
	}
	parley(t, 4, with(cut, "log", "verify")...)
	// Without their records of the log's length, two of the directories look undamaged when checked alone, but the
	// third one proves the loss.
	for _, d := range cut[1:] {
		if err := os.Remove(filepath.Join(d, "raft", "reach")); err != nil {
			t.Fatal(err)
		}
	}
	parley(t, 4, with([]string{data[0], cut[1], cut[2]}, "log", "verify")...)
}
