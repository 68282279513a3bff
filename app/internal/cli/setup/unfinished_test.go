package setup

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"parley/app/internal/datadir"
	"parley/app/internal/datadir/aside"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/storage/destination"
	"parley/internal/testutil/freeport"
)

// writeServer stands for the work of a run: it writes the files, the data and the mark of the backups.
func writeServer(t *testing.T, p *plan, data string) error {
	if _, err := pooldir.InitServer(p.dir, p.pool, time.Now()); err != nil {
		return err
	}
	authorities, err := pki.Authorities(p.file(pooldir.CAFile))
	if err != nil {
		return err
	}
	_, err = datadir.Claim(p.dataDir, datadir.Owner{Node: "n1", Authorities: authorities})
	return errors.Join(err, os.WriteFile(filepath.Join(p.dataDir, data), nil, 0o600),
		destination.Place{Dir: p.backupDir}.Mark(t.Context(), destinationMode))
}

// killedRun returns the plan of a run that has ended after write, without undoing anything.
func killedRun(t *testing.T, write func(*plan) error) *plan {
	p, err := options{dir: filepath.Join(t.TempDir(), "chat"), host: "localhost", domain: "a.test", admin: "alice",
		basePort: freeport.Setup.Ports(t, 5) - 10}.plan()
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() {
		defer close(ended)
		ended <- p.create(func() error {
			if err := write(p); err != nil {
				return err
			}
			runtime.Goexit()
			return nil
		})
	}()
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	return p
}

func TestKilledRunIsRepeated(t *testing.T) {
	for name, write := range map[string]func(*plan) error{
		"during a probe": func(p *plan) error {
			return errors.Join(os.Remove(filepath.Join(p.dataDir, unusedMark)),
				os.WriteFile(filepath.Join(p.archiveDir, probePrefix+".tmp"), nil, 0o600))
		},
		"before the files": func(*plan) error { return nil },
		"at the end":       func(p *plan) error { return writeServer(t, p, "old") },
	} {
		p := killedRun(t, write)
		failure := errors.New("a step fails")
		err := p.create(func() error { return errors.Join(writeServer(t, p, "failed"), failure) })
		if !errors.Is(err, failure) {
			t.Fatalf("%s: %v", name, err)
		}
		if err := p.create(func() error { return writeServer(t, p, "new") }); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		data, archive := namesIn(p.dataDir), namesIn(p.archiveDir)
		if !slices.Equal(data, []string{"identity.json", "new"}) || archive != nil {
			t.Errorf("%s: the data are %q, and the archive is %q", name, data, archive)
		}
	}
}

func TestRepeatedRunKeepsWhatWasUsed(t *testing.T) {
	addFile := func(dir string) error { return os.WriteFile(filepath.Join(dir, "records"), nil, 0o600) }
	for name, use := range map[string]func(*plan) error{
		"a server has started": func(p *plan) error { return MarkUsed(p.dataDir) },
		"the configuration has its name": func(p *plan) error {
			return os.Link(p.file(pooldir.UnfinishedFile), p.file(pooldir.ConfigFile))
		},
		"the configuration is gone": func(p *plan) error { return os.Remove(p.file(pooldir.UnfinishedFile)) },
		"the data are another pool's": func(p *plan) error {
			const identity = `{"format":1,"node":"n1","authorities":["other"]}`
			return os.WriteFile(filepath.Join(p.dataDir, "identity.json"), []byte(identity), 0o600)
		},
		"a server's keys came after an early kill, and its data were moved away": func(p *plan) error {
			return errors.Join(os.Truncate(p.file(pooldir.UnfinishedFile), 0), os.RemoveAll(p.dataDir),
				os.RemoveAll(p.backupDir))
		},
		"there are backups":   func(p *plan) error { return addFile(p.backupDir) },
		"there is an archive": func(p *plan) error { return addFile(p.archiveDir) },
	} {
		p := killedRun(t, func(p *plan) error { return errors.Join(writeServer(t, p, "old"), use(p)) })
		list := func() []string {
			return slices.Concat(namesIn(p.dir), namesIn(p.dataDir), namesIn(p.backupDir), namesIn(p.archiveDir))
		}
		before := list()
		err := p.create(func() error { return writeServer(t, p, "new") })
		if after := list(); err == nil || !slices.Equal(before, after) {
			t.Errorf("%s: %v; %q became %q", name, err, before, after)
		}
	}
}

func TestPreparationOutlivesKilledAndFailedRuns(t *testing.T) {
	prepare := func(p *plan, name string) error {
		dir := filepath.Join(p.dataDir, name)
		return errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, aside.PreparedFile), nil, 0o600))
	}
	p := killedRun(t, func(p *plan) error { return errors.Join(writeServer(t, p, "old"), prepare(p, "earlier")) })
	failure := errors.New("a step fails")
	err := p.create(func() error { return errors.Join(prepare(p, "meanwhile"), failure) })
	if !errors.Is(err, failure) {
		t.Fatal(err)
	}
	if err := p.create(func() error { return writeServer(t, p, "new") }); err != nil {
		t.Fatal(err)
	}
	want := []string{"earlier", "identity.json", "meanwhile", "new"}
	if got := allNamesIn(p.dataDir); !slices.Equal(got, want) {
		t.Errorf("the data directory contains %q, want %q", got, want)
	}
}
