package realclient

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

// twoMachines returns two network namespaces with a cable between them. Their addresses are 10.9.0.1 and 10.9.0.2.
func twoMachines(t *testing.T) (server, desk string) {
	t.Helper()
	if _, err := exec.LookPath("ip"); err != nil || os.Getuid() != 0 {
		const why = "network namespaces need root and iproute2"
		if os.Getenv("CI") == "true" {
			t.Fatal(why)
		}
		t.Skip(why)
	}
	server, desk = fmt.Sprint("parley-server-", os.Getpid()), fmt.Sprint("parley-desk-", os.Getpid())
	ip := func(args ...string) { must(t, exec.Command("ip", args...)) }
	for _, name := range []string{server, desk} {
		ip("netns", "add", name)
		t.Cleanup(func() { ip("netns", "delete", name) })
	}
	ip("-n", server, "link", "add", "eth0", "type", "veth", "peer", "name", "eth0", "netns", desk)
	for i, name := range []string{server, desk} {
		ip("-n", name, "address", "add", fmt.Sprintf("10.9.0.%d/24", i+1), "dev", "eth0")
		ip("-n", name, "link", "set", "eth0", "up")
		ip("-n", name, "link", "set", "lo", "up")
	}
	return server, desk
}

// pidgin-sipe on another machine opens 200 rooms. It asks for all their histories at once, and repeats no request. With
// the defaults it is not slowed down, and with a small burst it only waits.
func TestManyRooms(t *testing.T) {
	suite.Long(t)
	t.Run("defaults", func(t *testing.T) { openManyRooms(t, false) })
	t.Run("slowed down", func(t *testing.T) { openManyRooms(t, true, "request_burst: 40") })
}

func openManyRooms(t *testing.T, wantSlowed bool, settings ...string) {
	const rooms, address = 200, "10.9.0.1:5060"
	programs(t)
	server, desk := twoMachines(t)
	t.Setenv("PARLEY_LISTEN_SIP", address)
	t.Setenv("PARLEY_LIMITS_EXEMPT_LOOPBACK", "true") // the default
	p := founded(t, 1, server, filepath.Join(t.TempDir(), "pool"), settings...)
	p.furnish(t, func(user string) string {
		if user == "bob" {
			return domainPassword
		}
		return secret
	})
	p.admin(t, "category", "set", "Work", "--creators-add", "bob")
	atServer := &domain{namespace: server}
	bob := atServer.tab(t, p.nodes[0].HTTPS).open("bob")
	keepStreamFlowing := func() {
		for len(bob.told) > 0 {
			<-bob.told
		}
	}
	var ids, joins []string
	for i := range rooms {
		made := bob.ask("POST", "/chat/v1/rooms",
			map[string]string{"name": fmt.Sprint("Room", i), "category": "Work", "privacy": "open"})
		_, body, _ := strings.Cut(made, " ")
		var room struct{ ID string }
		if err := json.Unmarshal([]byte(body), &room); err != nil || room.ID == "" {
			t.Fatalf("room %d: %s", i, made)
		}
		has(t, bob.enter(room.ID), "200 ")
		ids = append(ids, room.ID)
		joins = append(joins, "join ma-chan://contoso.test/"+room.ID)
		keepStreamFlowing()
	}

	atDesk := *p
	atDesk.namespace = desk
	alice := atDesk.signIn(t, "alice", node{SIP: address}, "tcp", "-p", secret)
	alice.Do("list-rooms") // until the chat session is up
	seesAll := func(text string, postsPerRoom int, open ...string) {
		t.Helper()
		for i, id := range ids {
			has(t, bob.post(id, fmt.Sprint(text, "Room", i)), `"id":`)
			keepStreamFlowing()
		}
		before := alice.mark()
		alice.Send(open...)
		for range rooms * postsPerRoom {
			alice.Expect("^msg\t")
		}
		shown := map[string]bool{}
		for _, f := range alice.fields(before, "msg") {
			shown[f[0]] = shown[f[0]] || f[3] == text+f[0]
		}
		for i := range rooms {
			if !shown[fmt.Sprint("Room", i)] {
				t.Fatalf("Room%d does not show its history", i)
			}
		}
	}
	seesAll("history of ", 1, joins...)
	alice.Do("list-rooms") // the list follows the answers to all histories
	alice.Send("disconnect")
	alice.Do("wait-signed-off")
	// A message from before the pool has recorded that she left would be marked as a possible repeat.
	p.audited(t, "--user", "alice", "--kind", "parted").Await(rooms)
	seesAll("missed in ", 2, "connect") // the open rooms are joined at the sign-in, with their whole history
	alice.Quit()

	metrics := atServer.tab(t, p.nodes[0].Data).ask("GET", "/metrics", nil)
	counted := func(name string) bool { return regexp.MustCompile(`(?m)^` + name + ` [1-9]`).MatchString(metrics) }
	if !counted("parley_sip_challenges_total") {
		t.Error("the client was not challenged")
	}
	if slowed := counted("parley_sip_slowed_total"); slowed != wantSlowed {
		t.Errorf("the client was slowed down: %v", slowed)
	}
}
