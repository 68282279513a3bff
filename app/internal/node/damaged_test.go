//go:build !race

// The race detector comes with a check of pointers, which ends the process where bbolt reads a damaged page.

package node

import (
	"errors"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/internal/testutil/freeport"
	"parley/internal/testutil/released"
	"parley/log/event"
)

// Whichever file of a data directory is damaged or gone, the node either starts, because it can make the file again, or
// says which file it is and what to do.
func TestDamagedFiles(t *testing.T) {
	if testing.Short() {
		t.Skip("opens a node for each file")
	}
	t.Parallel()
	dir := t.TempDir()
	p, err := pooldir.Init(dir, pooldir.Options{Nodes: 1, Domain: "contoso.test", BasePort: freeport.Node.Ports(t, 10) - 10}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	cfg, err := p.Nodes[0].Load(nil)
	if err != nil {
		t.Fatal(err)
	}
	cfg.Feeds, cfg.Scrub = nil, config.Scrub{}
	open := func() error {
		n, err := Open(cfg, slog.New(slog.DiscardHandler))
		if err != nil {
			return err
		}
		(&trio{t: t, nodes: []*Node{n}}).stop(0)
		return nil
	}
	good := released.Unpack(t, t.TempDir())
	cfg.Data = good
	for range 2 { // the second start writes the first one's log into tables
		if err := open(); err != nil {
			t.Fatal(err)
		}
	}
	random := rand.NewChaCha8([32]byte{})
	tried := 0
	err = filepath.WalkDir(good, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		name, _ := filepath.Rel(good, path) // it is below good
		whole, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		for what, damage := range map[string]func(file string) error{
			"gone": os.Remove,
			"cut":  func(file string) error { return os.Truncate(file, int64(len(whole)/2)) },
			"altered": func(file string) error {
				b := append([]byte(nil), whole...)
				_, _ = random.Read(b[len(b)/3 : len(b)/3+min(64, len(b)-len(b)/3)]) // it never fails
				return os.WriteFile(file, b, 0o600)
			},
		} {
			if len(whole) == 0 && what != "gone" {
				continue
			}
			cfg.Data = filepath.Join(t.TempDir(), "data")
			if err := errors.Join(os.CopyFS(cfg.Data, os.DirFS(good)), damage(filepath.Join(cfg.Data, name))); err != nil {
				return err
			}
			tried++
			err := open()
			rebuilt := strings.HasPrefix(name, "views") || strings.HasPrefix(name, "search")
			if err != nil && (rebuilt || !errors.Is(err, event.ErrCorrupt) || !strings.Contains(err.Error(), cfg.Data) && !strings.Contains(err.Error(), "the log ") ||
				!strings.Contains(err.Error(), "empty") && !strings.Contains(err.Error(), "remove the file")) {
				t.Errorf("%s is %s: %v", name, what, err)
			}
			if err != nil && strings.Contains(err.Error(), "panic") {
				t.Errorf("%s is %s: %v", name, what, err)
			}
		}
		return nil
	})
	if err != nil || tried < 40 {
		t.Errorf("%d files: %v", tried, err)
	}
}
