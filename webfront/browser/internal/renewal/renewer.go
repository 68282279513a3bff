package renewal

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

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
	requestsAtOnce = 64
	// catchUp is how far back a new leader looks for renewals that the former one may have missed. If the pool may
	// have had no leader for longer, the new one also renews all other sign-ins, spread over this time.
	catchUp = 5 * time.Minute
	// handover is how long a new leader leaves to the former one, to get and store the tokens that it has asked for.
	handover = 45 * time.Second
	// storeWithin is how long a new token waits for a leader. The provider may no longer accept the earlier one.
	storeWithin = 5 * time.Minute
)

// Renewer has the sign-ins renewed that its node serves. While the node leads, it also makes the renewals.
type Renewer struct {
	Node     event.NodeID
	Pool     *commands.Client
	Provider *provider.Provider
	Vault    *passwords.Vault
	Leads    func() bool
	Now      func() event.Time
	Logger   *slog.Logger

	Leader    func() (Peer, bool) // if another node leads
	Peers     func() []Peer
	Connected func() []*chat.SignedIn // the cookies and tokens that have a stream on this node
	RenewsAll bool                    // other nodes cannot tell this one what is in use

	leadsSince atomic.Int64                    // an event.Time; 0: the node does not lead, or has only just begun to
	leaderSeen atomic.Int64                    // the event.Time when another leader last answered; 0: never
	lifetime   atomic.Pointer[context.Context] // ends when the node stops
	answers    atomic.Uint64                   // counts those of the provider
	memory     memory

	makeSlots sync.Once
	slots     chan struct{} // has an element for each request to the provider
}

// Jobs returns the job of the leader, and those of all nodes.
func (r *Renewer) Jobs() []jobs.Job {
	every := min(r.Provider.Lifetimes().RenewEvery/4, 10*time.Second)
	return []jobs.Job{{
		Name: "sign-on-renewal", Does: "renews the single sign-ons that phones and SIP devices need", Every: every,
		Check: "sign-in-service", LeaderOnly: true, Outside: true, Run: r.Round, Reset: r.forgetLeadership,
	}, {
		Name: "sign-on-standby", Does: "notes that another node renews single sign-ons", Every: time.Minute,
		Run: r.WatchLeader,
	}, {
		Name: "sign-on-use", Does: "has the leader renew the single sign-ons that are in use on this node",
		Every: every, Check: "sign-in-service", Outside: true, Run: r.RenewUsed,
	}}
}

func (r *Renewer) forgetLeadership() {
	r.leadsSince.Store(0)
	r.awaitFlights()
}

// Round renews the sign-ins that are due although they make no requests. ctx ends with the leadership.
func (r *Renewer) Round(ctx context.Context) error {
	r.lifetime.Store(new(jobs.BeyondLeadership(ctx)))
	leadsSince := event.Time(r.leadsSince.Load())
	switch {
	case leadsSince == 0:
		r.leadsSince.Store(int64(r.Now()))
		return jobs.ErrNotDue
	case time.Duration(r.Now()-leadsSince).Abs() < min(handover, r.Provider.Lifetimes().RenewEvery):
		return jobs.ErrNotDue
	}
	return r.due(leadsSince).run(ctx, func(q query) error {
		f := r.join(q)
		<-f.done
		return errors.Join(f.err, f.verdict.err())
	})
}

// WatchLeader notes that another node leads. So after an ordinary election this node need not renew all sign-ins,
// which could exceed the provider's rate limit.
func (r *Renewer) WatchLeader(ctx context.Context) error {
	if r.Leads() {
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

// due returns the renewals of Round. A sign-in without a lease cannot be dormant, because it would expire.
func (r *Renewer) due(leadsSince event.Time) *round {
	st, lifetimes, now := r.Pool.State(), r.Provider.Lifetimes(), r.Now()
	due, behindDevices := new(round), r.behindSIPDevices(st, now)
	catchesUp := time.Duration(leadsSince-event.Time(r.leaderSeen.Load())).Abs() > catchUp
	for in := range st.SignInsAt(event.DoorProvider) {
		tooOld := time.Duration(now-in.Since) > lifetimes.WithoutRenewal
		isNeeded := in.Push != "" || in.Renewal.Lease == 0 || r.RenewsAll || behindDevices[keyOf(&in)]
		if !isNeeded || in.Expired(now) || in.Sealed == "" && !tooOld {
			continue
		}
		known, interval := r.memory.get(keyOf(&in)), intervalOf(lifetimes, &in)
		turn := lastTurn(in.SignIn, interval, now)
		wasLeftToFormerLeader := turn <= leadsSince-event.Time(catchUp) && leadsSince <= now
		makesUp := catchesUp && lastTurn(in.SignIn, catchUp, now) > leadsSince
		if known.confirmed(&in, now) < turn && (!wasLeftToFormerLeader || makesUp) {
			due.add(query{SignIn: keyOf(&in), Since: turn}, known, interval, now)
		}
	}
	return due
}

// behindSIPDevices returns the single sign-ons that registered SIP devices keep in use, on any node.
func (r *Renewer) behindSIPDevices(st *chat.State, now event.Time) map[chatcmd.SignInKey]bool {
	inUse := map[chatcmd.SignInKey]bool{}
	for device := range st.SignInsAt(event.DoorSIP) {
		// The log does not say which of the user's device passwords it has.
		device.NeedsProvider = device.ByDevicePassword() &&
			slices.ContainsFunc(st.DevicePasswords(device.User), func(p chat.SignedIn) bool { return p.NeedsProvider })
		if in, found := r.signOnBehind(st, &device, now); found {
			inUse[keyOf(&in)] = true
		}
	}
	return inUse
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
	next, groups, err := r.Provider.Renew(ctx, token, binding.Subject)
	if errors.Is(err, provider.ErrRefused) {
		r.Logger.Info("a single sign-on ends, because the provider refuses to renew it",
			slog.String("user", string(in.User)), slog.String("error", err.Error()))
		end.Reason = event.SignOutProviderRefused
		return end, nil
	}
	if err != nil {
		return nil, err
	}
	return r.confirmation(st, &in, binding.Subject, token, next, groups), nil
}

// confirmation returns nil if the pool can go on with the token, the expiry and the groups that it has.
func (r *Renewer) confirmation(
	st *chat.State, in *chat.SignedIn, subject, used string, next provider.RefreshToken, groups *provider.Groups,
) chat.Command {
	lifetimes, now := r.Provider.Lifetimes(), r.Now()
	isNew := next.Value != used
	revoked := r.Vault.KeyStates()([]byte(in.Sealed)) == passwords.KeyRevoked
	tokenUsedUp := isNew && !r.Provider.KeepsUsedTokens()
	confirm := &chatcmd.ConfirmSignIn{
		User: in.User, ID: in.SignIn, RefreshSeconds: next.Seconds,
		Lease: now + event.Time(lifetimes.Lease()), Expires: in.Renewal.Ends,
	}
	if !isNew && next.Seconds == 0 {
		confirm.RefreshSeconds = in.Renewal.RefreshSeconds
	}
	until := ValidUntil(in)
	expiryMoves := until < in.Renewal.Ends && lifetimes.NeedsExtension(time.Duration(until-now))
	if end := endAtProvider(in, next, isNew, now); end > now && end < min(confirm.Lease, in.Renewal.Ends) {
		confirm.Expires, expiryMoves = end, end != until
	}
	expiryMoves = expiryMoves || in.Renewal.Lease == 0 // a sign-in from before format 0.6 has no lease yet
	confirm.Groups = r.Provider.ClaimFor(st, in.User, groups)
	groupsDiffer := st.ClaimNeedsEvent(in.User, confirm.Groups)
	if !tokenUsedUp && !revoked && !expiryMoves && !groupsDiffer {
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
