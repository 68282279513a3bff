package cli

import (
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
)

func TestResumePreviewOfAClockThatWentBack(t *testing.T) {
	for confirmed, parts := range map[bool][]string{
		false: {"still get the time 2031", "--confirm-clock", "nothing would change"},
		true:  {"would go back from 2031 to 2027", `legal hold "case"`},
	} {
		clock := &adminapi.EarlyClock{Now: "2027", LastEvent: "2031", Confirmed: confirmed, Holds: []string{"case"}}
		var out strings.Builder
		if err := printResumePreview(&out, &adminapi.PoolResumed{Clock: clock}); err != nil {
			t.Fatal(err)
		}
		for _, part := range parts {
			if !strings.Contains(out.String(), part) {
				t.Errorf("confirmed=%t: the preview lacks %q:\n%s", confirmed, part, &out)
			}
		}
	}
}

// A script and --force show no preview.
func TestConfirmedClockNamesTheHoldsThatMissMessages(t *testing.T) {
	var stdout, stderr strings.Builder
	clock := &adminapi.EarlyClock{Confirmed: true, Holds: []string{"case"}}
	newApp(&stdout, &stderr).reportResumed(&adminapi.PoolResumed{Clock: clock})
	if !strings.Contains(stderr.String(), `legal hold "case"`) {
		t.Errorf("the command says %q, and warns %q", &stdout, &stderr)
	}
}
