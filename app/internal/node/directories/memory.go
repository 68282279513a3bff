package directories

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/durable"
	"parley/internal/base/panics"
	"parley/projections/chat"
)

// memory is the file with the results of the last syncs, which the audit log does not have.
type memory struct {
	file string

	mu    panics.Mutex
	saved map[string]adminapi.LastRuns
}

// Load reads the results of the last syncs from a data directory, and keeps later ones there. Call it before any
// other method.
func (r *Runner) Load(data string) {
	r.memory = &memory{file: filepath.Join(data, "directories.json")}
	content, err := os.ReadFile(r.memory.file)
	if err == nil {
		err = json.Unmarshal(content, &r.memory.saved)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		r.Logger.Warn("the results of the last directory syncs cannot be read", "file", r.memory.file, "error", err)
		return
	}
	for name, last := range r.memory.saved {
		if time.Until(last.LastRun) <= chat.ClockTolerance { // the time of a wrong clock would hide all later syncs
			r.learn(name, last)
		}
	}
}

// save writes the results of the last syncs if they have changed.
func (r *Runner) save() error {
	if r.memory == nil {
		return nil
	}
	r.memory.mu.LockLong()
	defer r.memory.mu.Unlock()
	last := r.remembered()
	if maps.EqualFunc(last, r.memory.saved, isSameResult) {
		return nil
	}
	content, err := json.Marshal(last)
	if err == nil {
		err = durable.WriteFile(r.memory.file, content)
	}
	if err == nil {
		r.memory.saved = last
	}
	return err
}

func isSameResult(a, b adminapi.LastRuns) bool {
	return a.LastRun.Equal(b.LastRun) && a.UnresolvedAt.Equal(b.UnresolvedAt) &&
		slices.Equal(a.SuspectTokens, b.SuspectTokens)
}
