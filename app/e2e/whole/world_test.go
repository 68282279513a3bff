package whole

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/compliance/adaptertest"
	"parley/internal/testutil/oidcmock"
)

// A world is a pool, and what the test remembers of its own steps: who exists, what was written, and what each client
// was sent. It knows no rules. For rights it asks the pool.
type world struct {
	t      testing.TB
	pool   *pooltest.Pool
	plan   plan
	result *result

	provider *oidcmock.Provider
	mailbox  *adaptertest.Mailbox // gets all mails of the pool

	passwordMails map[string]int // how many were asked for, by the name of the account

	officerToken string
	categories   []string
	people       []*person
	rooms        []*room
	messages     []*message
	forwardings  []*forwarding
	words        map[string]*word
	holds        map[string][]*word // what each legal hold has covered since it was set
	custodians   map[string]*person // of the holds that name somebody
	screenCopies []screenCopy
	matters      map[string]*matter // of the holds that have terms or marks
	feeds        []string
	signIns      []*device        // all that SIP clients have made
	windows      map[string]*room // where the first text to each address of a room went
	formerNames  []string         // of people who were renamed or removed
	leavers      []*person        // authors of imported messages, who have no account
	spare        *spareMachine    // nil until a restore is prepared

	step      step // the present one
	dice      *dice
	actor     *person // whose client acts in this step
	wordCount int     // in this step
	progress  progress
	intent    intent

	rights       map[right]bool    // what `room why` has answered since the last change of rights
	views        map[*person]*view // as of the present check
	coverage     coverage          // as of the last look; nil: there was none
	mayBeDelayed bool              // a review or a minimum retention may delay an erasure, and the counts conceal that
}

type right struct {
	person *person
	room   *room
}

func (r right) String() string { return fmt.Sprint(r.person, " in ", r.room) }

// A person keeps their id when they are renamed.
type person struct {
	id, name string // the name of a guest is a whole address
	surname  string // is in no address
	disabled bool
	removed  bool

	browser       *pooltest.Client // nil: signed out
	formerBrowser *pooltest.Client // the last one, even if it is signed out
	tab           *pooltest.Inbox  // the stream of that browser
	devices       map[string]*device

	listeners []*listener      // all streams and SIP connections that the person has had
	shown     map[*word]string // how a client first got each word
	unread    map[*word]bool   // as of the last look; nil: not known
	mayBeRead map[*word]bool   // the person has marked it, or has answered on a client that had shown it

	guest   bool
	hadRoom bool              // the guest, at the last look
	learnt  map[string]string // how the guest first got each name
}

func (p *person) String() string { return p.id }

// A listener is a stream or a SIP connection.
type listener struct {
	inbox   *pooltest.Inbox
	name    string
	scanned int // bytes of the inbox
	shown   wordSet
}

// A room is also a direct conversation.
type room struct {
	key     string // is the same in each run
	id      string
	name    string
	direct  bool
	removed bool
	manager *person // the first one; nil in a direct conversation

	knownTo     map[*person]bool // who has had a role in the room
	wasFindable bool             // the room was not always secret, or a group had a role in it
}

func (r *room) String() string { return r.key }

// A message has a word in each of its versions.
type message struct {
	room      *room
	author    *person // nil: it was imported
	id        uint64  // of the first version
	latest    uint64  // of the newest version
	versions  []*word
	isReply   bool
	withdrawn bool
	file      *sharedFile

	posted    time.Time // a moment after the first version; zero: long ago
	mayBeGone bool      // it has expired, or its room was cleared up to its time
}

func (m *message) String() string { return m.versions[0].text }

type sharedFile struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	content *word
}

// A word is in only one text, so that it shows where that text has gone.
type word struct {
	text    string
	kind    textKind
	room    *room
	message *message // nil unless it is the text of a message or of its file
	erased  bool     // a removal that names the text has succeeded
	hidden  bool
	owed    bool // its author's erasure was ordered

	owner    *person          // unless nil, no other user may get the text
	admitted map[*person]bool // who could read the room at a time when the text may have been pushed to them
}

func (w *word) String() string { return w.text }

func (w *word) isQuery() bool { return w.kind == searchWord || w.kind == topicFeedWord }

type textKind string

const (
	messageText   textKind = "message"
	fileContent   textKind = "file"
	roomName      textKind = "room name"
	searchWord    textKind = "word of a search in one room"
	topicFeedWord textKind = "word of a topic feed on one room"
	otherText     textKind = "other text"
)

// commonWord is in every message, so one search finds all of them.
const commonWord = "news"

var wordPattern = regexp.MustCompile(`zq\d+[a-z]x`)

var groups = []string{"East", "West"}

func newWorld(t testing.TB, p plan, r *result, mailbox *adaptertest.Mailbox) *world {
	config := pooltest.Config{
		"retention.every": "1s", "raft.replace_voter_after": "0s", "sign_in_lifetime": "9600h",
		"limits.posts_per_minute": 0, "limits.reads_per_minute": 0, "limits.changes_per_minute": 0,
		"oidc.renew_every": "1s", "mail.missed_after": "2s",
	}
	provider := oidcmock.Start(t)
	maps.Copy(config, pooltest.ProviderConfig(t, provider))
	maps.Copy(config, pooltest.MailConfig(mailbox.Addr))
	options := pooltest.Options{
		Nodes: p.nodes, Program: cmp.Or(p.program, *program), Previous: p.previous, Config: config, Env: p.env,
	}
	w := &world{
		t: t, pool: pooltest.New(t, options), plan: p, result: r, dice: new(dice), provider: provider, mailbox: mailbox,
		words: map[string]*word{}, holds: map[string][]*word{}, rights: map[right]bool{}, views: map[*person]*view{},
		matters: map[string]*matter{}, categories: []string{"Office", "Trading"},
		windows: map[string]*room{}, custodians: map[string]*person{}, passwordMails: map[string]int{},
	}
	admin := w.admin()
	for _, name := range []string{"ann Lindqvist", "bob Okonkwo", "cat Marchetti", "dan Yamamoto"} {
		id, surname, _ := strings.Cut(name, " ")
		admin.Must("POST /users %s", accountOf(w.addPerson(id, surname)))
	}
	admin.Must(`POST /groups {"name":"East","members":{"add":["ann"]}}`)
	admin.Must(`POST /groups {"name":"West","members":{"add":["dan"]}}`)
	for _, category := range w.categories {
		admin.Must(`POST /categories {"name":%q,"allowed_members":{"set":["*"]},"creators":{"set":["*"]},`+
			`"file_upload":true,"invitations":true,"direct_conversations":%t}`, category, category == "Office")
	}
	ann, bob, cat := w.people[0], w.people[1], w.people[2]
	w.createRoom(admin.Must, "Office", "open", ann, bob)
	w.createRoom(admin.Must, "Trading", "closed", ann, bob, cat)
	w.createRoom(admin.Must, "Office", "secret", bob, cat)

	admin.Must(`POST /users {"user":"officer","email":"officer@%s","password":%q}`, mailDomain, pooltest.Password)
	admin.Must(`PATCH /admins/%s {"roles":{"set":["compliance-officer","reviewer"]}}`, officerAddress)
	w.officerToken = strings.TrimPrefix(w.pool.NewAdmin(officerAddress).Authorization, "Bearer ")
	w.addFeed("jsonl")
	if w.asks(lossOracle) && !w.isUpgrading() {
		w.coverage = w.readCoverage()
	}
	return w
}

const officerAddress = "officer@" + pooltest.Domain

func (w *world) addPerson(id, surname string) *person {
	p := &person{
		id: id, name: id, surname: surname, devices: map[string]*device{},
		shown: map[*word]string{}, mayBeRead: map[*word]bool{}, learnt: map[string]string{},
	}
	w.people = append(w.people, p)
	return p
}

func accountOf(p *person) string {
	return fmt.Sprintf(`{"user":%q,"display_name":"Kim %s","email":%q,"password":%q}`,
		p.name, p.surname, p.mailAddress(), pooltest.Password)
}

// A sender formats and sends a request.
type sender func(format string, args ...any) pooltest.Reply

// createRoom asks for a room, whose first member also manages it.
func (w *world) createRoom(send sender, category, privacy string, members ...*person) {
	name := w.newWord(roomName, nil)
	var names []string
	for _, p := range members {
		names = append(names, p.name)
	}
	reply := send(`POST /rooms {"name":"Room %s","category":%q,"privacy":%q,`+
		`"members":{"add":%s},"managers":{"add":%s}}`, name, category, privacy, toJSON(names), toJSON(names[:1]))
	if reply.OK() {
		w.addRoom(pooltest.Decode[struct{ ID string }](w.t, reply).ID, name, privacy, members...)
	}
}

func (w *world) addRoom(id string, name *word, privacy string, members ...*person) {
	r := &room{
		key: name.text, id: id, name: "Room " + name.text, manager: members[0],
		knownTo: map[*person]bool{}, wasFindable: privacy != "secret",
	}
	for _, p := range members {
		r.knownTo[p] = true
	}
	name.room, w.rooms = r, append(w.rooms, r)
}

// roomWithID returns a room. One that the test does not know yet is a direct conversation.
func (w *world) roomWithID(id string) *room {
	for _, r := range w.rooms {
		if r.id == id {
			return r
		}
	}
	r := &room{key: fmt.Sprint("direct", w.step.number), id: id, direct: true, knownTo: map[*person]bool{}}
	w.rooms = append(w.rooms, r)
	return r
}

// addFeed adds an archive feed for some categories, or without any for all.
func (w *world) addFeed(adapter string, categories ...string) {
	name, dir := fmt.Sprintf("%s%d", adapter, w.step.number), w.t.TempDir()
	if w.pool.OldestProgram() != w.pool.NewestProgram() { // a node of 0.7 that takes the call makes no mark
		w.pool.MustRun("destination", "mark", dir)
	}
	w.admin().Must(`PUT /feeds/%s {"adapter":%q,"every":"0s","options":{"dir":%q},"categories":%s}`,
		name, adapter, dir, toJSON(categories))
	w.feeds = append(w.feeds, name)
}

func (w *world) newWord(kind textKind, r *room) *word {
	made := &word{text: fmt.Sprintf("zq%d%cx", w.step.number, 'a'+w.wordCount), kind: kind, room: r}
	made.admitted = map[*person]bool{}
	w.wordCount++
	w.words[made.text] = made
	return made
}

// A wordSet is the words that an answer contains.
type wordSet map[*word]bool

// wordsIn returns the words in a text that are of some kinds, or without kinds all.
func (w *world) wordsIn(text string, kinds ...textKind) wordSet {
	found := wordSet{}
	for _, match := range wordPattern.FindAllString(text, -1) {
		if known := w.words[match]; known != nil && (len(kinds) == 0 || slices.Contains(kinds, known.kind)) {
			found[known] = true
		}
	}
	return found
}

func (s wordSet) sorted() []*word {
	return slices.SortedFunc(maps.Keys(s), func(a, b *word) int { return strings.Compare(a.text, b.text) })
}

// without returns the words that another set lacks.
func (s wordSet) without(other wordSet) []*word {
	return slices.DeleteFunc(s.sorted(), func(w *word) bool { return other[w] })
}

// present returns the people who have an account.
func (w *world) present() []*person {
	return slices.DeleteFunc(slices.Clone(w.people), func(p *person) bool { return p.removed })
}

func (w *world) existingRooms() []*room {
	return slices.DeleteFunc(slices.Clone(w.rooms), func(r *room) bool { return r.removed })
}

// mayRead returns what `room why` says.
func (w *world) mayRead(p *person, r *room) bool {
	admitted, known := w.rights[right{p, r}]
	if !known {
		admitted = !p.removed && admits(w.t, w.admin(), p, r)
		w.rights[right{p, r}] = admitted
	}
	return admitted
}

func admits(t testing.TB, admin *pooltest.Client, p *person, r *room) bool {
	checks := explainRights(t, admin, p, r)
	return len(checks) > 0 && checks[len(checks)-1].OK
}

// A whyCheck is a line of `room why`.
type whyCheck struct {
	Check string
	OK    bool
}

// explainRights returns nothing if the pool lacks the person or the room.
func explainRights(t testing.TB, admin *pooltest.Client, p *person, r *room) []whyCheck {
	reply := admin.Do("GET /rooms/%s/why?user=%s", r.id, p.name)
	if !reply.OK() {
		return nil
	}
	return pooltest.Decode[[]whyCheck](t, reply)
}
