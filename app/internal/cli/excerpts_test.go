package cli

import (
	"encoding/json"
	"testing"
)

func TestExcerptsOfAnotherFormAreShownAsSent(t *testing.T) {
	for sent, want := range map[string]string{
		``: ``, `[{"name":"a.txt","text":"words"}]`: `"a.txt": "words"`, `["words"]`: `["words"]`,
	} {
		if got := excerptsOf(map[string]json.RawMessage{"excerpts": []byte(sent)}); got != want {
			t.Errorf("%s is shown as %s, want %s", sent, got, want)
		}
	}
}
