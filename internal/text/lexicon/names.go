package lexicon

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/mtibben/confusables"
)

// Name finds the names that readers could mistake for one person's name. It ignores case, spacing, punctuation,
// accents, look-alike and invisible characters, the order of words, initials and titles. Only one goroutine may use it.
type Name struct {
	// Two readings are needed because the cases of a letter can look like different Latin letters, as Ν and ν do.
	plain, latin nameReading

	parts []*Name // what is left without an addition, as in "Ann Lee, CEO"
}

// NewName prepares a name for many comparisons.
func NewName(name string) *Name {
	n := wholeName(name)
	for i, part := range withoutAddition(name) {
		if part != "" && (i == 0 || strings.Contains(part, " ")) { // "Smith, Bob" does not imitate Bob
			n.parts = append(n.parts, wholeName(part))
		}
	}
	return n
}

// withoutAddition returns the texts before and after the first and the last comma, dash or "(" of a name.
func withoutAddition(name string) (parts [4]string) {
	for _, dash := range [...]string{" -", "- ", "–", "—", " ·", " ・", "("} {
		name = strings.ReplaceAll(name, dash, ",")
	}
	first, last := strings.IndexByte(name, ','), strings.LastIndexByte(name, ',')
	if first < 0 {
		return parts
	}
	for i, part := range [...]string{name[:first], name[first+1:], name[:last], name[last+1:]} {
		parts[i] = strings.TrimSpace(part)
	}
	return parts
}

func wholeName(name string) *Name {
	n := &Name{latin: nameReading{asLatin: true}}
	n.plain.prepare(name)
	n.latin.prepare(name)
	return n
}

// Resembles reports whether another name can be mistaken for n, with or without a remark such as "(London)".
func (n *Name) Resembles(other string) bool {
	if n.readsLike(other) || slices.ContainsFunc(n.parts, func(part *Name) bool { return part.readsLike(other) }) {
		return true
	}
	for _, part := range withoutAddition(other) {
		if strings.Contains(part, " ") && (n.readsLike(part) || len(n.parts) > 0 && n.parts[0].readsLike(part)) {
			return true
		}
	}
	if n.hasRunLike(other) {
		return true
	}
	bare, rest, hasRemark := strings.Cut(other, "(")
	_, rest, _ = strings.Cut(rest, ")")
	return hasRemark && n.Resembles(bare+rest)
}

// maxWordsInName limits the runs of words, whose number grows with the square.
const maxWordsInName = 10

// NewNameWithRuns is NewName for a name that also resembles the names among its words, as "Ann Lee CEO" does
// "Ann Lee". Hyphens and apostrophes do not end a word. ok is false if the name has too many words to check.
func NewNameWithRuns(name string) (n *Name, ok bool) {
	endsWord := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(".,·・", r) }
	words := strings.FieldsFunc(name, endsWord)
	if len(words) > maxWordsInName {
		return nil, false
	}
	n = NewName(name)
	n.plain.prepareRuns(words)
	n.latin.prepareRuns(words)
	return n, true
}

// hasRunLike skips what a comma divides, so that "Bob Van Dyke" does not imitate "Van Dyke, Ann".
func (n *Name) hasRunLike(other string) bool {
	if len(n.plain.runs) == 0 {
		return false
	}
	isRun := func(text string) bool { return n.latin.hasRunLike(text) || n.plain.hasRunLike(text) }
	if isRun(other) {
		return true
	}
	beforeAddition := withoutAddition(other)[0]
	return strings.Contains(beforeAddition, " ") && !strings.Contains(other, ",") && isRun(beforeAddition)
}

func (n *Name) readsLike(other string) bool {
	return n.latin.resembles(other) || n.plain.resembles(other)
}

// nameReading compares the shapes of names.
type nameReading struct {
	asLatin bool
	ascii   [utf8.RuneSelf]string
	shapes  map[rune]string // of other characters, as far as they were needed
	titles  []string

	whole   nameWords
	runs    []nameWords // of two or more consecutive words, but not all
	letters string      // contains every word of a resembling name
}

// nameWords has the shapes of the words of a name.
type nameWords struct {
	all      wordList
	untitled wordList // without titles
	main     wordList // without titles and initials
}

type wordList struct {
	shapes   []string
	checksum int // ignores the order of the letters, and spares most comparisons
}

func (l *wordList) add(shape string) {
	l.shapes = append(l.shapes, shape)
	for _, r := range shape {
		l.checksum += int(r) * int(r)
	}
}

func (w *nameWords) resembles(other *nameWords) bool {
	return sameWords(w.all, other.all) || sameWords(w.untitled, other.untitled) ||
		len(other.main.shapes) > 1 && (sameWords(w.main, other.main) || sameWords(w.all, other.main))
}

// sameShapes joins what differs in lower case only, such as I and l, and what Unicode does not list.
var sameShapes = strings.NewReplacer("i", "l", "m", "rn", "w", "vv", "ß", "ss")

func (n *nameReading) prepare(name string) {
	n.shapes = map[rune]string{}
	for r := range rune(utf8.RuneSelf) {
		n.ascii[r] = n.findShape(r)
	}
	n.titles = n.split("dr prof mr mrs ms jr sr").all.shapes
	n.whole = n.split(name)
	all, main := n.whole.all.shapes, n.whole.main.shapes
	n.letters = strings.Join(slices.Concat(all, all, main, main, n.titles), "")
}

func (n *nameReading) prepareRuns(words []string) {
	for first := range words {
		for end := first + 2; end <= len(words); end++ {
			run := n.split(strings.Join(words[first:end], " "))
			if end-first < len(words) && len(run.untitled.shapes) > 1 { // "Dr Bob Stone" does not imitate Bob
				n.runs = append(n.runs, run)
			}
		}
	}
}

// findShape returns the letters that a character looks like: none if it is invisible, and a blank if it is no letter.
func (n *nameReading) findShape(r rune) string {
	forms := formsOf(r)
	characters := forms.plain
	if n.asLatin {
		characters = forms.latin
	}
	var shape []rune
	for _, c := range characters {
		if c.r == 0 {
			continue
		}
		for _, part := range strings.ToLower(confusables.Skeleton(string(c.r))) {
			switch {
			case unicode.IsLetter(part), unicode.IsNumber(part):
				shape = append(shape, part)
			case !unicode.IsMark(part):
				return " "
			case !unicode.Is(unicode.Inherited, part): // a vowel of an Indic script is no accent
				shape = append(shape, part)
			}
		}
	}
	return sameShapes.Replace(string(shape))
}

func (n *nameReading) shape(r rune) string {
	if r < utf8.RuneSelf {
		return n.ascii[r]
	}
	shape, known := n.shapes[r]
	if !known {
		shape = n.findShape(r)
		n.shapes[r] = shape
	}
	return shape
}

func (n *nameReading) split(name string) (words nameWords) {
	for word := range strings.FieldsFuncSeq(name, func(r rune) bool { return n.shape(r) == " " }) {
		shape := ""
		for _, r := range word {
			shape += n.shape(r)
		}
		if shape == "" {
			continue
		}
		words.all.add(shape)
		if slices.Contains(n.titles, shape) {
			continue
		}
		words.untitled.add(shape)
		isInitial := utf8.RuneCountInString(word) == 1 && isASCII(shape)
		if !isInitial {
			words.main.add(shape)
		}
	}
	return words
}

// mayResemble rules out most names by their first letters, without allocating: a pool compares a name with all others.
func (n *nameReading) mayResemble(other string) bool {
	word, count := make([]byte, 0, 64), 0
	for _, r := range other {
		shape := n.shape(r)
		if shape == " " {
			word, count = word[:0], 0
			continue
		}
		word, count = append(word, shape...), count+1
		if count > 1 && !strings.Contains(n.letters, string(word)) {
			return false
		}
	}
	return true
}

func (n *nameReading) resembles(other string) bool {
	if !n.mayResemble(other) {
		return false
	}
	words := n.split(other)
	return n.whole.resembles(&words)
}

func (n *nameReading) hasRunLike(other string) bool {
	if !n.mayResemble(other) {
		return false
	}
	words := n.split(other)
	return slices.ContainsFunc(n.runs, func(run nameWords) bool { return run.resembles(&words) })
}

func sameWords(a, b wordList) bool {
	if len(a.shapes) == 0 || a.checksum != b.checksum {
		return false
	}
	return isRotation(a.shapes, b.shapes) || isRotation(b.shapes, a.shapes) ||
		slices.Equal(slices.Sorted(slices.Values(a.shapes)), slices.Sorted(slices.Values(b.shapes)))
}

// isRotation reports whether a has the letters of b if some of its first words move to the end.
func isRotation(a, b []string) bool {
	letters := strings.Join(b, "")
	for i := range a {
		if strings.Join(slices.Concat(a[i:], a[:i]), "") == letters {
			return true
		}
	}
	return false
}
