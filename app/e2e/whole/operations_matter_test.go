package whole

// These operations and their oracle treat a legal hold as a matter: it gets terms and marks, and is exported.

import (
	"fmt"
	"maps"
	"net/url"
	"slices"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/objects"
	"parley/log/event"
)

// A matter is what the officer has set in a legal hold.
type matter struct {
	terms string
	marks map[*message]string
}

// someMatter returns the name and the matter of a hold, or nil if there is no hold.
func (w *world) someMatter() (string, *matter) {
	name := pick(w.dice, slices.Sorted(maps.Keys(w.holds))...)
	if name != "" && w.matters[name] == nil {
		w.matters[name] = &matter{marks: map[*message]string{}}
	}
	return name, w.matters[name]
}

func setHoldTerms(w *world) {
	name, set := w.someMatter()
	terms := pick(w.dice, commonWord, flaggedTerm+"\nabsent", commonWord+" NOT "+flaggedTerm, "")
	if set != nil && w.sendWithPreview(`PUT /holds/%s/terms {"terms":%q}`, name, terms).OK() {
		set.terms = terms
		w.officer().Do("GET /case/zip?hold=%s", name) // which the hold lists, unless the terms find nothing
	}
}

func markInHold(w *world, m *message) {
	name, set := w.someMatter()
	mark := pick(w.dice, "withhold", "withhold", "produce", "")
	const request = `POST /holds/%s/marks {"room":%q,"message_id":%d,"mark":%q,"reason":"privileged"}`
	if set != nil && w.sendWithPreview(request, name, m.room.id, m.id, mark).OK() {
		set.marks[m] = mark
	}
}

// compareMattersWithExports checks that each hold has the terms and marks that it was given, and that its export
// follows them and is listed.
func compareMattersWithExports(w *world, complain complaint) {
	withholds := false
	for _, set := range w.matters {
		withholds = withholds || slices.Contains(slices.Collect(maps.Values(set.marks)), "withhold")
	}
	for _, name := range slices.Sorted(maps.Keys(w.holds)) {
		set := w.matters[name]
		if set == nil {
			continue
		}
		export := w.officer().Do("GET /case/zip?format=jsonl&hold=%s", name)
		listed := pooltest.Decode[objects.Matter](w.t, w.officer().Do("GET /holds/%s/matter", name))
		if got, want := matterText(&listed), set.String(); got != want {
			complain("a hold has other terms or marks than it was given", "%s has %s, not %s", name, got, want)
		}
		// A blocked text never reached its room, so the export of a hold on rooms lacks it.
		const search = "GET /messages/page?result_size=500&all_texts=false&hold=%s&filter=%s"
		hits := w.withoutForwards(w.wordsOfOwnTexts(w.officer().Do(search, name, url.QueryEscape(set.terms))))
		if !export.OK() {
			if len(hits) > 0 {
				complain("a hold with hits cannot be exported", "%s: %v", name, export)
			}
			continue
		}
		if len(listed.Exports) == 0 || listed.Exports[0].Terms != set.terms {
			complain("a hold does not list its export", "%s: %+v", name, listed.Exports)
		}
		covered := w.wordsOfOwnTexts(w.officer().Do(search, name, ""))
		set.compareExport(w.wordsIn(pooltest.ZipContents(w.t, export.Text, "")), covered, hits, withholds, complain)
	}
}

// compareExport allows any message to be missing if a hold withholds something, because of quotations and copies.
func (set *matter) compareExport(exported, covered, hits wordSet, withholds bool, complain complaint) {
	for _, text := range covered.sorted() {
		switch mark := set.marks[text.message]; {
		case mark == "withhold" && exported[text]:
			complain("the export of a hold has a withheld message", "%s in %s", text, text.room)
		case (mark == "produce" || hits[text]) && !withholds && !exported[text]:
			complain("the export of a hold lacks a hit or a marked message", "%s in %s", text, text.room)
		}
	}
}

func (set *matter) String() string {
	var listed objects.Matter
	for m, mark := range set.marks {
		if mark != "" {
			listed.Marks = append(listed.Marks,
				objects.MarkInMatter{Room: event.RoomID(m.room.id), MessageID: m.id, Mark: event.HoldMark(mark)})
		}
	}
	listed.Terms = set.terms
	return matterText(&listed)
}

func matterText(listed *objects.Matter) string {
	var marks []string
	for _, mark := range listed.Marks {
		marks = append(marks, fmt.Sprintf("%s/%d=%s", mark.Room, mark.MessageID, mark.Mark))
	}
	slices.Sort(marks)
	return fmt.Sprintf("%q %q", listed.Terms, marks)
}
