package setup

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/app/internal/cli/frombackup"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
)

const letsEncrypt = "https://acme-v02.api.letsencrypt.org/directory"

// options are the options of the command, as they were typed.
type options struct {
	dir, host, domain, admin string
	certFile, keyFile        string
	acme                     bool
	acmeDirectory, acmeEmail string
	backupDir, archiveDir    string
	basePort, httpsPort      int
	noSIP, plainSIP          bool
	regulation               regulation
	source                   string // the backup of --restore
	restore                  frombackup.RestoreOptions
	notifications            notifications
	setAside                 bool
	nodeDir                  string

	// The rest is set only with --set-aside or --node-dir.
	typed           map[string]bool // the names of the options that were given
	line            string          // these options with their values
	dataDir         string          // of the old server
	carriesSettings bool            // the old server has a configuration, which replaces the defaults
}

func (o *options) addTo(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&o.source, "restore", "", "take the data from the `BACKUP` in this directory or bucket")
	o.restore.AddTo(cmd)
	f.BoolVar(&o.setAside, "set-aside", false,
		"replace the stopped server in --dir: keep its settings, and move its keys and data into subdirectories")
	f.StringVar(&o.nodeDir, "node-dir", "",
		"install the node in this `DIR`, such as new/n2, which 'parley backup restore' has written")
	f.StringVar(&o.host, "host", "", "the DNS `NAME` or IP address that people will open")
	f.StringVar(&o.domain, "domain", "", "the `DOMAIN` after the @ in user addresses; it is permanent")
	f.StringVar(&o.admin, "admin", "", "`ADDRESS` of the first administrator, with or without the domain")
	f.StringVar(&o.certFile, "cert", "", "`FILE` with your certificate for --host and its chain; it is copied")
	f.StringVar(&o.keyFile, "key", "", "`FILE` with the private key, if --cert does not contain it")
	f.BoolVar(&o.acme, "acme", false, "get the certificate from Let's Encrypt, and accept its terms of service")
	f.StringVar(&o.acmeDirectory, "acme-directory", "", "like --acme, with the directory `URL` of another ACME CA")
	f.StringVar(&o.acmeEmail, "acme-email", "", "mail `ADDRESS` at which the ACME CA reaches you")
	f.StringVar(&o.backupDir, "backup-dir", "",
		"`DIR` for backups: new, empty, or that of --restore (default: "+serviceFiles+"/backup for the service, "+
			"otherwise backup in --dir)")
	f.StringVar(&o.archiveDir, "archive-dir", "",
		"new or empty `DIR` for the archive (default: "+serviceFiles+"/archive for the service, "+
			"otherwise archive in --dir)")
	o.notifications.addTo(cmd)
	o.regulation.addTo(cmd)
	f.IntVar(&o.httpsPort, "https-port", 0,
		"`PORT` of the web client and the admin API (default: 443 for the service, otherwise the base port + 12)")
	f.BoolVar(&o.noSIP, "no-sip", false, "open no ports for SIP clients; people chat in the web client")
	f.BoolVar(&o.plainSIP, "plain-sip", false, pooldir.PlainSIPHelp)
	f.IntVar(&o.basePort, "base-port", 15000, "other ports are `PORT` + 10 to PORT + 14")
}

func (o *options) noteTyped(cmd *cobra.Command) {
	o.typed = map[string]bool{}
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Changed {
			o.typed[f.Name] = true
			o.line += fmt.Sprintf(" --%s=%q", f.Name, f.Value)
		}
	})
}

// checkReplacing finds options that do not go with --set-aside or --node-dir.
func (o *options) checkReplacing() error {
	if o.nodeDir == "" {
		if o.source == "" {
			return errors.New("--set-aside needs --restore or --node-dir")
		}
		return nil
	}
	allowed := []string{"node-dir", "set-aside", "host", "restore"}
	if o.source != "" {
		allowed = append(allowed, "prepared", "passphrase-file", "identity")
	}
	for _, name := range slices.Sorted(maps.Keys(o.typed)) {
		if !slices.Contains(allowed, name) {
			return fmt.Errorf("leave out --%s: --node-dir takes only --set-aside, --host, "+
				"and --restore with --prepared and a key", name)
		}
	}
	return nil
}

// checkForgottenSetAside finds a restore over an installed server that lacks options which --set-aside would fill in.
func (o *options) checkForgottenSetAside() error {
	if o.source == "" || o.dir != "" && o.host != "" {
		return nil
	}
	dir := cmp.Or(o.dir, serviceDir)
	if _, err := os.Stat(filepath.Join(dir, pooldir.ConfigFile)); err == nil {
		return fmt.Errorf("%s already has a server; %s; or give --host NAME and a new --dir", dir, addSetAside)
	}
	return nil
}

// plan is what the command will create. Its directories are absolute.
type plan struct {
	dir, dataDir, backupDir string
	archiveDir              string // empty in a restore, because the backup has the settings of the feeds
	source                  string // the backup of --restore
	host, admin             string
	certFile, keyFile       string
	pool                    pooldir.Options
	notifications           notifications
	keepDays                uint64   // the minimum retention of --regulated; 0: none
	trial                   bool     // a trial copy, which has no backupDir
	account                 *account // of the service, set by checkMachine; nil: the caller runs the server
}

// plan checks the options and fills in the defaults. It does not look at the machine.
func (o options) plan() (p *plan, err error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	p = &plan{admin: o.admin, certFile: o.certFile, keyFile: cmp.Or(o.keyFile, o.certFile), source: o.source}
	p.trial = o.restore.Trial
	if p.keepDays, err = o.regulation.keepDays(); err != nil {
		return nil, err
	}
	names, err := pooldir.ParseNames([]string{o.host})
	if err != nil {
		return nil, fmt.Errorf("--host: %w", err)
	}
	p.host, p.notifications = names[0], o.notifications
	if err := p.chooseDirectories(o); err != nil {
		return nil, err
	}
	// The host is a further name too, so that nodes which are added later can answer for it.
	p.pool = pooldir.Options{Nodes: 1, Domain: strings.ToLower(o.domain), BasePort: o.basePort,
		Hosts: names, Names: names, SamePorts: true, Exists: true, NoSIP: o.noSIP, PlainSIP: o.plainSIP}
	if o.source != "" {
		p.pool.Domain = "example.com" // passes the check, until the restore has read the domain of the backup
	}
	server := &p.pool.Server
	server.HTTPSPort = o.httpsPort
	if p.isService() {
		server.HTTPSPort = cmp.Or(o.httpsPort, 443)
	}
	server.PublicURL = publicURL(p.host, p.pool.HTTPSPort())
	server.BackupDir, server.HourlyBackups = p.backupDir, true
	server.Passphrase = []byte(rand.Text() + rand.Text() + "\n")
	if net.ParseIP(p.host) != nil && (o.usesACME() || o.certFile != "") { // clients name no IP address in the handshake
		return nil, fmt.Errorf("--cert and --acme need a DNS name, and --host %s is an IP address", p.host)
	}
	if o.usesACME() && !p.trial {
		server.ACME = config.ACME{Directory: cmp.Or(o.acmeDirectory, letsEncrypt), Names: names, Email: o.acmeEmail}
	}
	return p, p.pool.Check()
}

func publicURL(host, port string) string {
	return "https://" + strings.TrimSuffix(net.JoinHostPort(host, port), ":443")
}

func (o options) usesACME() bool { return o.acme || o.acmeDirectory != "" }

// check finds missing options, and those that do not go together.
func (o options) check() error {
	required := [][2]string{{"--dir DIR", o.dir}, {"--host NAME", o.host}}
	if o.source == "" {
		required = append(required, [2]string{"--domain DOMAIN", o.domain}, [2]string{"--admin ADDRESS", o.admin})
	}
	var missing []string
	for _, option := range required {
		if strings.TrimSpace(option[1]) == "" {
			missing = append(missing, option[0])
		}
	}
	switch {
	case len(missing) > 0:
		return fmt.Errorf("give %s", strings.Join(missing, ", "))
	case o.source != "" && o.domain+o.admin+o.archiveDir != "":
		return errors.New("leave out --domain, --admin and --archive-dir: --restore takes them from the backup")
	case o.source == "" && o.restore != (frombackup.RestoreOptions{}):
		return errors.New("--passphrase-file, --identity, --at, --timeline, --signing-key, --no-passwords, " +
			"--prepared, --trial and --closed need --restore")
	case o.noSIP && o.plainSIP:
		return errors.New("give either --no-sip or --plain-sip, not both")
	case o.source != "" && o.regulation != (regulation{}):
		return errors.New("leave out --regulated and --keep: --restore takes the retention from the backup")
	case o.keyFile != "" && o.certFile == "":
		return errors.New("--key needs --cert")
	case o.certFile != "" && o.usesACME():
		return errors.New("give either --cert or --acme, not both")
	case o.acmeEmail != "" && !o.usesACME():
		return errors.New("--acme-email needs --acme")
	case o.httpsPort < 0 || o.httpsPort > 65535:
		return fmt.Errorf("--https-port %d is out of range; use 1 to 65535", o.httpsPort)
	case o.source != "" && o.notifications != (notifications{}):
		return errors.New("leave out --push-contact and the options for mail: --restore takes them from the backup")
	}
	return o.notifications.check()
}

func (p *plan) chooseDirectories(o options) (err error) {
	if p.dir, err = filepath.Abs(o.dir); err != nil {
		return err
	}
	parent := p.dir
	p.dataDir = p.file(dataName)
	if p.isService() {
		parent, p.dataDir = serviceFiles, serviceData
	}
	p.dataDir = cmp.Or(o.dataDir, p.dataDir)
	if p.trial { // a rehearsal repeats the real command, whose --backup-dir is production's
		return nil
	}
	if o.carriesSettings && o.backupDir == "" { // the old server has a bucket, or no scheduled backups
		return nil
	}
	if p.backupDir, err = filepath.Abs(cmp.Or(o.backupDir, filepath.Join(parent, "backup"))); err != nil {
		return err
	}
	pairs := [][2]string{{p.backupDir, p.dataDir}, {p.backupDir, p.file(dataName)}}
	if o.source == "" {
		if p.archiveDir, err = filepath.Abs(cmp.Or(o.archiveDir, filepath.Join(parent, "archive"))); err != nil {
			return err
		}
		for _, other := range []string{p.backupDir, p.dataDir, p.file(dataName)} {
			pairs = append(pairs, [2]string{p.archiveDir, other})
		}
	}
	for _, dir := range p.destinations() {
		if p.isService() && hiddenFromService(dir) {
			return fmt.Errorf("the service cannot reach %s; use a directory below /srv or /mnt", dir)
		}
	}
	for _, pair := range pairs {
		if contains(pair[0], pair[1]) || contains(pair[1], pair[0]) {
			return fmt.Errorf("%s and %s overlap; "+
				"the data, --backup-dir and --archive-dir each need their own directory",
				pair[0], pair[1])
		}
	}
	return nil
}

// destinations returns the new directories that the server writes to, besides its data directory.
func (p *plan) destinations() []string {
	if p.archiveDir == "" {
		return []string{p.backupDir}
	}
	return []string{p.backupDir, p.archiveDir}
}

// contains reports whether path is dir, or is below it.
func contains(dir, path string) bool {
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}
