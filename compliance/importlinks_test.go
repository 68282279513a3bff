package compliance_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/proof"
	"parley/log/event"
	"parley/projections/chat"
)

func TestRSMFReplyBeforeItsParent(t *testing.T) {
	w := newReviewWorld(t)
	at := func(id uint64) event.Time { // its digits are the day and the hour
		return event.Time(time.Date(2020, 1, int(id/10), int(id%10), 0, 0, 0, time.UTC).UnixNano())
	}
	c := &chat.ImportMessages{Room: adaptertest.Board, Sifted: true, After: 100}
	for _, m := range [][2]uint64{{20, 10}, {11, 10}, {10, 0}, {30, 31}, {31, 30}} {
		c.Messages = append(c.Messages, chat.ImportedMessage{ID: m[0], PostedAt: at(m[0]), Author: adaptertest.Bob,
			Text: "x", Traits: event.Traits{ReplyTo: m[1]}, AnsweredAt: at(m[1])})
	}
	w.do("admin:root", c)
	l := newLedger(t, w.World, 0)
	for _, memory := range []int{0, 1} {
		l.limits.Memory = memory
		dir, key := l.exportAs(t, rsmfKind, nil, compliance.Asked{First: 1}, w.Head())
		verified(t, dir, key)
		for day, want := range map[string]string{
			"2020-01-01": "message 103 bob \"x\"\nmessage 102 bob \"x\" in 103\n",
			"2020-01-02": "message 103 bob \"x\"\nmessage 101 bob \"x\" in 103\n",
			"2020-01-03": "message 104 bob \"x\" in 105\nmessage 105 bob \"x\"\n",
		} {
			if _, got, _ := strings.Cut(outline(t, rsmfFiles(t, dir)[boardFile(day)]), "\n"); got != want {
				t.Errorf("%s has\n%s", day, got)
			}
		}
	}
}

func TestRestoredRoomIsAnotherConversation(t *testing.T) {
	const board, bob = adaptertest.Board, adaptertest.Bob
	w := newReviewWorld(t)
	room, _ := w.State().Room(board)
	w.do("admin:root", &chat.RemoveRoom{ID: board})
	w.do("admin:root", &chat.CreateRoom{ID: board, Info: room.Info,
		Access: []event.Access{{Principal: bob, Role: event.RoleMember}}})
	w.do(bob, &chat.Join{Rooms: []event.RoomID{board}})
	w.correct(w.post(bob, "new", 0), "newer")
	l := newLedger(t, w.World, 0)
	l.page = true
	for _, q := range []compliance.Asked{{First: 1}, {First: 1, People: []string{"bob"}, SelectedOnly: true}} {
		dir, key := l.exportAs(t, rsmfKind, nil, q, w.Head())
		file := rsmfFiles(t, dir)[boardFile("2026-01-04-restored1")]
		if file == nil || !strings.Contains(outline(t, file), `message 1 bob "newer" [{new newer}]`) {
			t.Error("the restored room has no file of its own with the correction")
		}
		corrected := 0
		err := proof.WritePage(dir, key, poolSigner(t), func(_ string, content io.Reader) error {
			page, err := io.ReadAll(content)
			corrected += strings.Count(string(page), `class="entry old" id="m1"`)
			return err
		})
		if err != nil || corrected != 1 {
			t.Errorf("the page shows %d messages with the id 1 as corrected: %v", corrected, err)
		}
	}
	dir, _ := l.exportAs(t, rsmfKind, nil, compliance.Asked{First: 1, People: []string{"carol"}}, w.Head())
	if strings.Contains(string(dir[proof.FileProof].Data), string(board)) {
		t.Error("the proof names a room of which it has no event")
	}
}
