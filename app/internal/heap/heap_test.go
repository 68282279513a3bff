package heap

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/base/wait"
)

func TestGCPercent(t *testing.T) {
	const mib = 1 << 20
	for _, c := range []struct {
		live, memory int64
		want         int
	}{
		{0, 24 << 30, 400}, {20 * mib, 24 << 30, 400}, {256 * mib, 24 << 30, 200}, {1500 * mib, 24 << 30, 100},
		{32 * mib, 1 << 30, 200}, {200 * mib, 1 << 30, 100}, {20 * mib, 0, 100},
	} {
		if got := gcPercent(c.live, c.memory); got != c.want {
			t.Errorf("%d MiB of %d: %d %%, want %d", c.live/mib, c.memory/mib, got, c.want)
		}
	}
}

func TestMayAskForHugePages(t *testing.T) {
	const onRequest = "always [madvise] never\n"
	if !mayAsk(onRequest, "0\n", "") {
		t.Error("not asked for on a usual system")
	}
	for _, c := range [][3]string{
		{"[always] madvise never\n", "0\n", ""}, {"", "", ""},
		{onRequest, "2\n", ""}, {onRequest, "0\n", "disablethp=1"},
	} {
		if mayAsk(c[0], c[1], c[2]) {
			t.Errorf("asked for with %q", c)
		}
	}
}

func TestOnlyASmallQuietHeapGivesMemoryBack(t *testing.T) {
	const mib = 1 << 20
	type phase struct {
		name             string
		seconds          int
		live, held, rate int64 // MiB, and MiB a second
		percent, frees   int
	}
	p, allocated := policy{memory: 24 << 30, limit: 24 << 30}, int64(0)
	for _, c := range []phase{
		{"a small pool starts", 10, 10, 20, 1, quietPercent, 0},
		{"a rebuild", 20, 128, 700, 200, 400, 0},
		{"a short rest", quietSeconds - 1, 128, 700, 0, 400, 0},
		{"an export", 20, 256, 300, 200, 200, 0},
		{"the work is done, and its data was live at the last collection", quietSeconds, 256, 300, 0, quietPercent, 1},
		{"people chat", 600, 100, 125, 1, quietPercent, 0},
		{"one large request", 1, 100, 130, 10, 400, 0},
		{"which left little", 60, 100, 130, 0, quietPercent, 0},
		{"a cache is dropped", 1, 30, 130, 0, quietPercent, 1},
		{"a large pool by day", 60, 1500, 3000, 50, 100, 0},
		{"a large pool at night", 600, 1500, 3000, 0, 100, 0},
	} {
		percent, frees := 0, 0
		for range c.seconds {
			allocated += c.rate * mib
			var free bool
			if percent, free = p.next(usage{live: c.live * mib, held: c.held * mib, allocated: allocated}); free {
				frees++
			}
		}
		if percent != c.percent || frees != c.frees {
			t.Errorf("%s: %d %% and %d times freed, want %d and %d", c.name, percent, frees, c.percent, c.frees)
		}
	}
}

func TestLimitedMemoryLimitsTheHeadroom(t *testing.T) {
	const mib = 1 << 20
	for live, want := range map[int64]int{100: 400, 250: 204, 600: 150, 1000: 113, 2000: 30, 9000: leastPercent} {
		p := policy{memory: 24 << 30, limit: 3000 * mib}
		if got, _ := p.next(usage{live: live * mib, stacks: 300 * mib, allocated: 1000 * mib}); got != want {
			t.Errorf("with %d MiB in use, GOGC is %d, want %d", live, got, want)
		}
	}
}

func TestOnlyALargeTightHeapIsCollectedEarly(t *testing.T) {
	const mib = 1 << 20
	for _, c := range []struct {
		name                string
		live, goal, garbage int64
		want                bool
	}{
		{"too soon", 1600, 2000, 100, false},
		{"in time", 1600, 2000, 240, true},
		{"Go has begun", 1600, 2000, 300, false},
		{"enough headroom", 1600, 3200, 800, false},
		{"a small heap", 400, 500, 50, false},
		{"no headroom", 1600, 1600, 50, false},
	} {
		var w cycleWatch
		now := usage{live: c.live * mib, goal: c.goal * mib, allocated: 5000 * mib, cycles: 7}
		if collect, _ := w.next(now, time.Time{}); collect {
			t.Errorf("%s: a collection follows the last one at once", c.name)
		}
		now.allocated += c.garbage * mib
		if got, _ := w.next(now, time.Time{}); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
		if again, _ := w.next(now, time.Time{}); again {
			t.Errorf("%s: a second collection is begun", c.name)
		}
	}
}

func TestOnlyACalmHeapHasSpareHeadroom(t *testing.T) {
	const mib = 1 << 20
	type moment struct{ second, garbage, wantSpare int64 }
	for name, moments := range map[string][]moment{
		"a usual day":                         {{20, 200, 200}, {24, 240, 160}, {27, 280, 120}},
		"a feed catches up, and is then held": {{2, 200, 0}, {3, 240, 160}, {6, 280, 120}},
		"all sign in":                         {{2, 200, 0}, {3, 240, 160}, {4, 340, 0}},
		"the headroom is nearly used up":      {{60, 390, 0}},
	} {
		var w cycleWatch
		now, began := usage{live: 1600 * mib, goal: 2000 * mib, cycles: 7}, time.Unix(1e9, 0)
		w.next(now, began)
		for _, m := range moments {
			now.allocated = m.garbage * mib
			if _, spare := w.next(now, began.Add(time.Duration(m.second)*time.Second)); spare != m.wantSpare*mib {
				t.Errorf("%s, second %d: %d MiB are spare, want %d", name, m.second, spare/mib, m.wantSpare)
			}
		}
	}
}

func TestALateCollectionOfACalmHeapNeedsNoHelp(t *testing.T) {
	const mib = 1 << 20
	var w cycleWatch
	now, began := usage{live: 1000 * mib, goal: 2000 * mib, cycles: 7}, time.Unix(1e9, 0)
	w.next(now, began)
	for garbage, want := range map[int64]int64{800: 200, 990: 50, 1020: 0} {
		now.allocated = garbage * mib
		if _, spare := w.next(now, began.Add(time.Minute)); spare != want*mib {
			t.Errorf("after %d MiB, %d MiB are spare, want %d", garbage, spare/mib, want)
		}
	}
}

func TestBackgroundWorkIsNotHeldForEver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var holds holdLimit
		var held []bool
		for _, gap := range []time.Duration{0, 2 * time.Second, 0, 0, time.Second / 2} {
			time.Sleep(gap)
			holds.run(func() {
				held = append(held, wait.BackgroundWorkIsHeld())
				time.Sleep(4 * time.Second)
			})
		}
		if want := []bool{true, true, false, true, false}; !slices.Equal(held, want) {
			t.Errorf("held during the collections: %v, want %v", held, want)
		}
	})
}
