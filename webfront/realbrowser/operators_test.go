package realbrowser

import (
	"encoding/json"
	"strings"
	"testing"
)

// A user and an officer search with operators. The officer follows a hit into its thread, and holds a day of it.
func TestSearchesAndThreads(t *testing.T) {
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	var room struct{ ID string }
	if err := json.Unmarshal([]byte(p.verb(t, "room", "get", "Lobby", "--json")), &room); err != nil {
		t.Fatal(err)
	}
	bob := open(t, p.driver, p.page(1), "en")
	bob.quiet = true // the browser reports a refused search as an error
	bob.click(`//button[.="Bob"]`)
	bob.find(`//input[@type="search"]`)
	post := func(text, replyTo string) string {
		body := map[string]any{"text": text}
		if replyTo != "" {
			body["reply_to"] = json.Number(replyTo)
		}
		return bob.asUser("POST", "/rooms/"+room.ID+"/posts", body)
	}
	root := post("when is the merger?", "")
	post("takeover at lunch", "")
	post("done", post("the take\u200bover is on Friday", root))
	bob.waitForHits("takeover", 2)

	const results = `//main//ul[li//mark]`
	bob.search("(merger OR takeover) NOT lunch")
	bob.find(results + `[count(li) = 2][li//mark="merger"][li//mark[starts-with(., "take")]]`)
	bob.search("merger NEAR takeover")
	bob.find(`//main//*[contains(., "NEAR is not an operator")]`)
	bob.search("merger -lunch")
	bob.find(`//main//p[contains(., "Combine words with AND, OR and NOT")]`)

	b := openConsole(t, p, "Olivia")
	b.quiet = true
	b.devTools("Emulation.setTimezoneOverride", map[string]any{"timezoneId": "Asia/Tokyo"}, nil)
	b.visit("#/search")
	b.enter(labelled("//main", "Purpose"), "Inquiry 7")
	b.enter(labelled("//main", "Words"), "(merger OR takeover"+enterKey)
	b.find(`//main//*[@role="alert"][contains(., "not closed")]`)
	b.enter(labelled("//main", "Words"), ") NOT lunch"+enterKey)
	const hits = `//ol[@aria-label="Messages that were found"][count(li) = 2]`
	b.find(hits + `/li[2]//a[.="Thread with 2 replies"]`)
	b.click(hits + `/li[1]//a[.="Reply in a thread"]`)

	replies := `/following-sibling::li[1]/ol[@aria-label="Replies to message ` + root + `"]` +
		`[count(li) = 2][li[1][@aria-current][contains(., "on Friday")]][li[2][.//p="done"]]`
	b.find(`//ol[@aria-label="Thread"][count(li) = 2]/li[1][contains(., "when is the merger?")]` + replies)
	b.click(`//main//a[.="Show in the conversation"]`)
	b.find(`//ol[@aria-label="Conversation"]/li[contains(., "when is the merger?")]` + replies +
		`/../following-sibling::li[1][contains(., "at lunch")]`)

	b.visit("#/holds/new?rooms=Lobby&start_date=2024-10-31&end_date=2024-10-31")
	b.find(`//div[label="From"]/small[.="In UTC."]`)
	b.enter(labelled("//main", "Name"), "Console")
	b.enter(labelled("//main", "Reason"), "Inquiry 7"+enterKey)
	b.answer("Set the hold")
	b.find(`//main[.//h1="Console"][contains(., "In force")]`)
	p.verb(t, "hold", "set", "Command", "--room", "Lobby", "--since", "2024-10-31", "--until", "2024-10-31")
	periodOf := func(name string) (period struct {
		Start string `json:"start_date"`
		End   string `json:"end_date"`
	}) {
		if err := json.Unmarshal([]byte(p.verb(t, "hold", "get", name, "--json")), &period); err != nil {
			t.Fatal(err)
		}
		return period
	}
	if got, want := periodOf("Console"), periodOf("Command"); got != want || !strings.HasPrefix(got.End, "2024-10-31") {
		t.Errorf("the console holds %v, and the command %v", got, want)
	}
}
