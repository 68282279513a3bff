package browser

import (
	"encoding/json"
	"testing"

	"parley/internal/testutil/traits"
)

// The page and bots post each trait of a message, hear it live and in the history, and a correction keeps it.
func TestTraitsReachUsers(t *testing.T) {
	h := newHouse(t)
	alice, bot := h.tab(t).signIn("alice"), h.bot(t, "bob", "secret bob", "lobby")
	room := "/rooms/" + string(h.rooms["Lobby"])
	encoded := func(v any) string {
		b, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	expect := func(place string, m any, text string) {
		t.Helper()
		traits.Expect(t, place, encoded(m), text, traits.Sample())
	}
	alice.ask("POST", room+"/posts", Post{Key: "1", Text: "first"}, nil, 200)
	alice.ask("POST", room+"/posts", Post{Key: "2", Text: "of the page", Traits: traits.Sample()}, nil, 200)
	_, next := bot.listen("?after=1")
	expect("prepare or kept", next(), "of the page")
	bot.expect(bot.do("POST", "/messages", encoded(Post{Key: "3", Text: "of a bot", Traits: traits.Sample()}), "Content-Type", "application/json"), 200)
	expect("botMessage or posted", next(), "of a bot")

	alice.ask("PUT", room+"/posts/2", Post{Key: "4", Text: "corrected"}, nil, 200)
	var got History
	alice.ask("GET", room+"/history", nil, &got, 200)
	expect("replace or edited", got.Messages[1], "corrected")
}
