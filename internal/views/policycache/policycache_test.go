package policycache

import (
	"runtime"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/text/lexicon"
	"parley/internal/text/sampletext"
	"parley/log/event"
	"parley/projections/chat"
)

func fold(t *testing.T, s *chat.State, e event.Event) {
	t.Helper()
	if err := s.Fold(event.Envelope{Offset: s.Offset() + 1, Event: e}, nil); err != nil {
		t.Fatal(err)
	}
}

func policyWith(terms ...string) *event.ContentPolicySet {
	return &event.ContentPolicySet{Policy: "p", Info: event.ContentPolicyInfo{Action: event.ActionFlag, Terms: terms}}
}

func TestCacheFollowsTheState(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Cache
		s := chat.NewState()
		fold(t, s, &event.PoolFormed{Domain: "a.test"})
		get := func(terms ...string) *Entry { return c.Get(terms, lexicon.Options{}) }
		update := func(wantEntries int) {
			t.Helper()
			synctest.Wait()
			if err := c.Update(t.Context(), s); err != nil || len(c.entries) != wantEntries {
				t.Fatalf("%d entries, want %d; %v", len(c.entries), wantEntries, err)
			}
		}
		previewed := get("oak")
		fold(t, s, policyWith("oak"))
		update(1)
		if get("o", "ak") == previewed || c.Get([]string{"oak"}, lexicon.Options{ExactCase: true}) == previewed {
			t.Error("another list has the same entry")
		}
		for i := range 2 * maxDrafts {
			get(strconv.Itoa(i))
		}
		update(1 + maxDrafts)
		time.Sleep(2 * draftLifetime)
		update(1)
		if get("oak") != previewed {
			t.Error("the policy was compiled twice")
		}
		fold(t, s, policyWith("elm"))
		update(1)
		if !get("elm").IsReady() {
			t.Error("the new revision is not compiled")
		}
		fold(t, s, &event.ContentPolicyRemoved{Policy: "p"})
		update(0)
		fold(t, s, policyWith("/(secret/"))
		if err := c.Update(t.Context(), s); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("an invalid policy: %v", err)
		}
	})
}

func TestMemoryOfAWatchList(t *testing.T) {
	names := sampletext.WatchList(19_000)
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	compiled, err := new(Cache).Get(names, lexicon.Options{Operators: true}).Wait()
	if err != nil {
		t.Fatal(err)
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	kept := (float64(after.HeapAlloc) - float64(before.HeapAlloc)) / (1 << 20)
	t.Logf("the policy takes %.1f MiB; compiling has allocated %d MiB", kept, (after.TotalAlloc-before.TotalAlloc)>>20)
	if kept > 50 {
		t.Error("that is more than 50 MiB")
	}
	if found := compiled.Find(strings.Join(names, ", ")); len(found) != len(names) {
		t.Errorf("%d of %d names are found", len(found), len(names))
	}
}
