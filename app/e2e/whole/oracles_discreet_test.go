package whole

// This oracle looks at every byte of exports that were made without options.

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/log/event"
)

const (
	discreetOracle = "discreet exports"
	namesOtherRoom = "a default export names a room outside its subject"
	listsOtherRoom = "a search or read marker adds a room to a default export"
	poolAddress    = "sip:parley@" + pooltest.Domain
)

var (
	principalPattern = regexp.MustCompile(`sip:([\w.-]+@[a-z]+\.test)`)
	listsRooms       = regexp.MustCompile(`"kind":"(message_searched|read_markers_moved)"`)
	// removalAuthors matches a removal up to the authors whose messages it looked for.
	removalAuthors = regexp.MustCompile(`(?i)("kind":"messages_removed".*)"authors":\[[^]]*]`)
	// confidential matches the names and terms that the operations give to holds, policies and barriers.
	confidential = regexp.MustCompile(`\bhold\d+\b|a lawsuit|\bGifts\b|\bDeals\b|` + policyTerm)
)

// exportSubject is what proof.json says that an export is about.
type exportSubject struct {
	Case struct{ People, Rooms []string }
}

// searchDefaultExports checks that no export names a room, person, policy or hold outside its subject and messages.
func searchDefaultExports(w *world, complain complaint) {
	if !w.servesNewest() {
		return
	}
	log := removalAuthors.ReplaceAllString(w.admin().Must("GET /log/events").Text, `$1"authors":[]`)
	creations := w.admin().Must("GET /log/events?kind=room_created").Text
	administrator := pooltest.DecodeLines[struct{ By string }](w.t, creations)[0]
	somebody := "user=" + w.somebody().name
	wider := map[string]string{somebody + "&filter=" + commonWord: somebody} // has all messages of a culled export
	queries := []string{somebody, somebody + "&filter=" + commonWord, "room=" + w.someRoom().id, "user=group:East",
		"user=" + officerAddress}
	if hold := pick(w.dice, slices.Sorted(maps.Keys(w.holds))...); hold != "" {
		queries, wider["hold="+hold] = append(queries, "hold="+hold), "user=hold:"+hold
	}
	for _, query := range []string{"user=" + administrator.By, pick(w.dice, queries...), pick(w.dice, queries...)} {
		format := pick(w.dice, exportFormats...)
		export := w.officer().Do("GET /case/zip?format=%s&%s", format, query)
		if !export.OK() { // the group is empty, or the terms find nothing
			w.result.counts["skipped: default exports that are refused"]++
			continue
		}
		var subject exportSubject
		w.decode(pooltest.ZipContents(w.t, export.Text, "proof.json"), &subject)
		if len(subject.Case.People) == 0 {
			wider[query] = "room=" + strings.Join(subject.Case.Rooms, "&room=")
		} else if wider[query] == "" {
			wider[query] = query
		}
		allowed := subject.linesIn(w, log) + w.messagesAndRecipients(wider[query])
		if len(subject.Case.Rooms) == 0 {
			w.checkListsOfRooms(query, wider[query], complain)
		}
		exported := pooltest.Decoded(w.t, export.Text)
		for _, r := range w.rooms {
			isNamed := strings.Contains(exported, r.id) || !r.direct && strings.Contains(exported, r.key)
			if isNamed && !strings.Contains(allowed, r.id) && !strings.Contains(allowed, r.key) {
				complain(namesOtherRoom, "%s as %s names %s", query, format, r)
			}
		}
		for _, principal := range principalPattern.FindAllStringSubmatch(exported, -1) {
			account, _, _ := strings.Cut(principal[1], "@")
			isAllowed := strings.Contains(allowed, principal[1]) || strings.Contains(allowed, " @"+account) // mentioned
			if principal[0] != poolAddress && !isAllowed {
				complain("a default export names a person outside its subject", "%s as %s names %s",
					query, format, principal[1])
				break
			}
		}
		if name := confidential.FindString(exported); name != "" {
			complain("a default export names a policy, hold or barrier", "%s as %s has %q", query, format, name)
		}
	}
}

// checkListsOfRooms checks that the searches and read markers in an export of people name only the rooms of its
// messages, which are all in the export wider.
func (w *world) checkListsOfRooms(query, wider string, complain complaint) {
	recordsOf := func(selection string) string {
		return pooltest.ZipContents(w.t, w.officer().Must("GET /case/zip?format=jsonl&%s", selection).Text, ".jsonl")
	}
	isWritten := func(kind event.KindTraits, _, _ string) bool { return kind.Writes == event.Yes }
	written := w.linesOf(recordsOf("withhold_marked=false&"+wider), isWritten)
	for line := range strings.Lines(recordsOf(query)) {
		for _, r := range w.rooms {
			if listsRooms.MatchString(line) && strings.Contains(line, r.id) && !strings.Contains(written, r.id) {
				complain(listsOtherRoom, "%s names %s in %s", query, r, line)
			}
		}
	}
}

func (w *world) decode(text string, into any) {
	if err := json.Unmarshal([]byte(text), into); err != nil {
		w.t.Fatalf("%v in %.200q", err, text)
	}
}

// linesOf returns the lines of JSON whose events meet a condition.
func (w *world) linesOf(text string, wanted func(kind event.KindTraits, by, room string) bool) string {
	traits := map[string]event.KindTraits{}
	for _, kind := range event.Kinds() {
		traits[kind.String()] = kind.Traits()
	}
	var found strings.Builder
	for line := range strings.Lines(text) {
		var e struct{ Kind, By, Room string }
		if json.Unmarshal([]byte(line), &e) == nil && wanted(traits[e.Kind], e.By, e.Room) {
			found.WriteString(line)
		}
	}
	return found.String()
}

// linesIn returns the subject with its lines of the audit log: what its people did as users, and the rooms in which
// they have had a role; or without people, what happened in its rooms.
func (s *exportSubject) linesIn(w *world, log string) string {
	people, rooms := s.Case.People, s.Case.Rooms
	own := slices.Concat(people, rooms)
	for _, r := range w.rooms {
		for p, known := range r.knownTo {
			if known && slices.Contains(people, pooltest.UserAddress(p.name)) {
				own = append(own, r.id)
			}
		}
	}
	return strings.Join(own, "\n") + w.linesOf(log, func(kind event.KindTraits, by, room string) bool {
		if kind.Topics.Has(event.TopicWalls) || kind.Reveals.Has(event.RevealsSupervision) {
			return false
		}
		if len(people) > 0 {
			return kind.CausedBy == event.ByUser && slices.Contains(people, by)
		}
		return slices.ContainsFunc(rooms, func(id string) bool { return strings.HasSuffix(room, id) })
	})
}

// messagesAndRecipients returns the messages, reactions and files of a selection, and who could read them.
func (w *world) messagesAndRecipients(selection string) string {
	const request = "GET /case/zip?withhold_marked=false&format=%s&%s"
	records := pooltest.ZipContents(w.t, w.officer().Must(request, "jsonl", selection).Text, ".jsonl")
	addressed := w.officer().Must(request, "rsmf", selection).Text
	isWritten := func(kind event.KindTraits, _, _ string) bool { return kind.Writes == event.Yes }
	return w.linesOf(records, isWritten) + pooltest.ZipContents(w.t, addressed, "recipients") +
		pooltest.ZipContents(w.t, addressed, "guests.csv") + pooltest.ZipContents(w.t, addressed, "forwards.csv")
}
