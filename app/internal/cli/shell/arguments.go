package shell

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/app/internal/cli/verbs"
	"parley/internal/text/typos"
	"parley/internal/text/userinput"
)

// Standardize gives all commands of a complete tree the same help, forms of values, and errors for wrong arguments.
func Standardize(root *cobra.Command) {
	root.SilenceErrors, root.SilenceUsage = true, true // Execute writes the error
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		if words := cmd.Flags().Args(); cmd.HasSubCommands() && len(words) > 0 {
			return unknownCommand(cmd, words) // the option belongs to the command that was meant
		}
		return Usagef("%s: %w", cmd.CommandPath(), wrongOption(cmd, err))
	})
	addSynonyms(root)
	useHelpLayout(root)
	classifyArgs(root)
	readFlags(root)
}

// spacedBooleans are the options whose value may follow after a space, as in Microsoft's cmdlets: -Disabled $true.
// The option --invitations has other values for rooms than for categories.
var spacedBooleans = sync.OnceValue(verbs.Flags)

// joinBooleans makes --disabled true equal to --disabled=true.
func joinBooleans(args []string) []string {
	out := []string{} // for nil, cobra would read the arguments of the process
	for i := 0; i < len(args); i++ {
		if args[i] == "--" {
			return append(out, args[i:]...)
		}
		if i+1 < len(args) && isTruth(args[i+1]) && slices.Contains(spacedBooleans(), args[i]) {
			out = append(out, args[i]+"="+args[i+1])
			i++
			continue
		}
		out = append(out, args[i])
	}
	return out
}

// isTruth reports whether an argument is true or false in the form of Microsoft's cmdlets. Other words for yes and
// no may be names.
func isTruth(arg string) bool {
	return slices.Contains([]string{"true", "false", "$true", "$false"}, strings.ToLower(arg))
}

// classifyArgs turns errors in the arguments of all commands into usage errors.
func classifyArgs(c *cobra.Command) {
	if check := c.Args; check != nil {
		c.Args = func(cmd *cobra.Command, args []string) error {
			err := check(cmd, args)
			if err == nil || errors.As(err, new(UsageError)) {
				return err
			}
			return Usagef("%s: %s", cmd.CommandPath(), wrongArguments(cmd, args, err))
		}
	}
	for _, s := range c.Commands() {
		classifyArgs(s)
	}
}

// argumentWords returns the placeholders of a command's arguments.
func argumentWords(cmd *cobra.Command) (takes []string) {
	for _, word := range strings.Fields(cmd.Use)[1:] {
		if strings.HasPrefix(word, "-") {
			break // the options follow
		}
		takes = append(takes, word)
	}
	return takes
}

// wrongArguments says which argument of a command is missing, or is one too many.
func wrongArguments(cmd *cobra.Command, args []string, err error) string {
	takes := argumentWords(cmd)
	switch {
	case len(args) < len(takes):
		return fmt.Sprintf("no %s given", strings.Trim(takes[len(args)], "[]…."))
	case len(args) == len(takes):
		return err.Error()
	}
	extra := args[len(takes)]
	hint := ""
	if len(takes) > 0 {
		hint = "; put a name with spaces into quotes"
	}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if f.Value.Type() == "bool" && !slices.Contains([]string{"force", "what-if", "json", "quiet"}, f.Name) {
			hint = fmt.Sprintf("; if it is the value of --%s, write --%[1]s=%s", f.Name, extra)
			if _, err := userinput.Bool(extra); err != nil {
				hint = fmt.Sprintf("; if it is meant for --%s, write --%[1]s=true or --%[1]s=false", f.Name)
			}
		}
	})
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if next, isOption := strings.CutPrefix(f.Value.String(), "--"); isOption && cmd.Flags().Lookup(next) != nil {
			hint = fmt.Sprintf("; --%s has no value before --%s", f.Name, next)
		}
	})
	return fmt.Sprintf("unexpected argument %q%s", extra, hint)
}

// wrongOption says what is wrong with an option, in the words of the other errors.
func wrongOption(cmd *cobra.Command, err error) error {
	var value *pflag.InvalidValueError
	var unknown *pflag.NotExistError
	var empty *pflag.ValueRequiredError
	switch {
	case errors.As(err, &value):
		why := value.Unwrap()
		if value.GetFlag().Value.Type() == "bool" {
			why = fmt.Errorf("%w; write --%s=true or --%[2]s=false", why, value.GetFlag().Name)
		}
		if !strings.HasPrefix(why.Error(), `"`) { // it does not begin with the value
			return fmt.Errorf("--%s: %w", value.GetFlag().Name, why)
		}
		return fmt.Errorf("--%s %w", value.GetFlag().Name, why)
	case errors.As(err, &unknown) && unknown.GetSpecifiedShortnames() == "":
		name := unknown.GetSpecifiedName()
		return fmt.Errorf("there is no option --%s%s", name, typos.DidYouMean(meantOptions(cmd, name)))
	case errors.As(err, &unknown):
		name, _, _ := strings.Cut(unknown.GetSpecifiedShortnames(), "=")
		hint := typos.DidYouMean(meantOptions(cmd, name))
		return fmt.Errorf("there is no option -%s: options begin with two dashes%s", name, hint)
	case errors.As(err, &empty) && empty.GetSpecifiedShortnames() == "":
		return fmt.Errorf("--%s needs a value", empty.GetSpecifiedName())
	}
	return err
}

// readFlags makes the options of all commands accept the usual forms of yes and no, numbers and durations.
func readFlags(c *cobra.Command) {
	for _, fs := range []*pflag.FlagSet{c.Flags(), c.PersistentFlags()} {
		fs.VisitAll(func(f *pflag.Flag) {
			if _, done := f.Value.(flagValue); !done && slices.Contains([]string{"bool", "int", "uint64", "duration"}, f.Value.Type()) {
				f.Value = flagValue{f.Value}
			}
		})
	}
	for _, s := range c.Commands() {
		readFlags(s)
	}
}

// flagValue is the value of an option that is not text.
type flagValue struct{ pflag.Value }

// Set implements pflag.Value.
func (v flagValue) Set(text string) error {
	var value any
	var err error
	switch v.Type() {
	case "bool":
		value, err = userinput.Bool(text)
	case "duration":
		value, err = userinput.Duration(text)
	default:
		value, err = userinput.Number(text)
	}
	if err != nil {
		return err
	}
	if v.Value.Set(fmt.Sprint(value)) != nil { // the text of that error names a function of Go
		return fmt.Errorf("%q is negative or too large", text)
	}
	return nil
}
