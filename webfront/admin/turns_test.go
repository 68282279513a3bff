package admin_test

import (
	"testing"

	"parley/internal/front/admission"
	"parley/internal/front/admission/admissiontest"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// A busy node refuses imports and reads before it stores anything, and goes on taking changes.
func TestBusy(t *testing.T) {
	node := admissiontest.New(t)
	f := newFixture(t, func(o *core.Options) { o.Admission = node.Queue })
	node.Stall(admission.Search, admission.Import)
	f.town()
	before := f.head()
	for path, method := range map[string]string{"/directory/import": "POST", "/data/import": "POST", "/messages": "GET", "/log/events": "GET"} {
		if p := f.refused(503, chat.CodeUnavailable, method, path, ""); p.RetryAfter == 0 {
			t.Errorf("%s: %+v", path, p)
		}
	}
	if f.head() != before {
		t.Errorf("it has stored %+v", f.last())
	}
}
