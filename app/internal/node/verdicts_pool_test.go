package node

// This file makes each kind of proof, and causes each kind of gap, for verdictTable.

import (
	"archive/zip"
	"bytes"
	"crypto/rand"
	"fmt"
	"io/fs"
	"maps"
	mathrand "math/rand/v2"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/backup"
	"parley/app/internal/config"
	"parley/app/internal/datadir/stopped"
	"parley/app/internal/pooldir"
	"parley/compliance/adaptertest"
	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/internal/export/handover"
	"parley/internal/export/proofcheck"
	"parley/internal/export/verdict"
	"parley/internal/rules/chatcmd"
	"parley/internal/storage/s3/s3test"
	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser"
)

// provingPool has an archive, a locked bucket, a barrier, and a supervision of Bob.
type provingPool struct {
	*timeTravel
	program  string
	bucket   *s3test.Locked
	firstKey []byte // it also checks what the bucket got before a restore

	// What is proven, and how.
	feed, vault    string
	feedFlags      []string
	export, report url.Values // the parameters of the route, which are the options of the command too
	earlierForm    bool

	sideEffects []verdict.GapKind // that the cause of a gap brings with it
}

func newProvingPool(t *testing.T, program string) *provingPool {
	p := &provingPool{bucket: s3test.NewLocked(t), timeTravel: newTimeTravel(t), program: program,
		feed: "jsonl", vault: "vault", export: url.Values{}, report: url.Values{}}
	p.firstKey = p.publicKey()
	secret := filepath.Join(p.share, "secret")
	p.must(os.WriteFile(secret, []byte("secret"), 0o600))
	p.cfg[0].LockedBuckets = []config.S3{{Endpoint: p.bucket.URL, Bucket: s3test.Bucket, Region: "us-east-1",
		AccessKey: "key", SecretKeyFile: secret}}
	p.restart(nil)
	p.run("feed set vault --adapter jsonl --every 0s --option lock=30d --option bucket=" + s3test.Bucket)
	p.run("wall new Deals --between domain:a.test --and domain:b.test")
	p.run("supervision set Desk --user bob --sample 100% --every 366d")
	p.talk(1)
	return p
}

// run runs a command, and returns its standard error.
func (p *provingPool) run(words string, more ...string) string {
	p.t.Helper()
	_, said := p.runWithOutput(words, more...)
	return said
}

func (p *provingPool) runWithOutput(words string, more ...string) (printed, said string) {
	p.t.Helper()
	var stderr strings.Builder
	cmd := exec.Command(p.program, append(append(strings.Fields(words), more...), "--dir", p.poolDir())...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		p.t.Fatalf("parley %s: %v\n%s%s", words, err, out, &stderr)
	}
	return string(out), stderr.String()
}

// deliver waits until the feeds have all that has happened.
func (p *provingPool) deliver() {
	last := p.post(1).Offset
	until(p.t, "the deliveries", func() bool {
		feed, _ := p.state().Feed(p.feed)
		vault, _ := p.state().Feed(p.vault)
		return (feed.Paused || feed.Receipt >= last) && (vault.Paused || vault.Receipt >= last)
	})
}

// request returns how the command and the console ask for a kind of proof.
func (p *provingPool) request(kind verdict.ProofKind) (command string, route apiclient.Request) {
	query := maps.Clone(p.report)
	switch kind {
	case verdict.Archive:
		return "feed prove --feed " + p.feed, apiclient.Get(url.Values{}, "feeds", p.feed, "proof", "zip")
	case verdict.Barrier:
		command = "wall prove Deals" + asOptions(query)
		maps.Copy(query, url.Values{"version": {"3"}, "short": {"true"}, "cover": {"true"}})
		return command, apiclient.Get(query, "walls", "Deals", "proof")
	case verdict.Supervision:
		command = "supervision prove Desk" + asOptions(query)
		query.Set("cover", "true")
		return command, apiclient.Get(query, "supervisions", "Desk", "proof")
	default:
		query = maps.Clone(p.export)
		query.Set("user", "alice,bob")
		query.Set("selected_only", fmt.Sprint(kind == verdict.SelectedExport))
		command = "case export" + asOptions(query)
		query.Set("version", fmt.Sprint(adminapi.CaseVersion06))
		if p.earlierForm {
			command += " --earlier-form"
			query.Set("version", fmt.Sprint(adminapi.CaseVersionCustodians))
		}
		return command, apiclient.Get(query, "case", "zip")
	}
}

func asOptions(query url.Values) (options string) {
	for name := range query {
		options += " --" + strings.ReplaceAll(name, "_", "-") + "=" + query.Get(name)
	}
	return options
}

func (p *provingPool) byCommand(kind verdict.ProofKind) (files fs.FS, said string) {
	command, _ := p.request(kind)
	out := p.t.TempDir()
	if kind == verdict.Archive {
		return os.DirFS(out), p.run(command, append(p.feedFlags, "--out", out)...)
	}
	out = filepath.Join(out, "proof.zip")
	said = p.run(command, "--out", out)
	content, err := os.ReadFile(out)
	p.must(err)
	return p.unzip(content), said
}

func (p *provingPool) apiClient() *apiclient.Client {
	client, err := apiclient.New(apiclient.Options{Dir: p.poolDir()})
	p.must(err)
	return client
}

func (p *provingPool) byConsole(kind verdict.ProofKind) (fs.FS, handover.DownloadStatus) {
	client := p.apiClient()
	_, route := p.request(kind)
	id := rand.Text()
	route.Query.Set("download", id)
	var content bytes.Buffer
	err := client.Download(p.t.Context(), route, &content)
	status := endOfDownload(p.t, client, id)
	if err != nil {
		p.t.Logf("the download of %s: %v", kind, err)
		return nil, status
	}
	return p.unzip(content.Bytes()), status
}

func endOfDownload(t *testing.T, client *apiclient.Client, id string) (status handover.DownloadStatus) {
	t.Helper()
	until(t, "the end of the download", func() bool {
		if err := client.Do(t.Context(), apiclient.Get(nil, "downloads", id), &status); err != nil {
			t.Fatal(err)
		}
		return status.State == handover.Done || status.Reason != ""
	})
	return status
}

func (p *provingPool) unzip(content []byte) fs.FS {
	files, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	p.must(err)
	return files
}

func (p *provingPool) lastFileInBucket() string {
	receipts := auditlog.Of[*event.FeedReceipt](p.t, p.nodes[0].log).Where(func(r *event.FeedReceipt) bool {
		return r.Feed == p.vault && r.Name != ""
	}).Await(1)
	return receipts[len(receipts)-1].Name
}

// copyOfBucket returns the folder of the feed's last delivery, once each delivery there has its proof.
func (p *provingPool) copyOfBucket() (files fstest.MapFS) {
	until(p.t, "the proofs in the bucket", func() bool {
		lastFile := p.lastFileInBucket()
		objects, folder := p.bucket.Objects(), ""
		for name := range objects {
			if path.Base(name) == lastFile {
				folder = path.Dir(name) + "/"
			}
		}
		files = fstest.MapFS{}
		unproven := 0
		for name, versions := range objects {
			name, found := strings.CutPrefix(name, folder)
			if !found || len(versions) == 0 {
				continue
			}
			files[name] = &fstest.MapFile{Data: versions[0].Content}
			stem := strings.TrimSuffix(name, path.Ext(name))
			isDelivery := strings.HasPrefix(name, p.vault+"-") && path.Ext(name) == path.Ext(lastFile)
			if isDelivery && objects[folder+stem+proof.ProofSuffix] == nil {
				unproven++
			}
		}
		return folder != "" && unproven == 0
	})
	return files
}

func (p *provingPool) publicKey() []byte {
	key, err := os.ReadFile(filepath.Join(p.poolDir(), pooldir.VerifyFile))
	p.must(err)
	return key
}

func (p *provingPool) verdictOn(files fs.FS, key []byte) verdict.Verdict {
	return proofcheck.Check(proofcheck.Input{Name: "proof", Folder: files}, proofcheck.Options{Key: key}).Verdict
}

func (p *provingPool) restoreAs(trial bool) backup.Restored {
	p.talk(1) // the backup then has a receipt of each feed
	p.copyOfBucket()
	p.stop(0)
	before := p.cfg[0]
	set, openErr := backup.Open(before.Backup.Dir)
	keys, readErr := os.ReadFile(before.SigningKey)
	p.must(openErr, readErr)
	restoring := backup.Restoring{Dir: p.t.TempDir(), Pool: p.options(), Keys: keys, Trial: trial}
	restored, err := set.Restore(p.t.Context(), restoring, time.Now(), nil)
	p.must(err)
	p.configure(restored.Pool)
	p.cfg[0].LockedBuckets = before.LockedBuckets
	p.startOnNewTimeline(event.PausedByRestore)
	return restored
}

func (p *provingPool) restoreBackup() {
	for _, feed := range p.restoreAs(false).Feeds {
		p.do(chat.Origin{By: "admin:test", Trusted: true}, &chat.ResumeFeed{Feed: feed})
	}
}

func (p *provingPool) becomeTrialCopy() {
	p.restoreAs(true)
	p.sideEffects = []verdict.GapKind{verdict.Restore}
}

func (p *provingPool) rollBackDisk() {
	p.copyOfBucket()
	p.copyDisk()
	p.talk(1)
	p.copyOfBucket()
	p.rollBack(mathrand.New(mathrand.NewPCG(0, 0)))
}

// loseOtherDisks recovers the node as the last one of a cluster. The recovery of a single server is a rollback.
func (p *provingPool) loseOtherDisks() {
	p.copyOfBucket()
	p.stop(0)
	survey, err := stopped.Look([]string{p.cfg[0].Data})
	p.must(err)
	survey.Recovery.RolledBack, survey.Recovery.Lost = false, []event.NodeID{"n2", "n3"}
	p.must(survey.Recover("a fire"))
	p.startOnNewTimeline(event.PausedByRecovery)
}

func (p *provingPool) stopForLong() {
	p.stop(0)
	later := defaultTiming
	later.clock = func() event.Time { return trueTime() + event.Time(4*oneDay) }
	p.timing = &later
	p.start()
}

// asBob signs Bob in, and returns the path of the lobby too.
func (p *provingPool) asBob() (*both, string) {
	lobby, _ := p.state().RoomByName("Lobby")
	return p.both("bob", 0, 0, nil), "/rooms/" + string(lobby.ID)
}

func (p *provingPool) postInOpenPeriod() {
	bob, lobby := p.asBob()
	bob.ask("POST", lobby+"/posts", browser.Post{Key: "key", Text: "zebra"})
}

// eraseFlaggedMessage erases a message before its review. The bucket has no gap, because its proofs were locked with
// their texts.
func (p *provingPool) eraseFlaggedMessage() {
	terms := filepath.Join(p.share, "terms")
	p.must(os.WriteFile(terms, []byte("zebra\n"), 0o600))
	p.run("content-policy set Animals --action flag --terms-file", terms)
	p.postInOpenPeriod()
	p.sideEffects = []verdict.GapKind{verdict.Sampling}
	p.deliver()
	p.copyOfBucket()
	p.run("message rm Lobby --user bob --remove --reason test --force")
	auditlog.All(p.t, p.nodes[0].log).Where(func(e event.Envelope) bool {
		return e.Erased && e.Kind() == event.KindPosted
	}).Await(1)

	var items []adminapi.ReviewItem
	client := p.apiClient()
	until(p.t, "the item in the review queue", func() bool {
		p.must(client.Do(p.t.Context(), apiclient.Get(nil, "review", "items"), &items))
		return len(items) > 0
	})
	p.run("review get", items[0].Item)
	p.run("review close --verdict no-issue", items[0].Item)
}

func (p *provingPool) retireDeliveries() {
	p.copyOfBucket()
	var feed chat.Feed
	for _, name := range []string{p.feed, p.vault} {
		feed, _ = p.state().Feed(name)
		retire := &chatcmd.RetireDeliveries{Feed: name, Last: feed.Receipt, Until: feed.At}
		p.do(chat.Origin{By: "admin:test", Trusted: true}, retire)
	}
	p.deliver()
	p.copyOfBucket()
	firstKept := fmt.Sprintf("vault-%020d", feed.Receipt+1)
	for name := range p.bucket.Objects() {
		if base := path.Base(name); strings.HasPrefix(base, "vault-") && base < firstKept {
			p.bucket.Set(name)
		}
	}
}

func (p *provingPool) withholdRoom()      { p.export.Set("withhold_room", "Lobby") }
func (p *provingPool) useEarlierForm()    { p.earlierForm = true }
func (p *provingPool) askForEarlierTime() { p.report.Set("since", "2020-01-01T00:00:00Z") }

func (p *provingPool) omitSharedFile() {
	bob, lobby := p.asBob()
	upload := bob.url + lobby + "/files/key?name=a.txt&size=4"
	answer, err := bob.web.Post(upload, "application/json", strings.NewReader("plan"))
	p.must(err)
	p.must(answer.Body.Close())
	p.export.Set("option", "files=false")
}

func (p *provingPool) refuseMail() {
	mailbox := adaptertest.NewMailbox(p.t)
	mailbox.Refuse = func(mail string) string {
		if strings.Contains(mail, "Subject: Lobby") {
			return "554 5.7.1 virus found"
		}
		return ""
	}
	p.cfg[0].MailServers = []config.MailServer{{Name: "relay", Address: mailbox.Addr, NoTLS: true}}
	p.restart(nil)
	p.feed, p.feedFlags = "mail", []string{"--files", p.t.TempDir()}
	p.run("feed set mail --adapter smtp --every 0s --option server=relay --option to=archive@contoso.test")
	p.deliver()
	feed, _ := p.state().Feed("mail")
	p.run("feed replay mail --out", p.feedFlags[1])
	p.feedFlags = append(p.feedFlags, "--to", fmt.Sprint(feed.Receipt))
}

func (p *provingPool) useTemplates() {
	template := filepath.Join(p.share, "template")
	p.must(os.WriteFile(template, []byte("a page"), 0o600))
	p.feed, p.vault = "pages", "lockedpages"
	const options = " --adapter lyncxml --every 0s --template"
	p.run("feed set pages"+options, template, "--option", "dir="+filepath.Join(p.share, "archive"))
	p.run("feed set lockedpages"+options, template, "--option", "lock=30d", "--option", "bucket="+s3test.Bucket)
}

func (p *provingPool) correctAfterPeriod() {
	posted := p.post(1)
	p.export.Set("until", posted.At.String())
	lobby, _ := p.state().RoomByName("Lobby")
	message := fmt.Sprintf("/rooms/%s/posts/%d", lobby.ID, posted.Result.MessageID)
	p.both("alice", 0, 0, nil).ask("PUT", message, map[string]string{"key": "key", "text": "corrected"})
}
