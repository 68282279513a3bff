package compliance_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/lyncxml"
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

// The spare state is older than the last receipt, so the new owner must first apply a join and a new name to it.
func TestTakeoverFromMemoryWritesTheSameBytesAsTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _ := adaptertest.Scene()
		disk := adaptertest.NewDisk()
		newAdapter := func(fs compliance.FS, dir string, node event.NodeID) compliance.Adapter {
			return lyncxml.New(lyncxml.Config{Dir: dir, FS: fs, Node: node})
		}
		config := compliance.FeedConfig{Name: "f", Adapter: newAdapter(disk, adaptertest.Dir, "n1"), Every: time.Second}
		stopOwner := start(t, compliance.NewFeed(config, w.Node("n1"), w, nil))
		time.Sleep(time.Minute)

		config.Adapter = newAdapter(disk, adaptertest.Dir, "n2")
		config.Newest = func() *chat.State { return w.State().Clone() }
		config.Base = func(context.Context, event.Offset) (*chat.State, error) {
			t.Error("the new owner asks for a snapshot, so it has no spare state")
			return nil, nil
		}
		start(t, compliance.NewFeed(config, w.Node("n2"), w, nil))
		time.Sleep(time.Minute)

		owner, _ := w.State().Node("n1")
		bob := chat.Origin{By: adaptertest.Bob, Endpoint: "b", Node: "n1", Incarnation: owner.Incarnation}
		w.Must(chat.Request{Origin: bob, Command: &chat.Join{Rooms: []event.RoomID{adaptertest.Lobby}}})
		lobby, _ := w.State().Room(adaptertest.Lobby)
		lobby.Info.Name = "Atrium"
		w.Must(trusted(&chat.ChangeRoom{ID: adaptertest.Lobby, Info: lobby.Info}))
		time.Sleep(time.Minute)
		stopOwner()

		post(w, "delivered by the second owner")
		lost := w.Must(trusted(&chat.LoseNode{Node: "n1", Incarnation: owner.Incarnation, Reason: "test"})).Offset
		w.Lead("n2")
		time.Sleep(time.Minute)
		synctest.Wait()

		if feed := feedOf(w, "f"); feed.Owner != "n2" || feed.Receipt < lost {
			t.Fatalf("%s has delivered up to event %d, want n2 and event %d", feed.Owner, feed.Receipt, lost)
		}
		adaptertest.Audit(t, w, disk, "f", newAdapter) // writes each file again from the log alone, and compares
	})
}
