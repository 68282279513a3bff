package gate_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
)

// Each tab reads its saved searches at a sign-in. Allocations count the work, because folding a name needs one.
func TestSavedSearchReadsNoOtherAccounts(t *testing.T) {
	const others, zoe, typed = 300, event.Principal("sip:z1@contoso.test"), `from:"van lee" in:Desk budget`
	p := newPool(t)
	p.Must(t, root, &chat.CreateUser{User: zoe, Info: event.UserInfo{DisplayName: "Zoë van Lee"}})
	asked, refusal := gate.Ask(p.State(), alice.By, event.Query{Text: typed}, time.UTC)
	if refusal != nil {
		t.Fatal(refusal)
	}
	saved := asked.Saved(p.State(), typed, "UTC")
	work := func(st *chat.State) float64 {
		return testing.AllocsPerRun(20, func() {
			again, refusal := gate.AskSaved(st, alice.By, &saved)
			if refusal != nil || !slices.Contains(again.Authors, zoe) || !slices.Contains(again.Rooms, p.room) {
				t.Fatalf("the saved search is %+v: %v", again, refusal)
			}
		})
	}
	before := work(p.State())
	for i := range others {
		user := event.UserPrincipal(fmt.Sprintf("u%d@contoso.test", i))
		p.Must(t, root, &chat.CreateUser{User: user, Info: event.UserInfo{DisplayName: "José Baker"}})
	}
	if after := work(p.State()); after > before+others/2 {
		t.Errorf("%v allocations have become %v with %d further accounts", before, after, others)
	}
}
