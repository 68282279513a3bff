package setup

import (
	"fmt"
	"regexp"
	"strings"

	"parley/app/internal/cli/shell"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/storage/destination"
	"parley/internal/text/plain"
)

// Result is what the command prints with --json.
type Result struct {
	Dir          string   `json:"dir"`
	Config       string   `json:"config"`
	CA           string   `json:"ca"`
	Credentials  string   `json:"credentials"`
	BackupDir    string   `json:"backup_dir"`
	ArchiveDir   string   `json:"archive_dir"`
	URL          string   `json:"url"`
	Start        string   `json:"start"` // a command line for a shell
	Admin        string   `json:"admin"`
	PasswordLink string   `json:"password_link"`
	LinkExpires  string   `json:"link_expires"`
	ToDo         []string `json:"to_do"`

	KeepAtLeastDays uint64 `json:"keep_at_least_days,omitempty"`
}

// report prints what was created, what remains to do, and how to begin.
func (p *plan) report(sh *shell.Shell, link adminapi.PasswordLink) error {
	r := Result{Dir: p.dir, Config: p.file(pooldir.ConfigFile), CA: p.file(pooldir.CAFile),
		Credentials: p.file(pooldir.TokenFile), BackupDir: p.backupDir, ArchiveDir: p.archiveDir,
		URL: p.pool.Server.PublicURL, Start: p.startCommand(), Admin: link.User.Address(),
		PasswordLink: link.Link, LinkExpires: link.Expires, ToDo: p.remainingSteps(), KeepAtLeastDays: p.keepDays}
	if sh.JSON {
		return sh.Emit(r)
	}
	sh.Say("Address        %s", r.URL)
	sh.Say("Configuration  %s", r.Config)
	sh.Say("Administrator  %s", r.Admin)
	sh.Say("Category       %s: everybody can create rooms, share files and send direct messages", categoryName)
	sh.Say("Room           %s, with everybody in it", roomName)
	sh.Say("Archive        %s, with all messages and files", r.ArchiveDir)
	sh.Say("Backups        %s, hourly and encrypted", r.BackupDir)
	if p.keepDays > 0 {
		sh.Say("Retention      at least %s, for direct messages and new categories too", plain.Count(p.keepDays, "day"))
		sh.Say("Second factor  required for roles: the console asks %s to enrol one", r.Admin)
	}
	if p.pool.NoSIP {
		sh.Say("SIP            off: people chat in the web client")
	}
	p.notifications.say(sh)
	sayNextSteps(sh, r.ToDo, r.Start)
	sh.Say("\nThen open this link to choose the password of %s. It works once, within 7 days:", r.Admin)
	sh.Say("  %s", r.PasswordLink)
	return nil
}

func sayNextSteps(sh *shell.Shell, toDo []string, start string) {
	sh.Say("\nBefore you go live:")
	for _, step := range toDo {
		sh.Say("  * %s", step)
	}
	sh.Say("\nStart the server:\n  %s", start)
}

func (p *plan) startCommand() string {
	if p.isService() && p.trial { // a forgotten copy must not return at each boot
		return "systemctl start parley"
	}
	if p.isService() {
		return "systemctl enable --now parley"
	}
	return "parley serve --config " + quote(p.file(pooldir.ConfigFile))
}

// remainingSteps returns what the command cannot do for the administrator.
func (p *plan) remainingSteps() (steps []string) {
	add := func(format string, args ...any) { steps = append(steps, fmt.Sprintf(format, args...)) }
	switch {
	case p.pool.Server.ACME.Directory != "":
		add("Let the ACME CA reach %s on port 443, which must lead to this server. "+
			"The server orders its certificate when it starts.", p.host)
	case p.certFile != "":
		add("When you renew the certificate, replace its copy and that of the key, and keep their owner: %s.",
			p.file("public-*.pem"))
	default:
		add("Import %s into browsers as a trusted certificate authority.", p.file(pooldir.CAFile))
	}
	add("Open TCP port %s in the firewall.", p.pool.HTTPSPort())
	add("Copy %s to a safe place on another machine. Nobody can restore a backup without it.",
		p.file(pooldir.PassphraseFile))
	for _, dir := range p.destinations() {
		switch {
		case !p.isOnDataDisk(dir):
		case dir == p.archiveDir && p.keepDays > 0: // doctor cannot see a copy
			add("Add an archive feed to a share or to WORM storage. %s is on the same disk as the data.", dir)
		default:
			add("Copy %s to another machine regularly. It is on the same disk as the data.", dir)
		}
		steps = append(steps, p.stepsToAllowWriting(dir)...)
	}
	steps = append(steps, p.notifications.remainingSteps()...)
	if p.keepDays > 0 {
		add("Appoint a second administrator, and turn on four-eyes approval: parley manual compliance/four-eyes")
	}
	add("Check the running server: parley doctor --dir %s", quote(p.dir))
	return steps
}

// stepsToAllowWriting returns what the systemd unit needs so that the service can write to a directory.
func (p *plan) stepsToAllowWriting(dir string) []string {
	if !p.isService() || serviceMayWrite(dir) {
		return nil
	}
	return []string{fmt.Sprintf("Before the start, run `systemctl edit parley`, "+
		"and add ReadWritePaths=%s under [Service].", quote(dir))}
}

// isOnDataDisk reports whether a directory is on the file system of the data.
func (p *plan) isOnDataDisk(dir string) bool {
	shares := true // after an error, that is the cautious answer
	_ = p.account.run(func() error {
		shares = destination.Place{Dir: dir}.SharesDiskWith(p.dataDir)
		return nil
	})
	return shares
}

var plainWord = regexp.MustCompile(`^[\w/.+-]+$`)

// quote returns a path as one word for a shell.
func quote(path string) string {
	if plainWord.MatchString(path) {
		return path
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}
