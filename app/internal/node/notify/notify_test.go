package notify

import (
	"net"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"
)

func TestTell(t *testing.T) {
	name := filepath.Join(t.TempDir(), "socket")
	manager, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: name, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	defer manager.Close()
	env := map[string]string{"NOTIFY_SOCKET": name}
	if err := New(func(name string) string { return env[name] }).Tell(Ready, Status("two\nlines of %s", "text")); err != nil {
		t.Fatal(err)
	}
	b := make([]byte, 100)
	n, err := manager.Read(b)
	if got := string(b[:n]); err != nil || got != "READY=1\nSTATUS=two lines of text" {
		t.Errorf("%q, %v", got, err)
	}
	if err := new(Manager).Tell(Ready); err != nil {
		t.Errorf("without a manager: %v", err)
	}
	env["NOTIFY_SOCKET"] += ".gone"
	if err := New(func(name string) string { return env[name] }).Tell(Ready); err == nil {
		t.Error("nobody was told, and no error")
	}
}

func TestWatchdog(t *testing.T) {
	self := strconv.Itoa(os.Getpid())
	for _, c := range []struct {
		socket, usec, pid string
		want              time.Duration
	}{
		{"/s", "60000000", self, time.Minute},
		{"/s", "60000000", "", time.Minute},
		{"/s", "60000000", "1", 0}, // another process is watched
		{"/s", "", "", 0},
		{"/s", "-1", "", 0},
		{"", "60000000", self, 0},
	} {
		env := map[string]string{"NOTIFY_SOCKET": c.socket, "WATCHDOG_USEC": c.usec, "WATCHDOG_PID": c.pid}
		if got := New(func(name string) string { return env[name] }).Watchdog(); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
