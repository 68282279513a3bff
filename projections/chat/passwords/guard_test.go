package passwords

import (
	"fmt"
	"testing"
	"time"

	"parley/log/event"
)

// Somebody who guesses waits longer and longer, on all nodes. The same user elsewhere, and other users at the same
// address, do not.
func TestGuard(t *testing.T) {
	const alice, bob, home, office = event.Principal("sip:alice@a"), event.Principal("sip:bob@a"), "192.0.2.1", "192.0.2.2"
	now := time.Unix(1_800_000_000, 0)
	var one, two Guard
	one.Right(bob, home, now)
	tries := 0
	for end := now.Add(5 * time.Minute); now.Before(end); now = now.Add(100 * time.Millisecond) {
		if one.Pause(alice, home, now) == 0 {
			one.Wrong(alice, home, now)
			tries++
		}
	}
	if tries < freeGuesses || tries > 20 {
		t.Errorf("%d guesses in 5 minutes", tries)
	}
	two.Learn("n1", one.Recent(now))
	for name, g := range map[string]*Guard{"n1": &one, "n2": &two} {
		if p := g.Pause(alice, home, now); p <= 0 || p > longestPause {
			t.Errorf("%s: who guesses waits %v", name, p)
		}
		if p := g.Pause(alice, office, now); p != 0 {
			t.Errorf("%s: the user waits %v elsewhere", name, p)
		}
		if p := g.Pause(bob, home, now); p != 0 {
			t.Errorf("%s: another user waits %v", name, p)
		}
	}
	two.Learn("n1", nil)
	if p := two.Pause(alice, home, now); p != 0 {
		t.Errorf("n1 has taken it back, and n2 lets wait %v", p)
	}
	now = now.Add(longestPause)
	one.Right(alice, home, now)
	one.Wrong(alice, home, now)
	if p := one.Pause(alice, home, now); p != 0 {
		t.Errorf("after the right password a mistake costs %v", p)
	}
	if got := one.Recent(now); len(got) != 1 || got[0].Wrong != 1 {
		t.Errorf("%v", got)
	}

	// One password for many accounts.
	for i := range sourceGuesses + 5 {
		one.Wrong(event.Principal(fmt.Sprintf("sip:u%d@a", i)), home, now)
	}
	if p := one.Pause("sip:new@a", home, now); p <= 0 {
		t.Error("trying many accounts costs nothing")
	}
	if p := one.Pause(bob, home, now); p != 0 {
		t.Errorf("who has signed in from there waits %v", p)
	}
	if p := one.Pause("sip:new@a", home, now.Add(remembered+time.Second)); p != 0 {
		t.Errorf("it is never forgotten: %v", p)
	}

	// Guesses never keep a user waiting who has signed in from there before.
	for end := now.Add(8 * time.Hour); now.Before(end); now = now.Add(10 * time.Second) {
		one.Wrong(event.Principal(fmt.Sprintf("sip:u%d@a", now.Unix())), home, now)
	}
	if p, q := one.Pause(bob, home, now), one.Pause("sip:new@a", home, now); p != 0 || q == 0 {
		t.Errorf("after a day of guesses bob waits %v, and somebody new %v", p, q)
	}
}

// Guessing does not use up the memory.
func TestGuardMemory(t *testing.T) {
	var g Guard
	now := time.Unix(1_800_000_000, 0)
	for i := range 3 * maxPairs {
		g.Wrong(event.Principal(fmt.Sprint("sip:u", i, "@a")), fmt.Sprint(i%1000), now)
	}
	pairs := 0
	for _, o := range g.own {
		pairs += len(o.users)
	}
	if pairs > maxPairs || pairs != g.pairs {
		t.Errorf("%d pairs, counted as %d", pairs, g.pairs)
	}
}

func TestRecentHasASourceThatGuessesAgain(t *testing.T) {
	var guard Guard
	now := time.Now()
	expect := func(when string, want int) {
		t.Helper()
		if got := guard.Recent(now); len(got) != want {
			t.Errorf("%s: %v, want %d guesses", when, got, want)
		}
	}
	guard.Wrong("sip:a@d.test", "host", now)
	expect("after a wrong password", 1)
	guard.Right("sip:a@d.test", "host", now)
	expect("after the right one", 0)
	guard.Wrong("sip:a@d.test", "host", now)
	expect("after a second wrong one", 1)
	now = now.Add(2 * remembered)
	expect("much later", 0)
	guard.Wrong("sip:b@d.test", "host", now)
	expect("after a guess at another account", 1)
}

func TestOldPasswordsKeepNoColleagueOut(t *testing.T) {
	const office, minutes = "192.0.2.2", 30
	for _, devices := range []int{6, 20} {
		var guard, otherNode Guard
		now := time.Unix(1_800_000_000, 0)
		retryAll := func() (checked int) {
			now = now.Add(10 * time.Second)
			for i := range devices {
				user := event.Principal(fmt.Sprintf("sip:u%d@a", i))
				if guard.Pause(user, office, now) == 0 {
					guard.Wrong(user, office, now)
					checked++
				}
			}
			return checked
		}
		for range 6 * devices * freeGuesses {
			retryAll()
		}
		checked := 0
		for range 6 * minutes {
			checked += retryAll()
			otherNode.Learn("n1", guard.Recent(now))
			if pause := guard.Pause("sip:new@a", office, now) + otherNode.Pause("sip:new@a", office, now); pause > 0 {
				t.Fatalf("beside %d devices a colleague waits %v", devices, pause)
			}
		}
		if checked > 7*minutes {
			t.Errorf("%d devices have had %d guesses in %d minutes", devices, checked, minutes)
		}
	}
}

func TestCorrectPasswordsLeaveOnlyHashes(t *testing.T) {
	var g Guard
	now := time.Unix(1_800_000_000, 0)
	for i := range maxPairs + 10 {
		g.Right("sip:ann@a", fmt.Sprint(i), now)
	}
	if len(g.own) > 0 || len(g.right) > maxPairs {
		t.Errorf("%d sources and %d hashes", len(g.own), len(g.right))
	}
	source := fmt.Sprint(maxPairs)
	if !g.Knows("sip:ann@a", source, now) || g.Knows("sip:ann@", "a"+source, now) {
		t.Error("the guard mixes up accounts or sources")
	}
}
