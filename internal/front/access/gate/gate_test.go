package gate_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/files"
	"parley/projections/history"
	"parley/webfront/admin/admintest"
)

var (
	root  = chat.Origin{By: "admin:root", Node: "n1", Trusted: true}
	alice = chat.Origin{By: "sip:alice@contoso.test", Endpoint: "a", Node: "n1", Incarnation: 1}
	bob   = chat.Origin{By: "sip:bob@contoso.test", Endpoint: "b", Node: "n1", Incarnation: 1}

	errNoLeader = chat.Refuse(chat.CodeUnavailable, "no leader")
)

// pool has a closed room in which alice has posted "one", "two" and "three". bob is a member too.
type pool struct {
	*admintest.Pool
	t    *testing.T
	room event.RoomID
}

func (p *pool) Submit(r chat.Request, done func(chat.Outcome, error)) {
	done(p.Pool.Submit(context.Background(), r))
}

func newPool(t *testing.T) *pool {
	p := &pool{Pool: admintest.New(t, ""), t: t}
	var members []event.Access
	for _, o := range []chat.Origin{alice, bob} {
		p.Must(t, root, &chat.CreateUser{User: o.By, Info: event.UserInfo{Enabled: true}})
		members = append(members, event.Access{Principal: o.By, Role: event.RoleMember})
	}
	g := p.Must(t, root, &chat.CreateCategory{Info: event.CategoryInfo{Name: "General", ChatHistory: true, Allowed: []event.Principal{chat.Everyone}}})
	p.room = p.Must(t, root, &chat.CreateRoom{Access: members,
		Info: event.RoomInfo{Name: "Desk", Category: g.Result.Category, Privacy: event.PrivacyClosed, Type: event.RoomNormal}}).Result.Room
	p.Must(t, alice, &chat.Join{Rooms: []event.RoomID{p.room}})
	for _, text := range []string{"one", "two", "three"} {
		p.Must(t, alice, &chat.Post{Room: p.room, Text: text})
	}
	return p
}

func (p *pool) removeBob() {
	r, _ := p.State().Room(p.room)
	p.Must(p.t, root, &chat.ChangeRoom{ID: r.ID, Info: r.Info, Access: []event.Access{{Principal: bob.By}}})
}

// during returns the events that do leads to.
func (p *pool) during(do func()) (out []event.Event) {
	p.t.Helper()
	from := p.Log.Head().Offset + 1
	do()
	run, err := p.Log.Read(from, 100)
	if err != nil {
		p.t.Fatal(err)
	}
	for _, e := range run {
		out = append(out, e.Event)
	}
	return out
}

func (p *pool) read(who chat.Origin, between func()) (texts string, err error) {
	var read gate.Read
	gate.For(p, who).Read(&chat.ReadHistory{Room: p.room, Last: 2}, func(r gate.Read, refused error) { read, err = r, refused })
	if err != nil {
		return "", err
	}
	between()
	list, err := read.Messages(p.t.Context())
	for _, m := range list {
		texts += m.Text + " "
	}
	return texts, err
}

// A repeated read shows the same messages, and is recorded again.
func TestRepeatedRead(t *testing.T) {
	p := newPool(t)
	again := bob
	again.ID = event.CommandID{1}
	for range 2 {
		events := p.during(func() {
			if got, err := p.read(again, func() {}); got != "two three " || err != nil {
				t.Errorf("%q, %v", got, err)
			}
		})
		if want := []event.Event{&event.HistoryRead{Endpoint: "b", Asked: 2, First: 2, Last: 3}}; !reflect.DeepEqual(events, want) {
			t.Errorf("the log has %+v", events)
		}
		p.Must(t, alice, &chat.Post{Room: p.room, Text: "more"})
	}
	got, err := p.read(again, func() { p.BeforeSubmit = func(chat.Request) error { return errNoLeader } })
	if got != "" || !errors.Is(err, chat.ErrUnavailable) {
		t.Errorf("without a second record: %q, %v", got, err)
	}
}

func TestRightEndsAfterTheRecord(t *testing.T) {
	p := newPool(t)
	if got, err := p.read(bob, p.removeBob); got != "" || !errors.Is(err, chat.ErrForbidden) {
		t.Errorf("%q, %v", got, err)
	}
}

func TestAboutHasOnlyOwnWords(t *testing.T) {
	p := newPool(t)
	list, err := p.History(t.Context(), p.room, 2, 2)
	if err != nil {
		t.Fatal(err)
	}
	p.Must(t, root, &chat.RemoveMessages{Room: p.room, Messages: []event.MessageRef{{MessageID: 2, Offset: list[0].Offset}}, Replace: true, Text: "by root"})
	for _, c := range []struct {
		who  chat.Origin
		id   uint64
		want string
	}{{alice, 1, "one"}, {bob, 1, ""}, {alice, 2, ""}} {
		if m, err := gate.For(p, c.who).About(t.Context(), p.room, c.id); err != nil || m.By != alice.By || m.Text != c.want {
			t.Errorf("%s, message %d: %+v, %v", c.who.By, c.id, m, err)
		}
	}
}

func TestSearchIsRecorded(t *testing.T) {
	p := newPool(t)
	here := []event.RoomID{p.room}
	hits := []event.Hit{{Room: p.room, MessageID: 3}, {Room: p.room, MessageID: 1}}
	isNotTwo := func(m *history.Message) bool { return m.Text != "two" }
	for name, c := range map[string]struct {
		ask      chat.SearchMessages
		ids      []uint64
		want     event.MessageSearched
		wantText string
	}{
		"hits": {chat.SearchMessages{Rooms: here}, []uint64{3, 2, 1, 9},
			event.MessageSearched{Rooms: here, Found: 2, Shown: hits}, "three one "},
		"hits in rooms that are not listed": {chat.SearchMessages{Everywhere: true}, []uint64{3, 1},
			event.MessageSearched{Rooms: here, Found: 2, Shown: hits, Everywhere: true}, "three one "},
		"no hits in too many rooms": {chat.SearchMessages{Rooms: here, Everywhere: true}, nil,
			event.MessageSearched{Everywhere: true}, ""},
	} {
		s, got := gate.For(p, bob).Search(), ""
		for _, id := range c.ids {
			if err := s.Add(t.Context(), p.room, id, isNotTwo); err != nil {
				t.Fatal(err)
			}
		}
		events := p.during(func() {
			s.Record(c.ask, func(_ event.Offset, hits []gate.Hit, err error) {
				if err != nil {
					t.Errorf("%s: %v", name, err)
				}
				for _, h := range hits {
					got += h.Text + " "
				}
			})
		})
		c.want.Endpoint = "b"
		if got != c.wantText || !reflect.DeepEqual(events, []event.Event{&c.want}) {
			t.Errorf("%s: shown %q, recorded %+v", name, got, events)
		}
	}
}

const content = "0123456789"

func (p *pool) download(w http.ResponseWriter, method, content string, header ...string) error {
	r := httptest.NewRequest(method, "/", nil)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	f := &files.File{ID: "00000001-0000-4000-8000-00000000000f", Room: p.room}
	return gate.For(p, bob).Download(w, r, f, strings.NewReader(content), http.Header{"Etag": {`"v"`}, "Content-Type": {"image/png"}})
}

// An answer is recorded if it has content, whatever the request looks like.
func TestDownloads(t *testing.T) {
	p := newPool(t)
	for _, c := range []struct {
		method         string
		header         []string
		status, events int
	}{
		{"GET", nil, 200, 1},
		{"GET", nil, 200, 1},
		{"GET", []string{"Range", "bytes=0-"}, 206, 1},
		{"GET", []string{"Range", "bytes=00-"}, 206, 1},
		{"GET", []string{"Range", "bytes=1-"}, 206, 1},
		{"GET", []string{"Range", "bytes=-1000"}, 206, 1},
		{"GET", []string{"Range", "bytes=5-9, 0-4"}, 206, 1},
		{"GET", []string{"Range", "bytes=5-", "If-Range", `"other"`}, 200, 1},
		{"GET", []string{"If-None-Match", `"other"`}, 200, 1},
		{"GET", []string{"If-None-Match", `"v"`}, 304, 0},
		{"GET", []string{"If-Match", `"other"`}, 412, 0},
		{"GET", []string{"Range", "bytes=50-"}, 416, 0},
		{"HEAD", nil, 200, 0},
		{"HEAD", []string{"Range", "bytes=1-"}, 206, 0},
	} {
		w := httptest.NewRecorder()
		events := p.during(func() {
			if err := p.download(w, c.method, content, c.header...); err != nil {
				t.Error(err)
			}
		})
		if sent := strings.Contains(w.Body.String(), "56789"); w.Code != c.status || len(events) != c.events || sent != (c.events > 0) {
			t.Errorf("%s %q: status %d, %d events, body %q", c.method, c.header, w.Code, len(events), w.Body)
		}
	}

	p.BeforeSubmit = func(chat.Request) error { return errNoLeader }
	for _, ranges := range []string{"", "bytes=1-", "bytes=5-9, 0-4"} {
		w := httptest.NewRecorder()
		if err := p.download(w, "GET", content, "Range", ranges); !errors.Is(err, chat.ErrUnavailable) || w.Body.Len()+len(w.Header()) > 0 {
			t.Errorf("%q without a record: %v, %v, %q", ranges, err, w.Header(), w.Body)
		}
	}
	p.removeBob()
	if err := p.download(httptest.NewRecorder(), "GET", content, "If-None-Match", `"v"`); !errors.Is(err, chat.ErrForbidden) {
		t.Errorf("a picture in the cache of a former member: %v", err)
	}
}

// A player that seeks has one record, but nobody gets a part without a recent record of their own.
func TestViewersAreRecordedOnce(t *testing.T) {
	p := newPool(t)
	now := event.Time(1)
	recent := &gate.Viewings{Now: func() event.Time { return now }}
	const film, song = "00000001-0000-4000-8000-00000000000f", "00000002-0000-4000-8000-00000000000f"
	view := func(who chat.Origin, id event.FileID, ranges string) error {
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		r.Header.Set("Range", ranges)
		f := &files.File{ID: id, Room: p.room}
		return gate.For(p, who).View(recent, httptest.NewRecorder(), r, f, strings.NewReader(content), nil)
	}
	wantRecords := func(what string, who chat.Origin, id event.FileID, ranges string, want int) {
		t.Helper()
		var err error
		if got := p.during(func() { err = view(who, id, ranges) }); err != nil || len(got) != want {
			t.Errorf("%s: %d records, want %d; %v", what, len(got), want, err)
		}
	}
	p.BeforeSubmit = func(chat.Request) error { return errNoLeader }
	if err := view(bob, film, "bytes=0-"); !errors.Is(err, chat.ErrUnavailable) {
		t.Errorf("without a record: %v", err)
	}
	p.BeforeSubmit = nil
	wantRecords("a first request for a later part", bob, film, "bytes=5-", 1)
	wantRecords("seeking", bob, film, "bytes=2-", 0)
	wantRecords("opening it again", bob, film, "bytes=0-", 1)
	wantRecords("all of it", bob, film, "", 1)
	wantRecords("another file", bob, song, "bytes=2-", 1)
	wantRecords("another user", alice, film, "bytes=2-", 1)
	now += event.Time(gate.ViewingLasts)
	wantRecords("much later", bob, film, "bytes=2-", 1)
	p.removeBob()
	if err := view(bob, film, "bytes=3-"); !errors.Is(err, chat.ErrForbidden) {
		t.Errorf("a former member seeks: %v", err)
	}
}

// watched does something after its first write.
type watched struct {
	*httptest.ResponseRecorder
	then func()
}

func (w *watched) Write(b []byte) (int, error) {
	if w.Body.Len() == 0 {
		defer w.then()
	}
	return w.ResponseRecorder.Write(b)
}

func TestDownloadEndsWithTheRight(t *testing.T) {
	p := newPool(t)
	w, long := &watched{httptest.NewRecorder(), p.removeBob}, strings.Repeat(content, 100_000)
	if err := p.download(w, "GET", long); err != nil || w.Body.Len() >= len(long) || w.Header().Get("Content-Length") != fmt.Sprint(len(long)) {
		t.Errorf("%d bytes, %v, %v", w.Body.Len(), w.Header(), err)
	}
}
