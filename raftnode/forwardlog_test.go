package raftnode_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestNoWarningIfNoRequestIsLostWithTheLeader(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "server.log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })
	p := newTestPool(t)
	p.logger = slog.New(slog.NewTextHandler(file, nil))
	p.form(ids(2)...)
	var posts uint64
	line := regexp.MustCompile(`level=(\w+) .*lost its connection to the leader.* unanswered=0`)
	var found [][]byte
	// A follower that first learns of the end of the leadership closes the connection itself, and logs nothing.
	eventually(t, "a follower loses its connection to the leader", func() bool {
		leader := p.leader()
		follower := other(p, leader)
		posts++
		p.post(follower, posts)
		p.stop(leader.ID())
		eventually(t, "the follower misses the leader", func() bool {
			_, _, hasLeader := follower.Leader()
			return !hasLeader
		})
		p.start(leader.ID())
		content, err := os.ReadFile(file.Name())
		found = line.FindSubmatch(content)
		return err == nil && found != nil
	})
	if string(found[1]) != "INFO" {
		t.Errorf("%s", found[0])
	}
}
