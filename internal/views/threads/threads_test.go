package threads_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections"
	"parley/projections/projectionstest"
)

func open(t *testing.T, l *projectionstest.Log) (*threads.Index, *projections.Runner) {
	t.Helper()
	index := new(threads.Index)
	return index, runOn(t, l, index)
}

func runOn(t *testing.T, l *projectionstest.Log, projection projections.Projection) *projections.Runner {
	t.Helper()
	options := projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20, MaxRun: 100}
	store, err := projections.OpenStore("views", options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := store.Close(); err != nil {
			t.Error(err)
		}
	})
	runner, err := store.Run(t.Context(), l, projection)
	if err != nil {
		t.Fatal(err)
	}
	return runner
}

// modelPost is a message in the plain model of threads.
type modelPost struct {
	id, root uint64
	offset   event.Offset
	by       event.Principal
	gone     bool
}

func writer(n int) event.Principal { return event.Principal(fmt.Sprintf("sip:%d@x", n)) }

const lastID = 600 // of the messages that discuss writes

// discuss writes random posts, replies, deletions and removals into a log, and returns the model of them.
func discuss(l *projectionstest.Log, writers int) (posts []*modelPost) {
	rng := rand.New(rand.NewPCG(3, 4))
	for id := uint64(1); id <= lastID; id++ {
		post := &modelPost{id: id, root: id, by: writer(rng.IntN(writers))}
		posted := &event.Posted{MessageID: id, Text: "x"}
		var other *modelPost
		if len(posts) > 0 {
			other = posts[max(0, len(posts)-1-rng.IntN(20))]
		}
		switch choice := rng.IntN(10); {
		case other == nil || choice < 2:
		case choice == 2:
			ref := event.MessageRef{MessageID: other.id, Offset: other.offset}
			var removal event.Event = &event.MessagesRemoved{Messages: []event.MessageRef{ref}}
			if id%2 == 0 {
				removal = &event.MessagesPurged{First: ref, Last: ref, Until: math.MaxInt64}
			}
			l.Add(event.Draft{Meta: event.Meta{By: "admin:root", Room: "r"}, Event: removal})
			other.gone = true
			continue
		case choice == 3 && other.root != other.id:
			posted.Text, posted.Replaces = "", event.Replaced{MessageID: other.id, Withdrawn: true}
			l.Add(event.Draft{Meta: event.Meta{By: other.by, Room: "r"}, Event: posted})
			other.gone = true
			continue
		default:
			posted.ReplyTo, post.root = other.id, other.root
		}
		post.offset = l.Add(event.Draft{Meta: event.Meta{By: post.by, Room: "r"}, Event: posted})
		posts = append(posts, post)
	}
	return posts
}

// The threads equal a plain model, whatever is deleted or removed, and however the events fall into runs.
func TestThreadsEqualAModel(t *testing.T) {
	const writers = 5
	l := projectionstest.NewLog(t)
	live, run := open(t, l)
	replies := map[uint64][]uint64{}
	for _, post := range discuss(l, writers) {
		if post.root == post.id {
			replies[post.id] = nil
		}
		if !post.gone && post.root != post.id {
			replies[post.root] = append(replies[post.root], post.id)
		}
	}
	rebuilt, again := open(t, l)
	projectionstest.Wait(t, run, l.Appended())
	projectionstest.Wait(t, again, l.Appended())
	for _, index := range []*threads.Index{live, rebuilt} {
		for root, want := range replies {
			got, err := index.Replies("r", root, math.MaxUint64, math.MaxInt)
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("thread %d has %v (%v), want %v", root, got, err, want)
			}
			if sum, err := index.Thread("r", root); err != nil || sum.Replies != int64(len(want)) {
				t.Errorf("thread %d counts %d (%v), want %d", root, sum.Replies, err, len(want))
			}
		}
	}

	l.Add(event.Draft{Meta: event.Meta{By: "admin:root", Room: "r"}, Event: &event.RoomRemoved{}})
	projectionstest.Wait(t, run, l.Appended())
	for root := range replies {
		if sum, err := live.Thread("r", root); err != nil || sum != (threads.Thread{}) {
			t.Errorf("a removed room has thread %d: %+v (%v)", root, sum, err)
		}
	}
	if followed, err := live.UnreadBy(writer(0)); err != nil || len(followed) > 0 {
		t.Errorf("a writer has threads in the removed room: %v (%v)", followed, err)
	}
}
