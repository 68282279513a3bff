package directories

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

func (f *firm) warns(words string) {
	f.t.Helper()
	if problem := fmt.Sprint(f.Problem()); !strings.Contains(problem, words) {
		f.t.Errorf("health says %q, want %q", problem, words)
	}
}

func TestUnreadableSideKeepsItsMembers(t *testing.T) {
	for _, spoil := range []func(*content){
		func(c *content) {
			c.Entry("Research").Set("objectClass", "groupOfNames")
			c.Hides = func(e *ldaptest.Entry, name string) bool {
				return name == "member" && strings.HasPrefix(e.DN, "CN=Research")
			}
		},
		func(c *content) {
			c.Entry("Research").Set("member")
			c.Entry("Research").Set("memberURL", "no URL")
		},
	} {
		b := newBank(t)
		b.change(spoil)
		b.sync()
		if !b.pool.State().Directory().Contains(b.find("Research"), user("analyst")) {
			t.Error("the analyst is on no side")
		}
		b.warns("its members cannot all be read")
	}
}

func TestFilteredPersonDoesNotEscapeDeniedGroup(t *testing.T) {
	withoutBen := func() (f *firm, all content) {
		f = newFirm(t)
		f.change(func(c *content) {
			c.Entry("ben").Set("department", "x")
			all = c.Clone()
		})
		f.setFilter("(!(department=x))")
		f.sync()
		return f, all
	}
	f, all := withoutBen()
	other := f.another("ext", base)
	other.change(func(c *content) { c.Entries = all.Entries })
	other.setFilter("(department=x)")
	other.sync()
	room := f.room("Research", event.Everyone, f.find("Traders"))
	f.sync()
	f.admits(room, "cat")

	f, _ = withoutBen()
	f.room("Research", event.Everyone, f.find("Traders"))
	f.warns("<nil>")
	f.must(&chat.CreateUser{User: user("ben"), Info: event.UserInfo{Enabled: true}})
	f.sync()
	f.warns("its member CN=ben")
}

func TestSharedLoginJoinsOnlyDeniedGroups(t *testing.T) {
	f := newFirm(t)
	f.change(func(c *content) {
		c.Entry("ann").Set("uid", "twin")
		c.Entry("cat").Set("uid", "twin")
		c.Add("cn=unix,"+staff, "objectClass", "posixGroup", "memberUid", "twin")
	})
	f.sync()
	f.admits(f.room("Granted", f.find("unix")), "")
	room := f.room("Denied", event.Everyone, f.find("unix"))
	f.sync()
	f.admits(room, "ben")
	f.warns("several people have the uid twin")
}

// A denied group keeps its leavers, who must not make up for a member that is missing.
func TestLeaverDoesNotHideAnUnresolvedMember(t *testing.T) {
	b := newBank(t)
	b.change(func(c *content) {
		unaddressed := c.User("noaddr", staff, "sn", "Nobody")
		unaddressed.Set(sipAddress)
		c.Entry("Outside").Join(unaddressed)
	})
	b.sync()
	b.change(func(c *content) {
		disable(c.Entry("contractor"))
		c.Entry("Outside").Leave(c.Entry("contractor"))
	})
	if run := b.sync(); !strings.Contains(fmt.Sprint(run.Members), "noaddr") {
		t.Errorf("the totals do not name the member: %+v", run.Members)
	}
	b.warns("noaddr")
}

func TestDoubtfulFilterStillDisablesLeavers(t *testing.T) {
	b := newBank(t)
	b.must(&chat.CreateUser{User: user("hand"), Info: event.UserInfo{Enabled: true}})
	b.setFilter("(!(employeeType=extern))")
	b.change(func(c *content) { disable(c.User("hand", staff)) })
	if run := b.sync(); run.FilterDoubt == "" || b.joins(b.open, "hand") {
		t.Errorf("the leaver's account was made by hand, and stays enabled; doubt %q", run.FilterDoubt)
	}
}

func TestSeveralAddressesAndAccountsOfThePool(t *testing.T) {
	for _, x := range []struct {
		mail, account, accountName string // the entry is that of Jane Doe, with the login jd
		asks                       bool
		want                       string
	}{
		{"zed alias", "zed", "Doe, Jane", false, "zed"},
		{"jd jane.doe", "jane.doe", "", false, "jane.doe"},
		{"alias jdoe", "jdoe", "", false, "jdoe"},
		{"jd board", "board", "The Board", false, "jd"},
		{"jd shared", "shared", "", false, "jd"},
		{"zed alias", "other", "", false, "alias"},
		{"jd board", "board", "", true, "jd"},
		{"zed board", "board", "The Board", true, "zed"},
		{"zed alias", "zed", "", true, "zed"},
		{"alias doe", "doe", "John Doe", true, "doe"},
	} {
		for _, reversed := range []bool{false, true} {
			f := newFirm(t)
			f.must(&chat.CreateUser{User: user(x.account), Info: event.UserInfo{DisplayName: x.accountName}})
			mail := strings.Fields(strings.ReplaceAll(x.mail+" ", " ", "@contoso.test "))
			if reversed {
				slices.Reverse(mail)
			}
			f.change(func(c *content) {
				e := c.User("jane", staff, "uid", "jd", "displayName", "Jane Doe")
				e.Set(sipAddress)
				e.Set("mail", mail...)
				c.Entry("cat").Set(sipAddress)
				c.Entry("cat").Set("mail", "cat@contoso.test", "shared@contoso.test")
			})
			isHers := func(name string) bool {
				u, _ := f.pool.State().User(user(name))
				return u.Info.Origin.DN == "CN=jane,"+staff
			}
			code := ""
			if x.asks {
				if code = f.stopped("several addresses").Confirm; isHers(x.want) {
					t.Errorf("%+v: it has not waited", x)
				}
			}
			if f.sync(code); !isHers(x.want) {
				t.Errorf("%+v: she has not got that account", x)
			}
		}
	}
}

func TestLeaversGoWhenAddressesAreMissing(t *testing.T) {
	b := newBank(t) // Skype for Business is removed
	b.change(func(c *content) {
		for _, e := range c.Entries {
			e.Set(sipAddress)
		}
		c.Delete(c.Entry("deleted"))
	})
	if run := b.sync(); run.Disabled != 1 || !strings.Contains(fmt.Sprint(b.Problem()), "new people get none") {
		t.Errorf("%+v", run)
	}

	b = newBank(t)
	b.set(func(i *event.DirectoryInfo) { i.AddressFrom = []string{"mial"} }, ldaptest.Password)
	b.change(func(c *content) { c.Delete(c.Entry("deleted")) })
	run, err := b.try(adminapi.SyncDirectory{}, false)
	if err == nil || run.Failure == "" || run.Meanwhile == nil || b.joins(b.open, "deleted") {
		t.Errorf("the sync is good, or the leaver is still in: %v, %+v", err, run)
	}
}

func TestLeaversDoNotWaitForOtherKinds(t *testing.T) {
	for attribute, values := range map[string][]string{"userAccountControl": nil, "department": {"x"}} {
		b := newBank(t)
		b.setFilter("(!(department=x))")
		b.change(func(c *content) {
			c.Entry("ann").Set("department", "y")
			c.Move(c.Entry("cat"), "CN=cat,"+branch) // so that the unit does not vanish
		})
		b.sync()
		b.change(func(c *content) {
			for _, e := range six(c) {
				e.Set(attribute, values...)
			}
			disable(c.Entry("locked"))
			c.Delete(c.Entry("deleted"))
		})
		b.stopped("6 accounts would be disabled")
		if b.joins(b.open, "locked") || b.joins(b.open, "deleted") || !b.joins(b.deals, "u0") {
			t.Errorf("%s: the wrong people wait", attribute)
		}
		if values == nil {
			b.warns("are still enabled, and would be disabled, because the bind account may not read")
		}
	}
}

// Later leavers are out at once, but not a script's victims one after the other.
func TestDisablingBitByBitJoinsTheQuestion(t *testing.T) {
	b := newBank(t)
	b.change(func(c *content) {
		for _, e := range six(c) {
			spoilState(e)
		}
	})
	b.stopped("6 accounts would be disabled")
	for i, name := range []string{"ann", "ben", "cat", "locked", "deleted", "quitter"} {
		b.change(func(c *content) { spoilState(c.Entry(name)) })
		if b.stopped("accounts would be disabled"); b.joins(b.open, name) != (i >= 4) {
			t.Errorf("leaver %d is in: %t", i+1, b.joins(b.open, name))
		}
	}
	if run := b.sync(b.stopped("8 accounts would be disabled").Confirm); run.Disabled != 8 {
		t.Errorf("%+v", run)
	}
}

func TestDoubtfulFilterGivesNoAccess(t *testing.T) {
	b := newBank(t)
	b.change(func(c *content) { disable(c.Entry("ann")) })
	b.sync()
	b.setFilter("(!(employeeType=extern))")
	b.change(func(c *content) {
		c.Entry("ann").Set("userAccountControl", "512")
		c.User("newcomer", staff)
		disable(c.Entry("locked"))
	})
	if run := b.sync(); run.Created != 0 || run.Enabled != 0 || run.Disabled != 1 {
		t.Errorf("%+v", run)
	}
	b.warns("creates and enables no account")
	b.setFilter("")
	if run := b.sync(); run.Created != 1 || run.Enabled != 1 || b.Problem() != nil {
		t.Errorf("%+v, %v", run, b.Problem())
	}
}
