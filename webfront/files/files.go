// Package files receives and hands out the files that users share in rooms.
//
// The nodes store the content of a file under its SHA-256 (log/blobs); the log says who uploaded the file and who
// downloaded it. An upload is acknowledged after a majority of the voters has stored the content. The other nodes then
// fetch it too.
//
// If the pool has a bucket on an S3 server, the contents are in the bucket instead. An upload is then acknowledged
// after the content was read back from the bucket, and a node downloads the file from the bucket only when somebody asks for
// it.
package files

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sync/singleflight"

	"parley/internal/base/panics"
	"parley/internal/storage/destination"
	"parley/internal/storage/s3"
	"parley/internal/text/filename"
	"parley/log/blobs"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/files"
)

// Attribute keys.
const (
	keyError = "error"
	keyFile  = "file"
	keyCount = "files"
)

// Member is another node of the pool.
type Member struct {
	ID    event.NodeID
	HTTPS string // HOST:PORT; empty if it is not known
	Voter bool
}

// Config of a service.
type Config struct {
	Store  *blobs.Store
	Bucket *s3.Bucket // nil: the nodes store the contents
	Index  *files.Files
	// Destinations keeps files out of a bucket that has lost its mark; nil: the bucket gets no mark.
	Destinations *destination.Guard
	// Settled returns once Index has every event that is committed on this node. Without them a file that is needed looks like
	// one that is not.
	Settled func(context.Context) error
	// Keeps returns what legal holds keep in a room; nil: nothing.
	Keeps func(event.RoomID) []event.Keep
	// InReview reports whether a review needs a file; nil: none is. Such a file stays although it was
	// never posted.
	InReview func(context.Context, *files.File) (bool, error)
	// Withheld returns the files whose contents stay after their removal, because an archive lacks them; nil: none.
	Withheld func() ([]event.FileID, error)
	// PausedSince reports whether automatic deletion is paused, and since which event and time; nil: it never is.
	// During a pause, files go only with messages that are erased during the pause.
	PausedSince func() (offset event.Offset, at event.Time, paused bool)
	// Members returns this node, with its vote, and the others.
	Members func() (self Member, others []Member)
	// Client returns a client that connects to another node with this node's certificate.
	Client func(event.NodeID) *http.Client
	// Scan finds viruses; nil: files are not scanned.
	Scan Scanner
	// ScannerCheck says whether Scan reports the files that it skips; nil: it does.
	ScannerCheck *ScannerCheck
	// Unscanned accepts files while the scanner does not answer.
	Unscanned bool
	// Blocked has the extensions of files that are refused, by name or content: bat, .bat or *.bat.
	Blocked []string
	Logger  *slog.Logger
	// Now is the clock by which files become due for removal; nil: the machine's.
	Now func() time.Time
	// LogTime returns the time of the newest event, which is ahead of Now if that clock is slow; nil: it never is.
	LogTime func() event.Time
}

// Service is the file service of a node.
type Service struct {
	cfg Config

	fetches singleflight.Group
	moved   map[blobs.Sum]bool // contents on this disk that the bucket has; only Move uses it
	swept   sweep              // only CleanBucket uses it
	probe   probe

	unmarked atomic.Bool            // the bucket lacked its mark at the last look
	archived atomic.Pointer[string] // the last object that was found in an archive storage class; nil: none

	mu      panics.Mutex
	uploads map[Key]*upload
	missing int
	counted bool // missing has been counted to the end of the list of files
}

// New returns a service. Its Jobs must run.
func New(c Config) *Service {
	if c.Now == nil {
		c.Now = time.Now
	}
	c.Blocked, _ = filename.ParseExtensions(c.Blocked) // the configuration warns of the other entries
	return &Service{cfg: c, uploads: map[Key]*upload{}, moved: map[blobs.Sum]bool{}}
}

// Key identifies an upload that has begun. The client chooses Name.
type Key struct {
	User event.Principal
	Room event.RoomID
	Name string
}

// Limits of uploads that are not finished.
const (
	maxUploads = 20        // of one user
	patience   = time.Hour // without a new byte
)

// upload is a file that is being received.
type upload struct {
	mu   panics.PlainMutex // a panic in Append ends the upload, and Finish can be repeated after each step
	w    *blobs.Writer     // nil after it was stored or forgotten
	done *Content
	safe time.Time // since then the pool has the content
	size uint64
	used time.Time // guarded by the service's lock

	checked *Content // set once the file has passed the virus scan

	have atomic.Uint64 // what Append has returned last; it is read while a slow piece holds the lock
}

var errEnded = chat.Refuse(chat.CodeUnavailable, "this upload has ended or expired: upload the file again")

// Content is what is known of a file once it is stored.
type Content struct {
	Sum     blobs.Sum
	Size    uint64
	Kind    Kind
	Scanner string
}

// Append receives a part of a file of size bytes, which begins at offset. It returns how many bytes are here. If that is
// not what the client expected, it goes on from there: after a restart of the node that is the beginning.
func (s *Service) Append(k Key, size, offset uint64, body io.Reader) (have uint64, err error) {
	u, err := s.upload(k, size)
	if err != nil {
		return 0, err
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.w == nil && u.done == nil {
		return 0, errEnded
	}
	defer func() {
		if u.have.Store(have); have == 0 && size > 0 { // the first bytes may go to another node
			s.forget(k, u)
		}
	}()
	if u.w == nil {
		content, err := s.cfg.Store.Open(u.done.Sum)
		if err != nil {
			return u.size, nil // Finish says what is wrong
		}
		defer content.Close() //nolint:errcheck // read only
		return u.size, samePiece(content, u.size, offset, body)
	}
	if offset != u.w.Size() {
		return u.w.Size(), samePiece(u.w.Reader(), u.w.Size(), offset, body)
	}
	_, err = io.Copy(u.w, io.LimitReader(body, int64(size-offset)))
	// After an error of the body the connection is gone, and the client asks how much is here.
	return u.w.Size(), diskError(err)
}

// diskError returns the answer to an error of this node's disk, and nil for any other error.
func diskError(err error) error {
	if errors.Is(err, syscall.ENOSPC) {
		return chat.Refuse(chat.CodeUnavailable, "the disk of this server is full: ask an administrator")
	}
	if _, isDisk := errors.AsType[*fs.PathError](err); isDisk {
		return err
	}
	return nil
}

// spoolRoom is the room in the keys of spooled files. They count apart from other uploads, because each of them
// becomes an upload while it is still open.
const spoolRoom event.RoomID = "spool"

// Spool receives at most limit bytes of a file whose size is not known yet. The file is not stored, and is gone once
// the caller closes it. A user may have up to maxUploads such files. An error of body is returned unchanged.
func (s *Service) Spool(user event.Principal, body io.Reader, limit uint64) (
	content io.ReadCloser, size uint64, err error,
) {
	k := Key{User: user, Room: spoolRoom, Name: rand.Text()}
	u, err := s.upload(k, limit)
	if err != nil {
		return nil, 0, err
	}
	u.mu.Lock() // until the release, so that the upload does not expire while its file is open
	release := sync.OnceFunc(func() {
		defer u.mu.Unlock()
		s.forget(k, u)
	})
	defer func() {
		if content == nil {
			release()
		}
	}()
	if u.w == nil {
		return nil, 0, errEnded
	}
	if _, err := io.Copy(u.w, io.LimitReader(body, int64(limit))); err != nil {
		return nil, 0, cmp.Or(diskError(err), err)
	}
	file, err := u.w.Open()
	if err != nil {
		return nil, 0, err
	}
	return spooledFile{file, release}, u.w.Size(), nil
}

// spooledFile counts towards the limit of its user until it is closed.
type spooledFile struct {
	io.ReadCloser
	release func()
}

func (f spooledFile) Close() error {
	defer f.release()
	return f.ReadCloser.Close()
}

// Received returns how many bytes of an upload are on this node. It does not wait for a piece that is under way.
func (s *Service) Received(k Key) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if u := s.uploads[k]; u != nil {
		return u.have.Load()
	}
	return 0
}

func (s *Service) upload(k Key, size uint64) (*upload, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if u := s.uploads[k]; u != nil {
		if u.size != size {
			return nil, chat.Refuse(chat.CodeConflict, "the file has %d bytes now, but had %d when its upload began: upload it again", size, u.size)
		}
		u.used = time.Now()
		return u, nil
	}
	n := 0
	for other := range s.uploads {
		if other.User == k.User && (other.Room == spoolRoom) == (k.Room == spoolRoom) {
			n++
		}
	}
	if n >= maxUploads {
		return nil, chat.Refuse(chat.CodeUnavailable, "you have %d unfinished uploads, which is the maximum: try again later", n)
	}
	w, err := s.cfg.Store.New()
	if err != nil {
		return nil, err
	}
	u := &upload{w: w, size: size, used: time.Now()}
	s.uploads[k] = u
	return u, nil
}

// complete returns an upload that has all its bytes, and holds its lock.
func (s *Service) complete(k Key) (*upload, error) {
	s.mu.Lock()
	u := s.uploads[k]
	s.mu.Unlock()
	if u == nil {
		return nil, errEnded
	}
	u.mu.Lock()
	if u.done == nil && (u.w == nil || u.w.Size() < u.size) { // another request has ended it, and may have begun it again
		u.mu.Unlock()
		return nil, errEnded
	}
	return u, nil
}

// Inspect is the first half of Finish: it checks the type of a file and scans it, but does not store it.
func (s *Service) Inspect(ctx context.Context, k Key, name string) (Content, error) {
	u, err := s.complete(k)
	if err != nil {
		return Content{}, err
	}
	defer u.mu.Unlock()
	return s.check(ctx, k, u, name)
}

func (s *Service) check(ctx context.Context, k Key, u *upload, name string) (c Content, err error) {
	if u.checked != nil {
		c = *u.checked
	} else {
		c = Content{Sum: u.w.Sum(), Size: u.size, Kind: KindOf(u.w.Reader())}
	}
	if err := s.allowed(name, c.Kind); err != nil { // a repetition may have another name
		s.forget(k, u)
		return c, err
	}
	if u.checked != nil {
		return c, nil
	}
	if c.Scanner, err = s.scan(ctx, u.w.Reader()); err != nil {
		if !errors.Is(err, chat.ErrUnavailable) {
			s.forget(k, u)
		}
		return c, err
	}
	u.checked = &c
	return c, nil
}

// inspected is complete for a caller who has a result of Inspect. Since then, another request may have ended the
// upload, and sent other bytes under the same key.
func (s *Service) inspected(k Key, c *Content) (*upload, error) {
	u, err := s.complete(k)
	if err == nil && (u.checked == nil || u.checked.Sum != c.Sum) {
		u.mu.Unlock()
		return nil, errEnded
	}
	return u, err
}

// OpenUpload opens a file that has passed Inspect, and may not be stored yet, only for reading.
func (s *Service) OpenUpload(k Key, c *Content) (*os.File, error) {
	u, err := s.inspected(k, c)
	if err != nil {
		return nil, err
	}
	defer u.mu.Unlock()
	if u.done == nil {
		return u.w.Open()
	}
	content, err := s.cfg.Store.Open(u.done.Sum)
	if errors.Is(err, fs.ErrNotExist) { // it has waited so long that it was deleted here
		s.forget(k, u)
		return nil, errEnded
	}
	return content, err
}

// FinishInspected is Finish for a file that has passed Inspect. It stores no other content.
func (s *Service) FinishInspected(ctx context.Context, k Key, c *Content) error {
	u, err := s.inspected(k, c)
	if err != nil {
		return err
	}
	defer u.mu.Unlock()
	_, err = s.store(ctx, k, u, *c)
	return err
}

// Finish checks a file that is complete, and stores it on a majority of the voters or in the bucket. name is that
// of the file. It can be repeated until Forget.
func (s *Service) Finish(ctx context.Context, k Key, name string) (Content, error) {
	u, err := s.complete(k)
	if err != nil {
		return Content{}, err
	}
	defer u.mu.Unlock()
	c, err := s.check(ctx, k, u, name)
	if err != nil {
		return c, err
	}
	return s.store(ctx, k, u, c)
}

// store is the second half of Finish. The caller holds the lock of the upload.
func (s *Service) store(ctx context.Context, k Key, u *upload, c Content) (Content, error) {
	if u.done == nil {
		if _, err := u.w.Commit(); err != nil {
			s.forget(k, u)
			return c, err
		}
		u.w, u.done = nil, &c
	}
	if time.Since(u.safe) < fresh/2 {
		return *u.done, nil
	}
	if err := s.keep(ctx, u.done.Sum); errors.Is(err, fs.ErrNotExist) { // it has waited so long that it was deleted here
		s.forget(k, u)
		return *u.done, chat.Refuse(chat.CodeUnavailable, "this upload has expired: upload the file again")
	} else if err != nil {
		return *u.done, err
	}
	u.safe = time.Now()
	return *u.done, nil
}

// keep stores a content of this node where the pool does not lose it.
func (s *Service) keep(ctx context.Context, sum blobs.Sum) error {
	if err := s.cfg.Store.Touch(sum); err != nil {
		return err
	}
	if s.cfg.Bucket == nil {
		return s.spread(ctx, sum)
	}
	if err := s.checkMark(ctx, true); err != nil {
		return s.silent(err)
	}
	content, err := s.cfg.Store.Open(sum)
	// If the client has gone, it asks again when this has ended.
	if err := s.put(context.WithoutCancel(ctx), sum, content, err); err != nil {
		return s.silent(err)
	}
	return nil
}

// Forget ends an upload, because its file is in the log or was refused.
func (s *Service) Forget(k Key) {
	s.mu.Lock()
	u := s.uploads[k]
	s.mu.Unlock()
	if u != nil {
		u.mu.Lock() // a repeated request may be at work
		defer u.mu.Unlock()
		s.forget(k, u)
	}
}

// forget is Forget for a caller who holds the lock of the upload.
func (s *Service) forget(k Key, u *upload) {
	s.mu.Lock()
	if s.uploads[k] == u {
		delete(s.uploads, k)
	}
	s.mu.Unlock()
	u.discard()
}

func (u *upload) discard() {
	if u.w != nil {
		u.w.Discard()
		u.w = nil
	}
}

// forgetOld ends uploads that have stopped.
func (s *Service) forgetOld(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for k, u := range s.uploads {
		if now.Sub(u.used) <= patience || !u.mu.TryLock() { // a large file may take longer
			continue
		}
		delete(s.uploads, k)
		u.discard()
		u.mu.Unlock()
	}
}

// Get returns a file that exists.
func (s *Service) Get(id event.FileID) (files.File, bool, error) { return s.cfg.Index.Get(id) }

// ShownAfter reports whether users see a message with a file that was posted after a time.
func (s *Service) ShownAfter(f *files.File, t event.Time) (bool, error) {
	return s.cfg.Index.ShownAfter(f, t)
}

// LinkedFrom returns the other rooms in which a message links to a file.
func (s *Service) LinkedFrom(f *files.File) ([]event.RoomID, error) { return s.cfg.Index.LinkedFrom(f) }

// Known reports whether the pool has a file with this id, or had one that was removed.
func (s *Service) Known(ctx context.Context, id event.FileID) (exists, removed bool, err error) {
	if err := s.cfg.Settled(ctx); err != nil {
		return false, false, err
	}
	f, exists, err := s.cfg.Index.Get(id)
	return exists, f.Removed != 0, err
}

// Open opens the content of a file. If it is not here yet, it is fetched first.
func (s *Service) Open(ctx context.Context, f *files.File) (*os.File, error) {
	sum := blobs.Sum(f.SHA256)
	_ = s.cfg.Store.Touch(sum) // fails if it is not here
	if content, err := s.cfg.Store.Open(sum); !errors.Is(err, fs.ErrNotExist) {
		return content, err
	}
	fetched := s.fetches.DoChan(string(f.SHA256), func() (any, error) {
		return nil, panics.InRequest(ctx, func() error {
			content, err := s.fetch(context.WithoutCancel(ctx), sum, true)
			if err != nil {
				return err
			}
			return content.Close()
		})
	})
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case r := <-fetched:
		var refusal *chat.Refusal
		if errors.As(r.Err, &refusal) {
			return nil, refusal
		}
		if errors.As(r.Err, new(*panics.Panic)) {
			return nil, r.Err
		}
		if r.Err != nil {
			s.cfg.Logger.Warn("a file that users share could not be fetched from another node", keyFile, f.ID, keyError, r.Err)
			return nil, chat.Refuse(chat.CodeUnavailable, "no server that can be reached has this file: try again later")
		}
	}
	return s.cfg.Store.Open(sum)
}

// Content opens the content of an uploaded file for an archive, also if the file was removed before the archive got it.
// An archive may go without the file after fs.ErrNotExist, so that is the error only if the bucket and all nodes have
// said that they do not have it. While one of them does not answer or sends a damaged copy, the error is
// chat.ErrUnavailable.
func (s *Service) Content(ctx context.Context, f *event.FileUploaded) (*os.File, error) {
	content, missing := s.checked(ctx, blobs.Sum(f.SHA256))
	if missing == nil {
		return content, nil
	}
	onAnotherNode := errors.Is(missing, ErrNoAnswer) || errors.Is(missing, errReceivedDamaged)
	if onAnotherNode || errors.Is(missing, chat.ErrUnavailable) { // it also wraps fs.ErrNotExist
		why := strings.ReplaceAll(missing.Error(), "\n", "; ")
		return nil, chat.Refuse(chat.CodeUnavailable, "the content of file %s cannot be reached now: %s", f.File, why)
	}
	if err := s.cfg.Settled(ctx); err != nil {
		return nil, err
	}
	if _, exists, err := s.cfg.Index.Get(f.File); err != nil || exists {
		return nil, errors.Join(missing, err)
	}
	return nil, fs.ErrNotExist
}

// Checked opens the content of a file after it was compared with its SHA-256. The error is chat.ErrUnavailable if the bucket may have
// it but does not answer.
func (s *Service) Checked(ctx context.Context, f *files.File) (*os.File, error) {
	return s.checked(ctx, blobs.Sum(f.SHA256))
}

// checked opens a content that has its sum. If it is missing or damaged here, it is fetched. What archives and backups read once does not
// fill the disk: it stays here only if the pool has no bucket.
func (s *Service) checked(ctx context.Context, sum blobs.Sum) (*os.File, error) {
	content, err := s.cfg.Store.Checked(sum)
	if err == nil {
		return content, nil
	}
	damaged := !errors.Is(err, fs.ErrNotExist)
	if damaged {
		s.cfg.Logger.Error("the content of a file that users share is damaged on this node, which fetches it again", keyFile, sum, keyError, err)
	}
	content, missing := s.fetch(ctx, sum, damaged || s.cfg.Bucket == nil)
	if missing != nil {
		return nil, errors.Join(err, missing)
	}
	return content, nil
}
