package admin_test

import (
	"fmt"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

func TestViolationKeepsOnlyItsMessageUntilItsRelease(t *testing.T) {
	erasures := map[string]func(*place){
		"purge": func(p *place) { p.purge("", "{}") },
		"user erase": func(p *place) {
			p.eraseUser("alice", "")
			p.runJob(p.leaderJob())
		},
	}
	for name, erase := range erasures {
		for _, hidden := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " hidden ", hidden), func(t *testing.T) {
				p := newPlace(t, true)
				p.obeyReviews()
				officer := as(p.issue("olga", "compliance-officer"))
				p.say("alice", "before")
				rude := p.say("alice", "rude")
				report := p.reportAlice(rude, "why")
				p.say("alice", "between")
				p.correct(rude, "polite")
				p.say("alice", "after")
				if hidden {
					p.hides(2, fmt.Sprintf(`,"id":%d`, rude))
				}
				p.closeAs(event.VerdictViolation, report, "warned")
				p.closeAs(event.VerdictNoIssue, report, "a correction releases nothing")
				p.pool.Advance(50 * 24 * time.Hour)
				p.keep(`"retention_days":30`)
				erase(p)
				p.has("rude", "polite")
				if counts := p.purge("?what_if=true", "{}"); name == "purge" && counts != "0 0 0 0 false" {
					t.Errorf("the counts of a purge reveal the violation: %s", counts)
				}

				kept := want[[]adminapi.ReviewItem](p.fixture, 200, "GET", "/review/items?status=kept", "", officer...)
				if len(kept) != 1 || !kept[0].Kept {
					t.Fatalf("the kept items are %+v", kept)
				}
				release := "/review/items/" + kept[0].Item + "/release"
				for status, who := range map[int][]string{403: as(p.issue("rita", "reviewer")), 404: nil} {
					if got := p.do("POST", release, "", who...); got.Code != status {
						t.Errorf("a release by somebody else gets %d, want %d: %s", got.Code, status, got.Body)
					}
				}
				want[adminapi.ItemsReviewed](p.fixture, 200, "POST", release, "", officer...)
				p.expectInAnswer(p.do("POST", release, "", officer...).Body, "released already")
				erase(p)
				p.has()
			})
		}
	}
}

func TestPurgeNoticesAViolationRecordedMeanwhile(t *testing.T) {
	for query := 1; query <= 3; query++ { // two for the plan, and one just before the purge
		p := expiredPlace(t)
		report := p.reportAlice(2, "why")
		p.closeWithNote(report, "harmless")
		p.reportAfterQuery(query, func() { p.closeAs(event.VerdictViolation, report, "not harmless") })
		p.purge("", "{}")
		p.has("two")
	}
}

func TestViolationShowsWhoReleasedIt(t *testing.T) {
	s := newSupervised(t)
	item := s.write("alice", chat.Post{Text: "rude"})
	s.drawSample()
	s.decide(item, "violation", "warned")
	if !s.display(item, s.officer).MayRelease {
		t.Error("the officer is not offered the release")
	}
	release := fmt.Sprintf("/review/items/%s/release", item)
	want[adminapi.ItemsReviewed](s.fixture, 200, "POST", release, "", s.officer...)
	s.wantActions(item, s.officer, "released by officer")

	s.decide(item, "violation", "once more")
	s.succeeds("DELETE", "/rooms/Lobby", "")
	if kept := s.listed("status=kept", s.officer); len(kept) > 0 {
		t.Errorf("items without a text are listed as kept: %v", kept)
	}
}
