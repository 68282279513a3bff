package admin_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
)

// expectWithoutFiles checks the findings about files: a part of each text, after "ok: " if there is nothing to do.
func (f *fixture) expectWithoutFiles(parts ...string) {
	f.t.Helper()
	found := want[adminapi.ComplianceOverview](f, 200, "GET", "/compliance-overview", "").WithoutFiles
	if len(found) != len(parts) {
		f.t.Fatalf("got %+v, want %q", found, parts)
	}
	for i, finding := range found {
		part, isOK := strings.CutPrefix(parts[i], "ok: ")
		if finding.OK != isOK || !strings.Contains(finding.Text, part) {
			f.t.Errorf("got %+v, want %q", finding, parts[i])
		}
	}
}

func (f *fixture) expectPolicyOptions(body, options string) {
	f.t.Helper()
	policy := f.setContentPolicy(body)
	if got := fmt.Sprint(policy.Operators, policy.Files, " ", policy.Unreadable); got != options {
		f.t.Errorf("after %s the operators, files and unreadable are %q, want %q", body, got, options)
	}
}

func TestNewPolicyChecksFiles(t *testing.T) {
	f := newFixture(t)
	f.expectPolicyOptions(blockSecrets, "true true flag-documents")
	f.expectWithoutFiles()
	f.expectPolicyOptions(`{"unreadable":"allow","operators":false}`, "false true allow")
	f.expectPolicyOptions(`{"files":true}`, "false true allow")
	f.expectPolicyOptions(`{"files":false}`, "false false allow")
	f.expectPolicyOptions(`{"notice":"No"}`, "false false allow")
	f.expectWithoutFiles("ok: on purpose")
}

func TestStoredPolicyKeepsItsMeaning(t *testing.T) {
	f := newFixture(t)
	stored := event.ContentPolicyInfo{Action: event.ActionBlock, Terms: []string{"now OR never"}}
	f.pool.Must(t, chat.Origin{By: "admin:boss"}.AsPool(), &chatcmd.SetContentPolicy{Name: "Promises", Info: stored})
	f.expectPolicyOptions(`{"notice":"No"}`, "false false allow")
	f.expectWithoutFiles("`parley content-policy set \"Promises\" --files`")
	f.expectPolicyOptions(`{"files":true}`, "false true flag-documents")
	f.expectWithoutFiles()
}

func TestPolicyBeforeTheUpgradeIsOneThatRelease07Knows(t *testing.T) {
	f := fixtureOf(t, admintest.NewIn(t, "", event.Format07))
	f.expectPolicyOptions(blockSecrets, "true true flag")
	f.refused(501, chat.CodeUnsupported, "PUT", promises, `{"unreadable":"flag-documents"}`)
	f.expectPolicyOptions(`{"files":false}`, "true false allow")
}

func newFeedFixture(t *testing.T) *fixture {
	f := newFixture(t)
	f.api.FeedOps.Adapters = []adminapi.FeedAdapter{
		{Name: "jsonl", Files: true}, {Name: "eml", Files: true}, {Name: "external"},
	}
	return f
}

func TestNewFeedIncludesFiles(t *testing.T) {
	for _, c := range []struct {
		body, files string
		findings    []string
	}{
		{`"jsonl","options":{"dir":"/a"}`, "true", nil},
		{`"jsonl","options":{"bucket":"b"}`, "true", nil},
		{`"jsonl","options":{"dir":"/a","files":"false"}`, "false", []string{"ok: on purpose"}},
		{`"jsonl","options":{"dir":"/a"},"kinds":["posted"]`, "", []string{"--kind posted,file_uploaded"}},
		{`"jsonl","options":{"dir":"/a"},"kinds":["joined"]`, "", nil},
		{`"eml","options":{"dir":"/a"}`, "", nil}, // its mails have attachments
		{`"eml","options":{"dir":"/a","participants":"sessions"}`, "true", nil},
		{`"external","options":{"program":"p"}`, "", nil},
	} {
		f := newFeedFixture(t)
		got := want[adminapi.Feed](f, 200, "PUT", "/feeds/j", `{"adapter":`+c.body+"}")
		if got.Options["files"] != c.files {
			t.Errorf("%s: the options are %v", c.body, got.Options)
		}
		f.expectWithoutFiles(c.findings...)
	}
}

func TestStoredFeedKeepsItsMeaning(t *testing.T) {
	f := newFeedFixture(t)
	stored := event.FeedInfo{Adapter: "jsonl", Options: []event.FeedOption{{Name: "dir", Value: "/a"}}}
	f.pool.Must(t, chat.Origin{By: "admin:boss"}.AsPool(), &chat.SetFeed{Feed: "j", Info: stored})
	want[adminapi.Feed](f, 200, "PUT", "/feeds/j", `{"options":{"dir":"/b"}}`)
	f.expectWithoutFiles("`parley feed set j --option files=true`")
	want[adminapi.Feed](f, 200, "PUT", "/feeds/j", `{"options":{"files":"true"}}`)
	f.expectWithoutFiles()
}
