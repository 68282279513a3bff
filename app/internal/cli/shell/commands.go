package shell

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"parley/internal/text/userinput"
)

// Group returns a command that only groups others.
func Group(use, short string, subs ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{Use: use, Short: short, Args: unknownCommand, RunE: missingCommand}
	c.AddCommand(subs...)
	return c
}

// synonyms are the other words by which a command can be called, unless its group has a command with that word.
var synonyms = map[string][]string{
	"get":    {"list"},
	"list":   {"get"},
	"new":    {"add", "create"},
	"rm":     {"delete", "remove"},
	"remove": {"delete", "rm"},
}

// related are the commands to suggest for a word that is no typo, the best first. They are no synonyms because they
// do more: `hold set` also changes a hold that exists.
var related = map[string][]string{
	"add": {"set", "create"}, "new": {"set", "add", "create"}, "create": {"set", "add"},
	"show": {"get", "status", "list"}, "ls": {"list", "get"}, "list": {"status", "dump"},
	"edit": {"set"}, "update": {"set"}, "change": {"set"}, "rename": {"set"},
}

// addSynonyms gives the commands below group their synonyms.
func addSynonyms(group *cobra.Command) {
	for _, c := range group.Commands() {
		for _, word := range synonyms[c.Name()] {
			if subcommand(group, word) == nil {
				c.Aliases = append(c.Aliases, word)
			}
		}
		addSynonyms(c)
	}
}

// subcommand returns the command of a group that a word calls, or nil.
func subcommand(group *cobra.Command, word string) *cobra.Command {
	for _, c := range group.Commands() {
		if c.Name() == word || c.HasAlias(word) {
			return c
		}
	}
	return nil
}

// unknownCommand returns the error for words after a group that are none of its commands.
func unknownCommand(group *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	hint := userinput.DidYouMean(meantCommands(group, args[0]))
	return Usagef("%s has no command %q%s", group.CommandPath(), args[0], hint)
}

// meantCommands returns the commands of a group that an unknown word probably means.
func meantCommands(group *cobra.Command, word string) []string {
	for _, name := range related[word] {
		if subcommand(group, name) != nil {
			return []string{name}
		}
	}
	var names, nested []string
	for _, c := range group.Commands() {
		if c.Hidden {
			continue
		}
		names = append(append(names, c.Name()), c.Aliases...)
		if subcommand(c, word) != nil {
			nested = append(nested, c.Name()+" "+word)
		}
	}
	switch {
	case slices.Contains(nested, "pool "+word): // `parley status` is about the pool
		return []string{"pool " + word}
	case nested != nil && len(nested) <= maxSuggestions:
		return nested
	}
	return userinput.Closest(word, names)
}

// maxSuggestions is the number of groups with the typed command above which naming them all would not help.
const maxSuggestions = 4

// missingCommand returns the error for a group without one of its commands.
func missingCommand(group *cobra.Command, _ []string) error {
	var names []string
	for _, c := range group.Commands() {
		if c.IsAvailableCommand() {
			names = append(names, c.Name())
		}
	}
	return Usagef("%s needs a command: %s", group.CommandPath(), strings.Join(names, ", "))
}
