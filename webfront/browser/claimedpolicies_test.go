package browser

import (
	"strings"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/oidcmock"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// grantTo grants a new policy to a group.
func (h *ssoHouse) grantTo(group string, allows bool) {
	scope := event.Scope("user:" + group)
	grantee := event.GroupPrincipal(h.State().Directory().GroupByName(group).ID)
	h.Must(h.t, root, &chat.SetPolicy{Scope: scope, Create: true, Info: event.PolicyInfo{Enabled: allows}})
	h.Must(h.t, root, &chat.GrantPolicy{Scope: scope, GroupsAndUnits: []event.Principal{grantee}})
}

func (h *ssoHouse) wantSignOn(signedIn bool, subject, name string, groups ...string) *tab {
	h.t.Helper()
	b, _ := h.signOn(subject, name, "groups", append([]string{}, groups...))
	b.wantSignedIn(signedIn)
	return b
}

// renewWithGroup lets an hour pass, in which the provider names one group at each renewal.
func (h *ssoHouse) renewWithGroup(subject, group string) {
	renewed := h.idp.Sign(oidcmock.Claims{"sub": subject, "groups": group})
	h.idp.Change(func(b *oidcmock.Behaviour) { b.WithNewToken = oidcmock.Claims{"id_token": renewed} })
	h.pass(time.Hour)
	h.idp.Change(func(b *oidcmock.Behaviour) { b.WithNewToken = nil })
}

func TestTheClaimedGroupsDecideWhoMayChat(t *testing.T) {
	h := newGroupsHouse(t)
	h.grantTo("a", true)
	h.grantTo("b", true)
	h.Must(t, root, &chat.SetPolicy{Scope: "global"})

	h.wantSignOn(false, "7", "alice")
	first := h.wantSignOn(true, "7", "alice", "a")
	h.wantSignOn(true, "7", "alice", "b")
	first.wantSignedIn(true)
	h.wantSignOn(false, "7", "alice")
	first.wantSignedIn(false)

	h.wantSignOn(false, "somebody else", "alice", "a")
	h.wantGroups("alice", "")
	h.wantSignOn(true, "7", "alice", "a")
	h.wantSignOn(true, "9", "nina", "a") // a newcomer
}

func TestLeavingAGroupThatForbidsChatWaits(t *testing.T) {
	h := newGroupsHouse(t)
	h.grantTo("b", false)
	alice := h.wantSignOn(true, "7", "alice", "a")
	alice.listen()
	h.renewWithGroup("7", "b")
	h.wantGroups("alice", "b")
	if !h.State().Ended(accountOf("alice"), 1) {
		t.Error("a renewal has not ended the access")
	}

	h.wantSignOn(false, "7", "alice", "a")
	h.wantGroups("alice", "ab")
	h.Must(t, root, &chatcmd.AcceptGroups{User: accountOf("alice")})
	alice.wantSignedIn(false)
	h.wantSignOn(true, "7", "alice", "a")
}

func TestAClaimDoesNotLockTheLastAdministratorOut(t *testing.T) {
	h := newGroupsHouse(t)
	h.grantTo("b", false)
	administrator, _ := roles.Of(string(roles.Administrator))
	h.Must(t, root, &chat.ChangeAdmin{Admin: accountOf("alice"), Roles: administrator})
	alice := h.wantSignOn(true, "7", "alice", "a")
	alice.listen()
	if _, offer := h.signOn("7", "alice", "groups", "b"); !strings.Contains(offer.Said, "the last administrator") {
		t.Errorf("the form says %q", offer.Said)
	}
	h.renewWithGroup("7", "b")
	alice.wantSignedIn(false)
	h.wantGroups("alice", "a")
	h.wantSignOn(true, "7", "alice", "a")

	h.Must(t, root, &chat.ChangeAdmin{Admin: accountOf("bob"), Roles: administrator})
	h.wantSignOn(false, "7", "alice", "b")
	h.wantGroups("alice", "b")
}
