package shortage

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"strings"
	"syscall"
	"testing"
)

func failedOpen(errno syscall.Errno) error {
	return &fs.PathError{Op: "open", Path: "file", Err: errno}
}

func TestCause(t *testing.T) {
	for errno, want := range map[syscall.Errno]string{
		syscall.EMFILE: NoDescriptors, syscall.ENFILE: noSystemDescriptors, syscall.ENOSPC: noSpace,
		syscall.EDQUOT: noQuota, syscall.EIO: "", syscall.ENOENT: "",
	} {
		wrapped := fmt.Errorf("read: %w", failedOpen(errno))
		for _, err := range []error{errno, wrapped, errors.New(wrapped.Error())} {
			if got := Cause(err); got != want {
				t.Errorf("%v: got %q, want %q", err, got, want)
			}
		}
	}
}

func TestLogNamesTheCause(t *testing.T) {
	const original = "a certificate could not be stored"
	for _, test := range []struct {
		level slog.Level
		attr  slog.Attr
		want  string
	}{
		{slog.LevelWarn, slog.Any("error", failedOpen(syscall.EMFILE)), NoDescriptors},
		{slog.LevelError, slog.String("error", failedOpen(syscall.ENOSPC).Error()), noSpace},
		{slog.LevelWarn, slog.String("error", NoDescriptors+"; the limit is 3"), NoDescriptors},
		{slog.LevelWarn, slog.Any("cause", failedOpen(syscall.ENOSPC)), noSpace},
		{slog.LevelWarn, slog.Any("error", failedOpen(syscall.EIO)), original},
		{slog.LevelWarn, slog.String("room", "help: too many open files"), original},
		{slog.LevelInfo, slog.Any("error", failedOpen(syscall.EMFILE)), original},
	} {
		var out bytes.Buffer
		logger := slog.New(LogHandler(slog.NewJSONHandler(&out, nil))).With("node", "n1")
		logger.LogAttrs(t.Context(), test.level, original, test.attr)
		var line map[string]string
		if err := json.Unmarshal(out.Bytes(), &line); err != nil {
			t.Fatal(err)
		}
		kept := line["msg"] == original || line[keyEffect] == original
		if line["msg"] != test.want || !kept || line["node"] != "n1" || line[test.attr.Key] == "" {
			t.Errorf("%v: got %s, want the message %q", test.attr, &out, test.want)
		}
	}
}

type exhaustedListener struct{ net.Listener }

func (exhaustedListener) Addr() net.Addr            { return &net.TCPAddr{Port: 443} }
func (exhaustedListener) Accept() (net.Conn, error) { return nil, syscall.EMFILE }

func TestListenerWarnsOnce(t *testing.T) {
	var out bytes.Buffer
	ln := Listener(exhaustedListener{}, slog.New(slog.NewTextHandler(&out, nil)))
	for range 3 {
		if _, err := ln.Accept(); !errors.Is(err, syscall.EMFILE) {
			t.Fatalf("the server gets %v", err)
		}
	}
	if strings.Count(out.String(), "cannot be accepted") != 1 {
		t.Errorf("want one warning, got %q", &out)
	}
}
