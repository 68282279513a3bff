package filereading

import (
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/files"
)

func TestQueue(t *testing.T) {
	unread := []event.Offset{2, 5, 6, 9, 12, 13, 20}
	q := &queue{retryAfter: time.Minute, newestUnread: func(s span) (files.File, bool, error) {
		for _, offset := range slices.Backward(unread) {
			if s.after < offset && offset <= s.upTo {
				return files.File{Offset: offset}, true, nil
			}
		}
		return files.File{}, false, nil
	}}
	now := time.Unix(1, 0)
	const none, unreachable = 0, 9
	expect := func(what string, want ...event.Offset) {
		t.Helper()
		for _, offset := range want {
			file, found, err := q.next(now)
			if err != nil || file.Offset != offset || found == (offset == none) {
				t.Fatalf("%s: got file %d (%v, %v), want %d", what, file.Offset, found, err, offset)
			}
			if offset == unreachable {
				q.leaveOver(offset, now)
			} else {
				unread = slices.DeleteFunc(unread, func(o event.Offset) bool { return o == offset })
			}
		}
	}
	q.extend(span{2, 9})
	expect("the newest first", unreachable, 6)
	q.extend(span{2, 12})
	q.extend(span{2, 15})
	expect("new files go before older ones, and none is from before the beginning", 13, 12, 5, none)
	now = now.Add(time.Minute)
	q.extend(span{2, 20})
	expect("a new file goes before a retry", 20, unreachable, none, none)
	q.reset()
	q.extend(span{0, 20})
	expect("a new leader tries all", unreachable, 2, none)
}
