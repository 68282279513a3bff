package namematch

import (
	"encoding/json"
	"os"
	"testing"
)

func TestRanks(t *testing.T) {
	content, err := os.ReadFile("testdata/ranks.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases [][3]string
	if err := json.Unmarshal(content, &cases); err != nil {
		t.Fatal(err)
	}
	names := []string{"whole", "beginning", "wordBeginnings", "inside", "none"}
	for _, c := range cases {
		typed, name, want := c[0], c[1], c[2]
		if got := names[Parse(typed).Rank(name)]; got != want {
			t.Errorf("%q in %q: %s, want %s", typed, name, got, want)
		}
	}
}

func TestRankOfAPerson(t *testing.T) {
	for typed, want := range map[string]Rank{
		"u17": Whole, "u17@contoso.test": Whole, "u17@con": Beginning, "rossi": WordBeginnings, "contoso": None,
	} {
		if got := Parse(typed).RankPerson("Sofia Rossi", "u17@contoso.test"); got != want {
			t.Errorf("%q: rank %d, want %d", typed, got, want)
		}
	}
}
