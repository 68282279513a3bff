package directories

import (
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// A node that reaches the directory repeats the sync of one that does not, without waiting for the schedule.
func TestAnotherNodeRepeatsAFailedSync(t *testing.T) {
	f := newFirm(t)
	other := &Runner{Pool: f.Pool, Self: root, Vault: f.Vault, Logger: f.Logger}
	f.set(func(i *event.DirectoryInfo) { i.URL = "ldaps://127.0.0.1:1" }, "unused")
	_, err := f.try(adminapi.SyncDirectory{}, false)
	if err == nil || !f.CannotReach() || f.Probe(t.Context()) == nil {
		t.Fatalf("without a server: %v; cannot reach: %v", err, f.CannotReach())
	}
	other.learn(f.name, f.Runs()[f.name])
	f.set(func(i *event.DirectoryInfo) { i.URL = f.server.URL }, "wrong")
	if len(other.due(time.Now().Add(reconnectAfter))) > 0 {
		t.Fatal("the sync is due before a probe")
	}
	if err := other.Probe(t.Context()); err != nil || len(other.due(time.Now())) != 1 {
		t.Errorf("after the probe: %v; due: %v", err, other.due(time.Now()))
	}
	if _, err := f.try(adminapi.SyncDirectory{}, false); err == nil || f.CannotReach() {
		t.Errorf("with a wrong password: %v; cannot reach: %v", err, f.CannotReach())
	}
}

// After an outage that all nodes share, the warning ends soon. A wrong password is not tried more often than before.
func TestSyncThatNoServerHasAnsweredIsRepeatedEarly(t *testing.T) {
	f := newFirm(t)
	next := &Runner{Pool: f.Pool, Self: root, Vault: f.Vault, Logger: f.Logger}
	isRepeated := func(r *Runner) bool { return len(r.due(time.Now().Add(reconnectAfter))) > 0 }
	failSync := func() {
		t.Helper()
		if _, err := f.try(adminapi.SyncDirectory{}, false); err == nil {
			t.Fatal("the sync has succeeded")
		}
	}
	f.set(func(i *event.DirectoryInfo) { i.URL, i.Every = "ldaps://127.0.0.1:1", 86400 }, "unused")
	failSync()
	failed := f.Runs()[f.name]
	if len(f.due(failed.LastRun)) > 0 || !isRepeated(f.Runner) {
		t.Error("the sync is not repeated after a pause")
	}
	next.learn(f.name, failed)
	if next.Probe(t.Context()) == nil || !isRepeated(next) {
		t.Error("the next leader would not repeat the sync")
	}
	f.set(func(i *event.DirectoryInfo) { i.URL = f.server.URL }, "wrong")
	if err := f.Probe(t.Context()); err != nil || !isRepeated(f.Runner) {
		t.Errorf("a probe after the repair cancels the repeat: %v", err)
	}
	failSync()
	if isRepeated(f.Runner) {
		t.Error("a sync with a wrong password is repeated")
	}
}
