package stopped

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/app/internal/datadir"
	"parley/app/internal/datadir/aside"
	"parley/app/internal/datadir/orders"
	"parley/internal/text/plain"
	"parley/log"
	"parley/log/event"
	"parley/raftnode"
	"parley/raftnode/suffrage"
)

// Way is what `pool rejoin` does with the data of a node.
type Way int

// The ways.
const (
	Undecided Way = iota // the node has to compare its history with the pool's first
	KeepData
	SetAside
)

// OnlyCopy is why a single server never sets its data aside to rejoin.
const OnlyCopy = "the node knows no other node, so this is the only copy of the pool's data. " +
	"For a single server, see 'parley manual operate/disaster-recovery'"

// WayToRejoin returns what to do with a data directory, whose node may be running. empty says that its log is empty.
func WayToRejoin(dir string, o orders.Order, empty bool) (Way, error) {
	switch {
	case o.SetAside || aside.Interrupted(dir):
		return SetAside, nil
	case empty:
		return KeepData, nil
	}
	leftOut, err := raftnode.ReadLeftOut(filepath.Join(dir, datadir.Raft))
	switch {
	case leftOut == nil:
		return Undecided, err
	case leftOut.Fit == suffrage.FitAgrees:
		return KeepData, nil
	case leftOut.Fit == suffrage.FitDiffers && leftOut.Counted:
		return SetAside, nil
	}
	return Undecided, nil
}

// IsEmpty reports whether a stopped node has never stored an entry. A log that is damaged or lost is not empty.
func IsEmpty(dir string) bool {
	promised, err := raftnode.Promised(filepath.Join(dir, datadir.Raft))
	if err != nil && !errors.Is(err, fs.ErrNotExist) || promised.Last > 0 {
		return false
	}
	l, err := log.Open(filepath.Join(dir, datadir.Log), log.Options{ReadOnly: true, CacheBytes: cacheBytes})
	if err != nil {
		return errors.Is(err, log.ErrNoLog)
	}
	defer l.Close()
	return l.LastIndex() == 0
}

// IsDamaged reports whether a stopped node cannot start with its log or its raft.db.
func IsDamaged(dir string) bool {
	err := With([]string{dir}, func(*log.Log, Extent) error { return nil })
	return errors.Is(err, event.ErrCorrupt) && !errors.Is(err, raftnode.ErrShortLog) // other nodes send a lost end
}

// Peers returns the addresses of the other nodes that a stopped node remembers. A damaged directory remembers none.
func Peers(dir string) map[event.NodeID]string {
	peers := map[event.NodeID]string{}
	if stored, err := raftnode.ReadStopped(filepath.Join(dir, datadir.Raft)); err == nil {
		for id, other := range stored.Others {
			peers[id] = other.Addr
		}
	}
	return peers
}

// stays lists what the node still needs when its data is set aside.
func stays() []string { return append(orders.Files(), datadir.ACME, datadir.Reserve) }

// CheckDataDir refuses a directory that a node has not used and cannot use, so that nothing else is set aside.
func CheckDataDir(dir string) error {
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("the data directory %s does not exist; check the path, and that its disk is mounted", dir)
	}
	names, err := aside.Contents(dir)
	if err != nil {
		return err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(stays(), name) })
	_, unnamed := datadir.Read(dir)
	hasStores := slices.Contains(names, datadir.Raft) || slices.Contains(names, datadir.Views)
	if len(names) == 0 || hasStores || unnamed == nil || aside.Interrupted(dir) {
		return nil
	}
	return fmt.Errorf("%s is not the data directory of a node; give the directory that is set as data in the "+
		"node's parley.yaml", dir)
}

// SetDataAside empties the directory of a stopped node, which then waits for the data of its pool. A call that was
// interrupted can be repeated.
func SetDataAside(dir string, now time.Time) error {
	if _, running := datadir.Running(dir); running {
		return fmt.Errorf("another process uses %s; stop it, and repeat the command", dir)
	}
	if err := orders.MarkRejoined(dir, Peers(dir)); err != nil {
		return err
	}
	if tail := tailOf(dir); tail.End != 0 {
		if err := orders.KeepTail(dir, tail); err != nil {
			return err
		}
	}
	_, err := aside.Move(dir, now, stays()...)
	return err
}

// ReportRejoin says what has become of a node's data. empty says that its log is empty now.
func ReportRejoin(dir string, node event.NodeID, empty bool) (orders.Report, error) {
	r := orders.Report{Node: node, State: orders.Done}
	name := "This node"
	if node != "" {
		name = string(node)
	}
	if !empty {
		r.Text = name + " keeps its data, because its history agrees with the pool's."
		return r, nil
	}
	r.Text = name + " has an empty data directory, and gets all data from the pool."
	copies, err := aside.Copies(dir)
	if err == nil {
		err = orders.MarkRejoined(dir, nil)
	}
	if err != nil || len(copies) == 0 {
		return r, err
	}
	r.Copy = describeCopy(copies[len(copies)-1])
	r.Text += "\n" + copyAdvice(*r.Copy)
	return r, nil
}

// ForecastRejoin says what `pool rejoin` would do.
func ForecastRejoin(dir string, way Way) string {
	switch c := describeCopy(dir); {
	case way == Undecided:
		return "The node has not compared its history with that of a recovered pool yet."
	case way == KeepData:
		return "Nothing would be set aside."
	case c.Compared:
		return fmt.Sprintf("The data in %s would be set aside. It contains %s that the pool lacks.", dir,
			plain.Count(c.Messages, "message"))
	}
	return fmt.Sprintf("The data in %s would be set aside. It may be the only copy of messages, "+
		"or of the pool's whole history, unless other nodes have their data.", dir)
}

func describeCopy(dir string) *orders.Copy {
	leftOut, err := raftnode.ReadLeftOut(filepath.Join(dir, datadir.Raft))
	if err != nil || leftOut == nil || !leftOut.Counted {
		return &orders.Copy{Dir: dir}
	}
	return &orders.Copy{Dir: dir, Compared: true, Common: leftOut.Common, Messages: leftOut.Messages}
}

func copyAdvice(c orders.Copy) string {
	lines := []string{"Its old data is in " + c.Dir + "."}
	dump := "  " + dumpCommand(c.Dir, c.Common+1)
	switch {
	case !c.Compared:
		lines = append(lines, "It may be the only copy of messages, or of the pool's whole history. Show its events:",
			dump)
	case c.Messages == 0:
		lines = append(lines, "It contains no message that the pool lacks. Show the other events that only it has:",
			dump)
	default:
		lines = append(lines, "It contains "+plain.Count(c.Messages, "message")+" that the pool lacks. Show them:",
			"  "+MessagesCommand(c.Dir, c.Common+1))
	}
	return strings.Join(append(lines, "Erasures and retention miss this copy. "+
		"Delete it yourself once the node has caught up, and you have saved what you need."), "\n")
}

// MessagesCommand returns the command that shows the messages of a copy from an offset on.
func MessagesCommand(dir string, from event.Offset) string {
	return fmt.Sprintf("%s --kind %s,%s", dumpCommand(dir, from), event.KindPosted, event.KindMessageImported)
}

// dumpCommand returns the command that shows the events of a copy from an offset on.
func dumpCommand(dir string, from event.Offset) string {
	return fmt.Sprintf("parley log dump --data %s --unconfirmed --from %d", shellWord(dir), from)
}

func shellWord(word string) string {
	if !strings.ContainsAny(word, " \t'\"\\$`&;|<>()*?[]{}#~!") {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// tailOf describes the events of a stopped node that a recovered pool may lack. An unreadable log has none.
func tailOf(dir string) suffrage.Tail {
	leftOut, _ := raftnode.ReadLeftOut(filepath.Join(dir, datadir.Raft))
	switch {
	case leftOut.Agrees():
		return suffrage.Tail{}
	case leftOut.Differs() && leftOut.Counted:
		return leftOut.Tail
	}
	l, err := log.Open(filepath.Join(dir, datadir.Log), log.Options{ReadOnly: true, CacheBytes: cacheBytes})
	if err != nil {
		return suffrage.Tail{}
	}
	defer l.Close()
	tail, err := raftnode.GuessTail(l)
	if err != nil {
		return suffrage.Tail{}
	}
	return tail
}
