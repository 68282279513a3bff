package frombackup

import (
	"fmt"
	"slices"
	"strings"

	"parley/app/internal/backup"
)

// SettingsToDo returns what the operator must do about the old pool's settings before the new pool starts. where names
// the new configuration files.
func SettingsToDo(r backup.Restored, where string) (steps []string) {
	s := r.Settings
	if s.From == "" {
		return []string{"This backup contains no configuration. If you had changed the old parley.yaml, " +
			"copy those settings into " + where + ". Also copy the files that they name."}
	}
	if len(s.Left) > 0 {
		advice := "Complete them in " + where + ", where they are comments."
		if r.Trial {
			advice = "They are comments in " + where + ". Complete only those that you want to try: " +
				"a trial copy ignores the ones for backups, archives and mail."
		}
		steps = append(steps, fmt.Sprintf("These settings were NOT carried over, because they need files, secrets or "+
			"services of the old pool: %s. %s", strings.Join(s.Left, ", "), advice))
	}
	if s.AcceptsSIP {
		steps = append(steps, "The listeners (section listen) were NOT carried over, so SIP ports are open. "+
			"If the old pool had no SIP, remove listen.sip and listen.sips from "+where+". "+
			"If clients on other machines use SIP without TLS, set listen.sip there.")
	}
	if slices.Contains(s.Taken, "oidc.only") {
		steps = append(steps, "oidc.only stays in force, so no person can sign in until you complete the section oidc "+
			"in "+where+". If you remove the key instead, the passwords and tokens of leavers work again.")
	}
	for _, d := range s.Differences {
		steps = append(steps, fmt.Sprintf("The old nodes differed: %s. The restore went by %s; check that in %s.",
			d, s.From, where))
	}
	return steps
}
