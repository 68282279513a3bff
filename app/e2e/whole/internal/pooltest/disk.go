package pooltest

import (
	"fmt"
	"os"
	"path/filepath"

	"parley/app/internal/datadir"
	"parley/log"
	"parley/log/event"
)

// CopyData copies the data directory of a stopped node, as the snapshot of a virtual machine does.
func (n *Node) CopyData() (dir string) {
	t := n.pool.t
	t.Helper()
	dir = t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(n.Data)); err != nil {
		t.Fatal(err)
	}
	return dir
}

// PutDataBack replaces the data directory of a stopped node with a result of CopyData.
func (n *Node) PutDataBack(dir string) {
	t := n.pool.t
	t.Helper()
	if err := os.RemoveAll(n.Data); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(n.Data, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
}

// StoredEvents returns the audit log as a running node has it on its disk. Unlike Events, it includes the events that
// no interface shows, and adds no event.
func (p *Pool) StoredEvents(node *Node) (events []event.Envelope) {
	p.t.Helper()
	head := event.Offset(p.Settle())
	var err error
	isRead := Within(Patience, func() bool { // the node may rewrite its files during a copy
		events, err = readCopyOfLog(filepath.Join(node.Data, datadir.Log), head)
		return err == nil
	})
	if !isRead {
		p.t.Fatalf("cannot read the audit log of %s: %v", node.ID, err)
	}
	return events
}

// readCopyOfLog returns the events of a log up to an offset. It reads a copy, because the node has locked the log.
func readCopyOfLog(dir string, last event.Offset) (events []event.Envelope, err error) {
	copied, err := os.MkdirTemp("", "parley-log-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(copied)
	if err := os.CopyFS(copied, os.DirFS(dir)); err != nil {
		return nil, err
	}
	stored, err := log.Open(copied, log.Options{ReadOnly: true})
	if err != nil {
		return nil, err
	}
	defer stored.Close()
	if _, err := stored.Assume(stored.LastIndex()); err != nil {
		return nil, err
	}
	for len(events) < int(last) {
		run, err := stored.Read(event.Offset(len(events)+1), int(last)-len(events))
		if err != nil {
			return nil, err
		}
		if len(run) == 0 {
			return nil, fmt.Errorf("the copy ends at event %d of %d", len(events), last)
		}
		events = append(events, run...)
	}
	return events, nil
}
