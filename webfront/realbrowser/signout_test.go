package realbrowser

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"parley/internal/testutil/oidcmock"
	"parley/internal/testutil/suite"
)

// restartConsoleWithoutAdminAPI is a script that leads to the console's page for a failed start.
const restartConsoleWithoutAdminAPI = `
	const send = window.fetch;
	window.fetch = (url, how) => String(url).endsWith("/session") ? send(url, how) : Promise.reject(new TypeError());
	import(document.querySelector('script[type="module"]').src + "?again");`

func TestSignOutNamesThePhonesThatItStops(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p, idp, secret := start(t), oidcmock.Start(t), filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte(oidcmock.Secret), 0o600); err != nil {
		t.Fatal(err)
	}
	pool := p.startPool(t, "oidc:", "  name: Contoso", "  issuer: "+idp.URL, "  client_id: "+oidcmock.ClientID,
		"  client_secret_file: "+secret)
	alice := openLate(t, p, "https://"+pool.https(0)+"/")
	alice.quiet = true // the browser reports refusals as errors
	signOn := func() {
		idp.Next("7", "alice@contoso.test", "auth_time", time.Now().Unix())
		alice.click(providerButton)
		alice.find(lobby)
	}
	signOn()
	alice.account("Sign out") // without a phone there is no question
	signOn()

	const name = "<b>Desk</b> {0}"
	alice.account("Device passwords")
	alice.enter(`//input[@id="device-name"]`, name+enterKey)
	alice.find(`//dialog//pre`)
	alice.answer("Close")
	question := `//dialog[contains(., "These devices will stop working")]//bdi[.="` + name + `"]`
	alice.account("Sign out")
	alice.find(question)
	alice.answer("Cancel")

	byPassword := openLate(t, p, "https://"+pool.https(0)+"/")
	byPassword.quiet = true
	byPassword.click(`//button[.="Alice"]`)
	byPassword.find(`//*[contains(text(), "If you have used single sign-on before")]`)

	alice.account("Sign out")
	alice.find(question)
	alice.answer("Sign out")
	alice.find(providerButton)

	signOn()
	alice.call("POST", "/url", map[string]string{"url": "https://" + pool.https(0) + "/admin"}, nil)
	alice.find(`//main`)
	alice.run(nil, restartConsoleWithoutAdminAPI)
	alice.click(`//main[@class="signin"]//button[.="Sign out"]`)
	alice.find(question)
}
