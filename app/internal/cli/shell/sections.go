package shell

import (
	"strings"

	"github.com/spf13/cobra"
)

// sections are the headings of the help, with their commands in the order in which they are shown. The first help
// screen has the commands of a first month, and `parley help all` has the others too.
var sections = []struct{ title, first, others string }{
	{"Start here", "sandbox init manual", ""},
	{"Rooms and messages", "room category message", "addin eligible"},
	{"Users and access", "user group directory admin bot", "ou policy token second-factor device-password"},
	{"Compliance", "retention hold case feed log", "wall content-policy supervision review approval notice compliance"},
	{"Running servers", "doctor backup data pool", "serve config destination endpoint sip projection drill test"},
	{"About the program", "", "version help man completion powershell"},
}

// allTopic is the argument of `parley help` that lists all commands.
const allTopic = "all"

// overview returns the commands and options of the root. Cobra's groups would sort each section by alphabet.
func overview(root *cobra.Command, all bool) string {
	text := ""
	for _, section := range sections {
		names := strings.Fields(section.first)
		if all {
			names = append(names, strings.Fields(section.others)...)
		}
		if len(names) > 0 {
			text += "\n" + section.title + ":\n"
		}
		for _, name := range names {
			if c := subcommand(root, name); c != nil {
				text += commandRow(c)
			}
		}
	}
	text += "\nOptions:\n" + root.LocalFlags().FlagUsagesWrapped(helpWidth) + "\n"
	if !all {
		text += "`parley help all` lists all commands, such as those for information barriers and supervision.\n"
	}
	return text + "`parley COMMAND --help` shows the options of a command, and an example.\n"
}
