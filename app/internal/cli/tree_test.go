package cli

import (
	"context"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/app/internal/cli/manpage"
	"parley/app/internal/cli/verbs"
)

// The tests of this file check a rule on every command of the tree.

func eachCommand(t *testing.T, visit func(c *cobra.Command, words string)) {
	t.Helper()
	err := manpage.Each(testApp().root(), func(c *cobra.Command) error {
		visit(c, strings.TrimPrefix(strings.TrimPrefix(c.CommandPath(), "parley"), " "))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// runWithoutPool runs a command line without a pool or a sandbox, and returns its standard error.
func runWithoutPool(t *testing.T, args ...string) string {
	var stderr strings.Builder
	newApp(io.Discard, &stderr, "HOME=/nonexistent").run(t.Context(), args)
	return stderr.String()
}

func TestUsualWordsCallCommands(t *testing.T) {
	usual := map[string]string{"get": "list", "new": "add", "rm": "delete", "remove": "delete"}
	eachCommand(t, func(c *cobra.Command, words string) {
		word := usual[c.Name()]
		if word == "" {
			return
		}
		found, rest, err := c.Parent().Find([]string{word})
		if err != nil || len(rest) > 0 || found != c && found.Name() != word {
			t.Errorf("%s cannot be called with %s", words, word)
		}
	})
}

func TestHelpListsEveryCommandInASection(t *testing.T) {
	var help strings.Builder
	newApp(&help, io.Discard).run(t.Context(), []string{"--help"})
	if !strings.Contains(help.String(), "\nStart here:\n  sandbox ") {
		t.Errorf("the help does not say where to begin:\n%s", &help)
	}
	first := regexp.MustCompile(`(?m)^  [a-z-]+  `).FindAllString(help.String(), -1)
	if len(first) > 22 || !strings.Contains(help.String(), "parley help all") {
		t.Errorf("the first screen has %d commands, or does not say where the others are:\n%s", len(first), &help)
	}
	help.Reset()
	newApp(&help, io.Discard).run(t.Context(), []string{"help", "all"})
	for _, c := range testApp().root().Commands() {
		if n := strings.Count(help.String(), "\n  "+c.Name()+" "); n != 1 && !c.Hidden {
			t.Errorf("the help lists %s %d times; see sections in package shell", c.Name(), n)
		}
	}
}

var shellWord = regexp.MustCompile(`"[^"]*"|'[^']*'|\S+`)

// exampleArguments returns what a shell passes to parley for a line, and false if the line runs another program.
func exampleArguments(line string) ([]string, bool) {
	line, _, _ = strings.Cut(line, " > ")
	words := shellWord.FindAllString(strings.TrimPrefix(strings.TrimSpace(line), "sudo "), -1)
	if len(words) == 0 || !strings.HasPrefix(strings.TrimPrefix(words[0], "./"), "parley") {
		return nil, false
	}
	for i := range words {
		words[i] = strings.Trim(words[i], `"'`)
	}
	return words[1:], true
}

func TestEveryCommandHasATrueExample(t *testing.T) {
	t.Parallel()
	inTable := map[string]bool{}
	for _, v := range verbs.All() {
		inTable["parley "+v.Words] = true
	}
	eachCommand(t, func(c *cobra.Command, words string) {
		hasOwn := c.HasSubCommands()
		for line := range strings.Lines(strings.ReplaceAll(c.Example, "\\\n", "")) {
			args, ok := exampleArguments(line)
			if !ok {
				continue
			}
			called, err := parseCommandLine(args)
			if err != nil {
				t.Errorf("%s: %v", line, err)
				continue
			}
			hasOwn = hasOwn || called.CommandPath() == c.CommandPath()
			// These commands check all values and required options before they look for a pool.
			readsFile := called.Flags().Changed("password-file") || called.Flags().Changed("terms-file")
			if inTable[called.CommandPath()] && !readsFile {
				if said := runWithoutPool(t, args...); !strings.Contains(said, "no pool given") {
					t.Errorf("%s: %s", line, said)
				}
			}
		}
		if !hasOwn {
			t.Errorf("%s has no example; add one to examples/examples.txt", words)
		}
	})
}

// parseCommandLine returns the command that the arguments call, with its options set. It does not run the command.
func parseCommandLine(args []string) (*cobra.Command, error) {
	c, rest, err := testApp().root().Find(args)
	if err != nil {
		return nil, err
	}
	if err := c.ParseFlags(rest); err != nil {
		return nil, err
	}
	return c, c.ValidateArgs(c.Flags().Args())
}

// olderOptions maps each older name of an option to today's name, followed by the commands that were released with it.
var olderOptions = map[string][]string{
	"user-uri": {"user", "hold set", "message get", "message rm", "message find", "message search",
		"message unsearched"},
	"rooms":              {"room", "hold set", "wall choose"},
	"categories":         {"category", "hold set"},
	"scope":              {"category", "data export"},
	"start-date":         {"since", "hold set", "message get", "message rm", "data export"},
	"end-date":           {"until", "hold set"},
	"words":              {"filter", "message find"},
	"run-interval":       {"every", "compliance new", "compliance set"},
	"policy-name":        {"policy", "policy grant"},
	"enable-invitations": {"invitations", "category new", "category set"},
	"enable-file-upload": {"file-upload", "category new", "category set"},
	"within":             {"timeout", "drill run"},
	"dry-run":            {"what-if"},
}

func TestOptionsHaveOneName(t *testing.T) {
	eachCommand(t, func(c *cobra.Command, words string) {
		options := c.Flags()
		for older, today := range olderOptions {
			old, usual := options.Lookup(older), options.Lookup(today[0])
			isCount := old != nil && old.Value.Type() == "int" // pool canary --rooms 10
			if old != nil && !isCount && (usual == nil || usual.Name != today[0]) {
				t.Errorf("%s has --%s; call it --%s", words, older, today[0])
			}
			if slices.Contains(today[1:], words) && (old == nil || old != usual) {
				t.Errorf("%s no longer accepts --%s for --%s", words, older, today[0])
			}
		}
		for _, name := range []string{"since", "until"} {
			if f := options.Lookup(name); f != nil && f.Name == name {
				if value, _ := pflag.UnquoteUsage(f); value != "TIME" {
					t.Errorf("%s --%s takes a %s, and elsewhere a TIME", words, name, value)
				}
			}
		}
	})
	for _, words := range []string{"feed prove", "log checkpoint"} {
		if f := find(testApp().root(), words).Flags().Lookup("since"); f == nil || f.Name != "since-checkpoint" {
			t.Errorf("%s no longer accepts --since for --since-checkpoint", words)
		}
	}
}

// A date includes its day in every --until. Microsoft's --end-date must never remove more than it did.
func TestUntilIncludesItsDay(t *testing.T) {
	want := map[string]string{"until": "2026-01-31T23:59:59.999999999Z", "end-date": "2026-01-31T00:00:00Z"}
	for _, v := range verbs.All() {
		for _, o := range v.Options {
			if got, err := o.Check("2026-01-31"); want[o.Name] != "" && (got != want[o.Name] || err != nil) {
				t.Errorf("%s --%s: %v, %v", v.Words, o.Name, got, err)
			}
		}
	}
}

// Durations that a node checks are in testdata/script/habits.txt.
func TestDurationsTakeDaysAndYears(t *testing.T) {
	eachCommand(t, func(c *cobra.Command, words string) {
		c.Flags().VisitAll(func(f *pflag.Flag) {
			for text, want := range map[string]string{"30d": "720h0m0s", "7y": "61368h0m0s"} {
				if f.Value.Type() == "duration" && (f.Value.Set(text) != nil || f.Value.String() != want) {
					t.Errorf("%s --%s %s is %s", words, f.Name, text, f.Value)
				}
			}
		})
	})
	for _, v := range verbs.All() {
		for _, o := range v.Options {
			for text, want := range map[string]uint64{"30": 30, "30d": 30, "7y": 2557, "100y": 36_525} {
				if got, err := o.Check(text); strings.HasSuffix(o.Key(), "days") && (got != want || err != nil) {
					t.Errorf("%s --%s %s: %v, %v", v.Words, o.Name, text, got, err)
				}
			}
		}
	}
}

func TestTyposGetSuggestions(t *testing.T) {
	suggests := func(err error, word string) bool {
		if err == nil {
			return false
		}
		_, hint, _ := strings.Cut(err.Error(), "did you mean ")
		return slices.Contains(strings.Split(strings.TrimSuffix(hint, "?"), " or "), word)
	}
	mistype := func(word string) string { return word[1:2] + word[:1] + word[2:] }
	eachCommand(t, func(c *cobra.Command, words string) {
		if c.HasParent() {
			if err := c.Parent().ValidateArgs([]string{mistype(c.Name())}); !suggests(err, c.Name()) {
				t.Errorf("%s: %v", words, err)
			}
		}
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			typo := "--" + f.Name + "q"
			if err := c.FlagErrorFunc()(c, c.ParseFlags([]string{typo})); !f.Hidden && !suggests(err, "--"+f.Name) {
				t.Errorf("%s %s: %v", words, typo, err)
			}
		})
	})
	for line, want := range map[string]string{
		"status":                      "did you mean pool status?",
		"hold add x":                  "did you mean set?",
		"room nwe x --category y":     `no command "nwe"; did you mean new?`,
		"log dump --start-date today": "did you mean --since?",
		"room set x --members bob":    "did you mean --members-add or --members-remove or --members-set?",
	} {
		if said := runWithoutPool(t, strings.Fields(line)...); !strings.Contains(said, want) {
			t.Errorf("%s: %s", line, said)
		}
	}
}

// Every command that calls the admin API gets its client from Shell.Client.
func TestFallingBackOnTheSandboxIsSaid(t *testing.T) {
	t.Parallel()
	home := "HOME=" + t.TempDir()
	dir, err := newApp(io.Discard, io.Discard, home).SandboxDir()
	if err != nil {
		t.Fatal(err)
	}
	create := []string{"pool", "init", "--nodes", "1", "--dir", dir}
	if code := newApp(io.Discard, io.Discard, home).run(t.Context(), create); code != 0 {
		t.Fatalf("pool init: exit code %d", code)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel() // no command gets as far as a connection
	warnings := func(args ...string) int {
		var stderr strings.Builder
		newApp(io.Discard, &stderr, home).run(ended, args)
		return strings.Count(stderr.String(), "using the sandbox in "+dir)
	}
	root := testApp().root()
	for _, v := range verbs.All() {
		example, _, _ := strings.Cut(find(root, v.Words).Example, "\n")
		args, _ := exampleArguments(example)
		readsFileFirst := slices.Contains(args, "--password-file") || slices.Contains(args, "--terms-file")
		if n := warnings(append(args, "--quiet")...); n != 1 && !readsFileFirst {
			t.Errorf("%s names the sandbox %d times", example, n)
		}
	}
	if warnings("room", "get", "--dir", dir) != 0 {
		t.Error("a sandbox that was chosen with --dir gets the warning")
	}
}
