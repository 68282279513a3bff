package admin_test

import (
	"testing"

	"parley/internal/admin/adminapi"
	"parley/projections/chat"
)

func TestNameInQuery(t *testing.T) {
	f := newFixture(t)
	want[map[string]any](f, 201, "POST", "/categories", `{"name":"2026/14"}`)
	for _, path := range []string{
		"/categories/-?in_path=",
		"/categories/-?in_path=2026%2F14&in_path=b",
		"/categories/other?in_path=2026%2F14",
		"/categories?in_path=2026%2F14",
		"/categories/-?in_path=2026%2F14&a=%zz",
	} {
		f.refused(400, chat.CodeInvalid, "GET", path, "")
	}
	// Both spellings are one request.
	for _, path := range []string{"/categories/-?in_path=2026%2F14", "/categories/2026%2F14"} {
		got := want[adminapi.Removed](f, 200, "DELETE", path, "", adminapi.KeyHeader, "k")
		if got.Removed != "2026/14" {
			t.Errorf("%s: %+v", path, got)
		}
	}
}
