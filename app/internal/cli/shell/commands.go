package shell

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"parley/internal/text/typos"
)

// Group returns a command that only groups others.
func Group(use, short string, subs ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{Use: use, Short: short, Args: unknownCommand, RunE: missingCommand}
	c.AddCommand(subs...)
	return c
}

// synonyms are the other words by which a command can be called, unless its group has a command with that word.
// The key is the name of commands, or the path of one.
var synonyms = map[string][]string{
	"get":    {"list", "show", "ls"},
	"list":   {"get", "show", "ls"},
	"new":    {"add", "create"},
	"rm":     {"delete", "remove"},
	"remove": {"delete", "rm"},

	"parley wall":           {"barrier"},
	"parley case":           {"ediscovery"},
	"parley hold rm":        {"release"},
	"parley approval rm":    {"decline"},
	"parley token rm":       {"revoke"},
	"parley admin token rm": {"revoke"},
}

// related are the commands to suggest for a word that is no typo, the best first. They are no synonyms because they
// do more: `hold set` also changes a hold that exists.
var related = map[string][]string{
	"add": {"set", "create"}, "new": {"set", "add", "create"}, "create": {"set", "add"},
	"show": {"status", "dump"}, "ls": {"status", "dump"}, "list": {"status", "dump"}, "get": {"status", "dump"},
	"info": {"get", "status"}, "describe": {"get", "status"}, "status": {"get"}, "modify": {"set"},
	"enable": {"on", "require"}, "disable": {"off", "optional", "pause"}, "stop": {"pause"},
	"validate": {"check", "verify"}, "check": {"verify"}, "verify": {"check", "prove"},
	"edit": {"set"}, "update": {"set"}, "change": {"set"}, "rename": {"set"},
}

// addSynonyms gives the commands below group their synonyms.
func addSynonyms(group *cobra.Command) {
	for _, c := range group.Commands() {
		for _, word := range slices.Concat(synonyms[c.CommandPath()], synonyms[c.Name()]) {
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
	meant := swappedCommand(group, args)
	if meant == nil {
		meant = meantCommands(group, strings.ToLower(args[0]))
	}
	if !group.HasParent() {
		return Usagef("there is no command %q%s", args[0], typos.DidYouMean(meant))
	}
	words := strings.TrimPrefix(group.CommandPath(), "parley ")
	return Usagef("%s has no command %q%s", words, args[0], typos.DidYouMean(meant))
}

// swappedCommand returns the command for words in the wrong order, such as "room list" for "list rooms", or nil.
func swappedCommand(group *cobra.Command, args []string) []string {
	if len(args) < 2 {
		return nil
	}
	inner := subcommand(group, strings.TrimSuffix(args[1], "s"))
	if inner == nil || subcommand(inner, args[0]) == nil {
		return nil
	}
	return []string{inner.Name() + " " + args[0]}
}

// meantCommands returns the commands of a group that an unknown word probably means.
func meantCommands(group *cobra.Command, word string) []string {
	if line := guessedCommand(group.CommandPath(), word); line != "" {
		return []string{"`" + line + "`"}
	}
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
	return typos.Closest(word, names)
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
	if !group.HasParent() {
		return Usagef("give a command: %s", strings.Join(names, ", "))
	}
	return Usagef("%s needs a command: %s", group.CommandPath(), strings.Join(names, ", "))
}
