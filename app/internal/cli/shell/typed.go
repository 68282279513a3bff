package shell

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/internal/text/userinput"
)

// emptyAllowed is the annotation of the commands that AllowEmpty was called for.
const emptyAllowed = "parley-empty-allowed"

// AllowEmpty lets the command's own options be empty, which clears a setting or a filter. That is right only for a
// command that removes nothing.
func AllowEmpty(cmd *cobra.Command) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[emptyAllowed] = "true"
}

// remarks are options that select nothing, and so may be empty in every command.
var remarks = []string{"reason", "purpose", "request-id"}

// Collector is the value of an option that may keep all values that it is given.
type Collector interface{ Collects() bool }

// collects reports whether the values of a repeated option add up.
func collects(option *pflag.Flag) bool {
	if c, ok := option.Value.(Collector); ok {
		return c.Collects()
	}
	_, isList := option.Value.(pflag.SliceValue)
	return isList || strings.HasPrefix(option.Value.Type(), "stringTo")
}

// ExplainsEmpty reports whether the help of an option says what an empty value does.
func ExplainsEmpty(help string) bool { return strings.Contains(help, `""`) }

// typedOption is an option with the values that it was given, under any of its names.
type typedOption struct {
	*pflag.Flag
	values []string
}

// typedOptions parses a command line once more without setting anything, and returns its options in their order.
func typedOptions(cmd *cobra.Command, line []string) (all []*typedOption, err error) {
	options := pflag.NewFlagSet(cmd.Name(), pflag.ContinueOnError)
	options.SetNormalizeFunc(cmd.Flags().GetNormalizeFunc())
	options.AddFlagSet(cmd.Flags())
	err = options.ParseAll(line, func(f *pflag.Flag, value string) error {
		i := slices.IndexFunc(all, func(o *typedOption) bool { return o.Flag == f })
		if i < 0 {
			i, all = len(all), append(all, &typedOption{Flag: f})
		}
		all[i].values = append(all[i].values, value)
		return nil
	})
	return all, err
}

// checkTyped refuses a command line that probably does not mean what the command would do.
// It runs before every command, so a new one gets these rules without any code:
//
//   - An option in the place of a value is refused.
//   - An empty value is refused, unless the option's help says what "" means, or AllowEmpty was called.
//   - An option whose value is a list collects its values. Any other is refused if it gets different values.
func checkTyped(cmd *cobra.Command, line, args []string) error {
	if cmd.DisableFlagParsing { // a shell asks for completions
		return nil
	}
	options, err := typedOptions(cmd, line)
	if err != nil {
		return Usagef("%s: %w", cmd.CommandPath(), err)
	}
	for _, o := range options {
		if next := o.swallowed(cmd, line); next != "" {
			return Usagef("%s: --%s has no value before --%s, so nothing was done; "+
				"if that is the value, write --%[2]s=--%[3]s", cmd.CommandPath(), o.Name, next)
		}
		if err := cmp.Or(o.checkEmpty(cmd), o.checkRepeated(cmd)); err != nil {
			return err
		}
		if err := splitWords(o.Flag); err != nil {
			return Usagef("%s: --%s: %w", cmd.CommandPath(), o.Name, err)
		}
	}
	if err := checkEmptyArguments(cmd, args); err != nil {
		return err
	}
	return refuseUntilWithEndDate(cmd)
}

// swallowed returns the name of the next option if this one has taken it for its value. That is what the shell makes of
// `--reason $WHY --what-if` if the variable is empty, and the command would then be no preview.
func (o *typedOption) swallowed(cmd *cobra.Command, line []string) string {
	optionIn := func(word string) *pflag.Flag {
		if name, isOption := strings.CutPrefix(word, "--"); isOption {
			return cmd.Flags().Lookup(name)
		}
		return nil
	}
	for i := 1; i < len(line); i++ {
		word, _, _ := strings.Cut(line[i], "=")
		if optionIn(line[i-1]) == o.Flag && optionIn(word) != nil && slices.Contains(o.values, line[i]) {
			return strings.TrimPrefix(word, "--")
		}
	}
	return ""
}

// checkEmpty refuses an empty value unless it has a meaning. It may be a variable that is not set.
func (o *typedOption) checkEmpty(cmd *cobra.Command) error {
	isGlobal := cmd.Root().PersistentFlags().Lookup(o.Name) == o.Flag
	placeholder, _ := pflag.UnquoteUsage(o.Flag)
	namesCustodians := placeholder == "CUSTODIANS" // without any, a legal hold covers everybody
	switch {
	case !slices.ContainsFunc(o.values, userinput.NamesNothing):
		if (namesCustodians || o.replacesList(cmd)) && slices.ContainsFunc(o.values, emptyItem.MatchString) {
			return Usagef("%s: --%s has an empty item, so nothing was done; give the item, or remove its separator",
				cmd.CommandPath(), o.Name)
		}
		return nil
	case slices.Contains(remarks, o.Name):
		return nil
	case namesCustodians:
	case o.replacesList(cmd) && !slices.Equal(o.values, []string{""}):
		return Usagef(`%s: a value of --%s is empty, so nothing was done; to empty the list, give only ""`,
			cmd.CommandPath(), o.Name)
	case ExplainsEmpty(o.Usage), cmd.Annotations[emptyAllowed] != "" && !isGlobal:
		return nil
	}
	return Usagef("%s: --%s is empty, so nothing was done; give it a value", cmd.CommandPath(), o.Name)
}

// replacesList reports whether the values of an option take the place of a stored list, which loses all others.
func (o *typedOption) replacesList(cmd *cobra.Command) bool {
	return cmd.Name() == "set" && collects(o.Flag) && ExplainsEmpty(o.Usage)
}

// emptyItem matches a list with nothing before or after a separator.
var emptyItem = regexp.MustCompile(`^\s*[,;]|[,;]\s*([,;]|$)`)

// checkRepeated refuses a repeated option that would lose a value. It quotes no value, because one may be a password.
func (o *typedOption) checkRepeated(cmd *cobra.Command) error {
	if !collects(o.Flag) && slices.ContainsFunc(o.values, func(value string) bool { return value != o.values[0] }) {
		return Usagef("%s: --%s takes one value and is given %d times, so nothing was done; give it once",
			cmd.CommandPath(), o.Name, len(o.values))
	}
	if placeholder, _ := pflag.UnquoteUsage(o.Flag); !strings.Contains(placeholder, "=") {
		return nil
	}
	earlier := map[string]string{}
	for _, pair := range o.values {
		name, value, isPair := strings.Cut(pair, "=")
		if first, isSet := earlier[name]; isPair && isSet && first != value {
			return Usagef("%s: --%s sets %q again, so nothing was done; give it once", cmd.CommandPath(), o.Name, name)
		}
		earlier[name] = value
	}
	return nil
}

// emptyArgumentIsNone are the commands for which an empty argument is the same as none.
var emptyArgumentIsNone = []string{"help", "manual"}

// checkEmptyArguments refuses empty arguments.
func checkEmptyArguments(cmd *cobra.Command, args []string) error {
	i := slices.IndexFunc(args, func(arg string) bool { return userinput.Trim(arg) == "" })
	if i < 0 || slices.Contains(emptyArgumentIsNone, cmd.Name()) {
		return nil
	}
	name := "an argument"
	if takes := argumentWords(cmd); len(takes) > 0 {
		name = strings.Trim(takes[min(i, len(takes)-1)], "[]….")
	}
	return Usagef("%s: %s is empty", cmd.CommandPath(), name)
}

// plainWords are the placeholders of lists whose items never have a comma. Names of rooms, people and groups may, so
// the node that knows them splits those. Paths and free texts are never split.
var plainWords = []string{"NAME", "KEY", "NODE=ADDRESS", "KINDS", "ATTRIBUTES"}

// splitWords lets a repeatable option for plain words take a list as one value.
func splitWords(option *pflag.Flag) error {
	list, isList := option.Value.(pflag.SliceValue)
	if placeholder, _ := pflag.UnquoteUsage(option); !isList || !slices.Contains(plainWords, placeholder) {
		return nil
	}
	words := []string{}
	for _, value := range list.GetSlice() {
		if userinput.NamesNothing(value) {
			words = append(words, value)
		} else {
			words = append(words, userinput.Split([]string{strings.ReplaceAll(value, ",", ";")})...)
		}
	}
	return list.Replace(words)
}
