package archives

import (
	"testing"

	"parley/internal/storage/destination"
	"parley/internal/storage/takeover"
)

func TestWhichDirectoryIsTheSame(t *testing.T) {
	type (
		mark  = destination.Provenance
		found = directoryEvidence
	)
	const current, old = 101, 100
	for want, cases := range map[takeover.Reach]map[string]found{
		takeover.Same: {
			"emptied by a collector":    {mark: mark{Offset: current}, lastFile: "f"},
			"with a mark that is fixed": {mark: mark{Offset: old}, lastFile: "f", hasLastFile: true},
			"filled before marks":       {unmarked: true, lastFile: "f", hasLastFile: true},
			"marked, without a file":    {mark: mark{Offset: old}},
			"new, and marked by hand":   {mark: mark{ByHand: true, Elsewhere: "/on/the/host"}},
		},
		takeover.Vouched: {
			"a node's own": {mark: mark{ByHand: true}, lastFile: "f"},
		},
		takeover.Different: {
			"empty, before the first delivery": {unmarked: true},
			"a copy that is up to date":        {mark: mark{Offset: current, Copy: true}, hasLastFile: true},
			"a former share":                   {mark: mark{Offset: old}, lastFile: "f"},
			"the share for backups":            {mark: mark{Offset: current, Elsewhere: "/backup"}, lastFile: "f"},
			"that, before the first delivery":  {mark: mark{Offset: current, Elsewhere: "/backup"}},
		},
	} {
		for name, evidence := range cases {
			evidence.receipt = old
			if got, err := evidence.judge(); got != want || (err != nil) != (want == takeover.Different) {
				t.Errorf("%s: %d, %v; want %d", name, got, err, want)
			}
		}
	}
}
