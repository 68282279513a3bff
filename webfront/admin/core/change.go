package core

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/internal/base/wait"
	"parley/internal/front/access/apart"
	"parley/internal/front/admission"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// maxKey is the maximum length of the key in bytes.
const maxKey = 255

// OriginOf returns the origin of a command. parts identify the command for retries.
func (a *Server) OriginOf(c Caller, words ...string) chat.Origin {
	o := chat.Origin{By: c.Who, Node: a.Options.Node, Proven: c.proven}.AsAdministrator(c.Roles)
	o.Configured = chat.CredentialsOf(a.Configured())
	o.Stale = c.stale
	h := sha256.New()
	for _, part := range append([]string{"admin api", string(o.By)}, words...) {
		sum := sha256.Sum256([]byte(part))
		h.Write(sum[:])
	}
	o.ID = event.CommandID(h.Sum(nil)[:len(o.ID)])
	return o
}

// Origin returns the origin of the command of a request. A key that was used for another request is a conflict.
func (a *Server) Origin(r *http.Request, body []byte) (chat.Origin, error) {
	key := r.Header.Get(adminapi.KeyHeader)
	if len(key) > maxKey {
		return chat.Origin{}, chat.Refuse(chat.CodeInvalid, "%s is longer than %d bytes", adminapi.KeyHeader, maxKey)
	}
	q := r.URL.Query()
	o := a.OriginOf(CallerOf(r), key, r.Method, r.URL.Path, string(body))
	if key == "" {
		o = a.OriginOf(CallerOf(r), a.NewID())
	}
	o.Unforced = IsUnforced(r)
	if ask, _ := r.Context().Value(AskedKey{}).(Asked); ask.Route.takesReason() {
		o.Reason = strings.TrimSpace(q.Get(Reason.Name))
	}
	if key == "" {
		return o, nil
	}
	for _, p := range []Param{WhatIf, Force, AsObject, PoolParam} { // they do not change what is done
		q.Del(p.Name)
	}
	o.Key = chat.NewKey([]string{"admin api", string(o.By), key}, string(o.ID[:]), q.Encode())
	_, _, err := a.Pool.State().Took(&o, nil) // before a long answer has begun; the leader asks again
	return o, err
}

// PartOrigin returns the origin of one of several commands of a request. step must identify the command independently
// of what earlier attempts have done. A counter of the remaining work would not: the first command of a second attempt
// would be taken for that of the first.
func PartOrigin(o chat.Origin, step string) chat.Origin {
	sum := sha256.Sum256(append(o.ID[:], "part "+step...))
	copy(o.ID[:], sum[:])
	o.Key.Step = true
	return o
}

// WithBody returns the handler for a change with a body of JSON. change gets the body, and the origin for its command.
func WithBody[T any](a *Server, change func(http.ResponseWriter, *http.Request, chat.Origin, *T) error) Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		v := new(T)
		if err := answer.Read(r, v); err != nil {
			return err
		}
		b, err := json.Marshal(v) // so that equal requests have equal bytes, whatever their formatting
		if err != nil {
			return err
		}
		o, err := a.Origin(r, b)
		if err != nil {
			return err
		}
		return change(w, r, o, v)
	}
}

// AsksWhatIf reports whether a request wants only a preview.
func AsksWhatIf(r *http.Request) bool { return r.URL.Query().Get(WhatIf.Name) == "true" }

// IsUnforced reports whether the losses of a request must be refused. A preview only lists them.
func IsUnforced(r *http.Request) bool {
	return r.URL.Query().Get(Force.Name) != "true" && !AsksWhatIf(r)
}

// Submit decides a command (what_if=true) or commits it. done writes the answer after a commit.
func (a *Server) Submit(w http.ResponseWriter, r *http.Request, o chat.Origin, c chat.Command,
	done func(chat.Outcome) error,
) error {
	if err := checkApplied(a.Pool.State(), c); err != nil {
		return err
	}
	if set, ok := c.(*chat.SetCompliance); ok {
		if err := a.checkArchiving(set, AsksWhatIf(r)); err != nil {
			return err
		}
	}
	if err := a.CheckRetirement(c); err != nil {
		return err
	}
	req, before := chat.Request{Origin: o, Command: c}, a.Pool.State()
	if AsksWhatIf(r) {
		return a.Foresee(r.Context(), w, req)
	}
	if err := a.checkLossesForOlderLeader(req); err != nil {
		return err
	}
	res, err := a.Pool.Submit(r.Context(), req)
	if needsSecond(err) && CallerOf(r).Roles.May(roles.ApprovalDecide) {
		return a.Ask(r.Context(), w, o, c)
	}
	if err != nil {
		return err
	}
	a.warnOfPeriod(w, before, c)
	warnOfMailAddress(w, before, c)
	warnOfUnencryptedAddIn(w, c)
	warnOfDuplicates(w, before, c)
	warnOfUnreadFiles(w, before, c)
	warnOfLastManager(w, before, req)
	a.Confirmed(r.Context(), w, res.Offset)
	return done(res)
}

// checkLossesForOlderLeader refuses an unconfirmed loss during an upgrade, because a leader of release 0.7 would not.
func (a *Server) checkLossesForOlderLeader(req chat.Request) error {
	if !req.Unforced || a.Pool.State().Uses(event.Format08) {
		return nil
	}
	if losses, _ := a.UnconfirmedLosses(req); len(losses) > 0 {
		return chat.RefuseUnforced(req.By, losses)
	}
	return nil // the leader decides everything else
}

// UnconfirmedLosses returns the effects for which the rules would ask for force. A handler that asks for force by
// itself must list them too, because the caller's answer confirms them. The error is any refusal that hides them.
func (a *Server) UnconfirmedLosses(req chat.Request) ([]string, error) {
	env := a.TrialEnv()
	env.Trial = false // a trial needs no confirmation
	_, err := chat.Decide(a.Pool.Scratch(), req, env)
	if err == nil {
		return nil, nil
	}
	if refusal := chat.AsRefusal(err); refusal.Code == chat.CodeNeedsForce || refusal.Rule == chat.RuleSecond {
		return refusal.Effects, nil // an approval shows its effects by itself
	}
	return nil, err
}

// CheckRetirement refuses a command that retires deliveries while the node objects. The rules cannot know of that.
func (a *Server) CheckRetirement(c chat.Command) error {
	if _, retires := c.(*chatcmd.RetireDeliveries); retires && a.FeedOps.MayRetire != nil {
		return a.FeedOps.MayRetire()
	}
	return nil
}

// TrialEnv returns what a decision needs that is only a preview.
func (a *Server) TrialEnv() chat.Env {
	return chat.Env{At: a.Now(), NewID: a.NewID, Trial: true, Lexicons: a.Policies.BlockingLexicons()}
}

// Foresee answers with the events that commands would lead to, and with their effect.
func (a *Server) Foresee(ctx context.Context, w http.ResponseWriter, reqs ...chat.Request) error {
	return a.foresee(ctx, w, adminapi.WhatIf{WhatIf: true}, reqs)
}

// ForeseeRemoval is Foresee for commands that take a known number of messages away.
func (a *Server) ForeseeRemoval(ctx context.Context, w http.ResponseWriter, messages int, reqs ...chat.Request) error {
	return a.foresee(ctx, w, adminapi.WhatIf{WhatIf: true, Messages: &messages}, reqs)
}

func (a *Server) foresee(ctx context.Context, w http.ResponseWriter, out adminapi.WhatIf, reqs []chat.Request) error {
	s := a.Pool.Scratch()
	var all chat.Decision
	for _, req := range reqs {
		d, err := chat.Decide(s, req, a.TrialEnv())
		if err != nil {
			return err
		}
		if req.Roles.May(roles.HoldRead) {
			all.Events = append(all.Events, d.Events...)
		} else { // the end of an upgrade changes legal holds
			all.Events = append(all.Events, slices.DeleteFunc(d.Events, setsHold)...)
		}
		all.Losses = append(all.Losses, d.Losses...)
		out.LowersCoverage = append(out.LowersCoverage, d.Result.Lowered...)
		a.warnOfPeriod(w, s, req.Command)
		warnOfMailAddress(w, s, req.Command)
		warnOfUnencryptedAddIn(w, req.Command)
		warnOfDuplicates(w, s, req.Command)
		warnOfUnreadFiles(w, s, req.Command)
		warnOfLastManager(w, s, req)
		if _, words := req.Command.(*chat.EraseTexts); !words || len(reqs) == 1 { // they go with their removal
			out.NeedsApproval = append(out.NeedsApproval, d.Needs...)
		}
	}
	var viewer apart.Viewer
	if len(reqs) > 0 {
		viewer = apart.ViewerOf(reqs[0].By, reqs[0].Roles)
		if err := a.addEffect(ctx, &out, s, reqs[0], &all); err != nil {
			return err
		}
	}
	warnOfCoverage(w, out.LowersCoverage)
	for _, text := range a.compareAccess(&out, viewer, s, all.Events) {
		w.Header().Add(adminapi.WarningHeader, text)
	}
	return answer.JSON(w, http.StatusOK, out)
}

func setsHold(e event.Draft) bool { return e.Event.Kind() == event.KindHoldSet }

// Confirmed waits until all other running nodes have applied the event at an offset, so that for example a right is
// gone everywhere when the caller gets the answer. After a.ConfirmWithin it no longer waits, and returns the names of
// the missing nodes, which are also set in a header. The change is committed in any case.
func (a *Server) Confirmed(ctx context.Context, w http.ResponseWriter, at event.Offset) (unconfirmed string) {
	if at == 0 {
		return ""
	}
	warnOfBarriers(ctx, w, a.Pool.State())
	warnOfShortLocks(ctx, w, a.Pool.State())
	a.warnOfEndedAccess(ctx, w, a.Pool.State())
	ctx, cancel := context.WithTimeout(ctx, a.ConfirmWithin)
	defer cancel()
	members := a.Pool.Members()
	missing := make([]string, len(members))
	var wg panics.WaitGroup
	for i, m := range members {
		switch {
		case m.ID == a.Options.Node:
		case m.State == adminapi.StateDown:
			missing[i] = fmt.Sprintf("%s (down)", m.ID)
		case a.Remote == nil || m.HTTPS == "":
			missing[i] = fmt.Sprintf("%s (%s does not know its address)", m.ID, a.Options.Node)
		default:
			wg.Go(func() {
				st, err := a.Remote(ctx, m, at)
				switch {
				case ctx.Err() != nil:
					missing[i] = fmt.Sprintf("%s (not within %v)", m.ID, a.ConfirmWithin)
				case err != nil:
					missing[i] = fmt.Sprintf("%s (no answer)", m.ID)
				case st.Applied < at:
					missing[i] = fmt.Sprintf("%s (still at event %d)", m.ID, st.Applied)
				}
			})
		}
	}
	wg.Wait()
	missing = slices.DeleteFunc(missing, func(s string) bool { return s == "" })
	if len(missing) > 0 {
		unconfirmed = strings.Join(missing, ", ")
		w.Header().Set(adminapi.UnconfirmedHeader, unconfirmed)
	}
	return unconfirmed
}

// Repeated answers a request about an object whose name no longer exists. If the same request was sent before and has
// removed or renamed the object, its command id is known, because duplicates are detected first. Then repeated returns
// the last event of that command, apart from its reason and the match of a content policy. Otherwise it fails with
// notFound.
func (a *Server) Repeated(r *http.Request, o chat.Origin, notFound error) (event.Envelope, error) {
	if r.Header.Get(adminapi.KeyHeader) == "" || !errors.Is(notFound, chat.ErrNotFound) {
		return event.Envelope{}, notFound
	}
	out, err := a.Pool.Submit(r.Context(), chat.Request{Origin: o, Command: &chat.QueryLeader{}})
	if err != nil && chat.AsRefusal(err).Code == chat.CodeUnavailable || errors.Is(err, chat.ErrConflict) {
		return event.Envelope{}, err
	}
	if err != nil || !out.Result.Duplicate {
		return event.Envelope{}, notFound
	}
	for offset := out.Offset; ; offset-- {
		run, err := a.Log.Read(offset, 1)
		if err != nil {
			return event.Envelope{}, err
		}
		if len(run) == 0 {
			return event.Envelope{}, notFound
		}
		if run[0].Kind() != event.KindReasonGiven && !event.FollowsItsText(run[0].Event) {
			return run[0], nil
		}
	}
}

// How long to wait for this node to apply a conflicting change.
const (
	retryWithin = 500 * time.Millisecond
	retryEvery  = 10 * time.Millisecond
)

// RetryConflict calls change, which reads a revision and submits a command for it, again after a concurrent change.
// revision returns the present revision. If it has not changed, the conflict has another cause, such as a name that is
// taken, or this node has not applied the other change yet, so RetryConflict waits a little.
func RetryConflict(ctx context.Context, revision func() event.Offset, change func() error) error {
	for range 5 {
		before := revision()
		err := change()
		if !errors.Is(err, chat.ErrConflict) || !newer(ctx, revision, before) {
			return err
		}
	}
	return change()
}

func newer(ctx context.Context, revision func() event.Offset, before event.Offset) bool {
	ctx, cancel := context.WithTimeout(ctx, retryWithin)
	defer cancel()
	for revision() == before {
		if wait.Sleep(ctx, retryEvery) != nil {
			return false
		}
	}
	return true
}

// How long work of several commands waits for a leader, and how often it asks.
const (
	leaderWithin = time.Minute
	leaderEvery  = 200 * time.Millisecond
)

// Persist submits one of several commands of a request in its turn, and submits it again while there is no leader. Its identity
// stays the same, so it takes effect once.
func (a *Server) Persist(ctx context.Context, r chat.Request) (chat.Outcome, error) {
	if err := a.Admission.Wait(ctx, admission.Import, 1, admission.Forever); err != nil {
		return chat.Outcome{}, err
	}
	for end := time.Now().Add(leaderWithin); ; {
		out, err := a.Pool.Submit(ctx, r)
		if !errors.Is(err, chat.ErrUnavailable) || time.Now().After(end) {
			return out, err
		}
		if wait.Sleep(ctx, leaderEvery) != nil {
			return out, err
		}
	}
}
