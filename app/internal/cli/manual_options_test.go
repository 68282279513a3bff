package cli

import (
	"fmt"
	"html"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"

	"parley/app/internal/cli/manpage"
	"parley/app/internal/config"
	"parley/projections/chat/policy"
)

// commandsOfCommonOption is the number of commands from which the page describes an option only once.
const commandsOfCommonOption = 20

// shownOption is an option as the page shows it, in Markdown.
type shownOption struct{ name, usage, meaning string }

// markupEscaper leaves | to tableRow.
var markupEscaper = strings.NewReplacer(
	`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "<", `\<`, "[", `\[`, "&", `\&`, "~", `\~`)

// helpAsMarkdown returns a help text as one line of Markdown, in which only pairs of backticks are markup.
func helpAsMarkdown(help string) string {
	parts := strings.Split(strings.Join(strings.Fields(help), " "), "`")
	if len(parts)%2 == 0 {
		return markupEscaper.Replace(strings.Join(parts, "`"))
	}
	for i := 0; i < len(parts); i += 2 {
		parts[i] = markupEscaper.Replace(parts[i])
	}
	return strings.Join(parts, "`")
}

func showOption(f *pflag.Flag) shownOption {
	value, help := pflag.UnquoteUsage(f)
	if !slices.Contains([]string{"", "0", "0s", "false", "[]"}, f.DefValue) {
		help += " (default: " + f.DefValue + ")"
	}
	usage := strings.TrimSpace("--" + f.Name + " " + value)
	if f.Shorthand != "" {
		usage = "-" + f.Shorthand + ", " + usage
	}
	return shownOption{name: literal("--" + f.Name), usage: literal(usage), meaning: helpAsMarkdown(help)}
}

// shownOptions omits the options for configuration keys, as the help does: configuration.md describes those keys.
func shownOptions(flags *pflag.FlagSet) (options []shownOption) {
	flags.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && f.Deprecated == "" && f.Name != "help" && !config.IsKeyFlag(f) {
			options = append(options, showOption(f))
		}
	})
	return options
}

func optionTable(options []shownOption) string {
	rows := []string{tableHead("Option", "Meaning")}
	for _, option := range options {
		rows = append(rows, tableRow(option.usage, option.meaning))
	}
	return strings.Join(rows, "")
}

// commonOptions returns the options that many commands have with the same help.
func commonOptions(commands []*cobra.Command) (common []shownOption) {
	uses := map[shownOption]int{}
	for _, c := range commands {
		for _, option := range shownOptions(c.NonInheritedFlags()) {
			uses[option]++
			if uses[option] == commandsOfCommonOption {
				common = append(common, option)
			}
		}
	}
	slices.SortStableFunc(common, func(a, b shownOption) int { return strings.Compare(a.name, b.name) })
	return common
}

// commandSection returns the section of a command or of a group of commands.
func commandSection(c *cobra.Command, common []shownOption) string {
	level := "###"
	if c.Parent() == c.Root() {
		level = "##"
	}
	section := fmt.Sprintf("\n%s %s\n\n%s.\n", level, c.CommandPath(), helpAsMarkdown(c.Short))
	var own []shownOption
	var namesOfCommon []string
	for _, option := range shownOptions(c.NonInheritedFlags()) {
		if slices.Contains(common, option) {
			namesOfCommon = append(namesOfCommon, option.name)
		} else {
			own = append(own, option)
		}
	}
	if !c.HasSubCommands() {
		section += "\nUsage: " + literal(strings.TrimSuffix(c.UseLine(), " [flags]")) + "\n"
	}
	if len(own) > 0 {
		section += "\n" + optionTable(own)
	}
	if len(namesOfCommon) > 0 {
		section += "\n[Common options](#common-options): " + strings.Join(namesOfCommon, ", ") + "\n"
	}
	return section
}

func TestOptionsPage(t *testing.T) {
	root := testApp().root()
	var commands []*cobra.Command
	err := manpage.Each(root, func(c *cobra.Command) error {
		if c != root {
			commands = append(commands, c)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	common := commonOptions(commands)
	sections := []string{
		"## Global options\n\nEvery command has these options.\n\n", optionTable(shownOptions(root.PersistentFlags())),
		"\n## Common options\n\nA command has these options if its section names them.\n\n", optionTable(common),
	}
	for _, c := range commands {
		sections = append(sections, commandSection(c, common))
	}
	generated(t, "options.md", "options", strings.Join(sections, ""))
}

func TestLimitsOfRulesPage(t *testing.T) {
	defaults := policy.DefaultConfiguration()
	flags := find(testApp().root(), "config set").Flags()
	rows := []string{tableHead("Setting", "Option", "Meaning", "Default")}
	for _, limit := range []struct {
		setting, option string
		byDefault       uint64
	}{
		{"DefaultChatHistory", "default-chat-history", defaults.DefaultChatHistory},
		{"ParticipantUpdateLimit", "participant-update-limit", defaults.ParticipantUpdateLimit},
		{"MaxFileSizeKB", "max-file-size-kb", defaults.MaxFileSizeKB},
		{"MessageSizeLimit", "message-size-limit", defaults.MessageSizeLimit},
		{"StorySizeLimit", "story-size-limit", defaults.StorySizeLimit},
		{"SearchLimit", "search-limit", defaults.SearchLimit},
	} {
		f := flags.Lookup(limit.option)
		if f == nil {
			t.Fatalf("config set has no option --%s", limit.option)
		}
		option := showOption(f)
		byDefault := strconv.FormatUint(limit.byDefault, 10)
		rows = append(rows, tableRow(literal(limit.setting), option.name, option.meaning, byDefault))
	}
	generated(t, "rules.md", "limits", strings.Join(rows, ""))
}

func TestHelpSurvivesMarkdown(t *testing.T) {
	markdown := goldmark.New(goldmark.WithExtensions(extension.Table, extension.Strikethrough))
	for help, want := range map[string]string{
		"<NAME> or <b>":           "<NAME> or <b>",
		"*.csv, *a* and _b_":      "*.csv, *a* and _b_",
		"open|closed":             "open|closed",
		`DOMAIN\*, [a](b), ~~c~~`: `DOMAIN\*, [a](b), ~~c~~`,
		"&amp; and one `":         "&amp; and one `",
		"run `a_b | c`,\n then *": "run <code>a_b | c</code>, then *",
	} {
		table := optionTable([]shownOption{{usage: "x", meaning: helpAsMarkdown(help)}})
		var page strings.Builder
		if err := markdown.Convert([]byte(table), &page); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(html.UnescapeString(page.String()), "<td>"+want+"</td>") {
			t.Errorf("%q became %s", help, &page)
		}
	}
}
