package drill

import (
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"parley/app/internal/datadir"
	"parley/app/internal/datadir/disk"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/compliance/adaptertest"
	"parley/internal/storage/s3/s3test"
	"parley/log/event"
)

// accidents continue the table of faults with what happens around a pool: to its shares, its machines' limits, and in
// restores and upgrades.
var accidents = []fault{
	{name: "the backup share is not mounted", quick: true,
		set: func(s *scene) { s.unmount(backupShare(s.box.Dir())) }, mend: (*scene).back,
		at: leads, check: "backup", says: "Is it mounted?", alert: "ParleyBackupFails"},
	{name: "the share of another pool is mounted", set: (*scene).mountForeignShare, mend: (*scene).back,
		at: leads, check: "backup", says: "belongs to another pool", alert: "ParleyBackupFails"},
	{name: "all disks were put back to an old copy", pool: ownPool,
		set: (*scene).rollBackDisks, mend: func(s *scene) { s.parley("pool", "resume", "--force") },
		check: "deletion", says: "old copy of its data", alert: "ParleyDeletionPaused"},
	{name: "the archive share is not mounted",
		set: func(s *scene) {
			s.archive()
			s.unmount(s.archives())
			s.talk()
		}, mend: (*scene).back,
		at: owner, check: "feeds", says: "Is it mounted?"},
	{name: "the archive share is not mounted after a power cut",
		set: func(s *scene) {
			s.archive()
			s.signal(syscall.SIGKILL, s.pool.nodes...)
			s.unmount(s.archives())
			s.start(s.pool.nodes...)
		}, mend: (*scene).back,
		check: "archive-files", says: "Is it mounted?"},
	{name: "an archive is too far behind for posts",
		set: func(s *scene) {
			s.archive()
			s.parley("feed", "pause", "archive", "--reason", "a fault")
			s.talk()
			s.parley("category", "set", s.pool.category(), "--archive-lag", "2s", "--force")
		}, mend: func(s *scene) {
			s.parley("feed", "resume", "archive")
			s.green()
			s.parley("category", "set", s.pool.category(), "--archive-lag", "0s", "--force")
		},
		check: "archive", says: "users cannot post", alert: "ParleyPostsRefused"},
	{name: "a node has few file descriptors left",
		set: func(s *scene) { s.limitDescriptors(500) }, mend: (*scene).back,
		at: first, check: "descriptors", says: "file descriptors"},
	{name: "a node has no file descriptor left",
		set: func(s *scene) { s.limitDescriptors(0) }, mend: (*scene).back,
		at: first, asked: leads, check: "descriptors", says: "out of file descriptors",
		logs: "out of file descriptors"},
	{name: "a node has its maximum of HTTPS connections", set: (*scene).exhaustConnections, mend: (*scene).back,
		at: first, check: "https-connections", says: "HTTPS connections"},
	{name: "a public certificate is about to expire", set: (*scene).expiringPublicCertificate, mend: (*scene).back,
		at: first, check: "public-certificate", says: "renew it", alert: "ParleyPublicCertificateEnds"},
	{name: "the previous release is started on upgraded data", previous: true,
		set: func(s *scene) {
			s.restartWith(*previous, s.one)
			s.awaitLog(s.one, "written by a newer version")
		}, mend: func(s *scene) { s.restartWith(s.program, s.one) },
		check: "nodes", says: "ONE does not answer"},

	{name: "all disks are full", quick: true, machines: true, pool: ownPool,
		set: (*scene).fillAllDisks, mend: (*scene).startOnFullDisk,
		check: "disk", says: "the data disk is full", alert: "ParleyDiskLow"},
	{name: "there is no backup at all",
		pool: func(s *scene) { s.open(SandboxOptions{}, func(string) string { return "" }) },
		set:  func(*scene) {}, mend: func(s *scene) { s.parley("backup", "create", backupShare(s.box.Dir())) },
		says: "no backup", alert: "ParleyNoBackup"},
	{name: "a file in the archive of a removed node is deleted", pool: ownPool,
		set: (*scene).deleteFileOfRemovedNode, mend: (*scene).back,
		at: warning("archive-files"), check: "archive-files", says: "missing"},
	{name: "the bucket of shared files is another one", pool: (*scene).poolWithBucket,
		set: (*scene).trigger, mend: (*scene).back,
		at: warning("files"), check: "files", says: "has no mark"},
	{name: "the mail server of a feed refuses a message", pool: (*scene).poolWithMailFeed,
		set: (*scene).trigger, mend: (*scene).back,
		at: owner, check: "feeds", says: "refused"},
	{name: "a pool was restored, and its feed is paused", pool: ownPool,
		set: (*scene).restore, mend: (*scene).back,
		at: warning("feeds"), check: "feeds", says: "parley feed resume archive"},
	{name: "a pool was restored from before a legal hold", pool: ownPool,
		set: (*scene).restoreUnderLostHold, mend: (*scene).back,
		check: "deletion", says: "deletion is paused: the pool was restored", alert: "ParleyDeletionPaused"},
	{name: "a feed is gone from the configuration files", pool: ownPool,
		set: (*scene).forgetFeed, mend: func(s *scene) { s.parley("feed", "rm", "archive", "--force") },
		check: "feeds", says: "feed archive is missing from this node's configuration file"},
	{name: "a node has another setting", set: (*scene).keepAllBackupsOnOne, mend: (*scene).backAndRestart,
		check: "settings", says: "0 on ONE"},
	{name: "a restart is pending", set: (*scene).changeAndReload, mend: (*scene).back,
		at: first, check: "restart", says: "has changed in backup.every", logs: "only at a restart"},
	{name: "an upgrade is not finished", previous: true,
		pool: func(s *scene) { s.open(SandboxOptions{Program: *previous}, backupSetting) },
		set: func(s *scene) {
			s.must(s.pool.until(s.t.Context(), "the first backup is made", func() bool {
				files, err := filepath.Glob(filepath.Join(backupShare(s.box.Dir()), "*.backup"))
				return err == nil && len(files) > 0
			}))
			for _, id := range s.pool.nodes {
				s.restartWith(s.program, id)
				s.must(s.pool.whole(s.t.Context()))
			}
			s.box.program = s.program
		}, mend: func(s *scene) { s.parley("pool", "upgrade", "finish", "--force") },
		says: "pool upgrade finish", alert: "ParleyUpgradeUnfinished"},
}

func ownPool(s *scene) {
	s.open(SandboxOptions{}, backupSetting)
	s.green()
}

// warning returns a function that finds a node on which a check warns, for faults of which not every node tells.
func warning(check string) func(*scene) event.NodeID {
	return func(s *scene) event.NodeID {
		for _, id := range s.pool.nodes {
			if _, err := s.readyzShows(id, check, ""); err == nil {
				return id
			}
		}
		return s.pool.nodes[0]
	}
}

func (s *scene) trigger() { s.prepared() }

func (s *scene) awaitLog(id event.NodeID, text string) {
	s.t.Helper()
	logged := func() bool { return strings.Contains(s.serverLog(id), text) }
	s.must(s.pool.until(s.t.Context(), fmt.Sprintf("%s logs %q", id, text), logged))
}

// restartWith restarts a node with a program, and with variables in its environment.
func (s *scene) restartWith(program string, id event.NodeID, env ...string) {
	usualProgram, usualEnv := s.box.program, s.box.env
	defer func() { s.box.program, s.box.env = usualProgram, usualEnv }()
	s.box.program, s.box.env = program, slices.Concat(usualEnv, env)
	s.signal(syscall.SIGTERM, id)
	s.start(id)
}

// unmount leaves an empty directory in the place of one that is in use. The repair fails if anything is written there.
func (s *scene) unmount(dir string) {
	s.must(s.pool.until(s.t.Context(), dir+" is in use", func() bool {
		entries, err := os.ReadDir(dir)
		return err == nil && len(entries) > 1 // the mark, and more
	}))
	s.must(errors.Join(os.Rename(dir, dir+".away"), os.Mkdir(dir, 0o700)))
	s.undo = func() error { return errors.Join(os.Remove(dir), os.Rename(dir+".away", dir)) }
}

// pause stops the process of a node. When it continues, it must not blame the others.
func (s *scene) pause() {
	before := len(s.serverLog(s.one))
	s.signal(syscall.SIGSTOP, s.one)
	s.undo = func() error {
		s.signal(syscall.SIGCONT, s.one)
		s.green()
		if line, err := lineWith(s.serverLog(s.one)[before:], "no majority"); err == nil {
			s.t.Errorf("the node blames the others: %s", line)
		}
		return nil
	}
}

// limitDescriptors lowers a node's limit of open files. With 0 none is free. With more, idle connections take
// most of them.
func (s *scene) limitDescriptors(limit int) {
	pid := strconv.Itoa(s.box.process(s.one).Process.Pid)
	prlimit := func(args ...string) string {
		out, err := exec.CommandContext(s.t.Context(), "prlimit", append(args, "--pid", pid)...).Output()
		s.must(err)
		return strings.TrimSpace(string(out))
	}
	usual := prlimit("--nofile", "--output", "SOFT", "--noheadings")
	before := len(s.serverLog(s.one))
	if limit == 0 {
		s.talk() // the search index has something to write
	}
	prlimit(fmt.Sprintf("--nofile=%d:", max(limit, 3)))
	hangUp := s.connect(s.config(s.one).Listen.SIPS, func() bool {
		_, err := s.readyzShows(s.one, "descriptors", "")
		return err == nil || limit == 0
	})
	s.undo = func() error {
		_, page := s.page(s.one, "/readyz?verbose")
		for line := range strings.Lines(page) {
			complains := strings.HasPrefix(line, "[!]") || strings.HasPrefix(line, "[-]")
			if complains && !strings.Contains(line, "file descriptors") {
				s.t.Errorf("a check blames something else: %s", line)
			}
		}
		prlimit("--nofile=" + usual + ":")
		hangUp()
		s.green()
		if line, err := lineWith(s.serverLog(s.one)[before:], `"projection":"search`, `"offset":0`); err == nil {
			s.t.Errorf("the index begins again: %s", line)
		}
		return nil
	}
}

// connect opens idle TLS connections to a port of the first node, until there are enough.
func (s *scene) connect(listen string, enough func() bool) (hangUp func()) {
	trust, err := pki.Client(s.box.Pool.CA())
	s.must(err)
	var conns []*tls.Conn
	dial := func() {
		cfg := s.config(s.one)
		conn, err := tls.Dial("tcp", cfg.Reached(listen), trust)
		s.must(err)
		conns = append(conns, conn)
	}
	for !enough() {
		for range 10 {
			dial()
		}
	}
	return func() {
		for _, conn := range conns {
			conn.Close()
		}
	}
}

func (s *scene) exhaustConnections() {
	s.restartWith(s.program, s.one, "PARLEY_HTTPS_MAX_CONNECTIONS=100")
	s.must(s.pool.whole(s.t.Context()))
	hangUp := s.connect(s.config(s.one).Listen.HTTPS, func() bool {
		_, err := s.readyzShows(s.one, "https-connections", "has its maximum")
		return err == nil
	})
	s.began = time.Now()
	s.undo = func() error {
		hangUp()
		s.green()
		s.restartWith(s.program, s.one)
		return nil
	}
}

func (s *scene) expiringPublicCertificate() {
	issued := time.Now().Add(time.Hour - pki.NodeLife)
	ca, err := pki.NewCA("public.test", issued, "chat.public.test")
	s.must(err)
	cert, key, err := ca.Issue("chat", []string{"chat.public.test"}, issued)
	s.must(err)
	file := s.file(s.one, "public.pem")
	s.must(os.WriteFile(file, slices.Concat(cert, key), 0o600))
	s.restartWith(s.program, s.one, "PARLEY_TLS_PUBLIC_CERT="+file)
	s.undo = func() error {
		s.restartWith(s.program, s.one)
		return nil
	}
}

// fillAllDisks gives each node a small disk, and keeps it full.
func (s *scene) fillAllDisks() {
	for _, id := range s.pool.nodes {
		s.must(s.box.move(id, diskSize))
		s.must(s.pool.whole(s.t.Context()))
	}
	s.green()
	var frees []func() error
	for _, id := range s.pool.nodes {
		free, err := fill(s.box.data(id), 0)
		s.must(err)
		frees = append(frees, free)
	}
	s.began = time.Now()
	s.undo = func() (err error) {
		for _, free := range frees {
			err = errors.Join(err, free())
		}
		return err
	}
}

// startOnFullDisk frees the disks. Before that, a restart must be refused. After it, a node that has crashed must
// start on a disk without a free byte.
func (s *scene) startOnFullDisk() {
	refusals := map[string]error{
		"the command": s.box.run(s.t.Context(), "pool", "restart", string(s.one), "--dir", s.box.Pool.Dir),
		"the node":    s.pool.post(s.t.Context(), "members", string(s.one), "restart"),
	}
	for who, err := range refusals {
		if err == nil || !strings.Contains(err.Error(), "the data disk is full") {
			s.t.Errorf("%s does not refuse a restart because of the disk: %v", who, err)
		}
	}
	s.back()
	s.talk()
	s.signal(syscall.SIGKILL, s.one)
	data := s.box.data(s.one) // the small disk of fillAllDisks
	ballast := filepath.Join(data, "ballast")
	if err := os.WriteFile(ballast, make([]byte, diskSize), 0o600); !disk.Full(err) {
		s.t.Fatalf("the disk is not full: %v", err)
	}
	s.start(s.one)
	s.must(s.pool.whole(s.t.Context()))
	s.talk()
	if info, err := os.Stat(filepath.Join(data, datadir.Reserve)); err != nil || info.Size() == 0 {
		s.t.Errorf("nothing is left of the reserve for the operator: %v", err)
	}
	s.must(os.Remove(ballast))
}

func (s *scene) deleteFileOfRemovedNode() {
	s.archive()
	files, err := filepath.Glob(filepath.Join(s.archives(), "archive-*"))
	s.must(err)
	removed := owner(s)
	s.add()
	s.start("n4")
	s.parley("pool", "promote", "n4")
	s.parley("pool", "remove", string(removed))
	s.signal(syscall.SIGTERM, removed)
	s.reopen()
	s.furnish()
	s.green()
	s.began = time.Now()
	aside := filepath.Join(s.box.Dir(), "deleted")
	s.must(os.Rename(files[0], aside))
	s.undo = func() error { return os.Rename(aside, files[0]) }
}

// poolWithBucket opens a pool whose S3 endpoint can be made to lead to an empty bucket.
func (s *scene) poolWithBucket() {
	right, empty := s3test.New(s.t), s3test.New(s.t)
	var current atomic.Pointer[s3test.Server]
	current.Store(right)
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		current.Load().ServeHTTP(w, r)
	}))
	s.t.Cleanup(endpoint.Close)
	secret := filepath.Join(s.t.TempDir(), "secret")
	s.must(os.WriteFile(secret, []byte("secret"), 0o600))
	s.open(SandboxOptions{}, func(dir string) string {
		return fmt.Sprintf("%s\nfiles: {s3: {endpoint: %q, bucket: %s, access_key: key, secret_key_file: %q}}",
			backupSetting(dir), endpoint.URL, s3test.Bucket, secret)
	})
	s.markBucket()
	upload := s.uploader()
	s.must(s.pool.until(s.t.Context(), "the first upload", func() bool { return upload("first") == nil }))
	s.green()
	s.prepared = func() {
		current.Store(empty)
		if upload("second") == nil {
			s.t.Error("an upload was acknowledged without its bucket")
		}
	}
	s.undo = func() error {
		current.Store(right)
		s.must(s.pool.until(s.t.Context(), "uploads work again", func() bool { return upload("third") == nil }))
		if names := empty.Names(); len(names) > 0 {
			return fmt.Errorf("the wrong bucket was written to: %v", names)
		}
		return nil
	}
}

// uploader returns a function with which a bot uploads a file to the first node.
func (s *scene) uploader() func(content string) error {
	const password = "only for this test"
	s.parley("user", "new", "uploader", "--password", password)
	s.parley("category", "new", "Sharing", "--allowed-members-add", "*", "--file-upload")
	s.parley("room", "new", "Files", "--category", "Sharing", "--privacy", "open")
	trust, err := pki.Client(s.box.Pool.CA())
	s.must(err)
	bot := http.Client{Timeout: 15 * time.Second, Transport: &http.Transport{TLSClientConfig: trust}}
	var answer struct{ Token string }
	post := func(path, body string) error {
		url := "https://" + s.server(s.pool.nodes[0]) + "/bots/v1/" + path
		r, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, url, strings.NewReader(body))
		s.must(err)
		r.SetBasicAuth("uploader", password)
		if answer.Token != "" {
			r.Header.Set("Authorization", "Bearer "+answer.Token)
		}
		resp, err := bot.Do(r)
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if resp.StatusCode >= http.StatusBadRequest {
			return fmt.Errorf("%s: %s", path, resp.Status)
		}
		return json.NewDecoder(resp.Body).Decode(&answer)
	}
	hasToken := func() bool { return post("rooms/Files/token", "") == nil }
	s.must(s.pool.until(s.t.Context(), "a bot has a token", hasToken))
	return func(content string) error { return post("files?name=note.txt", content) }
}

// poolWithMailFeed opens a pool with a feed to a mail server that can be made to refuse all messages.
func (s *scene) poolWithMailFeed() {
	var refuses atomic.Bool
	mailbox := adaptertest.NewMailbox(s.t)
	mailbox.Refuse = func(string) string {
		if refuses.Load() {
			return "550 5.7.1 refused by policy"
		}
		return ""
	}
	s.open(SandboxOptions{}, func(dir string) string {
		return fmt.Sprintf("%s\nmail_servers: [{name: relay, address: %q, no_tls: true}]",
			backupSetting(dir), mailbox.Addr)
	})
	s.parley("feed", "set", "archive", "--adapter", "smtp", "--every", "0s",
		"--option", "server=relay", "--option", "to=journal@archive.test")
	s.talk()
	s.green()
	s.prepared = func() {
		refuses.Store(true)
		s.talk()
	}
	s.undo = func() error {
		refuses.Store(false)
		return nil
	}
}

// forgetFeed lets the nodes run a feed from their configuration files, and then starts them without it.
func (s *scene) forgetFeed() {
	s.parley("destination", "mark", s.archives())
	restartAll := func(edit func(config string) string) {
		s.signal(syscall.SIGKILL, s.pool.nodes...)
		for _, id := range s.pool.nodes {
			file := s.file(id, pooldir.ConfigFile)
			s.write(file, edit(s.read(file)))
		}
		s.start(s.pool.nodes...)
		s.must(s.pool.whole(s.t.Context()))
	}
	feed := fmt.Sprintf("feeds: [{name: archive, adapter: lyncxml, every: 1s, dir: %q}]\n", s.archives())
	restartAll(func(config string) string { return config + feed })
	s.must(s.pool.until(s.t.Context(), "a node runs the feed", func() bool { return owner(s) != "" }))
	restartAll(func(config string) string { return strings.Replace(config, feed, "", 1) })
	s.began = time.Now()
}

// restore replaces the pool of the scene by one that is restored from its backup.
func (s *scene) restore() {
	s.archive()
	s.green()
	old, backup := s.box, filepath.Join(s.box.Dir(), "by-hand")
	s.undo = func() error {
		s.parley("pool", "resume")
		s.parley("feed", "resume", "archive")
		return nil
	}
	secret := passphraseFile(old.Dir())
	s.parley("backup", "create", backup, "--passphrase-file", secret)
	s.must(old.kill())
	s.open(SandboxOptions{Restore: func(dir string, o pooldir.Options) (*pooldir.Pool, error) {
		s.must(old.run(s.t.Context(), "backup", "restore", backup, "--dir", dir, "--nodes", strconv.Itoa(o.Nodes),
			"--base-port", strconv.Itoa(o.BasePort), "--passphrase-file", secret,
			"--signing-key", filepath.Join(old.Pool.Dir, "n1", "pool.key"),
			"--closed=false")) // a closed pool would be a second fault
		return pooldir.Open(dir)
	}}, backupSetting)
	s.began = time.Now()
}

// markBucket runs the command that the warning about a new bucket of shared files names.
func (s *scene) markBucket() {
	command := regexp.MustCompile("`parley destination mark (s3://[^`]+)`")
	var found []string
	s.must(s.pool.until(s.t.Context(), "a warning names the command", func() bool {
		found = command.FindStringSubmatch(s.findings(s.pool.nodes[0]))
		return found != nil
	}))
	s.parley("destination", "mark", found[1])
}
