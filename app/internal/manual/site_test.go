package manual

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"
)

func get(address string) *httptest.ResponseRecorder {
	response := httptest.NewRecorder()
	Serve(response, httptest.NewRequest(http.MethodGet, address, nil))
	return response
}

// attributesOf returns the values of all attributes of a page, by their names.
func attributesOf(page string) map[string][]string {
	values := map[string][]string{}
	for tokens := html.NewTokenizer(strings.NewReader(page)); tokens.Next() != html.ErrorToken; {
		for _, more := tokens.TagName(); more; {
			var name, value []byte
			name, value, more = tokens.TagAttr()
			values[string(name)] = append(values[string(name)], string(value))
		}
	}
	return values
}

// Every link, anchor and picture of the site leads somewhere, and links lead to every page.
func TestCrawl(t *testing.T) {
	type link struct{ from, to string }
	queue := []link{{"start", Path}, {"start", Path + "?q=backup"}, {"start", Path + "/readme"}}
	ids := map[string][]string{} // by visited address
	for ; len(queue) > 0; queue = queue[1:] {
		next := queue[0]
		address, anchor, _ := strings.Cut(next.to, "#")
		if _, visited := ids[address]; !visited {
			response := get(address)
			ids[address] = nil
			if response.Code != http.StatusOK || !strings.HasPrefix(address, Path) {
				t.Errorf("%s links to %s: status %d", next.from, next.to, response.Code)
			}
			if !strings.HasPrefix(response.Header().Get("Content-Type"), "text/html") {
				continue
			}
			attributes := attributesOf(response.Body.String())
			ids[address] = attributes["id"]
			if len(attributes["style"]) > 0 {
				t.Errorf("%s has a style attribute, which the policy forbids", address)
			}
			for _, to := range slices.Concat(attributes["href"], attributes["src"], attributes["action"]) {
				if strings.HasPrefix(to, "#") {
					to = address + to
				}
				if !strings.Contains(to, "://") && !strings.HasPrefix(to, "mailto:") {
					queue = append(queue, link{address, to})
				}
			}
		}
		if anchor != "" && !slices.Contains(ids[address], anchor) {
			t.Errorf("%s links to %s: no such anchor", next.from, next.to)
		}
	}
	for _, page := range pages() {
		if _, visited := ids[page.URL()]; !visited {
			t.Errorf("no link leads to %s", page.URL())
		}
	}
	if _, visited := ids[Path+"/chat.png"]; !visited {
		t.Error("no page shows chat.png")
	}
}

func TestRendering(t *testing.T) {
	for source, want := range map[string]string{
		"## The `--dir` option: why?":       `<h2 id="the---dir-option-why">`,
		"## Limits\n## Limits":              `<h2 id="limits-1">`,
		"[a](../reference/api.md#errors)":   `<a href="/help/reference/api#errors">a</a>`,
		"[a](../../CHANGELOG.md)":           `<a href="/help/changelog">a</a>`,
		"[a](../README.md)":                 `<a href="/help">a</a>`,
		"[a](https://example.com/x.md)":     `<a href="https://example.com/x.md">a</a>`,
		"![a](../chat.png)":                 `<img src="/help/chat.png" alt="a">`,
		"see [`go.mod` *x*](../../go.mod).": `<p>see <code>go.mod</code> <em>x</em>.</p>`,
		"| a |\n|--:|\n| 1 |":               `<td align="right">1</td>`,
		"<script>alert(1)</script>":         `<!-- raw HTML omitted -->`,
	} {
		if got := parse("docs/operate/x.md", []byte(source)).html; !strings.Contains(got, want) {
			t.Errorf("%q gives %q, want %q", source, got, want)
		}
	}
}

func TestNavigationMarksThePage(t *testing.T) {
	page := get("/help/operate/backup").Body.String()
	for _, want := range []string{"<details open>\n    <summary>Operate", `/operate/backup" aria-current="page"`} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestOnlyTheManualIsServed(t *testing.T) {
	for _, name := range []string{"nothing", "operate", "../go.mod", "operate/backup.md", "layout.html", "%00"} {
		if response := get(Path + "/" + name); response.Code != http.StatusNotFound {
			t.Errorf("%s: status %d, want 404", name, response.Code)
		}
	}
}

func TestSearchPutsTheGuideFirst(t *testing.T) {
	for query, want := range map[string]string{
		"Full DISK":       "/help/operate/troubleshooting#free-a-full-disk",
		`"legal hold"`:    "/help/compliance/retention",
		"single sign-on":  "/help/administer/single-sign-on",
		"SSO":             "/help/administer/single-sign-on",
		"node is down":    "/help/operate/troubleshooting#a-node-is-down",
		"employee leaves": "/help/administer/users#offboard-a-leaver",
		"2FA":             "/help/administer/second-factor",
	} {
		if results := search(query, false); len(results) == 0 || !strings.HasPrefix(results[0].URL, want) {
			t.Errorf("%s finds %v, want %s first", query, results[:min(1, len(results))], want)
		}
	}
	isRecipe := func(r result) bool { return strings.HasPrefix(r.URL, "/help/administer/single-sign-on") }
	if !slices.ContainsFunc(search("SSO Session Max", false), isRecipe) {
		t.Error("a synonym hides the section that has the typed words")
	}
	if results := search("backup xyzzy", false); len(results) > 0 {
		t.Errorf("found %v, although no page has the second word", results)
	}
	if results := search("e", false); len(results) != maxResults {
		t.Errorf("%d results, want %d", len(results), maxResults)
	}
}

func TestOtherBooksAreSearchedOnlyOnRequest(t *testing.T) {
	otherBook := regexp.MustCompile(`<li>\s*<a href="/help/(spec|develop|contributing|log)\b`)
	for _, query := range []string{"merkle", "sequencer", "golangci-lint"} {
		page := get(Path + "?q=" + query).Body.String()
		if found := otherBook.FindString(page); found != "" {
			t.Errorf("%s finds %s", query, found)
		}
		wider := Path + "?q=" + query + "&books=all"
		if !slices.Contains(attributesOf(page)["href"], wider) || !otherBook.MatchString(get(wider).Body.String()) {
			t.Errorf("%s does not lead to a search in the other books", query)
		}
	}
	if !slices.Contains(attributesOf(get(Path + "/spec/proof").Body.String())["name"], "books") {
		t.Error("the search box in the book of formats does not search that book")
	}
}

func TestSearchPutsWholeWordsFirst(t *testing.T) {
	for _, found := range search("port", false)[:5] {
		e := found.Excerpt
		text := strings.ToLower(found.SectionTitle + " " + e.Before + e.Match + e.After)
		if countWhole(text, "port") == 0 {
			t.Errorf("%s has the word only inside others: %s", found.URL, text)
		}
	}
	if got := countWhole("port, ports, exports, portal, port2 (port)", "port"); got != 3 {
		t.Errorf("counted %d whole words, want 3", got)
	}
}

func TestQueryIsBoundedText(t *testing.T) {
	for query, want := range map[string]string{
		`"><script>alert(1)</script>`: `"><script>alert(1)</script>`,
		"a\xff(.*":                    "a (.*",
		strings.Repeat("ä", 5000):     strings.Repeat("ä", maxQueryLength),
		strings.Repeat("a ", 5000):    strings.TrimSpace(strings.Repeat("a ", maxQueryWords)),
	} {
		response := get(Path + "?q=" + url.QueryEscape(query))
		page := response.Body.String()
		if got := attributesOf(page)["value"]; !slices.Equal(got, []string{want}) || strings.Contains(page, "<script") {
			t.Errorf("the search box has %q, want %q as text", got, want)
		}
		if got := response.Header().Get("Content-Security-Policy"); !strings.HasPrefix(got, "default-src 'none'") {
			t.Errorf("the policy is %q", got)
		}
	}
}

func TestSiteTakesTheEndOfAName(t *testing.T) {
	if got, want := get(Path+"/backup").Header().Get("Location"), Path+"/operate/backup"; got != want {
		t.Errorf("backup leads to %q, want %s", got, want)
	}
}
