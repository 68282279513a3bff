package admin_test

import (
	"encoding/json"
	"testing"

	"parley/internal/admin/adminapi"
)

// A piece of a backup is read whether it has the usual form or another one with the same meaning.
func TestPieceOf(t *testing.T) {
	usual, err := json.Marshal(adminapi.BackupPiece{Data: []byte("\xfb\xff entry")})
	if err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{string(usual): "\xfb\xff entry", `{"data": "Zm9v"}`: "foo", `{"data":"Zm9v","more":"x"}`: "foo", `{"data":"\u005am9v"}`: "foo", `{"data":null}`: ""} {
		if got, err := adminapi.PieceOf([]byte(line)); err != nil || string(got) != want {
			t.Errorf("%s: %q %v", line, got, err)
		}
	}
	for _, line := range []string{"", `{"data":"Zm9v`, `{"data":"?"}`} {
		if got, err := adminapi.PieceOf([]byte(line)); err == nil {
			t.Errorf("%s: %q", line, got)
		}
	}
}
