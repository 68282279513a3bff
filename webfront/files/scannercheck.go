package files

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/base/panics"
)

const (
	// probeDepth is how many archives the probe has inside each other. clamd's MaxRecursion is 17 by default.
	probeDepth = 128
	// The pauses between probes. A probe that passes is an alert in clamd's log, so it is seldom repeated.
	probeAgainAfterFailure = 10 * time.Second
	probeAgainAfterSuccess = 24 * time.Hour
)

var errSkipsSilently = errors.New("clamd calls files clean that it has not scanned because of its limits: " +
	"set `AlertExceedsMax yes` in clamd.conf, keep ScanArchive on, and restart clamd")

// ScannerCheck finds out whether clamd reports the files that it skips. clamd has no command that shows its settings,
// so the check sends it a small, harmless file that is above one of its limits.
type ScannerCheck struct {
	Scan Scanner

	mu      panics.Mutex
	probed  bool
	problem error
}

// Job returns the job that probes the scanner.
func (c *ScannerCheck) Job() jobs.Job {
	var last time.Time
	probe := func(ctx context.Context) error {
		if c.Problem() == nil && time.Since(last) < probeAgainAfterSuccess {
			return jobs.ErrNotDue
		}
		last = time.Now()
		problem := probeLimits(ctx, c.Scan)
		c.mu.Lock()
		defer c.mu.Unlock()
		c.probed, c.problem = true, problem
		return nil
	}
	return jobs.Job{Name: "virus-scanner", Does: "tests the virus scanner",
		Every: probeAgainAfterFailure, Run: probe, Problem: c.Problem, Check: "virus-scanner"}
}

// Probed reports whether the first probe has ended.
func (c *ScannerCheck) Probed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.probed
}

// Problem returns what the last probe has found.
func (c *ScannerCheck) Problem() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.problem
}

// confirm returns nil if the scanner reports the files that it skips. It probes if the last probe does not tell.
func (c *ScannerCheck) confirm(ctx context.Context) error {
	if c.Probed() {
		if problem := c.Problem(); problem == nil || errors.Is(problem, errSkipsSilently) {
			return problem
		}
	}
	return probeLimits(ctx, c.Scan)
}

// probeLimits returns nil if the scanner says that a file above its limits is above them.
func probeLimits(ctx context.Context, scan Scanner) error {
	probe, err := nestedArchive(probeDepth)
	if err != nil {
		return err
	}
	found, err := scan(ctx, bytes.NewReader(probe))
	switch {
	case errors.Is(err, errLimit):
		return nil
	case err != nil:
		return fmt.Errorf("clamd has not scanned a test file: %w", err)
	case found != "":
		return fmt.Errorf("clamd has found %s in a harmless test file: check its signatures", found)
	}
	return errSkipsSilently
}

// nestedArchive returns a short text that is packed with gzip depth times.
func nestedArchive(depth int) ([]byte, error) {
	content := []byte("parley tests whether clamd reports the files that it skips.\n")
	packer := gzip.NewWriter(nil)
	for range depth {
		var packed bytes.Buffer
		packer.Reset(&packed)
		_, err := packer.Write(content)
		if err := errors.Join(err, packer.Close()); err != nil {
			return nil, err
		}
		content = packed.Bytes()
	}
	return content, nil
}
