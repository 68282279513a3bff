package locked

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/compliance/lyncxml"
	"parley/internal/rules/chatcmd"
	"parley/internal/storage/s3"
	"parley/internal/storage/s3/s3test"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	feed     = "vault"
	inBucket = "our pool+1/" + feed + "/"
	plan     = "1. swim"
)

// pool is a log with a feed into a bucket. Its proofs have only their range.
type pool struct {
	*Archive
	t      *testing.T
	world  *adaptertest.World
	server *s3test.Locked
	kind   *compliance.Kind
	seal   compliance.Seal
}

// firstStem is stem for a delivery on the first timeline.
func firstStem(first, last event.Offset) string {
	return stem(&event.FeedReceipt{Feed: feed, First: first, Last: last})
}

func options(words ...string) (out []event.FeedOption) {
	for _, w := range words {
		name, value, _ := strings.Cut(w, "=")
		out = append(out, event.FeedOption{Name: name, Value: value})
	}
	return out
}

func newPool(t *testing.T, kind *compliance.Kind) *pool {
	t.Parallel()
	w, _ := adaptertest.Scene()
	adaptertest.Late(w)
	p := &pool{t: t, world: w, server: s3test.NewLocked(t), kind: kind}
	shared := filepath.Join(t.TempDir(), "plan")
	if err := os.WriteFile(shared, []byte(plan), 0o600); err != nil {
		t.Fatal(err)
	}
	p.Archive = &Archive{Buckets: map[string]*s3.Bucket{s3test.Bucket: p.server.Open(t)}, Log: w, State: w.State, Now: time.Now, Spool: t.TempDir(),
		Content: func(context.Context, *event.FileUploaded) (*os.File, error) { return os.Open(shared) },
		Prove: func(_ context.Context, to io.Writer, _ string, first, last event.Offset, _ *chat.State) error {
			_, err := fmt.Fprint(to, first, last)
			return err
		}}
	p.takeOver()
	w.RaiseFormat(event.NewestFormat)
	p.do(&chatcmd.RecordForwards{Seen: w.Head(), Scanned: w.Head()})
	sum := sha256.Sum256([]byte(plan))
	p.alice(&chat.Join{Rooms: []event.RoomID{adaptertest.Lobby}})
	p.alice(&chat.UploadFile{Room: adaptertest.Lobby, Size: uint64(len(plan)), SHA256: sum[:], Type: "text/plain", Extension: "txt"})
	p.set("folder=/our pool+1/", "lock=6y")
	p.do(&chat.ClaimFeed{Feed: feed})
	return p
}

func (p *pool) takeOver() { p.seal = p.Sealer(slog.New(slog.DiscardHandler)) }

func (p *pool) do(c chat.Command) {
	p.world.Must(chat.Request{Origin: chat.Origin{By: "node:n1", Node: "n1", Trusted: true}, Command: c})
}

func (p *pool) alice(c chat.Command) {
	nd, _ := p.State().Node("n1")
	p.world.Must(chat.Request{Origin: chat.Origin{By: adaptertest.Alice, Endpoint: "lock", Node: "n1", Incarnation: nd.Incarnation}, Command: c})
}

func (p *pool) set(words ...string) {
	p.world.Must(chat.Request{Origin: chat.Origin{By: "admin:test", Trusted: true},
		Command: &chat.SetFeed{Feed: feed, Info: event.FeedInfo{Adapter: p.kind.Name, Options: options(append(words, "bucket="+s3test.Bucket)...)}}})
}

func (p *pool) feed() *chat.Feed { fd, _ := p.State().Feed(feed); return &fd }

func (p *pool) settings() Settings { return Read(compliance.OptionsOf(&p.feed().Info)) }

func (p *pool) format(fs compliance.FS) (compliance.Adapter, error) {
	return p.kind.New(compliance.Env{Node: "n1", FS: fs, Dir: "d"}, compliance.NewOptions(nil))
}

// cut opens a cut up to an event; 0 is the last one.
func (p *pool) cut(last event.Offset) {
	p.do(&chat.CutFeed{Feed: feed, Epoch: 1, First: p.feed().Receipt + 1, Last: cmp.Or(last, p.world.Head())})
}

func (p *pool) write(a compliance.Adapter, first, last event.Offset) (compliance.Receipt, error) {
	base, err := compliance.StateAt(p.t.Context(), p.world, first-1)
	if err != nil {
		return compliance.Receipt{}, err
	}
	cut, run, err := compliance.NewCut(feed, first, last, base, p.world, nil)
	if err != nil {
		return compliance.Receipt{}, err
	}
	cut.Timeline = p.State().Timeline()
	return a.Deliver(p.t.Context(), cut.In(event.Format03), run)
}

// attempt delivers the open cut, without a receipt.
func (p *pool) attempt() (compliance.Receipt, error) {
	a, err := p.Adapter(p.settings(), p.kind.Name, true, p.format)
	if err != nil {
		return compliance.Receipt{}, err
	}
	return p.write(a, p.feed().CutFirst, p.feed().CutLast)
}

// finish delivers the open cut, with its receipt and its proof.
func (p *pool) finish() event.FeedReceipt {
	p.t.Helper()
	r, err := p.attempt()
	if err != nil {
		p.t.Fatal(err)
	}
	fd := p.feed()
	p.do(&chat.ReceiptFeed{Receipt: event.FeedReceipt{Feed: feed, Epoch: 1, First: fd.CutFirst, Last: fd.CutLast, Name: r.Name, Bytes: r.Bytes, SHA256: r.SHA256[:], Lock: r.Lock}})
	if err := p.seal(p.t.Context(), p.feed(), p.State()); err != nil {
		p.t.Fatal(err)
	}
	return p.feed().Last
}

func (p *pool) deliver() event.FeedReceipt {
	p.t.Helper()
	p.alice(&chat.Post{Room: adaptertest.Lobby, Text: "more"})
	p.cut(0)
	return p.finish()
}

// faults returns the kinds of what reading back finds, and of what a look at the list does.
func (p *pool) faults(files map[string]string) (deep, listed string) {
	p.t.Helper()
	note := func(to *string) func(Fault) error {
		return func(f Fault) error { *to = strings.TrimSpace(*to + " " + f.What); p.t.Log(f); return nil }
	}
	r := Reader{Whole: true, Fault: note(&deep)}
	if files != nil {
		r.File = func(name string, content io.Reader) error {
			b, err := io.ReadAll(content)
			files[name] = string(b)
			return err
		}
	}
	if err := errors.Join(p.ReadBack(p.t.Context(), p.feed(), 0, 0, r), p.Look(p.t.Context(), p.feed(), note(&listed))); err != nil {
		p.t.Fatal(err)
	}
	return deep, listed
}

// once fails unless the bucket has each name once, and as the receipts say.
func (p *pool) once() {
	p.t.Helper()
	for name, versions := range p.server.Objects() {
		if len(versions) != 1 || versions[0].Lock.Mode != "COMPLIANCE" || versions[0].Lock.Until.Before(time.Now().AddDate(6, 0, 0)) {
			p.t.Errorf("%s: %d versions, the first %s", name, len(versions), describe(versions[0].Lock))
		}
	}
	if deep, listed := p.faults(nil); deep+listed != "" {
		p.t.Errorf("faults: %q, in the list %q", deep, listed)
	}
}

// named returns the first name in the bucket that ends in a text.
func (p *pool) named(end string) (string, s3test.Stored) {
	p.t.Helper()
	all := p.server.Objects()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if strings.HasSuffix(name, end) {
			return name, all[name][0]
		}
	}
	p.t.Fatalf("no name ends in %s", end)
	return "", s3test.Stored{}
}

// The bucket has the bytes that a directory would have.
func TestFormats(t *testing.T) {
	for _, kind := range []*compliance.Kind{&jsonl.Kind, &csv.Kind, &eml.Kind, &lyncxml.Kind, &actiance.Kind} {
		t.Run(kind.Name, func(t *testing.T) {
			p := newPool(t, kind)
			p.cut(2) // most formats have nothing of these events
			first, r := p.finish(), p.deliver()
			shared, _ := p.named(".txt")
			got, want := map[string]string{}, map[string]string{strings.TrimPrefix(shared, inBucket): plan}
			memory := compliance.NewMemory()
			plain, err := p.format(memory)
			for _, x := range []event.FeedReceipt{first, r} {
				if err == nil {
					_, err = p.write(plain, x.First, x.Last)
				}
			}
			if err != nil {
				t.Fatal(err)
			}
			for name, b := range memory.Files() {
				want[name] = string(b)
			}
			if p.faults(got); !maps.Equal(got, want) || len(p.server.Objects()) != len(want)+2 {
				t.Errorf("read back %q, want %q and two proofs in %q", slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want)), slices.Sorted(maps.Keys(p.server.Objects())))
			}
			if v := p.server.Objects()[inBucket+r.Name][0]; r.Lock.Version != v.ID || !r.Lock.Until.UTC().Equal(v.Lock.Until) || r.Lock.Shared != 1 {
				t.Errorf("the receipt has %+v for version %s, %s", r.Lock, v.ID, describe(v.Lock))
			}
			p.once()
		})
	}
}

// Whichever request fails, and whether or not the server has done it, the next attempt leaves no second copy.
func TestInterrupted(t *testing.T) {
	for n := int32(1); n <= 12; n++ {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			p := newPool(t, &eml.Kind)
			p.cut(0)
			var asked atomic.Int32
			p.server.Intercept(func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
				at := asked.Add(1)
				if at < (n+1)/2+1 {
					serve(w, r)
					return
				}
				if n%2 == 0 {
					serve(httptest.NewRecorder(), r)
				}
				w.Header().Set("Retry-After", "60")
				s3test.Refuse(w, http.StatusServiceUnavailable, "SlowDown")
			})
			if _, err := p.attempt(); err == nil || !strings.Contains(err.Error(), "SlowDown") {
				t.Fatal(err)
			}
			p.server.Intercept(nil)
			p.finish()
			p.once()
		})
	}
}

// Within one attempt: the answer to a stored object is lost, and another request meets a conflict.
func TestLostAnswer(t *testing.T) {
	p := newPool(t, &eml.Kind)
	var puts atomic.Int32
	p.server.Intercept(func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
		n := int32(0)
		if r.Method == http.MethodPut {
			n = puts.Add(1)
		}
		switch n {
		case 1:
			serve(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler)
		case 2:
			s3test.Refuse(w, http.StatusConflict, "ConditionalRequestConflict")
		default:
			serve(w, r)
		}
	})
	p.deliver()
	p.once()
}

// An owner has seen that the bucket lacks the file, and its request arrives after the next owner's.
func TestLateOwner(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	p.cut(0)
	waits, wake := make(chan struct{}), make(chan struct{})
	p.server.Intercept(func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
		if r.Method == http.MethodPut && strings.HasSuffix(r.URL.Path, ".jsonl") {
			close(waits)
			<-wake
		}
		serve(w, r)
	})
	var old sync.WaitGroup
	var late compliance.Receipt
	var err error
	old.Go(func() { late, err = p.attempt() })
	<-waits
	p.server.Intercept(nil)
	r := p.finish()
	close(wake)
	if old.Wait(); err != nil || late.Lock.Version != r.Lock.Version {
		t.Errorf("the old owner has %+v, %v, and the new one %+v", late.Lock, err, r.Lock)
	}
	p.once()
}

// What is under a name before its delivery.
func TestTaken(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	p.cut(0)
	if _, err := p.attempt(); err != nil {
		t.Fatal(err)
	}
	name, v := p.named(".jsonl")
	other, unlocked := v, v
	other.Content, unlocked.Lock = []byte("other"), s3.Lock{}
	p.server.Set(name, other)
	if _, err := p.attempt(); !errors.Is(err, errTaken) {
		t.Errorf("another content: %v", err)
	}
	p.server.Set(name, unlocked, s3test.Stored{ID: "m", Marker: true})
	r := p.finish()
	if all := p.server.Objects()[name]; len(all) != 2 || r.Lock.Version != v.ID || all[0].Lock != v.Lock {
		t.Errorf("below a marker, and without a lock: %d versions, the first %s; the receipt has %+v", len(all), describe(all[0].Lock), r.Lock)
	}
}

func TestFaults(t *testing.T) {
	marker, second := s3test.Stored{ID: "m", Marker: true}, s3test.Stored{ID: "second", Content: []byte("forged")}
	type versions = []s3test.Stored
	for _, c := range []struct {
		what         string
		change       func(v s3test.Stored) versions
		deep, listed string
	}{
		{"deleted", func(v s3test.Stored) versions { return versions{v, marker} }, "marker", "marker"},
		{"overwritten and deleted", func(v s3test.Stored) versions { return versions{v, second, marker} }, "marker version", "marker version"},
		{"removed", func(s3test.Stored) versions { return nil }, "missing", "missing"},
		{"removed below a marker", func(s3test.Stored) versions { return versions{marker} }, "missing", "missing"},
		{"shortened", func(v s3test.Stored) versions { v.Lock.Until = v.Lock.Until.Add(-time.Second); return versions{v} }, "lock", ""},
		{"governance", func(v s3test.Stored) versions { v.Lock.Mode = "GOVERNANCE"; return versions{v} }, "lock", ""},
		{"unlocked", func(v s3test.Stored) versions { v.Lock = s3.Lock{}; return versions{v} }, "lock", ""},
		{"extended", func(v s3test.Stored) versions { v.Lock.Until = v.Lock.Until.Add(time.Hour); return versions{v} }, "", ""},
	} {
		t.Run(c.what, func(t *testing.T) {
			p := newPool(t, &eml.Kind)
			p.deliver()
			p.deliver()
			for _, end := range []string{".sha256", ".eml", ".txt", ".proof.zip"} {
				name, v := p.named(end)
				p.server.Set(name, c.change(v)...)
				if deep, listed := p.faults(nil); deep != c.deep || listed != c.listed {
					t.Errorf("%s: %q, and in the list %q; want %q and %q", end, deep, listed, c.deep, c.listed)
				}
				p.server.Set(name, v)
			}
		})
	}
	t.Run("others", func(t *testing.T) {
		p := newPool(t, &eml.Kind)
		first := p.deliver()
		p.deliver()
		list, v := p.named(".sha256")
		mail, m := p.named(".eml")
		m.Content = []byte("forged")
		for _, c := range []struct {
			name         string
			has          s3test.Stored
			deep, listed string
		}{
			{list, s3test.Stored{ID: "copy", Content: v.Content, Lock: v.Lock}, "missing", "missing"},
			{mail, m, "altered", ""},
			{inBucket + "a\x01 b+c", second, "foreign", "foreign"},
			{inBucket + "z", second, "foreign", "foreign"},
			{inBucket + firstStem(first.First, first.Last-1) + ".eml", second, "foreign", "foreign"},
			{inBucket + firstStem(first.First, first.Last) + "-x.eml", second, "foreign", ""},
			{inBucket + firstStem(900, 999) + ".eml", second, "foreign", "foreign"},
			{inBucket + "files/x.txt", second, "foreign", ""},
			// it is being delivered
			{inBucket + firstStem(p.feed().Receipt+1, p.world.Head()) + ".eml", second, "", ""},
			{strings.TrimSuffix(inBucket, "/") + "2/x", second, "", ""},
		} {
			before := p.server.Objects()[c.name]
			p.server.Set(c.name, c.has)
			if deep, listed := p.faults(nil); deep != c.deep || listed != c.listed {
				t.Errorf("%q: %q, and in the list %q; want %q and %q", c.name, deep, listed, c.deep, c.listed)
			}
			p.server.Set(c.name, before...)
		}
		p.server.Set(list)
		if err := p.ReadBack(t.Context(), p.feed(), first.Last+1, 0, Reader{Fault: func(f Fault) error { return errors.New(f.String()) }}); err != nil {
			t.Errorf("a later period: %v", err)
		}
		p.Now = func() time.Time { return time.Now().AddDate(7, 0, 0) }
		if deep, listed := p.faults(nil); deep != "missing" || listed != "" {
			t.Errorf("after the end of the lock: %q, and in the list %q", deep, listed)
		}
	})
}

// Proofs follow each other without a gap, whoever owns the feed, and those of a backlog do not each have the rest of it.
func TestProofs(t *testing.T) {
	p := newPool(t, &csv.Kind)
	for range nearby + 200 {
		p.alice(&chat.DownloadFile{Room: adaptertest.Lobby, File: "00000000-0000-4000-8000-000000000001"})
	}
	for i := range event.Offset(3) {
		p.cut(10 * (i + 1))
		p.finish()
		if i == 1 {
			p.takeOver()
		}
	}
	p.set("folder=moved", "lock=6y")
	if err := p.seal(t.Context(), p.feed(), p.State()); err != nil {
		t.Fatal(err)
	}
	p.cut(40)
	p.finish()
	p.takeOver()
	backlog, next := p.deliver(), p.deliver()
	p.takeOver()
	if err := p.seal(t.Context(), p.feed(), p.State()); err != nil {
		t.Fatal(err)
	}
	var got []string
	for name, versions := range p.server.Objects() {
		if folder, _, _ := strings.Cut(name, "/"); strings.HasSuffix(name, ".proof.zip") {
			got = append(got, folder+" "+string(versions[0].Content))
		}
	}
	want := []string{"our pool+1 1 30", fmt.Sprint("moved 31 ", backlog.Last), fmt.Sprint("moved ", next.First, next.Last)}
	if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		t.Errorf("proofs %q, want %q", got, want)
	}
	p.once()
}

// A bucket that cannot work is refused with the cause, when the feed is set and when it delivers.
func TestRefused(t *testing.T) {
	type front = func(http.ResponseWriter, *http.Request, http.HandlerFunc)
	refuse := func(method, query string, status int, code string) front {
		return func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
			if r.Method == method && strings.Contains(r.URL.RawQuery, query) {
				s3test.Refuse(w, status, code)
			} else {
				serve(w, r)
			}
		}
	}
	without := func(header string) front {
		return func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
			r.Header.Del(header)
			serve(w, r)
		}
	}
	for _, c := range []struct {
		says     string
		front    front
		writes   bool
		delivers bool
	}{
		{says: "has no Object Lock", front: refuse("GET", "object-lock", 404, "ObjectLockConfigurationNotFoundError")},
		{says: "check the access key", front: without("Authorization")},
		{says: "set the clock", front: refuse("GET", "", 403, "RequestTimeTooSkewed")},
		{says: "needs s3:ListBucketVersions", front: refuse("GET", "versions", 403, "AccessDenied")},
		{says: "needs s3:PutObject and s3:PutObjectRetention", front: refuse("PUT", "", 403, "AccessDenied")},
		{says: "needs s3:GetObjectRetention", front: refuse("GET", "retention", 403, "AccessDenied"), writes: true},
		{says: "it is not locked", front: without("X-Amz-Object-Lock-Mode"), writes: true},
		{says: "ignores If-None-Match", front: without("If-None-Match"), writes: true, delivers: true},
	} {
		t.Run(c.says, func(t *testing.T) {
			p := newPool(t, &jsonl.Kind)
			p.server.Intercept(c.front)
			for attempt := range 2 {
				if err := p.Claim(t.Context(), p.settings(), feed, false); err == nil || !strings.Contains(err.Error(), c.says) {
					t.Errorf("feed set, attempt %d: %v", attempt, err)
				}
			}
			p.cut(0)
			if _, err := p.attempt(); !c.delivers && (err == nil || !strings.Contains(err.Error(), c.says)) {
				t.Errorf("the delivery: %v", err)
			}
			if n := len(p.server.Objects()); n > 0 != c.writes {
				t.Errorf("%d objects", n)
			}
		})
	}
}

func TestClaim(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	if err := p.Claim(t.Context(), p.settings(), feed, true); err != nil || len(p.server.Objects()) > 0 {
		t.Errorf("what if: %v, %d objects", err, len(p.server.Objects()))
	}
	for range 2 {
		if err := p.Claim(t.Context(), p.settings(), feed, false); err != nil {
			t.Error(err)
		}
	}
	p.deliver()
	p.once()
	p.server.Set(inBucket+"pool.txt", s3test.Stored{ID: "1", Content: []byte("feed vault\npool fabrikam.test\n")})
	if err := p.Claim(t.Context(), p.settings(), feed, true); err == nil || !strings.Contains(err.Error(), "folder of another pool") {
		t.Error(err)
	}
}

// restored is a log in which an event says that a new pool began with it.
type restored struct {
	compliance.Source
	at event.Offset
}

func (r restored) Read(from event.Offset, most int) ([]event.Envelope, error) {
	run, err := r.Source.Read(from, most)
	if i := slices.IndexFunc(run, func(e event.Envelope) bool { return e.Offset == r.at }); i >= 0 {
		run = slices.Clone(run)
		run[i].Event = &event.PoolRecovered{Reason: event.RestoredUpTo + "1"}
	}
	return run, err
}

// A pool from a backup writes nothing into the folder of the old one, even if that has not gone further yet.
func TestRestored(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	p.deliver()
	name, _ := p.named(".proof.zip")
	p.server.Set(name)
	before := len(p.server.Objects())
	p.alice(&chat.Post{Room: adaptertest.Lobby, Text: "in the place of the restore"})
	p.Log = restored{p.world, p.world.Head()}
	p.takeOver()
	p.cut(0)
	_, err := p.attempt()
	for what, err := range map[string]error{"deliver": err, "set": p.Claim(t.Context(), p.settings(), feed, false), "resume": p.Resumable(t.Context(), p.feed())} {
		if err == nil || !strings.Contains(err.Error(), "from whose backup") || !strings.Contains(err.Error(), "--option folder=") {
			t.Errorf("%s: %v", what, err)
		}
	}
	if err := p.seal(t.Context(), p.feed(), p.State()); err != nil || len(p.server.Objects()) != before {
		t.Errorf("%v, %d objects, and there were %d", err, len(p.server.Objects()), before)
	}
	p.set("folder=again", "lock=6y")
	if err := p.Resumable(t.Context(), p.feed()); err != nil || p.finish().Lock.Folder != "again/"+feed {
		t.Errorf("in a new folder: %v, %+v", err, p.feed().Last)
	}
}

// A pool that was put back finds other deliveries after its last receipt, and adds nothing to them.
func TestPutBack(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	next := p.deliver().Last + 1
	p.cut(0)
	for _, name := range []string{firstStem(next, next), firstStem(next, 900), firstStem(900, 999)} {
		p.server.Set(inBucket+name+".jsonl", s3test.Stored{ID: "1"})
		before := len(p.server.Objects())
		if _, err := p.attempt(); err == nil || !strings.Contains(err.Error(), "after the last receipt") || len(p.server.Objects()) != before {
			t.Errorf("%s: %v, %d objects, and there were %d", name, err, len(p.server.Objects()), before)
		}
		p.server.Set(inBucket + name + ".jsonl")
	}
	p.finish()
}

// A new timeline gets a folder of its own by itself. What the old folder has of the lost history is told when the
// files are read back, and causes no lasting warning.
func TestNewTimeline(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	next := p.deliver().Last + 1
	lost := firstStem(next, 900)
	p.server.Set(inBucket+lost+".jsonl", s3test.Stored{ID: "1"})
	if _, furthest, err := p.Furthest(t.Context(), p.feed()); err != nil || furthest != 900 {
		t.Errorf("the folder reaches event %d, %v", furthest, err)
	}
	p.cut(0)
	p.do(&chat.RecordRecovery{Recovery: event.PoolRecovered{Timeline: 1, RolledBack: true}})
	folder := strings.TrimSuffix(inBucket, "/") + event.TimelineTag(p.State().Timeline())
	for range 2 {
		r := p.deliver()
		for _, name := range []string{"pool.txt", r.Name, proofName(&r)} {
			if _, ok := p.server.Objects()[folder+"/"+name]; !ok {
				t.Errorf("%s lacks %s", folder, name)
			}
		}
	}
	if deep, listed := p.faults(nil); deep != "foreign" || listed != "" {
		t.Errorf("%q, and in the list %q", deep, listed)
	}
	p.server.Set(inBucket + lost + ".jsonl")
	if deep, _ := p.faults(nil); deep != "" {
		t.Errorf("without a lost history: %q", deep)
	}
}

func TestMarkerOnTheOwnersFile(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	if err := p.Claim(t.Context(), p.settings(), feed, false); err != nil {
		t.Fatal(err)
	}
	p.deliver()
	name, v := p.named("pool.txt")
	p.server.Set(name, v, s3test.Stored{ID: "m", Marker: true})
	if deep, listed := p.faults(nil); deep != "marker" || listed != "marker" {
		t.Errorf("%q, and in the list %q", deep, listed)
	}
}

func TestOptions(t *testing.T) {
	now := time.Date(2028, 2, 29, 23, 50, 0, 0, time.UTC)
	for words, want := range map[string]string{
		"bucket=b,lock=6y":                          "locked until 2034-03-02T00:00:00Z in compliance mode",
		"bucket=b,lock=1 Day,lock_mode=Governance":  "locked until 2028-03-03T00:00:00Z in governance mode",
		"bucket=b,lock=100 years,folder=Zürich/a b": "locked until 2128-03-02T00:00:00Z",
		"bucket=b":                        "option lock is required",
		"bucket=b,lock=6":                 "use days or years",
		"bucket=b,lock=6m":                "use days or years",
		"bucket=b,lock=0d":                "use days or years",
		"bucket=b,lock=2190y":             "use days or years",
		"bucket=b,lock=1y,lock_mode=worm": "use compliance",
		"bucket=b,lock=1y,folder=a/../b":  "option folder",
		"bucket=b,lock=1y,dir=/a":         "not to both",
		"lock=1y":                         "needs the option bucket",
	} {
		o := compliance.NewOptions(options(strings.Split(words, ",")...))
		s := Read(o)
		got := describe(s.lock(now))
		if err := o.Err(); err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", words, got, want)
		}
	}
}

func TestDeleteMarkerEndsTheWarningAboutAForeignObject(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	r := p.deliver()
	for _, name := range []string{"notes.txt", r.Name + ".bak"} {
		versions := []s3test.Stored{{ID: "1"}, {ID: "2", Marker: true}, {ID: "3"}}
		for i, want := range []string{"foreign", "", "foreign"} {
			p.server.Set(inBucket+name, versions[:i+1]...)
			if deep, listed := p.faults(nil); deep != "foreign" || listed != want {
				t.Errorf("%s with %d entries: %q, and in the list %q", name, i+1, deep, listed)
			}
		}
		p.server.Set(inBucket + name)
	}
}

func TestProofForAFormerFolderWaitsForTheNode(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	seal, prove := p.seal, p.Prove
	p.seal = func(context.Context, *chat.Feed, *chat.State) error { return nil }
	p.deliver()
	p.set("folder=next", "lock=6y")
	fd, _ := p.State().Feed(feed)
	p.Prove = func(context.Context, io.Writer, string, event.Offset, event.Offset, *chat.State) error {
		return chat.Refuse(chat.CodeUnavailable, "the copies are not checked")
	}
	if err := seal(t.Context(), &fd, nil); err == nil {
		t.Error("the proof was given up")
	}
	p.Prove = prove
	if err := seal(t.Context(), &fd, nil); err != nil {
		t.Error(err)
	}
}
