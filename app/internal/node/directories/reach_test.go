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
	soon := f.Runs()[f.name].LastRun.Add(time.Second)
	if len(other.due(soon)) > 0 {
		t.Fatal("the sync is due before a probe")
	}
	if err := other.Probe(t.Context()); err != nil || len(other.due(soon)) != 1 {
		t.Errorf("after the probe: %v; due: %v", err, other.due(soon))
	}
	if _, err := f.try(adminapi.SyncDirectory{}, false); err == nil || f.CannotReach() {
		t.Errorf("with a wrong password: %v; cannot reach: %v", err, f.CannotReach())
	}
}
