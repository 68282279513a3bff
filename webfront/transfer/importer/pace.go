package importer

import (
	"context"
	"time"

	"parley/internal/base/wait"
	"parley/log/event"
)

// While others use the pool, an import has small rounds and rests between them. A post that comes during a round waits for it, and
// for the processors that its projections take, so most posts must find none.
const (
	smallRound = 128
	restFactor = 2 // times what a round has taken
	mostRest   = time.Second
	quietAfter = 2 * time.Second // without an event of others
)

// pace tells from the growth of the log whether others use the pool.
type pace struct {
	offset event.Offset // of the state after the last round
	added  int          // messages of the import until then
	others time.Time    // when the log last had more than these
	began  time.Time    // of the round
}

// ended is called after each round. It returns how long to rest, and whether the next round is a small one.
func (x *pace) ended(now time.Time, offset event.Offset, added int) (rest time.Duration, small bool) {
	if !x.began.IsZero() && int(offset-x.offset) > added-x.added { //nolint:gosec // the events of one round
		x.others = now
	}
	if small = now.Sub(x.others) < quietAfter; small {
		rest = min(restFactor*now.Sub(x.began), mostRest)
	}
	x.offset, x.added, x.began = offset, added, now.Add(rest)
	return rest, small
}

// rest follows a round that is committed.
func (p *pass) rest(ctx context.Context) (small bool, err error) {
	if p.dry {
		return false, nil
	}
	rest, small := p.pace.ended(time.Now(), p.t.State().Offset(), p.res.Added)
	return small, wait.Sleep(ctx, rest)
}
