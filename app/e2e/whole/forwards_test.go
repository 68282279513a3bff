package whole

// These tests follow single forwards through all that must know them. The operations have the random histories.

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/log/event"
)

// forwardScene is a pool in which Ann and Bob are in Research, and Bob and Cat in Sales.
type forwardScene struct {
	t               *testing.T
	pool            *pooltest.Pool
	research, sales string
	browsers        map[string]*pooltest.Client
}

func newForwardScene(t *testing.T, previous string) *forwardScene {
	config := pooltest.Config{"feeds": nil, "limits.posts_per_minute": 0, "limits.reads_per_minute": 0,
		"retention.every": "1s"}
	pool := pooltest.New(t, pooltest.Options{Previous: previous, Config: config})
	s := &forwardScene{t: t, pool: pool, browsers: map[string]*pooltest.Client{}}
	admin := pool.Admin()
	admin.Must(`POST /categories {"name":"Office","allowed_members":{"set":["*"]},"file_upload":true}`)
	for _, name := range []string{"ann", "bob", "cat"} {
		admin.Must(`POST /users {"user":%q,"password":%q}`, name, pooltest.Password)
		s.browsers[name] = pool.SignedIn(name)
	}
	room := func(name, members string) string {
		made := admin.Must(`POST /rooms {"name":%q,"category":"Office","privacy":"closed","members":{"add":%s}}`,
			name, members)
		return pooltest.Decode[struct{ ID string }](t, made).ID
	}
	s.research, s.sales = room("Research", `["ann","bob"]`), room("Sales", `["bob","cat"]`)
	return s
}

func (s *forwardScene) post(author, room, text string) uint64 {
	reply := s.browsers[author].Must(`POST /rooms/%s/posts {"key":%q,"text":%q}`, room, rand.Text(), text)
	return pooltest.Decode[committed](s.t, reply).ID
}

// expect fails the test unless a text has all of some words, and none of those with a minus sign.
func (s *forwardScene) expect(what string, got any, words ...string) {
	s.t.Helper()
	text := fmt.Sprint(got)
	switch v := got.(type) {
	case pooltest.Reply:
		text = v.Text
	case pooltest.Result:
		text = v.Stdout + v.Stderr
	}
	if slices.ContainsFunc(words, func(word string) bool {
		return strings.Contains(text, strings.TrimPrefix(word, "-")) == strings.HasPrefix(word, "-")
	}) {
		s.t.Errorf("%s: want %q in %.2500s", what, words, text)
	}
}

// expectKept checks whether the hold Inquiry keeps a message of Research.
func (s *forwardScene) expectKept(what string, id uint64, isKept bool) {
	s.t.Helper()
	preview := s.pool.Run("message", "rm", "Research", "--id", fmt.Sprint(id), "--what-if")
	if preview.OK() == isKept || isKept && !strings.Contains(preview.Stderr, "Inquiry") {
		s.t.Errorf("%s is to be kept: %t, but its removal has %v", what, isKept, preview)
	}
}

func (s *forwardScene) holdSales() {
	s.pool.MustRun("hold", "set", "Inquiry", "--room", "Sales", "--reason", "letter")
}

func TestForwards(t *testing.T) {
	t.Parallel()
	s := newForwardScene(t, "")
	admin, bob, cat := s.pool.Admin(), s.browsers["bob"], s.browsers["cat"]
	stored := s.browsers["ann"].Must("POST /rooms/%s/files/1?name=note.txt&size=6 osprey", s.research)
	file := pooltest.Decode[struct{ File *sharedFile }](t, stored).File
	original := pooltest.Decode[committed](t, s.browsers["ann"].Must(
		`POST /rooms/%s/posts {"key":"1","text":"falcon is downgraded","files":[%s]}`, s.research, toJSON(file))).ID
	unread, free := s.post("ann", s.research, "heron"), s.post("ann", s.research, "lunch")
	admin.Must(`PUT /content-policies/Tips {"action":"flag","terms":["clients","guess"]}`)
	forward := s.post("bob", s.sales, "get our clients out "+linkTo(s.research, original))
	s.post("cat", s.sales, "a guess "+linkTo(s.research, unread)+" "+linkTo(s.sales, 99))
	s.browsers["ann"].Must(`PUT /rooms/%s/posts/%d {"key":"2","text":"falcon on friday","files":[%s]}`,
		s.research, original, toJSON(file))
	s.pool.AwaitProjections()

	s.expect("Bob's search", bob.Must("GET /messages?text=friday&room=%s", s.sales), "clients", "-friday")
	s.expect("Bob's search for an earlier version", bob.Must("GET /messages?text=downgraded"), "-clients")
	s.expect("Cat's search", cat.Must("GET /messages?text=falcon"), "-clients")
	s.expect("a link that its author could not read", bob.Must("GET /messages?text=heron"), "heron", "-guess")
	pooltest.Until(t, "the search by the original's file", func() bool {
		return strings.Contains(bob.Must("GET /messages?text=osprey").Text, "clients")
	})
	for _, words := range []string{"downgraded", "osprey"} {
		s.expect("message find", s.pool.MustRun("message", "find", "--filter", words, "--room", "Sales"),
			"clients", "FORWARDS", "falcon on friday", "note.txt", "-guess")
		s.expect("message search", s.pool.MustRun("message", "search", words, "--room", "Sales"),
			"clients", "forwards", "downgraded", "-guess")
	}
	s.expect("message context", s.pool.MustRun("message", "context", "Sales"), "falcon on friday", "guess", "-heron")
	s.expect("the readers of the original", admin.Must("GET /rooms/Research/readers?id=%d", original), "admin:")
	s.expect("a removal by words", s.pool.Run("message", "rm", "Sales", "--filter", "falcon", "--force"), "-clients")
	s.expect("the room afterwards", admin.Must("GET /rooms/Sales/messages?id=%d", forward), "clients")

	exported := func(query string) string {
		return pooltest.ZipContents(t, admin.Do("GET /case/zip?format=jsonl&around=0&%s", query).Text, "")
	}
	s.expect("an export by terms", exported("filter=falcon&room=Sales"), "clients out")
	s.expect("an export that withholds the original", exported("filter=falcon+OR+guess&withhold_room=Research"),
		"a guess", "-clients out")
	s.expect("the export of somebody who may not read it", exported("filter=falcon+OR+guess&user=cat"),
		"a guess", "-clients out")
	s.expect("the count", admin.Must("GET /case/count?room=Sales"), `"files":1,"file_bytes":6`)
	s.expect("Cat's count", admin.Must("GET /case/count?user=cat"), `"files":0`)
	s.expectOriginalsInExports(original)
	s.expectReviews()

	s.holdSales()
	s.expectKept("the original", original, true)
	s.expectKept("a message that Cat could not read", unread, false)
	s.expectKept("another message", free, false)
	s.expect("room rm", s.pool.Run("room", "rm", "Research", "--force"), "Inquiry")
	s.expect("room clear", admin.Do(`POST /rooms/Research/clear {"end_date":"2200-01-01T00:00:00Z"}`), "Inquiry")
	s.pool.Run("user", "erase", "ann", "--force")
	s.expect("the original after `user erase`", admin.Must("GET /rooms/Research/messages"), "downgraded", "friday")

	s.pool.Stop()
	s.pool.Start()
	s.expectKept("the original after a restart", original, true)
	copied := &forwardScene{t: t, pool: s.pool.Another(t)}
	copied.pool.MustRun("data", "import", exportData(t, s.pool), "--force")
	pooltest.Until(t, "the forward in the imported copy", func() bool { // `user erase` has hidden its original
		return strings.Contains(copied.pool.Admin().Must("GET /messages?filter=falcon&room=Sales").Text, "clients")
	})
}

// A restored pool and an imported one know the forwards of the past, whatever their authors may read by now.
func TestForwardsMoveToOtherPools(t *testing.T) {
	t.Parallel()
	s := newForwardScene(t, "")
	original, unread := s.post("ann", s.research, "falcon"), s.post("ann", s.research, "heron")
	answer := s.post("cat", s.sales, "osprey")
	edit := s.browsers["cat"].Must(`PUT /rooms/%s/posts/%d {"key":"2","text":"kestrel"}`, s.sales, answer)
	s.post("bob", s.sales, "look "+linkTo(s.research, original))
	s.post("bob", s.research, "reply "+linkTo(s.sales, pooltest.Decode[committed](t, edit).ID))
	s.post("cat", s.sales, "a guess "+linkTo(s.research, unread))
	s.pool.Admin().Must(`PATCH /rooms/Research {"members":{"set":["ann","cat"]}}`)
	s.pool.Admin().Must(`PATCH /users/bob {"enable_persistent_chat":false}`)
	check := func(pool *pooltest.Pool, how string) {
		other := &forwardScene{t: t, pool: pool}
		other.holdSales()
		other.expectKept("the original after "+how, original, true)
		other.expectKept("what Cat could not read, after "+how, unread, false)
		pool.AwaitProjections()
		s.expect("a search after "+how, pool.Admin().Must("GET /messages?filter=kestrel&room=Research"), "reply")
	}

	imported := s.pool.Another(t)
	imported.MustRun("data", "import", exportData(t, s.pool), "--force")
	check(imported, "an import")

	backup := filepath.Join(t.TempDir(), "backup")
	s.pool.MustRun("backup", "create", backup)
	s.pool.Kill()
	restored := s.pool.Restore(backup, "--signing-key", filepath.Join(s.pool.Dir, "pool.key"))
	restored.Start()
	restored.MustRun("pool", "resume", "--force")
	check(restored, "a restore")
}

func TestRetentionSparesTheOriginalOfAHeldForward(t *testing.T) {
	t.Parallel()
	s := newForwardScene(t, "")
	original := s.post("ann", s.research, "falcon")
	s.post("ann", s.research, "heron")
	s.post("bob", s.sales, "look "+linkTo(s.research, original))
	s.holdSales()
	s.pool.Admin().Must(`PATCH /categories/Office {"retention_days":1}`)
	s.pool.PassDays(2)

	pooltest.Until(t, "the erasure of an expired message", func() bool { return !s.isStored("heron") })
	s.expect("the held original", s.pool.Admin().Must("GET /rooms/Research/messages"), "falcon")
	s.expect("the export of its forward", s.export("--room", "Sales"), "falcon")
	s.pool.MustRun("hold", "release", "Inquiry", "--reason", "closed", "--force")
	pooltest.Until(t, "the erasure of the released original", func() bool { return !s.isStored("falcon") })
}

func (s *forwardScene) isStored(text string) bool {
	return slices.ContainsFunc(s.pool.StoredEvents(s.pool.Nodes[0]), func(e event.Envelope) bool {
		m, _ := event.MessageOf(&e)
		return m.Text == text
	})
}

func TestRetentionSparesAllVersionsOfAHeldMessage(t *testing.T) {
	t.Parallel()
	s := newForwardScene(t, "")
	admin := s.pool.Admin()
	first := s.post("ann", s.research, "falcon")
	s.post("ann", s.research, "heron")
	stored := s.pool.StoredEvents(s.pool.Nodes[0])
	admin.Must(`PUT /holds/Inquiry {"from_offset":%d}`, stored[len(stored)-1].Offset+1)
	s.browsers["ann"].Must(`PUT /rooms/%s/posts/%d {"key":"2","text":"osprey"}`, s.research, first)
	admin.Must(`PATCH /categories/Office {"retention_days":1}`)
	s.pool.PassDays(2)

	pooltest.Until(t, "the erasure of an expired message", func() bool { return !s.isStored("heron") })
	s.expect("the held message", s.pool.Admin().Must("GET /rooms/Research/messages"), "falcon", "osprey")
	s.pool.MustRun("hold", "release", "Inquiry", "--reason", "closed", "--force")
	pooltest.Until(t, "the erasure of the released version", func() bool { return !s.isStored("falcon") })
}

// An imported edit does not know the event of the text that it replaces.
func TestHoldCoversAllVersionsOfAnImportedMessage(t *testing.T) {
	t.Parallel()
	s := newForwardScene(t, "")
	first := s.post("ann", s.research, "falcon")
	s.post("ann", s.research, "heron")
	s.browsers["ann"].Must(`PUT /rooms/%s/posts/%d {"key":"2","text":"osprey"}`, s.research, first)
	stored := s.pool.StoredEvents(s.pool.Nodes[0])
	edited := stored[slices.IndexFunc(stored, func(e event.Envelope) bool {
		m, _ := event.MessageOf(&e)
		return m.Replaces.Any()
	})].At

	imported := &forwardScene{t: t, pool: s.pool.Another(t)}
	imported.pool.MustRun("data", "import", exportData(t, s.pool), "--force")
	since := edited.UTC().Format(time.RFC3339Nano)
	imported.pool.MustRun("hold", "set", "Inquiry", "--since", since, "--reason", "letter")
	s.expect("the export", imported.export("--hold", "Inquiry"), "falcon", "osprey", "-heron")
	found := imported.pool.MustRun("message", "find", "--hold", "Inquiry", "--filter", "falcon")
	s.expect("the search", found.Stdout, "falcon")
}

// A search can miss a forward because of its original's file, so the lists of unsearched files name that file.
func TestUnsearchedFilesOfOriginals(t *testing.T) {
	t.Parallel()
	s := newForwardScene(t, "")
	share := func(name, content string) uint64 {
		ann := s.browsers["ann"]
		stored := ann.Must("POST /rooms/%s/files/%d?name=%s&size=%[2]d %[4]s", s.research, len(content), name, content)
		file := pooltest.Decode[struct{ File *sharedFile }](t, stored).File
		return pooltest.Decode[committed](t, ann.Must(`POST /rooms/%s/posts {"key":%q,"text":"see","files":[%s]}`,
			s.research, name, toJSON(file))).ID
	}
	scan, advice := share("zqscan.doc", "\x00\x01\x02"), share("zqadvice.doc", "\x00\x01\x02\x03")
	unread := share("zqguess.doc", "\x00\x01\x02\x03\x04")
	s.post("bob", s.sales, "look "+linkTo(s.research, scan)+" "+linkTo(s.research, advice))
	s.post("cat", s.sales, "heron "+linkTo(s.research, unread))

	s.expect("the list", s.pool.MustRun("message", "unsearched", "--room", "Sales"), "zqscan", "zqadvice", "-zqguess")
	s.expect("the list of another period", s.pool.MustRun("message", "unsearched", "--room", "Sales",
		"--until", "2001-01-01"), "-zq")
	s.expect("the warning", s.pool.MustRun("message", "find", "--filter", "heron", "--room", "Sales"), "of 2 files")

	s.pool.MustRun("hold", "set", "Other", "--room", "Research", "--reason", "letter")
	s.pool.MustRun("hold", "mark", "Other", "--room", "Research", "--id", fmt.Sprint(advice), "--as", "withhold",
		"--reason", "advice")
	s.expect("an export that only lists the forward", s.export("--room", "Sales", "--filter", "heron", "--around", "0"),
		"zqscan.doc,3,", ", in a forwarded message", "-zqadvice", "-zqguess")
}

// export returns all bytes of an export that the verifier accepts.
func (s *forwardScene) export(options ...string) string {
	s.t.Helper()
	out := filepath.Join(s.t.TempDir(), "export.zip")
	s.pool.MustRun(slices.Concat([]string{"case", "export", "--out", out}, options)...)
	s.expect(fmt.Sprint("the verdict on ", options), s.pool.Verify(out, "--complete"), "proven:")
	zipped, err := os.ReadFile(out)
	if err != nil {
		s.t.Fatal(err)
	}
	return pooltest.Decoded(s.t, string(zipped))
}

// expectOriginalsInExports checks the exports of Bob's forward of a message with two versions and a file.
func (s *forwardScene) expectOriginalsInExports(original uint64) {
	whole := []string{"falcon is downgraded", "falcon on friday", "osprey", "Forwarded: posted by", "-heron"}
	for _, format := range exportFormats {
		s.expect("Sales as "+format, s.export("--room", "Sales", "--format", format), append(whole, "left out")...)
	}
	s.expect("Sales with all events", s.export("--room", "Sales", "--selected-only=false"), whole...)
	s.expect("what Bob wrote", s.export("--user", "bob", "--with-rooms=false"), whole[:4]...) // he sought "heron"
	s.expect("without files", s.export("--room", "Sales", "--option", "files=false"), "on friday", "not in this export")
	s.expect("Cat's link beside its message", s.export("--room", "Sales", "--room", "Research"), "heron",
		"elsewhere in this export")
	leftOut := []string{"clients", "left out", "-downgraded", "-on friday", "-note.txt", "-Research", "-ann@"}
	s.expect("Cat's export", s.export("--user", "cat"), leftOut...)
	s.expect("a withheld room", s.export("--room", "Sales", "--withhold-room", "Research"), leftOut...)

	s.pool.MustRun("hold", "set", "Other", "--room", "Research", "--reason", "letter")
	s.pool.MustRun("hold", "mark", "Other", "--room", "Research", "--id", fmt.Sprint(original), "--as", "withhold",
		"--reason", "advice")
	const row = "ann@" + pooltest.Domain + ",,Marked to be withheld,Research,"
	for _, options := range [][]string{{"--selected-only"}, {"--selected-only=false"}, {"--filter", "clients"}} {
		s.expect(fmt.Sprint("a marked original with ", options), s.export(append(options, "--room", "Sales")...),
			"clients", "left out", "-downgraded", "-on friday", "-note.txt", row, "further versions that the sender")
	}
	s.expect("a marked original that Cat could not read", s.export("--user", "cat"), leftOut...)
	s.pool.MustRun("hold", "release", "Other", "--reason", "closed", "--force")

	directory := filepath.Join(s.t.TempDir(), "export")
	s.pool.MustRun("case", "export", "--room", "Sales", "--format", "csv", "--out", directory)
	list := filepath.Join(directory, "forwards.csv")
	content, err := os.ReadFile(list)
	if err == nil {
		err = os.WriteFile(list, bytes.Replace(content, []byte("friday"), []byte("monday"), 1), 0o600)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	s.expect("an altered original", s.pool.Verify(directory), "forwards.csv", "monday", "-proven:")
}

// Somebody who could read the original only for a while after the forward gets it too, and circles end.
func TestOriginalsByEarlierRights(t *testing.T) {
	t.Parallel()
	s := newForwardScene(t, "")
	members := func(names string) { s.pool.Admin().Must(`PATCH /rooms/Research {"members":{"set":%s}}`, names) }
	members(`["ann","bob","cat"]`)
	members(`["ann","bob"]`)
	first := s.post("bob", s.research, "falcon")
	second := s.post("bob", s.research, "osprey "+linkTo(s.research, first))
	s.browsers["bob"].Must(`PUT /rooms/%s/posts/%d {"key":"2","text":"heron %s"}`,
		s.research, first, linkTo(s.research, second))
	s.post("bob", s.sales, "look "+linkTo(s.research, second))
	s.expect("before Cat can read them", s.export("--user", "cat"), "look", "-osprey", "-falcon")
	members(`["ann","bob","cat"]`)
	members(`["ann","bob"]`)
	s.expect("after Cat could read them", s.export("--user", "cat"), "osprey", "falcon", "heron")
	s.expect("the readers of an original", s.pool.Admin().Must("GET /rooms/Research/readers?id=%d", first), "admin:")
}

// Searches and exports follow a chain of forwards, but only through messages that they may show.
func TestChainsOfForwards(t *testing.T) {
	t.Parallel()
	s := newForwardScene(t, "")
	admin, bob := s.pool.Admin(), s.browsers["bob"]
	first := s.post("bob", s.sales, "falcon")
	second := s.post("bob", s.research, "osprey "+linkTo(s.sales, first))
	s.post("bob", s.sales, "zqlook "+linkTo(s.research, second))
	bob.Must(`PUT /rooms/%s/posts/%d {"key":"2","text":"falcon %s"}`, s.sales, first, linkTo(s.research, second))
	s.pool.AwaitProjections()

	s.expect("the compliance search", admin.Must("GET /messages/page?filter=falcon&room=Sales"), "zqlook")
	s.expect("Bob's search", bob.Must("GET /messages?text=falcon&room=%s", s.sales), "zqlook")
	s.expect("Cat's search", s.browsers["cat"].Must("GET /messages?text=falcon"), "falcon", "-zqlook")
	byTerms := func(options ...string) string {
		return s.export(append(options, "--filter", "falcon", "--around", "0")...)
	}
	s.expect("an export", byTerms("--room", "Sales"), "zqlook")
	s.expect("an export without the middle", byTerms("--room", "Sales", "--withhold-message",
		fmt.Sprint("Research/", second, "=advice")), "-zqlook")
	s.expect("Cat's export", byTerms("--user", "cat"), "-zqlook", "-left out of the hits")
	const why = "no selected person could read"
	s.expect("its warning", admin.Must("GET /case/count?user=cat&filter=falcon"), why, "Sales/2")
	s.expect("its refusal", admin.Do("GET /case/count?user=cat&filter=osprey"), "find no message", why, "-spelling")

	admin.Must(`POST /rooms/Research/messages/remove {"id":%d,"hide":true}`, second)
	s.pool.AwaitProjections()
	s.expect("Bob's search through a hidden message", bob.Must("GET /messages?text=falcon"), "falcon", "-zqlook")

	admin.Must(`POST /groups {"name":"Gone","members":{"add":["cat"]}}`)
	admin.Must("DELETE /groups/Gone")
	s.expect("the export of a removed group", s.export("--group", "Gone"), "zqlook", "-osprey")
}

// A file that nobody could search may be why a forward is no hit, unless its original is withheld.
func TestUnsearchedAndWithheldOriginals(t *testing.T) {
	t.Parallel()
	s := newForwardScene(t, "")
	ann := s.browsers["ann"]
	stored := ann.Must("POST /rooms/%s/files/1?name=scan.doc&size=3 %s", s.research, "\x00\x01\x02")
	file := pooltest.Decode[struct{ File *sharedFile }](t, stored).File
	original := pooltest.Decode[committed](t,
		ann.Must(`POST /rooms/%s/posts {"key":"1","text":"falcon","files":[%s]}`, s.research, toJSON(file))).ID
	s.post("bob", s.sales, "look "+linkTo(s.research, original))
	s.post("bob", s.sales, "heron")
	s.pool.AwaitProjections()

	s.expect("the list", s.pool.MustRun("message", "unsearched", "--room", "Sales"), "scan.doc")
	s.expect("the search", s.pool.MustRun("message", "find", "--filter", "heron", "--room", "Sales"), "1 file")
	byTerms := []string{"--room", "Sales", "--filter", "heron", "--around", "0"}
	s.expect("an export by terms", s.export(byTerms...), "scan.doc", "-falcon")
	s.expect("Cat's export", s.export("--user", "cat", "--filter", "heron"), "-scan.doc")

	withhold := []string{"--withhold-message", fmt.Sprint("Research/", original, "=advice")}
	s.expect("a withheld original", s.export(append(withhold, "--room", "Sales")...), "look", "-falcon", "-scan.doc",
		",,advice,Research,")
	s.expect("a withheld original in the scope", s.export(withhold...), ",advice,Research,", "-,,advice", "-unselected")
	s.expect("the same by terms", s.export(append(withhold, byTerms...)...), "-scan.doc")
	s.pool.MustRun("hold", "set", "Other", "--room", "Research", "--reason", "letter")
	s.pool.MustRun("hold", "mark", "Other", "--room", "Research", "--id", fmt.Sprint(original), "--as", "withhold",
		"--reason", "advice")
	s.expect("the count", s.pool.Admin().Must("GET /case/count?room=Sales"), "marks them", `"hold":"Other"`)
}

// expectReviews checks the review of Bob's forward, without and with a barrier between the reviewer and Ann.
func (s *forwardScene) expectReviews() {
	admin := s.pool.Admin()
	admin.Must(`POST /users {"user":"rita"}`)
	admin.Must(`PATCH /admins/rita@%s {"roles":{"set":["compliance-officer"]}}`, pooltest.Domain)
	reviewer := s.pool.NewAdmin("rita@" + pooltest.Domain)
	items := pooltest.Decode[[]struct{ Item, Author string }](s.t, reviewer.Must("GET /review/items"))
	var item string
	for _, listed := range items {
		if strings.Contains(listed.Author, "bob") {
			item = cmp.Or(item, listed.Item)
		}
	}
	s.expect("the review", reviewer.Must("GET /review/context?item=%s", item), "falcon on friday", "-heron")
	admin.Must(`POST /groups {"name":"East","members":{"add":["ann"]}}`)
	admin.Must(`POST /groups {"name":"West","members":{"add":["rita"]}}`)
	admin.Must(`POST /walls {"name":"Deals","between":"East","and":"West"}`)
	s.expect("the review across a barrier", reviewer.Must("GET /review/context?item=%s", item),
		`"left_out":true`, "-falcon", "-Research")
	admin.Must("DELETE /walls/Deals")
}

// The links that the previous release has stored count by the rights of their time.
func TestUpgradeRecordsEarlierForwards(t *testing.T) {
	if os.Getenv(releasedPrograms) == "" {
		t.Skip("needs the program of the previous release: make test-long")
	}
	t.Parallel()
	s := newForwardScene(t, previousProgram())
	ids := map[string]uint64{}
	for _, word := range []string{"falcon", "unread", "hiddenbefore", "hiddenlater", "mixed", "free"} {
		ids[word] = s.post("ann", s.research, word)
	}
	hide := func(word string) {
		s.pool.Admin().Must(`POST /rooms/Research/messages/remove {"id":%d,"hide":true}`, ids[word])
	}
	hide("hiddenbefore")
	for _, word := range []string{"falcon", "hiddenbefore", "hiddenlater"} {
		s.post("bob", s.sales, "look "+linkTo(s.research, ids[word]))
	}
	s.post("cat", s.sales, "a guess "+linkTo(s.research, ids["unread"]))
	s.post("bob", s.sales, "early "+linkTo(s.research, ids["free"]+1))
	ids["later"] = s.post("ann", s.research, "later")
	hide("hiddenlater")

	s.pool.Stop()
	s.pool.Nodes[0].Program, s.pool.Program = s.pool.NewestProgram(), s.pool.NewestProgram()
	s.pool.Start()
	s.post("bob", s.sales, "look "+linkTo(s.research, ids["mixed"]))
	s.pool.Admin().Must(`PATCH /rooms/Research {"members":{"set":["ann","cat"]}}`)
	s.holdSales()
	s.expectKept("an original before the upgrade is finished", ids["falcon"], true)
	s.expect("`user erase` before then", s.pool.MustRun("user", "erase", "ann", "--what-if"), "pool upgrade finish")
	s.pool.MustRun("pool", "upgrade", "finish", "--force")
	s.pool.ForgetPrevious()
	pooltest.Until(t, "the end of the scan", func() bool { return len(s.pool.Events(1, "kind=forwards_recorded")) > 0 })

	for word, id := range ids {
		s.expectKept(word, id, slices.Contains([]string{"falcon", "hiddenlater", "mixed"}, word))
	}
	s.expect("Cat's search", s.browsers["cat"].Must("GET /messages?text=falcon+OR+unread"), "look", "-guess")
}
