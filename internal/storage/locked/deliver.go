package locked

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"path"
	"strings"
	"time"

	"parley/compliance"
	"parley/compliance/proof"
	"parley/internal/base/panics"
	"parley/internal/storage/s3"
	"parley/log/event"
)

// Adapter returns the adapter that delivers to a bucket what format writes into a file system. With shared it also stores the files
// that users share. It asks the server for nothing yet.
func (a *Archive) Adapter(s Settings, name string, shared bool, format func(compliance.FS) (compliance.Adapter, error)) (compliance.Adapter, error) {
	_, err := a.open(s.place("", 0))
	return &adapter{a, s, name, shared, format}, err
}

type adapter struct {
	*Archive
	settings Settings
	name     string
	shared   bool
	format   func(compliance.FS) (compliance.Adapter, error)
}

// Name implements compliance.Adapter.
func (a *adapter) Name() string { return a.name }

// atOnce is how many objects of a delivery are on their way at a time.
const atOnce = 8

// Deliver implements compliance.Adapter.
func (a *adapter) Deliver(ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error]) (compliance.Receipt, error) {
	at := a.settings.place(cut.Feed, cut.Timeline)
	f, err := a.own(ctx, at, cut.Feed)
	if fd, _ := a.State().Feed(cut.Feed); err == nil && cut.Timeline != 0 && placeOf(&fd.Last) != at {
		err = a.Claim(ctx, a.settings, cut.Feed, false) // the timeline has begun after the feed was set
	}
	if err == nil {
		err = f.bucket.CheckLock(ctx) // each time: the name may be that of another bucket by now
	}
	if err == nil {
		err = a.checkPresent(ctx, f, at, cut.Feed)
	}
	if err != nil {
		return compliance.Receipt{}, err
	}
	memory := compliance.NewSpooled(a.Disk)
	defer memory.Close()
	format, err := a.format(memory)
	if err != nil {
		return compliance.Receipt{}, err
	}
	var uploads []*event.FileUploaded
	if a.shared {
		run = cut.Uploads(run, &uploads)
	}
	r, err := format.Deliver(ctx, cut, run)
	if err != nil {
		return compliance.Receipt{}, err
	}
	d := &delivery{adapter: a, folder: f, now: a.Now()}
	d.lock = event.FeedLock{Bucket: at.bucket, Folder: at.folder, Mode: a.settings.mode, Until: event.Time(a.settings.lock(d.now).Until.UnixNano())}
	if err := d.run(ctx, cut, r.Name, memory.Contents(), uploads); err != nil {
		return compliance.Receipt{}, err
	}
	r.Lock = d.lock
	return r, nil
}

// delivery is one attempt to store the objects of a cut.
type delivery struct {
	*adapter
	*folder
	now time.Time

	mu   panics.Mutex
	lock event.FeedLock
}

// run stores the file that the receipt names last, so that a reader of the bucket finds all that it lists.
func (d *delivery) run(ctx context.Context, cut compliance.Cut, named string, files map[string]*io.SectionReader,
	uploads []*event.FileUploaded) error {
	there := map[string]s3.Object{}
	for name := range files {
		there[name] = s3.Object{Name: name}
	}
	for o, err := range d.objects(ctx, cut.Feed+"-", fmt.Sprintf("%s-%020d", cut.Feed, cut.First)) {
		if err != nil {
			return err
		}
		if first, last, ok := rangeOf(cut.Feed, o.Name); ok && len(o.Versions) > 0 && (first > cut.First || first == cut.First && last != cut.Last) {
			return fmt.Errorf("%s has %s, which comes after the last receipt: the pool was put back to an older copy, or another one writes there; %s", d.folder, o.Name, another(cut.Feed))
		}
		there[o.Name] = o
	}
	g, group := panics.NewGroup(ctx, atOnce)
	for _, u := range uploads {
		g.Go(func() error { return d.copy(group, u) })
	}
	for name, content := range files {
		if name != named {
			g.Go(func() error { _, err := d.add(group, there[name], content, &d.lock.Files); return err })
		}
	}
	err := g.Wait()
	if err != nil || named == "" {
		return err
	}
	if d.lock.Version, err = d.add(ctx, there[named], files[named], &d.lock.Files); err != nil {
		return err
	}
	return d.confirm(ctx, named, d.lock.Version, lockOf(&d.lock))
}

// add stores an object, and counts it.
func (d *delivery) add(ctx context.Context, o s3.Object, content *io.SectionReader, count *uint64) (version string, err error) {
	version, until, err := d.store(ctx, o, content, &d.settings, d.now)
	if err != nil {
		return "", err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lock.Until, *count = min(d.lock.Until, event.Time(until.UnixNano())), *count+1
	return version, nil
}

func sharedName(u *event.FileUploaded) string {
	return path.Join(proof.SharedDir, u.File.Name(u.Extension))
}

// copy stores a file that a user shared, unless it was removed since.
func (d *delivery) copy(ctx context.Context, u *event.FileUploaded) error {
	file, err := d.Content(ctx, u)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("cannot archive the shared file %s: %w", u.File, err)
	}
	defer file.Close() //nolint:errcheck // read only
	content := io.NewSectionReader(file, 0, int64(u.Size))
	if sum, err := sumOf(content); err != nil || string(sum) != string(u.SHA256) {
		return fmt.Errorf("cannot archive the shared file %s: its content on this node is not what was uploaded: %w", u.File, errors.Join(err, event.ErrCorrupt))
	}
	o, err := d.object(ctx, sharedName(u))
	if err == nil {
		_, err = d.add(ctx, o, content, &d.lock.Shared)
	}
	return err
}

// lockOf returns the lock that a receipt promises.
func lockOf(l *event.FeedLock) s3.Lock {
	return s3.Lock{Mode: strings.ToUpper(l.Mode), Until: l.Until.UTC()}
}

// Claim checks that a feed can deliver with its settings. Unless whatIf, it stores the file that says whose folder it is, which takes
// each right that deliveries need, and shows whether the server locks objects and keeps to the condition of a request.
func (a *Archive) Claim(ctx context.Context, s Settings, feed string, whatIf bool) error {
	at := s.place(feed, a.State().Timeline())
	f, err := a.own(ctx, at, feed)
	if err == nil {
		err = f.bucket.CheckLock(ctx)
	}
	if err == nil {
		err = a.checkPresent(ctx, f, at, feed)
	}
	if err != nil {
		return err
	}
	o, content, err := a.checkOwner(ctx, f, feed)
	if err != nil || whatIf {
		return err
	}
	now := a.Now()
	want := s.lock(now)
	v, made, err := f.create(ctx, o, content, want)
	if !made { // any lock will do: to change that of earlier settings can take a special right
		want = s3.Lock{Mode: liftable, Until: v.At}
	}
	if err == nil {
		err = f.confirm(ctx, o.Name, v.ID, want)
	}
	if err == nil {
		err = f.same(ctx, o.Name, v.ID, content)
	}
	if err != nil || o.Markers > 0 { // a marker would let the next request pass
		return err
	}
	switch _, err = f.bucket.PutLocked(ctx, f.prefix+o.Name, content, s.lock(now)); {
	case errors.Is(err, fs.ErrExist):
		return nil
	case err == nil:
		return fmt.Errorf("the S3 server has stored %s%s twice: it ignores If-None-Match, so a delivery could be there twice too. Use a server that has conditional writes", f, o.Name)
	}
	return err
}

// checkOwner refuses the folder of another pool. It returns the object that says whose folder it is, and the content
// that this pool gives it.
func (a *Archive) checkOwner(ctx context.Context, f *folder, feed string) (s3.Object, *io.SectionReader, error) {
	first, err := a.Log.Read(1, 1)
	if err != nil || len(first) == 0 {
		return s3.Object{}, nil, errors.Join(errors.New("this node does not have the first event of the log"), err)
	}
	content := inMemory(fmt.Appendf(nil, "feed %s\npool %s\nfirst event %x\n", feed, a.State().Domain(), first[0].Leaf))
	o, err := f.object(ctx, proof.FileOwner)
	if err == nil && len(o.Versions) > 0 {
		err = f.same(ctx, o.Name, o.Versions[0].ID, content)
	}
	if errors.Is(err, errTaken) {
		err = fmt.Errorf("%s is the folder of another pool, as its %s says; "+
			"give this feed its own with the option folder", f, o.Name)
	}
	return o, content, err
}
