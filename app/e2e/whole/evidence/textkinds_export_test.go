package evidence

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/export/verdict"
	"parley/internal/text/textkinds"
)

// checkProven checks that a zip file is proven without gaps other than erased texts and files.
func (r *textRoom) checkProven(name, zipped string) (selection string) {
	got := verdictOn(pooltest.Unzip(r.t, zipped), r.pool.ReadFile(publicKeyFile))
	isUnexpected := func(gap verdict.Gap) bool { return gap.Kind != verdict.Erased && gap.Kind != verdict.MissingFiles }
	if got.Result == verdict.NotProven || slices.ContainsFunc(got.Gaps, isUnexpected) {
		r.t.Errorf("%s: %+v", name, got)
	}
	return strings.Join(got.Selection, " ")
}

// provenExport returns all files of an export, which must be proven.
func (r *textRoom) provenExport(query string) string {
	zipped := r.officer.Must("GET /case/zip?version=7&%s", query).Text
	selection := r.checkProven(query, zipped)
	if strings.Contains(selection, "Policy matches were not selected") != strings.Contains(query, withoutMatches) {
		r.t.Errorf("%s: %s", query, selection)
	}
	return pooltest.ZipContents(r.t, zipped, "")
}

const withoutMatches = "&without_policy_matches=true"

func (r *textRoom) checkExports() {
	for _, query := range []string{"format=jsonl", "format=csv&selected_only=true"} {
		query += "&option=files%3Dfalse" // a file has the word of the text that was read from it
		r.expectWords(query, r.provenExport(query), func(k *textkinds.Kind) bool {
			return k.Exported != textkinds.NotExported
		})
		r.expectWords(query+withoutMatches, r.provenExport(query+withoutMatches), func(k *textkinds.Kind) bool {
			return k.Exported == textkinds.Always
		})
		earlier := r.officer.Must("GET /case/zip?version=6&%s%s", query, withoutMatches).Text
		if strings.Contains(pooltest.ZipContents(r.t, earlier, ""), wordOf(textkinds.HoldTerms)) {
			r.t.Errorf("%s for parley-verify 0.6 reveals the terms of a hold", query+withoutMatches)
		}
	}
}

// An export by terms or with withheld messages has no text but names and the parts of produced messages.
func TestEveryKindOfTextInCulledExports(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	r.plantAll()
	withhold := fmt.Sprintf("&withhold_message=Desk/%d=advice", r.post(r.bob, "privileged"))
	everyMessage := "&filter=privileged&around=1000"
	for _, query := range []string{
		"format=jsonl" + withhold, "format=csv&selected_only=true" + withhold, "format=jsonl" + everyMessage,
	} {
		query += "&option=files%3Dfalse" // a file has the word of the text that was read from it
		zipped := r.officer.Must("GET /case/zip?%s", query).Text
		if got := verdictOn(pooltest.Unzip(t, zipped), r.pool.ReadFile(publicKeyFile)); got.Result != verdict.Proven {
			t.Errorf("%s: %+v", query, got)
		}
		stored, files := r.storedWords(), pooltest.Decoded(t, zipped)
		for _, kind := range textkinds.All() {
			want := slices.ContainsFunc(stored[kind], func(k *textkinds.Kind) bool { return k.InCulled })
			isNeeded := kind != textkinds.RoomNames && kind != textkinds.Identities
			if got := strings.Contains(files, wordOf(kind)); got && !want || want && isNeeded && !got {
				t.Errorf("%s has %s: %t", query, kind.Name, got)
			}
		}
	}
	refused := r.officer.Do("GET /case/zip?format=lyncxml&option=room_details=true%s", withhold)
	if refused.OK() || !strings.Contains(refused.Text, "room_details") {
		t.Errorf("an export with the descriptions of rooms has the status %d", refused.Status)
	}
}

func TestExportsWithoutPolicyMatches(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	for _, kind := range []*textkinds.Kind{textkinds.Matches, textkinds.BlockedTexts, textkinds.Notes} {
		planters[kind](r, "zebra")
	}
	for _, query := range []string{
		"user=alice&with_rooms=true&selected_only=true", "user=alice&format=rsmf", "user=admin:boss&format=jsonl",
		"room=Desk&selected_only=true", "format=eml&selected_only=true",
	} {
		files := r.provenExport(query + withoutMatches)
		for _, secret := range []string{"zebra", "Promises", "content_matched", "message_reviewed", "flagged"} {
			if strings.Contains(files, secret) {
				t.Errorf("%s reveals %q", query, secret)
			}
		}
	}
	for query, want := range map[string]bool{
		"user=alice": true, "user=bob": false, "room=Desk": false, "user=alice" + withoutMatches: false,
	} {
		warnings := warningsOf(r.officer.Must("GET /case/count?%s", query))
		if strings.Contains(warnings, "includes policy matches") != want {
			t.Errorf("%s warns: %q", query, warnings)
		}
	}
	if got := r.officer.Send("GET /case/zip?version=5" + withoutMatches); got.Status != http.StatusBadRequest {
		t.Errorf("an export for parley-verify 0.5 has the status %d", got.Status)
	}
}

func TestExportWarnsOfAPolicyTrial(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	warns := func() bool {
		return strings.Contains(warningsOf(r.officer.Must("GET /case/count?user=admin:boss")), "policy matches")
	}
	r.officer.Must("GET /messages?filter=oak")
	before := warns()
	r.officer.Must(`PUT /content-policies/Deals?what_if=true&since=2020-01-01T00:00:00Z ` +
		`{"action":"flag","terms":["oak"]}`)
	if after := warns(); before || !after {
		t.Errorf("it warns before the trial: %t, and after it: %t", before, after)
	}
}

// The terms and marks of holds are newer than these formats, so no program expects them there.
func TestEarlierFormatsNeverRevealTheMatterOfAHold(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	queries := []string{withoutMatches, withoutMatches + "&version=6&selected_only=true", "&withhold_room=Desk",
		"&withhold_room=Desk&user=admin:boss&version=6"}
	for _, query := range queries {
		r.officer.Must("GET /case/zip?format=jsonl%s", query)
	}
	planters[textkinds.HoldTerms](r, "zebra")
	for _, query := range queries {
		r.officer.Must("GET /case?format=jsonl%s", query)
		got := r.officer.Must("GET /case/zip?format=jsonl%s", query)
		if !strings.Contains(fmt.Sprint(got.Header), "this export needs parley-verify 0.7") {
			t.Errorf("%s has no warning: %v", query, got.Header)
		}
		if strings.Contains(pooltest.ZipContents(t, got.Text, ""), "zebra") {
			t.Errorf("%s reveals the terms", query)
		}
		checked := verdictOn(pooltest.Unzip(t, got.Text), r.pool.ReadFile(publicKeyFile))
		if checked.Result == verdict.NotProven {
			t.Errorf("%s: %+v", query, checked)
		}
	}
	for _, query := range []string{"user=bob&version=6", "room=Desk", "version=7"} {
		zipped := r.officer.Must("GET /case/zip?format=jsonl&%s%s", query, withoutMatches).Text
		if strings.Contains(pooltest.ZipContents(t, zipped, ""), "zebra") {
			t.Errorf("%s reveals the terms", query)
		}
	}
}

func TestEarlierFormatsKeepWhatTheyRevealAndWarn(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	const query = "GET /case/zip?format=jsonl&user=alice&selected_only=true&withhold_room=Desk&version=%d"
	if warnings := warningsOf(r.officer.Must(query, 6)); strings.Contains(warnings, "earlier format") {
		t.Errorf("an export that reveals nothing warns: %s", warnings)
	}
	planters[textkinds.Sidebars](r, "zebra")
	for version, reveals := range map[int]bool{6: true, 7: false} {
		reply := r.officer.Must(query, version)
		got := verdictOn(pooltest.Unzip(t, reply.Text), r.pool.ReadFile(publicKeyFile))
		if got.Result != verdict.Proven {
			t.Errorf("version %d: %+v", version, got)
		}
		files, warnings := pooltest.ZipContents(t, reply.Text, ""), warningsOf(reply)
		if strings.Contains(files, "zebra") != reveals || strings.Contains(warnings, "sidebar_set") != reveals {
			t.Errorf("version %d must have the topic feed, and warn: %t. It warns: %s", version, reveals, warnings)
		}
	}
}
