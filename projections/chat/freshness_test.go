package chat

import (
	"testing"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/internal/rules"
)

func TestWhatAStaleSignInCannotDo(t *testing.T) {
	o := newOffice(t)
	const otherID = "00000000-0000-4000-8000-000000000001"
	admin, user := o.ann.By, event.Principal("sip:nobody@contoso.test")
	for name, c := range map[string]struct {
		event   event.Event
		refused bool
	}{
		"unbinding an administrator":  {&event.AccountUnbound{User: admin}, true},
		"unbinding a user":            {&event.AccountUnbound{User: user}, false},
		"renaming an administrator":   {&event.UserRenamed{User: admin, To: user}, true},
		"an administrator's new id":   {&event.UserChanged{User: admin, Info: event.UserInfo{ID: otherID}}, true},
		"an administrator's new name": {&event.UserChanged{User: admin, Info: event.UserInfo{DisplayName: "A"}}, false},
		"one's own token":             {&event.TokenIssued{Admin: admin}, true},
		"a new feed":                  {&event.FeedSet{Feed: "mine"}, true},
		"a new directory":             {&event.DirectorySet{Directory: "corp"}, true},
		"optional second factors":     {&event.FactorRuleSet{}, true},
		"required second factors":     {&event.FactorRuleSet{Required: true}, false},
		"optional device passwords":   {&event.DeviceRuleSet{}, true},
		"required device passwords":   {&event.DeviceRuleSet{Required: true}, false},
		"approvals off":               {&event.ApprovalsSet{}, true},
		"approvals on":                {&event.ApprovalsSet{On: true}, false},
	} {
		d := decider{&rules.Decider{State: &o.s.state, Origin: Origin{By: admin, Stale: true}}}
		err := checkFreshness(&d.Origin, []effect.Effect{d.effectOf(&event.Draft{Event: c.event})})
		if (err != nil) != c.refused {
			t.Errorf("%s: got %v, want refused = %t", name, err, c.refused)
		}
	}
}

func TestSafeguardsNeedAFreshSignIn(t *testing.T) {
	o := newOffice(t)
	o.must(admin, &SetApprovals{})
	slower := o.syslog(event.FeedInfo{}, event.FeedInfo{Every: MaxEvery})
	wall := o.wall()
	exempting := &SetWall{ID: wall.ID, Info: wall.Info}
	exempting.Info.Exempt = []event.RoomID{o.desk}
	stale := o.ann
	stale.Stale = true
	for _, c := range []Command{slower, &PauseFeed{Feed: "siem"}, &RemoveFeed{Feed: "siem"}, exempting,
		&RemoveWall{ID: wall.ID}} {
		o.refused(stale, c, CodeForbidden, RuleFreshSignIn, "")
	}
	o.feed(event.FeedInfo{}, event.FeedInfo{})
	o.must(stale, &PauseFeed{Feed: "vault"})
}
