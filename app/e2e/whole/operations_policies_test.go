package whole

import (
	"fmt"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
)

const (
	chatPolicyOracle = "chat policies"
	policyDisagrees  = "`user get`, the policy that it names and a sign-in disagree"
	signInReturns    = "a sign-in from before a policy forbade chat works"
)

// A wayUnderPolicy has requests, with SITE for a new group and a new unit that have the policy SITE, and TEAM for a
// group of USER.
type wayUnderPolicy struct{ in, out string }

var waysUnderPolicy = []wayUnderPolicy{
	{`PATCH /groups/SITE {"members":{"add":["USER"]}}`, `PATCH /groups/SITE {"members":{"remove":["USER"]}}`},
	{`PATCH /groups/SITE {"members":{"add":["TEAM"]}}`, `DELETE /groups/TEAM`},
	{`PATCH /users/USER {"unit":"OU=SITE"}`, `PATCH /users/USER {"unit":""}`},
	{`PATCH /groups/SITE {"members":{"add":["USER"]}}`, `PATCH /policies/SITE {"enable_persistent_chat":true}`},
	{`POST /policies/grant {"groups":["TEAM"],"policy":"SITE"}`, `DELETE /policies/SITE?force=true`},
}

// forbidChatAtSite keeps somebody out for a while by the policy of a group or unit. The grants stay, for the oracles
// of exports and restores.
func forbidChatAtSite(w *world) {
	p, way := w.somebodyDispensable(), pick(w.dice, waysUnderPolicy...)
	if p == nil || p.guest || !slices.Contains(w.online(), p) {
		return
	}
	names := strings.NewReplacer(
		"SITE", fmt.Sprint("site", w.step.number), "TEAM", fmt.Sprint("team", w.step.number), "USER", p.name)
	for _, request := range []string{
		`POST /policies {"identity":"SITE","enable_persistent_chat":false}`,
		`POST /groups {"name":"SITE"}`,
		`POST /units {"name":"SITE"}`,
		`POST /groups {"name":"TEAM","members":{"add":["USER"]}}`,
		`POST /policies/grant {"groups":["SITE"],"units":["OU=SITE"],"policy":"SITE"}`,
		way.in,
	} {
		if !w.sendWithPreview("%s", names.Replace(request)).OK() {
			return
		}
	}
	earlier := p.browser
	w.signedOut(p)
	w.pool.Settle()
	w.comparePolicyWithSignIn(p)
	w.rightsChanged()
	if !w.sendWithPreview("%s", names.Replace(way.out)).OK() {
		w.t.Fatalf("%s stays under a policy that forbids chat", p)
	}
	w.pool.Settle()
	w.comparePolicyWithSignIn(p)
	if earlier.Do("GET /rooms").OK() {
		w.report(chatPolicyOracle, signInReturns, "%s, after %s", p, way.in)
	}
}

// comparePolicyWithSignIn needs an enabled account.
func (w *world) comparePolicyWithSignIn(p *person) {
	account := pooltest.Decode[struct {
		MayChat bool   `json:"may_chat"`
		Policy  string `json:"effective_policy"`
	}](w.t, w.admin().Must("GET /users/%s", p.name))
	allows := account.Policy == "" ||
		strings.Contains(w.admin().Must("GET /policies/%s", account.Policy).Text, `"enable_persistent_chat":true`)
	browser := w.pool.Browser(w.nodeOf(p))
	signsIn := browser.SignIn(p.name, pooltest.Password).OK()
	browser.Do("DELETE /session")
	if account.MayChat != allows || signsIn != allows {
		w.report(chatPolicyOracle, policyDisagrees, "%s: %+v; it allows chat: %t; signed in: %t",
			p, account, allows, signsIn)
	}
}
