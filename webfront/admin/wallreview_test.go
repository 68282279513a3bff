package admin_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/past/walls"
	"parley/log/event"
	"parley/projections/chat"
)

func TestWallGetAnswersTheExaminer(t *testing.T) {
	f := newDealFirm(t)
	f.room("Notes", "Research", "rita", "nick")
	f.members("/rooms/Elm", "add", "nick")
	f.say("ann", "Oak")
	f.must("DELETE", "/groups/Equities", "")
	f.must("PATCH", "/users/rita", `{"address":"rita.lee"}`)
	f.say("rita.lee", "Oak")
	f.say("rita.lee", "Notes")
	uma := as(f.issue("uma@contoso.test", "administrator"))
	f.must("PATCH", "/rooms/Elm", `{"topic":"sell"}`, uma...)
	f.must("PATCH", "/rooms/Notes", `{"topic":"on her own side"}`, uma...)
	f.must("GET", "/rooms/Oak/messages", "", uma...)

	check := func() {
		review := want[walls.Wall](f.fixture, 200, "GET", "/walls/deals", "").Review
		f.is("leavers", each(review.Leavers, func(l walls.Leaver) string {
			return fmt.Sprint(l.User, " ", l.Side, l.Used, l.WroteTo)
		}), `[sip:rita.lee@contoso.test Research["Oak"] ["Notes"]]`)
		f.is("on neither side", each(review.Bridges, func(b walls.Bridge) string {
			return fmt.Sprint(b.Name, b.Between, b.And)
		}), `[Nick["Elm"] ["Notes"] Rita["Oak"] ["Notes"]]`)
		f.is("administrators", each(review.AdminActs, func(act walls.AdminAct) string {
			return fmt.Sprint(act.Name, " of ", act.Side, " in ", act.Room, " of ", act.RoomSide, ": ", act.What[:13])
		}), `[Uma of Research in "Elm" of Banking: set the topic Uma of Research in "Oak" of Banking: could read me]`)
	}
	check()
	f.pool.Indexed(t)
	check()
	short := want[walls.Wall](f.fixture, 200, "GET", "/walls/deals?list_size=1", "").Review
	f.is("a short list", []int{len(short.Bridges), short.BridgeCount}, "[1 2]")
	if scope := f.disclosure("/walls/deals"); !scope.Details || scope.Name != "deals" {
		t.Errorf("the review is recorded as %+v", scope)
	}
	before := f.head()
	f.is("without the review", want[walls.Wall](f.fixture, 200, "GET", "/walls/deals?brief=true", "").Review, "<nil>")
	f.is("records without the review", int(f.head()-before), "0")
}

func TestWallGetFollowsAnAccountThatWasMadeAgain(t *testing.T) {
	f := newDealFirm(t)
	f.must("DELETE", "/users/rita", "")
	f.must("POST", "/users", `{"user":"rita"}`)
	f.members("/rooms/Elm", "add", "rita")
	f.say("rita", "Elm")
	review := want[walls.Wall](f.fixture, 200, "GET", "/walls/deals", "").Review
	f.is("leavers", each(review.Leavers, func(l walls.Leaver) string {
		return fmt.Sprint(l.Side, l.Used)
	}), `[Research["Elm"]]`)
}

func TestWallGetListsAnEarlierFeedOfAConfigurationFile(t *testing.T) {
	f := newFirm(t, "ann", "rita")
	f.pool.Must(t, chat.Origin{By: event.NodePrincipal("n1"), Node: "n1"}.AsPool(), &chat.ClaimFeed{Feed: "archive"})
	f.later()
	f.must("POST", "/walls", `{"name":"deals","between":"ann","and":"rita"}`)
	if got := f.do("GET", "/walls/deals", "").Body.String(); !strings.Contains(got, "of a configuration file") {
		t.Errorf("the feed is missing: %s", got)
	}
}
