package textkinds

import (
	"flag"
	"strings"
	"testing"

	"parley/internal/testutil/manual"
)

var update = flag.Bool("update", false, "write the table of the manual")

// The words of the manual for the values of the table.
var (
	audienceWords = map[Audience]string{
		RoomReaders: "the room's readers", Colleagues: "colleagues", OwnerOnly: "their owner",
		Administrators: "administrators", Auditors: "only auditors", Supervisors: "reviewers of the item",
		UninvolvedOfficers: "only uninvolved officers",
	}
	searchWords  = map[Search]string{NotSearched: "no", AsMessage: "yes", AsOtherText: "yes, not by users"}
	exportWords  = map[Export]string{Always: "yes", WithMatches: "optional", NotExported: "no"}
	erasureWords = map[Erasure]string{
		Never: "never", WithMessage: "`message rm`", ByRetention: "retention", WithRoom: "`room rm`",
		WithPerson: "`user erase`",
	}
)

func TestTextsPage(t *testing.T) {
	rows := "| Kind of text | Seen by | Searched | Exported | Held | Erased by |\n|---|---|---|---|---|---|\n"
	for _, k := range All() {
		var occasions []string
		for occasion := Never; occasion != 0; occasion <<= 1 {
			if k.Erased.Has(occasion) {
				occasions = append(occasions, erasureWords[occasion])
			}
		}
		if k.Command != "" {
			occasions = append(occasions, "`"+k.Command+"`")
		}
		held := "no"
		if k.Held || k.Erased == Never {
			held = "yes"
		}
		cells := []string{k.Name, audienceWords[k.SeenBy], searchWords[k.Searched], exportWords[k.Exported], held,
			strings.Join(occasions, ", ")}
		rows += "| " + strings.Join(cells, " | ") + " |\n"
	}
	manual.Generated(t, "docs/reference/texts.md", "kinds of text", rows, *update)
}
