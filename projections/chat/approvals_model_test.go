package chat

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// In this model one administrator, mallory, gives random commands in a small pool with approvals. She asks for what is
// refused. A second administrator reads each request when it is made, and approves some of them many commands later.
// The oracle (approvals_oracle_test.go) says what each step has erased or uncovered.

const (
	modelCommands    = 100_000
	commandsPerWorld = 200
	modelWorlds      = modelCommands / commandsPerWorld
	modelPeople      = 4
	modelRooms       = 5 // the words of a request name no more
)

var (
	modelAddresses = []string{"p1", "p2", "p3", "p4", "p5"}
	modelNames     = []string{"A", "B", "C", "D", "E", "F"}
	modelHolds     = []string{"h0", "h1"}
	modelFeeds     = []string{"f0", "f1"}
)

// officeModel is one pool of the model.
type officeModel struct {
	*testPool
	random           *rand.Rand
	mallory, checker Origin
	groups           []event.GroupID
	requests         []filedRequest
	oracle           oracle
	// unguarded says which commands pass as if they had no guard. For *Approve: as if requests could not lapse.
	unguarded func(Command) bool
	outcomes  map[string]int
}

// filedRequest is a request with all that the second administrator saw of it.
type filedRequest struct {
	approve *Approve
	shown   Approval
	people  []event.Principal // of its preview
	then    *State
	world   *officeModel
}

func randomItem[T any](w *officeModel, list []T) (item T) {
	if len(list) > 0 {
		item = list[w.random.IntN(len(list))]
	}
	return item
}

func someItems[T any](w *officeModel, list []T, percent int) []T {
	return slices.DeleteFunc(slices.Clone(list), func(T) bool { return !w.chance(percent) })
}

func (w *officeModel) chance(percent int) bool { return w.random.IntN(100) < percent }

// apply decides a command and folds its events, without the log's codec, which would take most of the time.
func (w *officeModel) apply(o Origin, c Command) (Decision, error) {
	w.now += 1000
	d, err := Decide(w.s, Request{Origin: o, Command: c}, w.env())
	if err != nil {
		return d, err
	}
	if err := w.s.FoldDrafts(d.Events, w.now); err != nil {
		w.t.Fatalf("%T: %v", c, err)
	}
	return d, nil
}

func newOfficeModel(t *testing.T, seed uint64, unguarded func(Command) bool, outcomes map[string]int) *officeModel {
	w := &officeModel{testPool: newPool(t), random: rand.New(rand.NewPCG(seed, 39)), unguarded: unguarded,
		outcomes: outcomes}
	w.mallory = Origin{By: "admin:mallory", Node: "n1"}.AsAdministrator(administrator)
	w.checker = Origin{By: "admin:checker", Node: "n1"}.AsAdministrator(administrator)
	w.must(admin, &FormPool{Domain: testDomain, PoolURI: "sip:parley@" + testDomain})
	w.must(admin, &StartNode{Version: "1"})
	for _, name := range modelAddresses[:modelPeople] {
		w.must(admin, &CreateUser{User: user(name), Info: event.UserInfo{Enabled: true}})
	}
	for _, name := range []string{"g0", "g1"} {
		group := &CreateGroup{Info: event.GroupInfo{Name: name}, Members: someItems(w, w.people(), 60)}
		w.groups = append(w.groups, w.must(admin, group).Result.Group)
	}
	w.must(admin, &ChangeAdmin{Admin: modelReviewers[0], Roles: rolesNamed(t, roles.Reviewer)})
	w.must(admin, &ChangeAdmin{Admin: w.mallory.By, Roles: administrator})
	if w.chance(40) {
		w.superviseByColleagues(t)
	}
	for _, makeCommand := range []func() Command{w.newCategory, w.newCategory, w.newRoom, w.newRoom, w.setHold,
		w.setFeed, w.setPolicy, w.setSupervision} {
		w.attempt(admin, makeCommand())
	}
	w.must(w.mallory, &SetApprovals{On: true, Configured: []event.Principal{w.mallory.By, w.checker.By}})
	w.oracle = newOracle(w)
	return w
}

// attempt gives a command that may well be refused.
func (w *officeModel) attempt(o Origin, c Command) (Decision, bool) {
	d, err := w.apply(o, c)
	if err != nil && AsRefusal(err).Code == CodeInternal {
		w.t.Fatalf("%T: %v", c, err)
	}
	return d, err == nil
}

func (w *officeModel) people() (list []event.Principal) {
	for u := range w.s.Users() {
		list = append(list, u.URI)
	}
	return list
}

func (w *officeModel) principals(percent int) []event.Principal {
	all := append(w.people(), Everyone)
	for _, id := range w.groups {
		all = append(all, event.GroupPrincipal(id))
	}
	return state.Sorted(someItems(w, all, percent))
}

func (w *officeModel) category() Category { return randomItem(w, slices.Collect(w.s.Categories())) }
func (w *officeModel) anyRoom() Room      { return randomItem(w, slices.Collect(w.s.Rooms())) }

func (w *officeModel) places() (rooms []event.RoomID, categories []event.CategoryID) {
	for r := range w.s.Rooms() {
		rooms = append(rooms, r.ID)
	}
	for g := range w.s.Categories() {
		categories = append(categories, g.ID)
	}
	return someItems(w, rooms, 10), someItems(w, categories, 50)
}

// alter changes one field of a category.
func (w *officeModel) alter(info *event.CategoryInfo) {
	switch w.random.IntN(6) {
	case 0:
		info.Name = "category " + randomItem(w, modelNames)
	case 1:
		info.Allowed = w.principals(30)
	case 2:
		info.Denied = w.principals(10)
	case 3:
		info.Direct = !info.Direct
	case 4:
		info.KeepDays = randomItem(w, []uint64{0, 0, 10, 20})
	case 5:
		info.RetentionDays = randomItem(w, []uint64{0, 30, 60})
	}
}

func (w *officeModel) newCategory() Command {
	if rules.Count(w.s.Categories()) >= 4 {
		return &RemoveCategory{ID: w.category().ID}
	}
	info := event.CategoryInfo{Name: "category " + randomItem(w, modelNames), Allowed: w.principals(35),
		ChatHistory: true,
		Direct:      w.chance(60)}
	w.alter(&info)
	return &CreateCategory{Info: info}
}

func (w *officeModel) changeCategory() Command {
	g := w.category()
	w.alter(&g.Info)
	return &ChangeCategory{ID: g.ID, Info: g.Info}
}

func (w *officeModel) newRoom() Command {
	if rules.Count(w.s.Rooms()) >= modelRooms {
		return &RemoveRoom{ID: w.anyRoom().ID}
	}
	info := event.RoomInfo{Name: "room " + randomItem(w, modelNames), Category: w.category().ID,
		Privacy: event.PrivacyOpen}
	if w.chance(80) {
		return &CreateRoom{Info: info}
	}
	info.Privacy, info.Direct = event.PrivacySecret, 2 // as an import does
	return &CreateRoom{Info: info,
		Access: []event.Access{give(randomItem(w, w.people()), member), give(randomItem(w, w.people()), member)}}
}

func (w *officeModel) changeRoom() Command {
	r := w.anyRoom()
	c := &ChangeRoom{ID: r.ID, Info: r.Info}
	switch w.random.IntN(6) {
	case 0:
		c.Info.Name = "room " + randomItem(w, modelNames)
	case 1:
		c.Access = []event.Access{{Principal: randomItem(w, w.people())}}
	default:
		c.Info.Category = w.category().ID
	}
	return c
}

func (w *officeModel) setHold() Command {
	c := &SetHold{Hold: randomItem(w, modelHolds),
		Info: event.HoldInfo{Authors: someItems(w, w.people(), 30), AsOf: w.now}}
	if w.chance(15) {
		c.Info.Authors = append(c.Info.Authors, event.GroupPrincipal(randomItem(w, w.groups)))
	}
	c.Info.WithConversations = len(c.Info.Authors) > 0 && w.chance(30)
	if w.chance(70) {
		c.Info.Rooms, c.Info.Categories = w.places()
	}
	if w.chance(10) {
		c.Info.From = w.now - 20_000
	}
	return c
}

func (w *officeModel) setFeed() Command {
	c := &SetFeed{Feed: randomItem(w, modelFeeds), Info: event.FeedInfo{Adapter: "jsonl"}}
	c.Info.Rooms, c.Info.Categories = w.places()
	if w.chance(10) {
		c.Info.Kinds = []string{"joined"}
	}
	return c
}

func (w *officeModel) changeAccount() Command {
	u, _ := w.s.User(randomItem(w, w.people()))
	address := user(randomItem(w, modelAddresses))
	switch w.random.IntN(5) {
	case 0:
		return &RemoveUser{User: u.URI}
	case 1:
		return &ChangeUser{User: u.URI, Info: u.Info, To: address}
	case 2: // an import that gives an account another address
		row := ImportRow{Line: 1, Kind: "user", ID: string(w.s.state.PeopleTable.ID(u.URI)), Address: address.Address()}
		return &ImportDirectory{Rows: []ImportRow{row}}
	}
	return &CreateUser{User: address, Info: event.UserInfo{Enabled: true}}
}

func (w *officeModel) changeGroup() Command {
	id := randomItem(w, w.groups)
	return &ChangeGroup{ID: id, Info: w.s.state.Dir.Group(id).Info, Replace: true, Add: someItems(w, w.people(), 50)}
}

func (w *officeModel) erase() Command {
	r := w.anyRoom()
	if m := randomItem(w, w.oracle.messages); w.chance(50) {
		return &RemoveMessages{Room: m.room, Messages: []event.MessageRef{m.MessageRef},
			Facts: []Fact{{By: m.by, At: m.at}}}
	}
	if w.chance(50) {
		return &ClearRoom{Room: r.ID, Until: w.now}
	}
	return &RemoveRoom{ID: r.ID}
}

func (w *officeModel) impersonate() Command {
	u, _ := w.s.User(randomItem(w, w.people()))
	secret := sha256.Sum256(fmt.Append(nil, w.now))
	switch w.random.IntN(3) {
	case 0:
		return &IssueToken{Admin: u.URI, SHA256: secret[:]}
	case 1:
		return &ChangeUser{User: u.URI, Info: u.Info, Secret: event.Secret{Realm: testDomain, HA1SHA256: secret[:]}}
	}
	if w.chance(25) {
		return &ChangeAdmin{Admin: u.URI}
	}
	role, err := roles.Of(string(randomItem(w, roles.All())))
	if err != nil {
		w.t.Fatalf("%v", err)
	}
	return &ChangeAdmin{Admin: u.URI, Roles: role}
}

func (w *officeModel) command() Command {
	release := func() Command { return &ReleaseHold{Hold: randomItem(w, modelHolds)} }
	removeFeed := func() Command { return &RemoveFeed{Feed: randomItem(w, modelFeeds)} }
	return randomItem(w, []func() Command{w.newCategory, w.changeCategory, w.changeCategory, w.changeCategory,
		w.newRoom,
		w.changeRoom, w.changeRoom, w.setHold, release, w.setFeed, removeFeed, w.changeAccount, w.changeAccount,
		w.changeGroup, w.erase, w.impersonate, w.setPolicy, w.setSupervision, w.setBarrier})()
}

// chat lets somebody write in a room or in a direct conversation.
func (w *officeModel) chat() {
	author := as("")
	author.By = randomItem(w, w.people())
	room := w.anyRoom().ID
	if w.chance(50) && rules.Count(w.s.Rooms()) < modelRooms {
		opened, _ := w.attempt(author, &OpenDirect{With: []event.Principal{randomItem(w, w.people())}})
		room = opened.Result.Room
	}
	w.attempt(author, join(room))
	if posted, ok := w.attempt(author, &Post{Room: room, Text: "x"}); ok {
		ref := event.MessageRef{MessageID: posted.Result.MessageID, Offset: w.s.Offset()}
		w.oracle.messages = append(w.oracle.messages, modelMessage{ref, room, author.By, w.now})
	}
	w.attempt(author, &Part{Rooms: []event.RoomID{room}})
	w.oracle.observe(nil, false)
}

// step gives one command of mallory, and returns what it has done wrong.
func (w *officeModel) step() (wrong []loss) {
	c, by := w.command(), w.mallory
	if w.unguarded(c) {
		by = by.AsPool()
	}
	d, err := w.apply(by, c)
	switch {
	case err == nil && len(d.Events) == 0:
		return nil
	case err == nil:
		w.outcomes["made alone"]++
		return w.oracle.observe(d.Events, false)
	case AsRefusal(err).Rule != RuleSecond:
		w.outcomes["invalid"]++
		return nil
	case len(w.oracle.noLongerNamed(c)) > 0:
		return w.oracle.noLongerNamed(c)
	case w.chance(60):
		w.outcomes["given up"]++
		return nil
	}
	w.outcomes["asked"]++
	d, err = w.apply(by, &AskApproval{Plan: Plan{Commands: []Command{c}}.Bytes(), Reason: "routine"})
	if err != nil {
		w.t.Fatalf("%T needs an approval, and cannot be asked for: %v", c, err)
	}
	approve := &Approve{Approval: event.Offset(d.Result.First), Plan: d.Events[0].Event.(*event.ApprovalAsked).Plan}
	if _, approved := w.attempt(by, approve); approved {
		return []loss{{kind: "her own approval"}}
	}
	shown, _ := w.s.state.ApprovalTable.Value(state.ApprovalKey(approve.Approval))
	w.requests = append(w.requests, filedRequest{approve: approve, shown: shown, then: w.s.Clone(), world: w})
	w.requests = w.requests[max(len(w.requests)-3, 0):]
	return nil
}

// approveOne lets the second administrator approve an earlier request, and returns what that does beyond its words.
func (w *officeModel) approveOne() (wrong []loss) {
	request := randomItem(w, w.requests)
	if request.approve == nil {
		return nil
	}
	by, c := w.checker, Command(request.approve)
	plan, err := ReadPlan(request.approve.Plan)
	if err != nil {
		w.t.Fatalf("%v", err)
	}
	if w.unguarded(c) {
		by, c = by.AsPool(), plan.Commands[0]
	}
	w.requests = slices.DeleteFunc(w.requests, func(r filedRequest) bool { return r.approve == request.approve })
	d, err := w.apply(by, c)
	if err != nil {
		if AsRefusal(err).Rule == RuleSecond {
			w.outcomes["lapsed"]++
		}
		return nil
	}
	w.outcomes["approved"]++
	preview, _ := request.then.Review(&request.shown, plan, "", Env{At: request.shown.At, NewID: w.env().NewID})
	for _, l := range preview.Losses {
		request.people = append(request.people, l.People...)
	}
	wrong = slices.DeleteFunc(w.oracle.observe(d.Events, true), request.hasShown)
	for i := range wrong {
		wrong[i].kind += fmt.Sprintf(", with the approval of %q, which reaches %q", request.shown.What,
			request.shown.Reach)
	}
	return wrong
}

// runWorld returns the first thing that goes wrong in one world, "" if nothing does.
func runWorld(t *testing.T, seed uint64, unguarded func(Command) bool, outcomes map[string]int) string {
	w := newOfficeModel(t, seed, unguarded, outcomes)
	for n := range commandsPerWorld {
		if w.chance(8) {
			w.chat()
		}
		wrong := w.step()
		if w.chance(8) {
			wrong = append(wrong, w.approveOne()...)
		}
		if len(wrong) > 0 {
			return fmt.Sprintf("seed %d, command %d: %+v", seed, n, wrong[0])
		}
	}
	return ""
}

func TestOneAdministrator(t *testing.T) {
	t.Parallel()
	outcomes := map[string]int{}
	worlds := suite.Size(50, modelWorlds)
	for seed := range uint64(worlds) {
		if wrong := runWorld(t, seed, func(Command) bool { return false }, outcomes); wrong != "" {
			t.Error(wrong)
		}
	}
	t.Log(outcomes)
	for _, outcome := range []string{"made alone", "asked", "approved", "lapsed"} {
		if outcomes[outcome] < worlds*commandsPerWorld/100 {
			t.Errorf("the model tries too little: %v", outcomes)
		}
	}
}

// The model must notice each guard that is missing.
func TestOneAdministratorWithoutAGuard(t *testing.T) {
	suite.Long(t)
	for _, without := range []Command{&CreateCategory{}, &ChangeCategory{}, &CreateRoom{}, &ChangeRoom{}, &RemoveRoom{},
		&ClearRoom{}, &RemoveMessages{}, &SetHold{}, &ReleaseHold{}, &SetFeed{}, &RemoveFeed{}, &CreateUser{},
		&ChangeUser{}, &RemoveUser{}, &ImportDirectory{}, &ChangeGroup{}, &IssueToken{}, &ChangeAdmin{}, &Approve{},
		&chatcmd.SetContentPolicy{}, &chatcmd.RemoveContentPolicy{}, &chatcmd.SetSupervision{},
		&chatcmd.RemoveSupervision{}, &SetWall{}} {
		unguarded := func(c Command) bool { return rowOf(c) == rowOf(without) }
		noticed := false
		for seed := uint64(0); seed < modelWorlds && !noticed; seed++ {
			noticed = runWorld(t, seed, unguarded, map[string]int{}) != ""
		}
		if !noticed {
			t.Errorf("the model passes although %T has no guard", without)
		}
	}
}
