package node

import (
	"archive/zip"
	"crypto/sha256"
	"encoding/base32"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/export/proofcheck"
	"parley/internal/export/verdict"
	"parley/internal/testutil/suite"
	"parley/internal/text/textkinds"
	"parley/log/event"
	"parley/projections/chat"
)

func TestEveryKindOfTextHasAPlanter(t *testing.T) {
	for _, kind := range textkinds.All() {
		if planters[kind] == nil {
			t.Errorf("add %s to planters", kind.Name)
		}
	}
}

// Search, export, legal hold and erasure treat each kind of text as package textkinds declares.
func TestEveryKindOfText(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := newTextPool(t, 3)
	p.plantAll()
	p.checkSearches()
	p.checkExports()
	p.checkDisksAreReadable()

	p.admin(`PUT /holds/Matter {"user_uri":["alice"]}`)
	p.eraseAlice()
	for _, kind := range textkinds.All() {
		if kind.Held && !slices.Contains(p.kindsWithWordOf(kind), kind) {
			t.Errorf("the legal hold has not kept %s", kind.Name)
		}
	}
	p.admin("DELETE /holds/Matter")
	p.checkErasure(p.eraseAlice())
}

func (p *textPool) plantAll() {
	for _, kind := range textkinds.All() {
		if plant := planters[kind]; plant != nil {
			plant(p, wordOf(kind))
		}
		p.closeItems("seen") // an open item delays erasures
		if !slices.Contains(p.kindsWithWordOf(kind), kind) {
			p.t.Fatalf("no planter has stored a word in %s", kind.Name)
		}
	}
}

// awaitErased waits until just the kinds of text that meet a condition have lost their words.
func (p *textPool) awaitErased(declared func(*textkinds.Kind) bool) {
	isErased := func(kind *textkinds.Kind) bool { return !slices.Contains(p.kindsWithWordOf(kind), kind) }
	for _, kind := range textkinds.All() {
		until(p.t, "the erasure of "+kind.Name, func() bool { return !declared(kind) || isErased(kind) })
	}
	for _, e := range p.eventsAfter(0) {
		if e.Kind().Traits().Erases == event.Yes {
			until(p.t, "the erasure", func() bool { return p.nodes[0].log.Erased() >= e.Offset })
		}
	}
	for _, kind := range textkinds.All() {
		if isErased(kind) && !declared(kind) {
			p.t.Errorf("%s are erased, against their declaration", kind.Name)
		}
	}
}

func TestRoomRemovalErasesTheDeclaredKindsOfText(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := newTextPool(t, 1)
	p.plantAll()
	p.admin("DELETE %s", p.room)
	p.awaitErased(func(k *textkinds.Kind) bool { return k.Erased.Has(textkinds.WithRoom) })
}

// The hold covers only the two kinds of text that `user erase` does not take.
func TestMessageRemovalErasesTheDeclaredKindsOfText(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := newTextPool(t, 1)
	p.plantAll()
	id := p.post(p.bob, "wrong")
	p.do(chat.Origin{By: "admin:test", Trusted: true},
		&chat.SetHold{Hold: "Matter", Info: event.HoldInfo{FromOffset: p.head() + 1}})
	p.admin(`POST %s/messages/remove {"id":%d,"replace_message":%q}`, p.room, id, wordOf(textkinds.Replacements))
	planters[textkinds.AdminQueries](p, wordOf(textkinds.AdminQueries))
	covered := []*textkinds.Kind{textkinds.Replacements, textkinds.AdminQueries}
	p.admin(`POST %s/messages/remove {"user_uri":["alice","bob"],"remove":true}`, p.room)
	goes := func(k *textkinds.Kind) bool { return k.Erased.Has(textkinds.WithMessage) }
	p.awaitErased(func(k *textkinds.Kind) bool { return goes(k) && (!k.Held || !slices.Contains(covered, k)) })
	p.admin("DELETE /holds/Matter")
	p.awaitErased(goes)
}

// wordOf returns the word for a kind of text. It repeats nothing, so compression leaves it whole.
func wordOf(kind *textkinds.Kind) string {
	if kind == textkinds.Reactions {
		return "🤌🏽"
	}
	sum := sha256.Sum256([]byte(kind.Name))
	return strings.ToLower(base32.StdEncoding.EncodeToString(sum[:]))[:10]
}

// kindsWithWordOf returns the kinds of text in the audit log that have a kind's word. Some are copies of others.
func (p *textPool) kindsWithWordOf(kind *textkinds.Kind) (kinds []*textkinds.Kind) {
	word := wordOf(kind)
	for _, e := range p.eventsAfter(0) {
		for text := range textkinds.Of(&e) {
			if strings.Contains(text.Value, word) {
				kinds = append(kinds, text.Kind)
			}
		}
	}
	return kinds
}

// expectWords checks that an output has just the words that are in some kinds of text.
func (p *textPool) expectWords(name, output string, declared func(*textkinds.Kind) bool) {
	for _, kind := range textkinds.All() {
		want := slices.ContainsFunc(p.kindsWithWordOf(kind), declared)
		if got := strings.Contains(output, wordOf(kind)); got != want {
			p.t.Errorf("%s has %s: %t, but declared is %t", name, kind.Name, got, want)
		}
	}
}

func (p *textPool) checkSearches() {
	p.awaitSearchIndex()
	var byRoom, byTime, onlyMessages, byBob string
	for _, kind := range textkinds.All() {
		if kind == textkinds.Reactions { // a search refuses an emoji
			continue
		}
		start := wordOf(kind)[:7] // the record of a search for the whole word would be another copy
		byRoom += p.admin("GET /messages?all_texts=true&filter=%s", start).text
		byTime += p.admin("GET /messages/page?all_texts=true&filter=%s", start).text
		onlyMessages += p.admin("GET /messages/page?filter=%s", start).text
		byBob += p.as(p.bob, "GET /messages?text=%s", start).text
	}
	isSearched := func(k *textkinds.Kind) bool { return k.Searched != textkinds.NotSearched }
	isMessage := func(k *textkinds.Kind) bool { return k.Searched == textkinds.AsMessage }
	p.expectWords("message search", byRoom, isSearched)
	p.expectWords("message find", byTime, isSearched)
	p.expectWords("a search without all_texts", onlyMessages, isMessage)
	p.expectWords("a colleague's search", byBob, func(k *textkinds.Kind) bool {
		return isMessage(k) && k.Owner == textkinds.Author
	})
	p.expectWords("the audit log", p.admin("GET /log/events").text, func(k *textkinds.Kind) bool {
		return k.SeenBy != textkinds.UninvolvedOfficers
	})
}

// proven checks that a zip file is proven without gaps other than erased texts and files.
func (p *textPool) proven(name, zipped string) (selection string) {
	files, err := zip.NewReader(strings.NewReader(zipped), int64(len(zipped)))
	if err != nil {
		p.t.Fatal(err)
	}
	key, err := os.ReadFile(filepath.Join(p.cfg[0].Data, "..", "..", pooldir.VerifyFile))
	if err != nil {
		p.t.Fatal(err)
	}
	got := proofcheck.Check(proofcheck.Input{Name: "export", Folder: files}, proofcheck.Options{Key: key}).Verdict
	isUnexpected := func(gap verdict.Gap) bool { return gap.Kind != verdict.Erased && gap.Kind != verdict.MissingFiles }
	if got.Result == verdict.NotProven || slices.ContainsFunc(got.Gaps, isUnexpected) {
		p.t.Errorf("%s: %+v", name, got)
	}
	return strings.Join(got.Selection, " ")
}

// provenExport returns all files of an export, which must be proven.
func (p *textPool) provenExport(query string) string {
	zipped := p.admin("GET /case/zip?version=6&%s", query).text
	selection := p.proven(query, zipped)
	if strings.Contains(selection, "Policy matches were not selected") != strings.Contains(query, withoutMatches) {
		p.t.Errorf("%s: %s", query, selection)
	}
	return decoded(zipped)
}

const withoutMatches = "&without_policy_matches=true"

func (p *textPool) checkExports() {
	for _, query := range []string{"format=jsonl", "format=csv&selected_only=true"} {
		p.expectWords(query, p.provenExport(query), func(k *textkinds.Kind) bool {
			return k.Exported != textkinds.NotExported
		})
		p.expectWords(query+withoutMatches, p.provenExport(query+withoutMatches), func(k *textkinds.Kind) bool {
			return k.Exported == textkinds.Always
		})
	}
}

func TestExportsWithoutPolicyMatches(t *testing.T) {
	t.Parallel()
	p := newTextPool(t, 1)
	for _, kind := range []*textkinds.Kind{textkinds.Matches, textkinds.BlockedTexts, textkinds.Notes} {
		planters[kind](p, "zebra")
	}
	for _, query := range []string{
		"user=alice&with_rooms=true&selected_only=true", "user=alice&format=rsmf", "user=admin:boss&format=jsonl",
		"room=Desk&selected_only=true", "format=eml&selected_only=true",
	} {
		files := p.provenExport(query + withoutMatches)
		for _, secret := range []string{"zebra", "Promises", "content_matched", "message_reviewed", "flagged"} {
			if strings.Contains(files, secret) {
				t.Errorf("%s reveals %q", query, secret)
			}
		}
	}
	for query, want := range map[string]bool{
		"user=alice": true, "user=bob": false, "room=Desk": false, "user=alice" + withoutMatches: false,
	} {
		warnings := p.headerOf("/case/count?"+query, adminapi.WarningHeader)
		if strings.Contains(warnings, "includes policy matches") != want {
			t.Errorf("%s warns: %q", query, warnings)
		}
	}
	if got := p.try("GET /case/zip?version=5" + withoutMatches); got.status != http.StatusBadRequest {
		t.Errorf("an export for parley-verify 0.5 has the status %d", got.status)
	}
}

func TestExportWarnsOfAPolicyTrial(t *testing.T) {
	t.Parallel()
	p := newTextPool(t, 1)
	warns := func() bool {
		return strings.Contains(p.headerOf("/case/count?user=admin:boss", adminapi.WarningHeader), "policy matches")
	}
	p.admin("GET /messages?filter=oak")
	before := warns()
	p.admin(`PUT /content-policies/Deals?what_if=true&since=2020-01-01T00:00:00Z {"action":"flag","terms":["oak"]}`)
	if after := warns(); before || !after {
		t.Errorf("it warns before the trial: %t, and after it: %t", before, after)
	}
}

// disks returns a reader of each node's files that looks for the words, by the names of their kinds.
func (p *textPool) disks() (disks []*canaries) {
	words := map[string]string{}
	for _, kind := range textkinds.All() {
		words[kind.Name] = wordOf(kind)
	}
	for i, n := range p.nodes {
		disks = append(disks, &canaries{trio: &trio{t: p.t, cfg: p.cfg[i:]}, n: n, marks: words})
	}
	return disks
}

// checkDisksAreReadable shows that the test would see a word that stays in any of a node's stores.
func (p *textPool) checkDisksAreReadable() {
	for _, disk := range p.disks() {
		disk.settle()
		for place, kind := range map[string]*textkinds.Kind{
			"log/": textkinds.BlockedTexts, "views/0": textkinds.Messages, "search/": textkinds.Messages,
			"views/snapshots/": textkinds.NotificationWords, "files/": textkinds.FileNames,
		} {
			isThere := func(file string) bool { return strings.HasPrefix(file, place) }
			until(p.t, kind.Name+" in "+place, func() bool {
				return slices.ContainsFunc(disk.where()[kind.Name], isThere)
			})
		}
	}
}

// eraseAlice waits until all nodes have carried out `user erase`, and returns what stays by its answer, and why.
func (p *textPool) eraseAlice() (stays []string) {
	var answer struct{ Stays []struct{ Kind, Why string } }
	p.decode(p.admin("POST /users/alice/erase {}"), &answer)
	for _, kept := range answer.Stays {
		stays = append(stays, kept.Kind, kept.Why)
	}
	head := p.head()
	for _, n := range p.nodes {
		until(p.t, "the erasure", func() bool { return n.log.Erased() >= head })
		if err := n.files.Removed(p.t.Context()); err != nil {
			p.t.Fatal(err)
		}
		if _, err := n.files.Clean(p.t.Context(), time.Now().Add(time.Hour), n.log.Head().Offset); err != nil {
			p.t.Fatal(err)
		}
	}
	return stays
}

func (p *textPool) checkErasure(stays []string) {
	var gone []string
	for _, kind := range textkinds.All() {
		places := p.kindsWithWordOf(kind)
		if erased := !slices.Contains(places, kind); erased != kind.Erased.Has(textkinds.WithPerson) {
			p.t.Errorf("%s are erased: %t, against their declaration", kind.Name, erased)
		}
		for _, place := range places {
			if !slices.Contains(stays, place.Name) {
				p.t.Errorf("the word of %s stays in %s, which the answer does not name", kind.Name, place.Name)
			}
		}
		if len(places) == 0 {
			gone = append(gone, kind.Name)
		}
	}
	for _, disk := range p.disks() {
		for name, files := range disk.where() {
			if len(files) > 0 && slices.Contains(gone, name) {
				p.t.Errorf("node %s still has %s in %v", disk.n.id, name, files)
			}
		}
	}
}
