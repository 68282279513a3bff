package chat

import (
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat/holds"
)

func TestLongerRetentionBringsBackOnlyWhatNoPurgeHasReached(t *testing.T) {
	const minute, today = event.Time(time.Minute), 20_000 * holds.Day
	type scene struct {
		*testPool
		room     event.RoomID
		category event.CategoryID
		message  event.MessageRef
	}
	keepFor := func(s scene, days uint64) {
		g, _ := s.s.Category(s.category)
		g.Info.RetentionDays = days
		s.must(admin, &ChangeCategory{ID: g.ID, Info: g.Info})
	}
	importAt := func(s scene, postedAt event.Time) {
		s.must(admin, &ImportMessages{Room: s.room,
			Messages: []ImportedMessage{{ID: 2, Author: user("bob"), PostedAt: postedAt, Text: "old"}}})
	}
	for name, c := range map[string]struct {
		do   func(scene)
		want event.Time // 0: nothing stays expired
	}{
		"a mistake is undone at once": {do: func(s scene) {
			s.now += 30 * minute
			keepFor(s, 0)
		}},
		"two hours have passed": {want: today - 3*holds.Day, do: func(s scene) {
			s.now += 120 * minute
			keepFor(s, 0)
		}},
		"a purge has run": {want: today - 3*holds.Day, do: func(s scene) {
			s.must(admin, &PurgeMessages{Room: s.room, First: s.message, Last: s.message, Until: today - 3*holds.Day,
				KeepsSum: holds.Sum(nil)})
			keepFor(s, 365)
		}},
		"the room moves": {want: today - 3*holds.Day, do: func(s scene) {
			s.now += 120 * minute
			room, _ := s.s.Room(s.room)
			room.Info.Category = s.must(admin, &CreateCategory{Info: event.CategoryInfo{Name: "other"}}).Result.Category
			s.must(admin, &ChangeRoom{ID: s.room, Info: room.Info})
		}},
		"deletion is paused": {do: func(s scene) {
			s.commit([]event.Draft{{Meta: event.Meta{By: "node:n1", Node: "n1"},
				Event: &event.DeletionPaused{Cause: event.PausedByRestore}}})
			s.now += 5 * holds.Day
			keepFor(s, 0)
		}},
		"an import is saved at once": {do: func(s scene) {
			s.now += 5 * holds.Day
			importAt(s, today-50*holds.Day)
			keepFor(s, 0)
		}},
		"history is imported afterwards": {want: today - 50*holds.Day - 1, do: func(s scene) {
			s.now += 120 * minute
			keepFor(s, 0)
			importAt(s, today-50*holds.Day)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s := scene{testPool: newPool(t)}
			s.now = today - 10*holds.Day
			s.must(admin, &FormPool{Domain: testDomain, PoolURI: "sip:parley@" + testDomain})
			s.must(admin, &CreateUser{User: keptAuthor.By, Info: event.UserInfo{Enabled: true}})
			info := event.CategoryInfo{Name: "desk", Allowed: []event.Principal{Everyone}, ChatHistory: true}
			s.category = s.must(admin, &CreateCategory{Info: info}).Result.Category
			s.room = s.testPool.room(s.category, "desk", event.PrivacyOpen)
			s.must(keptAuthor, &Join{Rooms: []event.RoomID{s.room}})
			s.must(keptAuthor, &Post{Room: s.room, Text: "new"})
			s.message = event.MessageRef{MessageID: 1, Offset: s.s.Offset()}
			s.now = today + 600*minute
			keepFor(s, 3)

			c.do(s)
			s.checkRows()
			if got, expires := s.loaded().ExpiredUpTo(s.room, s.now); got != c.want || expires != (c.want != 0) {
				t.Errorf("expired up to %s (%t), want %s", got, expires, c.want)
			}
		})
	}
}
