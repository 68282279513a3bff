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

	fenced      = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	heading     = regexp.MustCompile(`(?m)^#+ (.+)$`)
	mainHeading = regexp.MustCompile(`(?m)^## .+$`)
	generated   = regexp.MustCompile(`(?ms)^<!-- [^\n]* -->\n.*?^<!-- (bench:)?end -->`)
	notInSlug   = regexp.MustCompile(`[^\pL\pN_ -]`)
	inlineCode  = regexp.MustCompile("`[^`\n]+`")
	link        = regexp.MustCompile(`\]\(([^):]+)\)`) // without those to other sites
	sourcePath  = regexp.MustCompile("[` ](?:\\./)?((?:" + topFolders + ")/[\\w./-]*)")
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
// The index of each book links to all its pages.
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
		if index, page := indexOf(name); index != "" && !strings.Contains(pages[index], "]("+page+")") {
			t.Errorf("%s has no link to %s", index, name)
		}
	}
}

// indexOf returns the index that lists a page, and the link to the page from there. The index is empty if none does.
func indexOf(name string) (index, link string) {
	for _, book := range []string{"docs/develop/decisions/", "docs/develop/", "docs/spec/", "docs/"} {
		if link, ok := strings.CutPrefix(name, book); ok && link != "README.md" {
			return book + "README.md", link
		}
	}
	return "", ""
}

func isInMainBook(name string) bool {
	return strings.HasPrefix(name, "docs/") && !strings.HasPrefix(name, "docs/spec/") &&
		!strings.HasPrefix(name, "docs/develop/")
}

// The manual stays short enough to be read. Words are counted as `wc -w` counts them in the Markdown source, also in
// headings, tables, commands and their output, but not in generated parts.
func TestLengthOfTheManual(t *testing.T) {
	const wordsOfATopic, wordsOfTheMainBook, wordsOfAllBooks = 3_000, 85_000, 150_000
	const advice = "leave out what a message, a test or another page says"
	mainBook, allBooks := 0, 0
	for _, page := range manual.Pages(t) {
		words := len(strings.Fields(generated.ReplaceAllString(page.Text, "")))
		if strings.HasPrefix(page.Name, "docs/") {
			allBooks += words
		}
		if !isInMainBook(page.Name) {
			continue
		}
		mainBook += words
		if words > wordsOfATopic {
			t.Errorf("%s has %d words, over %d: %s", page.Name, words, wordsOfATopic, advice)
		}
	}
	if mainBook == 0 || mainBook > wordsOfTheMainBook || allBooks > wordsOfAllBooks {
		t.Errorf("the main book may have %d words, and all books %d: %s", wordsOfTheMainBook, wordsOfAllBooks, advice)
	}
	t.Logf("the main book has %d words, and all books have %d", mainBook, allBooks)
}

// A topic has one page: first its tasks, then Details, then Limits.
func TestLayoutOfTopics(t *testing.T) {
	pageOfTopic := map[string]string{}
	for name, text := range readPages(t) {
		if !isInMainBook(name) {
			continue
		}
		if other, exists := pageOfTopic[path.Base(name)]; exists {
			t.Errorf("%s and %s have the same topic", name, other)
		}
		pageOfTopic[path.Base(name)] = name
		sections := mainHeading.FindAllString(text, -1)
		for _, last := range []string{"## Limits", "## Details"} {
			if len(sections) > 0 && sections[len(sections)-1] == last {
				sections = sections[:len(sections)-1]
			}
			if slices.Contains(sections, last) {
				t.Errorf("%s: %s is out of order", name, last)
			}
		}
	}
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
