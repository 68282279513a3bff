package compare

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

func TestOneHashForEachNodeAndRound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 55*time.Minute)
		defer cancel()
		var nodes [4]rounds
		var hashes, compared [4]atomic.Int32
		var head atomic.Uint64
		var wg sync.WaitGroup
		for i := range nodes {
			all := nodes[i].all(ctx, 10*time.Minute)
			wg.Go(func() {
				for at := range all {
					if at == 0 {
						at = nodes[i].begin(event.Offset(head.Add(1)))
					}
					for j := range nodes {
						d, _ := nodes[j].once(at, at-1, func() (adminapi.Digest, error) {
							hashes[j].Add(1)
							return adminapi.Digest{Offset: at}, nil
						})
						if d.Offset != at {
							t.Errorf("the digest of event %d, asked for %d", d.Offset, at)
						}
					}
					compared[i].Add(1)
				}
			})
		}
		wg.Wait()
		for i := range nodes {
			if h, c := hashes[i].Load(), compared[i].Load(); h != c || c < 5 || c > 6 {
				t.Errorf("node %d has hashed %d times for %d comparisons, want 5 or 6 of each", i, h, c)
			}
		}
	})
}

func TestWhichQuestionsBeginARound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var node rounds
		node.all(t.Context(), time.Minute)
		for _, question := range []struct {
			about       string
			at, reached event.Offset
			begins      bool
		}{
			{"an offset that the node has passed", 7, 10, false},
			{"the node's offset", 10, 10, true},
			{"a later offset", 14, 10, true},
			{"that offset again, which the log has not reached", 14, 10, false},
			{"the node's offset again", 10, 10, true},
			{"the unreached offset after another round", 14, 10, false},
			{"that offset once it is reached", 14, 14, true},
			{"a still later offset", 20, 14, true},
		} {
			time.Sleep(time.Minute)
			noHash := func() (adminapi.Digest, error) { return adminapi.Digest{}, nil }
			if _, err := node.once(question.at, question.reached, noHash); err != nil {
				t.Fatal(err)
			}
			began := len(node.invited) > 0
			if began {
				<-node.invited
			}
			if began != question.begins {
				t.Errorf("a question about %s: begins a round is %v", question.about, began)
			}
		}
	})
}

func TestOffsetThatIsReachedAfterItsRound(t *testing.T) {
	r := rounds{lasts: time.Hour}
	for _, reached := range []event.Offset{6, 7} {
		d, err := r.once(7, reached, func() (adminapi.Digest, error) { return adminapi.Digest{Offset: reached}, nil })
		if err != nil || d.Offset != reached {
			t.Errorf("at event %d: %+v, %v", reached, d, err)
		}
	}
}

func TestBusyNodePutsOffARoundForOnePeriodAtMost(t *testing.T) {
	const every = 10 * time.Minute
	for busyFor, earliest := range map[time.Duration]time.Duration{
		0: 9 * time.Minute, 14 * time.Minute: 14 * time.Minute, time.Hour: 19 * time.Minute,
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			node := rounds{busy: func() bool { return time.Since(began) < busyFor }}
			node.next(t.Context(), every, nil)
			if waited := time.Since(began); waited < earliest || waited > earliest+time.Minute {
				t.Errorf("busy for %v: the round began after %v", busyFor, waited)
			}
		})
	}
}
