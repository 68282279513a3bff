package realbrowser

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

var lemonldap = flag.String("lemonldap", "", "directory with the files of Debian's liblemonldap-ng-portal-perl")

// LemonLDAP::NG 2.16 sends no back-channel logout. Its refresh tokens end either with the user's session there, or,
// with offline_access, when the account is gone. Here the user who logs out gets the first kind.
func TestProviderLemonldap(t *testing.T) {
	if *lemonldap == "" {
		t.Skip("only with -lemonldap: make peers")
	}
	followProvider(t, providerProgram{
		command: lemonldapCommand,
		signIn: func(b *browser, login string) {
			b.enter(`//input[@name="user"]`, login)
			b.enter(`//input[@name="password"]`, login+enterKey)
			b.click(`//button[contains(., "Accept")]`)
		},
		logoutPath:    "/?logout=1",
		confirmLogout: func(*browser) {},
	})
}

// lemonldapApp serves the portal. It reads the demo accounts and groups from files for each request.
const lemonldapApp = `use JSON; use Plack::Builder; use Lemonldap::NG::Portal::Main;
my $portal = Lemonldap::NG::Portal::Main->run({});
builder {
  enable 'Static', path => sub { s!^/static/!! }, root => "$ENV{PORTAL}/htdocs/static";
  enable 'Static', path => sub { s!^/javascript/!! }, root => '/usr/share/javascript';
  sub {
    open my $file, '<', $ENV{ACCOUNTS} or die $!;
    my $names = decode_json(<$file>);
    %Lemonldap::NG::Portal::UserDB::Demo::demoAccounts = map { $_ => { uid => $_, cn => $names->{$_} } } keys %$names;
    open my $groups, '<', $ENV{GROUPS_FILE} or die $!;
    %Lemonldap::NG::Portal::UserDB::Demo::demoGroups = %{ decode_json(<$groups>) };
    $portal->(@_);
  }
};
`

const lemonldapINI = `[all]
logLevel=warn
[configuration]
type=File
dirName=%s
[portal]
staticPrefix=/static
templateDir=%s/templates
languages=en
`

func lemonldapCommand(s *providerSite) *exec.Cmd {
	portal := filepath.Join(*lemonldap, "usr/share/lemonldap-ng/portal")
	s.write("lmConf-1.json", lemonldapConfig(s))
	ini := s.write("lemonldap-ng.ini", fmt.Appendf(nil, lemonldapINI, s.dir, portal))
	app := s.write("app.psgi", []byte(lemonldapApp))
	server := exec.Command("plackup", "--server", "Starman", "--workers", "4", "--listen", s.listen,
		"--access-log", os.DevNull, app)
	server.Env = append(os.Environ(), "LLNG_DEFAULTCONFFILE="+ini, "PORTAL="+portal, "ACCOUNTS="+s.accountsFile,
		"GROUPS_FILE="+s.groupsFile, "PERL5LIB="+filepath.Join(*lemonldap, "usr/share/perl5"))
	return server
}

func lemonldapConfig(s *providerSite) []byte {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		s.t.Fatal(err)
	}
	public, err := x509.MarshalPKIXPublicKey(key.Public())
	if err != nil {
		s.t.Fatal(err)
	}
	encode := func(kind string, der []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	sessions := s.t.TempDir()
	type options = map[string]any
	config, err := json.Marshal(options{
		"cfgNum": 1, "cfgDate": 1, "authentication": "Demo", "userDB": "Same", "key": "a key for a test",
		"whatToTrace": "uid", "portal": s.issuer + "/", "domain": "127.0.0.1", "cookieName": "lemonldap",
		"securedCookie": 0, "locationRules": options{"127.0.0.1": options{"default": "accept"}},
		"demoExportedVars": options{"cn": "cn", "uid": "uid"}, "globalStorage": "Apache::Session::File",
		"globalStorageOptions": options{
			"Directory": sessions, "LockDirectory": sessions,
			"generateModule": "Lemonldap::NG::Common::Apache::Session::Generate::SHA256",
		},
		"issuerDBOpenIDConnectActivation": 1,
		"oidcServiceMetaDataIssuer":       s.issuer,
		"oidcServiceKeyIdSig":             "k",
		"oidcServicePrivateKeySig":        encode("RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(key)),
		"oidcServicePublicKeySig":         encode("PUBLIC KEY", public),
		"oidcRPMetaDataExportedVars":      options{"parley": options{"preferred_username": "cn", "groups": "groups"}},
		"oidcServiceIgnoreScopeForClaims": 1,
		"oidcRPMetaDataScopeRules":        options{"parley": options{"offline_access": "$uid ne 'leaves'"}},
		"oidcRPMetaDataOptions": options{"parley": options{
			"oidcRPMetaDataOptionsClientID": "parley", "oidcRPMetaDataOptionsClientSecret": clientSecret,
			"oidcRPMetaDataOptionsIDTokenSignAlg": "RS256", "oidcRPMetaDataOptionsRequirePKCE": 1,
			"oidcRPMetaDataOptionsRedirectUris": s.page + "chat/v1/provider/done",
			"oidcRPMetaDataOptionsRefreshToken": 1, "oidcRPMetaDataOptionsAllowOffline": 1,
		}},
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return config
}
