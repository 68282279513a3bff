package page

import (
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
)

//suite:core any change of the web client can break it

// firstLoad returns the names of the scripts and style sheets that the HTML page asks for.
func firstLoad(t *testing.T) (names []string) {
	page := httptest.NewRecorder()
	Handler().ServeHTTP(page, httptest.NewRequestWithContext(t.Context(), "GET", "/", nil))
	asset := regexp.MustCompile(`"/assets/\w+/(\w+\.(?:js|css))"`)
	for _, match := range asset.FindAllStringSubmatch(page.Body.String(), -1) {
		names = append(names, match[1])
	}
	return names
}

// What a browser loads to open the page stays small, so that it opens at once on a slow line. That has one language, and neither
// the list of emoji nor the icons for installing.
func TestWeight(t *testing.T) {
	all := load()
	sum := max(len(all["de.js"].gzip), len(all["ar.js"].gzip)) + len(all["index.html"].gzip) + len(all["icon.svg"].gzip)
	for _, name := range firstLoad(t) {
		sum += len(all[name].gzip)
	}
	t.Logf("%d bytes", sum)
	if sum > 170_000 {
		t.Errorf("the client has %d bytes, compressed; at most 170,000 are allowed", sum)
	}
}

// The browser fetches a few files at once, and none of them makes it fetch another one.
func TestPreloaded(t *testing.T) {
	all := load()
	names := firstLoad(t)
	if len(names) > 3 || !slices.Contains(names, entryModule) || !slices.Contains(names, "page.css") {
		t.Errorf("the first load has %q", names)
	}
	for _, name := range names {
		for _, imported := range importsOf(all[name]) {
			if !slices.Contains(names, imported) {
				t.Errorf("%s imports %s, which is not preloaded", name, imported)
			}
		}
	}
}

// Each text of the page has a translation in each language, and no translation is left over.
func TestWords(t *testing.T) {
	said := map[string]bool{}
	all := load()
	for name, f := range all {
		if strings.HasSuffix(name, ".js") {
			for _, m := range regexp.MustCompile(`\bsay\(\s*"([^"]*)"`).FindAllSubmatch(f.plain, -1) {
				said[string(m[1])] = true
			}
		}
	}
	if len(said) == 0 {
		t.Fatal("the page says nothing")
	}
	for _, language := range []string{"de.js", "ar.js"} {
		known := map[string]bool{}
		for _, m := range regexp.MustCompile(`(?m)^  "([^"]*)": "[^"]+",$`).FindAllSubmatch(all[language].plain, -1) {
			text := string(m[1])
			known[text] = true
			if !said[text] {
				t.Errorf("%s translates %q, which the page does not say", language, text)
			}
			if strings.Count(text, "{") != strings.Count(string(m[0]), "{")-strings.Count(text, "{") {
				t.Errorf("%s: %s: not the same values", language, m[0])
			}
		}
		for text := range said {
			if !known[text] {
				t.Errorf("%s has no %q", language, text)
			}
		}
	}
}
