package datadir

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"

	"parley/internal/base/class"
	"parley/internal/base/durable"
	"parley/log"
	"parley/log/event"
)

const (
	identityFile   = "identity.json"
	identityFormat = 1
)

// Identity says which node and pool a data directory belongs to. Package raftnode identifies the disk, and decides
// whether the node may vote on it.
type Identity struct {
	Format int          `json:"format"`
	Node   event.NodeID `json:"node"`
	// Authorities are the hashes of the keys of the pool's authorities when the node last checked them.
	Authorities []string `json:"authorities"`
	// Pool is the chain value after the first event of the log, which is unique for each pool. Empty: the log has no event yet.
	Pool string `json:"pool,omitempty"`
}

// Read returns the identity of a directory. The error is of class fs.ErrNotExist if it has none: the directory is
// new, or of an older version.
func Read(dir string) (id Identity, err error) {
	name := filepath.Join(dir, identityFile)
	b, err := os.ReadFile(name)
	if err != nil {
		return id, err
	}
	switch err := json.Unmarshal(b, &id); {
	case err == nil && id.Format > identityFormat:
		return id, class.Errorf(log.ErrVersion, "%s was written by a newer version of parley: it has format %d, and this program reads formats up to %d; start that version, or a newer one", name, id.Format, identityFormat)
	case err != nil || id.Format < 1 || id.Node == "":
		return id, class.Errorf(event.ErrCorrupt, "%s is damaged; if you are sure that this is the directory of this node, remove the file, and the next start writes it again", name)
	}
	return id, nil
}

// belongs refuses a directory of another node or pool.
func (id Identity) belongs(o Owner) error {
	if id.Node != o.Node {
		return class.Errorf(ErrForeign, "it belongs to node %s, and this is node %s; use the directory of %[2]s, or an empty one if %[2]s is new", id.Node, o.Node)
	}
	if !slices.ContainsFunc(id.Authorities, func(a string) bool { return slices.Contains(o.Authorities, a) }) {
		return class.Errorf(ErrForeign, "it belongs to another pool: that pool's certificate authority is not the one in tls.ca. Use this node's own directory. "+
			"If the certificate authority of this pool was replaced while the node was stopped, add the old certificate to tls.ca; you can remove it once the node has started")
	}
	return nil
}

// sameLog refuses the log of another pool. For a directory without an identity it compares only the address of the pool.
func (id Identity) sameLog(first *event.Envelope, o Owner, known bool) error {
	if known && id.Pool != "" && id.Pool != first.Chain.String() {
		return class.Errorf(ErrForeign, "its log was replaced by the log of another pool. Put this node's own log back")
	}
	if f, ok := first.Event.(*event.PoolFormed); ok && !known && o.PoolURI != "" && f.PoolURI != o.PoolURI {
		return class.Errorf(ErrForeign, "it has the log of the pool %s, but this node is configured for the pool %s; use this node's own directory, or correct domain and pool_uri in the configuration",
			f.PoolURI, o.PoolURI)
	}
	return nil
}

func (id Identity) equal(other Identity) bool {
	return id.Node == other.Node && id.Pool == other.Pool && slices.Equal(id.Authorities, other.Authorities)
}

// Renew stores the current authorities of the pool while the node runs.
func (id *Identity) Renew(dir string, authorities []string) error {
	next := *id
	next.Authorities = authorities
	if next.equal(*id) {
		return nil
	}
	if err := next.write(dir); err != nil {
		return err
	}
	*id = next
	return nil
}

// write replaces the file atomically: after a crash it has either the old or the new content.
func (id *Identity) write(dir string) error {
	b, err := json.Marshal(id)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, identityFile), append(b, '\n'))
}
