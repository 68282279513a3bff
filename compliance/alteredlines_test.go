package compliance_test

import (
	"bytes"
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/csv"
	"parley/compliance/jsonl"
	"parley/compliance/lyncxml"
	"parley/compliance/proof"
	"parley/internal/export/guestlist"
)

func lineOf(content []byte, text string) int {
	before, _, _ := bytes.Cut(content, []byte(text))
	return 1 + bytes.Count(before, []byte("\n"))
}

// A byte order mark that somebody adds does not hide the altered line.
func TestVerifierNamesTheAlteredLineOfRecords(t *testing.T) {
	f := newFirm(t)
	f.say("ann", firmDesk, "two\nlines")
	f.say("ben", firmDesk, "a kickback")
	l := saltedLedger(t, f.World, 0, 1)
	for _, kind := range []*compliance.Kind{&csv.Kind, &jsonl.Kind, &lyncxml.Kind, &actiance.Kind} {
		dir, key := l.exportAs(t, kind, nil, compliance.Asked{First: 1}, f.Head())
		files := 0
		for name, file := range dir {
			if !strings.HasPrefix(name, proof.CaseName+"-") || !bytes.Contains(file.Data, []byte("kickback")) {
				continue
			}
			files++
			for _, mark := range []string{"", "\ufeff"} {
				altered := mark + strings.Replace(string(file.Data), "kickback", "discount", 1)
				found := findings(t, dir, key, name, []byte(altered))
				want := fmt.Sprintf(`the log has "a kickback" (line %d)`, lineOf(file.Data, "kickback"))
				if !strings.Contains(found, want) || strings.Contains(found, "byte order mark") != (mark != "") {
					t.Errorf("%s with the mark %q: want %s, got %s", name, mark, want, found)
				}
			}
		}
		if files == 0 {
			t.Errorf("%s has no file with the text", kind.Name)
		}
	}
}

func TestVerifierNamesTheAlteredLineOfGuests(t *testing.T) {
	dir, key := newOfficeWithGuests(t).caseWithGuestList(compliance.Asked{})
	altered := bytes.Replace(dir[guestlist.File].Data, []byte("at the time"), []byte("later"), 1)
	if found := findings(t, dir, key, guestlist.File, altered); !strings.Contains(found, "line 2 must be") {
		t.Error(found)
	}
}

func TestCoverOfAnExportIsSigned(t *testing.T) {
	const cover, signature = "index.html", proof.PageDir + "/" + proof.FileCoverSignature
	f := newFirm(t)
	f.say("ann", firmDesk, "hello")
	l := saltedLedger(t, f.World, 0, 1)
	l.page = true
	dir, key := l.exportAs(t, &csv.Kind, nil, compliance.Asked{First: 1}, f.Head())
	top, _ := withPage(t, dir, key)
	for _, c := range []struct{ name, old, changed, want string }{
		{cover, "Everybody", "Only Ann", fmt.Sprintf("signed: line %d must be", lineOf(top[cover].Data, "Everybody"))},
		{signature, "\nproven\n", "\nproven in part\n", signature + ": is not as the pool signed it"},
		{"pages/room-1-1.html", "Times are UTC", "Times are CET", "is not the page that the proven events give: line"},
	} {
		altered := bytes.Replace(top[c.name].Data, []byte(c.old), []byte(c.changed), 1)
		if found := findings(t, top, key, c.name, altered); !strings.Contains(found, c.want) {
			t.Errorf("%+v: %s", c, found)
		}
	}
	if found := findings(t, top, key, signature, nil); !strings.Contains(found, signature) {
		t.Errorf("without the signature: %s", found)
	}
}

// The file may be gone from the archive itself, so the finding must not blame the copy.
func TestMissingFileOfAnArchiveIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newWatchedFirm(t, "ann")
		files := h.deliverJSONL(t, nil)
		dir, key := newLedger(t, h.World, 0).proveSalted(t, files)
		maps.DeleteFunc(dir, func(name string, _ *fstest.MapFile) bool { return strings.HasSuffix(name, ".jsonl") })
		report, err := proof.Verify(dir, nil, key)
		noError(t, err)
		found := fmt.Sprint(report.Findings)
		if !strings.Contains(found, ".jsonl: is missing, although the feed") || strings.Contains(found, "export") {
			t.Error(found)
		}
	})
}
