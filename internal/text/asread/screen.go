package asread

import (
	"cmp"
	"strings"

	"parley/internal/text/spans"
	"parley/internal/text/words"
	"parley/log/event"
)

// draw returns a text as the web client shows it: once with only the labels of its links, and once with the host after
// each label. It keeps the lines and the marks of quotation. A text whose markup has only signs stays as it is, because
// it has the same words anyway. Indexes store the first result, so a change needs new versions of them.
func draw(text string, links []event.Link) (shown, withHosts string) {
	parse := func(text string) []spans.Span { return spans.Parse(text, nil) }
	var all []spans.Span
	if strings.Contains(text, "</") {
		all = spans.WithAnchors(text, links, parse)
	} else {
		all = parse(text)
	}
	var labels, hosts strings.Builder
	differs := false
	for i, span := range all {
		if spans.FollowsLabel(all, i) {
			hosts.WriteString(" (" + hostOf(span.URL) + ")")
			differs = true
			continue
		}
		visible := visibleText(&span)
		labels.WriteString(visible)
		hosts.WriteString(visible)
		differs = differs || visible != span.Text && strings.ContainsFunc(span.Text, words.IsLetter)
	}
	if !differs {
		return text, text
	}
	return labels.String(), hosts.String()
}

func visibleText(span *spans.Span) string {
	isMarkup := span.Type == spans.Open || span.Type == spans.Close || span.Type == spans.Markup
	switch {
	case !isMarkup:
		return cmp.Or(span.Name, span.Text) // the label of an imported link can have entities
	case strings.Trim(span.Text, "> \t\n") == "":
		return span.Text
	case strings.Contains(span.Text, "\n"):
		return "\n"
	}
	return ""
}

// hostOf returns the host of a web address, or else the whole address.
func hostOf(address string) string {
	_, rest, isWeb := strings.Cut(address, "://")
	if !isWeb {
		return address
	}
	authority := rest[:strings.IndexAny(rest+"/", `/\?#`)]
	return authority[strings.LastIndex(authority, "@")+1:]
}
