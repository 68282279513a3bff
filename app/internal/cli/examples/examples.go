// Package examples has the examples that --help and the manual pages show for the commands of parley.
package examples

import (
	"cmp"
	_ "embed"
	"strings"

	"github.com/spf13/cobra"
)

// all has one command line in each line. A command's examples are the lines that begin with its words.
//
//go:embed examples.txt
var all string

// Add gives the commands below c their examples, after those that a command has in its own definition.
func Add(c *cobra.Command) { add(c, strings.Split(all, "\n")) }

// add looks for the examples of c among those of its group.
func add(c *cobra.Command, groupLines []string) {
	words := c.CommandPath()
	var lines []string
	for _, line := range groupLines {
		if rest, ok := strings.CutPrefix(line, words); ok && (rest == "" || rest[0] == ' ') {
			lines = append(lines, line)
		}
	}
	for _, sub := range c.Commands() {
		add(sub, lines)
	}
	if c.HasSubCommands() {
		c.Example = cmp.Or(c.Example, typicalExample(c))
		return
	}
	for _, line := range lines {
		c.Example = strings.TrimPrefix(c.Example+"\n  "+line, "\n")
	}
}

// typicalExample returns one example of a group's commands, if possible of a command that most readers need.
func typicalExample(group *cobra.Command) string {
	byName := map[string]string{}
	for _, sub := range group.Commands() {
		byName[sub.Name()], _, _ = strings.Cut(sub.Example, "\n")
	}
	first := byName[group.Commands()[0].Name()]
	return cmp.Or(byName["new"], byName["status"], byName["set"], byName["list"], byName["find"],
		byName["get"], first)
}
