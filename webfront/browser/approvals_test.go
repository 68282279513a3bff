package browser

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// toldOf counts the notices of a type since the last call.
func (b *tab) toldOf(kind string) (count int) {
	b.t.Helper()
	b.ask("PATCH", "/me/preferences", body{"language": "de"}, nil, 200) // its event is the last
	for told := range b.events {
		switch told.Type {
		case kind:
			count++
		case "me":
			return count
		}
	}
	return -1
}

func TestApproversAreNotified(t *testing.T) {
	service, h := newPushService(t), newHouse(t)
	h.Advance(time.Since(h.Now().UTC()))
	administrator := sure(roles.Of("administrator"))
	for _, name := range []string{"alice", "bob"} {
		h.Must(t, root, &chat.ChangeAdmin{Admin: event.UserPrincipal(name + "@" + h.State().Domain()),
			Roles: administrator})
	}
	h.Must(t, root, &chat.SetApprovals{On: true})
	h.restart(func(c *Config) {
		c.Push = &Push{Services: []string{service.URL}, Contact: "chat@contoso.test", Leads: func() bool {
			return true
		},
			Seeds: func() ([][]byte, error) { return [][]byte{[]byte("seed")}, nil }}
	})
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	var offer struct{ Key string }
	bob.ask("GET", "/me/push", nil, &offer, 200)
	service.pool = offer.Key
	alice.ask("PUT", "/me/push", service.subscription("/alice"), nil, 204)
	bob.ask("PUT", "/me/push", service.subscription("/bob"), nil, 204)
	alice.listen()
	bob.listen()

	applicant := chat.Origin{By: event.UserPrincipal("alice@" + h.State().Domain())}.AsAdministrator(administrator)
	plan := chat.Plan{Commands: []chat.Command{&chat.SetApprovals{}}}
	h.Must(t, applicant, &chat.AskApproval{Plan: plan.Bytes(), Reason: "enough"})
	request := h.State().Offset()

	if own, other := alice.toldOf("approval"), bob.toldOf("approval"); own != 0 || other != 1 {
		t.Errorf("the applicant got %d notices, and the approver %d", own, other)
	}
	h.front.pusher.Round(t.Context(), time.Now())
	h.front.pusher.Wait()
	want := []string{fmt.Sprintf(`/bob {"room":"","message":0,"approval":%d}`, request)}
	if got := service.take(); !slices.Equal(got, want) {
		t.Errorf("pushed %q, want %q", got, want)
	}

	bob.ask("PATCH", "/me/preferences", body{"do_not_disturb_until": time.Now().Add(time.Hour)}, nil, 200)
	h.Must(t, applicant, &chat.AskApproval{Plan: plan.Bytes(), Reason: "once more"})
	if st := h.State(); len(st.ToBeTold(st.Offset())) != 1 {
		t.Fatal("Bob is not asked")
	}
	h.front.pusher.Round(t.Context(), time.Now())
	h.front.pusher.Wait()
	if got := service.take(); len(got) > 0 {
		t.Errorf("during do not disturb, pushed %q", got)
	}
}
