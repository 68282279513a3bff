package ownbuild

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"parley/app/internal/apiclient"
	"parley/internal/testutil/freeport"
	"parley/internal/testutil/suite"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

//suite:slow it compiles the program again
//suite:cost long=500

// sandbox is a pool of one node, and the program that runs it.
type sandbox struct {
	t        *testing.T
	program  string
	dir      string
	basePort int
}

// start runs the sandbox until the returned function is called.
func (s *sandbox) start() (stop func()) {
	s.t.Helper()
	cmd := exec.Command(s.program, "sandbox", "--json", "--no-chatter", "--dir", s.dir, "--nodes", "1",
		"--base-port", fmt.Sprint(s.basePort))
	cmd.Stderr = s.t.Output()
	out, err := cmd.StdoutPipe()
	if err != nil {
		s.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		if err := errors.Join(cmd.Process.Signal(syscall.SIGTERM), cmd.Wait()); err != nil {
			s.t.Errorf("stop the sandbox: %v", err)
		}
	})
	s.t.Cleanup(stop)
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), `{"ready":`) {
			return stop
		}
	}
	s.t.Fatal("the sandbox ended before it was ready")
	return nil
}

// try runs a command against the sandbox, and returns all its output.
func (s *sandbox) try(args ...string) (string, error) {
	out, err := exec.CommandContext(s.t.Context(), s.program, append(args, "--dir", s.dir)...).CombinedOutput()
	return string(out), err
}

// run is try for a command that must succeed.
func (s *sandbox) run(args ...string) string {
	s.t.Helper()
	out, err := s.try(args...)
	if err != nil {
		s.t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return out
}

// output returns a function that runs a command, whatever its exit code.
func (s *sandbox) output(args ...string) func() string {
	return func() string { return fmt.Sprint(s.try(args...)) }
}

// post lets alice post in the lobby.
func (s *sandbox) post(text string) {
	s.t.Helper()
	var lobby struct{ Room string }
	if err := json.Unmarshal([]byte(s.run("room", "get", "Lobby", "--json")), &lobby); err != nil {
		s.t.Fatal(err)
	}
	client := siptest.Dial(siptest.Options{Addr: fmt.Sprintf("127.0.0.1:%d", s.basePort+10), User: "alice@contoso.test",
		Password: "parley", Epid: "00000000a11c", Timeout: time.Minute, OnPost: func(*xccos.Post) {}}).SignIn()
	defer client.Close()
	client.Join(lobby.Room)
	if status := client.Post(lobby.Room, text); status != 200 {
		s.t.Fatalf("post: %d, %v", status, client.Err())
	}
}

// adapters returns the answer to GET /node/adapters, from which the console takes its list.
func (s *sandbox) adapters() string {
	s.t.Helper()
	var adapters json.RawMessage
	client, err := apiclient.New(apiclient.Options{Dir: s.dir})
	if err == nil {
		err = client.Do(s.t.Context(), apiclient.Get(nil, "node", "adapters"), &adapters)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	return string(adapters)
}

// textFiles returns the files of the adapter in a directory, one after the other.
func textFiles(t *testing.T, dir string) (text string) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "*.txt"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		text += readFile(t, name)
	}
	return text
}

func contains(t *testing.T, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("want %q in:\n%s", want, got)
	}
}

// eventually waits until the result of get contains want.
func eventually(t *testing.T, get func() string, want string) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(200 * time.Millisecond) {
		got := get()
		if strings.Contains(got, want) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("want %q in:\n%s", want, got)
		}
	}
}

func TestOwnAdapter(t *testing.T) {
	suite.Long(t) // it compiles all our packages again, as a dependency of another module
	programs, dir := buildExample(t), t.TempDir()
	own := &sandbox{t: t, program: filepath.Join(programs, "chat"), dir: filepath.Join(dir, "pool"),
		basePort: freeport.OwnBuild.Ports(t, 10) - 10}
	stock := &sandbox{t: t, program: filepath.Join(programs, "parley"), dir: own.dir, basePort: own.basePort}
	archive := filepath.Join(dir, "archive")
	archived := func() string { return textFiles(t, archive) }
	feedSet := []string{"feed", "set", "--adapter", "lines", "--every", "0s",
		"--option", "dir=" + archive, "--option", "upper=true"}

	stop := own.start()
	unwrappedHelp := strings.Join(strings.Fields(own.run("feed", "set", "--help")), " ")
	contains(t, unwrappedHelp, "external, lines;")
	contains(t, own.adapters(), `{"name":"lines","built_in":false,"files":true}`)
	contains(t, own.output(append(feedSet, "plain", "--option", "lower=true")...)(), "lower")
	own.run(append(feedSet, "plain")...)
	own.post("sell at noon")
	eventually(t, archived, `"SELL AT NOON"`)
	eventually(t, own.output("feed", "deliveries", "plain"), ".txt")

	replayed := filepath.Join(dir, "replayed")
	own.run("feed", "replay", "plain", "--out", replayed)
	if got, want := textFiles(t, replayed), archived(); got != want {
		t.Errorf("replayed %q, want %q", got, want)
	}

	// The verifier does not know the format, and must not confirm what it cannot read.
	proof := filepath.Join(dir, "proof")
	own.run("feed", "prove", "--feed", "plain", "--out", proof)
	key := filepath.Join(own.dir, "pool.vkey")
	verdict, err := exec.Command(filepath.Join(programs, "parley-verify"), "--key", key, proof).CombinedOutput()
	if err == nil {
		t.Errorf("the proof was confirmed: %s", verdict)
	}
	contains(t, string(verdict), `does not know the adapter "lines"`)
	stop()

	// A node without the adapter says so, and the feed skips nothing.
	stop = stock.start()
	const lacks = `the program of node n1 has no adapter "lines"`
	eventually(t, stock.output("doctor"), lacks)
	stock.post("buy at one")
	eventually(t, stock.output("feed", "list"), lacks)
	contains(t, stock.output(append(feedSet, "other")...)(), `there is no adapter "lines"`)
	stop()

	own.start()
	eventually(t, archived, `"BUY AT ONE"`)
}
