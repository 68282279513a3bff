package evidence

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/diskscan"
)

// The random runs have only small files, and do not look at what a reviewer gets.
func TestContentPoliciesCheckFiles(t *testing.T) {
	pool := pooltest.New(t, pooltest.Options{Nodes: 3})
	admin, officer := pool.Admin(), pool.NewAdmin("officer", "compliance-officer")
	admin.Must(`POST /users {"user":"ann","password":%q}`, pooltest.Password)
	admin.Must(`POST /categories {"name":"Office","allowed_members":{"set":["*"]},"file_upload":true}`)
	room := pooltest.Decode[struct{ ID string }](t,
		admin.Must(`POST /rooms {"name":"Deal","category":"Office","privacy":"open"}`)).ID
	ann, keys := pool.SignedIn("ann"), 0
	upload := func(node int, name, content string) pooltest.Reply {
		keys++
		return ann.On(pool.Nodes[node]).Do("POST /rooms/%s/files/%d?name=%s&size=%d %s",
			room, keys, name, len(content), content)
	}
	post := func(uploaded pooltest.Reply) {
		keys++
		file := pooltest.Decode[struct{ File json.RawMessage }](t, uploaded).File
		ann.Must(`POST /rooms/%s/posts {"key":"%d","text":"see this","files":[%s]}`, room, keys, file)
	}
	reviewed := 0
	nextItem := func() (id, shown string) {
		var items []adminapi.ReviewItem
		pooltest.Until(t, "a review item", func() bool {
			items = pooltest.Decode[[]adminapi.ReviewItem](t, officer.Must("GET /review/items"))
			return len(items) > reviewed
		})
		id = items[reviewed].Item
		reviewed++
		return id, officer.Must("GET /review/context?item=%s", id).Text
	}
	filler := strings.Repeat("nothing to see here. ", 30)

	admin.Must(`PUT /content-policies/Gifts {"action":"warn","terms":["kickback"],"files":true}`)
	admin.Must(`PUT /content-policies/Gifts {"notice":"a change that leaves out the field files"}`)
	flagged := upload(0, "offer.txt", "zqfar "+filler+"a kickback for you. "+filler)
	post(flagged)
	post(flagged)
	item, shown := nextItem()
	checkContains(t, "the item", shown, `{"text":"kickback","match":true}`, `"field":"passage"`, `"name":"offer.txt"`,
		"see this", `"may_hide":true`)
	if strings.Contains(shown, "zqfar") {
		t.Errorf("the item has more than the passage: %s", shown)
	}
	printed := pool.MustRun("review", "show", item).Stdout
	checkContains(t, "review show", printed, "[[kickback]]", `"offer.txt"`, "> 1 ")
	file := pooltest.Decode[struct{ File struct{ ID string } }](t, flagged).File.ID
	type reader struct {
		By, Way string
		Perhaps bool
	}
	readers := pooltest.Decode[[]reader](t, officer.Must("GET /rooms/%s/readers?file=%s", room, file))
	readers = slices.DeleteFunc(readers, func(r reader) bool { return r.By != "admin:officer" })
	if !slices.Equal(readers, []reader{{By: "admin:officer", Way: "excerpt"}}) {
		t.Errorf("the reviewer has seen a passage, but is among the file's readers as %+v", readers)
	}
	officer.Must("POST /review/items/%s/hold", item)
	officer.Must("POST /review/items/%s/hide", item)
	checkContains(t, "the list", officer.Must("GET /review/items").Text, `"action_summary":"held, hidden"`)
	checkContains(t, "the download", officer.Must("GET /review/items/%s/file?file=%s", item, file).Text, "zqfar")
	pool.Settle()
	if reply := ann.Do("GET /files/%s/offer.txt", file); reply.OK() {
		t.Errorf("a user gets the file although its messages are hidden: %v", reply)
	}

	admin.Must(`PUT /content-policies/Accounts {"action":"block","terms":[%q],"files":true,"unreadable":"flag"}`,
		`/ACC-\d{6}/`)
	for node := range pool.Nodes {
		reply := upload(node, "list.csv", "zqblocked "+filler+"ACC-123456")
		if reply.Status != http.StatusForbidden || !strings.Contains(reply.Text, "content_blocked") {
			t.Errorf("the blocked upload: %v", reply)
		}
		_, shown = nextItem()
		checkContains(t, "the blocked item", shown, `{"field":"file","parts":[{"text":"list.csv"}]}`,
			`{"text":"ACC-123456","match":true}`)
		if strings.Count(shown, "list.csv") != 1 {
			t.Errorf("the name of the blocked file is shown as a passage: %s", shown)
		}
	}
	bot, _ := pool.Bot(pool.Nodes[1], "ann", pooltest.Password, "Deal")
	if reply := bot.Do("POST /files?name=a.txt ACC-123456"); reply.Status != http.StatusForbidden {
		t.Errorf("the blocked upload of a bot: %v", reply)
	}
	nextItem()
	for _, node := range pool.Nodes {
		if found := diskscan.Find(t, node.Data, map[string]string{"blocked": "zqblocked"}); len(found) > 0 {
			t.Errorf("node %s has a blocked file: %v", node.ID, found)
		}
	}

	for node := range 2 { // one of them is not the leader, and passes the longest text on
		if reply := upload(node, "long.txt", strings.Repeat(filler, 2000)+"ACC-123456"); !reply.OK() {
			t.Fatalf("the long upload: %v", reply)
		}
		_, shown = nextItem()
		checkContains(t, "the unreadable item", shown, `"unread":"partly_read"`, `"may_hold":true`)
	}

	trial := pooltest.Decode[adminapi.ContentPolicyTrial](t,
		admin.Must(`PUT /content-policies/Gifts?what_if=true&since=2020-01-01T00:00:00Z {}`))
	if got := fmt.Sprint(*trial.Files, trial.Terms[0].Files); got != "{3 1 2 2} 1" {
		t.Errorf("the trial counts the files as %s", got)
	}
}
