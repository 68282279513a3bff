package admin_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

func (f *fixture) pauseDeletion() {
	f.pool.Must(f.t, chat.Origin{By: "node:n1"}.AsPool(), &chatcmd.PauseDeletion{Cause: event.PausedByRollback})
}

func (f *fixture) resumeDeletion() { want[adminapi.PoolResumed](f, 200, "POST", "/resume", "{}") }

func TestRemovalDuringAPause(t *testing.T) {
	for name, request := range map[string]func(*place) (method, route, body string){
		"remove":  func(*place) (string, string, string) { return "POST", rm, `{"all":true,"remove":true}` },
		"replace": func(*place) (string, string, string) { return "POST", rm, `{"all":true}` },
		"clear":   func(p *place) (string, string, string) { return "POST", "/clear", p.upToNow() },
		"room":    func(*place) (string, string, string) { return "DELETE", "", "" },
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlace(t, true)
			p.correct(p.say("alice", "first"), "second")
			p.say("bob", "other")
			p.pauseDeletion()
			method, route, body := request(p)
			answer := p.do(method, "/rooms/Desk"+route, body).Body.String()
			p.expectInAnswer(answer, `"deferred":true`, "Nothing is erased")
			p.shows("-first -second -other")
			due := want[adminapi.PoolResumed](p.fixture, 200, "POST", "/resume?what_if=true", "{}").Due
			if len(due.Uncounted) != 1 || !strings.Contains(due.Uncounted[0], "Desk") {
				t.Errorf("the preview names %q", due.Uncounted)
			}
			job := p.leaderJob()
			p.expectInAnswer(job.Continue(t.Context()).Error(), "paused")

			want[objects.Hold](p.fixture, 200, "PUT", "/holds/lost", `{"user_uri":["alice"],"with_rooms":false}`)
			p.resumeDeletion()
			p.runJob(job)
			p.shows("-first -second")

			p.pool.Must(t, chat.Origin{By: "node:n1"}.AsPool(), &chat.ReleaseHold{Hold: "lost", Reason: "settled"})
			p.runJob(job)
			if _, exists := p.pool.State().Room(p.id); exists == (name == "room") {
				t.Fatalf("the room exists: %t", exists)
			} else if exists {
				p.shows("")
			}
		})
	}
}

func TestRoomThatIsEnabledAgainOutlastsItsDeferredRemoval(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "old")
	p.pauseDeletion()
	want[adminapi.Removed](p.fixture, 200, "DELETE", "/rooms/Desk", "")
	if room, _ := p.pool.State().Room(p.id); !room.Info.Disabled {
		t.Error("users can still enter the room")
	}
	want[objects.Room](p.fixture, 200, "PATCH", "/rooms/Desk", `{"disabled":false}`)
	p.resumeDeletion()
	p.runJob(p.leaderJob())
	p.shows("")
}

func TestDeferredClearingSparesLaterMessages(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "old")
	p.pauseDeletion()
	p.refuses("POST", "/rooms/Desk"+rm, `{"all":true,"replace_message":"gone"}`, "paused")
	want[adminapi.MessagesRemoved](p.fixture, 200, "POST", "/rooms/Desk/clear", `{"end_date":"2100-01-01T00:00:00Z"}`)
	p.say("alice", "new")
	p.resumeDeletion()
	p.runJob(p.leaderJob())
	p.shows("new")
}

func TestSearchWordsAreErasedAfterAPause(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "the card is 4000123412341234")
	p.do("GET", "/messages?filter=4000123412341234", "")
	search := p.head()
	for p.at(search).Kind() != event.KindAdminRead {
		search--
	}
	isErased := func() bool {
		if _, err := p.pool.Log.Erase(t.Context(), p.head()); err != nil {
			t.Fatal(err)
		}
		return p.at(search).Erased
	}
	p.pauseDeletion()
	body := fmt.Sprintf(`{"offsets":[%d]}`, search)
	out := want[adminapi.SearchesErased](p.fixture, 200, "POST", "/searches/erase", body)
	if !out.Deferred || isErased() {
		t.Fatalf("the words have not waited: %+v", out)
	}
	p.resumeDeletion()
	if p.runJob(p.leaderJob()); !isErased() {
		t.Error("the words are still there")
	}
}

func TestApprovedRemovalDuringAPause(t *testing.T) {
	p, second := twoAdmins(t)
	p.say("alice", "secret")
	p.pauseDeletion()
	asked := p.asks("POST", "/rooms/Desk"+rm+"?reason=leak", `{"all":true,"remove":true}`)
	p.shows("secret")
	if out := want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(asked), "{}", second...); !out.Deferred {
		t.Errorf("the approver gets %+v", out)
	}
	p.shows("-secret")
}
