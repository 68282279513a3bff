package passwords

import (
	"fmt"
	"testing"
	"time"

	"parley/log/event"
)

// The ordinary mistakes of an office behind one address keep no colleague out, even one whom the node has not seen yet.
func TestOfficeIsNotLockedOut(t *testing.T) {
	for name, wrong := range map[string]func(minute int) event.Principal{
		"a phone with an old password": func(int) event.Principal { return "sip:phone@example.com" },
		"mistyped names": func(n int) event.Principal {
			return event.Principal(fmt.Sprint("sip:", n, "@example.com"))
		},
	} {
		var g Guard
		now := time.Unix(1e9, 0)
		for minute := range 120 {
			now = now.Add(time.Minute)
			g.Wrong(wrong(minute), "192.0.2.1", now)
		}
		if pause := g.Pause("sip:colleague@example.com", "192.0.2.1", now); pause != 0 {
			t.Errorf("%s: a colleague waits %v", name, pause)
		}
	}
}

// Guesses for many accounts slow an address down. A loopback address is exempt unless LimitLoopback is set.
func TestGuessesFromLoopback(t *testing.T) {
	for _, limited := range []bool{false, true} {
		g := Guard{LimitLoopback: limited}
		now := time.Unix(1e9, 0)
		for i := range sourceGuesses {
			user := event.Principal(fmt.Sprint("sip:", i, "@example.com"))
			g.Wrong(user, g.Source("127.0.0.1", true, user), now)
		}
		const next = "sip:next@example.com"
		if pause := g.Pause(next, g.Source("127.0.0.1", true, next), now); pause > 0 != limited {
			t.Errorf("with LimitLoopback %v the pause is %v", limited, pause)
		}
	}
}

// However a source spreads its guesses over accounts, it gets about seven a minute, and one for each account.
func TestGuessesOfOneSource(t *testing.T) {
	const minutes = 120
	for _, accounts := range []int{1, 5, 6, 7, 8, 30, 1000} {
		var g Guard
		now, guesses := time.Unix(1e9, 0), 0
		for range minutes * 60 {
			now = now.Add(time.Second)
			user := event.Principal(fmt.Sprint("sip:", guesses%accounts, "@example.com"))
			if g.Pause(user, "192.0.2.1", now) == 0 {
				g.Wrong(user, "192.0.2.1", now)
				guesses++
			}
		}
		if most := min(accounts, 7) * (minutes + 2*freeGuesses); guesses > most {
			t.Errorf("%d accounts: %d guesses in %d minutes, want at most %d", accounts, guesses, minutes, most)
		}
	}
}
