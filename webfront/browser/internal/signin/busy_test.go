package signin

import (
	"strings"
	"testing"

	"parley/projections/chat"
)

func TestBusyPageIsTranslated(t *testing.T) {
	for accepted, wants := range map[string][]string{
		"":                {`lang="en" dir="ltr"`, "again in 7 s"},
		`"><b>`:           {`lang="en" dir="ltr"`, "again in 7 s"},
		"fr, de-CH;q=0.8": {`lang="de" dir="ltr"`, "Versuch in 7 s"},
		"ar, en;q=0.5":    {`lang="ar" dir="rtl"`, "بعد 7"},
	} {
		page := string(busyPageFor(accepted, &chat.Refusal{RetryAfter: 7}))
		for _, want := range wants {
			if !strings.Contains(page, want) {
				t.Errorf("the page for %q lacks %s:\n%s", accepted, want, page)
			}
		}
	}
}
