package archives

import (
	"context"
	"errors"
	"hash/crc32"
	"io/fs"
	"net"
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
	mark, err := a.Destinations.OwnMark(ctx, dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // the guard has found the files of a release without marks
		return takeover.Unreachable, err
	}
	isCurrent, err := a.showsLastDelivery(ctx, fd, dir, mark)
	reach := takeover.Same
	switch {
	case err != nil:
		return takeover.Unreachable, err
	case !isCurrent && !mark.IsNew():
		return takeover.Different, &destination.StaleError{Place: destination.Place{Dir: dir}}
	case a.Config.Private(dir):
		reach = takeover.Unprovable
	case !isCurrent:
		reach = takeover.Chosen
	}
	if err := a.Destinations.ProveWritable(ctx, dir); err != nil {
		return takeover.Unreachable, err
	}
	return reach, nil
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
