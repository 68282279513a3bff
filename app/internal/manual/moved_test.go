package manual

import (
	"net/http"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// releasedPlaces returns the pages and sections that the manual of any release had.
func releasedPlaces(t *testing.T) (places []place) {
	t.Helper()
	list, err := os.ReadFile("testdata/released.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(list)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		fields := strings.Fields(line)
		places = append(places, place{page: fields[0]})
		for _, anchor := range fields[1:] {
			places = append(places, place{fields[0], anchor})
		}
	}
	if len(places) < 1000 {
		t.Fatalf("read only %d pages and sections", len(places))
	}
	return places
}

func TestReleasedNamesLeadToTheirSubject(t *testing.T) {
	for _, earlier := range releasedPlaces(t) {
		pointer := earlier.page + "#" + earlier.anchor
		found := Find(pointer)
		if len(found) != 1 || found[0].Page == nil {
			t.Errorf("%s leads to %v; add it to moved.txt", pointer, found)
			continue
		}
		page := found[0].Page
		if _, ok := page.Markdown(found[0].Anchor); !ok {
			t.Errorf("%s leads to no section of %s; add it to moved.txt", pointer, page.Name)
		}
		if pageNamed(path.Base(earlier.page)) != nil { // such as security, which is also the full name of a page
			continue
		}
		// If several pages have the short name, the command asks which one is meant.
		if short := Find(path.Base(pointer)); len(short) == 0 || len(short) == 1 && !short[0].exists() {
			t.Errorf("%s leads nowhere", path.Base(pointer))
		}
	}
}

// The site and the command agree: an address shows the page that the command prints, or a signpost to it.
func TestSiteFollowsTheMoves(t *testing.T) {
	shown := map[string]map[string][]string{}
	for _, m := range moves() {
		if shown[m.from.page] == nil {
			response := get(Path + "/" + m.from.page)
			if response.Code != http.StatusOK {
				t.Fatalf("%s: status %d", m.from.page, response.Code)
			}
			shown[m.from.page] = attributesOf(response.Body.String())
		}
		attributes := shown[m.from.page]
		if !slices.Contains(attributes["href"], Path+"/"+m.to.page) {
			t.Errorf("%v has no link to %s", m.from, m.to.page)
		}
		if m.from.anchor != "" && m.to.anchor != "" && !slices.Contains(attributes["id"], m.from.anchor) {
			t.Errorf("%s lacks the anchor %s", m.from.page, m.from.anchor)
		}
	}
}

func TestSiteTakesTheEndOfAName(t *testing.T) {
	for name, want := range map[string]string{"backup": "operate/backup", "approvals": "compliance/four-eyes"} {
		if got := get(Path + "/" + name).Header().Get("Location"); got != Path+"/"+want {
			t.Errorf("%s leads to %q, want %s", name, got, want)
		}
	}
}

func TestNoMoveHidesAPageOrSection(t *testing.T) {
	for _, m := range moves() {
		page := pageNamed(m.from.page)
		if page == nil {
			continue
		}
		if _, exists := page.Markdown(m.from.anchor); exists {
			t.Errorf("%v exists; delete its line in moved.txt", m.from)
		}
	}
}
