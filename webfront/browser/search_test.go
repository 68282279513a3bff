package browser

import (
	"context"
	"fmt"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/view"
	"parley/webfront/files"
)

func TestZoneOfDays(t *testing.T) {
	summer := time.Date(2024, 7, 1, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct{ name, offset, want string }{
		{"", "", "+00:00"},
		{"", "-330", "-05:30"},
		{"Europe/Berlin", "60", "+02:00"},
		{"Europe/Atlantis", "60", "+01:00"},
		{"Europe/Atlantis", "", "refused"},
		{"Local", "", "refused"},
	} {
		got := "refused"
		if zone, err := zoneOfDays(c.name, c.offset); err == nil {
			got = summer.In(zone).Format("-07:00")
		}
		if got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestSearchGoesOnWhileTheListOfFilesIsBehind(t *testing.T) {
	pool := admintest.New(t, "")
	h := houseOf(t, pool, func(c *Config) {
		neverSettled := func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		}
		c.Log, c.Files = pool.Log, files.New(files.Config{Settled: neverSettled})
	})
	alice := h.tab(t).signIn("alice")
	alice.ask("POST", "/rooms/"+string(h.rooms["Lobby"])+"/posts", Post{Key: "1", Text: "budget"}, nil, 200)
	var got Found
	if alice.ask("GET", "/messages?text=budget", nil, &got, 200); len(got.Hits) != 1 {
		t.Errorf("the search finds %+v", got)
	}
}

func TestSearchInADirectConversation(t *testing.T) {
	h := newHouse(t)
	h.setPassword(t, "carol", "secret carol", true)
	h.Must(t, root, &chat.ChangeUser{User: "sip:bob@contoso.test",
		Info: event.UserInfo{DisplayName: "Robert Quill", Enabled: true}})
	for i := range chat.MaxAuthors + 1 { // more namesakes than from: takes, and all before Bob
		h.Must(t, root, &chat.CreateUser{User: accountOf(fmt.Sprint("a", i)),
			Info: event.UserInfo{DisplayName: "Ann Quill", Enabled: true}})
	}
	general, _ := h.State().CategoryByName("General")
	general.Info.Direct = true
	h.Must(t, root, &chat.ChangeCategory{ID: general.ID, Info: general.Info})
	alice := h.tab(t).signIn("alice")
	for text, with := range map[string][]string{"budget for two": {"bob"}, "budget for three": {"bob", "carol"}} {
		var opened view.Room
		alice.ask("POST", "/direct", map[string][]string{"with": with}, &opened, 200)
		alice.ask("POST", "/rooms/"+string(opened.ID)+"/posts", Post{Key: text, Text: text}, nil, 200)
	}
	for _, name := range []string{"@bob", "+@bob", "bob@contoso.test", "@quill", "%22Robert+Quill%22"} {
		var got Found
		alice.ask("GET", "/messages?text=budget+in:"+name, nil, &got, 200)
		if len(got.Hits) != 1 || got.Hits[0].Message.Text != "budget for two" {
			t.Errorf("in:%s finds %+v", name, got.Hits)
		}
	}
	alice.ask("GET", "/messages?text=budget+in:@carol", nil, nil, 404)

	h.Must(t, root, &chat.RemoveUser{User: accountOf("carol")})
	var got Found
	alice.ask("GET", "/messages?text=budget+in:@bob", nil, &got, 200)
	if len(got.Hits) != 1 {
		t.Errorf("after Carol has left the conversation of three, in:@bob finds %+v", got.Hits)
	}
}
