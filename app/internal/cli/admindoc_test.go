package cli

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/app/internal/cli/manpage"
)

func testApp() *app {
	return newApp(io.Discard, io.Discard)
}

// find returns the command for some words.
func find(root *cobra.Command, words string) *cobra.Command {
	c, rest, err := root.Find(strings.Fields(words))
	if err != nil || len(rest) > 0 || c.HasSubCommands() {
		return nil
	}
	return c
}

// optionOf returns the replacement for a parameter of a cmdlet, or "".
func optionOf(c *cobra.Command, x *cmdlet, param string) string {
	if note := x.Notes[param]; note != "" {
		return note
	}
	name := kebab(param)
	switch {
	case name == "identity" && strings.Contains(c.Use, " "):
		return commonParams[param] + ", or --identity"
	case c.Flags().Lookup(name) != nil || c.InheritedFlags().Lookup(name) != nil:
		return "--" + name
	case c.Flags().Lookup(name+"-add") != nil:
		return fmt.Sprintf("--%[1]s-add, --%[1]s-remove, --%[1]s-set", name)
	}
	return commonParams[param]
}

// Every cmdlet of Microsoft's server has a verb, and every parameter has an option or a note that explains why there is none.
func TestCmdlets(t *testing.T) {
	root := testApp().root()
	for i := range cmdlets {
		x := &cmdlets[i]
		c := find(root, x.Verb)
		if c == nil {
			t.Errorf("%s: no verb %q", x.Name, x.Verb)
			continue
		}
		params := strings.Fields(x.Params)
		for _, p := range params {
			option := optionOf(c, x, p)
			if option == "" {
				t.Errorf("%s -%s: parley %s has no replacement for it", x.Name, p, x.Verb)
			}
			for _, word := range strings.FieldsFunc(option, func(r rune) bool { return strings.ContainsRune(" ,;:", r) }) {
				if name, ok := strings.CutPrefix(word, "--"); ok && c.Flags().Lookup(name) == nil && c.InheritedFlags().Lookup(name) == nil {
					t.Errorf("%s -%s: parley %s has no --%s", x.Name, p, x.Verb, name)
				}
			}
		}
		for p := range x.Notes {
			if !slices.Contains(params, p) {
				t.Errorf("%s: a note about -%s, which it does not have", x.Name, p)
			}
		}
	}
	if got := kebab("ChatContentExceedsMB") + kebab("UserUri") + kebab("Name"); got != "chat-content-exceeds-mbuser-uriname" {
		t.Error(got)
	}
}

// shareRow reports whether two cmdlets differ only in what they do to an object.
func shareRow(a, b cmdlet) bool {
	_, objectOfA, _ := strings.Cut(a.Name, "-")
	_, objectOfB, _ := strings.Cut(b.Name, "-")
	return objectOfA == objectOfB && a.Note == b.Note && strings.Fields(a.Verb)[0] == strings.Fields(b.Verb)[0]
}

func TestCmdletsPage(t *testing.T) {
	root := testApp().root()
	var b strings.Builder
	fmt.Fprint(&b, "## From cmdlet to command\n\n| Cmdlet | Command |\n|---|---|\n")
	for rest := cmdlets; len(rest) > 0; {
		first := rest[0]
		names, commands := literal(first.Name), literal("parley "+first.Verb)
		for rest = rest[1:]; len(rest) > 0 && shareRow(first, rest[0]); rest = rest[1:] {
			names += ", " + literal(rest[0].Name)
			commands += ", " + literal(strings.Fields(rest[0].Verb)[1])
		}
		if first.Note != "" {
			commands += ": " + first.Note
		}
		fmt.Fprint(&b, tableRow(names, commands))
	}
	fmt.Fprint(&b, "\n## From parameter to option\n\nParameters that are options of the same name in kebab case (`-ChatContentExceedsMB` is `--chat-content-exceeds-mb`) are not listed.\nA list `-X` is `--x-add`, `--x-remove` and `--x-set`.\n\n| Parameter of many cmdlets | Here |\n|---|---|\n")
	for _, p := range slices.Sorted(maps.Keys(commonParams)) {
		fmt.Fprintf(&b, "| `-%s` | %s |\n", p, commonParams[p])
	}
	var rows mergedRows
	for i := range cmdlets {
		x := &cmdlets[i]
		c := find(root, x.Verb)
		for _, p := range strings.Fields(x.Params) {
			option := optionOf(c, x, p)
			if option != "--"+kebab(p) && !strings.HasPrefix(option, "--"+kebab(p)+"-add") && (x.Notes[p] != "" || commonParams[p] == "") {
				rows.add(literal("-"+p), literal(x.Name), option)
			}
		}
	}
	generated(t, "commands.md", "cmdlets", b.String()+"\n"+tableHead("Parameter", "Cmdlets", "Here")+rows.String())
}

// Every verb and every option has a help text.
func TestHelp(t *testing.T) {
	err := manpage.Each(testApp().root(), func(c *cobra.Command) error {
		if c.Short == "" || strings.HasSuffix(c.Short, ".") {
			t.Errorf("%s: short help %q", c.CommandPath(), c.Short)
		}
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if f.Usage == "" {
				t.Errorf("%s --%s: no help", c.CommandPath(), f.Name)
			}
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// Manual pages always have the same bytes, and all options.
func TestManPages(t *testing.T) {
	dir := t.TempDir()
	var out, errs strings.Builder
	a := newApp(&out, &errs)
	if code := a.run(t.Context(), []string{"man", dir}); code != 0 || !strings.HasSuffix(out.String(), " pages in "+dir+"\n") {
		t.Fatalf("%d %s%s", code, out.String(), errs.String())
	}
	n := 0
	err := manpage.Each(testApp().root(), func(c *cobra.Command) error {
		n++
		b, err := os.ReadFile(filepath.Join(dir, manpage.Name(c)+".1"))
		if err != nil {
			return err
		}
		if !bytes.Equal(b, manpage.Page(c, statuses)) {
			t.Errorf("%s: the page differs each time", c.CommandPath())
		}
		for _, part := range []string{".TH \"", ".SH NAME\n", ".SH SYNOPSIS\n", ".SH DESCRIPTION\n"} {
			if !bytes.Contains(b, []byte(part)) {
				t.Errorf("%s: no %q", c.CommandPath(), part)
			}
		}
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden && !bytes.Contains(b, []byte(manpage.Roff("--"+f.Name)+`\fR`)) {
				t.Errorf("%s: the page does not have --%s", c.CommandPath(), f.Name)
			}
		})
		for l := range strings.Lines(string(b)) {
			if strings.HasPrefix(l, "'") || strings.HasPrefix(l, ".") && !slices.Contains([]string{"TH", "SH", "B", "BR", "TP", "PP"}, strings.Fields(l[1:])[0]) {
				t.Errorf("%s: the line %q would be read as a request", c.CommandPath(), l)
			}
		}
		return nil
	})
	if err != nil || n < 60 {
		t.Errorf("%d pages: %v", n, err)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != n {
		t.Errorf("%d files, %d verbs: %v", len(files), n, err)
	}
}

// There is a completion script for each shell, and it completes values and names.
func TestCompletion(t *testing.T) {
	complete := func(args ...string) string {
		var out, errs strings.Builder
		a := newApp(&out, &errs, "HOME="+t.TempDir())
		if code := a.run(t.Context(), args); code != 0 {
			t.Errorf("%v: %d %s", args, code, errs.String())
		}
		return out.String()
	}
	for shell, part := range map[string]string{"bash": "complete -o default -F __start_parley parley", "zsh": "#compdef parley", "fish": "complete -c parley"} {
		if s := complete("completion", shell); !strings.Contains(s, part) {
			t.Errorf("%s: %.200s", shell, s)
		}
	}
	for _, x := range []struct{ words, want string }{
		{"room set A --privacy ", "open closed secret"}, {"message rm A --match-clause ", "all or exact"}, {"data export x --level ", "all user category roomdirectory content"},
		{"room set A --members-a", "--members-add"}, {"admin tok", "token"}, {"room get ", ""}, // no pool, no names
	} {
		words := strings.Split(x.words, " ")
		var got []string
		for l := range strings.Lines(complete(append([]string{"__complete"}, words...)...)) {
			if name, _, _ := strings.Cut(strings.TrimSpace(l), "\t"); !strings.HasPrefix(name, ":") && name != "" {
				got = append(got, name)
			}
		}
		if strings.Join(got, " ") != x.want {
			t.Errorf("%q: %q, want %q", x.words, got, x.want)
		}
	}
}
