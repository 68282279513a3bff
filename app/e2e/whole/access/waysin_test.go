package access

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/app/internal/config"
)

// An authority decides whether an account may sign in. The values are bits.
type authority int

const (
	local authority = 1 << iota
	localWithFactor
	declaredBot
	invitedGuest
	byProvider
	byDirectory
	byBoth // by a provider and a directory

	staff = local | byProvider | byDirectory | byBoth
)

// A fate is what becomes of a credential whose owner leaves and later comes back: a constant below, or the reason why
// nobody who can leave that way has such a credential.
type fate string

const (
	ends      fate = "ends"      // it never works again
	suspended fate = "suspended" // it works again when its owner is back
	stays     fate = "stays"     // it works all the time
	never     fate = "never"     // the account has one from before its authority took over, which is refused at once

	notForGuests fate = "guests have no roles, tokens, SIP devices or company accounts"
	onlyLocal    fate = "only local accounts are tried with a factor; the others end the same way as their cookie"
	nobodysOwn   fate = "it belongs to no account"
)

// fates has a fate for each of waysToLeave.
type fates [6]fate

// A credential is a row of the table.
type credential struct {
	name    string
	owners  authority // for whom it works while they are there
	fates   fates
	isEarly bool // it is obtained before a provider or directory takes the account over
	lingers bool // it is a connection, which takes a moment to close
	// obtain returns a function that reports whether the credential works.
	obtain func(*leaver) func() bool
	// kinds has the names in the code for which the row stands: see kindsOfCredentials.
	kinds []string
}

// everyWayIn is the table of all credentials against all ways to leave.
func everyWayIn() []credential {
	// Disabled:         here, at the provider, in the directory, by a policy, at a guest's date, before a restore.
	session := fates{ends, ends, ends, ends, ends, ends}
	staffSession := fates{ends, ends, ends, ends, notForGuests, ends}
	password := fates{suspended, never, never, suspended, suspended, suspended}
	staffPassword := fates{suspended, never, never, suspended, notForGuests, suspended}
	companyLogin := fates{suspended, suspended, suspended, suspended, notForGuests, suspended}
	staffSecret := fates{ends, suspended, ends, ends, notForGuests, ends}
	botToken := fates{ends, suspended, ends, suspended, notForGuests, ends}

	return []credential{{
		name: "cookie", owners: staff | invitedGuest, fates: session, obtain: (*leaver).cookie,
		kinds: []string{"DoorPage", "DoorProvider"},
	}, {
		name: "cookie from parley's password", owners: local | invitedGuest, isEarly: true,
		fates: fates{ends, never, never, ends, ends, ends}, obtain: (*leaver).cookieFromPassword,
	}, {
		name: "cookie from Kerberos", owners: staff, fates: staffSecret, obtain: (*leaver).cookieFromKerberos,
	}, {
		name: "open stream", owners: staff | invitedGuest, fates: session, lingers: true, obtain: (*leaver).stream,
	}, {
		name: "Web Push", owners: staff | invitedGuest, fates: session, obtain: (*leaver).webPush,
	}, {
		name: "console session", owners: staff, fates: staffSession, obtain: (*leaver).consoleSession,
		kinds: []string{"CredentialConsole"},
	}, {
		name: "single sign-on", owners: byProvider | byBoth, obtain: (*leaver).singleSignOn,
		fates: fates{suspended, suspended, suspended, suspended, notForGuests, suspended},
		kinds: []string{"GET /chat/v1/provider/done"},
	}, {
		name: "parley's password in the browser", owners: local | invitedGuest, fates: password,
		obtain: inBrowser(ownPassword), kinds: []string{"POST /chat/v1/session"},
	}, {
		name: "parley's password for a token", owners: local, fates: staffPassword, obtain: forToken(ownPassword),
		kinds: []string{"POST /bots/v1/token", "POST /bots/v1/rooms/{room}/token"},
	}, {
		name: "parley's password by Digest", owners: local, fates: staffPassword, obtain: overSIP(byDigest),
		kinds: []string{"SIP digest"},
	}, {
		name: "parley's password by NTLM", owners: local, fates: staffPassword, obtain: overSIP(byNTLM),
		kinds: []string{"SIP ntlm"},
	}, {
		name: "directory password in the browser", owners: byDirectory | byBoth, fates: companyLogin,
		obtain: inBrowser(directoryPassword),
	}, {
		name: "directory password for a token", owners: byDirectory | byBoth, fates: companyLogin,
		obtain: forToken(directoryPassword),
	}, {
		name: "Kerberos in the browser", owners: staff, fates: companyLogin,
		obtain: (*leaver).kerberosInBrowser, kinds: []string{"POST /chat/v1/session/kerberos"},
	}, {
		name: "Kerberos over SIP", owners: staff, fates: companyLogin, obtain: overSIP(byKerberos),
		kinds: []string{"SIP kerberos"},
	}, {
		name: "a front end's assertion", owners: staff, obtain: overSIP(byFrontEnd),
		fates: fates{suspended, suspended, suspended, suspended, notForGuests, suspended},
	}, {
		name: "device password", owners: staff, fates: staffSecret, obtain: overSIP(byDevicePassword),
		kinds: []string{"DoorDevice"},
	}, {
		name: "SIP connection with a device password", owners: staff, fates: staffSession, lingers: true,
		obtain: sipConnection(byDevicePassword), kinds: []string{"DoorSIP"},
	}, {
		name: "SIP connection with Kerberos", owners: staff, lingers: true,
		fates: staffSession, obtain: sipConnection(byKerberos),
	}, {
		name: "SIP connection with parley's password", owners: local, isEarly: true, lingers: true,
		fates: fates{ends, never, never, ends, notForGuests, ends}, obtain: sipConnection(byDigest),
	}, {
		name: "bot token", owners: staff | declaredBot, fates: botToken, isEarly: true, obtain: (*leaver).botToken,
		kinds: []string{"DoorBot"},
	}, {
		name: "webhook", owners: staff, fates: botToken, isEarly: true, obtain: (*leaver).webhook,
		kinds: []string{"POST /hooks/{token}"},
	}, {
		name: "bot's open stream", owners: staff | declaredBot, fates: staffSession, lingers: true,
		obtain: (*leaver).botStream,
	}, {
		name: "admin token", owners: staff, fates: staffSecret, obtain: (*leaver).adminToken,
		kinds: []string{"DoorAdmin", "CredentialToken"},
	}, {
		name: "admin token in the configuration", kinds: []string{"CredentialConfigured"},
		fates: fates{nobodysOwn, nobodysOwn, nobodysOwn, nobodysOwn, nobodysOwn, nobodysOwn},
	}, {
		name: "token that the leaver has issued for a bot", owners: staff, obtain: (*leaver).issuedToken,
		fates: fates{stays, stays, stays, stays, notForGuests, stays}, // the change that disables the leaver lists it
	}, {
		name: "password link", owners: local | invitedGuest, isEarly: true, obtain: (*leaver).passwordLink,
		fates: fates{ends, never, never, ends, ends, ends}, kinds: []string{"DoorLink", "POST /chat/v1/session/link"},
	}, {
		name: "enrolment link", owners: staff | invitedGuest, obtain: (*leaver).enrolmentLink,
		fates: fates{ends, suspended, ends, ends, ends, ends}, kinds: []string{"DoorEnrolment"},
	}, {
		name: "sign-in that waits for a second factor", owners: localWithFactor, obtain: (*leaver).firstStep,
		fates: fates{ends, onlyLocal, onlyLocal, ends, onlyLocal, ends},
		kinds: []string{"POST /chat/v1/session/factor"},
	}}
}

// A new kind of credential fails here until it has a row, and a cell that is not tried must be impossible.
func TestEveryKindOfCredentialHasARow(t *testing.T) {
	inTable := map[string]bool{}
	for _, c := range everyWayIn() {
		for _, kind := range c.kinds {
			inTable[kind] = true
		}
		for column, way := range waysToLeave() {
			canExist := c.owners&way.leavers != 0
			if f := c.fates[column]; f == "" || canExist != slices.Contains([]fate{ends, suspended, stays}, f) {
				t.Errorf("%s, %s: the table says %q, and a leaver can use one: %t", c.name, way.name, f, canExist)
			}
		}
	}
	for _, kind := range kindsOfCredentials(t) {
		if !inTable[kind] {
			t.Errorf("%s is a way in; give it a row in waysin_test.go", kind)
		}
		delete(inTable, kind)
	}
	if len(inTable) > 0 {
		t.Errorf("the product no longer has %q", slices.Sorted(maps.Keys(inTable)))
	}
}

// signInRoute matches the routes that take a credential which is neither a cookie nor a bearer token.
var signInRoute = regexp.MustCompile(`^POST .*/(session(/\w+)?|token|\{token\})$|/provider/done$`)

// kindsOfCredentials returns the types of sign-ins and admin credentials that the audit log knows, the authentication
// schemes of SIP, and the routes that sign somebody in.
func kindsOfCredentials(t *testing.T) []string {
	kinds := constantsOf(t, "../../../../log/event", "Door", "CredentialType")
	for _, scheme := range config.Default().SIP.Authentication {
		kinds = append(kinds, "SIP "+scheme)
	}
	for _, route := range offeredUserRoutes() {
		if signInRoute.MatchString(route) && !strings.HasSuffix(route, "/forgot") { // it mails a password link
			kinds = append(kinds, route)
		}
	}
	return kinds
}

// constantsOf returns the names of a package's constants that have one of some types.
func constantsOf(t *testing.T, dir string, types ...string) (names []string) {
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.ValueSpec); ok && len(spec.Values) > 0 {
				if typ, ok := spec.Type.(*ast.Ident); ok && slices.Contains(types, typ.Name) {
					names = append(names, spec.Names[0].Name)
				}
			}
		}
	}
	return names
}
