package core

import (
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/projections/chat"
)

// warnOfUnreadFiles warns of a content policy that does not get the contents of files.
func warnOfUnreadFiles(w http.ResponseWriter, s *chat.State, c chat.Command) {
	if set, ok := c.(*chatcmd.SetContentPolicy); ok && set.Info.Files && !s.ReadsFiles() {
		AddWarning(w, "the reading of files is off, so this policy treats each upload as unreadable, and finds "+
			"no term in it. To read files, run `parley pool file-reading on`")
	}
}

// unreadFilesProblem returns a finding while reading is off, if a content policy is to check the contents of files.
func unreadFilesProblem(s *chat.State) []adminapi.Finding {
	for policy := range s.ContentPolicies() {
		if policy.Info.Files && !s.ReadsFiles() {
			return []adminapi.Finding{{Check: "policies", Text: "the reading of files is off, so no content policy " +
				"checks the contents of uploads, not even later. To read files, run `parley pool file-reading on`"}}
		}
	}
	return nil
}
