package words

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestIntentOf(t *testing.T) {
	for want, texts := range map[string][]string{
		"words": {"merger", `5" disk`, "thanks :)", "sad :(", "1) first", "SERVER DOWN"},
		"doubt": {`5 " disk`, `"next year`, "(see above", "make && make install", "ps | grep", "merger NEAR takeover",
			"DO NOT MERGE", "404 NOT FOUND", "NOT NULL", "NOT working", "Portland OR", "AND", "NEAR AND FAR"},
		"boolean": {"merger OR takeover", "IBM OR HP", "ibm NOT HP", "(IBM OR HP) NOT DELL",
			"東京 NOT 会議", "1 NOT 2"},
		"refused": {"(merger OR takeover", "a OR OR b", "a OR NOT b", "a OR b NEAR c", `a OR "next year`},
	} {
		for _, text := range texts {
			intent, err := IntentOf(text)
			is := map[string]bool{"boolean": intent.Boolean, "doubt": intent.Doubt != nil, "refused": err != nil,
				"words": intent == Intent{} && err == nil}
			if !is[want] {
				t.Errorf("%s: %+v, %v; want %s", text, intent, err, want)
			}
		}
	}
}

// The web client finds its translation by a part of the explanation.
func TestWebClientKnowsEachExplanation(t *testing.T) {
	script, err := os.ReadFile("../../../webfront/page/client/search/queryadvice.js")
	if err != nil {
		t.Fatal(err)
	}
	parts := regexp.MustCompile(`\[\s*"([^"]+)",`).FindAllStringSubmatch(string(script), -1)
	explanations := []string{errCapitals.Error(), Hint(`"merg* Friday"`)}
	for typed := range badQueries {
		_, err := Parse(typed, Inside)
		explanations = append(explanations, fmt.Sprint(err))
	}
	for _, h := range hints {
		explanations = append(explanations, h.hint)
	}
	for _, text := range explanations {
		if !slices.ContainsFunc(parts, func(part []string) bool { return strings.Contains(text, part[1]) }) {
			t.Errorf("queryadvice.js does not know %q", text)
		}
	}
}

func TestNotationsOfOtherTools(t *testing.T) {
	for _, text := range []string{"bribe W/5 paid", "bribe pre/3 paid", "bribe /s paid", "bribe NEAR(n=5) paid",
		"bribe ONEAR paid", "bribe AROUND(3) paid", "bribe BUT NOT paid", "bribe and paid", "bribe not paid", "bribe~",
		"bribe~2", `"bribe paid"~5`, "bribe^2", "+bribe -lunch", "bribe !lunch", "bribe&&paid", "bribe|kickback",
		"br?be", "br*be", "br%ibe", "from:bob@x.test", "participants:bob", `subject:"the bribe"`, "sent>=2026-01-01",
		"date:[2025 TO 2026]", "ANY(bribe kickback)", "bribe from: bob", `"insid* trad*"`} {
		if CheckNotation(text) == nil {
			t.Errorf("%s is accepted", text)
		}
	}
	for _, text := range []string{"bribe paid", "brib*", "bribe NEAR/5 paid NOT lunch", `"pump and dump"`, `"-lunch"`,
		`"from:bob"`, "kick-back", "C++", "AT&T", "Dewey & Howe", "why?", "50%", "12:30", "sip:bob@x.test",
		"https://x.test/a?b=c", "401(k)", "--force", "-5", `"br*be"`} {
		if err := CheckNotation(text); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}
