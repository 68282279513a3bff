// Package compliancequery decides which texts the compliance search finds. A word or phrase is found in three ways:
//
//   - as in the search of users, and also inside words (package words);
//   - as the term of a content policy (package lexicon), so "kickback" finds "kick-back";
//   - in any name that a mentioned person has or had (Names).
//
// NOT excludes a text only if it has the word in both of the first two ways. The sides of NEAR/5 are terms of a policy.
// ReadList reads a pasted list of such queries.
package compliancequery

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"parley/internal/text/asread"
	"parley/internal/text/lexicon"
	"parley/internal/text/words"
	"parley/log/event"
)

// Query is a search that is ready for many texts. Only one goroutine may use it at a time.
type Query struct {
	parsed  words.Query
	root    node
	size    int
	pattern *lexicon.Lexicon // of the terms that are regular expressions; may be nil
	sieve   *sieve           // of the operands of root; nil unless these are many alternatives
	isList  bool
	inside  *InsideFinder // may be nil
	needs   Condition
	named   mentionable

	subjects []*subject // scratch memory: the stored text, and its readings with names
}

// node is a words.Query whose leaves also match as terms of a policy.
type node struct {
	op       words.Op
	operands []node

	typed    words.Query      // of a leaf; after NOT, its negation
	term     string           // of a leaf, as a policy would have it
	phrase   *lexicon.Phrase  // of term; nil if no policy could have it
	skeleton []byte           // of phrase; nil: unknown
	line     *lexicon.Lexicon // of words.Near
}

// Compile prepares the Text and Match of a search. names may be nil. The error explains a mistake to the searcher.
func Compile(search event.Query, names *Names) (*Query, error) {
	return compileSearch(search, names, true)
}

// CompileAsWords is Compile without regular expressions.
func CompileAsWords(search event.Query, names *Names) (*Query, error) {
	return compileSearch(search, names, false)
}

func compileSearch(search event.Query, names *Names, withPatterns bool) (q *Query, err error) {
	parsed, patterns, isList := parseList(search)
	if !isList {
		if parsed, err = parse(search); err != nil {
			return nil, err
		}
		if search.Match != event.MatchExact && search.Match != event.MatchOr && IsPattern(search.Text) {
			patterns = []string{search.Text}
		}
	}
	if !withPatterns {
		patterns = nil
	}
	if q, err = compile(search.Text, parsed, patterns, names); err != nil {
		return nil, err
	}
	q.isList = isList
	return q, nil
}

// compile returns the query that finds what is parsed from a text, and what some patterns find.
func compile(text string, parsed words.Query, patterns []string, names *Names) (q *Query, err error) {
	if parsed.Size() == 0 && len(patterns) > 0 {
		parsed.Op = words.Or // no text matches by its words
	}
	q = &Query{parsed: parsed, size: parsed.Size()}
	if names != nil {
		q.named.entries = names.entries
	}
	if q.root, err = spellingsIn(text).compile(parsed, false); err != nil {
		return nil, err
	}
	if q.root.op == words.Or && len(q.root.operands) > fewAlternatives {
		if q.sieve, err = newSieve(q.root.operands); err != nil {
			return nil, err
		}
	}
	if len(patterns) > 0 {
		q.size = max(q.size, 1)
		q.named.include("", 0) // any name may match
		q.pattern, err = lexicon.Compile(patterns, lexicon.Options{})
		return q, err
	}
	isLong := q.size > words.MaxQueryTerms
	if isLong {
		q.named.indexKeys()
	}
	planner := planner{named: &q.named, mentions: map[string]Condition{}}
	q.needs = planner.of(&q.root, false)
	if isLong {
		q.inside, err = newInsideFinder(&q.needs)
	}
	return q, err
}

// parseList reads the text of a List.Query. Any other text with such a line end is one query, in which it is a blank.
func parseList(search event.Query) (parsed words.Query, patterns []string, isList bool) {
	if search.Match != event.MatchBoolean || !strings.Contains(search.Text, betweenTerms) {
		return parsed, nil, false
	}
	parsed.Op = words.Or
	for term := range strings.SplitSeq(search.Text, betweenTerms) {
		one, err := words.ParseWithNear(term, words.Inside)
		if IsPattern(term) {
			one, patterns = words.AllOf(term, words.Inside), append(patterns, term)
		} else if err != nil {
			return words.Query{}, nil, false
		}
		if one.Size() > 0 {
			parsed.Operands = append(parsed.Operands, one)
		}
	}
	return parsed, patterns, true
}

func parse(search event.Query) (words.Query, error) {
	switch search.Match {
	case event.MatchBoolean:
		return words.ParseWithNear(search.Text, words.Inside)
	case event.MatchExact:
		return words.Exactly(search.Text), nil
	case event.MatchOr:
		return words.AnyOf(search.Text, words.Inside), nil
	}
	return words.AllOf(search.Text, words.Inside), nil
}

// IntentOf is words.IntentOf for this search, which also has NEAR/5 and regular expressions.
func IntentOf(text string) (words.Intent, error) {
	if IsPattern(text) {
		return words.Intent{}, nil
	}
	_, mistake := Compile(event.Query{Text: text, Match: event.MatchBoolean}, nil)
	return words.IntentWithNear(text, mistake)
}

// IsPattern reports whether a whole term is a regular expression between slashes, as in a content policy. That excludes
// a text such as /usr/bin/, which is found as a word, and /v1.0/ OR /v2.0/.
func IsPattern(text string) bool {
	text = strings.TrimSpace(text)
	if !strings.HasPrefix(text, "/") || !strings.ContainsAny(text, `\[({|*+?^$.`) {
		return false
	}
	_, mistake := words.ParseWithNear(text, words.Inside)
	if intent, _ := words.IntentWithNear(text, mistake); intent.Boolean {
		return false
	}
	_, err := lexicon.Compile([]string{text}, lexicon.Options{})
	return err == nil
}

// spellings has the words and phrases of a search as they were typed, by their folded forms. A policy reads some
// characters otherwise than their folded forms, such as ™.
type spellings map[string]string

func spellingsIn(text string) spellings {
	all := spellings{}
	for _, term := range words.TypedTerms(text) {
		term = strings.Trim(term, `"“”„«»`)
		all[words.FoldText(term)] = term
	}
	return all
}

// compile takes negated, which says that the query follows an odd number of NOTs.
func (s spellings) compile(q words.Query, negated bool) (n node, err error) {
	isOneWord := q.Op == words.Or && q.Size() == 1 // with invisible characters
	if q.Op == words.Leaf || negated && isOneWord {
		return s.compileLeaf(q, negated), nil
	}
	n.op = q.Op
	for _, operand := range q.Operands {
		compiled, err := s.compile(operand, negated != (q.Op == words.Not))
		if err != nil {
			return n, err
		}
		n.operands = append(n.operands, compiled)
	}
	if q.Op == words.Near {
		n.line, err = lexicon.Compile([]string{s.lineOf(&q)}, lexicon.Options{Operators: true})
		if faults, ok := errors.AsType[lexicon.Faults](err); ok {
			return n, fmt.Errorf("the sides of NEAR are terms as in a content policy: %s", faults[0].Text)
		}
	}
	return n, err
}

func (s spellings) compileLeaf(q words.Query, negated bool) node {
	leaf := node{op: words.Leaf, typed: q}
	if negated {
		leaf.typed = words.Query{Op: words.Not, Operands: []words.Query{q}}
	}
	leaf.term = s.termOf(&q)
	if phrase, err := lexicon.CompilePhrase(leaf.term); err == nil {
		leaf.phrase, leaf.skeleton = phrase, appendSkeleton(nil, leaf.term)
	}
	return leaf
}

// termOf returns a leaf as the term of a policy.
func (s spellings) termOf(leaf *words.Query) string {
	term := cmp.Or(s[leaf.Pattern.Typed()], leaf.Pattern.Typed())
	return strings.TrimLeft(strings.ReplaceAll(term, `"`, "-"), "*")
}

// lineOf writes a query of NEAR and OR as a line of a policy.
func (s spellings) lineOf(q *words.Query) string {
	if q.Op == words.Leaf {
		return `"` + s.termOf(q) + `"`
	}
	operator := " OR "
	if q.Op == words.Near {
		operator = fmt.Sprintf(" NEAR/%d ", q.Distance)
	}
	var operands []string
	for i := range q.Operands {
		operands = append(operands, s.lineOf(&q.Operands[i]))
	}
	return "(" + strings.Join(operands, operator) + ")"
}

// Size returns the number of words and phrases. A query without any finds every text.
func (q *Query) Size() int { return q.size }

// IsList reports whether the query is a List.Query, whose limits are those of its terms.
func (q *Query) IsList() bool { return q.isList }

// Finds reports whether some texts that belong together match. A message needs FindsMessage.
func (q *Query) Finds(texts ...string) bool {
	return q.size == 0 || q.FindsFolded(foldTexts(texts))
}

// FindsMessage reports whether a message matches.
func (q *Query) FindsMessage(m asread.Message) bool {
	return q.size == 0 || q.FindsFolded(foldTexts(m.Texts(asread.Written), m.Texts(asread.Shown)...))
}

// foldTexts returns the arguments of FindsFolded.
func foldTexts(texts []string, readings ...string) (folded []byte, text string) {
	text = Join(texts)
	return []byte(words.FoldText(text, readings...)), text
}

// FindsFolded is Finds for a text from Join, with its form from words.FoldText. The text may be empty if Indexed has
// said that the folded form is enough.
func (q *Query) FindsFolded(folded []byte, text string) bool {
	subjects := q.subjectsOf(folded, text)
	if q.pattern != nil && slices.ContainsFunc(subjects, func(s *subject) bool { return s.has(q.pattern) }) {
		return true
	}
	if q.sieve == nil {
		return q.root.holds(subjects, false)
	}
	for i := range q.alternativesFor(subjects) {
		if q.root.operands[i].holds(subjects, false) {
			return true
		}
	}
	return false
}

// alternativesFor yields the operands of a root with OR that may hold.
func (q *Query) alternativesFor(subjects []*subject) iter.Seq[int] {
	if q.sieve != nil {
		return slices.Values(q.sieve.candidates(subjects))
	}
	return func(yield func(int) bool) {
		for i := range q.root.operands {
			if !yield(i) {
				return
			}
		}
	}
}

// subjectsOf returns the stored text, and then its readings with the names that matter to the query.
func (q *Query) subjectsOf(folded []byte, text string) []*subject {
	count := 0
	add := func(folded []byte, text string) {
		if count == len(q.subjects) {
			q.subjects = append(q.subjects, new(subject))
		}
		q.subjects[count].set(folded, text)
		count++
	}
	add(folded, text)
	if q.named.matters != nil && slices.Contains(folded, '@') {
		for _, reading := range q.named.readings(q.subjects[0].original()) {
			add([]byte(words.FoldText(reading)), reading)
		}
	}
	return q.subjects[:count]
}

func (n *node) holds(subjects []*subject, negated bool) bool {
	switch {
	case n.op == words.Not:
		return !n.operands[0].holds(subjects, !negated)
	case n.op == words.Leaf && negated:
		return !n.typed.Finds(subjects[0].folded) && (n.phrase == nil || subjects[0].hasPhrase(n))
	case n.op == words.Leaf:
		return slices.ContainsFunc(subjects, func(s *subject) bool { return n.typed.Finds(s.folded) || s.hasPhrase(n) })
	case n.op == words.Near && negated:
		return subjects[0].has(n.line)
	}
	oneIsEnough := n.op == words.Or
	for i := range n.operands {
		if n.operands[i].holds(subjects, negated) == oneIsEnough {
			return oneIsEnough
		}
	}
	if n.op == words.Near {
		return slices.ContainsFunc(subjects, func(s *subject) bool { return s.has(n.line) })
	}
	return !oneIsEnough
}
