package sipfront

import (
	"bytes"
	"slices"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
	"parley/sipfront/flow"
	"parley/sipfront/xccos"
)

// load is a budget for deliveries of posts. The cost of a post is the number of members who receive it
// (docs/develop/benchmarks.md, fanout), and each of them answers, so a limit for requests would not help. Deliveries
// are charged when they happen. While the budget is exceeded, new work is refused. A refusal costs as little as an
// answer, so the useful throughput does not drop. It is no rate.Limiter, because that cannot be charged more than its
// burst at once.
type load struct {
	rate, burst float64

	mu    panics.Mutex
	left  float64
	last  time.Time
	level atomic.Int32
}

// Levels of load.
const (
	loadNormal = iota
	loadHigh   // new dialogs, joins and searches are refused
	loadOver   // posts are refused too
)

func newLoad(perSecond float64) *load {
	return &load{rate: perSecond, burst: perSecond, left: perSecond, last: time.Now()}
}

// spend charges deliveries.
func (l *load) spend(n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.refill()
	l.left -= float64(n)
	l.judge()
}

func (l *load) refill() {
	now := time.Now()
	l.left = min(l.left+now.Sub(l.last).Seconds()*l.rate, l.burst)
	l.last = now
}

// judge sets the level with hysteresis: it rises when the budget is exceeded, and falls when 40 % of the budget is
// available again.
func (l *load) judge() {
	was := l.level.Load()
	switch {
	case l.left < 0:
		l.level.Store(loadOver)
	case l.left < 0.4*l.burst && was == loadOver:
	case l.left < 0.2*l.burst || l.left < 0.4*l.burst && was >= loadHigh:
		l.level.Store(loadHigh)
	default:
		l.level.Store(loadNormal)
	}
}

// now returns the level. At the normal level this is only one atomic read.
func (l *load) now() int32 {
	if l.level.Load() == loadNormal {
		return loadNormal
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.refill()
	l.judge()
	return l.level.Load()
}

// overloaded reports whether an INFO must be refused. It does not parse the XML: a post is recognised by the name of
// its element. Leaving a room is always allowed, because it reduces the load. Such a command is parsed, because its
// name alone may be part of any text. It is short, so this costs little.
func (c *client) overloaded(m *flow.Message) bool {
	switch c.front.load.now() {
	case loadNormal:
		return false
	case loadHigh:
		return !bytes.Contains(m.Body, []byte("grpchat")) && !onlyParts(m.Body)
	}
	return !onlyParts(m.Body)
}

const maxPart = 4 << 10 // maximum size of an envelope that only leaves rooms

// onlyParts reports whether an envelope only leaves rooms.
func onlyParts(body []byte) bool {
	if len(body) > maxPart || !bytes.Contains(body, []byte("cmd:part")) {
		return false
	}
	env, err := xccos.Decode(body)
	return err == nil && !slices.ContainsFunc(env.Items, func(it xccos.Item) bool { return it.Kind != xccos.Cmd || it.ID != xccos.CmdPart })
}
