package admin_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/past/walls"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/desk"
)

// firm is a fixture with the words of a story about walls.
type firm struct{ *fixture }

func newFirm(t *testing.T, people ...string) firm {
	f := firm{newFixture(t)}
	for _, name := range people {
		want[objects.User](f.fixture, 201, "POST", "/users", fmt.Sprintf(`{"user":%q,"display_name":%q}`, name, strings.ToUpper(name[:1])+name[1:]))
	}
	want[objects.Category](f.fixture, 201, "POST", "/categories", `{"name":"General","allowed_members":{"set":["*"]}}`)
	return f
}

func jsonList(names []string) string {
	if len(names) == 0 {
		return "[]"
	}
	return `["` + strings.Join(names, `","`) + `"]`
}

// must sends a request that succeeds.
func (f firm) must(method, path, body string, header ...string) {
	f.t.Helper()
	if w := f.do(method, path, body, header...); w.Code >= 300 {
		f.t.Fatalf("%s %s %s: %d %s", method, path, body, w.Code, w.Body)
	}
}

func (f firm) group(name string, members ...string) {
	f.t.Helper()
	f.must("POST", "/groups", fmt.Sprintf(`{"name":%q,"members":{"set":%s}}`, name, jsonList(members)))
}

func (f firm) room(name string, members ...string) {
	f.t.Helper()
	f.must("POST", "/rooms", fmt.Sprintf(`{"name":%q,"category":"General","members":{"set":%s}}`, name, jsonList(members)))
}

// members adds to or removes from the members of a room or a group.
func (f firm) members(path, verb string, names ...string) {
	f.t.Helper()
	f.must("PATCH", path, fmt.Sprintf(`{"members":{%q:%s}}`, verb, jsonList(names)))
}

func (f firm) say(who, room string) {
	f.t.Helper()
	r, _ := f.pool.State().RoomByName(room)
	o := chat.Origin{By: event.Principal("sip:" + who + "@contoso.test"), Endpoint: "web-1", Node: "n1", Incarnation: 1}
	f.pool.Must(f.t, o, &chat.Join{Rooms: []event.RoomID{r.ID}})
	f.pool.Must(f.t, o, &chat.Post{Room: r.ID, Text: "the secret"})
}

// later lets a day pass, and returns the time.
func (f firm) later() event.Time {
	f.pool.Advance(24 * time.Hour)
	defer f.pool.Advance(time.Hour)
	return f.pool.Now()
}

func (f firm) is(what string, got any, expected string) {
	f.t.Helper()
	if text := fmt.Sprint(got); text != expected {
		f.t.Errorf("%s:\n got %s\nwant %s", what, text, expected)
	}
}

func each[T any](list []T, text func(T) string) (out []string) {
	for _, v := range list {
		out = append(out, text(v))
	}
	return out
}

const deals = `{"name":"deals","between":"group:Banking","and":"Research"}`

// A wall from its trial to its removal, with a crossing.
func TestWalls(t *testing.T) {
	f := newFirm(t, "ann", "ben", "rita", "rob", "nick")
	f.group("Banking", "ann", "ben")
	f.group("Research", "rita", "rob")
	f.room("Deal", "Banking", "nick")
	f.room("Mixed", "ann", "Research", "nick")
	f.room("Left", "ben", "rob")
	f.room("Hall", "*")
	f.say("ben", "Left")
	f.members("/rooms/Left", "remove", "ben")
	f.must("PATCH", "/admins/rob@contoso.test", `{"roles":{"add":["auditor"]}}`)

	f.refused(400, chat.CodeInvalid, "POST", "/walls", `{"name":"x","between":"Banking"}`)
	f.refused(404, chat.CodeNotFound, "POST", "/walls", `{"name":"x","between":"Banking","and":"group:Nobody"}`)
	f.refused(400, chat.CodeInvalid, "POST", "/walls?since=2020-01-01T00:00:00Z", deals)
	f.refused(400, chat.CodeInvalid, "POST", "/walls?what_if=true&since=2200-01-01T00:00:00Z", deals)
	body, head := strings.Replace(deals, "}", `,"exempt":["hall"]}`, 1), f.head()
	trial := want[walls.Trial](f.fixture, 200, "POST", "/walls?what_if=true", body)
	f.is("would be frozen", each(trial.Frozen, func(r walls.FrozenRoom) string { return fmt.Sprint(r.Name, r.Written) }), "[Left[Banking] Mixed[]]")
	f.is("would be put out", each(trial.PutOut, func(p walls.PutOut) string { return fmt.Sprint(p.Name, "/", p.Side, p.Rooms) }),
		`[Ann/Banking["Mixed"] Rita/Research["Mixed"] Rob/Research["Left" "Mixed"]]`)
	short := want[walls.Trial](f.fixture, 200, "POST", "/walls?what_if=true&result_size=1", body)
	f.is("short lists", []int{len(short.Frozen), short.FrozenCount, len(short.PutOut), short.PutOutCount, int(f.head() - head)}, "[1 2 1 3 0]")

	w := want[walls.Wall](f.fixture, 201, "POST", "/walls", body, adminapi.KeyHeader, "once")
	f.is("the wall", []any{w.Between.Name, w.Between.People, w.Between.Rooms, w.And.Rooms, w.Exempt, w.Frozen, len(w.Readers), w.Readers[0].Name, w.Readers[0].Roles},
		`[Banking 2 1 0 ["Hall"] ["Left" "Mixed"] 1 Rob [auditor]]`)
	again := want[walls.Wall](f.fixture, 201, "POST", "/walls", body, adminapi.KeyHeader, "once")
	if again.ID != w.ID || w.Between != trial.Between {
		t.Errorf("%+v after %+v and %+v", again, w, trial)
	}
	room := want[objects.Room](f.fixture, 200, "GET", "/rooms/Mixed", "")
	f.is("a frozen room", []any{room.Walls, room.Frozen}, "[deals: frozen true]")
	why := func(user, room string) []string {
		all := want[[]adminapi.Condition](f.fixture, 200, "GET", "/rooms/"+room+"/why?user="+user, "")
		return each(all[6:], func(c adminapi.Condition) string { return fmt.Sprint(c.OK, " ", c.Text) })
	}
	f.is("why", why("nick", "Mixed"),
		"[true Nick can enter Mixed and read, but nobody can write while an information barrier has frozen it.]")

	f.refused(400, chat.CodeInvalid, "POST", "/walls/deals/choose", `{"side":"nick","all":true}`)
	f.refused(400, chat.CodeInvalid, "POST", "/walls/deals/choose", `{"side":"Banking"}`)
	f.refused(409, chat.CodeConflict, "POST", "/walls/deals/choose", `{"side":"Research","rooms":["Deal"]}`)
	warns := func(method, path, body string) []string {
		return f.do(method, path, body).Header().Values(adminapi.WarningHeader)
	}
	f.is("of a choice", warns("POST", "/walls/deals/choose?what_if=true", `{"side":"Research","rooms":["Left"]}`),
		`[this opens the whole history of "Left" to "Research", with all that the other side has written there `+
			`"rob@contoso.test" gets rooms that a barrier has kept them out of, with their history: "Left"]`)
	f.is("of an exemption", warns("PATCH", "/walls/deals?what_if=true", `{"exempt":{"add":["Deal"]}}`),
		`[this opens the whole history of "Deal" to "Banking" and "Research", `+
			`with all that the other side has written there]`)
	f.is("of both sides", len(warns("PATCH", "/groups/Research?what_if=true", `{"members":{"add":["ann"]}}`)), "1")
	f.is("after a choice", want[walls.Wall](f.fixture, 200, "POST", "/walls/DEALS/choose", `{"side":"research","rooms":["Left"]}`).Frozen, `["Mixed"]`)
	f.is("after all", want[walls.Wall](f.fixture, 200, "POST", "/walls/deals/choose", `{"side":"Banking","all":true}`).Between.Rooms, "2")
	f.is("why", why("rita", "Mixed"), `[false The information barrier "deals" has Rita on the side of Research, `+
		`and the room belongs to Banking. false Rita cannot enter Mixed.]`)

	other, until := as(f.issue("second", "administrator")), f.pool.Now()+event.Time(48*time.Hour)
	c := want[walls.Crossing](f.fixture, 201, "POST", "/rooms/Deal/crossings", fmt.Sprintf(`{"user":"Rita","reason":"=valuation","until":%q}`, until))
	f.is("a crossing", []any{c.State, c.Walls, c.RoomName, c.AskedBy}, "[waiting [deals] Deal admin:boss]")
	f.refused(403, chat.CodeForbidden, "POST", "/rooms/Deal/crossings/approve", `{"user":"rita"}`)
	f.refused(409, chat.CodeConflict, "POST", "/rooms/Deal/crossings/approve", `{"user":"rita","revision":1}`, other...)
	f.is("approved by", want[walls.Crossing](f.fixture, 200, "POST", "/rooms/Deal/crossings/approve", `{"user":"rita"}`, other...).ApprovedBy, "admin:second")
	f.say("rita", "Deal")
	f.must("POST", "/rooms/Deal/crossings/end", `{"user":"rita"}`)
	f.is("crossings", want[[]walls.Crossing](f.fixture, 200, "GET", "/crossings", ""), "[]")
	rita := want[[]desk.Insider](f.fixture, 200, "GET", "/rooms/Deal/insiders?skip=3&result_size=1", "")[0]
	f.is("an insider", []any{rita.Name, rita.Through, rita.ApprovedBy, rita.To > rita.From, rita.Why},
		"[Rita crossing admin:second true wall crossing until "+time.Unix(0, int64(until)).UTC().Format(time.DateTime)+
			" UTC, applied for by boss and approved by second: =valuation]")

	warnings := f.do("PATCH", "/groups/Research", `{"members":{"add":["ann"]}}`).Header().Values(adminapi.WarningHeader)
	if len(warnings) != 1 || !strings.Contains(warnings[0], `"ann@contoso.test"`) {
		t.Errorf("somebody has come to both sides: %q", warnings)
	}
	f.is("a later change",
		f.do("PATCH", "/groups/Research", `{"description":"x"}`).Header().Values(adminapi.WarningHeader), "[]")
	lost := want[adminapi.WhatIf](f.fixture, 200, "PATCH", "/walls/deals?what_if=true", `{"exempt":{"set":[]}}`).Losing
	if lost == nil || len(lost.Users) != 4 {
		t.Errorf("without the exemption: %+v", lost)
	}
	w = want[walls.Wall](f.fixture, 200, "PATCH", "/walls/deals", `{"exempt":{"remove":["Hall"]}}`)
	f.is("at last", []any{w.Exempt, w.Frozen, w.Both}, `[[] ["Hall"] [Ann (ann@contoso.test)]]`)
	for range 2 {
		f.must("DELETE", "/walls/deals", "", adminapi.KeyHeader, "gone")
	}
	f.is("walls", want[[]walls.Wall](f.fixture, 200, "GET", "/walls", ""), "[]")

	f.pool.Indexed(t)
	deeds := each(want[[]desk.Deed](f.fixture, 200, "GET", "/activity?about=walls", ""), func(d desk.Deed) string { return d.What })
	for _, words := range []string{
		"Put up the information barrier “deals” between Banking and Research, with 1 exempt room",
		"Chose a side: the information barrier “deals” gave 1 room to Research",
		"Approved the crossing of Rita", "Changed the information barrier “deals”, with 0 exempt rooms",
		"By that, the information barrier “deals” froze 1 room"} {
		if !slices.Contains(deeds, words) {
			t.Errorf("%q lacks %q", deeds, words)
		}
	}
	for query, n := range map[string]int{"user=rita&kind=crossing_asked&kind=crossing_approved&kind=crossing_ended": 3, "room=Mixed&kind=rooms_sided": 2, "room=Hall&kind=wall_set": 1} {
		f.is(query, len(lines(t, f.do("GET", "/log/events?"+query, "").Body.String())), fmt.Sprint(n))
	}
}

// A wall is replaced by putting up another one first.
func TestWallInherits(t *testing.T) {
	f := newFirm(t, "ann", "ben", "rita", "nick")
	f.group("Banking", "ann", "ben")
	f.group("Research", "rita")
	f.group("Wider", "Banking", "nick")
	f.group("Desk", "ann")
	f.room("Left", "ben")
	f.room("Mixed", "ben", "rita")
	f.must("POST", "/walls", deals)
	for _, room := range []string{"/rooms/Left", "/rooms/Mixed"} {
		f.members(room, "remove", "ben")
	}
	for side, has := range map[string]string{"Banking": `[1 ["Mixed"]]`, "Wider": `[1 ["Mixed"]]`, "Desk": "[0 []]"} {
		w := want[walls.Wall](f.fixture, 201, "POST", "/walls", fmt.Sprintf(`{"name":%q,"between":"Research","and":%[1]q}`, side))
		f.is(side, []any{w.And.Rooms, w.Frozen}, has)
	}
	f.is("of a removal", f.do("DELETE", "/walls/deals", "").Header().Values(adminapi.WarningHeader),
		`[unless another information barrier keeps them, this opens rooms to the other side: `+
			`1 of "Banking", 0 of "Research", and 1 frozen: "Mixed"]`)
	f.refused(403, chat.CodeForbidden, "PATCH", "/rooms/Left", `{"members":{"add":["rita"]}}`)
}

// A side that is mistyped, or empty, is no reason to feel safe.
func TestWallSides(t *testing.T) {
	f := newFirm(t, "ann")
	for _, unit := range []string{`{"name":"Research"}`, `{"name":"Desk"}`, `{"name":"Desk","parent":"OU=Research"}`} {
		f.must("POST", "/units", unit)
	}
	f.refused(400, chat.CodeInvalid, "POST", "/walls", `{"name":"x","between":"ann","and":"desk"}`)
	w := want[walls.Wall](f.fixture, 201, "POST", "/walls", `{"name":"x","between":"ann","and":"research"}`)
	f.refused(409, chat.CodeConflict, "DELETE", "/users/ann", "") // or the next owner of the address would be on the side
	f.is("all is well", walls.Findings([]walls.Wall{w}), "[]")
	f.wantNotes("/walls/"+w.Wall, `parley wall rm "x"`)
	f.wantSubjectProblems(`information barrier "x": it keeps nobody apart, because unit "Research" has no people`)
}

// A room keeps what a side has written in it, whoever has left, moved or got another address since.
func TestWallRecallsWhoWrote(t *testing.T) {
	f := newFirm(t, "ann", "mover", "leaver", "old", "rita", "nick")
	f.group("Desk", "mover", "leaver", "old")
	f.group("Banking", "Desk")
	f.group("Research", "rita")
	for _, who := range []string{"ann", "mover", "leaver", "old", "nick"} {
		f.room(who, who, "rita")
		f.say(who, who)
		f.members("/rooms/"+who, "remove", who)
	}
	f.members("/groups/Banking", "add", "ann") // after her message
	f.members("/groups/Desk", "remove", "mover")
	f.members("/groups/Research", "add", "mover")
	f.room("moved", "mover", "ann")
	f.say("mover", "moved")
	f.members("/rooms/moved", "remove", "mover")
	f.must("DELETE", "/users/leaver", "")
	f.must("PATCH", "/users/old", `{"address":"new"}`)
	f.must("POST", "/users", `{"user":"old"}`)
	f.room("heir", "old", "rita")
	f.say("old", "heir")
	f.must("PATCH", "/admins/new@contoso.test", `{"roles":{"add":["administrator"]}}`)
	for _, author := range []string{"ann", "nick"} { // an import counts for its author, and not for the banker who makes it
		f.room("import of "+author, "rita")
		r, _ := f.pool.State().RoomByName("import of " + author)
		f.pool.Must(t, chat.Origin{By: "sip:new@contoso.test", Trusted: true}, &chat.ImportMessages{Room: r.ID, Source: "old",
			Messages: []chat.ImportedMessage{{ID: 1, Author: event.Principal("sip:" + author + "@contoso.test"), PostedAt: 1, Text: "x"}}})
	}
	for i := range 8 { // they fill the last block of the index
		f.group(fmt.Sprint("other ", i))
	}
	f.pool.Indexed(t)
	f.is("frozen", want[walls.Wall](f.fixture, 201, "POST", "/walls", deals).Frozen, `["ann" "import of ann" "leaver" "moved" "mover" "old"]`)
}

// The groups are made on the last day, and the trial still knows the past.
func TestWallOnThePast(t *testing.T) {
	f := newFirm(t, "ann", "ben", "rita", "nick")
	f.room("Old", "ann", "nick")
	f.say("ann", "Old")
	f.members("/rooms/Old", "remove", "ann")
	f.room("Mixed", "ben", "rita", "nick")
	f.say("ben", "Mixed") // before the period
	since := f.later()
	f.say("nick", "Mixed")
	f.room("Deal", "ann")
	f.say("ann", "Deal")
	f.members("/rooms/Deal", "remove", "ann")
	f.members("/rooms/Deal", "add", "rita")
	f.say("rita", "Deal")
	f.must("DELETE", "/rooms/Deal", "")
	f.members("/rooms/Old", "add", "rita")
	f.say("nick", "Old")
	f.must("POST", "/users", `{"user":"late"}`)
	f.room("Notes", "late")
	f.say("late", "Notes")
	f.must("PATCH", "/users/late", `{"address":"rob"}`)
	f.members("/rooms/Old", "add", "rob")
	f.say("rob", "Old")
	f.later()
	f.group("Banking", "ann", "ben")
	f.group("Research", "rita", "rob")
	f.pool.Indexed(t)

	w := f.do("POST", "/walls?what_if=true&purpose=plan&since="+since.String(), deals)
	if read, ok := f.last().Event.(*event.AdminRead); !ok || read.Purpose != "plan" || strings.Contains(w.Body.String(), "the secret") {
		t.Errorf("recorded as %+v: %s", f.last().Event, w.Body)
	}
	p := want[walls.Trial](f.fixture, 200, "POST", "/walls?what_if=true&since="+since.String(), deals).Past
	f.is("rooms", each(p.Rooms, func(r walls.SharedRoom) string { return fmt.Sprint(r.Name, "/", r.First, "/", r.Refused, r.Removed) }), "[Mixed//1 false Deal/Banking/1 true Old/Banking/1 false]")
	f.is("refused", each(p.Refused, func(m walls.RefusedMessage) string { return fmt.Sprint(m.RoomName, m.ID, m.User.Address()) }),
		"[Mixed2nick@contoso.test Deal2rita@contoso.test Old3rob@contoso.test]")
	f.is("put out", each(p.PutOut, func(p walls.PutOut) string { return fmt.Sprint(p.Name, p.Rooms) }), `[Rita["Deal"] late["Old"]]`)
	p = want[walls.Trial](f.fixture, 200, "POST", "/walls?what_if=true&result_size=1&since=2000-01-01T00:00:00Z", deals).Past
	f.is("from the start", []int{p.Messages, p.RefusedCount, len(p.Refused), p.RoomCount, len(p.Rooms), p.PutOutCount}, "[8 4 1 3 1 3]")
}

func TestInsiders(t *testing.T) {
	f := newFirm(t, "ann", "ben", "cy", "dan")
	f.must("PATCH", "/users/dan", `{"display_name":"=Dan"}`)
	f.group("Desk", "ben")
	f.group("Banking", "Desk")
	f.room("Deal", "ann", "Banking")
	f.say("ann", "Deal")
	f.must("GET", "/rooms/Deal/conversation?purpose=complaint", "")
	f.must("GET", "/data/export?level=user", "") // neither shows messages
	f.pool.Must(t, chat.Origin{By: "admin:boss", Trusted: true}, &chat.RecordRead{What: "wall.read", Filter: "/walls/deals/proof"})
	f.members("/groups/Desk", "remove", "ben")
	since := f.later()
	f.must("PATCH", "/users/ann", `{"address":"anna"}`)
	f.must("POST", "/users", `{"user":"ann","display_name":"Heir"}`)
	f.must("PATCH", "/users/cy", `{"enable_persistent_chat":false}`)
	f.must("PATCH", "/rooms/Deal", `{"privacy":"open"}`)
	list := func(query string) []string {
		return each(want[[]desk.Insider](f.fixture, 200, "GET", "/rooms/deal/insiders"+query, ""), func(r desk.Insider) string {
			return fmt.Sprintf("%s %s %v %s\n", strings.TrimSuffix(r.By.Address(), "@contoso.test"), r.What, r.To == "", r.Why)
		})
	}
	f.is("until then", list("?until="+since.String()), `[anna could_read true member by name
 anna joined false 
 anna live false 
 ben could_read false member, through the group Desk, which is in the group Banking
 admin:boss administrator false complaint
]`)
	old, _ := f.pool.State().RoomByName("Deal")
	f.must("DELETE", "/rooms/Deal", "")
	f.pool.Indexed(t)
	f.is("of a removed room", list("?since="+since.String()), `[dan could_read false open room of the category General
 anna could_read false member by name
 ben could_read false open room of the category General
 ann could_read false open room of the category General
]`)
	if file := f.do("GET", "/rooms/Deal/insiders?csv=true", "").Body.String(); !strings.Contains(file, "'=Dan,dan@contoso.test,could read,") {
		t.Error(file)
	}
	f.refused(404, chat.CodeNotFound, "GET", "/rooms/Nowhere/insiders", "")

	warning := func(room string) string {
		return f.do("GET", "/rooms/"+room+"/insiders", "").Header().Get(adminapi.WarningHeader)
	}
	f.room("Deal", "ben")
	heir, _ := f.pool.State().RoomByName("Deal")
	if !strings.Contains(warning("deal"), string(old.ID)) || warning(string(old.ID)) != "" || warning(string(heir.ID)) != "" {
		t.Errorf("of a name that two rooms have had: %q", warning("deal"))
	}
}

func TestInsiderPeriodChangesWhenItsGroupIsRenamed(t *testing.T) {
	f := newFirm(t, "ben")
	f.group("Desk", "ben")
	f.room("Deal", "Desk")
	f.later()
	f.must("PATCH", "/groups/Desk", `{"name":"Traders"}`)
	renamed := f.last().At.String()
	f.later()
	f.must("PATCH", "/users/ben", `{"display_name":"Benjamin"}`)
	rows := want[[]desk.Insider](f.fixture, 200, "GET", "/rooms/Deal/insiders", "")
	if len(rows) != 2 || rows[0].To != renamed || rows[1].From != renamed || !strings.Contains(rows[1].Why, "Traders") {
		t.Errorf("the periods do not change at %s: %+v", renamed, rows)
	}
}

// The times of what somebody did are those of their events, whatever the period of the question is.
func TestTimesOfInsiders(t *testing.T) {
	f := newFirm(t, "ann", "ben")
	f.room("Deal", "ann", "ben")
	r, _ := f.pool.State().RoomByName("Deal")
	ben := chat.Origin{By: "sip:ben@contoso.test", Endpoint: "web-1", Node: "n1", Incarnation: 1}
	f.pool.Must(t, ben, &chat.Join{Rooms: []event.RoomID{r.ID}})
	names := map[string]string{f.last().At.String(): "join"}
	var before []event.Time // each message
	for i := range 3 {
		before = append(before, f.later())
		f.say("ann", "Deal")
		names[f.last().At.String()] = fmt.Sprint("m", i+1)
	}
	f.pool.Must(t, ben, &chat.Part{Rooms: []event.RoomID{r.ID}, Reason: event.PartClosed}) // right after the third
	after := f.later()
	f.say("ann", "Deal")
	for query, expected := range map[string]string{
		"":                            "joined join join 1 false; live m1 m2 2 false; live m3 m3 1 true; ",
		"since=" + before[1].String(): "live m2 m2 1 false; live m3 m3 1 true; ",
		"until=" + before[1].String(): "joined join join 1 false; live m1 m1 1 false; ",
		"until=" + before[0].String(): "joined join join 1 false; ",
		"since=" + after.String():     "",
	} {
		got := ""
		for _, x := range want[[]desk.Insider](f.fixture, 200, "GET", "/rooms/Deal/insiders?"+query, "") {
			if x.By == ben.By && x.What != desk.CouldRead {
				got += fmt.Sprintf("%s %s %s %d %t; ", x.What, names[x.From], names[x.To], x.Times, x.Perhaps)
			}
		}
		f.is(query, got, expected)
	}
}

// A crossing ends at its time, also if the pool writes that down later.
func TestInsiderByACrossing(t *testing.T) {
	f := newFirm(t, "ann", "rita")
	f.room("Deal", "ann")
	f.must("POST", "/walls", `{"name":"deals","between":"ann","and":"rita"}`)
	r, _ := f.pool.State().RoomByName("Deal")
	const rita = "sip:rita@contoso.test"
	until := f.pool.Now() + event.Time(time.Hour)
	f.pool.Must(t, chat.Origin{By: "admin:one", Trusted: true}, &chat.AskCrossing{Room: r.ID, User: rita, Until: until, Reason: "valuation"})
	f.pool.Must(t, chat.Origin{By: "admin:two", Trusted: true}, &chat.ApproveCrossing{Room: r.ID, User: rita})
	since := f.later()
	f.say("ann", "Deal")
	ends := func(query string) (out []string) {
		for _, x := range want[[]desk.Insider](f.fixture, 200, "GET", "/rooms/Deal/insiders"+query, "") {
			if x.By == rita {
				out = append(out, x.Through+" "+x.To)
			}
		}
		return out
	}
	f.is("its end", ends(""), "[crossing "+until.String()+"]")
	f.is("after it", ends("?since="+since.String()), "[]")
}

// A room's list of who can be added agrees with the rules about walls.
func TestEligibleKnowsWalls(t *testing.T) {
	f := newFirm(t, "ann", "ben", "rita", "rob", "both", "nick")
	f.group("Banking", "ann", "ben", "both")
	f.group("Research", "rita", "rob")
	f.group("Chess", "nick", "rita")
	f.room("Deal", "ann")
	f.room("Hall", "nick")
	f.must("POST", "/walls", deals)
	f.members("/groups/Research", "add", "both")
	for room, expected := range map[string]string{"Deal": "[Ann Banking Ben Nick]", "Hall": "[Ann Banking Ben Chess Nick Research Rita Rob]"} {
		var names []string
		listed := want[[]objects.WhoObject](f.fixture, 200, "GET", "/eligible?room="+room, "")
		for _, name := range []string{"Ann", "Banking", "Ben", "Both", "Chess", "Nick", "Research", "Rita", "Rob"} {
			has := slices.ContainsFunc(listed, func(o objects.WhoObject) bool { return o.Name == name })
			if w := f.do("PATCH", "/rooms/"+room+"?what_if=true", fmt.Sprintf(`{"members":{"add":[%q]}}`, name)); has != (w.Code == 200) {
				t.Errorf("%s is listed for %s: %t; adding: %d %s", name, room, has, w.Code, w.Body)
			}
			if has {
				names = append(names, name)
			}
		}
		f.is(room, names, expected)
	}
	suggested := want[[]objects.WhoObject](f.fixture, 200, "GET", "/eligible?room=Deal&search=B", "")
	f.same("with a B", joined(suggested, func(o objects.WhoObject) string { return o.Name }), "Banking; Ben")

	f.group("Mixed", "ben", "rob")
	category := want[objects.Room](f.fixture, 200, "GET", "/rooms/Deal", "").Category
	for _, chosen := range []string{"Nick", "Ann", "Chess"} {
		listed := want[[]objects.WhoObject](f.fixture, 200, "GET", "/eligible?new_room=true&with="+chosen, "")
		for _, name := range []string{"Banking", "Ben", "Both", "Chess", "Mixed", "Nick", "Research", "Rob"} {
			has := slices.ContainsFunc(listed, func(o objects.WhoObject) bool { return o.Name == name })
			room := fmt.Sprintf(`{"name":"New","category":%q,"members":{"add":[%q,%q]}}`, category, chosen, name)
			if w := f.do("POST", "/rooms?what_if=true", room); has != (w.Code == 200) {
				t.Errorf("%s is listed with %s: %t; creating: %d %s", name, chosen, has, w.Code, w.Body)
			}
		}
	}
}
