package custodians

import (
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

func TestQueryWarnsOfMisdatedOwner(t *testing.T) {
	const address = event.Principal("sip:ann@a.test")
	for _, ahead := range []event.Time{0, 1000} {
		s := chat.NewState()
		for i, e := range []event.Event{
			&event.PoolFormed{Domain: "a.test", PoolURI: "sip:pool@a.test", Format: event.Format05},
			&event.UserCreated{User: address},
			&event.UserRenamed{User: address, To: "sip:former@a.test"},
			&event.UserCreated{User: address},
		} {
			next := event.Envelope{Offset: s.Offset() + 1, At: event.Time(i + 1), Event: e}
			next.Ahead = ahead
			if err := s.Fold(next, nil); err != nil {
				t.Fatal(err)
			}
		}
		for _, name := range []string{"ann@a.test", "former@a.test"} {
			selected, err := Resolver{State: s}.Resolve(t.Context(), Question{Names: []string{name}})
			warned := strings.Contains(strings.Join(selected.Notes, "\n"), "the clock was ahead")
			if err != nil || warned != (ahead != 0) {
				t.Errorf("%s, log ahead by %d: %q, %v", name, ahead, selected.Notes, err)
			}
		}
	}
}
