package admin_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/base/ldapconn"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/webfront/admin/admintest"
	"parley/webfront/admin/core"
)

// namedServers are LDAP servers that behave as their names say.
type namedServers struct{ adminapi.Directories }

func (namedServers) Try(_ context.Context, info *event.DirectoryInfo, password string) error {
	if info.Filter != "" && password == "rotated" {
		return errors.New("the filter cannot be checked any more")
	}
	switch info.URL {
	case "ldaps://down":
		return fmt.Errorf("%s: %w", info.URL, ldapconn.ErrUnreachable)
	case "ldaps://other":
		return errors.New("the base does not exist")
	}
	return nil
}

func (namedServers) Runs() map[string]adminapi.LastRuns { return nil }

func (namedServers) Hear(context.Context) {}

func withDirectories(t *testing.T, pool *admintest.Pool) *fixture {
	vault, err := passwords.NewVault(func() ([][]byte, error) { return [][]byte{[]byte("a key")}, nil })
	if err != nil {
		t.Fatal(err)
	}
	return fixtureOf(t, pool, func(o *core.Options) { o.Vault, o.Directories = vault, namedServers{} })
}

func settings(url, filter string) string {
	return fmt.Sprintf(`{"url":%q,"filter":%q,"bind_dn":"CN=reader","password":"secret","base":"DC=test"}`, url, filter)
}

func TestDirectoryServersAndFilter(t *testing.T) {
	const path = "/directories/corp"
	f := withDirectories(t, admintest.New(t, ""))
	for cause, body := range map[string]string{
		"does not answer":       settings("ldaps://down", ""),
		"base does not exist":   settings("ldaps://dc1 ldaps://other", ""),
		"is not the URL":        settings("ldaps://dc1 dc2", ""),
		"global catalogue":      settings("ldaps://dc1,ldaps://dc2:3269", ""),
		"is not an LDAP filter": settings("ldaps://dc1", "(&(department=Sales)"),
	} {
		if problem := f.refused(400, chat.CodeInvalid, "PUT", path, body); !strings.Contains(problem.Detail, cause) {
			t.Errorf("%s: %s", body, problem.Detail)
		}
	}

	w := f.do("PUT", path, settings(" ldaps://down, ldaps://dc1\nldaps://dc1", " department=Sales "))
	if warning := w.Header().Get(adminapi.WarningHeader); w.Code != 200 || !strings.Contains(warning, "ldaps://down") {
		t.Errorf("one of two servers is down: %d, warning %q", w.Code, warning)
	}
	d := want[adminapi.Directory](f, 200, "GET", path, "")
	if d.URL != "ldaps://down ldaps://dc1" || d.Filter != "(department=Sales)" {
		t.Errorf("%+v", d)
	}
	want[adminapi.Directory](f, 200, "PUT", path, `{"password":"rotated"}`)
	// The stored password goes to no new server.
	f.refused(400, chat.CodeInvalid, "PUT", path, `{"url":"ldaps://down ldaps://dc1 ldaps://dc2"}`)
	if d = want[adminapi.Directory](f, 200, "PUT", path, `{"filter":""}`); d.Filter != "" {
		t.Errorf("the filter is still %q", d.Filter)
	}
}

// Sync fails with a report, so the answer has begun when its refusal is sent.
func (namedServers) Sync(context.Context, string, chat.Origin, adminapi.SyncDirectory, bool, func(string, int),
) (adminapi.DirectoryRun, error) {
	refusal := chat.Refuse(chat.CodeConflict, "the last administrator stays").Breaks(chat.RuleLastAdministrator, "")
	return adminapi.DirectoryRun{Failure: refusal.Text}, refusal
}

func TestRefusalThatEndsASyncIsRecorded(t *testing.T) {
	f := withDirectories(t, admintest.New(t, ""))
	f.do("PUT", "/directories/corp", settings("ldaps://dc1", ""))
	w := f.do("POST", "/directories/corp/sync", "{}")
	if record, ok := f.last().Event.(*event.AdminRefused); !ok || record.Rule != chat.RuleLastAdministrator {
		t.Errorf("%d %s, and the last event is %+v", w.Code, w.Body, f.last().Event)
	}
}
