package threads_test

import (
	"math"
	"slices"
	"testing"

	"parley/internal/views/threads"
	"parley/log/event"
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
