package drill

import (
	"flag"
	"os/exec"
	"runtime"
	"testing"
	"time"
)

var healthyFor = flag.Duration("faults.healthy", 10*time.Minute, "how long a healthy pool is watched for false alarms")

// A healthy pool raises no alarm and moves no feed, even if it is slow.
func TestNoFalseAlarm(t *testing.T) {
	if !*everyFault {
		t.Skip("it needs -faults.all")
	}
	enclosed := enclosedScene(t)
	if enclosed == nil {
		return
	}
	t.Run("beside busy processes", func(t *testing.T) {
		s := &scene{t: t, program: enclosed.program}
		s.open(SandboxOptions{Enclosed: true}, backupSetting)
		s.startPosting()
		s.occupyProcessors()
		s.staysHealthy()
	})
	t.Run("with 40 ms between two sites", func(t *testing.T) {
		s := &scene{t: t, program: enclosed.program}
		s.openTwoSites()
		s.startPosting()
		s.separateSites(40 * time.Millisecond)
		s.staysHealthy()
	})
}

// occupyProcessors runs two endless loops for each processor, until the test ends.
func (s *scene) occupyProcessors() {
	for range 2 * runtime.NumCPU() {
		loop := exec.CommandContext(s.t.Context(), "sh", "-c", "while :; do :; done")
		s.must(loop.Start())
		s.t.Cleanup(func() { _ = loop.Wait() }) // it was killed
	}
}

// staysHealthy reads /readyz of all nodes each second, and the other surfaces at every tenth time.
func (s *scene) staysHealthy() {
	epoch, began := s.feed().Epoch, time.Now()
	for round := 0; time.Since(began) < *healthyFor; round++ {
		for _, id := range s.pool.nodes {
			if _, err := s.readyzShows(id, "", ""); err != nil {
				s.t.Fatalf("a false alarm of %s after %.0f s: %v", id, time.Since(began).Seconds(), err)
			}
		}
		if round%10 == 0 {
			if alarm := s.wrong(); alarm != "" {
				s.t.Fatalf("a false alarm after %.0f s: %s", time.Since(began).Seconds(), alarm)
			}
		}
		time.Sleep(time.Second)
	}
	s.feedHasStayed(epoch)
	s.countPosts()
}
