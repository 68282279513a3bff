package renewal

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"parley/internal/base/jobs"
	"parley/internal/base/wait"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/provider"
)

const (
	requestsAtOnce = 32
	// catchUp is how far back a new leader looks for renewals that the former one may have missed. If the pool may
	// have had no leader for longer, the new one also renews all other sign-ins, spread over this time.
	catchUp = 5 * time.Minute
	// handover is how long a new leader leaves to the former one, to get and store the tokens that it has asked for.
	handover = 45 * time.Second
	// storeWithin is how long a new token waits for a leader. The provider may no longer accept the earlier one.
	storeWithin = 5 * time.Minute
)

// Renewer renews the sign-ins while its node is the leader.
type Renewer struct {
	Node     event.NodeID
	Pool     *commands.Client
	Provider *provider.Provider
	Vault    *passwords.Vault
	Leads    func() bool // for WatchLeader
	Now      func() event.Time
	Logger   *slog.Logger

	leadsSince event.Time   // 0: the node is not the leader
	leaderSeen atomic.Int64 // the event.Time when another leader last answered; 0: never

	mu       sync.Mutex
	attempts map[chatcmd.SignInKey]attempt // by sign-in
	failures int                           // in a row, in the present round
}

// attempt is what the leader remembers of a sign-in's renewals.
type attempt struct {
	answered event.Time // when the provider last confirmed it
	failed   event.Time // when it last gave no answer
}

func keyOf(in *chat.SignedIn) chatcmd.SignInKey {
	return chatcmd.SignInKey{User: in.User, ID: string(in.SignIn)}
}

// Jobs returns the job that renews on the leader, and the job that prepares the other nodes for that.
func (r *Renewer) Jobs() []jobs.Job {
	every := min(r.Provider.Lifetimes().RenewEvery/4, 10*time.Second)
	return []jobs.Job{{
		Name: "sign-on-renewal", Does: "renews single sign-ons", Every: every, Check: "sign-in-service",
		LeaderOnly: true, Outside: true, Run: r.Round, Reset: r.forgetLeadership,
	}, {
		Name: "sign-on-standby", Does: "notes that another node renews single sign-ons", Every: time.Minute,
		Run: r.WatchLeader,
	}}
}

func (r *Renewer) forgetLeadership() { r.leadsSince, r.attempts = 0, nil }

// Round renews the sign-ins that are due. ctx ends with the leadership.
func (r *Renewer) Round(ctx context.Context) error {
	switch {
	case !r.Pool.State().Uses(event.Format05):
		return jobs.ErrNotDue
	case r.leadsSince == 0:
		r.leadsSince = r.Now()
		return jobs.ErrNotDue
	case time.Duration(r.Now()-r.leadsSince).Abs() < min(handover, r.Provider.Lifetimes().RenewEvery):
		return jobs.ErrNotDue
	}
	if due := r.due(); len(due) > 0 {
		if err := r.renewAll(ctx, due); err != nil {
			return err
		}
	}
	if r.awaitsRetry() { // the failure is not over
		return jobs.ErrNotDue
	}
	return nil
}

func (r *Renewer) awaitsRetry() bool {
	for _, last := range r.attempts {
		if last.failed != 0 {
			return true
		}
	}
	return false
}

func (r *Renewer) renewAll(ctx context.Context, due []chatcmd.SignInKey) error {
	if err := r.awaitNewestState(ctx); err != nil {
		return err
	}
	r.failures = 0
	var running errgroup.Group
	running.SetLimit(requestsAtOnce)
	for _, key := range due {
		if ctx.Err() != nil || r.providerFails() {
			break
		}
		running.Go(func() error { return r.renew(ctx, key) })
	}
	if err := running.Wait(); err != nil {
		return fmt.Errorf("%w; the sign-ins last until they expire", err)
	}
	return nil
}

// WatchLeader notes that another node leads. So after an ordinary election this node need not renew all sign-ins,
// which could exceed the provider's rate limit.
func (r *Renewer) WatchLeader(ctx context.Context) error {
	if r.Leads() || !r.Pool.State().Uses(event.Format05) {
		return jobs.ErrNotDue
	}
	now := r.Now()
	if r.awaitNewestState(ctx) != nil || r.Leads() { // this node may have been elected meanwhile
		return jobs.ErrNotDue
	}
	r.leaderSeen.Store(int64(now))
	return nil
}

// awaitNewestState also shows that the pool can commit. A leader that is cut off must not use up tokens.
func (r *Renewer) awaitNewestState(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, commands.AnswerWithin)
	defer cancel()
	_, err := r.Pool.QueryLeader(ctx, r.origin())
	return err
}

func (r *Renewer) origin() chat.Origin {
	return chat.Origin{By: event.NodePrincipal(r.Node), Node: r.Node}.AsPool()
}

func (r *Renewer) providerFails() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.failures >= requestsAtOnce
}

// due returns the sign-ins to renew, those that have failed last at the end. It forgets the sign-ins that have ended.
func (r *Renewer) due() (due []chatcmd.SignInKey) {
	lifetimes, now := r.Provider.Lifetimes(), r.Now()
	attempts := make(map[chatcmd.SignInKey]attempt, len(r.attempts))
	renewsAll := time.Duration(r.leadsSince-event.Time(r.leaderSeen.Load())).Abs() > catchUp
	for in := range r.Pool.State().SignInsAt(event.DoorProvider) {
		tooOld := time.Duration(now-in.Since) > lifetimes.WithoutRenewal
		if in.Expired(now) || in.Sealed == "" && !tooOld {
			continue
		}
		last, known := r.attempts[keyOf(&in)]
		if !known {
			last.answered = max(in.Since, r.leadsSince-event.Time(catchUp))
		}
		last.answered = min(last.answered, now) // the clock may have been corrected
		attempts[keyOf(&in)] = last
		interval := intervalOf(lifetimes, &in)
		hasTurn := isDue(in.SignIn, interval, last.answered, now) ||
			renewsAll && last.answered < r.leadsSince && isDue(in.SignIn, catchUp, r.leadsSince, now)
		if hasTurn && time.Duration(now-last.failed).Abs() >= interval/10 {
			due = append(due, keyOf(&in))
		}
	}
	r.attempts = attempts
	slices.SortStableFunc(due, func(a, b chatcmd.SignInKey) int {
		return cmp.Compare(attempts[a].failed, attempts[b].failed)
	})
	return due
}

// renew asks the provider about one sign-in, and notes when it did.
func (r *Renewer) renew(ctx context.Context, key chatcmd.SignInKey) error {
	if err := ctx.Err(); err != nil { // the leadership has ended while this renewal waited for its turn
		return err
	}
	began := r.Now()
	command, err := r.ask(context.WithoutCancel(ctx), key) // an answer that is not read takes a rotating token away
	if command != nil {
		err = r.submit(jobs.BeyondLeadership(ctx), command)
		if err != nil && ctx.Err() != nil { // the runner does not report an interrupted run
			r.Logger.Warn("the renewal of a single sign-on could not be stored; the user may be signed out",
				slog.String("user", string(key.User)), slog.String("error", err.Error()))
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil {
		r.attempts[key] = attempt{answered: r.attempts[key].answered, failed: began}
		r.failures++
		return err
	}
	r.attempts[key], r.failures = attempt{answered: began}, 0
	return nil
}

// ask returns the command that follows from the provider's answer, or nil if nothing changes.
func (r *Renewer) ask(ctx context.Context, key chatcmd.SignInKey) (chat.Command, error) {
	st := r.Pool.State()
	in, exists := st.SignIn(key.User, event.SignInID(key.ID))
	if !exists {
		return nil, nil
	}
	binding, _ := st.Binding(in.User)
	end := &chatcmd.EndProviderSignIns{SignIns: []chatcmd.SignInKey{key}, Reason: event.SignOutUnconfirmed}
	if in.Sealed == "" || binding.Issuer != r.Provider.Issuer() {
		return end, nil
	}
	token, err := r.Vault.Reveal(purpose(st, binding.Subject), &event.Secret{Sealed: []byte(in.Sealed)})
	beforeRestore := st.RestoreTimeline() != 0 && in.Offset < st.TimelineOffset()
	if errors.Is(err, event.ErrCorrupt) || beforeRestore && errors.Is(err, passwords.ErrNoKey) {
		return end, nil
	}
	if err = cmp.Or(err, r.Vault.CheckSealing()); err != nil {
		return nil, err
	}
	next, err := r.Provider.Refresh(ctx, token)
	if errors.Is(err, provider.ErrRefused) {
		r.Logger.Info("a single sign-on ends, because the provider refuses to renew it",
			slog.String("user", string(in.User)), slog.String("error", err.Error()))
		end.Reason = event.SignOutProviderRefused
		return end, nil
	}
	if err != nil {
		return nil, err
	}
	return r.confirmation(st, &in, binding.Subject, token, next), nil
}

// confirmation returns nil if the pool can go on with the token and the expiry that it has.
func (r *Renewer) confirmation(
	st *chat.State, in *chat.SignedIn, subject, used string, next provider.RefreshToken,
) chat.Command {
	lifetimes, now := r.Provider.Lifetimes(), r.Now()
	isNew := next.Value != used
	revoked := r.Vault.KeyStates()([]byte(in.Sealed)) == passwords.KeyRevoked
	tokenUsedUp := isNew && !r.Provider.KeepsUsedTokens()
	confirm := &chatcmd.ConfirmSignIn{
		User: in.User, ID: in.SignIn, Expires: now + event.Time(lifetimes.Lease()), RefreshSeconds: next.Seconds,
	}
	if !isNew && next.Seconds == 0 {
		confirm.RefreshSeconds = in.Renewal.RefreshSeconds
	}
	expiryMoves := in.Expires < in.Renewal.Ends && lifetimes.NeedsExtension(time.Duration(in.Expires-now))
	if end := endAtProvider(in, next, isNew, now); end > now && end < min(confirm.Expires, in.Renewal.Ends) {
		confirm.Expires, expiryMoves = end, end != in.Expires
	}
	if !tokenUsedUp && !revoked && !expiryMoves {
		return nil
	}
	if isNew || revoked {
		confirm.RefreshToken = Seal(r.Vault, st, subject, next.Value)
	}
	return confirm
}

// submit gives a command to whichever node leads. It makes one attempt even if this node is stopping.
func (r *Renewer) submit(ctx context.Context, command chat.Command) error {
	origin := r.origin()
	_, _ = rand.Read(origin.ID[:]) // it never fails
	for began := time.Now(); ; {
		_, err := r.Pool.Give(context.WithoutCancel(ctx), origin, command)
		if errors.Is(err, chat.ErrNotFound) { // the sign-in has ended meanwhile
			return nil
		}
		if !errors.Is(err, chat.ErrUnavailable) || time.Since(began) > storeWithin || wait.Moment(ctx) != nil {
			return err
		}
	}
}
