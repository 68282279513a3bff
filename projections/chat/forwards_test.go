package chat

import (
	"fmt"
	"testing"

	"parley/log/event"
)

// A forward that comes between the check of a room and its removal keeps its original, also before that is looked up.
func TestUnresolvedForwardStopsRemovalOfRoom(t *testing.T) {
	p := newPool(t)
	p.must(admin, &FormPool{Domain: testDomain, PoolURI: "sip:parley@" + testDomain})
	office := event.CategoryInfo{Name: "Office", Allowed: []event.Principal{Everyone}, ChatHistory: true}
	category := p.must(admin, &CreateCategory{Info: office}).Result.Category
	newRoom := func(name string) event.RoomID {
		info := event.RoomInfo{Name: name, Category: category, Privacy: event.PrivacyOpen}
		return p.must(admin, &CreateRoom{Info: info}).Result.Room
	}
	research, sales := newRoom("Research"), newRoom("Sales")
	ann, bob := Origin{By: user("ann"), Node: "n1", Endpoint: "a"}, Origin{By: user("bob"), Node: "n1", Endpoint: "b"}
	for _, person := range []Origin{ann, bob} {
		p.must(admin, &CreateUser{User: person.By, Info: event.UserInfo{Enabled: true}})
		p.must(person, &Join{Rooms: []event.RoomID{research, sales}})
	}
	p.must(ann, &Post{Room: research, Text: "falcon"})
	onBob := event.HoldInfo{Reason: "letter", Authors: []event.Principal{bob.By}}
	p.must(admin, &SetHold{Hold: "Inquiry", Info: onBob})
	hold, _ := p.s.Holds().Hold("Inquiry")
	look := Look{To: 1, Periods: p.s.Offset(), Holds: []Seen{{Hold: hold.Name, Revision: hold.Revision}}}

	p.must(bob, &Post{Room: sales, Text: fmt.Sprintf("https://chat.example.com/#%s/1", research)})
	if _, _, err := p.do(admin, &RemoveRoom{ID: research, Look: look}); err == nil || AsRefusal(err).Rule != RuleHold {
		t.Errorf("the removal of the original's room gives %v", err)
	}
}
