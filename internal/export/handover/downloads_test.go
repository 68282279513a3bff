package handover

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/mod/sumdb/note"
)

func beginProof(t *testing.T, all *Downloads, id string, size int, free uint64) *Download {
	t.Helper()
	_, key, err := note.GenerateKey(nil, "pool")
	if err != nil {
		t.Fatal(err)
	}
	download := all.Begin(id)
	download.ExpectProof("proof.zip", func() (string, uint64) { return t.TempDir(), free }, []string{key})
	if n, err := download.Write(make([]byte, size)); n != size || err != nil {
		t.Fatalf("the copy has disturbed the download: %d, %v", n, err)
	}
	return download
}

func TestFullDiskCostsOnlyTheVerdict(t *testing.T) {
	var all Downloads
	beginProof(t, &all, "large", 5<<20, 16<<20).End(nil)
	if got := all.Status("large"); got.State != Unchecked || !strings.Contains(got.Reason, "disk") {
		t.Errorf("%+v", got)
	}
}

func TestCopiesAreLimitedAndVerdictsExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var all Downloads
		var running *Download
		for i := range maxCopies {
			running = beginProof(t, &all, fmt.Sprint(i), 100, 0)
		}
		beginProof(t, &all, "surplus", 100, 0).End(nil)
		if got := all.Status("surplus"); got.State != Unchecked {
			t.Errorf("one too many: %+v", got)
		}
		running.End(errors.New("broke off"))
		beginProof(t, &all, "zeros", 100, 0).End(nil)
		synctest.Wait()
		if got := all.Status("zeros"); got.State != Done || !got.IsDamaged() {
			t.Errorf("a file that is no proof: %+v", got)
		}
		time.Sleep(keptFor + time.Second)
		if ended, slow := all.Status("zeros"), all.Status("0"); ended.State != Unknown || slow.State != Sending {
			t.Errorf("later an ended download is %s, and a slow one %s", ended.State, slow.State)
		}
	})
}
