package whole

// This file has the operations and the oracle for single sign-on. They leave the staff unbound, because the other
// operations use passwords.

import (
	"net/url"
	"slices"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/oidcmock"
	"parley/log/event"
)

const (
	signOnOracle = "single sign-on"

	signOnDisagrees   = "`user get` and a single sign-on disagree"
	namesakeSignsOn   = "another user of the provider gets into a bound account"
	signOnOutlivesEnd = "a single sign-on works after its end"
	signOnIsMislisted = "the list of sign-ins and a single sign-on's browser disagree"
	passwordOutlives  = "a bound account takes its password in parley, or `user get` disagrees"
)

// A signOnAccount is what `user get` says about single sign-on.
type signOnAccount struct {
	MayChat bool   `json:"may_chat"`
	Subject string `json:"oidc_subject"` // empty: the account is not bound

	PasswordRefused bool `json:"password_refused"`
}

func (w *world) signOnAccountOf(name string) signOnAccount {
	w.pool.Settle()
	return pooltest.Decode[signOnAccount](w.t, w.admin().Must("GET /users/%s", name))
}

// signOn takes a browser through the provider, and compares the outcome with the account. It reports whether the
// browser is signed in.
func (w *world) signOn(browser *pooltest.Client, subject, name string) bool {
	w.provider.Next(subject, addressOf(name))
	me := browser.SignOn(w.provider)
	w.traceOutcome(name, "signs on as "+subject, me.OK(), me)
	account := w.signOnAccountOf(name)
	isOwn := me.OK() && pooltest.Decode[struct{ Address string }](w.t, me).Address == addressOf(name)
	if me.OK() != account.MayChat || me.OK() && (!isOwn || account.Subject != subject) {
		w.report(signOnOracle, signOnDisagrees, "%s has %+v, and gets %v", name, account, me)
	}
	return me.OK()
}

// signOnAndRead gives one of the staff another browser, which reads a room. That is nil if the pool refuses the person.
func (w *world) signOnAndRead(p *person) *pooltest.Client {
	browser := w.watched(w.pool.Browser(w.nodeOf(p)), p)
	if !w.signOn(browser, p.id, p.name) {
		return nil
	}
	w.compareSignOnWithList(p, browser)
	w.aside(func() { w.as(p, browser)("GET /rooms/%s/history?limit=3", w.someRoom().id) })

	w.provider.Next("a namesake of "+p.id, p.address())
	if me := w.watched(w.pool.Browser(w.nodeOf(p)), nil).SignOn(w.provider); me.OK() {
		w.report(signOnOracle, namesakeSignsOn, "%s: %v", p, me)
	}
	return browser
}

// signOnUntilEnded ends a single sign-on by a back-channel logout, or by undoing the binding.
func signOnUntilEnded(w *world) {
	p := pick(w.dice, w.staff()...)
	browser := w.signOnAndRead(p)
	if browser == nil {
		return
	}
	var ended pooltest.Reply
	if w.dice.oneIn(2) {
		ended = w.sendWithPreview("DELETE /users/%s/binding", p.name)
	} else {
		form := url.Values{"logout_token": {w.provider.LogoutToken(oidcmock.Claims{"sub": p.id})}}
		ended = w.watched(w.pool.Browser(w.someNode()), nil).Send("POST /provider/logout "+form.Encode(),
			"Content-Type", "application/x-www-form-urlencoded")
		w.traceOutcome("the provider", "logs out "+p.id, ended.OK(), ended)
	}
	if !ended.OK() {
		w.t.Fatalf("a single sign-on cannot be ended: %v", ended)
	}
	w.compareEndedSignOn(p, browser)
}

// signOnAsLeaver lets the provider renew a single sign-on, and then refuse that.
func signOnAsLeaver(w *world) {
	p := pick(w.dice, slices.DeleteFunc(w.staff(), func(p *person) bool { return p.disabled })...)
	browser := w.signOnAndRead(p)
	if browser == nil {
		return
	}
	awaitRenewal := func() {
		before := w.provider.Seen().Refreshes
		pooltest.Until(w.t, "a renewal", func() bool {
			return !browser.Do("GET /me").OK() || w.provider.Seen().Refreshes > before
		})
	}
	awaitRenewal()
	if me := browser.Do("GET /me"); !me.OK() {
		w.report(signOnOracle, "a single sign-on ends although the provider renews it", "%s: %v", p, me)
	}

	w.donef("the provider disables %s", p)
	w.provider.Change(func(b *oidcmock.Behaviour) { b.Disabled[p.id] = true })
	defer w.provider.Change(func(b *oidcmock.Behaviour) { delete(b.Disabled, p.id) })
	for range 3 { // the answer to the first can precede the change, and that to the second is applied before the third
		awaitRenewal()
	}
	w.compareEndedSignOn(p, browser)
}

func (w *world) compareEndedSignOn(p *person, browser *pooltest.Client) {
	w.pool.Settle()
	if browser.Do("GET /me").OK() {
		w.report(signOnOracle, signOnOutlivesEnd, "%s", p)
	}
	w.compareSignOnWithList(p, browser)
	account := w.signOnAccountOf(p.name)
	isRefused := !w.isUpgrading() // or the password has ended with the binding
	again := w.watched(w.pool.Browser(w.nodeOf(p)), p).SignIn(p.name, pooltest.Password)
	if me := p.browser.Do("GET /me"); me.OK() == isRefused || again.OK() == isRefused ||
		account.PasswordRefused != (isRefused && account.Subject != "") {
		w.report(signOnOracle, passwordOutlives, "%s has %+v, and gets %v and %v", p, account, me, again)
	}
	if account.Subject != "" {
		w.send(w.admin(), "DELETE /users/%s/binding", p.name)
	}
	w.sendWithPreview(`PATCH /users/%s {"password":%q}`, p.name, pooltest.Password)
	w.signedOut(p)
}

// compareSignOnWithList needs the only single sign-on of a person.
func (w *world) compareSignOnWithList(p *person, browser *pooltest.Client) {
	listed := pooltest.Decode[[]adminapi.SignIn](w.t, w.admin().Do("GET /users/%s/sign-ins", p.name))
	isListed := slices.ContainsFunc(listed, func(in adminapi.SignIn) bool { return in.Door == event.DoorProvider })
	if me := browser.Do("GET /me"); me.OK() != isListed {
		w.report(signOnOracle, signOnIsMislisted, "%s has %+v, and gets %v", p, listed, me)
	}
}
