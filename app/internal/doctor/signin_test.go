package doctor

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

func TestSignInFindings(t *testing.T) {
	ann := []event.Principal{"sip:ann@contoso.test"}
	double := [][]event.Principal{{"sip:ann.berg@contoso.test", "sip:ann.lund@contoso.test"}}
	revoked := adminapi.UnsafeSecrets{Kind: "passwords", Key: adminapi.KeyRevoked, Count: 1, Owners: []string{"ann"}}
	unmatched := []adminapi.UnmatchedValue{{Value: "/a\n", Accounts: 2, Example: ann[0]}}
	sso := func(s adminapi.SingleSignOn) SignInFacts {
		s.Accounts = 2
		return SignInFacts{SingleSignOn: &s}
	}
	for _, c := range []struct {
		facts SignInFacts
		says  string
		toDo  bool
	}{
		{SignInFacts{}, "", false},
		{sso(adminapi.SingleSignOn{SignIns: 2}), "", false},
		{sso(adminapi.SingleSignOn{Doubles: double}), "ann.berg@contoso.test, ann.lund@contoso.test", true},
		{sso(adminapi.SingleSignOn{SignIns: 2, Unrenewed: 1}), "offline_access", false},
		{sso(adminapi.SingleSignOn{LockedOut: ann}), "parley user unbind", true},
		{sso(adminapi.SingleSignOn{OnNoSide: ann}), "on no side", false},
		{sso(adminapi.SingleSignOn{UnmatchedValues: unmatched}), `no group: "/a\n" (for ann`, false},
		{SignInFacts{Secrets: []adminapi.UnsafeSecrets{revoked}}, "of ann are encrypted with a revoked", true},
	} {
		var found findings
		facts := Facts{SignIn: c.facts}
		unsafeSecrets(facts, &found)
		singleSignOn(facts, &found)
		if c.says == "" && len(found) == 0 {
			continue
		}
		says := c.says != "" && strings.Contains(fmt.Sprint(found), c.says)
		if !says || len(found) != 1 || found[0].ToDo() != c.toDo {
			t.Errorf("want %q, and a to-do: %v; got %v", c.says, c.toDo, found)
		}
	}
}

func TestSiteLossSaysNothingOfSIPIfOnlyADownNodeMightHaveIt(t *testing.T) {
	web := adminapi.NodeStatus{Site: "a", Vote: adminapi.VoteYes, NoSIP: true}
	losses := Losses([]adminapi.NodeStatus{web, web, {Site: "b", Vote: adminapi.VoteYes, State: adminapi.StateDown}})
	if len(losses) != 2 || !strings.HasSuffix(losses[1].Text, "the pool goes on") {
		t.Errorf("%+v", losses)
	}
}
