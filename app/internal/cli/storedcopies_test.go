package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/binaries"
	"parley/internal/testutil/released"
)

// Each backup gives a pool with the events that the release had, and that pool has its messages and files.
func TestStoredBackupsRestore(t *testing.T) {
	t.Parallel()
	program := binaries.Parley(t)
	for _, fixture := range released.Fixtures() {
		if fixture.Version == "0.1.0" { // it had no backups
			continue
		}
		t.Run(fixture.Name(), func(t *testing.T) {
			t.Parallel()
			old := fixture.Unpack(t)
			if fixture.Version >= "0.4.0" {
				restore(t, old, "encrypted", "--passphrase-file", filepath.Join(old, "passphrase"))
			}
			parley(t, 0, "backup", "verify", filepath.Join(old, "backup"))
			s := restore(t, old, "backup", "--signing-key", filepath.Join(old, "pool.key"))
			s.start(program, time.Now())
			answersAsBefore(s, old, slices.DeleteFunc(fixture.Answers(t), func(a released.Answer) bool {
				return !slices.Equal(a.Command[:2], []string{"message", "get"})
			}))
			upload := jsonLines(t, s.run("log", "dump", "--kind", "file_uploaded", "--room", "Lobby"))[0]
			id := fmt.Sprint(upload.(map[string]any)["file"])
			contains(t, parley(t, 0, "--dir", s.dir, "message", "file", "Lobby", "--file", id), "price 17")
		})
	}
}

// restore makes a pool of a backup in an unpacked fixture, and compares the events.
func restore(t *testing.T, old, backup string, options ...string) singleServer {
	t.Helper()
	s := newSingleServer(t)
	parley(t, 0, slices.Concat([]string{"backup", "restore", filepath.Join(old, backup)}, s.where(), options)...)
	files, err := filepath.Glob(filepath.Join(old, backup, "*.backup"))
	if err != nil {
		t.Fatal(err)
	}
	var first, last int
	if _, err := fmt.Sscanf(filepath.Base(slices.Max(files)), "%12d-%12d", &first, &last); err != nil {
		t.Fatal(err)
	}
	stored := slices.Collect(strings.Lines(text(t, filepath.Join(old, "dump.jsonl"))))
	restored := parley(t, 0, "log", "dump", "--json", "--data", s.file("n1/data"))
	keepsFields(t, strings.Join(stored[:min(last, len(stored))], ""), restored)
	return s
}

// A new pool that has imported an export gives the same rows in its own export.
func TestStoredExportsImport(t *testing.T) {
	t.Parallel()
	program := binaries.Parley(t)
	for _, fixture := range released.Fixtures() {
		exports, err := filepath.Glob(filepath.Join(fixture.Unpack(t), "export*.jsonl"))
		if err != nil || len(exports) == 0 {
			t.Fatalf("%s has no export: %v", fixture.Name(), err)
		}
		for _, export := range exports {
			t.Run(fixture.Name()+"/"+filepath.Base(export), func(t *testing.T) {
				t.Parallel()
				s := newSingleServer(t)
				parley(t, 0, append([]string{"pool", "init"}, s.where()...)...)
				s.start(program, time.Now())
				s.run("data", "import", export, "--force")
				s.run("data", "export", "--files", s.file("again.jsonl"))
				keepsRows(t, text(t, export), text(t, s.file("again.jsonl")))
			})
		}
	}
}

// keepsRows checks that a second export has each row of the first, with all its fields.
func keepsRows(t *testing.T, first, second string) {
	t.Helper()
	mayDiffer := []string{"created_by", "created_at"}
	before, now := jsonLines(t, first), jsonLines(t, second)
	for _, row := range before[1 : len(before)-1] { // between the header and the end
		delete(row.(map[string]any), "walls") // an export does not carry information barriers
		if !slices.ContainsFunc(now, func(other any) bool { return len(lossesOf("row", row, other, mayDiffer)) == 0 }) {
			t.Fatalf("the import has lost or changed %v; the pool exports\n%s", row, second)
		}
	}
}
