package whole

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"github.com/pquerna/otp/totp"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/sipfront/siptest"
)

// changeCredentials takes a new account through password links, second factors and tokens.
func changeCredentials(w *world) {
	name := fmt.Sprint("visitor", w.step.number)
	admin, browser := w.admin(), w.watched(w.pool.Browser(nil), nil)
	admin.Must(`POST /users {"user":%q}`, name)
	link := pooltest.Decode[struct{ Link string }](w.t, w.send(admin, "POST /users/%s/password-link {}", name)).Link
	w.send(browser, `POST /session/link {"link":%q,"password":%q}`, passwordLinkIn(link), pooltest.Password)
	w.send(browser, `PATCH /me/profile {"name":"Guest%d","status":"new here"}`, w.step.number)
	w.send(browser, `POST /me/device-passwords {"name":"phone"}`)
	w.pool.Browser(nil).SignIn(name, "a wrong password")
	w.useSecondFactor(name, browser)
	for _, request := range []string{
		"DELETE /users/NAME/second-factors", "POST /users/NAME/second-factor-link {}", "DELETE /users/NAME/profile",
		"DELETE /users/NAME",
	} {
		w.send(admin, "%s", strings.ReplaceAll(request, "NAME", name))
	}

	type token struct{ Token string }
	own := w.send(w.officer(), `POST /self/tokens {"sha256":"%x"}`, sha256.Sum256([]byte("own "+name)))
	w.send(w.officer(), "DELETE /self/tokens/%s", pooltest.Decode[token](w.t, own).Token)
	issued := w.send(admin, `POST /admin-tokens {"admin":%q,"roles":["auditor"],"sha256":"%x"}`,
		name, sha256.Sum256([]byte(name)))
	auditor := w.pool.WithToken(pooltest.AdminAPI, name)
	w.aside(func() { w.send(auditor, "DELETE /rooms/%s", w.rooms[0].id) }) // the refusal is recorded
	w.send(admin, "DELETE /admin-tokens/%s", pooltest.Decode[token](w.t, issued).Token)
}

// useSecondFactor enrols an authenticator app, tries a wrong code, and sometimes removes the app again.
func (w *world) useSecondFactor(user string, browser *pooltest.Client) {
	type enrolment struct {
		Token string
		App   struct{ Key string }
	}
	begun := w.send(browser, `POST /me/factors/begin {"type":"totp"}`)
	if !begun.OK() {
		return
	}
	setup := pooltest.Decode[enrolment](w.t, begun)
	code, err := totp.GenerateCode(setup.App.Key, time.Now())
	if err != nil {
		w.t.Fatal(err)
	}
	if w.send(browser, `POST /me/factors {"token":%q,"code":%q}`, setup.Token, code).OK() {
		w.tryPasswordOverSIP(user)
	}
	w.send(browser, "POST /me/factors/recovery-codes {}")

	thief := w.watched(w.pool.Browser(nil), nil)
	thief.SignIn(user, pooltest.Password)
	w.aside(func() { w.send(thief, `POST /session/factor {"code":"000000"}`) })

	type factors struct{ Factors []struct{ ID string } }
	if enrolled := pooltest.Decode[factors](w.t, browser.Do("GET /me/factors")).Factors; w.dice.oneIn(2) {
		w.send(browser, "DELETE /me/factors/%s", enrolled[0].ID)
	}
}

// tryPasswordOverSIP checks that the password of a user with a second factor admits no SIP device.
func (w *world) tryPasswordOverSIP(user string) {
	if w.isUpgrading() {
		return
	}
	w.pool.Settle()
	phone := w.pool.Device(w.pool.Running()[0], siptest.Options{User: user})
	defer phone.Received.Close()
	if phone.Registered {
		w.t.Errorf("%s has a second factor, and signs in over SIP with the password alone", user)
	}
}

// trySignInRules turns each rule for sign-ins on, and off again. That may end sign-ins.
func trySignInRules(w *world) {
	for _, request := range []string{
		"POST /device-passwords", "DELETE /device-passwords",
		"POST /second-factor", "POST /second-factor?everybody=true", "DELETE /second-factor",
	} {
		w.sendWithPreview("%s", request)
	}
	for _, p := range w.present() {
		w.signedOut(p)
	}
}
