package network

import (
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
)

// n4 was added again, and n5 to n7 are no members. Only n2 hears from them.
func TestReturnedNodesAreNamedOnce(t *testing.T) {
	p := healthy(3, 1)
	p.lose("", 4)
	p[1].Returned = []adminapi.ReturnedNode{
		{Node: "n4", History: adminapi.HistoryDiffers, Messages: new(uint64(2))},
		{Node: "n5", History: adminapi.HistoryDiffers, Messages: new(uint64(2))},
		{Node: "n6", History: adminapi.HistoryDiffers},
		{Node: "n7", History: adminapi.HistoryAgrees, Messages: new(uint64(0))},
	}
	p[2].Returned = []adminapi.ReturnedNode{{Node: "n4"}}
	want := []string{
		"n4 and n5 are back after the pool was recovered without them. Their history differs, and each holds 2 ",
		"n6 is back after the pool was recovered without it. Its history differs, and it holds an unknown number",
		"n7 is back after the pool was recovered without it. Its history agrees with the pool's: add it with",
	}
	for _, views := range [][]View{p.forDoctor(), p.forCheck(1)} {
		causes := Diagnose(views)
		if len(causes) != len(want) {
			t.Fatalf("the causes are %+v", causes)
		}
		for i, cause := range causes {
			if !strings.HasPrefix(cause.Text, want[i]) {
				t.Errorf("got %q, want %q", cause.Text, want[i])
			}
		}
	}
}
