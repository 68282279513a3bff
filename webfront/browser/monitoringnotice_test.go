package browser

import (
	"encoding/base64"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
)

func (b *tab) acceptNotice() (shown shownNotice) {
	b.t.Helper()
	b.ask("GET", noticePath, nil, &shown, 200)
	b.ask("PUT", noticePath, body{"version": shown.Version}, nil, 204)
	return shown
}

func TestBrowserAcceptsEachNoticeBeforeItChats(t *testing.T) {
	h := newHouse(t)
	alice, script := h.tab(t).signIn("alice"), h.bot(t, "bob", "secret bob", "Lobby")
	alice.listen()
	_, heard := script.listen("")
	h.Must(t, root, &chatcmd.SetMonitoringNotice{Text: "first"})
	if end := alice.want("end"); end.Reason != "new_notice" {
		t.Errorf("the stream ends with %+v", end)
	}
	for _, route := range h.front.Routes() {
		method, path, isOfPage := strings.Cut(route, " "+Prefix)
		if isOfPage && !strings.HasPrefix(path, "/session") && !slices.Contains(routesBeforeNotice, route) {
			alice.refusedBy(ruleNotice, 403, method, path, body{})
		}
	}
	if !alice.wantSignedIn(true).Me.MustAcceptNotice {
		t.Error("the browser is not told of the notice")
	}

	first := alice.acceptNotice()
	alice.acceptNotice() // in another tab
	h.Must(t, root, &chatcmd.SetMonitoringNotice{Text: "first\r\n"})
	h.tab(t).signIn("alice").says(h.rooms["Lobby"], "accepted")
	if message := heard(); message.Text != "accepted" {
		t.Errorf("the bot hears %+v", message)
	}
	h.tab(t).signIn("bob").refusedBy(ruleNotice, 403, "GET", "/rooms", nil)

	h.Must(t, root, &chatcmd.SetMonitoringNotice{Text: "second"})
	alice.ask("PUT", noticePath, body{"version": first.Version}, nil, 409)
	alice.refusedBy(ruleNotice, 403, "GET", "/rooms", nil)
	second := alice.acceptNotice()
	var versions []event.Offset
	for _, e := range auditlog.Of[*event.MonitoringNoticeAccepted](t, h.Log).Now() {
		versions = append(versions, e.Version)
	}
	if !slices.Equal(versions, []event.Offset{first.Version, second.Version}) || second.Text != "second" {
		t.Errorf("the audit log has acceptances of %v, want %+v and %+v", versions, first, second)
	}

	h.Must(t, root, &chatcmd.SetMonitoringNotice{})
	h.tab(t).signIn("bob").ask("GET", "/rooms", nil, nil, 200)
}

func TestAcceptanceBelongsToThePerson(t *testing.T) {
	h := newHouse(t)
	h.Must(t, root, &chatcmd.SetMonitoringNotice{Text: "recorded"})
	h.tab(t).signIn("alice").acceptNotice()
	account, _ := h.State().User(aliceURI)
	h.Must(t, root, &chat.ChangeUser{User: aliceURI, Info: account.Info, To: accountOf("ally")})
	if h.State().MustAcceptNotice(accountOf("ally")) || !h.State().MustAcceptNotice(aliceURI) {
		t.Error("the acceptance has not moved to the new address")
	}
	h.Must(t, root, &chat.RemoveUser{User: accountOf("ally")})
	if !h.State().MustAcceptNotice(accountOf("ally")) {
		t.Error("the next owner of the address need not accept the notice")
	}
}

func TestAdministratorWritesTheNotice(t *testing.T) {
	const path = consolePath + "/notice"
	h := withConsole(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	inFile := func(content string) string { return base64.StdEncoding.EncodeToString([]byte(content)) }
	bob.ask("PUT", path, body{"text": "by a user administrator"}, nil, 403)
	alice.ask("PUT", path, body{"text": strings.Repeat("ü", 4001)}, nil, 413)
	for _, bad := range []body{
		{}, {"text": " \u200b\n"}, {"text": "a", "file": inFile("b")}, {"text": "\x1b[2J"}, {"file": "?"},
		{"file": inFile("PK\x03\x04\x14\x00")}, {"file": inFile("\xdcberwachung")},
	} {
		alice.ask("PUT", path, bad, nil, 400)
	}
	var notice adminapi.MonitoringNotice
	alice.ask("PUT", path, body{"file": inFile("\xdcber\r\n<b>uns</b>\r\n"), "encoding": "windows-1252"}, &notice, 200)
	if notice.Text != "Über\n<b>uns</b>" || notice.SetBy != aliceURI {
		t.Errorf("the notice is %+v", notice)
	}
	bob.acceptNotice()
	alice.ask("GET", path, nil, &notice, 200) // the console does not wait for her acceptance
	if len(notice.Accepted) != 1 || notice.Accepted[0].User != accountOf("bob") ||
		!slices.Equal(notice.NotAccepted, []event.Principal{aliceURI}) {
		t.Errorf("after Bob's acceptance, the notice is %+v", notice)
	}
	alice.ask("DELETE", path, nil, nil, 200)
	alice.ask("GET", "/rooms", nil, nil, 200)
}
