package realclient

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/auditlog"
)

const posts = 50 // in each direction

// Two users chat on two nodes, from sign-in to sign-out.
func TestTalkTCP(t *testing.T) { talk(t, "tcp") }

// The same over TLS, with a certificate that the client verifies with the pool's CA.
func TestTalkTLS(t *testing.T) {
	p := sandbox(t)
	pem, err := os.ReadFile(filepath.Join(p.dir, "ca.pem"))
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(pem) {
		t.Fatal("ca.pem has no certificate")
	}
	for _, n := range p.nodes {
		conn, err := tls.Dial("tcp", n.SIPS, &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS13})
		if err != nil {
			t.Fatalf("%s: TLS 1.3 to %s: %v", n.Node, n.SIPS, err)
		}
		if err := conn.Close(); err != nil {
			t.Error(err)
		}
	}
	talk(t, "tls")
}

func talk(t *testing.T, transport string) {
	p := sandbox(t)
	w, room := p.word(), p.newRoom(t)
	alice, bob := p.signIn(t, "alice", p.nodes[0], transport), p.signIn(t, "bob", p.nodes[1], transport)

	for _, c := range []*Client{alice, bob} {
		rooms := c.rooms()
		for _, want := range []string{"Lobby", "Operations", "Announcements"} {
			// In the demo category invitations and history are on, and only secret rooms are shown as private. The
			// plugin has no column for file upload.
			if got := rooms[want]; !slices.Equal(got, []string{"invite", "logged"}) {
				t.Errorf("%s sees %s with flags %v", c.name, want, got)
			}
		}
		if _, ok := rooms["Board"]; ok {
			t.Errorf("%s sees the secret room", c.name)
		}
	}

	alice.Join(room)
	alice.Send("say " + w + " hello")
	alice.Do("wait-msg-from alice ^" + w + " hello$")
	bob.Join(room)
	bob.Do("wait-msg-from alice ^" + w + " hello$") // from the history, so the history has arrived
	alice.Do("wait-user ^sip:bob@contoso.test$")
	bob.Do("wait-user ^sip:alice@contoso.test$")
	bob.Send("say " + w + " ready")
	alice.Do("wait-msg-from bob ^" + w + " ready$")
	bob.Do("wait-msg-from bob ^" + w + " ready$")

	// Both users post at the same time, as fast as possible.
	for i := range posts {
		alice.Send(fmt.Sprintf("say %s A %d", w, i+1))
		bob.Send(fmt.Sprintf("say %s B %d", w, i+1))
	}
	for _, c := range []*Client{alice, bob} {
		for _, who := range []string{"A", "B"} {
			c.Do(fmt.Sprintf("wait-msg ^%s %s %d$", w, who, posts))
			c.Do(fmt.Sprintf(`count-msg %d ^%s %s \d+$`, posts, w, who))
		}
	}
	live := heard(alice.fields(0, "msg"), room, w+" ")
	if other := heard(bob.fields(0, "msg"), room, w+" "); !reflect.DeepEqual(live, other) {
		t.Errorf("alice and bob see different orders:\n%v\n%v", live, other)
	}
	for _, who := range []struct{ letter, uri string }{{"A", "sip:alice@contoso.test"}, {"B", "sip:bob@contoso.test"}} {
		i := 0
		for _, m := range live {
			if rest, ok := strings.CutPrefix(m[1], w+" "+who.letter+" "); ok {
				if i++; rest != fmt.Sprint(i) || m[0] != who.uri {
					t.Fatalf("post %d of %s is %v", i, who.uri, m)
				}
			}
		}
		if i != posts {
			t.Errorf("%d posts of %s, not %d", i, who.uri, posts)
		}
	}

	// alice is shown as the manager of Operations.
	alice.Join("Operations")
	alice.Do("wait-user ^sip:alice@contoso.test$")
	bob.Join("Operations")
	alice.Do("wait-user ^sip:bob@contoso.test$")
	bob.Do("wait-user ^sip:alice@contoso.test$")
	want := map[string]string{"sip:alice@contoso.test": "op", "sip:bob@contoso.test": "-"}
	for _, c := range []*Client{alice, bob} {
		if got := c.roster(); !reflect.DeepEqual(got, want) {
			t.Errorf("%s sees %v in Operations, want %v", c.name, got, want)
		}
	}

	// A user who may not enter gets a refusal with the reason.
	dave := p.signIn(t, "dave", p.nodes[2], transport)
	dave.rooms()
	dave.Send("join Operations")
	dave.Do("wait-error Error joining chat room")
	if why := dave.fields(0, "error"); len(why) != 1 || len(why[0]) < 3 || strings.TrimSpace(why[0][2]) == "" {
		t.Errorf("dave is refused without a reason: %q", why)
	}
	if rows := dave.fields(0, "joined"); len(rows) > 0 {
		t.Errorf("dave is refused, and in %v", rows)
	}
	dave.Quit()

	// A user leaves, returns, and reads the messages. He answers first: his earlier posts have crossed some of alice's,
	// which are therefore unread, and which his new window would add to the history or count in a notice.
	bob.Use(room)
	alice.Use(room)
	bob.Send("say " + w + " bye")
	bob.Do("wait-msg-from bob ^" + w + " bye$")
	bob.Send("part " + room)
	bob.Expect("^parted\t" + room + "$")
	alice.Do("wait-user-gone ^sip:bob@contoso.test$")
	// Until the reply to the part has arrived, the plugin treats a join as a request to show the open room and sends
	// nothing. The client does not report the reply, but the list of rooms arrives after it.
	bob.rooms()
	alice.Send("say " + w + " meanwhile")
	alice.Do("wait-msg ^" + w + " meanwhile$")
	live = heard(alice.fields(0, "msg"), room, w+" ")
	before := bob.mark()
	bob.Join(room)
	bob.Do("wait-msg ^" + w + " meanwhile$")
	if history := heard(bob.fields(before, "msg"), room, ""); !reflect.DeepEqual(history, tailOf(live, 25)) {
		t.Errorf("bob reads the history\n%v\nwhile alice saw\n%v", history, tailOf(live, 25))
	}
	alice.Do("wait-user ^sip:bob@contoso.test$")

	// Signing out leaves the rooms.
	bob.Quit()
	alice.Do("wait-user-gone ^sip:bob@contoso.test$")
	alice.Quit()
	if rows := alice.fields(0, "error"); len(rows) > 0 {
		t.Errorf("alice saw errors: %q", rows)
	}

	// The log has the same messages as the clients.
	var logged [][2]string
	type post struct{ By, Body string }
	posts := auditlog.Decode[post](p.audited(t, "--room", room, "--kind", "posted"))
	for _, e := range posts.Where(func(e post) bool { return strings.HasPrefix(e.Body, w+" ") }).Await(len(live)) {
		logged = append(logged, [2]string{e.By, e.Body})
	}
	if !reflect.DeepEqual(logged, live) {
		t.Errorf("the log has\n%v\nalice saw\n%v", logged, live)
	}
}

// Users have the right access to the other rooms of the demo.
func TestRights(t *testing.T) {
	p := sandbox(t)
	carol := p.signIn(t, "carol", p.nodes[3], "tcp")
	if got := carol.rooms()["Board"]; !slices.Contains(got, "private") {
		t.Errorf("carol, a member, sees the secret room with flags %v", got)
	}
	carol.Join("Board")
	w := p.word()
	carol.Send("say " + w + " for the board only")
	carol.Do("wait-msg ^" + w + " for the board only$")

	carol.Join("Announcements") // an auditorium: carol may read, but is not a presenter
	carol.Send("say " + w + " may I?")
	carol.Expect("^error\tmessage\tAnnouncements\t")
	carol.expectRefusal("Announcements", "presenter")
	alice := p.signIn(t, "alice", p.nodes[0], "tcp")
	alice.rooms()
	alice.Join("Announcements")
	alice.Send("say " + w + " hear ye")
	carol.Do("wait-msg-from alice ^" + w + " hear ye$") // earlier posts have arrived by now
	if rows := heard(carol.fields(0, "msg"), "Announcements", w+" may I?"); len(rows) > 0 {
		t.Errorf("carol posted to an auditorium: %v", rows)
	}
	alice.Quit()
	carol.Quit()
}

// All texts arrive unchanged, whatever their characters.
func TestText(t *testing.T) {
	p := sandbox(t)
	alice, erin := p.signIn(t, "alice", p.nodes[0], "tcp"), p.signIn(t, "erin", p.nodes[1], "tcp")
	for _, c := range []*Client{alice, erin} {
		c.rooms()
		c.Join("Lobby")
	}
	w := p.word()
	for i, s := range []string{`<b>not bold</b> & "quoted" 'single' ]]> é€𝄞`, `first\nsecond`, strings.Repeat("0123456789", 700)} {
		before := erin.mark()
		alice.Send("say "+w+" "+s, fmt.Sprintf("say %s end %d", w, i))
		erin.Do(fmt.Sprintf("wait-msg ^%s end %d$", w, i))
		got := heard(erin.fields(before, "msg"), "Lobby", w+" ")
		if want := w + " " + strings.ReplaceAll(s, `\n`, "\n"); len(got) != 2 || got[0][1] != want {
			t.Errorf("alice typed %q, erin reads %q", want, got)
		}
	}
	// A text that is too long is refused, and the client shows the refusal.
	alice.Send("say " + strings.Repeat("x", 9000))
	alice.Expect("^error\tmessage\tLobby\t")
	alice.Quit()
	erin.Quit()
}

// Each message appears once, whether it comes live or with the history.
func TestJoinWhileOthersPost(t *testing.T) {
	const room, count = "Operations", 20 // Pidgin asks for the last 25
	p := sandbox(t)
	alice, bob := p.signIn(t, "alice", p.nodes[0], "tcp"), p.signIn(t, "bob", p.nodes[1], "tcp")
	alice.rooms()
	bob.rooms()
	alice.Join(room)
	w := p.word()
	for i := range count {
		alice.Send(fmt.Sprintf("say %s %d", w, i), fmt.Sprintf("wait-msg ^%s %d$", w, i))
	}
	bob.Join(room)
	bob.Do(fmt.Sprintf("wait-msg ^%s %d$", w, count-1))
	for i := range count {
		bob.Do(fmt.Sprintf("count-msg 1 ^%s %d$", w, i))
	}
	alice.Quit()
	bob.Quit()
}

// A client that connects again enters its open rooms, and reads what it has missed.
func TestReconnect(t *testing.T) {
	t.Run("after a lost connection", func(t *testing.T) { reconnect(t, false) })
	// pidgin-sipe goes offline with the same requests as it quits, so its open windows get the history again.
	t.Run("after going offline", func(t *testing.T) { reconnect(t, true) })
}

func reconnect(t *testing.T, signsOff bool) {
	p := sandbox(t)
	room, network := p.newRoom(t), balance(t, p.nodes[1].SIP)
	alice, bob := p.signIn(t, "alice", p.nodes[0], "tcp"), p.signIn(t, "bob", node{SIP: network.address}, "tcp")
	for _, c := range []*Client{alice, bob} {
		c.rooms()
		c.Join("Operations")
		c.Join(room)
	}
	alice.Do("wait-user ^sip:bob@contoso.test$")

	w := p.word()
	alice.Send("say " + w + " before you left")
	bob.Do("wait-msg ^"+w+" before you left$", "list-rooms") // the list follows the answer to the post
	copies := 0
	if signsOff {
		bob.Send("disconnect")
		copies = 1
	} else {
		network.cut()
	}
	bob.Expect("^signed-off$")
	alice.Do("wait-user-gone ^sip:bob@contoso.test$")
	alice.Send("say " + w + " while you were away")
	alice.Do("wait-msg ^" + w + " while you were away$")

	before := bob.mark()
	bob.Send("connect")
	bob.Do("wait-signed-on", "wait-msg ^"+w+" while you were away$")
	alice.Do("wait-user ^sip:bob@contoso.test$")
	alice.Send("say " + w + " welcome back")
	bob.Do("wait-msg ^" + w + " welcome back$")
	bob.Use(room)
	bob.Send("say " + w + " thank you")
	alice.Do("wait-msg-from bob ^" + w + " thank you$")
	bob.Do("wait-msg-from bob ^" + w + " thank you$")
	times := map[string]int{" before you left": copies, " while you were away": 1, " welcome back": 1, " thank you": 1}
	for text, want := range times {
		got := 0
		for _, m := range heard(bob.fields(before, "msg"), room, "") {
			if m[1] == w+text {
				got++
			}
		}
		if got != want {
			t.Errorf("bob reads %q %d times, want %d", text, got, want)
		}
	}
	alice.Use("Operations") // the other open room was joined again too
	alice.Do("wait-user ^sip:bob@contoso.test$")
	bob.Quit()
	alice.Quit()
}

// Changes of a room by an administrator are shown in the clients in the room, and the clients still work. A user who
// was removed sees that, gets an error for further posts, can leave the room, and can return later.
func TestAdministered(t *testing.T) {
	p := sandbox(t)
	const name = "Dry Dock"
	p.admin(t, "room", "new", name, "--category", "General", "--privacy", "closed", "--members-add", "alice,bob", "--managers-add", "alice")
	alice, bob := p.signIn(t, "alice", p.nodes[0], "tcp"), p.signIn(t, "bob", p.nodes[1], "tcp")
	w := p.word()
	for _, c := range []*Client{alice, bob} {
		c.rooms()
		c.Join(name)
	}
	alice.Do("wait-user ^sip:bob@contoso.test$")
	bob.Do("wait-user ^sip:bob@contoso.test$", "wait-user ^sip:alice@contoso.test$")
	if got := bob.occupants(name); got != "2" {
		t.Errorf("the list says that %s are in the room, want 2", got)
	}
	// putOut checks what a removed user sees, and then does.
	putOut := func(c *Client, what, reason string) {
		t.Helper()
		c.Use(name)
		c.Do("wait-user-gone ^sip:" + c.name + "@contoso.test$")
		before := c.mark()
		c.Send("say " + w + " " + what)
		c.Expect("^error\tmessage\t" + name + "\t")
		c.expectRefusal(name, reason)
		c.Send("part " + name)
		c.Expect("^parted\t" + name + "$")
		if rows := heard(c.fields(before, "msg"), name, ""); len(rows) != 1 {
			t.Errorf("%s, %s, hears more than the refusal: %v", c.name, what, rows)
		}
	}

	p.admin(t, "room", "set", name, "--members-remove", "bob")
	alice.Do("wait-user-gone ^sip:bob@contoso.test$")
	alice.Send("say " + w + " without bob")
	alice.Do("wait-msg ^" + w + " without bob$")
	putOut(bob, "put out", "not in this room")
	if got := bob.occupants(name); got != "1" { // this is also a round trip, so the reply to the part has arrived
		t.Errorf("the list says that %s are in the room, want 1", got)
	}
	bob.Send("join " + name)
	bob.Do("wait-error Error joining chat room")

	p.admin(t, "room", "set", name, "--members-add", "bob", "--managers-add", "bob")
	bob.Join(name)
	bob.Do("wait-msg ^" + w + " without bob$")
	alice.Do("wait-user ^sip:bob@contoso.test$")
	bob.Do("wait-user ^sip:bob@contoso.test$", "wait-user ^sip:alice@contoso.test$")
	for _, c := range []*Client{alice, bob} {
		if got, want := c.roster(), map[string]string{"sip:alice@contoso.test": "op", "sip:bob@contoso.test": "op"}; !reflect.DeepEqual(got, want) {
			t.Errorf("%s sees %v, want %v", c.name, got, want)
		}
	}
	bob.Send("say " + w + " back again")
	for _, c := range []*Client{alice, bob} {
		c.Do("wait-msg-from bob ^" + w + " back again$")
	}

	p.admin(t, "room", "set", name, "--disabled", "--force")
	putOut(alice, "disabled", "is disabled")
	putOut(bob, "disabled", "is disabled")
	for _, c := range []*Client{alice, bob} {
		if _, ok := c.rooms()[name]; ok {
			t.Errorf("%s still finds the disabled room", c.name)
		}
	}
	p.admin(t, "room", "set", name, "--disabled=false", "--privacy", "secret", "--members-remove", "bob", "--managers-remove", "bob", "--force")
	if got := alice.rooms()[name]; !slices.Contains(got, "private") {
		t.Errorf("alice sees the room that is secret now with flags %v", got)
	}
	if _, ok := bob.rooms()[name]; ok {
		t.Error("bob sees the room that is secret now")
	}
	alice.Join(name)
	alice.Do("wait-msg ^" + w + " back again$")
	p.admin(t, "room", "rm", name, "--force")
	putOut(alice, "removed", "there is no such room")
	alice.Join("Lobby") // the connection still works
	alice.Do("wait-user ^sip:alice@contoso.test$")
	alice.Quit()
	bob.Quit()
}

// expectRefusal waits until the server says in the window of a room why a post was not delivered. That line may
// come before or after the client's own error.
func (c *Client) expectRefusal(room, reason string) {
	c.t.Helper()
	await(c.t, c.name+" reads a refusal with the words "+reason, func() bool {
		return slices.ContainsFunc(c.fields(0, "msg"), func(f []string) bool {
			why, refused := strings.CutPrefix(f[3], "[parley] Not delivered: ")
			return f[0] == room && f[1] == serviceURI && refused && strings.Contains(why, reason)
		})
	})
}

// serviceURI is the server's own address.
const serviceURI = "sip:parley@contoso.test"

// admin runs a parley command as the administrator of the pool.
func (p *pool) admin(t *testing.T, args ...string) {
	t.Helper()
	if out, err := p.command(p.parley, append(args, "--dir", p.dir)...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", args, err, out)
	}
}

// occupants requests the list of rooms and returns the number of users that it shows for a room.
func (c *Client) occupants(room string) string {
	c.t.Helper()
	before := c.mark()
	c.rooms()
	for _, f := range c.fields(before, "room") {
		if f[0] == room {
			return f[2]
		}
	}
	return "none"
}

// After all tests the chain is valid on every node.
func TestLog(t *testing.T) {
	p := sandbox(t)
	if out, err := exec.Command(p.parley, "log", "verify", "--dir", p.dir).CombinedOutput(); err != nil {
		t.Errorf("log verify: %v\n%s", err, out)
	}
}

// audited selects the events that `parley log dump --json` prints with some options.
func (p *pool) audited(t *testing.T, options ...string) auditlog.Query[string] {
	return auditlog.Lines(t, func() string {
		cmd := p.command(p.parley, append([]string{"log", "dump", "--dir", p.dir, "--json"}, options...)...)
		var stderr bytes.Buffer
		cmd.Stderr = &stderr
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("log dump: %v\n%s", err, &stderr)
		}
		return string(out)
	})
}

// rooms requests the list of rooms and returns the flags of each room, sorted.
func (c *Client) rooms() map[string][]string {
	c.t.Helper()
	before := c.mark()
	c.Do("list-rooms")
	all := make(map[string][]string)
	for _, f := range c.fields(before, "room") {
		if _, twice := all[f[0]]; twice {
			c.t.Errorf("%s sees room %s twice", c.name, f[0])
		}
		if !strings.HasPrefix(f[1], "ma-chan://contoso.test/") {
			c.t.Errorf("room %s has the URI %s", f[0], f[1])
		}
		flags := strings.Split(f[3], ",")
		slices.Sort(flags)
		all[f[0]] = flags
	}
	return all
}

// roster returns the users in the current room with their flags.
func (c *Client) roster() map[string]string {
	c.t.Helper()
	before := c.mark()
	c.Send("users")
	c.mark()
	all := make(map[string]string)
	for _, f := range c.fields(before, "user") {
		if _, twice := all[f[1]]; twice {
			c.t.Errorf("%s sees %s twice", c.name, f[1])
		}
		all[f[1]] = f[2]
	}
	return all
}

// heard returns sender and text of all messages in a room that start with a prefix.
func heard(rows [][]string, room, prefix string) (all [][2]string) {
	for _, f := range rows {
		if f[0] == room && strings.HasPrefix(f[3], prefix) {
			all = append(all, [2]string{f[1], f[3]})
		}
	}
	return all
}

func tailOf[T any](s []T, n int) []T { return s[max(0, len(s)-n):] }
