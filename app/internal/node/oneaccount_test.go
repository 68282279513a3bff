package node

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/app/internal/config"
	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/webfront/browser"
)

// wayToAnAccount is a way in which an account comes to exist.
type wayToAnAccount struct {
	name   string
	files  string // that build its command
	warns  bool   // it makes the second account; other ways make none
	says   string // about a person who has an account
	arrive func(p *accessPool, address, mail string) (answer string)
}

const (
	duplicateWarning = "may be a second account"
	botNameTaken     = "the name is taken: the account"
)

var waysToAnAccount = []wayToAnAccount{
	{"user new", "internal/admin/objects/users.go", true, duplicateWarning,
		func(p *accessPool, address, mail string) string {
			return p.administer("POST", "/users", `{"user":%q,"email":%q}`, address, mail)
		}},
	{"user import", "webfront/admin/data.go", true, duplicateWarning,
		func(p *accessPool, address, mail string) string {
			const rows = `{"rows":[{"line":1,"kind":"user","address":%q,"email":%q}]}`
			return p.administer("POST", "/directory/import", rows, address, mail)
		}},
	{"data import", "webfront/transfer/importer/", true, duplicateWarning, (*accessPool).importAccount},
	{"directory sync", "app/internal/importer/dirsync/", true, duplicateWarning, (*accessPool).syncAccount},
	{"user invite", "webfront/admin/internal/invite/plan.go projections/chat/guests.go", false, `"user":"sip:known`,
		func(p *accessPool, _, mail string) string {
			return p.administer("POST", "/invitations", `{"list":%q}`, mail)
		}},
	{"bot new", "projections/chat/createbot.go webfront/admin/bots.go", false, botNameTaken,
		func(p *accessPool, _, mail string) string { return p.administer("POST", "/bots", `{"name":%q}`, mail) }},
	{"single sign-on", "webfront/browser/internal/signin/identity.go", false, "another account is known by",
		func(p *accessPool, _, mail string) string { return p.signOnAt(browser.Prefix+"/provider", mail) }},
}

// notForPeople has the files and folders that name those commands, but give no real person an account.
const notForPeople = `app/internal/bench/ app/internal/demo/ compliance/adaptertest/ projections/projectionstest/
	raftnode/sim/ projections/chat/plans.go projections/chat/directory/
	projections/chat/internal/rules/accounts/directory.go`

// statesOfAPerson each make an account, whose owner is also known by another address.
var statesOfAPerson = map[string]func(p *accessPool, account, other string){
	"active": func(p *accessPool, account, other string) {
		p.administer("POST", "/users", `{"user":%q,"email":%q,"password":%q}`, account, other, holderPassword)
	},
	"declared": func(p *accessPool, account, other string) {
		p.administer("POST", "/users", `{"user":%q,"email":%q,"password":%q}`, account, other, holderPassword)
		p.administer("PATCH", "/users/"+account, `{"bot":true}`)
	},
	"renamed": func(p *accessPool, account, other string) {
		p.administer("POST", "/users", `{"user":%q}`, other)
		p.administer("PATCH", "/users/"+other, `{"address":%q}`, account)
	},
	"disabled": func(p *accessPool, account, other string) {
		p.administer("POST", "/users", `{"user":%q,"email":%q,"enable_persistent_chat":false}`, account, other)
	},
	"invited": func(p *accessPool, account, other string) {
		p.administer("POST", "/users", `{"user":%q,"email":%q}`, account, other)
		p.administer("POST", "/users/"+account+"/password-link", "{}")
	},
	"synced": func(p *accessPool, account, other string) { p.syncAccount(account, other) },
	"bound": func(p *accessPool, account, other string) {
		var made adminapi.Invitations
		answer := p.administer("POST", "/invitations", `{"list":%q}`, account)
		p.must(json.NewDecoder(strings.NewReader(answer)).Decode(&made))
		link := made.People[0].Link
		p.signOnAt(link[strings.Index(link, browser.Prefix):], account)
		if _, bound := p.views.State().Binding(event.UserPrincipal(account)); !bound {
			p.t.Fatalf("the invitation %s does not lead through the provider", link)
		}
		p.administer("PATCH", "/users/"+account, `{"email":%q}`, other)
	},
}

func TestNoSecondAccountInSilence(t *testing.T) {
	t.Parallel()
	p := newAccessPool(t, func(c *config.Config) { c.OIDC.CreateAccounts = true })
	arrive := func(way wayToAnAccount, address, mail string) (answer string, made bool) {
		before, _, _ := p.views.State().Directory().Counts()
		answer = way.arrive(p, address, mail)
		after, _, _ := p.views.State().Directory().Counts()
		return answer, after > before
	}
	for i, way := range waysToAnAccount {
		stranger := fmt.Sprintf("stranger%d@contoso.test", i)
		if answer, made := arrive(way, stranger, stranger); !made || strings.Contains(answer, way.says) {
			t.Errorf("%s, a stranger: made an account: %v, and said %s", way.name, made, answer)
		}
		for state, prepare := range statesOfAPerson {
			// The newcomer has the other address as their own, or only as their mail address.
			for _, prefix := range []string{"other", "third"} {
				suffix := fmt.Sprintf(".%d.%s.%s@contoso.test", i, state, prefix)
				prepare(p, "known"+suffix, "Other"+suffix)
				answer, made := arrive(way, prefix+suffix, "other"+suffix)
				if !made && strings.Contains(answer, "its address has changed hands") {
					continue // an import of history does not guess whom a former address means
				}
				listed := strings.Contains(p.administer("GET", "/duplicate-accounts", ""), "known"+suffix)
				if made != way.warns || listed != made || !strings.Contains(answer, way.says) {
					t.Errorf("%s, %s: made an account: %v, listed: %v, said %s", way.name, suffix, made, listed, answer)
				}
			}
		}
	}
}

func TestMailAddressWithDirectoryPassword(t *testing.T) {
	t.Parallel()
	p := newAccessPool(t)
	p.syncAccount("jdoe@contoso.test", "jo.doe@mail.test")
	credentials := fmt.Sprintf(`{"address":"Jo.Doe@mail.test","password":%q}`, ldaptest.UserPassword)
	header := http.Header{"Content-Type": {"application/json"}}
	if me := p.fetch(nil, "POST", browser.Prefix+"/session", credentials, header); !strings.Contains(me, "jdoe@") {
		t.Errorf("signed in as %s", me)
	}
}

func TestInviteUserWhosePasswordIsRefused(t *testing.T) {
	t.Parallel()
	p := newAccessPool(t, func(c *config.Config) { c.OIDC.Only = true })
	until(t, "the policy", func() bool { return p.views.State().SingleSignOnOnly() })
	for _, state := range []string{"active", "synced"} {
		statesOfAPerson[state](p, state+"@contoso.test", state+"@mail.test")
		answer := p.administer("POST", "/invitations", `{"list":"%s@contoso.test"}`, state)
		if !strings.Contains(answer, browser.Prefix+"/provider") {
			t.Errorf("%s gets no invitation: %s", state, answer)
		}
	}
}

func TestEveryWayToAnAccountHasARow(t *testing.T) {
	t.Parallel()
	commands := []string{
		"chat.CreateUser{", "&CreateUser{", "new(chat.CreateUser)", "event.UserCreated{User", ".PutUser(",
		"chat.ImportDirectory{", "chat.SyncDirectory{", "chatcmd.CreateBot{",
	}
	known := strings.Fields(notForPeople)
	for _, way := range waysToAnAccount {
		known = append(known, strings.Fields(way.files)...)
	}
	source := os.DirFS("../../..")
	err := fs.WalkDir(source, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && name != "." && strings.HasPrefix(entry.Name(), "."):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		code, err := fs.ReadFile(source, name)
		hasRow := slices.ContainsFunc(known, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
		builds := func(command string) bool { return bytes.Contains(code, []byte(command)) }
		if !hasRow && slices.ContainsFunc(commands, builds) {
			t.Errorf("%s can make accounts: let it ask package whois, and add it to waysToAnAccount", name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// fetch returns the body and the warnings of a request that must succeed, unless a bot's name is taken.
func (p *accessPool) fetch(jar http.CookieJar, method, path, body string, header http.Header) string {
	p.t.Helper()
	transport := &http.Transport{TLSClientConfig: p.identity.PeerClient(p.cfg.Node)}
	defer transport.CloseIdleConnections()
	address := "https://" + p.Addresses().HTTPS + path
	r, err := http.NewRequestWithContext(p.t.Context(), method, address, strings.NewReader(body))
	p.must(err)
	r.Header = header
	answer, err := (&http.Client{Jar: jar, Transport: transport}).Do(r)
	p.must(err)
	defer answer.Body.Close()
	content, err := io.ReadAll(answer.Body)
	p.must(err)
	if answer.StatusCode/100 != 2 && !bytes.Contains(content, []byte(botNameTaken)) {
		p.t.Fatalf("%s %s: %s", method, path, content)
	}
	return fmt.Sprint(string(content), answer.Header.Values(adminapi.WarningHeader))
}

func (p *accessPool) administer(method, path, body string, args ...any) string {
	p.t.Helper()
	token, err := os.ReadFile(filepath.Join(p.dir.Dir, pooldir.TokenFile))
	p.must(err)
	return p.fetch(nil, method, adminapi.Prefix+path, fmt.Sprintf(body, args...), http.Header{
		"Authorization": {"Bearer " + strings.TrimSpace(string(token))}, "Content-Type": {"application/json"},
	})
}

// signOnAt opens a path as a new user of the provider, and returns what the web client then gets.
func (p *accessPool) signOnAt(path, address string) string {
	jar, err := cookiejar.New(nil)
	p.must(err)
	p.idp.Next("id of "+address, address)
	p.fetch(jar, "GET", path, "", http.Header{})
	return p.fetch(jar, "GET", browser.Prefix+"/session", "", http.Header{})
}

func (p *accessPool) syncAccount(address, mail string) string {
	name, _, _ := strings.Cut(address, "@")
	p.directory.Change(func(c *ldaptest.Content) { c.User(name, ldaptest.Base, "mail", mail) })
	return p.administer("POST", "/directories/corp/sync", `{"force":true}`)
}

func (p *accessPool) importAccount(address, mail string) string {
	var file strings.Builder
	w := exportformat.NewWriter(func(line []byte) error {
		_, err := fmt.Fprintf(&file, "%s\n", line)
		return err
	})
	p.must(w.Put(&exportformat.Header{Domain: "contoso.test", ConvertedFrom: "slack"}))
	p.must(w.Put(&exportformat.User{User: event.UserPrincipal(address), Email: mail, Enabled: true}))
	p.must(w.End())
	return p.administer("POST", "/data/import", "%s", &file)
}
