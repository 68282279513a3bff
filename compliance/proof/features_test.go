package proof

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/tlog"

	"parley/log/event"
)

func encodedExport(t *testing.T) string {
	t.Helper()
	p := &Proof{Format: Format, Kind: KindExport, Feed: CaseName, First: 1, Last: 2, End: 2, Size: 2, Adapter: "csv",
		Chain: new(tlog.Hash), Case: &Case{Hidden: []event.Offset{1}}}
	encoded, err := p.Encode()
	if _, parseErr := ParseProof(encoded); err != nil || parseErr != nil {
		t.Fatal(err, parseErr)
	}
	return string(encoded)
}

// The verifier says so although it has no checkpoint, no key, and a field that it does not know.
func TestVerifierNamesWhatItLacks(t *testing.T) {
	for want, change := range map[string][2]string{
		`requires the feature "polls" and "votes"`: {`"texts"`, `"polls", "texts", "votes"`},
		`is of the kind "poll"`:                    {`"kind": "export"`, `"kind": "poll"`},
	} {
		later := strings.NewReplacer(change[0], change[1], `"first"`, `"more": 1, "first"`).Replace(encodedExport(t))
		r, err := Verify(fstest.MapFS{FileProof: {Data: []byte(later)}}, nil)
		if err != nil || !r.TooOld || len(r.Findings) != 1 || !strings.Contains(r.Findings[0].What, want) {
			t.Fatalf("want %s, got %+v, %v", want, r, err)
		}
		// Nobody has signed these words, so a forger can write them too.
		if summary := r.Verdict().Summary; !strings.Contains(summary, "Do not rely on it") {
			t.Error(summary)
		}
	}
}

func TestFeaturesMustFitTheProof(t *testing.T) {
	for _, c := range []struct{ old, changed, want string }{
		{"    \"hidden_messages\",\n", "", `needs the feature "hidden_messages", but does not list it`},
		{"    \"losses\",\n", "", `needs the feature "losses"`},
		{`"linked_files"`, "\"index\",\n    \"linked_files\"", `lists the feature "index", which no proof of the kind`},
		{`"texts"`, "\"texts\",\n    \"texts\"", "was changed"},
		{`"kind": "export"`, `"kind": "feed"`, "does not have the fields"},
		{"  \"kind\": \"export\",\n", "", "which no version of parley writes"},
		{Format, "parley-case/4", "was changed"},
		{Format, "parley-case/2", "does not have the fields"},
	} {
		_, err := ParseProof([]byte(strings.Replace(encodedExport(t), c.old, c.changed, 1)))
		if err == nil || errors.Is(err, ErrTooOld) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestProofOfAFeedForRelease07(t *testing.T) {
	for format, required := range map[string]Feature{
		"parley-proof/3": featureTexts, "parley-proof/4": FeatureRecipients,
	} {
		p := newProof(KindFeed)
		p.Require(required)
		p.UseFormatOf07()
		encoded, err := p.Encode()
		if want := fmt.Sprintf("{\n  \"format\": %q,\n  \"feed\"", format); !strings.HasPrefix(string(encoded), want) {
			t.Errorf("%s, %v", encoded, err)
		}
	}
}

func TestOldFormatsHaveKnownFeatures(t *testing.T) {
	for name, old := range oldFormats {
		for _, feature := range old.features {
			if rule, _ := ruleOf(feature); !slices.Contains(rule.kinds, old.kind) {
				t.Errorf("%s cannot have the feature %s", name, feature)
			}
		}
	}
}

func TestSpecificationHasEveryFeature(t *testing.T) {
	page, err := os.ReadFile("../../docs/spec/proof.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "### Features\n")
	section, _, _ = strings.Cut(section, "\n#")
	var described, known []string
	firstCells := strings.Join(regexp.MustCompile(`(?m)^\|[^|]*`).FindAllString(section, -1), "")
	for _, name := range regexp.MustCompile("`(\\w+)`").FindAllStringSubmatch(firstCells, -1) {
		described = append(described, name[1])
	}
	for _, rule := range features {
		known = append(known, string(rule.name))
	}
	slices.Sort(described)
	slices.Sort(known)
	if !slices.Equal(described, known) {
		t.Errorf("the table Features has %v, but the code has %v", described, known)
	}
}
