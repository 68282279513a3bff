package realbrowser

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

// asUser is request with the id as a text. It gives each post a key of its own.
func (b *browser) asUser(method, path string, body map[string]any) string {
	b.t.Helper()
	if body != nil && strings.Contains(path, "/posts") {
		body["key"] = rand.Text()
	}
	return fmt.Sprint(b.request(method, path, body))
}

// waitForHits waits until the index has so many messages with a word.
func (b *browser) waitForHits(word string, want int) {
	b.t.Helper()
	b.wait("the index", func() bool {
		var got int
		b.run(&got, `return fetch("/chat/v1/messages?text=" + arguments[0]).then((r) => r.json())
			.then((answer) => answer.hits?.length ?? 0)`, word)
		return got == want
	})
}

// importTides imports the public room "tides", with a message at each of the times: "tide 1", "tide 2" and so on.
func (p *place) importTides(t *testing.T, times ...time.Time) {
	t.Helper()
	var all []map[string]string
	for i, at := range times {
		all = append(all, map[string]string{"type": "message", "user": "U1", "text": fmt.Sprint("tide ", i+1),
			"ts": fmt.Sprintf("%d.000100", at.Unix())})
	}
	day, err := json.Marshal(all)
	if err != nil {
		t.Fatal(err)
	}
	dir, export := t.TempDir(), filepath.Join(t.TempDir(), "export.jsonl")
	if err := os.Mkdir(filepath.Join(dir, "tides"), 0o700); err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{
		"users.json":            `[{"id": "U1", "name": "bob", "profile": {"email": "bob@contoso.test"}}]`,
		"channels.json":         `[{"id": "C1", "name": "tides", "members": ["U1"]}]`,
		"tides/2024-10-31.json": string(day),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	p.verb(t, "data", "convert", dir, "--from", "slack", "--domain", "contoso.test", "--out", export)
	p.verb(t, "data", "import", export, "--force")
}

func TestFindingMessages(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	erin, bob := open(t, p.driver, p.page(1), "en"), open(t, p.driver, p.page(1), "en")
	erin.click(`//button[.="Erin"]`)
	bob.click(`//button[.="Bob"]`)
	erin.find(lobby)
	bob.find(lobby)
	newRoom := func(name string, members ...string) string {
		return erin.asUser("POST", "/rooms", map[string]any{"name": name, "category": "General", "privacy": "closed",
			"members": map[string]any{"set": members}, "managers": map[string]any{"set": []string{"erin"}}})
	}
	post := func(room, text string) string {
		return erin.asUser("POST", "/rooms/"+room+"/posts", map[string]any{"text": text})
	}
	link := func(room, message string) string { return p.page(1) + "#" + room + "/" + message }
	const previews, saved = messages + `//*[@aria-label="Linked messages"]`, `//ul[@aria-label="Saved messages"]/li`
	show := func(address string) { bob.run(nil, `location.hash = arguments[0]`, address) }
	desk, plans := newRoom("desk", "erin", "bob"), newRoom("plans", "erin", "bob")
	directors := newRoom("directors", "erin")
	runbook := post(desk, "the **runbook**:\n```sh\nrestart the gateway\n```\nhttps://wiki.contoso.test/runbook")
	bob.find(listed("Rooms", "plans"))

	t.Run("a hit is drawn as a message, and its words stay marked", func(t *testing.T) {
		bob.waitForHits("gateway", 1)
		bob.search("gateway from: erin")
		bob.find(results + `//li[.//pre//mark="gateway"][.//a[@href="https://wiki.contoso.test/runbook"]]`)
		bob.click(results + `//strong[.="runbook"]`)
		bob.find(numbered(1) + `//pre//mark[.="gateway"]`)
	})
	t.Run("the topic and the pins have links", func(t *testing.T) {
		erin.asUser("PATCH", "/rooms/"+desk, map[string]any{"topic": "see https://wiki.contoso.test/desk"})
		bob.find(`//main/header//a[@href="https://wiki.contoso.test/desk"]`)
		erin.asUser("PUT", "/rooms/"+desk+"/pins/"+runbook, nil)
		bob.click(`//main/header//button[@aria-label="Pins"]`)
		bob.find(`//aside//a[@href="https://wiki.contoso.test/runbook"][@target="_blank"]`)
		bob.click(closePanel)
	})
	t.Run("saved messages", func(t *testing.T) {
		bob.click(numbered(1) + `//strong[.="runbook"]`)
		bob.choose(numbered(1)+`//button[@aria-label="More actions"]`, "Save for later")
		bob.find(numbered(1) + `/small[.="Saved for later"]`)
		bob.click(`//nav//a[.="Saved messages"]`)
		bob.call("POST", "/refresh", nil, nil)
		bob.find(saved + `[.//bdi="desk"]//pre[contains(., "restart the gateway")]`)
		erin.asUser("PUT", "/rooms/"+desk+"/posts/"+runbook, map[string]any{"text": "the runbook has moved"})
		bob.find(saved + `//p[.="the runbook has moved"]`)
		bob.click(saved + `/button[@aria-label="Remove from saved"]`)
		bob.find(`//main//*[not(@hidden)]/h2[.="No saved messages"]`)
	})
	t.Run("hits follow a room that the tab has not entered", func(t *testing.T) {
		path := "/rooms/" + plans + "/posts/" + post(plans, "merger in May")
		bob.waitForHits("merger", 1)
		bob.search("merger")
		bob.find(results + `//p[.="merger in May"]`)
		erin.asUser("PUT", path, map[string]any{"text": "merger in June"})
		bob.find(results + `//p[.="merger in June"]`)
		show(desk)
		erin.asUser("DELETE", path+"?key=merger", nil)
		bob.find(listed("Rooms", "plans") + `[not(contains(@aria-description, "unread"))]`)
		bob.call("POST", "/back", nil, nil)
		bob.find(results + `//h2[.="Nothing found"]`)
	})
	t.Run("a preview follows its message", func(t *testing.T) {
		plan, secret := post(plans, "launch on Monday"), post(directors, "we sell the company")
		bob.quiet = true // the browser reports the refused read as an error
		show(desk)
		post(desk, "see "+link(directors, secret)+" and "+link(plans, plan))
		bob.find(previews + `[count(*) = 1][.//bdi="plans"]//p[.="launch on Monday"]`)
		erin.asUser("PUT", "/rooms/"+plans+"/posts/"+plan, map[string]any{"text": "launch on Friday"})
		bob.find(previews + `[count(*) = 1]//p[.="launch on Friday"]`)
		erin.asUser("DELETE", "/rooms/"+plans+"/posts/"+plan+"?key=gone", nil)
		bob.find(previews + `[not(contains(., "launch"))]//p[.="This message was deleted by its author."]`)
		bob.lacks(`//*[contains(., "we sell")]`)
	})
	t.Run("previews do not push the first unread message out of view", func(t *testing.T) {
		tall := link(plans, post(plans, strings.Repeat("a line\n", 6)))
		digest := newRoom("digest", "erin", "bob")
		for range 4 {
			post(digest, tall)
		}
		bob.find(listed("Rooms", "digest") + `[contains(@aria-description, "unread")]`)
		show(digest)
		bob.find(numbered(4) + `//*[@aria-label="Linked messages"]`)
		var got struct{ FirstInView, LastBelow bool }
		bob.run(&got, `const [view, first, last] = ["[aria-label=Messages]", "#m1", "#m4"]
				.map((selector) => document.querySelector(selector).getBoundingClientRect());
			return { firstInView: first.top >= view.top, lastBelow: last.bottom > view.bottom }`)
		if !got.FirstInView || !got.LastBelow {
			t.Errorf("%+v", got)
		}
	})
	t.Run("a jump to a date leaves the rest unread", func(t *testing.T) {
		long := newRoom("long", "erin", "bob")
		for i := range 40 {
			post(long, fmt.Sprintf("entry %d\nwith\nmore\nlines", i+1))
		}
		show(long + "/20")
		bob.find(numbered(20) + `[contains(., "entry 20")]`)
		bob.choose(`//main/header//button[@aria-label="More"]`, "Jump to a date")
		bob.click(`//dialog//button[.="A week ago"]`)
		bob.find(numbered(1) + `[contains(@class, "target")]`)
		show(desk)
		bob.find(listed("Rooms", "long") + `[contains(@aria-description, "unread")]`)
	})
	t.Run("a day on which the clocks go back at midnight", func(t *testing.T) {
		// In Cairo these are half an hour before and after the beginning and the end of 31 October.
		utc := func(day, hour int) time.Time { return time.Date(2024, 10, day, hour, 30, 0, 0, time.UTC) }
		p.importTides(t, utc(30, 20), utc(30, 21), utc(31, 21), utc(31, 22))
		cairo := map[string]any{"timezoneId": "Africa/Cairo"}
		bob.devTools("Emulation.setTimezoneOverride", cairo, nil)
		bob.call("POST", "/refresh", nil, nil)
		bob.waitForHits("tide", 4)
		bob.search("tide on: 2024-10-31")
		bob.find(results + `//ul[count(li) = 2][li[1]//p="tide 3"][li[2]//p="tide 2"]`)
		bob.click(results + `//li[1]//time`)
		bob.find(article("tide 3") + `[contains(@class, "target")]`)
		for day, first := range map[string]string{"2024-10-31": "tide 2", "2024-11-01": "tide 4"} {
			bob.choose(`//main/header//button[@aria-label="More"]`, "Jump to a date")
			field := map[string]string{elementKey: bob.find(`//dialog//input[@type="date"]`)}
			bob.run(nil, `arguments[0].value = arguments[1]`, field, day)
			bob.click(`//dialog//button[.="Jump"]`)
			bob.find(article(first) + `[contains(@class, "target")]`)
		}

		// The console has the days of the command line.
		olivia := openConsole(t, p, "Olivia")
		olivia.devTools("Emulation.setTimezoneOverride", cairo, nil)
		olivia.visit("#/search")
		olivia.quiet = true
		olivia.enter(labelled("//main", "Words"), "tide from: bob"+enterKey)
		olivia.find(`//main//*[@role="alert"][contains(., "from: is a notation of other search tools")]`)
		olivia.run(nil, `for (const field of document.querySelectorAll("main [type=date]")) field.value = "2024-10-31"`)
		olivia.call("POST", "/element/"+olivia.find(labelled("//main", "Words"))+"/clear", nil, nil)
		olivia.enter(labelled("//main", "Words"), "tide"+enterKey)
		olivia.find(`//ol[@aria-label="Messages that were found"][count(li) = 2][li//p="tide 3"][li//p="tide 4"]`)
		olivia.find(`//ol[@aria-label="Messages that were found"]/li[1]//time[contains(., "22:30:00 UTC")]`)
	})
	t.Run("previews and saved messages lose what the user may not read", func(t *testing.T) {
		closed, walled := newRoom("closed", "erin", "bob"), newRoom("walled", "erin", "bob")
		var links []string
		for _, m := range []struct{ room, text string }{{plans, "erased"}, {closed, "closed"}, {walled, "walled"}} {
			id := post(m.room, "secret "+m.text)
			links = append(links, link(m.room, id))
			bob.asUser("PATCH", "/me/preferences",
				map[string]any{"save": map[string]any{"room": m.room, "message": json.Number(id)}})
		}
		post(desk, strings.Join(links, " "))
		other := open(t, p.driver, p.page(2)+"#/saved", "en")
		other.quiet = true
		other.click(`//button[.="Bob"]`)
		show(desk)
		goes := func(text string, command ...string) {
			t.Helper()
			bob.find(previews + `//p[.="` + text + `"]`)
			other.find(saved + `//p[.="` + text + `"]`)
			p.verb(t, append(command, "--force")...)
			bob.lacks(`//*[contains(., "` + text + `")]`)
			other.lacks(`//*[contains(., "` + text + `")]`)
		}
		goes("secret erased", "message", "rm", "plans", "--filter", "erased", "--remove")
		goes("secret closed", "room", "set", "closed", "--members-remove", "bob")
		goes("secret walled", "wall", "new", "deals", "--between", "bob", "--and", "erin", "--exempt", "desk")
		other.find(saved + `[3][p="A message that is not available"]`)
	})
}
