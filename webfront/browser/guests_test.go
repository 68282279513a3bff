package browser

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/view"
	"parley/webfront/internal/notify"
	"parley/webfront/internal/tickets"
)

const (
	guestURI      = event.Principal("sip:gina@client.test")
	guestPassword = "a long one, of a client"
)

// admitGuest makes a room for alice and a guest, whose access lasts a day.
func (h *house) admitGuest(t *testing.T) event.RoomID {
	clients := event.CategoryInfo{
		Name: "Clients", Guests: true, Direct: true, ChatHistory: true, Allowed: []event.Principal{chat.Everyone},
	}
	h.Must(t, root, &chat.CreateCategory{Info: clients})
	category, _ := h.State().CategoryByName("Clients")
	h.Must(t, root, &chat.CreateRoom{
		Info:   event.RoomInfo{Name: "Deal", Category: category.ID},
		Access: []event.Access{{Principal: aliceURI, Role: event.RoleMember | event.RoleManager}},
	})
	deal, _ := h.State().RoomByName("Deal")
	until := h.Now() + event.Time(24*time.Hour)
	h.Must(t, root, &chatcmd.AdmitGuest{User: guestURI, Until: until, Rooms: []event.RoomID{deal.ID}})
	return deal.ID
}

// linkChoice returns a request that sets a password with a new link.
func (h *house) linkChoice(t *testing.T, user event.Principal) body {
	account, _ := h.State().User(user)
	ticket := tickets.NewLink(user, account.Info.Email)
	h.Must(t, root, ticket.Issue(h.Now()))
	ticket.At = h.State().Offset()
	_, secret, _ := strings.Cut(ticket.Link("https://chat.test"), "#password=")
	return body{"link": secret, "password": guestPassword}
}

// notifiedGuest is a guest who gets mails and pushes.
type notifiedGuest struct {
	mailedHouse
	service      *pushService
	alice, guest *tab
	deal         event.RoomID
}

func newNotifiedGuest(t *testing.T) *notifiedGuest {
	g := &notifiedGuest{service: newPushService(t)}
	g.mailedHouse = newMailedHouse(t, func(c *Config) {
		c.Push = &Push{Services: []string{g.service.URL}, Contact: "chat@contoso.test",
			Leads: func() bool { return true },
			Seeds: func() ([][]byte, error) { return [][]byte{[]byte("seed")}, nil }}
	})
	g.deal, g.alice, g.guest = g.admitGuest(t), g.tab(t).signIn("alice"), g.tab(t)
	g.guest.ask("POST", "/session/link", g.linkChoice(t, guestURI), nil, 200)
	var offer struct{ Key string }
	g.guest.ask("GET", "/me/push", nil, &offer, 200)
	g.service.pool = offer.Key
	g.guest.ask("PUT", "/me/push", g.service.subscription("/phone"), nil, 204)
	g.guest.ask("PUT", "/me/topic-feeds/a", body{"name": "News", "query": "news", "notify": true}, nil, 200)
	g.Advance(time.Hour) // however slow the machine is, no message is too old for a push
	return g
}

// notifications returns what is due for the guest.
func (g *notifiedGuest) notifications(t *testing.T) (pushes []string, mails string) {
	g.front.pusher.Round(t.Context(), time.Now().Add(notify.Delay))
	g.front.pusher.Wait()
	g.front.mailer.Round(time.Now().Add(3 * time.Hour))
	return g.service.take(), g.sendQueued(t)
}

func TestAGuestIsNotifiedOnlyOfTheGuestsRooms(t *testing.T) {
	g := newNotifiedGuest(t)
	const text = "news for @gina@client.test and @here: ask Bob"
	g.alice.says(g.rooms["Lobby"], text)
	id := g.alice.says(g.deal, text)
	pushes, mails := g.notifications(t)
	want := fmt.Sprintf(`/phone {"room":"%s","message":%d,"urgent":true}`, g.deal, id)
	if !slices.Equal(pushes, []string{want}) {
		t.Errorf("pushed %q, want %s", pushes, want)
	}
	_, mail, _ := strings.Cut(mails, "gina@client.test: ")
	if !strings.Contains(mail, "1 unread mention") {
		t.Errorf("the mails are %q", mails)
	}
	mail += g.forgot(t, guestURI.Address())
	for _, marker := range []string{"bob", "lobby", "clients", string(g.rooms["Lobby"])} {
		if strings.Contains(strings.ToLower(passwordLink.ReplaceAllString(mail, "")), marker) {
			t.Errorf("a mail has %q: %s", marker, mail)
		}
	}
}

func TestAGuestCallsNoGroup(t *testing.T) {
	g := newNotifiedGuest(t)
	g.Must(t, root, &chat.CreateGroup{Info: event.GroupInfo{Name: "Traders"}, Members: []event.Principal{aliceURI}})
	g.alice.listen()
	for _, c := range []struct {
		text      string
		mentioned bool
	}{{"@traders look", false}, {"@here look", true}} {
		g.guest.says(g.deal, c.text)
		reason := g.alice.notified(false)
		var found Found
		g.alice.ask("GET", "/mentions", nil, &found, 200)
		if (reason != "") != c.mentioned || (len(found.Hits) > 0) != c.mentioned {
			t.Errorf("%q notifies for the reason %q, and the mentions are %+v", c.text, reason, found.Hits)
		}
	}
}

func TestNothingReachesAGuestWithoutARoom(t *testing.T) {
	g := newNotifiedGuest(t)
	var direct view.Room
	g.alice.ask("POST", "/direct", body{"with": []string{guestURI.Address()}}, &direct, 200)
	g.alice.says(direct.ID, "news")
	g.alice.says(g.deal, "news for @gina@client.test")
	unusedLink := g.linkChoice(t, guestURI)
	g.Must(t, root, &chatcmd.OweInvitation{User: guestURI, To: guestURI.Address()})

	removal := body{"members": body{"remove": []string{guestURI.Address()}}}
	g.alice.ask("PATCH", "/rooms/"+string(g.deal), removal, nil, 200)
	if err := g.front.newInviter(&g.front.cfg).Round(t.Context()); err != nil {
		t.Fatal(err)
	}
	pushes, mails := g.notifications(t)
	signedOut := []string{`/phone {"room":"","message":0,"signed_out":true}`}
	if mails += g.forgot(t, guestURI.Address()); !slices.Equal(pushes, signedOut) || mails != "" {
		t.Errorf("pushed %q, and mailed %q", pushes, mails)
	}
	if outcome := g.State().MailRecord(guestURI).Invitation; outcome != event.InvitationDisabled {
		t.Errorf("the queued invitation is %q", outcome)
	}
	g.guest.ask("GET", "/me", nil, nil, 401)
	g.tab(t).ask("POST", "/session/link", unusedLink, nil, 404)
	g.alice.ask("POST", "/rooms/"+string(direct.ID)+"/posts", Post{Key: "late", Text: "hello?"}, nil, 403)
}

func TestOnlyGuestsKeepPasswordsUnderSingleSignOnOnly(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	deal, guest := h.admitGuest(t), h.tab(t)
	staffLink := h.linkChoice(t, aliceURI)
	only := &chatcmd.RecordSettings{Settings: []event.SettingChange{{Key: "oidc.only", New: "true"}}}
	h.Must(t, chat.Origin{By: "node:n1", Node: "n1"}.AsPool(), only)
	if offer := guest.wantSignedIn(false); !offer.ProviderOnly || !offer.Guests {
		t.Errorf("the sign-in page offers %+v", offer)
	}
	h.tab(t).ask("POST", "/session/link", staffLink, nil, 404)
	for _, name := range []string{"alice", "nobody", guestURI.Address()} {
		h.tab(t).ask("POST", "/session", Credentials{Address: name, Password: "secret " + name}, nil, 401)
	}

	var me view.Me
	if guest.ask("POST", "/session/link", h.linkChoice(t, guestURI), &me, 200); !me.MustEnrol {
		t.Error("the guest is not asked for a second factor")
	}
	var refusal struct{ Detail string }
	if guest.ask("GET", "/rooms", nil, &refusal, 403); !strings.Contains(refusal.Detail, "second factor of guests") {
		t.Errorf("the guest is told: %s", refusal.Detail)
	}
	app, laptop := guest.enrolApp(), h.tab(t)
	guest.says(deal, "hello")
	laptop.ask("POST", "/session", Credentials{Address: guestURI.Address(), Password: guestPassword}, nil, 403)
	laptop.showCode(app.recovery[0], 200).says(deal, "hello again")

	h.idp.Next("9", guestURI.Address())
	if _, offer := h.tab(t).visit(providerPath); offer.Me != nil {
		t.Errorf("the provider signs in %+v", offer.Me)
	}
	if _, offer := h.signOn("7", "alice"); offer.Me == nil || offer.Me.MustEnrol {
		t.Errorf("a colleague gets %+v", offer)
	}
}
