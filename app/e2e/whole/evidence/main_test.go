// Package evidence tests what a pool can prove: who received a message (recipients_*), what becomes of each kind of
// text (textkinds_*), and the verdict on each kind of proof (verdicts_*).
package evidence

import (
	"errors"
	"io/fs"
	"os"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/export/proofcheck"
	"parley/internal/export/verdict"
	"parley/internal/testutil/binaries"
)

//suite:slow it starts processes
//suite:norace the nodes are processes of their own
//suite:cost long=90

func TestMain(m *testing.M) { os.Exit(binaries.Run(m)) }

// quickErasure configures a pool that looks for expired messages each second, and has no feed that delays erasures.
var quickErasure = pooltest.Config{"feeds": nil, "retention.every": "1s"}

// publicKeyFile is the file in a pool's directory with the key that recipients check proofs with.
const publicKeyFile = "pool.vkey"

func must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// verdictOn returns the verdict that parley-verify prints, in a form that tests can compare.
func verdictOn(files fs.FS, key []byte) verdict.Verdict {
	return proofcheck.Check(proofcheck.Input{Name: "proof", Folder: files}, proofcheck.Options{Key: key}).Verdict
}
