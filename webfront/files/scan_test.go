package files

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/projections/chat"
)

// accept_unscanned is for a clamd that does not answer.
func TestScannerAnswers(t *testing.T) {
	for answer, want := range map[string]chat.Code{
		"INSTREAM size limit exceeded. ERROR":                  chat.CodeTooLarge,
		"stream: Heuristics.Limits.Exceeded.MaxFileSize FOUND": chat.CodeTooLarge,
		"stream: Can't allocate memory ERROR":                  chat.CodeUnavailable,
	} {
		s := newPool(t, func(c *Config) {
			c.Scan, c.Unscanned = func(context.Context, io.Reader) (string, error) { return verdict(answer) }, true
		}).nodes["n1"]
		if _, err := send(t, s, "a", "hello"); err == nil || chat.AsRefusal(err).Code != want {
			t.Errorf("%s: %v", answer, err)
		}
	}
}

var realClamd = flag.String("clamd", "", "the program clamd, for TestClamd")

// startClamd starts the real clamd with further settings, and returns its two addresses when it answers.
func startClamd(t *testing.T, settings string) (addresses []string) {
	t.Helper()
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	dir, port := t.TempDir(), free.Addr().(*net.TCPAddr).Port
	conf, socket := filepath.Join(dir, "clamd.conf"), filepath.Join(dir, "socket")
	if err := errors.Join(free.Close(), os.WriteFile(filepath.Join(dir, "test.ndb"), fmt.Appendf(nil, "Test:0:*:%x\n", "a test virus"), 0o600),
		os.WriteFile(conf, fmt.Appendf(nil, "Foreground yes\nDatabaseDirectory %s\nLocalSocket %s\nTCPAddr 127.0.0.1\nTCPSocket %d\n"+
			"StreamMaxLength 2M\nMaxFileSize 1M\n%s", dir, socket, port, settings), 0o600)); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(*realClamd, "--config-file", conf)
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
	for late := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		found, err := Clamd(socket)(t.Context(), strings.NewReader("hello"))
		if err == nil && found == "" {
			return []string{socket, free.Addr().String()}
		}
		if time.Now().After(late) {
			t.Fatal(found, err)
		}
	}
}

func TestClamd(t *testing.T) {
	if *realClamd == "" {
		t.Skip("no clamd: make peers has one")
	}
	if err := probeLimits(t.Context(), Clamd(startClamd(t, "")[0])); !errors.Is(err, errSkipsSilently) {
		t.Errorf("the probe without AlertExceedsMax: %v", err)
	}
	for _, address := range startClamd(t, "AlertExceedsMax yes\n") {
		if err := probeLimits(t.Context(), Clamd(address)); err != nil {
			t.Errorf("%s: the probe: %v", address, err)
		}
		scan := func(kB int, end string) (string, error) {
			return Clamd(address)(t.Context(), strings.NewReader(strings.Repeat("x", kB<<10)+end))
		}
		if found, err := scan(500, "a test virus"); err != nil || !strings.HasPrefix(found, "Test") {
			t.Errorf("%s: a virus: %q, %v", address, found, err)
		}
		for _, kB := range []int{1500, 2100, 50_000} { // clamd hangs up while the last one is sent
			if found, err := scan(kB, "a test virus"); !errors.Is(err, errLimit) {
				t.Errorf("%s: %d kB: %q, %v", address, kB, found, err)
			}
		}
	}
}
