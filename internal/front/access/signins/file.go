package signins

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"parley/internal/base/durable"
	"parley/projections/chat"
)

// summary is a command that records refused sign-ins. Because of its id it counts once, also across a restart.
type summary struct {
	ID       [16]byte
	Refusals chat.RecordRefusedSignIns
}

// Load takes over the refusals that an earlier process has left in a data directory, and keeps later ones there until
// the audit log has them. Call it before any other method.
func (r *Recorder) Load(data string) {
	r.file = filepath.Join(data, "refused-sign-ins.json")
	content, err := os.ReadFile(r.file)
	if err == nil {
		err = json.Unmarshal(content, &r.unsent)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		r.logger.Error("the audit log may lack sign-ins that were refused just before this node stopped",
			"file", r.file, "error", err)
	}
}

// save writes the refusals that the audit log may lack, if they have changed.
func (r *Recorder) save() error {
	r.saving.Lock()
	defer r.saving.Unlock()
	unrecorded, changed := r.takeUnsaved()
	if r.file == "" || !changed && !r.saveFailed {
		return nil
	}
	content, err := json.Marshal(unrecorded)
	if err == nil {
		err = durable.WriteFile(r.file, content)
	}
	r.saveFailed = err != nil
	return err
}

func (r *Recorder) takeUnsaved() (unrecorded []summary, changed bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	unrecorded = append([]summary{}, r.unsent...)
	if len(r.refused) > 0 {
		unrecorded = append(unrecorded, r.summarise())
	}
	changed, r.unsaved = r.unsaved, false
	return unrecorded, changed
}
