package proof_test

import (
	"archive/zip"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof"
	"parley/internal/export/verdict"
)

// Each folder has proofs of a pool that lost a message in a restore. Their periods end before the lost time, reach into
// it, go across it, or begin after it. Release 0.5 wrote one folder, and the other fixes the covers of parley-page/4.
func TestVerdictsOfStoredProofsAroundARestore(t *testing.T) {
	const restore, oldCover = "restored from a backup", "cover page is from an older version"
	for name, want := range map[string]struct {
		gap   verdict.GapKind
		words string
	}{
		"v0.5.0/export-into":        {verdict.Restore, oldCover},
		"v0.5.0/export-after":       {"", "Nothing is missing"},
		"v0.5.0/selection-before":   {verdict.LossUnknown, "does not say whether the server lost data"},
		"v0.5.0/selection-into":     {verdict.Restore, oldCover},
		"v0.5.0/selection-across":   {verdict.Restore, oldCover},
		"v0.5.0/supervision-across": {verdict.Restore, restore},
		"page4/export-after":        {"", "Nothing is missing"},
		"page4/selection-into":      {verdict.Restore, restore},
		"page4/barrier-into":        {verdict.Restore, restore},
		"page4/supervision-across":  {verdict.Restore, restore},
	} {
		v := verdictOnStored(t, filepath.Join("testdata", name+".zip"))
		result := verdict.Proven
		if want.gap == verdict.Restore {
			result = verdict.ProvenInPart
		}
		said := v.Summary + strings.Join(v.GapTexts(), " ")
		if v.Result != result || want.gap != "" && !v.Has(want.gap) || !strings.Contains(said, want.words) {
			t.Errorf("%s: want %s with %+v, got\n%s", name, result, want, v.Text(false))
		}
	}
}

func verdictOnStored(t *testing.T, name string) verdict.Verdict {
	t.Helper()
	public, readErr := os.ReadFile(filepath.Join(filepath.Dir(name), "pool.vkey"))
	key, keyErr := note.NewVerifier(strings.TrimSpace(string(public)))
	files, zipErr := zip.OpenReader(name)
	if err := errors.Join(readErr, keyErr, zipErr); err != nil {
		t.Fatal(err)
	}
	report, err := proof.Verify(files, nil, key)
	if err := errors.Join(err, files.Close()); err != nil {
		t.Fatal(err)
	}
	return report.Verdict()
}
