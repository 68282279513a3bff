package raftlogger

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// Errors of raft are warnings, with their attributes.
func TestHCLog(t *testing.T) {
	var out bytes.Buffer
	l := New(slog.New(slog.NewTextHandler(&out, nil)), "raft")
	l.Error("failed to get log", "peer", raft.Server{ID: "n2"},
		"servers", hclog.Fmt("%+v", []int{1}), "time", time.Second)
	l.Error("failed to heartbeat to", "peer", "noise") // as at each restart of that peer
	l.Debug("noise")
	l.With("a", 1).Named("net").Info("hello")
	got := out.String()
	if !strings.Contains(got, `level=WARN msg="raft: failed to get log" part=raft peer=n2 servers=[1] raft-time=1s`) {
		t.Errorf("log:\n%s", got)
	}
	if strings.Contains(got, "noise") || !strings.Contains(got, "part=raft.net") || !strings.Contains(got, "a=1") {
		t.Errorf("log:\n%s", got)
	}
}
