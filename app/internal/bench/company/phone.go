package company

import (
	"context"
	"crypto/tls"
	"fmt"
	"runtime"
	"sync/atomic"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// phone is a SIP client.
type phone struct {
	user    event.Principal
	tls     *tls.Config
	conn    *siptest.Client
	pings   int
	refusal atomic.Pointer[busy] // of the present request
	local   string               // its own address; empty: any
	buddies *buddyList           // nil: it has no contacts
}

func newPhone(c *Crowd, person int) *phone {
	p := &phone{user: User(person), tls: c.tls}
	if runtime.GOOS == "linux" { // other systems have only one loopback address
		p.local = fmt.Sprintf("127.%d.%d.%d", 1+person>>15, person>>7&255, 1+person&127)
	}
	if c.plan.Contacts > 0 {
		p.buddies = &buddyList{crowd: c, contacts: c.model.contactsOf(person, c.plan.Contacts)}
	}
	return p
}

func roomURI(room int) string { return chat.RoomURI(Domain, RoomID(room)) }

func (p *phone) signIn(_ context.Context, at Node, heard func(message), lost func()) error {
	var notified func(*siptest.Message)
	if p.buddies != nil {
		notified = p.buddies.reset()
	}
	p.conn = siptest.Dial(siptest.Options{Addr: at.SIPS, TLS: p.tls, User: p.user.Address(), Password: Password, NTLM: true, Timeout: answerWithin,
		OnPost:    func(m *xccos.Post) { heard(message{roomOf(m.ChanURI), m.ChatID, m.Text}) },
		OnNotify:  notified,
		Local:     p.local,
		NoNotices: true,
		Hasty:     true,
		OnBusy:    func(retryAfter string) { p.refusal.Store(new(busyFor(retryAfter))) },
		OnEnd:     lost})
	p.conn.SignIn()
	if p.buddies != nil && p.conn.Err() == nil {
		p.buddies.subscribe(p.conn)
	}
	return p.outcome()
}

// outcome returns the error of the last request.
func (p *phone) outcome() error {
	if pause := p.refusal.Swap(nil); pause != nil {
		p.conn.ClearErr()
		return *pause
	}
	return p.conn.Err()
}

// join returns all rooms: its reply does not say which have new messages.
func (p *phone) join(rooms []int, _ func(int) uint64) ([]int, error) {
	reply := p.conn.BJoin(each(rooms, roomURI)...)
	if reply != nil && len(reply.Chans) != len(rooms) {
		return nil, fmt.Errorf("%s has joined %d of %d rooms", p.user, len(reply.Chans), len(rooms))
	}
	return rooms, p.outcome()
}

func (p *phone) history(room int, after uint64) (out []message, err error) {
	posts, _ := p.conn.HistoryFrom(roomURI(room), after+1, page)
	for _, m := range posts {
		out = append(out, message{room, m.ChatID, m.Text})
	}
	return out, p.outcome()
}

func (p *phone) post(key, room int, text string) error {
	status := p.conn.PostAs(1<<40+uint64(key), roomURI(room), text) // above the ids that the client gives to commands
	if err := p.outcome(); err != nil || status == 200 {
		return err
	}
	return fmt.Errorf("a post of %s got the SIP status %d", p.user, status)
}

func (p *phone) search(room int, word string) error {
	reply := p.conn.Command(xccos.CmdBCSearch, &xccos.Data{Chans: []xccos.ChanIB{{URI: roomURI(room)}}, Context: &xccos.BCQ{Text: &xccos.TextQuery{Words: word}}})
	if err := p.outcome(); err != nil || reply.Code == 200 {
		return err
	}
	return fmt.Errorf("a search of %s was refused with %d %s", p.user, reply.Code, reply.Text)
}

func (p *phone) refresh() error {
	p.conn.Write([]byte("\r\n\r\n"))
	if p.pings++; p.pings%7 == 0 { // within half of the default Session-Expires
		p.conn.Update()
	}
	return p.outcome()
}

func (p *phone) hangUp() {
	if p.conn != nil {
		p.conn.Close()
	}
}
