package admission

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestHealthTellsOfOverloadUntilItHasPassed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMachine(t, 10*time.Millisecond)
		expectAfter := func(pause time.Duration, words string) {
			t.Helper()
			time.Sleep(pause)
			err := m.Problem()
			if (err == nil) != (words == "") || err != nil && !strings.Contains(err.Error(), words) {
				t.Errorf("health says %v, want %q", err, words)
			}
		}
		for range 5000 {
			go func() { _ = m.do(SignIn, Briefly) }() // most are refused
		}
		expectAfter(time.Second, "")
		expectAfter(4*time.Second, "clients wait")
		expectAfter(10*time.Second, "try again")
		expectAfter(time.Minute, "")
	})
}
