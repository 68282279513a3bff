package realbrowser

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// An officer's hour, without a terminal. The command line sets the scene, and looks at the log afterwards.
func TestDesk(t *testing.T) {
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	verifier, downloads := p.verifier(), t.TempDir()
	p.verb(t, "feed", "set", "archive", "--adapter", "jsonl", "--every", "0s", "--option", "dir="+t.TempDir())
	var room struct{ ID string }
	if err := json.Unmarshal([]byte(p.verb(t, "room", "get", "Lobby", "--json")), &room); err != nil {
		t.Fatal(err)
	}

	const first = "<img src=x onerror=alert(1)> the zeppelin lands"
	b := openConsole(t, p, "Olivia")
	var failed string
	b.call("POST", "/execute/async", map[string]any{"args": []any{room.ID, first}, "script": `
		const [room, first, done] = arguments;
		const ask = async (method, path, body) => {
			const raw = typeof body === "string";
			const headers = { "Content-Type": raw ? "application/octet-stream" : "application/json" };
			const r = await fetch("/chat/v1" + path, { method, headers, body: raw ? body : body && JSON.stringify(body) });
			return r.ok ? r.json().catch(() => null) : Promise.reject(await r.text());
		};
		const as = (address) => ask("POST", "/session", { address, password: "parley" });
		(async () => {
			await as("alice");
			const { id } = await ask("POST", "/rooms/" + room + "/posts", { key: "1", text: first });
			await as("dave");
			await ask("GET", "/rooms/" + room + "/history");
			await as("alice");
			await ask("PUT", "/rooms/" + room + "/posts/" + id, { key: "2", text: "nothing to see" });
			await as("bob");
			const { file } = await ask("POST", "/rooms/" + room + "/files/3?name=plan.txt&size=4", "plan");
			await ask("POST", "/rooms/" + room + "/posts", { key: "4", text: "which zeppelin?\u202e", files: [file] });
			await as("carol");
			await ask("POST", "/rooms/" + room + "/posts", { key: "5", text: "my PIN is 4711" });
			await ask("DELETE", "/session");
		})().then(() => done(""), (e) => done(String(e)));`}, &failed)
	if failed != "" {
		t.Fatal(failed)
	}
	b.call("POST", "/refresh", struct{}{}, nil)
	b.click(`//button[.="Olivia"]`)
	b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": "Browser.setDownloadBehavior", "params": map[string]any{"behavior": "allow", "downloadPath": downloads}}, nil)
	saved := func(control, name string) (content string) {
		t.Helper()
		b.click(control)
		b.wait(name, func() bool {
			all, _ := os.ReadFile(filepath.Join(downloads, name))
			content = string(all)
			return content != ""
		})
		return content
	}
	page := func(name string) { b.click(`//nav[@aria-label="Administration"]//a[.="` + name + `"]`) }
	field := func(label string) string { return labelled("//main", label) }
	const hit, chosen = `//ol[@aria-label="Messages that were found"]/li`, `//ol[@aria-label="Conversation"]/li[@aria-current]`

	// A link opens no message before the purpose was asked for.
	b.visit("#/search/room/Lobby")
	b.click(`//dialog[.//h1="Why are you looking?"]//button[.="Cancel"]`)
	b.find(`//main[contains(., "Nothing was opened")][not(.//ol)]`)

	// Who first mentioned the word? The keyboard is enough.
	page("Search")
	b.enter(field("Purpose"), "Inquiry 7")
	b.enter(field("Words"), "Zeppelin"+consoleTab+consoleTab+"O"+consoleTab+"nobody"+enterKey+enterKey)
	b.find(`//div[label="People"]/p[@role="alert"][contains(., "nobody")]`)
	b.click(`//button[@aria-label="Remove nobody"]`)
	b.press(enterKey)
	b.find(`//*[@role="status"][.="Found 2 messages, oldest first."]`)
	b.find(hit + `[1][.//a[.="Alice"]][.//p[.="` + first + `"][mark="zeppelin"]][contains(., "Edited or withdrawn later")]`)
	b.find(hit + `[2]//p[.="which zeppelin?[U+202E]"]`)
	if got := saved(hit+`[2]//a[.="plan.txt"]`, "plan.txt"); got != "plan" {
		t.Errorf("the file has %q", got)
	}
	b.enter(field("Words"), "")
	b.tabTo("Show in the conversation")
	b.press(enterKey)
	b.find(chosen + `[.//p[.="` + first + `"]][.//p[.="nothing to see"]]`)

	// The room then, and who read it.
	b.click(chosen + `//a[.="The room at that time"]`)
	b.find(`//dt[.="In the room"]/following-sibling::dd[1][contains(., "Alice")]`)
	b.find(chosen + `[not(contains(., "nothing to see"))][not(following-sibling::li)]`)
	b.click(chosen + `//a[.="Who saw this?"]`)
	b.find(`//table//tr[contains(., "Dave")][contains(., "In the history")][.//small[.="Version 1"]]`)
	table := saved(`//a[.="Download as CSV"]`, "who-saw-this.csv")
	if !strings.Contains(table, "Dave,dave@contoso.test,in the history") || !strings.Contains(table, "Inquiry 7") || strings.Contains(table, "erin@") {
		t.Errorf("the readers are\n%s", table)
	}
	b.click(`//table//a[.="Dave"]`)
	b.click(`//a[.="Read"]`)
	b.find(`//table//tr[contains(., "Read the history")][.//a[.="Lobby"]]`)

	// The feed, and its proof.
	const feed = `//section[@aria-label="Feed archive"]`
	page("Archive feeds")
	b.click(feed + `//button[.="Prove…"]`)
	saved(`//dialog//button[.="Download"]`, "archive-proof.zip")
	b.find(provenDownload)
	b.click(`//dialog//button[.="Close"]`)
	if out, err := exec.Command(verifier, "--key", filepath.Join(p.dir, "pool.vkey"), filepath.Join(downloads, "archive-proof.zip")).CombinedOutput(); err != nil {
		t.Errorf("the proof: %v\n%s", err, out)
	}
	b.click(feed + `//button[.="Pause…"]`)
	b.press("moving" + enterKey)
	b.click(`//button[.="Resume"]`)
	b.find(feed + `//button[.="Pause…"]`)

	// A hold on two people. It stops a removal, which takes what is not held.
	page("Legal holds")
	b.click(`//a[.="New hold"]`)
	b.enter(field("Name"), "Zeppelin")
	b.enter(field("Custodians"), "alice"+enterKey+"Bob"+enterKey+enterKey)
	b.find(field("Reason") + `[@aria-invalid="true"]`)
	b.press("Inquiry 7" + enterKey)
	b.find(`//dialog[contains(., "Kept, in rooms and direct conversations")]`) // the default
	b.answer("Cancel")
	b.click(`//input[@name="with_rooms"]`)
	b.click(`//button[.="Show what it keeps"]`)
	b.find(`//dialog[contains(., "Not kept")]//li[starts-with(., "Bob: ")]`)
	b.answer("Set the hold")
	b.find(`//main[.//h1="Zeppelin"][contains(., "In force")]`)
	b.visit("#/holds/change/Zeppelin")
	b.click(`//button[@aria-label="Remove bob@contoso.test"]`)
	b.press(enterKey)
	b.find(`//div[label="Why it changes"]/p[@role="alert"][contains(., "lets go of messages (bob@contoso.test)")]`)
	b.renewSignIn("olivia")
	b.visit("#/removal")
	b.enter(field("Room"), "Lobby")
	b.enter(field("Reason"), "a secret")
	b.enter(field("Words"), "zeppelin"+enterKey)
	b.find(`//*[@role="alert"][contains(., "legal hold")]`)
	b.enter(field("Words"), consoleAll+"4711"+enterKey)
	b.find(`//dialog[.//h1="Remove 1 message?"]//td[.="my PIN is 4711"]`)
	b.answer("Remove for good")
	b.find(`//*[@role="status"][.="Removed 1 message from Lobby."]`)
	b.visit("#/search/room/Lobby")
	b.find(`//ol[@aria-label="Conversation"]/li[last()][not(contains(., "4711"))]/div/p[contains(., "Removed")][contains(., "by Olivia")][.//q="a secret"]`)
	b.visit("#/retention")
	b.click(`//button[@aria-label="Change the retention of General"]`)
	b.press("3000" + consoleTab + "4000" + consoleTab + "new rules" + enterKey)
	b.find(`//dialog//*[@role="alert"][contains(., "4000 days, is above its longest")]`)
	b.enter(`//dialog//input[@name="keep_at_least_days"]`, consoleAll+"2000"+enterKey)
	b.find(`//dialog[.//strong[contains(., "erases 0 messages")]]//strong[contains(., "before it is 2,000 days old")]`)
	b.answer("Change the retention")
	b.find(`//tr[td[contains(., "3,000 days")]]/td[.="2,000 days"]`)
	b.visit("#/search/room/Lobby")
	b.click(`(//ol[@aria-label="Conversation"]//button[.="Remove…"])[last()]`)
	b.enter(`//dialog//input[@name="reason"]`, "rude"+enterKey)
	b.find(`//dialog//*[@role="alert"][contains(., "kept until")][contains(., "“Only hide from users”")]`)
	b.click(`//dialog//input[@name="hide"]`)
	b.answer("Hide from users")
	b.find(`//ol[@aria-label="Conversation"]/li[contains(., "Hidden from users")]/div/p[contains(., "by Olivia")][.//q="rude"]`)

	// A release warns that it lowers coverage.
	b.visit("#/holds/hold/Zeppelin")
	b.click(`//main//button[.="Release…"]`)
	b.find(`//dialog[contains(., "This lowers compliance coverage.")]`)
	b.answer("Cancel")

	// All of it is in the log.
	b.visit("#/activity?user=olivia")
	b.find(`//table`)
	did := b.texts("tbody td:nth-child(3)")
	for _, want := range []string{"Paused the feed “archive”Why: moving",
		"Downloaded a proof of the feed “archive”, in all roomsWhy: Inquiry 7",
		"Removed 1 messageWhy: a secret", "Downloaded a fileWhy: Inquiry 7",
		"Changed the category “General”, which keeps messages for 3000 days, and lets nobody erase them for 2000 daysWhy: new rules", "Hid 1 message from usersWhy: rude",
		"Set the hold “Zeppelin” on the messages of Alice, BobWhy: Inquiry 7",
		"Searched messages for “Zeppelin”, also in the contents of filesWhy: Inquiry 7",
		"Read a conversationWhy: Inquiry 7"} {
		isWanted := func(row string) bool { return row == want || strings.HasPrefix(row, want+"Via: console sign-in") }
		if !slices.ContainsFunc(did, isWanted) {
			t.Errorf("the activity lacks %q: %q", want, did)
		}
	}
}

// renewSignIn signs a user of the sandbox in again, without leaving the page. Erasing needs a sign-in of the last five
// minutes, and on a busy machine a test can take longer.
func (b *browser) renewSignIn(user string) {
	b.t.Helper()
	var refusal string
	b.run(&refusal, `const body = JSON.stringify({ address: arguments[0], password: "parley" });
		return fetch("/chat/v1/session", { method: "POST", headers: { "Content-Type": "application/json" }, body })
			.then((r) => (r.ok ? "" : r.text()))`, user)
	if refusal != "" {
		b.t.Fatal(refusal)
	}
}
