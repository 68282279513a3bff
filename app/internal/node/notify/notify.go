// Package notify tells the service manager, such as systemd, that this process is ready, alive or stopping. It uses the
// protocol of sd_notify(3). Without a service manager it does nothing.
//
// It does not use go-systemd, whose SdNotify has no deadline: a manager that does not read would keep the node from
// stopping.
package notify

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"
)

// What can be told, beside Status. The manager ignores what it does not know.
const (
	Ready    = "READY=1"
	Stopping = "STOPPING=1"
	Alive    = "WATCHDOG=1"
)

// Status is a line for people, as `systemctl status` shows it.
func Status(format string, args ...any) string {
	return "STATUS=" + strings.Join(strings.Fields(fmt.Sprintf(format, args...)), " ")
}

// patience is how long a manager that does not read may keep us.
const patience = time.Second

// Manager is the service manager that started this process. The zero value means that there is none.
type Manager struct {
	socket   string
	watchdog time.Duration
}

// New reads the variables of the environment that the manager has set.
func New(env func(name string) string) Manager {
	m := Manager{socket: env("NOTIFY_SOCKET")}
	if us, err := strconv.ParseInt(env("WATCHDOG_USEC"), 10, 64); err == nil && us > 0 {
		if pid := env("WATCHDOG_PID"); pid == "" || pid == strconv.Itoa(os.Getpid()) {
			m.watchdog = time.Duration(us) * time.Microsecond
		}
	}
	return m
}

// Present reports whether a manager started this process.
func (m Manager) Present() bool { return m.socket != "" }

// Watchdog is the time within which the manager wants to hear Alive, or else ends this process. 0: it does not.
func (m Manager) Watchdog() time.Duration {
	if m.socket == "" {
		return 0
	}
	return m.watchdog
}

// Tell sends some of the lines above in one message.
func (m Manager) Tell(lines ...string) (err error) {
	if m.socket == "" {
		return nil
	}
	c, err := net.Dial("unixgram", m.socket) // an @ at the beginning is that of Linux's abstract names here too
	if err != nil {
		return fmt.Errorf("tell the service manager: %w", err)
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	if err := c.SetWriteDeadline(time.Now().Add(patience)); err != nil {
		return err
	}
	if _, err := c.Write([]byte(strings.Join(lines, "\n"))); err != nil {
		return fmt.Errorf("tell the service manager: %w", err)
	}
	return nil
}
