package mrkdwn

import (
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"parley/internal/text/spans"
)

// link returns the runs for an address with a label, whose kind is plain or slackText. Either may be empty.
func (r *reader) link(target, label string, kind kind) []run {
	scheme, rest, _ := strings.Cut(target, ":")
	switch {
	case target == "":
		return r.words(label, kind)
	case strings.TrimSpace(label) == "" && scheme == "mailto":
		return []run{{text: rest}}
	case strings.TrimSpace(label) == "" || label == target:
		if escapeAddress(target) == target || address(target).kind != link {
			return []run{address(target)}
		}
		label, kind = target, plain // it shows what was typed, and leads to the escaped address
	case label == rest || r.Exported && scheme == "http" && labelShowsAddress(label, target):
		return []run{{text: label}} // Slack has made a link of what was typed
	}
	label = strings.ReplaceAll(label, "\n", " ")
	shown := label
	if kind == slackText {
		label = withEmojis(label)
		shown = spans.Plain(label)
	}
	if text, ok := labelledLink(target, shown, label, inlineCode(label)); ok {
		return []run{{kind: labelled, text: text, slackLabel: kind == slackText}}
	}
	return append(r.words(label+" ", kind), run{kind: slackText, text: "<" + escapeAddress(target) + ">"})
}

var parentheses = strings.NewReplacer("(", "%28", ")", "%29")

// labelledLink returns [label](address) with the first of the labels that reads as shown. It returns false for an
// address that no link may have.
func labelledLink(target, shown string, labels ...string) (string, bool) {
	escaped := escapeAddress(target)
	for _, label := range labels {
		for _, form := range []string{escaped, parentheses.Replace(escaped)} {
			text := "[" + label + "](" + form + ")"
			if spans.Plain(text) == shown {
				return text, true
			}
		}
	}
	return "", false
}

// address returns the run for an address without a label.
func address(target string) run {
	scheme, _, _ := strings.Cut(target, "://")
	if strings.EqualFold(scheme, "https") || strings.EqualFold(scheme, "http") {
		return run{kind: link, text: escapeAddress(target)}
	}
	return run{text: target}
}

// hiddenAddress returns the address of a link in code, unless its label shows it.
func hiddenAddress(target, label string) []run {
	if label == "" || labelShowsAddress(label, target) {
		return nil
	}
	return []run{{text: " "}, address(target)}
}

var percentEscape = regexp.MustCompile(`%[[:xdigit:]]{2}`)

// labelShowsAddress reports whether a label is the address of its link, perhaps without the scheme or the escapes.
func labelShowsAddress(label, target string) bool {
	unescaped := percentEscape.ReplaceAllStringFunc(target, func(escape string) string {
		character, _ := hex.DecodeString(escape[1:]) // the pattern matches only valid digits
		return string(character)
	})
	return slices.ContainsFunc([]string{target, unescaped}, func(address string) bool {
		_, rest, _ := strings.Cut(address, ":")
		return label == address || label == strings.TrimPrefix(rest, "//")
	})
}

// escapeAddress escapes the characters that would end a link.
func escapeAddress(target string) string {
	if !strings.ContainsFunc(target, spans.Delimits) {
		return target
	}
	var out strings.Builder
	for _, r := range target {
		if !spans.Delimits(r) {
			out.WriteRune(r)
			continue
		}
		for _, c := range []byte(string(r)) {
			fmt.Fprintf(&out, "%%%02X", c)
		}
	}
	return out.String()
}
