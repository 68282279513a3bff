package admin_test

import (
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/webfront/admin/core"
)

type trialCopy struct{ core.Pool }

func (p trialCopy) Node() adminapi.NodeStatus {
	status := p.Pool.Node()
	status.Trial = true
	return status
}

func TestTrialCopyWarnsOfItsSignatures(t *testing.T) {
	production, trial := newFixture(t), newFixture(t, func(o *core.Options) { o.Pool = trialCopy{o.Pool} })
	for _, f := range []*fixture{production, trial} {
		f.prover.feed(f)
		for _, path := range []string{"/checkpoint", "/feeds/archive/proof", "/case?format=jsonl"} {
			warning := f.do("GET", path, "").Header().Get(adminapi.WarningHeader)
			if strings.Contains(warning, "production's key") != (f == trial) {
				t.Errorf("%s, trial=%t: %q", path, f == trial, warning)
			}
		}
	}
}
