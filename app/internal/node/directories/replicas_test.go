package directories

import (
	"fmt"
	"testing"
	"time"

	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/log/event"
)

func stamp(e *ldaptest.Entry, at string) { e.Set("modifyTimestamp", at) }

func (f *firm) setFilter(filter string) {
	f.set(func(i *event.DirectoryInfo) { i.Filter = filter }, ldaptest.Password)
}

// A server that is behind gives no access back, whatever has taken it away. When it has caught up, nothing is asked.
func TestLaggingReplicaGivesNothingBack(t *testing.T) {
	const february, march = "20240201120000Z", "20240301120000Z"
	inGroup := func(b bank) bool { return b.pool.State().Directory().Contains(b.find("Computed"), user("cat")) }
	enabled := func(b bank) bool { return b.joins(b.open, "cat") }
	group := func(c *content, values ...string) *ldaptest.Entry {
		return c.Add("CN=Computed,"+staff, append(values, "entryUUID", "00000000-0000-4000-8000-000000000077",
			"modifyTimestamp", longAgo)...)
	}
	changeCat := func(attribute, value string) func(*content) {
		return func(c *content) {
			c.Entry("cat").Set(attribute, value)
			stamp(c.Entry("cat"), march)
		}
	}
	for name, x := range map[string]struct {
		filter        string
		prepare, take func(*content)
		hasAccess     func(bank) bool
	}{
		"deleted": {"", func(*content) {}, func(c *content) { c.Delete(c.Entry("cat")) }, enabled},
		"filtered": {"(!(department=x))", func(c *content) { c.Entry("ann").Set("department", "y") },
			changeCat("department", "x"), enabled},
		"filtered by a group": {"(!(department=x))", func(c *content) { c.Entry("ann").Set("department", "y") },
			func(c *content) {
				c.Entry("cat").Set("department", "x") // like memberOf, without a new time of change
				c.Entry("Desk").Join(c.Entry("cat"))
				stamp(c.Entry("Desk"), march)
			}, enabled},
		"dynamic group": {"", func(c *content) {
			group(c, "objectClass", "groupOfURLs", "memberURL", "ldap:///"+base+"??sub?(department=deals)")
			c.Entry("cat").Set("department", "deals")
		}, func(c *content) {
			changeCat("department", "x")(c)
			stamp(c.Entry("Computed"), march) // so that its time seems to explain the change
		}, inGroup},
		"primary group": {"", func(c *content) {
			const sid513 = "\x01\x02\x00\x00\x00\x00\x00\x05\x15\x00\x00\x00\x01\x02\x00\x00"
			group(c, "objectClass", "group", "objectSid", sid513)
			c.Entry("cat").Set("primaryGroupID", "513")
		}, changeCat("primaryGroupID", "514"), inGroup},
	} {
		for _, usn := range []int{0, 1000} { // without and with the mark of a controller
			t.Run(fmt.Sprint(name, " ", usn), func(t *testing.T) {
				b := newBank(t)
				b.setFilter(x.filter)
				b.change(x.prepare)
				b.sync()
				var behind, current content
				b.change(func(c *content) {
					c.USN = usn
					stamp(c.Entry("cat"), february) // a change that the pool ignores
					behind = c.Clone()
					x.take(c)
					current = c.Clone()
				})
				b.sync()
				b.change(func(c *content) {
					c.USN, c.Entries = 0, behind.Entries
					if name == "dynamic group" {
						stamp(c.Entry("Computed"), march)
					}
					disable(c.Entry("locked"))
				})
				for range 2 {
					if b.stopped("older copy"); x.hasAccess(b) || b.joins(b.open, "locked") {
						t.Fatal("cat has access again, or the leaver is still in")
					}
				}
				b.change(func(c *content) {
					c.USN, c.Entries = usn, current.Entries
					disable(c.Entry("locked"))
				})
				if b.sync(); x.hasAccess(b) {
					t.Error("cat has access again")
				}
			})
		}
	}
}

func TestReturnersRaiseNoAlarm(t *testing.T) {
	for _, usn := range []int{0, 1000} {
		b := newBank(t)
		var whole content
		b.change(func(c *content) {
			c.USN = usn
			c.Entry("cat").Set("department", "x")
			whole = c.Clone()
			c.Delete(c.Entry("deleted"))
		})
		b.setFilter("(!(department=x))")
		b.sync()
		b.setFilter("")
		b.change(func(c *content) {
			c.Entries = whole.Entries
			if usn == 0 { // a controller's mark shows that it is no older copy
				stamp(c.Entry("deleted"), time.Now().UTC().Format("20060102150405Z"))
			}
		})
		if run := b.sync(); run.Enabled != 2 {
			t.Errorf("%+v", run)
		}
	}
}
