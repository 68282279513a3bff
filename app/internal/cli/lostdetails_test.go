package cli

import "testing"

func TestLostChangeSaysThatAUserWasDisabled(t *testing.T) {
	for line, want := range map[string]string{
		`{"kind":"user_changed","user":"dave"}`:                `enabled=false user="dave"`,
		`{"kind":"user_changed","user":"dave","enabled":true}`: `enabled=true user="dave"`,
		`{"kind":"user_removed","user":"dave"}`:                `user="dave"`,
	} {
		if got := lostDetails([]byte(line)); got != want {
			t.Errorf("%s is shown as %s", line, got)
		}
	}
}
