package access

import (
	"crypto/tls"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/app/internal/pki"
	"parley/internal/testutil/oidcmock"
)

// Each cell of everyWayIn is tried before its owner leaves, while the owner is away, and when the owner is back.
func TestEveryWayIn(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	for column, way := range waysToLeave() {
		t.Run(way.name, func(t *testing.T) {
			f := *f
			f.t, f.pool = t, f.pool.For(t)
			for a := local; a <= byBoth; a <<= 1 {
				if way.leavers&a != 0 {
					f.hire(fmt.Sprintf("leaver%dx%d", column, a), a, column)
				}
			}
			f.check("before", ends, suspended, stays)
			way.leave(&f)
			f.check("while away", stays)
			for _, l := range f.leavers {
				way.comeBack(l)
				// Further tries would only meet login throttling.
				l.cells = slices.DeleteFunc(l.cells, func(c cell) bool { return c.fate == never })
				if l.authority&(byProvider|byBoth) != 0 { // her other credentials need a single sign-on
					l.signIn()
				}
			}
			f.check("when back", suspended, stays)
		})
	}
}

// A wayToLeave is a column of the table.
type wayToLeave struct {
	name     string
	leavers  authority
	leave    func(*firm) // returns when the pool knows
	comeBack func(*leaver)
}

func waysToLeave() [len(fates{})]wayToLeave {
	const everybody = staff | localWithFactor | declaredBot | invitedGuest
	enable := func(l *leaver) { l.change(`{"enable_persistent_chat":true}`) }
	return [...]wayToLeave{
		{"disabled here", everybody, (*firm).disableHere, enable},
		{"at the provider", byProvider | byBoth, (*firm).disableAtProvider, (*leaver).enableAtProvider},
		{"in the directory", byDirectory | byBoth, (*firm).disableInDirectory, (*leaver).enableInDirectory},
		{"by a policy", everybody, (*firm).ban, func(l *leaver) { l.grant("null") }},
		{"at a guest's date", invitedGuest, (*firm).awaitGuestsDate, (*leaver).prolong},
		{"before a restore", everybody, (*firm).disableAndRestore, enable}, // the last one, because it ends the pool
	}
}

// A firm is a pool with every way to sign in, and with some people who are about to leave.
type firm struct {
	t         *testing.T
	pool      *pooltest.Pool
	provider  *oidcmock.Provider
	directory *ldaptest.Server
	keytab    *pooltest.Keytab
	frontEnd  *tls.Config // of a SIP proxy that may assert users
	pushes    *pushService
	hall      string // the GUID of a room with everybody
	leavers   []*leaver
	isClosed  bool
	hasFailed func() bool // in any column; then nothing is waited for
}

func newFirm(t *testing.T) *firm {
	f := &firm{t: t, provider: oidcmock.Start(t), keytab: pooltest.NewKeytab(t), pushes: startPushService(t)}
	f.hasFailed = t.Failed
	config := pooltest.Config{
		"oidc.renew_every": "1s", "push.services": []string{f.pushes.URL}, "push.contact": "chat@" + pooltest.Domain,
		"sip.kerberos_keytab": f.keytab.File, "negotiate_keytab": f.keytab.File,
		"sip.front_ends": []map[string]any{f.newFrontEnd()},
	}
	maps.Copy(config, pooltest.ProviderConfig(t, f.provider))
	f.pool = pooltest.New(t, pooltest.Options{Config: config})

	var err error
	f.directory, err = ldaptest.Start()
	f.must(err)
	t.Cleanup(f.directory.Close)
	admin := f.pool.Admin()
	admin.Must(`PUT /directories/corp {"url":%q,"ca":%q,"bind_dn":%q,"password":%q,"base":%q,"every":"0"}`,
		f.directory.URL, f.directory.CA, ldaptest.BindDN, ldaptest.Password, ldaptest.Base)
	admin.Must(`POST /policies {"identity":"off","enable_persistent_chat":false}`)
	admin.Must(`POST /categories {"name":"Work","guests":true,"allowed_members":{"add":["*"]}}`)
	for _, name := range []string{"host", "witness"} {
		admin.Must(`POST /users {"user":%q,"password":%q}`, name, pooltest.Password)
	}
	hall := admin.Must(`POST /rooms {"name":"Hall","category":"Work","members":{"add":["host","witness"]}}`)
	f.hall = pooltest.Decode[struct{ ID string }](t, hall).ID
	return f
}

func (f *firm) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// newFrontEnd makes the certificate of a SIP proxy, and returns the proxy's entry in the configuration.
func (f *firm) newFrontEnd() map[string]any {
	const name = "front." + pooltest.Domain
	ca, err := pki.NewCA(pooltest.Domain, time.Now(), "front", name)
	f.must(err)
	certificatePEM, keyPEM, err := ca.Issue("front", []string{name}, time.Now())
	f.must(err)
	certificate, err := tls.X509KeyPair(certificatePEM, keyPEM)
	f.must(err)
	f.frontEnd = &tls.Config{Certificates: []tls.Certificate{certificate}}
	caFile := filepath.Join(f.t.TempDir(), "ca.pem")
	f.must(os.WriteFile(caFile, ca.CertPEM(), 0o600))
	return map[string]any{"name": name, "ca_file": caFile, "asserts": []string{pooltest.Domain}, "trust_from": true}
}

// A cell is a credential of one leaver.
type cell struct {
	credential
	fate  fate
	works func() bool
}

// hire adds a leaver with an account and with the credentials of a column.
func (f *firm) hire(name string, a authority, column int) {
	l := &leaver{firm: f, name: name, address: name + "@" + pooltest.Domain, authority: a}
	f.leavers = append(f.leavers, l)
	obtain := func(isEarly bool) {
		for _, c := range everyWayIn() {
			if fate := c.fates[column]; c.isEarly == isEarly && (c.owners&a != 0 || fate == never) {
				l.cells = append(l.cells, cell{c, fate, c.obtain(l)})
			}
		}
	}
	l.createAccount()
	obtain(true)
	if a&(byDirectory|byBoth) != 0 {
		f.sync(func(c *ldaptest.Content) { c.User(name, ldaptest.Base) })
	}
	if a&(staff|invitedGuest) != 0 {
		var signedIn bool
		if l.browser, signedIn = l.signIn(); !signedIn {
			f.t.Fatalf("%s cannot sign in", name)
		}
	}
	if a&staff != 0 {
		f.pool.Admin().Must(`PATCH /admins/%s {"roles":{"set":["user-administrator"]}}`, l.address)
	}
	obtain(false)
}

// check tries all credentials. Those with some fates must work, and all others must be refused.
func (f *firm) check(step string, working ...fate) {
	f.tryPushes()
	for _, l := range f.leavers {
		for _, c := range l.cells {
			want := slices.Contains(working, c.fate)
			isRight := func() bool { return c.works() == want }
			patience := time.Duration(0)
			if (want || c.lingers) && !f.hasFailed() { // the refused passwords may have begun login throttling
				patience = pooltest.Patience
			}
			if !pooltest.Within(patience, isRight) {
				f.t.Errorf("%s, %s of %s (%s): it works: %t", step, c.name, l.name, c.fate, !want)
			}
		}
	}
}

func (f *firm) disableHere() {
	for _, l := range f.leavers {
		reply := l.change(`{"enable_persistent_chat":false}`)
		l.expectIssuedTokenIn(strings.Join(reply.Header.Values("Parley-Warning"), "\n"))
	}
}

func (f *firm) ban() {
	for _, l := range f.leavers {
		reply := l.grant(`"off"`)
		l.expectIssuedTokenIn(strings.Join(reply.Header.Values("Parley-Warning"), "\n"))
	}
}

func (l *leaver) grant(policy string) pooltest.Reply {
	return l.pool.Admin().Must(`POST /policies/grant {"users":[%q],"policy":%s}`, l.address, policy)
}

// expectIssuedTokenIn checks that an answer names the bot whose token outlasts the leaver.
func (l *leaver) expectIssuedTokenIn(answer string) {
	if l.authority&staff != 0 && !strings.Contains(answer, l.issuedBot()+"@") {
		l.t.Errorf("the answer does not list the token that %s has issued: %s", l.name, answer)
	}
}

func (f *firm) disableAtProvider() {
	for _, l := range f.leavers {
		f.provider.Change(func(b *oidcmock.Behaviour) { b.Disabled[l.name] = true })
	}
	for _, l := range f.leavers {
		pooltest.Until(f.t, "the next renewal", func() bool { return !l.cookie()() })
	}
}

func (l *leaver) enableAtProvider() {
	l.provider.Change(func(b *oidcmock.Behaviour) { delete(b.Disabled, l.name) })
}

// sync changes the directory, and returns the report of the sync that follows.
func (f *firm) sync(change func(*ldaptest.Content)) string {
	f.directory.Change(change)
	return f.pool.Admin().Must(`POST /directories/corp/sync {"force":true}`).Text
}

func (l *leaver) setAccountControl(value string) (report string) {
	return l.sync(func(c *ldaptest.Content) {
		c.Entry("CN="+l.name+","+ldaptest.Base).Set("userAccountControl", value)
	})
}

func (f *firm) disableInDirectory() {
	for _, l := range f.leavers {
		l.expectIssuedTokenIn(l.setAccountControl("514"))
	}
}

func (l *leaver) enableInDirectory() { l.setAccountControl("512") }

func (f *firm) awaitGuestsDate() {
	admin, guest := f.pool.Admin(), f.leavers[0].address
	pooltest.Until(f.t, "a date that is not yet past", func() bool {
		return admin.Do(`PATCH /users/%s {"guest_until":%q}`, guest, timestamp(f.pool.Now().Add(time.Second))).OK()
	})
	pooltest.Until(f.t, "the guest's date", func() bool {
		return strings.Contains(admin.Must("GET /users/%s", guest).Text, `"enable_persistent_chat":false`)
	})
}

func (l *leaver) prolong() {
	l.change(fmt.Sprintf(`{"enable_persistent_chat":true,"guest_until":%q}`, timestamp(l.pool.Now().Add(pooltest.Day))))
}

// disableAndRestore goes back to a backup in which the leavers are still there.
func (f *firm) disableAndRestore() {
	backup := filepath.Join(f.t.TempDir(), "backup")
	f.pool.MustRun("backup", "create", backup)
	f.disableHere()
	f.pool.Stop()
	oldData := f.pool.Nodes[0].Data
	f.pool = f.pool.Restore(backup, "--signing-key", filepath.Join(f.pool.Dir, "pool.key"))
	f.must(os.Rename(oldData, filepath.Join(f.pool.Nodes[0].Data, "set-aside-1"))) // as `init --set-aside` does
	f.pool.Start()
	f.isClosed = true
	f.check("while the pool is closed")
	f.pool.MustRun("pool", "resume", "--reapply", "protections")
	f.isClosed = false
}
