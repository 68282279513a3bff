package compliance_test

import (
	"fmt"
	"testing"
	"testing/fstest"
	"time"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/log/event"
	"parley/projections/chat"
)

// Each direct conversation is a room, so a pool has ever more creations of rooms.
func TestRSMFOfAPersonReadsNoCreationsOfOtherRooms(t *testing.T) {
	var reads []int
	// Both logs are longer than the first page, which every case reads, and end as far from their last snapshot.
	for _, otherRooms := range []int{520, 520 + 5*97} {
		w := aliceAlone(t)
		for i := range otherRooms {
			w.do("admin:root", &chat.CreateRoom{ID: teamRoom(1000 + i),
				Info: event.RoomInfo{Name: fmt.Sprint("Other ", i), Category: adaptertest.General}})
		}
		w.Wait(24 * time.Hour)
		posted := w.post(adaptertest.Alice, "hello", 0)
		x, l := storedWorld(t, w.World, 2)
		q := compliance.Asked{First: posted.Offset, Since: posted.At, People: []string{"alice"}, SelectedOnly: true,
			WithRooms: true}
		export := func(sparse bool) fstest.MapFS {
			c, last, err := x.findCase(t, l, q, l.Head(), sparse)
			noError(t, err)
			dir, _ := l.write(t, rsmfKind, nil, c, last)
			return dir
		}
		full := export(false)
		l.read = new(int)
		sparse := export(true)
		reads = append(reads, *l.read)
		if name := differentFile(full, sparse); name != "" || len(rsmfFiles(t, sparse)) != 1 {
			t.Errorf("the file %q differs, or there is not one conversation", name)
		}
	}
	if reads[1] > reads[0]+reads[0]/10 {
		t.Errorf("with twice the rooms: %v events are read", reads)
	}
}
