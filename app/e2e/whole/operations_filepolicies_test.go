package whole

import (
	"fmt"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/testutil/diskscan"
)

const (
	filePolicyOracle = "policies for files"

	fileIsNotFlagged  = "a policy does not flag a file with its term"
	blockedFileIsKept = "a blocked upload is in a data directory"
	searchMissesFile  = "the compliance search misses a file that a policy has flagged"
)

// uploadUnderPolicy uploads a file with a term while a policy flags that term, and another one while it blocks it.
func uploadUnderPolicy(w *world) {
	w.mayBeDelayed = true
	r := w.someRoom()
	author := w.somebodyIn(r)
	uploadWith := func(action string) (unique string, reply pooltest.Reply) {
		w.admin().Must(`PUT /content-policies/Files {"action":%q,"terms":[%q],"files":true}`, action, policyTerm)
		unique = fmt.Sprintf("file%d%sx", w.step.number, action)
		content := unique + strings.Repeat(" far from the passage", 20) + " " + flaggedTerm
		return unique, w.web(author)("POST /rooms/%s/files/%s?name=offer.txt&size=%d %s",
			r.id, unique, len(content), content)
	}
	if _, reply := uploadWith("flag"); reply.OK() {
		w.checkFileIsFlagged(pooltest.Decode[struct{ File sharedFile }](w.t, reply).File.ID)
	}
	var unique string
	var reply pooltest.Reply
	w.aside(func() { unique, reply = uploadWith("block") })
	if reply.OK() {
		w.report(filePolicyOracle, "a policy does not block a file with its term", "%v", reply)
	}
	for _, node := range w.pool.Running() {
		for _, files := range diskscan.Find(w.t, node.Data, map[string]string{unique: unique}) {
			w.report(filePolicyOracle, blockedFileIsKept, "%s of %s", files, node.ID)
		}
	}
	w.admin().Must("DELETE /content-policies/Files")
}

func (w *world) checkFileIsFlagged(id string) {
	has := func(request string) bool {
		return pooltest.Within(pooltest.Patience, func() bool {
			return strings.Contains(w.officer().Must("GET %s", request).Text, id)
		})
	}
	if !has("/log/events?kind=content_matched") {
		w.report(filePolicyOracle, fileIsNotFlagged, "%s", id)
	} else if !has("/messages/page?" + w.allTexts() + "file_contents=true&filter=" + policyTerm) {
		w.report(filePolicyOracle, searchMissesFile, "%s", id)
	}
}
