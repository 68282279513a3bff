package browser

import (
	"slices"
	"testing"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
)

// Each way in which a text gets to the page has its spans.
func TestSpans(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	lobby := "/rooms/" + string(h.rooms["Lobby"])
	bob.listen()
	bob.ask("POST", lobby+"/enter", nil, nil, 200)
	link := spans.Span{Type: spans.Link, Text: "www.a.test", URL: "https://www.a.test"}
	check := func(where string, got []spans.Span, want ...spans.Span) {
		t.Helper()
		if !slices.Equal(got, want) {
			t.Errorf("%s: %+v, want %+v", where, got, want)
		}
	}
	stored := func() []spans.Span {
		var got History
		bob.ask("GET", lobby+"/history", nil, &got, 200)
		return got.Messages[0].Spans
	}
	alice.ask("POST", lobby+"/posts", Post{Key: "1", Text: "plain, @nobody"}, nil, 200)
	check("plain", bob.want("message").Message.Spans)

	var answer struct {
		Committed
		Spans []spans.Span `json:"spans"`
	}
	alice.ask("PUT", lobby+"/posts/1", Post{Key: "2", Text: "@Bob😀www.a.test"}, &answer, 200)
	var found Found
	bob.ask("GET", "/messages?text=Bob", nil, &found, 200)
	for where, got := range map[string][]spans.Span{"answer": answer.Spans, "stream": bob.want("message").Message.Spans, "history": stored(), "search": found.Hits[0].Message.Spans} {
		check(where, got, spans.Span{Type: spans.Mention, Text: "@Bob", Address: "bob@contoso.test", Name: "Bob"}, spans.Span{Type: spans.Text, Text: "😀"}, link)
	}

	h.Must(t, root, &chat.RemoveMessages{Room: h.rooms["Lobby"], Messages: []event.MessageRef{{MessageID: answer.ID, Offset: answer.Offset}}, Replace: true, Text: "@bob www.a.test"})
	check("replacement in the stream", bob.want("removed").Spans, spans.Span{Type: spans.Text, Text: "@bob "}, link)
	check("replacement in the history", stored(), spans.Span{Type: spans.Text, Text: "@bob "}, link)
}
