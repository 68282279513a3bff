package chat

import (
	"crypto/sha256"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/roles"
)

func enrolmentLink(name string, id uint64, expires event.Time) *chatcmd.IssueEnrolmentLink {
	sum := make([]byte, sha256.Size)
	return &chatcmd.IssueEnrolmentLink{User: user(name), SignIn: SignInIDOf(id), SHA256: sum, Expires: expires}
}

// enrolApp enrols a factor in the browser of cookieSignIn(1).
func enrolApp(id event.FactorID, link event.SignInID) *AddFactor {
	secret := event.Secret{Sealed: []byte{1}}
	return &AddFactor{
		SignIn: SignInIDOf(1), Link: link,
		Factor:   NewFactor{Factor: id, Type: event.FactorTOTP, Secret: secret},
		Recovery: NewFactor{Factor: "codes", Type: event.FactorRecovery, Secret: secret},
	}
}

func TestFactorForEverybodySuspendsCredentials(t *testing.T) {
	const cookie, token, device = 1, 2, 3
	newToken := func(id uint64) *SignIn {
		return &SignIn{ID: SignInIDOf(id), Door: event.DoorBot, SHA256: make([]byte, sha256.Size)}
	}
	o := newOffice(t)
	o.must(admin, &CreateUser{
		User: user("bot"), Info: event.UserInfo{Enabled: true, Bot: true},
		Secret: o.password("cat").(*ChangeUser).Secret,
	})
	for _, name := range []string{"ann", "cat", "dan"} {
		in := cookieSignIn(cookie)
		if name == "dan" {
			in.Door, in.Issuer, in.Subject = event.DoorProvider, "https://login.test", "7"
			in.Factor.Type = event.FactorProvider
		}
		o.must(as(name), newToken(token))
		o.must(as(name), in)
		o.must(as(name),
			&chatcmd.IssueDevicePassword{SignIn: in.ID, ID: SignInIDOf(device), Name: "Phone", Sealed: []byte{1}})
	}
	o.must(as("bot"), newToken(token))
	wantWorking := func(name string, want map[uint64]bool) {
		t.Helper()
		stored := o.loaded()
		for id, works := range want {
			in, exists := stored.SignIn(user(name), SignInIDOf(id))
			if got := exists && !stored.AwaitsFactor(&in); got != works {
				t.Errorf("credential %d of %s works: %v, want %v", id, name, got, works)
			}
		}
	}
	wantWorking("ann", map[uint64]bool{cookie: true, token: true, device: true})
	o.must(o.ann, &chatcmd.SetFactorScope{Everybody: true})
	o.must(o.ann, &SetFactorRule{Required: true}) // it must not weaken the rule
	wantWorking("ann", map[uint64]bool{cookie: false, token: false, device: false})
	wantWorking("cat", map[uint64]bool{cookie: false, token: false, device: false})
	wantWorking("dan", map[uint64]bool{cookie: true, token: true, device: true})
	wantWorking("bot", map[uint64]bool{token: true})

	o.must(as("bot"), newToken(4))
	for _, name := range []string{"ann", "cat"} {
		o.refused(as(name), newToken(4), CodeForbidden, RuleFactorNeeded, user(name))
	}
	o.must(as("cat"), enrolApp("app", ""))
	wantWorking("cat", map[uint64]bool{cookie: true, token: true, device: false})
	removal := &RemoveFactor{SignIn: SignInIDOf(cookie), Factor: "app"}
	o.refused(as("cat"), removal, CodeConflict, RuleFactorNeeded, user("cat"))
}

func TestEnrolmentLinkWorksOnceForItsAccount(t *testing.T) {
	const life = event.Time(time.Minute)
	o := newOffice(t)
	wantEnded := func(name string, link uint64) {
		t.Helper()
		o.refused(as(name), enrolApp("other", SignInIDOf(link)), CodeNotFound, "V3", "")
	}
	o.must(as("cat"), cookieSignIn(1))
	o.must(as("dan"), cookieSignIn(1))
	o.must(o.ann, enrolmentLink("cat", 2, o.now+life))
	o.must(o.ann, enrolmentLink("cat", 3, o.now+life))
	wantEnded("cat", 1) // no link
	wantEnded("cat", 2) // replaced
	wantEnded("dan", 3)
	o.now += life
	wantEnded("cat", 3)
	o.must(o.ann, enrolmentLink("cat", 4, o.now+life))
	o.must(as("cat"), enrolApp("app", SignInIDOf(4)))
	wantEnded("cat", 4)
	o.refused(o.ann, enrolmentLink("cat", 5, o.now+life), CodeConflict, "V4", user("cat"))

	helpDesk, unattended := officer("dan"), o.ann
	helpDesk.Roles = rolesNamed(t, roles.UserAdministrator)
	unattended.Stale = true
	o.refused(helpDesk, enrolmentLink("ann", 6, o.now+life), CodeForbidden, RuleRole, user("ann"))
	o.refused(unattended, enrolmentLink("ann", 6, o.now+life), CodeForbidden, RuleFreshSignIn, user("ann"))
}
