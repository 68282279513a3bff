package roles

import (
	"slices"
	"strings"
	"testing"
)

// An auditor changes nothing, an operator sees no content, and only an administrator gives roles.
func TestTable(t *testing.T) {
	set := func(names ...string) Set {
		s, err := Of(names...)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	auditor, operator, users, admin := set("auditor"), set("operator"), set("user-administrator"), set("administrator")
	for _, a := range Actions() {
		endsWith := func(s string) bool { return strings.HasSuffix(string(a), s) }
		reads := slices.ContainsFunc([]string{".read", ".verify", ".prove", ".export"}, endsWith)
		if auditor.May(a) && !reads {
			t.Errorf("an auditor may %s", a)
		}
		if reads && a != MessageRead && !auditor.May(a) {
			t.Errorf("an auditor may not %s", a)
		}
		forPool := a == PoolItself || a == ActAsUser
		if admin.May(a) == forPool {
			t.Errorf("an administrator may %s: %v", a, !forPool)
		}
		if Set(0).May(a) {
			t.Errorf("without a role one may %s", a)
		}
		if words[a] == "" || strings.Contains(Denial("ann", a), string(a)) {
			t.Errorf("%s: no words for people in %q", a, Denial("ann", a))
		}
		for _, r := range For(a) {
			if !strings.Contains(Denial("ann", a), string(r)) {
				t.Errorf("%q does not name %s", Denial("ann", a), r)
			}
		}
	}
	for _, a := range []Action{MessageRead, LogRead, DataExport, BackupRun, RoomRead} {
		if operator.May(a) {
			t.Errorf("an operator may %s", a)
		}
	}
	for _, s := range []Set{auditor, operator, users, auditor | operator | users} {
		for _, a := range []Action{AdminChange, RoomRemove, MessageRemove, CategoryChange, PolicyChange, DataImport} {
			if s.May(a) {
				t.Errorf("%s may %s", s.Names(), a)
			}
		}
	}
	// Somebody who sets the target of a feed can read all messages.
	if !operator.May(FeedPause) || operator.May(FeedChange) || auditor.May(FeedPause) || len(For(FeedChange)) != 1 {
		t.Errorf("feeds are set by %v and paused by %v", For(FeedChange), For(FeedPause))
	}
	if !users.May(UserChange) || !users.May(PolicyGrant) || users.May(LogRead) {
		t.Error("a user administrator looks after people, and no more")
	}
	if For("made.up") != nil || admin.May("made.up") || Action("made.up").Known() {
		t.Error("an action that is in no table is allowed")
	}
}

func TestSet(t *testing.T) {
	s, err := Of("operator", "auditor")
	if err != nil || !slices.Equal(s.Names(), []string{"auditor", "operator"}) || !s.Has(Auditor) || s.Has(Administrator) {
		t.Errorf("%v, %v", s.Names(), err)
	}
	if _, err := Of("auditor", "king"); err == nil || !strings.Contains(err.Error(), "king") {
		t.Errorf("%v", err)
	}
	bits := []Role{"administrator", "auditor", "operator", "user-administrator", "compliance-officer", "reviewer"}
	for i, r := range All() { // the bits are stored and sent
		if want := bits[i]; r != want {
			t.Errorf("bit %d is %s, want %s", i, r, want)
		}
	}
}

func TestComplianceOfficer(t *testing.T) {
	officer, err := Of("compliance-officer")
	if err != nil {
		t.Fatal(err)
	}
	for _, action := range []Action{HoldChange, WallChange, MessageRead, LogRead, DataExport, FeedProve} {
		if !officer.May(action) {
			t.Errorf("an officer may not %s", action)
		}
	}
	for _, action := range Actions() {
		forbidden := Erases(action) || slices.Contains([]Action{UserChange, AdminChange, BackupRun, FeedChange}, action)
		if forbidden && officer.May(action) || None.May(action) {
			t.Errorf("an officer, or somebody without a role, may %s", action)
		}
	}
}
