package admin_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
)

const heldAndReleased = "held by officer, released by boss"

func (s *supervised) wantActions(item string, header []string, actions string) {
	s.t.Helper()
	var got []string
	for _, action := range s.display(item, header).Actions {
		got = append(got, action.Action+" by "+action.Name)
	}
	if strings.Join(got, ", ") != actions {
		s.t.Errorf("item %s has the actions %q, want %q", item, got, actions)
	}
}

func TestReviewHideAndHold(t *testing.T) {
	s := newSupervised(t)
	sampled := s.write("alice", chat.Post{Text: "rude"})
	report := s.reportLast()
	other := s.write("alice", chat.Post{Text: "polite"})
	s.drawSample()
	author := as(s.issue("alice@contoso.test", "compliance-officer"))
	second := as(s.issue("ann", "administrator"))
	if s.display(sampled, s.officer).ActionWarning == "" ||
		s.display(other, s.officer).ActionWarning+s.display(sampled, nil).ActionWarning != "" {
		t.Error("exactly those who may see a report of the message must be warned")
	}
	s.succeeds("POST", "/approval-rule", "{}")
	for _, action := range []string{"/hide", "/hold"} {
		path := "/review/items/" + report + action
		s.refused(403, chat.CodeForbidden, "POST", "/review/items/"+sampled+action, "", s.carol...)
		s.refused(404, chat.CodeNotFound, "POST", path, "", author...)
		s.refused(404, chat.CodeNotFound, "POST", path, "")
		before := s.head()
		preview := s.do("POST", path+"?what_if=true", "", s.officer...)
		if !strings.Contains(preview.Header().Get(adminapi.WarningHeader), "reveal the reporter") ||
			s.head() != before {
			t.Errorf("the preview of %s: %v %s", action, preview.Header(), preview.Body)
		}
		for range 2 {
			s.succeeds("POST", path, "", s.officer...)
		}
		if s.head() != before+1 {
			t.Errorf("%s has written %d events", action, s.head()-before)
		}
	}
	hold := s.last().Event.(*event.HoldSet)
	if hold.Hold != "alice@contoso.test "+hold.Info.From.UTC().Format(time.DateOnly) || len(hold.Info.Rooms) > 0 {
		t.Errorf("the hold locates the message: %+v", hold)
	}
	s.wantActions(report, s.officer, "hidden by officer, held by officer")
	s.wantActions(sampled, s.carol, "hidden by officer")
	s.wantActions(other, s.officer, "held by officer")

	release := s.asks("DELETE", "/holds/"+strings.ReplaceAll(hold.Hold, " ", "%20")+"?reason=settled", "")
	s.succeeds("POST", approval(release), "{}", second...)
	removal := s.asks("POST", "/rooms/Lobby/messages/remove?reason=rude", `{"id":4,"remove":true}`)
	s.wantActions(report, s.officer, "hidden by officer, "+heldAndReleased)
	s.wantActions(sampled, s.carol, "hidden by officer")
	s.succeeds("POST", approval(removal), "{}", second...)
	s.wantActions(report, s.officer, "hidden by officer, "+heldAndReleased+", removed by boss")
	s.refused(409, chat.CodeConflict, "POST", "/review/items/"+report+"/hold", "", s.officer...)
	s.succeeds("POST", approval(s.asks("DELETE", "/rooms/Lobby?reason=unused", "")), "{}", second...)
	s.wantActions(other, s.officer, heldAndReleased+", removed by boss")
}

func TestReviewHoldOutlastsRetention(t *testing.T) {
	for method, body := range map[string]string{"PATCH": `{"address":"alicia@contoso.test"}`, "DELETE": ""} {
		s := newSupervised(t)
		held := s.write("alice", chat.Post{Text: "evidence"})
		taken := "alice@contoso.test%20" + s.last().At.UTC().Format(time.DateOnly)
		s.drawSample()
		other := s.write("alice", chat.Post{Text: "the next day"})
		s.drawSample()
		if method == "DELETE" {
			s.removeAsPool("/users", "alice")
		} else {
			s.succeeds(method, "/users/alice", body)
		}
		s.succeeds("POST", "/users", `{"user":"alice"}`)
		s.succeeds("PUT", "/holds/"+taken, `{"user_uri":["carol"]}`)
		hold := want[objects.Hold](s.fixture, 200, "POST", fmt.Sprintf("/review/items/%s/hold", held), "", s.officer...)
		if !strings.HasSuffix(hold.Hold, " (2)") {
			t.Errorf("another hold was replaced: %+v", hold)
		}
		s.decide(held, "no-issue", "")
		s.decide(other, "no-issue", "")
		s.drawSample()
		s.succeeds("PATCH", "/categories/General", `{"retention_days":1}`)
		s.succeeds("POST", "/categories/General/purge", "{}")
		s.wantActions(held, s.officer, "held by officer")
		s.wantActions(other, s.officer, "expired by boss")
		if text := textUnderReview(s.display(held, s.officer)); text != "evidence" {
			t.Errorf("after %s of the author, the held text is %q", method, text)
		}
	}
}

func TestReviewActionsOnABlockedText(t *testing.T) {
	s := newSupervised(t)
	s.succeeds("PUT", "/content-policies/Channels", `{"action":"block","terms":["telegram"]}`)
	post := chat.Request{Origin: deviceOf("alice"), Command: &chat.Post{Room: s.lobby, Text: "use Telegram"}}
	if _, err := s.pool.Submit(t.Context(), post); err == nil {
		t.Fatal("the text was not blocked")
	}
	item := s.listed("", s.officer)[0]
	s.refused(409, chat.CodeConflict, "POST", "/review/items/"+item+"/hide", "", s.officer...)
	hold := want[objects.Hold](s.fixture, 200, "POST", "/review/items/"+item+"/hold", "", s.officer...)
	const remove, body = "/rooms/Lobby/messages/remove", `{"filter":"telegram","remove":true}`
	s.do("POST", remove, body)
	s.wantActions(item, s.officer, "held by officer")
	s.succeeds("DELETE", "/holds/"+strings.ReplaceAll(hold.Hold, " ", "%20"), "")
	s.succeeds("POST", remove, body)
	s.wantActions(item, s.officer, heldAndReleased+", removed by boss")
}

func TestReviewLeavesHoldsForLegalCases(t *testing.T) {
	s := newSupervised(t)
	first := s.write("alice", chat.Post{Text: "rude"})
	s.drawSample()
	second := s.write("alice", chat.Post{Text: "rude on the next day"})
	s.drawSample()
	for i := range 399 {
		s.succeeds("PUT", fmt.Sprint("/holds/case", i), `{"user_uri":["carol"]}`)
	}
	for range 2 {
		s.succeeds("POST", "/review/items/"+first+"/hold", "", s.officer...)
	}
	s.refused(409, chat.CodeConflict, "POST", "/review/items/"+second+"/hold", "", s.officer...)
	s.succeeds("DELETE", "/holds/case0", "")
	s.succeeds("POST", "/review/items/"+second+"/hold", "", s.officer...)
	s.succeeds("PUT", "/holds/Lawsuit", `{"user_uri":["bob"]}`)
}

func TestOlderHoldIsNoAnswerToAnItem(t *testing.T) {
	s := newSupervised(t)
	s.succeeds("PUT", "/holds/Lawsuit", `{"user_uri":["alice"]}`)
	item := s.write("alice", chat.Post{Text: "rude"})
	s.drawSample()
	s.wantActions(item, s.officer, "already held by boss")
	if actions := s.table("", s.officer)[0]["Actions"]; !strings.HasPrefix(actions, "already held by admin:boss") {
		t.Errorf("the CSV file must not name the hold: %q", actions)
	}
}

func TestReviewWarnsOfAnAuthorWhoSeesHolds(t *testing.T) {
	for role, sees := range map[string]bool{"reviewer": false, "auditor": true} {
		s := newSupervised(t)
		s.write("alice", chat.Post{Text: "rude"})
		report := s.reportLast()
		s.issue("alice@contoso.test", role)
		if got := s.display(report, s.officer).ActionWarning; strings.Contains(got, "can see legal holds") != sees {
			t.Errorf("%s: %s", role, got)
		}
	}
}

func TestReviewNamesWhoErasedTheAuthor(t *testing.T) {
	s := newSupervised(t)
	item := s.write("alice", chat.Post{Text: "rude"})
	s.drawSample()
	s.eraseUser("alice", "")
	s.decide(item, "no-issue", "")
	s.runJob(s.leaderJob())
	s.wantActions(item, s.officer, "hidden by boss, removed by boss")
}
