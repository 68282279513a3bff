package admin_test

import (
	"strings"
	"testing"

	"parley/webfront/admin"
)

type trialCopy struct{ admin.Pool }

func (p trialCopy) Node() admin.NodeStatus {
	status := p.Pool.Node()
	status.Trial = true
	return status
}

func TestTrialCopyWarnsOfItsSignatures(t *testing.T) {
	production, trial := newFixture(t), newFixture(t, func(o *admin.Options) { o.Pool = trialCopy{o.Pool} })
	for _, f := range []*fixture{production, trial} {
		f.prover.feed(f)
		for _, path := range []string{"/checkpoint", "/feeds/archive/proof", "/case?format=jsonl"} {
			warning := f.do("GET", path, "").Header().Get(admin.WarningHeader)
			if strings.Contains(warning, "production's key") != (f == trial) {
				t.Errorf("%s, trial=%t: %q", path, f == trial, warning)
			}
		}
	}
}
