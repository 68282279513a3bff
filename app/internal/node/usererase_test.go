package node

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
	"parley/internal/text/textkinds"
	"parley/log/event"
)

func TestProofsAndFeedsOutlastUserErase(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p, archive := newTextPool(t, 1), t.TempDir()
	p.admin(`PUT /feeds/archive {"adapter":"jsonl","every":"0s","options":{"dir":%q}}`, archive)
	p.admin(`POST /feeds/archive/pause {}`)
	p.admin(`PUT /supervisions/Desk {"user":["alice"],"sample":"100%%","every":"1s"}`)
	p.plantAll()
	until(t, "the review of all samples", func() bool {
		p.closeItems("seen")
		reviewed, err := p.nodes[0].views.ReviewedUpTo(t.Context(), event.RoomID(p.names["{room}"]))
		return err == nil && reviewed >= p.head()
	})
	p.admin("DELETE /supervisions/Desk")
	proofs := map[string]string{}
	prove := func(when string) {
		for _, path := range []string{
			"/case/zip?version=6&format=jsonl", "/case/zip?version=6&format=csv&user=alice&selected_only=true",
			"/case/zip?version=6&format=rsmf&room=Desk", "/supervisions/Desk/proof",
		} {
			proofs[path+when] = p.admin("GET %s", path).text
		}
	}
	prove(" before the erasure")
	if answer := p.admin("POST /users/alice/erase {}"); !strings.Contains(answer.text, "it is paused") {
		t.Errorf("the answer does not name the feed: %s", answer.text)
	}
	prove(" while the feed is paused")
	p.admin(`POST /feeds/archive/resume {}`)
	goes := func(k *textkinds.Kind) bool { return k.Erased.Has(textkinds.WithPerson) }
	p.awaitErased(goes)
	prove(" after the erasure")
	for name, zipped := range proofs {
		p.proven(name, zipped)
	}
	for _, kind := range textkinds.All() {
		if goes(kind) {
			until(t, kind.Name+" in the archive", func() bool { return folderHas(archive, wordOf(kind)) })
		}
	}
}

func folderHas(dir, word string) (found bool) {
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		found = found || strings.Contains(string(content), word)
		return err
	})
	return found && err == nil
}
