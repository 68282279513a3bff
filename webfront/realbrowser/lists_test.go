package realbrowser

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

// Keys of WebDriver. A modifier is held until the end of the text.
const (
	altShiftDown = "\uE00A\uE008\uE015"
	downKey      = "\uE015"
)

const (
	browseRooms = `//nav//a[.="Browse rooms"]`
	listOptions = `//button[@aria-label="Options of the list"]`
)

// listed is the XPath of a room in a part of the list.
func listed(part, room string) string {
	return fmt.Sprintf(`//nav//ul[@aria-label="%s"]//a[@aria-label="%s"]`, part, room)
}

func (b *browser) choose(button, item string) {
	b.t.Helper()
	b.click(button)
	b.click(`//*[@role="menu"]/button[.="` + item + `"]`)
}

func (b *browser) lacks(selector string) {
	b.t.Helper()
	b.find(`/html[not(.` + selector + `)]`)
}

// office is a pool of three nodes behind one address, in which Bob has two devices and Alice uses a program.
type office struct {
	*nodes
	page    string
	devices [2]*browser
	alice   *http.Client
	keys    int
}

// admin runs a verb until the pool answers.
func (o *office) admin(args ...string) (out []byte) {
	o.t.Helper()
	o.devices[0].wait(strings.Join(args, " "), func() bool {
		var err error
		out, err = exec.Command(o.parley, append(args, "--dir", o.dir, "--json")...).Output()
		if exit, ok := err.(*exec.ExitError); ok && exit.ExitCode() != 3 {
			o.t.Fatalf("%q: %s", args, exit.Stderr)
		}
		return err == nil
	})
	return out
}

// ask sends a request of Alice until the pool answers, and returns the id in the answer.
func (o *office) ask(method, path string, in map[string]any) (id any) {
	o.t.Helper()
	body, _ := json.Marshal(in) // plain values
	o.devices[0].wait(method+" "+path, func() bool {
		req, _ := http.NewRequestWithContext(o.t.Context(), method, o.page+"chat/v1"+path, bytes.NewReader(body)) // the address is valid
		req.Header.Set("Content-Type", "application/json")
		res, err := o.alice.Do(req)
		if err != nil {
			return false
		}
		defer func() { _ = res.Body.Close() }()
		text, err := io.ReadAll(res.Body)
		if res.StatusCode/100 == 4 {
			o.t.Fatalf("%s %s: %s", method, path, text)
		}
		var answer struct{ ID any }
		_ = json.Unmarshal(text, &answer) // some answers are empty
		id = answer.ID
		return err == nil && res.StatusCode/100 == 2
	})
	return id
}

func (o *office) key() string {
	o.keys++
	return fmt.Sprint(o.keys)
}

func (o *office) post(room, text string) uint64 {
	o.t.Helper()
	return uint64(o.ask("POST", "/rooms/"+room+"/posts", map[string]any{"key": o.key(), "text": text}).(float64))
}

// room lets Alice create an open room, and returns its id.
func (o *office) room(name string, members ...string) string {
	o.t.Helper()
	return o.ask("POST", "/rooms", map[string]any{"name": name, "category": "General", "privacy": "open", "members": map[string]any{"add": members}}).(string)
}

// newOffice starts the pool, and signs in Alice and both devices of Bob.
func newOffice(t *testing.T) *office {
	t.Helper()
	p := start(t)
	o := &office{nodes: p.startPool(t)}
	o.page = o.front()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(o.read(filepath.Join(p.dir, "ca.pem"))))
	jar, _ := cookiejar.New(nil) // it never fails
	o.alice = &http.Client{Jar: jar, Timeout: 15 * time.Second, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
	for i := range o.devices {
		o.devices[i] = openLate(t, p, o.page)
		o.devices[i].quiet = true // the browser reports refusals and lost connections
		o.devices[i].click(`//button[.="Bob"]`)
	}
	o.ask("POST", "/session", map[string]any{"address": "alice", "password": "parley"})
	return o
}

func TestOwnRooms(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	o := newOffice(t)
	o.joining()
	o.writingDirectly()
	o.managing()
	o.unreadIsRight()
}

// joining takes an open room through the list, on both devices.
func (o *office) joining() {
	laptop, phone := o.devices[0], o.devices[1]
	o.room("devops", "bob")
	for _, b := range o.devices { // a page without a room opens the first one that it gets, and would read the mention
		b.click(listed("Rooms", "devops"))
		b.find(`//h1[.="devops"]`)
	}
	ops := o.room("ops")
	laptop.find(listed("Rooms to join", "Lobby"))
	o.post(ops, "@bob, can you sign this?")
	phone.find(listed("Rooms", "ops") + `[@aria-description="1 unread, mentions you"]`)
	laptop.click(`//nav//a[.="Mentions"]`)
	laptop.click(`//main//a[contains(., "can you sign this")][contains(., "Unread")]`)
	laptop.find(`//main/header//button[.="Join"]`)
	phone.lacks(listed("Rooms", "ops"))

	// The whole name wins, although only the other room is in the list. The arrows choose another.
	phone.enter(`//input[@type="search"]`, "ops"+enterKey)
	phone.find(`//h1[.="ops"]`)
	phone.enter(`//input[@type="search"]`, "ops"+downKey+enterKey)
	phone.find(`//h1[.="devops"]`)

	laptop.click(browseRooms)
	laptop.click(`//main//button[@aria-label="Join ops"]`)
	laptop.find(`//main//button[@aria-label="Leave ops"]`)
	o.post(ops, "first")
	o.post(ops, "second")
	phone.find(listed("Rooms", "ops") + `[@aria-description="2 unread"]`)
	phone.enter(box, altShiftDown)
	phone.find(`//h1[.="ops"]`)
	laptop.find(listed("Rooms", "ops") + `[not(@aria-description)]`)
	phone.click(`//article[contains(., "second")]`)
	phone.choose(`//article[contains(., "second")]//button[@aria-label="More actions"]`, "Mark as unread")
	for _, b := range o.devices {
		b.find(listed("Rooms", "ops") + `[@aria-description="1 unread"]`)
	}
	const more = `//main/header/button[@aria-label="More"]`
	phone.click(`//button[@aria-label="Favourite"]`)
	phone.choose(more, "Mute")
	laptop.find(listed("Favourites", "ops") + `[@aria-description="muted"]`)
	phone.click(`//button[@aria-label="People"]`)
	phone.find(`//aside[.//li[contains(., "Alice")][contains(., "Manager")]][.//li[contains(., "Bob")]]`)
	phone.choose(more, "Leave room")
	laptop.lacks(`//nav//a[@aria-label="ops"]`)
	phone.lacks(`//h1[.="ops"]`)
}

func (o *office) writingDirectly() {
	laptop, phone := o.devices[0], o.devices[1]
	direct := o.ask("POST", "/direct", map[string]any{"with": []string{"bob"}}).(string)
	o.post(direct, "got a minute?")
	phone.find(listed("Direct messages", "Alice") + `[starts-with(@aria-description, "1 unread")]/*[@data-count="1"]`)
	laptop.click(`//button[@aria-label="New message"]`)
	laptop.enter(`//input[@aria-label="Add people"]`, "Alice"+enterKey)
	laptop.answer("Open conversation")
	laptop.find(`//article[contains(., "got a minute?")]`)
	laptop.click(listed("Rooms", "devops"))
	laptop.find(`//h1[.="devops"]`)
	laptop.run(nil, `location.hash = arguments[0]`, o.room("Harbour")) // writing joins
	laptop.find(`//main/header//button[.="Join"]`)
	laptop.enter(box, "ahoy"+enterKey)
	phone.find(listed("Rooms", "Harbour"))
	laptop.click(`//button[@aria-label="People"]`)
	laptop.click(`//aside//button[.="Alice"]`)
	laptop.click(`//dialog//button[.="Send a message"]`)
	laptop.find(`//article[contains(., "got a minute?")]`)
}

// managing names people as users do, tries to leave a room without a manager, and disables it.
func (o *office) managing() {
	b := o.devices[0]
	o.admin("user", "new", "priya.n", "--display-name", "Priya Natarajan")
	o.admin("group", "new", "Platform")
	o.admin("room", "set", "devops", "--managers-set", "bob")
	b.click(listed("Rooms", "devops"))
	b.click(`//button[@aria-label="Settings"][not(@hidden)]`)
	const add = `//input[@aria-label="Add to members"]`
	b.enter(add, "platf")
	b.click(`//*[@role="option"][contains(., "Platform")]`)
	b.enter(add, "priya natarajan")
	b.click(`//fieldset[legend="Managers"]//button[@aria-label="Remove Bob"]`)
	b.answer("Save")
	b.find(`//dialog//*[@role="alert"][contains(., "needs a manager")]`)
	b.enter(`//input[@aria-label="Add to managers"]`, "bob"+enterKey)
	b.click(`//label[starts-with(., "Disabled")]/input`)
	b.answer("Save")
	o.devices[1].find(listed("Rooms", "devops") + `[@aria-description="Disabled"]`)
	if got := string(o.admin("room", "get", "devops")); !strings.Contains(got, "priya.n@") || !strings.Contains(got, "group:") {
		o.t.Errorf("the room is %s", got)
	}
}
