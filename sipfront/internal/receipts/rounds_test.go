package receipts

import (
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// heldPool leaves the answers to the test.
type heldPool struct {
	state    *chat.State
	commands chan heldCommand
}

type heldCommand struct {
	groups []chatcmd.ReceiptGroup
	done   func(chat.Outcome, error)
}

func (p heldPool) State() *chat.State { return p.state }

func (p heldPool) Submit(r chat.Request, done func(chat.Outcome, error)) {
	p.commands <- heldCommand{r.Command.(*chatcmd.RecordReceipts).Groups, done}
}

// answerAll answers commands until no more come, and returns the number of receipts in each.
func (p heldPool) answerAll(t *testing.T, err error) (sizes []int) {
	for ; len(p.commands) > 0; time.Sleep(time.Second) {
		if len(p.commands) > 1 {
			t.Fatalf("%d commands at once", len(p.commands))
		}
		command, size := <-p.commands, 0
		for _, group := range command.groups {
			size += len(group.Users)
		}
		sizes = append(sizes, size)
		command.done(chat.Outcome{}, err)
	}
	return sizes
}

func filledRecorder(t *testing.T, rooms, users int) (*Recorder, heldPool) {
	pool := heldPool{chat.NewState(), make(chan heldCommand, 100)}
	formed := event.Envelope{Offset: 1, Event: &event.PoolFormed{Domain: "a.test", Format: event.NewestFormat}}
	if err := pool.state.Fold(formed, nil); err != nil {
		t.Fatal(err)
	}
	r := NewRecorder(pool, "n1", slog.New(slog.DiscardHandler))
	for room := range rooms {
		for user := range users {
			r.Add(event.Principal(fmt.Sprint("u", user)), "pc", event.RoomID(fmt.Sprint("r", room)),
				&event.Receipt{Next: 2})
		}
	}
	return r, pool
}

func TestRoundSubmitsWholeRoomsInTurn(t *testing.T) {
	for _, c := range []struct {
		rooms, users int
		want         string
	}{{3, 2000, "[2000 2000 2000]"}, {110, 4, "[200 200 40]"}, {0, 0, "[]"}} {
		synctest.Test(t, func(t *testing.T) {
			r, pool := filledRecorder(t, c.rooms, c.users)
			for _, answer := range []error{chat.Refuse(chat.CodeUnavailable, "no leader"), nil} {
				r.FlushIfDue(0)
				r.FlushIfDue(0) // the round has not ended
				if got := fmt.Sprint(pool.answerAll(t, answer)); got != c.want {
					t.Errorf("%d rooms, answer %v: commands of %s, want %s", c.rooms, answer, got, c.want)
				}
			}
			if len(r.waiting) > 0 {
				t.Errorf("the receipts of %d users remain", len(r.waiting))
			}
		})
	}
}

func TestReceiptsDoNotWaitForASlowRound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, pool := filledRecorder(t, 3, 300)
		r.FlushIfDue(0)
		first := <-pool.commands
		r.FlushUser("u7")
		ofUser := pool.answerAll(t, nil)
		time.Sleep(longestRound)
		r.FlushIfDue(0)
		first.done(chat.Outcome{}, nil)
		if got := fmt.Sprint(ofUser, pool.answerAll(t, nil)); got != "[2] [598]" {
			t.Errorf("commands of %s", got)
		}
	})
}

// slowPool calls beforeSubmit while a command is on its way.
type slowPool struct {
	Pool
	beforeSubmit func()
}

func (p slowPool) Submit(r chat.Request, done func(chat.Outcome, error)) {
	p.beforeSubmit()
	p.Pool.Submit(r, done)
}

func TestFlushDoesNotOvertakeAStep(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // so Gosched lets the flush run
	for name, flush := range map[string]func(*Recorder){
		"Flush":     (*Recorder).Flush,
		"FlushUser": func(r *Recorder) { r.FlushUser("u0") },
	} {
		r, pool := filledRecorder(t, 1, 1)
		var flushing sync.WaitGroup
		r.pool = slowPool{pool, func() {
			flushing.Go(func() {
				flush(r)
				if len(pool.commands) == 0 {
					t.Errorf("%s has returned before the pool had the receipt", name)
				}
			})
			for range 10 {
				runtime.Gosched()
			}
		}}
		r.FlushIfDue(0)
		flushing.Wait()
	}
}
