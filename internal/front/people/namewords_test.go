package people

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

func TestNameWordsReadOnlyChangedAccounts(t *testing.T) {
	const changes = 5000 // more than a state remembers
	random, st := rand.New(rand.NewPCG(82, 0)), chat.NewState()
	word := func() string { return fmt.Sprint("w", random.IntN(20)) }
	account := func() event.Principal { return event.UserPrincipal(fmt.Sprintf("u%d@contoso.test", random.IntN(300))) }
	var eager, seldom NameWords
	var index Index
	for step := range changes {
		user, other, info := account(), account(), event.UserInfo{DisplayName: word()}
		e := event.Envelope{Offset: st.Offset() + 1, At: st.At() + 1}
		switch {
		case step == 0:
			e.Event = &event.PoolFormed{Domain: "contoso.test"}
		case st.Directory().User(user) == nil:
			e.Event = &event.UserCreated{User: user, Info: info}
		case st.Directory().User(other) == nil:
			e.Event = &event.UserRenamed{User: user, To: other, Info: info}
		case random.IntN(4) == 0:
			e.Event = &event.UserRemoved{User: user}
		default:
			e.Event = &event.UserChanged{User: user, Info: info}
		}
		if err := st.Fold(e, nil); err != nil {
			t.Fatal(err)
		}
		wantSameAsScan(t, &eager, st, word())
		if step%100 == 0 {
			wantSameAsScan(t, &seldom, st, word())
			if !reflect.DeepEqual(index.At(st), new(Index).At(st)) {
				t.Fatalf("at event %d, an updated index differs from a new one", st.Offset())
			}
		}
	}
	if eager.visited > 2*changes {
		t.Errorf("%d accounts were read for %d changes", eager.visited, changes)
	}
}

func wantSameAsScan(t *testing.T, names *NameWords, st *chat.State, word string) {
	t.Helper()
	var want []event.Principal
	for u := range st.Directory().UsersIn(chat.Everyone) {
		if u.Info.DisplayName == word {
			want = append(want, u.URI)
		}
	}
	slices.Sort(want)
	if got := names.called(st, word); !slices.Equal(got, want) {
		t.Fatalf("at event %d, %s finds %v, want %v", st.Offset(), word, got, want)
	}
}
