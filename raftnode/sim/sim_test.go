package sim

import (
	"fmt"
	"testing"
	"time"

	"parley/internal/testutil/suite"
	"parley/log/event"
)

//suite:slow it simulates whole pools
//suite:norace a seed then takes several seconds: make soak runs 200
//suite:cost long=290

// Random faults, one run for each seed.
func TestSeeds(t *testing.T) {
	for _, seed := range Seeds() {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			nodes := []int{3, 4, 3, 3, 5, 3, 4}[seed%7] // more small pools: they are faster and lose their quorum sooner
			queue := 0
			if seed%2 == 0 {
				queue = 6 // so small that a burst overflows it
			}
			Run(t, Config{Nodes: nodes, Standbys: int(seed/7) % 2, Queue: queue, Seed: seed,
				Replace: time.Duration(seed%3) * 2 * time.Second}, func(w *World) {
				w.Clients(2, Posts(15))
				w.Clients(4, Bursts(60, 40))
				w.Weather(10 * time.Second)
			})
		})
	}
}

func TestCrashDuringElection(t *testing.T) {
	Run(t, Config{Nodes: 4, Seed: Seed(t)}, func(w *World) {
		w.Clients(8, Posts(30))
		w.At(2*time.Second, w.Isolate(w.Leader()))
		w.At(3*time.Second, w.CrashLosing(w.Any(), 40))
		w.At(6*time.Second, w.Heal())
		w.Settle()
		w.Check()
	})
}

// The whole pool loses its power several times.
func TestPowerCuts(t *testing.T) {
	for seed := uint64(1); seed <= suite.Size[uint64](1, 3); seed++ {
		Run(t, Config{Nodes: 3, Seed: seed}, func(w *World) {
			w.Clients(6, Posts(20))
			for at := time.Second; at < 6*time.Second; at += time.Second {
				w.At(at, w.CrashAll(100))
			}
		})
	}
}

// Two of three disks, or three of five, are lost for good.
func TestRecovered(t *testing.T) {
	for seed := uint64(1); seed <= suite.Size[uint64](2, 6); seed++ {
		nodes, left := 3, []int{int(seed) % 3}
		if seed%2 == 0 {
			nodes, left = 5, []int{1, 4}
		}
		Run(t, Config{Nodes: nodes, Seed: seed}, func(w *World) {
			w.Clients(6, Posts(20))
			w.At(1500*time.Millisecond, w.Isolate(func(w *World) *node { return w.nodes[left[0]] }))
			w.At(2*time.Second, w.Recover(left...))
			w.At(2*time.Second, w.Heal())
			w.At(6*time.Second, w.CrashLosing(w.Any(), 50))
		})
	}
}

// Three of five disks are lost, and two operators recover the pool, each on another node.
func TestRecoveredTwice(t *testing.T) {
	for seed := uint64(1); seed <= suite.Size[uint64](2, 4); seed++ {
		Run(t, Config{Nodes: 5, Seed: seed}, func(w *World) {
			w.Clients(6, Posts(20))
			if seed%2 == 0 { // the logs have different lengths
				w.At(1500*time.Millisecond, w.Isolate(func(w *World) *node { return w.nodes[1] }))
			}
			w.At(2*time.Second, w.RecoverEach(1, 4))
			w.At(2*time.Second, w.Heal())
		})
	}
}

// The operator recovers the pool on a node that was down, although the others run.
func TestRecoveredWhileAlive(t *testing.T) {
	for seed := uint64(1); seed <= suite.Size[uint64](2, 4); seed++ {
		Run(t, Config{Nodes: 3 + 2*int(seed%2), Seed: seed}, func(w *World) {
			w.Clients(6, Posts(30))
			for at := time.Second; at < 25*time.Second; at += 8 * time.Second {
				w.At(at, w.RecoverAlive(w.Leader()))
			}
			w.Settle()
			for _, e := range w.ledger.events {
				if e.Kind() == event.KindPoolRecovered {
					t.Errorf("event %d says that the pool was recovered", e.Offset)
				}
			}
		})
	}
}

// The leadership changes every second, by transfers and by crashes, while users send more than the leader accepts.
func TestHandOvers(t *testing.T) {
	for seed := uint64(1); seed <= suite.Size[uint64](1, 3); seed++ {
		Run(t, Config{Nodes: 3, Queue: 6, Seed: seed}, func(w *World) {
			w.Clients(8, Bursts(60, 40))
			for at := time.Second; at < 8*time.Second; at += time.Second {
				w.At(at, w.Transfer())
				w.At(at+500*time.Millisecond, w.CrashLosing(w.Leader(), 50))
			}
		})
	}
}
