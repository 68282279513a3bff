package compliance_test

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/compliance/lyncxml"
	"parley/compliance/proof"
	"parley/log/event"
	"parley/projections/chat"
)

// office is a pool in which Alice, Bob and Eve have a lobby and can have direct conversations.
type office struct {
	*marked
	lobby event.RoomInfo
}

func newOffice(t *testing.T) *office {
	o := &office{marked: &marked{World: adaptertest.NewWorld(), t: t}}
	o.do("node:n1", &chat.FormPool{Domain: adaptertest.Domain, PoolURI: "sip:parley@" + adaptertest.Domain})
	o.do("node:n1", &chat.StartNode{Version: "test"})
	for _, user := range []event.Principal{adaptertest.Alice, adaptertest.Bob, eve} {
		o.admin(&chat.CreateUser{User: user, Info: event.UserInfo{Enabled: true}})
	}
	o.admin(&chat.CreateCategory{ID: adaptertest.General, Info: event.CategoryInfo{Name: "General",
		Allowed: []event.Principal{chat.Everyone}, ChatHistory: true, Direct: true}})
	o.lobby = event.RoomInfo{Name: "Lobby", Category: adaptertest.General, Type: event.RoomNormal,
		Privacy: event.PrivacyOpen, Invitations: event.InvitationsInherit}
	o.admin(&chat.CreateRoom{ID: adaptertest.Lobby, Info: o.lobby})
	return o
}

// admin gives a command without an id, so that it can be given twice.
func (o *office) admin(c chat.Command) chat.Result {
	return o.Must(chat.Request{Origin: chat.Origin{By: "admin:root", Node: "n1", Trusted: true}, Command: c}).Result
}

func (o *office) say(by event.Principal, room event.RoomID, text string) {
	origin := chat.Origin{By: by, Endpoint: "e", Node: "n1", Incarnation: 1}
	o.Must(chat.Request{Origin: origin, Command: &chat.Join{Rooms: []event.RoomID{room}}})
	o.Must(chat.Request{Origin: origin, Command: &chat.Post{Room: room, Text: text}})
}

func (o *office) direct(by event.Principal, with ...event.Principal) event.RoomID {
	return o.do(by, &chat.OpenDirect{With: with}).Room
}

// imported imports a conversation of Bob and somebody without an account, in which both have written.
func (o *office) imported(name string, other event.Principal, textOfBob string) {
	info := o.lobby
	info.Name, info.Privacy, info.Direct = name, event.PrivacySecret, 2
	room := o.admin(&chat.CreateRoom{Info: info,
		Access: []event.Access{{Principal: adaptertest.Bob, Role: event.RoleMember}}}).Room
	o.admin(&chat.ImportMessages{Room: room, Source: "sip:old@contoso.test", Messages: []chat.ImportedMessage{
		{ID: 1, Author: other, PostedAt: 1e18, Text: "hello"},
		{ID: 2, Author: adaptertest.Bob, PostedAt: 1e18 + 1, Text: textOfBob}}})
}

func (o *office) caseOf(k *compliance.Kind, q compliance.Asked) (fstest.MapFS, note.Verifier) {
	return newLedger(o.t, o.World, 0).exportAs(o.t, k, nil, q, o.Head())
}

// aliceAndOthers returns an office with conversations that began before the returned event, and after it. The texts
// that begin with "to-alice" are written in her conversations from that event on.
func aliceAndOthers(t *testing.T) (*office, event.Offset) {
	const alice, bob = adaptertest.Alice, adaptertest.Bob
	o := newOffice(t)
	hers, others := o.direct(alice, bob), o.direct(bob, eve)
	o.say(bob, hers, "canary-early")
	first := o.Head() + 1
	o.say(bob, hers, "to-alice-1")
	o.say(bob, others, "canary-to-eve")
	o.say(bob, adaptertest.Lobby, "canary-in-lobby")
	ofThree := o.direct(eve, alice, bob)
	o.say(eve, ofThree, "to-alice-2")
	o.admin(&chat.RemoveRoom{ID: o.direct(alice, eve)})
	o.imported("Old one", alice, "to-alice-3")
	o.imported("Other old one", mallory, "canary-to-mallory")
	o.admin(&chat.ChangeUser{User: alice, To: "sip:alicia@contoso.test", Info: event.UserInfo{Enabled: true}})
	o.admin(&chat.CreateUser{User: alice, Info: event.UserInfo{Enabled: true}})
	o.say(bob, hers, "to-alice-4")
	o.say(bob, o.direct(bob, alice), "canary-to-the-next-alice")
	return o, first
}

func TestCaseWithConversations(t *testing.T) {
	o, first := aliceAndOthers(t)
	for _, kind := range []*compliance.Kind{&csv.Kind, &jsonl.Kind, &eml.Kind, &lyncxml.Kind, &actiance.Kind} {
		for _, selectedOnly := range []bool{false, true} {
			dir, key := o.caseOf(kind, compliance.Asked{First: first, People: []string{"alicia"},
				WithConversations: true, SelectedOnly: selectedOnly})
			r, err := proof.Verify(dir, nil, key)
			if err != nil || len(r.Findings) > 0 {
				t.Fatalf("%s, selected only: %v: %v, %+v", kind.Name, selectedOnly, err, r)
			}
			texts := dir[proof.FileTexts].Data
			if bytes.Count(texts, []byte("to-alice-")) != 4 || bytes.Contains(received(t, dir), []byte("canary")) {
				t.Errorf("%s has the texts %q", kind.Name, texts)
			}
			if r.Said.Received != 4 || r.Said.Others != 0 || len(r.Case.Conversations) != 3 ||
				!selectedOnly && r.Said.UnknownConversations != 1 {
				t.Errorf("%s: %+v of %+v", kind.Name, r.Said, r.Case)
			}
		}
	}
}

// A pool that signs a case cannot claim that it has the direct conversations, and leave one out.
func TestCaseCannotHideAConversation(t *testing.T) {
	o, first := aliceAndOthers(t)
	asked := compliance.Asked{First: first, People: []string{"alicia"}}
	for _, c := range []struct {
		first event.Offset
		want  string
	}{
		{1, "a direct conversation of the selected people with event"},
		{first, "lacks the event that created room"},
	} {
		asked.First = c.first
		dir, key := o.caseOf(&csv.Kind, asked)
		p, err := proof.ParseProof(dir[proof.FileProof].Data)
		if err != nil {
			t.Fatal(err)
		}
		p.Case.WithConversations = true
		if dir[proof.FileProof].Data, err = p.Encode(); err != nil {
			t.Fatal(err)
		}
		whole(t, dir)
		r, err := proof.Verify(dir, nil, key)
		if err != nil || len(r.Findings) != 1 || !strings.Contains(r.Findings[0].What, c.want) {
			t.Errorf("from event %d: %v, %v; want %q", c.first, err, r.Findings, c.want)
		}
	}
}

// cover returns index.html of a case.
func (o *office) cover(kind *compliance.Kind, q compliance.Asked) (html string) {
	o.t.Helper()
	q.First = 1
	l := newLedger(o.t, o.World, 0)
	l.page = true
	dir, key := l.exportAs(o.t, kind, nil, q, o.Head())
	err := proof.WritePage(dir, key, poolSigner(o.t), func(name string, content io.Reader) error {
		data, err := io.ReadAll(content)
		if name == "index.html" {
			html = string(data)
		}
		return err
	})
	if err != nil {
		o.t.Fatal(err)
	}
	if bytes.Contains(received(o.t, dir), []byte("canary")) {
		o.t.Errorf("%s: the case reveals a canary", kind.Name)
	}
	return html
}

// Whatever happens to a room after a person's last act, the page has its name of that time, and no later one.
func TestPageNamesRooms(t *testing.T) {
	o := newOffice(t)
	o.say(adaptertest.Alice, adaptertest.Lobby, "hello")
	o.do(adaptertest.Alice, &chat.Part{Rooms: []event.RoomID{adaptertest.Lobby}})
	o.do(eve, &chat.SearchMessages{Rooms: []event.RoomID{adaptertest.Lobby},
		Query: event.Query{Text: "hello"}, Limit: 1})
	renamed := o.lobby
	renamed.Name = "canary"
	newMember := []event.Access{{Principal: adaptertest.Bob, Role: event.RoleMember}}
	for _, change := range []chat.Command{
		&chat.ChangeRoom{ID: adaptertest.Lobby, Info: o.lobby, Access: newMember},
		&chat.ChangeRoom{ID: adaptertest.Lobby, Info: renamed},
		&chat.RemoveRoom{ID: adaptertest.Lobby},
	} {
		o.admin(change)
		for _, kind := range []*compliance.Kind{&csv.Kind, &jsonl.Kind, &eml.Kind} {
			for _, person := range []string{"alice", "eve"} {
				html := o.cover(kind, compliance.Asked{People: []string{person}})
				if !strings.Contains(html, "<bdi>Lobby</bdi>") {
					t.Errorf("%s of %s after %T: the cover lacks the name", kind.Name, person, change)
				}
			}
		}
	}
}

// A renamed person is one author, and two owners of an address are two.
func TestPageCountsPeople(t *testing.T) {
	const alice, alicia = adaptertest.Alice, event.Principal("sip:alicia@contoso.test")
	o := newOffice(t)
	check := func(want string) {
		t.Helper()
		for _, selectedOnly := range []bool{false, true} {
			html := o.cover(&csv.Kind, compliance.Asked{Rooms: []string{"Lobby"}, SelectedOnly: selectedOnly})
			if !strings.Contains(html, want) || !strings.Contains(html, alicia.Address()) {
				t.Errorf("selected only: %v: the cover lacks %q or an address", selectedOnly, want)
			}
		}
	}
	o.say(alice, adaptertest.Lobby, "one")
	o.admin(&chat.ChangeUser{User: alice, To: alicia, Info: event.UserInfo{Enabled: true}})
	o.say(alicia, adaptertest.Lobby, "two")
	check("<b>1</b> author<")
	o.admin(&chat.CreateUser{User: alice, Info: event.UserInfo{Enabled: true}})
	o.say(alice, adaptertest.Lobby, "three")
	o.admin(&chat.RemoveUser{User: alice})
	o.admin(&chat.CreateUser{User: alice, Info: event.UserInfo{Enabled: true}})
	o.say(alice, adaptertest.Lobby, "four")
	check("<b>3</b> authors<")
}
