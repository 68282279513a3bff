package archives

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"

	"parley/compliance"
	"parley/internal/base/symptom"
	"parley/internal/storage/destination"
	"parley/log/event"
	"parley/projections/receipts"
)

// dirMode is the permissions of a new directory, as with compliance.OS.
const dirMode = 0o750

// use returns the directory of a feed as a destination.
func (a *Archives) use(feed, dir string) destination.Use {
	lacks := func(ctx context.Context, moved bool) (string, error) { return a.lacks(ctx, dir, moved) }
	hasOwnFile := func(ctx context.Context) (bool, error) { return a.hasOwnFile(ctx, dir) }
	return destination.Use{Place: destination.Place{Dir: dir}, Purpose: "feed " + feed, Perm: dirMode, Lacks: lacks,
		HasOwnFile: hasOwnFile, IsArchive: true}
}

// hasOwnFile implements destination.Use.HasOwnFile. The content counts, because other pools use the same names.
func (a *Archives) hasOwnFile(ctx context.Context, dir string) (found bool, err error) {
	if err := a.Views.Receipts.WaitFor(ctx, a.Log.Head().Offset); err != nil {
		return false, err
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return false, destination.Explain(dir, err)
	}
	there := map[string]bool{}
	for _, e := range entries {
		there[e.Name()] = e.Type().IsRegular()
	}
	err = a.Views.Receipts.Rows.From(1, func(r *receipts.Row) bool {
		found = r.Kind == event.KindFeedReceipt && there[r.Name] && hasSum(filepath.Join(dir, r.Name), r.SHA256)
		return !found
	})
	return found, err
}

// hasSum reports whether a file can be read, and has a SHA-256.
func hasSum(name string, want []byte) bool {
	f, err := os.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	return err == nil && bytes.Equal(sum.Sum(nil), want)
}

// lacks implements destination.Use.Lacks. The receipts of all feeds count, because feeds may share a directory.
func (a *Archives) lacks(ctx context.Context, dir string, moved bool) (string, error) {
	if err := a.Views.Receipts.WaitFor(ctx, a.Log.Head().Offset); err != nil {
		return "", err
	}
	var static []string
	for _, c := range a.Config.Feeds {
		if !moved && filepath.Clean(c.Dir) == filepath.Clean(dir) {
			static = append(static, c.Name)
		}
	}
	var only event.NodeID
	if a.Config.Private(dir) {
		only = a.Pool.Node()
	}
	r, err := compliance.Lacking(a.Views.Receipts.Rows, dir, static, only)
	if err != nil || r == nil {
		return "", err
	}
	if missing := (destination.Place{Dir: dir}).MissingMount(); missing != "" {
		return missing, nil
	}
	why := fmt.Sprintf("%s has delivered files of feed %s there, and none of them is in it", r.By, r.Feed)
	// This node has never seen the mark, so nothing shows that the node which has delivered is the one with the share.
	for node := range a.Pool.State().Nodes() {
		if node.Alive && node.ID != a.Pool.Node() && r.By == event.NodePrincipal(node.ID) {
			why += fmt.Sprintf(". So the nodes have different directories, and %s may be writing to its own disk: "+
				"compare their mounts", node.ID)
		}
	}
	return why, nil
}

// checkNewDirectory is Check for the directory of a feed with valid options.
func (a *Archives) checkNewDirectory(feed, dir string, whatIf bool) error {
	if err := a.checkDirectory(dir, whatIf); err != nil || whatIf || !a.needsMark(feed, dir) {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), claimWithin)
	defer cancel()
	use := a.use("", dir)
	use.Purpose = "" // the feed does not have the directory yet
	return a.Destinations.Prepare(ctx, use)
}

// checkDirectory returns why this node could not deliver to a directory.
func (a *Archives) checkDirectory(dir string, whatIf bool) error {
	if err := compliance.Look(dir); err != nil {
		return destination.Explain(dir, err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), claimWithin)
	defer cancel()
	use := a.use("", dir)
	use.Purpose = "" // the feed does not have the directory yet
	if err := a.Destinations.CheckMark(ctx, use); err != nil || whatIf {
		return err
	}
	// The owner of the feed makes the mark. If it writes to another disk, the nodes that have the share miss the mark.
	return destination.Explain(dir, compliance.Probe(compliance.OS{}, dir, a.Pool.Node()))
}

// lookAtDirectory returns why a feed cannot use its present directory on this node. The owner marks it.
func (a *Archives) lookAtDirectory(ctx context.Context, feed, dir string) error {
	fd, _ := a.Pool.State().Feed(feed)
	if fd.Paused || fd.Removed { // its directory may be read-only on purpose
		return a.Destinations.CheckMark(ctx, a.use(feed, dir))
	}
	if fd.Owner != a.Pool.Node() {
		return a.Destinations.Check(ctx, a.use(feed, dir))
	}
	if err := a.checkNotStale(ctx, dir); err != nil {
		return err
	}
	return a.Destinations.Prepare(ctx, a.use(feed, dir))
}

// deliveryAdapter is Adapter for deliveries: the result writes nothing to a destination that is missing.
func (a *Archives) deliveryAdapter(info *event.FeedInfo) (compliance.Adapter, error) {
	if a.Destinations != nil && a.Destinations.Trial {
		return trialAdapter(info.Adapter), nil
	}
	adapter, err := a.Adapter(info, nil, "")
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(info.Options, func(o event.FeedOption) bool { return o.Name == "dir" }); i >= 0 {
		return &markedDirectory{adapter, a, info.Options[i].Value}, nil
	}
	return adapter, nil
}

// markedDirectory is an adapter whose directory must have its mark before and after each delivery.
type markedDirectory struct {
	compliance.Adapter
	archives *Archives
	dir      string
}

// Deliver implements compliance.Adapter.
func (m *markedDirectory) Deliver(ctx context.Context, cut compliance.Cut,
	run iter.Seq2[event.Envelope, error]) (compliance.Receipt, error) {
	use := m.archives.use(cut.Feed, m.dir)
	if err := m.archives.checkNotStale(ctx, m.dir); err != nil {
		return compliance.Receipt{}, err
	}
	if err := m.archives.Destinations.Prepare(ctx, use); err != nil && !destination.IsUnwritable(err) {
		return compliance.Receipt{}, err
	}
	receipt, err := m.Adapter.Deliver(ctx, cut, run)
	if gone := m.archives.Destinations.CheckMark(ctx, use); gone != nil { // another share may be mounted by now
		return compliance.Receipt{}, gone
	}
	if stale := m.archives.checkNotStale(ctx, m.dir); stale != nil {
		return compliance.Receipt{}, stale
	}
	err = destination.Explain(m.dir, err)
	if tagged := use.Tag(err); symptom.Of(tagged).Storage != "" { // other errors need not be about the directory
		err = tagged
	}
	return receipt, err
}

// Tidy implements compliance.Tidier.
func (m *markedDirectory) Tidy(feed string, nodes []event.NodeID) error {
	if tidier, ok := m.Adapter.(compliance.Tidier); ok {
		return tidier.Tidy(feed, nodes)
	}
	return nil
}
