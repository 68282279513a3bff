package duties

import (
	"errors"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"parley/app/internal/node/rates"
	"parley/internal/text/sampletext"
	"parley/internal/views/policycache"
	"parley/log/event"
	"parley/projections/chat"
)

const maxSequencerTime = 50 * time.Millisecond

func threadTime(b *testing.B) time.Duration {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &now); err != nil {
		b.Fatal(err)
	}
	return time.Duration(now.Nano())
}

// BenchmarkFirstPost reports the most processor time that the deciding goroutine has spent on one command, with a
// policy of 19,000 names. After a restart, unlike after an election, the node has not compiled the policy yet.
func BenchmarkFirstPost(b *testing.B) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	officer, change := setBlockingPolicy(sampletext.WatchList(19_000)...)
	author := chat.Origin{By: ann, Node: "n1", Endpoint: "phone"}
	worst := map[string]time.Duration{}
	for b.Loop() {
		d, submit := deciderWithPolicies(b, rates.Limits{})
		decide := func(o chat.Origin, c chat.Command) chat.Result {
			for {
				result, err := submit(o, c)
				if err == nil {
					return result
				}
				later, postponed := errors.AsType[compilingError](err)
				if !postponed {
					b.Fatal(err)
				}
				<-later.Ready()
			}
		}
		measure := func(unit string, cache *policycache.Cache, o chat.Origin, c chat.Command) {
			d.lexicons = chat.Lexicons{} // as in a new term
			d.takeLexiconsFrom(cache.Get)
			start := threadTime(b)
			decide(o, c)
			worst[unit] = max(worst[unit], threadTime(b)-start)
		}
		members := []event.Principal{ann}
		category := decide(officer, &chat.CreateCategory{Info: event.CategoryInfo{Name: "All", Allowed: members}})
		info := event.RoomInfo{Name: "Desk", Category: category.Category, Privacy: event.PrivacyOpen}
		post := &chat.Post{Room: decide(officer, &chat.CreateRoom{Info: info}).Room, Text: "hello"}
		decide(author, &chat.Join{Rooms: []event.RoomID{post.Room}})

		var leader, follower, restarted policycache.Cache
		measure("ms/change", &leader, officer, change)
		measure("ms/post-after-change", &leader, author, post)
		if err := follower.Update(b.Context(), d.state); err != nil {
			b.Fatal(err)
		}
		measure("ms/post-after-election", &follower, author, post)
		measure("ms/post-after-restart", &restarted, author, post)
	}
	for unit, spent := range worst {
		b.ReportMetric(spent.Seconds()*1000, unit)
		if spent > maxSequencerTime {
			b.Errorf("%s: %v of processor time; the limit is %v", unit, spent, maxSequencerTime)
		}
	}
}
