package processes

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/pooldir"
	"parley/internal/testutil/binaries"
	"parley/internal/testutil/freeport"
	"parley/internal/testutil/suite"
	"parley/log"
	"parley/log/event"
	"parley/raftnode"
)

var caseEvents = flag.Int("case.events", 12_000, "how many events the pool of TestCaseOfAMonth has")

// An auditor exports what two people wrote in three rooms in one month, out of a year, and verifies it. The test prints what this costs.
func TestCaseOfAMonth(t *testing.T) {
	suite.Long(t)
	bin := binaries.Dir(t)
	pool, err := pooldir.Init(filepath.Join(t.TempDir(), "pool"), pooldir.Options{Nodes: 1, Domain: "contoso.test", BasePort: freeport.Processes.Ports(t, 20)}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	c, err := pool.Nodes[0].Load(nil)
	if err != nil {
		t.Fatal(err)
	}
	began := time.Date(time.Now().Year()-1, 1, 1, 0, 0, 0, 0, time.UTC)
	want := yearOfPosts(t, c, *caseEvents, began)

	p := &drillPool{t: t, program: filepath.Join(bin, "parley"), dir: pool.Dir, nodes: []string{"n1"}, procs: map[string]*exec.Cmd{}, sip: map[string]string{}}
	p.start("n1")
	t.Cleanup(func() { p.kill("n1") })
	if t.Failed() {
		t.FailNow()
	}
	p.parley("projection", "wait", "--timeout", "30m", "--dir", p.dir)
	p.quiet("n1")
	first := p.procs["n1"] // a new process has not kept memory from this work
	if err := errors.Join(first.Process.Signal(syscall.SIGTERM), first.Wait()); err != nil {
		t.Fatal(err)
	}
	p.start("n1")
	p.quiet("n1")
	pid := p.procs["n1"].Process.Pid
	before := peak(pid)
	exported, cpu, verified, used := time.Hour, time.Hour, time.Hour, 0
	for range 3 {
		out := filepath.Join(t.TempDir(), "case")
		at, busy := time.Now(), worked(pid)
		p.parley("case", "export", "--dir", p.dir, "--room", "Room 0", "--room", "Room 1", "--room", "Room 2", "--user", "user0", "--user", "user1",
			"--with-rooms=false", "--selected-only=false",
			"--since", began.AddDate(0, 5, 0).Format(time.DateOnly), "--until", began.AddDate(0, 6, -1).Format(time.DateOnly), "--out", out)
		exported, cpu = min(exported, time.Since(at)), min(cpu, worked(pid)-busy)
		at = time.Now()
		used = max(used, verifyCase(t, filepath.Join(bin, "parley-verify"), filepath.Join(p.dir, "pool.vkey"), out, want))
		verified = min(verified, time.Since(at))
	}
	t.Logf("%d events, %d messages in the case. The fastest of 3: exported in %v with %v of CPU time, verified in %v. Most memory: the node has grown from %d MiB by %d MiB, parley-verify took %d MiB",
		*caseEvents, want, exported.Round(10*time.Millisecond), cpu, verified.Round(10*time.Millisecond), before>>10, (peak(pid)-before)>>10, used>>10)
}

// verifyCase verifies a case with a number of messages, and returns the most memory that this took, in KiB.
func verifyCase(t *testing.T, program, key, dir string, messages int) (used int) {
	t.Helper()
	verify := exec.Command(program, "--complete", "--key", key, dir)
	var said bytes.Buffer
	verify.Stdout, verify.Stderr = &said, &said
	if err := verify.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- verify.Wait() }()
	var err error
	for running := true; running; {
		select {
		case err = <-ended:
			running = false
		case <-time.After(time.Millisecond):
			used = max(used, peak(verify.Process.Pid)) // its usage after its end would have the memory of this process
		}
	}
	if line := fmt.Sprintf("\nrooms: 3 with %d messages\n", messages); err != nil || !strings.HasPrefix(said.String(), "proven: ") || !strings.Contains(said.String(), line) {
		t.Fatalf("%v, want %s\n%s", err, line, &said)
	}
	return used
}

// peak returns the most resident memory that a process has had, in KiB, and 0 if the system does not tell.
func peak(pid int) (kib int) {
	b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid)) // it may have ended
	_, rest, _ := strings.Cut(string(b), "VmHWM:")
	_, _ = fmt.Sscan(rest, &kib)
	return kib
}

// worked returns the CPU time of a process, in steps of 10 ms (proc_pid_stat(5)), and 0 if the system does not tell.
func worked(pid int) time.Duration {
	b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, rest, _ := strings.Cut(string(b), ") ")
	var user, system time.Duration
	if f := strings.Fields(rest); len(f) > 12 {
		_, _ = fmt.Sscan(f[11]+" "+f[12], &user, &system)
	}
	return (user + system) * 10 * time.Millisecond
}

// quiet waits until a node has nothing to do. After a long catch-up it still merges files.
func (p *drillPool) quiet(node string) {
	p.t.Helper()
	pid := p.procs[node].Process.Pid
	p.until("quiet node", 10*time.Minute, func() bool {
		before := worked(pid)
		time.Sleep(time.Second)
		return worked(pid)-before <= 50*time.Millisecond
	})
}

// yearOfPosts makes the data of a node whose log has a year of posts by 200 people in 50 rooms. It returns how many of them user0 and user1 have written
// in the first three rooms in June.
func yearOfPosts(t *testing.T, c config.Config, events int, began time.Time) (selected int) {
	t.Helper()
	const users, rooms, perBatch, each = 200, 50, 50, 5 // each user writes in five rooms
	const category = event.CategoryID("55555555-5555-4555-8555-555555555555")
	if err := os.MkdirAll(c.Data, 0o700); err != nil {
		t.Fatal(err)
	}
	l, err := log.Open(filepath.Join(c.Data, datadir.Log), log.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	}()
	user := func(i int) event.Principal { return event.Principal(fmt.Sprintf("sip:user%d@contoso.test", i)) }
	room := func(i int) event.RoomID { return event.RoomID(fmt.Sprintf("44444444-4444-4444-8444-%012d", i)) }
	june, july := event.Time(began.AddDate(0, 5, 0).UnixNano()), event.Time(began.AddDate(0, 6, 0).UnixNano())
	numbers := make([]uint64, rooms)
	draft := func(i int, at event.Time) event.Draft {
		switch {
		case i == 0:
			return event.Draft{Event: &event.PoolFormed{Domain: "contoso.test", PoolURI: "sip:parley@contoso.test"}}
		case i == 1:
			return event.Draft{Event: &event.CategoryCreated{Category: category, Info: event.CategoryInfo{Name: "General", Allowed: []event.Principal{"*"}, ChatHistory: true}}}
		case i < 2+users:
			return event.Draft{Event: &event.UserCreated{User: user(i - 2), Info: event.UserInfo{Enabled: true}}}
		case i < 2+users+rooms:
			i -= 2 + users
			return event.Draft{Meta: event.Meta{Room: room(i)}, Event: &event.RoomCreated{Info: event.RoomInfo{Name: fmt.Sprint("Room ", i), Category: category, Type: event.RoomNormal, Privacy: event.PrivacyOpen}}}
		}
		by := i % users
		in := (by/2 + i/users%each) % rooms
		if by < 2 && in < 3 && at >= june && at < july {
			selected++
		}
		numbers[in]++
		return event.Draft{Meta: event.Meta{By: user(by), Room: room(in), Node: "n1", Command: event.CommandID{0: 1, 8: byte(i), 9: byte(i >> 8), 10: byte(i >> 16), 11: byte(i >> 24)}},
			Event: &event.Posted{Endpoint: "e", MessageID: numbers[in], Text: fmt.Sprintf("A message of the length that people write: a sentence or two, with a number such as %d.", i)}}
	}
	every := event.Time(365*24*time.Hour) / event.Time(events/perBatch+2)
	b := event.Batch{Base: 1, At: event.Time(began.UnixNano())}
	seal := func() []byte {
		data, chain, err := b.Seal()
		if err != nil {
			t.Fatal(err)
		}
		b = event.Batch{Base: b.Base + event.Offset(len(b.Events)), At: b.At + every, Prev: chain}
		return data
	}
	var records []log.Record
	index := event.Index(0)
	for made := 0; made < events; {
		for range min(perBatch, events-made) {
			b.Events = append(b.Events, draft(made, b.At))
			made++
		}
		index++
		records = append(records, log.Record{Index: index, Term: 1, Data: seal()})
		if len(records) < 100 && made < events {
			continue
		}
		if err := l.Append(records); err != nil {
			t.Fatal(err)
		}
		if _, err := l.Commit(index); err != nil {
			t.Fatal(err)
		}
		records = nil
	}
	recovered := &event.PoolRecovered{Kept: []event.NodeID{"n1"}, After: b.At - every, Reason: "a log made for a test"}
	b.Events = []event.Draft{{Meta: event.Meta{By: event.NodePrincipal("n1"), Node: "n1"}, Event: recovered}}
	if err := raftnode.Restore(filepath.Join(c.Data, datadir.Raft), l, []raftnode.Server{{ID: "n1", Addr: c.Peers[0].Addr}}, seal()); err != nil {
		t.Fatal(err)
	}
	return selected
}
