package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math"
	"net/http"
	"net/url"
	"os"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/base/panics"
	"parley/internal/storage/s3"
	"parley/log/blobs"
	"parley/log/event"
	"parley/projections/chat"
)

// Prefix begins the path at which nodes exchange contents.
const Prefix = "/files/v1/"

// checkHeader asks a node to compare its content with the SHA-256 first, and to answer 404 if it is damaged.
const checkHeader = "Parley-Check"

// ServeHTTP serves other nodes: GET, HEAD and PUT of a content by its SHA-256. Nobody else has a certificate of the pool's
// authority.
func (s *Service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	sum, err := blobs.ParseSum(r.URL.Path[min(len(Prefix), len(r.URL.Path)):])
	switch {
	case r.TLS == nil || len(r.TLS.VerifiedChains) == 0:
		http.Error(w, "only nodes of the pool may do this", http.StatusForbidden)
	case err != nil:
		http.Error(w, err.Error(), http.StatusBadRequest)
	case r.Method == http.MethodPut:
		content, err := s.receive(sum, r.Body, true)
		if err == nil {
			err = content.Close()
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		w.WriteHeader(http.StatusNoContent)
	case r.Method == http.MethodGet, r.Method == http.MethodHead:
		open := s.cfg.Store.Open
		if r.Header.Get(checkHeader) != "" {
			open = s.cfg.Store.Checked
		}
		f, err := open(sum)
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, blobs.ErrDamaged) {
			http.NotFound(w, r)
			return
		} else if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		defer f.Close() //nolint:errcheck // read only
		if r.Method == http.MethodHead {
			// The caller is about to record a file with this content, so it must not be cleaned away before that.
			if err := s.cfg.Store.Touch(sum); err != nil {
				http.NotFound(w, r)
				return
			}
		}
		http.ServeContent(w, r, "", time.Time{}, f)
	default:
		http.Error(w, "use GET, HEAD or PUT", http.StatusMethodNotAllowed)
	}
}

var errReceivedDamaged = errors.New("the received content is damaged")

// receive returns a content that must have a sum, and stores it if it is to stay.
func (s *Service) receive(want blobs.Sum, from io.Reader, stay bool) (*os.File, error) {
	w, err := s.cfg.Store.New()
	if err != nil {
		return nil, err
	}
	if _, err := io.Copy(w, from); err != nil {
		w.Discard()
		return nil, err
	}
	if got := w.Sum(); got != want {
		w.Discard()
		return nil, fmt.Errorf("%w: it has the SHA-256 %s instead of %s", errReceivedDamaged, got, want)
	}
	if !stay {
		return w.Take()
	}
	if _, err = w.Commit(); err != nil {
		return nil, err
	}
	return s.cfg.Store.Open(want)
}

// spreadWithin is how long a node may take to store a content. A client that waits longer tries again.
const spreadWithin = 5 * time.Minute

// lookWithin is how long a node may take to say whether it has a content.
const lookWithin = 5 * time.Second

// spread copies a content to the other nodes, and returns when a majority of the voters has it. The other copies are
// finished in the background.
func (s *Service) spread(ctx context.Context, sum blobs.Sum) error {
	self, others := s.cfg.Members()
	voters, have := 0, 0
	if self.Voter {
		voters, have = 1, 1
	}
	for _, m := range others {
		if m.Voter {
			voters++
		}
	}
	type result struct {
		Member
		err error
	}
	results := make(chan result, len(others))
	for _, m := range others {
		go func() {
			work, cancel := context.WithTimeout(context.WithoutCancel(ctx), spreadWithin)
			defer cancel()
			results <- result{m, panics.InRequest(work, func() error { return s.give(work, m, sum) })}
		}()
	}
	for range others {
		if have > voters/2 {
			return nil
		}
		select {
		case r := <-results:
			if r.err != nil {
				s.cfg.Logger.Warn("a file that users share could not be copied to another node", "to", r.ID, keyError, r.err)
			} else if r.Voter {
				have++
			}
		case <-ctx.Done():
			return chat.Refuse(chat.CodeUnavailable, "the file is still being copied to the other servers: try again")
		}
	}
	if have > voters/2 {
		return nil
	}
	return chat.Refuse(chat.CodeUnavailable, "only %d of %d servers could store the file: try again", have, voters)
}

// give copies a content to a node, unless it has it undamaged.
func (s *Service) give(ctx context.Context, to Member, sum blobs.Sum) error {
	switch err := s.call(ctx, to, http.MethodHead, sum, http.Header{checkHeader: {"1"}}, nil, nil); {
	case err == nil:
		return nil
	case !errors.Is(err, fs.ErrNotExist):
		return err
	}
	f, err := s.cfg.Store.Open(sum)
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // read only
	return s.call(ctx, to, http.MethodPut, sum, nil, f, nil)
}

// fetch gets a content from the bucket, or from the first node that has it. It is stored here if it is to stay. The error is
// chat.ErrUnavailable if the bucket does not answer.
func (s *Service) fetch(ctx context.Context, sum blobs.Sum, stay bool) (*os.File, error) {
	content, silent := s.fetchStored(ctx, sum, stay)
	if content != nil {
		return content, nil
	}
	_, others := s.cfg.Members()
	err := errors.New("there is no other node")
	var unanswered, damaged error
	for _, m := range others {
		if content, err = s.fetchFrom(ctx, m, sum, stay); err == nil {
			return content, nil
		}
		if errors.Is(err, errReceivedDamaged) {
			damaged = fmt.Errorf("node %s: %w", m.ID, err)
		} else if !errors.Is(err, fs.ErrNotExist) {
			unanswered = fmt.Errorf("node %s %w: %w", m.ID, ErrNoAnswer, err)
		}
	}
	return nil, errors.Join(silent, cmp.Or(unanswered, damaged, err))
}

// ErrNoAnswer is in the error of Service.Checked if a node that may have the file has not sent it.
var ErrNoAnswer = errors.New("may have the file, but has not sent it")

// fetchStored gets a content from the bucket. It returns nil if it is not there.
func (s *Service) fetchStored(ctx context.Context, sum blobs.Sum, stay bool) (*os.File, error) {
	if s.cfg.Bucket == nil {
		return nil, nil
	}
	name, err := s.object(sum)
	if err != nil {
		return nil, err
	}
	from, err := s.cfg.Bucket.Get(ctx, name)
	if errors.Is(err, fs.ErrNotExist) {
		// In the wrong bucket nothing exists, and archives and backups would go without the file for good.
		if err = s.checkMark(ctx, false); err == nil {
			return nil, nil
		}
	}
	if s3.Archived(err) {
		s.archived.Store(&name)
	}
	if err != nil {
		return nil, s.silent(err)
	}
	defer from.Close() //nolint:errcheck // read only
	if archived := s.archived.Load(); archived != nil && *archived == name {
		s.archived.CompareAndSwap(archived, nil)
	}
	content, err := s.receive(sum, from, stay)
	if err != nil {
		return nil, s.silent(err)
	}
	return content, nil
}

func (s *Service) fetchFrom(ctx context.Context, m Member, sum blobs.Sum, stay bool) (content *os.File, err error) {
	look, cancel := context.WithTimeout(ctx, lookWithin) // a node that is cut off must not hold the others up
	defer cancel()
	if err := s.call(look, m, http.MethodHead, sum, nil, nil, nil); err != nil {
		return nil, err
	}
	ctx, cancel = context.WithTimeout(ctx, spreadWithin)
	defer cancel()
	err = s.call(ctx, m, http.MethodGet, sum, nil, nil, func(r io.Reader) (err error) {
		content, err = s.receive(sum, r, stay)
		return err
	})
	return content, err
}

// call sends a request about a content. The error is fs.ErrNotExist if the node does not have it.
func (s *Service) call(ctx context.Context, to Member, method string, sum blobs.Sum, header http.Header, body io.ReadCloser, read func(io.Reader) error) error {
	if to.HTTPS == "" {
		return fmt.Errorf("this node does not know the HTTPS address of %s", to.ID)
	}
	u := url.URL{Scheme: "https", Host: to.HTTPS, Path: Prefix + sum.String()}
	req, err := http.NewRequestWithContext(ctx, method, u.String(), nil)
	if err != nil {
		return err
	}
	maps.Copy(req.Header, header)
	if body != nil {
		req.Body, req.ContentLength = body, -1
	}
	resp, err := s.cfg.Client(to.ID).Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close() //nolint:errcheck // read only
	switch {
	case resp.StatusCode == http.StatusNotFound:
		return fmt.Errorf("%s does not have the file with the SHA-256 %s: %w", to.ID, sum, fs.ErrNotExist)
	case resp.StatusCode >= 300:
		why, _ := io.ReadAll(io.LimitReader(resp.Body, 200))
		return fmt.Errorf("%s answers %s: %s", to.ID, resp.Status, why)
	case read != nil:
		return read(resp.Body)
	}
	return nil
}

// Missing returns how many contents the log names and this node could not get yet. With a bucket, it is how many of this node's contents
// are not known to be there.
func (s *Service) Missing() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.missing
}

func (s *Service) setMissing(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.missing = n
}

const (
	lookEvery  = time.Second // for new files
	retryEvery = 30 * time.Second
	listed     = 500 // files read at once
)

func (s *Service) fetchJob() jobs.Job {
	f := &fetcher{Service: s, lacks: map[blobs.Sum]bool{}}
	return jobs.Job{Name: "file-copies", Does: "copies shared files from the other nodes",
		Every: lookEvery, HangsAfter: jobs.Never, Run: f.fetchMissing, Check: "files",
		Problem: func() error { return s.Check(context.Background()) }} // without a bucket it does not block
}

// fetcher goes through the list of files, and fetches those that this node lacks.
type fetcher struct {
	*Service
	lacks   map[blobs.Sum]bool
	seen    event.Offset // the list was read up to here
	retried time.Time
}

func (f *fetcher) fetchMissing(ctx context.Context) error {
	for ctx.Err() == nil {
		found, last, err := f.cfg.Index.After(f.seen, listed)
		fresh := false
		for _, file := range found {
			if sum := blobs.Sum(file.SHA256); !f.cfg.Store.Has(sum) {
				f.lacks[sum], fresh = true, true
			}
		}
		if fresh || len(f.lacks) > 0 && time.Since(f.retried) > retryEvery {
			f.retried = time.Now()
			f.get(ctx, f.lacks)
		}
		f.setMissing(len(f.lacks))
		if last <= f.seen {
			f.mu.Lock()
			f.counted = err == nil
			f.mu.Unlock()
			return err
		}
		f.seen = last
	}
	return ctx.Err()
}

// get fetches contents. Those that it gets, and those that are needed no more, are deleted from lacks.
func (s *Service) get(ctx context.Context, lacks map[blobs.Sum]bool) {
	var last error
	for sum := range lacks {
		if needed, _, err := s.cfg.Index.Needed(sum[:], math.MaxInt64); err == nil && !needed || s.cfg.Store.Has(sum) {
			delete(lacks, sum)
			continue
		}
		content, err := s.fetch(ctx, sum, true)
		if err == nil {
			err = content.Close()
		}
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			last = err
			continue
		}
		delete(lacks, sum)
	}
	if last != nil {
		s.cfg.Logger.Warn("this node lacks files that users share, and could not fetch them; it tries again", keyCount, len(lacks), keyError, last)
	}
}
