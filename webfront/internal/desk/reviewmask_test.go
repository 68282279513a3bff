package desk

import "testing"

func TestMaskNames(t *testing.T) {
	names := nameSet{}.add("Zoë A. Berg-Holm", "zberg@example.com", "田中", "Will May", "will.may@example.com")
	for note, want := range map[string]string{
		"Thanked ZOË Berg-Holm.":        "Thanked [name].",
		"Wrote to zberg@example.com.":   "Wrote to [name].",
		"@zberg's report, for example":  "@[name]'s report, for example",
		"田中さんに連絡":                       "[name]さんに連絡",
		"HR will ask Will":              "HR will ask [name]",
		"A Bloomberg mail, a@other.org": "A Bloomberg mail, a@other.org",
	} {
		if got := maskNames(note, names.has); got != want {
			t.Errorf("%q becomes %q, want %q", note, got, want)
		}
	}
}
