package admin_test

import (
	"context"
	"io"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

var bobAtHisDesk = chat.Origin{By: "sip:bob@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}

// A question is recorded whole, or refused.
func TestLongQuestion(t *testing.T) {
	f := newFixture(t)
	f.talk()
	question := "/rooms/Lobby/messages?" + strings.Repeat("user_uri=alice&", 1000) + "user_uri=bob"
	if w := f.do("GET", question, ""); !strings.Contains(w.Body.String(), "zwei") {
		t.Errorf("%d %.200s", w.Code, w.Body)
	}
	if r, ok := f.last().Event.(*event.AdminRead); !ok || r.Filter != question {
		t.Errorf("the last event is %s, and lacks a part of the question", f.last().Kind())
	}
	before := f.head()
	w := f.do("GET", "/rooms/Lobby/messages?match_clause=or&filter=zwei+"+strings.Repeat("x", 256<<10), "")
	if w.Code != 413 || f.head() != before || !strings.Contains(w.Body.String(), "the maximum is 262144") {
		t.Errorf("%d events, %d %.300s", f.head()-before, w.Code, w.Body)
	}
}

// A removal that is only foreseen is a read, and its question is in the body.
func TestQuestionInTheBody(t *testing.T) {
	f := newFixture(t)
	f.talk()
	want[adminapi.WhatIf](f, 200, "POST", "/rooms/Lobby/messages/remove?what_if=true",
		`{"id":2,"user_uri":["alice","bob"],"case_sensitive":true}`)
	if r, ok := f.last().Event.(*event.AdminRead); !ok || r.Filter != "/rooms/Lobby/messages/remove?what_if=true&case_sensitive=true&id=2&user_uri=alice&user_uri=bob" {
		t.Errorf("%+v", f.last().Event)
	}
}

// The name of a room cannot make its reader look like that of another room.
func TestRoomWithTheNameOfAQuestion(t *testing.T) {
	f := newFixture(t)
	f.talk()
	const name = "x?room=Lobby&y="
	room := want[objects.Room](f, 201, "POST", "/rooms", `{"name":"`+name+`","category":"General"}`)
	f.do("GET", "/rooms/"+url.PathEscape(name)+"/messages", "")
	read := uint64(f.head())
	for of, listed := range map[string]bool{string(room.ID): true, "Lobby": false} {
		if got := lines(t, f.do("GET", "/log/events?reads=true&kind=admin_read&room="+of, "").Body.String()); (len(got) > 0 && got[0].Offset == read) != listed {
			t.Errorf("readers of %s: %+v", of, got)
		}
	}
}

// growing is a log that has grown when its copy begins.
type growing struct {
	copies
	grow func() event.Offset
}

func (g *growing) Copy(ctx context.Context, after string, files *event.Offset, w io.Writer) error {
	if err := w.(interface{ UpTo(event.Offset) error }).UpTo(g.grow()); err != nil {
		return err
	}
	return g.copies.Copy(ctx, after, files, w)
}

// What is posted between the record of a backup and its copy is in the backup, so the backup is recorded again.
func TestBackupIsRecordedAfterItsMessages(t *testing.T) {
	log := new(growing)
	f := newFixture(t, func(o *core.Options) { o.Backups = log })
	room := f.talk()
	for cmd, events := range map[chat.Command]event.Offset{&chat.Post{Room: room, Text: "just in time"}: 3, &chat.ReadHistory{Room: room}: 2} {
		log.grow = func() event.Offset { return f.pool.Must(t, bobAtHisDesk, cmd).Offset }
		before := f.head()
		if w := f.do("GET", "/backup", ""); w.Code != 200 || f.head() != before+events || (f.last().Kind() == event.KindAdminRead) != (events == 3) {
			t.Errorf("%T: %d, %d events, the last is %s", cmd, w.Code, f.head()-before, f.last().Kind())
		}
	}
}

// lateProver makes cases whose end is fixed some time after they are recorded.
type lateProver struct {
	adminapi.Prover
	meanwhile func()
}

func (p *lateProver) Case(
	_ context.Context, _ adminapi.CaseQuery, begin func() error, write func(string, []byte) error,
) (lacks adminapi.CaseLacks, err error) {
	if err := begin(); err != nil {
		return lacks, err
	}
	p.meanwhile()
	return lacks, write("texts", []byte("just in time"))
}

func TestCaseIsRecordedAfterItsMessages(t *testing.T) {
	prover := new(lateProver)
	f := newFixture(t, func(o *core.Options) { o.Prover = prover })
	room := f.talk()
	prover.meanwhile = func() { f.pool.Must(t, bobAtHisDesk, &chat.Post{Room: room, Text: "just in time"}) }
	if w := f.do("GET", "/case?format=csv", ""); w.Code != 200 || f.last().Kind() != event.KindAdminRead {
		t.Errorf("%d, and the log ends with %s", w.Code, f.last().Kind())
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

// A long answer ends with a problem when its reader loses the role.
func TestAnswerEndsWithTheRole(t *testing.T) {
	for _, path := range []string{"/rooms/Lobby/messages", "/log/events", "/data/export"} {
		f := newFixture(t)
		room := f.talk()
		for range 30 {
			f.pool.Must(t, bobAtHisDesk, &chat.Post{Room: room, Text: strings.Repeat("long ", 1000)})
		}
		f.pool.Must(t, bobAtHisDesk, &chat.Post{Room: room, Text: "the end"})
		r := httptest.NewRequest("GET", adminapi.Prefix+path, nil)
		r.Header.Set("Authorization", "Bearer "+f.issue("ann", "auditor"))
		changeRoles := func() {
			want[adminapi.Admin](f, 200, "PATCH", "/admins/ann", `{"roles":{"set":["operator"]}}`)
		}
		w := &watched{httptest.NewRecorder(), changeRoles}
		f.api.ServeHTTP(w, r)
		if got := w.Body.String(); strings.Contains(got, "the end") || strings.Count(got, `{"problem":`) != 1 || !strings.HasSuffix(got, "}}\n") {
			t.Errorf("%s ends with %s", path, got[max(0, len(got)-300):])
		}
	}
}
