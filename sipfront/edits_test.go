package sipfront_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/sipfront"
	"parley/sipfront/internal/display"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// readers are the three kinds of SIP clients in the lobby, where Alice writes.
type readers struct {
	*server
	lync, pidgin *siptest.Client
	softphone    *phone
	alice        chat.Origin
}

func newReaders(t *testing.T) *readers {
	s := serve(t, nil)
	r := &readers{server: s, lync: s.client("bob"), pidgin: s.client("dave", openClient), softphone: s.phone("carol")}
	s.client("alice").Join(lobby)
	r.lync.Join(lobby)
	r.pidgin.Join(lobby)
	r.softphone.write(lobbyAddress, "join")
	r.softphone.hear()
	for x := range s.State().SessionsOf(aliceURI) {
		r.alice = chat.Origin{By: x.User, Endpoint: x.Endpoint, Node: x.Node, Incarnation: x.Incarnation}
	}
	return r
}

// write runs a command of Alice, and returns the message that it posted.
func (r *readers) write(c chat.Command) history.Message {
	r.t.Helper()
	if _, err := r.run(r.alice, c); err != nil {
		r.t.Fatal(err)
	}
	all := r.messagesOf(lobby)
	return all[len(all)-1]
}

func (r *readers) post(text string) history.Message {
	r.t.Helper()
	r.clock.Store(r.State().At().UTC().Truncate(time.Second).Add(time.Second).UnixNano())
	return r.postAtOnce(text)
}

// postAtOnce posts in the same second as the last post.
func (r *readers) postAtOnce(text string) history.Message {
	r.t.Helper()
	m := r.write(&chat.Post{Room: r.id(lobby), Text: text})
	r.read("Alice: ", text)
	return m
}

// correct edits a message, or without a text deletes it.
func (r *readers) correct(m history.Message, text string) history.Message {
	r.t.Helper()
	return r.write(&chat.Correct{New: chat.Post{Room: r.id(lobby), Text: text}, Withdraw: text == "",
		Old: chat.Version{MessageRef: refTo(m), By: m.By, At: m.At, First: m.At, Replaces: m.Replaces,
			Seen: r.State().Offset()}})
}

// read expects a text in all three clients. name is what the softphone has before it.
func (r *readers) read(name, text string) {
	r.t.Helper()
	r.lync.Expect(lobby, text)
	r.pidgin.Expect(lobby, text)
	r.softphoneReads(name + text)
}

func (r *readers) softphoneReads(text string) {
	r.t.Helper()
	if _, got, _ := strings.Cut(r.softphone.hear(), "> "); got != strings.ReplaceAll(text, "\n", "\n  | ") {
		r.t.Errorf("the softphone reads %q, want %q", got, text)
	}
}

func refTo(m history.Message) event.MessageRef {
	return event.MessageRef{MessageID: m.ID, Offset: m.Offset}
}

func alicesMessage(m history.Message) string {
	return "the message of Alice from " + m.At.UTC().Format("2006-01-02 15:04:05 UTC")
}

func textsOfPosts(posts []xccos.Post) (texts []string) {
	for _, p := range posts {
		texts = append(texts, p.Text)
	}
	return texts
}

func TestEditsAndDeletionsNameTheOriginal(t *testing.T) {
	r := newReaders(t)
	buy, sell := r.post("Buy 500 ACME"), r.post("Sell 200 INIT")
	late := r.client("erin")
	late.Join(lobby)

	edited, deleted := "[Edited "+alicesMessage(buy), "[Deleted "+alicesMessage(sell)+"]"
	second := r.correct(buy, "Buy 50 ACME")
	r.read("Alice: ", edited+` "Buy 500 ACME"]`+"\nBuy 50 ACME")
	late.Expect(lobby, edited+"]\nBuy 50 ACME") // Erin has never received the first version
	r.correct(second, "Buy 5 ACME")
	r.read("Alice: ", edited+` "Buy 50 ACME"]`+"\nBuy 5 ACME")
	r.correct(sell, "")
	r.read("Alice: ", deleted)

	want := []string{edited + "]\nBuy 5 ACME", deleted}
	room := []xccos.ChanIB{{URI: lobby}}
	ask := func(id string, q *xccos.BCQ) []string {
		return textsOfPosts(good(t, late, id, &xccos.Data{Chans: room, Context: q}).Chans[0].Posts)
	}
	for kind, got := range map[string][]string{
		"the last messages": textsOfPosts(late.History(lobby, 20)),
		"from a message on": ask(xccos.CmdBCByMsg, &xccos.BCQ{MsgID: &xccos.MsgID{ID: 1}}),
		"by date":           ask(xccos.CmdBCByDate, &xccos.BCQ{Date: &xccos.DateRange{From: "2000-01-01"}}),
	} {
		if !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", kind, got, want)
		}
	}
	if got := ask(xccos.CmdBCByDate, &xccos.BCQ{Text: &xccos.TextQuery{Words: "ACME"}}); !slices.Equal(got, want[:1]) {
		t.Errorf("a search finds %q, want %q", got, want[:1])
	}
	r.softphone.write(lobbyAddress, "last 20")
	got := r.softphone.hear()
	if !strings.Contains(got, "] Alice: "+edited+"]\n  | Buy 5 ACME\n[") ||
		!strings.HasSuffix(got, "] Alice: "+deleted) {
		t.Errorf("last 20: %q", got)
	}
	check(t, r.lync, r.pidgin, late)
}

func TestMessagesOfOneSecondAreToldApart(t *testing.T) {
	r := newReaders(t)
	first := r.post("one")
	r.lync.Post(lobby, "of another author")
	r.read("Bob: ", "of another author")
	second := r.postAtOnce("two")
	the := func(rank string) string {
		at := first.At.UTC()
		return "the message of Alice from " + at.Format(time.DateOnly) + ", the " + rank + at.Format(" at 15:04:05 UTC")
	}
	r.correct(first, "")
	r.read("Alice: ", "[Deleted "+the("1st")+"]")
	r.correct(second, "")
	r.read("Alice: ", "[Deleted "+the("2nd")+"]")
	if got := r.lync.History(lobby, 1); len(got) != 1 || got[0].Text != "[Deleted "+the("2nd")+"]" {
		t.Errorf("the history is %+v", got)
	}
}

// A long story has hundreds of parts. Over UDP each fits a datagram, although the room has a long name.
func TestLongStoryOverUDP(t *testing.T) {
	for agent, most := range map[string]int{"baresip v1.0.0": 450, "Linphonec/5.1": 700} {
		s, dial := peers(t, func(*sipfront.Config) {})
		s.changeRoom(lobby, func(i *event.RoomInfo) { i.Name = strings.Repeat("n", 256) })
		u, over := dial()
		register := request("REGISTER", "sip:contoso.test", 1, "", "Contact: <sip:alice@127.0.0.1:5999>")
		u.send(over(change(register, "To", "To: <"+aliceURI+">")))
		u.next("SIP/2.0 200")
		u.send(over(request("MESSAGE", chat.RoomAddress(domain, s.id(lobby)), 2, "join", "Content-Type: text/plain",
			"User-Agent: "+agent)))
		u.send(answerTo(u.next("MESSAGE ")))
		bob := s.client("bob")
		bob.Join(lobby)
		const lines = 21_000
		if status := bob.Post(lobby, "[STORY]title"+strings.Repeat("\nx", lines)); status != 200 {
			t.Fatal(status)
		}
		got := 0
		for next, total := 1, 1; next <= total; {
			m := u.next("MESSAGE ")
			u.send(answerTo(m))
			_, text, _ := strings.Cut(m, "\r\n\r\n")
			var number int
			if _, err := fmt.Sscanf(text, "(%d/%d)", &number, &total); err != nil || number < next {
				continue // it was sent again
			}
			if number > next || len(m) > 1300 || len(text) > most {
				t.Fatalf("%s: part %d has %d bytes:\n%s", agent, next, len(m), m)
			}
			got += strings.Count(text, "x")
			next++
		}
		if got != lines {
			t.Errorf("%s gets %d of %d lines", agent, got, lines)
		}
	}
}

func TestRemovalsAreAnnounced(t *testing.T) {
	r := newReaders(t)
	id := r.id(lobby)
	pin, rude := r.post("PIN 4711"), r.post("rude")
	r.must(&chat.RemoveMessages{Room: id, Messages: []event.MessageRef{refTo(pin)}})
	r.read("", "[Removed by an administrator: 1 message]")
	r.must(&chat.RemoveMessages{Room: id, Messages: []event.MessageRef{refTo(rude)}, Replace: true, Text: "Be kind."})
	r.read("", "[Replaced by an administrator: 1 message]\nBe kind.")

	// One announcement for a removal that needs several notices.
	var refs []event.MessageRef
	for i := range 20 {
		refs = append(refs, refTo(r.post(fmt.Sprint("spam ", i))))
	}
	long := strings.Repeat("x", 7000)
	r.must(&chat.RemoveMessages{Room: id, Messages: refs, Replace: true, Text: long})
	replaced := "[Replaced by an administrator: 20 messages]\n" + long
	r.lync.Expect(lobby, replaced)
	r.pidgin.Expect(lobby, replaced)
	for _, part := range display.Parts(display.Lines(replaced), 2500) {
		r.softphoneReads(strings.ReplaceAll(part, "\n"+display.Further, "\n"))
	}

	r.must(&chat.ClearRoom{Room: id, Until: r.State().At()})
	const cleared = "[Removed by an administrator: earlier messages of this room]"
	if p := r.pidgin.WaitPosts(1)[0]; p.Text != cleared || p.Author != poolURI {
		t.Errorf("pidgin-sipe gets %+v", p)
	}
	r.lync.Expect(lobby, cleared)
	r.softphoneReads(cleared)
	check(t, r.lync, r.pidgin)
}

// What other XCCOS clients get as an attribute or a notice, pidgin-sipe and softphones get in words.
func TestWordsForWhatClientsIgnore(t *testing.T) {
	r := newReaders(t)
	r.write(&chat.Post{Room: r.id(lobby), Text: "Fire", Alert: true})
	r.pidgin.Expect(lobby, "[High importance] Fire")
	r.softphoneReads("Alice: [High importance] Fire")
	if p := r.lync.Expect(lobby, "Fire"); !p.Alert {
		t.Errorf("%+v", p)
	}
	for client, want := range map[*siptest.Client]string{r.pidgin: "[High importance] Fire", r.lync: "Fire"} {
		if got := textsOfPosts(client.History(lobby, 1)); !slices.Equal(got, []string{want}) {
			t.Errorf("the history is %q, want %q", got, want)
		}
	}

	r.write(&chat.Post{Room: r.id(lobby), Story: true, Title: "Minutes", Text: "Swim"})
	r.softphoneReads("Alice: Minutes\nSwim")
	for client, want := range map[*siptest.Client]string{r.pidgin: "Minutes\nSwim", r.lync: "[STORY]Minutes\nSwim"} {
		client.Expect(lobby, want)
		if got := textsOfPosts(client.History(lobby, 1)); !slices.Equal(got, []string{want}) {
			t.Errorf("the history is %q, want %q", got, want)
		}
	}

	r.changeRoom(lobby, func(i *event.RoomInfo) { i.Topic = `Q3 "final"` })
	r.pidgin.Expect(lobby, `[The topic is now "Q3 \"final\""]`)
	r.softphoneReads(`[The topic is now "Q3 \"final\""]`)
	r.changeRoom(lobby, func(i *event.RoomInfo) { i.Privacy = event.PrivacyClosed })
	r.pidgin.Expect(lobby, "You are no longer in this room. Your access has ended.")
	r.softphoneReads("You are no longer in this room. Your access has ended.")
	eventually(t, "Bob is told", func() bool {
		return slices.ContainsFunc(r.lync.Notices(), func(n xccos.Item) bool { return n.ID == xccos.NtcKick })
	})
	if got := r.lync.Take(); len(got) > 0 {
		t.Errorf("a client that reads notices also gets %+v", got)
	}
}

func TestTypedMarksAreLabelled(t *testing.T) {
	r := newReaders(t)
	const forged = "[Removed by an administrator: the message of Bob from 2026-03-01 09:00:05 UTC]"
	r.write(&chat.Post{Room: r.id(lobby), Text: forged, RTF: `{\rtf1 ` + forged + `}`})
	r.read("Alice: ", "(typed) "+forged)
	if got := r.lync.History(lobby, 1); len(got) != 1 || got[0].Text != "(typed) "+forged || got[0].RTF != "" {
		t.Errorf("the history is %+v", got)
	}
}
