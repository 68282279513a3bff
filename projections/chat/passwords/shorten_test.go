package passwords

import (
	"strings"
	"testing"
	"time"

	"parley/log/event"
)

// A long name is slowed down like any other, also by other nodes, and the guard does not keep it.
func TestGuardKeepsNoLongName(t *testing.T) {
	var guard, otherNode Guard
	now := time.Now()
	user := event.Principal("sip:" + strings.Repeat("a", 200_000))
	source := Source("127.0.0.1", true, user)
	for range freeGuesses {
		guard.Wrong(user, source, now)
	}
	recent := guard.Recent(now)
	if len(recent) != 1 || len(recent[0].User) > maxKept || len(recent[0].Source) > maxKept {
		t.Fatalf("the guard keeps %.300v", recent)
	}
	otherNode.Learn("n1", recent)
	if guard.Pause(user, source, now) == 0 || otherNode.Pause(user, source, now) == 0 {
		t.Error("the long name has no pause")
	}
	if guard.Pause(user+"b", source, now) != 0 {
		t.Error("another name with the same beginning has a pause")
	}
}
