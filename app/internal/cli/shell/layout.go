package shell

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/app/internal/config"
)

// helpWidth is the number of columns at which help is wrapped. Examples are not, so that they can be copied.
const helpWidth = 100

// useHelpLayout makes helpText the help of all commands.
func useHelpLayout(root *cobra.Command) {
	reportTypo := func(group *cobra.Command, words []string) {
		if group.HasSubCommands() && len(words) > 0 {
			root.PrintErrln("parley:", unknownCommand(group, words))
		}
	}
	root.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		fmt.Fprint(cmd.OutOrStdout(), helpText(cmd))
		reportTypo(cmd, cmd.Flags().Args())
	})
	if help := subcommand(root, "help"); help != nil {
		showHelp := help.Run
		help.Run = func(cmd *cobra.Command, args []string) {
			if slices.Equal(args, []string{allTopic}) {
				fmt.Fprint(cmd.OutOrStdout(), strings.TrimPrefix(overview(root, true), "\n"))
				return
			}
			showHelp(cmd, args)
			if group, words, err := root.Find(args); err == nil {
				reportTypo(group, words)
			}
		}
	}
}

// helpText returns the help of a command. The usage and the examples come first.
func helpText(cmd *cobra.Command) string {
	usage := strings.TrimSuffix(cmd.UseLine(), " [flags]")
	if cmd.HasSubCommands() {
		usage += " COMMAND"
	}
	text := "Usage:\n  " + usage + " [OPTION]...\n"
	if cmd.Example != "" {
		text += "\nExamples:\n" + cmd.Example + "\n"
	}
	text += "\n" + wrapParagraphs(cmd.Long)
	if !cmd.HasParent() {
		return text + overview(cmd, false)
	}
	if cmd.HasSubCommands() {
		text += "\nCommands:\n"
		for _, sub := range cmd.Commands() {
			text += commandRow(sub)
		}
	}
	if options := ownOptions(cmd); options.HasAvailableFlags() {
		text += "\nOptions:\n" + options.FlagUsagesWrapped(helpWidth)
	}
	if terms := termsIn(text); terms != "" {
		text += "\nTerms:\n" + terms
	}
	if len(cmd.Aliases) > 0 {
		text += "\nOther names of " + cmd.Name() + ": " + strings.Join(cmd.Aliases, ", ")
	}
	return text + "\n`parley --help` explains --dir, --server, --credentials, --config, --json and --quiet.\n"
}

// ownOptions returns the options of a command, without those of every command and those for configuration keys.
func ownOptions(cmd *cobra.Command) *pflag.FlagSet {
	own := pflag.NewFlagSet(cmd.Name(), pflag.ContinueOnError)
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Name == "help" || config.IsKeyFlag(f) {
			return
		}
		shown := *f
		if shown.DefValue == "0s" { // pflag hides this default only for its own type of duration
			shown.DefValue = ""
		}
		own.AddFlag(&shown)
	})
	return own
}

// commandRow returns the entry of a command in the help of its group.
func commandRow(c *cobra.Command) string {
	if c.Hidden {
		return ""
	}
	return wrap(fmt.Sprintf("  %-*s ", c.NamePadding(), c.Name()), c.Short)
}

// wrapParagraphs fills the lines of each paragraph. Indented paragraphs are tables or code, and stay as they are.
func wrapParagraphs(text string) string {
	paragraphs := strings.Split(text, "\n\n")
	for i, paragraph := range paragraphs {
		if strings.HasPrefix(paragraph, " ") || strings.HasPrefix(paragraph, "\t") {
			paragraphs[i] += "\n"
		} else {
			paragraphs[i] = wrap("", paragraph)
		}
	}
	return strings.Join(paragraphs, "\n")
}

// unbreakable matches a word, or a command in backticks.
var unbreakable = regexp.MustCompile("(?:`[^`]*`|\\S)+")

// wrap returns a label and a text in lines of at most helpWidth. Further lines are indented by the label's width.
func wrap(label, text string) string {
	var full strings.Builder
	line, gap := label, ""
	for _, word := range unbreakable.FindAllString(strings.ReplaceAll(text, "\n", " "), -1) {
		if gap != "" && utf8.RuneCountInString(line+gap+word) > helpWidth {
			full.WriteString(line + "\n")
			line, gap = strings.Repeat(" ", len(label)), ""
		}
		line, gap = line+gap+word, " "
	}
	return full.String() + line + "\n"
}
