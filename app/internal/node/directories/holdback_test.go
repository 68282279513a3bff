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

const (
	sipAddress = "msRTCSIP-PrimaryUserAddress"
	branch     = "OU=Branch," + base
	longAgo    = "20240101120000Z"
)

func disable(e *ldaptest.Entry) { e.Set("userAccountControl", "514") }

// spoilState makes a sync disable an account as a precaution.
func spoilState(e *ldaptest.Entry) { e.Set("userAccountControl", "no number") }

// six returns the entries u0 to u5.
func six(c *content) (entries []*ldaptest.Entry) {
	for i := range 6 {
		entries = append(entries, c.Entry(fmt.Sprint("u", i)))
	}
	return entries
}

// bank is a firm with more: u0 to u5 in the unit Branch, each alone in a group; a barrier between Banking (u0 to u5,
// mover) and Research; the denied group Outside (contractor); and the group Project.
type bank struct {
	*firm
	open, project, deals event.RoomID
}

func newBank(t *testing.T) bank {
	b := bank{firm: newFirm(t)}
	b.change(func(c *content) {
		c.Unit("Branch", base)
		for i := range 6 {
			c.Group(fmt.Sprint("g", i), staff, c.User(fmt.Sprint("u", i), branch))
		}
		c.Group("Banking", staff, append(six(c), c.User("mover", staff))...)
		c.Group("Research", staff, c.User("analyst", staff))
		c.Group("Outside", staff, c.User("contractor", staff))
		c.Group("Project", staff, c.User("quitter", staff), c.User("suspect", staff), c.Entry("cat"))
		c.User("locked", staff)
		c.User("deleted", staff)
		for _, e := range c.Entries {
			e.Set("modifyTimestamp", longAgo)
		}
	})
	b.sync()
	b.open = b.room("Open", event.Everyone, b.find("Outside"))
	b.project, b.deals = b.room("Plans", b.find("Project")), b.room("Deals", b.find("Banking"))
	b.must(&chat.SetWall{Info: event.WallInfo{Name: "wall", A: b.find("Banking"), B: b.find("Research")}})
	return b
}

func (b bank) joins(room event.RoomID, name string) bool {
	return b.pool.State().Rights(room, user(name)).Join
}

// stopped makes a sync that must stop with a question.
func (f *firm) stopped(question string) adminapi.DirectoryRun {
	f.t.Helper()
	run, err := f.try(adminapi.SyncDirectory{}, false)
	if err != nil || !run.Stopped || !strings.Contains(fmt.Sprint(f.Problem()), question) {
		f.t.Fatalf("want the question %q: %v, %v, %+v", question, err, f.Problem(), run)
	}
	return run
}

// A pending question of each kind holds back its own changes, and no others that take access away.
func TestRemovingAccessNeverWaits(t *testing.T) {
	inDeals := func(b bank) bool { return b.joins(b.deals, "u0") && b.joins(b.deals, "u5") }
	// restoreAnn enables ann again, by an entry that is older than the pool's.
	restoreAnn := func(_ bank, c *content) {
		c.Entry("ann").Set("userAccountControl", "512")
		c.Entry("ann").Set("modifyTimestamp", "20240102120000Z")
	}
	annIsOut := func(b bank) bool { return !b.joins(b.open, "ann") }
	for _, x := range []struct {
		name, question string
		upset          func(bank, *content)
		isHeld         func(bank) bool
		waits          string // changes that cannot be told from those in question
	}{
		{"vanished unit", "6 accounts would be disabled", func(_ bank, c *content) {
			for _, e := range append(six(c), c.Entry("Branch")) {
				c.Delete(e)
			}
		}, inDeals, ""},
		{"unknown states", "6 accounts would be disabled", func(_ bank, c *content) {
			for _, e := range six(c) {
				spoilState(e)
			}
		}, inDeals, ""},
		{"emptied groups", "6 groups would lose", func(_ bank, c *content) {
			for i := range 6 {
				c.Entry(fmt.Sprint("g", i)).Set("member")
			}
		}, func(b bank) bool { return b.pool.State().Directory().Contains(b.find("g0"), user("u0")) }, ""},
		{"mass rename", "6 accounts would get a new address", func(_ bank, c *content) {
			for i, e := range six(c) {
				e.Set(sipAddress, fmt.Sprintf("sip:new%d@contoso.test", i))
			}
		}, inDeals, ""},
		{"out of a denied group", "no longer be in it", func(_ bank, c *content) {
			c.Entry("Outside").Leave(c.Entry("contractor"))
		}, func(b bank) bool { return !b.joins(b.open, "contractor") }, ""},
		{"onto both sides", "would take rooms from 6 people", func(_ bank, c *content) {
			c.Entry("Research").Join(six(c)...)
		}, inDeals, ""},
		{"onto no side", "6 people would be on no side", func(_ bank, c *content) {
			c.Entry("Banking").Set("member", c.Entry("mover").DN)
		}, inDeals, ""},
		{"imported account", "entries with other names", func(b bank, c *content) {
			info := event.UserInfo{ID: event.MakeUserID("U1"), DisplayName: "Somebody Else"}
			b.must(&chat.CreateUser{User: user("twin"), Info: info})
			c.User("twin", staff)
		}, func(b bank) bool {
			u, _ := b.pool.State().User(user("twin"))
			return u.Info.Origin == event.Origin{}
		}, ""},
		{"older entry", "older copy of these entries", restoreAnn, annIsOut, ""},
		{"restored controller", "restored from an older copy", func(b bank, c *content) {
			restoreAnn(b, c)
			c.Invocation = "fedcba9876543210"
		}, annIsOut, "newcomer"},
	} {
		t.Run(x.name, func(t *testing.T) {
			b := newBank(t)
			b.change(func(c *content) {
				disable(c.Entry("ann"))
				c.Entry("ann").Set("modifyTimestamp", "20240103120000Z")
			})
			b.sync()
			b.change(func(c *content) { x.upset(b, c) })
			code := b.stopped(x.question).Confirm
			b.change(func(c *content) {
				disable(c.Entry("locked"))
				c.Delete(c.Entry("deleted"))
				c.Entry("Project").Leave(c.Entry("quitter"))
				c.Entry("Outside").Join(c.Entry("suspect"))
				c.Entry("Banking").Leave(c.Entry("mover"))
				c.Entry("Research").Join(c.Entry("mover"))
				c.User("newcomer", staff)
			})
			at := b.pool.State().Offset()
			foreseen, err := b.try(adminapi.SyncDirectory{}, true)
			if err != nil || foreseen.Confirm != code || b.pool.State().Offset() != at {
				t.Fatalf("what if: %v, %+v", err, foreseen)
			}
			run := b.stopped(x.question)
			if run.Confirm != code || run.Meanwhile.Changed != int(run.Offset-at) || run.Meanwhile.Left == 0 {
				t.Errorf("the code was %s; after event %d: %+v, %+v", code, at, run, run.Meanwhile)
			}
			for name, room := range map[string]event.RoomID{"locked": b.open, "deleted": b.open, "suspect": b.open,
				"quitter": b.project, "mover": b.deals} {
				if b.joins(room, name) {
					t.Errorf("%s has not lost access", name)
				}
			}
			if b.joins(b.open, "newcomer") == (x.waits == "newcomer") {
				t.Errorf("the newcomer has an account: %t", b.joins(b.open, "newcomer"))
			}
			if again := b.stopped(x.question); again.Confirm != code || again.Meanwhile != nil || !x.isHeld(b) {
				t.Errorf("the change in question is not held back: %+v", again)
			}
			b.sync(code)
			if x.isHeld(b) || b.Problem() != nil {
				t.Errorf("the confirmed change is not applied: %v", b.Problem())
			}
		})
	}
}

func TestExplicitDisablingNeverWaits(t *testing.T) {
	b := newBank(t)
	b.change(func(c *content) {
		for _, e := range six(c) {
			disable(e)
		}
		c.Entry("Outside").Leave(c.Entry("contractor"))
	})
	run := b.stopped("no longer be in it")
	if len(run.Questions) != 1 || run.Meanwhile.Disabled != 6 || b.joins(b.deals, "u0") {
		t.Errorf("%+v, %+v", run, run.Meanwhile)
	}
}

func TestExplicitDisablingNeverWaitsBehindAFilter(t *testing.T) {
	b := newBank(t)
	b.setFilter("(!(userAccountControl=514))")
	b.change(func(c *content) {
		for _, e := range six(c) {
			disable(e)
		}
	})
	if run := b.sync(); run.Disabled != 6 || b.joins(b.deals, "u0") {
		t.Errorf("%+v", run)
	}
}

// Many new accounts would make a mass disabling look small to the next sync.
func TestNewcomersDoNotAnswerAQuestion(t *testing.T) {
	b := newBank(t)
	b.change(func(c *content) {
		for _, e := range six(c) {
			c.Delete(e)
		}
		disable(c.Entry("locked"))
		for i := range 60 {
			c.User(fmt.Sprint("new", i), staff)
		}
	})
	code := b.stopped("6 accounts would be disabled").Confirm
	again := b.stopped("6 accounts would be disabled")
	if again.Confirm != code || !b.joins(b.deals, "u0") || b.joins(b.open, "locked") {
		t.Fatal("the question has changed, or the leaver is still in")
	}
	if run := b.sync(code); run.Created != 60 || run.Disabled != 6 {
		t.Errorf("%+v", run)
	}
}

// Somebody whose old group is in question must not combine it with a new one.
func TestOldAndNewGroupsDoNotAddUp(t *testing.T) {
	for _, newGroup := range []string{"Project", "Research"} { // the second is a side, which is usually joined at once
		b := newBank(t)
		category := b.must(&chat.CreateCategory{Info: event.CategoryInfo{Name: "Both",
			Allowed: []event.Principal{event.Everyone}}}).Category
		room := b.must(&chat.CreateRoom{Info: event.RoomInfo{Name: "Neither", Category: category},
			Access: []event.Access{{Principal: b.find(newGroup), Role: event.RoleMember}}}).Room
		b.must(&chat.ChangeCategory{ID: category, Info: event.CategoryInfo{Name: "Both",
			Allowed: []event.Principal{b.find("Outside")}}})
		b.change(func(c *content) {
			c.Entry("Outside").Leave(c.Entry("contractor"))
			c.Entry(newGroup).Join(c.Entry("contractor"))
		})
		b.stopped("no longer be in it")
		if b.joins(room, "contractor") {
			t.Errorf("the contractor is in Outside and in %s", newGroup)
		}
	}
}

// An older copy lacks the people who came later. Repairing the directory ends the question.
func TestOlderCopyLacksNewcomers(t *testing.T) {
	b := newBank(t)
	var old, current content
	b.change(func(c *content) {
		old = c.Clone()
		c.User("late", staff, "modifyTimestamp", "20240105120000Z")
		c.Entry("Project").Join(c.Entry("ben"))
		c.Entry("Project").Set("modifyTimestamp", "20240105120000Z")
		current = c.Clone()
	})
	b.sync()
	b.change(func(c *content) { c.Entries = old.Entries })
	b.refused("older copy")
	b.change(func(c *content) { c.Entries = current.Entries })
	if run := b.sync(); run.Changed != 0 {
		t.Errorf("%+v", run)
	}
}

func TestDisabledPersonDoesNotEscapeADenial(t *testing.T) {
	const agency = "OU=Agency," + base
	for denied, escape := range map[string]func(*content){
		"domain:agency.test": func(c *content) { c.Entry("temp").Set(sipAddress, string(user("temp"))) },
		"Temps":              func(c *content) { c.Delete(c.Entry("Temps")) },
		"External":           func(c *content) { c.Entry("External").Leave(c.Entry("Temps")) },
		agency: func(c *content) {
			c.Move(c.Entry("temp"), "CN=temp,"+staff)
			c.Delete(c.Entry("Agency"))
		},
	} {
		t.Run(denied, func(t *testing.T) {
			const temp = "sip:temp@agency.test"
			f := newFirm(t)
			f.change(func(c *content) {
				c.Unit("Agency", base)
				c.Group("External", staff, c.Group("Temps", staff, c.User("temp", agency)))
				c.Entry("temp").Set(sipAddress, temp)
			})
			f.sync()
			room := f.room("Open", event.Everyone, f.find(denied))
			f.change(func(c *content) {
				disable(c.Entry("temp"))
				escape(c)
			})
			f.stopped("no longer be in it")
			if f.pool.State().Enabled(temp) {
				t.Error("disabling waits for the confirmation")
			}
			f.change(func(c *content) { c.Entry("temp").Set("userAccountControl", "512") })
			f.stopped("no longer be in it")
			f.admits(room, "ann ben cat")
		})
	}
}
