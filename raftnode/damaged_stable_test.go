//go:build !race

// The race detector comes with a check of pointers, which ends the process where bbolt reads a damaged page.

package raftnode

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/store"
)

// Damage in raft.db is an error that names the file, and never ends the process.
func TestDamagedStable(t *testing.T) {
	t.Parallel() // it mostly waits for the disk
	up := t.TempDir()
	path := filepath.Join(up, "raft.db")
	fill := func() error {
		b, err := store.OpenBolt(path)
		if err != nil {
			return err
		}
		s := store.NewStableStore(b, time.Minute, func(error) {})
		defer s.Close()
		for i := range 8 { // as many as a node has
			if err := s.Set(fmt.Appendf(nil, "row %d", i), bytes.Repeat([]byte{byte(i)}, 50*i)); err != nil {
				return err
			}
		}
		return s.SetUint64([]byte(store.TermKey), 7)
	}
	must(t, fill())
	good, err := os.ReadFile(path)
	must(t, err)
	page := os.Getpagesize()
	tries := 0
	try := func(what string, damaged []byte) {
		tries++ // bbolt keeps a file locked in which it has panicked
		dir := filepath.Join(up, fmt.Sprint(tries))
		must(t, os.Mkdir(dir, 0o700))
		path = filepath.Join(dir, "raft.db")
		must(t, os.WriteFile(path, damaged, 0o600))
		_, err := ReadStopped(dir)
		if err == nil {
			err = fill()
		}
		if err != nil && (!errors.Is(err, event.ErrCorrupt) && !errors.Is(err, log.ErrVersion) || !strings.Contains(err.Error(), "raft.db")) {
			t.Errorf("%s: %v", what, err)
		}
	}
	for at := 0; at < len(good); at += page {
		if at > 0 {
			try(fmt.Sprintf("the first %d bytes", at), good[:at])
		}
		for _, with := range []byte{0, 0xff} {
			b := bytes.Clone(good)
			copy(b[at:], bytes.Repeat([]byte{with}, page))
			try(fmt.Sprintf("page %d with %x", at/page, with), b)
		}
		for i := range 40 {
			b := bytes.Clone(good)
			b[at+i] ^= 0x11
			try(fmt.Sprintf("page %d, byte %d", at/page, i), b)
		}
	}
}
