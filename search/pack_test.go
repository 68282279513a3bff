package search

import "testing"

func FuzzPack(f *testing.F) {
	for _, s := range []string{"", "e", "the rest is noise", "l l\x7f\x00", "für", "\xff e"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		packed := appendPacked(nil, text)
		if got := appendUnpacked(nil, packed); string(got) != text || len(packed) > len(text)+1 {
			t.Errorf("%q is packed as %q, and unpacked as %q", text, packed, got)
		}
		if r, err := parseRow([]byte(text)); err == nil { // damage
			r.roomID()
			appendUnpacked(nil, r.text)
		}
	})
}
