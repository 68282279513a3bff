package realclient

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

// founded returns a pool with passwords, created by `parley pool init`, with a room for alice and bob. set has lines
// for the section sip of each node's configuration.
func founded(t *testing.T, nodes int, namespace, dir string, set ...string) *pool {
	t.Helper()
	return foundedWith(t, nodes, namespace, dir, "", set)
}

// foundedWith also adds lines to the top level of the configuration.
func foundedWith(t *testing.T, nodes int, namespace, dir, topLevel string, set []string) *pool {
	t.Helper()
	client, parley := programs(t)
	p := &pool{client: client, parley: parley, dir: dir, namespace: namespace, log: new(tail)}
	base, err := freeBase(nodes)
	if err != nil {
		t.Fatal(err)
	}
	p.admin(t, "pool", "init", "--nodes", fmt.Sprint(nodes), "--base-port", fmt.Sprint(base))
	for i := 1; i <= nodes; i++ {
		name := fmt.Sprint("n", i)
		file := filepath.Join(dir, name, "parley.yaml")
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		conf := strings.Replace(string(b), "\nsip:\n", "\nsip:\n  "+strings.Join(append(set, "max_connections: 1000"), "\n  ")+"\n", 1)
		if err := os.WriteFile(file, []byte(conf+topLevel), 0o644); err != nil {
			t.Fatal(err)
		}
		kill := p.serve(t, file)
		addr := func(service int) string { return fmt.Sprint("127.0.0.1:", base+10*i+service) }
		p.nodes = append(p.nodes, node{Node: name, SIP: addr(0), SIPS: addr(1), HTTPS: "https://" + addr(2), Data: "http://" + addr(4), kill: kill})
	}
	return p
}

// serve runs a node until the test ends. kill ends it earlier, without a warning.
func (p *pool) serve(t *testing.T, file string) (kill func()) {
	cmd := p.command(p.parley, "serve", "--config", file)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stderr = p.log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go io.Copy(p.log, bufio.NewReader(out)) //nolint:errcheck // until the node ends
	t.Cleanup(func() {
		if cmd.ProcessState != nil { // killed
			return
		}
		if err := cmd.Process.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) {
			t.Error(err)
		}
		stop := time.AfterFunc(stopTime, func() { _ = cmd.Process.Kill() })
		defer stop.Stop()
		if err := cmd.Wait(); err != nil || t.Failed() {
			t.Errorf("%s: %v\n%s", file, err, p.log)
		}
	})
	return func() { _, _ = cmd.Process.Kill(), cmd.Wait() }
}

// ready waits for the pool.
func (p *pool) ready(t *testing.T) {
	t.Helper()
	for deadline := time.Now().Add(readyTime); ; time.Sleep(200 * time.Millisecond) {
		out, err := p.command(p.parley, "user", "get", "--dir", p.dir).CombinedOutput()
		if err == nil {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("the pool is not ready: %v\n%s\n%s", err, out, p.log)
		}
	}
}

// furnish waits for the pool and creates its users and a room. password returns the password for a user's name; "" means none.
func (p *pool) furnish(t *testing.T, password func(user string) string) {
	t.Helper()
	p.ready(t)
	for _, u := range []string{"alice", "bob"} {
		args := []string{"user", "new", u}
		if pw := password(u); pw != "" {
			args = append(args, "--password", pw)
		}
		p.admin(t, args...)
	}
	p.admin(t, "category", "new", "Work", "--allowed-members-set", "alice,bob")
	p.admin(t, "room", "new", "Hall", "--category", "Work", "--privacy", "open")
}

// converse makes two signed-in users find the room, post at the same time, read each other's messages and sign out.
func converse(t *testing.T, p *pool, alice, bob *Client) {
	t.Helper()
	w := p.word()
	for _, c := range []*Client{alice, bob} {
		if _, ok := c.rooms()["Hall"]; !ok {
			t.Errorf("%s does not see the room", c.name)
		}
	}
	alice.Join("Hall")
	alice.Send("say " + w + " before")
	alice.Do("wait-msg ^" + w + " before$")
	bob.Join("Hall")
	bob.Do("wait-msg-from alice ^" + w + " before$") // history
	alice.Do("wait-user ^sip:bob@contoso.test$")
	for i := range posts {
		alice.Send(fmt.Sprintf("say %s A %d", w, i+1))
		bob.Send(fmt.Sprintf("say %s B %d", w, i+1))
	}
	for _, c := range []*Client{alice, bob} {
		for _, who := range []string{"A", "B"} {
			c.Do(fmt.Sprintf("wait-msg ^%s %s %d$", w, who, posts), fmt.Sprintf(`count-msg %d ^%s %s \d+$`, posts, w, who))
		}
	}
}

// leave signs both users out. The other one sees it.
func leave(t *testing.T, alice, bob *Client) {
	t.Helper()
	bob.Quit()
	alice.Do("wait-user-gone ^sip:bob@contoso.test$")
	alice.Quit()
	for _, c := range []*Client{alice, bob} {
		if rows := c.fields(0, "error"); len(rows) > 0 {
			t.Errorf("%s saw errors: %q", c.name, rows)
		}
	}
}

// registered returns the number of REGISTER requests that a node has received.
func (n *node) registered(t *testing.T) (count int) {
	t.Helper()
	r, err := http.Get(n.Data + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer r.Body.Close()
	for s := bufio.NewScanner(r.Body); s.Scan(); {
		if v, ok := strings.CutPrefix(s.Text(), `parley_sip_requests_total{method="REGISTER"} `); ok {
			if _, err := fmt.Sscan(v, &count); err != nil {
				t.Fatal(err)
			}
		}
	}
	return count
}

// Users of a pool sign in with NTLM on two nodes, over TCP and TLS, with names in different spellings. They post,
// register again and post again. A wrong password is reported.
func TestPassword(t *testing.T) {
	suite.Long(t)
	p := founded(t, 2, "", filepath.Join(t.TempDir(), "pool"), "register_expires: 10s")
	p.furnish(t, func(u string) string { return "Geheim-1-" + u })
	as := func(user, login string) []string { return []string{"-p", "Geheim-1-" + user, "-l", login} }
	alice := p.signIn(t, "alice", p.nodes[0], "tcp", as("alice", `CONTOSO\aLice`)...)
	bob := p.signIn(t, "bob", p.nodes[1], "tls", as("bob", "bob")...)
	converse(t, p, alice, bob)

	before := p.nodes[0].registered(t)
	for deadline := time.Now().Add(waitTime); p.nodes[0].registered(t) == before; time.Sleep(200 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("alice did not register again")
		}
	}
	w := p.word()
	alice.Send("say " + w + " still here")
	bob.Do("wait-msg-from alice ^" + w + " still here$")
	leave(t, alice, bob)

	wrong := p.launch(t, "alice", p.nodes[1], "tcp", "-p", "geheim")
	wrong.Do("wait-error Authentication failed")
}
