package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"

	"parley/internal/text/typos"
)

// newFlags returns the options of a command, whose help begins with usage.
func newFlags(stderr io.Writer, name, usage string) *flag.FlagSet {
	flags := flag.NewFlagSet(name, flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.Usage = func() {
		fmt.Fprintln(stderr, usage)
		flags.PrintDefaults()
	}
	return flags
}

// parse reads the options. done says that the command ends, with the exit code. After a mistake parse prints only that,
// because the list of options would hide it.
func parse(flags *flag.FlagSet, args []string) (code int, done bool) {
	usage := flags.Usage
	flags.Usage = func() {}
	defer func() { flags.Usage = usage }()
	options, operands := separate(args)
	err := flags.Parse(options)
	if err == nil {
		err = flags.Parse(append([]string{"--"}, operands...))
	}
	switch {
	case errors.Is(err, flag.ErrHelp):
		usage()
		return 0, true
	case err != nil:
		fmt.Fprintf(flags.Output(), "%s -h lists the options%s\n", flags.Name(), suggestOption(flags, options))
		return 2, true
	}
	return 0, false
}

// suggestOption returns a suggestion for the first unknown option in args, or "".
func suggestOption(flags *flag.FlagSet, args []string) string {
	var names []string
	flags.VisitAll(func(f *flag.Flag) { names = append(names, "--"+f.Name) })
	for _, arg := range args {
		typed, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		if strings.HasPrefix(arg, "-") && flags.Lookup(typed) == nil {
			return typos.DidYouMean(typos.Closest("--"+typed, names))
		}
	}
	return ""
}

// switches are the options without a value, of all subcommands.
var switches = []string{"complete", "details", "first", "h", "help", "line", "quiet", "summary", "version"}

// separate returns the options with their values, and the other arguments. All that follows "--" is no option.
func separate(args []string) (options, operands []string) {
	for i := 0; i < len(args); i++ {
		arg := args[i]
		name, _, hasValue := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		switch {
		case arg == "--":
			return options, append(operands, args[i+1:]...)
		case arg == "-" || !strings.HasPrefix(arg, "-"):
			operands = append(operands, arg)
		case hasValue || slices.Contains(switches, name) || i+1 == len(args):
			options = append(options, arg)
		default:
			options = append(options, arg, args[i+1])
			i++
		}
	}
	return options, operands
}

// subcommand returns the first argument that is no option, and all the others. It returns "" for the only such
// argument after options, because that is a proof, whatever its name.
func subcommand(args []string) (name string, rest []string) {
	options, operands := separate(args)
	switch {
	case len(operands) > 0 && args[0] == operands[0]:
		return args[0], args[1:]
	case len(operands) > 1:
		return operands[0], slices.Concat(options, []string{"--"}, operands[1:])
	}
	return "", args
}
