package processes

import (
	"os"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof"
	"parley/internal/testutil/binaries"
)

//suite:slow it starts pools
//suite:cost long=300

func TestMain(m *testing.M) { os.Exit(binaries.Run(m)) }

// putOnPath makes "parley" the program of this source tree, until the test ends.
func putOnPath(t *testing.T) {
	t.Helper()
	t.Setenv("PATH", binaries.Dir(t)+string(os.PathListSeparator)+os.Getenv("PATH"))
}

func text(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// proven checks an exported case with the public key in a file.
func proven(t *testing.T, key, dir string) {
	t.Helper()
	verifier, err := note.NewVerifier(strings.TrimSpace(text(t, key)))
	if err != nil {
		t.Fatal(err)
	}
	report, err := proof.Verify(os.DirFS(dir), nil, verifier)
	if err != nil || len(report.Findings) > 0 || report.Files == 0 || !report.Said.Compared {
		t.Errorf("%s: %+v, %v", dir, report, err)
	}
}
