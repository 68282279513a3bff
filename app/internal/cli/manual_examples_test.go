package cli

import (
	"errors"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"mvdan.cc/sh/v3/syntax"

	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/verbs"
	"parley/internal/testutil/manual"
)

var (
	// placeholder matches a word that the reader or the shell replaces: FILE, FILE.zip, or one with an ellipsis.
	placeholder = regexp.MustCompile(`^[A-Z]+(\.\w+)?$|…`)
	// commandInText finds commands in a block that is no script: a line of usage, or advice in a message.
	commandInText = regexp.MustCompile("(?m)^parley [a-z]+ .*|`parley [^`\n]+`")
	// optionalOption matches an option in the brackets of a usage line.
	optionalOption = regexp.MustCompile(`\[(--[^\]]+)\]`)
	// launchers are the programs whose arguments contain another command.
	launchers = []string{"docker", "env", "go", "kubectl", "runuser", "ssh", "sudo", "time", "watch", "xargs"}
	// beforeOtherParley are the words after which parley is a user, a namespace, an image or a Go package.
	beforeOtherParley = []string{"-u", "-n", "-t", "-o", "build", "install"}
	// exercises are the commands that exist only after the reader has followed docs/develop/extend.md.
	exercises = []string{"room set --language", "room knock Board --reason Budget"}
)

// shownCommand is a call of parley on a page.
type shownCommand struct {
	args []string
	// complete is true in a script. Elsewhere, a page may name a command or an option, and leave out the rest.
	complete bool
}

// commandsIn returns the calls of parley in a piece of code.
func commandsIn(code manual.Code) ([]shownCommand, error) {
	switch {
	case code.Language == "sh":
		return commandsInScript(code.Text, true)
	case code.Inline && strings.Contains(code.Text, "parley "):
		script := strings.ReplaceAll(code.Text, `\|`, "|") // as a table escapes it
		commands, err := commandsInScript(optionalOption.ReplaceAllString(script, "$1"), false)
		if !strings.HasPrefix(code.Text, "parley ") {
			err = nil // it need not be a command
		}
		return commands, err
	case code.Inline:
		return nil, nil
	}
	lines := strings.Join(commandInText.FindAllString(code.Text, -1), "\n")
	return commandsInScript(strings.NewReplacer("`", "", "[", "", "]", "").Replace(lines), false)
}

// commandsInScript also finds the calls in pipes, loops and substitutions, and those behind a launcher.
func commandsInScript(script string, complete bool) (commands []shownCommand, err error) {
	file, err := syntax.NewParser().Parse(strings.NewReader(script), "")
	if err != nil {
		return nil, err
	}
	for node := range syntax.Preorder(file) {
		call, ok := node.(*syntax.CallExpr)
		if !ok {
			continue
		}
		var words []string
		for _, word := range call.Args {
			words = append(words, unquoted(word.Parts))
		}
		for i, word := range words {
			launched := i > 0 && slices.Contains(launchers, words[0]) && i+1 < len(words) &&
				!slices.Contains(beforeOtherParley, words[i-1])
			if path.Base(word) == "parley" && (i == 0 || launched) {
				commands = append(commands, shownCommand{args: words[i+1:], complete: complete})
				break
			}
		}
	}
	return commands, nil
}

// unquoted returns a word as the program gets it, with an ellipsis for what the shell substitutes.
func unquoted(parts []syntax.WordPart) (word string) {
	for _, part := range parts {
		switch part := part.(type) {
		case *syntax.Lit:
			word += part.Value
		case *syntax.SglQuoted:
			word += part.Value
		case *syntax.DblQuoted:
			word += unquoted(part.Parts)
		default:
			word += "…"
		}
	}
	return word
}

// placeholderValue is the value of an option that also accepts a placeholder.
type placeholderValue struct{ pflag.Value }

// Collects keeps the warning about repeated options out of what a command says.
func (placeholderValue) Collects() bool { return true }

func (v placeholderValue) Set(text string) error {
	if placeholder.MatchString(text) {
		return nil
	}
	return v.Value.Set(text)
}

// parse gives the command to the real command line, in which no command does its work.
func (c shownCommand) parse(t *testing.T) error {
	args := slices.DeleteFunc(slices.Clone(c.args), func(arg string) bool { return arg == "…" && !c.complete })
	if len(args) > 0 && placeholder.MatchString(args[0]) {
		return nil // it stands for any command
	}
	var said strings.Builder
	a := newApp(io.Discard, &said)
	code := a.Execute(t.Context(), args, func() *cobra.Command {
		root := a.root()
		c.disarm(root)
		return root
	})
	if code == 0 || !c.complete && strings.Contains(said.String(), "needs a value") {
		return nil
	}
	return errors.New(strings.TrimSpace(said.String()))
}

// disarm replaces the work of a command and of all below it with checks.
func (c shownCommand) disarm(cmd *cobra.Command) {
	for _, sub := range cmd.Commands() {
		c.disarm(sub)
	}
	if cmd.HasSubCommands() && c.complete && !cmd.HasAvailableLocalFlags() {
		return // it only says that a command must follow
	}
	cmd.Flags().VisitAll(func(f *pflag.Flag) { f.Value = placeholderValue{f.Value} })
	if check := cmd.Args; check != nil && !c.complete {
		cmd.Args = func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			return check(cmd, args)
		}
	}
	cmd.Run = nil
	cmd.RunE = c.checkTableOptions
}

// checkTableOptions checks what a command of the table in package verbs checks only when it runs.
func (c shownCommand) checkTableOptions(cmd *cobra.Command, _ []string) error {
	for _, v := range verbs.All() {
		if "parley "+v.Words != cmd.CommandPath() {
			continue
		}
		for _, o := range v.Options {
			if c.complete && o.Required && !slices.ContainsFunc(o.Flags(), cmd.Flags().Changed) {
				return shell.Usagef("--%s is required", o.Name)
			}
			f := cmd.Flags().Lookup(o.Name)
			if f == nil || o.Kind == verbs.Words || o.Kind == verbs.Names || o.Kind == verbs.Numbers {
				continue
			}
			if value, ok := f.Value.(placeholderValue).Value.(*textFlag); ok && len(value.texts) > 0 {
				if _, err := o.Check(value.String()); err != nil {
					return fmt.Errorf("--%s %w", o.Name, err)
				}
			}
		}
	}
	return nil
}

// faultsIn returns what is wrong with the commands of a page. parsed remembers the right ones, which pages repeat.
func faultsIn(t *testing.T, page manual.Page, parsed map[string]bool) (faults []string) {
	for _, code := range page.Code() {
		commands, err := commandsIn(code)
		if err != nil {
			faults = append(faults, fmt.Sprintf("%s: the shell cannot read this: %v", code.Place, err))
		}
		for _, command := range commands {
			key := fmt.Sprintf("%#v", command)
			if parsed[key] || slices.Contains(exercises, strings.Join(command.args, " ")) {
				continue
			}
			err := command.parse(t)
			parsed[key] = err == nil
			if err != nil {
				faults = append(faults, fmt.Sprintf("%s: %q: %v", code.Place, command.args, err))
			}
		}
	}
	return faults
}

// Every command that a page shows exists, with its options, the form of their values and the number of its arguments.
func TestCommandsOfAllPagesParse(t *testing.T) {
	t.Parallel()
	parsed := map[string]bool{}
	for _, page := range manual.Pages(t) {
		for _, fault := range faultsIn(t, page, parsed) {
			t.Error(fault)
		}
	}
	t.Logf("%d different commands", len(parsed))
}

func TestWrongCommandsOfAPageAreFound(t *testing.T) {
	script := func(text string) string { return "1. Run:\n\n   ```sh\n   " + text + "\n   ```\n" }
	for _, text := range []string{
		"Run `parley rooom get`.",
		"Run `parley room fly`.",
		"| `parley log dump --colour \\| tail` |",
		"Run `parley version now`.",
		"```text\nparley feed prove [--form N]\n```",
		"```text\nit is missing: `parley feed reply x` writes it\n```",
		script("parley room"),
		script("parley backup verify"),
		script("parley room get 'Lobby"),
		script("parley room new Lobby --category General --privacy hidden"),
		script("parley room new Lobby"),
		script("parley pool init --nodes three"),
		script("parley pool init --nodes"),
		script("x=$(parley pool state | head -1)"),
		script("sudo -u parley parley pool status \\\n   --all-reddy"),
	} {
		if faults := faultsIn(t, manual.Page{Text: text}, map[string]bool{}); len(faults) != 1 {
			t.Errorf("%q has one fault, but these were found: %q", text, faults)
		}
	}
}
