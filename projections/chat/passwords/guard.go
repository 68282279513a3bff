package passwords

import (
	"crypto/sha256"
	"slices"
	"time"

	"parley/internal/base/panics"
	"parley/log/event"
)

// Guard slows down password guessing. It counts wrong passwords for each pair of account and source, so that guesses
// from elsewhere do not lock a user out. All sign-in methods share one Guard, and nodes exchange what they have seen
// (Recent, Learn).
//
// A source with many wrong passwords for many accounts is slowed down as a whole, except for accounts that have signed
// in from there: a whole office may share an address.
type Guard struct {
	// LimitLoopback makes a loopback address one source, like any other address. Set it before the first use.
	LimitLoopback bool

	mu     panics.Mutex
	own    ledger
	others map[event.NodeID]ledger
	pairs  int // in own

	right map[pair]event.Time // of the last correct password

	guessing ledger // the sources of own that have had wrong passwords lately
}

// ledger has the wrong passwords of sources.
type ledger map[string]*origin

type origin struct {
	users map[event.Principal]Guess
	wrong int // of all users
	last  event.Time
}

// Guess is what a node knows of an account and a source.
type Guess struct {
	User   event.Principal `json:"user"`
	Source string          `json:"source" doc:"address of the client's host"`
	Wrong  int             `json:"wrong" doc:"wrong passwords since the last right one"`
	Last   event.Time      `json:"last"`
	Streak int             `json:"streak,omitempty" doc:"like wrong, but kept while the source has any wrong passwords"`
}

// pair is the hash of an account and a source. Everybody who signs in leaves one, so it has no pointer.
type pair [16]byte

func pairOf(user event.Principal, source string) pair {
	ofUser := sha256.Sum256([]byte(user))
	sum := sha256.Sum256(append(ofUser[:], source...))
	return pair(sum[:])
}

const (
	freeGuesses   = 5                   // for an account from one source, without a pause
	sourceGuesses = 30                  // for all accounts from one source, without a pause
	longestPause  = time.Minute         // between two guesses
	remembered    = 10 * time.Minute    // after the last one
	trusted       = 30 * 24 * time.Hour // after a correct password
	maxPairs      = 50_000              // pairs that a node keeps; above this it starts anew
	maxTold       = 300                 // sent to other nodes, the newest first
)

// Pause returns how long passwords of an account from a source are refused unseen, 0 if they are not.
func (g *Guard) Pause(user event.Principal, source string, now time.Time) time.Duration {
	user, source = Shorten(user), Shorten(source)
	g.mu.Lock()
	defer g.mu.Unlock()
	wrong := 0
	var last event.Time
	var origins []*origin
	look := func(l ledger) {
		o := l[source]
		if o == nil {
			return
		}
		v := o.users[user]
		if old(o.last, now) {
			return
		}
		origins = append(origins, o)
		if !old(v.Last, now) {
			wrong += v.Wrong
			last = max(last, v.Last)
		}
	}
	look(g.own)
	for _, l := range g.others {
		look(l)
	}
	pause := left(wrong-freeGuesses, last, now)
	if len(origins) > 0 && !g.knows(user, source, now) {
		pause = max(pause, sourcePause(origins, user, now))
	}
	return pause
}

// Knows reports whether an account has had the right password from a source lately, as far as this node has seen.
func (g *Guard) Knows(user event.Principal, source string, now time.Time) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.knows(Shorten(user), Shorten(source), now)
}

func (g *Guard) knows(user event.Principal, source string, now time.Time) bool {
	last, found := g.right[pairOf(user, source)]
	return found && now.Sub(last.UTC()) < trusted
}

// sourcePause returns the pause of a source as a whole, from what each node knows of it. An account counts with at most
// its free guesses, and only while they are remembered. Otherwise one device with an old password, or the typing errors
// of a day, would keep out a whole office.
//
// An account that has used up its free guesses delays only the accounts that have too. Otherwise a few devices that
// retry an old password would take every turn.
func sourcePause(origins []*origin, user event.Principal, now time.Time) time.Duration {
	all := 0
	var last event.Time
	for _, o := range origins {
		all += o.wrong
		last = max(last, o.last)
	}
	if left(all-sourceGuesses, last, now) == 0 { // the exact count is not higher
		return 0
	}
	accounts := map[event.Principal]Guess{}
	for _, o := range origins {
		for name, v := range o.users {
			if v.Wrong == 0 {
				continue
			}
			sum := accounts[name]
			if !old(v.Last, now) {
				sum.Wrong += v.Wrong
			}
			sum.Streak += v.Streak
			sum.Last = max(sum.Last, v.Last)
			accounts[name] = sum
		}
	}
	all = 0
	var lastFree event.Time
	for _, sum := range accounts {
		all += min(sum.Wrong, freeGuesses)
		if sum.Streak <= freeGuesses {
			lastFree = max(lastFree, sum.Last)
		}
	}
	if accounts[user].Streak < freeGuesses {
		last = lastFree
	}
	return left(all-sourceGuesses, last, now)
}

// left returns the rest of a pause. Pauses double with each wrong password above the free ones.
func left(over int, last event.Time, now time.Time) time.Duration {
	if over < 0 {
		return 0
	}
	return max(0, time.Unix(0, int64(last)).Add(min(time.Second<<min(over, 10), longestPause)).Sub(now))
}

func old(t event.Time, now time.Time) bool { return now.Sub(time.Unix(0, int64(t))) > remembered }

// Source returns the source of a sign-in: the host of the client. Connections from loopback come from a proxy or a test
// with many users, so there each user is a source.
func Source(host string, loopback bool, user event.Principal) string {
	if loopback {
		return host + " " + string(user)
	}
	return host
}

// Source is the function Source, with the guard's setting for loopback.
func (g *Guard) Source(host string, loopback bool, user event.Principal) string {
	return Source(host, loopback && !g.LimitLoopback, user)
}

// Wrong counts a wrong password.
func (g *Guard) Wrong(user event.Principal, source string, now time.Time) {
	user, source = Shorten(user), Shorten(source)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.forget(source, now)
	o := g.own[source]
	if o == nil {
		o = &origin{users: map[event.Principal]Guess{}}
		g.own[source] = o
	}
	v, ok := o.users[user]
	if !ok {
		g.pairs++
	}
	if old(v.Last, now) {
		o.wrong -= v.Wrong
		v.Wrong = 0
	}
	o.wrong++
	o.last = event.Time(now.UnixNano())
	o.users[user] = Guess{User: user, Source: source, Wrong: v.Wrong + 1, Last: o.last, Streak: v.Streak + 1}
	g.guessing[source] = o
}

// Right resets the count after a correct password.
func (g *Guard) Right(user event.Principal, source string, now time.Time) {
	user, source = Shorten(user), Shorten(source)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.forget(source, now)
	g.right[pairOf(user, source)] = event.Time(now.UnixNano())
	if o := g.own[source]; o != nil && o.users[user].Wrong > 0 {
		o.wrong -= o.users[user].Wrong
		delete(o.users, user)
		g.pairs--
	}
}

// forget deletes the wrong passwords from a source if they are old, and everything if the guard is full.
func (g *Guard) forget(source string, now time.Time) {
	if g.own == nil || g.pairs+len(g.right) >= maxPairs {
		g.own, g.guessing, g.right, g.pairs = ledger{}, ledger{}, map[pair]event.Time{}, 0
	}
	if o := g.own[source]; o != nil && old(o.last, now) {
		g.pairs -= len(o.users)
		delete(g.own, source)
		delete(g.guessing, source)
	}
}

// Recent returns the wrong passwords that this node has counted, newest first, for the other nodes.
func (g *Guard) Recent(now time.Time) []Guess {
	g.mu.Lock()
	defer g.mu.Unlock()
	out := []Guess{}
	for source, o := range g.guessing {
		if o.wrong == 0 || old(o.last, now) {
			delete(g.guessing, source)
			continue
		}
		for _, v := range o.users {
			if v.Wrong > 0 && !old(v.Last, now) {
				out = append(out, v)
			}
		}
	}
	slices.SortFunc(out, func(a, b Guess) int { return int(min(max(b.Last-a.Last, -1), 1)) })
	return out[:min(len(out), maxTold)]
}

// Learn replaces what another node has reported.
func (g *Guard) Learn(from event.NodeID, all []Guess) {
	l := ledger{}
	for _, v := range all {
		o := l[v.Source]
		if o == nil {
			o = &origin{users: map[event.Principal]Guess{}}
			l[v.Source] = o
		}
		o.users[v.User] = v
		o.wrong += v.Wrong
		o.last = max(o.last, v.Last)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.others == nil {
		g.others = map[event.NodeID]ledger{}
	}
	if g.others[from] = l; len(l) == 0 {
		delete(g.others, from)
	}
}
