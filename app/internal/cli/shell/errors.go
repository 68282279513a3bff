package shell

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"parley/internal/admin/adminapi"
	"parley/internal/text/typos"
	"parley/log/event"
)

// Exit codes. Scripts depend on them.
const (
	ExitDone        = 0
	ExitFailed      = 1 // refused or failed
	ExitUsage       = 2
	ExitUnavailable = 3 // no leader or not reachable: try again
	ExitCorrupt     = 4 // corruption found
	ExitRestart     = 5 // stopped to be started again; the unit of systemd knows it
)

// UsageError is a mistake in the command line.
type UsageError struct{ Err error }

// Unwrap returns the mistake.
func (e UsageError) Unwrap() error { return e.Err }

// Error implements error.
func (e UsageError) Error() string { return e.Err.Error() }

// Usagef returns a UsageError.
func Usagef(format string, args ...any) error { return UsageError{fmt.Errorf(format, args...)} }

// ErrUnavailable is the class of errors for which the user can try the command again.
var ErrUnavailable = errors.New("not available")

// ErrRestart says that the node was stopped to be started again. A service manager does that because of the exit code.
var ErrRestart = errors.New("the node was stopped to be started again")

// ErrNotConfirmed says that the user has not confirmed, so nothing was done.
var ErrNotConfirmed = errors.New("not confirmed; nothing was done")

// SaidError is the exit code of another process of parley that has written why it failed.
type SaidError int

// Error implements error.
func (e SaidError) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// ExitCode returns the exit code for the class of an error.
func ExitCode(err error) int {
	var said SaidError
	switch {
	case err == nil:
		return ExitDone
	case errors.As(err, &said):
		return int(said)
	case errors.Is(err, event.ErrCorrupt):
		return ExitCorrupt
	case errors.As(err, new(UsageError)):
		return ExitUsage
	case errors.Is(err, ErrUnavailable):
		return ExitUnavailable
	case err == ErrRestart: //nolint:errorlint // not if anything else went wrong
		return ExitRestart
	default:
		return ExitFailed
	}
}

// oneLine returns the text of an error in one line. Joined errors have a line each; one that an earlier line ends with is
// left out.
func oneLine(err error) string {
	var parts []string
	for l := range strings.Lines(err.Error()) {
		part := strings.Join(strings.Fields(l), " ")
		said := func(earlier string) bool { return earlier == part || strings.HasSuffix(earlier, ": "+part) }
		if part != "" && !slices.ContainsFunc(parts, said) {
			parts = append(parts, part)
		}
	}
	line := strings.Join(parts, "; ")
	if begin, rest, ok := strings.Cut(line, " is damaged"); ok { // the text of the class adds nothing then
		line = begin + " is damaged" + strings.ReplaceAll(rest, ": "+event.ErrCorrupt.Error(), "")
	}
	return line
}

// citedRule is how a refusal names the rule that was broken.
var citedRule = regexp.MustCompile(`\(rule [A-Z][0-9]+`)

// inParameter is how the API writes a parameter in an error, such as "parameter at: " or `match="x" is `.
var inParameter = regexp.MustCompile(`\bparameter ([a-z_]+):( ")?|\b([a-z_]+)=("(?:[^"\\]|\\.)*" is )`)

// missingOption is how the API says that an adapter lacks an option.
var missingOption = regexp.MustCompile(`\boption (\w+) is required`)

// fieldAnnotation and the name of a field are the key of the annotation that MapField sets.
const fieldAnnotation = "parley-field-"

// MapField says which option of a command sets a parameter or field of the API.
func MapField(cmd *cobra.Command, field, option string) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[fieldAnnotation+field] = option
}

// asOptions names the options that the user has typed, instead of the parameters of the API. If the refusal has a
// field, no other parameter is renamed.
func asOptions(cmd *cobra.Command, line, field string) string {
	if cmd.Flags().Lookup("option") != nil {
		line = missingOption.ReplaceAllString(line, "--option $1=VALUE is required")
	}
	return inParameter.ReplaceAllStringFunc(line, func(text string) string {
		found := inParameter.FindStringSubmatch(text)
		name := found[1] + found[3]
		option := cmd.Flags().Lookup(cmp.Or(cmd.Annotations[fieldAnnotation+name], strings.ReplaceAll(name, "_", "-")))
		switch {
		case option == nil, field != "" && field != name:
			return text
		case found[3] != "":
			return "--" + option.Name + " " + found[4]
		}
		return "--" + option.Name + cmp.Or(found[2], ":")
	})
}

// wrongChoice is how nodes and commands end an error about a word that is not in a list: the word, then the list.
var wrongChoice = regexp.MustCompile(
	`(?:"([\w-]+)"[^";]*|no option (\w+))(?:; use one of|; use| one of) \[?([\w, -]+)\]?(?: \(.*\))?$`)

// withNearestChoice adds the most similar of the choices that an error lists.
func withNearestChoice(line string) string {
	found := wrongChoice.FindStringSubmatch(line)
	if found == nil {
		return line
	}
	typed := found[1] + found[2]
	choices := strings.Fields(strings.NewReplacer(",", " ", " or ", " ", " and ", " ").Replace(found[3]))
	isNumber := strings.Trim(typed, "-0123456789") == "" // a similar number means something else
	if isNumber || slices.Contains(choices, typed) {
		return line
	}
	return line + typos.DidYouMean(typos.Closest(typed, choices))
}

// withoutFirst removes the first bad row from the text of a refusal, because all of them are printed before it.
func withoutFirst(line string, rows []adminapi.ProblemRow) string {
	if len(rows) == 0 {
		return line
	}
	first := strings.Join(strings.Fields(rows[0].Error), " ")
	for _, begin := range []string{"; the first: ", fmt.Sprintf("; line %d: ", rows[0].Line)} {
		line = strings.Replace(line, begin+first, "; see above", 1)
	}
	return line
}

// about returns the broken rule and the object of a refusal, if the text of the refusal does not have them.
func about(p *adminapi.Problem) string {
	out := ""
	kind, _, _ := strings.Cut(string(p.Principal), ":")
	// An administrator is usually the user of this command. Groups and units have ids that say nothing to people.
	silent := slices.Contains([]string{"admin", "group", "ou"}, kind)
	if p.Principal != "" && !silent && !strings.Contains(p.Detail, p.Principal.Address()) {
		out = ", about " + string(p.Principal)
	}
	if p.Rule != "" && !strings.Contains(p.Detail, p.Rule) {
		out = " (rule " + p.Rule + out + ")"
	} else if out != "" {
		out = " (" + strings.TrimPrefix(out, ", ") + ")"
	}
	return out
}

// printRows prints all bad rows of an import, or all bad entries of a list, one a line.
func (a *Shell) printRows(ofFile bool, rows []adminapi.ProblemRow) {
	for _, r := range rows {
		at := ""
		if ofFile {
			at = fmt.Sprintf("line %d: ", r.Line)
		}
		text := strings.Join(strings.Fields(r.Error), " ")
		if ofFile && r.Rule != "" && !strings.Contains(text, "(rule "+r.Rule) {
			text += " (rule " + r.Rule + ")"
		}
		fmt.Fprintf(a.Stderr, "parley: %s%s\n", at, text)
	}
}
