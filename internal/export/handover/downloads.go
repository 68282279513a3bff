package handover

import (
	"context"
	"errors"
	"maps"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
	"parley/internal/export/pagecheck"
	"parley/internal/export/proofcheck"
	"parley/internal/storage/spool"
)

// The states of a download.
const (
	Unknown   = "unknown"
	Sending   = "sending"
	Checking  = "checking"
	Done      = "done"
	Unchecked = "unchecked" // the file is whole, but it has no verdict
	Failed    = "failed"
)

// DownloadStatus says what has become of a download.
type DownloadStatus struct {
	State   string `json:"state" doc:"unknown, sending, checking, done, unchecked (sent, but not checked) or failed"`
	File    string `json:"file,omitempty" doc:"the name of the zip file"`
	Reason  string `json:"reason,omitempty" doc:"why the download has failed, or is unchecked"`
	Warning string `json:"warning,omitempty" doc:"what the node knows, but the verdict cannot show"`
	Checked
}

const (
	keptFor   = 15 * time.Minute // after the end of a download
	maxKept   = 1000
	maxCopies = 4 // of proofs on the disk
	// All copies together take at most a quarter of the free disk space, because an export can take half of it.
	diskShare = 4
	// A lack of memory would end the node, so it does not begin a check that is estimated to keep more.
	memoryBudget = 512 << 20
)

var (
	errBusy      = errors.New("the node is checking too many other proofs")
	errNoSpace   = errors.New("the node has too little free disk space for a copy")
	errTooLarge  = errors.New("the check would take too much of the node's memory")
	errAbandoned = errors.New("nobody was waiting for the verdict")
)

// Downloads has the recent downloads of a node. A browser saves a large file itself, and tells the page neither its
// content nor why it has failed. So the node checks a copy of the bytes that it sends, and the page asks for the
// result. The zero value is ready for use.
type Downloads struct {
	mu     panics.Mutex
	all    map[string]*Download
	copies int

	copied   atomic.Int64      // bytes in all copies
	checking panics.PlainMutex // one check at a time leaves the processors to the chat
}

// Download is a zip file on its way. Only the goroutine of its request calls its methods.
type Download struct {
	of     *Downloads
	panics *panics.Recorder
	status DownloadStatus // guarded by of.mu
	wanted time.Time      // when the file was sent, or its status last asked for; guarded by of.mu
	ended  time.Time      // guarded by of.mu

	name    string
	warning string
	sent    bool
	spool   *spool.Spool
	copy    *spool.File
	copyErr error // why the copy was given up
	copied  int64
	limit   int64 // for of.copied
	keys    []string
}

// Begin notes a download. It replaces an earlier one with the same id, which the browser is trying again.
func (d *Downloads) Begin(ctx context.Context, id string) *Download {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.all == nil {
		d.all = map[string]*Download{}
	}
	maps.DeleteFunc(d.all, func(_ string, old *Download) bool {
		return old.expired() || len(d.all) >= maxKept && !old.ended.IsZero()
	})
	d.all[id] = &Download{of: d, panics: panics.From(ctx), status: DownloadStatus{State: Sending}}
	return d.all[id]
}

// Status returns the status of a download from this node.
func (d *Downloads) Status(id string) DownloadStatus {
	d.mu.Lock()
	defer d.mu.Unlock()
	download, ok := d.all[id]
	if !ok || download.expired() {
		return DownloadStatus{State: Unknown}
	}
	download.wanted = time.Now()
	return download.status
}

func (d *Download) expired() bool { return !d.ended.IsZero() && time.Since(d.ended) > keptFor }

// ExpectProof makes Write keep a copy, which End checks. keys are as for Check.
func (d *Download) ExpectProof(name string, disk spool.Disk, keys []string) {
	_, free := disk()
	d.name, d.keys, d.limit = name, keys, int64(free/diskShare)
	d.of.mu.Lock()
	defer d.of.mu.Unlock()
	if d.of.copies >= maxCopies {
		d.copyErr = errBusy
		return
	}
	d.of.copies++
	d.spool = spool.New(disk)
	d.copy = d.spool.Create()
}

// Warn sets the warning of the last status.
func (d *Download) Warn(warning string) { d.warning = warning }

// Write takes the bytes that were sent. It never fails, because a download is of use without its verdict.
func (d *Download) Write(b []byte) (int, error) {
	if d.copy == nil {
		return len(b), nil
	}
	d.copied += int64(len(b))
	if d.of.copied.Add(int64(len(b))) > d.limit {
		d.copyErr = errNoSpace
	} else {
		_, d.copyErr = d.copy.Write(b)
	}
	if d.copyErr != nil {
		d.dropCopy()
	}
	return len(b), nil
}

// End says that the file was sent, or why it was not. Only the first call counts. The check runs afterwards, because a
// proxy would give up an answer that is silent for so long.
func (d *Download) End(failure error) {
	if d.sent {
		return
	}
	d.sent = true
	switch {
	case failure != nil:
		d.finish(DownloadStatus{State: Failed, Reason: failure.Error()})
	case d.copyErr != nil:
		d.finish(DownloadStatus{State: Unchecked, Reason: d.copyErr.Error()})
	case d.copy == nil:
		d.finish(DownloadStatus{State: Done})
	default:
		d.of.mu.Lock()
		d.status, d.wanted = DownloadStatus{State: Checking, File: d.name}, time.Now()
		d.of.mu.Unlock()
		go d.check()
	}
}

func (d *Download) check() {
	d.of.checking.Lock()
	defer d.of.checking.Unlock()
	var checked Checked
	err := d.panics.Contain(panics.Place{Kind: panics.Request}, func() (err error) {
		checked, err = d.checkCopy()
		return err
	})
	if err != nil {
		d.finish(DownloadStatus{State: Unchecked, Reason: err.Error()})
		return
	}
	d.finish(DownloadStatus{State: Done, Checked: checked})
}

func (d *Download) checkCopy() (Checked, error) {
	if pagecheck.EstimateZipMemory(d.copy.Reader()) > memoryBudget {
		return Checked{}, errTooLarge
	}
	file := &wantedCopy{download: d}
	checked, err := Check(proofcheck.Input{Name: d.name, Zip: file, Size: d.copy.Reader().Size()}, d.keys)
	if file.abandoned.Load() {
		return Checked{}, errAbandoned
	}
	return checked, err
}

// wantedCopy reads the copy of a download, and ends its check once nobody asks for the verdict any more.
type wantedCopy struct {
	download  *Download
	abandoned atomic.Bool
}

func (c *wantedCopy) ReadAt(b []byte, offset int64) (int, error) {
	c.download.of.mu.Lock()
	wanted := c.download.wanted
	c.download.of.mu.Unlock()
	if time.Since(wanted) > keptFor {
		c.abandoned.Store(true)
		return 0, errAbandoned
	}
	return c.download.copy.ReadAt(b, offset)
}

func (d *Download) dropCopy() {
	if d.copy == nil {
		return
	}
	_ = d.spool.Close() // nothing reads the copy any more
	d.spool, d.copy = nil, nil
	d.of.copied.Add(-d.copied)
	d.of.mu.Lock()
	defer d.of.mu.Unlock()
	d.of.copies--
}

func (d *Download) finish(status DownloadStatus) {
	d.dropCopy()
	d.of.mu.Lock()
	defer d.of.mu.Unlock()
	status.File, status.Warning = d.name, d.warning
	d.status, d.ended = status, time.Now()
}
