package archives

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"net"
	"path/filepath"
	"slices"
	"strings"

	"parley/internal/base/panics"
	"parley/internal/storage/destination"
	"parley/internal/storage/locked"
	"parley/internal/storage/takeover"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/receipts"
)

// Peers are the nodes of the pool, with their notices.
type Peers interface {
	TellFeeds(notices string)
	FeedsOf(event.NodeID) string
	IsDrained(event.NodeID) bool
}

// takeoverNode implements takeover.Node.
type takeoverNode struct {
	*Archives
	noticesMu panics.Mutex
	notices   map[string]takeover.Notice // by feed
}

// CatchUp implements takeover.Node.
func (n *takeoverNode) CatchUp(ctx context.Context) error {
	if err := n.Destinations.Log.CatchUp(ctx); err != nil {
		return err
	}
	return n.Views.Rooms.WaitFor(ctx, n.Log.Head().Offset)
}

// Tell implements takeover.Node.
func (n *takeoverNode) Tell(feed string, notice takeover.Notice) {
	n.noticesMu.Lock()
	defer n.noticesMu.Unlock()
	n.notices[feed] = notice
	n.Peers.TellFeeds(takeover.Encode(n.notices))
}

// Told implements takeover.Node.
func (n *takeoverNode) Told(node, feed string) takeover.Notice {
	return takeover.Decode(n.Peers.FeedsOf(event.NodeID(node)), feed)
}

// IsDrained implements takeover.Node.
func (n *takeoverNode) IsDrained(node string) bool {
	if event.NodeID(node) == n.Pool.Node() {
		return n.Drained.Load()
	}
	return n.Peers.IsDrained(event.NodeID(node))
}

// settingsOf returns the present settings of a feed, from the log or from the configuration file.
func (a *Archives) settingsOf(fd *chat.Feed) *event.FeedInfo {
	for _, c := range a.Config.Feeds {
		if c.Name == fd.Name && !fd.Configured() {
			return fromFile(c.Adapter, c.Dir)
		}
	}
	return &fd.Info
}

// Server implements takeover.Node.
func (n *takeoverNode) Server(feed string) uint32 {
	fd, _ := n.Pool.State().Feed(feed)
	info := n.settingsOf(&fd)
	if directoryOf(info) != "" {
		return 0
	}
	address := n.serverAddress(info)
	if isLoopback(address) && !isLoopback(n.Config.Self().Addr) { // each machine has its own
		address += " on " + string(n.Pool.Node())
	}
	return max(1, crc32.ChecksumIEEE([]byte(strings.ToLower(address))))
}

// serverAddress returns the address of a feed's mail server or syslog receiver, or "". It is called several times a
// second, so it makes no adapter that a program has added: that might open a connection each time.
func (a *Archives) serverAddress(info *event.FeedInfo) string {
	if kind := findKind(builtIn, info.Adapter); kind == nil || slices.Contains(kind.Targets, "dir") {
		return "" // a bucket shows by its objects which one it is
	}
	adapter, err := a.Adapter(info, nil, "")
	if server, ok := adapter.(takeover.Server); err == nil && ok {
		return server.ServerAddress()
	}
	return ""
}

func isLoopback(address string) bool {
	host, _, _ := net.SplitHostPort(address) // an invalid address has no host
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}

// Probe implements takeover.Node.
func (n *takeoverNode) Probe(ctx context.Context, feed string) (takeover.Reach, error) {
	if n.Destinations.Trial {
		return takeover.Unprovable, nil
	}
	if err := n.wrongStateObjection(); err != nil {
		return takeover.Unreachable, err
	}
	fd, _ := n.Pool.State().Feed(feed)
	info := n.settingsOf(&fd)
	adapter, err := n.Adapter(info, nil, "")
	if err != nil {
		return takeover.Unreachable, err
	}
	reach := takeover.Unprovable
	switch server, isServer := adapter.(takeover.Server); {
	case locked.Has(&fd):
		reach, err = n.probeBucket(ctx, &fd)
	case directoryOf(info) != "":
		reach, err = n.probeDirectory(ctx, &fd, directoryOf(info))
	case isServer:
		if err := server.ProbeServer(ctx, n.Pool.State().PoolURI()); err != nil {
			return takeover.Unreachable, err
		}
		reach = takeover.Same
	}
	if findKind(builtIn, info.Adapter) == nil && !locked.Has(&fd) { // nothing may stop its late write
		reach = min(reach, takeover.Unprovable)
	}
	return reach, err
}

func (a *Archives) probeBucket(ctx context.Context, fd *chat.Feed) (takeover.Reach, error) {
	var last receipts.Row
	err := a.eachReceiptRow(ctx, fd.Name, func(r *receipts.Row) {
		if r.Kind == event.KindFeedReceipt && r.Name != "" {
			last = *r
		}
	})
	if err != nil {
		return takeover.Unreachable, err
	}
	return a.Locked.Reach(ctx, fd, last.Offset)
}

// probeDirectory writes only to a directory that may get the feed.
func (a *Archives) probeDirectory(ctx context.Context, fd *chat.Feed, dir string) (takeover.Reach, error) {
	if err := a.Destinations.CheckMark(ctx, a.use(fd.Name, dir)); err != nil {
		if errors.As(err, new(*destination.ForeignError)) {
			return takeover.Different, err
		}
		return takeover.Unreachable, err
	}
	reach, err := a.identifyDirectory(ctx, fd, dir)
	switch {
	case reach == takeover.Unreachable:
		return reach, err
	case reach != takeover.Different:
	case a.Config.Private(dir):
		reach = takeover.Unprovable
	case isRestored(a.Pool.State(), fd): // the machines and the directory are those that the operator has chosen
		reach = takeover.Vouched
	default:
		return reach, fmt.Errorf("%w. Mount the feed's share there. If each node has its own directory, or this is "+
			"the right one, run `parley destination mark %s` on that machine. %s", err, dir, destination.SplitsArchive)
	}
	err = a.Destinations.ProveWritable(ctx, dir)
	if err != nil && (reach == takeover.Same || !errors.Is(err, fs.ErrNotExist)) { // a new one need not exist yet
		return takeover.Unreachable, err
	}
	return reach, nil
}

// isRestored reports whether a feed has not delivered the event of the pool's last restore or recovery yet.
func isRestored(state *chat.State, fd *chat.Feed) bool { return fd.Receipt < state.TimelineOffset() }

// identifyDirectory finds out whether a directory of this pool is the one to which a feed has delivered.
func (a *Archives) identifyDirectory(ctx context.Context, fd *chat.Feed, dir string) (takeover.Reach, error) {
	mark, err := a.Destinations.Provenance(ctx, dir)
	found := directoryEvidence{dir: dir, mark: mark, unmarked: errors.Is(err, fs.ErrNotExist), receipt: fd.Receipt}
	if err != nil && !found.unmarked {
		return takeover.Unreachable, err
	}
	found.onNewShare = found.unmarked && fd.At == 0 && destination.Place{Dir: dir}.IsOnPlannedMount()
	if !found.mark.Copy && !found.markIsCurrent() { // only then are the receipts worth reading
		last, err := a.lastFileIn(ctx, fd, dir)
		if err != nil {
			return takeover.Unreachable, err
		}
		if last != nil {
			found.lastFile, found.hasLastFile = last.Name, hasSum(filepath.Join(dir, last.Name), last.SHA256)
		}
	}
	return found.judge()
}

// directoryEvidence is what a node has found in the directory of a feed.
type directoryEvidence struct {
	dir         string
	receipt     event.Offset // up to which the feed has delivered
	mark        destination.Provenance
	unmarked    bool
	onNewShare  bool   // the feed has delivered nothing, and the directory is on a mount that the machine names
	lastFile    string // that the feed has delivered to a directory of this name; "": none
	hasLastFile bool
}

// markIsCurrent reports whether the mark was written for the last delivery, or later.
func (e *directoryEvidence) markIsCurrent() bool {
	return e.mark.Elsewhere == "" && e.mark.Offset > uint64(e.receipt)
}

// judge accepts a directory that is no copy, and has a current mark or the last file. Either may be missing: other
// programs collect files, and some WORM storage lets no mark change.
func (e *directoryEvidence) judge() (takeover.Reach, error) {
	switch {
	case e.mark.Copy:
		return takeover.Different, fmt.Errorf("%s is a copy of the feed's directory", e.dir)
	case e.markIsCurrent() || e.hasLastFile || e.mark.ByHand && e.lastFile == "":
		return takeover.Same, nil
	case e.mark.ByHand || e.onNewShare:
		return takeover.Vouched, nil
	case e.unmarked:
		return takeover.Different, fmt.Errorf("%s has no mark %s", e.dir, destination.MarkName)
	case e.mark.Elsewhere != "":
		return takeover.Different, fmt.Errorf("the mark of %s is that of %s", e.dir, e.mark.Elsewhere)
	case e.lastFile == "":
		return takeover.Same, nil
	}
	return takeover.Different, fmt.Errorf("%s has not received the feed's last delivery, %s", e.dir, e.lastFile)
}

// deliveredFile is the receipt of a file.
type deliveredFile struct {
	receipts.Row
	cutAt event.Offset // of the event with which the delivery began
}

// lastFileIn returns the last file that a feed has delivered to a directory, or nil.
func (a *Archives) lastFileIn(ctx context.Context, fd *chat.Feed, dir string) (last *deliveredFile, err error) {
	usesDir := !fd.Configured() // the log does not say where a feed of the configuration file delivers
	cutForDir, cutAt := false, event.Offset(0)
	err = a.eachReceiptRow(ctx, fd.Name, func(r *receipts.Row) {
		switch {
		case r.Kind == event.KindFeedSet:
			usesDir = filepath.Clean(r.Name) == filepath.Clean(dir)
		case r.Kind == event.KindFeedCut:
			cutForDir, cutAt = usesDir, r.Offset
		case r.Kind == event.KindFeedReceipt && r.Name != "" && usesDir && cutForDir:
			last = &deliveredFile{*r, cutAt}
		}
	})
	return last, err
}

func (a *Archives) eachReceiptRow(ctx context.Context, feed string, visit func(*receipts.Row)) error {
	if err := a.Views.Receipts.WaitFor(ctx, a.Log.Head().Offset); err != nil {
		return err
	}
	return a.Views.Receipts.Rows.From(1, func(r *receipts.Row) bool {
		if r.Feed == feed {
			visit(r)
		}
		return true
	})
}

// needsMark reports whether an administrator gives a feed a new directory that its owner will not mark, because
// it is lost or hangs. Without a mark, no node could take the feed over.
func (a *Archives) needsMark(feed, dir string) bool {
	state := a.Pool.State()
	fd, _ := state.Feed(feed)
	if fd.Paused && isRestored(state, &fd) { // the directory may be that of the original pool
		return false
	}
	if fd.Owner == "" || filepath.Clean(directoryOf(&fd.Info)) == filepath.Clean(dir) {
		return false
	}
	owner, _ := state.Node(fd.Owner)
	return !owner.Alive || a.takeover.noticeOf(fd.Owner, feed).Offer == takeover.Hung
}

// noticeOf is Told for any node, including this one.
func (n *takeoverNode) noticeOf(node event.NodeID, feed string) takeover.Notice {
	if node != n.Pool.Node() {
		return n.Told(string(node), feed)
	}
	n.noticesMu.Lock()
	defer n.noticesMu.Unlock()
	return n.notices[feed]
}
