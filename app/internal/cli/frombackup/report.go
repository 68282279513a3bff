package frombackup

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"parley/app/internal/backup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/doctor"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/past"
)

// Fields returns the result of a restore for --json.
func Fields(r backup.Restored, lost *adminapi.LostChanges) map[string]any {
	left := r.Settings.Left
	return map[string]any{
		"dir": r.Pool.Dir, "ca": r.Pool.CA(), "credentials": r.Pool.Token(),
		"last": r.Event, "at": r.At.String(), "chain": r.Chain, "state": past.Summary(r.State).State,
		"paused_feeds": append([]string{}, r.Feeds...), "unset_feeds": append([]string{}, r.Unset...),
		"closed": r.Closed, "trial": r.Trial, "deletion_paused": true,
		"shared_files": r.Files, "shared_missing": r.Lacking,
		"new_signing_key": r.NewKey, "erasure_waits_for": append([]string{}, r.Waiting...),
		"settings_carried": append([]string{}, r.Settings.Taken...), "settings_left": append([]string{}, left...),
		"timeline": r.Timeline, "id_floor": r.IDFloor, "archive_lag_categories": categoriesWithArchiveLag(r.State),
		"unsafe_secrets": r.Unsafe, "new_events": r.NewEvents, "erasure_left_to_nodes": r.NodesErase,
		"valid_tokens": append([]string{}, r.ValidTokens...), "lost": lost,
	}
}

// Headline says which pool was restored, and up to which event.
func Headline(r backup.Restored) string {
	return fmt.Sprintf("The pool %s as it was after event %d, at %s", r.State.PoolURI(), r.Event, r.At)
}

// SayNotes prints what a restore could not check, erase or bring back.
func SayNotes(sh *shell.Shell, r backup.Restored) {
	if len(r.Settings.Taken) > 0 {
		sh.Say("Settings carried over from the old pool: %s", strings.Join(r.Settings.Taken, ", "))
	}
	if r.AssumedKey != "" {
		sh.Say("NOTE: check that the old pool.vkey is %s. If it is not, restore again with the right --signing-key: "+
			"auditors would refuse the proofs of this pool", r.AssumedKey)
	}
	if r.NodesErase {
		sh.Say("NOTE: texts that were removed after the last run of --prepare may still be in the data. The nodes " +
			"erase them once they run and have reached the destinations of their backups and feeds")
	}
	if len(r.Waiting) > 0 {
		sh.Say("NOTE: the log may have texts that were removed, until these feeds have delivered the removal "+
			"or are removed: %s", strings.Join(r.Waiting, ", "))
		sh.Say("NOTE: %s", RefusedMailStays)
	}
	SayLacking(sh, r.Contents)
	for _, group := range r.Unsafe {
		sh.Say("NOTE: %s", group)
	}
	if r.LaterKeys {
		sh.Say("NOTE: the key file has a key that was not in use at the restored moment. If that key replaced a " +
			"stolen one, the revocation is lost: repeat it ('parley manual administer/security#revoke-a-stolen-key')")
	}
	if r.NewKey {
		sh.Say("NOTE: the key that signed checkpoints is missing, so no signature of it leads to the new one: "+
			"give auditors %s", filepath.Join(r.Pool.Dir, pooldir.VerifyFile))
	}
}

// SayLacking says how many shared files a backup does not have.
func SayLacking(sh *shell.Shell, contents backup.Contents) {
	if contents.Lacking > 0 {
		sh.Say("NOTE: the backup lacks %d files that users share. One of its .files archives is lost, "+
			"or the files were removed before the backup was made, or no node had them", contents.Lacking)
	}
}

// RefusedMailStays follows a list of the feeds for which erasures wait.
const RefusedMailStays = "if `parley feed list` shows refused mail for one of these feeds, " +
	"the texts of that mail stay until `parley feed release`, even after the feed has delivered their removal"

// LostChangesAdvice says how to end the pause of automatic deletion after a recovery.
const LostChangesAdvice = `Automatic deletion is paused. Repeat the later changes that still matter: legal holds, ` +
	`disabled accounts, rights, information barriers, and removals of messages
  List them from the old pool's jsonl archive:        parley log lost ARCHIVE
  Then see what is due, and end the pause:            parley pool resume --what-if, parley pool resume`

// CredentialAdvice says how to end the credentials that a recovery has brought back.
const CredentialAdvice = `  End the sign-ins and tokens of all users and bots:  parley user sign-out-all
  Revoke a token of an administrator:                 parley admin token get, parley admin token rm TOKEN
  Replace a password:                                 parley user set ADDRESS --password-file FILE
  Remove all second factors and recovery codes:       parley second-factor reset ADDRESS
    (recovery codes that were used since then are valid again)
  Repeat a later revocation of the pool's key:        parley pool key new, parley pool key rotate KEY --revoke`

// SayChecklist names what a restore leaves for the operator to do.
func SayChecklist(sh *shell.Shell, r backup.Restored, lost *adminapi.LostChanges, backupsScheduled bool) {
	sh.Say("%s", strings.Join(DescribeLost(lost), "\n"))
	if r.Trial {
		sayTrialChecklist(sh, r)
		return
	}
	sh.Say("Needs your attention once the pool runs (add --dir %s to each command):", r.Pool.Dir)
	if len(r.Feeds) > 0 {
		sh.Say("* Paused archive feeds: %s. Nothing is archived until you check where they write, and run: "+
			"parley feed resume FEED", strings.Join(r.Feeds, ", "))
		sh.Say("  The feeds can keep their directories: new files have %s in their names. "+
			"For a rehearsal, restore with --trial instead", event.TimelineTag(r.Timeline))
	}
	if len(r.Unset) > 0 {
		sh.Say("  NOTE: these feeds were set in the old nodes' configuration files, under feeds: %s. "+
			"Before you resume them, copy their settings to the files of all new nodes, and restart these",
			strings.Join(r.Unset, ", "))
	}
	if names := categoriesWithArchiveLag(r.State); len(names) > 0 {
		sh.Say("* These categories refuse posts while their feeds are behind (--archive-lag), so resume the feeds "+
			"first: %s", strings.Join(names, ", "))
	}
	if slices.Contains(r.Settings.Taken, "mail") {
		sh.Say("* Users get no mail until `parley pool resume`")
	}
	if !backupsScheduled {
		sh.Say("* No backup is scheduled. Add a `backup` section to the parley.yaml of each node")
	}
	if r.Prepared != "" {
		sh.Say("* Erasures reach the preparation in %s only while you run --prepare with the new pool's backups. "+
			"Otherwise remove it; the pool does not need it", r.Prepared)
	}
	sh.Say("* People's sign-ins, tokens, device passwords and password links have ended. "+
		"Passwords and second factors are as of %s", r.At)
	if len(r.ValidTokens) > 0 {
		sh.Say("* These tokens stay valid:\n    %s", strings.Join(r.ValidTokens, "\n    "))
	}
	if r.Closed {
		sh.Say("* The pool admits only people with a role and deletes nothing, until you run: parley pool resume")
	} else {
		sh.Say("* Users are served as soon as the pool runs, with their rights as of the backup (--closed=false). " +
			"The pool deletes nothing until you run: parley pool resume")
	}
	sh.Say("  That command compares again, and offers to apply the lost changes")
	sh.Say("New messages get ids above %d, so clients and archives cannot mistake them for lost ones", r.IDFloor)
}

func sayTrialChecklist(sh *shell.Shell, r backup.Restored) {
	sh.Say("%s", doctor.TrialNotice)
	sh.Say("* Add --dir %s to each command, or the command may reach production", r.Pool.Dir)
	if names := categoriesWithArchiveLag(r.State); len(names) > 0 {
		sh.Say("* These categories refuse posts until you set their --archive-lag to 0: %s", strings.Join(names, ", "))
	}
	if r.Closed {
		sh.Say("* The copy is closed: it admits only people with a role until `parley pool resume`")
	}
	sh.Say("* The copy has all messages, and the passwords and rights of %s. Delete it after the rehearsal", r.At)
}

// categoriesWithArchiveLag returns the names of the categories in which a paused feed blocks posts.
func categoriesWithArchiveLag(s *chat.State) []string {
	names := []string{}
	for category := range s.Categories() {
		if category.Info.ArchiveLag != 0 {
			names = append(names, category.Info.Name)
		}
	}
	return names
}
