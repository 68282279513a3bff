package chat

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat/policy"
	"parley/projections/chat/roles"
)

// covered makes Trading the only category, with direct conversations, a hold, a feed and a minimum retention.
func (o *office) covered() {
	general, _ := o.s.CategoryByName("General")
	o.must(admin, &RemoveCategory{ID: general.ID})
	o.must(admin, o.edit(o.cat, func(i *event.CategoryInfo) {
		i.Direct = true
		i.KeepDays = 30
	}))
	trading := []event.CategoryID{o.cat}
	o.must(admin, &SetHold{Hold: "desk", Info: event.HoldInfo{Categories: trading}})
	o.must(admin, &SetFeed{Feed: "vault", Info: event.FeedInfo{Adapter: "jsonl", Categories: trading}})
}

func defaultMinimum(days uint64) Command {
	info := policy.DefaultConfiguration()
	info.DefaultKeepDays = days
	return &SetConfiguration{Scope: policy.Global, Info: info}
}

func (o *office) edit(id event.CategoryID, change func(*event.CategoryInfo)) Command {
	g, _ := o.s.Category(id)
	change(&g.Info)
	return &ChangeCategory{ID: id, Info: g.Info}
}

func directOn(i *event.CategoryInfo)  { i.Direct = true }
func directOff(i *event.CategoryInfo) { i.Direct = false }

func (o *office) group(name string, members ...event.Principal) event.GroupID {
	return o.must(admin, &CreateGroup{Info: event.GroupInfo{Name: name}, Members: members}).Result.Group
}

func (o *office) members(id event.GroupID, members ...event.Principal) Command {
	return &ChangeGroup{ID: id, Info: o.s.state.Dir.Group(id).Info, Replace: true, Add: members}
}

// twoDesks lets only a group with cat and ann into Trading, and an empty one into the uncovered category Sales.
func (o *office) twoDesks() (traders, sellers event.GroupID) {
	o.covered()
	traders, sellers = o.group("traders", user("cat"), user("ann")), o.group("sellers")
	only := []event.Principal{event.GroupPrincipal(traders)}
	o.must(admin, o.edit(o.cat, func(i *event.CategoryInfo) { i.Allowed = only }))
	o.category("Sales", []event.Principal{event.GroupPrincipal(sellers)}, nil)
	return traders, sellers
}

func (o *office) custodian(name string) {
	o.must(admin, &SetHold{Hold: "case", Info: event.HoldInfo{Authors: []event.Principal{user(name)}, AsOf: o.now}})
}

// heldGroups sets a hold on the group team, which contains the group desk.
func (o *office) heldGroups() (team, desk event.GroupID) {
	desk = o.group("desk", user("dan"))
	team = o.group("team", event.GroupPrincipal(desk))
	o.must(admin, &SetHold{Hold: "case", Info: event.HoldInfo{Authors: []event.Principal{event.GroupPrincipal(team)}}})
	return team, desk
}

// blocking lets Trading block posts when a feed is an hour behind.
func (o *office) blocking() {
	o.must(admin, &SetFeed{Feed: "vault", Info: event.FeedInfo{Adapter: "jsonl"}})
	o.must(admin, o.edit(o.cat, lagOf(time.Hour)))
}

// besideBlock makes the blocking Trading the only category of the demo, and returns the creation of another one.
func (o *office) besideBlock(change func(*event.CategoryInfo)) Command {
	general, _ := o.s.CategoryByName("General")
	o.must(admin, &RemoveCategory{ID: general.ID})
	o.blocking()
	info := event.CategoryInfo{Name: "Aaa", Allowed: []event.Principal{Everyone}}
	change(&info)
	return &CreateCategory{Info: info}
}

func lagOf(lag time.Duration) func(*event.CategoryInfo) {
	return func(i *event.CategoryInfo) { i.ArchiveLag = int64(lag) }
}

func newAccount(name string) Command {
	return &CreateUser{User: user(name), Info: event.UserInfo{Enabled: true}}
}

const lacksAll = `which lacks: legal hold "desk", feed "vault", a minimum retention of 30 days`

// coverageChanges has changes with a part of the words of their loss. Those without words lower nothing.
var coverageChanges = []struct {
	name, says string
	make       func(o *office) Command
}{
	{"new category", `write in the rooms of category "Aaa", ` + lacksAll, func(o *office) Command {
		o.covered()
		return &CreateCategory{Info: event.CategoryInfo{Name: "Aaa", Allowed: []event.Principal{Everyone}}}
	}},
	{"new category for nobody", "", func(o *office) Command {
		o.covered()
		return &CreateCategory{Info: event.CategoryInfo{Name: "Aaa", Direct: true}}
	}},
	{"new category beside an uncovered one", "", func(o *office) Command {
		o.covered()
		o.category("General", []event.Principal{Everyone}, nil)
		return &CreateCategory{Info: event.CategoryInfo{Name: "Aaa", Allowed: []event.Principal{Everyone}}}
	}},
	{"direct conversations in an earlier category", `conversations in category "Aaa", ` + lacksAll,
		func(o *office) Command {
			o.covered()
			return o.edit(o.category("Aaa", []event.Principal{Everyone}, nil), directOn)
		}},
	{"direct conversations off, with a later category", `conversations in category "Zzz"`, func(o *office) Command {
		o.covered()
		o.category("Zzz", []event.Principal{Everyone}, directOn)
		return o.edit(o.cat, directOff)
	}},
	{"direct conversations off everywhere", "", func(o *office) Command {
		o.covered()
		return o.edit(o.cat, directOff)
	}},
	{"and then on elsewhere", `conversations in category "Zzz", ` + lacksAll, func(o *office) Command {
		o.covered()
		other := o.category("Zzz", []event.Principal{Everyone}, nil)
		o.must(o.ann, o.edit(o.cat, directOff))
		return o.edit(other, directOn)
	}},
	{"a name that comes first", `conversations in category "Aaa"`, func(o *office) Command {
		o.covered()
		return o.edit(o.category("Zzz", []event.Principal{Everyone}, directOn),
			func(i *event.CategoryInfo) { i.Name = "Aaa" })
	}},
	{"conversations that expire sooner", "erased after 1 day", func(o *office) Command {
		o.must(admin, o.edit(o.cat, directOn))
		return o.edit(o.category("Aaa", []event.Principal{Everyone},
			func(i *event.CategoryInfo) { i.RetentionDays = 1 }), directOn)
	}},
	{"the same in two steps", "erased after 1 day", func(o *office) Command {
		o.must(admin, o.edit(o.cat, directOn))
		brief := o.category("Aaa", []event.Principal{Everyone}, oneDay)
		o.must(o.ann, o.edit(o.cat, directOff))
		return o.edit(brief, directOn)
	}},
	{"conversations by filling a group", `conversations in category "Aaa", ` + lacksAll, func(o *office) Command {
		o.covered()
		o.category("General", []event.Principal{Everyone}, nil)
		talkers := o.group("talkers")
		o.category("Aaa", []event.Principal{event.GroupPrincipal(talkers)}, directOn)
		o.must(o.ann, o.edit(o.cat, directOff))
		return o.members(talkers, user("cat"))
	}},
	{"ending the block on posts", "however far the archive is behind", func(o *office) Command {
		o.blocking()
		return o.edit(o.cat, lagOf(0))
	}},
	{"a later block", "2h0m0s behind instead of 1h0m0s", func(o *office) Command {
		o.blocking()
		return o.edit(o.cat, lagOf(2*time.Hour))
	}},
	{"an earlier block", "", func(o *office) Command {
		o.blocking()
		return o.edit(o.cat, lagOf(30*time.Minute))
	}},
	{"a block by fewer feeds", "while a feed is behind", func(o *office) Command {
		o.blocking()
		return o.edit(o.cat, func(i *event.CategoryInfo) { i.ArchiveFeeds = []string{"vault"} })
	}},
	{"a move out of the block", "people can post there however far", func(o *office) Command {
		o.blocking()
		return o.move("Chat", 0)
	}},
	{"a new category without the block", "lacks: a block on posts when the archive is 1h0m0s behind",
		func(o *office) Command { return o.besideBlock(lagOf(0)) }},
	{"a new category with a later block", "lacks: a block on posts",
		func(o *office) Command { return o.besideBlock(lagOf(2 * time.Hour)) }},
	{"a new category with a block by fewer feeds", "lacks: a block on posts", func(o *office) Command {
		o.must(admin, &SetFeed{Feed: "spare", Info: event.FeedInfo{Adapter: "jsonl"}})
		return o.besideBlock(func(i *event.CategoryInfo) {
			i.ArchiveLag = int64(time.Hour)
			i.ArchiveFeeds = []string{"spare"}
		})
	}},
	{"a new category with the same block", "", func(o *office) Command { return o.besideBlock(lagOf(time.Hour)) }},
	{"a new category where people can already write without a block", "", func(o *office) Command {
		o.category("Open", []event.Principal{Everyone}, nil)
		return o.besideBlock(lagOf(0))
	}},
	{"removing its subgroup", `people who join group "desk"`, func(o *office) Command {
		_, desk := o.heldGroups()
		return &RemoveGroup{ID: desk}
	}},
	{"taking its subgroup out", `people who join group "desk"`, func(o *office) Command {
		team, _ := o.heldGroups()
		return o.members(team)
	}},
	{"a hold that lists fewer conversations", "fewer direct conversations", func(o *office) Command {
		o.must(admin, o.edit(o.cat, directOn))
		talk := o.must(as("cat"), &OpenDirect{With: []event.Principal{user("dan")}}).Result.Room
		now := event.HoldInfo{Authors: []event.Principal{user("ben")}, WithConversations: true}
		was := now
		was.Conversations = []event.RoomID{talk}
		return o.hold(was, now)
	}},
	{"a held conversation that begins anew", `lacks: legal hold "talk"`, func(o *office) Command {
		o.must(admin, o.edit(o.cat, directOn))
		talk := o.must(as("cat"), &OpenDirect{With: []event.Principal{user("dan")}}).Result.Room
		o.must(admin, &SetHold{Hold: "talk", Info: event.HoldInfo{Rooms: []event.RoomID{talk}}})
		return &ChangeRoom{ID: talk, Info: o.info(talk), Access: []event.Access{{Principal: user("dan")}}}
	}},
	{"an imported conversation in a later category", `conversations in category "Zzz"`, func(o *office) Command {
		o.covered()
		info := event.RoomInfo{Name: "Talk", Privacy: event.PrivacySecret, Direct: 2}
		info.Category = o.category("Zzz", []event.Principal{Everyone}, directOn)
		return &CreateRoom{Info: info, Access: []event.Access{give(user("cat"), member), give(user("dan"), member)}}
	}},
	{"removing a covered category", `remove category "Books"`, func(o *office) Command {
		return &RemoveCategory{ID: o.category("Books", nil, func(i *event.CategoryInfo) { i.KeepDays = 1 })}
	}},
	{"removing a denied group's subgroup", "let cat@contoso.test write in the rooms of", func(o *office) Command {
		o.covered()
		inner := o.group("inner", user("cat"))
		denied := []event.Principal{event.GroupPrincipal(o.group("outer", event.GroupPrincipal(inner)))}
		o.category("Sales", []event.Principal{Everyone}, func(i *event.CategoryInfo) { i.Denied = denied })
		return &RemoveGroup{ID: inner}
	}},
	{"moving a unit", "let cat@contoso.test write in the rooms of", func(o *office) Command {
		o.covered()
		sales := o.must(admin, &CreateUnit{Info: event.UnitInfo{Name: "sales"}}).Result.Unit
		desk := o.must(admin, &CreateUnit{Info: event.UnitInfo{Name: "desk"}}).Result.Unit
		o.must(admin, &ChangeUser{User: user("cat"), Info: event.UserInfo{Enabled: true, Unit: desk}})
		o.category("Sales", []event.Principal{event.UnitPrincipal(sales)}, nil)
		return &ChangeUnit{ID: desk, Info: event.UnitInfo{Name: "desk", Parent: sales}}
	}},
	{"lower minimum retention", "a minimum retention of 29 days instead of 30 days", func(o *office) Command {
		o.covered()
		return o.edit(o.cat, func(i *event.CategoryInfo) { i.KeepDays-- })
	}},
	{"lower default minimum", "new and imported categories a minimum retention of 29 days", func(o *office) Command {
		o.must(admin, defaultMinimum(30))
		return defaultMinimum(29)
	}},
	{"reset of the default minimum", "no minimum retention instead of 30 days", func(o *office) Command {
		o.must(admin, defaultMinimum(30))
		return &RemoveConfiguration{Scope: policy.Global}
	}},
	{"category below the default minimum", `the new category "Brief" no minimum`, func(o *office) Command {
		o.must(admin, defaultMinimum(30))
		return &CreateCategory{Info: event.CategoryInfo{Name: "Brief"}}
	}},
	{"move out of a minimum retention", "no minimum retention instead of 30 days", func(o *office) Command {
		o.covered()
		return o.move("Chat", 0)
	}},
	{"joining an uncovered group", "let cat@contoso.test write in the rooms of", func(o *office) Command {
		_, sellers := o.twoDesks()
		return o.members(sellers, user("cat"))
	}},
	{"a newcomer who joins it", "", func(o *office) Command {
		_, sellers := o.twoDesks()
		o.must(o.ann, newAccount("eve"))
		return o.members(sellers, user("eve"))
	}},
	{"leaving a covered group", "", func(o *office) Command {
		traders, _ := o.twoDesks()
		return o.members(traders, user("ann"))
	}},
	{"and then joining the other", "let cat@contoso.test write in the rooms of", func(o *office) Command {
		traders, sellers := o.twoDesks()
		o.must(o.ann, o.members(traders, user("ann")))
		return o.members(sellers, user("cat"))
	}},
	{"the same for somebody who has used no room", "let ann@contoso.test write in the rooms of",
		func(o *office) Command {
			traders, sellers := o.twoDesks()
			o.must(o.ann, o.members(traders, user("cat")))
			return o.members(sellers, user("ann"))
		}},
	{"the same under a new address", "let eve@contoso.test write in the rooms of", func(o *office) Command {
		traders, sellers := o.twoDesks()
		o.must(o.ann, o.members(traders, user("cat"), user("dan")))
		o.must(o.ann, o.edit(o.cat, func(i *event.CategoryInfo) { i.Denied = []event.Principal{user("dan")} }))
		o.must(o.ann, o.members(traders, user("cat")))
		o.must(o.ann, o.rename("dan", "eve"))
		return o.members(sellers, user("eve"))
	}},
	{"coming back to the same category", "", func(o *office) Command {
		traders, _ := o.twoDesks()
		o.must(o.ann, o.members(traders, user("cat")))
		return o.members(traders, user("cat"), user("ann"))
	}},
	{"first conversations elsewhere, in two steps", `let dan@contoso.test have direct conversations in category "Aaa"`,
		func(o *office) Command {
			o.covered()
			o.category("General", []event.Principal{Everyone}, nil)
			talkers := o.group("talkers")
			o.category("Aaa", []event.Principal{event.GroupPrincipal(talkers)}, directOn)
			o.must(o.ann, o.edit(o.cat, directOff))
			return o.members(talkers, user("dan"))
		}},
	{"fewer custodians", `take dan@contoso.test out of legal hold "case"`, func(o *office) Command {
		return o.hold(event.HoldInfo{Authors: []event.Principal{user("cat"), user("dan")}},
			event.HoldInfo{Authors: []event.Principal{user("cat")}})
	}},
	{"a hold without conversations", "without what others wrote", func(o *office) Command {
		cat := []event.Principal{user("cat")}
		return o.hold(event.HoldInfo{Authors: cat, WithConversations: true}, event.HoldInfo{Authors: cat})
	}},
	{"leaving a held group, which stays held", "", func(o *office) Command {
		team := o.group("team", user("dan"))
		o.must(admin, &SetHold{Hold: "case",
			Info: event.HoldInfo{Authors: []event.Principal{event.GroupPrincipal(team)}}})
		return o.members(team)
	}},
	{"renaming a custodian", "", func(o *office) Command {
		o.custodian("dan")
		return o.rename("dan", "eve")
	}},
	{"and making the account again", "address of a custodian (dan@contoso.test)", func(o *office) Command {
		o.custodian("dan")
		o.must(o.ann, o.rename("dan", "eve"))
		return newAccount("dan")
	}},
	{"the words say that it is new", `"case": a new one`, func(o *office) Command {
		o.custodian("dan")
		o.must(o.ann, o.rename("dan", "eve"))
		return newAccount("dan")
	}},
	{"or whose it is", `"case": that of cat@contoso.test`, func(o *office) Command {
		o.custodian("dan")
		o.must(o.ann, o.rename("dan", "eve"))
		return o.rename("cat", "dan")
	}},
	{"making another account again", "", func(o *office) Command {
		o.custodian("cat")
		o.must(o.ann, &RemoveUser{User: user("dan")})
		return newAccount("dan")
	}},
}

// Each loss needs an approval where they are on, and force where they are off. The comparison for imports finds it.
func TestCoverage(t *testing.T) {
	for _, c := range slices.Concat(coverageChanges, oversightChanges) {
		t.Run(c.name, func(t *testing.T) {
			o := newOffice(t)
			command := c.make(o)
			check := func(where string, losses []string) {
				t.Helper()
				if got := strings.Join(losses, "; "); !strings.Contains(got, c.says) || c.says == "" && got != "" {
					t.Errorf("%s: %q, want %q", where, got, c.says)
				}
			}
			trial := o.env()
			trial.Trial = true
			would, err := Decide(o.s, Request{Origin: o.ann, Command: command}, trial)
			if err != nil {
				t.Fatal(err)
			}
			check("approvals on", would.Needs)
			o.must(admin, &SetApprovals{})
			before, unforced := o.s.Clone(), o.ann
			unforced.Unforced = true
			refused, err := Decide(o.s, Request{Origin: unforced, Command: command}, o.env())
			if err != nil {
				check("without force", AsRefusal(err).Effects)
			}
			named := namesItsLoss(command) || strings.Contains(fmt.Sprintf("%T", command), "RemoveCategory")
			if (err == nil) != (c.says == "" || named) || err != nil && len(refused.Events) > 0 {
				t.Errorf("without force: %v, and %d events", err, len(refused.Events))
			}
			check("approvals off", o.must(o.ann, command).Result.Lowered)
			check("two states", CertainLosses(CompareCoverage(before, o.s, o.now, true)))
		})
	}
}

func rolesNamed(t *testing.T, role roles.Role) roles.Set {
	set, err := roles.Of(string(role))
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func TestCoverageWithoutTheRightToSeeHolds(t *testing.T) {
	o := newOffice(t)
	_, desk := o.heldGroups()
	helpDesk := Origin{By: "admin:desk", Node: "n1"}.AsAdministrator(rolesNamed(t, roles.UserAdministrator))
	_, err := Decide(o.s, Request{Origin: helpDesk, Command: &RemoveGroup{ID: desk}}, o.env())
	if text := fmt.Sprint(err); !strings.Contains(text, "a legal hold") || strings.Contains(text, "case") {
		t.Errorf("a user administrator gets: %v", err)
	}
}

func TestReviewerIsNotRemoved(t *testing.T) {
	o := newOffice(t)
	o.must(admin, &ChangeAdmin{Admin: user("cat"), Roles: rolesNamed(t, roles.Reviewer)})
	o.superviseDanBy(user("cat"))
	o.refused(o.ann, &RemoveUser{User: user("cat")}, CodeConflict, "D7", user("cat"))
}

func TestCustodianIsNotRemoved(t *testing.T) {
	o := newOffice(t)
	dan, team := user("dan"), o.group("team", user("dan"))
	o.must(admin, &SetHold{Hold: "case", Info: event.HoldInfo{Authors: []event.Principal{event.GroupPrincipal(team)}}})
	o.must(admin, o.members(team))
	byImport := &ImportDirectory{Rows: []ImportRow{{Line: 1, Kind: "user", Address: dan.Address(), Remove: true}}}
	o.refused(o.ann, &RemoveUser{User: dan}, CodeConflict, "D7", dan)
	o.refused(o.ann, byImport, CodeConflict, "D7", dan)
	o.must(admin, byImport) // as a directory sync does, which never waits
	o.must(admin, newAccount("dan"))
	o.must(o.ann, &RemoveUser{User: dan}) // a namesake is no custodian
}

// Ordinary commands must not pay for the comparison, however many people there are.
func TestOrdinaryCommandsAreNotCompared(t *testing.T) {
	cost := func(people int) (allocations []float64) {
		o := newOffice(t)
		traders, _ := o.twoDesks()
		o.custodian("cat")
		rows := make([]ImportRow, people)
		for i := range rows {
			rows[i] = ImportRow{Line: uint32(i + 1), Kind: "user", Address: fmt.Sprintf("u%d@%s", i, testDomain)}
		}
		o.must(admin, &ImportDirectory{Rows: rows})
		joining := &ChangeGroup{ID: traders, Info: o.s.state.Dir.Group(traders).Info,
			Add: []event.Principal{user("dan")}}
		topic := o.change(o.ann, o.desk, func(i *event.RoomInfo) { i.Topic = "news" })
		uploads := o.edit(o.cat, func(i *event.CategoryInfo) { i.FileUpload = !i.FileUpload })
		for _, c := range []Command{newAccount("eve"), joining, &RemoveUser{User: user("u0")}, topic, uploads} {
			allocations = append(allocations, testing.AllocsPerRun(3, func() {
				if _, err := Decide(o.s, Request{Origin: o.ann, Command: c}, o.env()); err != nil {
					t.Fatal(err)
				}
			}))
		}
		return allocations
	}
	few, crowd := cost(10), cost(5000)
	for i := range few {
		if crowd[i] > 2*few[i] {
			t.Errorf("command %d: %v allocations with few people, %v with many", i, few[i], crowd[i])
		}
	}
}
