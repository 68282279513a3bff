package chat

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/memory"
)

// keyed is a pool with one room whose events are folded as they are decided.
type keyed struct {
	t     *testing.T
	state *State
	now   event.Time
	keys  byte
}

func (k *keyed) do(id byte, c Command) (Decision, []event.Envelope) {
	k.t.Helper()
	k.now++
	o := Origin{By: "admin:root", Node: "n1", Trusted: true, ID: event.CommandID{id}}
	d, err := Decide(k.state, Request{Origin: o, Command: c}, Env{At: k.now})
	if err != nil {
		k.t.Fatal(err)
	}
	var out []event.Envelope
	for _, draft := range d.Events {
		e := event.Envelope{Offset: k.state.Offset() + 1, At: k.now, Meta: draft.Meta, Event: draft.Event}
		if err := k.state.Fold(e, nil); err != nil {
			k.t.Fatal(err)
		}
		out = append(out, e)
	}
	return d, out
}

// renew asks for a new key after some time, and returns the events.
func (k *keyed) renew(after event.Time) []event.Envelope {
	k.t.Helper()
	k.now += after
	k.keys++
	_, events := k.do(0, &RenewCommandKey{Key: [16]byte{k.keys}})
	return events
}

func newKeyed(t *testing.T) *keyed {
	k := &keyed{t: t, state: NewState()}
	k.do(0, &FormPool{Domain: testDomain, PoolURI: "sip:parley@" + testDomain})
	return k
}

func TestRetriesAreFoundAcrossKeys(t *testing.T) {
	k := newKeyed(t)
	start := &StartNode{Version: "1"}
	k.do(1, start) // before the first key
	k.renew(0)
	if d, _ := k.do(1, start); !d.Result.Duplicate {
		t.Error("a command from before the first key took effect twice")
	}
	if events := k.renew(memory.For - 100); len(events) != 0 {
		t.Errorf("the key was renewed too early: %v", events)
	}
	_, events := k.do(2, start)
	if events[0].Command == (event.CommandID{2}) {
		t.Error("the log has the id of the command as the client made it")
	}
	if len(k.renew(200)) != 1 {
		t.Fatal("the key was not renewed")
	}
	loaded := NewState()
	if err := loaded.Load(k.state.state.Rows()); err != nil {
		t.Fatal(err)
	}
	k.state = loaded
	if d, _ := k.do(2, start); !d.Result.Duplicate {
		t.Error("a command with the previous key took effect twice")
	}
	_, later := k.do(3, start)
	for i, e := range []event.Envelope{events[0], later[0]} {
		if got := k.state.CommandOf(&e); got != (event.CommandID{byte(2 + i)}) {
			t.Errorf("event %d has the command %x", e.Offset, got)
		}
	}
}

func TestKeysAreErasedAfterARemoval(t *testing.T) {
	k := newKeyed(t)
	var set, erased []event.Offset
	day := func() {
		for _, e := range k.renew(memory.For + 1) {
			if v, ok := e.Event.(*event.TextsErased); ok {
				erased = append(erased, v.Events...)
			} else {
				set = append(set, e.Offset)
			}
		}
	}
	for range 4 {
		day()
	}
	if len(erased) != 0 {
		t.Errorf("erased without a removal: %v", erased)
	}
	k.state.state.CommandKeys.Fold(&event.Envelope{Offset: k.state.Offset() + 1, Event: &event.MessagesPurged{}}, nil)
	day()
	if !slices.Equal(erased, set[:3]) {
		t.Errorf("after a day %v of %v are erased; the fourth is still in use", erased, set)
	}
	for range 3 {
		day()
	}
	if !slices.Equal(erased, set[:4]) {
		t.Errorf("%v of %v are erased", erased, set)
	}
}

// A key means one request, also after the key for ids has changed, and a retry is found whichever of its steps claimed the key.
func TestClaims(t *testing.T) {
	k := newKeyed(t)
	k.renew(0)
	ask := func(name, request string, step byte) string {
		o := Origin{By: "admin:root", Node: "n1", Trusted: true, ID: HashID(name, request, string(step)), Key: NewKey([]string{name}, request)}
		o.Key.Step = step != 0
		var sent Request
		if err := wire.Unmarshal(wire.Marshal(&Request{Origin: o, Command: &StartNode{Version: "1"}}), &sent); err != nil {
			t.Fatal(err)
		}
		d, err := Decide(k.state, sent, Env{At: k.now})
		for _, e := range d.Events {
			if bytes.Contains(e.Command[:], o.Key.Name[:rules.NameEnd]) || bytes.Contains(e.Command[:], o.Key.Request[:3]) {
				t.Errorf("the log has a hash that can be guessed: %x", e.Command)
			}
			if err := k.state.Fold(event.Envelope{Offset: k.state.Offset() + 1, At: k.now, Meta: e.Meta, Event: e.Event}, nil); err != nil {
				t.Fatal(err)
			}
		}
		if err != nil {
			return string(AsRefusal(err).Code)
		}
		return map[bool]string{false: "new", true: "again"}[d.Result.Duplicate]
	}
	expect := func(want string, got ...string) {
		t.Helper()
		if got := strings.Join(got, " "); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
	k.now += memory.For - 10
	expect("new again conflict new", ask("a", "x", 0), ask("a", "x", 0), ask("a", "y", 0), ask("b", "y", 0))
	expect("new new conflict", ask("c", "x", 2), ask("c", "x", 1), ask("c", "y", 1))
	if len(k.renew(20)) == 0 {
		t.Fatal("the key for ids has not changed")
	}
	expect("again conflict", ask("a", "x", 0), ask("a", "y", 0))
	expect("again again new again conflict", ask("c", "x", 1), ask("c", "x", 2), ask("c", "x", 3), ask("c", "x", 3), ask("c", "y", 0))
	k.renew(memory.For + 1)
	k.renew(memory.For + 1)
	expect("new", ask("a", "y", 0))
}
