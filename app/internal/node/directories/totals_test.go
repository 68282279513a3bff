package directories

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/dirimport"
	"parley/log/event"
	"parley/projections/chat"
)

func TestTotalsAddUp(t *testing.T) {
	f := newFirm(t)
	f.must(&chat.CreateUser{User: user("bot")})
	sent := 0
	f.change(func(c *content) {
		service, twin := c.User("service", staff), c.User("twin", staff)
		service.Set(sipAddress)
		twin.Set(sipAddress, "sip:ann@contoso.test")
		noID := c.Group("No id", staff, c.Entry("cat"))
		noID.Set("objectGUID")
		pc := c.Add("CN=pc,"+staff, "objectClass", "user", "objectClass", "computer")
		c.Entry("Desk").Join(service, twin, noID, pc, c.Entry("Desk"), &ldaptest.Entry{DN: "CN=gone," + staff})
		sent = len(c.Entries)
	})
	run := f.sync()
	check := func(got adminapi.DirectoryTotals, total, imported int, reasons map[string]string) {
		t.Helper()
		counted := 0
		for _, r := range got.Reasons {
			counted += r.Count
		}
		if got.Total != total || got.Imported != imported || got.Skipped != total-imported || counted != got.Skipped {
			t.Errorf("want %d of %d imported: %+v", imported, total, got)
		}
		for reason, example := range reasons {
			found := false
			for _, r := range got.Reasons {
				if strings.Contains(r.Reason, reason) && r.Count == 1 && strings.HasPrefix(r.Example, example) {
					found = true
				}
			}
			if !found {
				t.Errorf("%q is not counted once with %s: %+v", reason, example, got.Reasons)
			}
		}
	}
	reasons := map[string]string{"machine": "CN=pc", "no lasting id": "CN=No id", "address that is taken": "CN=twin",
		"proxyAddresses": "CN=service"}
	check(run.Entries, sent, 6, reasons)
	check(f.Runs()["corp"].Entries, sent, 6, reasons)
	reasons["the group itself"], reasons["deleted"], reasons["group that is skipped"] = "CN=Desk", "CN=gone", "CN=cat"
	check(run.Members, 10, 3, reasons)
}

func TestSkippingNearlyEverybodyFails(t *testing.T) {
	addressFrom := func(f *firm, attributes ...string) {
		f.set(func(i *event.DirectoryInfo) { i.AddressFrom = attributes }, ldaptest.Password)
	}
	f := newFirm(t)
	f.change(func(c *content) {
		for i := range 20 {
			c.User(fmt.Sprint("u", i), staff, "sn", "Smith")
		}
	})
	addressFrom(f, "mial")
	f.refused("23 of 23 people are skipped")
	if _, err := f.try(adminapi.SyncDirectory{}, true); err == nil || f.Runs()["corp"].Confirm != "" {
		t.Error("--what-if does not fail, or the failure can be confirmed")
	}
	f.change(func(c *content) { c.Entry("ann").Set("mial", "ann@contoso.test") })
	f.refused("22 of 23 people are skipped")

	addressFrom(f)
	f.sync()
	addressFrom(f, "mial")
	f.refused("in mial, such as CN=")
	f.change(func(c *content) { disable(c.Entry("ben")) })
	if _, err := f.try(adminapi.SyncDirectory{}, false); err == nil || f.pool.State().Enabled(user("ben")) {
		t.Errorf("the sync is good, or the leaver is still in: %v", err)
	}

	addressFrom(f)
	f.change(func(c *content) {
		for _, e := range c.Entries {
			e.Set("objectGUID")
		}
	})
	f.refused("no lasting id")
}

func TestFewPeopleAmongManyEntries(t *testing.T) {
	f := newFirm(t)
	add := func(name string, change func(*ldaptest.Entry)) {
		f.change(func(c *content) {
			for i := range 40 {
				e := c.User(fmt.Sprint(name, i), staff)
				e.Set(sipAddress)
				change(e)
			}
		})
	}
	add("pc", func(e *ldaptest.Entry) { e.Set("objectClass", "user", "computer") })
	add("service", func(*ldaptest.Entry) {})
	add("former", func(e *ldaptest.Entry) {
		e.Set("sn", "Smith")
		disable(e)
	})
	if run := f.sync(); run.Entries.Skipped < 120 || f.Problem() != nil {
		t.Errorf("%+v, %v", run.Entries, f.Problem())
	}

	f = newFirm(t) // people without an address, on purpose
	add("worker", func(e *ldaptest.Entry) { e.Set("sn", "Smith") })
	f.refused("--force")
	if _, err := f.try(adminapi.SyncDirectory{Force: true}, false); err != nil || f.sync().Accounts != 3 {
		t.Error(err)
	}
}

// Unknown members of a nested group count from the moment at which a category denies the outer group, on each node.
func TestUnresolvedMembers(t *testing.T) {
	for words, member := range map[string]func(*content) *ldaptest.Entry{
		string(dirimport.NotFound) + ". If it was deleted, remove it": func(*content) *ldaptest.Entry {
			return &ldaptest.Entry{DN: "CN=gone," + staff}
		},
		"not below the base. Widen": func(c *content) *ldaptest.Entry {
			noID := c.Group("No id", staff, &ldaptest.Entry{DN: "CN=far,DC=other"})
			noID.Set("objectGUID")
			return noID
		},
		"an address that is not valid. Correct that entry": func(c *content) *ldaptest.Entry {
			e := c.User("odd", staff)
			e.Set(sipAddress, "at work")
			return e
		},
		"": func(c *content) *ldaptest.Entry {
			return c.Add("CN=pc,"+staff, "objectClass", "user", "objectClass", "computer")
		},
	} {
		f := newFirm(t)
		other := &Runner{Pool: f.pool, Others: func() []adminapi.Member { return []adminapi.Member{{ID: "n1"}} }}
		other.Ask = func(context.Context, adminapi.Member) ([]adminapi.Directory, error) {
			return []adminapi.Directory{{Directory: "corp", LastRuns: f.Runs()["corp"]}}, nil
		}
		check := func(want string) {
			t.Helper()
			other.Hear(t.Context())
			for _, problem := range []error{f.Problem(), other.Problem()} {
				if (problem == nil) != (want == "") || !strings.Contains(fmt.Sprint(problem), want) {
					t.Errorf("health says %v, want %q", problem, want)
				}
			}
		}
		f.change(func(c *content) { c.Entry("Desk").Join(member(c)) })
		f.sync()
		check("")
		f.room("Research", event.Everyone, f.find("Traders"))
		check(words)
		f.change(func(c *content) { c.Entry("Traders").Leave(c.Entry("ben")) })
		f.stopped("no longer be in it")
		if words != "" {
			check(words)
		}
	}
}

func TestAccountKeepsOneOfItsAddresses(t *testing.T) {
	f := newFirm(t)
	for _, step := range []struct {
		mail []string
		want string
	}{
		{[]string{"nora@contoso.test"}, "nora"},
		{[]string{"a.nora@contoso.test", "Nora@contoso.test"}, "nora"},
		{[]string{"nora@contoso.test", "a.nora@contoso.test"}, "nora"},
		{[]string{"z.nora@contoso.test", "a.nora@contoso.test"}, "a.nora"},
	} {
		f.change(func(c *content) {
			c.Entry("cat").Set(sipAddress)
			c.Entry("cat").Set("mail", step.mail...)
		})
		if f.sync(); !f.pool.State().Enabled(user(step.want)) {
			t.Errorf("with %q there is no account %s", step.mail, step.want)
		}
	}
}

func TestFindingNobodyFails(t *testing.T) {
	f := newFirm(t)
	f.set(func(i *event.DirectoryInfo) { i.Filter = "(department=Slaes)" }, ldaptest.Password)
	f.refused("the filter leaves out all 3 people")

	f = newFirm(t)
	f.sync()
	f.change(func(c *content) {
		for _, name := range []string{"ann", "ben", "cat"} {
			c.Entry(name).Set("objectClass")
		}
	})
	f.refused("objectClass")
}

func TestUnknownStateIsInHealth(t *testing.T) {
	f := newFirm(t)
	f.sync()
	f.change(func(c *content) { c.Entry("cat").Set("userAccountControl") })
	f.sync()
	if problem := fmt.Sprint(f.Problem()); !strings.Contains(problem, "CN=cat,"+staff+" is disabled, because") {
		t.Error(problem)
	}
}

func TestUnavailableServerIsInHealth(t *testing.T) {
	f := newFirm(t)
	stopped, err := ldaptest.Start()
	if err != nil {
		t.Fatal(err)
	}
	stopped.Close()
	f.set(func(i *event.DirectoryInfo) { i.URL += " " + stopped.URL }, ldaptest.Password)
	if run := f.sync(); len(run.UnavailableServers) != 1 || !strings.Contains(fmt.Sprint(f.Problem()), stopped.URL) {
		t.Errorf("%q, %v", run.UnavailableServers, f.Problem())
	}
}

// Of two groups that contain each other, one is not nested in the other in the pool. Its unknown members count too.
func TestUnresolvedMemberInACycle(t *testing.T) {
	for denied, other := range map[string]string{"Desk": "Traders", "Traders": "Desk"} {
		f := newFirm(t)
		f.change(func(c *content) {
			c.Entry("Desk").Set("objectGUID", "0123456789abcdef") // the ids decide where the cycle is opened
			c.Entry("Traders").Set("objectGUID", "fedcba9876543210")
			c.Entry("Desk").Join(c.Entry("Traders"))
			c.Entry(other).Join(&ldaptest.Entry{DN: "CN=far,DC=other"})
		})
		f.sync()
		f.room("Research", event.Everyone, f.find(denied))
		if !strings.Contains(fmt.Sprint(f.Problem()), "CN=far,DC=other") {
			t.Errorf("%s is denied: %v", denied, f.Problem())
		}
	}
}

func TestOnlyBuiltInAccountsAreLeft(t *testing.T) {
	f := newFirm(t)
	f.change(func(c *content) {
		for i := range 12 {
			c.User(fmt.Sprint("service", i), base, "sn", "Service").Set(sipAddress)
		}
	})
	f.sync()
	f.change(func(c *content) {
		for _, name := range []string{"ann", "ben", "cat"} {
			c.Delete(c.Entry(name))
		}
	})
	code := f.refused("no accounts any more")
	if run, err := f.try(adminapi.SyncDirectory{Confirm: code}, false); err != nil || run.Stopped || run.Disabled != 3 {
		t.Errorf("%v, %+v", err, run)
	}
}

func TestMemberListedTwiceCountsOnce(t *testing.T) {
	f := newFirm(t)
	f.change(func(c *content) {
		c.Entry("ann").Set("uid", "ann")
		c.Entry("Desk").Set("memberUid", "ann")
	})
	run := f.sync()
	if got := run.Members; got.Total != 4 || got.Imported != run.Joined || got.Skipped != 1 ||
		!strings.Contains(got.Reasons[0].Reason, "listed twice") {
		t.Errorf("%d memberships: %+v", run.Joined, got)
	}
}

func TestUncountedEntriesAreInTheReport(t *testing.T) {
	f := newFirm(t)
	f.change(func(c *content) {
		c.SizeLimit = 10
		for i := range 10 {
			c.Add(fmt.Sprint("CN=printer", i, ",", staff), "objectClass", "printQueue")
		}
	})
	if run := f.sync(); run.Uncounted == "" || f.Runs()["corp"].Uncounted != run.Uncounted || f.Problem() != nil {
		t.Errorf("%+v, %v", run, f.Problem())
	}
}

func TestEntryWithTheAddressOfABotIsSkipped(t *testing.T) {
	f, bot := newFirm(t), event.UserInfo{Enabled: true, Bot: true}
	f.must(&chat.CreateUser{User: user("ann"), Info: bot})
	f.sync()
	if got, _ := f.pool.State().User(user("ann")); got.Info != bot || !f.pool.State().Enabled(user("cat")) {
		t.Errorf("after a sync, the bot is %+v, or the others are missing", got.Info)
	}
}
