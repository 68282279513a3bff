package aside

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestAReplacementCanBeRepeatedFromEveryStep(t *testing.T) {
	steps := []func(dir string) error{
		Commit,
		func(dir string) error { return MakeRoom(dir, time.Now()) },
		func(dir string) error { return Install(dir, "a") },
	}
	for crashAfter := range steps {
		dir := t.TempDir()
		if err := os.Mkdir(Incoming(dir), 0o700); err != nil {
			t.Fatal(err)
		}
		for name, text := range map[string]string{"a": "old", "b": "old", ".incoming/a": "new", ".incoming/c": "new"} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		for _, count := range []int{crashAfter + 1, len(steps)} {
			for _, step := range steps[:count] {
				if err := step(dir); err != nil {
					t.Fatal(err)
				}
			}
			if Replacing(dir) != (count < len(steps)) {
				t.Errorf("after %d steps, Replacing is %v", count, Replacing(dir))
			}
		}
		copies, _ := Copies(dir)
		if names, _ := list(dir); len(copies) != 1 || len(names) != 3 {
			t.Fatalf("crash after step %d: the directory has %v", crashAfter, names)
		}
		for name, want := range map[string]string{dir + "/a": "new", dir + "/c": "new", copies[0] + "/a": "old",
			copies[0] + "/b": "old"} {
			if got, err := os.ReadFile(name); string(got) != want {
				t.Errorf("crash after step %d: %s has %q (%v)", crashAfter, name, got, err)
			}
		}
	}
}
