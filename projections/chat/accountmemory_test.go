//go:build !race

// The race detector changes what is allocated.

package chat

import (
	"fmt"
	"runtime"
	"testing"

	"parley/log/event"
)

// foldAccounts returns a state with accounts in teams of ten. It is cloned as often as that of a busy node.
func foldAccounts(t testing.TB, accounts int) *State {
	s := NewState()
	fold(t, s, event.Meta{}, &event.PoolFormed{Domain: testDomain, Format: event.NewestFormat})
	var team []event.Principal
	for i := range accounts {
		user := event.UserPrincipal(fmt.Sprintf("user%06d@%s", i, testDomain))
		info := event.UserInfo{DisplayName: fmt.Sprintf("First Last %06d", i), Email: user.Address(), Enabled: true}
		secret := event.Secret{Realm: testDomain, Sealed: make([]byte, 170)}
		fold(t, s, event.Meta{}, &event.UserCreated{User: user, Info: info, Secret: secret})
		team = append(team, user)
		if len(team) == 10 {
			name := event.GroupInfo{Name: fmt.Sprint("Team ", i)}
			fold(t, s, event.Meta{}, &event.GroupCreated{Group: limitsGroup(i), Info: name, Members: team})
			team = nil
		}
		if i%200 == 0 {
			s = s.Clone()
		}
	}
	return s
}

// memoryOfAccount returns what stays on the heap for each of some accounts.
func memoryOfAccount(t testing.TB, accounts int) (bytes, objects float64) {
	var before, after runtime.MemStats
	heap()
	runtime.ReadMemStats(&before)
	s := foldAccounts(t, accounts)
	heap()
	runtime.ReadMemStats(&after)
	runtime.KeepAlive(s)
	each := func(from, to uint64) float64 { return (float64(to) - float64(from)) / float64(accounts) }
	return each(before.HeapAlloc, after.HeapAlloc), each(before.HeapObjects, after.HeapObjects)
}

func TestAccountsTakeLittleMemory(t *testing.T) {
	if bytes, objects := memoryOfAccount(t, 10_000); bytes > 950 || objects > 8 {
		t.Errorf("an account takes %.0f bytes in %.1f objects", bytes, objects)
	}
}

// This depends on the compiler, which must inline the methods that unpack accounts.
func TestReadingAccountsMakesNoGarbage(t *testing.T) {
	if testing.CoverMode() != "" {
		t.Skip("counting statements changes what is inlined")
	}
	s := foldAccounts(t, 1000)
	allocations := testing.AllocsPerRun(3, func() { readAccounts(t, s) })
	if allocations > 20 {
		t.Errorf("reading 1,000 accounts allocates %v objects", allocations)
	}
}

func readAccounts(t testing.TB, s *State) {
	for u := range s.Directory().UsersIn(Everyone) {
		if !s.Enabled(u.URI) || s.People().Account(s.People().ID(u.URI)) != u.URI {
			t.Fatalf("%s is not found", u.URI)
		}
	}
}

func BenchmarkAccounts(b *testing.B) {
	accounts := benchLimits().users
	for b.Loop() {
		start := processorTime()
		bytes, objects := memoryOfAccount(b, accounts)
		b.ReportMetric(float64(processorTime()-start)/float64(accounts), "cpu-ns/account")
		b.ReportMetric(bytes, "live-B/account")
		b.ReportMetric(objects, "objects/account")
	}
}
