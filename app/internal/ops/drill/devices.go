package drill

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	"parley/app/internal/ops/tab"
	"parley/log/event"
	"parley/sipfront/siptest"
	"parley/webfront/browser/pagestream"
)

// device is what a client of the crowd chats with.
type device interface {
	// post tries once to post the n-th message. It connects if it must, and after a lost connection to another node.
	post(n uint64, text string) error
	leave()
}

// phone is a SIP client.
type phone struct {
	crowd   *crowd
	at      int // in crowd.addrs
	options siptest.Options
	conn    *siptest.Client // nil: it has none
}

func (p *phone) post(n uint64, text string) (err error) {
	defer func() {
		if p.conn == nil {
			p.at = p.crowd.another(p.at)
		}
	}()
	if p.conn == nil {
		if err := p.crowd.resolve(p.at); err != nil {
			return err
		}
		if p.conn, err = p.crowd.connect(p.at, p.crowd.room, p.options); err != nil {
			return err
		}
	}
	switch status := p.conn.PostAs(1<<32+n, p.crowd.room, text); status {
	case 200:
		p.conn.Notices() // otherwise they would accumulate
		return nil
	case 0:
		p.conn.Close()
		p.conn = nil
		return errors.New("a post got no answer")
	default:
		return fmt.Errorf("a post got the SIP status %d", status)
	}
}

func (p *phone) leave() {
	if p.conn != nil {
		p.conn.SignOut()
		p.conn.Close()
	}
}

// window is a browser. It goes to the next node after each failure, as it would behind a load balancer.
type window struct {
	crowd   *crowd
	at      int // in crowd.pages
	tab     *tab.Tab
	hearing *atomic.Bool // whether the stream of its connection lasts; nil: it has none
}

func (c *crowd) newTab(user string, within time.Duration) *tab.Tab {
	return &tab.Tab{Address: user, Password: c.password, TLS: c.tls, Within: within}
}

func (w *window) post(n uint64, text string) (err error) {
	if w.hearing == nil || !w.hearing.Load() {
		err = w.connect()
	}
	if err == nil {
		err = w.tab.Post(w.crowd.roomID, strconv.FormatUint(n, 10), text)
	}
	if err != nil {
		w.hearing, w.at = nil, (w.at+1)%len(w.crowd.pages)
	}
	return err
}

func (w *window) connect() error {
	w.tab.HangUp()
	if err := w.crowd.resolve(w.at); err != nil {
		return err
	}
	if err := w.tab.SignIn(context.Background(), w.crowd.pages[w.at]); err != nil {
		return err
	}
	hearing := new(atomic.Bool)
	hearing.Store(true)
	w.hearing = hearing
	_, err := w.tab.Listen([]event.RoomID{w.crowd.roomID}, func(*pagestream.Told) {}, func() { hearing.Store(false) })
	return err
}

func (w *window) leave() {
	if w.hearing != nil {
		_ = w.tab.SignOut() // otherwise the sign-in ends with its account
	}
	w.tab.HangUp()
}
