package chat

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/holds"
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

// The commands are those of a node of release 0.7, which has found that the hold covers no message of the room.
func TestLeaderErasesNothingUnderAHoldBeforeForwardsAreRecorded(t *testing.T) {
	o := newOffice(t)
	o.goBackTo(event.PreviousFormat)
	onDan := event.HoldInfo{Reason: "letter", Authors: []event.Principal{user("dan")}}
	o.must(admin, &SetHold{Hold: "Inquiry", Info: onDan})
	hold, _ := o.s.Holds().Hold("Inquiry")
	look := Look{To: 3, Periods: o.s.Offset(), Holds: []Seen{{Hold: hold.Name, Revision: hold.Revision}}}
	posted := o.s.At()
	o.now += 102 * holds.Day
	erasing := []Command{
		&RemoveMessages{Room: o.desk, Messages: o.posts[:1], Facts: []Fact{{By: user("cat"), At: posted}}},
		&ClearRoom{Room: o.desk, Until: posted, Look: look},
		&RemoveRoom{ID: o.desk, Look: look},
	}
	purge := &PurgeMessages{Room: o.desk, First: o.posts[0], Last: o.posts[2], Until: posted}
	decide := func(c Command) (Decision, error) { return Decide(o.s, Request{Origin: admin, Command: c}, o.env()) }

	for _, c := range erasing {
		_, err := decide(c)
		if err == nil || AsRefusal(err).Rule != RuleHold || !strings.Contains(err.Error(), "pool upgrade finish") {
			t.Errorf("%T gives %v", c, err)
		}
	}
	if d, err := decide(purge); err != nil || len(d.Events) > 0 {
		t.Errorf("a purge gives %v, %v", d.Events, err)
	}

	epoch := o.s.Holds().Epoch()
	o.raiseTo(event.NewestFormat)
	o.must(admin, &chatcmd.RecordForwards{Seen: o.s.Offset(), Scanned: o.s.Offset()})
	if o.s.Holds().Epoch() == epoch {
		t.Error("the jobs that have waited do not learn that the hold keeps less")
	}
	if _, err := decide(purge); err == nil || AsRefusal(err).Cause != chatcmd.CauseOutdatedHolds {
		t.Errorf("a purge that was planned without the hold gives %v", err)
	}
	purge.KeepsSum = holds.Sum(o.s.Keeps(o.desk))
	for _, c := range append(erasing, purge) {
		if d, err := decide(c); err != nil || len(d.Events) == 0 {
			t.Errorf("after the upgrade, %T gives %v, %v", c, d.Events, err)
		}
	}
}

func TestRetirementSparesTheOriginalOfAHeldForward(t *testing.T) {
	o := newOffice(t)
	original := o.posts[1]
	posting := event.Posting{MessageRef: original, By: user("cat"), At: o.s.At()}
	retire := o.retirement()
	o.must(admin, &CutFeed{Feed: "vault", Epoch: 1, First: 3, Last: original.Offset})
	o.must(admin, &ReceiptFeed{Receipt: event.FeedReceipt{Feed: "vault", Epoch: 1, First: 3, Last: original.Offset}})
	expect := func(last event.Offset, why string) {
		t.Helper()
		retire.Last = last
		_, err := Decide(o.s, Request{Origin: admin, Command: retire}, o.env())
		if (err == nil) != (why == "") || err != nil && !strings.Contains(err.Error(), why) {
			t.Errorf("up to event %d: got %v, want %q", last, err, why)
		}
	}
	o.now += holds.Day
	o.must(admin, &SetHold{Hold: "Inquiry", Info: event.HoldInfo{From: retire.Until + 1}})
	expect(original.Offset, "")

	found := chatcmd.OriginalLookup{Room: o.desk, ID: original.MessageID, First: original.MessageID,
		Versions: []event.Posting{posting}, Seen: o.s.Offset(), LastMessage: 3}
	link := fmt.Sprintf("https://chat.example.com/#%s/%d", o.desk, original.MessageID)
	o.must(as("cat"), &Post{Room: o.desk, Text: link, Originals: []chatcmd.OriginalLookup{found}})
	expect(original.Offset, "keeps a forward")
	expect(original.Offset-1, "")

	o.must(as("cat"), &Post{Room: o.desk, Text: link}) // its original is not looked up yet
	expect(2, "the job forwards")
	o.goBackTo(event.PreviousFormat)
	expect(2, "pool upgrade finish")
}
