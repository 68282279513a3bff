package threads_test

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"parley/internal/testutil/suite"
	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/history"
	"parley/projections/projectionstest"
)

func add(l *projectionstest.Log, by event.Principal, e event.Event) event.Offset {
	return l.Add(event.Draft{Meta: event.Meta{By: by, Room: "r"}, Event: e})
}

// expectReplies builds the index of a log, and checks one thread.
func expectReplies(t *testing.T, l *projectionstest.Log, root uint64, want ...uint64) *threads.Index {
	t.Helper()
	index, run := open(t, l)
	projectionstest.Wait(t, run, l.Appended())
	if got, err := index.Replies("r", root, math.MaxUint64, math.MaxInt); err != nil || !slices.Equal(got, want) {
		t.Errorf("thread %d has %v (%v), want %v", root, got, err, want)
	}
	if sum, err := index.Thread("r", root); err != nil || sum.Replies != int64(len(want)) {
		t.Errorf("thread %d counts %d (%v), want %d", root, sum.Replies, err, len(want))
	}
	return index
}

func TestAnEditedReplyStaysUntilItsNewestVersionExpires(t *testing.T) {
	l := projectionstest.NewLog(t)
	refs := map[uint64]event.MessageRef{}
	post := func(id, replyTo, replaces uint64) {
		refs[id] = event.MessageRef{MessageID: id, Offset: add(l, writer(0), &event.Posted{MessageID: id, Text: "x",
			Traits: event.Traits{ReplyTo: replyTo}, Replaces: event.Replaced{MessageID: replaces}})}
	}
	purgeUpTo := func(id uint64) {
		add(l, "node:n1", &event.MessagesPurged{First: refs[1], Last: refs[id], Until: math.MaxInt64})
	}
	post(1, 0, 0)
	post(2, 1, 0)
	post(3, 1, 0)
	post(4, 1, 3)
	post(5, 1, 2)
	purgeUpTo(4)
	expectReplies(t, l, 1, 2)
	post(6, 1, 2)
	purgeUpTo(5)
	expectReplies(t, l, 1, 2)
	purgeUpTo(6)
	expectReplies(t, l, 1)
}

func TestRepliesThatAreImportedFirstJoinTheirThread(t *testing.T) {
	l := projectionstest.NewLog(t)
	imports := func(id, inFile, answers uint64) {
		add(l, "admin:root", &event.MessageImported{MessageID: id, SourceID: inFile, PostedAt: event.Time(inFile),
			Author: writer(int(id)), Text: "x", Answers: event.Answered{MessageID: answers, At: event.Time(answers)}})
	}
	reply := func(id, to uint64) {
		add(l, writer(0), &event.Posted{MessageID: id, Text: "x", Traits: event.Traits{ReplyTo: to}})
	}
	imports(1, 30, 20)
	imports(2, 40, 10)
	reply(3, 1)
	reply(4, 1)
	add(l, writer(0), &event.Posted{MessageID: 5, Replaces: event.Replaced{MessageID: 4, Withdrawn: true}})
	add(l, writer(1), &event.ThreadMarked{ForRoom: "r", Root: 1, Change: event.ThreadUnfollow})
	imports(6, 20, 10)
	imports(7, 10, 0)
	reply(8, 4)

	expectReplies(t, l, 1)
	index := expectReplies(t, l, 7, 1, 2, 3, 6, 8)
	want := []event.Principal{writer(0), writer(2), writer(6), writer(7)}
	if got, err := index.FollowersOf("r", 8); err != nil || !slices.Equal(got, want) {
		t.Errorf("the followers are %v (%v), want %v", got, err, want)
	}
}

// version is a message that editAtRandom has written.
type version struct {
	ref          event.MessageRef
	first, reply uint64 // the ids of its first version, and of the message that it answers
	withdrawn    bool
}

// editAtRandom writes replies, corrections and deletions, some while the history is off. It removes, replaces, hides
// and purges single versions.
func editAtRandom(l *projectionstest.Log, rng *rand.Rand) (all []*version) {
	newest := map[uint64]*version{}
	post := func(posted *event.Posted) {
		posted.MessageID, posted.Unlogged = uint64(len(all)+1), rng.IntN(6) == 0
		first := cmp.Or(posted.Replaces.MessageID, posted.MessageID)
		v := &version{first: first, reply: posted.ReplyTo, withdrawn: posted.Replaces.Withdrawn}
		v.ref = event.MessageRef{MessageID: posted.MessageID, Offset: add(l, writer(int(first%3)), posted)}
		all = append(all, v)
		newest[first] = v
		if posted.Unlogged {
			delete(newest, first)
		}
	}
	post(&event.Posted{Text: "x"})
	for range 60 {
		other := all[rng.IntN(len(all))]
		choice := rng.IntN(12)
		if choice > 8 && newest[other.first] == other {
			delete(newest, other.first)
		}
		switch last := newest[other.first]; {
		case choice == 0:
			post(&event.Posted{Text: "x"})
		case choice < 5:
			post(&event.Posted{Text: "x", Traits: event.Traits{ReplyTo: other.first, ThreadOnly: true}})
		case choice < 8 && last != nil && !last.withdrawn:
			post(&event.Posted{Traits: event.Traits{ReplyTo: last.reply},
				Replaces: event.Replaced{MessageID: last.first, Withdrawn: choice == 7}})
		case choice == 8:
			add(l, "admin:root", &event.MessagesRemoved{Messages: []event.MessageRef{other.ref}, Replaced: true})
		case choice == 9:
			add(l, "admin:root", &event.MessagesRemoved{Messages: []event.MessageRef{other.ref}})
		case choice == 10:
			add(l, "admin:root", &event.MessagesHidden{Messages: []event.Posting{{MessageRef: other.ref}}})
		case choice == 11:
			add(l, "node:n1", &event.MessagesPurged{First: other.ref, Last: other.ref, Until: math.MaxInt64})
		}
	}
	return all
}

// isShown reports whether the history has the newest version of a message, and that version is no deletion.
func isShown(t *testing.T, kept *history.History, first uint64) bool {
	t.Helper()
	newest, err := kept.Timeline().Newest("r", first)
	found, readErr := kept.Messages("r", newest, newest)
	if err := errors.Join(err, readErr); err != nil {
		t.Fatal(err)
	}
	return len(found) == 1 && !found[0].Replaces.Withdrawn
}

func TestThreadsCountTheRepliesThatTheHistoryShows(t *testing.T) {
	for seed := range uint64(suite.Size(30, 500)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			l, kept := projectionstest.NewLog(t), history.New()
			all := editAtRandom(l, rand.New(rand.NewPCG(seed, 1)))
			projectionstest.Wait(t, runOn(t, l, kept), l.Appended())
			index, run := open(t, l)
			projectionstest.Wait(t, run, l.Appended())
			shown := map[uint64][]uint64{}
			for id, v := range all {
				roots, err := index.Roots("r", []uint64{v.first})
				if err != nil {
					t.Fatal(err)
				}
				if v.first == uint64(id+1) && v.reply != 0 && isShown(t, kept, v.first) {
					shown[roots[v.first]] = append(shown[roots[v.first]], v.first)
				}
			}
			for root := range uint64(len(all) + 1) { // the replies in no thread are under 0
				replies, err := index.Replies("r", root, math.MaxUint64, math.MaxInt)
				sum, sumErr := index.Thread("r", root)
				unread, unreadErr := index.CountUnread(threads.Followed{Room: "r", Root: root, Unread: 1}, nil, 100)
				if err := errors.Join(err, sumErr, unreadErr); err != nil {
					t.Fatal(err)
				}
				want := shown[root]
				if !slices.Equal(replies, want) || int(sum.Replies) != len(want) || unread != len(want) {
					t.Errorf("thread %d lists %v, counts %d and has %d unread; the history shows %v",
						root, replies, sum.Replies, unread, want)
				}
			}
		})
	}
}

func TestRepliesUnfoldIfTheirRootIsCorrectedWithoutHistory(t *testing.T) {
	l := projectionstest.NewLog(t)
	add(l, writer(0), &event.Posted{MessageID: 1, Text: "x"})
	add(l, writer(1), &event.Posted{MessageID: 2, Text: "x", Traits: event.Traits{ReplyTo: 1, ThreadOnly: true}})
	add(l, writer(0), &event.Posted{MessageID: 3, Text: "y", Unlogged: true, Replaces: event.Replaced{MessageID: 1}})
	if folded, err := expectReplies(t, l, 1, 2).Folded("r", []uint64{2}); err != nil || folded[2] {
		t.Errorf("the reply is folded under a message that nobody sees: %v (%v)", folded, err)
	}
}

func TestImportedVersionsOfRepliesCountAsShown(t *testing.T) {
	l := projectionstest.NewLog(t)
	imports := func(m event.MessageImported) {
		m.Author, m.PostedAt = writer(0), event.Time(cmp.Or(m.SourceID, m.MessageID))
		add(l, "admin:root", &m)
	}
	imports(event.MessageImported{MessageID: 1, SourceID: 20, Answers: event.Answered{MessageID: 10, At: 10}})
	imports(event.MessageImported{MessageID: 2, Replaces: event.Replaced{MessageID: 1, Withdrawn: true}})
	imports(event.MessageImported{MessageID: 3, SourceID: 10})
	expectReplies(t, l, 3) // the reply was deleted before its root came
	imports(event.MessageImported{MessageID: 5, Traits: event.Traits{ReplyTo: 3},
		Replaces: event.Replaced{MessageID: 4}})
	expectReplies(t, l, 3, 4) // its first version had expired before the export
}
