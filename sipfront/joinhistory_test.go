package sipfront_test

import (
	"slices"
	"testing"

	"parley/projections/chat"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// unanswering makes a client's requests look as if they had crossed the server's INFOs on the way.
func unanswering(o *siptest.Options) { o.Silent = true }

func expectHistory(t *testing.T, c *siptest.Client, want ...string) {
	t.Helper()
	if got := textsOfPosts(c.History(lobby, 25)); !slices.Equal(got, want) {
		t.Errorf("%s gets the history %q, want %q", c.User(), got, want)
	}
	check(t, c)
}

func TestHistoryOfAJoinRepeatsNothingForPidgin(t *testing.T) {
	s := serve(t, nil)
	author := s.client("alice")
	pidgin := s.client("bob", openClient, unanswering)
	asksLater := s.client("carol", openClient)
	comparesIDs := s.client("dave", unanswering)
	readers := []*siptest.Client{pidgin, asksLater, comparesIDs}

	author.Join(lobby)
	author.Post(lobby, "before")
	for _, c := range readers {
		c.Join(lobby)
	}
	author.Post(lobby, "between")
	for _, c := range readers {
		c.Expect(lobby, "between")
	}
	expectHistory(t, pidgin, "before")
	for _, c := range readers {
		expectHistory(t, c, "before", "between")
	}
}

func TestPidginGetsTheWholeHistoryAfterLeaving(t *testing.T) {
	s := serve(t, nil)
	author := s.client("alice")
	pidgin := s.client("bob", openClient, unanswering)
	author.Join(lobby)
	pidgin.Join(lobby)
	pidgin.Part(lobby)
	author.Post(lobby, "missed")
	expectHistory(t, pidgin, "missed")
}

// The client answers the reply to its join and nothing later, as pidgin-sipe does.
func TestHistoryOfAJoinKeepsImportedMessages(t *testing.T) {
	s := serve(t, nil)
	s.bobJoins(lobby)
	w := s.wire()
	to := w.open(sipe)
	w.send("%s", inDialog(to, "INFO", 2, joinBody(1, lobby)))
	w.info()

	s.say(lobby, "live")
	imported := chat.ImportedMessage{ID: 2, Author: aliceURI, PostedAt: 1, Text: "imported"}
	s.must(&chat.ImportMessages{Room: s.id(lobby), Source: "test", Messages: []chat.ImportedMessage{imported}})
	query := `<chanib uri="` + lobby + `"/><bcq><last cnt="25"/></bcq>`
	w.send("%s", inDialog(to, "INFO", 3, command(2, xccos.CmdBCContext, query)))
	var reply xccos.Item
	for reply.Kind != xccos.Rpl {
		reply = w.info().Items[0]
	}
	if got := textsOfPosts(reply.Data.Chans[0].Posts); !slices.Equal(got, []string{"imported"}) {
		t.Errorf("the history is %q", got)
	}
}
