package traces

import (
	"index/suffixarray"
	"slices"
	"testing"

	"parley/internal/text/compliancequery"
	"parley/log/event"
)

func TestCorpusFindsWhatTheSearchFinds(t *testing.T) {
	texts := []string{
		"a kick-back", "guar**an**tee", "br1be", "zero\u200bwidth", "Café Müller", "この契約には署名", "@u4711 is sick",
		"ask @U4711@contoso.test", "@u47 is here", "100% of 4111-1111", "common ground", "",
	}
	var all compliancequery.Names
	all.Add("sip:u4711@contoso.test", "Judy Jones")
	all.Add("sip:u47@contoso.test", "Tom Baker")
	all.Add("sip:ann@contoso.test", "Ann Lee")
	var c corpus
	for _, text := range slices.Concat(slices.Repeat([]string{"common"}, mostCandidates), texts) {
		c.add([]string{text})
	}
	c.index = suffixarray.New(c.terms)
	for _, typed := range []string{
		"kickback", "back", "guarantee", "brlbe", "zerowidth", `"zero width"`, "cafe muller", "契約", "署名", "Jones",
		`"Judy Jones is"`, "Baker", "100%", "41111111", "common ground", "ground OR Lee", "kickback NEAR/1 a",
		"is NOT sick", "common NOT kickback",
	} {
		search := event.Query{Text: typed, Match: event.MatchBoolean}
		whole, err := compliancequery.Compile(search, &all)
		if err != nil {
			t.Fatal(err)
		}
		narrowed, _ := compliancequery.Compile(search, all.MentionedIn(texts))
		if !slices.ContainsFunc(texts, func(text string) bool { return whole.Finds(text) }) {
			t.Errorf("%s finds nothing", typed)
		}
		for i, text := range texts {
			got := c.finds(narrowed, func(position int) bool { return position == mostCandidates+i })
			if got != whole.Finds(text) {
				t.Errorf("%s finds %q: %t", typed, text, got)
			}
		}
	}
}
