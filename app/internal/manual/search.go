package manual

import (
	"cmp"
	"iter"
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
	weight                 int // of the page
}

var searchIndex = sync.OnceValue(func() (all []searchable) {
	for _, page := range pages() {
		if page.isIndex() {
			continue // it only repeats the titles
		}
		sections := page.document().sections
		for i, s := range sections {
			all = append(all, searchable{
				page: page, section: &sections[i], weight: weightOf(page),
				pageTitle: strings.ToLower(page.Title()), title: strings.ToLower(s.title),
				text: strings.ToLower(s.text),
			})
		}
	}
	return all
})

// weightOf ranks the topics above the reference, and the reference above the changelog and the other books.
func weightOf(page *Page) int {
	folder, _, _ := strings.Cut(page.Name, "/")
	switch {
	case page.book() != mainBook || !strings.HasPrefix(page.file, "docs/"):
		return 1
	case folder == "reference":
		return 2
	}
	return 4
}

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

// synonyms has the manual's terms for what people type.
var synonyms = map[string]string{
	"sso":        "single sign-on",
	"2fa":        "second factor",
	"mfa":        "second factor",
	"two-factor": "second factor",
}

// search returns the best sections for a bounded query: first with the manual's terms, then as it was typed.
// It searches only the main book, unless allBooks is set.
func search(query string, allBooks bool) []result {
	var typed, terms []string
	for word := range strings.FieldsSeq(strings.ToLower(query)) {
		if word = strings.TrimFunc(word, unicode.IsPunct); word != "" {
			typed = append(typed, word)
			terms = append(terms, cmp.Or(synonyms[word], word))
		}
	}
	results := searchWords(terms, allBooks)
	if slices.Equal(typed, terms) {
		return results
	}
	for _, further := range searchWords(typed, allBooks) {
		isListed := slices.ContainsFunc(results, func(r result) bool { return r.URL == further.URL })
		if !isListed && len(results) < maxResults {
			results = append(results, further)
		}
	}
	return results
}

// searchWords returns the best sections that contain all words, which are in lower case. Sections that have them as
// whole words come first.
func searchWords(words []string, allBooks bool) (results []result) {
	if len(words) == 0 {
		return nil
	}
	type scored struct {
		searchable
		wholeWords, anywhere int
	}
	var found []scored
	for _, candidate := range searchIndex() {
		if !allBooks && candidate.page.book() != mainBook {
			continue
		}
		if anywhere := candidate.score(words, strings.Count); anywhere > 0 {
			found = append(found, scored{candidate, candidate.score(words, countWhole), anywhere})
		}
	}
	slices.SortStableFunc(found, func(a, b scored) int {
		return cmp.Or(cmp.Compare(b.wholeWords, a.wholeWords), cmp.Compare(b.anywhere, a.anywhere))
	})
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
func (s searchable) score(words []string, count func(text, word string) int) (score int) {
	const inTitle, inPageTitle, asPhrase, maxInText = 10, 4, 8, 3
	for _, word := range words {
		points := min(count(s.text, word), maxInText)
		if count(s.title, word) > 0 {
			points += inTitle
		}
		if count(s.pageTitle, word) > 0 {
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
	return score * s.weight
}

// wholeWords returns the positions at which a text has a word, or its plural, outside of longer words.
func wholeWords(text, word string) iter.Seq[int] {
	isInWord := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	return func(yield func(int) bool) {
		for end := 0; ; {
			distance := strings.Index(text[end:], word)
			if distance < 0 {
				return
			}
			start := end + distance
			end = start + len(word)
			before, _ := utf8.DecodeLastRuneInString(text[:start])
			after, _ := utf8.DecodeRuneInString(strings.TrimPrefix(text[end:], "s"))
			if !isInWord(before) && !isInWord(after) && !yield(start) {
				return
			}
		}
	}
}

func countWhole(text, word string) (count int) {
	for range wholeWords(text, word) {
		count++
	}
	return count
}

// indexOf returns the first position of a whole word, or else of a part of a word, or -1.
func indexOf(text, word string) int {
	for position := range wholeWords(text, word) {
		return position
	}
	return strings.Index(text, word)
}

// excerpt returns the text around the phrase, or else around one of its words, or else the start of the text.
func (s searchable) excerpt(words []string) excerpt {
	// Lower case keeps the number of characters, but not always the number of bytes.
	text := []rune(s.section.text)
	start, end := 0, 0
	for _, wanted := range append([]string{strings.Join(words, " ")}, words...) {
		if position := indexOf(s.text, wanted); position >= 0 {
			start = utf8.RuneCountInString(s.text[:position])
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
