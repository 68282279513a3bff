package lexicon

import (
	"errors"
	"strings"
	"testing"
)

func TestExactCase(t *testing.T) {
	for terms, texts := range map[string][]string{
		"NOW": {
			"now Now nOW n0w ｎｏｗ nоw", "⟦NOW⟧ $⟦NOW⟧ ⟦NOW⟧'s ⟦ＮＯＷ⟧ ⟦𝐍𝐎𝐖⟧ ⟦NОW⟧ ⟦N0W⟧ ⟦N\u200bOW⟧",
		},
		"$NOW\nBRK.B":            {"⟦$NOW⟧ $now NOW ⟦BRKB⟧ ⟦BRK-B⟧ brk.b"},
		"AAPL\nSK하이닉스":           {"⟦AAPL⟧을 aapl을 AAPLE을 ⟦SK하이닉스⟧"},
		"GOOG*\neBay":            {"⟦GOOGL⟧ ⟦GOOGs⟧ Google ⟦eBay⟧ EBAY ebay"},
		"TM\nDE\nL\nO\nT":        {"brand™ 🇩🇪 file_1 file_0 DON'T"},
		"СБЕР\n收益":               {"⟦СБЕР⟧ ⟦CБEP⟧ сбер ⟦收益⟧"},
		"NOW\n!right now\n/ALL/": {"RIGHT NOW ⟦all⟧"},
	} {
		checkMarks(t, terms, Options{ExactCase: true}, texts)
	}
	both := Options{ExactCase: true, Operators: true}
	checkMarks(t, `"OR" NEAR/1 buy`, both, []string{"⟦buy⟧ ⟦OR⟧", "buy or sell"})
}

func TestOperators(t *testing.T) {
	for terms, texts := range map[string][]string{
		"bribe OR kickback":               {"a ⟦bribe⟧'s size", "⟦kick-back⟧", "or"},
		"delete AND chat":                 {"⟦chat⟧, ⟦delete⟧", "⟦delete⟧¶the ⟦chat⟧.txt", "delete"},
		"(bribe OR gift*) NOT training":   {"⟦gifts⟧", "bribe training", "training¶bribe"},
		"a OR b AND c":                    {"⟦a⟧ b", "⟦b⟧ ⟦c⟧"},
		"off the record OR “no risk*”":    {"⟦off the record⟧ ⟦no risks⟧", "the record is off"},
		"do not tell\nAcme (UK) Ltd\nC++": {"⟦do not tell⟧ ⟦Acme UK Ltd⟧ ⟦c++⟧", "do", "Ltd Acme UK"},
		`"now or never"`:                  {"⟦now or never⟧", "now"},
		"sure NEAR/2 win": {
			"⟦sure⟧ you won't ⟦win⟧", "⟦win⟧, 🙂 for s**ome ⟦sure⟧", "sure a b c win", "sure¶win",
			"sure a b c ⟦sure⟧ ⟦win⟧",
		},
		"401(k) OR S & P":         {"⟦401k⟧ ⟦S&P⟧", "k 401"},
		"NOT (NOT a OR b)":        {"⟦a⟧", "a b"},
		"(a OR NOT b) AND c":      {"⟦c⟧", "b c"},
		"a NEAR/0 a":              {"a", "⟦a⟧ ⟦a⟧"},
		"a NEAR/0 b NEAR/1 c":     {"a ⟦b⟧ x ⟦c⟧", "a x b c"},
		"a NOT a NEAR/0 b":        {"a b", "⟦a⟧ x b"},
		"保证 NEAR/2 收益":            {"⟦保证⟧很高⟦收益⟧", "保证有很高收益"},
		"sure AND win\n!not sure": {"not sure, win", "not sure, ⟦sure⟧ ⟦win⟧"},
		"win NOT sure\n!not sure": {"not sure, win"},
		"/a OR b/\nc\n!c OR d":    {"a ⟦c⟧", "⟦a or b⟧ c or d"},
	} {
		checkMarks(t, terms, Options{Operators: true}, texts)
	}
	checkMarks(t, "bribe OR kickback", Options{}, []string{"bribe", "⟦bribe or kickback⟧"})
}

func TestUnknownNotationsAreRefused(t *testing.T) {
	for want, lines := range map[string][]string{
		"unknown notation": {
			"a NEAR(5) b", "a near(5) b", "NEAR(a, b)", "a NEAR b", "a near/5 b", "a NEAR/x b", "a NEAR/-1 b",
			"a NEAR/ b", "a NEAR/1000 b", "a NEAR5 b", "a w/5 b", "a W/5 b", "a /s b", "a PRE/2 b", "a AROUND(3) b",
			"a WITHIN 5 b", `"a b"~5`, "bribe~", "a && b", "a&&b", "a || b", "a XOR b", "a -b", "+a +b", "br?be",
			"a AND/OR b", "a AND !b", "a BUT NOT b", "a FOLLOWED BY b", "brib%", "bribe(s)", "body:bribe",
		},
		"operator is missing": {"(a OR b) the chat", "Acme (UK) Ltd OR b", `"a" "b" OR c`, "(a OR b) (c OR d)"},
		"without a slash":     {"a NEAR(5) b"},
		"no operator":         {"a or b", "a Or b", `"a" and "b"`, "a AND not b"},
		"only narrows":        {"NOT a", "a OR NOT b", "NOT (a AND b)"},
		"needs a word":        {"a OR", "AND a", "NOT", "a NEAR/5", "a NEAR/5 NOT b"},
		"bracket":             {"(a OR b", "a OR b)", "[a OR b] AND c", "a OR ()"},
		"quot":                {`"a OR b`, `"a", "b"`},
		"side of NEAR":        {"(a AND b) NEAR/5 c"},
		"like a pattern":      {`\d{3}-\d{4}`, "payoff(s)?", "a|b", "a OR /b/", "gr[ae]y"},
		"only at the end":     {"a*b OR c"},
		"no letter":           {"a OR ..."},
	} {
		for _, line := range lines {
			_, err := Compile([]string{"good", "", line}, Options{Operators: true})
			faults, _ := errors.AsType[Faults](err)
			if len(faults) != 1 || faults[0].Line != 3 || !strings.Contains(faults[0].Text, want) {
				t.Errorf("%q: got %v, want %q in line 3", line, err, want)
			}
		}
	}
}

func TestWarnings(t *testing.T) {
	for _, c := range []struct {
		operators bool
		want      string
		terms     []string
	}{
		{false, "like a query", []string{"a OR b", "NOT a", "a NEAR/5 b", "a NEAR(5) b", "a w/5 b", `"a b"~5`, "a&&b"}},
		{false, "like a pattern", []string{`\d{3}`, `\bword\b`, "payoff(s)?", "(a|b)", "[0-9]+", "brib.*", "^word"}},
		{false, "", []string{"now or never", "401(k)", "C++", "OR", "US$", "why?", "AT&T", "24/7", `/\d+/`, "brib*"}},
		{true, "", []string{"a OR b", "A AND NOT B", `"pump and dump"`, "do not tell"}},
		{true, "", []string{"Johnson & Johnson", "Yahoo!", `"pump & dump"`, `"why?"`, "N26 Bank", "can we talk?"}},
		{true, "other tools", []string{"a W5 b", "a N5 b", "a & b", "brib!", "brib?", "a OR brib!"}},
		{false, "numbered", []string{"1. bribe", "12) bribe", "(3) bribe", "1.2. bribe", "a) bribe", "iv. bribe"}},
		{true, "numbered", []string{"1. bribe", "2 - under the table", "!1. no bribe", "1.bribe"}},
		{false, "comment", []string{"# Bribery", "bribe # since 2024", "bribe // legal", "bribe -- legal", "; old"}},
		{false, "several", []string{"bribe, kickback", "bribe;kickback", "brib* / kickback", `"a b", "c d"`}},
		{true, "several", []string{"bribe, kickback", "贿赂、回扣"}},
		{true, "", []string{`"no, thanks"`, `"1. FC Köln"`, "Acme, Inc.", "J. P. Morgan", "1,000", "3.5 percent"}},
		{false, "", []string{"#deal", "C#", "10b-5", "7-Eleven", "and/or", "/a, b/", "3M", "https://example.com"}},
		{false, "header", []string{"Ticker"}},
		{true, "no operators", []string{"!a OR b", "/a/ OR /b/"}},
		{true, "in quotes", []string{"DO NOT TELL", "delete and chat"}},
	} {
		for _, term := range c.terms {
			got := WarningAbout(term, Options{Operators: c.operators})
			if !strings.Contains(got, c.want) || c.want == "" && got != "" {
				t.Errorf("%q: got %q, want %q", term, got, c.want)
			}
		}
	}
}

func TestWarningsAboutEverydayWords(t *testing.T) {
	for term, word := range map[string]string{
		"shell": "she'll", "Ill": "I'll", "wed": "we'd", "U.S.": "us", "I.T": "it",
		"she’ll": "", "US": "", "shell company": "", "!shell": "", "/shell/": "", "U.K.": "",
	} {
		got := WarningAboutEverydayWord(term, []string{term}, Options{})
		if (got == "") != (word == "") || !strings.HasSuffix(got, word) {
			t.Errorf("%q: got %q, want a warning of %q", term, got, word)
		}
		if word == "" {
			continue
		}
		advised := []string{term, "!" + word}
		lexicon, err := Compile(advised, Options{})
		if err != nil {
			t.Fatal(err)
		}
		if len(lexicon.Find(word)) != 0 || len(lexicon.Find(term)) != 1 {
			t.Errorf("the exception in %q does not help", advised)
		}
		if got := WarningAboutEverydayWord(term, advised, Options{}); got != "" {
			t.Errorf("%q: got %q", advised, got)
		}
	}
}

func TestSharedOperandTriggersNoLine(t *testing.T) {
	for _, form := range []string{"(buy OR sell) NEAR/5 NAME", "NAME NOT buy", "buy AND NAME"} {
		lines := []string{strings.Replace(form, "NAME", "Oak", 1), strings.Replace(form, "NAME", "Elm", 1)}
		l, err := Compile(lines, Options{Operators: true})
		if err != nil {
			t.Fatal(err)
		}
		if len(l.queries["buy"]) != 0 || len(l.queries["Oak"]) != 1 {
			t.Errorf("%s: the triggers are %v", form, l.queries)
		}
	}
}
