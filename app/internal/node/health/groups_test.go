package health

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/provider"
)

func TestProviderGroups(t *testing.T) {
	pool, root := admintest.New(t, ""), chat.Origin{By: "admin:root", Node: "n1"}.AsPool()
	want := func(claim string, createsAccounts bool, text string) {
		t.Helper()
		err := ProviderGroups(pool.State(), provider.New(provider.Config{GroupsClaim: claim}), createsAccounts)
		if (err == nil) != (text == "") || !strings.Contains(fmt.Sprint(err), text) {
			t.Errorf("got %v, want %q", err, text)
		}
	}
	want("", true, "")

	ann := event.UserPrincipal("ann@" + admintest.Domain)
	pool.Must(t, root, &chat.CreateUser{User: ann, Info: event.UserInfo{Enabled: true}})
	sides := []event.GroupInfo{{Name: "Banking"}, {Name: "Research", ClaimValue: "r"}}
	banking := pool.Must(t, root, &chat.CreateGroup{Info: sides[0], Members: []event.Principal{ann}}).Result.Group
	research := pool.Must(t, root, &chat.CreateGroup{Info: sides[1]}).Result.Group
	barrier := event.WallInfo{Name: "Deals", A: event.GroupPrincipal(banking), B: event.GroupPrincipal(research)}
	pool.Must(t, root, &chat.SetWall{Info: barrier})
	want("", true, "set oidc.groups_claim")
	want("", false, "no effect")
	want("groups", true, "--claim-value")
	want("groups", false, "")

	sides[0].ClaimValue = "b"
	pool.Must(t, root, &chat.ChangeGroup{ID: banking, Info: sides[0]})
	pool.Must(t, chat.Origin{By: ann, Node: "n1"}, &chat.SignIn{
		ID: chat.SignInIDOf(1), Door: event.DoorProvider, SHA256: make([]byte, 32), Expires: 1 << 62,
		Issuer: "https://login.test", Subject: "7",
		Groups: chatcmd.GroupsClaim{Present: true, AsOf: pool.State().Offset()},
	})
	want("groups", true, "parley user accept-groups ann@")
	pool.Must(t, root, &chatcmd.AcceptGroups{User: ann})
	want("groups", true, "")
}
