package shell

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"parley/app/internal/cli/verbs"
	"parley/projections/chat/roles"
)

// LongHelp returns the long help of a verb, with the role that it needs.
func LongHelp(v *verbs.Verb) string {
	text := v.Short + "."
	if v.Long != "" {
		text += "\n\n" + v.Long
	}
	if slices.ContainsFunc(v.Options, func(o verbs.Option) bool { return o.Value == "ADDRESSES" }) {
		text += "\n\nADDRESSES are " + verbs.Who + ".\nSeparate them with commas, or with semicolons if a distinguished name contains commas."
	}
	if slices.ContainsFunc(v.Options, func(o verbs.Option) bool { return o.Kind == verbs.Time || o.Kind == verbs.End }) {
		text += "\n\nTIME is a date or a time in UTC, such as 2026-01-31 or 2026-01-31T08:15:00Z."
	}
	if slices.ContainsFunc(v.Options, func(o verbs.Option) bool { return o.Days }) {
		text += "\n\nDAYS is a number of days, or a duration such as 30d or 7y. Years include their leap days."
	}
	if i := slices.IndexFunc(v.Options, func(o verbs.Option) bool { return o.Kind == verbs.Flag }); i >= 0 && v.Name() == "set" {
		text += "\n\nSettings that you do not give keep their values. To switch one off, add =false: --" + v.Options[i].Name + "=false."
	}
	if v.Right != "" {
		text += "\n\n" + RoleNeeded(v.Right)
	}
	return text
}

// RoleNeeded is the sentence of a verb's help about who may use it.
func RoleNeeded(a roles.Action) string { return "Needs " + roles.Required(a) + "." }

// Help returns the help text of an option.
func Help(o *verbs.Option) string {
	var more []string
	if o.Required {
		more = append(more, "required")
	}
	isUnmentioned := func(value string) bool {
		return !slices.Contains(strings.FieldsFunc(o.Help, func(r rune) bool { return !unicode.IsLetter(r) }), value)
	}
	if slices.ContainsFunc(o.Values, isUnmentioned) {
		more = append(more, strings.Join(o.Values, ", "))
	}
	if o.Kind == verbs.Number && o.Max != 0 && o.Max < math.MaxInt32 {
		more = append(more, fmt.Sprintf("%d to %d", o.Min, o.Max))
	}
	if o.Also != "" {
		more = append(more, "also --"+o.Also)
	}
	if o.Default != "" {
		more = append(more, "default: "+o.Default)
	}
	if more == nil {
		return o.Help
	}
	return o.Help + " (" + strings.Join(more, "; ") + ")"
}

// terms are the words of help texts that a new user cannot know. docs/reference/glossary.md has all terms.
var terms = []struct{ word, means string }{
	{"auditorium", "a room in which only its presenters can post"},
	{"category", "a set of rooms with common settings; it decides which users may use them"},
	{"checkpoint", "the number of events in the audit log and their hash, signed by the pool"},
	{"delivery", "one batch of events that a feed writes to its archive"},
	{"feed", "a job that copies the events of the audit log to an archive outside the pool"},
	{"leader", "the node that currently puts all changes in order"},
	{"ma-chan URI", "the permanent address of a room, ma-chan://DOMAIN/GUID; `parley room get` shows it"},
	{"offset", "the number of an event in the audit log, starting at 1; `parley log dump` shows it"},
	{"principal", "a user, group, organisational unit or domain"},
	{"projection", "data that a node computes from the audit log, such as the message history or a search index"},
	{"receipt", "the event that records a finished delivery, with the hash of its file"},
	{"session", "one device of a user in one room"},
	{"site",
		"the location of a node (site in its configuration); " +
			"in `parley pool set` and `parley config`, a label of the whole pool"},
	{"standby", "a node that has all data and serves clients, but does not count for the majority"},
	{"story", "a long message with a title"},
	{"voter", "a node that counts for the majority; the pool accepts posts while more than half of the voters are running"},
}

// termsIn explains the terms that a text uses.
func termsIn(text string) (lines string) {
	for _, t := range terms {
		if regexp.MustCompile(`(?i)(^|[\s(])` + t.word + `s?\b`).MatchString(text) {
			lines += wrap(fmt.Sprintf("  %-12s ", t.word), t.means)
		}
	}
	return lines
}
