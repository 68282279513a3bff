package shell

import (
	"strings"

	"github.com/spf13/cobra"
)

// sections are the headings of `parley --help`, with their commands in the order in which they are shown.
var sections = []struct{ title, commands string }{
	{"Start here", "sandbox init manual"},
	{"Rooms and messages", "room category message addin eligible"},
	{"Users and access", "user bot group ou directory policy admin token second-factor device-password"},
	{"Compliance", "retention hold case feed wall content-policy supervision review approval log compliance"},
	{"Running servers", "serve doctor pool config backup destination data endpoint sip projection drill test"},
	{"About the program", "version help man completion"},
}

// overview returns the commands and options of the root. Cobra's groups would sort each section by alphabet.
func overview(root *cobra.Command) string {
	text := ""
	for _, section := range sections {
		text += "\n" + section.title + ":\n"
		for name := range strings.FieldsSeq(section.commands) {
			if c := subcommand(root, name); c != nil {
				text += commandRow(c)
			}
		}
	}
	return text + "\nOptions:\n" + root.LocalFlags().FlagUsagesWrapped(helpWidth) +
		"\n`parley COMMAND --help` shows the options of a command, and an example.\n"
}
