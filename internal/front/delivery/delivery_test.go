package delivery

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestEachOnceAndInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var sent []int
		hold := make(chan struct{})
		l := Crowds(func(c int) { <-hold; sent = append(sent, c) })
		l.Add(0)
		synctest.Wait()
		want := []int{0}
		for c := range 100 {
			l.Add(c) // 0 again: it may have got more since its turn began
			l.Add(c)
			want = append(want, c)
		}
		close(hold)
		synctest.Wait()
		if !slices.Equal(sent, want) {
			t.Errorf("sent to %v", sent)
		}
	})
}

// The times are those of synctest's clock.
func TestPresenceIsSpread(t *testing.T) {
	for people, want := range map[int][2]time.Duration{1: {0, 0}, 320: {900 * time.Millisecond, time.Second}, 20_000: {7 * time.Second, 9 * time.Second}} {
		synctest.Test(t, func(t *testing.T) {
			began, done := time.Now(), make(chan time.Duration, people)
			l := Presence(func(int) { done <- time.Since(began) })
			for c := range people {
				l.Add(c)
			}
			var last time.Duration
			for range people {
				last = <-done
			}
			if last < want[0] || last > want[1] {
				t.Errorf("the last of %d had its turn after %v, want %v to %v", people, last, want[0], want[1])
			}
			time.Sleep(2 * tick) // the goroutine ends
		})
	}
}

func TestCrowdsWaitOnlyWhileTheirLineSends(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		send := func(int) { time.Sleep(time.Second) }
		for line, want := range map[*Line[int]]bool{Crowds(send): true, Presence(send): false} {
			line.Add(1)
			synctest.Wait()
			during := CrowdsWait()
			time.Sleep(time.Minute)
			if after := CrowdsWait(); during != want || after {
				t.Errorf("crowds wait: %v during the delivery, want %v; %v after it", during, want, after)
			}
		}
	})
}
