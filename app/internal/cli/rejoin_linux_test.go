package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"parley/app/internal/datadir"
	"parley/app/internal/datadir/orders"
	"parley/app/internal/pooldir"
	"parley/internal/base/wait"
)

func TestRejoinGoesOnWhenTheNodeExits(t *testing.T) {
	options := pooldir.Options{Nodes: 3, Domain: "contoso.test", BasePort: 5000}
	pool, err := pooldir.Init(t.TempDir(), options, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(pool.Dir, "n1")
	data := filepath.Join(dir, "data")
	lock := pretendToRun(t, data)
	go func() {
		defer lock.Close()
		for range wait.Ticks(t.Context(), 10*time.Millisecond) {
			if isPresent(orders.Commands(data).File()) {
				time.Sleep(time.Second) // the node is exiting, and answers no order
				return
			}
		}
	}()
	var out bytes.Buffer
	code := newApp(&out, &out).run(t.Context(), []string{"pool", "rejoin", "--dir", dir})
	if code != 0 || !strings.Contains(out.String(), "Start the node.") || isPresent(orders.Commands(data).File()) {
		t.Errorf("exit code %d: %s", code, &out)
	}
}

// pretendToRun locks an empty data directory as a node does, until the file is closed.
func pretendToRun(t *testing.T, data string) *os.File {
	for _, name := range []string{datadir.Log, datadir.Views} {
		if err := os.MkdirAll(filepath.Join(data, name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	lock, err := os.Create(filepath.Join(data, datadir.Log, "LOCK"))
	if err == nil { // this kind of lock also shows to the process that holds it
		err = unix.FcntlFlock(lock.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK})
	}
	if err != nil {
		t.Fatal(err)
	}
	return lock
}
