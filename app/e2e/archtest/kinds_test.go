package archtest

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
)

// sourceOf returns the Go files without tests that match a pattern below the root of the module.
func sourceOf(t *testing.T, pattern string) (source string) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join("../../..", pattern))
	if err != nil || len(names) == 0 {
		t.Fatalf("no file matches %s: %v", pattern, err)
	}
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasSuffix(name, "_test.go") {
			source += string(text)
		}
	}
	return source
}

// No trait can say what a kind erases or whom it admits, so the eraser and the verifier need code for each such kind.
func TestErasersAndVerifiersKnowTheirKinds(t *testing.T) {
	erasing := event.KindsWith(func(traits event.KindTraits) bool { return traits.Erases == event.Yes })
	admitting := event.KindsWith(func(traits event.KindTraits) bool { return traits.ChangesAccess == event.Yes })
	for _, c := range []struct {
		files, trait  string
		kinds, except []event.Kind
	}{
		{files: "log/erase.go", trait: "Erases", kinds: erasing},
		{files: "compliance/gone.go", trait: "Erases", kinds: erasing},
		{files: "compliance/proof/removals.go", trait: "Erases", kinds: erasing},
		{files: "log/verify.go", trait: "Erases", kinds: erasing,
			except: []event.Kind{event.KindMessagesRemoved}}, // asRemoval in erase.go does that
		{files: "compliance/proof/internal/wall/*.go", trait: "ChangesAccess", kinds: admitting,
			except: []event.Kind{event.KindFormatRaised, event.KindCategoryRemoved}}, // only replays need them
	} {
		source := sourceOf(t, c.files)
		for _, k := range c.kinds {
			typeName := reflect.TypeOf(event.New(k)).String()
			handled := regexp.MustCompile(regexp.QuoteMeta(typeName) + `\b`).MatchString(source)
			if !handled && !slices.Contains(c.except, k) {
				t.Errorf("%s has %s: Yes, but %s does not handle it", typeName, c.trait, c.files)
			}
		}
	}
}
