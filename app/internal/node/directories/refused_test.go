package directories

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/projections/chat/directory/plan"
)

// nestTooDeeply adds the group Inner, which has ann and is in more groups than a pool allows.
func nestTooDeeply(c *content) {
	inner := c.Group("Inner", staff, c.Entry("ann"))
	for _, name := range []string{"Left", "Right"} {
		half := c.Group(name, staff, inner)
		for i := range plan.MaxGroupsOf / 2 {
			c.Group(fmt.Sprint(name, i), staff, half)
		}
	}
}

func TestRefusedSyncStillDisablesLeavers(t *testing.T) {
	b := newBank(t)
	b.admits(b.open, "ann ben cat deleted locked quitter suspect")
	b.change(func(c *content) {
		nestTooDeeply(c)
		disable(c.Entry("locked"))
		c.Delete(c.Entry("deleted"))
		c.User("newcomer", staff)
		c.Entry("Outside").Leave(c.Entry("contractor"))
	})
	const failure = "and disables leavers: the pool cannot take"
	for _, whatIf := range []bool{true, false} {
		run, err := b.try(adminapi.SyncDirectory{Force: true}, whatIf)
		if !strings.Contains(fmt.Sprint(err), failure) || run.Meanwhile == nil || run.Meanwhile.Disabled != 2 {
			t.Fatalf("what if: %t: %v, %+v", whatIf, err, run.Meanwhile)
		}
		if b.joins(b.open, "locked") != whatIf {
			t.Fatalf("what if: %t, but the leaver may join: %t", whatIf, !whatIf)
		}
	}
	b.admits(b.open, "ann ben cat quitter suspect")
	b.refused(failure)

	b.change(func(c *content) {
		c.Entry("Right").Leave(c.Entry("Inner"))
		c.Entry("Outside").Join(c.Entry("contractor"))
	})
	b.sync()
	b.admits(b.open, "ann ben cat newcomer quitter suspect")
}

func TestRefusedSyncMakesNoMassDisabling(t *testing.T) {
	b := newBank(t)
	b.change(func(c *content) {
		nestTooDeeply(c)
		for _, entry := range six(c) {
			spoilState(entry)
		}
	})
	b.refused("6 of the leavers will stay enabled")
	b.change(func(c *content) { c.Entry("Right").Leave(c.Entry("Inner")) })
	b.stopped("6 accounts would be disabled")
}

func TestOlderCopyUndoesNoPartialSync(t *testing.T) {
	const march = "20240301120000Z"
	obstacles := map[string]func(*content){
		"refusal":  nestTooDeeply,
		"question": func(c *content) { c.Entry("Outside").Leave(c.Entry("contractor")) },
	}
	departures := map[string]func(*content){
		"deleted": func(c *content) { c.Delete(c.Entry("cat")) },
		"disabled": func(c *content) {
			disable(c.Entry("cat"))
			stamp(c.Entry("cat"), march)
		},
		"filtered by a group": func(c *content) {
			c.Entry("cat").Set("department", "x") // like memberOf, without a new time of change
			c.Entry("Desk").Join(c.Entry("cat"))
			stamp(c.Entry("Desk"), march)
		},
	}
	for obstacle, obstruct := range obstacles {
		for departure, depart := range departures {
			t.Run(obstacle+" "+departure, func(t *testing.T) {
				b := newBank(t)
				b.setFilter("(!(department=x))")
				var older content
				b.change(func(c *content) {
					c.USN = 0 // a server without the marks of Active Directory
					c.Entry("ann").Set("department", "y")
					older = c.Clone()
					obstruct(c)
					depart(c)
				})
				if run, err := b.try(adminapi.SyncDirectory{}, false); run.Meanwhile == nil {
					t.Fatalf("no partial sync: %v, %+v", err, run)
				}
				b.change(func(c *content) { c.Entries = older.Entries })
				b.stopped("older copy")
				if b.joins(b.open, "cat") {
					t.Error("the leaver has access again")
				}
			})
		}
	}
}

func TestUnitOfALeaverOfARefusedSyncIsRemovedLater(t *testing.T) {
	f := newFirm(t)
	f.change(func(c *content) {
		c.Unit("Branch", base)
		c.User("leaver", branch)
	})
	f.sync()
	unit := f.pool.State().Directory().User(user("leaver")).Info.Unit
	f.change(func(c *content) {
		nestTooDeeply(c)
		c.Delete(c.Entry("leaver"))
	})
	if run, err := f.try(adminapi.SyncDirectory{}, false); err == nil || run.Meanwhile == nil {
		t.Fatalf("%v, %+v", err, run)
	}
	f.change(func(c *content) {
		c.Entry("Right").Leave(c.Entry("Inner"))
		c.Delete(c.Entry("Branch"))
	})
	f.sync()
	if unit == "" || f.pool.State().Directory().Unit(unit) != nil {
		t.Errorf("the unit %q has not been removed", unit)
	}
}

func TestRefusedSyncRecordsAChangedPassword(t *testing.T) {
	f := newFirm(t)
	f.sync()
	f.change(func(c *content) {
		nestTooDeeply(c)
		c.Entry("cat").Set("pwdChangedTime", time.Now().Add(-time.Hour).UTC().Format("20060102150405Z"))
	})
	_, err := f.try(adminapi.SyncDirectory{}, false)
	if origin := f.pool.State().Directory().User(user("cat")).Info.Origin; err == nil || origin.PasswordChanged == 0 {
		t.Errorf("%v, %+v", err, origin)
	}
	f.refused("and disables leavers")
}

func TestSyncStartsAgainIfItsSettingsChangeDuringTheRead(t *testing.T) {
	f := newFirm(t)
	changeSettings := sync.OnceFunc(func() { f.setFilter("(objectClass=*)") })
	run, err := f.Sync(t.Context(), f.name, root, adminapi.SyncDirectory{}, false, func(phase string, _ int) {
		if phase == "read" {
			changeSettings()
		}
	})
	if source, _ := f.pool.State().Source(f.name); err != nil || run.Created == 0 || source.Info.Filter == "" {
		t.Errorf("%v, %+v", err, run)
	}
}

func TestHeldBackAccountRecordsItsChangedPassword(t *testing.T) {
	for name, obstruct := range map[string]func(*content){"stopped": func(*content) {}, "refused": nestTooDeeply} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t)
			b.change(func(c *content) {
				obstruct(c)
				for _, entry := range six(c) {
					spoilState(entry)
				}
				c.Entry("u0").Set("pwdChangedTime", time.Now().Add(-time.Hour).UTC().Format("20060102150405Z"))
			})
			run, err := b.try(adminapi.SyncDirectory{}, false)
			origin := b.pool.State().Directory().User(user("u0")).Info.Origin
			if origin.Off || origin.PasswordChanged == 0 {
				t.Fatalf("%+v after %q, %v", origin, run.Questions, err)
			}
			b.refused("confirm")
		})
	}
}
