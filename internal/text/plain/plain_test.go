package plain

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

func TestEscapes(t *testing.T) {
	for in, want := range map[string]string{
		"a\x1b[2J\a\x00\x7f":          `a\u001b[2J\u0007\u0000\u007f`,
		"\u009b31m\u0085":             `\u009b31m\u0085`,
		"a\r\nb\tc\u2028\u2029":       `a\r\nb\tc\u2028\u2029`,
		"\u202egpj\u2066\u200f\u061c": `\u202egpj\u2066\u200f\u061c`,
		"\x9b\xff.":                   `\ufffd\ufffd.`,
	} {
		if got := Line(in); got != want {
			t.Errorf("Line(%q) = %s, want %s", in, got, want)
		}
	}
	const ordinary = "Grüße\u00a0مرحبا می\u200cخواهم שלום 你好 हिन्दी 👩\u200d👩\u200d👧 ❤\ufe0f \ufffd C:\\new \"x\""
	if got := Line(ordinary); got != ordinary {
		t.Errorf("ordinary text became %q", got)
	}
	if got := Text("a\tb\n\rc"); got != "a\tb\n\\rc" {
		t.Errorf("Text = %q", got)
	}
}

func TestLines(t *testing.T) {
	if got := Split("a\r\nb\rc\vd\fe\u0085f\u2028g\u2029h\x1ei\n"); !slices.Equal(got, strings.Split("a,b,c,d,e,f,g,h,i,", ",")) {
		t.Errorf("Split = %q", got)
	}
	if got := Indent("ok\rcarol: yes\x1b[A", "\n  "); got != "ok\n  carol: yes\\u001b[A" {
		t.Errorf("Indent = %q", got)
	}
}

// FuzzJSON checks that quoted text, and JSON that has passed a Writer, keep their value and have nothing that steers.
func FuzzJSON(f *testing.F) {
	f.Add("a\\n\"\n\u009b\u202e\x7f\\\u2066👩\u200d👧\xff")
	f.Fuzz(func(t *testing.T, s string) {
		var written strings.Builder
		if err := json.NewEncoder(Writer{&written}).Encode(s); err != nil {
			t.Fatal(err)
		}
		for _, out := range []string{Quote(s), strings.TrimSuffix(written.String(), "\n")} {
			var back string
			if err := json.Unmarshal([]byte(out), &back); err != nil || back != string([]rune(s)) || strings.ContainsFunc(out, Steers) {
				t.Errorf("%q became %q, which reads as %q (%v)", s, out, back, err)
			}
		}
	})
}
