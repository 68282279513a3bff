package evidence

import (
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/objects"
	"parley/internal/testutil/diskscan"
	"parley/internal/testutil/suite"
	"parley/internal/text/textkinds"
)

// awaitErased waits until just the kinds of text that meet a condition have lost their words.
func (r *textRoom) awaitErased(declared func(*textkinds.Kind) bool) {
	stored := r.storedWords()
	for _, kind := range textkinds.All() {
		if declared(kind) && !stored.isErased(kind) {
			pooltest.Until(r.t, "the erasure of "+kind.Name, func() bool {
				stored = r.storedWords()
				return stored.isErased(kind)
			})
		}
	}
	r.pool.AwaitErasure()
	stored = r.storedWords()
	for _, kind := range textkinds.All() {
		if stored.isErased(kind) && !declared(kind) {
			r.t.Errorf("%s are erased, against their declaration", kind.Name)
		}
	}
}

func TestRoomRemovalErasesTheDeclaredKindsOfText(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := newTextRoom(t, 1)
	r.plantAll()
	r.officer.Must("DELETE %s", r.path)
	r.awaitErased(func(k *textkinds.Kind) bool { return k.Erased.Has(textkinds.WithRoom) })
}

// The hold covers only the two kinds of text that `user erase` does not take.
func TestMessageRemovalErasesTheDeclaredKindsOfText(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := newTextRoom(t, 1)
	r.plantAll()
	id := r.post(r.bob, "wrong")
	r.officer.Must(`PUT /holds/Matter {"from_offset":%d}`, r.pool.Head()+1)
	replacement := wordOf(textkinds.Replacements)
	r.officer.Must(`POST %s/messages/remove {"id":%d,"replace_message":%q}`, r.path, id, replacement)
	planters[textkinds.AdminQueries](r, wordOf(textkinds.AdminQueries))
	covered := []*textkinds.Kind{textkinds.Replacements, textkinds.AdminQueries}
	r.officer.Must(`POST %s/messages/remove {"user_uri":["alice","bob"],"remove":true}`, r.path)
	goes := func(k *textkinds.Kind) bool { return k.Erased.Has(textkinds.WithMessage) }
	r.awaitErased(func(k *textkinds.Kind) bool { return goes(k) && (!k.Held || !slices.Contains(covered, k)) })
	r.officer.Must("DELETE /holds/Matter")
	r.awaitErased(goes)
}

// eraseAlice waits until all nodes have carried out `user erase`, and returns what stays by its answer, and why.
func (r *textRoom) eraseAlice() (stays []string) {
	type answer struct{ Stays []struct{ Kind, Why string } }
	for _, kept := range pooltest.Decode[answer](r.t, r.officer.Do("POST /users/alice/erase {}")).Stays {
		stays = append(stays, kept.Kind, kept.Why)
	}
	r.pool.AwaitErasure()
	return stays
}

// checkErasure compares what `user erase` has left in the audit log and on the disks with its answer.
func (r *textRoom) checkErasure(stays []string) {
	// A job removes the files after their messages.
	r.awaitErased(func(k *textkinds.Kind) bool { return k.Erased.Has(textkinds.WithPerson) })
	stored, gone := r.storedWords(), map[string]string{}
	for _, kind := range textkinds.All() {
		for _, place := range stored[kind] {
			if !slices.Contains(stays, place.Name) {
				r.t.Errorf("the word of %s stays in %s, which the answer does not name", kind.Name, place.Name)
			}
		}
		if len(stored[kind]) == 0 {
			gone[kind.Name] = wordOf(kind)
		}
	}
	r.checkDisksLack(gone)
}

func TestProofsAndFeedsOutlastUserErase(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r, archive := newTextRoom(t, 1), t.TempDir()
	r.officer.Must(`PUT /feeds/archive {"adapter":"jsonl","every":"0s","options":{"dir":%q}}`, archive)
	r.officer.Must(`POST /feeds/archive/pause {}`)
	r.officer.Must(`PUT /supervisions/Desk {"user":["alice"],"sample":"100%%","every":"1s"}`)
	r.plantAll()
	r.reviewAllSamples()
	r.officer.Must("DELETE /supervisions/Desk")
	proofs := map[string]string{}
	prove := func(when string) {
		for _, path := range []string{
			"/case/zip?format=jsonl&selected_only=false&without_policy_matches=false", "/case/zip?user=alice",
			"/case/zip?format=rsmf&room=Desk", "/supervisions/Desk/proof",
		} {
			proofs[path+when] = r.officer.Must("GET %s", path).Text
		}
	}
	prove(" before the erasure")
	if answer := r.officer.Must("POST /users/alice/erase {}"); !strings.Contains(answer.Text, "it is paused") {
		t.Errorf("the answer does not name the feed: %s", answer.Text)
	}
	prove(" while the feed is paused")
	r.officer.Must(`POST /feeds/archive/resume {}`)
	goes := func(k *textkinds.Kind) bool { return k.Erased.Has(textkinds.WithPerson) }
	r.awaitErased(goes)
	prove(" after the erasure")
	for name, zipped := range proofs {
		r.checkProven(name, zipped)
	}
	for _, kind := range textkinds.All() {
		if goes(kind) && kind.Exported != textkinds.NotExported {
			pooltest.Until(t, kind.Name+" in the archive", func() bool {
				return len(diskscan.Find(t, archive, wordsByKind())[kind.Name]) > 0
			})
		}
	}
}

// reviewAllSamples closes the items of the supervision Desk, once it has drawn from all messages so far.
func (r *textRoom) reviewAllSamples() {
	supervision := func() objects.Supervision {
		return pooltest.Decode[objects.Supervision](r.t, r.officer.Do("GET /supervisions/Desk"))
	}
	last := supervision().Period
	pooltest.Until(r.t, "the end of the period", func() bool {
		now := supervision()
		return now.Period > last || now.PeriodEnds == ""
	})
	pooltest.Until(r.t, "the review of all samples", func() bool {
		r.pool.AwaitProjections()
		r.closeItems("seen")
		return supervision().Open == 0
	})
}
