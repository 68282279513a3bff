package realclient

import (
	"crypto/tls"
	"encoding/json"
	"net/http"
	"net/http/cookiejar"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"parley/internal/testutil/webdriver"
)

// person uses one type of client.
type person struct {
	user, name string
	kind       clientTypes
	program    string
}

var (
	authors = []person{
		{"wendy", "Wendy West", fromWeb, "the web client"},
		{"otto", "Otto Bot", fromBot, "a bot"},
		{"paul", "Paul Price", fromPidgin, "pidgin-sipe"},
		{"bert", "Bert Brown", fromBaresip, "baresip"},
		{"lars", "Lars Lund", fromLinphone, "Linphone"},
	}
	readers = []person{
		{"pia", "Pia Park", fromPidgin, "pidgin-sipe"},
		{"bea", "Bea Bell", fromBaresip, "baresip"},
		{"lina", "Lina Lee", fromLinphone, "Linphone"},
		{"cora", "Cora Cole", fromWeb, "Chromium"},
	}
)

func addresses(people []person) string {
	var all []string
	for _, p := range people {
		all = append(all, p.user)
	}
	return strings.Join(all, ",")
}

type author struct {
	person
	sender
	api           *tab
	conversations []conversation
}

type reader struct {
	person
	screen
	reconnect func() // after the connection is lost; nil: the program does that by itself
}

// conversation is a room or a direct conversation of one author.
type conversation struct {
	place   places
	name    string
	readers []*reader
	id      func() string // of its room
}

func (c conversation) users() (all []string) {
	for _, r := range c.readers {
		all = append(all, r.user)
	}
	return all
}

// address returns where a softphone writes.
func (c conversation) address() string {
	switch c.place {
	case inDirect:
		return sipURI(c.readers[0].user)
	case inGroup:
		return sipURI("direct-" + c.id())
	}
	return sipURI("room-" + c.id())
}

// office is a pool of three nodes with real clients. The authors use the first node. The readers use the second one,
// through a load balancer that has the third one in reserve.
type office struct {
	t       *testing.T
	pool    *pool
	driver  string // URL of chromedriver
	authors []*author
	readers []*reader
}

func openOffice(t *testing.T) *office {
	t.Helper()
	p := founded(t, 3, "", filepath.Join(t.TempDir(), "pool"))
	driver, stop, err := webdriver.Start()
	check(t, err)
	t.Cleanup(stop)
	o := &office{t: t, pool: p, driver: driver}
	p.ready(t)
	p.admin(t, "category", "new", "Work", "--allowed-members-add", "*", "--creators-add", "*", "--file-upload",
		"--direct-conversations", "--invitations")
	for _, who := range readers {
		p.admin(t, "user", "new", who.user, "--display-name", who.name, "--password", secret)
		o.readers = append(o.readers, &reader{person: who})
	}
	for _, who := range authors {
		p.admin(t, "user", "new", who.user, "--display-name", who.name, "--password", secret)
		o.authors = append(o.authors, &author{person: who})
	}
	p.admin(t, "group", "new", "Authors", "--members-add", addresses(authors))
	p.admin(t, "group", "new", "Readers", "--members-add", addresses(readers))
	o.addUnreachable()
	hall := o.newRoom(inRoom, "Hall")
	for _, a := range o.authors {
		o.startAuthor(a, hall)
	}
	front := node{SIP: balance(t, p.nodes[1].SIP, p.nodes[2].SIP).address,
		HTTPS: "https://" + balance(t, p.nodes[1].HTTPS, p.nodes[2].HTTPS).address}
	for _, r := range o.readers {
		o.startReader(r, front, hall)
	}
	return o
}

// newRoom creates a room for the readers and the authors. The authors manage it, so that they may pin.
func (o *office) newRoom(place places, name string) conversation {
	var room struct{ ID string }
	created := o.pool.tells(o.t, "room", "new", name, "--category", "Work", "--invitations", "false", "--json",
		"--members-set", "Authors,Readers", "--managers-set", addresses(authors))
	check(o.t, json.Unmarshal([]byte(created), &room))
	return conversation{place: place, name: name, readers: o.readers, id: func() string { return room.ID }}
}

// signInByAPI signs a user in without a browser.
func (n *node) signInByAPI(t *testing.T, user string) *tab {
	jar, err := cookiejar.New(nil)
	check(t, err)
	via := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	t.Cleanup(via.CloseIdleConnections)
	api := &tab{t: t, client: &http.Client{Jar: jar, Transport: via}, url: n.HTTPS}
	has(t, api.signIn(user, secret), "200 ")
	return api
}

// direct returns the direct conversation of a user with some readers. The first call of its id finds or creates it.
func (o *office) direct(api *tab, place places, with ...*reader) conversation {
	c := conversation{place: place, readers: with}
	c.name = "the conversation with " + strings.Join(c.users(), ", ")
	c.id = sync.OnceValue(func() string {
		answer := api.ask("POST", "/chat/v1/direct", map[string]any{"with": c.users()})
		_, body, _ := strings.Cut(answer, " ")
		var room struct{ ID string }
		if err := json.Unmarshal([]byte(body), &room); err != nil || room.ID == "" {
			o.t.Fatalf("%s: %s", c.name, answer)
		}
		return room.ID
	})
	return c
}

func (o *office) startAuthor(a *author, hall conversation) {
	t, at, api := o.t, o.pool.nodes[0], o.pool.nodes[0].signInByAPI(o.t, a.user)
	a.api, a.conversations = api, []conversation{hall}
	for _, r := range o.readers {
		a.conversations = append(a.conversations, o.direct(api, inDirect, r))
	}
	a.conversations = append(a.conversations, o.direct(api, inGroup, o.readers...),
		o.newRoom(inOtherRoom, "Desk of "+a.user))
	switch a.kind {
	case fromWeb:
		a.sender = &webSender{openPage(t, o.driver, at.HTTPS, a.user)}
		a.conversations = append(a.conversations, conversation{place: inNewRoom, name: "Project", readers: o.readers})
	case fromBot:
		a.sender = &botSender{t: t, api: api, user: a.user, tokens: map[string]string{}, ids: map[string]uint64{}}
	case fromPidgin:
		a.sender = &pidginSender{o.pool.signIn(t, a.user, at, "tcp", "-p", secret), map[string]bool{}}
	case fromBaresip:
		var contacts []string
		for _, c := range a.conversations {
			contacts = append(contacts, c.address())
		}
		for _, user := range unreachable {
			contacts = append(contacts, sipURI(user))
		}
		phone, control := launchBaresip(t, a.user, secret, at.SIP, contacts...)
		a.sender = &baresipSender{peer: phone, control: control, contacts: contacts}
	case fromLinphone:
		a.sender = &linphoneSender{registeredLinphone(t, a.user, at.SIP)}
	}
}

// startReader signs a reader in, who then joins the hall.
func (o *office) startReader(r *reader, at node, hall conversation) {
	t := o.t
	joined := func(phone *transcript) {
		await(t, r.program+" is in the hall", func() bool { return len(phone.unread(hall)) > 0 })
		phone.markRead()
		r.screen = phone
	}
	switch r.kind {
	case fromWeb:
		r.screen = &pageScreen{page: openPage(t, o.driver, at.HTTPS, r.user), read: map[string]int{}}
		r.unread(hall)
	case fromPidgin:
		c := o.pool.signIn(t, r.user, at, "tcp", "-p", secret)
		c.rooms()
		c.Join(hall.name)
		r.screen = pidginScreen(c)
		r.reconnect = func() {
			c.Expect("^signed-off$")
			c.connectAgain()
		}
	case fromBaresip:
		phone, control := launchBaresip(t, r.user, secret, at.SIP, hall.address())
		baresipDoes(t, control, "message", "join")
		joined(phoneScreen(phone, baresipMessage))
		// By itself it would register again only after two minutes. TestLeftAlone waits for that.
		r.reconnect = func() { baresipDoes(t, control, "uanew", baresipAccount(r.user, secret, at.SIP)) }
	case fromLinphone:
		phone := registeredLinphone(t, r.user, at.SIP)
		phone.write("chat " + hall.address() + " join")
		joined(phoneScreen(phone, linphoneMessage))
	}
}

func registeredLinphone(t *testing.T, user, server string) *peer {
	return awaitLinphone(t, startLinphone(t, user, secret, server))
}

func awaitLinphone(t *testing.T, phone *peer) *peer {
	await(t, "Linphone is registered", func() bool {
		phone.write("status register")
		return strings.Contains(phone.out.String(), "registered, identity=")
	})
	return phone
}
