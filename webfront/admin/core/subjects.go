package core

import (
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/views/subjects"
	"parley/projections/chat/roles"
)

// SubjectProblems names the holds, policies, supervisions and barriers with a gap, as far as the caller may see them.
func (a *Server) SubjectProblems(r *http.Request) []adminapi.Finding {
	may := func(right roles.Action) bool { return CallerOf(r).May(right) == nil }
	found := []adminapi.Finding{}
	for _, problem := range subjects.Problems(a.Pool.State(), may) {
		found = append(found, adminapi.Finding{Check: problem.Check, Text: problem.Text})
	}
	if may(roles.SupervisionRead) {
		found = append(found, unreadFilesProblem(a.Pool.State())...)
	}
	return found
}
