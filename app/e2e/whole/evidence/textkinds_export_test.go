package evidence

import (
	"fmt"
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
	zipped := r.officer.Must("GET /case/zip?%s", query).Text
	selection := r.checkProven(query, zipped)
	if strings.Contains(selection, "Policy matches were not selected") == strings.Contains(query, withMatches) {
		r.t.Errorf("%s: %s", query, selection)
	}
	return pooltest.ZipContents(r.t, zipped, "")
}

const withMatches = "&without_policy_matches=false"

func (r *textRoom) checkExports() {
	for _, query := range []string{"format=jsonl&selected_only=false", "format=csv"} {
		query += "&option=files%3Dfalse" // a file has the word of the text that was read from it
		r.expectWords(query+withMatches, r.provenExport(query+withMatches), func(k *textkinds.Kind) bool {
			return k.Exported != textkinds.NotExported
		})
		r.expectWords(query, r.provenExport(query), func(k *textkinds.Kind) bool {
			return k.Exported == textkinds.Always
		})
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
		"format=jsonl&selected_only=false" + withhold, "format=csv" + withhold, "format=jsonl" + everyMessage,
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
		"user=alice", "user=alice&format=rsmf", "user=admin:boss&format=jsonl&selected_only=false", "room=Desk",
		"format=eml",
	} {
		files := r.provenExport(query)
		for _, secret := range []string{"zebra", "Promises", "content_matched", "message_reviewed", "flagged"} {
			if strings.Contains(files, secret) {
				t.Errorf("%s reveals %q", query, secret)
			}
		}
	}
}

func TestNarrowedExportsNeverRevealTheMatterOfAHold(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	planters[textkinds.HoldTerms](r, "zebra")
	for _, query := range []string{
		"", "&selected_only=false", "&user=bob", "&room=Desk", withMatches + "&withhold_room=Desk",
		withMatches + "&withhold_room=Desk&user=admin:boss",
	} {
		r.officer.Must("GET /case?format=jsonl%s", query)
		zipped := r.officer.Must("GET /case/zip?format=jsonl%s", query).Text
		if strings.Contains(pooltest.ZipContents(t, zipped, ""), "zebra") {
			t.Errorf("%s reveals the terms", query)
		}
		got := verdictOn(pooltest.Unzip(t, zipped), r.pool.ReadFile(publicKeyFile))
		if got.Result == verdict.NotProven {
			t.Errorf("%s: %+v", query, got)
		}
	}
}

func TestExportLeavesOutTheTopicFeedsOfAWithheldRoom(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	planters[textkinds.Sidebars](r, "zebra")
	zipped := r.officer.Must("GET /case/zip?format=jsonl&user=alice&selected_only=true&withhold_room=Desk").Text
	if got := verdictOn(pooltest.Unzip(t, zipped), r.pool.ReadFile(publicKeyFile)); got.Result != verdict.Proven {
		t.Errorf("%+v", got)
	}
	if strings.Contains(pooltest.ZipContents(t, zipped, ""), "zebra") {
		t.Error("the export has the topic feed")
	}
}
