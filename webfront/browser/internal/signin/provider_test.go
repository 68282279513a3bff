package signin

import (
	"testing"
)

// A sign-in ends on a page of the client, whatever its link says.
func TestOwnPage(t *testing.T) {
	for to, want := range map[string]string{"": "/", "/": "/", "/#7/12": "/#7/12", "/rooms?id=7#x": "/rooms?id=7#x", "//evil.test/": "/", "https://evil.test/rooms": "/rooms",
		"//evil.test/rooms?id=7": "/rooms?id=7", "/\\evil.test": "/", "\\\\evil.test/rooms": "/", "/chat/v1/session": "/", "javascript:alert(1)": "/", "%zz": "/"} {
		if got := OwnPage(to); got != want {
			t.Errorf("%q leads to %q, want %q", to, got, want)
		}
	}
}
