package ldapread

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-ldap/ldap/v3"

	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/internal/admin/dirimport"
	"parley/internal/base/ldapconn"
	"parley/log/event"
)

const base = ldaptest.Base

func serve(t *testing.T, fill func(*ldaptest.Content)) (*ldaptest.Server, *event.DirectoryInfo) {
	t.Helper()
	server, err := ldaptest.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Close)
	server.Change(fill)
	return server, &event.DirectoryInfo{URL: server.URL, CA: server.CA, BindDN: ldaptest.BindDN, Base: base}
}

func read(t *testing.T, info *event.DirectoryInfo) (*dirimport.Listing, error) {
	return Read(t.Context(), info, ldaptest.Password, func(int) error { return nil })
}

func mustRead(t *testing.T, info *event.DirectoryInfo) *dirimport.Listing {
	t.Helper()
	list, err := read(t, info)
	if err != nil {
		t.Fatal(err)
	}
	return list
}

func wantError(t *testing.T, err error, words ...string) {
	t.Helper()
	for _, word := range words {
		if err == nil || !strings.Contains(err.Error(), word) {
			t.Errorf("no %q in %v", word, err)
		}
	}
}

// hide hides an attribute of the entries whose names begin with a prefix.
func hide(server *ldaptest.Server, attribute, prefix string) {
	server.Change(func(c *ldaptest.Content) {
		c.Hides = func(e *ldaptest.Entry, name string) bool {
			return strings.EqualFold(name, attribute) && strings.HasPrefix(e.DN, prefix)
		}
	})
}

func names(objects []*dirimport.Object) string {
	var all []string
	for _, o := range objects {
		all = append(all, o.Name)
	}
	return strings.Join(all, " ")
}

func fillDomain(c *ldaptest.Content) {
	c.Capabilities = []string{capabilityDomain}
	for i := range 3 {
		c.User(fmt.Sprint("u", i), base, "accountExpires", "0", "primaryGroupID", "513")
	}
}

// fillPOSIX makes people whose names begin with CN=u, and a posixGroup without any.
func fillPOSIX(people int) func(*ldaptest.Content) {
	return func(c *ldaptest.Content) {
		for i := range people {
			c.Add(fmt.Sprint("CN=u", i, ",", base), "objectClass", "posixAccount", "objectClass", "shadowAccount",
				"entryUUID", fmt.Sprintf("00000000-0000-4000-8000-%012d", i), "mail", fmt.Sprint("u", i, "@x.test"),
				"gidNumber", "100", "employeeType", fmt.Sprint("t", i%2))
		}
		c.Add("CN=unix,"+base, "objectClass", "posixGroup", "gidNumber", "5000")
	}
}

func TestHiddenState(t *testing.T) {
	posix := []string{"pwdEndTime", "pwdAccountLockedTime", "shadowExpire", "gidNumber"}
	for _, c := range []struct {
		fill       func(*ldaptest.Content)
		attributes []string
	}{
		{fillDomain, []string{"userAccountControl", "accountExpires", "primaryGroupID"}},
		{fillPOSIX(3), posix},
		{fillPOSIX(sampleSize + 10), posix},
	} {
		server, info := serve(t, c.fill)
		for _, attribute := range c.attributes {
			hide(server, attribute, "CN=u")
			_, err := read(t, info)
			wantError(t, err, "may not read "+attribute+" of", "CN=u0,")
			wantError(t, Try(t.Context(), info, ldaptest.Password), "may not read "+attribute+" of")

			hide(server, attribute, "CN=u1,")
			off := slices.DeleteFunc(mustRead(t, info).Accounts, func(o *dirimport.Object) bool { return !o.Off })
			advice := attribute + ". " + dirimport.PermissionFor(attribute)
			if names(off) != "u1" || off[0].StateHidden != attribute || !strings.HasSuffix(off[0].Fault, advice) {
				t.Errorf("%s of u1 is hidden, and %q are disabled", attribute, names(off))
			}
		}
	}
}

func TestAttributesThatServersLackAreNotHidden(t *testing.T) {
	for name, fill := range map[string]func(*ldaptest.Content){
		"OpenLDAP without a password policy": func(c *ldaptest.Content) {
			fillPOSIX(3)(c)
			c.Unknown = []string{"pwdaccountlockedtime", "pwdstarttime", "pwdendtime"}
		},
		"AD LDS": func(c *ldaptest.Content) {
			c.Capabilities = []string{capabilityLDS}
			c.User("ann", base).Set("userAccountControl")
		},
	} {
		_, info := serve(t, fill)
		if first := mustRead(t, info).Accounts[0]; first.Off {
			t.Errorf("%s: %s", name, first.Fault)
		}
	}
}

func TestHiddenMembers(t *testing.T) {
	server, info := serve(t, func(c *ldaptest.Content) {
		fillDomain(c)
		desk := c.Group("desk", base, c.Entry("u1"))
		c.Entry("u1").Set("memberOf", desk.DN)
		c.Add("CN=names,"+base, "objectClass", "groupOfNames", "member", c.Entry("u2").DN)
		c.Group("empty", base)
		c.Add("CN=nobody,"+base, "objectClass", "groupOfNames")
		desk.Set("objectSid", "S-1-5-21-1-2-3-1200")
		c.Entry("empty").Set("objectSid", "S-1-5-21-1-2-3-1201")
	})
	hide(server, "member", "CN=desk,")
	groups := mustRead(t, info).Groups
	hidden := []dirimport.SkippedMember{{Value: "member", Reason: dirimport.MembersHidden}}
	if names(groups[0].Members) != "u1" || !slices.Equal(groups[0].SkippedMembers, hidden) {
		t.Errorf("desk has %q and %v", names(groups[0].Members), groups[0].SkippedMembers)
	}
	hide(server, "member", "CN=names,")
	groups = mustRead(t, info).Groups
	ofEmptyGroups := slices.Concat(groups[2].SkippedMembers, groups[3].SkippedMembers)
	if !slices.Equal(groups[1].SkippedMembers, hidden) || len(ofEmptyGroups) > 0 {
		t.Errorf("%v, %v, %v", groups[1].SkippedMembers, groups[2].SkippedMembers, groups[3].SkippedMembers)
	}
}

func TestDynamicGroups(t *testing.T) {
	server, info := serve(t, func(c *ldaptest.Content) {
		fillPOSIX(4)(c)
		c.Unknown = []string{"employetyp"}
		c.Add("CN=dynamic,"+base, "objectClass", "groupOfURLs")
	})
	const unresolved = "unresolved"
	for memberURL, want := range map[string]string{
		"ldap:///" + base + "??sub?(employeeType=t1)":       "u1 u3",
		"ldap:///" + base + "??SUB?%28employeeType%3Dt0%29": "u0 u2",
		"ldap:///" + base + "??sub?(employeeType=none)":     "",
		"ldap:///CN=u2," + base:                             "u2",

		"ldap:///" + base + "??sub?(employeTyp=t1)":            unresolved,
		"ldap:///OU=gone," + base + "??sub?(employeeType=t1)":  unresolved,
		"ldap:///" + base + "??sub?(employeeType=t1":           unresolved,
		"ldap:///" + base + "?mail?sub?(employeeType=t1)":      unresolved,
		server.URL + "/" + base + "??sub?(employeeType=t1)":    unresolved,
		"ldap:///" + base + "??sub?(employeeType=t1)?!x-chain": unresolved,
	} {
		server.Change(func(c *ldaptest.Content) { c.Entry("dynamic").Set("memberURL", memberURL) })
		group := mustRead(t, info).Groups[1]
		got := names(group.Members)
		if slices.ContainsFunc(group.SkippedMembers, dirimport.SkippedMember.Unresolved) {
			got += unresolved
		}
		if got != want {
			t.Errorf("%s: %q, want %q", memberURL, got, want)
		}
	}
}

func TestFilterAndAddressSettings(t *testing.T) {
	_, info := serve(t, fillPOSIX(4))
	info.Filter = "(employeeType=t1)"
	if list := mustRead(t, info); names(list.Accounts) != "u1 u3" || names(list.Groups) != "unix" {
		t.Errorf("%q and %q", names(list.Accounts), names(list.Groups))
	}
	if err := Try(t.Context(), info, ldaptest.Password); err != nil {
		t.Error(err)
	}
	info.AddressFrom = []string{"mial"}
	wantError(t, Try(t.Context(), info, ldaptest.Password), "has an address in mial", "CN=u1,")
	info.AddressFrom, info.Filter = nil, "(employeeType=t9)"
	wantError(t, Try(t.Context(), info, ldaptest.Password), "matches nobody")
}

func TestReadBeginsAgainAtTheNextServer(t *testing.T) {
	_, info := serve(t, func(c *ldaptest.Content) {
		c.Page = 2
		c.User("stale", base)
		fillDomain(c)
		c.Before = func(_ *ldaptest.Content, searches int) int {
			if searches == 2 {
				return ldaptest.Cut
			}
			return 0
		}
	})
	second, _ := serve(t, fillDomain)
	info.URL += " " + second.URL
	info.CA += second.CA
	if list := mustRead(t, info); names(list.Accounts) != "u0 u1 u2" || list.Entries != 4 {
		t.Errorf("%q of %d entries", names(list.Accounts), list.Entries)
	}
}

func TestNegatedFilter(t *testing.T) {
	server, info := serve(t, func(c *ldaptest.Content) {
		fillDomain(c)
		c.HiddenIsEmpty = true
		reader := c.User("reader", base, "accountExpires", "0", "primaryGroupID", "513", "employeeType", "service")
		c.Entry("u1").Set("employeeType", "extern")
		guests := c.Group("guests", base, c.Entry("u1"), c.Entry("u2"), c.Group("empty", base), reader)
		for _, name := range []string{"u1", "u2", "reader"} {
			c.Entry(name).Set("memberOf", guests.DN)
		}
	})
	const notGuests = "(!(memberOf=CN=guests," + base + "))"
	for _, c := range []struct{ filter, hidden, from, doubt string }{
		{filter: "(!(employeeType=extern))"},
		{filter: "(!(employeeType=nobody))"},
		{filter: "(!(!(title=*)))"},
		{filter: "(|(displayName=u0)(title=x))"},
		{filter: notGuests},
		{filter: "(!(memberOf=CN=empty," + base + "))", hidden: "memberOf", from: "CN="},
		{"(!(employeeType=extern))", "employeeType", "CN=u", "no user shows employeeType"},
		{"(&(displayName=*)(!(|(displayName=x)(employeeType=*))))", "employeeType", "CN=u", "shows employeeType"},
		{filter: "(|(displayName=u0)(!(title:1.2.3:=x)))", doubt: "no user shows title"},
		{filter: "(|(displayName=u0)(!(title=x*)))", doubt: "no user shows title"},
		{notGuests, "memberOf", "CN=u", `member "CN=u1,`},
		{notGuests, "memberOf", "CN=u2,", `member "CN=u2,`},
		{filter: "(!(memberOf=CN=gone," + base + "))", doubt: "that group does not exist"},
	} {
		info.Filter = c.filter
		hide(server, c.hidden, c.from)
		doubt := mustRead(t, info).FilterDoubt
		if (doubt == "") != (c.doubt == "") || !strings.Contains(doubt, c.doubt) {
			t.Errorf("%+v: %q", c, doubt)
		}
		if c.doubt != "" {
			wantError(t, Try(t.Context(), info, ldaptest.Password), c.doubt)
		}
	}

	_, info = serve(t, fillPOSIX(2)) // this server tells that an attribute is empty
	info.Filter = "(!(title=extern))"
	if err := Try(t.Context(), info, ldaptest.Password); err != nil || mustRead(t, info).FilterDoubt != "" {
		t.Errorf("a false alarm: %v", err)
	}
}

func fillDynamic(c *ldaptest.Content) {
	fillPOSIX(4)(c)
	c.Add("CN=dynamic,"+base, "objectClass", "groupOfURLs", "memberURL", "ldap:///"+base+"??sub?(employeeType=t1)")
}

func TestMemberURLWithAnAttributeHiddenForOnePerson(t *testing.T) {
	server, info := serve(t, fillDynamic)
	hide(server, "employeeType", "CN=u3")
	for listedByServer, want := range map[string]bool{"": true, "u1": true, "u1 u3": false} {
		server.Change(func(c *ldaptest.Content) {
			c.Entry("dynamic").Set("member")
			for name := range strings.FieldsSeq(listedByServer) {
				c.Entry("dynamic").Join(c.Entry(name))
			}
		})
		skipped := mustRead(t, info).Groups[1].SkippedMembers
		if slices.ContainsFunc(skipped, dirimport.SkippedMember.Unresolved) != want {
			t.Errorf("the server lists %q: skipped %+v, want an incomplete group: %t", listedByServer, skipped, want)
		}
	}
}

func TestRefusedMemberURL(t *testing.T) {
	const searchesOfURL = 3 // for members, for all people, and for those who can be searched
	const searchesAfter = 1 // for the mark
	server, info := serve(t, fillDynamic)
	last := 0
	server.Change(func(c *ldaptest.Content) {
		c.Before = func(_ *ldaptest.Content, searches int) int {
			last = searches
			return 0
		}
	})
	mustRead(t, info)
	for before := range searchesOfURL {
		for code, endsRead := range map[int]bool{
			ldap.LDAPResultAdminLimitExceeded: false, ldap.LDAPResultSizeLimitExceeded: false,
			ldap.LDAPResultTimeLimitExceeded: false, ldap.LDAPResultUnwillingToPerform: false,
			ldap.LDAPResultBusy: true, ldaptest.Cut: true,
		} {
			server.Change(func(c *ldaptest.Content) {
				c.Before = func(_ *ldaptest.Content, searches int) int {
					if searches == last-searchesAfter-before {
						return code
					}
					return 0
				}
			})
			list, err := read(t, info)
			if (err != nil) != endsRead {
				t.Fatalf("code %d: %v", code, err)
			}
			if !endsRead && !slices.ContainsFunc(list.Groups[1].SkippedMembers, dirimport.SkippedMember.Unresolved) {
				t.Errorf("code %d: the group seems complete", code)
			}
		}
	}
}

// The work for a memberURL does not depend on the accounts that were read, and its members count as values.
func TestMemberURLNeedsNoAccounts(t *testing.T) {
	server, info := serve(t, fillDynamic)
	err := servers(info, ldaptest.Password, time.Minute).Use(t.Context(), func(c *ldapconn.Conn) error {
		r := newReader(c, info, func(int) error { return nil })
		r.values = maxValues - 1
		_, _, err := r.evaluate("ldap:///"+base+"??sub?(employeeType=t1)", nil)
		wantError(t, err, "values; choose a smaller base")

		hide(server, "employeeType", "CN=u")
		r = newReader(c, info, r.paged)
		_, incomplete, err := r.evaluate("ldap:///"+base+"??sub?(employeeType=t1)", nil)
		if incomplete != dirimport.HiddenInMemberURL {
			t.Error("the hidden attribute is not noticed")
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

func TestSizeLimit(t *testing.T) {
	const people = sampleSize + 10
	server, info := serve(t, func(c *ldaptest.Content) {
		for i := range people {
			c.Add(fmt.Sprint("CN=u", i, ",", base), "objectClass", "person", "mail", fmt.Sprint("u", i, "@x.test"),
				"entryUUID", fmt.Sprintf("00000000-0000-4000-8000-%012d", i))
			c.Add(fmt.Sprint("CN=host", i, ",", base), "objectClass", "device")
		}
		c.Add("CN=all,"+base, "objectClass", "groupOfNames", "member", "CN=u0,"+base, "member", "CN=host0,"+base)
		c.Page = 7
	})
	info.Filter = "(!(mail=u1@x.test))"
	if list := mustRead(t, info); list.Uncounted != "" || list.Entries != 2*people+2 {
		t.Errorf("%d entries: %s", list.Entries, list.Uncounted)
	}
	server.Change(func(c *ldaptest.Content) { c.SizeLimit = people + 1 })
	list := mustRead(t, info)
	if list.Uncounted == "" || list.Entries != people+1 || len(list.Accounts) != people-1 {
		t.Errorf("%d accounts in %d entries: %s", len(list.Accounts), list.Entries, list.Uncounted)
	}
	if all := list.Groups[0]; names(all.Members) != "u0" || all.SkippedMembers[0].Reason != dirimport.NotRead {
		t.Errorf("%q and %v", names(all.Members), all.SkippedMembers)
	}
	server.Change(func(c *ldaptest.Content) { c.SizeLimit = people })
	_, err := read(t, info)
	wantError(t, err, "Raise the server's size limit")
}
