package cli

import (
	"cmp"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/verbs"
	"parley/app/internal/config"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/suite"
)

// The tests of this file give every option of every command an empty value, and two values. They take the commands and
// their options from the real tree, and tell a removal by its help or its request, not by what the parser believes.

// emptyValues are what a shell makes of "$A", "$A $B" and "$A,$B" if the variables are not set.
var emptyValues = []string{"", " ", ","}

// losesData matches the short help of a command that can remove something, or that leaves something behind for good.
var losesData = regexp.MustCompile(`^(Remove|Purge|Erase|Delete|Prune|Release|Revoke|End|Undo|Decline)\b|` +
	`^Back up|from a backup`)

// mayBeEmpty are the options of removals that choose nothing.
var mayBeEmpty = []string{"reason", "purpose", "request-id", "replace-message"}

func tableVerb(words string) *verbs.Verb {
	all := verbs.All()
	if i := slices.IndexFunc(all, func(v verbs.Verb) bool { return v.Words == words }); i >= 0 {
		return &all[i]
	}
	return nil
}

// twoValues returns two different values that an option accepts.
func twoValues(words string, f *pflag.Flag) (first, second string) {
	if v := tableVerb(words); v != nil {
		for _, o := range v.Options {
			switch {
			case o.Name != f.Name:
			case o.Values != nil:
				return o.Values[0], o.Values[1]
			case o.Kind == verbs.Time, o.Kind == verbs.End:
				return "2026-01-01", "2026-01-02"
			}
		}
	}
	placeholder, _ := pflag.UnquoteUsage(f)
	switch {
	case f.Value.Type() == "bool":
		return "false", "true"
	case f.Value.Type() == "duration":
		return "71s", "72s"
	case placeholder == "KINDS":
		return "posted", "joined"
	case strings.Contains(placeholder, "="):
		return "a=71", "b=72"
	}
	return "71", "72"
}

// parser runs command lines in a tree whose commands do nothing.
type parser struct {
	t    *testing.T
	app  *app
	root *cobra.Command
	said strings.Builder
}

// eachOption visits every option of every command, also the inherited ones. change may add commands.
func eachOption(t *testing.T, change func(root *cobra.Command),
	visit func(p *parser, c *cobra.Command, words string, f *pflag.Flag),
) {
	p := &parser{t: t}
	p.app = newApp(io.Discard, &p.said)
	p.root = p.app.root()
	change(p.root)
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		for _, sub := range c.Commands() {
			walk(sub)
		}
		if c.HasSubCommands() {
			return
		}
		c.Args, c.Run, c.RunE = cobra.ArbitraryArgs, nil, func(*cobra.Command, []string) error { return nil }
		var options []*pflag.Flag
		for _, set := range []*pflag.FlagSet{c.LocalFlags(), c.InheritedFlags()} {
			set.VisitAll(func(f *pflag.Flag) { options = append(options, f) })
		}
		for _, f := range options {
			if f.Name != "help" {
				visit(p, c, strings.TrimPrefix(c.CommandPath(), "parley "), f)
			}
		}
	}
	walk(p.root)
}

func newParser(t *testing.T) (p *parser) {
	eachOption(t, func(*cobra.Command) {}, func(visited *parser, _ *cobra.Command, _ string, _ *pflag.Flag) {
		p = visited
	})
	return p
}

func (p *parser) run(c *cobra.Command, args ...string) (code int, said string) {
	p.said.Reset()
	c.Flags().VisitAll(func(f *pflag.Flag) { f.Changed = false })
	line := append(strings.Fields(c.CommandPath())[1:], args...)
	return p.app.Execute(p.t.Context(), line, func() *cobra.Command { return p.root }), p.said.String()
}

// addNewcomer adds a command such as a later version may have, of which no table knows.
func addNewcomer(root *cobra.Command) {
	c := &cobra.Command{Use: "shred", Short: "Erase what the options select"}
	c.Flags().String("owner", "", "only of this `PERSON`")
	c.Flags().StringArray("shelf", nil, "only on this `SHELF`")
	c.Flags().Bool("what-if", false, "change nothing")
	root.AddCommand(c)
}

func TestNoEmptyOptionWidensARemoval(t *testing.T) {
	removals := map[string]bool{}
	eachOption(t, addNewcomer, func(p *parser, c *cobra.Command, words string, f *pflag.Flag) {
		removes := losesData.MatchString(c.Short) || words == "init" || words == "pool recover" ||
			words == "pool rejoin"
		removals[words] = removes
		for _, empty := range emptyValues {
			code, said := p.run(c, "--"+f.Name+"="+empty)
			refused := code == shell.ExitUsage && strings.Contains(said, "--"+f.Name) && strings.Count(said, "\n") == 1
			switch {
			case refused:
			case code != 0:
				t.Errorf("%s --%s=%q: exit code %d: %s", words, f.Name, empty, code, said)
			case f.Value.Type() == "bool":
				t.Errorf("%s --%s=%q is taken for true or false", words, f.Name, empty)
			case removes && !slices.Contains(mayBeEmpty, f.Name):
				t.Errorf("%s --%s=%q is accepted", words, f.Name, empty)
			}
		}
		if code, said := p.run(c, ""); code != shell.ExitUsage && removes {
			t.Errorf("%s takes an empty argument: %s", words, said)
		}
		if f.NoOptDefVal == "" && c.Flags().Lookup("what-if") != nil { // as after --reason $EMPTY
			if code, _ := p.run(c, "--"+f.Name, "--what-if"); code != shell.ExitUsage {
				t.Errorf("%s --%s takes --what-if for its value", words, f.Name)
			}
		}
	})
	for _, words := range []string{"message rm", "user sign-out", "backup restore", "backup create", "shred"} {
		if !removals[words] {
			t.Errorf("%s was not tested as a removal", words)
		}
	}
}

func TestEmptyOptionChoosesNoDefaultPool(t *testing.T) {
	eachOption(t, func(*cobra.Command) {}, func(p *parser, c *cobra.Command, words string, f *pflag.Flag) {
		if c.Root().PersistentFlags().Lookup(f.Name) != f {
			return
		}
		if code, said := p.run(c, "--"+f.Name+"="); code != shell.ExitUsage {
			t.Errorf(`%s --%s "": exit code %d: %s`, words, f.Name, code, said)
		}
	})
}

func TestEmptyOptionsStillClearSettingsAndFilters(t *testing.T) {
	eachOption(t, func(*cobra.Command) {}, func(p *parser, c *cobra.Command, words string, f *pflag.Flag) {
		v := tableVerb(words)
		setsOrShows := v != nil && (!v.Changes() || v.Name() == "set" || v.Name() == "new") || config.IsKeyFlag(f)
		isGlobal := c.Root().PersistentFlags().Lookup(f.Name) == f
		isCustodians := words == "hold set" && f.Name == "user"
		if isGlobal || isCustodians || f.Value.Type() == "bool" || !setsOrShows && !shell.ExplainsEmpty(f.Usage) {
			return
		}
		if code, said := p.run(c, "--"+f.Name, ""); code != 0 || said != "" {
			t.Errorf(`%s --%s "": exit code %d: %s`, words, f.Name, code, said)
		}
	})
}

func TestValuesThatLookLikeOptions(t *testing.T) {
	p := newParser(t)
	for _, c := range []struct {
		words   string
		args    []string
		refusal string
	}{
		{"message search", []string{"--filter", "--json"}, "--filter has no value before --json"},
		{"case export", []string{"--purpose", "--selected-only"}, "write --purpose=--selected-only"},
		{"case export", []string{"--purpose=--selected-only"}, ""},
		{"room set", []string{"Desk", "--topic", "--force=true is banned"}, "--topic has no value before --force"},
		{"room set", []string{"Desk", "--topic", "-- closed --"}, ""},
		{"message rm", []string{"Desk", "--filter", "--token=abc", "--replace-message", "--removed--"}, ""},
		{"message search", []string{"--", "--filter", "--json"}, ""},
	} {
		code, said := p.run(find(p.root, c.words), c.args...)
		if (code == 0) != (c.refusal == "") || !strings.Contains(said, c.refusal) || code == 0 && said != "" {
			t.Errorf("%s %q: exit code %d: %s", c.words, c.args, code, said)
		}
	}
	if code, _ := p.run(find(p.root, "message rm"), "Desk", "--reason", "--user=bob"); code != shell.ExitUsage {
		t.Error("a removal takes its selector for the reason")
	}
}

func TestEmptyValueWithoutAMeaningIsRefused(t *testing.T) {
	p := newParser(t)
	for _, line := range [][]string{
		{"pool transfer", ""}, {"case export", "--user", ""}, {"log dump", "--room", ""}, {"init", "--restore", ""},
	} {
		code, said := p.run(find(p.root, line[0]), line[1:]...)
		if code != shell.ExitUsage || !strings.Contains(said, "is empty") {
			t.Errorf("%q: exit code %d: %s", line, code, said)
		}
	}
}

func TestNoRepeatedOptionLosesAValue(t *testing.T) {
	eachOption(t, addNewcomer, func(p *parser, c *cobra.Command, words string, f *pflag.Flag) {
		first, second := twoValues(words, f)
		names := []string{f.Name}
		for older, today := range olderOptions {
			if today[0] == f.Name && c.Flags().Lookup(older) == f {
				names = append(names, older)
			}
		}
		for _, name := range names {
			code, said := p.run(c, "--"+name+"="+first, "--"+f.Name+"="+second)
			kept := f.Value.String()
			addsUp := strings.Contains(kept, first) && strings.Contains(kept, second)
			isRefused := code == shell.ExitUsage && strings.Contains(said, "--"+f.Name+" takes one value")
			if addsUp == isRefused || addsUp && code != 0 {
				t.Errorf("%s --%s --%s: exit code %d, value %q: %s", words, name, f.Name, code, kept, said)
			}
		}
	})
}

// recorder is a node that notes the requests that it gets, and refuses them.
type recorder struct {
	t        *testing.T
	dir, url string
	mu       sync.Mutex
	requests strings.Builder
}

func newRecorder(t *testing.T) *recorder {
	r := &recorder{t: t, dir: t.TempDir()}
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		body, err := io.ReadAll(req.Body)
		r.mu.Lock()
		defer r.mu.Unlock()
		fmt.Fprintln(&r.requests, req.Method, strings.TrimPrefix(req.RequestURI, adminapi.Prefix), string(body), err)
		switch req.Method + " " + strings.TrimPrefix(req.RequestURI, adminapi.Prefix) { // what commands read first
		case "GET /self":
			fmt.Fprint(w, `{"format":"0.8"}`)
			return
		case "GET /holds/x":
			fmt.Fprint(w, `{}`)
			return
		}
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusBadRequest)
		fmt.Fprint(w, `{"status":400,"code":"invalid","detail":"noted"}`)
	}))
	t.Cleanup(server.Close)
	r.url = server.URL
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	for name, content := range map[string][]byte{"token": []byte("x"), "ca.pem": ca} {
		if err := os.WriteFile(filepath.Join(r.dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return r
}

// secretOfToken differs in each request for a new token.
var secretOfToken = regexp.MustCompile(`"sha256":"\w+"`)

// sent returns the requests of a command that is given an option with some values.
func (r *recorder) sent(c *cobra.Command, words string, f *pflag.Flag, values ...string) string {
	args := append(strings.Fields(words), "--server", r.url, "--credentials", filepath.Join(r.dir, "token"))
	out := r.t.TempDir()
	for _, arg := range requiredArguments(c, words, f) {
		args = append(args, strings.Replace(arg, "@", out+"/", 1))
	}
	for _, value := range values {
		args = append(args, "--"+f.Name+"="+value)
	}
	newApp(io.Discard, io.Discard, "HOME="+r.dir).run(r.t.Context(), args)
	r.mu.Lock()
	defer r.mu.Unlock()
	defer r.requests.Reset()
	return secretOfToken.ReplaceAllString(r.requests.String(), "")
}

// requiredArguments returns what a command needs besides one option to send a request.
func requiredArguments(c *cobra.Command, words string, tested *pflag.Flag) (args []string) {
	v := tableVerb(words)
	if v == nil {
		return strings.Fields(cmp.Or(verbArguments[words], strings.Repeat("x ", len(strings.Fields(c.Use))-1)))
	}
	if v.Arg != verbs.Nothing && v.Arg != verbs.OneOrAll && tested.Name != v.ArgFlag {
		args = append(args, "x")
	}
	for _, o := range v.Options {
		isChoice := func(names []string) bool { return names[0] == o.Name && !slices.Contains(names, tested.Name) }
		if o.Name != tested.Name && (o.Required || slices.ContainsFunc(v.OneOf, isChoice)) {
			value, _ := twoValues(words, c.Flags().Lookup(o.Name))
			args = append(args, "--"+o.Name, value)
		}
	}
	return args
}

// What the parser has collected must also reach the node: from repeated options, and from one list.
func TestEveryValueOfAListReachesTheNode(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	node, reached := newRecorder(t), 0
	eachOption(t, func(*cobra.Command) {}, func(p *parser, c *cobra.Command, words string, f *pflag.Flag) {
		first, second := twoValues(words, f)
		_, said := p.run(c, "--"+f.Name+"="+first, "--"+f.Name+"="+second)
		if said != "" || withoutAPI[words] != "" || f.Name == "data" {
			return
		}
		one, other := node.sent(c, words, f, first), node.sent(c, words, f, second)
		if one == other && tableVerb(words) == nil { // the command uses the option itself
			return
		}
		reached++
		both := node.sent(c, words, f, first, second)
		if both == one || both == other {
			t.Errorf("%s --%s %s --%[2]s %[4]s sends %q", words, f.Name, first, second, both)
		}
		isPair := strings.Contains(first, "=")
		list := node.sent(c, words, f, first+","+second)
		if !isPair && list != both && !strings.Contains(list, first+"%2C"+second) { // the node splits names
			t.Errorf("%s --%s %s,%s sends %q, and repeated %q", words, f.Name, first, second, list, both)
		}
	})
	if reached < 50 {
		t.Errorf("only %d options were followed to the node", reached)
	}
}

// These select among many. An option with such a name that takes one value must say here why.
func TestSelectorsAddUp(t *testing.T) {
	selectors := []string{"room", "user", "category", "id", "group", "kind", "member", "member-of", "manager"}
	aboutOne := regexp.MustCompile(`^(room (new|set|why)|eligible|message (context|readers)|` +
		`hold (mark|unmark)|bot (new|token)|wall (cross|approve|end)|sip trace)$`)
	eachOption(t, func(*cobra.Command) {}, func(p *parser, c *cobra.Command, words string, f *pflag.Flag) {
		if slices.Contains(selectors, f.Name) && !aboutOne.MatchString(words) {
			if _, said := p.run(c, "--"+f.Name+"=71", "--"+f.Name+"=72"); said != "" {
				t.Errorf("%s: %s", words, said)
			}
		}
	})
}
