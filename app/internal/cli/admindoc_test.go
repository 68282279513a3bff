package cli

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/app/internal/cli/manpage"
	"parley/app/internal/cli/powershell"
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

// The manual names the command for each cmdlet. Cmdlets for one type of object share a row.
func TestCmdletsPage(t *testing.T) {
	root := testApp().root()
	var nouns []string
	actions, commands := map[string][]string{}, map[string][]string{}
	for _, c := range powershell.Cmdlets {
		if find(root, c.Command) == nil {
			t.Errorf("%s: there is no command %q", c.Name, c.Command)
		}
		action, noun, _ := strings.Cut(c.Name, "-")
		command := c.Command[strings.LastIndex(c.Command, " ")+1:]
		if actions[noun] == nil || noun == "CsPersistentChatMessage" {
			command = "parley " + c.Command
		}
		if actions[noun] == nil {
			nouns = append(nouns, noun)
		}
		actions[noun], commands[noun] = append(actions[noun], action), append(commands[noun], literal(command))
	}
	table := tableHead("Noun", "Cmdlets", "Commands")
	for _, noun := range nouns {
		table += tableRow(literal(noun), strings.Join(actions[noun], ", "), strings.Join(commands[noun], ", "))
	}
	generated(t, "commands.md", "cmdlets", table)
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
