package cli

import (
	"strings"
	"testing"

	"parley/app/internal/backup"
)

func TestBackupCountsOneInTheSingular(t *testing.T) {
	counts := &backup.Shared{Files: 1, Bytes: 1, Missing: 1}
	shared := &backup.Part{Name: "a.files", Header: backup.Header{Shared: counts}}
	created := backup.Created{Shared: shared, RemovedFiles: 1, Removed: []string{"old.backup"}}
	var out strings.Builder
	if err := newApp(&out, &out).showCreated(created, true, ""); err != nil {
		t.Fatal(err)
	}
	wanted := []string{"1 file that users share, 1 byte\n", "of 1 file that", "has 1 file of", "1 old file was"}
	for _, want := range wanted {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is not in:\n%s", want, &out)
		}
	}
}
