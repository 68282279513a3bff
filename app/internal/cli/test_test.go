package cli

import (
	"testing"
	"time"

	"parley/app/internal/pooldir"
)

// A target that the user names is not asked for the node's own certificate, which would hide a bad public one.
func TestNamedTargetIsCalledAsByClients(t *testing.T) {
	p, err := pooldir.Init(t.TempDir(), pooldir.Options{Nodes: 1, Domain: "a.test", BasePort: 20000}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	for _, named := range []bool{false, true} {
		if c, err := testTLS(p, named, "", ""); err != nil || (len(c.NextProtos) == 0) != named {
			t.Errorf("named %v: %+v, %v", named, c, err)
		}
	}
}
