package evidence

import (
	"encoding/csv"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/adminapi"
	"parley/internal/export/culling"
)

// termList returns a list as counsel pastes it. Only its first and its last term have hits.
func termList(count int) string {
	terms := []string{"heron"}
	for i := range count - 2 {
		terms = append(terms, fmt.Sprintf("“Проект %d” NEAR/5 (Übernahme OR kauf*)", i))
	}
	return strings.Join(append(terms, "osprey"), ",\r\n")
}

func TestAThousandTerms(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	for _, text := range []string{"the heron zqone", "zqnone", "an osprey zqtwo"} {
		r.post(r.alice, text)
	}
	withFile := r.post(r.alice, "see this", r.uploadAndAwaitReading("an invoice"))
	list := termList(1000)
	check := func(what, got string) {
		t.Helper()
		if !strings.Contains(got, "zqone") || !strings.Contains(got, "zqtwo") || strings.Contains(got, "zqnone") {
			t.Errorf("%s has %.500s", what, got)
		}
	}
	check("message find", r.pool.Run("message", "find", "--filter", list).Stdout)
	check("message search", r.pool.Run("message", "search", list).Stdout)
	r.officer.Must(`PUT /holds/H {"user_uri":["alice"]}`)
	if set := r.pool.Run("hold", "terms", "H", "--filter", list); !set.OK() {
		t.Fatalf("%.500s", set.Stderr)
	}
	for _, query := range []string{"hold=H", "filter=" + url.QueryEscape(list)} {
		reply := r.officer.Must("GET /case/zip?around=0&%s", query)
		exported := pooltest.Decoded(t, reply.Text)
		check("the export", exported)
		if !strings.Contains(exported, "kauf*) OR osprey") || !strings.Contains(warningsOf(reply), "and 980 more") {
			t.Errorf("the export does not state its terms, or warns %q", warningsOf(reply))
		}
	}
	r.officer.Must("GET %s/readers?id=%d", r.path, withFile) // it reads the records of these searches
	out := filepath.Join(t.TempDir(), "list.zip")
	if made := r.pool.Run("case", "export", "--filter", list, "--out", out); !made.OK() || !r.pool.Verify(out).OK() {
		t.Errorf("the export fails or does not verify: %.500s", made.Stderr)
	}
	for filter, want := range map[string]string{termList(1001): "at most 1000 terms", "heron, big osprey": "own"} {
		got := r.officer.Do("GET /case/count?filter=%s", url.QueryEscape(filter))
		if !strings.Contains(got.Text, want) {
			t.Errorf("%.40q gives %.300s", filter, got.Text)
		}
	}
}

func TestUnsearchedFilesAreNamed(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	share := func(text, name, content string) uint64 {
		_, inPost := r.uploadText("any"+filepath.Ext(name), content)
		return r.post(r.alice, text, strings.Replace(inPost, "any"+filepath.Ext(name), name, 1))
	}
	share("heron", "produced.doc", "\x00\x01\x02")
	share("plain", "read.txt", "nothing")
	share("other", "=listed.doc", "\x00\x01\x02\x03")
	withheld := share("advice", "zqsecret.doc", "\x00\x01\x02\x03\x04")
	pooltest.Until(t, "the reading of the files", func() bool {
		outcomes := r.officer.Must("GET /messages/page?filter=heron").Header.Get("Parley-File-Outcomes")
		return outcomes == "other_type=3&read=1"
	})
	for _, command := range []string{"find --filter heron", "search heron", "unsearched", "unsearched --json",
		"unsearched --csv", "unsearched --user bob"} {
		got := r.pool.Run(strings.Fields("message " + command)...)
		said := got.Stdout + got.Stderr
		if !strings.Contains(said, "=listed.doc") || strings.Contains(said, "read.txt") {
			t.Errorf("message %s: %v", command, got)
		}
	}
	if got := r.officer.Must("GET /messages/unsearched?room=Lobby").Text; strings.TrimSpace(got) != "[]" {
		t.Errorf("another room has %s", got)
	}

	room := strings.TrimPrefix(r.path, "/rooms/")
	query := url.Values{"filter": {"heron"}, "around": {"0"}}
	query.Set("withhold_message", fmt.Sprint(room, "/", withheld, "=advice"))
	var counted []string
	count := pooltest.Decode[adminapi.CaseCount](t, r.officer.Must("GET /case/count?%s", query.Encode()))
	for _, file := range count.Unsearched {
		counted = append(counted, file.Name)
	}
	if want := []string{"produced.doc", "=listed.doc", ""}; !slices.Equal(counted, want) {
		t.Errorf("the count has %q, want %q", counted, want)
	}
	for _, selectedOnly := range []string{"true", "false"} {
		query.Set("selected_only", selectedOnly)
		zipped := r.officer.Must("GET /case/zip?%s", query.Encode()).Text
		rows, err := csv.NewReader(strings.NewReader(pooltest.ZipContents(t, zipped, culling.FileUnsearched))).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, row := range rows[1:] {
			got = append(got, strings.Join(append(row[:3], row[4]), " "))
		}
		alice := " other type " + strings.TrimPrefix(pooltest.UserAddress("alice"), "sip:")
		want := []string{"produced.doc 3" + alice, "'=listed.doc 4" + alice, "(withheld) " + alice}
		if !slices.Equal(got, want) || strings.Contains(pooltest.Decoded(t, zipped), "zqsecret") {
			t.Errorf("%s has %q, want %q, or the export names the withheld file", culling.FileUnsearched, got, want)
		}
	}
}
