package admin_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/views/subjects"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

const (
	secretHold        = "/holds/Secret"
	secretPolicy      = "/content-policies/Secret"
	secretSupervision = "/supervisions/Secret"
)

// cover sets one list of a hold, policy or supervision.
func (s *supervised) cover(path, field string, names ...string) {
	s.t.Helper()
	body := fmt.Sprintf(`%q:["%s"]`, field, strings.Join(names, `","`))
	switch path {
	case secretPolicy:
		body += `,"action":"block","terms":["bribe"]`
	case secretSupervision:
		body += `,"reviewers":{"add":["carol"]}`
	}
	s.succeeds("PUT", path, "{"+body+"}")
}

// removeAsPool removes an object that a safeguard names, as a directory sync can, and administrators could in 0.7.
func (f *fixture) removeAsPool(collection, name string) {
	f.t.Helper()
	var command chat.Command
	switch state := f.pool.State(); collection {
	case "/users":
		command = &chat.RemoveUser{User: deviceOf(name).By}
	case "/groups":
		command = &chat.RemoveGroup{ID: state.Directory().GroupByName(name).ID}
	case "/units":
		for unit := range state.Directory().Units() {
			if "OU="+unit.Info.Name == name {
				command = &chat.RemoveUnit{ID: unit.ID}
			}
		}
	case "/categories":
		category, _ := state.CategoryByName(name)
		command = &chat.RemoveCategory{ID: category.ID}
	}
	f.pool.Must(f.t, chat.Origin{By: "admin:root", Node: "n1"}.AsPool(), command)
}

func (f *fixture) wantSubjectProblems(phrases ...string) {
	f.t.Helper()
	got := want[adminapi.ComplianceOverview](f, 200, "GET", "/compliance-overview", "").SubjectProblems
	says := func(found adminapi.Finding, phrase string) bool { return strings.Contains(found.Text, phrase) }
	if !slices.EqualFunc(got, phrases, says) {
		f.t.Errorf("the problems are %+v, want %q", got, phrases)
	}
}

func (f *fixture) wantNotes(path string, phrases ...string) {
	f.t.Helper()
	got, _ := want[map[string]any](f, 200, "GET", path, "")["notes"].([]any)
	says := func(note any, phrase string) bool { return strings.Contains(fmt.Sprint(note), phrase) }
	if !slices.EqualFunc(got, phrases, says) {
		f.t.Errorf("the notes of %s are %q, want %q", path, got, phrases)
	}
}

func TestRemovedSubjectIsNamedUntilItIsReplaced(t *testing.T) {
	type subject struct{ collection, body, identity, name string }
	group := subject{"/groups", `{"name":"Old"}`, "Old", "group:Old"}
	unit := subject{"/units", `{"name":"Old"}`, "OU=Old", "OU=Old"}
	category := subject{"/categories", `{"name":"Old"}`, "Old", "Old"}
	room := subject{"/rooms", `{"name":"Old","category":"General"}`, "Old", "Old"}
	for _, c := range []struct {
		subject
		path, field, other, mend string
	}{
		{group, secretHold, "user_uri", "bob", `parley hold set "Secret" --user`},
		{category, secretHold, "categories", "General", `parley hold set "Secret" --category`},
		{room, secretHold, "rooms", "Lobby", `parley hold set "Secret" --room`},
		{group, secretPolicy, "user", "bob", `parley content-policy set "Secret" --user`},
		{unit, secretPolicy, "user", "bob", `parley content-policy set "Secret" --user`},
		{category, secretPolicy, "category", "General", `parley content-policy set "Secret" --category`},
		{group, secretSupervision, "user", "bob", `parley supervision set "Secret" --user`},
		{unit, secretSupervision, "user", "bob", `parley supervision set "Secret" --user`},
	} {
		t.Run(c.path+c.collection, func(t *testing.T) {
			s := newSupervised(t)
			check := func(phrases ...string) {
				t.Helper()
				s.wantSubjectProblems(phrases...)
				s.wantNotes(c.path, phrases...)
				if got := subjects.AnyRemoved(s.pool.State()); got != (len(phrases) > 0 && c.path != secretHold) {
					t.Errorf("the health check warns: %t", got)
				}
			}
			remove := func() {
				t.Helper()
				path := c.collection + "/" + c.identity
				if c.subject == room {
					s.succeeds("DELETE", path, "")
					return
				}
				if p := s.refused(409, chat.CodeConflict, "DELETE", path, ""); !strings.Contains(p.Detail, "Secret") {
					t.Errorf("the refusal does not name its cause: %+v", p)
				}
				s.removeAsPool(c.collection, c.identity)
			}
			s.succeeds("POST", c.collection, c.body)
			s.cover(c.path, c.field, c.name, c.other)
			check()
			remove()
			check(c.mend)
			s.succeeds("POST", c.collection, c.body)
			check(c.mend)
			s.cover(c.path, c.field, c.name, c.other)
			check()
			remove()
			s.succeeds("DELETE", c.path, "")
			s.wantSubjectProblems()
		})
	}
}

func TestLeaverIsAProblemOnlyIfNobodyIsLeft(t *testing.T) {
	s := newSupervised(t)
	s.cover(secretHold, "user_uri", "bob")
	s.cover(secretPolicy, "user", "alice", "bob")
	s.cover(secretSupervision, "user", "alice", "bob")
	s.removeAsPool("/users", "bob")
	s.wantSubjectProblems()
	s.wantNotes(secretHold)
	s.wantNotes(secretPolicy, "no account for bob@")
	s.wantNotes(secretSupervision, "no account for bob@")

	s.removeAsPool("/users", "alice")
	s.wantSubjectProblems(`policy "Secret": it covers nobody`, `"Desk": it covers nobody`, `"Secret": it covers nobody`)
	if subjects.AnyRemoved(s.pool.State()) {
		t.Error("the health check tells operators that the leaver was supervised")
	}
}

func TestLeaverReturnsUnderAnotherAddress(t *testing.T) {
	s := newSupervised(t)
	s.cover(secretSupervision, "user", "alice", "bob")
	bob, _ := s.pool.State().User(deviceOf("bob").By)
	bob.Info.ID = s.pool.State().People().ID(bob.URI)
	s.removeAsPool("/users", "bob")
	root := chat.Origin{By: "admin:root", Node: "n1"}.AsPool()
	s.pool.Must(t, root, &chat.CreateUser{User: deviceOf("robert").By, Info: bob.Info})
	s.wantSubjectProblems("bob@contoso.test was made again as robert@")
	s.cover(secretSupervision, "user", "alice", "robert")
	s.wantSubjectProblems()
}

func TestMendedSupervisionCoversItsNewGroupAtOnce(t *testing.T) {
	s := newSupervised(t)
	for _, member := range []string{"alice", "bob"} {
		s.succeeds("POST", "/groups", `{"name":"Old"}`)
		s.succeeds("PATCH", "/groups/Old", fmt.Sprintf(`{"members":{"set":[%q]}}`, member))
		s.cover(secretSupervision, "user", "group:Old")
		if !slices.Contains(s.pool.State().SupervisionsOf(deviceOf(member).By), 2) {
			t.Errorf("%s is not supervised", member)
		}
		s.removeAsPool("/groups", "Old")
	}
}

func TestHoldOnARemovedRoom(t *testing.T) {
	s := newSupervised(t)
	s.succeeds("POST", "/rooms", `{"name":"Old","category":"General"}`)
	old := want[objects.Hold](s.fixture, 200, "PUT", secretHold, `{"rooms":["Old"]}`).Rooms[0]
	s.succeeds("DELETE", "/rooms/Old", "")
	s.cover(secretHold, "rooms", string(old), "Lobby")
	s.wantNotes(secretHold, "held only while the list has its id")
}

func TestHoldOnARemovedCategory(t *testing.T) {
	s := newSupervised(t)
	s.api.Examine = func(core.Examined) []adminapi.Finding {
		return nil
	}
	const path = "/holds/Secret$HOME"
	s.succeeds("POST", "/categories", `{"name":"Old"}`)
	old := want[objects.Hold](s.fixture, 200, "PUT", path, `{"categories":["Old"]}`).Categories[0]
	s.removeAsPool("/categories", "Old")
	s.cover(path, "categories", string(old), "General") // it may still keep messages of rooms that have moved
	s.wantNotes(path, "`parley hold set NAME --category LIST`")
	for role, sees := range map[string]bool{"auditor": true, "operator": false} {
		found := want[[]adminapi.Finding](s.fixture, 200, "GET", "/findings", "", as(s.issue("an-"+role, role))...)
		if strings.Contains(fmt.Sprint(found), "Secret") != sees {
			t.Errorf("an %s gets %+v", role, found)
		}
	}
}

func TestProtectedAccountIsNotRemoved(t *testing.T) {
	var toHelpDesk []string
	fields := map[string]string{secretHold: "user_uri", secretPolicy: "user", secretSupervision: "user"}
	for path, field := range fields {
		s := newSupervised(t)
		s.cover(path, field, "bob")
		helpDesk := as(s.issue("desk", "user-administrator"))
		if p := s.refused(409, chat.CodeConflict, "DELETE", "/users/bob", ""); !strings.Contains(p.Detail, "Secret") {
			t.Errorf("%s: an administrator gets %+v", path, p)
		}
		refusal := s.refused(409, chat.CodeConflict, "DELETE", "/users/bob", "", helpDesk...)
		toHelpDesk = append(toHelpDesk, refusal.Detail)
		s.succeeds("PATCH", "/users/bob", `{"enable_persistent_chat":false}`, helpDesk...)
		s.succeeds("DELETE", path, "")
		s.succeeds("DELETE", "/users/bob", "", helpDesk...)
	}
	if len(slices.Compact(slices.Clone(toHelpDesk))) != 1 || strings.Contains(toHelpDesk[0], "Secret") {
		t.Errorf("the help desk learns the cause: %q", toHelpDesk)
	}
}
