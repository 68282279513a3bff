package chat

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
)

func setContacts(all ...event.Contact) *chatcmd.ChangeContacts {
	return &chatcmd.ChangeContacts{Change: event.ContactChange{Contacts: all}}
}

func setGroup(id uint64, name string) *chatcmd.ChangeContacts {
	return &chatcmd.ChangeContacts{Change: event.ContactChange{Groups: []event.ContactGroup{{ID: id, Name: name}}}}
}

func TestContactListFollowsItsAccount(t *testing.T) {
	p, g := demoPool(t, "alice")
	s := &scene{p, t, g}
	want := []event.Contact{
		{Address: user("bob"), Name: "Bob", Groups: []uint64{1, 63}},
		{Address: user("carol"), Groups: []uint64{2}, Unsubscribed: true, ExternalURI: "x"},
		{Address: "sip:dave@other.test", Groups: []uint64{1}},
		{Address: user("erin"), Groups: []uint64{1}},
	}
	s.must(as("alice"), setGroup(0, "Desk"))
	s.must(as("alice"), setGroup(63, "Last"))
	s.must(as("alice"), setContacts(want[1:]...))
	events, _, err := s.do(as("alice"), setContacts(want[0]))
	if err != nil || len(events[0].Event.(*event.ContactsChanged).Change.Contacts) != 1 {
		t.Fatalf("adding one contact: %v, %v", events, err)
	}
	for _, again := range []Command{setContacts(want[0]), setGroup(0, "Desk")} {
		if events, _, err := s.do(as("alice"), again); len(events) > 0 || err != nil {
			t.Errorf("%+v again: %v, %v", again, events, err)
		}
	}
	u, _ := s.s.User(user("alice"))
	s.must(admin, &ChangeUser{User: u.URI, Info: u.Info, To: user("ann")})
	list := s.loaded().Contacts(user("ann"))
	if !reflect.DeepEqual(list.Contacts(), want) || list.Version() != 5 || s.s.Contacts(u.URI) != (ContactList{}) {
		t.Errorf("after a change of the address: version %d, %+v", list.Version(), list.Contacts())
	}
	s.must(as("ann"), &chatcmd.ChangeContacts{Change: event.ContactChange{RemovedGroups: []uint64{2}}})
	if got := s.s.Contacts(user("ann")).Contacts()[1].Groups; !reflect.DeepEqual(got, []uint64{1}) {
		t.Errorf("the contact of a removed group is in %v", got)
	}
	s.must(as("ann"), &chatcmd.ChangeContacts{Change: event.ContactChange{Clear: true, Contacts: want[2:]}})
	if list := s.s.Contacts(user("ann")); !reflect.DeepEqual(list.Contacts(), want[2:]) || len(list.Groups()) != 1 {
		t.Errorf("replaced by %+v in %+v", list.Contacts(), list.Groups())
	}
	s.must(admin, &RemoveUser{User: user("ann")})
	if s.checkRows(); s.s.state.Personal.Len() != 0 {
		t.Error("the list outlives the account")
	}
}

func TestContactListLimits(t *testing.T) {
	p, _ := demoPool(t, "alice")
	var full []event.Contact
	for i := range MaxContacts {
		full = append(full, event.Contact{Address: user(fmt.Sprintf("user%04d", i))})
	}
	p.must(as("alice"), setContacts(full...))
	for key, value := range p.s.RowsToRead() {
		if len(value) > 13*MaxContacts {
			t.Errorf("the row %q has %d bytes", key, len(value))
		}
	}
	for i := range MaxContactGroups - 1 {
		p.must(as("alice"), setGroup(0, fmt.Sprint("Group ", i)))
	}
	known := full[0].Address
	for command, code := range map[*chatcmd.ChangeContacts]Code{
		setContacts(event.Contact{Address: user("bob")}):                           CodeTooLarge,
		setContacts(event.Contact{Address: known, Name: strings.Repeat("x", 257)}): CodeTooLarge,
		setContacts(event.Contact{Address: known, Name: "two\nlines"}):             CodeInvalid,
		setContacts(event.Contact{Address: "sip:bob"}):                             CodeInvalid,
		setContacts(event.Contact{Address: known, Groups: []uint64{64}}):           CodeNotFound,
		setGroup(0, "One more"): CodeTooLarge,
		setGroup(2, "Group 5"):  CodeConflict,
		setGroup(64, "High"):    CodeInvalid,
		{Change: event.ContactChange{RemovedGroups: []uint64{1}}}: CodeInvalid,
	} {
		_, _, err := p.do(as("alice"), command)
		wantCode(t, err, code)
	}
}

func TestStatusOfDevices(t *testing.T) {
	p, g := demoPool(t, "alice")
	s := &scene{p, t, g}
	desk, phone := SignInIDOf(1), SignInIDOf(2)
	s.must(as("alice"), &SignIn{ID: desk, Door: event.DoorSIP})
	s.must(as("alice"), &SignIn{ID: phone, Door: event.DoorSIP})
	busy, idle := event.DeviceStatus{Chosen: "busy"}, event.DeviceStatus{Detected: "away"}
	for i, step := range []struct {
		command chatcmd.PublishStatus
		events  int
		desk    event.DeviceStatus
	}{
		{chatcmd.PublishStatus{SignIn: desk, Overrule: true}, 0, event.DeviceStatus{}},
		{chatcmd.PublishStatus{SignIn: desk, Status: busy}, 1, busy},
		{chatcmd.PublishStatus{SignIn: desk, Status: busy}, 0, busy},
		{chatcmd.PublishStatus{SignIn: desk, Status: idle, KeepChoice: true}, 1,
			event.DeviceStatus{Chosen: "busy", Detected: "away"}},
		{chatcmd.PublishStatus{SignIn: phone, Overrule: true}, 1, idle},
	} {
		events, _, err := s.do(as("alice"), &step.command)
		in, _ := s.loaded().SignIn(user("alice"), desk)
		if err != nil || len(events) != step.events || in.Status != step.desk {
			t.Errorf("step %d: %d events, status %+v, %v", i, len(events), in.Status, err)
		}
	}
	_, _, err := s.do(as("alice"), &chatcmd.PublishStatus{SignIn: desk, Status: event.DeviceStatus{Chosen: "buy ACME"}})
	wantCode(t, err, CodeInvalid)
}
