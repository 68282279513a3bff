package duties

import (
	"fmt"
	"testing"

	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/state"
)

type discardingWriter struct{ projections.Writer }

func (discardingWriter) Set(_, _ []byte) error { return nil }
func (discardingWriter) Delete([]byte) error   { return nil }

// While a company signs in, the node's state never reaches the scratch state. Without a new clone, the leader would
// have every session twice in memory.
func TestBusyLeaderSharesItsScratchState(t *testing.T) {
	const events = 2*chat.ShareAfter + 5000
	for _, c := range []struct {
		inFlight, clones int
		interval         event.Time
	}{{0, 2, 0}, {300, 2, 0}, {mostRecent + 1, 0, 0}, {300, 5, maxScratchAge / 20_000}} {
		rooms := state.New()
		d := &decider{state: rooms.Clone(), rooms: rooms}
		all := []event.Envelope{{Offset: 1, Event: &event.PoolFormed{Domain: "a.test"}}}
		for len(all) < events {
			e := event.Envelope{Offset: event.Offset(len(all) + 1), Event: &event.ActiveServersSet{}}
			e.At = event.Time(len(all)) * c.interval
			if len(all)%100 == 0 {
				e.Event = &event.UserCreated{User: event.UserPrincipal(fmt.Sprintf("user%d@a.test", len(all)))}
			}
			all = append(all, e)
		}
		clones := 0
		for i, e := range all {
			earlier := d.state
			d.shareMemory()
			if d.state != earlier {
				clones++
				if d.state.Hash() != earlier.Hash() {
					t.Fatalf("%d in flight: the clone differs at event %d", c.inFlight, e.Offset)
				}
			}
			if err := d.Fold(e); err != nil {
				t.Fatal(err)
			}
			if i < c.inFlight {
				continue
			}
			if err := rooms.Apply(discardingWriter{}, all[i-c.inFlight]); err != nil {
				t.Fatal(err)
			}
			if i%50 == 0 {
				rooms.Applied(nil)
			}
		}
		if clones != c.clones || len(d.recent) > mostRecent {
			t.Errorf("%d in flight: %d clones, want %d; %d events are kept",
				c.inFlight, clones, c.clones, len(d.recent))
		}
	}
}

// A leader that has replaced a wrong room state must not go on deciding by its clone of that.
func TestLeaderDropsItsScratchStateAfterARebuild(t *testing.T) {
	formed := func(domain string) *state.Rooms {
		rooms := state.New()
		first := event.Envelope{Offset: 1, Event: &event.PoolFormed{Domain: domain}}
		if err := rooms.Apply(discardingWriter{}, first); err != nil {
			t.Fatal(err)
		}
		rooms.Applied(nil)
		return rooms
	}
	right, rebuilds := formed("right.test"), uint64(0)
	d := &decider{state: formed("wrong.test").Clone(), rooms: right, since: 1}
	d.rebuilds = func() uint64 { return rebuilds }
	for rebuilds = range uint64(2) {
		d.shareMemory()
		if isRight := d.state.Hash() == right.Current().Hash(); isRight != (rebuilds == 1) || d.cloneIsDue() {
			t.Errorf("after %d rebuilds: the scratch state is right: %v", rebuilds, isRight)
		}
	}
}
