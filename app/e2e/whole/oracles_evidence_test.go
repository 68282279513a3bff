package whole

// These oracles look at exports, proofs, legal holds and erasures.

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/app/internal/datadir"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/testutil/diskscan"
)

// exportCase returns all files of an eDiscovery export as one text. It withholds no message for a mark.
func (w *world) exportCase(query string) string {
	export := w.officer().Must("GET /case/zip?%s%sformat=jsonl&%s", w.ifPrevious("version=7&"), w.despiteMarks(), query)
	return pooltest.ZipContents(w.t, export.Text, "")
}

// despiteMarks returns the parameter that makes an export produce marked messages, if the test has marked any.
func (w *world) despiteMarks() string {
	for _, set := range w.matters {
		if len(set.marks) > 0 && w.servesNewest() {
			return "withhold_marked=false&"
		}
	}
	return ""
}

// compareExportsWithShown checks that a person's default export has every stored message that the person was sent, and
// no text of a secret room in which the person never had a role.
func compareExportsWithShown(w *world, complain complaint) {
	stored := w.storedMessages()
	for _, p := range w.present() {
		exported := w.wordsIn(w.exportCase(w.ifPrevious("selected_only=true&with_rooms=true&") + "user=" + p.name))
		for _, lacking := range p.shownWords().without(exported) {
			if stored[lacking] {
				complain("a person's export lacks a message that they were sent",
					"%s got %s by %s", p, lacking, p.shown[lacking])
			}
		}
		w.compareOriginals(p, exported, stored, complain)
		searched := w.officer().Must("GET /messages?filter=%s&with_rooms=true&user_uri=%s", commonWord, p.name)
		if extra := w.wordsOfOwnTexts(searched).without(exported); len(extra) > 0 {
			complain("a person's export lacks what the compliance search finds for them", "%s: %v", p, extra)
		}
		for _, text := range exported.sorted() {
			if text.room == nil || text.room.direct || text.room.mayBeKnownTo(p) || text.isQuery() {
				continue
			}
			complain("a person's export has a text of a secret room that they do not know",
				"the export of %s has the %s %s", p, text.kind, text)
		}
	}
}

// searchExportsForWithheldRooms exports everybody's rooms but one.
func searchExportsForWithheldRooms(w *world, complain complaint) {
	selection := w.ifPrevious("selected_only=true&with_rooms=true&without_policy_matches=true&")
	for _, p := range w.present() {
		selection += "user=" + p.name + "&"
	}
	for _, r := range w.existingRooms() {
		exported := w.exportCase(selection + "withhold_room=" + r.id)
		for line := range strings.Lines(exported) {
			leaked := slices.DeleteFunc(w.wordsIn(line).sorted(), func(text *word) bool { return text.room != r })
			if len(leaked) > 0 {
				complain("an export has a text of the room that it withholds", "%v of %s: %.500q", leaked, r, line)
			}
		}
	}
}

func compareHeldWithStored(w *world, complain complaint) {
	stored := w.storedMessages()
	for hold, covered := range w.holds {
		for _, text := range covered {
			if !stored[text] {
				complain("a held message is erased", "%s covers %s in %s", hold, text, text.room)
			}
		}
	}
}

// compareListedHoldsWithCustodians checks that `hold list --user` has each hold that names the person, and no other.
func compareListedHoldsWithCustodians(w *world, complain complaint) {
	for hold, covered := range w.holds {
		custodian := w.custodians[hold]
		if custodian == nil || custodian.removed {
			continue
		}
		listed := pooltest.Decode[[]objects.Hold](w.t, w.officer().Do("GET /holds?user=%s", custodian.name))
		if !slices.ContainsFunc(listed, func(h objects.Hold) bool { return h.Hold == hold }) {
			complain("a person's list of holds lacks one", "%s keeps %v for %s", hold, covered, custodian)
		}
		for _, other := range listed {
			if strings.HasPrefix(other.Hold, groupHoldPrefix) {
				continue
			}
			if named := w.custodians[other.Hold]; named == nil || named.id != custodian.id {
				complain("a person's list of holds has another's", "%s is listed for %s", other.Hold, custodian)
			}
		}
	}
}

// verifyProofs makes each kind of proof, and gives it to parley-verify.
func verifyProofs(w *world, complain complaint) {
	format, eitherWay := pick(w.dice, exportFormats...), pick(w.dice, "true", "false")
	proofs := [][]string{
		{"case", "export", "--format", format, "--room", w.someRoom().id, "--selected-only=" + eitherWay},
		{"case", "export", "--format", format, "--user", w.somebody().name},
		{"feed", "prove", "--feed", pick(w.dice, w.feeds...)},
	}
	if w.admin().Do("GET /walls/Deals").OK() {
		proofs = append(proofs, []string{"wall", "prove", "Deals", "--all-events=" + eitherWay})
	}
	if w.admin().Do("GET /supervisions/Desk").OK() {
		proofs = append(proofs, []string{"supervision", "prove", "Desk"})
	}
	for _, command := range proofs {
		out := filepath.Join(w.t.TempDir(), "proof.zip")
		if command[0] == "feed" {
			out = strings.TrimSuffix(out, ".zip")
		}
		made := w.pool.RunNewest(append(command, "--out", out)...)
		verdict := w.pool.Verify(out)
		// A report proves what it finds, even if that is a review that is not complete.
		isGenuine := verdict.OK() || strings.HasPrefix(verdict.Stdout, "INCOMPLETE: supervision")
		if !isGenuine || made.OK() != verdict.OK() {
			complain("a proof does not verify: "+command[0], "%q: %v\nparley-verify: %v", command, made, verdict)
		}
	}
	if verdict := w.pool.Run("log", "verify"); !verdict.OK() {
		complain("the audit log does not verify", "%v", verdict)
	}
}

// erasedWords returns the texts that were removed, or that the audit log does not have any more, for diskscan.Find.
func (w *world) erasedWords() map[string]string {
	stored := w.storedMessages()
	mayWait := w.mayBeDelayed || len(w.holds) > 0
	if mayWait && slices.ContainsFunc(stored.sorted(), func(text *word) bool { return text.owed }) {
		w.result.counts["skipped: erasures of people that may be waiting"]++
	}
	erased := map[string]string{}
	for _, text := range w.words {
		wasPosted := text.kind == messageText && text.message != nil
		if wasPosted && (text.erased || text.owed && !mayWait || !stored[text]) {
			erased[text.text] = text.text
		}
	}
	return erased
}

// erasedFileWords is erasedWords for the contents of the files of removed messages.
func (w *world) erasedFileWords() map[string]string {
	erased := map[string]string{}
	for _, text := range w.words {
		if text.kind == fileContent && text.message != nil && text.message.versions[0].erased {
			erased[text.text] = text.text
		}
	}
	return erased
}

// searchForErasedWords looks everywhere for erased texts. Archives and backups keep such texts, as the manual says.
func searchForErasedWords(w *world, complain complaint) {
	erased := w.erasedWords()
	places := map[string]string{
		"the audit log":         w.admin().Must("GET /log/events").Text,
		"the compliance search": w.officer().Must("GET /messages?filter=%s", commonWord).Text,
		"an eDiscovery export":  w.exportCase("selected_only=false&without_policy_matches=false"),
		"a data export":         w.admin().Must("GET /data/export").Text,
	}
	for _, node := range w.pool.Nodes {
		if logged := w.wordsIn(node.ServerLog(), messageText, fileContent, searchWord); len(logged) > 0 {
			complain("a server log, which nothing erases, has a user's text", "%s has %v", node.ID, logged.sorted())
		}
		for text, files := range diskscan.Find(w.t, node.Data, erased) {
			complain("an erased text is in a data directory", "%s in %s of %s", text, files, node.ID)
		}
		isSharedFile := func(name string) bool { return strings.HasPrefix(name, datadir.Files+"/") } // it goes later
		for text, files := range diskscan.Find(w.t, node.Data, w.erasedFileWords()) {
			if files = slices.DeleteFunc(files, isSharedFile); len(files) > 0 {
				complain("the text of a removed file is in a data directory", "%s in %s of %s", text, files, node.ID)
			}
		}
	}
	for _, p := range w.online() {
		v := w.viewOf(p)
		shown := fmt.Sprint(toJSON(v.found), toJSON(v.mentions), toJSON(v.threads),
			w.wordsOfHistory(v, anyMessage).sorted())
		places["the web client"] += shown
		for text := range w.wordsIn(shown) {
			if text.hidden {
				complain("the web client shows a hidden message", "%s to %s", text, p)
			}
		}
	}
	for place, content := range places {
		for text := range w.wordsIn(content) {
			if erased[text.text] != "" {
				complain("an erased text is in "+place, "%s of %s", text, text.room)
			}
		}
	}
}

// checkHealth looks for what an operator would be alerted to. world.watched looks at the status of each answer.
func checkHealth(w *world, complain complaint) {
	type job struct {
		Job, State  string
		LastError   string    `json:"last_error"`
		LastFailure time.Time `json:"last_failure"`
		LastSuccess time.Time `json:"last_success"`
	}
	type feed struct {
		Feed      string
		LastError string `json:"last_error"`
	}
	for _, node := range w.pool.Nodes {
		if crash := node.Crash(); crash != "" {
			complain("a node panics or ends", "%s", crash)
			return
		}
		admin := w.admin().On(node)
		// After a restore, the other nodes copy the shared files from the first one, and may need a second attempt.
		pooltest.Within(pooltest.Patience, func() bool {
			jobs := pooltest.Decode[[]job](w.t, admin.Do("GET /jobs"))
			lacksFiles := func(j job) bool { return j.Job == "file-copies" && j.State == "failing" }
			return !slices.ContainsFunc(jobs, lacksFiles)
		})
		for _, j := range pooltest.Decode[[]job](w.t, admin.Do("GET /jobs")) {
			hasFailedLast := j.State == "waiting" && j.LastFailure.After(j.LastSuccess)
			// Release 0.7 keeps the pause of a restore as the last error, and each node lists the jobs of all.
			keepsEndedPause := j.Job == "mail" && len(w.placesWithout(w.pool.NewestProgram())) > 0
			if j.State == "failing" || hasFailedLast && !keepsEndedPause {
				complain("a job fails: "+j.Job, "on %s: %+v", node.ID, j)
			}
		}
		if pauses := pooltest.Decode[adminapi.DeletionStatus](w.t, admin.Do("GET /deletion")).Pauses; len(pauses) > 0 {
			complain("automatic deletion is paused", "on %s: %+v", node.ID, pauses)
		}
		for _, f := range pooltest.Decode[[]feed](w.t, admin.Do("GET /feeds")) {
			if f.LastError != "" {
				complain("an archive feed fails", "on %s: %+v", node.ID, f)
			}
		}
		if view := pooltest.Decode[adminapi.NodeStatus](w.t, admin.Do("GET /node")).Network; view != nil {
			for _, m := range view.Members { // all run, and restarts and restores must leave no alarm
				if !m.Answers || m.Peer.Fault != "" || m.HTTPS.Fault != "" {
					complain("a node blames the network", "on %s: %+v", node.ID, m)
				}
			}
		}
	}
}
