package desk

import (
	"cmp"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/text/lexicon"
	"parley/internal/views/reviews"
	"parley/log/event"
)

// addTexts adds what was written, and its matches, to an item that has its surroundings.
func (r *Review) addTexts(out *ItemInContext, item *reviews.Item) (err error) {
	match := &event.ContentMatched{Written: "message"}
	if item.Match != 0 {
		if _, match, err = eventAt[*event.ContentMatched](r.Desk, item.Match); err != nil {
			return err
		}
	}
	lexicons, err := r.lexiconsOf(match.Matches)
	if err != nil {
		return err
	}
	out.Written, out.Texts, out.Matches = match.Written, []adminapi.ReviewText{}, []adminapi.ReviewMatch{}
	add := func(field, text string) {
		if text != "" {
			out.Texts = append(out.Texts, adminapi.ReviewText{Field: field, Parts: highlight(text, lexicons)})
		}
	}
	if item.MessageID == 0 {
		add("text", match.Text)
	} else if version := out.versionAt(item.Text); version != nil && !version.ByAdmin {
		add("title", version.Title)
		add("text", version.Text)
		for _, file := range version.Files {
			add("file", file.Name)
		}
		for _, more := range version.More {
			add("more", more)
		}
	}
	out.Erased = len(out.Texts) == 0
	if out.Erased { // the terms are a part of the text
		return nil
	}
	for _, m := range match.Matches {
		out.Matches = append(out.Matches, adminapi.ReviewMatch{Policy: m.Policy, Term: m.Term})
	}
	return nil
}

// lexiconsOf returns a lexicon for each policy, with the terms that matched and the exceptions that it had then.
func (r *Review) lexiconsOf(matches []event.PolicyMatch) ([]*lexicon.Lexicon, error) {
	terms := map[event.Offset][]string{}
	for _, match := range matches {
		terms[match.Revision] = append(terms[match.Revision], match.Term)
	}
	var lexicons []*lexicon.Lexicon
	for revision, matched := range terms {
		exceptions, err := r.exceptionsOf(revision)
		if err != nil {
			return nil, err
		}
		compiled, err := lexicon.Compile(append(matched, exceptions...))
		if err != nil {
			return nil, err
		}
		lexicons = append(lexicons, compiled)
	}
	return lexicons, nil
}

func (r *Review) exceptionsOf(revision event.Offset) ([]string, error) {
	exceptions, known := r.exceptions[revision]
	if known {
		return exceptions, nil
	}
	_, policy, err := eventAt[*event.ContentPolicySet](r.Desk, revision)
	if err != nil {
		return nil, err
	}
	for _, term := range policy.Info.Terms {
		if lexicon.IsException(term) {
			exceptions = append(exceptions, term)
		}
	}
	if r.exceptions == nil {
		r.exceptions = map[event.Offset][]string{}
	}
	r.exceptions[revision] = exceptions
	return exceptions, nil
}

// highlight cuts a text where matches begin and end. Matches that overlap become one part.
func highlight(text string, lexicons []*lexicon.Lexicon) []adminapi.TextPart {
	var matches []lexicon.Match
	for _, l := range lexicons {
		matches = append(matches, l.Find(text)...)
	}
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
