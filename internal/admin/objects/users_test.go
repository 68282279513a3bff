package objects

import (
	"net/url"
	"slices"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

// parley itself does not call Match. Go programs that were written against an earlier release may.
func TestMatchFindsTheUsersOfAFilter(t *testing.T) {
	s := chat.NewState()
	for i, name := range []string{"ann.lee", "bob.ray", "cat.lee"} {
		created := &event.UserCreated{User: event.UserPrincipal(name + "@example.com")}
		if err := s.Fold(event.Envelope{Offset: event.Offset(i + 1), Event: created}, nil); err != nil {
			t.Fatal(err)
		}
	}
	users, err := Users(&Env{}).Match(s, url.Values{"filter": {"lee"}})
	if err != nil {
		t.Fatal(err)
	}
	var addresses []string
	for _, user := range users {
		addresses = append(addresses, user.URI.Address())
	}
	slices.Sort(addresses)
	if want := []string{"ann.lee@example.com", "cat.lee@example.com"}; !slices.Equal(addresses, want) {
		t.Errorf("the filter matches %q, want %q", addresses, want)
	}
}
