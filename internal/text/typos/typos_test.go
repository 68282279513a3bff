package typos

import (
	"strings"
	"testing"
)

func TestClosest(t *testing.T) {
	known := []string{"get", "set", "past", "status", "organisation", "members-add", "members-set"}
	for typed, want := range map[string]string{
		"gte": "get", "GET": "get", "met": "get set", "statsu": "status", "organization": "organisation",
		"orgnization": "organisation", "members": "members-add members-set", "list": "", "x": "", "": "",
	} {
		if got := strings.Join(Closest(typed, known), " "); got != want {
			t.Errorf("%q: %q, want %q", typed, got, want)
		}
	}
}
