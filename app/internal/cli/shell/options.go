package shell

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/internal/text/typos"
)

// AcceptAlso lets the option name be given by another name too. An empty other name has no effect.
func AcceptAlso(options *pflag.FlagSet, name, other string) {
	if other == "" {
		return
	}
	normalize := options.GetNormalizeFunc()
	options.SetNormalizeFunc(func(options *pflag.FlagSet, typed string) pflag.NormalizedName {
		if typed == other {
			typed = name
		}
		return normalize(options, typed)
	})
}

// refuseUntilWithEndDate refuses both options together if they are not aliases, because one would be ignored.
func refuseUntilWithEndDate(cmd *cobra.Command) error {
	options := cmd.Flags()
	areTwo := options.Lookup("until") != options.Lookup("end-date")
	if areTwo && options.Changed("until") && options.Changed("end-date") {
		return Usagef("%s: --until and --end-date cannot be used together", cmd.CommandPath())
	}
	return nil
}

// usualOptions maps what people may type, from other commands or other programs, to the names that options have here.
var usualOptions = map[string]string{
	"user-uri": "user", "author": "user", "categories": "category", "scope": "category",
	"start-date": "since", "from": "since", "end-date": "until", "to": "until", "words": "filter",
	"dry-run": "what-if", "yes": "force", "limit": "result-size", "output": "out",
	"within": "timeout", "interval": "every", "run-interval": "every", "policy-name": "policy",
	"f": "force", "y": "force", "o": "out", "c": "config", "q": "quiet", "u": "user",
	"url": "server", "token": "credentials", "name": "display-name", "channel": "room", "custodian": "user",
	"query": "filter", "search": "filter", "after": "since", "before": "until", "role": "roles-add",
	"archive": "read-only", "archived": "read-only", "visibility": "privacy",
	"public": "privacy=public", "private": "privacy=private", "disabled": "enabled=false", "enabled": "disabled=false",
}

// meantOptions returns the options of a command that an unknown name probably means, with their dashes.
func meantOptions(cmd *cobra.Command, typed string) []string {
	var names []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	usual := usualOptions[typed]
	if name, _, _ := strings.Cut(usual, "="); slices.Contains(names, name) {
		return []string{"--" + usual}
	}
	meant := typos.Closest(typed, names)
	if first, rest, ok := strings.Cut(typed, "-"); ok && meant == nil {
		meant = typos.Closest(rest+"-"+first, names) // swapped words, such as add-members
	}
	for i := range meant {
		meant[i] = "--" + meant[i]
	}
	return meant
}
