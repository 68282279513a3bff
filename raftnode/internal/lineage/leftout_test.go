package lineage

import (
	"testing"

	"parley/raftnode/suffrage"
)

func TestWhomARecoveryLeavesOut(t *testing.T) {
	type (
		Claim    = suffrage.Claim
		Lineage  = suffrage.Lineage
		Position = suffrage.Position
		Recovery = suffrage.Recovery
	)
	first := Recovery{Position: Position{Term: 1003, Index: 50}, Members: "a"}
	second := Recovery{Position: Position{Term: 2005, Index: 90}, Members: "b"}
	rival := Recovery{Position: first.Position, Members: "c"}
	restore := Recovery{Position: second.Position, Restore: true}
	of := func(recoveries ...Recovery) Lineage { return Lineage{Pool: "p", Recoveries: recoveries} }
	oldEnd, newEnd := Position{Term: 9, Index: 70}, Position{Term: 1004, Index: 70}
	for name, c := range map[string]struct {
		pool    Lineage
		claim   Claim
		leftOut bool
	}{
		"no recovery":            {of(), Claim{Lineage: of()}, false},
		"a member":               {of(first), Claim{Lineage: of(first)}, false},
		"an old node":            {of(first), Claim{Lineage: of(), Last: newEnd}, true},
		"between two recoveries": {of(first, second), Claim{Lineage: of(first)}, true},
		"a later recovery":       {of(first), Claim{Lineage: of(first, second)}, false},
		"a rival":                {of(first, second), Claim{Lineage: of(rival)}, false},
		"a restored pool":        {of(first, restore), Claim{Lineage: of()}, false},
		"another pool":           {of(first), Claim{Lineage: Lineage{Pool: "q"}}, false},
	} {
		if got := Assess(c.pool, c.claim, false) != nil; got != c.leftOut {
			t.Errorf("%s: left out: %t", name, got)
		}
	}
	if !LeavesOutLogEndingAt(of(first), oldEnd) || LeavesOutLogEndingAt(of(first), newEnd) {
		t.Error("the term of its last entry must show whether a log has a recovery")
	}
}
