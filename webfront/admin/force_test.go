package admin_test

import (
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
)

func TestUnnamedLossNeedsForce(t *testing.T) {
	f := newFixture(t)
	f.chatter()
	want[objects.Hold](f, 200, "PUT", "/holds/h", `{"user_uri":["alice"],"with_rooms":false}`)
	want[adminapi.Feed](f, 200, "PUT", "/feeds/j", `{"adapter":"jsonl","options":{"files":"true"}}`)
	for _, c := range []struct{ method, path, body, says string }{
		{"PUT", "/holds/h", `{"user_uri":["bob"]}`, "take alice@contoso.test out of legal hold"},
		{"PATCH", "/categories/General", `{"retention_days":30}`, "for 30 days instead of for ever"},
		{"PUT", "/feeds/j", `{"options":{"files":"false"}}`, "no shared files"},
	} {
		preview, head := want[adminapi.WhatIf](f, 200, c.method, c.path+"?what_if=true", c.body), f.head()
		key := []string{adminapi.KeyHeader, c.path}
		w := f.doUnforced(c.method, c.path, c.body, key...)
		problem := problemIn(t, w)
		if w.Code != 409 || problem.Code != "needs_force" || f.head() != head ||
			!slices.Equal(problem.Effects, preview.LowersCoverage) ||
			!strings.Contains(strings.Join(problem.Effects, "; "), c.says) {
			t.Errorf("%s without force: %d %s; the preview has %q", c.path, w.Code, w.Body, preview.LowersCoverage)
		}
		if w := f.doUnforced(c.method, c.path+"?force=true", c.body, key...); w.Code != 200 || f.head() == head {
			t.Errorf("%s with force: %d %s", c.path, w.Code, w.Body)
		}
	}
	if w := f.doUnforced("DELETE", "/holds/h", ""); w.Code != 200 {
		t.Errorf("the release of a hold names its loss: %d %s", w.Code, w.Body)
	}
}
