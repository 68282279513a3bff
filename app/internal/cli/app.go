package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"

	"parley/app/internal/cli/verbs"
	"parley/app/internal/config"
	"parley/app/internal/node"
	"parley/app/internal/node/repeats"
	"parley/compliance"
	"parley/internal/adminapi"
	"parley/internal/base/shortage"
	"parley/internal/text/plain"
	"parley/internal/text/userinput"
	"parley/internal/version"
	"parley/log/event"
)

// Exit codes. Scripts depend on them.
const (
	exitDone        = 0
	exitFailed      = 1 // refused or failed
	exitUsage       = 2
	exitUnavailable = 3 // no leader or not reachable: try again
	exitCorrupt     = 4 // corruption found
	exitRestart     = 5 // stopped to be started again; the unit of systemd knows it
)

// app is one run of the command line with its environment, which tests can replace.
type app struct {
	stdin          io.Reader
	stdout, stderr io.Writer
	environ        []string
	open           openFunc
	adapters       []compliance.Kind                        // besides the built-in ones
	next           func(context.Context) (node.Next, error) // set by serve
	log            *slog.Logger                             // takes warnings and hints while stderr is a log in JSON

	configFile, server, credentials, dir string
	purpose                              string
	json, quiet                          bool
}

// usageError is a mistake in the command line.
type usageError struct{ error }

func (e usageError) Unwrap() error { return e.error }

func usagef(format string, args ...any) error { return usageError{fmt.Errorf(format, args...)} }

// errUnavailable is the class of errors for which the user can try the command again.
var errUnavailable = errors.New("not available")

// saidError is the exit code of another process of parley that has written why it failed.
type saidError int

func (e saidError) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// exitCode returns the exit code for the class of an error.
func exitCode(err error) int {
	var said saidError
	switch {
	case err == nil:
		return exitDone
	case errors.As(err, &said):
		return int(said)
	case errors.Is(err, event.ErrCorrupt):
		return exitCorrupt
	case errors.As(err, new(usageError)):
		return exitUsage
	case errors.Is(err, errUnavailable):
		return exitUnavailable
	case err == errRestart: //nolint:errorlint // not if anything else went wrong
		return exitRestart
	default:
		return exitFailed
	}
}

// run executes one command line. It writes an error to stderr as one line. All output passes plain.Writer, so nothing
// that a user wrote can steer the terminal.
func (a *app) run(ctx context.Context, args []string) int {
	a.stdout, a.stderr = plain.Writer{To: unguarded(a.stdout)}, plain.Writer{To: unguarded(a.stderr)}
	root := a.root()
	root.SetArgs(joinBooleans(args))
	cmd, err := root.ExecuteContextC(ctx)
	if err != nil && !errors.As(err, new(saidError)) {
		line := strings.TrimPrefix(oneLine(err), "parley ") // which begins the line already
		if cmd == cmd.Root() {
			line = oneLine(err)
		}
		if errors.Is(err, context.Canceled) {
			line = strings.ReplaceAll(line, context.Canceled.Error(), "interrupted")
		}
		if p, ok := errors.AsType[*adminapi.Problem](err); ok {
			line = asOptions(cmd, line) + about(p)
			if len(p.Rows) != 1 || !strings.Contains(p.Detail, p.Rows[0].Error) {
				a.printRows(cmd.Name() == "import", p.Rows)
				line = withoutFirst(line, p.Rows)
			}
			line = citedRule.ReplaceAllString(line, "$0 in docs/rules.md")
		}
		if errors.As(err, new(usageError)) {
			line = strings.Replace(line+"; see "+cmd.CommandPath()+" --help", "?; see ", "? See ", 1)
		}
		fmt.Fprintf(a.stderr, "parley: %s\n", line)
	}
	return exitCode(err)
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

// asOptions names the options that the user has typed, instead of the parameters of the API.
func asOptions(cmd *cobra.Command, line string) string {
	if cmd.Flags().Lookup("option") != nil {
		line = missingOption.ReplaceAllString(line, "--option $1=VALUE is required")
	}
	return inParameter.ReplaceAllStringFunc(line, func(text string) string {
		found := inParameter.FindStringSubmatch(text)
		name := strings.ReplaceAll(found[1]+found[3], "_", "-")
		switch {
		case cmd.Flags().Lookup(name) == nil:
			return text
		case found[3] != "":
			return "--" + name + " " + found[4]
		}
		return "--" + name + cmp.Or(found[2], ":")
	})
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
func (a *app) printRows(ofFile bool, rows []adminapi.ProblemRow) {
	for _, r := range rows {
		at := ""
		if ofFile {
			at = fmt.Sprintf("line %d: ", r.Line)
		}
		fmt.Fprintf(a.stderr, "parley: %s%s\n", at, strings.Join(strings.Fields(r.Error), " "))
	}
}

// spacedBooleans are the options whose value may follow after a space, as in Microsoft's cmdlets: -Disabled $true.
// The option --invitations has other values for rooms than for categories.
var spacedBooleans = verbs.Flags()

// joinBooleans makes --disabled true equal to --disabled=true.
func joinBooleans(args []string) []string {
	var out []string
	for i := 0; i < len(args); i++ {
		if args[i] == "--" {
			return append(out, args[i:]...)
		}
		if i+1 < len(args) && slices.Contains(spacedBooleans, args[i]) && isTruth(args[i+1]) {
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

func (a *app) root() *cobra.Command {
	root := &cobra.Command{
		Use:           "parley",
		Short:         "Persistent chat rooms over SIP, with a tamper-evident log",
		Version:       version.Number,
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          noVerb,
		RunE:          needsVerb,

		SuggestionsMinimumDistance: 2,
	}
	root.SetVersionTemplate("parley {{.Version}}\n")
	f := root.PersistentFlags()
	f.StringVar(&a.configFile, "config", a.env("PARLEY_CONFIG"), "configuration `FILE` of a node")
	f.StringVar(&a.server, "server", a.env("PARLEY_SERVER"), "node to talk to: the `URL` of its admin API, or with --dir just its name, such as n2")
	f.StringVar(&a.credentials, "credentials", a.env("PARLEY_CREDENTIALS"), "`FILE` with an admin token; if its directory contains a ca.pem, parley trusts that certificate authority")
	f.StringVar(&a.dir, "dir", a.env("PARLEY_DIR"), "the pool's `DIR`, from 'parley pool init' or 'parley sandbox'; it contains the addresses of the nodes and an admin token")
	f.BoolVar(&a.json, "json", false, "print one JSON object per line")
	f.BoolVar(&a.quiet, "quiet", false, "print no progress and no hints")
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return usagef("%s: %w", cmd.CommandPath(), wrongOption(err))
	})
	root.AddCommand(a.sandboxCmd(), a.serveCmd())
	root.AddCommand(a.objectCmds()...)
	root.AddCommand(a.dataCmd(), a.backupCmd(), a.logCmd(), a.feedCmd(), a.caseCmd(), a.projectionCmd(), a.drillCmd(), a.doctorCmd(), a.testCmd(), a.manCmd(), a.versionCmd())
	root.AddCommand(a.destinationCmd())
	root.SetIn(a.stdin)
	root.SetOut(a.stdout) // must be set before the completion command is created, which keeps it
	root.SetErr(a.stderr)
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	a.askPurpose(root)
	explainTerms(root)
	classifyArgs(root)
	readFlags(root)
	return root
}

// noVerb returns the error for an unknown verb.
func noVerb(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	hint := ""
	if s := cmd.SuggestionsFor(args[0]); len(s) > 0 {
		hint = "; did you mean " + strings.Join(s, " or ") + "?"
	}
	return usagef("%s has no verb %q%s", cmd.CommandPath(), args[0], hint)
}

// needsVerb returns the error for a command that only groups others.
func needsVerb(cmd *cobra.Command, _ []string) error {
	var names []string
	for _, c := range cmd.Commands() {
		if c.IsAvailableCommand() {
			names = append(names, c.Name())
		}
	}
	return usagef("%s needs a verb: %s", cmd.CommandPath(), strings.Join(names, ", "))
}

// group returns a command that only groups others.
func group(use, short string, subs ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{Use: use, Short: short, Args: noVerb, RunE: needsVerb, SuggestionsMinimumDistance: 2}
	c.AddCommand(subs...)
	return c
}

// classifyArgs turns errors in the arguments of all commands into usage errors.
func classifyArgs(c *cobra.Command) {
	if check := c.Args; check != nil {
		c.Args = func(cmd *cobra.Command, args []string) error {
			err := check(cmd, args)
			if err == nil || errors.As(err, new(usageError)) {
				return err
			}
			return usagef("%s: %s", cmd.CommandPath(), wrongArguments(cmd, args, err))
		}
	}
	for _, s := range c.Commands() {
		classifyArgs(s)
	}
}

// wrongArguments says which argument of a command is missing, or is one too many.
func wrongArguments(cmd *cobra.Command, args []string, err error) string {
	var takes []string
	for _, word := range strings.Fields(cmd.Use)[1:] {
		if strings.HasPrefix(word, "-") {
			break // the options follow
		}
		takes = append(takes, word)
	}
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
	return fmt.Sprintf("unexpected argument %q%s", extra, hint)
}

// wrongOption says what is wrong with an option, in the words of the other errors.
func wrongOption(err error) error {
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
		return fmt.Errorf("there is no option --%s", unknown.GetSpecifiedName())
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
	return v.Value.Set(fmt.Sprint(value))
}

// env returns an environment variable, or nothing if it is not set.
func (a *app) env(name string) string {
	for _, entry := range slices.Backward(a.environ) {
		if v, ok := strings.CutPrefix(entry, name+"="); ok {
			return v
		}
	}
	return ""
}

// emit prints v as one line of JSON.
func (a *app) emit(v any) error {
	e := json.NewEncoder(a.stdout)
	e.SetEscapeHTML(false)
	return e.Encode(v)
}

// emitAll prints each of the values as one line of JSON.
func emitAll[T any](a *app, values []T) error {
	for _, v := range values {
		if err := a.emit(v); err != nil {
			return err
		}
	}
	return nil
}

// hint prints a line on stderr, but not with --quiet.
func (a *app) hint(format string, args ...any) {
	if !a.quiet {
		a.complain("", fmt.Sprintf(format, args...))
	}
}

// complain prints a line on stderr, or logs it: programs that read a log in JSON stop at other lines.
func (a *app) complain(prefix, text string) {
	if a.log != nil {
		a.log.Warn(text)
		return
	}
	fmt.Fprintf(a.stderr, "parley: %s%s\n", prefix, text)
}

// say prints a line for the user, but not with --json or --quiet.
func (a *app) say(format string, args ...any) {
	if !a.json && !a.quiet {
		fmt.Fprintf(a.stdout, format+"\n", args...)
	}
}

// unguarded returns stdout or stderr without plain.Writer, for the program's own control sequences and for data.
func unguarded(w io.Writer) io.Writer {
	if guarded, ok := w.(plain.Writer); ok {
		return guarded.To
	}
	return w
}

// terminal reports whether w is a terminal.
func terminal(w any) bool {
	if out, ok := w.(io.Writer); ok {
		w = unguarded(out)
	}
	f, ok := w.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// loadConfig reads and checks the configuration of --config. fs has the flags of config.AddFlags.
func (a *app) loadConfig(fs *pflag.FlagSet) (config.Config, error) {
	if a.configFile == "" {
		return config.Config{}, usagef("no configuration file given; use --config FILE")
	}
	return config.Load(config.Sources{File: a.configFile, Environ: a.environ, Flags: fs, Warn: func(text string) { a.warn(text) }})
}

// logger writes to stderr: readable lines on a terminal, otherwise JSON, which then has the warnings and hints too. Equal warnings are counted.
func (a *app) logger(level slog.Leveler) *slog.Logger {
	o := &slog.HandlerOptions{Level: level}
	if terminal(a.stderr) {
		return slog.New(shortage.LogHandler(repeats.New(slog.NewTextHandler(a.stderr, o))))
	}
	a.log = slog.New(shortage.LogHandler(repeats.New(slog.NewJSONHandler(a.stderr, o))))
	return a.log
}

// sandboxDir returns the default directory of a sandbox. It is never in the current directory.
func (a *app) sandboxDir() (string, error) {
	state := a.env("XDG_STATE_HOME")
	if !filepath.IsAbs(state) { // the XDG base directory specification says that relative paths are ignored
		home := a.env("HOME")
		if home == "" {
			return "", errors.New("find the sandbox: neither XDG_STATE_HOME nor HOME is set; give a directory with --dir")
		}
		state = filepath.Join(home, ".local", "state")
	}
	return filepath.Join(state, "parley", "sandbox"), nil
}
