package orders

import (
	"maps"
	"path/filepath"

	"parley/log/event"
	"parley/raftnode/suffrage"
)

// rejoinFile stays in a directory that `pool rejoin` has emptied. Without it, the emptied founders of a pool would
// form a new pool.
const rejoinFile = "rejoin.json"

// Rejoined says that a node belongs to a pool that exists, even if its data directory is empty.
type Rejoined struct {
	// Peers has the addresses of other nodes. The configuration lacks nodes that were added later.
	Peers map[event.NodeID]string `json:"peers"`
	// Tail describes the events that were set aside last. The pool may not have heard of them yet.
	Tail suffrage.Tail `json:"tail,omitzero"`
}

// ReadRejoined returns nil if the node has never got the order to rejoin.
func ReadRejoined(dir string) (*Rejoined, error) {
	var r Rejoined
	if found, err := read(filepath.Join(dir, rejoinFile), &r); !found {
		return nil, err
	}
	return &r, nil
}

// MarkRejoined records that a node rejoins its pool, and adds to the peers that it remembers.
func MarkRejoined(dir string, peers map[event.NodeID]string) error {
	earlier, err := ReadRejoined(dir)
	if err != nil {
		return err
	}
	r := Rejoined{Peers: map[event.NodeID]string{}}
	if earlier != nil {
		maps.Copy(r.Peers, earlier.Peers)
		r.Tail = earlier.Tail
	}
	maps.Copy(r.Peers, peers)
	return write(filepath.Join(dir, rejoinFile), r)
}

// KeepTail adds Rejoined.Tail to what MarkRejoined has written.
func KeepTail(dir string, tail suffrage.Tail) error {
	r, err := ReadRejoined(dir)
	if r == nil {
		return err
	}
	r.Tail = tail
	return write(filepath.Join(dir, rejoinFile), r)
}
