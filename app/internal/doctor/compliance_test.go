package doctor

import (
	"testing"

	"parley/internal/past/walls"
)

func TestBarrierWithAnEmptySideIsNotCalledSound(t *testing.T) {
	if found := walls.Findings([]walls.Wall{{Between: walls.WallSide{People: 1}}}); len(found) > 0 {
		t.Errorf("a barrier with an empty side is reported as sound: %+v", found)
	}
}
