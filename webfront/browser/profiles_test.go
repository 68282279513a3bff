package browser

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/auditlog"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

func (h *house) addPerson(t *testing.T, account, name string) {
	h.Must(t, root, &chat.CreateUser{User: accountOf(account), Info: event.UserInfo{DisplayName: name, Enabled: true}})
}

func (b *tab) directory(query string) (names []string, more bool) {
	b.t.Helper()
	var page directoryList
	b.ask("GET", "/directory?"+query, nil, &page, 200)
	for _, person := range page.People {
		names = append(names, person.Name)
	}
	return names, page.More
}

func TestDirectory(t *testing.T) {
	h := newHouse(t)
	alice := h.tab(t).signIn("alice")
	h.addPerson(t, "jg", "José García")
	h.addPerson(t, "josephine", "Josephine Ant")
	want := func(query, want string) {
		t.Helper()
		if names, _ := alice.directory(query); fmt.Sprint(names) != want {
			t.Errorf("%s finds %q, want %s", query, names, want)
		}
	}
	want("", "[Alice Bob José García Josephine Ant]")
	want("find=garcia+jose", "[José García]")
	want("find=jg", "[José García]")

	h.addPerson(t, "zed", "Jose")
	h.Must(t, root, &chat.ChangeUser{User: accountOf("josephine"), Info: event.UserInfo{DisplayName: "Josephine Ant"}})
	want("find=jose", "[Jose José García]")

	for i := range directoryPage {
		h.addPerson(t, fmt.Sprint("guest", i), fmt.Sprintf("Guest %02d", i))
	}
	first, more := alice.directory("")
	rest, evenMore := alice.directory(fmt.Sprint("skip=", len(first)))
	if len(first) != directoryPage || !more || len(rest) != 4 || evenMore {
		t.Errorf("the pages have %d (more: %v) and %d (more: %v) people", len(first), more, len(rest), evenMore)
	}
	alice.ask("GET", "/directory?skip=-1", nil, nil, 400)
}

func TestProfile(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	want := func(title, status string) {
		t.Helper()
		var got view.Profile
		bob.ask("GET", "/people/"+accountOf("alice").Address(), nil, &got, 200)
		if got.Title != title || got.Status != status {
			t.Errorf("the profile is %+v, want %q and %q", got, title, status)
		}
	}
	alice.ask("PATCH", "/me/profile", body{"title": " Clerk ", "status": "Back on Monday"}, nil, 200)
	alice.ask("PATCH", "/me/profile", body{"status": "In Lisbon"}, nil, 200)
	alice.ask("PATCH", "/me/profile", body{"status": "In Lisbon"}, nil, 200)
	alice.ask("PATCH", "/me/profile", body{"status": strings.Repeat("é", 101)}, nil, 413)
	alice.ask("PATCH", "/me/profile", body{"status": "two\nlines"}, nil, 400)
	want("Clerk", "In Lisbon")
	if recorded := auditlog.Of[*event.ProfileSet](t, h.Log).Await(2); len(recorded) != 2 {
		t.Errorf("the audit log has %d versions of the profile, want 2", len(recorded))
	}

	account, _ := h.State().User(accountOf("alice"))
	account.Info.Title = "Accountant"
	h.Must(t, root, &chat.ChangeUser{User: account.URI, Info: account.Info})
	want("Accountant", "In Lisbon")

	person, _ := h.State().People().At(account.URI, h.Now())
	h.Must(t, root, &chatcmd.ClearProfile{Person: person.ID})
	want("Accountant", "")
	bob.ask("GET", "/people/nobody@example.org", nil, nil, 404)
	bob.ask("GET", "/people/"+account.URI.Address()+"/picture", nil, nil, 404)
	alice.ask("PUT", "/me/picture", "no picture", nil, 400)
}

func TestMentionByFullName(t *testing.T) {
	h := newHouse(t)
	h.addPerson(t, "tom", "Tom Becker")
	h.addPerson(t, "tbaker", "Tom Baker")
	h.addPerson(t, "lee1", "Ann Lee")
	h.addPerson(t, "lee2", "Ann Lee")
	h.addPerson(t, "will", "Bob Will")
	h.addPerson(t, "jg", "José García")
	h.Must(t, root, &chat.CreateUser{User: accountOf("leaver"), Info: event.UserInfo{DisplayName: "Tom Gone"}})
	alice, lobby := h.tab(t).signIn("alice"), h.rooms["Lobby"]
	for typed, stored := range map[string]string{
		"@Tom Baker, please sign":  "@tbaker, please sign",
		"ask @jose garcia":         "ask @jg",
		"@Tom Gone has left":       "@leaver has left",
		"@tom is here":             "@tom is here",
		"`@Tom Baker` stays":       "`@Tom Baker` stays",
		"@Bob Will do it, and you": "@will do it, and you",
	} {
		alice.says(lobby, typed)
		if posts := auditlog.Of[*event.Posted](t, h.Log).Now(); posts[len(posts)-1].Text != stored {
			t.Errorf("%q is stored as %q, want %q", typed, posts[len(posts)-1].Text, stored)
		}
	}
	for _, unclear := range []string{"@Ann Lee hello", "@bob will do it"} {
		alice.ask("POST", "/rooms/"+string(lobby)+"/posts", Post{Key: "k", Text: unclear}, nil, 400)
	}
	var preview mentionPreview
	alice.ask("GET", "/rooms/"+string(lobby)+"/names?written=@Tom+Bakr&written=@here", nil, &preview, 200)
	if fmt.Sprint(preview.Names) != "[Tom Becker @here]" {
		t.Errorf("the preview of a typo is %+v, want the account tom", preview)
	}
	var suggested []suggestion
	alice.ask("GET", "/rooms/"+string(lobby)+"/names?find=lee+ann", nil, &suggested, 200)
	if len(suggested) != 2 || suggested[0].Mention != "@lee1" || suggested[1].Mention != "@lee2" {
		t.Errorf("namesakes are suggested as %+v, want their accounts", suggested)
	}
}

func TestBotMentionsByFullName(t *testing.T) {
	h := newHouse(t)
	h.addPerson(t, "tom", "Tom Becker")
	h.addPerson(t, "tbaker", "Tom Baker")
	h.addPerson(t, "lee1", "Ann Lee")
	h.addPerson(t, "lee2", "Ann Lee")
	b := h.botAccount(t)
	for sent, stored := range map[string]string{"@Tom Baker, sign": "@tbaker, sign", "@Ann Lee too": "@Ann Lee too"} {
		b.expect(b.do("POST", "/rooms/Lobby/messages", sent), 200)
		if posts := auditlog.Of[*event.Posted](t, h.Log).Now(); posts[len(posts)-1].Text != stored {
			t.Errorf("%q is stored as %q, want %q", sent, posts[len(posts)-1].Text, stored)
		}
	}
}

func TestBotCallsAll(t *testing.T) {
	h := newHouse(t)
	h.setPassword(t, "tom", "secret tom", true)
	h.setPassword(t, "lee", "secret lee", true)
	h.Must(t, root, &chat.ChangeRoom{ID: h.rooms["Lobby"], Info: room(h, "Lobby"), Access: []event.Access{
		{Principal: chat.Everyone}, {Principal: accountOf("bob"), Role: event.RoleMember},
	}})
	tom, lee, b := h.tab(t).signIn("tom"), h.tab(t).signIn("lee"), h.botAccount(t)
	tom.ask("PUT", "/rooms/"+string(h.rooms["Lobby"])+"/mark", body{"joined": true}, nil, 200)
	b.expect(b.do("POST", "/rooms/Lobby/messages", "@all stop"), 200)
	var joined, outside Found
	tom.ask("GET", "/mentions", nil, &joined, 200)
	lee.ask("GET", "/mentions", nil, &outside, 200)
	if len(joined.Hits) != 1 || len(outside.Hits) != 0 {
		t.Errorf("Tom, who has joined, has the mentions %v, and Lee has %v", joined.Hits, outside.Hits)
	}
}

func TestPreviewOfTooManyMentions(t *testing.T) {
	h := newHouse(t)
	alice, query := h.tab(t).signIn("alice"), "/rooms/"+string(h.rooms["Lobby"])+"/names?"
	for n := 1; n <= spans.MaxMentions+1; n++ {
		h.addPerson(t, fmt.Sprint("guest", n), fmt.Sprint("Visitor ", n))
		query += fmt.Sprint("&written=@guest", n)
		var preview mentionPreview
		if alice.ask("GET", query, nil, &preview, 200); preview.TooMany != (n > spans.MaxMentions) {
			t.Errorf("%d names are too many: %v", n, preview.TooMany)
		}
	}
}

func TestOpenTabsLearnOfPictures(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	alice.listen()
	bob.listen()
	h.Must(t, chat.Origin{By: accountOf("alice"), Node: "n1"}, &chatcmd.SetPicture{JPEG: []byte("a face")})
	if told := bob.want("picture").People[0]; told.Name != "Alice" || told.Picture == 0 {
		t.Errorf("after a new picture, Bob is told %+v", told)
	}
	alice.want("me")
	person, _ := h.State().People().At(accountOf("alice"), h.Now())
	h.Must(t, root, &chatcmd.ClearProfile{Person: person.ID})
	if told, own := bob.want("picture").People[0], alice.want("me").Me; told.Picture != 0 || own.Picture != 0 {
		t.Errorf("after the profile was cleared, Bob is told %+v, and Alice %+v", told, own)
	}
}

func TestAwayWhileIdle(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	bob.listen()
	bob.inLobby("enter")
	alice.listenAt("/events?tab=1")
	alice.observe("bob")
	alice.wantPresence(map[string]string{"bob": "connected"})
	bob.ask("PUT", "/me/presence", body{"away": true}, nil, 204)
	alice.wantPresence(map[string]string{"bob": "away"})
	bob.ask("PUT", "/me/presence", body{"away": false}, nil, 204)
	alice.wantPresence(map[string]string{"bob": "connected"})
}

func TestBarrierHidesProfilesAndNames(t *testing.T) {
	h := newHouse(t)
	h.addPerson(t, "u7", "Dora Deal")
	side := func(name, member string) event.Principal {
		create := &chat.CreateGroup{Info: event.GroupInfo{Name: name}, Members: []event.Principal{accountOf(member)}}
		return event.GroupPrincipal(h.Must(t, root, create).Result.Group)
	}
	own := h.closedRoom(t, "Research notes", accountOf("alice"))
	wall := event.WallInfo{Name: "Deals", A: side("Research", "alice"), B: side("Banking", "u7")}
	h.Must(t, root, &chat.SetWall{Info: wall})

	alice := h.tab(t).signIn("alice")
	if names, _ := alice.directory(""); fmt.Sprint(names) != "[Alice Bob]" {
		t.Errorf("the directory has %q", names)
	}
	alice.ask("GET", "/people/"+accountOf("u7").Address(), nil, nil, 404)
	h.tab(t).signIn("bob").ask("GET", "/people/"+accountOf("u7").Address(), nil, nil, 200)
	var preview mentionPreview
	if alice.ask("GET", own+"/names?written=@Dora+Deal&written=@u7", nil, &preview, 200); len(preview.Names) > 0 {
		t.Errorf("the preview names %q", preview.Names)
	}
	alice.says(h.rooms["Research notes"], "@Dora Deal")
	if stored := auditlog.Of[*event.Posted](t, h.Log).Await(1)[0].Text; stored != "@Dora Deal" {
		t.Errorf("the name has led to %q", stored)
	}
}
