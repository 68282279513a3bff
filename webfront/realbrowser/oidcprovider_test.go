package realbrowser

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

var oidcProvider = flag.String("oidc-provider", "", "directory in which npm has installed oidc-provider")

// oidc-provider rotates refresh tokens here, and revokes the grant if one is used twice. Its tokens outlast a logout,
// so only its back-channel logout can end that sign-in.
func TestProviderFromNPM(t *testing.T) {
	if *oidcProvider == "" {
		t.Skip("only with -oidc-provider: make peers")
	}
	followProvider(t, providerProgram{
		command: func(s *providerSite) *exec.Cmd {
			server := exec.Command("node", "--input-type=module", "--eval", oidcProviderApp)
			server.Dir = *oidcProvider
			server.Env = append(os.Environ(), "ISSUER="+s.issuer, "LISTEN="+s.listen, "PAGE="+s.page,
				"ACCOUNTS="+s.accountsFile, "GROUPS_FILE="+s.groupsFile, "SECRET="+clientSecret,
				"NODE_EXTRA_CA_CERTS="+filepath.Join(s.pool.dir, "ca.pem"))
			return server
		},
		signIn: func(b *browser, login string) {
			b.enter(`//input[@name="login"]`, login)
			b.enter(`//input[@name="password"]`, login+enterKey)
			b.click(`//button[.="Continue"]`)
		},
		logoutPath:    "/session/end",
		confirmLogout: func(b *browser) { b.click(`//button[@name="logout"]`) },
	})
}

const oidcProviderApp = `
import { readFileSync } from "node:fs";
import Provider from "oidc-provider";

const { ISSUER, LISTEN, PAGE, ACCOUNTS, GROUPS_FILE, SECRET } = process.env;
const provider = new Provider(ISSUER, {
  clients: [{
    client_id: "parley",
    client_secret: SECRET,
    grant_types: ["authorization_code", "refresh_token"],
    redirect_uris: [PAGE + "chat/v1/provider/done"],
    backchannel_logout_uri: PAGE + "chat/v1/provider/logout",
    backchannel_logout_session_required: true,
  }],
  claims: { openid: ["sub"], profile: ["preferred_username", "groups"] },
  features: { backchannelLogout: { enabled: true } },
  rotateRefreshToken: true,
  fetch: (url, options) => fetch(url, { ...options, dispatcher: undefined }), // the pool is on loopback
  findAccount(context, sub) {
    const name = JSON.parse(readFileSync(ACCOUNTS))[sub];
    const members = JSON.parse(readFileSync(GROUPS_FILE));
    const groups = Object.keys(members).filter((group) => members[group].includes(sub));
    const claims = { sub, preferred_username: name, ...(groups.length > 0 && { groups }) };
    return name && { accountId: sub, claims: () => claims };
  },
});
provider.use((context, next) => {
  context.set("Content-Security-Policy", "style-src 'unsafe-inline'"); // its pages would load fonts from the internet
  return next();
});
const [host, port] = LISTEN.split(":");
provider.listen(port, host);
`
