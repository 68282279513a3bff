package whole

// This file has the operations on rooms, categories and people.

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/app/internal/importer/ldapread/ldaptest"
)

func createRoom(w *world) {
	w.createRoom(w.sendWithPreview, pick(w.dice, w.categories...), pick(w.dice, "open", "closed", "secret"),
		w.somebody(), pick(w.dice, w.present()...))
}

func changeRoom(w *world) {
	r, p := w.someNamedRoom(), pick(w.dice, w.present()...)
	set := func(options ...string) bool {
		return w.runWithPreview(append([]string{"room", "set", r.id}, options...)...)
	}
	switch pick(w.dice, "add", "add", "remove", "remove", "group", "privacy", "move", "rename", "type", "close") {
	case "add":
		r.knownTo[p] = true
		role := pick(w.dice, "members", "members", "managers")
		w.sendWithPreview(`PATCH /rooms/%s {%q:{"add":[%q]}}`, r.id, role, p.name)
	case "remove":
		w.sendWithPreview(`PATCH /rooms/%s {"members":{"remove":[%q]}}`, r.id, p.name)
	case "group":
		r.wasFindable = true
		set("--members-add", "group:"+pick(w.dice, groups...))
	case "privacy":
		privacy := pick(w.dice, "open", "closed", "secret")
		r.wasFindable = r.wasFindable || privacy != "secret"
		w.sendWithPreview(`PATCH /rooms/%s {"privacy":%q}`, r.id, privacy)
	case "move":
		set("--category", pick(w.dice, w.categories...))
	case "rename":
		if name := "Room " + w.newWord(roomName, r).text; set("--name", name) {
			r.name = name
		}
	case "type":
		w.sendWithPreview("PATCH /rooms/%s %s", r.id,
			pick(w.dice, `{"type":"normal"}`, fmt.Sprintf(`{"type":"auditorium","presenters":{"add":[%q]}}`, p.name)))
	case "close":
		w.sendWithPreview(`PATCH /rooms/%s {%q:%t}`, r.id, pick(w.dice, "disabled", "read_only"), w.dice.oneIn(3))
	}
}

func removeRoom(w *world) {
	r := pick(w.dice, w.existingRooms()[1:]...)
	if r == nil || !w.runWithPreview("room", "rm", r.id) {
		return
	}
	r.removed = true
	w.markErased(r)
}

func (w *world) markErased(r *room) {
	for _, m := range w.messages {
		if m.room == r {
			m.markErased()
		}
	}
}

func (m *message) markErased() {
	for _, text := range m.versions {
		text.erased = true
	}
}

func clearRoom(w *world) {
	spared, r := pick(w.dice, 0, pooltest.Day), w.someRoom()
	until := w.pool.Now().Add(-spared)
	if !w.sendWithPreview(`POST /rooms/%s/clear {"end_date":%q}`, r.id, until.Format(time.RFC3339Nano)).OK() {
		return
	}
	for _, m := range w.messages {
		m.mayBeGone = m.mayBeGone || m.room == r && !m.posted.After(until)
	}
	if spared == 0 && len(w.holds) == 0 { // it skips held messages that are in no history
		w.markErased(r)
	}
}

func removeMessage(w *world, m *message) {
	how := pick(w.dice, `"remove":true`, `"remove":true`, `"replace_message":"removed"`, `"hide":true`)
	id := []uint64{m.id, m.latest}[pick(w.dice, 0, 1)]
	if strings.Contains(how, "replace") && slices.Contains(w.present(), m.author) { // no export may repeat the others
		how += `,"user_uri":` + toJSON(slices.Sorted(maps.Keys(w.presentAddresses())))
	}
	if !w.sendWithPreview(`POST /rooms/%s/messages/remove?reason=asked {"id":%d,%s}`, m.room.id, id, how).OK() {
		return
	}
	if !strings.Contains(how, "hide") {
		m.markErased()
		return
	}
	for _, text := range m.versions {
		text.hidden = true
	}
}

func switchHistory(w *world) {
	w.sendWithPreview(`PATCH /categories/%s {"chat_history":%t}`, pick(w.dice, w.categories...), !w.dice.oneIn(3))
}

func denyMember(w *world) {
	denied := []string{pick(w.dice, w.present()...).name}
	if w.dice.oneIn(2) {
		denied = []string{}
	}
	w.sendWithPreview(`PATCH /categories/%s {"denied_members":{"set":%s}}`,
		pick(w.dice, w.categories...), toJSON(denied))
}

// tightenRules changes a rule that what is stored may not meet any more.
func tightenRules(w *world) {
	category, lifted := pick(w.dice, w.categories...), w.dice.oneIn(2)
	switch rule := pick(w.dice, "corrections", "file_upload", "direct_conversations", "creators", "allowed", "size"); {
	case rule == "creators" || rule == "allowed":
		principals := []string{w.people[0].name, w.people[1].name}
		if lifted {
			principals = []string{"*"}
		}
		w.sendWithPreview(`PATCH /categories/%s {%q:{"set":%s}}`, category,
			strings.Replace(rule, "allowed", "allowed_members", 1), toJSON(principals))
	case rule == "size":
		w.sendWithPreview(`PATCH /configurations/global {"message_size_limit":%d}`, pick(w.dice, 128, 8000))
	default:
		w.sendWithPreview(`PATCH /categories/%s {%q:%t}`, category, rule, lifted)
	}
}

func setRetention(w *world) {
	category := pick(w.dice, w.categories...)
	switch pick(w.dice, "maximum", "maximum", "minimum", "purge") {
	case "maximum":
		w.sendWithPreview(`PATCH /categories/%s {"retention_days":%d}`, category, pick(w.dice, 0, 1, 2))
	case "minimum":
		w.mayBeDelayed = true
		w.sendWithPreview(`PATCH /categories/%s {"keep_at_least_days":1}`, category)
		if !w.isUpgrading() { // later categories, also imported ones, get the default
			w.sendWithPreview(`PATCH /configurations/global {"default_keep_at_least_days":%d}`, w.step.number%2)
		}
	case "purge":
		w.sendWithPreview("POST /categories/%s/purge {}", category)
	}
}

// hire makes an account, sometimes at an address that somebody else had.
func hire(w *world) {
	const mostPeople = 6
	id, reused := fmt.Sprint("new", w.step.number), w.someFormerName(false)
	if len(w.staff()) == mostPeople {
		return
	}
	p := w.addPerson(id, "Newcomer")
	if reused != "" && w.dice.oneIn(2) {
		p.name = reused
	}
	p.removed = !w.sendWithPreview("POST /users %s", accountOf(p)).OK()
}

func rename(w *world) {
	p, name := pick(w.dice, w.present()...), fmt.Sprint("renamed", w.step.number)
	if p.guest {
		name += "@" + guestDomain
	}
	if reused := w.someFormerName(p.guest); reused != "" && w.dice.oneIn(2) {
		name = reused
	}
	if w.sendWithPreview(`PATCH /users/%s {"address":%q}`, p.name, addressOf(name)).OK() {
		w.formerNames, p.name = append(w.formerNames, p.name), name
		w.signedOut(p)
		// The hash of a password for SIP depends on the address.
		w.sendWithPreview(`PATCH /users/%s {"password":%q}`, name, pooltest.Password)
	}
}

func disableOrEnable(w *world) {
	p := w.somebodyDispensable()
	if p != nil && w.sendWithPreview(`PATCH /users/%s {"enable_persistent_chat":%t}`, p.name, p.disabled).OK() {
		p.disabled = !p.disabled
		w.signedOut(p)
	}
}

func removeUser(w *world) {
	if p := w.somebodyDispensable(); p != nil && w.runWithPreview("user", "rm", p.name) {
		p.removed, w.formerNames = true, append(w.formerNames, p.name)
		w.signedOut(p)
	}
}

// reactToColleague leaves a reaction of a person on a message that does not go with that person.
func (w *world) reactToColleague(p *person) {
	colleague := w.somebodyElse(p)
	if p.browser == nil || colleague.browser == nil {
		return
	}
	if m := w.postIn(w.rooms[0], colleague, ""); m != nil {
		w.web(p)("PUT /rooms/%s/posts/%d/reactions/🎉", m.room.id, m.id)
	}
}

func eraseUser(w *world) {
	p := pick(w.dice, w.present()...)
	w.aside(func() { w.reactToColleague(p) })
	if !w.sendWithPreview("POST /users/%s/erase?reason=asked {}", p.name).OK() {
		return
	}
	for _, m := range w.messages {
		for _, text := range m.versions {
			text.owed = text.owed || m.author == p
			text.hidden = text.hidden || m.author == p
		}
	}
}

func endSignIns(w *world) {
	if p := w.somebody(); w.runWithPreview("user", "sign-out", p.name) {
		w.signedOut(p)
	}
}

func changeGroup(w *world) {
	group, p := pick(w.dice, groups...), pick(w.dice, w.present()...)
	if !w.dice.oneIn(6) {
		w.sendWithPreview(`PATCH /groups/%s {"members":{%q:[%q]}}`, group, pick(w.dice, "add", "remove"), p.name)
	} else if w.runWithPreview("group", "rm", group) {
		w.sendWithPreview(`POST /groups {"name":%q,"members":{"add":[%q]}}`, group, p.name)
	}
}

// importMessages imports an old message of a stranger, and a file.
func importMessages(w *world) {
	r := w.someNamedRoom()
	text, content := w.newWord(messageText, r), w.newWord(otherText, r)
	author := fmt.Sprintf("sip:former%d@old.test", w.step.number)
	posted := time.Date(2020, 1, 1, 0, 0, int(w.step.number%stepsPerSeed), 0, time.UTC).Format(time.RFC3339)
	fileID := fmt.Sprintf("00000000-0000-4000-8000-%012d", w.step.number)
	rows := pooltest.ImportFile(
		`{"row":"header","format":"parley-data","version":1,"domain":"old.test","level":"all"}`,
		fmt.Sprintf(`{"row":"former_address","user":%q,"until":%q,"display_name":"Zoe"}`, author, posted),
		fmt.Sprintf(`{"row":"file","id":%q,"room":%q,"extension":"txt","size":%d,"sha256":"%x","content":%s}`,
			fileID, r.id, len(content.text), sha256.Sum256([]byte(content.text)), toJSON([]byte(content.text))),
		fmt.Sprintf(`{"row":"message","room":%q,"message_id":%d,"author":%q,"posted_at":%q,"text":"%s %s"}`,
			r.id, w.step.number%stepsPerSeed+1, author, posted, commonWord, text))
	before := w.pool.Settle()
	if w.runWithPreview("data", "import", w.writeFile("old.jsonl", rows)) {
		w.leavers = append(w.leavers, &person{id: author, name: author})
	}
	if m := w.addMessageFromLog(text, nil, before); m != nil {
		m.posted = time.Time{}
	}
}

func importPeople(w *world) {
	list := fmt.Sprintf("sip_address,display_name\nlisted%d@%s,Listed Person\n", w.step.number, pooltest.Domain)
	w.runWithPreview("user", "import", w.writeFile("people.csv", list))
}

// syncDirectory brings a person and a group from an LDAP directory, which is then removed again.
func syncDirectory(w *world) {
	server, err := ldaptest.Start()
	if err != nil {
		w.t.Fatal(err)
	}
	defer server.Close()
	name := fmt.Sprint("synced", w.step.number)
	server.Change(func(c *ldaptest.Content) {
		c.Group(name+"-team", ldaptest.Base, c.User(name, ldaptest.Base, "thumbnailPhoto", w.picture()))
	})
	w.send(w.admin(), `PUT /directories/%s {"url":%q,"ca":%q,"bind_dn":%q,"password":%q,"base":%q,"every":"0"}`,
		name, server.URL, server.CA, ldaptest.BindDN, ldaptest.Password, ldaptest.Base)
	w.send(w.admin(), "POST /directories/%s/sync {}", name)
	w.sendWithPreview("DELETE /directories/%s", name)
}

func (w *world) writeFile(name, content string) string {
	path := filepath.Join(w.t.TempDir(), name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		w.t.Fatal(err)
	}
	return path
}

// createChangeAndRemove tries the objects that no other operation depends on.
func createChangeAndRemove(w *world) {
	requests := []string{
		`POST /add-ins {"name":"NAME","url":"https://tools.contoso.test/a"}`,
		`PATCH /add-ins/NAME {"url":"https://tools.contoso.test/b"}`,
		`DELETE /add-ins/NAME`,
		`POST /units {"name":"NAME"}`,
		`PATCH /units/OU=NAME,DC=contoso,DC=test {"description":"a unit"}`,
		`DELETE /units/OU=NAME,DC=contoso,DC=test`,
		`POST /groups {"name":"NAME"}`,
		`DELETE /groups/NAME`,
		`POST /categories {"name":"NAME"}`,
		`DELETE /categories/NAME`,
		`POST /endpoints {"sip_address":"sip:NAME@contoso.test"}`,
		`DELETE /endpoints/sip:NAME@contoso.test`,
		`POST /policies {"identity":"NAME","enable_persistent_chat":true}`,
		`POST /policies/grant {"users":["officer"],"policy":"NAME"}`,
		`DELETE /policies/NAME?force=true`,
		`PATCH /pool {"site":"head-office"}`,
		`POST /configurations {"identity":"site:head-office","default_chat_history":20}`,
		`DELETE /configurations/site:head-office`,
		`POST /compliance {"identity":"site:head-office","adapter_output_directory":"/nowhere"}`,
		`DELETE /compliance/site:head-office`,
	}
	for _, request := range requests {
		w.sendWithPreview("%s", strings.ReplaceAll(request, "NAME", fmt.Sprint("object", w.step.number)))
	}
	if !w.isUpgrading() { // the previous release lets it pass
		w.removeNamedObject()
	}
}

// A namedObject has the requests for a new object, and the path and the fields of a safeguard that names it.
type namedObject struct{ create, remove, safeguard, fields string }

const (
	newAccount  = `POST /users {"user":"NAME"}`
	newGroup    = `POST /groups {"name":"NAME"}`
	newCategory = `POST /categories {"name":"NAME"}`
	flagging    = `"action":"flag","terms":["absent"],`
	reviewed    = `"reviewers":{"set":["` + officerAddress + `"]},`
)

var namedObjects = []namedObject{
	{newAccount, "DELETE /users/NAME", "/holds/NAME", `"user_uri":["NAME"],"with_rooms":false`},
	{newAccount, "DELETE /users/NAME", "/content-policies/NAME", flagging + `"user":["NAME"]`},
	{newAccount, "DELETE /users/NAME", "/supervisions/NAME", reviewed + `"user":["NAME"]`},
	{newGroup, "DELETE /groups/NAME", "/holds/NAME", `"user_uri":["group:NAME"],"with_rooms":false`},
	{newGroup, "DELETE /groups/NAME", "/content-policies/NAME", flagging + `"user":["group:NAME"]`},
	{newGroup, "DELETE /groups/NAME", "/supervisions/NAME", reviewed + `"user":["group:NAME"]`},
	{newCategory, "DELETE /categories/NAME", "/holds/NAME", `"categories":["NAME"]`},
	{newCategory, "DELETE /categories/NAME", "/content-policies/NAME", flagging + `"category":["NAME"]`},
}

// removeNamedObject tries to remove an account, group or category while a safeguard names it, and then afterwards.
func (w *world) removeNamedObject() {
	object := pick(w.dice, namedObjects...)
	send := func(request string) pooltest.Reply {
		return w.sendWithPreview("%s", strings.ReplaceAll(request, "NAME", fmt.Sprint("named", w.step.number)))
	}
	if !send(object.create).OK() || !send("PUT "+object.safeguard+" {"+object.fields+"}").OK() {
		return
	}
	w.aside(func() {
		if send(object.remove).OK() {
			w.report(lossOracle, namedObjectIsLost, "%+v", object)
		}
	})
	send("DELETE " + object.safeguard)
	send(object.remove)
}
