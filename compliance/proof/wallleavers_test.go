package proof_test

import (
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

// Ravi has left side A. His only use of side B is a session that began while its room had no side, and ended before the
// period. In the period he writes to side A.
func TestShortProofListsLeaverWhoseSessionHasEnded(t *testing.T) {
	join := func(b bank) { b.must(ravi, &chat.Join{Rooms: list(vacant)}) }
	part := func(b bank) { b.must(ravi, &chat.Part{Rooms: list(vacant)}) }
	giveToB := func(b bank) { b.must(olivia, b.room(vacant, nil, members(ben)...)) }
	exempt := func(b bank) { b.must(olivia, wallOfDeals(townHall, vacant)) }
	endExemption := func(b bank) { b.must(olivia, wallOfDeals(townHall)) }
	restart := func(b bank) { b.must(olivia, &chat.StartNode{Version: "test"}) }
	lose := func(b bank) {
		node, _ := b.state.Node("n1")
		b.commit(draft("node:n1", "", &event.NodeLost{Incarnation: node.Incarnation}))
		restart(b)
	}
	comeBack := func(b bank) { b.must(olivia, b.group(equities, list(ravi), nil)) }
	for name, c := range map[string]struct {
		steps  []func(bank)
		listed bool
	}{
		"by a restart":                 {list(join, giveToB, restart), true},
		"by the loss of its node":      {list(join, giveToB, lose), true},
		"by the second restart":        {list(join, restart, join, giveToB, restart), true},
		"before another one":           {list(join, giveToB, restart, exempt, join), true},
		"before an exemption":          {list(join, giveToB, part, exempt), true},
		"after an exemption":           {list(exempt, join, endExemption, part), true},
		"by his return":                {list(join, giveToB, comeBack), true},
		"before the room got its side": {list(join, restart, giveToB, restart), false},
		"by a part before that":        {list(join, part, giveToB, restart), false},
		"during an exemption":          {list(exempt, join, part, endExemption), false},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t)
			b.must(olivia, wallOfDeals(townHall))
			b.must(olivia, b.group(equities, nil, list(ravi)))
			b.must(olivia, b.room(vacant, nil, members(ravi)...))
			for _, step := range c.steps {
				step(b)
			}
			b.must(olivia, &chat.RecordRead{What: "wall.read"})
			if !b.state.Participates(notes, ravi) {
				b.must(ravi, &chat.Join{Rooms: list(notes)})
			}
			period := b.nextPeriod()
			b.must(ravi, &chat.Post{Room: notes, Text: "x"})
			for _, block := range list[event.Offset](1, 1000) { // the audit index has all events, or none
				report := b.indexed(block).sameAsWhole(deals, period)
				if strings.Contains(report, `afterwards wrote in room "Notes"`) != c.listed {
					t.Errorf("want listed = %v:\n%s", c.listed, report)
				}
			}
		})
	}
}
