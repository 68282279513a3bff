package evidence

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/export/culling"
)

// The random runs have no quotations and no copies of files, because each of their words is in only one text.
func TestCulledExport(t *testing.T) {
	pool := pooltest.New(t, pooltest.Options{Nodes: 1})
	admin := pool.Admin()
	admin.Must(`POST /users {"user":"ann","password":%q}`, pooltest.Password)
	admin.Must(`POST /users {"user":"u4711","display_name":"Judy Quill","password":%q}`, pooltest.Password)
	admin.Must(`POST /categories {"name":"Office","allowed_members":{"set":["*"]},"file_upload":true}`)
	admin.Must(`PUT /content-policies/Gifts {"action":"flag","terms":["zqbribe"]}`)
	rooms := map[string]string{}
	for _, name := range []string{"Deal", "Legal"} {
		reply := admin.Must(`POST /rooms {"name":%q,"category":"Office","privacy":"open"}`, name)
		rooms[name] = pooltest.Decode[struct{ ID string }](t, reply).ID
	}
	ann, posts := pool.SignedIn("ann"), 0
	post := func(room, text, file string) {
		posts++
		files := ""
		if file != "" {
			reply := ann.Must("POST /rooms/%s/files/%d?name=zqname.txt&size=%d %s", rooms[room], posts, len(file), file)
			files = string(pooltest.Decode[struct{ File json.RawMessage }](t, reply).File)
		}
		ann.Must(`POST /rooms/%s/posts {"key":"%d","text":%q,"files":[%s]}`, rooms[room], posts, text, files)
	}
	post("Legal", "zqadvice do not sign the letter", "zqmemo")
	post("Deal", "zqlunch zqbribe", "")
	post("Deal", "zqbefore", "")
	post("Deal", "Fal-con is on, says @u4711", "")
	post("Deal", "> zqadvice do not sign\nfalcon zqquote", "")
	post("Deal", "zqcopy", "zqmemo")
	post("Deal", "zqlater", "")

	const terms, withheld = "falcon OR perigrine NOT lunch", "Legal/1==advice"
	options := []string{"case", "export", "--filter", terms, "--around", "1", "--withhold-message", withheld}
	out := filepath.Join(t.TempDir(), "falcon.zip")
	made := pool.MustRun(append(options, "--out", out)...)
	checkContains(t, "the warnings", made.Stderr, `messages: "perigrine"`+"\n", `"Deal/4", "Deal/5"`)
	if verdict := pool.Verify(out); !verdict.OK() {
		t.Errorf("parley-verify: %v", verdict)
	}
	zipped, err := os.ReadFile(out)
	if err != nil {
		t.Fatal(err)
	}
	exported := pooltest.Decoded(t, string(zipped))
	checkContains(t, "the export", exported, "zqbefore", "Fal-con")
	for word := range strings.FieldsSeq("zqadvice zqmemo zqname zqlunch zqbribe zqquote zqcopy zqlater") {
		if strings.Contains(exported, word) {
			t.Errorf("the export has %s", word)
		}
	}
	checkContains(t, "the privilege log", pooltest.ZipContents(t, string(zipped), culling.FilePrivilegeLog),
		"\ufeffdate_utc,", "'=advice", "Quotes the withheld message of event", "Has a file of the withheld message")

	query := url.Values{"filter": {terms}, "around": {"1"}, "withhold_message": {withheld}}
	count := pooltest.Decode[adminapi.CaseCount](t, admin.Must("GET /case/count?%s", query.Encode()))
	checkContains(t, "the notes", count.Notes, "perigrine", "Deal/4")
	count.Notes, count.Unsearched = "", nil // the file may still wait to be read
	want := adminapi.CaseCount{Messages: 2, Rooms: 1, People: 1, Hits: 2, Listed: 2, WithheldMessages: 3}
	if len(count.Quotations) != 2 || count.Quotations[0].RoomName != "Deal" {
		t.Errorf("the count lists the quotations %+v", count.Quotations)
	}
	if count.Quotations = nil; !reflect.DeepEqual(count, want) {
		t.Errorf("the count is %+v, want %+v", count, want)
	}
	if byName := pooltest.Decode[adminapi.CaseCount](t, admin.Must("GET /case/count?filter=Quill")); byName.Hits != 1 {
		t.Errorf("the name of a mentioned person has the count %+v", byName)
	}

	for refusal, options := range map[string][]string{
		`"zeppelin" find no message`: {"--filter", "zeppelin"},
		`no message "Legal/1"`:       {"--room", "Deal", "--withhold-message", withheld},
		`no message "Deal/99"`:       {"--withhold-message", "Deal/99=advice"},
		`room "Nowhere"`:             {"--withhold-message", "Nowhere/1=advice"},
		"needs a reason":             {"--withhold-message", "Deal/1"},
		"is empty":                   {"--filter", ""},
		"no word to find":            {"--filter", "..."},
		"in the filter":              {"--filter", "(falcon OR kite"},
		"NOT is no operator":         {"--filter", "FALCON NOT LUNCH"},
		"NOT or NEAR/5":              {"--filter", "falcon w/5 lunch"},
		"needs a filter":             {"--around", "3"},
	} {
		for _, name := range []string{"refused.zip", "refused"} {
			dir := t.TempDir()
			refused := pool.Run(append([]string{"case", "export", "--out", filepath.Join(dir, name)}, options...)...)
			written, _ := filepath.Glob(filepath.Join(dir, "*.zip*"))
			inDirectory, _ := filepath.Glob(filepath.Join(dir, "*", "*"))
			if refused.OK() || !strings.Contains(refused.Stderr, refusal) || len(written)+len(inDirectory) > 0 {
				t.Errorf("%q: %v, and wrote %v %v", options, refused, written, inDirectory)
			}
		}
	}
	admin.Must(`PUT /feeds/slow {"adapter":"jsonl","every":"1h","options":{"dir":%q}}`, t.TempDir())
	admin.Must(`POST /feeds/slow/pause {"reason":"the erasure waits for it"}`)
	post("Legal", "zqremoved", "")
	admin.Must(`POST /rooms/%s/messages/remove?reason=asked {"id":2,"remove":true}`, rooms["Legal"])
	if reply := admin.Do("GET /case/count?filter=zqremoved"); !strings.Contains(reply.Text, "find no message") {
		t.Errorf("a removed text that is not erased yet is a hit: %v", reply)
	}
	post("Legal", "@u4711 is away", "")
	post("Legal", "> @Judy Quill is away", "")
	count = pooltest.Decode[adminapi.CaseCount](t, admin.Must("GET /case/count?withhold_message=Legal/3=private"))
	checkContains(t, "the notes on a quotation of the text as read", count.Notes, "Legal/4")
	admin.Must(`POST /rooms/%s/messages/remove?reason=asked {"id":6,"replace_message":"zqkite"}`, rooms["Deal"])
	replaced := admin.Must("GET /case/zip?filter=zqkite&around=0").Text
	checkContains(t, "an export by a replacement text", pooltest.ZipContents(t, replaced, ""), "zqkite")
	admin.Must(`POST /rooms/%s/messages/remove?reason=asked {"id":6,"remove":true}`, rooms["Deal"])
	checkContains(t, "a removed replacement text", admin.Do("GET /case/count?filter=zqkite").Text, "find no message")
	before := pool.Head()
	admin.Do("GET /case/count?filter=airship")
	checkContains(t, "the record of a refused count", fmt.Sprint(pool.Events(before, "kind=admin_read")), "airship")
}

// newMatter returns a room with three messages of Bob under the hold Matter, which marks the first one to withhold.
func newMatter(t *testing.T) *textRoom {
	r := newTextRoom(t, 1)
	advice := r.post(r.bob, "falcon advice")
	r.post(r.bob, "falcon card "+card)
	r.asAlice(`POST %s/posts {"key":"reply","text":"falcon reply","reply_to":%d,"thread_only":true}`, r.path, advice)
	r.officer.Must(`PUT /holds/Matter {"user_uri":["alice","bob"]}`)
	r.officer.Must(`PUT /holds/Matter/terms {"terms":"falcon"}`)
	r.officer.Must(`POST /holds/Matter/marks {"room":"Desk","message_id":1,"mark":"withhold","reason":"advice"}`)
	return r
}

func TestRecordOfAnExportByTerms(t *testing.T) {
	t.Parallel()
	r := newMatter(t)
	activity := func() string { return r.officer.Must("GET /activity?about=looks").Text }
	r.officer.Do("GET /case/zip?filter=zeppelin")
	r.officer.Do("GET /case/zip?withhold_message=Desk/99=advice")
	if got := activity(); strings.Contains(got, "Made an") || !strings.Contains(got, "export for “zeppelin”") {
		t.Errorf("refused exports are recorded as %s", got)
	}
	const privilegedRead = `"way":"administrator"`
	if readers := r.officer.Must("GET %s/readers?id=2", r.path).Text; strings.Contains(readers, privilegedRead) {
		t.Errorf("a refused export makes a reader: %s", readers)
	}

	r.officer.Must("GET /case/zip?hold=Matter&purpose=Request113")
	matter := func() objects.MatterExport {
		return pooltest.Decode[objects.Matter](t, r.officer.Must("GET /holds/Matter/matter")).Exports[0]
	}
	if export := matter(); export.Terms != "falcon" || export.Purpose != "Request113" {
		t.Errorf("the hold lists %+v", export)
	}
	checkContains(t, "the readers", r.officer.Must("GET %s/readers?id=2", r.path).Text, privilegedRead)
	r.officer.Must("DELETE /holds/Matter")
	r.officer.Must(`POST %s/messages/remove?reason=card {"id":2,"remove":true}`, r.path)
	pooltest.Until(t, "the erasure of the terms", func() bool { return matter().Terms == "" })
	if export := matter(); export.Purpose != "Request113" {
		t.Errorf("after the removal the hold lists %+v", export)
	}
	checkContains(t, "the activity", activity(), "Made an eDiscovery export by terms, about ", "Request113")
}

func TestVerdictNamesWhoOrderedAnErasure(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	r.post(r.alice, "mine")
	r.eraseAlice()
	zipped := r.officer.Must("GET /case/zip?room=Desk&selected_only=false").Text
	got := verdictOn(pooltest.Unzip(t, zipped), r.pool.ReadFile(publicKeyFile))
	checkContains(t, "the gaps", strings.Join(got.GapTexts(), " "), `the server (as "admin:boss" had ordered on `)
}

func checkContains(t *testing.T, what, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%s: %q is missing in %.2000q", what, part, text)
		}
	}
}

func TestFileThatQuotesAWithheldMessageIsWithheld(t *testing.T) {
	const advice = "zqadvice the payment probably breaches the rules on sanctions"
	r := newTextRoom(t, 1)
	withheld := r.post(r.bob, advice)
	r.post(r.alice, "look", r.uploadAndAwaitReading(advice))
	r.post(r.bob, "zqproduced")
	export := r.officer.Must("GET /case/zip?withhold_message=%s/%d=advice", r.id, withheld)
	exported := pooltest.Decoded(t, export.Text)
	checkContains(t, "the export", exported, "zqproduced", "Quotes the withheld message of event")
	if strings.Contains(exported, "zqadvice") {
		t.Error("the export has the advice")
	}
}
