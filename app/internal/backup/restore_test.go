package backup

import (
	"fmt"
	"io/fs"
	"strings"
	"syscall"
	"testing"

	"parley/log"
)

func TestFailedWriteOfARestoreNamesItsCause(t *testing.T) {
	for errno, want := range map[syscall.Errno]string{
		syscall.ENOSPC: "the disk of /new is full",
		syscall.EDQUOT: "the disk of /new is full",
		syscall.EIO:    "write /new/.restoring/1.log: input/output error; nothing was restored",
	} {
		cause := &fs.PathError{Op: "write", Path: "/new/.restoring/1.log", Err: errno}
		got := explainFailedWrite(fmt.Errorf("%w. The reason: %w", log.ErrFailed, cause), "/new").Error()
		if !strings.HasPrefix(got, want) || strings.Contains(got, "restart") {
			t.Errorf("%v: %s", errno, got)
		}
	}
	reading := &fs.PathError{Op: "read", Path: "/new-backup/1-2.backup", Err: syscall.EIO}
	if got := explainFailedWrite(reading, "/new"); got.Error() != reading.Error() {
		t.Errorf("the backup cannot be read: %v", got)
	}
}
