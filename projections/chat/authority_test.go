package chat

import (
	"fmt"
	"slices"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/directory"
)

func signOnAs(subject string, id uint64) *SignIn {
	in := cookieSignIn(id)
	in.Door, in.Issuer, in.Subject = event.DoorProvider, "https://login.test", subject
	return in
}

func tokenSignIn(id uint64) *SignIn {
	return &SignIn{ID: SignInIDOf(id), Door: event.DoorBot, SHA256: make([]byte, 32)}
}

// takeOver lets a directory keep an account.
func (o *office) takeOver(name string) {
	source := event.DirectoryInfo{URL: "ldaps://dc.test", BindDN: "cn=parley", Base: "dc=test"}
	o.must(admin, &SetDirectory{Directory: "corp", Info: source, Secret: event.Secret{Sealed: []byte{1}}})
	account, _ := o.s.User(user(name))
	account.Info.Origin.Directory = "corp"
	o.must(admin, &ChangeUser{User: account.URI, Info: account.Info})
}

func (o *office) wantCredentials(when, name, want string) {
	o.t.Helper()
	kinds := []CredentialKind{CredentialOwnPassword, CredentialOfDirectory, CredentialToken, CredentialAdminToken}
	var got []string
	for i, word := range []string{"password", "directory", "token", "admin"} {
		if o.loaded().CheckCredential(user(name), kinds[i], event.DoorPage, o.now) == nil {
			got = append(got, word)
		}
	}
	if fmt.Sprint(got) != want {
		o.t.Errorf("%s, %s can use %v, want %s", when, name, got, want)
	}
}

func TestCredentialsFollowTheAuthorityOfTheirAccount(t *testing.T) {
	const all = "[password directory token admin]"
	o := newOffice(t)
	o.wantCredentials("as a local account", "cat", all)
	o.takeOver("cat")
	o.wantCredentials("in a directory", "cat", "[directory token admin]")
	o.refusedSaying(admin, o.password("cat"), `the password of the directory "corp"`)

	lapsing := signOnAs("7", 1)
	lapsing.RefreshToken, lapsing.Renewal = []byte("sealed"), Renewal{Ends: lapsing.Expires, Lease: o.now}
	o.must(as("cat"), lapsing)
	o.wantCredentials("while the provider is down", "cat", "[admin]")
	o.must(as("cat"), signOnAs("7", 2))
	o.wantCredentials("with a single sign-on", "cat", "[directory token admin]")
	o.must(admin, &SignOut{User: user("cat")})
	o.wantCredentials("without a single sign-on", "cat", "[]")

	o.must(admin, &RemoveDirectory{Directory: "corp"})
	link := &IssuePasswordLink{User: user("cat"), SignIn: SignInIDOf(3), SHA256: make([]byte, 32), Expires: 1 << 62}
	renamed := o.password("cat").(*ChangeUser)
	renamed.To = user("kit")
	for _, command := range []Command{o.password("cat"), renamed, link} {
		o.refusedSaying(admin, command, "signs in with single sign-on")
	}
	o.refusedSaying(as("cat"), cookieSignIn(4), "signs in with single sign-on")
	o.must(admin, &UnbindAccount{User: user("cat")})
	o.wantCredentials("as a local account again", "cat", all)
	o.must(admin, o.password("cat"))
}

// All accounts are unbound when the provider gives new ids, also those of its leavers.
func TestUnbindingRevivesNoCredential(t *testing.T) {
	o := newOffice(t)
	o.must(admin, o.password("cat"))
	o.must(as("cat"), tokenSignIn(1))
	o.must(as("cat"), signOnAs("7", 2))
	o.must(admin, &UnbindAccount{User: user("cat")})
	o.checkRows()
	account, _ := o.s.User(user("cat"))
	if left := slices.Collect(o.s.SignIns(user("cat"))); len(left) > 0 || !directory.NoSecret(&account.Secret) {
		t.Errorf("the account keeps %+v and %+v", left, account.Secret)
	}
}

func TestUpgradeNamesWhoLosesAWayIn(t *testing.T) {
	o := newOffice(t)
	o.goBackTo(event.Format07)
	for _, name := range []string{"ann", "ben", "cat", "dan"} {
		o.must(admin, o.password(name))
	}
	o.must(as("ann"), tokenSignIn(1))
	o.must(as("ann"), signOnAs("7", 2))
	o.takeOver("ben")
	o.must(as("cat"), tokenSignIn(1)) // it passes for a program
	o.must(admin.AsPool(), &chatcmd.SetFactorScope{Everybody: true})
	o.wantCredentials("before the upgrade", "ann", "[password directory token admin]")

	const want = "[sip:ann@contoso.test sip:ben@contoso.test] [] [sip:cat@contoso.test]"
	lost := o.s.WaysInLostByUpgrade(o.now)
	if got := fmt.Sprint(lost.Password, lost.NeedSignOn, lost.Programs); got != want {
		t.Errorf("lost: %s, want %s", got, want) // Ann's token waits for a second factor already
	}
	o.must(admin.AsPool(), &chatcmd.SetFactorScope{})
	if got := o.s.WaysInLostByUpgrade(o.now).NeedSignOn; !slices.Equal(got, []event.Principal{user("ann")}) {
		t.Errorf("%v begin to need a single sign-on", got)
	}
	o.must(as("dan"), cookieSignIn(1))
	o.must(as("dan"), enrolApp("app", ""))
	if got := o.s.WaysInLostByUpgrade(o.now).SIP; !slices.Equal(got, []event.Principal{user("dan")}) {
		t.Errorf("%v begin to need a device password", got)
	}
	o.raiseTo(event.Format08)
	o.wantCredentials("after the upgrade", "ann", "[directory token admin]")
}

func TestUpgradeKeepsAWayInForAnAdministrator(t *testing.T) {
	p, _ := demoPool(t, "ann")
	s := scene{testPool: p, t: t}
	s.must(admin, &ChangeAdmin{Admin: user("ann"), Roles: administrator})
	s.goBackTo(event.Format07)
	s.must(as("ann"), signOnAs("7", 1))
	s.must(as("ann"), &SignOut{User: user("ann")})
	finish := &FinishUpgrade{Members: []event.NodeID{"n1"}, Format: NewestFormat()}
	s.refused(officer("ann"), finish, CodeConflict, RuleLastAdministrator, user("ann"))
	s.must(as("ann"), signOnAs("7", 2))
	s.must(officer("ann"), finish)
}

func TestBotPasswordIsSuspendedWhileItsSetterIsOnASide(t *testing.T) {
	o := newOffice(t)
	bot, secret := user("build"), o.password("cat").(*ChangeUser).Secret
	wantWorks := func(when string, want bool) {
		t.Helper()
		s := o.loaded()
		token, _ := s.SignIn(bot, SignInIDOf(1))
		takesPassword := s.CheckCredential(bot, CredentialOwnPassword, event.DoorSIP, o.now) == nil
		if takesToken := s.CredentialWorks(&token, o.now); takesToken != want || takesPassword != want {
			t.Errorf("%s, the token works: %t, and the password: %t", when, takesToken, takesPassword)
		}
	}
	o.must(officer("dan"), &CreateUser{User: bot, Info: event.UserInfo{Enabled: true}, Secret: secret})
	o.must(admin, &ChangeUser{User: bot, Info: event.UserInfo{Enabled: true, Bot: true}})
	o.must(as("build"), tokenSignIn(1))
	wantWorks("without a barrier", true)

	o.must(admin, newBarrier(user("cat"), user("dan")))
	wantWorks("with the setter on a side", false)
	o.refusedSaying(officer("dan"), o.password("build"), "information barrier")
	o.must(officer("ben"), o.password("build"))
	o.must(as("build"), tokenSignIn(1))
	wantWorks("with a new password", true)
}
