package match

import (
	"math/rand/v2"
	"testing"

	"parley/log/event"
)

// The first look at a text rules out nothing that the query selects.
func TestRunsChangeNothing(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	parts := []string{"a", "B", "ab", "abc", "1", "15", " ", " ", ".", ",", "'", `"`, "_", "-", "+", "$", "\n", "é", "ß", "ss"}
	some := func(most int) (s string) {
		for range 1 + rng.IntN(most) {
			s += parts[rng.IntN(len(parts))]
		}
		return s
	}
	for range 1500 {
		q := event.Query{Text: some(4), Match: []event.Match{event.MatchAll, event.MatchOr, event.MatchExact}[rng.IntN(3)], CaseSensitive: rng.IntN(5) == 0}
		quick := New(q).foldingLetters()
		slow := *quick
		slow.runs = nil
		for range 20 {
			if text := some(8); quick.Means("", 0, text) != slow.Means("", 0, text) {
				t.Fatalf("%+v in %q: %v", q, text, quick.Means("", 0, text))
			}
		}
	}
}

func BenchmarkMeans(b *testing.B) {
	q := New(event.Query{Text: "merger", Match: event.MatchAll}).foldingLetters()
	for _, text := range []struct{ name, is string }{
		{"ascii", "Did anybody look at yesterday's numbers? The server is up again, and it looks fine"},
		{"accents", "Hat jemand die Zahlen von gestern geprüft? Der Server läuft wieder, und sieht gut aus"},
	} {
		b.Run(text.name, func(b *testing.B) {
			for b.Loop() {
				q.Means("", 0, "", text.is)
			}
		})
	}
}
