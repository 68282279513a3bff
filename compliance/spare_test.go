package compliance_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/log/event"
	"parley/projections/chat"
)

func TestTakeoverLoadsASnapshotOnlyIfTheFeedIsFarBehind(t *testing.T) {
	for undelivered, wantLoads := range map[int]int{3: 0, chat.ShareAfter + 1: 1} {
		if testing.Short() && wantLoads > 0 {
			continue
		}
		synctest.Test(t, func(t *testing.T) {
			w, _ := adaptertest.Scene()
			archive, loads := &script{}, 0
			config := compliance.FeedConfig{Name: "f", Adapter: archive, Every: time.Second}
			stopOwner := start(t, compliance.NewFeed(config, w.Node("n1"), w, nil))
			time.Sleep(time.Minute)

			config.Newest = func() *chat.State { return w.State().Clone() }
			config.Base = func(context.Context, event.Offset) (*chat.State, error) {
				loads++
				return nil, nil
			}
			start(t, compliance.NewFeed(config, w.Node("n2"), w, nil))
			for range 5 {
				post(w, "delivered by the first owner")
				time.Sleep(3 * time.Second)
			}
			stopOwner()
			var last event.Offset
			for range undelivered {
				last = post(w, "delivered by the second")
			}
			time.Sleep(time.Second)
			owner, _ := w.State().Node("n1")
			w.Must(trusted(&chat.LoseNode{Node: "n1", Incarnation: owner.Incarnation, Reason: "test"}))
			w.Lead("n2")
			time.Sleep(time.Minute)
			synctest.Wait()

			gapless(t, archive.got())
			if receipt := feedOf(w, "f").Receipt; loads != wantLoads || receipt < last {
				t.Errorf("%d loads, want %d; delivered up to event %d of %d", loads, wantLoads, receipt, last)
			}
		})
	}
}
