package desk

import (
	"cmp"
	"fmt"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/lexicon"
	"parley/internal/views/reviews"
	"parley/log/event"
)

// addTexts adds what was written, and its matches, to an item that has its surroundings.
func (r *Review) addTexts(out *ItemInContext, item *reviews.Item) (err error) {
	match := &event.ContentMatched{Written: "message"}
	if item.Match != 0 {
		if match, err = r.matchOf(item); err != nil {
			return err
		}
	}
	lexicons, err := r.lexiconsOf(match.Matches)
	if err != nil {
		return err
	}
	out.Written, out.Texts, out.Matches = match.Written, []adminapi.ReviewText{}, []adminapi.ReviewMatch{}
	var texts []string
	add := func(field, text string) {
		if text != "" {
			out.Texts = append(out.Texts, adminapi.ReviewText{Field: field})
			texts = append(texts, text)
		}
	}
	reading := -1 // the index of the text with names, if the stored text is shown too
	addAsRead := func(stored, read string) {
		add("text", read)
		if read != stored && hasOtherTerms(stored, read, lexicons) { // such as the name of an account
			reading = len(texts) - 1
			add("more", stored)
		}
	}
	out.Unread = match.Unread
	if match.Written == chatcmd.WrittenFile {
		name, passages := chatcmd.NameAndPassages(match)
		add("file", name)
		add("passage", passages)
	} else if item.MessageID == 0 {
		addAsRead(match.Text, r.AsRead(match.Text, item.Author, item.Match, item.WrittenAt))
	} else if version := out.versionAt(item.Text); version != nil && !version.ByAdmin {
		add("title", version.Title)
		addAsRead(version.Text, cmp.Or(version.AsRead, version.Text))
		for _, file := range version.Files {
			add("file", file.Name)
		}
		for _, more := range version.More {
			add("more", more)
		}
	}
	for i, matches := range matchesByText(texts, reading, lexicons) {
		out.Texts[i].Parts = highlight(texts[i], matches)
	}
	out.Erased = len(out.Texts) == 0 && (match.Unread == "" || len(match.Matches) == 0)
	if out.Erased { // the terms are a part of the text
		return nil
	}
	for _, m := range match.Matches {
		out.Matches = append(out.Matches, adminapi.ReviewMatch{Policy: m.Policy, Term: m.Term})
	}
	return nil
}

// matchOf returns the policy match of an item that has one.
func (r *Review) matchOf(item *reviews.Item) (*event.ContentMatched, error) {
	e, err := r.event(item.Match)
	if err != nil {
		return nil, err
	}
	match, _ := event.MatchOf(e)
	if match == nil {
		return nil, fmt.Errorf("event %d (%s) has no policy match", e.Offset, e.Kind())
	}
	return match, nil
}

// hasOtherTerms reports whether a text has a term that another text lacks.
func hasOtherTerms(text, other string, lexicons []*lexicon.Lexicon) bool {
	found := matchesByText([]string{text, other}, 1, lexicons)
	return slices.ContainsFunc(found[0], func(m lexicon.Match) bool {
		return !slices.ContainsFunc(found[1], func(o lexicon.Match) bool { return o.Term == m.Term })
	})
}

// lexiconsOf returns a lexicon for each policy, with the terms that matched and the exceptions that it had then.
func (r *Review) lexiconsOf(matches []event.PolicyMatch) ([]*lexicon.Lexicon, error) {
	terms := map[event.Offset][]string{}
	for _, match := range matches {
		if match.Term != "" { // otherwise the policy has objected to an unreadable file
			terms[match.Revision] = append(terms[match.Revision], match.Term)
		}
	}
	var lexicons []*lexicon.Lexicon
	for revision, matched := range terms {
		exceptions, err := r.exceptionsOf(revision)
		if err != nil {
			return nil, err
		}
		compiled, err := lexicon.Compile(append(matched, exceptions.terms...), exceptions.options)
		if err != nil {
			return nil, err
		}
		lexicons = append(lexicons, compiled)
	}
	return lexicons, nil
}

// policyExceptions is what highlighting needs of a policy, beside the terms that matched.
type policyExceptions struct {
	terms   []string
	options lexicon.Options
}

func (r *Review) exceptionsOf(revision event.Offset) (policyExceptions, error) {
	exceptions, known := r.exceptions[revision]
	if known {
		return exceptions, nil
	}
	_, policy, err := eventAt[*event.ContentPolicySet](r.Desk, revision)
	if err != nil {
		return exceptions, err
	}
	exceptions.options = lexicon.OptionsOf(&policy.Info)
	for _, term := range policy.Info.Terms {
		if lexicon.IsException(term) {
			exceptions.terms = append(exceptions.terms, term)
		}
	}
	if r.exceptions == nil {
		r.exceptions = map[event.Offset]policyExceptions{}
	}
	r.exceptions[revision] = exceptions
	return exceptions, nil
}

// matchesByText returns the matches in each text of one item. reading is the index of the text with names, or -1.
func matchesByText(texts []string, reading int, lexicons []*lexicon.Lexicon) [][]lexicon.Match {
	firstReading := len(texts)
	if reading >= 0 { // it must come last
		firstReading--
		texts = slices.Clone(texts)
		texts[reading], texts[firstReading] = texts[firstReading], texts[reading]
	}
	var scratch lexicon.Text
	byText := make([][]lexicon.Match, len(texts))
	for _, l := range lexicons {
		matches, _ := lexicon.FindWithReadings(l, texts, firstReading, &scratch)
		for _, match := range matches {
			byText[match.Text] = append(byText[match.Text], match)
		}
	}
	if reading >= 0 {
		byText[reading], byText[firstReading] = byText[firstReading], byText[reading]
	}
	return byText
}

// highlight cuts a text where matches begin and end. Matches that overlap become one part.
func highlight(text string, matches []lexicon.Match) []adminapi.TextPart {
	slices.SortFunc(matches, func(a, b lexicon.Match) int { return cmp.Compare(a.Start, b.Start) })
	var parts []adminapi.TextPart
	done := 0
	cutAt := func(end int, isMatch bool) {
		if end <= done {
			return
		}
		if len(parts) == 0 || parts[len(parts)-1].Match != isMatch {
			parts = append(parts, adminapi.TextPart{Match: isMatch})
		}
		parts[len(parts)-1].Text += text[done:end]
		done = end
	}
	for _, match := range matches {
		cutAt(match.Start, false)
		cutAt(match.End, true)
	}
	cutAt(len(text), false)
	return parts
}
