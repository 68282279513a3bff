package archives

// The nodes may share a feed's directory, or each may have the files that it delivered. So a proof asks all of them.

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/internal/storage/archivewatch"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	stockWithin = 2 * time.Minute // for the listing of a large share
	chunkWithin = time.Minute
	chunkBytes  = 1 << 20
	mostForeign = 1000 // files that a proof names
)

// Stock lists this node's directories of a feed, for a proof of some events.
func (a *Archives) Stock(ctx context.Context, feed string, events archivewatch.Range) (adminapi.ArchiveStock, error) {
	catchUp := func() error {
		if err := a.takeover.CatchUp(ctx); err != nil {
			return err
		}
		return a.Views.Receipts.WaitFor(ctx, a.Log.Head().Offset)
	}
	if err := catchUp(); err != nil {
		return adminapi.ArchiveStock{}, err
	}
	stock, err := a.newWatch(feed).TakeStock(ctx, a.watchSettings(feed, a.dirs()[feed]), events, catchUp)
	if err == nil {
		a.stockDirs.Store(feed, stock.Dirs)
	}
	return adminapi.ArchiveStock(stock), err
}

// Chunk returns a part of a file in the directories that Stock has listed.
func (a *Archives) Chunk(feed, name string, offset int64) (adminapi.ArchiveChunk, error) {
	dirs, listed := a.stockDirs.Load(feed)
	if !listed {
		return adminapi.ArchiveChunk{}, chat.Refuse(chat.CodeUnavailable, "this node has restarted; try again")
	}
	file, err := archivewatch.Open(dirs.([]string), name)
	if errors.Is(err, fs.ErrNotExist) {
		return adminapi.ArchiveChunk{}, nil
	}
	if err != nil {
		return adminapi.ArchiveChunk{}, err
	}
	defer file.Close()
	data, err := io.ReadAll(io.NewSectionReader(file, offset, chunkBytes))
	return adminapi.ArchiveChunk{Exists: true, Data: data, More: len(data) == chunkBytes}, err
}

// keeper is a node with what it has of an archive.
type keeper struct {
	adminapi.Member
	stock adminapi.ArchiveStock
	err   error // why its stock is not known
}

// directoryCheck reads the deliveries that are in no bucket.
type directoryCheck struct {
	*storedCheck
	keepers    []keeper              // this node first
	deliverers map[event.NodeID]bool // of the deliveries so far
}

func (c *storedCheck) readDirectories(ctx context.Context) error {
	if !slices.Contains(c.fileFeeds(), c.feed.Name) {
		return c.noDirectory()
	}
	d := &directoryCheck{storedCheck: c, deliverers: map[event.NodeID]bool{}}
	d.takeStock(ctx)
	if !slices.ContainsFunc(d.keepers, func(k keeper) bool { return k.err != nil || len(k.stock.Dirs) > 0 }) {
		return c.noDirectory()
	}
	if err := c.Views.Receipts.WaitFor(ctx, c.Log.Head().Offset); err != nil {
		return err
	}
	all, err := archivewatch.Deliveries(c.Views.Receipts.Rows, c.feed.Name, c.read)
	if err != nil {
		return err
	}
	for i := range all {
		if !c.elsewhere.Has(all[i].First) {
			continue
		}
		if err := d.readDelivery(ctx, &all[i]); err != nil {
			return err
		}
	}
	return d.reportRest()
}

func (c *storedCheck) noDirectory() error {
	return chat.Refuse(chat.CodeConflict, "parley cannot read the archive of feed %s, so nothing was checked. Copy "+
		"the files that its receipts name into a directory, and give that to `parley feed prove --files`", c.feed.Name)
}

func (d *directoryCheck) takeStock(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, stockWithin)
	defer cancel()
	d.keepers = []keeper{{Member: adminapi.Member{ID: d.Pool.Node()}}}
	for _, m := range d.Members() {
		if m.ID != d.Pool.Node() {
			d.keepers = append(d.keepers, keeper{Member: m})
		}
	}
	var asking panics.WaitGroup
	for i := range d.keepers {
		k := &d.keepers[i]
		switch node, _ := d.Pool.State().Node(k.ID); {
		case i == 0:
			asking.Go(func() { k.stock, k.err = d.Stock(ctx, d.feed.Name, d.read) })
		case !node.Alive || k.HTTPS == "":
			k.err = errors.New("it is down")
		default:
			asking.Go(func() { k.stock, k.err = d.Nodes.FeedStock(ctx, k.Member, d.feed.Name, d.read) })
		}
	}
	asking.Wait()
}

// isUnreached reports whether the files that a node has delivered may be only where no node could look.
func (d *directoryCheck) isUnreached(k keeper) bool {
	isShared := func(other keeper) bool { return slices.Contains(other.stock.Deliverers, k.ID) }
	return k.err != nil && d.deliverers[k.ID] && !slices.ContainsFunc(d.keepers, isShared)
}

func (d *directoryCheck) readDelivery(ctx context.Context, delivery *archivewatch.Expected) error {
	d.deliverers[delivery.By] = true
	var list bytes.Buffer
	keep := io.Discard
	if proof.IsList(delivery.Name) {
		keep = &boundedBuffer{&list}
	}
	sound, err := d.readFile(ctx, delivery, archivewatch.Copy{File: delivery.File}, keep)
	if err != nil {
		return err
	}
	var files []archivewatch.Copy
	listed, _ := proof.ParseList(list.Bytes()) // such a list is altered, and has its finding
	for _, f := range listed {
		if sound || strings.HasPrefix(f.Name, d.feed.Name+"-") { // an altered list must not fetch other feeds' files
			files = append(files, archivewatch.Copy{File: archivewatch.File(f)})
		}
	}
	for _, f := range append(files, delivery.Copies...) {
		if _, err := d.readFile(ctx, delivery, f, io.Discard); err != nil {
			return err
		}
	}
	return nil
}

// boundedBuffer drops what no list can have.
type boundedBuffer struct{ *bytes.Buffer }

func (b *boundedBuffer) Write(p []byte) (int, error) {
	if b.Len() > proof.MaxList {
		return len(p), nil
	}
	return b.Buffer.Write(p)
}

// readFile gives the reader a file as it is stored, and reports whether that is as it was delivered.
func (d *directoryCheck) readFile(
	ctx context.Context, delivery *archivewatch.Expected, f archivewatch.Copy, keep io.Writer,
) (sound bool, err error) {
	if f.Name == "" {
		return true, nil
	}
	file, err := d.open(ctx, f.Name)
	if errors.Is(err, fs.ErrNotExist) {
		return false, d.missing(delivery, f)
	}
	if err != nil {
		return false, chat.Refuse(chat.CodeUnavailable, "cannot read %s of feed %s: %v", f.Name, d.feed.Name, err)
	}
	defer file.Close()
	hash := sha256.New()
	if err := d.send(f.Name, io.TeeReader(file, io.MultiWriter(hash, keep))); err != nil {
		return false, err
	}
	if sound = bytes.Equal(hash.Sum(nil), f.SHA256); !sound {
		d.found(f.Name + " is altered")
	}
	return sound, ctx.Err()
}

// missing notes a file that no node has. It returns an error if that need not be damage.
func (d *directoryCheck) missing(delivery *archivewatch.Expected, f archivewatch.Copy) error {
	if f.Optional {
		return nil
	}
	if delivery.Last <= d.feed.Retired {
		return chat.Refuse(chat.CodeConflict, "%s is gone: the deliveries up to event %d are retired, so their files "+
			"may be deleted. Without a start, the proof begins after them", f.Name, d.feed.Retired)
	}
	for _, k := range d.keepers {
		if k.ID == delivery.By && d.isUnreached(k) {
			return chat.Refuse(chat.CodeUnavailable, "the archive cannot be checked: only node %s may have %s, "+
				"and cannot be asked: %v", k.ID, f.Name, k.err)
		}
	}
	d.found(f.Name + " is missing")
	return nil
}

// open returns a file from the first node that has it.
func (d *directoryCheck) open(ctx context.Context, name string) (io.ReadCloser, error) {
	local, failure := archivewatch.Open(d.keepers[0].stock.Dirs, name)
	if failure == nil {
		return local, nil
	}
	for _, k := range d.keepers[1:] {
		if len(k.stock.Dirs) == 0 {
			continue
		}
		remote := &remoteFile{fetch: func(offset int64) (adminapi.ArchiveChunk, error) {
			ctx, cancel := context.WithTimeout(ctx, chunkWithin)
			defer cancel()
			return d.Nodes.FeedChunk(ctx, k.Member, d.feed.Name, name, offset)
		}}
		err := remote.next()
		if err == nil {
			return io.NopCloser(remote), nil
		}
		if !errors.Is(err, fs.ErrNotExist) {
			failure = err
		}
	}
	return nil, failure
}

// remoteFile reads a file of another node.
type remoteFile struct {
	fetch  func(offset int64) (adminapi.ArchiveChunk, error)
	chunk  adminapi.ArchiveChunk
	offset int64 // of the next chunk
}

func (f *remoteFile) next() error {
	chunk, err := f.fetch(f.offset)
	if err != nil {
		return fmt.Errorf("ask another node: %w", err) // so that a broken answer is not taken for the file's end
	}
	if !chunk.Exists {
		return fs.ErrNotExist
	}
	f.chunk, f.offset = chunk, f.offset+int64(len(chunk.Data))
	return nil
}

func (f *remoteFile) Read(p []byte) (int, error) {
	for len(f.chunk.Data) == 0 {
		if !f.chunk.More {
			return 0, io.EOF
		}
		if err := f.next(); err != nil {
			return 0, err
		}
	}
	n := copy(p, f.chunk.Data)
	f.chunk.Data = f.chunk.Data[n:]
	return n, nil
}

// reportRest reports the files without a receipt, and the nodes that could not look for such files.
func (d *directoryCheck) reportRest() error {
	foreign, otherTimelines := map[string]bool{}, 0
	for _, k := range d.keepers {
		for _, name := range k.stock.Foreign {
			foreign[name] = true
		}
		otherTimelines = max(otherTimelines, k.stock.OtherTimelines)
		if !d.isUnreached(k) {
			continue
		}
		d.isPartial = true
		note := fmt.Sprintf("node %s could not look for added files, in case it has a directory of its own: %v",
			k.ID, k.err)
		if err := d.tell(adminapi.BucketLine{Note: note}); err != nil {
			return err
		}
	}
	for i, name := range slices.Sorted(maps.Keys(foreign)) {
		d.found(name + " is foreign")
		if i >= mostForeign {
			continue
		}
		if err := d.send(proof.AddedName(name), strings.NewReader(proof.AddedNote)); err != nil {
			return err
		}
	}
	if err := d.reportSkipped(); err != nil || otherTimelines == 0 {
		return err
	}
	return d.tell(adminapi.BucketLine{OtherTimelines: otherTimelines})
}

// reportSkipped names the places in which an added file would not be found.
func (d *directoryCheck) reportSkipped() error {
	const mostNamed = 20
	var names []string
	for _, k := range d.keepers {
		names = append(names, k.stock.Skipped...)
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	names = slices.Compact(names)
	list := fmt.Sprintf("%+q", names[:min(len(names), mostNamed)])
	if len(names) > mostNamed {
		list += fmt.Sprintf(" and %d more", len(names)-mostNamed)
	}
	return d.tell(adminapi.BucketLine{Note: "not checked, and not in the proof, because they seem to belong to a " +
		"file server, a file manager or another destination: " + list})
}

// send reads a file to its end, and gives it to the reader unless that has it already.
func (c *storedCheck) send(name string, content io.Reader) error {
	if c.File != nil && !c.sent[name] {
		c.sent[name] = true
		if err := c.File(name, content); err != nil {
			return err
		}
	}
	_, err := io.Copy(io.Discard, content)
	return err
}

// OtherNodes asks the other nodes about their directories.
type OtherNodes interface {
	FeedHoldings(ctx context.Context, m adminapi.Member, feed string) (archivewatch.Holdings, error)
	FeedStock(ctx context.Context, m adminapi.Member, feed string, of archivewatch.Range) (adminapi.ArchiveStock, error)
	FeedChunk(ctx context.Context, m adminapi.Member, feed, name string, offset int64) (adminapi.ArchiveChunk, error)
}
