package archives

import (
	"bytes"
	"context"
	"crypto/sha256"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"

	"parley/compliance"
	"parley/internal/base/symptom"
	"parley/internal/storage/destination"
	"parley/log/event"
)

// dirMode is the permissions of a new directory, as with compliance.OS.
const dirMode = 0o750

// use returns the directory of a feed as a destination.
func (a *Archives) use(feed, dir string) destination.Use {
	hasOwnFiles := func(ctx context.Context) (bool, error) { return a.hasLastDeliveries(ctx, dir) }
	return destination.Use{Place: destination.Place{Dir: dir}, Purpose: "feed " + feed, Perm: dirMode,
		MayMark: hasOwnFiles, HasOwnFile: hasOwnFiles, IsArchive: true}
}

// hasLastDeliveries reports whether feeds have delivered to a directory, and the last file of each is there. The
// content counts, because other pools use the same names.
func (a *Archives) hasLastDeliveries(ctx context.Context, dir string) (found bool, err error) {
	for _, fd := range a.feedsIn(dir) {
		last, err := a.lastDelivery(ctx, &fd, dir)
		if err != nil || last != nil && !hasSum(filepath.Join(dir, last.name), last.sha256) {
			return false, err
		}
		found = found || last != nil
	}
	return found, nil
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

// checkDirectory is Check for the directory of a feed with valid options. The call is the order to mark a directory
// that no feed has, or has delivered to. Any other one without a mark may be the mount point of a missing share.
func (a *Archives) checkDirectory(dir string, whatIf bool) error {
	if err := compliance.Look(dir); err != nil {
		return destination.Explain(dir, err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), claimWithin)
	defer cancel()
	use := a.use("", dir)
	use.Purpose = "" // the feed does not have the directory yet
	use.MayMark = func(ctx context.Context) (bool, error) {
		if err := a.followReceipts(ctx); err != nil {
			return false, err
		}
		if len(a.feedsIn(dir)) == 0 && !a.deliveries.wentTo(dir) {
			return true, nil
		}
		return a.hasLastDeliveries(ctx, dir)
	}
	if err := a.Destinations.CheckMark(ctx, use); err != nil || whatIf {
		return err
	}
	if err := compliance.Probe(compliance.OS{}, dir, a.Pool.Node()); err != nil {
		return destination.Explain(dir, err)
	}
	return a.Destinations.EnsureMark(ctx, use)
}

// lookAtDirectory returns why a feed cannot use its present directory on this node. The owner updates the mark.
func (a *Archives) lookAtDirectory(ctx context.Context, feed, dir string) error {
	switch fd, _ := a.Pool.State().Feed(feed); {
	case fd.Paused || fd.Removed: // its directory may be read-only on purpose
		return a.Destinations.CheckMark(ctx, a.use(feed, dir))
	case fd.Owner == a.Pool.Node():
		return a.prepareDirectory(ctx, feed, dir)
	}
	if err := a.Destinations.Check(ctx, a.use(feed, dir)); err != nil {
		return err
	}
	return a.checkNotStale(ctx, feed, dir) // before the feed needs this node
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
	if err := m.archives.prepareDirectory(ctx, cut.Feed, m.dir); err != nil && !destination.IsUnwritable(err) {
		return compliance.Receipt{}, err
	}
	receipt, err := m.Adapter.Deliver(ctx, cut, run)
	if gone := m.archives.Destinations.CheckMark(ctx, use); gone != nil { // another share may be mounted by now
		return compliance.Receipt{}, gone
	}
	if stale := m.archives.checkNotStale(ctx, cut.Feed, m.dir); stale != nil {
		return compliance.Receipt{}, stale
	}
	// Another feed may have overwritten the update of the mark, which alone counts once a collector takes the file.
	if err == nil && hasFile(m.dir, receipt.Name) {
		_ = m.archives.prepareDirectory(ctx, cut.Feed, m.dir) // the file is delivered all the same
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
