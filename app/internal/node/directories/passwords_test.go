package directories

import (
	"crypto/sha256"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/dirimport"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

func TestOutdatedSignIns(t *testing.T) {
	f := newFirm(t)
	f.sync()
	second := time.Unix(0, int64(f.pool.Now())).Truncate(time.Second).Add(time.Minute)
	signIn := func(name string, number uint64) string { // at 400 ms times the number
		at := second.Add(time.Duration(number) * 400 * time.Millisecond)
		f.pool.Advance(at.Sub(time.Unix(0, int64(f.pool.Now()))) - time.Second) // each command takes a second
		id := chat.SignInIDOf(number)
		hash := sha256.Sum256([]byte(id))
		expires := event.Time(at.Add(24 * time.Hour).UnixNano())
		by := chat.Origin{By: user(name), Node: "n1", Endpoint: event.Endpoint(id)}
		command := &chat.SignIn{ID: id, Door: event.DoorPage, Scheme: "bind", SHA256: hash[:], Expires: expires}
		f.pool.Must(t, by, command)
		return string(id)
	}
	at400, at800, at1200 := signIn("ann", 1), signIn("ann", 2), signIn("ann", 3)
	signIn("ben", 4)
	const token = "00000000-0000-4000-8000-0000000000a1"
	hash := sha256.Sum256([]byte(token))
	auditor, err := roles.Of("auditor")
	if err != nil {
		t.Fatal(err)
	}
	f.must(&chat.IssueToken{Token: token, Admin: user("ann"), SHA256: hash[:], Roles: auditor})

	ann, _ := f.pool.State().User(user("ann"))
	const sid = "S-1-5-21-1-2-3-1104"
	for name, c := range map[string]struct {
		directory, sid string
		hasReplicas    bool
		changed        time.Time
		want           []string
	}{
		"not known":            {"corp", "", false, time.Time{}, nil},
		"before all":           {"corp", "", false, second.Add(-time.Second), nil},
		"between two":          {"corp", "", false, second.Add(600 * time.Millisecond), []string{token, at400}},
		"in whole seconds":     {"corp", "", false, second, []string{token, at400, at800}},
		"after all":            {"corp", "", false, second.Add(time.Minute), []string{token, at400, at800, at1200}},
		"another directory":    {"other", "", false, second.Add(time.Minute), nil},
		"in the grace period":  {"corp", sid, false, second.Add(-10 * time.Minute), nil},
		"the period is over":   {"corp", sid, false, second.Add(-40 * time.Minute), []string{at400, at800, at1200}},
		"OpenLDAP has none":    {"corp", "", false, second.Add(-40 * time.Minute), nil},
		"a replica may lag":    {"corp", "", true, second.Add(-40 * time.Minute), []string{at400, at800, at1200}},
		"signed in after that": {"corp", sid, false, second.Add(-2 * time.Hour), nil},
	} {
		entry := &dirimport.Object{ID: string(ann.Info.ID), SID: c.sid, PasswordChanged: c.changed}
		list := &dirimport.Listing{Accounts: []*dirimport.Object{entry}}
		now := event.Time(second.Add(30 * time.Minute).UnixNano())
		var got []string
		changes := passwordChanges(list, c.hasReplicas)
		for _, outdated := range outdatedSignIns(f.pool.State(), c.directory, changes, now) {
			got = append(got, outdated.ID)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q end, want %q", name, got, c.want)
		}
	}
}

func TestSyncEndsWhatAnOldTicketMayHaveBegun(t *testing.T) {
	f := newFirm(t)
	f.sync()
	f.pool.Advance(time.Since(f.pool.Now().UTC()))
	changed := time.Now().UTC().Add(-time.Minute).Truncate(time.Second)
	f.change(func(c *content) { c.Entry("ann").Set("krbLastPwdChange", changed.Format("20060102150405Z")) })
	for number, want := range []int{1, 0} { // after the first sync, nodes refuse old tickets
		f.pool.Must(t, chat.Origin{By: user("ann"), Node: "n1"}, &chat.SignIn{
			ID: chat.SignInIDOf(uint64(number)), Door: event.DoorPage, Scheme: "kerberos",
			SHA256: make([]byte, sha256.Size), Expires: f.pool.Now() + event.Time(time.Hour),
		})
		noProgress := func(string, int) {}
		interrupted, err := f.plan(t.Context(), "corp", root, adminapi.SyncDirectory{}, false, noProgress)
		if err == nil { // its leader dies before the sign-outs
			_, err = f.apply(t.Context(), interrupted.Plan, root, noProgress)
		}
		if err != nil {
			t.Fatal(err)
		}
		if run, err := f.try(adminapi.SyncDirectory{}, false); err != nil || run.SignedOut != want {
			t.Errorf("sync %d ends %d sign-ins, want %d: %v", number, run.SignedOut, want, err)
		}
	}
	if ann, _ := f.pool.State().User(user("ann")); !ann.Info.Origin.PasswordChanged.UTC().Equal(changed) {
		t.Errorf("the account has %+v", ann.Info.Origin)
	}
	f.change(func(c *content) { c.Entry("ann").Set("displayName", "Ann Other") })
	if run := f.sync(); run.Updated != 1 || run.SignedOut != 0 {
		t.Errorf("a new name updates %d accounts and ends %d sign-ins", run.Updated, run.SignedOut)
	}
}

func firmWithAdministrator(t *testing.T) *firm {
	f := newFirm(t)
	f.sync()
	administrator, err := roles.Of("administrator")
	if err != nil {
		t.Fatal(err)
	}
	f.must(&chat.ChangeAdmin{Admin: user("ann"), Roles: administrator})
	return f
}

// changePassword changes ann's password in the directory, and sets the pool's clock to a minute later.
func (f *firm) changePassword(at time.Time) {
	f.pool.Advance(at.Add(time.Minute).Sub(f.pool.Now().UTC()))
	f.change(func(c *content) { c.Entry("ann").Set("krbLastPwdChange", at.UTC().Format("20060102150405Z")) })
}

// firmWithNewPassword returns a firm whose administrator ann has changed her password since the last sync.
func firmWithNewPassword(t *testing.T) *firm {
	f := firmWithAdministrator(t)
	f.changePassword(time.Now().Add(-time.Minute))
	return f
}

func (f *firm) newSignIn(door event.Door, scheme string) *chat.SignIn {
	id := chat.SignInIDOf(uint64(f.pool.State().Offset()))
	in := &chat.SignIn{ID: id, Door: door, Scheme: scheme, SHA256: make([]byte, sha256.Size)}
	if door == event.DoorPage {
		in.Expires = f.pool.Now() + event.Time(time.Hour)
	}
	return in
}

// makeCredentials lets a browser of ann make a token and a device password, and sign out. It returns their ids.
func (f *firm) makeCredentials(t *testing.T, scheme string) []string {
	t.Helper()
	ann := chat.Origin{By: user("ann"), Node: "n1"}
	browser := f.newSignIn(event.DoorPage, scheme)
	f.pool.Must(t, ann, browser)
	device := chat.SignInIDOf(uint64(f.pool.State().Offset()))
	f.pool.Must(t, ann, &chatcmd.IssueDevicePassword{SignIn: browser.ID, ID: device, Name: "desk", Sealed: []byte{1}})
	token := uuid.NewString()
	hash := sha256.Sum256([]byte(token))
	f.pool.Must(t, ann.AsPool(), &chat.IssueToken{Token: event.TokenID(token), Admin: ann.By, SHA256: hash[:]})
	f.pool.Must(t, ann, &chat.SignOut{User: ann.By, ID: string(browser.ID)})
	return []string{token, string(device)}
}

func TestSyncEndsWhatAnOldTicketMayHaveMade(t *testing.T) {
	f := firmWithNewPassword(t)
	lagging := chat.Origin{By: user("ann"), Node: "n1", Proven: f.pool.State().Offset()}
	for number, want := range []int{2, 0} {
		f.makeCredentials(t, "kerberos")
		if run, err := f.try(adminapi.SyncDirectory{}, false); err != nil || run.SignedOut != want {
			t.Errorf("sync %d ends %d credentials, want %d: %v", number, run.SignedOut, want, err)
		}
	}
	lagging.ID = event.CommandID(uuid.New())
	late := f.newSignIn(event.DoorPage, "kerberos")
	_, err := f.Pool.Submit(t.Context(), chat.Request{Origin: lagging, Command: late})
	if err == nil || chat.AsRefusal(err).Rule != chat.RuleEnded {
		t.Errorf("a ticket that a node has checked before the sync: %v", err)
	}
}

func TestOldTicketMakesNothingWhileTheSyncRuns(t *testing.T) {
	f := firmWithNewPassword(t)
	ann := chat.Origin{By: user("ann"), Node: "n1", Proven: f.pool.State().Offset()}
	browser := f.newSignIn(event.DoorPage, "kerberos")
	f.pool.Must(t, ann, browser)
	p, err := f.plan(t.Context(), f.name, root, adminapi.SyncDirectory{}, false, func(string, int) {})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.apply(t.Context(), p.Plan, root, func(string, int) {}); err != nil {
		t.Fatal(err)
	}
	device := &chatcmd.IssueDevicePassword{SignIn: browser.ID, ID: chat.SignInIDOf(1), Name: "desk", Sealed: []byte{1}}
	token := &chat.IssueToken{Token: event.TokenID(uuid.NewString()), Admin: ann.By, SHA256: browser.SHA256}
	for _, request := range []chat.Request{{Origin: ann, Command: device}, {Origin: ann.AsPool(), Command: token}} {
		request.ID = event.CommandID(uuid.New())
		if _, err := f.Pool.Submit(t.Context(), request); err == nil || chat.AsRefusal(err).Rule != chat.RuleEnded {
			t.Errorf("%T: %v", request.Command, err)
		}
	}
}

func TestCredentialsFromTheGracePeriodEndAfterIt(t *testing.T) {
	f := firmWithNewPassword(t)
	f.sync()
	f.pool.Advance(time.Hour) // a browser from the last minutes of the period is still fresh
	made := f.makeCredentials(t, "bind")
	ann, _ := f.pool.State().User(user("ann"))
	changes := []passwordChange{{ann.Info.ID, ann.Info.Origin.PasswordChanged, true}}
	for later, want := range map[event.Time][]string{0: nil, gracePeriod: made} {
		var got []string
		for _, outdated := range outdatedSignIns(f.pool.State(), f.name, changes, f.pool.Now()+later) {
			got = append(got, outdated.ID)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%v later, %q end, want %q", time.Duration(later), got, want)
		}
	}
}

func TestHealthNamesBotTokensFromTheGracePeriod(t *testing.T) {
	f := firmWithNewPassword(t)
	both := f.server.URL + " " + f.another("replica", base).server.URL
	f.set(func(i *event.DirectoryInfo) { i.URL = both }, ldaptest.Password)
	f.sync()
	for _, want := range []bool{true, false} {
		token := f.newSignIn(event.DoorBot, "bind")
		f.pool.Must(t, chat.Origin{By: user("ann"), Node: "n1"}, token)
		err := f.Problem()
		if warns := err != nil && strings.Contains(err.Error(), "bot tokens of ann@"); warns != want {
			t.Errorf("want a warning: %t, got %v", want, err)
		}
		f.must(&chat.SignOut{User: user("ann"), ID: string(token.ID)})
		f.pool.Advance(time.Hour)
	}
}

// issueScriptToken lets an administrator issue a token for admin:script, and returns its id.
func (f *firm) issueScriptToken(t *testing.T, by event.Principal) string {
	t.Helper()
	id := uuid.NewString()
	hash := sha256.Sum256([]byte(id))
	f.pool.Must(t, chat.Origin{By: by, Node: "n1"}.AsPool(), &chat.IssueToken{
		Token: event.TokenID(id), Admin: "admin:script", SHA256: hash[:], Roles: f.pool.State().AdminRoles(user("ann")),
	})
	return id
}

func TestHealthNamesTokensForOthersAfterAPasswordChange(t *testing.T) {
	for _, hasGracePeriod := range []bool{false, true} {
		f := firmWithNewPassword(t)
		if hasGracePeriod {
			both := f.server.URL + " " + f.another("replica", base).server.URL
			f.set(func(i *event.DirectoryInfo) { i.URL = both }, ldaptest.Password)
		}
		expectNamed := func(when, id string, want bool) {
			t.Helper()
			err := f.Problem()
			if isNamed := err != nil && strings.Contains(err.Error(), id+", issued by ann@"); isNamed != want {
				t.Errorf("grace period %t, %s: want a warning: %t, got %v", hasGracePeriod, when, want, err)
			}
		}
		beforeSync := f.issueScriptToken(t, user("ann"))
		f.sync()
		expectNamed("before the sync", beforeSync, true)
		f.must(&chat.RevokeToken{Token: event.TokenID(beforeSync)})
		expectNamed("revoked", beforeSync, false)
		f.pool.Advance(time.Hour)
		expectNamed("61 minutes later", f.issueScriptToken(t, user("ann")), hasGracePeriod)
		f.pool.Advance(5 * time.Minute)
		expectNamed("66 minutes later", f.issueScriptToken(t, user("ann")), false)
	}
}

func TestSuspectTokensAreNamedUntilEachIsRevoked(t *testing.T) {
	f := firmWithAdministrator(t)
	f.changePassword(time.Now().Add(-time.Hour))
	first := f.issueScriptToken(t, user("ann"))
	f.sync()
	changedAgain := time.Now().Add(-time.Minute).Truncate(time.Second)
	f.changePassword(changedAgain)
	f.sync()
	if ann, _ := f.pool.State().User(user("ann")); !ann.Info.Origin.PasswordChanged.UTC().Equal(changedAgain) {
		t.Fatalf("the second change is not recorded: %+v", ann.Info.Origin)
	}
	f.learn(f.name, adminapi.LastRuns{LastRun: time.Now(), LastGoodRun: time.Now()}) // that node knows no suspect
	issuedWithFirst := f.issueScriptToken(t, "admin:script")
	for _, id := range []string{first, issuedWithFirst} {
		if err := f.Problem(); err == nil || !strings.Contains(err.Error(), id) {
			t.Errorf("token %s is not named: %v", id, err)
		}
		f.must(&chat.RevokeToken{Token: event.TokenID(id)})
	}
	if err := f.Problem(); err != nil {
		t.Error(err)
	}
}

func TestPasswordChangeSparesOlderTokensForOthers(t *testing.T) {
	f := firmWithAdministrator(t)
	id := f.issueScriptToken(t, user("ann"))
	f.changePassword(time.Now().Add(-time.Minute))
	f.sync()
	if _, stays := f.pool.State().AdminToken(event.TokenID(id)); !stays {
		t.Error("the token was revoked")
	}
	if err := f.Problem(); err != nil && strings.Contains(err.Error(), id) {
		t.Error(err)
	}
}

func TestSyncSaysIfPasswordChangesAreHidden(t *testing.T) {
	f := newFirm(t)
	if !f.sync().NoPasswordTimes {
		t.Error("no entry has the time of a password change, and the report does not say so")
	}
	f.change(func(c *content) { c.Entry("ann").Set("pwdLastSet", "133000000000000000") })
	if f.sync().NoPasswordTimes {
		t.Error("an entry has the time of a password change, and the report says that none has")
	}
}

func TestSeveralServersHaveAGracePeriod(t *testing.T) {
	f := newFirm(t)
	f.change(func(c *content) { c.Entry("ann").Set("pwdLastSet", "133000000000000000") })
	both := f.server.URL + " " + f.another("replica", base).server.URL
	for urls, want := range map[string]bool{f.server.URL: false, both: true} {
		f.set(func(i *event.DirectoryInfo) { i.URL = urls }, ldaptest.Password)
		p, err := f.plan(t.Context(), f.name, chat.Origin{}, adminapi.SyncDirectory{}, true, func(string, int) {})
		if err != nil {
			t.Fatal(err)
		}
		if len(p.passwords) != 1 || p.passwords[0].hasGracePeriod != want {
			t.Errorf("%s: %+v, want a grace period: %v", urls, p.passwords, want)
		}
	}
}
