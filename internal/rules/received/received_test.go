package received

import (
	"fmt"
	"hash/fnv"
	"slices"
	"testing"

	"parley/log/event"
)

func TestMergeJoinsOnlyAdjacentMessages(t *testing.T) {
	a, b := Shown(4, 1, 2), Shown(5, 9)
	a.Next, b.Next = 6, 3
	Merge(&a, &b)
	Merge(&a, new(Shown(10)))
	if got := fmt.Sprint(a.Shown, a.Next, b.Shown); got != "[{1 2} {4 5} {9 10}] 6 [{5 5} {9 9}]" {
		t.Error(got)
	}
}

func TestDeviceIsTheHashThatEventsContain(t *testing.T) {
	reference := fnv.New32a()
	reference.Write([]byte("host:192.0.2.7"))
	if got := DeviceOf("host:192.0.2.7"); uint32(got) != reference.Sum32() {
		t.Errorf("got %d, want %d", got, reference.Sum32())
	}
}

func TestPositionAfterAReceipt(t *testing.T) {
	start := Position{Next: 11, Counted: 5}
	for name, c := range map[string]struct {
		receipt event.Receipt
		want    Position
	}{
		"of a slower device":        {event.Receipt{Next: 9, Counted: 8}, start},
		"for a notice":              {event.Receipt{Next: 21, Counted: 15}, Position{Next: 21, Counted: 15}},
		"for the counted messages":  {Shown(3, 4, 5, 6), Position{Next: 11, Counted: 2}},
		"for the next messages":     {Shown(11, 12, 14), Position{Next: 13, Counted: 5}},
		"for a message after a gap": {Shown(30), start},
	} {
		if got := start.After(&c.receipt); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

func TestAnswerReadsOnlyWhatWasDisplayed(t *testing.T) {
	for _, c := range []struct {
		displayed, notUnread []uint64
		want                 string
	}{
		{nil, nil, "2 [8]"},
		{[]uint64{3, 4, 5, 6, 7}, nil, "8 [8]"},
		{[]uint64{1, 2, 3, 4, 5, 6, 7, 9}, nil, "8 [8]"},
		{[]uint64{3, 4}, nil, "4 [8]"},
		{[]uint64{5, 6}, nil, "2 [5 6 8]"},
		{[]uint64{3, 6, 7}, []uint64{4}, "4 [6 7 8]"},
		{[]uint64{3, 6, 7}, []uint64{4, 5}, "8 [8]"},
	} {
		answer := Answer{Message: 8, ReadBefore: 2, Displayed: Shown(c.displayed...).Shown,
			NotUnread: Shown(c.notUnread...).Shown}
		if got := fmt.Sprint(answer.Read()); got != c.want {
			t.Errorf("%+v: %s, want %s", answer, got, c.want)
		}
	}
}

const desk, laptop Device = 1, 2

func present(Device) bool { return true }

func absent(Device) bool { return false }

// afterLive returns the positions after a device has acknowledged the live messages from first to last.
func afterLive(all Positions, device Device, first, last uint64) Positions {
	receipt := event.Receipt{Shown: []event.MessageRange{{First: first, Last: last}}, Next: last + 1}
	return all.AfterReceipt(device, &receipt, present)
}

func TestReceiptSpeaksOnlyForItsDevice(t *testing.T) {
	all := afterLive(afterLive(Positions{}, laptop, 3, 4), desk, 3, 9)
	view := all.ViewOf(laptop, nil, 12)
	if view.Next != 5 || view.BeforeFirstVisit() != 2 || view.MayShow(2) || !view.MayShow(4) || view.MayShow(5) {
		t.Errorf("the laptop is at %+v", view.Position)
	}
	if !view.ShownElsewhere(9) || !view.MayBeRepeat(9) || view.ShownElsewhere(10) || view.MayBeRepeat(10) {
		t.Errorf("the laptop sees the others as %+v", view.others)
	}
	view = all.ViewOf(laptop, []Session{{Device: 3, Since: 1}}, 12)
	if !view.MayBeRepeat(12) || view.ShownElsewhere(12) {
		t.Error("an open session may have got every message, but has acknowledged none")
	}
}

func TestCountedMessagesAreInNoWindow(t *testing.T) {
	p := Position{Device: laptop}.After(new(Shown(1))).After(&event.Receipt{Next: 14, Counted: 13})
	p = p.After(&event.Receipt{Next: 30, Counted: 29}).After(new(Shown(30)))
	shown := func(p Position) (ids []uint64) {
		for id := range uint64(32) {
			if p.MayShow(id) {
				ids = append(ids, id)
			}
		}
		return ids
	}
	if got := fmt.Sprint(shown(p)); got != "[1 30]" || p.MayRepeat(20) {
		t.Errorf("the window may show %s", got)
	}
	if got := shown(p.afterSending(28, 30)); !slices.Contains(got, 28) || !slices.Contains(got, 29) {
		t.Errorf("after a read, the window may show %v", got)
	}
}

func TestWindowAfterASignOff(t *testing.T) {
	const signOff = 50
	closed := afterLive(afterLive(Positions{}, desk, 1, 9), laptop, 1, 9).AfterSignOff(laptop, signOff, 9, present)
	earlier, later := Session{Device: desk, Since: signOff - 1}, Session{Device: desk, Since: signOff + 1}
	for name, c := range map[string]struct {
		all     Positions
		open    []Session
		mayShow bool
	}{
		"alone":                         {closed, nil, false},
		"beside an earlier session":     {closed, []Session{earlier}, false},
		"after that session is lost":    {closed.AfterLoss(earlier, 9), nil, false},
		"beside a later session":        {closed, []Session{later}, true},
		"after a later session is lost": {closed.AfterLoss(later, 9), nil, true},
		"after an unanswered history":   {closed.AfterRead(laptop, 1, 9), nil, true},
		"after a hint":                  {closed.AfterReceipt(laptop, &event.Receipt{Mention: 3}, present), nil, false},
	} {
		if view := c.all.ViewOf(laptop, c.open, 9); view.MayBeInWindow(5) != c.mayShow || view.SignedOff != signOff {
			t.Errorf("%s: %+v", name, view)
		}
	}
	late := closed.AfterReceipt(laptop, &event.Receipt{Next: 10}, absent)
	if late.Of(laptop).SignedOff == 0 || afterLive(closed, laptop, 10, 10).Of(laptop).SignedOff != 0 {
		t.Error("only a device that is back in the room ends its sign-off")
	}
}

func TestHundredDevicesKeepFewPositions(t *testing.T) {
	all := afterLive(Positions{}, desk, 1, 200)
	for device := range Device(100) {
		all = afterLive(all, 100+device, 1, uint64(100-device))
	}
	if count := len(slices.Collect(all.All())); count != MaxDevices+1 || all.Of(desk).Next != 201 {
		t.Errorf("%d positions; the desk is at %+v", count, all.Of(desk))
	}
	if forgotten := all.ViewOf(150, nil, 200); forgotten.Known() || !forgotten.MayBeInWindow(50) {
		t.Errorf("a forgotten device must get all messages, with marks: %+v", forgotten)
	}
}
