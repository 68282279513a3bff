package exportfile

import (
	"testing"

	"parley/internal/export/exportformat"
)

// The count of a note cannot be taken for the number of a row.
func TestSentenceMarksItsCount(t *testing.T) {
	got := Sentence(exportformat.Note{What: "role", Count: 3, Reason: "why", Examples: []string{"a"}})
	if want := "note: role (3 in all): why (such as a)"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
