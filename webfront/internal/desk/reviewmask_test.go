package desk

import "testing"

func TestMaskNames(t *testing.T) {
	names := []string{"Zoë A. Berg-Holm", "zberg@example.com", "田中"}
	for note, want := range map[string]string{
		"Thanked ZOË Berg-Holm.":        "Thanked [reporter].",
		"Wrote to zberg@example.com.":   "Wrote to [reporter].",
		"@zberg's report, for example":  "@[reporter]'s report, for example",
		"田中さんに連絡":                       "[reporter]さんに連絡",
		"A Bloomberg mail, a@other.org": "A Bloomberg mail, a@other.org",
	} {
		if got := maskNames(note, names); got != want {
			t.Errorf("%q becomes %q, want %q", note, got, want)
		}
	}
}
