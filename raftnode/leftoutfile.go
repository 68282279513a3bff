package raftnode

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"parley/internal/base/durable"
	"parley/raftnode/suffrage"
)

// leftOutFile repeats standing.LeftOut next to raft.db, which is locked while the node runs.
const leftOutFile = "left-out.json"

// ReadLeftOut returns what a node knows about a recovery that left it out. dir is its Raft directory, and the node may
// be running. The result is nil if the node has not learned of such a recovery, or has rejoined the pool.
func ReadLeftOut(dir string) (*suffrage.LeftOut, error) {
	path := filepath.Join(dir, leftOutFile)
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var leftOut suffrage.LeftOut
	if err := json.Unmarshal(content, &leftOut); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return &leftOut, nil
}

// writeLeftOut writes the file for ReadLeftOut, or removes it if leftOut is nil.
func writeLeftOut(dir string, leftOut *suffrage.LeftOut) error {
	path := filepath.Join(dir, leftOutFile)
	if leftOut == nil {
		if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	content, err := json.Marshal(leftOut)
	if err != nil {
		return err
	}
	return durable.WriteFile(path, content)
}
