package handover

import (
	"archive/zip"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/mod/sumdb/note"
)

const freeSpace = 32 << 20

// beginProof sends the start of a zip file.
func beginProof(t *testing.T, all *Downloads, id string, size int) *Download {
	t.Helper()
	_, key, err := note.GenerateKey(nil, "pool")
	if err != nil {
		t.Fatal(err)
	}
	download, dir := all.Begin(t.Context(), id), t.TempDir()
	download.ExpectProof("proof.zip", func() (string, uint64) { return dir, freeSpace }, []string{key})
	content := make([]byte, size)
	copy(content, "PK\x03\x04")
	if n, err := download.Write(content); n != size || err != nil {
		t.Fatalf("the copy has disturbed the download: %d, %v", n, err)
	}
	if files, err := os.ReadDir(dir); len(files) > 0 || err != nil {
		t.Errorf("a crash would leave %v behind: %v", files, err)
	}
	return download
}

func TestCopiesShareAQuarterOfTheDisk(t *testing.T) {
	var all Downloads
	const size = freeSpace / 6
	first, second := beginProof(t, &all, "first", size), beginProof(t, &all, "second", size)
	if got := all.copied.Load(); got != size {
		t.Errorf("the copies have %d bytes, want the %d of the first", got, size)
	}
	second.End(nil)
	if got := all.Status("second"); got.State != Unchecked || !strings.Contains(got.Reason, "disk") {
		t.Errorf("the second download: %+v", got)
	}
	first.End(errors.New("broke off"))
	if left := all.copied.Load(); left != 0 || all.copies != 0 {
		t.Errorf("%d copies with %d bytes are left", all.copies, left)
	}
}

func TestCopiesAreLimitedAndVerdictsExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var all Downloads
		var running *Download
		for i := range maxCopies {
			running = beginProof(t, &all, fmt.Sprint(i), 100)
		}
		beginProof(t, &all, "surplus", 100).End(nil)
		if got := all.Status("surplus"); got.State != Unchecked {
			t.Errorf("one too many: %+v", got)
		}
		running.End(errors.New("broke off"))
		beginProof(t, &all, "cut", 100).End(nil)
		synctest.Wait()
		if got := all.Status("cut"); got.State != Done || !got.IsDamaged() {
			t.Errorf("a damaged file: %+v", got)
		}
		time.Sleep(keptFor + time.Second)
		if ended, slow := all.Status("cut"), all.Status("0"); ended.State != Unknown || slow.State != Sending {
			t.Errorf("later an ended download is %s, and a slow one %s", ended.State, slow.State)
		}
	})
}

func TestNodeDeclinesACheckThatNeedsTooMuchMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var all Downloads
		download := beginProof(t, &all, "large", 0)
		archive := zip.NewWriter(download)
		_, err := archive.CreateRaw(&zip.FileHeader{Name: "proof/index", UncompressedSize64: memoryBudget})
		download.End(errors.Join(err, archive.Close()))
		synctest.Wait()
		if got := all.Status("large"); got.State != Unchecked || got.Reason != errTooLarge.Error() || all.copies != 0 {
			t.Errorf("%+v, with %d copies left", got, all.copies)
		}
	})
}

func TestCheckEndsWhenNobodyAsksForIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var all Downloads
		download := beginProof(t, &all, "one", 100)
		all.Status("one")
		if _, err := download.checkCopy(); err != nil {
			t.Errorf("just after a question: %v", err)
		}
		time.Sleep(keptFor + time.Second)
		if _, err := download.checkCopy(); !errors.Is(err, errAbandoned) {
			t.Errorf("much later: %v", err)
		}
	})
}
