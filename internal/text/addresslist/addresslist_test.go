package addresslist

import "testing"

// Package dirimport tests whole lists.

func TestBareFindsOnePastedAddress(t *testing.T) {
	for _, text := range []string{
		"Ann Lee <Ann@x.test>", "<ann@x.test>;", `"Lee, Ann" <ann@x.test>`, "mailto:ann@x.test?subject=Hi",
		"'ann@x.test'",
		"Ann Lee [mailto:ann@x.test]", "ann@x.test\u200b", "SMTP:ann@x.test", "Ann Lee <sip:ann@x.test>", "ann@x.test,",
		"ann@x.test (Lee, Ann)", "Ann <sip:ann@x.test>;tag=1",
	} {
		if got := Bare(text); got != "ann@x.test" {
			t.Errorf("%q is read as %q", text, got)
		}
	}
	for _, text := range []string{
		"ann", "Ann@localhost", "sip:jörg@x.test", "sip:ann@x.test;transport=tls", "ann lee@x.test", "Ann Lee",
		"ann@x.test;bob@x.test", "ann@x.test,bob@x.test", "Ann <ann@x.test>; Bob <bob@x.test>",
		"boss@x.test <ann@x.test>", "Ann <ann@x.test>; CN=Nope,DC=x", "<ann@x.test>, bob", "ann@x.test; Bob Lee",
	} {
		if got := Bare(text); got != text {
			t.Errorf("%q is changed to %q", text, got)
		}
	}
}
