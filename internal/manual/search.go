package manual

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// Limits of a search, which anybody can ask for.
const (
	maxQueryLength = 200 // characters
	maxQueryWords  = 12
	maxResults     = 30
)

// An excerpt has this many characters before and after the word that was found.
const excerptBefore, excerptAfter = 70, 150

// searchable is a section with its texts in lower case.
type searchable struct {
	page                   *Page
	section                *section
	pageTitle, title, text string
	isGuide                bool
}

var searchIndex = sync.OnceValue(func() (all []searchable) {
	for _, page := range pages() {
		if page.file == indexFile {
			continue // it only repeats the titles
		}
		isGuide := strings.HasPrefix(page.file, "docs/") &&
			!strings.HasPrefix(page.Name, "reference/") && !strings.HasPrefix(page.Name, "develop/")
		sections := page.document().sections
		for i, s := range sections {
			all = append(all, searchable{
				page: page, section: &sections[i], isGuide: isGuide,
				pageTitle: strings.ToLower(page.Title()), title: strings.ToLower(s.title),
				text: strings.ToLower(s.text),
			})
		}
	}
	return all
})

// result is a section that contains all words of a query.
type result struct {
	URL, PageTitle string
	SectionTitle   string // empty for the top of a page
	Excerpt        excerpt
}

// excerpt is a piece of text around a word that was found.
type excerpt struct{ Before, Match, After string }

// boundQuery returns the part of a query that is searched for.
func boundQuery(query string) string {
	words := strings.Fields(firstRunes(strings.ToValidUTF8(query, " "), maxQueryLength))
	return strings.Join(words[:min(len(words), maxQueryWords)], " ")
}

// search returns the best sections that contain all words of a bounded query, in any case.
func search(query string) (results []result) {
	var words []string
	for word := range strings.FieldsSeq(strings.ToLower(query)) {
		if word = strings.TrimFunc(word, unicode.IsPunct); word != "" {
			words = append(words, word)
		}
	}
	if len(words) == 0 {
		return nil
	}
	type scored struct {
		searchable
		score int
	}
	var found []scored
	for _, candidate := range searchIndex() {
		if score := candidate.score(words); score > 0 {
			found = append(found, scored{candidate, score})
		}
	}
	slices.SortStableFunc(found, func(a, b scored) int { return cmp.Compare(b.score, a.score) })
	for _, hit := range found[:min(len(found), maxResults)] {
		r := result{URL: hit.page.URL(), PageTitle: hit.page.Title(), Excerpt: hit.excerpt(words)}
		if hit.section.level > 1 {
			r.URL += "#" + hit.section.anchor
			r.SectionTitle = hit.section.title
		}
		results = append(results, r)
	}
	return results
}

// score is 0 if a word is missing. Headings count more than text, a phrase more than its words, and guides more than
// other pages.
func (s searchable) score(words []string) (score int) {
	const inTitle, inPageTitle, asPhrase, maxInText = 10, 4, 8, 3
	for _, word := range words {
		points := min(strings.Count(s.text, word), maxInText)
		if strings.Contains(s.title, word) {
			points += inTitle
		}
		if strings.Contains(s.pageTitle, word) {
			points += inPageTitle
		}
		if points == 0 {
			return 0
		}
		score += points
	}
	if len(words) > 1 && strings.Contains(s.text, strings.Join(words, " ")) {
		score += asPhrase * len(words)
	}
	if s.isGuide {
		score *= 2
	}
	return score
}

// excerpt returns the text around the phrase, or else around one of its words, or else the start of the text.
func (s searchable) excerpt(words []string) excerpt {
	// Lower case keeps the number of characters, but not always the number of bytes.
	text := []rune(s.section.text)
	start, end := 0, 0
	for _, wanted := range append([]string{strings.Join(words, " ")}, words...) {
		if before, _, ok := strings.Cut(s.text, wanted); ok {
			start = utf8.RuneCountInString(before)
			end = start + utf8.RuneCountInString(wanted)
			break
		}
	}
	from, to := max(0, start-excerptBefore), min(len(text), end+excerptAfter)
	e := excerpt{Before: string(text[from:start]), Match: string(text[start:end]), After: string(text[end:to])}
	if from > 0 {
		e.Before = "…" + e.Before
	}
	if to < len(text) {
		e.After += "…"
	}
	return e
}

func firstRunes(s string, n int) string {
	for offset := range s {
		if n == 0 {
			return s[:offset]
		}
		n--
	}
	return s
}
