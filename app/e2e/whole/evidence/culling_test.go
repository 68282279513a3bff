package evidence

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/adminapi"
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
	checkContains(t, "the warnings", made.Stderr, `spelling: "perigrine"`+"\n", `"Deal/4", "Deal/5"`)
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
		"'=advice", "Quotes a withheld message: =advice", "Has a file of a withheld message: =advice")

	query := url.Values{"filter": {terms}, "around": {"1"}, "withhold_message": {withheld}}
	count := pooltest.Decode[adminapi.CaseCount](t, admin.Must("GET /case/count?%s", query.Encode()))
	checkContains(t, "the notes", count.Notes, "perigrine", "Deal/4")
	count.Notes = ""
	want := adminapi.CaseCount{Messages: 2, Rooms: 1, People: 1, Hits: 2, Listed: 2, WithheldMessages: 3}
	if count != want {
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
		"needs a filter":             {"--around", "3"},
		"needs parley-verify 0.7":    {"--filter", "falcon", "--for-verifier", "0.6"},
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
	before := pool.Head()
	admin.Do("GET /case/count?filter=airship")
	checkContains(t, "the record of a refused count", fmt.Sprint(pool.Events(before, "kind=admin_read")), "airship")
}

func checkContains(t *testing.T, what, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%s: %q is missing in %.2000q", what, part, text)
		}
	}
}
