package state

import (
	"testing"

	"parley/projections"
)

func TestWritersOfOtherProgramsMayKeepRows(t *testing.T) {
	var foreign struct {
		projections.ReadWriter
		projections.Updater
	}
	if s := (&saver{w: foreign}); s.RowBuffer() != nil {
		t.Error("the next row would overwrite the one that the writer has got")
	}
}
