package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
)

// releasedEmptyOptions has the commands outside the table of verbs that were released with options that may be empty.
// A command that removes nothing has no list, which means all its options. A new command needs no row.
var releasedEmptyOptions = map[string]string{
	"serve": "", "config check": "", "doctor": "", "test message": "", "drill run": "", "drill verify": "",
	"log dump": "", "log tail": "", "log state": "", "log verify": "", "log checkpoint": "",
	"case export": "", "wall prove": "", "feed prove": "", "feed replay": "", "feed set": "",
	"data export": "", "data import": "", "data convert": "", "user import": "", "group import": "", "ou import": "",
	"directory sync": "", "admin token new": "", "backup verify": "",
	"pool init": "", "pool add": "", "pool renew": "", "pool canary": "", "pool key new": "",

	"backup create":  "full-every passphrase-file signing-key",
	"backup restore": "at passphrase-file identity signing-key",
	"init": "domain admin cert key acme-directory acme-email backup-dir archive-dir " +
		"restore at passphrase-file identity signing-key",
}

// otherRemovals has the commands outside the table of verbs that remove something, and the option that makes them.
var otherRemovals = map[string]string{
	"feed rm": "", "feed release": "", "feed retire": "", "pool resume": "", "pool recover": "", "pool remove": "",
	"user erase": "", "pool rejoin": "", "backup create": "keep",
}

// allowReleasedEmptyOptions keeps scripts working that give these commands a variable that may be empty.
func (a *app) allowReleasedEmptyOptions(root *cobra.Command) {
	for words, options := range releasedEmptyOptions {
		cmd, _, err := root.Find(strings.Fields(words))
		a.Must(err)
		shell.AllowEmpty(cmd, strings.Fields(options)...)
	}
	for words, when := range otherRemovals {
		cmd, _, err := root.Find(strings.Fields(words))
		a.Must(err)
		shell.MarkRemoval(cmd, when)
	}
}
