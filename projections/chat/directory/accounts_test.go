package directory

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
)

// fillSome sets about half of the exported fields, including those that are added later.
func fillSome(random *rand.Rand, v reflect.Value) {
	if v.Kind() == reflect.Struct {
		for i := range v.NumField() {
			fillSome(random, v.Field(i))
		}
		return
	}
	if !v.CanSet() || random.IntN(2) == 0 {
		return
	}
	text := fmt.Sprint(random.IntN(30), "@contoso.test")
	if random.IntN(30) == 0 {
		text = strings.Repeat("x", 254+random.IntN(4))
	}
	switch {
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanInt() || v.CanUint():
		v.Set(reflect.ValueOf(random.Int64()).Convert(v.Type()))
	default:
		v.Set(reflect.ValueOf(text).Convert(v.Type()))
	}
}

func TestPackingKeepsEveryField(t *testing.T) {
	random, packed := rand.New(rand.NewPCG(82, 2)), 0
	for range 20_000 {
		want := &User{in: []Ref{1, 2}, number: 3}
		fillSome(random, reflect.ValueOf(want).Elem())
		a := pack(want)
		if got := a.unpack(string(want.URI), new(User)); !reflect.DeepEqual(got, want) {
			t.Fatalf("got %+v, want %+v", got, want)
		}
		if a.whole == nil {
			packed++
		}
	}
	if packed < 750 { // each field that keeps an account whole, such as a guest's end date, halves their number
		t.Errorf("only %d accounts were packed", packed)
	}
}

func TestUsersWithSIDAgainstScan(t *testing.T) {
	random, d := rand.New(rand.NewPCG(82, 3)), New(1, 2, 3, 4)
	sids := []string{"", "S-1", "S-12", "S-2"}
	address := func() event.Principal { return event.UserPrincipal(fmt.Sprint(random.IntN(9), "@contoso.test")) }
	for step := range event.Offset(1000) {
		user, other := address(), address()
		info := event.UserInfo{Origin: event.Origin{SID: sids[random.IntN(len(sids))]}}
		e := event.Envelope{Offset: step + 1, Event: &event.UserChanged{User: user, Info: info}}
		switch {
		case d.User(user) == nil:
			e.Event = &event.UserCreated{User: user, Info: info}
		case d.User(other) == nil:
			e.Event = &event.UserRenamed{User: user, To: other, Info: info}
		case random.IntN(3) == 0:
			e.Event = &event.UserRemoved{User: user}
		}
		before, loaded := d.Copy(), New(1, 2, 3, 4)
		if err := d.Fold(e, nil); err != nil {
			t.Fatal(err)
		}
		d.users.Each(func(key, value []byte) bool { return loaded.users.Load(key, value) == nil })
		if err := loaded.Link(); err != nil || loaded.users.packed.Len() != d.users.packed.Len() {
			t.Fatalf("not all accounts are loaded: %v", err)
		}
		for _, version := range []*Directory{before, d, loaded} {
			want := map[string][]event.Principal{}
			for u := range version.Users() {
				want[u.Info.Origin.SID] = append(want[u.Info.Origin.SID], u.URI)
			}
			delete(want, "")
			for _, sid := range sids {
				if got := version.UsersWithSID(sid); !slices.Equal(got, want[sid]) {
					t.Fatalf("step %d: %q finds %v, want %v", step, sid, got, want[sid])
				}
			}
		}
	}
}

// The index outlives a change of the name, so it must not keep the packed texts in memory.
func TestMailboxIndexKeepsNoOtherTexts(t *testing.T) {
	d := New(1, 2, 3, 4)
	u := &User{URI: "sip:ann@contoso.test", Info: event.UserInfo{DisplayName: "Ann", Email: "sales@contoso.test"}}
	d.users.put(nil, u)
	if err := d.Link(); err != nil {
		t.Fatal(err)
	}
	var indexed string
	d.mailboxes.Ascend(mailbox{}, func(m mailbox) bool {
		indexed = m.address
		return false
	})
	packed := d.User(u.URI).Info.Email
	if indexed != packed || reflect.ValueOf(indexed).Pointer() == reflect.ValueOf(packed).Pointer() {
		t.Errorf("the index has %q, want its own copy of %q", indexed, packed)
	}
}
