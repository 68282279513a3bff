package display

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestPartsEndAtSensiblePlaces(t *testing.T) {
	a, b := strings.Repeat("a", 40), strings.Repeat("b", 30)
	for text, want := range map[string][]string{
		"":                         nil,
		a + b[:24]:                 {a + b[:24]},
		a + " x " + b:              {"(1/2) " + a + " x", "(2/2)   | " + b},
		a + ", x " + b:             {"(1/2) " + a + ",", "(2/2)   | x " + b},
		a + "\n  | x " + b:         {"(1/2) " + a, "(2/2)   | x " + b},
		a + "\n[1] x\n  | " + b:    {"(1/2) " + a, "(2/2) [1] x\n  | " + b},
		"Bob: " + a + b:            {"(1/2) Bob: " + a + b[:13], "(2/2)   | " + b[13:]},
		a + a[:17] + "e\u0301" + b: {"(1/2) " + a + a[:17], "(2/2)   | e\u0301" + b},
	} {
		if got := Parts(text, 64); !slices.Equal(got, want) {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}

func TestPartsKeepCharactersWhole(t *testing.T) {
	for _, character := range []string{"ü", "語", "👍🏽", "👩‍👩‍👧", "🇩🇪", "1️⃣", "a\u0301\u0302"} {
		for size := 64; size < 90; size++ {
			text := strings.Repeat(character, 100)
			for _, part := range checkedParts(t, text, size) {
				if strings.ReplaceAll(part, character, "") != "" {
					t.Fatalf("a part of %d bytes is %q", size, part)
				}
			}
		}
	}
}

// checkedParts returns the parts of a text without their numbers and bars.
func checkedParts(t *testing.T, text string, size int) []string {
	t.Helper()
	parts := Parts(text, size)
	for i, part := range parts {
		if len(part) > size || !utf8.ValidString(part) {
			t.Fatalf("a part of at most %d bytes is %q", size, part)
		}
		rest, numbered := strings.CutPrefix(part, fmt.Sprintf("(%d/%d) ", i+1, len(parts)))
		if len(parts) > 1 {
			if !numbered {
				t.Fatalf("part %d of %d is %q", i+1, len(parts), part)
			}
			parts[i] = strings.TrimPrefix(rest, Further)
		}
	}
	bare := strings.NewReplacer(" ", "", "\n", "", "|", "")
	if got := bare.Replace(strings.Join(parts, "")); got != bare.Replace(text) {
		t.Fatalf("the parts of %q are %q", text, parts)
	}
	return parts
}

func FuzzParts(f *testing.F) {
	f.Add(strings.Repeat("word, and\n[another ", 500), uint8(0)) // more than 99 parts
	f.Add("a"+strings.Repeat("\u0301", 200), uint8(3))
	f.Add(strings.Repeat("x", 58)+"\n"+strings.Repeat("y", 58)+"\n", uint8(0))
	f.Fuzz(func(t *testing.T, text string, size uint8) {
		checkedParts(t, strings.ToValidUTF8(text, ""), minPart+int(size))
	})
}

func TestPartSize(t *testing.T) {
	const room = "sip:room-Lobby@contoso.test"
	for _, udp := range []bool{false, true} {
		text := strings.Repeat("x", CapacityOf("baresip v1.0.0 (x86_64/linux)", room, true, udp).PartSize(400))
		if line := fmt.Sprintf("\r%s: \"%s\"\n", room, text); len(line) >= 512 || len(line) < 500 {
			t.Errorf("baresip's line has %d bytes", len(line))
		}
	}
	size := func(softphone, udp bool, head int) int { return CapacityOf("", room, softphone, udp).PartSize(head) }
	got := []int{size(false, false, 400), size(true, false, 400), size(true, false, 2000), size(true, true, 400)}
	if want := []int{16 << 10, 2500, 1400, 700}; !slices.Equal(got, want) {
		t.Errorf("other clients get %v bytes, want %v", got, want)
	}
}
