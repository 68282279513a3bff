package objects

import "testing"

func TestSizes(t *testing.T) {
	for text, want := range map[string]uint64{"": 0, "0": 0, "0 GB": 0, "500": 500, "500 MB": 500e6, "10GB": 10e9, "1.5 gb": 1500e6, " 2 TB ": 2e12, "2g": 2e9, "1GiB": 1 << 30,
		"16000000000000 kB": 16e15} {
		got := uint64(7)
		if err := setQuota(&got, &text); err != nil || got != want {
			t.Errorf("%q is %d bytes, want %d: %v", text, got, want, err)
		}
		again := ShowSize(got)
		if err := setQuota(&got, &again); err != nil || got != want {
			t.Errorf("%q is shown as %q, which is %d bytes: %v", text, again, got, err)
		}
	}
	for _, text := range []string{"1,5 GB", "1,500 MB", "-1 GB", "much", "10 GB each", "0.0001 kB", "99999999999 TB", "GB", "١٠ GB"} {
		if got := uint64(7); setQuota(&got, &text) == nil || got != 7 {
			t.Errorf("%q is taken for %d bytes", text, got)
		}
	}
	if got := uint64(7); setQuota(&got, nil) != nil || got != 7 {
		t.Errorf("a missing size changes it to %d", got)
	}
}
