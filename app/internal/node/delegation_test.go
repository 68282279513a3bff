package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/backup"
	"parley/app/internal/config"
	"parley/compliance/adaptertest"
	"parley/internal/base/mailerr"
	"parley/internal/front/usermail"
	"parley/internal/storage/destination"
	"parley/internal/storage/s3/s3test"
	"parley/internal/testutil/suite"
)

// leaderFirst returns the nodes of a pool, beginning with the leader.
func (x *trio) leaderFirst() []*Node {
	leader := -1
	until(x.t, "a leader", func() bool {
		leader = slices.IndexFunc(x.nodes, func(n *Node) bool { return n.raft.IsLeader() })
		return leader >= 0
	})
	return slices.Concat(x.nodes[leader:leader+1], x.nodes[:leader], x.nodes[leader+1:])
}

func TestBackupsLeaveALostMount(t *testing.T) {
	t.Parallel()
	testBackupsMove(t, func(string) error { return nil })
}

func TestBackupsLeaveAHungMount(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	testBackupsMove(t, func(dir string) error {
		mark := filepath.Join(dir, destination.MarkName)
		t.Cleanup(func() {
			if writer, err := os.OpenFile(mark, os.O_RDWR, 0); err == nil { // ends the reads that hang
				_ = errors.Join(os.Remove(mark), writer.Close())
			}
		})
		return syscall.Mkfifo(mark, 0o600)
	})
}

// testBackupsMove replaces the leader's mount by an empty directory, which spoil may change. The node that would be
// chosen first has an old copy of the share. A mount is a symbolic link.
func testBackupsMove(t *testing.T, spoil func(dir string) error) {
	t.Helper()
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	mounts, share, copied, local := t.TempDir(), t.TempDir(), t.TempDir(), t.TempDir()
	mount := func(node, dir string) string {
		point := filepath.Join(mounts, node)
		must(os.Symlink(dir, point+".new"), os.Rename(point+".new", point))
		return point
	}
	x := newTrio(t, func(c *config.Config) { c.Backup.Dir, c.Backup.Every = mount(c.Node, share), time.Second })
	nodes := x.leaderFirst()
	leader, withCopy, healthy := nodes[0], nodes[1], nodes[2]
	backsUp := func(n *Node, user string) {
		t.Helper()
		since := time.Now()
		x.write(0, user)
		until(t, "a backup of "+string(n.id), func() bool { return n.backups.Last().After(since) })
	}
	backsUp(leader, "first")
	oldMark, err := os.ReadFile(filepath.Join(share, destination.MarkName))
	must(err, os.WriteFile(filepath.Join(copied, destination.MarkName), oldMark, 0o600))
	mount(string(withCopy.id), copied)
	backsUp(leader, "second")
	backsUp(leader, "third")

	must(spoil(local))
	mount(string(leader.id), local)
	backsUp(healthy, "fourth")
	if leader.backups.Err() == nil || leader.backupStatus() != nil || healthy.backupStatus() == nil {
		t.Errorf("the leader has the problem %v and the status %v", leader.backups.Err(), leader.backupStatus())
	}
	until(t, "`backup now` reaches the delegate", func() bool {
		made, err := backUpNow(t, apiclient.Options{Dir: x.poolDir(), Server: string(leader.id)}, false)
		return err == nil && made.Node == healthy.id
	})
	for _, dir := range []string{local, copied} {
		if files, _ := filepath.Glob(filepath.Join(dir, "[^.]*")); len(files) > 0 {
			t.Errorf("a local directory has got %v", files)
		}
	}

	mount(string(leader.id), share)
	set, err := backup.Open(share)
	must(err)
	applied, err := set.Apply(t.Context(), backup.Moment{}, nil, nil, nil)
	must(err)
	if _, ok := applied.State.User("sip:fourth@contoso.test"); !ok {
		t.Error("the backup lacks the newest user")
	}
	if _, err := os.Stat(filepath.Join(local, destination.MarkName)); err != nil { // nothing hangs
		until(t, "the end of the warning", func() bool {
			return leader.backups.Err() == nil && leader.jobs.Problem("backup") == nil
		})
		backsUp(healthy, "fifth")
	}
}

// The leader's key for the bucket is gone, and with it its access.
func TestBackupsLeaveANodeWithoutTheBucket(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	server, secrets := s3test.New(t), t.TempDir()
	mark(t, destination.Place{Bucket: server.Open(t)})
	x := newTrio(t, func(c *config.Config) {
		secret := filepath.Join(secrets, c.Node)
		if err := os.WriteFile(secret, []byte("secret"), 0o600); err != nil {
			t.Fatal(err)
		}
		c.Backup.Every = time.Second
		c.Backup.S3 = config.S3{
			Endpoint: server.URL, Bucket: s3test.Bucket, Region: "r", AccessKey: "key", SecretKeyFile: secret,
		}
	})
	nodes := x.leaderFirst()
	until(t, "the first backup", func() bool { return !nodes[0].backups.Last().IsZero() })
	if err := os.Remove(filepath.Join(secrets, string(nodes[0].id))); err != nil {
		t.Fatal(err)
	}
	since := time.Now()
	until(t, "a backup of another node", func() bool { return nodes[1].backups.Last().After(since) })
}

func TestMailGoesThroughAnotherNode(t *testing.T) {
	t.Parallel()
	mailbox := adaptertest.NewMailbox(t)
	mailbox.Refuse = func(mail string) string {
		if strings.Contains(mail, "To: gone@") {
			return "554 5.7.1 virus found"
		}
		return ""
	}
	x := newTrio(t, func(c *config.Config) {
		c.MailServers = []config.MailServer{{Name: "relay", Address: mailbox.Addr, NoTLS: true}}
		c.Mail = config.Mail{Server: "relay", From: "chat@contoso.test"}
		if c.Node == "n2" {
			c.Mail.From = "other@contoso.test"
		}
	})
	cutOff := &usermail.Sender{From: "chat@contoso.test", Detour: x.nodes[0].mailForwarder.Detour}
	cutOff.Deliver = func(context.Context, string, string, []byte) error {
		return mailerr.NoConnection(errors.New("no route"))
	}
	invite := func(address string) error {
		return cutOff.SendInvitation(t.Context(), usermail.Recipient{Address: address}, "link")
	}
	until(t, "n1 knows the others", func() bool { return len(x.nodes[0].members.Helpers()) == 2 })
	if err := invite("ann@mail.test"); err != nil || len(mailbox.Got()) != 1 {
		t.Fatalf("%v; the server has %d mails", err, len(mailbox.Got()))
	}
	err := invite("gone@mail.test")
	if mailerr.ClassOf(err) != mailerr.Permanent || !strings.Contains(err.Error(), "through node n3") {
		t.Errorf("a refusal arrives as %v", err)
	}
	x.stop(2)
	if err := invite("bob@mail.test"); !mailerr.IsNoConnection(err) || len(mailbox.Got()) != 1 {
		t.Errorf("with only a node of other settings: %v; the server has %d mails", err, len(mailbox.Got()))
	}
}
