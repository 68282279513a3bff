package archtest

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/manual"
)

const topFolders = "app|cmd|compliance|docs|internal|log|projections|raftnode|search|sipfront|webfront"

var (
	project = os.DirFS("../../..")

	fenced     = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	heading    = regexp.MustCompile(`(?m)^#+ (.+)$`)
	notInSlug  = regexp.MustCompile(`[^\pL\pN_ -]`)
	inlineCode = regexp.MustCompile("`[^`\n]+`")
	link       = regexp.MustCompile(`\]\(([^):]+)\)`) // without those to other sites
	sourcePath = regexp.MustCompile("[` ](?:\\./)?((?:" + topFolders + ")/[\\w./-]*)")
)

// readPages returns the pages of the manual by path, without their blocks of code.
func readPages(t *testing.T) map[string]string {
	pages := map[string]string{}
	for _, page := range manual.Pages(t) {
		pages[page.Name] = fenced.ReplaceAllString(page.Text, "")
	}
	return pages
}

func exists(name string) bool {
	_, err := fs.Stat(project, path.Clean(name))
	return err == nil
}

// anchors returns those that GitHub gives the headings of a page.
func anchors(page string) (out []string) {
	for _, m := range heading.FindAllStringSubmatch(page, -1) {
		out = append(out, strings.ReplaceAll(notInSlug.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-"))
	}
	return out
}

// Links lead to files and headings that exist, and so do paths in backticks. A path with NAME is a pattern.
// The index links to every page of the manual but the decisions.
func TestLinksOfPages(t *testing.T) {
	pages := readPages(t)
	for name, text := range pages {
		for _, m := range link.FindAllStringSubmatch(inlineCode.ReplaceAllString(text, ""), -1) {
			file, anchor, _ := strings.Cut(m[1], "#")
			target := name
			if file != "" {
				target = path.Join(path.Dir(name), file)
			}
			if !exists(target) || anchor != "" && !slices.Contains(anchors(pages[target]), anchor) {
				t.Errorf("%s: the link %s leads nowhere", name, m[1])
			}
		}
		for _, code := range inlineCode.FindAllString(text, -1) {
			for _, m := range sourcePath.FindAllStringSubmatch(code, -1) {
				if !exists(m[1]) && !strings.Contains(m[1], "NAME") {
					t.Errorf("%s: there is no %s", name, m[1])
				}
			}
		}
		const index = "docs/README.md"
		page, inManual := strings.CutPrefix(name, "docs/")
		needsLink := inManual && name != index && path.Dir(page) != "develop/decisions"
		if needsLink && !strings.Contains(pages[index], "]("+page+")") {
			t.Errorf("%s has no link to %s", index, name)
		}
	}
}

// The guides stay short enough to be read. Words are counted as `wc -w` counts them in the Markdown source: everything
// between white space is a word, also in headings, tables, commands and their output.
func TestLengthOfGuides(t *testing.T) {
	const wordsOfOne, wordsOfAll = 2_000, 45_000
	folders := []string{"docs/start/", "docs/use/", "docs/administer/", "docs/operate/", "docs/compliance/"}
	pages, total := manual.Pages(t), 0
	for _, folder := range folders {
		before := total
		for _, page := range pages {
			if !strings.HasPrefix(page.Name, folder) {
				continue
			}
			words := len(strings.Fields(page.Text))
			total += words
			if words > wordsOfOne {
				t.Errorf("%s has %d words, over %d: move details to docs/reference", page.Name, words, wordsOfOne)
			}
		}
		if total == before {
			t.Errorf("there is no guide in %s", folder)
		}
	}
	if total > wordsOfAll {
		t.Errorf("the guides have %d words, over %d: move details to docs/reference", total, wordsOfAll)
	}
	t.Logf("the guides have %d words", total)
}

// The map in docs/develop/architecture.md has each folder of the top and of internal.
func TestMapOfFolders(t *testing.T) {
	page, err := fs.ReadFile(project, "docs/develop/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	shown := strings.Fields(string(fenced.Find(page)))
	missing := map[string]bool{}
	for _, p := range load(t) {
		folder, _, _ := strings.Cut(strings.TrimPrefix(p.path(), "internal/"), "/")
		if folder != module && !slices.Contains(shown, folder+"/") && !missing[folder] {
			missing[folder] = true
			t.Errorf("the map in docs/develop/architecture.md lacks the folder of %s", p.path())
		}
	}
}
