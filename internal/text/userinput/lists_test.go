package userinput

import (
	"slices"
	"strings"
	"testing"
)

func TestSplit(t *testing.T) {
	for in, want := range map[string]string{
		"":                          "",
		"a,b;c":                     "a|b|c",
		" a , ,b":                   "a|b",
		"OU=Ulm,DC=x":               "OU=Ulm,DC=x",
		"a,CN=b,OU=c,d@x.test,OU=e": "a|CN=b,OU=c|d@x.test|OU=e",
		"OU=a,OU=b;OU=c":            "OU=a,OU=b|OU=c",
		`CN=Doe\, Jane,OU=x,a`:      `CN=Doe\, Jane,OU=x|a`,
		`a\;b;c`:                    `a\;b|c`,
		"group:1,ou:2,*":            "group:1|ou:2|*",
		"1.2.3=x,DC=y":              "1.2.3=x,DC=y",
		`a\`:                        `a\`,
		`a, "Sales, EMEA" ,b`:       "a|Sales, EMEA|b",
		`"a","b"`:                   `"a"|"b"`, // the quotes may be part of a name
		`"a,b`:                      `"a|b`,
	} {
		if got := strings.Join(Split([]string{in}), "|"); got != want {
			t.Errorf("%q: %q, want %q", in, got, want)
		}
	}
	if got := Split([]string{"OU=a", "OU=b"}); len(got) != 2 {
		t.Errorf("given one by one: %q", got)
	}
}

func TestRegroup(t *testing.T) {
	names := []string{"A", "B", "A,B", "Sales", "Sales, EMEA", "x, y, z", "bob@x", "carol@x", "CN=g,DC=x"}
	exists := func(name string) bool {
		if strings.Contains(name, "@") { // as SIP addresses are read
			name, _, _ = strings.Cut(name, ";")
		}
		return slices.Contains(names, name)
	}
	for in, want := range map[string]string{
		"B,A":                 "B|A",
		"A,B":                 "A,B",
		"A|B":                 "A|B",
		"Sales, EMEA":         "Sales, EMEA",
		"Sales|EMEA":          "Sales, EMEA",
		"A,Sales, EMEA,B":     "A|Sales, EMEA|B",
		"x|y|z|A":             "x, y, z|A",
		`"A,B",B`:             "A,B|B",
		"CN=g,DC=x;A":         "CN=g,DC=x|A",
		"bob@x;carol@x":       "bob@x|carol@x",
		"bob@x|typo":          "bob@x|typo",
		"bob@x;transport=tls": "bob@x;transport=tls",
		"A,typo":              "A|typo",
		"A||,":                "A||,",
	} {
		if got := strings.Join(Regroup(strings.Split(in, "|"), exists), "|"); got != want {
			t.Errorf("%q: %q, want %q", in, got, want)
		}
	}
}

func TestNamesNothing(t *testing.T) {
	for text, want := range map[string]bool{"": true, " \t\r\n": true, ", ;": true, "\u200b\u00a0": true, "0": false,
		",a": false, ".": false} {
		if NamesNothing(text) != want {
			t.Errorf("%q: want %v", text, want)
		}
	}
}
