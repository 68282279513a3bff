package compliancequery

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"parley/internal/text/lexicon"
	"parley/internal/text/plain"
	"parley/internal/text/words"
	"parley/log/event"
)

// Limits of a list. Each of its terms has the limits of a query with operators.
const (
	MaxListTerms = 1000
	MaxListBytes = 80_000 // even if each byte is escaped, the list fits into an address and into the record of a read
)

// List is what somebody has typed or pasted to search for. It finds what any of its terms finds.
type List struct {
	Terms []string // each is a query of its own: words, phrases and operators, or a pattern
}

// betweenTerms joins the terms of a list into the text of one query. OR binds least tightly, so release 0.7 reads such
// a text in the audit log as the same query, or else as one that may have found anything.
const betweenTerms = "\nOR "

// Query returns the search for a list of several terms.
func (l List) Query() event.Query {
	return event.Query{Text: strings.Join(l.Terms, betweenTerms), Match: event.MatchBoolean}
}

// IsList reports whether a text is that of List.Query for several terms.
func IsList(text string) bool { return strings.Contains(text, betweenTerms) }

var errNameOrTerms = errors.New("this can be one name or two terms; for a name, remove the comma, and otherwise " +
	"put each term on a line of its own")

// CheckNotation refuses a list in which a term has a notation of another search tool, or an unclear comma. ReadList
// accepts some of these, because the stored terms of legal holds can have them.
func (l List) CheckNotation() error {
	for _, term := range l.Terms {
		err := words.CheckNotation(term)
		if err == nil && len(l.Terms) > 1 && isNameWithComma(term) {
			err = errNameOrTerms
		}
		switch {
		case err == nil || IsPattern(term):
		case len(l.Terms) == 1:
			return err
		default:
			return fmt.Errorf("term %s: %w", plain.Quote(plain.Truncate(term, 60)), err)
		}
	}
	return nil
}

// eitherWord is a pattern for the words that mean OR, other than that operator.
const eitherWord = `[oO]r|(?i:and ?/ ?or)`

var (
	lineEnd = regexp.MustCompile(`\r\n|[\n\r\v\f\x{85}\x{2028}\x{2029}]`)
	// What word processors, web pages and people put before the items of a list.
	bullet = regexp.MustCompile(`^(?:[•◦▪▫‣⁃●○■□·・\x{f000}-\x{f0ff}]|[-–—*+>]\s|[o§]\t|\d{1,4}\t|` +
		`\(?(?:\d{1,4}|[a-zA-Z]|[ivx]{1,5})\)\s|(?:\d{1,4}|[a-z]|[ivx]{1,5})\.\s|\[[ xX\d]{1,4}\]\s)`)
	tightNumber = regexp.MustCompile(`^\d{1,4}[.)](["“„«\pL])`)
	// A line that only divides others.
	divider = regexp.MustCompile(`^(?:[-–—=_*•` + "`" + `\s]*|(?i:or|and/or))$`)
	// The end of a name such as "Acme, Inc.". Without its dot, a short one can be a ticker.
	nameSuffix = regexp.MustCompile(
		`^(?:(?i:inc|ltd|llc|llp|plc|gmbh)\.?|(?i:co|corp|esq|[js]r|l\.l\.[cp]|l\.p|[ns]\.a)\.|[JS]r)$`)

	// The following patterns are for a words.Outline.
	separator = regexp.MustCompile(
		`\s*(?:[,;，；、•\t]\s*(?:(?:and|` + eitherWord + `)(?:\s+|$))?|\s(?:` + eitherWord + `)\s+)`)
	afterSurname    = regexp.MustCompile(`^\s*,\s*\p{Lu}`)
	inNumber        = regexp.MustCompile(`\d(?:,\d{1,3})+\b`)
	outerOr         = regexp.MustCompile(`^(?:OR|` + eitherWord + `)\s+|\s+(?:OR|` + eitherWord + `)$|[,;]\s*and$`)
	innerOr         = regexp.MustCompile(`\sOR\s`)
	endsInOperator  = regexp.MustCompile(`[\s)"](?:AND|NOT|NEAR/\d+)$`)
	goesOn          = regexp.MustCompile(`^(?:AND|NEAR/\d+)(?:[\s("]|$)`)
	excludes        = regexp.MustCompile(`^NOT[\s("].*[^\p{Lu}\s]`)
	opensOrJoins    = regexp.MustCompile(`(?:\(|[\s("](?:AND|OR|NOT|NEAR/\d+)|\)OR)$`)
	closesOrIsJoint = regexp.MustCompile(`^(?:\)|(?:AND|OR|NOT|NEAR/\d+)(?:[\s("]|$))`)
)

// ReadList reads the words of a compliance search, or the terms of an export or a legal hold. Each line is a term,
// unless it is a part of a query that is wrapped at an operator or a bracket. So is each item of a line such as
// "heron, osprey". Among several lines, its error names the line.
func ReadList(text string) (List, error) {
	if len(text) > MaxListBytes {
		return List{}, fmt.Errorf("the terms have %d bytes; the maximum is %d", len(text), MaxListBytes)
	}
	var lines []line
	for i, typed := range lineEnd.Split(text, -1) {
		if typed = trim(typed); typed != "" {
			lines = append(lines, line{i + 1, typed})
		}
	}
	switch len(lines) {
	case 0:
		return List{}, nil
	case 1:
		return readSingleLine(lines[0])
	}
	if err := checkBeginning(lines[0], lines[1]); err != nil {
		return List{}, err
	}
	for _, l := range lines {
		if err := checkOneItem(l.text); err != nil {
			return List{}, l.refuse(err)
		}
	}
	lines = withoutBullets(lines)
	if err := checkNumbers(lines); err != nil {
		return List{}, err
	}
	entries, err := joinWrapped(lines)
	if err != nil {
		return List{}, err
	}
	return listOf(entries)
}

// line is a term with the number of the line in which it begins.
type line struct {
	number int
	text   string
}

func (l line) refuse(mistake error) error {
	return fmt.Errorf("line %d, %s: %w", l.number, plain.Quote(plain.Truncate(l.text, 60)), mistake)
}

func trim(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) })
}

var errSeveral = errors.New(`a comma, a semicolon, a tab or "or" may separate terms; put each term on a line of its ` +
	"own, write OR between them, or put a phrase in double quotes")

// readSingleLine splits a line only if each item is a word or a phrase in quotes. Otherwise it can be a sentence.
func readSingleLine(only line) (List, error) {
	items := itemsOf(only.text)
	switch {
	case len(items) > 1 && slices.ContainsFunc(items, isSeveralWords):
		return List{}, errSeveral
	case len(items) > 1:
		entries := make([]line, len(items))
		for i, item := range items {
			entries[i] = line{only.number, item}
		}
		return listOf(entries)
	case len(alternativesOf(only.text)) > 1:
		return listOf([]line{only})
	}
	intent, err := IntentOf(only.text)
	if err = cmp.Or(err, intent.Doubt, checkOneItem(only.text), checkNoRemark(only.text)); err != nil {
		return List{}, err
	}
	return List{Terms: []string{only.text}}, nil
}

// isSeveralWords reports whether a text is more than a word or a phrase in quotes.
func isSeveralWords(text string) bool {
	outline, isClosed := words.Outline(text)
	return !isClosed || strings.ContainsAny(outline, "()") || strings.ContainsFunc(outline, unicode.IsSpace)
}

// termsOf returns the terms in one of several lines. It keeps a name whole, because a part of it would find unrelated
// messages.
func termsOf(text string) []string {
	items := itemsOf(text)
	if len(items) < 2 || isNameWithComma(text) || slices.ContainsFunc(items, isSeveralWords) {
		return alternativesOf(text)
	}
	return items
}

// isNameWithComma reports whether a text is like "Smith, John" or "Dewey, Howe & Co.". Among several lines that is one
// term, although its author may mean two.
func isNameWithComma(text string) bool {
	items := itemsOf(text)
	if len(items) != 2 || isSeveralWords(items[0]) && isSeveralWords(items[1]) || words.FirstOperator(text) != "" {
		return false
	}
	outline, _ := words.Outline(text)
	rest, isAtStart := strings.CutPrefix(text, items[0])
	return isAtStart && afterSurname.MatchString(rest) && !strings.Contains(outline, `"`)
}

// hasCommasBetweenTerms reports whether a line is like "Ash, Elm, Oak".
func hasCommasBetweenTerms(l line) bool {
	terms := termsOf(l.text)
	return len(terms) > 1 && strings.HasPrefix(strings.TrimPrefix(l.text, terms[0]), ",")
}

// itemsOf returns the parts of a line between its separators, without those that have no word.
func itemsOf(text string) (items []string) {
	if IsPattern(text) {
		return []string{text}
	}
	text = withSeparatorsOutside(text)
	outline, _ := words.Outline(text)
	outline = inNumber.ReplaceAllStringFunc(outline, func(number string) string {
		return strings.ReplaceAll(number, ",", "0")
	})
	start, lastStart, lastEnd := 0, 0, 0 // of the present part, and of the last item
	for _, at := range append(separator.FindAllStringIndex(outline, -1), []int{len(text), len(text)}) {
		switch part := text[start:at[0]]; {
		case len(items) > 0 && nameSuffix.MatchString(part) && strings.TrimSpace(text[lastEnd:start]) == ",":
			items[len(items)-1], lastEnd = text[lastStart:at[0]], at[0]
		case hasWord(part):
			items, lastStart, lastEnd = append(items, part), start, at[0]
		}
		start = at[1]
	}
	return items
}

func hasWord(text string) bool {
	for range words.Terms(words.Fold(text)) {
		return true
	}
	return false
}

// alternativesOf splits a query at each OR outside brackets, if it is too long for one term.
func alternativesOf(text string) (alternatives []string) {
	if len(text) <= words.MaxQueryBytes && !hasTooManyWords(text) || IsPattern(text) {
		return []string{text}
	}
	outline, _ := words.Outline(text)
	start, counted, depth := 0, 0, 0
	for _, at := range innerOr.FindAllStringIndex(outline, -1) {
		passed := outline[counted:at[0]]
		counted, depth = at[0], depth+strings.Count(passed, "(")-strings.Count(passed, ")")
		if depth == 0 {
			alternatives, start = append(alternatives, trim(text[start:at[0]])), at[1]
		}
	}
	return append(alternatives, trim(text[start:]))
}

func hasTooManyWords(text string) bool {
	all := words.AllOf(strings.Join(words.TypedTerms(text), " "), words.Inside)
	return all.Size() > words.MaxQueryTerms
}

// checkBeginning refuses a heading, and numbering that could also be a part of the terms.
func checkBeginning(first, second line) error {
	if strings.HasSuffix(first.text, ":") {
		return first.refuse(errors.New("this looks like a heading; remove the line or its colon"))
	}
	for _, series := range [][2]string{{"1", "2"}, {"1.1", "1.2"}, {"1.1.", "1.2."}, {"A.", "B."}, {"I.", "II."}} {
		begins := func(l line, number string) bool {
			return strings.Fields(l.text)[0] == number && l.text != number && !bullet.MatchString(l.text)
		}
		if begins(first, series[0]) && begins(second, series[1]) {
			return first.refuse(errNumbered)
		}
	}
	return nil
}

// withoutBullets removes the bullets and numbers before lines, the separators after them, and dividing lines.
func withoutBullets(lines []line) (bare []line) {
	allHaveDashes := !slices.ContainsFunc(lines, func(l line) bool { return strings.TrimLeft(l.text, "-–*") == l.text })
	depth := 0 // inside brackets, "b) AND c" has no number
	for _, l := range lines {
		if allHaveDashes {
			l.text = strings.TrimLeft(l.text, "-–*")
		}
		for before := ""; l.text != before && depth == 0; {
			before = l.text
			l.text = tightNumber.ReplaceAllString(bullet.ReplaceAllString(l.text, ""), "$1")
			l.text = trim(strings.Trim(l.text, ",;，；、"))
		}
		if !IsPattern(l.text) {
			outline, _ := words.Outline(l.text)
			depth = max(depth+strings.Count(outline, "(")-strings.Count(outline, ")"), 0)
		}
		if l.text == "OR" || !divider.MatchString(l.text) { // an OR may be inside brackets
			bare = append(bare, l)
		}
	}
	return bare
}

// joinWrapped joins the lines of each wrapped query. It refuses a line end that could mean AND as well as OR.
func joinWrapped(lines []line) (entries []line, err error) {
	previous := "" // the outline of the last entry
	for _, l := range lines {
		outline, isClosed := words.Outline(l.text)
		if IsPattern(l.text) {
			outline, isClosed = "x", true
		}
		isInBrackets := words.EndsInBrackets(previous)
		endsInGroup := strings.HasSuffix(previous, ")") && words.FirstOperator(previous) != "" // unlike 401(k)
		switch {
		case !isClosed:
			return nil, l.refuse(errors.New("a quotation mark is opened and not closed; a phrase must be on one line"))
		case isInBrackets && !opensOrJoins.MatchString(previous) && !closesOrIsJoint.MatchString(outline):
			return nil, entries[len(entries)-1].refuse(errors.New("a bracket is still open at the end of a line; " +
				"close it, or write AND or OR between its lines"))
		case isInBrackets, endsInOperator.MatchString(previous),
			goesOn.MatchString(outline) && (endsInGroup || len(entries) == 1),
			excludes.MatchString(outline) && endsInGroup:
			last := &entries[len(entries)-1]
			last.text, previous = last.text+" "+l.text, previous+" "+outline
			if len(last.text) > words.MaxQueryBytes {
				return nil, last.refuse(errLongTerm)
			}
		case l.text == "OR":
			previous = ""
		default:
			entries, previous = append(entries, l), outline
		}
	}
	return entries, nil
}

var errLongTerm = fmt.Errorf("a term can have at most %d words and %d bytes", words.MaxQueryTerms, words.MaxQueryBytes)

// listOf checks the entries of a list, and returns their different terms.
func listOf(entries []line) (List, error) {
	var list List
	var patterns []string
	known := map[string]bool{}
	mayHaveNames := !slices.ContainsFunc(entries, hasCommasBetweenTerms)
	for _, entry := range entries {
		bare := strings.TrimRight(outerOr.ReplaceAllString(entry.text, ""), ",;")
		for _, text := range termsOf(bare) {
			term := line{entry.number, strings.ReplaceAll(text, "\t", " ")}
			if known[term.text] {
				continue
			}
			if len(list.Terms) == MaxListTerms {
				return List{}, term.refuse(fmt.Errorf("a list can have at most %d terms", MaxListTerms))
			}
			if err := checkTerm(text, mayHaveNames); err != nil {
				return List{}, term.refuse(err)
			}
			if IsPattern(term.text) {
				patterns = append(patterns, term.text)
			}
			known[term.text], list.Terms = true, append(list.Terms, term.text)
		}
	}
	if _, err := lexicon.Compile(patterns, lexicon.Options{}); err != nil {
		return List{}, fmt.Errorf("the patterns are too many or too large: the maximum is %d patterns, with %d steps "+
			"in all", lexicon.MaxPatterns, lexicon.MaxSteps)
	}
	if len(list.Terms) == 0 {
		return List{}, errNoWord
	}
	return list, nil
}

var errNoWord = errors.New("there is no word to find; add one with a letter or a digit")

// checkTerm checks one of several terms.
// mayHaveNames says that a comma can be a part of a name, because none separates terms in another line.
func checkTerm(text string, mayHaveNames bool) error {
	switch {
	case IsPattern(text):
		return nil
	case !hasWord(text):
		return errNoWord
	case len(text) > words.MaxQueryBytes || hasTooManyWords(text):
		return errLongTerm
	case strings.ContainsFunc(text, func(r rune) bool { return r == unicode.ReplacementChar || r < ' ' && r != '\t' }):
		return errors.New("the term has a damaged character; save the list as UTF-8")
	case len(itemsOf(text)) > 1 && !(mayHaveNames && isNameWithComma(text)):
		return errSeveral
	}
	intent, err := IntentOf(text)
	return cmp.Or(checkListed(text), err, intent.Doubt, checkNoRemark(text))
}
