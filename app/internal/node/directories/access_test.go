package directories

import (
	"fmt"
	"strings"
	"testing"

	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// importAccount makes an account as an import from Slack does.
func (f *firm) importAccount(name, displayName string) {
	info := event.UserInfo{ID: event.MakeUserID(name), DisplayName: displayName, Enabled: true}
	f.must(&chat.CreateUser{User: user(name), Info: info})
}

func hiding(attribute, dn string) func(*ldaptest.Entry, string) bool {
	return func(e *ldaptest.Entry, name string) bool { return name == attribute && strings.HasPrefix(e.DN, dn) }
}

func TestNobodyIsAdmittedWhileALimitingGroupIsUnreadable(t *testing.T) {
	const interns = "ldap:///" + base + "??sub?(title=intern)"
	for name, test := range map[string]struct {
		spoil  func(*content)
		advice string
	}{
		"hidden attribute of a memberURL": {func(c *content) {
			c.Entry("Outside").Join(c.Add("CN=Interns,"+staff, "objectClass", "groupOfURLs", "memberURL", interns))
			c.Hides = hiding("title", "")
		}, "permission to read the attributes in that filter"},
		"bad memberURL": {func(c *content) { c.Entry("Outside").Set("memberURL", "no URL") }, "Correct the memberURL"},
		"hidden members of a side": {func(c *content) {
			c.Entry("Research").Set("objectClass", "groupOfNames")
			c.Hides = hiding("member", "CN=Research")
		}, "permission to read it"},
		"hidden class of a member": {func(c *content) {
			c.Entry("Outside").Join(c.Group("Temps", staff))
			c.Hides = hiding("objectclass", "CN=Temps")
		}, "permission to read it"},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t)
			b.change(func(c *content) { disable(c.Entry("ann")) })
			b.sync()
			b.change(func(c *content) {
				test.spoil(c)
				c.Entry("ann").Set("userAccountControl", "512")
				c.User("newcomer", staff)
				disable(c.Entry("locked"))
			})
			run := b.sync()
			if b.joins(b.open, "newcomer") || b.joins(b.open, "ann") || b.joins(b.open, "locked") {
				t.Errorf("somebody is admitted: %q", run.Changes)
			}
			const reason = "gets no access while the members of a denied group"
			totals, odd := fmt.Sprint(run.Entries), fmt.Sprint(run.SetAside)
			if !strings.Contains(totals, reason) || !strings.Contains(odd, reason) {
				t.Errorf("the report lacks the reason: %+v", run)
			}
			b.warns("no account is created or enabled")
			b.warns(test.advice)
			b.change(func(c *content) {
				c.Hides = nil
				c.Entry("Outside").Set("memberURL")
			})
			if b.sync(); !b.joins(b.open, "newcomer") || !b.joins(b.open, "ann") {
				t.Error("people wait after the repair")
			}
		})
	}
}

func TestHiringGoesOnBesideHarmlessGaps(t *testing.T) {
	b := newBank(t)
	b.change(func(c *content) {
		c.Entry("Outside").Set("member", c.Entry("contractor").DN, "CN=gone,"+staff)
		c.Entry("Project").Set("memberURL", "no URL")
		c.User("newcomer", staff)
	})
	if b.sync(); !b.joins(b.open, "newcomer") {
		t.Error("the newcomer has no account")
	}
}

func TestUnreadableSideDelaysNoDenial(t *testing.T) {
	b := newBank(t)
	b.importAccount("temp", "")
	b.change(func(c *content) {
		c.Entry("Research").Set("memberURL", "no URL")
		c.Entry("Research").Join(c.User("hire", staff))
		c.Entry("Outside").Join(c.User("temp", staff))
	})
	if b.sync(); b.joins(b.open, "temp") || !b.pool.State().Enabled(user("hire")) {
		t.Error("want the denied person out, and the visible member of the side in")
	}
}

func TestNewcomersWaitForAMissingNestedGroup(t *testing.T) {
	b := newBank(t)
	b.change(func(c *content) { c.Entry("Outside").Join(c.Entry("Desk")) })
	b.sync()
	b.change(func(c *content) {
		c.Entry("Desk").DN = "CN=Desk,DC=elsewhere" // out of sight, but Outside still names it
		c.User("newcomer", staff)
	})
	run := b.stopped("no longer be in it")
	if b.joins(b.open, "newcomer") {
		t.Error("the newcomer is admitted")
	}
	b.mustConfirm(run.Confirm)
	if b.sync(); !b.joins(b.open, "newcomer") {
		t.Error("a deleted group stops all hiring")
	}
}

// mustConfirm makes one sync with the code of a question.
func (f *firm) mustConfirm(code string) {
	f.t.Helper()
	if run, err := f.try(adminapi.SyncDirectory{Confirm: code}, false); err != nil || run.Stopped {
		f.t.Fatalf("%v: %+v", err, run)
	}
}

// leaveOut adds people whom the filter leaves out.
func (f *firm) leaveOut(names ...string) {
	f.change(func(c *content) {
		for _, name := range names {
			c.User(name, staff, "department", "x")
		}
		c.Entry("ann").Set("department", "y")
	})
	f.setFilter("(!(department=x))")
}

func TestFilterDisablesImportedAccounts(t *testing.T) {
	b := newBank(t)
	b.importAccount("ext", "")
	b.importAccount("guest", "")
	b.must(&chat.CreateUser{User: user("hand"), Info: event.UserInfo{Enabled: true}})
	b.leaveOut("ext", "hand")
	run := b.sync()
	if run.Disabled != 1 || b.joins(b.open, "ext") || !b.joins(b.open, "guest") || !b.joins(b.open, "hand") {
		t.Errorf("want only ext disabled: %q", run.Changes)
	}
	if !strings.Contains(fmt.Sprint(run.SetAside), "hand@contoso.test has its address and stays enabled") {
		t.Errorf("the report does not name the account that was made by hand: %+v", run.SetAside)
	}
	b.warns("(1, such as sip:hand@contoso.test)")

	b.change(func(c *content) { c.Entry("ext").DN = "CN=ext,DC=elsewhere" })
	if b.sync(); b.joins(b.open, "ext") {
		t.Error("the account is enabled after its person has left")
	}
	b.change(func(c *content) { c.Entry("ext").DN = "CN=ext," + staff })
	b.setFilter("")
	if b.sync(); !b.joins(b.open, "ext") || b.Problem() != nil {
		t.Errorf("the filter includes the person, who stays out, or health warns: %v", b.Problem())
	}
}

func TestFilteringManyImportedAccountsAsks(t *testing.T) {
	b := newBank(t)
	names := []string{"x0", "x1", "x2", "x3", "x4", "x5"}
	for _, name := range names {
		b.importAccount(name, "")
	}
	b.leaveOut(names...)
	b.change(func(c *content) { disable(c.Entry("locked")) })
	run := b.stopped("6 accounts would be disabled")
	if !b.joins(b.open, "x0") || b.joins(b.open, "locked") {
		t.Errorf("want only the leaver disabled: %+v", run.Meanwhile)
	}
	if b.sync(run.Confirm); b.joins(b.open, "x0") {
		t.Error("the account is enabled after the confirmation")
	}
}

func TestImportedAccountLosesAccessWhileItsNameIsInQuestion(t *testing.T) {
	for name, test := range map[string]struct {
		change          func(c *content, twin *ldaptest.Entry)
		note            string
		meanwhile, then bool // whether the account is enabled
	}{
		"harmless": {func(*content, *ldaptest.Entry) {}, "", true, true},
		"disabled": {func(_ *content, e *ldaptest.Entry) { disable(e) }, "entry is disabled", false, false},
		"denied":   {func(c *content, e *ldaptest.Entry) { c.Entry("Outside").Join(e) }, "is denied", false, true},
		"side":     {func(c *content, e *ldaptest.Entry) { c.Entry("Banking").Join(e) }, "on a side", false, true},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t)
			b.importAccount("twin", "Somebody Else")
			b.change(func(c *content) { test.change(c, c.User("twin", staff)) })
			first := b.stopped("entries with other names")
			if test.note != "" {
				b.warns(test.note)
			} else if strings.Contains(fmt.Sprint(first.Questions), "disabled meanwhile") {
				t.Errorf("the question says that the account is disabled: %q", first.Questions)
			}
			twin, _ := b.pool.State().User(user("twin"))
			if b.joins(b.open, "twin") != test.meanwhile || twin.Info.ID.FromDirectory() {
				t.Errorf("meanwhile the account is %+v", twin.Info)
			}
			if again := b.stopped("entries with other names"); again.Meanwhile != nil {
				t.Errorf("the next sync has changes: %+v", again.Meanwhile)
			}
			if b.sync(first.Confirm); b.pool.State().Enabled(user("twin")) != test.then {
				t.Errorf("after the confirmation, want enabled: %v", test.then)
			}
		})
	}
}

func TestNewcomersWaitForAMissingDeniedGroup(t *testing.T) {
	b := newBank(t)
	b.change(func(c *content) {
		c.Entry("Outside").Join(c.User("newcomer", staff))
		c.Entry("Outside").DN = "CN=Outside,DC=elsewhere"
	})
	var run adminapi.DirectoryRun
	for range 2 {
		if run = b.stopped("no longer be in it"); b.joins(b.open, "newcomer") {
			t.Fatal("the newcomer is admitted")
		}
		if !strings.Contains(fmt.Sprint(run.Questions), "no account is created or enabled") {
			t.Errorf("no question says that newcomers wait: %q", run.Questions)
		}
	}
	if b.mustConfirm(run.Confirm); !b.joins(b.open, "newcomer") {
		t.Error("a deleted group stops all hiring")
	}
}

func TestUnreadableSideDelaysNoRestriction(t *testing.T) {
	for name, restrict := range map[string]func(*content){
		"second address": func(c *content) {
			e := c.User("temp", staff, "mail", "a@contoso.test", "mail", "temp@contoso.test")
			e.Set("msRTCSIP-PrimaryUserAddress")
			c.Entry("Outside").Join(e)
		},
		"uid in another case": func(c *content) {
			c.User("temp", staff, "uid", "temp")
			c.Entry("Outside").Set("objectClass", "group", "posixGroup")
			c.Entry("Outside").Set("memberUid", "TEMP")
		},
		"denied unit": func(c *content) {
			c.Unit("Inner", branch)
			c.User("temp", "OU=Inner,"+branch)
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t)
			b.set(func(i *event.DirectoryInfo) {
				i.AddressFrom = []string{"msRTCSIP-PrimaryUserAddress", "mail"}
			}, ldaptest.Password)
			inBranch, _ := b.pool.State().User(user("u0"))
			b.room("Head office", b.find("Project"), event.UnitPrincipal(inBranch.Info.Unit))
			b.importAccount("temp", "")
			b.change(func(c *content) {
				c.Entry("Research").Set("memberURL", "no URL")
				restrict(c)
			})
			if run := b.sync(); b.pool.State().Enabled(user("temp")) {
				t.Errorf("the imported account stays enabled: %+v", run)
			}
		})
	}
}

func TestFilterSparesTheAccountOfAWaitingEntry(t *testing.T) {
	b := newBank(t)
	b.importAccount("twin", "")
	b.leaveOut("twin-admin")
	b.change(func(c *content) {
		c.Entry("Research").Set("memberURL", "no URL")
		c.User("twin", staff)
		c.Entry("twin-admin").Set("msRTCSIP-PrimaryUserAddress", string(user("twin")))
	})
	if run := b.sync(); !b.joins(b.open, "twin") {
		t.Errorf("the entry that is left out has disabled the account: %q", run.Changes)
	}
}

func TestHiddenMailKeepsAddressAndEmail(t *testing.T) {
	f := newFirm(t)
	f.set(func(i *event.DirectoryInfo) {
		i.AddressFrom = []string{"MAIL", "msRTCSIP-PrimaryUserAddress"}
	}, ldaptest.Password)
	f.change(func(c *content) { c.Entry("ann").Set("mail", "ann@contoso.test") })
	f.sync()
	f.change(func(c *content) {
		c.Entry("ann").Set("mail")
		c.Entry("ann").Set("msRTCSIP-PrimaryUserAddress", "sip:other@contoso.test")
	})
	f.sync()
	if ann, _ := f.pool.State().User(user("ann")); ann.Info.Email != "ann@contoso.test" {
		t.Errorf("%+v", ann)
	}
}
