package pooldir

import (
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"parley/app/internal/config"
)

// Names of the further files of `parley init`.
const (
	// PassphraseFile has the passphrase of the backups.
	PassphraseFile = "backup.secret"
	// UnfinishedFile is the configuration until the setup is complete, so that nothing starts a half-made server.
	UnfinishedFile = "unfinished.yaml"
	// PublicCertFile and PublicKeyFile are the copies of --cert and --key.
	PublicCertFile = "public-cert.pem"
	PublicKeyFile  = "public-key.pem"

	mailSecretFile = "mail.secret"
	mailCAFile     = "mail-ca.pem"
	firstNode      = "n1"
)

// Server has the settings that `parley init` writes, and that added nodes inherit. All of them are optional.
type Server struct {
	HTTPSPort             int // instead of the one that follows from the base port
	PublicURL             string
	PublicCert, PublicKey []byte      // the contents of the files
	ACME                  config.ACME // only Directory, Names and Email are written
	BackupDir             string
	Passphrase            []byte // the contents of the file; required with BackupDir
	HourlyBackups         bool
	Mail                  Mail
	Push                  config.Push
}

// Mail has the settings for mail to users.
type Mail struct {
	Address      string // of the mail server; empty: users get no mail
	From, User   string
	Password, CA []byte // the contents of the files
	NoTLS        bool
}

// filesOf returns the files that the settings name, in the directory of a node.
func (s Server) filesOf(node string) (files []file) {
	if s.BackupDir != "" {
		files = append(files, file{filepath.Join(node, PassphraseFile), 0o600, s.Passphrase})
	}
	if len(s.PublicCert) > 0 {
		files = append(files, file{filepath.Join(node, PublicCertFile), 0o600, s.PublicCert},
			file{filepath.Join(node, PublicKeyFile), 0o600, s.PublicKey})
	}
	if s.Mail.User != "" {
		files = append(files, file{filepath.Join(node, mailSecretFile), 0o600, s.Mail.Password})
	}
	if len(s.Mail.CA) > 0 {
		files = append(files, file{filepath.Join(node, mailCAFile), 0o600, s.Mail.CA})
	}
	return files
}

// InitServer writes the files of a pool with one node into dir itself, which the caller has found empty. The
// configuration gets the name UnfinishedFile. InitServer returns the private files that the node must be able to read.
// The CA's key and the administrator's token are not among them.
func InitServer(dir string, o Options, now time.Time) (private []string, err error) {
	if err := o.Check(); err != nil {
		return nil, err
	}
	files, err := poolFiles(o, now)
	if err != nil {
		return nil, err
	}
	return writeServer(dir, files)
}

// CopyToServer is InitServer with the files of an existing pool with one node. The node's data is not copied.
func (p *Pool) CopyToServer(dir string) (private []string, err error) {
	var files []file
	for _, source := range []string{p.Dir, filepath.Join(p.Dir, firstNode)} {
		entries, err := os.ReadDir(source)
		if err != nil {
			return nil, err
		}
		for _, entry := range entries {
			if entry.IsDir() {
				continue
			}
			info, err := entry.Info()
			if err != nil {
				return nil, err
			}
			data, err := os.ReadFile(filepath.Join(source, entry.Name()))
			if err != nil {
				return nil, err
			}
			files = append(files, file{entry.Name(), info.Mode().Perm(), data})
		}
	}
	return writeServer(dir, files)
}

// writeServer writes the files of a pool and of its only node side by side.
func writeServer(dir string, files []file) (private []string, err error) {
	for _, f := range files {
		f.name = filepath.Base(f.name)
		if f.name == ConfigFile {
			f.name = UnfinishedFile
		}
		if err := f.write(dir); err != nil {
			return nil, err
		}
		if f.mode == 0o600 && f.name != caKeyFile && f.name != TokenFile {
			private = append(private, filepath.Join(dir, f.name))
		}
	}
	return private, nil
}

// BelongsToPool reports whether an entry of a server's directory is of no use to a pool with another CA.
func BelongsToPool(name string) bool {
	return isNode(name) || slices.Contains([]string{ConfigFile, UnfinishedFile, CAFile, caKeyFile, TokenFile, SignFile,
		VerifyFile, "cert.pem", "key.pem", namesFile, portsFile, otherNodesFile, timelineFile}, name)
}

// BasePortOf returns the base port with which the first node has a given port for its peers.
func BasePortOf(peerPort int) int { return peerPort - portsPerNode - portPeer }

// isAlsoFirstNodeDir reports whether the directory is that of the first node too.
// A copy of a node's directory has no token.
func (p *Pool) isAlsoFirstNodeDir() bool {
	return !p.OneNode && exists(filepath.Join(p.Dir, ConfigFile)) && exists(p.Token()) &&
		!exists(filepath.Join(p.Dir, firstNode, ConfigFile))
}

// serverSettings returns the settings of `parley init` that an added node inherits. carryToAdded adds all others.
func (p *Pool) serverSettings() (s Server, err error) {
	if !p.isAlsoFirstNodeDir() {
		return s, nil
	}
	c, err := p.Nodes[0].Load(nil)
	if err != nil {
		return s, err
	}
	s.PublicURL, s.ACME = c.PublicURL, c.TLS.ACME
	if _, port, err := net.SplitHostPort(c.Listen.HTTPS); err == nil {
		if s.HTTPSPort, err = strconv.Atoi(port); err != nil {
			return s, err
		}
	}
	if c.Backup.PassphraseFile != "" && c.Backup.S3.Endpoint == "" {
		s.BackupDir = c.Backup.Dir
		if s.Passphrase, err = os.ReadFile(c.Backup.PassphraseFile); err != nil {
			return s, err
		}
	}
	if c.TLS.PublicCert != "" {
		err = s.ReadCertificate(c.TLS.PublicFiles())
	}
	return s, err
}

// ReadCertificate reads the certificate for browsers and SIP clients, and its key.
func (s *Server) ReadCertificate(certFile, keyFile string) (err error) {
	if s.PublicCert, err = os.ReadFile(certFile); err != nil {
		return err
	}
	s.PublicKey, err = os.ReadFile(keyFile)
	return err
}

// Listeners returns the addresses on which the first node of a new pool will listen.
func (o Options) Listeners() []config.Listener {
	d := configData{Options: o, index: 1}
	c := config.Config{Listen: config.Listen{SIP: d.listen(portSIP), SIPS: d.listen(portSIPS),
		HTTPS: d.listen(portHTTPS), Peer: d.listen(portPeer), Ops: d.listen(portOps)}}
	if !d.HasPlainSIP() {
		c.Listen.SIP = ""
	}
	if o.NoSIP {
		c.Listen.SIP, c.Listen.SIPS = "", ""
	}
	return c.Listeners()
}

// HTTPSPort returns the HTTPS port of the first node.
func (o Options) HTTPSPort() string { return port(o, 1, portHTTPS) }
