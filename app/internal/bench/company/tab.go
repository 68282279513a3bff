package company

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"parley/app/internal/ops/tab"
	"parley/webfront/browser"
	"parley/webfront/browser/pagestream"
)

// web is the chat page in a browser.
type web struct {
	tab.Tab
	heard func(message)
	lost  func()

	onScreen []string // addresses of the people whose presence it shows
}

// peopleOnScreen is how many people a browser shows with their presence, as in its list of direct conversations.
const peopleOnScreen = 20

// newWeb returns the browser of a person. It shows the presence of the person's team and the next one.
func newWeb(m *Model, person int, trust *tls.Config) *web {
	var onScreen []string
	for i := range peopleOnScreen {
		onScreen = append(onScreen, User((person-person%teamSize+i)%m.Connected).Address())
	}
	return &web{Tab: tab.Tab{Address: User(person).Address(), Password: Password, TLS: trust, Within: answerWithin,
		Busy: func(retryAfter string) error { return busyFor(retryAfter) }}, onScreen: onScreen}
}

func (t *web) signIn(ctx context.Context, at Node, heard func(message), lost func()) error {
	t.heard, t.lost = heard, lost
	return t.SignIn(ctx, at.HTTPS)
}

func (t *web) join(rooms []int, had func(int) uint64) (unread []int, err error) {
	heard := t.heard // of this connection
	state, err := t.Listen(each(rooms, RoomID), func(told *pagestream.Told) {
		heard(message{roomOf(string(told.Room)), told.Message.ID, told.Message.Text})
	}, t.lost)
	if err != nil {
		return nil, err
	}
	if err := whileBusy(func() error { return t.Show(RoomID(rooms[0])) }); err != nil {
		return nil, err
	}
	if err := whileBusy(func() error { return t.Observe(t.onScreen) }); err != nil {
		return nil, err
	}
	newest := map[int]uint64{}
	for _, r := range state.Rooms {
		newest[roomOf(string(r.ID))] = r.Last
	}
	for _, room := range rooms {
		if last, listed := newest[room]; !listed || last > had(room) { // open rooms are not in the list
			unread = append(unread, room)
		}
	}
	return unread, nil
}

// whileBusy repeats a request of join while the pool is busy. Repeating all of join would open a second stream.
func whileBusy(request func() error) error {
	for {
		var pause busy
		if err := request(); !errors.As(err, &pause) {
			return err
		}
		time.Sleep(time.Duration(pause))
	}
}

func (t *web) history(room int, after uint64) (out []message, err error) {
	from := fmt.Sprintf("after=%d&limit=%d", after, page)
	if after == 0 { // would mean the newest
		from = fmt.Sprintf("before=%d&limit=%d", page+1, page)
	}
	var h browser.History
	err = t.Ask(http.MethodGet, "/rooms/"+string(RoomID(room))+"/history?"+from, nil, &h)
	for _, m := range h.Messages {
		out = append(out, message{room, m.ID, m.Text})
	}
	return out, err
}

func (t *web) post(key, room int, text string) error {
	return t.Post(RoomID(room), strconv.Itoa(key), text)
}

func (t *web) search(room int, word string) error {
	return t.Ask(http.MethodGet, "/messages?"+url.Values{"room": {string(RoomID(room))}, "text": {word}}.Encode(), nil, nil)
}

func (t *web) refresh() error { return nil }

func (t *web) hangUp() { t.HangUp() }
