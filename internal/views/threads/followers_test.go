package threads_test

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/projectionstest"
)

// unreadReplies is the model of one user: the ids of the unread replies, by the root of each followed thread.
type unreadReplies map[uint64][]uint64

func (u unreadReplies) follow(root uint64) {
	if _, follows := u[root]; !follows {
		u[root] = nil
	}
}

// followAtRandom writes replies and changes of followers into a log, and returns the model of each user.
func followAtRandom(l *projectionstest.Log, users int) []unreadReplies {
	const roots = 8
	rng := rand.New(rand.NewPCG(5, 6))
	model := make([]unreadReplies, users)
	for n := range model {
		model[n] = unreadReplies{}
	}
	post := func(n int, posted *event.Posted) {
		l.Add(event.Draft{Meta: event.Meta{By: writer(n), Room: "r"}, Event: posted})
	}
	for root := uint64(1); root <= roots; root++ {
		post(0, &event.Posted{MessageID: root})
		post(1, &event.Posted{MessageID: root + roots, Traits: event.Traits{ReplyTo: root}})
		model[0].follow(root)
		model[1].follow(root)
	}
	for id := uint64(2*roots + 1); id <= lastID; id++ {
		n, root := rng.IntN(users), 1+rng.Uint64N(roots)
		mark := &event.ThreadMarked{ForRoom: "r", Root: root}
		switch rng.IntN(8) {
		case 0:
			mark.Change = event.ThreadFollow
			model[n].follow(root)
		case 1:
			mark.Change = event.ThreadUnfollow
			delete(model[n], root)
		case 2:
			mentioned := rng.IntN(users)
			mark.Change, mark.Mentioned = event.ThreadMention, []event.Principal{writer(mentioned)}
			model[mentioned].follow(root)
		case 3:
			mark.Change, mark.Read = event.ThreadRead, id-1-rng.Uint64N(id/2)
			if ids, follows := model[n][root]; follows {
				model[n][root] = slices.DeleteFunc(ids, func(reply uint64) bool { return reply <= mark.Read })
			}
		default:
			folded := rng.IntN(4) > 0
			post(n, &event.Posted{MessageID: id, Traits: event.Traits{ReplyTo: root, ThreadOnly: folded}})
			model[n].follow(root)
			for other := range model {
				if ids, follows := model[other][root]; follows && folded && other != n {
					model[other][root] = append(ids, id)
				}
			}
			continue
		}
		l.Add(event.Draft{Meta: event.Meta{By: writer(n)}, Event: mark})
	}
	return model
}

// unreadCounts returns the numbers of unread replies in some threads, by root.
func unreadCounts(t *testing.T, index *threads.Index, list []threads.Followed, author event.Principal) map[uint64]int {
	t.Helper()
	counts := map[uint64]int{}
	for _, thread := range list {
		count, err := index.CountUnread(thread, event.Tenures{{Address: author}}, math.MaxInt)
		if err != nil {
			t.Fatal(err)
		}
		counts[thread.Root] = count
	}
	return counts
}

func TestFollowersEqualAModel(t *testing.T) {
	const users = 5
	l := projectionstest.NewLog(t)
	live, run := open(t, l)
	model := followAtRandom(l, users)
	const renamed event.Principal = "sip:renamed@x"
	l.Add(event.Draft{Meta: event.Meta{By: "admin:root"}, Event: &event.UserRenamed{User: writer(0), To: renamed}})
	rebuilt, again := open(t, l)
	projectionstest.Wait(t, run, l.Appended())
	projectionstest.Wait(t, again, l.Appended())

	isZero := func(_ uint64, count int) bool { return count == 0 }
	for _, index := range []*threads.Index{live, rebuilt} {
		for n := range users {
			address, want := writer(n), map[uint64]int{}
			if n == 0 {
				address = renamed
			}
			for root, ids := range model[n] {
				want[root] = len(ids)
			}
			followed, err := index.LatestFollowedBy(address, math.MaxInt, anyRoom)
			if got := unreadCounts(t, index, followed, writer(n)); err != nil || !maps.Equal(got, want) {
				t.Errorf("%s follows %v (%v), want %v", address, got, err, want)
			}
			unread, err := index.UnreadBy(address)
			got := unreadCounts(t, index, unread, writer(n))
			maps.DeleteFunc(got, isZero)
			maps.DeleteFunc(want, isZero)
			if err != nil || len(want) == 0 || !maps.Equal(got, want) {
				t.Errorf("%s has the unread replies %v (%v), want %v", address, got, err, want)
			}
		}
		if followed, err := index.LatestFollowedBy(writer(0), math.MaxInt, anyRoom); err != nil || len(followed) > 0 {
			t.Errorf("the next owner of a former address follows %v (%v)", followed, err)
		}
	}
}

func anyRoom(event.RoomID) bool { return true }

func TestLatestThreadsSkipOlderDays(t *testing.T) {
	l := projectionstest.NewLog(t)
	index, run := open(t, l)
	id := uint64(0)
	post := func(author int, replyTo uint64) uint64 {
		id++
		posted := &event.Posted{MessageID: id, Traits: event.Traits{ReplyTo: replyTo}}
		l.Add(event.Draft{Meta: event.Meta{By: writer(author), Room: "r"}, Event: posted})
		return id
	}
	var roots []uint64
	for range 10 { // days with two threads each
		roots = append(roots, post(0, 0), post(0, 0))
		post(1, roots[len(roots)-2])
		post(1, roots[len(roots)-1])
		l.Pass(24 * time.Hour)
	}
	post(1, roots[0])
	projectionstest.Wait(t, run, l.Appended())

	for wanted, want := range map[int][]uint64{1: {roots[0]}, 2: {roots[0], roots[19], roots[18]}} {
		latest, err := index.LatestFollowedBy(writer(0), wanted, anyRoom)
		var got []uint64
		for _, thread := range latest {
			got = append(got, thread.Root)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("the latest %d threads are %v (%v), want %v", wanted, got, err, want)
		}
	}
	if all, err := index.LatestFollowedBy(writer(0), math.MaxInt, anyRoom); err != nil || len(all) != len(roots) {
		t.Errorf("the author follows %d threads (%v), want %d", len(all), err, len(roots))
	}
}
