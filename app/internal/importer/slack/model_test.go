package slack_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/app/internal/importer/convert/converttest"
	"parley/internal/export/exportformat"
	"parley/log/event"
)

// For generated exports with odd entries: nobody reads more than in Slack, members keep what they could read, no word
// or file is lost or doubled, and the report accounts for as many things as the generator has made.
func TestGeneratedExports(t *testing.T) {
	for seed := range uint64(80) {
		w := newWorld(seed)
		f := w.export(t).converted(t)
		w.checkContent(t, f)
		w.checkTotals(t, f)
		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
}

type object = map[string]any

// world is a Slack organisation, as the generator knows it.
type world struct {
	random *rand.Rand
	dirs   []string // of the workspaces
	users  []*modelUser
	lists  map[string][]object           // the JSON files
	other  files                         // the other files
	said   map[string]*modelConversation // where each word was written, or was in a file that the export has
	made   map[string]int                // by the report's nouns
	serial int
}

type modelUser struct {
	id       string
	signsIn  bool
	in, full map[string]bool // by workspace: is active there, and may read all public channels
}

type modelConversation struct {
	dir     string
	public  bool
	members []*modelUser
}

func (c *modelConversation) mayRead(u *modelUser) bool {
	return u.signsIn && (c.public && u.full[c.dir] || u.in[c.dir] && slices.Contains(c.members, u))
}

func pick[T any](w *world, choices ...T) T { return choices[w.random.IntN(len(choices))] }

func (w *world) add(file string, entry object) { w.lists[file] = append(w.lists[file], entry) }

func newWorld(seed uint64) *world {
	w := &world{random: rand.New(rand.NewPCG(seed, 1)), lists: map[string][]object{}, other: files{},
		said: map[string]*modelConversation{}, made: map[string]int{}}
	w.dirs = pick(w, []string{"."}, []string{"."}, []string{"teams/a", "teams/b"})
	withOrganisation := len(w.dirs) > 1 && pick(w, true, false)
	w.lists["channels.json"] = nil
	for _, dir := range w.dirs {
		w.lists[path.Join(dir, "channels.json")] = nil
		w.addUser("owner", dir, withOrganisation)
	}
	for range 8 {
		w.addUser(pick(w, "member", "member", "member", "same mail", "same mail", "guest", "one room", "stranger",
			"partner", "partner", "invited", "deactivated", "bot", "unlisted", "moved", "twice"),
			pick(w, w.dirs...), withOrganisation)
	}
	for range 5 {
		w.addConversation(pick(w, w.dirs...))
	}
	w.other[pick(w, "notes.txt", "canvases.json", "__uploads/F0/unused", ".hidden")] = "[]"
	return w
}

func (w *world) addUser(kind, dir string, withOrganisation bool) {
	u := &modelUser{id: fmt.Sprint("U", len(w.users)), signsIn: true, in: map[string]bool{}, full: map[string]bool{}}
	w.users = append(w.users, u)
	for _, d := range w.dirs { // through a shared channel, if not otherwise
		u.in[d] = true
	}
	mail := u.id + "@contoso.test"
	if kind == "same mail" || kind != "owner" && w.random.IntN(8) == 0 {
		mail = pick(w, "desk@contoso.test", "Desk@Contoso.test")
	}
	entry := func(dir string, more object) object {
		e := object{"id": u.id, "name": u.id, "team_id": "T" + dir, "profile": object{"real_name": u.id, "email": mail}}
		for field, value := range more {
			e[field] = value
		}
		return e
	}
	yes := pick[any](w, true, true, "true", 1)
	fields := map[string]object{
		"owner": {"is_primary_owner": true}, "guest": {"is_restricted": yes}, "one room": {"is_ultra_restricted": yes},
		"stranger": {"is_stranger": yes}, "invited": {"is_invited_user": yes},
		"partner":     {"team_id": "TPARTNER", "is_admin": pick(w, true, true, false)},
		"deactivated": {"deleted": yes}, "bot": {"is_bot": yes},
	}[kind]
	if kind == "partner" && w.random.IntN(2) == 0 { // partners may outnumber the workspace's own administrators
		defer w.addUser(kind, dir, withOrganisation)
	}
	u.full[dir] = fields == nil || kind == "owner"
	u.signsIn = kind != "deactivated" && kind != "bot"
	if kind == "unlisted" {
		u.signsIn = false
		return
	}
	w.made["account"]++
	w.add(path.Join(dir, "users.json"), entry(dir, fields))
	if withOrganisation {
		w.add("org_users.json", entry(dir, fields))
	}
	switch other := pick(w, w.dirs...); {
	case kind == "twice":
		w.add(path.Join(dir, "users.json"), entry(dir, object{"is_restricted": true}))
		u.full[dir] = false
	case kind == "moved" && other != dir:
		w.add(path.Join(other, "users.json"), entry(other, object{"deleted": true}))
		u.in[other] = false
	}
}

func (w *world) addConversation(dir string) {
	w.serial++
	c := &modelConversation{dir: dir}
	var ids, everybody []string
	for _, u := range w.users {
		everybody = append(everybody, u.id)
		if w.random.IntN(4) == 0 {
			c.members, ids = append(c.members, u), append(ids, u.id)
		}
	}
	id, name := fmt.Sprint("C", w.serial), fmt.Sprint("room", w.serial)
	list := func(file string, members []string, flags ...string) {
		entry := object{"id": id, "name": name, "members": members, "creator": pick(w, everybody...)}
		for _, flag := range flags {
			entry[flag] = pick[any](w, true, "true")
		}
		w.add(path.Join(dir, file), entry)
		w.made["room"]++
		w.made["role"] += len(members)
	}
	switch pick(w, "public", "public", "private", "flagged", "twice", "public first", "unknown", "unlisted") {
	case "public":
		c.public = true
		list("channels.json", ids)
	case "private":
		list(pick(w, "groups.json", "dms.json", "mpims.json"), ids)
	case "flagged":
		list("channels.json", ids, pick(w, "is_private", "is_im", "is_mpim", "is_group"))
	case "twice":
		list("groups.json", everybody)
		list("groups.json", append(ids, "UNOBODY"))
	case "public first":
		list("channels.json", everybody)
		list("channels.json", ids, "is_private")
	case "unknown":
		id = pick(w, "G", "D", "X") + id
		list("channels.json", ids)
	case "unlisted":
		c.members = nil
		w.made["room"]++
	}
	for range 4 {
		w.addMessage(c, path.Join(dir, name))
	}
}

// word returns a new word that the readers of a conversation must find once.
func (w *world) word(c *modelConversation) string {
	w.serial++
	word := fmt.Sprint("word", w.serial, "x")
	w.said[word] = c
	return word
}

func richText(text string) object {
	section := object{"type": "rich_text_section", "elements": []object{{"type": "text", "text": text}}}
	return object{"type": "rich_text", "elements": []object{section}}
}

// sharedFile returns the entry of a file. Its content is a word, in one of the places that exporters use, or missing.
func (w *world) sharedFile(c *modelConversation, folder string) object {
	w.serial++
	w.made["file"]++
	id := fmt.Sprintf("F%08d", w.serial)
	place := pick(w, "", "__uploads/ID/a.txt", "attachments/ID-a.txt", folder+"/attachments/ID-a.txt", "files/ID.txt")
	if place == "" {
		return object{"id": id, "name": w.word(c)}
	}
	w.other[strings.Replace(place, "ID", id, 1)] = w.word(c)
	return object{"id": id, "name": "a.txt"}
}

func (w *world) addMessage(c *modelConversation, folder string) {
	w.serial++
	m := object{"ts": fmt.Sprintf("1709283600.%06d", w.serial), "user": w.users[0].id}
	var blocks, attachments []object
	switch pick(w, "text", "both", "stand-in", "sections", "unknown", "file", "forward", "mail", "preview", "notice") {
	case "text":
		m["text"], m["subtype"] = w.word(c), pick(w, "", "me_message", "new_kind", "channel_new_kind")
	case "both":
		word := w.word(c)
		m["text"], blocks = word, []object{richText(word)}
	case "stand-in":
		m["text"], blocks = w.word(c), []object{richText(w.word(c))}
	case "sections":
		first, second := w.word(c), w.word(c)
		m["text"] = first + " " + second
		blocks = []object{{"type": "section", "text": object{"type": "mrkdwn", "text": first}}, {"type": "divider"},
			{"type": "section", "text": object{"type": "mrkdwn", "text": second}}}
	case "unknown":
		blocks = []object{{"type": "hologram", "text": w.word(c)}}
	case "file":
		m["files"] = []object{w.sharedFile(c, folder), w.sharedFile(c, folder)}
	case "forward":
		attachments = []object{{"is_share": true, "text": w.word(c), "files": []object{w.sharedFile(c, folder)}}}
	case "mail":
		m["files"] = []object{{"id": "F1", "mode": "email", "subject": w.word(c), "plain_text": w.word(c),
			"from": []object{{"name": w.word(c)}}, "attachments": []object{{"filename": w.word(c)}}}}
		w.made["file"] += 2
	case "preview":
		m["text"], attachments = w.word(c), []object{{"from_url": "https://x.test", "text": "left out"}}
	case "notice":
		m["subtype"], m["text"], blocks = "channel_join", "left out", []object{richText("left out")}
	}
	m["blocks"], m["attachments"] = blocks, attachments
	m["reactions"] = []object{{"name": pick(w, "eyes", "our_logo"), "users": []string{w.users[0].id},
		"count": pick[any](w, 2, "2", json.Number("2.0"))}}
	w.made["message"]++
	w.made["reaction"] += 2
	w.made["block"] += len(blocks)
	w.made["attachment"] += len(attachments)
	w.add(folder+"/2024-03-01.json", m)
}

func (w *world) export(t *testing.T) files {
	all := w.other.with(nil)
	for name, entries := range w.lists {
		content, err := json.Marshal(entries)
		if err != nil {
			t.Fatal(err)
		}
		all[name] = string(content)
	}
	w.made["file of the export"] = len(all)
	return all
}

// readers returns the ids in Slack of those whose accounts may read a room of the file.
func readers(f *converttest.File, id event.RoomID) (all []string) {
	room := f.Rooms[slices.IndexFunc(f.Rooms, func(r exportformat.Room) bool { return r.ID == id })]
	category := slices.IndexFunc(f.Categories, func(c exportformat.Category) bool { return c.ID == room.Category })
	for _, u := range f.Users {
		hasRole := slices.Contains(room.Members, u.User) || slices.Contains(room.Managers, u.User)
		admitted := slices.Contains(f.Categories[category].Allowed, u.User)
		if u.Enabled && admitted && (hasRole || room.Privacy == event.PrivacyOpen) {
			all = append(all, u.DisplayName)
		}
	}
	return all
}

var modelWord = regexp.MustCompile(`word\d+x`)

func (w *world) checkContent(t *testing.T, f *converttest.File) {
	found := map[string]int{}
	check := func(room event.RoomID, text string) {
		reading := readers(f, room)
		for _, word := range modelWord.FindAllString(text, -1) {
			found[word]++
			c := w.said[word]
			for _, u := range w.users {
				mustRead := c.mayRead(u) && u.full[c.dir] && slices.Contains(c.members, u)
				if reads := slices.Contains(reading, u.id); reads && !c.mayRead(u) || !reads && mustRead {
					t.Errorf("%s reads %s: %t here, %t in Slack", u.id, word, reads, c.mayRead(u))
				}
			}
		}
	}
	for _, m := range f.Messages {
		check(m.Room, m.Text)
	}
	for _, file := range f.Files {
		check(file.Room, string(file.Content))
	}
	for word := range w.said {
		if found[word] != 1 {
			t.Errorf("the file has %s %d times", word, found[word])
		}
	}
}

func (w *world) checkTotals(t *testing.T, f *converttest.File) {
	roles := 0
	for _, r := range f.Rooms {
		roles += len(r.Members)
	}
	rows := map[string]int{"account": len(f.Users) + len(f.Former), "room": len(f.Rooms), "role": roles,
		"message": len(f.Messages), "file": len(f.Files)}
	totals := map[string]exportformat.Total{}
	for _, total := range f.Totals {
		totals[total.What] = total
	}
	for what, made := range w.made {
		skipped := 0
		for _, c := range f.LeftOut {
			if c.What == what && len(c.Examples) > 0 {
				skipped += c.N
			}
		}
		total := totals[what]
		if n, hasRows := rows[what]; total.Imported+skipped != made || hasRows && total.Imported != n {
			t.Errorf("%d of the kind %q were made, the file has %d, and the report says %+v", made, what, n, total)
		}
	}
}
