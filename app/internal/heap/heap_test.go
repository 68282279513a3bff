package heap

import "testing"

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
