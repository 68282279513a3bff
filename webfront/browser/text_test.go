package browser

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/view"
)

func principalOf(name string) event.Principal {
	return event.UserPrincipal(name + "@" + admintest.Domain)
}

// closedRoom makes a room with members, and returns its path.
func (h *house) closedRoom(t *testing.T, name string, members ...event.Principal) string {
	c := &chat.CreateRoom{Info: room(h, "Lobby")}
	c.Info.Name, c.Info.Privacy = name, event.PrivacyClosed
	for _, m := range members {
		c.Access = append(c.Access, event.Access{Principal: m, Role: event.RoleMember})
	}
	h.rooms[name] = h.Must(t, root, c).Result.Room
	return "/rooms/" + string(h.rooms[name])
}

// A secret room stays text, also if its member names it, and so does a room that the author cannot see.
func TestRoomsInTexts(t *testing.T) {
	h := newHouse(t)
	h.closedRoom(t, "Night Shift")
	h.Must(t, root, &chat.ChangeRoom{ID: h.rooms["Board"], Info: room(h, "Board"), Access: []event.Access{{Principal: principalOf("alice"), Role: event.RoleMember}}})
	apart := room(h, "Lobby")
	apart.Name, apart.Category = "Deals", h.Must(t, root, &chat.CreateCategory{Info: event.CategoryInfo{Name: "Apart", Allowed: []event.Principal{principalOf("bob")}}}).Result.Category
	h.Must(t, root, &chat.CreateRoom{Info: apart})
	var got struct{ Spans []spans.Span }
	h.tab(t).signIn("alice").ask("POST", "/rooms/"+string(h.rooms["Lobby"])+"/posts", Post{Key: "1", Text: "#night shift, #Board, #Deals"}, &got, 200)
	if want := []spans.Span{{Type: spans.Room, Text: "#night shift", Address: string(h.rooms["Night Shift"]), Name: "Night Shift"}, {Type: spans.Text, Text: ", #Board, #Deals"}}; !slices.Equal(got.Spans, want) {
		t.Errorf("%+v", got.Spans)
	}
}

func TestWholeNames(t *testing.T) {
	h := newHouse(t)
	h.Must(t, root, &chat.CreateUser{User: principalOf("nina"), Info: event.UserInfo{DisplayName: "Nina New"}})
	alice := h.tab(t).signIn("alice")
	for _, want := range []string{"@Nina New| by name", "ask |@nina new", "@Nina New|'s", "@Nina| Newton", "@nina| now"} {
		var got struct{ Spans []spans.Span }
		alice.ask("POST", "/rooms/"+string(h.rooms["Lobby"])+"/posts", Post{Key: want, Text: strings.ReplaceAll(want, "|", "")}, &got, 200)
		if len(got.Spans) != 2 || got.Spans[0].Text+"|"+got.Spans[1].Text != want {
			t.Errorf("%s: %+v", want, got.Spans)
		}
	}
}

func TestGroupsAndSuggestions(t *testing.T) {
	h := newHouse(t)
	h.setPassword(t, "bea", "secret bea", true)
	h.Must(t, root, &chat.CreateGroup{Info: event.GroupInfo{Name: "Build Team"}, Members: []event.Principal{principalOf("bob"), principalOf("bea")}})
	ops := h.closedRoom(t, "Ops", principalOf("alice"), principalOf("bob"))
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	suggests := func(text, want string) {
		t.Helper()
		var got []suggestion
		alice.ask("GET", ops+"/names?find="+text, nil, &got, 200)
		var lines []string
		for _, s := range got {
			line := fmt.Sprintf("%s (%s, group %v, outside %v)", s.Mention, s.Address, s.Group, s.Outside)
			lines = append(lines, line)
		}
		if strings.Join(lines, "; ") != want {
			t.Errorf("for %q: %q, want %s", text, lines, want)
		}
	}
	suggests("", "@bob (bob@contoso.test, group false, outside false); @here (here, group true, outside false)")
	suggests("all", "@all (all, group true, outside false)")
	h.addPerson(t, "all", "Al Long")
	suggests("all", "@Al Long (all@contoso.test, group false, outside true)")
	suggests("B", "@bob (bob@contoso.test, group false, outside false); "+
		"@Build Team (Build Team, group true, outside false); @bea (bea@contoso.test, group false, outside true)")
	h.tab(t).signIn("bea").ask("GET", ops+"/names", nil, nil, 403)

	bob.listen()
	n := 0
	tells := func(told string, silent ...string) {
		t.Helper()
		for _, text := range append(silent, told) {
			n++
			alice.ask("POST", ops+"/posts", Post{Key: text, Text: text}, nil, 200)
		}
		if got := bob.want("mention").Messages; !slices.Equal(got, []uint64{uint64(n)}) {
			t.Errorf("told of %v, want only %q", got, told)
		}
	}
	tells("@here look", "`@here`", "@hereafter")
	tells("ask @build team.", "@build")
	info := room(h, "Ops")
	info.NoGroupMentions = true
	h.Must(t, root, &chat.ChangeRoom{ID: h.rooms["Ops"], Info: info})
	tells("@bob", "@here", "@Build Team")
	suggests("team", "")

	var got struct{ Outside []view.Person }
	alice.ask("POST", ops+"/posts", Post{Key: "outside", Text: "@bea, @bob, @bea"}, &got, 200)
	if !slices.Equal(got.Outside, []view.Person{{Address: "bea@contoso.test", Name: "Bea"}}) {
		t.Errorf("not told: %v", got.Outside)
	}
}

// The forms themselves are tested in package hook.
func TestLongHooks(t *testing.T) {
	h := newHouse(t)
	b := h.bot(t, "bob", "secret bob", "lobby")
	_, next := b.listen("")
	for _, lines := range []int{1, 1000, 10000} {
		body := fmt.Sprintf(`{"attachments":[{"title":"Disk","title_link":"https://a.test","text":%q}]}`, strings.Repeat("größer als\n", lines))
		var answer struct{ OK bool }
		if err := json.Unmarshal([]byte(b.expect(b.do("POST", "/messages", body, "Content-Type", "application/json"), 200)), &answer); err != nil || !answer.OK {
			t.Errorf("the answer is not ok: %v", err)
		}
		m := next()
		if (m.Title == "Disk") != (lines > 1) || strings.Contains(m.Text, "…\n[Cut: ") != (lines == 10000) ||
			!strings.HasPrefix(m.Text, "**[Disk](https://a.test)**\ngrößer als") {
			t.Errorf("%d lines: title %q, %d bytes", lines, m.Title, len(m.Text))
		}
	}
	b.expect(b.do("POST", "/messages?markup=slack", `{"text":"*a*"}`), 200)
	if m := next(); m.Text != "**a**" {
		t.Errorf("with markup=slack: %q", m.Text)
	}
	b.expect(b.do("POST", "/messages", strings.Repeat("a", 9000)), 413)
	b.expect(b.do("POST", "/messages", `{"text":"a","title":{"of":"another system"},"story":7}`, "Content-Type", "application/json"), 200)
}
