package sipfront_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"parley/internal/front/presence"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/siptest"
)

const (
	contactsEvent = "vnd-microsoft-roaming-contacts"
	selfEvent     = "vnd-microsoft-roaming-self"
)

// wantBody checks the status of a message, which is 0 for a request, and that its text has some parts.
func wantBody(t *testing.T, m *siptest.Message, status int, parts ...string) {
	t.Helper()
	if m == nil || m.Status() != status {
		t.Fatalf("got %v, want status %d", m, status)
	}
	for _, part := range parts {
		if !strings.Contains(m.String(), part) {
			t.Fatalf("no %s in %s", part, m)
		}
	}
}

// awaitAvailability reads the notifications of a batch until they have shown somebody with an availability.
func awaitAvailability(t *testing.T, c *siptest.Client, user, want string) *siptest.Message {
	t.Helper()
	for {
		m := c.ExpectRequest("BENOTIFY")
		if check(t, c); siptest.Availabilities(m)[user+"@"+domain] == want {
			return m
		}
	}
}

func publishCategories(c *siptest.Client, publications ...string) *siptest.Message {
	return c.Do(siptest.Request{Method: "SERVICE",
		Headers: []string{"Content-Type: application/msrtc-category-publish+xml"},
		Body:    []byte("<publish><publications>" + strings.Join(publications, "") + "</publications></publish>")})
}

func stateOf(kind string, availability int) string {
	return fmt.Sprintf(`<publication categoryName="state" instance="%d" container="2" version="0" `+
		`expireType="endpoint">`+
		`<state xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="%s"><availability>%d</availability>`+
		`</state></publication>`, len(kind), kind, availability)
}

func (s *server) awaitStatus(user event.Principal, want presence.Status) {
	s.t.Helper()
	eventually(s.t, "the status "+string(want),
		func() bool { return presence.StatusOf(s.State(), user, time.Now()) == want })
}

func TestContactListReachesOtherDevices(t *testing.T) {
	s := serve(t, nil)
	desk, laptop := s.client("alice", epid("e1")), s.client("alice", epid("e2"))
	wantBody(t, laptop.Subscribe(contactsEvent, nil), 200, `<contactList deltaNum="1"><group id="1" name="~"`)
	for _, step := range []struct {
		operation      string
		fields         []string
		answer, notice string
	}{
		{"addGroup", []string{"name", "R&D"}, "<m:groupID>2<", `prevDeltaNum="1"><addedGroup id="2" name="R&amp;D"`},
		{"setContact", []string{"URI", "sip:Bob@contoso.test", "groups", "2 1"}, "",
			`<addedContact uri="sip:bob@contoso.test" name="" groups="1 2" subscribed="true"`},
		{"setContact", []string{"URI", bobURI, "groups", "2", "displayName", "Bobby"}, "",
			`<modifiedContact uri="sip:bob@contoso.test" name="Bobby" groups="2"`},
		{"modifyGroup", []string{"groupID", "2", "name", "Lab"}, "", `<modifiedGroup id="2" name="Lab"`},
		{"deleteGroup", []string{"groupID", "2"}, "",
			`groups="1" subscribed="true" externalURI=""/><deletedGroup id="2"`},
		{"setContact", []string{"URI", "sip:carol@contoso.test"}, "", `<addedContact uri="sip:carol@`},
		{"deleteContact", []string{"URI", "sip:carol@contoso.test"}, "", `<deletedContact uri="sip:carol@`},
	} {
		wantBody(t, desk.ChangeContacts(step.operation, step.fields...), 200, step.answer)
		wantBody(t, laptop.ExpectRequest("BENOTIFY"), 0, step.notice)
	}
	wantBody(t, s.client("alice", epid("e3")).Subscribe(contactsEvent, nil), 200,
		`deltaNum="8"`, `<contact uri="bob@contoso.test" name="Bobby" groups="1"`)
}

func TestRefusedContactIsExplained(t *testing.T) {
	s := serve(t, nil)
	var full event.ContactChange
	for i := range chat.MaxContacts {
		full.Contacts = append(full.Contacts, event.Contact{Address: event.UserPrincipal(fmt.Sprint(i, "@a.test"))})
	}
	s.asAlice(&chatcmd.ChangeContacts{Change: full})
	const request = `<Envelope><Body><setContact><URI>` + bobURI + `</URI></setContact></Body></Envelope>`
	pidgin := s.messenger("alice", "e1", "Purple/2.14 Sipe/1.25.0")
	answer := pidgin.ask("SERVICE", addressOf("alice"), request, "Content-Type: application/SOAP+xml")
	wantBody(t, answer, 413, "at most 250 contacts")
	pidgin.expect(bobURI, "…could not save this contact: …at most 250 contacts…")
}

func TestSoftphonesRenewPresenceEveryTenMinutes(t *testing.T) {
	phone := serve(t, nil).messenger("alice", "phone", "")
	answer := phone.ask("SUBSCRIBE", bobURI, "", "Event: presence", "Expires: 3600", "Contact: <sip:phone>")
	if answer.Status() != 200 || answer.Header("Expires") != "600" {
		t.Errorf("%s", answer)
	}
}

func TestWhatIsNotHonouredIsRefused(t *testing.T) {
	s := serve(t, nil)
	a := s.client("alice", func(o *siptest.Options) { o.UserAgent = "Purple/2.14 Sipe/1.25.0" })
	wantBody(t, a.ChangeContacts("setACE", "mask", bobURI, "rights", "BD"), 501)
	wantBody(t, a.ChangeContacts("deleteGroup", "groupID", "x"), 400)
	service := func(contentType, body string) *siptest.Message {
		return a.Do(siptest.Request{Method: "SERVICE", Headers: []string{"Content-Type: " + contentType},
			Body: []byte(body)})
	}
	wantBody(t, service("application/msrtc-presence-setsubscriber+xml", "<setSubscribers/>"), 501)

	const levels = "application/msrtc-setcontainermembers+xml"
	const member = `<setContainerMembers><container id="%d"><member action="add" type="%s"/></container>` +
		`</setContainerMembers>`
	wantBody(t, a.Subscribe(selfEvent, nil), 200, "<displayName>Alice<", "<userProperties", `type="sameEnterprise"`)
	wantBody(t, service(levels, fmt.Sprintf(member, 200, "sameEnterprise")), 200)
	wantBody(t, service(levels, fmt.Sprintf(member, 32000, "user")), 403, "no blocking")
	wantBody(t, a.ExpectRequest("BENOTIFY"), 0, "<containers")

	const note = `<publication categoryName="note" instance="0" container="200"><note>Sell</note></publication>`
	wantBody(t, publishCategories(a, note), 403, "does not keep or show: note")
	const emptied = `<category name="note" container="200"/>`
	wantBody(t, a.ExpectRequest("BENOTIFY"), 0, emptied)
	mixed := publishCategories(a, note, stateOf("userState", 6500))
	wantBody(t, mixed, 200, "does not keep or show: note", ">6500<", emptied)
	if strings.Contains(string(mixed.Body), "Sell") {
		t.Errorf("the answer lists the note: %s", mixed)
	}
}

// pidgin-sipe publishes its calendar in one request with the status that follows from it.
func TestCalendarDataIsKept(t *testing.T) {
	a := serve(t, nil).client("alice")
	const calendar = `<publication categoryName="calendarData" instance="%d" container="%d" expireType="static">` +
		`<calendarData><freeBusy>AAAA</freeBusy></calendarData></publication>`
	all := []string{stateOf("calendarState", 6500)}
	for _, container := range []int{1, 100, 200, 300, 400, 32000} {
		all = append(all, fmt.Sprintf(calendar, 0, container), fmt.Sprintf(calendar, 7, container))
	}
	const kept = `expireType="endpoint"><calendarData><freeBusy>AAAA<`
	for _, m := range []*siptest.Message{publishCategories(a, all...), a.Subscribe(selfEvent, nil)} {
		wantBody(t, m, 200, ">6500<")
		if strings.Count(string(m.Body), kept) != 12 || m.Header("ms-diagnostics") != "" {
			t.Errorf("%s", m)
		}
	}
}

func TestPublishedStatusReachesWatchers(t *testing.T) {
	s := serve(t, nil)
	alice := s.client("alice")
	wantBody(t, alice.Watch("bob@"+domain), 200, "<displayName>Bob<", ">18500<")
	bob := s.client("bob", epid("e1"))
	awaitAvailability(t, alice, "bob", "3500")
	wantBody(t, publishCategories(bob, stateOf("userState", 3500), stateOf("machineState", 3500)), 200, `version="1"`)
	for _, step := range []struct {
		state, shown string
		status       presence.Status
	}{
		{stateOf("machineState", 15500), "15500", presence.Away},
		{stateOf("userState", 6500), "6500", presence.Busy},
		{stateOf("userState", 18500), "18500", presence.Offline},
		{stateOf("userState", 9500), "9500", presence.Quiet},
	} {
		wantBody(t, publishCategories(bob, step.state), 200)
		wantBody(t, publishCategories(bob, step.state), 200)
		awaitAvailability(t, alice, "bob", step.shown)
		s.awaitStatus(bobURI, step.status)
	}
	s.ofKind(event.KindStatusPublished).AwaitExactly(4)
	// A Microsoft client is told what colleagues see, and its choice replaces that of the other device.
	lync := s.client("bob", epid("e2"), func(o *siptest.Options) { o.UserAgent = "UCCAPI/15.0" })
	wantBody(t, lync.Subscribe(selfEvent, nil), 200, `"aggregateState"><availability>9500<`)
	wantBody(t, publishCategories(bob, stateOf("userState", 6500)), 200)
	wantBody(t, lync.ExpectRequest("BENOTIFY"), 0, `"aggregateState"><availability>6500<`)
	wantBody(t, publishCategories(lync, stateOf("userState", 3500)), 200, `"aggregateState"><availability>3500<`)
	awaitAvailability(t, alice, "bob", "3500")
}

func TestWatchersLearnNothingOfHiddenPeople(t *testing.T) {
	s := serve(t, nil)
	alice := s.client("alice")
	s.client("bob")
	s.awaitStatus(bobURI, presence.Connected)
	first := alice.Watch("bob@"+domain, "carol@"+domain, "mallory@"+domain, "nobody@"+domain)
	want := map[string]string{"bob@" + domain: "3500", "carol@" + domain: "18500", "mallory@" + domain: "0",
		"nobody@" + domain: "0"}
	if got := siptest.Availabilities(first); !maps.Equal(got, want) || strings.Contains(first.String(), "Mallory") {
		t.Fatalf("got %s", first)
	}
	side := func(name string, member event.Principal) event.Principal {
		create := &chat.CreateGroup{Info: event.GroupInfo{Name: name}, Members: []event.Principal{member}}
		return event.GroupPrincipal(s.must(create).Result.Group)
	}
	wall := event.WallInfo{Name: "Deals", A: side("Research", aliceURI), B: side("Banking", bobURI)}
	s.must(&chat.SetWall{Info: wall})
	barred := awaitAvailability(t, alice, "bob", "0")
	wantBody(t, publishCategories(s.client("bob", epid("e2")), stateOf("userState", 6500)), 200)
	s.must(&chat.ChangeUser{User: "sip:carol@" + domain, Info: event.UserInfo{DisplayName: "Carol"}})
	disabled := alice.ExpectRequest("BENOTIFY")
	if got := siptest.Availabilities(disabled); !maps.Equal(got, map[string]string{"carol@" + domain: "0"}) {
		t.Errorf("after the barrier: %s", disabled)
	}
	for _, m := range []*siptest.Message{barred, disabled, alice.Watch("bob@" + domain)} {
		if strings.Contains(m.String(), "displayName") {
			t.Errorf("a name in %s", m)
		}
	}
}

func TestBatchRefresh(t *testing.T) {
	s := serve(t, nil)
	w := s.wire()
	to := "<" + aliceURI + ">"
	subscribe := func(body []byte, status int) *siptest.Message {
		t.Helper()
		w.send("%s", change(request("SUBSCRIBE", aliceURI, 1, string(body), "Event: presence",
			"Accept: application/rlmi+xml, multipart/related", "Supported: ms-piggyback-first-notify"),
			"To", "To: "+to))
		m := w.want(status)
		to = m.Header("To")
		return m
	}
	subscribe(siptest.BatchSub("subscribe", "bob@"+domain, "carol@"+domain), 200)
	if got := siptest.Availabilities(subscribe(siptest.BatchSub("subscribe", "dave@"+domain), 200)); len(got) != 1 {
		t.Errorf("the answer for one more has %v", got)
	}
	subscribe(siptest.BatchSub("unsubscribe", "bob@"+domain), 200)
	var many []string
	for i := range 999 {
		many = append(many, fmt.Sprint(i, "@a.test"))
	}
	subscribe(siptest.BatchSub("subscribe", many...), 403)
	subscribe([]byte("<batchSub>"), 400)
	m := subscribe(nil, 200)
	want := map[string]string{"carol@" + domain: "18500", "dave@" + domain: "18500"}
	if !strings.HasPrefix(m.Header("Content-Type"), "multipart/related") ||
		!maps.Equal(siptest.Availabilities(m), want) {
		t.Errorf("a refresh without a body: %s", m)
	}
	to = "<" + aliceURI + ">;tag=unknown"
	subscribe(nil, 481)
}

func TestPIDFSubscription(t *testing.T) {
	s := serve(t, nil)
	w := s.wire()
	subscribe := func(call, to, expires, accept string) {
		r := request("SUBSCRIBE", bobURI, 1, "", "Event: presence", "Expires: "+expires, "Accept: "+accept)
		w.send("%s", change(change(r, "To", "To: "+to), "Call-ID", "Call-ID: "+call))
	}
	notified := func(parts ...string) *siptest.Message {
		t.Helper()
		m := w.read()
		wantBody(t, m, 0, parts...)
		return m
	}
	const pidf = "application/pidf+xml"
	subscribe("none", "<"+bobURI+">", "60", "text/plain")
	w.want(406)
	subscribe("first", "<"+bobURI+">", "60", pidf)
	to := w.want(200).Header("To")
	w.ok(notified("CSeq: 1 NOTIFY", "active;expires=", "<basic>closed<", ">Bob<"))
	bob := s.client("bob")
	w.ok(notified("CSeq: 2 NOTIFY", "<basic>open<"))
	wantBody(t, publishCategories(bob, stateOf("userState", 6500)), 200)
	w.ok(notified("CSeq: 3 NOTIFY", "<rpid:busy/>"))
	subscribe("first", to, "0", pidf)
	w.want(200)
	w.ok(notified("CSeq: 4 NOTIFY", "terminated"))

	subscribe("refused", "<"+bobURI+">", "60", pidf)
	to = w.want(200).Header("To")
	m := notified("Call-ID: refused")
	w.send("SIP/2.0 481 Gone\r\nVia: %s\r\nFrom: %s\r\nTo: %s\r\nCall-ID: refused\r\nCSeq: 1 NOTIFY\r\n"+
		"Content-Length: 0\r\n\r\n", m.Header("Via"), m.Header("From"), m.Header("To"))
	subscribe("refused", to, "60", pidf)
	w.want(481)

	subscribe("expiring", "<"+bobURI+">", "60", pidf)
	w.want(200)
	w.ok(notified("Call-ID: expiring"))
	s.front.SweepPresenceAt(time.Now().Add(2 * time.Minute))
	notified("Call-ID: expiring", "terminated;reason=timeout")
}

func TestPublishPIDF(t *testing.T) {
	s := serve(t, nil)
	bob := s.client("bob")
	publish := func(body string, headers ...string) *siptest.Message {
		return bob.Do(siptest.Request{Method: "PUBLISH", Body: []byte(body),
			Headers: append(headers, "Event: presence", "Content-Type: application/pidf+xml")})
	}
	const busy = `<presence><tuple><status><basic>open</basic></status></tuple>` +
		`<person><activities><on-the-phone/></activities></person></presence>`
	wantBody(t, publish("", "Expires: 60"), 400)
	m := publish(busy, "Expires: 60")
	wantBody(t, m, 200, "Expires: 60")
	s.awaitStatus(bobURI, presence.Busy)
	refreshed := publish("", "Expires: 60", "SIP-If-Match: "+m.Header("SIP-ETag"))
	wantBody(t, refreshed, 200)
	wantBody(t, publish("", "SIP-If-Match: "+m.Header("SIP-ETag")), 412)
	s.ofKind(event.KindStatusPublished).AwaitExactly(1)
	wantBody(t, publish("", "Expires: 0", "SIP-If-Match: "+refreshed.Header("SIP-ETag")), 200)
	s.awaitStatus(bobURI, presence.Connected)

	wantBody(t, publish(busy, "Expires: 60"), 200)
	s.awaitStatus(bobURI, presence.Busy)
	s.front.SweepPresenceAt(time.Now().Add(2 * time.Minute))
	s.awaitStatus(bobURI, presence.Connected)

	wantBody(t, publish(busy), 200)
	s.must(&chat.SignOut{User: bobURI})
	s.client("bob")
	s.awaitStatus(bobURI, presence.Connected)
}
