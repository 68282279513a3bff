package directories

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-ldap/ldap/v3"

	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/webfront/admin/admintest"
)

//suite:cost race=70

type content = ldaptest.Content

const (
	base  = ldaptest.Base
	staff = "OU=Staff," + base
)

var root = chat.Origin{By: "admin:root", Node: "n1", Trusted: true}

// firm is a pool with the directory "corp": ann, ben and cat in the unit Staff, and the groups Desk (ann) and Traders (Desk, ben).
type firm struct {
	*Runner
	t      *testing.T
	pool   *admintest.Pool
	server *ldaptest.Server
	name   string
}

func newFirm(t *testing.T) *firm {
	vault, err := passwords.NewVault(func() ([][]byte, error) { return [][]byte{[]byte("a key")}, nil })
	if err != nil {
		t.Fatal(err)
	}
	pool := admintest.New(t, "")
	runner := &Runner{Pool: pool, Self: root, Vault: vault, Logger: slog.New(slog.DiscardHandler)}
	f := (&firm{t: t, pool: pool, Runner: runner}).another("corp", base)
	f.change(func(c *content) {
		c.USN, c.Invocation = 100, "0123456789abcdef"
		c.Unit("Staff", base)
		c.Group("Traders", staff, c.Group("Desk", staff, c.User("ann", staff)), c.User("ben", staff))
		c.User("cat", staff)
	})
	return f
}

// another returns the firm with one more directory, on a server of its own.
func (f firm) another(name, base string) *firm {
	var err error
	if f.server, err = ldaptest.Start(); err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(f.server.Close)
	f.name = name
	f.set(func(i *event.DirectoryInfo) {
		*i = event.DirectoryInfo{URL: f.server.URL, CA: f.server.CA, BindDN: ldaptest.BindDN, Base: base, Every: 300}
	}, ldaptest.Password)
	return &f
}

func (f *firm) set(change func(*event.DirectoryInfo), password string) {
	x, _ := f.pool.State().Source(f.name)
	change(&x.Info)
	f.must(&chat.SetDirectory{Directory: f.name, Info: x.Info, Secret: f.Vault.Conceal(x.Info.Account(), password)})
}

func (f *firm) must(c chat.Command) chat.Result {
	f.t.Helper()
	return f.pool.Must(f.t, root, c).Result
}
func (f *firm) change(do func(*content)) { f.server.Change(do) }

func (f *firm) try(how adminapi.SyncDirectory, whatIf bool) (adminapi.DirectoryRun, error) {
	return f.Sync(f.t.Context(), f.name, root, how, whatIf, func(string, int) {})
}

// sync makes a run that must get through, and another one that must find nothing to do.
func (f *firm) sync(confirm ...string) adminapi.DirectoryRun {
	f.t.Helper()
	before := f.pool.State().Offset()
	run, err := f.try(adminapi.SyncDirectory{Confirm: strings.Join(confirm, "")}, false)
	if err != nil || run.Stopped {
		f.t.Fatalf("%v: %+v", err, run)
	}
	at := f.pool.State().Offset()
	if again, err := f.try(adminapi.SyncDirectory{}, false); err != nil || again.Stopped || f.pool.State().Offset() != at || run.Changed != int(at-before) {
		f.t.Fatalf("%d events were told and %d written; the next run: %v, %+v", run.Changed, at-before, err, again)
	}
	return run
}

// refused makes a run that must fail or stop with some words, and change nothing. It returns the code of its question.
func (f *firm) refused(words string) string {
	f.t.Helper()
	at := f.pool.State().Offset()
	run, err := f.try(adminapi.SyncDirectory{Confirm: "00000000"}, false)
	said := fmt.Sprint(err)
	if run.Stopped {
		said = run.Question()
	}
	if problem := fmt.Sprint(f.Problem()); !strings.Contains(said, words) || !strings.Contains(problem, words) || f.pool.State().Offset() != at {
		f.t.Fatalf("want %q and no event after %d; at %d it says %q, and health %q", words, at, f.pool.State().Offset(), said, problem)
	}
	return run.Confirm
}

func user(name string) event.Principal { return event.UserPrincipal(name + "@contoso.test") }

func (f *firm) find(name string) event.Principal {
	f.t.Helper()
	p, err := f.pool.State().ResolvePrincipal(name)
	if err != nil {
		f.t.Fatal(err)
	}
	return p
}

// room makes a room for some members, in a category of its own.
func (f *firm) room(name string, member event.Principal, denied ...event.Principal) event.RoomID {
	cat := f.must(&chat.CreateCategory{Info: event.CategoryInfo{Name: name + "s", Allowed: []event.Principal{event.Everyone}, Denied: denied}}).Category
	return f.must(&chat.CreateRoom{Info: event.RoomInfo{Name: name, Category: cat, Type: event.RoomNormal, Privacy: event.PrivacyClosed, Invitations: event.InvitationsInherit},
		Access: []event.Access{{Principal: member, Role: event.RoleMember}}}).Room
}

// admits compares who may join a room.
func (f *firm) admits(room event.RoomID, want string) {
	f.t.Helper()
	var got []string
	s := f.pool.State()
	for u := range s.Users() {
		if s.Rights(room, u.URI).Join {
			got = append(got, strings.TrimSuffix(u.URI.Address(), "@contoso.test"))
		}
	}
	if strings.Join(got, " ") != want {
		f.t.Fatalf("the room admits %q, want %q", got, want)
	}
}

func TestChanges(t *testing.T) {
	f := newFirm(t)
	at := f.pool.State().Offset()
	if run, err := f.try(adminapi.SyncDirectory{}, true); err != nil || run.Created != 6 || run.Joined != 3 || f.pool.State().Offset() != at || len(f.Runs()) > 0 ||
		!slices.Contains(run.Changes, `sip:ben@contoso.test joins group "Traders"`) {
		t.Fatalf("what if: %v, %+v", err, run)
	}
	if run := f.sync(); run.Accounts != 3 || run.Groups != 2 || run.Units != 1 || run.Odd != 0 {
		t.Fatalf("%+v", run)
	}
	floor, office := f.room("Floor", f.find("Traders")), f.room("Office", f.find(staff))
	f.pool.Must(t, chat.Origin{By: user("ben"), Endpoint: "e", Node: "n1", Incarnation: 1}, &chat.Join{Rooms: []event.RoomID{floor}})
	const sip = "msRTCSIP-PrimaryUserAddress"
	var dan *ldaptest.Entry
	for _, step := range []struct {
		what          string
		do            func(*content)
		floor, office string
	}{
		{"join", func(c *content) { dan = c.User("dan", staff); c.Entry("Desk").Join(dan) }, "ann ben dan", "ann ben cat dan"},
		{"leave a group", func(c *content) { c.Entry("Traders").Leave(c.Entry("ben")) }, "ann dan", "ann ben cat dan"},
		{"rename", func(c *content) {
			c.Entry("ann").Set(sip, "sip:Anna@contoso.test")
			c.Move(c.Entry("ann"), "CN=anna,"+staff)
		}, "anna dan", "anna ben cat dan"},
		{"move", func(c *content) { c.Move(c.Entry("cat"), "CN=cat,"+c.Unit("Guests", base).DN) }, "anna dan", "anna ben dan"},
		{"move a unit", func(c *content) { c.Move(c.Entry("Guests"), "OU=Guests,"+staff) }, "anna dan", "anna ben cat dan"},
		{"nest", func(c *content) { c.Entry("Desk").Join(c.Group("Interns", base, c.Entry("cat"))) }, "anna cat dan", "anna ben cat dan"},
		{"disable", func(c *content) { dan.Set("userAccountControl", "514") }, "anna cat", "anna ben cat"},
		{"enable", func(c *content) { dan.Set("userAccountControl", "512") }, "anna cat dan", "anna ben cat dan"},
		{"delete", func(c *content) { c.Delete(dan) }, "anna cat", "anna ben cat"},
		{"another dan", func(c *content) { c.User("dan", staff) }, "anna cat", "anna ben cat dan"},
		{"swap", func(c *content) {
			anna, ben := c.Entry("anna"), c.Entry("ben")
			c.Move(anna, "CN=x,"+staff)
			c.Move(ben, "CN=anna,"+staff)
			c.Move(anna, "CN=ben,"+staff)
			anna.Values[sip], ben.Values[sip] = ben.Values[sip], anna.Values[sip]
		}, "ben cat", "anna ben cat dan"},
		{"Skype is removed", func(c *content) {
			c.Entry("cat").Set(sip)
			c.Entry("ben").Set(sip)
			c.Entry("ben").Set("mail", "b.baker@contoso.test")
		}, "ben cat", "anna ben cat dan"},
		{"primary group", func(c *content) {
			c.Entry("Desk").Set("objectSid", "\x01\x02\x00\x00\x00\x00\x00\x05\x15\x00\x00\x00\x01\x02\x00\x00")
			c.Entry("dan").Set("primaryGroupID", "513")
		}, "ben cat dan", "anna ben cat dan"},
		{"a group is made again", func(c *content) { c.Delete(c.Entry("Traders")); c.Group("Traders", staff, c.Entry("anna")) }, "", "anna ben cat dan"},
	} {
		t.Log(step.what)
		f.change(step.do)
		f.sync()
		f.admits(floor, step.floor)
		f.admits(office, step.office)
		for x := range f.pool.State().SessionsIn(floor) {
			if step.what != "join" {
				t.Fatalf("%s is still in the room", x.User)
			}
		}
	}
	f.change(func(c *content) { c.Delete(c.Entry("Interns")); c.Delete(c.Entry("cat")); c.Delete(c.Entry("Guests")) })
	f.sync()
	if users, groups, units := f.pool.State().Directory().Counts(); users != 5 || groups != 3 || units != 1 {
		t.Errorf("%d users, %d groups, %d units: only groups and units that nothing names are removed", users, groups, units)
	}
}

// Accounts and units from before the directory keep their rights, and an administrator's switch is not the directory's.
func TestMadeInThePool(t *testing.T) {
	f := newFirm(t)
	f.must(&chat.CreateUser{User: user("ann"), Info: event.UserInfo{Enabled: true}})
	f.must(&chat.CreateUser{User: user("ben")})
	f.must(&chat.CreateUser{User: user("bot"), Info: event.UserInfo{Enabled: true}})
	own := f.room("Own", user("ann"))
	office := f.room("Office", event.UnitPrincipal(f.must(&chat.CreateUnit{Info: event.UnitInfo{Name: "staff"}}).Unit))
	floor := f.room("Floor", event.GroupPrincipal(f.must(&chat.CreateGroup{Info: event.GroupInfo{Name: "Traders"}, Members: []event.Principal{user("bot")}}).Group))
	f.sync()
	f.admits(own, "ann")
	f.admits(office, "ann cat")
	f.admits(floor, "bot")
	for _, control := range []string{"514", "512"} {
		f.change(func(c *content) { c.Entry("ben").Set("userAccountControl", control) })
		f.sync()
		f.admits(office, "ann cat")
	}
	f.change(func(c *content) { c.Move(c.Entry("Staff"), "OU=People,"+base) })
	f.sync()
	f.admits(office, "ann cat")
}

func TestFailedReadChangesNothing(t *testing.T) {
	f := newFirm(t)
	f.change(func(c *content) {
		c.Page, c.Range = 2, 2
		c.Entry("Desk").Join(c.Entry("ben"), c.Entry("cat"), c.User("dan", staff), c.User("eve", staff))
	})
	f.sync()
	f.admits(f.room("Floor", f.find("Desk")), "ann ben cat dan eve")
	f.change(func(c *content) { c.User("new", staff) })
	const searches = 5 + 2 + 2 // pages, ranges, and the controller's mark
	for n := 1; n <= searches; n++ {
		for code, words := range map[int]string{ldaptest.Cut: "does not answer", ldap.LDAPResultBusy: "busy", ldap.LDAPResultSizeLimitExceeded: "size limit"} {
			if n > searches-2 && code == ldap.LDAPResultSizeLimitExceeded {
				continue // a server need not show its mark
			}
			f.change(func(c *content) {
				c.Before = func(_ *content, search int) int {
					if search < n { // the fault lasts, because a size limit is tried again with fewer classes
						return 0
					}
					return code
				}
			})
			f.refused(words)
		}
	}
	f.change(func(c *content) { c.Before = nil })

	f.set(func(*event.DirectoryInfo) {}, "wrong")
	f.refused("the name or the password is wrong")
	f.set(func(*event.DirectoryInfo) {}, "")
	f.refused("is empty")
	f.set(func(i *event.DirectoryInfo) { i.Base = "OU=Nowhere," + base }, ldaptest.Password)
	f.refused("The base does not exist")
	f.set(func(i *event.DirectoryInfo) { i.Base, i.CA = base, "" }, ldaptest.Password)
	f.refused("is not trusted")
	f.set(func(i *event.DirectoryInfo) { i.CA = f.server.CA }, ldaptest.Password)
	run := f.sync()
	if run.Created != 1 || f.Problem() != nil || !strings.Contains(f.Ages(), "last good sync of directory corp was") {
		t.Errorf("%+v, %v, %s", run, f.Problem(), f.Ages())
	}
}

// Somebody who moves during a read can be missing from it.
func TestTornRead(t *testing.T) {
	f := newFirm(t)
	f.sync()
	f.change(func(c *content) {
		whole := c.Entries
		c.Entries = slices.DeleteFunc(slices.Clone(whole), func(e *ldaptest.Entry) bool { return e == c.Entry("cat") })
		c.Before = func(c *content, search int) int {
			if search > 1 {
				c.Entries = whole
			}
			return 0
		}
	})
	if run := f.sync(); run.Changed != 0 {
		t.Errorf("%+v", run)
	}
}

func TestStopsAndAsks(t *testing.T) {
	f := newFirm(t)
	f.change(func(c *content) {
		for i := range 20 {
			c.Group(fmt.Sprint("g", i), staff, c.User(fmt.Sprint("u", i), staff))
		}
	})
	f.sync()
	disable := func(from, to int) {
		f.change(func(c *content) {
			for i := from; i < to; i++ {
				spoilState(c.Entry(fmt.Sprint("u", i)))
			}
		})
	}
	disable(0, 4)
	f.sync()
	disable(4, 9)
	old := f.refused("5 accounts would be disabled: sip:u4@contoso.test, sip:u5@contoso.test, sip:u6@contoso.test and 2 more")
	disable(9, 14)
	if run, _ := f.try(adminapi.SyncDirectory{Confirm: old}, false); !run.Stopped {
		t.Fatal("a confirmation has counted for more people")
	}
	code := f.refused("10 accounts")
	f.change(func(c *content) { c.User("new", staff) })
	if run := f.sync(code); run.Disabled != 10 || f.Problem() != nil {
		t.Fatalf("%+v, %v", run, f.Problem())
	}

	var whole content
	f.change(func(c *content) {
		whole = c.Clone()
		for _, e := range c.Entries {
			e.Set("member")
		}
	})
	f.refused("8 groups would lose all their members")
	f.change(func(c *content) { c.Entries = c.Entries[:1] })
	f.refused("has no accounts any more")
	f.change(func(c *content) { c.Entries = whole.Entries })
	if run := f.sync(); run.Changed != 0 {
		t.Fatalf("%+v", run)
	}
}

func TestDeniedGroups(t *testing.T) {
	f := newFirm(t)
	f.change(func(c *content) { c.User("gus", c.Unit("Guests", base).DN) })
	f.sync()
	research := f.room("Research", event.Everyone, f.find("Traders"), f.find("OU=Guests"))
	var whole content
	f.change(func(c *content) { whole = c.Clone() })
	for words, do := range map[string]func(*content){
		`group "Traders", and these would no longer be in it: sip:ben@`: func(c *content) { c.Entry("Traders").Leave(c.Entry("ben")) },
		`it: sip:ann@contoso.test.`:                                     func(c *content) { c.Entry("Traders").Leave(c.Entry("Desk")) },
		`sip:ann@contoso.test, sip:ben@`:                                func(c *content) { c.Delete(c.Entry("Traders")) },
		`category "Researchs" denies ou "Guests"`:                       func(c *content) { c.Move(c.Entry("gus"), "CN=gus,"+staff) },
	} {
		f.change(func(c *content) { c.Entries = whole.Clone().Entries; do(c) })
		f.refused(words)
	}
	f.change(func(c *content) { c.Entries = whole.Entries; c.Delete(c.Entry("ben")) }) // a leaver gains nothing
	f.sync()
	f.admits(research, "cat")
	f.change(func(c *content) { c.Entry("Desk").Leave(c.Entry("ann")) })
	f.sync(f.refused("sip:ann@"))
	f.admits(research, "ann cat")

	f.change(func(c *content) { c.Entry("Desk").Set("member", "CN=Far,DC=other,DC=test") })
	const farAway = "CN=Far,DC=other,DC=test: not below the base. Widen the base"
	if run := f.sync(); len(run.Unresolved) != 1 || !strings.Contains(fmt.Sprint(f.Problem()), farAway) {
		t.Errorf("%+v, %v", run, f.Problem())
	}
}

func TestOlderCopy(t *testing.T) {
	for words, restore := range map[string]func(now, old *content){
		"highestCommittedUSN is below":          func(now, old *content) { now.USN = old.USN },
		"restored from an older copy":           func(now, _ *content) { now.Invocation = "fedcba9876543210" },
		"before: sip:ann@contoso.test, sip:ben": func(now, _ *content) { now.USN = 0 }, // OpenLDAP
	} {
		f := newFirm(t)
		var old content
		f.change(func(c *content) {
			for _, e := range c.Entries {
				e.Set("modifyTimestamp", "20240101120000.0Z")
			}
			old = c.Clone()
		})
		f.sync()
		f.change(func(c *content) {
			c.USN += 10
			c.Delete(c.Entry("ben"))
			c.Entry("ann").Set("userAccountControl", "514")
			c.Entry("ann").Set("modifyTimestamp", "20240102120000Z")
		})
		f.sync()
		f.change(func(c *content) { c.Entries = old.Entries; restore(c, &old) })
		if run := f.sync(f.refused(words)); run.Enabled != 2 {
			t.Errorf("%s: %+v", words, run)
		}
	}
}

func TestOddEntries(t *testing.T) {
	const sip = "msRTCSIP-PrimaryUserAddress"
	for words, do := range map[string]func(*content){
		"is not an address":          func(c *content) { c.Entry("ann").Set(sip, "ann at work") },
		"its address sip:ann@":       func(c *content) { c.User("odd", staff).Set(sip, "sip:ANN@contoso.test") },
		"no lasting id":              func(c *content) { c.Entry("Desk").Set("objectGUID", "short") },
		"the same id as CN=ann":      func(c *content) { c.User("odd", staff).Set("objectGUID", c.Entry("ann").Values["objectGUID"]...) },
		"counts as disabled":         func(c *content) { c.Entry("cat").Set("userAccountControl", "perhaps") },
		"contain each other":         func(c *content) { c.Entry("Desk").Join(c.Entry("Traders"), c.Entry("Desk")) },
		`it is called "Traders (`:    func(c *content) { c.Group("Traders", base, c.Entry("cat")) },
		"which was made in the pool": func(c *content) { c.Entry("ann").Set(sip, "sip:bot@contoso.test") },
		"more than a pool allows": func(c *content) {
			for i := range 1000 {
				c.Group(fmt.Sprint(i), base, c.Entry("cat"))
			}
		},
		"at most 32 levels": func(c *content) {
			in := staff
			for range 32 {
				in = c.Unit("deep", in).DN
			}
			c.Move(c.Entry("ann"), "CN=ann,"+in)
		},
		"": func(c *content) { // these only look odd
			c.Entry("Desk").Set("description", "two\r\nlines \xff"+strings.Repeat("é", 2000))
			c.Move(c.Entry("ann"), `CN=Adams\, Ann\0ACNF:1+UID=ann,`+staff)
			c.Entry("Desk").Join(c.Add("CN=pc,"+staff, "objectClass", "user", "objectClass", "computer"))
			c.Entry("Traders").Set("member", "cn=desk, ou=STAFF, dc=contoso, dc=test", "CN=cat,OU=Staff,DC=other,DC=test")
		},
	} {
		t.Log(words)
		f := newFirm(t)
		f.must(&chat.CreateUser{User: user("bot")})
		f.sync()
		floor := f.room("Floor", f.find("Traders"))
		f.change(func(c *content) { c.Entry("ben").Set("userAccountControl", "514"); do(c) })
		if run := f.sync(); run.Odd != min(1, len(words)) || !strings.Contains(fmt.Sprint(run.SetAside), words) {
			t.Errorf("want %q: %+v", words, run.SetAside)
		}
		f.admits(floor, "ann")
	}
}

func TestOtherForestsAndServers(t *testing.T) {
	f := newFirm(t)
	f.sync()
	floor := f.room("Floor", f.find("Traders"))
	const sid = "\x01\x02\x00\x00\x00\x00\x00\x05\x15\x00\x00\x00"
	f.change(func(c *content) {
		c.User("resource", staff, "msRTCSIP-OriginatorSid", sid+"\x01\x00\x00\x00", "msRTCSIP-UserEnabled", "TRUE").Set("userAccountControl", "514")
		central := c.User("central", staff, "msRTCSIP-OriginatorSid", sid+"\x02\x00\x00\x00", "msRTCSIP-UserEnabled", "TRUE", "objectClass", "contact")
		gone := c.User("gone", staff, "msRTCSIP-OriginatorSid", sid+"\x03\x00\x00\x00", "msRTCSIP-UserEnabled", "FALSE")
		c.Add("uid=posix,"+staff, "objectClass", "inetOrgPerson", "uid", "posix", "mail", "posix@contoso.test", "nsUniqueId", "0a1b2c3d-1dd211b2-80f0c1a2-00000001").Set("objectGUID")
		c.Entry("Desk").Join(central, gone, c.User("contact", staff, "objectClass", "contact"), &ldaptest.Entry{DN: "CN=S-1-5-21-1,CN=ForeignSecurityPrincipals," + base},
			c.Add("cn=unix,"+staff, "objectClass", "posixGroup", "memberUid", "posix"), &ldaptest.Entry{DN: "CN=kid,OU=Staff,DC=child," + base})
	})
	f.sync()
	f.admits(floor, "ann ben central posix resource")
	if u, _ := f.pool.State().User(user("resource")); u.Info.Origin.SID != "S-1-5-21-1" {
		t.Errorf("%+v", u.Info.Origin)
	}

	office := f.room("Office", f.find(staff))
	child := f.another("child", "DC=child,"+base)
	child.change(func(c *content) {
		in := c.Unit("Staff", c.Add("DC=child,"+base, "objectClass", "domain").DN).DN
		c.Group("Traders", in, c.User("kid", in), c.User("ann", in))
	})
	if run := child.sync(); run.Odd != 3 { // the names of the unit and the group, and the address
		t.Errorf("%+v", run)
	}
	f.sync()
	f.admits(floor, "ann ben central kid posix resource")
	f.admits(office, "ann ben cat central posix resource")
}

// The leader changes in the middle of a run, and the new one has read later.
func TestOvertaken(t *testing.T) {
	f := newFirm(t)
	next := &Runner{Pool: f.pool, Vault: f.Vault, Logger: f.Logger}
	f.pool.BeforeSubmit = func(chat.Request) error {
		f.pool.BeforeSubmit = nil
		f.change(func(c *content) { c.Entry("ann").Set("userAccountControl", "514") })
		if _, err := next.Sync(t.Context(), "corp", root, adminapi.SyncDirectory{}, false, func(string, int) {}); err != nil {
			t.Error(err)
		}
		return chat.Refuse(chat.CodeUnavailable, "no leader")
	}
	if run, err := f.try(adminapi.SyncDirectory{}, false); err != nil || run.Changed != 0 || f.pool.State().Enabled(user("ann")) || !f.pool.State().Enabled(user("ben")) {
		t.Errorf("the older read has counted: %v, %+v", err, run)
	}
}

func TestSchedule(t *testing.T) {
	f := newFirm(t)
	x, _ := f.pool.State().Source("corp")
	set := time.Unix(0, int64(x.SetAt))
	if len(f.due(set.Add(299*time.Second))) != 0 || len(f.due(set.Add(300*time.Second))) != 1 ||
		!strings.Contains(fmt.Sprint(f.Problem()), "no good sync of directory corp is known") {
		t.Errorf("the first run is due 5 minutes after the directory was set, and missing by now: %v", f.Problem())
	}
	// A new leader goes on where the old one was.
	ran := time.Now()
	f.Others = func() []adminapi.Member { return []adminapi.Member{{ID: "n2"}} }
	f.Ask = func(context.Context, adminapi.Member) ([]adminapi.Directory, error) {
		return []adminapi.Directory{{Directory: "corp", LastRuns: adminapi.LastRuns{LastRun: ran, LastGoodRun: ran}}}, nil
	}
	if f.Hear(t.Context()); len(f.due(ran.Add(299*time.Second))) != 0 || len(f.due(ran.Add(300*time.Second))) != 1 || f.Problem() != nil {
		t.Errorf("%+v, %v", f.Runs(), f.Problem())
	}
}
