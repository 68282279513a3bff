package realbrowser

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

const lastMessage = `(` + messages + `/article[not(@aria-busy="true")])[last()]`

// asBot sends a request of a program, and reads the answer. Without a token it is Bob's.
func (p *place) asBot(t *testing.T, token, path, body string, out any) {
	t.Helper()
	p.botAsks(t, "POST", token, path, body, out)
}

// botAsks is asBot with any method.
func (p *place) botAsks(t *testing.T, method, token, path, body string, out any) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, p.page(1)+"bots/v1"+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	if r.SetBasicAuth("bob", "parley"); token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	if json.Valid([]byte(body)) {
		r.Header.Set("Content-Type", "application/json")
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if answer, _ := io.ReadAll(resp.Body); resp.StatusCode >= 300 || resp.StatusCode != http.StatusNoContent && json.Unmarshal(answer, out) != nil {
		t.Fatalf("%s: %s %s", path, resp.Status, answer)
	}
}

// paste puts a text into the box at once.
func (b *browser) paste(text string) {
	b.t.Helper()
	b.run(nil, `document.querySelector("textarea").focus(); document.execCommand("insertText", false, arguments[0])`, text)
}

func TestWriting(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	bob := p.writer(t, "bob")
	b := open(t, p.driver, p.page(1), "en")
	b.click(`//button[.="Alice"]`)
	b.click(lobby)
	is := func(t *testing.T, script string, want any) {
		t.Helper()
		var got any
		if b.run(&got, `const m = [...document.querySelectorAll("[aria-label=Messages] > article")].at(-1); return `+script); got != want {
			t.Errorf("%s is %#v, want %#v", script, got, want)
		}
	}

	t.Run("markup", func(t *testing.T) {
		bob("**a** _b_ `@alice` <b> 2*3*4 [bank.test](https://bank.test@evil.test/x) [c](javascript:d) #Operations #Board @Alice\n> e\nf\n7. g\n- h\n\n> مرحبا")
		b.find(lastMessage + `/div[blockquote/p[starts-with(., "e")]]/p[strong="a"][em="b"][code="@alice"][a[@href="https://bank.test@evil.test/x"]="bank.test"]`)
		is(t, `m.querySelector("p").innerText`, "a b @alice <b> 2*3*4 bank.test (evil.test) [c](javascript:d) #Operations #Board @Alice\n")
		is(t, `[...m.querySelectorAll(".mention")].map((e) => e.localName + e.textContent).join()`, "a#Operations,bdi@Alice")
		is(t, `m.querySelector("ul > li").textContent`, "h\n")
		is(t, `[...m.querySelectorAll("blockquote")].map((e) => getComputedStyle(e).direction).join()`, "ltr,rtl")
	})
	t.Run("code", func(t *testing.T) {
		code := "if a {\n" + strings.Repeat("    wide", 60) + strings.Repeat("\n  b", 30)
		b.enter(box, "```go"+enterKey)
		b.paste(code + "\n```")
		b.enter(box, enterKey)
		b.find(lastMessage + `//div[small="go"]/pre`)
		is(t, `((e) => e.scrollWidth > e.clientWidth && m.scrollWidth === m.clientWidth)(m.querySelector("pre"))`, true)
		is(t, `m.offsetHeight < 420`, true)
		b.run(nil, `navigator.clipboard.writeText = async (text) => (window.copied = text)`)
		b.click(lastMessage + `//button[@aria-label="Copy"]`)
		is(t, `window.copied`, code)
		b.click(lastMessage + `//button[.="Show more"]`)
		is(t, `m.offsetHeight > 500`, true)
	})
	t.Run("keyboard", func(t *testing.T) {
		b.enter(box, "w :rocket: `:tada:` 12:100:3 :tad")
		b.find(`//li[@aria-selected="true"][contains(., ":tada:")]`)
		b.press(tabKey + "#oper")
		b.find(`//li[@aria-selected="true"][.="Operations"]`)
		b.press(enterKey)
		b.tab("button Emoji")
		b.press(enterKey + "coffee" + enterKey)
		b.find(`/html[not(//dialog)]`)
		b.enter(box, controlKey+"b")
		b.press("now")
		b.tab("button Add to the message")
		b.press(enterKey) // the menu begins with High importance
		b.press(enterKey + enterKey)
		b.find(lastMessage + `[contains(@aria-label, "Important")]/p/strong[.="now"]`)
		got := p.posted(t, "w ").Await(1)
		if !slices.Equal(got, []string{"w 🚀 `:tada:` 12:100:3 🎉 #Operations ☕**now**"}) {
			t.Errorf("the log has %q", got)
		}
		b.find(`//button[@aria-label="High importance"][@aria-pressed="false"]`)
	})
	t.Run("too long", func(t *testing.T) {
		b.paste(strings.Repeat("long ", 2000))
		b.click(`//p/button[.="Write a story"]`)
		b.press("Plan")
		b.call("POST", "/refresh", nil, nil)
		b.find(`//button[@aria-label="Write a story"][@aria-pressed="true"]`)
		b.click(send)
		b.find(lastMessage + `[h3="Plan"]//button[.="Show more"]`)
		b.paste(strings.Repeat("longer ", 10000))
		b.click(`//button[.="Send as a file"]`)
		b.find(lastMessage + `//a[contains(., "message.txt")]`)
	})
	t.Run("a bot's file", func(t *testing.T) {
		var got struct {
			Token string
			File  json.RawMessage
		}
		p.asBot(t, "", "/rooms/Lobby/token", "", &got)
		content := strings.Repeat("green\n", 100_000) // more than other requests may have
		p.asBot(t, got.Token, "/files?name=build.log", content, &got)
		p.asBot(t, got.Token, "/messages", `{"text":"@here built","files":[`+string(got.File)+`]}`, &got)
		b.find(lastMessage + `[p/bdi="@here"]//a[contains(., "build.log")]`)
		is(t, `fetch(m.querySelector("a[download]").href).then((r) => r.text()).then((text) => text.length)`, float64(len(content)))
	})
	t.Run("no groups", func(t *testing.T) {
		if out, err := exec.Command(p.parley, "room", "set", "Lobby", "--group-mentions=false", "--dir", p.dir).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		b.find(lastMessage + `[p="@here built"][not(p/bdi)]`)
	})
	t.Run("a room of others", func(t *testing.T) {
		if out, err := exec.Command(p.parley, "room", "new", "Night Shift", "--category", "General", "--dir", p.dir).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		b.enter(box, "#shi")
		b.click(`//li[@role="option"][.="Night Shift"]`)
		b.press(enterKey)
		b.find(lastMessage + `/p/a[.="#Night Shift"]`)
	})
	t.Run("who cannot read", func(*testing.T) {
		b.click(`//nav//a[@aria-label="Operations"]`)
		b.enter(box, "@")
		b.find(`//*[@role="listbox"][li[contains(., "@bob")]][li[contains(., "@here")]]`)
		b.press("car")
		b.click(`//li[contains(., "Carol")][contains(., "Cannot read this room")]`)
		b.find(`//*[@role="alert"][contains(., "cannot read this room")]`)
	})
	b.noErrors()
}

var alertmanager = flag.String("alertmanager", "", "the program of Prometheus Alertmanager")

// Alertmanager posts an alert with its receivers for Slack, Discord and webhooks, and takes each answer for a success.
func TestAlertmanager(t *testing.T) {
	if *alertmanager == "" {
		t.Skip("only with -alertmanager: make peers")
	}
	p := start(t)
	p.sandbox(t)
	var got struct{ Token, Webhook string }
	p.asBot(t, "", "/rooms/Lobby/token", "", &got)
	dir, listen := t.TempDir(), fmt.Sprintf("127.0.0.1:%d", p.base+30)
	config := fmt.Sprintf(`route: {receiver: chat, group_by: [alertname], group_wait: 0s}
receivers:
  - name: chat
    slack_configs: [{api_url: %[2]q, text: "{{ .CommonAnnotations.summary }}"}]
    discord_configs: [{webhook_url: %[1]q}]
    webhook_configs: [{url: %[1]q}]
`, p.page(1)+"bots/v1/messages?token="+got.Token, got.Webhook)
	if err := os.WriteFile(filepath.Join(dir, "config.yml"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	run(t, exec.Command(*alertmanager, "--config.file", filepath.Join(dir, "config.yml"), "--storage.path", dir, "--web.listen-address", listen,
		"--web.external-url", "http://"+listen, "--cluster.listen-address="))
	b := open(t, p.driver, p.page(2), "en")
	b.click(`//button[.="Alice"]`)
	b.click(lobby)
	answers := func(method, path, body string) string {
		r, _ := http.NewRequestWithContext(t.Context(), method, "http://"+listen+path, strings.NewReader(body))
		r.Header.Set("Content-Type", "application/json")
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			return ""
		}
		defer resp.Body.Close()
		text, _ := io.ReadAll(resp.Body)
		return resp.Status + "\n" + string(text)
	}
	b.wait("Alertmanager to take the alert", func() bool {
		return strings.HasPrefix(answers("POST", "/api/v2/alerts", `[{"labels":{"alertname":"DiskFull","host":"db_1"},"annotations":{"summary":"größer als 95 %"}}]`), "200")
	})
	const alert = messages + `/article[contains(., "größer als 95 %")]`
	b.find(alert + `//strong/a[.="[FIRING:1] DiskFull (db_1)"][starts-with(@href, "http://` + listen + `/#/alerts")]`)
	b.find(alert + `[.//li[contains(., "host = db_1")]]`)
	b.find(alert + `[.//strong="[FIRING] DiskFull"][contains(., "host=db_1")]`)
	for _, receiver := range []string{"slack", "discord", "webhook"} {
		once := func(metric string) bool {
			return strings.Contains(answers("GET", "/metrics", ""), fmt.Sprintf("alertmanager_%s{integration=%q} 1\n", metric, receiver))
		}
		b.wait("the end of the notification by "+receiver, func() bool { return once("notification_requests_total") })
		if once("notification_requests_failed_total") {
			t.Errorf("%s takes the answer for a failure", receiver)
		}
	}
}
