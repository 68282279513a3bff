package evidence

import (
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/internal/export/culling"
	"parley/internal/export/verdict"
	"parley/internal/export/versions"
	"parley/log/event"
)

// verifiedExport returns all bytes of an export, which must be proven, and the exporter's warnings.
func (r *textRoom) verifiedExport(query string) (exported, warnings string) {
	r.t.Helper()
	reply := r.officer.Must("GET /case/zip?%s", query)
	if got := verdictOn(pooltest.Unzip(r.t, reply.Text), r.pool.ReadFile(publicKeyFile)); got.Result != verdict.Proven {
		r.t.Errorf("%s: %+v", query, got)
	}
	return pooltest.Decoded(r.t, reply.Text), warningsOf(reply)
}

// checkWords checks which of some words a text has. A word after a minus sign must be missing.
func checkWords(t *testing.T, what, text, words string) {
	t.Helper()
	for word := range strings.FieldsSeq(words) {
		word, isMissing := strings.CutPrefix(word, "-")
		if strings.Contains(text, word) == isMissing {
			t.Errorf("%s has %s: %t", what, word, isMissing)
		}
	}
}

func TestExportsWithholdWhatAnyHoldMarks(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	r.post(r.bob, "zqadvice of counsel")
	r.post(r.bob, "zqplain")
	r.post(r.alice, "> zqadvice of counsel")
	r.officer.Must(`PUT /holds/Heron {"user_uri":["bob"]}`)
	r.officer.Must(`PUT /holds/Osprey {"rooms":["Desk"]}`)
	r.officer.Must(`POST /holds/Heron/marks {"room":"Desk","message_id":1,"mark":"withhold","reason":"zqreason"}`)
	for query, words := range map[string]string{
		"room=Desk":                              "zqplain -zqadvice -zqreason",
		"user=alice&with_rooms=false":            "-zqadvice -zqreason", // only the quotation is in its scope
		"hold=Osprey":                            "zqplain -zqadvice -zqreason",
		"hold=Heron":                             "zqplain -zqadvice zqreason",
		"hold=Heron&withhold_marked=false":       "-zqadvice zqreason",
		"room=Desk&withhold_marked=false":        "zqadvice -zqreason",
		"room=Desk&without_policy_matches=false": "-zqadvice -zqreason",
		"selected_only=false&format=jsonl":       "zqplain -zqadvice -zqreason",
	} {
		exported, _ := r.verifiedExport(query)
		checkWords(t, query, exported, words+" -Heron -Osprey")
	}
	exported, warnings := r.verifiedExport("room=Desk")
	checkContains(t, "the export", exported, adminapi.NeutralReason, "Quotes the withheld message")
	checkContains(t, "the warnings", warnings, `legal hold "Heron" marks them: "Desk/1"`, `"Desk/3"`)
	count := pooltest.Decode[adminapi.CaseCount](t, r.officer.Must("GET /case/count?room=Desk"))
	want := []adminapi.CaseMark{{Hold: "Heron", Room: event.RoomID(r.id), RoomName: "Desk", MessageID: 1}}
	if !reflect.DeepEqual(count.Marked, want) || len(count.Quotations) != 1 || count.Messages != 1 {
		t.Errorf("the count is %+v", count)
	}
	checkContains(t, "the activity", r.officer.Must("GET /activity?about=looks").Text,
		"export that produces the messages which legal holds mark to withhold")

	r.officer.Must(`POST /rooms {"name":"Other","category":"Texts"}`)
	untouched, warnings := r.verifiedExport("room=Other")
	checkWords(t, "an export that no mark touches", untouched+warnings, "-culling -Heron -"+culling.FilePrivilegeLog)
	_, warnings = r.verifiedExport("room=Desk&withhold_room=Other")
	checkContains(t, "the warnings", warnings, "not among the chosen rooms: 1")
	r.officer.Must("DELETE /holds/Heron")
	exported, _ = r.verifiedExport("room=Desk")
	checkWords(t, "an export after the release", exported, "zqadvice")
}

func TestExportShowsWhereAWithheldMessageWas(t *testing.T) {
	t.Parallel()
	pages, _ := newMatter(t).verifiedExport("hold=Matter")
	checkContains(t, "the pages", pages, "Answers message 1, which is withheld", "Shown only in its thread")
}

func TestExportWithholdsTheUploadOfALaterMarkedMessage(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	file := r.upload("zqmemo.txt")
	until := r.pool.Now().Format("2006-01-02T15:04:05.999999999Z")
	id := r.post(r.alice, "see the file", file)
	r.officer.Must(`PUT /holds/Heron {"rooms":["Desk"]}`)
	query := "room=Desk&until=" + until
	exported, _ := r.verifiedExport(query)
	checkWords(t, "the export before the mark", exported, "zqmemo")
	r.officer.Must(`POST /holds/Heron/marks {"room":"Desk","message_id":%d,"mark":"withhold","reason":"advice"}`, id)
	exported, _ = r.verifiedExport(query)
	checkWords(t, "the export after the mark", exported, "-zqmemo")
}

func importedMessage(room, author, text string) string {
	const header = `{"row":"header","format":"parley-data","version":1,"domain":"old.test","level":"all"}`
	const row = `{"row":"message","room":%q,"message_id":9000,"author":%q,"posted_at":"2020-01-02T03:04:05Z","text":%q}`
	return pooltest.ImportFile(header, fmt.Sprintf(row, room, pooltest.UserAddress(author), text))
}

func TestHoldSelectsExactlyWhatItCovers(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	r.officer.Must(`POST /categories {"name":"Held","allowed_members":{"set":["*"]}}`)
	say := func(word string) {
		r.post(r.alice, "news zqalice"+word)
		r.post(r.bob, "news zqbob"+word)
	}
	moveTo := func(category string) { r.officer.Must(`PATCH %s {"category":%q}`, r.path, category) }
	say("before")
	moveTo("Held")
	say("early")
	from := r.pool.Head() + 1
	say("late")
	moveTo("Texts")
	say("after")
	r.officer.Must("POST /data/import %s", importedMessage(r.id, "bob", "news zqimported"))
	for i, c := range []struct{ hold, words string }{
		{`"categories":["Held"]`, "zqaliceearly zqboblate -zqalicebefore -zqbobafter -zqimported"},
		{`"categories":["Held"],"user_uri":["alice"]`, "zqaliceearly zqboblate -zqalicebefore -zqaliceafter"},
		{`"categories":["Held"],"user_uri":["bob"],"with_rooms":false`, "zqbobearly -zqalice -zqbobafter -zqimported"},
		{fmt.Sprintf(`"categories":["Held"],"from_offset":%d`, from), "zqalicelate -zqaliceearly -zqaliceafter"},
		{fmt.Sprintf(`"user_uri":["bob"],"from_offset":%d`, from), "zqalicelate zqimported -zqbobearly"},
		{`"categories":["Texts"]`, "zqalicebefore zqaliceearly zqbobafter zqimported"},
	} {
		name := fmt.Sprint("Heron", i)
		r.officer.Must(`PUT /holds/%s {%s}`, name, c.hold)
		for _, options := range []string{"format=jsonl", "format=rsmf", "selected_only=false"} {
			exported, warnings := r.verifiedExport("hold=" + name + "&" + options)
			checkWords(t, c.hold+" with "+options, exported+warnings, c.words+" -Heron")
		}
		for _, route := range []string{"/messages", "/messages/page"} {
			checkWords(t, c.hold+" at "+route, r.officer.Must("GET %s?filter=news&hold=%s", route, name).Text, c.words)
		}
	}
}

func TestDefaultExportOmitsAdministration(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	r.officer.Must(`POST /users {"user":"zqstranger"}`)
	alice := r.pool.NewAdmin("alice@"+pooltest.Domain, "administrator")
	created := alice.Must(`POST /rooms {"name":"zqinquiry","category":"Texts","members":{"set":["zqstranger"]}}`)
	inquiry := pooltest.Decode[struct{ ID string }](t, created).ID
	alice.Must("POST /data/import %s", importedMessage(inquiry, "zqstranger", "zqimported"))
	alice.Must(`PATCH /users/zqstranger {"display_name":"Some Body"}`)
	r.post(r.alice, "zqown", r.upload("zqfile.txt"))
	r.post(r.bob, "zqremoved")
	alice.Must(`PATCH %s {"topic":"zqtopic"}`, r.path)
	alice.Must(`POST %s/messages/remove?reason=asked {"user_uri":["bob","zqstranger"],"remove":true}`, r.path)
	r.post(r.bob, "zqreplaced")
	alice.Must(`POST %s/messages/remove?reason=asked {"filter":"zqreplaced","user_uri":["bob","zqstranger"],`+
		`"replace_message":"zqinstead"}`, r.path)
	r.asAlice("GET /messages?text=zqsought")
	const others = " -zqstranger -zqinquiry -zqimported -"
	for _, format := range []string{"csv", "jsonl", "eml", "lyncxml", "actiance", "rsmf"} {
		for _, subject := range []string{
			"user=alice", "room=Desk", "user=alice&room=Desk", "user=alice&since=2019-01-01T00:00:00Z",
		} {
			exported, _ := r.verifiedExport(subject + "&format=" + format)
			checkWords(t, subject+" as "+format, exported, "zqown zqinstead"+others+inquiry)
		}
	}
	exported, _ := r.verifiedExport("user=alice")
	checkWords(t, "her own acts", exported, "zqtopic zqsought")
	exported, _ = r.verifiedExport("user=alice&without_policy_matches=false")
	checkWords(t, "the wider export", exported, "zqstranger zqinquiry zqimported")

	dir := filepath.Join(t.TempDir(), "case")
	r.pool.MustRun("case", "export", "--user", "alice", "--out", dir)
	if files, _ := filepath.Glob(filepath.Join(dir, "files", "*")); len(files) != 1 { // the pattern is valid
		t.Errorf("an export to a directory has the files %q", files)
	}
	checkContains(t, "a data export", r.officer.Must("GET /data/export").Text, `"row":"file"`)
	checkContains(t, "the refusal", r.officer.Do("GET /case/zip?earlier=1").Text, "selected_only=false")
	swallowed := r.pool.Run("case", "export", "--purpose", "--selected-only=false", "--out", dir+".zip")
	checkContains(t, "the refusal", swallowed.Stderr, "--purpose has no value")
	blocked := r.provenExport("room=Desk&without_policy_matches=false")
	checkContains(t, "the export of a room with matches", blocked, "Blocked texts were not selected")
}

// openRoom creates a room that everybody can read, and returns its id.
func (r *textRoom) openRoom(name string) string {
	created := r.officer.Must(`POST /rooms {"name":%q,"category":"Texts","privacy":"open"}`, name)
	return pooltest.Decode[struct{ ID string }](r.t, created).ID
}

func TestSearchAddsNoRoomToAnExport(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	id := r.post(r.bob, "zqfound")
	r.asAlice("GET /messages?text=zqdeskonly&room=%s", r.id)
	open := r.openRoom("zqopen")
	empty := r.officer.Must(`POST /rooms {"name":"zqempty","category":"Texts","members":{"set":["alice"]}}`)
	others := " -zqopen -zqempty -" + open + " -" + pooltest.Decode[struct{ ID string }](t, empty).ID
	r.asAlice("GET /messages?text=zqsought")
	r.asAlice("GET /messages?text=zqerased")
	erased := r.pool.Head()
	r.pool.MustRun("message", "erase-search", "--offset", fmt.Sprint(erased), "--reason", "asked", "--force")
	for query, words := range map[string]string{
		"format=csv":                    "zqdeskonly zqsought",
		"format=jsonl&with_rooms=false": "zqdeskonly zqsought",
		"format=rsmf":                   "zqsought",
		"filter=zqfound":                "-zqsought",
		fmt.Sprintf("withhold_message=Desk/%d=advice", id): "-zqsought",
	} {
		exported, _ := r.verifiedExport("user=alice&" + query)
		checkWords(t, query, exported, words+" -zqerased"+others)
	}
	list := pooltest.ZipContents(t, r.officer.Must("GET /case/zip?user=alice").Text, proof.FileSearches)
	checkWords(t, proof.FileSearches, list, "alice@ zqsought,,false ,,true -zqdeskonly")
}

func TestExportHasTheTextsThatReplacedItsMessages(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	own := r.post(r.alice, "zqregretted")
	r.post(r.bob, "zqregretted")
	r.post(r.alice, "zqplain")
	r.officer.Must(`POST %s/messages/remove?reason=x {"filter":"zqregretted","replace_message":"zqinstead"}`, r.path)
	r.officer.Must(`PUT /holds/Heron {"user_uri":["alice"]}`)
	for query, words := range map[string]string{
		"user=alice&format=rsmf":                                       "zqinstead",
		"user=alice&selected_only=false":                               "zqinstead",
		"user=alice&with_rooms=false":                                  "zqinstead -bob@",
		"hold=Heron":                                                   "zqinstead",
		"user=alice&filter=zqinstead":                                  "zqinstead",
		"user=alice&filter=zqplain&around=0":                           "-zqinstead",
		fmt.Sprintf("user=alice&withhold_message=Desk/%d=advice", own): "-zqinstead",
	} {
		zipped := r.officer.Must("GET /case/zip?%s", query).Text
		r.verifiedExport(query)
		shown := pooltest.ZipContents(t, zipped, versions.FileCSV)
		checkWords(t, query, shown, words+" -zqregretted")
	}
	pages := pooltest.ZipContents(t, r.officer.Must("GET /case/zip?user=alice").Text, ".html")
	checkContains(t, "the pages", pages, "Replacement by", "zqinstead")
}

func TestExportOfAHoldHasEveryVersion(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	edit := func(path string, id uint64, text, files string) {
		r.as(r.bob, `PUT %s/posts/%d {"key":%q,"text":%q,"files":[%s]}`, path, id, text, text, files)
	}
	open := "/rooms/" + r.openRoom("Open")
	r.as(r.bob, `POST %s/posts {"key":"1","text":"zqfirst"}`, open)
	edit(open, 1, "zqsecond", "")
	r.asAlice("GET %s/posts?ids=1", open)
	id := r.post(r.bob, "zqinperiod")
	until := r.pool.Now().Format(time.RFC3339Nano)
	edit(r.path, id, "zqlater", "")
	edit(r.path, r.post(r.bob, "zqoutside"), "zqoutsidetoo", "")
	r.officer.Must(`PUT /holds/Heron {"user_uri":["alice"],"end_date":%q}`, until)
	for _, query := range []string{"hold=Heron", "hold=Heron&format=rsmf", "hold=Heron&selected_only=false"} {
		exported, _ := r.verifiedExport(query)
		checkWords(t, query, exported, "zqfirst zqsecond zqinperiod zqlater -zqoutside")
		if strings.Contains(exported, "not included") {
			t.Errorf("%s names a gap", query)
		}
	}
	pages := pooltest.ZipContents(t, r.officer.Must("GET /case/zip?hold=Heron").Text, ".html")
	checkContains(t, "the pages", pages, "Earlier version", "zqfirst", "Later version", "zqlater")

	r.officer.Must(`POST /holds/Heron/marks {"room":"Desk","message_id":%d,"mark":"withhold","reason":"advice"}`, id)
	exported, _ := r.verifiedExport("hold=Heron")
	checkWords(t, "the export after the mark", exported, "zqfirst -zqinperiod -zqlater")
	privileged := pooltest.ZipContents(t, r.officer.Must("GET /case/zip?hold=Heron").Text, culling.FilePrivilegeLog)
	if rows := strings.Count(privileged, ",advice,Desk,"); rows != 2 {
		t.Errorf("the privilege log has %d rows for two versions: %s", rows, privileged)
	}
}

func TestTermsSearchEveryVersionThatAHoldCovers(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	edit := func(id uint64, text string) {
		r.as(r.bob, `PUT %s/posts/%d {"key":%q,"text":%[3]q,"files":[]}`, r.path, id, text)
	}
	now := func() string { return r.pool.Now().Format(time.RFC3339Nano) }
	open := r.openRoom("Open")
	r.as(r.bob, `POST /rooms/%s/posts {"key":"1","text":"zqoriginal zqforwarded"}`, open)
	edited, deleted := r.post(r.bob, "news zqearlier"), r.post(r.bob, "news zqdeleted")
	edit(r.post(r.bob, "news zqoutside"), "news zqoutsidetoo")
	since := now()
	edit(edited, "zqmiddle")
	r.as(r.bob, "DELETE %s/posts/%d?key=gone", r.path, deleted)
	late, forward := r.post(r.bob, "zqinperiod"), r.post(r.bob, "zqlook")
	r.post(r.bob, "zqplain")
	until := now()
	edit(late, "news zqlater")
	edit(forward, "see https://chat.test/#"+open+"/1")
	r.pool.AwaitProjections()
	subjects := []string{`"rooms":["Desk"]`, `"user_uri":["alice"]`, `"user_uri":["bob"],"with_rooms":false`}
	for i, subject := range subjects {
		hold := fmt.Sprint("Heron", i)
		r.officer.Must(`PUT /holds/%s {%s,"start_date":%q,"end_date":%q}`, hold, subject, since, until)
		const found = "zqearlier zqdeleted zqlater -zqoutside -zqplain"
		for _, route := range []string{"/messages", "/messages/page"} {
			search := func(word string) string {
				return r.officer.Must("GET %s?hold=%s&filter=%s", route, hold, word).Text
			}
			checkWords(t, subject+" at "+route, search("news"), found+" -zqmiddle")
			checkWords(t, subject+" at "+route, search("zqoriginal"), "zqforwarded -zqlater")
		}
		exported, _ := r.verifiedExport("around=0&filter=news&hold=" + hold)
		checkWords(t, subject+" by terms", exported, found+" zqmiddle zqinperiod -zqlook")
		exported, _ = r.verifiedExport("around=0&filter=zqoriginal&hold=" + hold)
		checkWords(t, subject+" by the terms of an original", exported, "zqlook zqforwarded -zqlater")
	}
	withoutHold := r.officer.Must("GET /messages/page?filter=news&start_date=%s&end_date=%s", since, until)
	checkWords(t, "a search of the period", withoutHold.Text, "-zq")
}

func TestExportDoesNotShowTheSizeOfAWithheldFile(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	id, file := r.uploadText("zqmemo.txt", "zqmemo")
	withheld := r.post(r.alice, "advice", file)
	r.post(r.alice, "plain", r.upload("zqproduced.txt"))
	for _, subject := range []string{"", "room=Desk&", "user=alice&", "user=bob&"} {
		query := fmt.Sprintf("%swithhold_message=Desk/%d=advice", subject, withheld)
		exported, _ := r.verifiedExport(query)
		checkWords(t, query, exported, "zqproduced -zqmemo -"+id) // its upload has the id beside the size
	}
}
