package chat

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/feeds"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// office is a pool with approvals and the administrators ann and ben. Its room has three messages by cat, and a retention of 100 days.
type office struct {
	scene
	ann, ben Origin
	desk     event.RoomID
	posts    []event.MessageRef
}

func officer(name string) Origin {
	return Origin{By: user(name), Node: "n1", Trusted: true, Roles: administrator}
}

func newOffice(t *testing.T) *office {
	p, _ := demoPool(t, "ann", "ben", "cat", "dan")
	o := &office{scene: scene{testPool: p, t: t}, ann: officer("ann"), ben: officer("ben")}
	o.cat = o.category("Trading", []event.Principal{Everyone}, func(i *event.CategoryInfo) { i.RetentionDays, i.Creators = 100, []event.Principal{Everyone} })
	o.desk = o.make(event.RoomInfo{Name: "Desk", Privacy: event.PrivacyOpen}, give(user("cat"), manager|member))
	o.must(as("cat"), join(o.desk))
	for range 3 {
		o.posts = append(o.posts, o.post())
	}
	o.must(admin, &ChangeAdmin{Admin: o.ann.By, Roles: administrator})
	o.refused(o.ann, &SetApprovals{On: true}, CodeConflict, RuleTwo, "")
	o.must(admin, &ChangeAdmin{Admin: o.ben.By, Roles: administrator})
	o.must(o.ann, &SetApprovals{On: true})
	return o
}

func (o *office) post() event.MessageRef {
	id := o.must(as("cat"), &Post{Room: o.desk, Text: "x"}).Result.MessageID
	return event.MessageRef{MessageID: id, Offset: o.s.Offset()}
}

// ask files a request, and returns the command that approves it.
func (o *office) ask(by Origin, c ...Command) *Approve {
	o.t.Helper()
	d := o.must(by, &AskApproval{Plan: Plan{Commands: c}.Bytes(), Reason: "ticket 7"})
	return &Approve{Approval: event.Offset(d.Result.First), Plan: d.Events[0].Event.(*event.ApprovalAsked).Plan}
}

func (o *office) retention(days uint64) Command {
	g, _ := o.s.Category(o.cat)
	g.Info.RetentionDays = days
	return &ChangeCategory{ID: o.cat, Info: g.Info, Revision: g.Revision}
}

func (o *office) move(name string, days uint64) Command {
	to := o.category(name, []event.Principal{Everyone}, func(i *event.CategoryInfo) { i.RetentionDays, i.Creators = days, []event.Principal{Everyone} })
	return o.change(admin, o.desk, func(i *event.RoomInfo) { i.Category = to })
}

func (o *office) hold(was, now event.HoldInfo) Command {
	o.must(admin, &SetHold{Hold: "case", Info: was})
	return &SetHold{Hold: "case", Info: now}
}

func (o *office) feed(was, now event.FeedInfo) Command {
	was.Adapter, now.Adapter = "jsonl", "jsonl"
	o.must(admin, &SetFeed{Feed: "vault", Info: was})
	return &SetFeed{Feed: "vault", Info: now}
}

func (o *office) syslog(was, now event.FeedInfo) Command {
	was.Adapter, now.Adapter = feeds.SyslogAdapter, feeds.SyslogAdapter
	o.must(admin, &SetFeed{Feed: "siem", Info: was})
	return &SetFeed{Feed: "siem", Info: now}
}

func (o *office) wall(exempt ...event.RoomID) *SetWall {
	w := &SetWall{ID: event.WallID(o.env().NewID()), Info: event.WallInfo{Name: "Great", A: user("cat"), B: user("dan"), Exempt: exempt}}
	o.must(o.ann, w)
	return w
}

func (o *office) password(name string) Command {
	u, _ := o.s.User(user(name))
	return &ChangeUser{User: u.URI, Info: u.Info, Secret: event.Secret{Realm: testDomain, HA1SHA256: make([]byte, sha256.Size)}}
}

func (o *office) rename(name, to string) Command {
	u, _ := o.s.User(user(name))
	return &ChangeUser{User: u.URI, Info: u.Info, To: user(to)}
}

func tokenFor(p event.Principal, set roles.Set) Command {
	sum := sha256.Sum256([]byte(p))
	return &IssueToken{Admin: p, SHA256: sum[:], Roles: set}
}

// guardedChanges has a change for each way of erasing, or of becoming the second person, with a part of its words. Those without words
// are their harmless neighbours.
var guardedChanges = []struct {
	name, says string
	make       func(o *office) Command
}{
	{"message rm", `erase 2 messages of room "Desk" (id 1, 2)`, func(o *office) Command { return &RemoveMessages{Room: o.desk, Messages: o.posts[:2]} }},
	{"replace", "put a text in their place", func(o *office) Command { return &RemoveMessages{Room: o.desk, Messages: o.posts, Replace: true} }},
	{"room clear", `erase all messages of room "Desk" up to`, func(o *office) Command { return &ClearRoom{Room: o.desk, Until: o.now} }},
	{"room clear beside a hold", "erase all messages", func(o *office) Command {
		o.must(admin, &SetHold{Hold: "case", Info: event.HoldInfo{Authors: []event.Principal{user("dan")}}})
		return &ClearRoom{Room: o.desk, Until: o.now,
			Look: Look{Holds: []Seen{{Hold: "case", Revision: o.s.Offset()}}, To: 3}}
	}},
	{"the token of a bot with a role", "get a bot token of", func(o *office) Command {
		o.must(o.ann, newBot("build", o.desk))
		o.must(admin, &ChangeAdmin{Admin: user("build"), Roles: administrator})
		return botToken("build", 2, "")
	}},
	{"room rm", `remove room "Desk"`, func(o *office) Command { return &RemoveRoom{ID: o.desk} }},
	{"words of searches", "erase the words", func(o *office) Command { return &EraseTexts{Room: o.desk, Events: []event.Offset{1}} }},
	{"purge of what has expired", "", func(o *office) Command {
		until := o.now
		o.now += 101 * holds.Day
		return &PurgeMessages{Room: o.desk, First: o.posts[0], Last: o.posts[2], Until: until}
	}},
	{"pool resume", "end the pause of automatic deletion", func(o *office) Command {
		o.must(admin, &chatcmd.PauseDeletion{Cause: event.PausedByClock})
		return &chatcmd.ResumePool{Seen: o.s.Offset()}
	}},
	{"confirming the clock", "set the time of new messages back", func(o *office) Command {
		return &chatcmd.ResumePool{KeepPaused: true, Clock: o.s.At() - holds.Day}
	}},
	{"opening a pool that stays paused", "", func(o *office) Command {
		o.must(admin, &RecordRecovery{Recovery: event.PoolRecovered{Closed: true}})
		return &chatcmd.ResumePool{KeepPaused: true}
	}},
	{"shorter retention", "for 99 days instead of for 100 days", func(o *office) Command { return o.retention(99) }},
	{"first retention", "instead of for ever", func(o *office) Command { o.must(o.ann, o.retention(0)); return o.retention(3650) }},
	{"longer retention", "", func(o *office) Command { return o.retention(101) }},
	{"move to a shorter retention", "for 1 day instead of", func(o *office) Command { return o.move("Chat", 1) }},
	{"move to a longer retention", "", func(o *office) Command { return o.move("Chat", 0) }},
	{"move out of a hold", "leaves a legal hold", func(o *office) Command {
		o.must(admin, &SetHold{Hold: "case", Info: event.HoldInfo{Categories: []event.CategoryID{o.cat}}})
		return o.move("Chat", 100)
	}},
	{"move out of a feed", "leaves a feed", func(o *office) Command {
		o.feed(event.FeedInfo{Categories: []event.CategoryID{o.cat}}, event.FeedInfo{})
		return o.move("Chat", 100)
	}},
	{"hold rm", `release legal hold "case"`, func(o *office) Command { o.hold(event.HoldInfo{}, event.HoldInfo{}); return &ReleaseHold{Hold: "case"} }},
	{"hold on fewer rooms", "fewer rooms", func(o *office) Command {
		return o.hold(event.HoldInfo{}, event.HoldInfo{Rooms: []event.RoomID{o.desk}})
	}},
	{"hold on one person", "fewer people", func(o *office) Command {
		return o.hold(event.HoldInfo{}, event.HoldInfo{Authors: []event.Principal{user("cat")}})
	}},
	{"hold on another person", "fewer people", func(o *office) Command {
		return o.hold(event.HoldInfo{Authors: []event.Principal{user("cat")}}, event.HoldInfo{Authors: []event.Principal{user("dan")}})
	}},
	{"hold on a shorter time", "a later start, an earlier end", func(o *office) Command { return o.hold(event.HoldInfo{From: 5}, event.HoldInfo{From: 6, To: 9}) }},
	{"hold from a later event", "a later start", func(o *office) Command { return o.hold(event.HoldInfo{}, event.HoldInfo{FromOffset: 3}) }},
	{"wider hold", "", func(o *office) Command {
		return o.hold(event.HoldInfo{Authors: []event.Principal{user("cat")}, Rooms: []event.RoomID{o.desk}, From: 5, To: 9},
			event.HoldInfo{Authors: []event.Principal{user("cat"), user("dan")}, From: 4})
	}},
	{"feed rm", `remove feed "vault"`, func(o *office) Command { o.feed(event.FeedInfo{}, event.FeedInfo{}); return &RemoveFeed{Feed: "vault"} }},
	{"feed to elsewhere", `another option dir ("b" instead of "a")`, func(o *office) Command {
		return o.feed(event.FeedInfo{Options: []event.FeedOption{{Name: "dir", Value: "a"}}}, event.FeedInfo{Options: []event.FeedOption{{Name: "dir", Value: "b"}}})
	}},
	{"feed of less", "another template, fewer kinds of events, fewer rooms", func(o *office) Command {
		return o.feed(event.FeedInfo{}, event.FeedInfo{Rooms: []event.RoomID{o.desk}, Kinds: []string{"joined"}, Template: "x"})
	}},
	{"new feed", `out of the pool: room "Desk"`, func(o *office) Command {
		return &SetFeed{Feed: "mine", Info: event.FeedInfo{Adapter: "jsonl", Rooms: []event.RoomID{o.desk}}}
	}},
	{"new feed with a target", `all rooms (adapter smtp, to="ann@home.test")`, func(*office) Command {
		options := []event.FeedOption{{Name: "to", Value: "ann@home.test"}}
		return &SetFeed{Feed: "mine", Info: event.FeedInfo{Adapter: "smtp", Options: options}}
	}},
	{"new feed without content", "", func(*office) Command {
		return &SetFeed{Feed: "mine", Info: event.FeedInfo{Adapter: "jsonl", Kinds: []string{"node_started"}}}
	}},
	{"new syslog feed", "", func(*office) Command {
		return &SetFeed{Feed: "siem", Info: event.FeedInfo{Adapter: feeds.SyslogAdapter}}
	}},
	{"smaller batches of a feed", "", func(o *office) Command {
		return o.feed(event.FeedInfo{}, event.FeedInfo{MaxEvents: 5})
	}},
	{"feed of more", "out of the pool: all rooms", func(o *office) Command {
		return o.feed(event.FeedInfo{Rooms: []event.RoomID{o.desk}, Kinds: []string{"joined"}}, event.FeedInfo{MaxEvents: 5})
	}},
	{"feed pause", "", func(o *office) Command { o.feed(event.FeedInfo{}, event.FeedInfo{}); return &PauseFeed{Feed: "vault"} }},
	{"pause of a syslog feed", "the SIEM gets no security events", func(o *office) Command {
		o.must(admin, &SetFeed{Feed: "siem", Info: event.FeedInfo{Adapter: feeds.SyslogAdapter}})
		return &PauseFeed{Feed: "siem"}
	}},
	{"longer interval of a syslog feed", "a longer interval (24h0m0s instead of 0s)", func(o *office) Command {
		return o.syslog(event.FeedInfo{}, event.FeedInfo{Every: int64(holds.Day)})
	}},
	{"shorter interval of a syslog feed", "", func(o *office) Command {
		return o.syslog(event.FeedInfo{Every: int64(holds.Day)}, event.FeedInfo{})
	}},
	{"other deliveries of a syslog feed", "another number of events", func(o *office) Command {
		return o.syslog(event.FeedInfo{}, event.FeedInfo{MaxEvents: 1})
	}},
	{"feed release", "give up 1 mail", func(o *office) Command {
		o.feed(event.FeedInfo{}, event.FeedInfo{})
		o.must(admin, &ClaimFeed{Feed: "vault"})
		o.must(admin, &CutFeed{Feed: "vault", Epoch: 1, First: 1, Last: 2})
		o.must(admin, &ReceiptFeed{Receipt: event.FeedReceipt{Feed: "vault", Epoch: 1, First: 1, Last: 2, Name: "m", Bytes: 1, SHA256: make([]byte, sha256.Size), Refused: []event.RefusedFile{{Name: "m", Reason: "550"}}}})
		return &ReleaseFeed{Feed: "vault", Mails: 1, Reason: "printed"}
	}},
	{"feed retire", `allow the deletion of what feed "vault"`, func(o *office) Command { return o.retirement() }},
	{"wall rm", `remove information barrier "Great"`, func(o *office) Command { return &RemoveWall{ID: o.wall().ID} }},
	{"exemption", `can read them: "Desk"`, func(o *office) Command { w := o.wall(); w.Info.Exempt = []event.RoomID{o.desk}; return w }},
	{"end of an exemption", "", func(o *office) Command { w := o.wall(o.desk); w.Info.Exempt = nil; return w }},
	{"turning it off", "turn approvals off", func(*office) Command { return &SetApprovals{} }},
	{"role", "make sip:cat@contoso.test an administrator", func(*office) Command { return &ChangeAdmin{Admin: user("cat"), Roles: administrator} }},
	{"first role", "give the role auditor to sip:cat", func(o *office) Command {
		return &ChangeAdmin{Admin: user("cat"), Roles: rolesNamed(o.t, roles.Auditor)}
	}},
	{"another lesser role", "", func(o *office) Command {
		o.must(admin, &ChangeAdmin{Admin: user("cat"), Roles: rolesNamed(o.t, roles.Operator)})
		return &ChangeAdmin{Admin: user("cat"), Roles: rolesNamed(o.t, roles.Auditor)}
	}},
	{"role after a password", "somebody else may have set their password", func(o *office) Command {
		o.must(o.ann, o.password("cat"))
		return &ChangeAdmin{Admin: user("cat"), Roles: administrator}
	}},
	{"no role for a configured credential", "make admin:spare an administrator", func(o *office) Command {
		o.must(admin, &SetApprovals{})
		o.must(admin, &SetApprovals{On: true, Configured: []event.Principal{"admin:spare"}})
		o.must(admin, &ChangeAdmin{Admin: "admin:spare", Roles: rolesNamed(o.t, roles.Operator)})
		return &ChangeAdmin{Admin: "admin:spare"}
	}},
	{"token with the role", "make admin:puppet an administrator", func(*office) Command { return tokenFor("admin:puppet", administrator) }},
	{"token of the other", "token that acts as administrator sip:ben", func(o *office) Command { return tokenFor(o.ben.By, 0) }},
	{"own token", "", func(o *office) Command { return tokenFor(o.ann.By, 0) }},
	{"password of the other", "set the password of administrator sip:ben", func(o *office) Command { o.must(o.ben, tokenFor(o.ben.By, 0)); return o.password("ben") }},
	{"own password", "", func(o *office) Command { return o.password("ann") }},
	{"password of a user", "", func(o *office) Command { return o.password("cat") }},
	{"password link", "link that sets the password", func(o *office) Command {
		return &IssuePasswordLink{User: o.ben.By, SignIn: SignInIDOf(1), SHA256: make([]byte, sha256.Size), Expires: o.now + ApprovalFor}
	}},
	{"address of the other", "sign in as sip:eve", func(o *office) Command { return o.rename("ben", "eve") }},
	{"binding of the other", "another user of the sign-in service", func(o *office) Command {
		o.commit([]event.Draft{{Event: &event.AccountBound{User: o.ben.By, Issuer: "i", Subject: "s"}}})
		return &UnbindAccount{User: o.ben.By}
	}},
	{"second factor of the other", "second factors of administrator sip:ben", func(o *office) Command {
		added := &event.FactorAdded{Factor: "f", Type: event.FactorTOTP}
		o.commit([]event.Draft{{Meta: event.Meta{By: o.ben.By}, Event: added}})
		return &ResetFactors{User: o.ben.By}
	}},
	{"own second factor", "second factors of administrator sip:ann", func(o *office) Command {
		added := &event.FactorAdded{Factor: "f", Type: event.FactorTOTP}
		o.commit([]event.Draft{{Meta: event.Meta{By: o.ann.By}, Event: added}})
		return &ResetFactors{User: o.ann.By}
	}},
	{"person", "other texts of cat", func(o *office) Command {
		return &chatcmd.OrderErasure{User: user("cat"), Addresses: o.s.People().Find(user("cat")), UpTo: 1}
	}},
	{"profile", "clear the profile of cat", func(o *office) Command {
		cat, _ := o.s.People().At(user("cat"), o.now)
		return &chatcmd.ClearProfile{Person: cat.ID}
	}},
	{"no second factor for roles", "stop requiring a second factor", func(o *office) Command {
		o.commit([]event.Draft{{Event: &event.FactorRuleSet{Required: true}}})
		return &SetFactorRule{}
	}},
	{"no second factor for anybody", "second factor of anybody", func(o *office) Command {
		o.must(o.ann, &chatcmd.SetFactorScope{Everybody: true})
		return &SetFactorRule{}
	}},
	{"second factor only for roles", "of people without a role", func(o *office) Command {
		o.must(o.ann, &chatcmd.SetFactorScope{Everybody: true})
		return &chatcmd.SetFactorScope{}
	}},
	{"enrolment link", "link that enrols a second factor", func(o *office) Command {
		return enrolmentLink("ben", 1, o.now+ApprovalFor)
	}},
	{"enrolment link of a user", "", func(o *office) Command { return enrolmentLink("cat", 1, o.now+ApprovalFor) }},
	{"no device passwords", "without a second factor", func(o *office) Command {
		o.commit([]event.Draft{{Event: &event.DeviceRuleSet{Required: true}}})
		return &chatcmd.SetDeviceRule{}
	}},
	{"no reading of files", "stop reading the contents", func(*office) Command {
		return &chatcmd.SetFileReading{Off: true}
	}},
	{"directory", "who signs in as whom", func(*office) Command {
		return &SetDirectory{Directory: "corp", Info: event.DirectoryInfo{URL: "ldaps://dc", BindDN: "cn=a", Base: "dc=b"}, Secret: event.Secret{Sealed: []byte{1}}}
	}},
}

func TestGuardedChanges(t *testing.T) {
	for _, c := range guardedChanges {
		t.Run(c.name, func(t *testing.T) {
			o := newOffice(t)
			cmd := c.make(o)
			if c.says == "" {
				if len(o.must(o.ann, cmd).Events) == 0 {
					t.Fatal("nothing has changed")
				}
				return
			}
			o.refused(o.ann, cmd, CodeForbidden, RuleSecond, "")
			o.refused(o.ann, &AskApproval{Plan: Plan{Commands: []Command{cmd}}.Bytes(), Reason: " "}, CodeInvalid, RuleSecond, "")
			alone, _ := Decide(o.s, Request{Origin: admin, Command: cmd}, o.env())
			approve := o.ask(o.ann, cmd)
			if a, _ := o.s.Approval(approve.Approval); !strings.Contains(strings.Join(a.What, "; "), c.says) {
				t.Errorf("it says %q, want %q", a.What, c.says)
			}
			o.checkRows()
			if o.s.Hash() != o.loaded().Hash() {
				t.Error("the stored state is another one")
			}
			o.refused(o.ann, approve, CodeForbidden, RuleAnother, "")
			second := o.uninvolved()
			got := o.must(second, approve).Events
			given, last := got[0].Event.(*event.ApprovalGiven), got[len(got)-1].Event.(*event.ReasonGiven)
			if got[0].By != second.By || given.Applicant != o.ann.By || given.Reason != "ticket 7" ||
				last.Reason != given.Reason || got[len(got)-2].By != o.ann.By {
				t.Errorf("the log lacks a person or the reason: %+v", got)
			}
			if !slices.EqualFunc(got[2:len(got)-1], alone.Events, func(a, b event.Draft) bool { return a.Event.Kind() == b.Event.Kind() }) {
				t.Errorf("the approval has led to %+v, the command alone to %+v", got, alone.Events)
			}
			o.refused(o.ben, approve, CodeNotFound, "V3", "")
			o.checkRows()
		})
	}
}

// Commands are judged by their events, so a new way to erase has a new kind. It must be in guardedChanges
// exactly if it has the trait MayNeedApproval.
func TestEveryKindIsJudged(t *testing.T) {
	judged := map[event.Kind]bool{}
	for _, c := range slices.Concat(guardedChanges, coverageChanges, oversightChanges) {
		o := newOffice(t)
		d, _ := Decide(o.s, Request{Origin: admin, Command: c.make(o)}, o.env())
		for i := range d.Events {
			trial := decider{&rules.Decider{State: &o.s.state, Env: o.env(), Origin: o.ann}}
			effects, _ := trial.effectsOf(d.Events[i : i+1]) // some events cannot be folded alone
			if slices.ContainsFunc(effects, effect.Effect.NeedsApproval) {
				judged[d.Events[i].Event.Kind()] = true
			}
		}
	}
	for _, k := range event.Kinds() {
		if declared := k.Traits().MayNeedApproval == event.Yes; declared && !judged[k] {
			t.Errorf("%s has MayNeedApproval: Yes. Judge it in effects.go, and add an example to guardedChanges", k)
		} else if !declared && judged[k] {
			t.Errorf("%s can need an approval, so it must have MayNeedApproval: Yes", k)
		}
	}
	if RightOf(&RemoveFiles{}).Admin != roles.PoolItself {
		t.Error("administrators can remove files, and need no approval")
	}
}

// The right of the approver is the same for most requests, so it does not tell a SIEM what is asked for.
func TestRequestNamesItsAction(t *testing.T) {
	o := newOffice(t)
	plan := Plan{Commands: []Command{&RemoveMessages{Room: o.desk, Messages: o.posts[:1]}}}
	asked := o.must(o.ann, &AskApproval{Plan: plan.Bytes(), Reason: "ticket 7"}).Events[0].Event.(*event.ApprovalAsked)
	if asked.Action != "message.remove" || asked.Right != "admin.change" {
		t.Errorf("the action is %q, and the approver's right %q", asked.Action, asked.Right)
	}
}

// A removal has several commands if it selects many reactions, even without a message.
func TestApprovalOfSeveralErasuresOfTexts(t *testing.T) {
	o := newOffice(t)
	erase := func(offset event.Offset) Command { return &EraseTexts{Room: o.desk, Events: []event.Offset{offset}} }
	approved := o.must(o.ben, o.ask(o.ann, erase(1), erase(2)))
	erasures := slices.DeleteFunc(approved.Events, func(e event.Draft) bool {
		return e.Event.Kind() != event.KindTextsErased || e.Room != o.desk
	})
	if len(erasures) != 2 {
		t.Errorf("the approval has %d erasures, want 2", len(erasures))
	}
}

func TestApprovals(t *testing.T) {
	removal := func(o *office) Command { return &RemoveRoom{ID: o.desk} }
	replanned := func(a *Approve, c ...Command) *Approve {
		p, _ := ReadPlan(a.Plan)
		p.Commands = c
		return &Approve{Approval: a.Approval, Plan: p.Bytes()}
	}
	for name, try := range map[string]func(o *office){
		"an approval is for exactly what was asked": func(o *office) {
			a := o.ask(o.ann, &RemoveMessages{Room: o.desk, Messages: o.posts[:1]})
			other := o.make(event.RoomInfo{Name: "Other"})
			for _, c := range [][]Command{
				{&RemoveMessages{Room: o.desk, Messages: o.posts[:2]}}, {&RemoveMessages{Room: o.desk, Messages: o.posts[:1], Replace: true}}, {removal(o)}, {},
				{&RemoveMessages{Room: o.desk, Messages: o.posts[:1]}, &EraseTexts{Room: other, Events: []event.Offset{1}}},
			} {
				o.refused(o.ben, replanned(a, c...), CodeConflict, RuleSecond, o.ann.By)
			}
			o.must(o.ben, replanned(a, &EraseTexts{Room: o.desk, Events: []event.Offset{1}}, &RemoveMessages{Room: o.desk, Messages: []event.MessageRef{o.posts[0], o.post()}}))
		},
		"a request does not undo later changes": func(o *office) {
			a := o.ask(o.ann, o.retention(50))
			o.must(o.ben, o.retention(200))
			o.refused(o.ben, a, CodeConflict, RuleSecond, o.ann.By)
		},
		"nor those of an account": func(o *office) {
			u, _ := o.s.User(o.ben.By)
			c := o.password("ben").(*ChangeUser)
			c.Revision = u.Revision
			a := o.ask(o.ann, c)
			u.Info.DisplayName = "Ben"
			o.must(o.ben, &ChangeUser{User: u.URI, Info: u.Info})
			o.refused(o.uninvolved(), a, CodeConflict, RuleSecond, o.ann.By)
		},
		"nor does it do more than its words": func(o *office) {
			move := o.move("Chat", 50)
			a := o.ask(o.ann, move)
			o.must(o.ben, &SetHold{Hold: "case", Info: event.HoldInfo{Categories: []event.CategoryID{o.cat}}})
			o.refused(o.ben, a, CodeConflict, RuleSecond, o.ann.By)
		},
		"a hold stops what was asked before it": func(o *office) {
			a := o.ask(o.ann, removal(o))
			o.must(o.ben, &SetHold{Hold: "case"})
			o.refused(o.ben, a, CodeConflict, RuleHold, "")
		},
		"a room is cleared up to the request": func(o *office) {
			a := o.ask(o.ann, &ClearRoom{Room: o.desk, Until: o.now + holds.Day})
			asked := o.now
			o.post()
			if until := o.must(o.ben, a).Events[2].Event.(*event.MessagesRemoved).Until; until != asked {
				o.t.Errorf("up to %d, asked at %d", until, asked)
			}
		},
		"requests end, and their plans are erased": func(o *office) {
			ends := func(a *Approve, d Decision, outcome string) {
				o.t.Helper()
				n := len(d.Events)
				if e := d.Events[n-2].Event.(*event.ApprovalDropped); e.Outcome != outcome || !d.Events[n-1].Event.(*event.TextsErased).Names(a.Approval, event.KindApprovalAsked) {
					o.t.Errorf("%+v, want %s", e, outcome)
				}
				o.refused(o.ben, a, CodeNotFound, "V3", "")
			}
			again := &AskApproval{Plan: Plan{Commands: []Command{removal(o)}}.Bytes(), Reason: "again"}
			a := o.ask(o.ann, removal(o))
			ends(a, o.must(o.ann, &DropApproval{a.Approval}), "withdrawn")
			a = o.ask(o.ann, removal(o))
			ends(a, o.must(o.ben, &DropApproval{a.Approval}), "declined")
			a = o.ask(o.ann, removal(o))
			o.now += ApprovalFor
			o.refused(o.ben, a, CodeConflict, RuleSecond, o.ann.By)
			ends(a, o.must(o.ann, again), "expired")
			a = o.ask(o.ann, removal(o))
			again.Repeats = []event.Offset{a.Approval}
			ends(a, o.must(o.ann, again), "replaced")
			o.must(o.ann, o.ask(o.ben, &SetApprovals{}))
			for k := range o.s.state.Rows() {
				if k[0] == state.RowApproval || k[0] == state.RowApprovalRule {
					o.t.Errorf("approvals are off, and the row %q is left", k)
				}
			}
			o.must(o.ann, removal(o))
		},
		"the hash confirms no guess": func(o *office) {
			a := o.ask(o.ann, removal(o))
			row, _ := o.s.Approval(a.Approval)
			if bytes.Equal(state.SumOf(&row), Plan{Commands: []Command{removal(o)}}.sum(a.Approval)) {
				o.t.Error("it has no salt")
			}
		},
		"a new address is no other person": func(o *office) {
			a := o.ask(o.ann, removal(o))
			o.must(o.ann, o.rename("ann", "eve"))
			o.refused(officer("eve"), a, CodeForbidden, RuleAnother, "")
		},
		"nor is a new administrator, for a week": func(o *office) {
			for _, name := range []string{"cat", "dan"} {
				o.must(o.ben, o.ask(o.ann, &ChangeAdmin{Admin: user(name), Roles: administrator}))
			}
			o.must(officer("dan"), o.rename("dan", "eve"))
			for _, pair := range [][2]string{{"ann", "cat"}, {"cat", "ann"}, {"cat", "eve"}, {"eve", "ann"}} {
				o.refused(officer(pair[1]), o.ask(officer(pair[0]), removal(o)), CodeForbidden, RuleAnother, "")
			}
			o.must(officer("cat"), o.ask(o.ben, o.retention(90)))
			o.now += ApprovalFor
			o.must(officer("cat"), o.ask(o.ann, removal(o)))
		},
		"both need the right": func(o *office) {
			o.must(o.ben, o.ask(o.ann, &ChangeAdmin{Admin: user("cat"), Roles: administrator}))
			a, auditor := o.ask(o.ann, removal(o)), officer("dan")
			auditor.Roles, _ = roles.Of("auditor")
			o.refused(auditor, a, CodeForbidden, RuleRole, "")
			o.must(o.ben, &ChangeAdmin{Admin: o.ann.By})
			o.refused(o.ben, a, CodeConflict, RuleSecond, o.ann.By)
		},
		"a request ends with its applicant's sign-ins": func(o *office) {
			a := o.ask(o.ann, removal(o))
			o.must(o.ben, &SignOut{User: o.ann.By})
			o.refused(o.ben, a, CodeConflict, RuleSecond, o.ann.By)
		},
		"two administrators stay": func(o *office) {
			o.refused(o.ann, &ChangeAdmin{Admin: o.ben.By}, CodeConflict, RuleTwo, o.ben.By)
			o.refused(o.ann, &RemoveUser{User: o.ben.By}, CodeConflict, RuleTwo, o.ben.By)
			o.must(o.ann, &RemoveUser{User: user("dan")})
		},
		"managers and imports do not go round it": func(o *office) {
			o.refused(as("cat"), o.move("Chat", 1), CodeForbidden, RuleLoss, "")
			u, _ := o.s.User(o.ben.By)
			o.refused(o.ann, &ImportDirectory{Rows: []ImportRow{{Line: 1, Kind: "user", ID: string(o.s.state.PeopleTable.ID(u.URI)), Address: "eve@" + testDomain}}}, CodeForbidden, RuleSecond, "")
		},
		"a trial names what needs it": func(o *office) {
			env := o.env()
			env.Trial = true
			if d, err := Decide(o.s, Request{Origin: o.ann, Command: removal(o)}, env); err != nil || len(d.Needs) != 1 {
				o.t.Errorf("%q, %v", d.Needs, err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) { try(newOffice(t)) })
	}
}

func TestManagerIsNotToldOfAHold(t *testing.T) {
	o := newOffice(t)
	o.must(admin, &SetHold{Hold: "case", Info: event.HoldInfo{Categories: []event.CategoryID{o.cat}}})
	move := o.move("Chat", 100)
	_, err := Decide(o.s, Request{Origin: as("cat"), Command: move}, o.env())
	if err == nil || AsRefusal(err).Rule != RuleLoss || strings.Contains(err.Error(), "hold") {
		t.Errorf("the manager gets %v", err)
	}
}
