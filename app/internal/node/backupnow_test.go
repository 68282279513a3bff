package node

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/app/internal/apiclient"
	"parley/app/internal/backup"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/suite"
	"parley/log/event"
)

func backUpNow(t *testing.T, o apiclient.Options, full bool) (result adminapi.BackupResult, err error) {
	t.Helper()
	client, err := apiclient.New(o)
	if err != nil {
		t.Fatal(err)
	}
	request := apiclient.Request{Method: http.MethodPost, Path: []string{"backup", "now"},
		Body: adminapi.BackupNow{Full: full}, Patience: apiclient.ElectWithin}
	err = client.Stream(t.Context(), request, apiclient.Each(func(line adminapi.BackupProgress) error {
		if line.Result != nil {
			result = *line.Result
		}
		return nil
	}))
	return result, err
}

func (x *trio) poolDir() string { return filepath.Dir(filepath.Dir(x.cfg[0].TLS.Key)) }

// Any node takes the request, the leader writes the backup, and a failure reaches the caller.
func TestBackupNow(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "backup")
	x := newTrio(t, func(c *config.Config) { c.Backup.Dir = dir })
	var last adminapi.BackupResult
	for i, full := range []bool{true, false, false} {
		x.write(i, "user"+x.cfg[i].Node)
		written := x.nodes[i].log.Head().Offset
		got, err := backUpNow(t, apiclient.Options{Dir: x.poolDir(), Server: x.cfg[i].Node}, full)
		if err != nil || got.To != dir || got.Last < written || full != (got.First == 1) {
			t.Fatalf("through node %d: %+v, %v", i+1, got, err)
		}
		last = got
	}
	set, err := backup.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	applied, err := set.Apply(t.Context(), backup.Moment{}, nil, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, ok := applied.State.User("sip:usern3@contoso.test"); !ok {
		t.Error("the backup lacks the newest user")
	}
	leader := x.nodes[slices.IndexFunc(x.nodes, func(n *Node) bool { return n.id == last.Node })]
	auditlog.All(t, leader.log).Where(func(e event.Envelope) bool {
		read, ok := e.Event.(*event.AdminRead)
		return ok && e.Offset <= last.Last && strings.HasSuffix(read.Filter, "requested_by=admin%3Aadmin")
	}).Await(1)

	if err := os.Rename(dir, dir+".unmounted"); err != nil {
		t.Fatal(err)
	}
	_, err = backUpNow(t, apiclient.Options{Dir: x.poolDir()}, false)
	if _, missing := os.Stat(dir); missing == nil || err == nil || !strings.Contains(err.Error(), "Is it mounted?") {
		t.Errorf("without the share: %v; the directory: %v", err, missing)
	}
}

func TestBackupNowMakesNoBackupExpire(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "backup")
	x := newTrio(t, func(c *config.Config) { c.Backup.Dir, c.Backup.Keep = dir, 1 })
	until(t, "the scheduled backup", func() bool {
		return slices.ContainsFunc(x.nodes, func(n *Node) bool { return !n.backups.Last().IsZero() })
	})
	until(t, "deletion is allowed", func() bool {
		return !slices.ContainsFunc(x.nodes, func(n *Node) bool { return n.deletion.Check() != nil })
	})
	for range 3 {
		if got, err := backUpNow(t, apiclient.Options{Dir: x.poolDir()}, true); err != nil || len(got.Removed) > 0 {
			t.Fatalf("%+v, %v", got, err)
		}
	}
	_, err := backUpNow(t, apiclient.Options{Dir: x.poolDir()}, true)
	failing := slices.ContainsFunc(x.nodes, func(n *Node) bool { return n.backups.Err() != nil })
	if err == nil || !strings.Contains(err.Error(), "too many full backups") || failing {
		t.Errorf("a fourth full backup: %v; the schedule fails: %v", err, failing)
	}
	if _, err := backUpNow(t, apiclient.Options{Dir: x.poolDir()}, false); err != nil {
		t.Errorf("without --full: %v", err)
	}
}

// The warning about a requested backup ends with its cause, and does not wait for the next scheduled backup.
func TestFailedBackupNowIsRepeated(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	dir, secret := filepath.Join(t.TempDir(), "backup"), filepath.Join(t.TempDir(), "secret")
	writeSecret := func() {
		if err := os.WriteFile(secret, []byte("correct horse battery staple\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	writeSecret()
	x := newTrio(t, func(c *config.Config) { c.Backup.Dir, c.Backup.PassphraseFile = dir, secret })
	until(t, "the scheduled backup", func() bool {
		return slices.ContainsFunc(x.nodes, func(n *Node) bool { return !n.backups.Seen().At.IsZero() })
	})
	if err := os.Remove(secret); err != nil {
		t.Fatal(err)
	}
	if _, err := backUpNow(t, apiclient.Options{Dir: x.poolDir()}, false); err == nil {
		t.Fatal("a backup was made without the passphrase")
	}
	writeSecret()
	until(t, "the end of the warning", func() bool {
		return !slices.ContainsFunc(x.nodes, func(n *Node) bool { return n.backups.Err() != nil })
	})
}

// A directory that configures only one node learns of the others, and uses them while its own node is down.
func TestDirectoryOfOneNodeFindsTheOthers(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	o := apiclient.Options{Dir: filepath.Join(x.poolDir(), "n1")}
	if _, err := apiclient.New(o); err == nil || !strings.Contains(err.Error(), "PARLEY_CREDENTIALS") {
		t.Errorf("without a token: %v", err)
	}
	o.Credentials = filepath.Join(x.poolDir(), pooldir.TokenFile)
	if _, err := backUpNow(t, o, false); err == nil || !strings.Contains(err.Error(), "set backup.dir") {
		t.Errorf("a backup without a destination: %v", err)
	}
	var all []adminapi.NodeStatus
	knowsAll := func() bool {
		client, err := apiclient.New(o)
		if err != nil {
			t.Fatal(err)
		}
		all, err = client.Status(t.Context())
		return err == nil && len(all) == 3 &&
			slices.ContainsFunc(all, func(s adminapi.NodeStatus) bool { return s.State == adminapi.StateLeader })
	}
	until(t, "the status from n1", func() bool { return knowsAll() && all[1].API != "" && all[2].API != "" })
	x.stop(0)
	until(t, "the status from another node", knowsAll)
}

// A node's directory with a copy of the token must not pass for that of n1: commands for n1 would reach the wrong node.
func TestTokenInTheDirectoryOfAnotherNode(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	dir := filepath.Join(x.poolDir(), "n2")
	token := filepath.Join(x.poolDir(), pooldir.TokenFile)
	if err := os.Link(token, filepath.Join(dir, pooldir.TokenFile)); err != nil {
		t.Fatal(err)
	}
	client, err := apiclient.New(apiclient.Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	until(t, "the address of n1 in the directory of n2", func() bool {
		if _, err := client.Status(t.Context()); err != nil {
			return false
		}
		p, err := pooldir.OpenForClient(dir)
		if err != nil || p.Nodes[0].ID != "n2" {
			t.Fatalf("the directory is taken for %+v: %v", p, err)
		}
		others, err := p.OtherNodes()
		return err == nil && others["n1"] != ""
	})
}
