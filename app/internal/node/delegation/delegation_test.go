package delegation

import (
	"encoding/json"
	"log/slog"
	"testing"

	"parley/log/event"
)

// fakePool is led by n1. The other node, n2, takes part in the duty "backup".
type fakePool struct{ isCutOff bool }

func (*fakePool) Leader() event.NodeID         { return "n1" }
func (*fakePool) TellDuties(json.RawMessage)   {}
func (*fakePool) IsDrained(event.NodeID) bool  { return false }
func (p *fakePool) IsCutOff(event.NodeID) bool { return p.isCutOff }

func (*fakePool) DutiesOfOthers() (map[event.NodeID]json.RawMessage, bool) {
	return map[event.NodeID]json.RawMessage{"n2": json.RawMessage(`{"backup":{}}`)}, true
}

func TestDelegateThatIsCutOffLosesItsDuty(t *testing.T) {
	pool := new(fakePool)
	board := &Board{Node: "n1", Pool: pool, Logger: slog.New(slog.DiscardHandler),
		Duties:      map[string]Duty{"backup": {Stalled: func() bool { return false }}},
		assignments: map[string]assignment{"backup": {delegate: "n2"}}}
	for _, want := range []event.NodeID{"n2", "n1"} {
		if err := board.update(t.Context()); err != nil || board.Performer("backup") != want {
			t.Errorf("cut off %v: %s makes the backups, %v", pool.isCutOff, board.Performer("backup"), err)
		}
		pool.isCutOff = true
	}
}
