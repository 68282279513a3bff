package shell

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"syscall"
)

// The systemd journal takes the priority of a line from such a prefix, and removes the prefix.
const (
	priorityError   = "<3>"
	priorityWarning = "<4>"
	priorityInfo    = "<6>"
	priorityDebug   = "<7>"
)

// stderrIsJournal reports whether systemd has connected stderr to its journal. The variable alone does not show that,
// because a program inherits it even if its output is redirected.
func (a *Shell) stderrIsJournal() bool {
	file, ok := Unguarded(a.Stderr).(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	if err != nil {
		return false
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && a.Env("JOURNAL_STREAM") == fmt.Sprintf("%d:%d", stat.Dev, stat.Ino)
}

// serverLog returns the writer for the lines of the server log, in JSON.
func (a *Shell) serverLog() io.Writer {
	if a.stderrIsJournal() {
		return journalWriter{a.Stderr}
	}
	return a.Stderr
}

// failurePrefix returns what precedes the error that ends the program. Only a server gives that line a priority: the
// output of other commands stays as scripts know it.
func (a *Shell) failurePrefix() string {
	if a.log != nil && a.stderrIsJournal() {
		return priorityError
	}
	return ""
}

// journalWriter puts the priority before each line of slog.JSONHandler, which writes a line with one call.
type journalWriter struct{ to io.Writer }

func (w journalWriter) Write(line []byte) (int, error) {
	if _, err := w.to.Write(append([]byte(priorityOf(line)), line...)); err != nil {
		return 0, err
	}
	return len(line), nil
}

// priorityOf reads the level of a line. Only the time precedes the level, so no logged text can pass for it.
func priorityOf(line []byte) string {
	_, level, _ := bytes.Cut(line, []byte(`"level":"`))
	switch {
	case bytes.HasPrefix(level, []byte("ERROR")):
		return priorityError
	case bytes.HasPrefix(level, []byte("WARN")):
		return priorityWarning
	case bytes.HasPrefix(level, []byte("DEBUG")):
		return priorityDebug
	}
	return priorityInfo
}
