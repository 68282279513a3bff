package realbrowser

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"parley/internal/testutil/suite"
)

func TestLinksToSlackLeadToImportedMessages(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	const archive = "https://contoso.slack.com/archives/"
	export := fstest.MapFS{}
	for name, content := range map[string]string{
		"users.json": `[{"id":"U1","name":"bob","real_name":"Bob","profile":{"email":"bob@contoso.test"}},
			{"id":"U2","name":"erin","real_name":"Erin","profile":{"email":"erin@contoso.test"}}]`,
		"channels.json": `[{"id":"C1","name":"vendors","members":["U1","U2"]}]`,
		"dms.json":      `[{"id":"D1","members":["U1","U2"]}]`,
		"vendors/2024-03-01.json": `[{"user":"U1","ts":"1709283600.000100","text":"Which vendor?"},
			{"user":"U2","ts":"1709283601.000100","thread_ts":"1709283600.000100","text":"Fabrikam"},
			{"user":"U1","ts":"1709283602.000100","text":"Lunch is here"}]`,
		"D1/2024-03-02.json": `[{"user":"U2","ts":"1709370000.000100","text":
			"<` + archive + `C1/p1709283601000100|my answer>, <` + archive + `C1/p1709283601500000|a later one>` +
			` and <` + archive + `C9/p1709283601000100|another channel>"}]`,
	} {
		export[name] = &fstest.MapFile{Data: []byte(content)}
	}
	source, file := t.TempDir(), filepath.Join(t.TempDir(), "slack.jsonl")
	if err := os.CopyFS(source, export); err != nil {
		t.Fatal(err)
	}
	p.verb(t, "data", "convert", source, "--from", "slack", "--domain", "contoso.test", "--out", file)
	p.verb(t, "data", "import", file, "--force")

	bob := open(t, p.driver, p.page(1), "en")
	bob.click(`//button[.="Bob"]`)
	const conversation = `//nav//ul[@aria-label="Direct messages"]//a[starts-with(@aria-label, "Erin")]`
	bob.click(conversation)
	bob.find(`//main//a[.="another channel"][starts-with(@href, "` + archive + `")]`)
	bob.photograph("slack-conversation")
	bob.click(`//main//a[.="my answer"]`)
	bob.threadShows("Which vendor?", "Fabrikam")
	bob.photograph("slack-thread")
	bob.click(conversation)
	bob.run(nil, `window.open = (url) => (window.opened = url)`)
	bob.click(`//main//a[.="a later one"]`)
	bob.waitUntilTrue(`return window.opened === arguments[0]`, archive+"C1/p1709283601500000")
}
