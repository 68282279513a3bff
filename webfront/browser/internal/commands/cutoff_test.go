package commands

import (
	"errors"
	"testing"

	"parley/projections/chat"
)

type refusingPool struct {
	Pool
	err error
}

func (p refusingPool) Submit(_ chat.Request, done func(chat.Outcome, error)) {
	done(chat.Outcome{}, p.err)
}

func TestCutOffNodeGivesItsReason(t *testing.T) {
	noLeader := errors.New("no leader answered in time")
	refused := chat.Refuse(chat.CodeConflict, "the room is closed")
	for _, c := range []struct {
		isCutOff  bool
		err, want error
	}{{true, noLeader, ErrCutOff}, {false, noLeader, noLeader}, {true, refused, refused}} {
		client := New("n1", refusingPool{err: c.err}, func() bool { return c.isCutOff })
		if _, err := client.Give(t.Context(), chat.Origin{}, &chat.Post{}); !errors.Is(err, c.want) {
			t.Errorf("cut off %v: %v, want %v", c.isCutOff, err, c.want)
		}
	}
}
