package chat

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/roles"
)

// Each command is unchanged after encoding and decoding.
func TestRequestsTravel(t *testing.T) {
	for i := range commands {
		r := fullRequest(&commands[i])
		var got Request
		if err := wire.Unmarshal(wire.Marshal(r), &got); err != nil {
			t.Fatalf("%T: %v", r.Command, err)
		}
		if !reflect.DeepEqual(got, *r) {
			t.Errorf("sent %+v, arrived %+v", r.Command, got.Command)
		}
	}
	reply := Reply{Outcome: Outcome{Offset: 1, At: 2}}
	n := uint64(0)
	fill(reflect.ValueOf(&reply.Outcome).Elem(), &n)
	var got Reply
	if err := wire.Unmarshal(wire.Marshal(&reply), &got); err != nil || !reflect.DeepEqual(got, reply) {
		t.Errorf("sent %+v, arrived %+v, %v", reply, got, err)
	}
}

// The class of a refusal is unchanged after encoding and decoding.
func TestRefusalsTravel(t *testing.T) {
	for code, class := range refusal.Classes {
		var got Reply
		if err := wire.Unmarshal(wire.Marshal(&Reply{Refusal: Refuse(code, "x")}), &got); err != nil {
			t.Fatal(err)
		}
		if !errors.Is(got.Refusal, class) {
			t.Errorf("%s arrives as %v", code, got.Refusal)
		}
	}
}

// Numbers and types are unique, and every right names an action. A refusal names the missing role.
func TestCommandTable(t *testing.T) {
	if len(byNumber) != len(commands) || len(byType) != len(commands) {
		t.Errorf("%d commands have %d numbers and %d types", len(commands), len(byNumber), len(byType))
	}
	for i := range commands {
		c, right := commands[i].empty(), commands[i].right
		if !right.Admin.Known() {
			t.Errorf("%T: unknown action %q", c, right.Admin)
		}
		user := Request{Origin: Origin{By: "sip:bob@x"}, Command: c}
		if err := user.entitled(); (err == nil) != right.Users {
			t.Errorf("%T by a user: %v", c, err)
		} else if err != nil {
			denied(t, c, err, "sip:bob@x")
		}
		for _, r := range roles.All() {
			set, err := roles.Of(string(r))
			if err != nil {
				t.Fatal(err)
			}
			admin := Request{Origin: Origin{By: "admin:bob", Trusted: true, Roles: set}, Command: c}
			err = admin.entitled()
			if (err == nil) != set.May(right.Admin) {
				t.Errorf("%T by an %s: %v", c, r, err)
			}
			if err == nil {
				continue
			}
			denied(t, c, err, "admin:bob")
			for _, may := range roles.For(right.Admin) {
				if !strings.Contains(err.Error(), string(may)) {
					t.Errorf("%T: %q does not name the role %s", c, err, may)
				}
			}
		}
		pool := Request{Origin: Origin{By: "node:n1", Trusted: true}, Command: c}
		if err := pool.entitled(); err != nil {
			t.Errorf("%T by the pool itself: %v", c, err)
		}
	}
}

func denied(t *testing.T, c Command, err error, who event.Principal) {
	t.Helper()
	var f *Refusal
	if !errors.As(err, &f) || f.Code != CodeForbidden || f.Rule == "" || f.Principal != who {
		t.Errorf("%T: denied with %+v", c, err)
	}
}
