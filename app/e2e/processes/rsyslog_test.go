package processes

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"parley/app/internal/pki"
	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/freeport"
)

var rsyslogProgram = flag.String("rsyslog", "", "path of rsyslogd, with its GnuTLS driver; make peers sets it")

// rsyslogConfig has the directory, a port for plain TCP, and one for TLS with client certificates.
const rsyslogConfig = `
global(workDirectory="%[1]s" defaultNetstreamDriverCAFile="%[1]s/ca.pem"
	defaultNetstreamDriverCertFile="%[1]s/siem.pem" defaultNetstreamDriverKeyFile="%[1]s/siem.key")
module(load="imtcp")
template(name="json" type="string" string="%%msg%%\n")
ruleset(name="parley") {
	if $app-name == "parley" then action(type="omfile" file="%[1]s/received" template="json")
}
input(type="imtcp" address="127.0.0.1" port="%[2]d" ruleset="parley")
input(type="imtcp" address="127.0.0.1" port="%[3]d" ruleset="parley"
	streamDriver.name="gtls" streamDriver.mode="1" streamDriver.authMode="x509/certvalid")
`

// rsyslog is a running rsyslogd with its files.
type rsyslog struct {
	t        *testing.T
	dir      string
	tcp, tls int // ports
	process  *exec.Cmd
}

func startRsyslog(t *testing.T) *rsyslog {
	t.Helper()
	port := freeport.Processes.Ports(t, 2)
	r := &rsyslog{t: t, dir: t.TempDir(), tcp: port, tls: port + 1}
	ca, err := pki.NewCA("contoso.test", time.Now(), "127.0.0.1", "siem", "client")
	if err != nil {
		t.Fatal(err)
	}
	files := map[string][]byte{
		"ca.pem":       ca.CertPEM(),
		"rsyslog.conf": fmt.Appendf(nil, rsyslogConfig, r.dir, r.tcp, r.tls),
		"received":     nil,
	}
	for _, name := range []string{"siem", "client"} {
		if files[name+".pem"], files[name+".key"], err = ca.Issue(name, []string{"127.0.0.1"}, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(r.dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	r.start()
	t.Cleanup(func() { r.end(syscall.SIGKILL) })
	return r
}

func (r *rsyslog) start() {
	r.process = exec.Command(*rsyslogProgram, "-n", "-f", r.dir+"/rsyslog.conf", "-i", "NONE")
	r.process.Stderr = r.t.Output()
	if err := r.process.Start(); err != nil {
		r.t.Fatal(err)
	}
}

func (r *rsyslog) end(signal syscall.Signal) {
	_ = r.process.Process.Signal(signal) // it may already have ended
	_ = r.process.Wait()                 // it reports the signal
}

// siemRecord has the fields of a record, and of a line of the audit log, that the test compares.
type siemRecord struct {
	Feed, Kind       string
	Offset, Previous uint64
}

// received returns the records of a feed by offset, the last offset, and the number of repeats.
func (r *rsyslog) received(feed string) (records map[uint64]siemRecord, last uint64, repeats int) {
	text, err := os.ReadFile(filepath.Join(r.dir, "received"))
	if err != nil {
		r.t.Fatal(err)
	}
	if strings.Contains(string(text), "zebracorp") {
		r.t.Fatal("rsyslog has got a topic or the words of a search")
	}
	records = map[uint64]siemRecord{}
	for line := range strings.Lines(string(text)) {
		var record siemRecord
		if json.Unmarshal([]byte(line), &record) != nil || record.Feed != feed {
			continue // a line can be incomplete; its record must then come again
		}
		if _, repeated := records[record.Offset]; repeated {
			repeats++
		}
		records[record.Offset] = record
		last = max(last, record.Offset)
	}
	return records, last, repeats
}

// addSyslogServer restarts the nodes with the receiver "siem" in their configuration.
func (p *drillPool) addSyslogServer(r *rsyslog) {
	for _, node := range p.nodes {
		file := filepath.Join(p.dir, node, "parley.yaml")
		config, err := os.ReadFile(file)
		if err != nil {
			p.t.Fatal(err)
		}
		config = fmt.Appendf(config, "\nsyslog_servers: [{name: siem, address: '127.0.0.1:%d', "+
			"ca_file: %[2]s/ca.pem, cert_file: %[2]s/client.pem, key_file: %[2]s/client.key}]\n", r.tls, r.dir)
		if err := os.WriteFile(file, config, 0o600); err != nil {
			p.t.Fatal(err)
		}
		p.stop(node)
		p.start(node)
	}
}

// administer creates groups until the returned function is called.
func (p *drillPool) administer() (stop func()) {
	ctx, cancel := context.WithCancel(p.t.Context())
	var wg sync.WaitGroup
	wg.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			// This fails while the pool has no leader. The audit log says which groups exist.
			_ = exec.CommandContext(ctx, p.program, "group", "new", fmt.Sprint("g", i), "--dir", p.dir).Run()
			time.Sleep(100 * time.Millisecond)
		}
	})
	return func() {
		cancel()
		wg.Wait()
	}
}

// rsyslog gets every security event over TCP and over TLS, while it is restarted and killed, and the leader is killed.
func TestRsyslog(t *testing.T) {
	if *rsyslogProgram == "" {
		t.Skip("needs rsyslog: make peers")
	}
	siem, p := startRsyslog(t), startPool(t, 3)
	p.addSyslogServer(siem)
	feeds := map[string]string{"tcp": fmt.Sprint("address=127.0.0.1:", siem.tcp), "tls": "server=siem"}
	for feed, option := range feeds {
		p.succeeds("parley", "feed", "set", feed, "--adapter", "syslog", "--option", option,
			"--option", "framing=octet-counting")
	}
	stop := p.administer()
	defer stop()
	awaitRecords := func() { // they arrive a second before their delivery ends, so the next fault interrupts one
		for feed := range feeds {
			_, before, _ := siem.received(feed)
			p.until("further records of feed "+feed, 3*time.Minute, func() bool {
				_, last, _ := siem.received(feed)
				return last > before
			})
		}
	}
	for _, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL} {
		awaitRecords()
		siem.end(signal)
		p.connect(0, "alice", "00000000a11c").Close()
		p.succeeds("parley", "room", "set", "Lobby", "--topic", fmt.Sprint("zebracorp ", signal))
		p.succeeds("parley", "message", "search", "zebracorp")
		siem.start()
	}
	awaitRecords()
	leader := p.leader() // it owns the feeds, because it led when they were set
	p.kill(leader)
	awaitRecords()
	p.start(leader)
	stop()

	kinds := "group_created,room_changed,signed_in,admin_read,node_lost"
	want := auditlog.Decode[siemRecord](p.audited(kinds)).Await(1)
	for feed := range feeds {
		p.until("the last event in feed "+feed, 3*time.Minute, func() bool {
			_, last, _ := siem.received(feed)
			return last >= want[len(want)-1].Offset
		})
		siem.hasEach(feed, want)
	}
	proof := filepath.Join(t.TempDir(), "proof")
	contains(t, p.fails("parley", "feed", "prove", "--feed", "tcp", "--out", proof), "no archive")
	contains(t, p.fails("parley", "feed", "replay", "tcp", "--out", t.TempDir()), "no archive")
}

// hasEach checks that a feed has sent some events, and that its records have no gap.
func (r *rsyslog) hasEach(feed string, want []siemRecord) {
	records, last, repeats := r.received(feed)
	for _, e := range want {
		if records[e.Offset].Kind != e.Kind {
			r.t.Errorf("feed %s: event %d (%s) is missing", feed, e.Offset, e.Kind)
		}
	}
	linked := 0
	for record, ok := records[last]; ok; record, ok = records[record.Previous] {
		linked++
	}
	if linked != len(records) {
		r.t.Errorf("feed %s: only %d of %d records are linked by the field previous", feed, linked, len(records))
	}
	r.t.Logf("feed %s: %d records, %d compared with the audit log, %d repeats", feed, len(records), len(want), repeats)
}
