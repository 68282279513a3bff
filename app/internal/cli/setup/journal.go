package setup

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"parley/app/internal/datadir"
	"parley/app/internal/datadir/aside"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/base/durable"
)

// journalFile is in the server's directory while a restored node is put in place.
const journalFile = ".replacing.json"

// journal has all that is needed to complete a replacement, even by the next run if this one is killed.
type journal struct {
	Options  string    `json:"options"` // of the command, as they were typed
	Data     string    `json:"data"`    // the data directory
	Time     time.Time `json:"time"`
	Replaced []string  `json:"replaced"` // the entries of the server's directory that are set aside
	Earlier  []string  `json:"earlier"`  // the copies that earlier commands have set aside
	Headline string    `json:"headline"`
	ToDo     []string  `json:"to_do"`
}

func (j *journal) write(dir string) (err error) {
	if j.Earlier, err = j.copies(dir); err != nil {
		return err
	}
	text, err := json.Marshal(j)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, journalFile), text)
}

// interruptedReplacement returns the journal of a run that was killed after its commit, or nil.
func interruptedReplacement(dir string) (*journal, error) {
	file := filepath.Join(dir, journalFile)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var j journal
	if err == nil {
		err = json.Unmarshal(text, &j)
	}
	if err != nil {
		return nil, fmt.Errorf("read the state of an interrupted restore from %s: %w", file, err)
	}
	if !aside.Replacing(j.Data) && !aside.Replacing(dir) {
		return nil, nil
	}
	return &j, nil
}

// complete sets the old node aside, and puts the new one in place. It can be repeated after a crash. The configuration
// leaves before the data and returns last, because the service does not start without it.
func (j *journal) complete(dir string) error {
	if err := aside.Commit(dir); err != nil {
		return err
	}
	keep := slices.DeleteFunc(allNamesIn(dir), func(name string) bool { return slices.Contains(j.Replaced, name) })
	if err := aside.MakeRoom(dir, j.Time, keep...); err != nil {
		return err
	}
	if err := aside.MakeRoom(j.Data, j.Time); err != nil {
		return err
	}
	if err := aside.Install(j.Data); err != nil {
		return err
	}
	if _, err := datadir.Read(j.Data); err != nil {
		return fmt.Errorf("the restored data is not in %s (%w); check that its disk is mounted", j.Data, err)
	}
	if err := aside.Install(dir, pooldir.ConfigFile); err != nil {
		return err
	}
	return os.Remove(filepath.Join(dir, journalFile))
}

// setAside returns where the replacement has put the old files and the old data.
func (j *journal) setAside(dir string) ([]string, error) {
	copies, err := j.copies(dir)
	return slices.DeleteFunc(copies, func(path string) bool { return slices.Contains(j.Earlier, path) }), err
}

func (j *journal) copies(dir string) ([]string, error) {
	files, err := aside.Copies(dir)
	if err != nil {
		return nil, err
	}
	data, err := aside.Copies(j.Data)
	return append(append([]string{}, files...), data...), err
}

// hasDataOf reports whether a data directory belongs to the pool of a CA certificate, and to which node.
func hasDataOf(dataDir, caFile string) (node string, belongs bool) {
	id, err := datadir.Read(dataDir)
	if err != nil {
		return "", false
	}
	authorities, err := pki.Authorities(caFile)
	return string(id.Node), err == nil && pki.Overlap(id.Authorities, authorities)
}
