package cli

import (
	"fmt"
	"io"
	"path"
	"strings"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/manual"
	"parley/internal/text/typos"
)

func (a *app) manualCmd() *cobra.Command {
	return &cobra.Command{
		Use:   "manual [PAGE]",
		Short: "Print a page of the manual, or list the pages",
		Example: "  parley manual\n  parley manual start/single-server\n" +
			"  parley manual operate/troubleshooting#free-a-full-disk",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeManualPage,
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return a.listManual()
			}
			return a.printManualPage(args[0])
		},
	}
}

func (a *app) listManual() error {
	type row struct {
		Chapter string `json:"chapter"`
		Page    string `json:"page"`
		Title   string `json:"title"`
	}
	var rows []row
	var list strings.Builder
	for _, chapter := range manual.Contents() {
		fmt.Fprintf(&list, "%s\n", chapter.Title)
		for _, entry := range chapter.Entries {
			rows = append(rows, row{chapter.Title, entry.Page.Name, entry.Title})
			fmt.Fprintf(&list, "  %-40s %s\n", entry.Page.Name, entry.Title)
		}
	}
	if a.JSON {
		return shell.EmitAll(&a.Shell, rows)
	}
	_, err := io.WriteString(a.Stdout, list.String())
	return err
}

func (a *app) printManualPage(pointer string) error {
	name, _, _ := strings.Cut(pointer, "#")
	found := manual.Find(pointer)
	if len(found) == 0 {
		return shell.Usagef("manual: there is no page %q; 'parley manual' lists the pages%s",
			name, typos.DidYouMean(similarPages(name)))
	}
	if len(found) > 1 {
		var names []string
		for _, match := range found {
			names = append(names, match.Page.Name)
		}
		return shell.Usagef("manual: %q can mean %s", name, strings.Join(names, " or "))
	}
	page, anchor := found[0].Page, found[0].Anchor
	markdown, ok := page.Markdown(anchor)
	if !ok {
		return shell.Usagef("manual: the page %s has no section %q", page.Name, anchor)
	}
	if a.JSON {
		return a.Emit(map[string]string{"page": page.Name, "title": page.Title(), "markdown": markdown})
	}
	_, err := io.WriteString(a.Stdout, markdown)
	return err
}

// similarPages returns the pages that a mistyped name may mean.
func similarPages(typed string) []string {
	var names []string
	for _, chapter := range manual.Contents() {
		for _, entry := range chapter.Entries {
			names = append(names, entry.Page.Name, path.Base(entry.Page.Name))
		}
	}
	return typos.Closest(typed, names)
}

func completeManualPage(_ *cobra.Command, args []string, _ string) (pages []string, _ cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	for _, chapter := range manual.Contents() {
		for _, entry := range chapter.Entries {
			pages = append(pages, cobra.CompletionWithDesc(entry.Page.Name, entry.Title))
		}
	}
	return pages, cobra.ShellCompDirectiveNoFileComp
}
