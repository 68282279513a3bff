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

func TestPreviewCountsTheMessagesThatARoomWouldLose(t *testing.T) {
	room := exportformat.Comparison{Found: 10, Source: exportformat.Tally{Messages: 9}, Missing: 7,
		Notes: []exportformat.Note{
			{What: exportformat.RowMessage, Reason: "the converter's", Count: 1, LeftOut: true},
			{What: exportformat.RowMessage, Reason: "the import's", Count: 2, LeftOut: true},
			{What: exportformat.RowFile, Count: 4, LeftOut: true},
		}}
	if got, want := Verdict(room, true), "7 to be imported; 2 left out; the converter left 1 of 10 out"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	room.Notes, room.Missing = room.Notes[:1], 9
	if got, want := Verdict(room, true), "9 to be imported; the converter left 1 of 10 out"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
