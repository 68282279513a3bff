package directories

import (
	"context"
	"testing"

	"parley/internal/admin/adminapi"
)

func TestWaitingSyncOutlastsItsLeader(t *testing.T) {
	b, data := newBank(t), t.TempDir()
	replaceRunner := func() (former *Runner) {
		former = b.Runner
		b.Runner = &Runner{Pool: b.Pool, Self: root, Vault: b.Vault, Logger: b.Logger}
		return former
	}
	const question = "6 accounts would be disabled"
	leave := func(name string) {
		t.Helper()
		b.warns(question)
		b.change(func(c *content) { spoilState(c.Entry(name)) })
		b.stopped(question)
		if b.joins(b.open, name) {
			t.Errorf("%s has left later, and waits", name)
		}
	}
	b.Load(data)
	b.change(func(c *content) {
		for _, e := range six(c) {
			spoilState(e)
		}
	})
	b.stopped(question)

	replaceRunner()
	b.Load(data)
	leave("ann")

	leader := replaceRunner()
	b.Others = func() []adminapi.Member { return []adminapi.Member{{ID: "n1"}} }
	b.Ask = func(context.Context, adminapi.Member) ([]adminapi.Directory, error) {
		return []adminapi.Directory{{Directory: "corp", LastRuns: leader.Runs()["corp"]}}, nil
	}
	b.Hear(t.Context())
	leave("ben")
}
