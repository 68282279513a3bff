package compliancequery

// A message needs all words of a term. This file finds what people write around or between terms, and what would thus
// narrow a search if it counted as words: numbers, labels and remarks. Its patterns are for a words.Outline.

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/internal/text/words"
)

var (
	errNumbered = errors.New("the lines seem to be numbered; remove the numbers, or put the terms in double quotes")
	errInOneRow = errors.New("the line seems to have several numbered terms; put each on a line of its own, or put " +
		"a phrase in double quotes")
	errLabel = errors.New("a message would also need the words before the colon; remove them, or put the term in " +
		"double quotes")
	errRemark = errors.New(`a message would also need the words in brackets or after "aka"; put each name on a line ` +
		"of its own, or put a phrase in double quotes")
	errLeadingNot = errors.New("NOT would exclude the word after it; put a phrase in double quotes, or write NOT " +
		"after the words to find")
)

var (
	// The number of a line with the words before it: "No. 1", "Request 2 -", "3:".
	lineNumber = regexp.MustCompile(`^((?:\pL+\.?\s*){0,3}#?)(\d{1,4})([.:)]|\s[-–—])?\s+\S`)
	numberSign = regexp.MustCompile(`(?i)(?:\bn[or]s?\.?|#)\s*$`)
	itemNumber = regexp.MustCompile(`^(?:\(?(\d{1,4}|[a-z]|ii)[.:)]$|(\d{1,4})[.)][\pL"])`)
	label      = regexp.MustCompile(`[\pL\d.)]:\s`)
	leadingNot = regexp.MustCompile(`^NOT[\s("]`)
	bracketed  = regexp.MustCompile(`\([^()]*\)`)
	otherName  = regexp.MustCompile(`(?i)[\s(](?:[af]ka|[af]\.k\.a\.?|[afn]/k/a|d/b/a)\s`)
	// What may stand before and after a group of a query.
	beforeGroup = regexp.MustCompile(`(?:^|\(|\b(?:AND|OR|NOT|NEAR/\d+))$`)
	afterGroup  = regexp.MustCompile(`^(?:[\s.,;]*$|\s*(?:\)|(?:AND|OR|NOT|NEAR/\d+)\b))`)

	phrase     = regexp.MustCompile(`"x*"`)
	nextPhrase = regexp.MustCompile(`^\s*(?:(?:and|` + eitherWord + `)\s+)?"`)
)

// checkNumbers refuses two lines in a row whose numbers count up. The lines have no bullets any more.
func checkNumbers(lines []line) error {
	var previous []string
	for i, l := range lines {
		outline, _ := words.Outline(l.text)
		found := lineNumber.FindStringSubmatch(outline)
		isLabel := found != nil && (found[3] != "" || numberSign.MatchString(found[1]))
		if isLabel && previous != nil && previous[1] == found[1] && successor(previous[2]) == found[2] {
			return lines[i-1].refuse(errNumbered)
		}
		previous = found
	}
	return nil
}

// successor returns what follows a number or a letter in a series.
func successor(number string) string {
	if n, err := strconv.Atoi(number); err == nil {
		return strconv.Itoa(n + 1)
	}
	if number == "i" {
		return "ii"
	}
	return string(rune(number[0] + 1))
}

// checkOneItem refuses a line such as "1. heron 2. osprey".
func checkOneItem(text string) error {
	outline, _ := words.Outline(text)
	expected, depth := "", 0
	for field := range strings.FieldsSeq(outline) {
		if found := itemNumber.FindStringSubmatch(field); found != nil && depth == 0 { // unlike the end of (a OR b)
			if found[1]+found[2] == expected && !IsPattern(text) {
				return errInOneRow
			}
			expected = successor(found[1] + found[2])
		}
		depth = max(depth+strings.Count(field, "(")-strings.Count(field, ")"), 0)
	}
	return nil
}

// checkNoRemark refuses a term with another name, or with brackets that are no part of a name and no group of a query.
func checkNoRemark(text string) error {
	outline, _ := words.Outline(text)
	if IsPattern(text) || len(text) > words.MaxQueryBytes { // that is refused for its length
		return nil
	}
	isRemark := func(at []int) bool {
		before, inside := strings.TrimRightFunc(outline[:at[0]], unicode.IsSpace), outline[at[0]:at[1]]
		isInWord := before != "" && len(before) == at[0]
		isGroup := words.FirstOperator(inside) != "" ||
			beforeGroup.MatchString(before) && afterGroup.MatchString(outline[at[1]:])
		isInName := before != "" && !afterGroup.MatchString(outline[at[1]:]) // as in "Acme (UK) Ltd"
		return !isInWord && !isInName && !isGroup && strings.ContainsFunc(inside, unicode.IsLetter)
	}
	if otherName.MatchString(outline) || slices.ContainsFunc(bracketed.FindAllStringIndex(outline, -1), isRemark) {
		return errRemark
	}
	return nil
}

// checkListed refuses what a single line may well mean, but hardly one term among others.
func checkListed(text string) error {
	switch outline, _ := words.Outline(text); {
	case leadingNot.MatchString(outline):
		return errLeadingNot
	case label.MatchString(outline):
		return errLabel
	}
	return nil
}

// withSeparatorsOutside moves the commas between phrases out of the quotes, where American usage puts them.
func withSeparatorsOutside(text string) string {
	outline, _ := words.Outline(text)
	moved := []byte(text)
	for _, at := range phrase.FindAllStringIndex(outline, -1) {
		_, size := utf8.DecodeLastRuneInString(text[:at[1]])
		last := at[1] - size - 1
		if (text[last] == ',' || text[last] == ';') && nextPhrase.MatchString(outline[at[1]:]) {
			copy(moved[last:], text[last+1:at[1]]+text[last:last+1])
		}
	}
	return string(moved)
}
