package doctor

import (
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
)

func TestRegulatedPoolIsToldWhatIsLeft(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*adminapi.Regulated)
		toDo   string
	}{
		"all is done":      {func(*adminapi.Regulated) {}, ""},
		"no approvals":     {func(r *adminapi.Regulated) { r.ApprovalsOn = false }, "approvals"},
		"no second factor": {func(r *adminapi.Regulated) { r.FactorRequired = false }, "sign-in"},
		"a local archive":  {func(r *adminapi.Regulated) { r.Archives[0].Feeds = []string{"local"} }, "archive"},
		"a category without an archive": {func(r *adminapi.Regulated) {
			r.Archives = append(r.Archives, adminapi.CategoryArchives{Categories: 1})
		}, "archive"},
		"a confirmed exception": {func(r *adminapi.Regulated) { r.ShorterCategories = 1 }, ""},
	} {
		controls := &adminapi.Regulated{KeepAtLeastDays: 2557, ApprovalsOn: true, FactorRequired: true,
			Archives: []adminapi.CategoryArchives{{Feeds: []string{"local", "share"}, Categories: 2}}}
		c.change(controls)
		var found findings
		regulated(Facts{Pool: adminapi.PoolInfo{Regulated: controls},
			Feeds: []adminapi.FeedStatus{{Feed: "local"}, {Feed: "share", OffDataDisk: true}}}, &found)
		var toDo []string
		for _, x := range found {
			if x.ToDo() {
				toDo = append(toDo, x.Check)
			}
		}
		if strings.Join(toDo, " ") != c.toDo {
			t.Errorf("%s: %v", name, found)
		}
	}
}
