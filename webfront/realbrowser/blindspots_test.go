package realbrowser

import (
	"testing"

	"parley/internal/testutil/suite"
)

// An officer has files queued. Then only an empty group is supervised, and each page names the gap.
func TestBlindSpotsInTheConsole(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	p.verb(t, "admin", "set", "carol@contoso.test", "--roles-add", "compliance-officer")
	p.verb(t, "group", "new", "Floor")
	b := openConsole(t, p, "Carol")
	b.visit("#/supervisions/new")
	b.enter(labelled("//main", "Name"), "Desk")
	b.enter(labelled("//main", "Supervised people"), "dave"+enterKey)
	b.click(labelled("//main", "Queue every message with a file"))
	b.click(`//button[.="Create"]`)
	b.find(`//h1[.="Desk"]`)

	dave := p.author(t, "dave")
	var upload struct{ File any }
	dave.ask("POST", dave.room+"/files/1?name=fees.txt&size=4", "application/octet-stream", []byte("fees"), &upload)
	dave.post(map[string]any{"files": []any{upload.File}})
	b.click(`//a[.="Review its items"]`)
	b.find(`//main[contains(., "Has a file")][contains(., "fees.txt")]`)

	p.setContentPolicy(t, "Returns", "flag", "guarantee*", warningNotice)
	p.verb(t, "content-policy", "set", "Returns", "--user", "group:Floor", "--force")
	p.verb(t, "supervision", "set", "Desk", "--user", "group:Floor", "--force")
	p.verb(t, "wall", "new", "Deals", "--between", "domain:a.test", "--and", "domain:b.test")
	for _, page := range []struct{ path, title, gap string }{
		{"supervisions/supervision/Desk", "Desk", "covers nobody"},
		{"content-policies/policy/Returns", "Returns", "covers nobody"},
		{"walls/wall/Deals", "Deals", "keeps nobody apart"},
		{"compliance", "Compliance overview", "covers nobody"},
		{"overview", "Overview", "covers nobody"},
	} {
		b.visit("#/" + page.path)
		b.find(`//main[.//h1[.="` + page.title + `"]]//p[contains(., "` + page.gap + `")][not(contains(., "parley "))]`)
	}
}
