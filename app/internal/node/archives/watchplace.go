package archives

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"parley/internal/base/durable"
	"parley/internal/storage/archivewatch"
)

// placeFile has the archivewatch.Place of the feed, so that a node that restarts often still reads all files.
func (w *directoryWatch) placeFile() string {
	return filepath.Join(w.Config.Data, "archive-"+w.feed+".json")
}

func (w *directoryWatch) loadPlace() {
	content, err := os.ReadFile(w.placeFile())
	if err == nil {
		w.saved = content
		err = json.Unmarshal(content, &w.files.Place)
	}
	if err != nil && !os.IsNotExist(err) {
		w.files.Place = archivewatch.Place{}
		w.Logger.Warn("the check of an archive has lost its place, and begins with the first file",
			"file", w.placeFile(), "error", err)
	}
}

func (w *directoryWatch) savePlace() error {
	content, err := json.Marshal(&w.files.Place)
	if err == nil && !bytes.Equal(content, w.saved) {
		err = durable.WriteFile(w.placeFile(), content)
	}
	if err != nil {
		return fmt.Errorf("cannot note how far the files are read: %w", err)
	}
	w.saved = content
	return nil
}
