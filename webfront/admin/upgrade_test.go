package admin_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/testutil/oldlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/admin/core"
)

// upgrading is a pool of two nodes that began with release 0.2. n1 runs this version.
type upgrading struct {
	*fixture
	n2 string // the version with which n2 answers; empty: it does not answer
}

func newUpgrading(t *testing.T) *upgrading {
	u := new(upgrading)
	u.fixture = fixtureOf(t, admintest.NewIn(t, "", oldlog.Format02), func(o *core.Options) {
		o.Examine = func(core.Examined) []adminapi.Finding {
			return nil
		}
		o.Remote = func(_ context.Context, _ adminapi.Member, at event.Offset) (adminapi.NodeStatus, error) {
			if u.n2 == "" {
				return adminapi.NodeStatus{}, errors.New("connection refused")
			}
			return adminapi.NodeStatus{Version: u.n2, Applied: at}, nil
		}
	})
	u.pool.Nodes = append(u.pool.Nodes, adminapi.Member{ID: "n2", HTTPS: "n2.test:15012", State: adminapi.StateVoter})
	return u
}

func (u *upgrading) startN2(version string) {
	u.n2 = version
	u.pool.Must(u.t, chat.Origin{By: "node:n2", Node: "n2", Trusted: true}, &chat.StartNode{Version: version})
	// The leader does this by itself.
	u.pool.Must(u.t, chat.Origin{By: "node:n1", Node: "n1", Trusted: true},
		&chat.RaiseFormat{Members: []event.NodeID{"n1", "n2"}})
}

func (u *upgrading) status(header ...string) adminapi.Upgrade {
	u.t.Helper()
	return want[adminapi.Upgrade](u.fixture, 200, "GET", "/upgrade", "", header...)
}

// toDo returns the findings of the console that need action.
func (u *upgrading) toDo(header ...string) string {
	u.t.Helper()
	found := want[[]adminapi.Finding](u.fixture, 200, "GET", "/findings", "", header...)
	return fmt.Sprint(slices.DeleteFunc(found, func(f adminapi.Finding) bool { return f.OK }))
}

func TestFinishUpgrade(t *testing.T) {
	u := newUpgrading(t)
	u.startN2("0.8.0")
	refusedFor := func(obstacle string) {
		t.Helper()
		for _, path := range []string{"/upgrade/finish", "/upgrade/finish?what_if=true"} {
			if p := u.refused(409, chat.CodeConflict, "POST", path, ""); !strings.Contains(p.Detail, obstacle) {
				t.Errorf("%s: %s; want %q", path, p.Detail, obstacle)
			}
		}
		if got := u.toDo(); !strings.Contains(got, obstacle) {
			t.Errorf("the console says %s; want %q", got, obstacle)
		}
	}
	u.startN2("0.7.0")
	refusedFor("n2 runs version 0.7.0")
	u.startN2("0.8.0")
	u.n2 = "" // the log does not know that yet
	refusedFor("n2 is down")
	u.n2 = "0.8.0"

	operator, auditor := as(u.issue("otto", "operator")), as(u.issue("ann", "auditor"))
	u.refused(403, chat.CodeForbidden, "POST", "/upgrade/finish", "", auditor...)
	if got := want[adminapi.WhatIf](u.fixture, 200, "POST", "/upgrade/finish?what_if=true", ""); len(got.Events) != 1 {
		t.Errorf("what if: %+v", got)
	}
	if got := u.toDo(); !strings.Contains(got, "back to release 0.7") || !strings.Contains(got, "pool upgrade finish") {
		t.Errorf("the console does not remind: %s", got)
	}

	got := want[adminapi.Upgrade](u.fixture, 200, "POST", "/upgrade/finish", "", operator...)
	if !got.Finished || got.Format != "0.8" || got.OldestRelease != "0.8" || u.last().By != "admin:otto" {
		t.Errorf("%+v after %+v", got, u.last())
	}
	u.n2 = ""
	head := u.head()
	want[adminapi.Upgrade](u.fixture, 200, "POST", "/upgrade/finish", "")
	if u.head() != head || u.toDo() != "[]" {
		t.Errorf("a second run has written %d events; to do: %s", u.head()-head, u.toDo())
	}
}

func TestWidenedAccess(t *testing.T) {
	u := newUpgrading(t)
	boss := chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}
	changeRoles := func(name, change string) {
		t.Helper()
		body := fmt.Sprintf(`{"roles":{%q:["auditor"]}}`, change)
		want[adminapi.Admin](u.fixture, 200, "PATCH", "/admins/"+name+"@"+admintest.Domain, body)
	}
	issue := func(name string, expires event.Time) event.TokenID {
		t.Helper()
		return u.pool.Must(t, boss, &chat.IssueToken{Admin: event.UserPrincipal(name + "@" + admintest.Domain),
			SHA256: fmt.Appendf(nil, "%32s", name), Expires: expires}).Result.Token
	}
	for _, name := range []string{"confirmed", "disabled", "expired", "late", "revoked", "valid"} {
		want[objects.User](u.fixture, 201, "POST", "/users", fmt.Sprintf(`{"user":%q}`, name))
		if name != "late" {
			changeRoles(name, "add")
		}
	}
	want[objects.User](u.fixture, 200, "PATCH", "/users/disabled", `{"enable_persistent_chat":false}`)
	issue("valid", 0)
	issue("expired", u.pool.Now()+event.Time(time.Hour))
	u.pool.Must(t, boss, &chat.RevokeToken{Token: issue("revoked", 0)})
	u.pool.Advance(2 * time.Hour)

	u.startN2("0.8.0")
	changeRoles("late", "add")
	changeRoles("confirmed", "remove")
	changeRoles("confirmed", "add")
	want[adminapi.Upgrade](u.fixture, 200, "POST", "/upgrade/finish", "")
	u.pool.Indexed(t)

	const widened = "[{expired@contoso.test [auditor]} {revoked@contoso.test [auditor]}]"
	if got := fmt.Sprint(u.status().Widened); got != widened {
		t.Errorf("widened: %s", got)
	}
	if got := u.toDo(); !strings.Contains(got, "admin set revoked@contoso.test --roles-remove auditor") {
		t.Errorf("the console says %s", got)
	}
	if got := u.toDo(as(u.issue("otto", "operator"))...); strings.Contains(got, "@") || !strings.Contains(got, "(2)") {
		t.Errorf("an operator, who may not see administrators, gets %s", got)
	}
}
