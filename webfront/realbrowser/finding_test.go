package realbrowser

import (
	"fmt"
	"testing"
)

// asUser sends a request with the sign-in of a browser, and returns the id in the answer.
func (b *browser) asUser(method, path string, body map[string]any) string {
	b.t.Helper()
	var got struct{ ID, Problem string }
	b.run(&got, `const [method, path, fields] = arguments;
		const body = fields && JSON.stringify(path.includes("/posts") ? { key: crypto.randomUUID(), ...fields } : fields);
		return fetch("/chat/v1" + path, { method, body, headers: { "Content-Type": "application/json" } })
			.then(async (r) => (r.ok ? { id: String((await r.json()).id) } : { problem: await r.text() }))`,
		method, path, body)
	if got.Problem != "" {
		b.t.Fatalf("%s %s: %s", method, path, got.Problem)
	}
	return got.ID
}

func TestFindingMessages(t *testing.T) {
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
	show := func(address string) { bob.run(nil, `location.hash = arguments[0]`, address) }
	desk, plans, board := newRoom("desk", "erin", "bob"), newRoom("plans", "erin", "bob"), newRoom("board", "erin")
	runbook := post(desk, "the **runbook**:\n```\nrestart the gateway\n```\nhttps://wiki.contoso.test/runbook")
	bob.find(listed("Rooms", "plans"))

	t.Run("a hit is drawn as a message, and its words stay marked", func(t *testing.T) {
		bob.wait("the index", func() (found bool) {
			bob.run(&found, `return fetch("/chat/v1/messages?text=gateway").then((r) => r.json())
				.then((answer) => answer.hits?.length > 0)`)
			return found
		})
		bob.search("gateway from: erin")
		bob.find(results + `//li[.//pre//mark="gateway"][.//a[@href="https://wiki.contoso.test/runbook"]]`)
		bob.click(results + `//strong[.="runbook"]`)
		bob.find(numbered(1) + `//pre//mark[.="gateway"]`)
	})
	t.Run("saved messages", func(t *testing.T) {
		bob.click(numbered(1) + `//strong[.="runbook"]`)
		bob.choose(numbered(1)+`//button[@aria-label="More actions"]`, "Save for later")
		bob.find(numbered(1) + `/small[.="Saved for later"]`)
		bob.click(`//nav//a[.="Saved messages"]`)
		bob.call("POST", "/refresh", nil, nil)
		const saved = `//ul[@aria-label="Saved messages"]/li`
		bob.find(saved + `[.//bdi="desk"]//pre[contains(., "restart the gateway")]`)
		erin.asUser("PUT", "/rooms/"+desk+"/posts/"+runbook, map[string]any{"text": "the runbook has moved"})
		bob.find(saved + `//p[.="the runbook has moved"]`)
		bob.click(saved + `/button[@aria-label="Remove from saved"]`)
		bob.find(`//main//*[not(@hidden)]/h2[.="No saved messages"]`)
	})
	t.Run("a preview follows its message", func(t *testing.T) {
		plan, secret := post(plans, "launch on Monday"), post(board, "we sell the company")
		bob.quiet = true // the browser reports the refused read as an error
		show(desk)
		post(desk, fmt.Sprintf("see %s#%s/%s and %[1]s#%[4]s/%[5]s", p.page(1), board, secret, plans, plan))
		const previews = messages + `//*[@aria-label="Linked messages"]`
		bob.find(previews + `[count(*) = 1][.//bdi="plans"]//p[.="launch on Monday"]`)
		erin.asUser("PUT", "/rooms/"+plans+"/posts/"+plan, map[string]any{"text": "launch on Friday"})
		bob.find(previews + `[count(*) = 1]//p[.="launch on Friday"]`)
		erin.asUser("DELETE", "/rooms/"+plans+"/posts/"+plan+"?key=gone", nil)
		bob.find(previews + `[not(contains(., "launch"))]//p[.="This message was deleted by its author."]`)
		bob.lacks(`//*[contains(., "we sell")]`)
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
}
