package signin

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"parley/internal/admin/objects"
	"parley/internal/base/ldapconn"
	"parley/internal/front/access/lockout"
	"parley/internal/front/access/logins"
	"parley/internal/front/access/whois"
	"parley/internal/front/admission"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	maxBinds   = 16               // passwords that a node has directories check at a time
	bindWithin = 15 * time.Second // with the wait for a turn; the page gives up after 20
)

var (
	errNoDirectory = &chat.Refusal{Code: chat.CodeUnavailable, Text: "the password cannot be checked, because the directory does not answer: try again later"}

	errLastingRisk = &chat.Refusal{
		Code: answer.CodeTooMany,
		Text: "too many wrong passwords, and one more would lock your account in the directory: " +
			"sign in from your usual network or to another program of the directory, or ask an administrator",
	}
	errCheckedElsewhere = &chat.Refusal{
		Code: chat.CodeUnavailable,
		Text: "another node may be checking a password of this account just now: try again in a moment",
	}
)

// refuseWrong is the same answer whether the address is wrong, the password is wrong, or the account takes no such
// password. So it names the other ways of the pool, and not those of the account.
func (g *guess) refuseWrong() *chat.Refusal {
	text := "the address or the password is wrong"
	if logins.Any(g.st) {
		text += "; an account from the directory needs the directory's password"
	}
	if g.cfg.Provider != nil && g.st.Uses(event.Format08) {
		text += "; an account that has used single sign-on must sign in that way"
	}
	return &chat.Refusal{Code: answer.CodeUnauthenticated, Text: text}
}

// userOf returns the user for a typed name: an address, a name without a domain, or DOMAIN\name.
func userOf(typed, domain string) event.Principal {
	name := strings.TrimSpace(typed)
	if i := strings.LastIndexByte(name, '\\'); i >= 0 {
		name = name[i+1:]
	}
	if name != "" && !strings.Contains(name, "@") {
		name += "@" + domain
	}
	return event.UserPrincipal(name)
}

// ownerOfMailbox returns the only enabled account that has a mail address, or "". It only selects whose password is
// checked, and a login of that name in a directory goes first.
func ownerOfMailbox(st *chat.State, address string) event.Principal {
	owners := whois.Find(st, whois.Clues{Addresses: []string{address}}).By(whois.ByMail)
	owners = slices.DeleteFunc(owners, func(user event.Principal) bool {
		return !st.Enabled(user) || st.Directory().User(user).Info.Bot
	})
	if len(owners) != 1 {
		return ""
	}
	return owners[0]
}

// guess is the check of one password.
type guess struct {
	*Service
	w        http.ResponseWriter
	r        *http.Request
	st       *chat.State
	door     event.Door
	password string

	user   event.Principal // as far as it is known
	scheme string          // for the log; empty: the pool's own password
}

// Identify returns the user for a typed name if the password is theirs, or if the client needs none, and the scheme for the log.
func (s *Service) Identify(
	w http.ResponseWriter, r *http.Request, st *chat.State, door event.Door, typed, password string,
) (event.Principal, string, error) {
	g := &guess{Service: s, w: w, r: r, st: st, door: door, password: password, user: userOf(typed, st.Domain())}
	err := g.check(typed)
	return g.user, g.scheme, err
}

func (g *guess) check(typed string) error {
	// A refusal of its own for staff would tell anybody which addresses are those of guests.
	if g.door == event.DoorPage && g.st.HasGuests() && g.st.SingleSignOnOnly() && !g.st.IsGuest(g.user) {
		if err := g.paused(); err != nil {
			return err
		}
		return g.judge(logins.ErrWrong)
	}
	if err := g.CheckWithoutProvider(g.r, g.user, g.door); err != nil {
		return err
	}
	if g.Unchallenged(g.r) && g.password == "" {
		return nil
	}
	_, known := g.st.User(g.user)
	if !known && g.door == event.DoorPage { // before the pauses, which count by account and not by its names
		g.user = cmp.Or(ownerOfMailbox(g.st, typed), g.user)
	}
	if err := g.paused(); err != nil {
		return err
	}
	if g.password == "" || !logins.Any(g.st) || known && !logins.Keeps(g.st, g.user) {
		return g.judge(g.ownPassword())
	}
	// DOMAIN\name is a login, also where another person has the name in their address.
	isLogin := !known || strings.Contains(typed, `\`)
	if !isLogin && g.ownPassword() == nil { // it need not wait for a directory that is slow
		return g.judge(nil)
	}
	return g.askDirectory(typed, isLogin)
}

// askDirectory finds the user of a login, and has the password checked. That takes time, so it looks for a pause again after each
// wait: guesses that are sent together must not all pass before the first one is counted.
func (g *guess) askDirectory(typed string, isLogin bool) error {
	if err := g.wait(g.r, admission.SignIn, 4); err != nil { // it costs a handshake of TLS
		return err
	}
	// The directory counts a wrong password also if the client has gone, so the guard must learn of it too.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(g.r.Context()), bindWithin)
	defer cancel()
	select {
	case g.binds <- struct{}{}:
		defer func() { <-g.binds }()
	case <-ctx.Done():
		return g.judge(errors.New("too many sign-ins wait for the directory"))
	}
	if err := g.paused(); err != nil {
		return err
	}
	if isLogin {
		switch user, err := g.directories.Account(ctx, g.st, typed); {
		case err == nil:
			g.user = user
		case !errors.Is(err, logins.ErrWrong) && g.ownPassword() != nil:
			return g.judge(err)
		}
	}
	defer g.guessing.lock(string(g.user))()
	if err := g.paused(); err != nil {
		return err
	}
	if g.ownPassword() == nil {
		return g.judge(nil)
	}
	g.scheme = "bind"
	return g.judge(g.directories.Check(ctx, g.st, g.user, g.password, g.isFamiliar()))
}

// isFamiliar reports whether the user has signed in from the client's address lately.
func (g *guess) isFamiliar() bool {
	name, _ := host(g.r)
	for in := range g.st.SignIns(g.user) {
		if from, _, _ := net.SplitHostPort(in.Address); cmp.Or(from, in.Address) == name {
			return true
		}
	}
	return g.cfg.Guard.Knows(g.user, g.source(), time.Now())
}

func (g *guess) source() string {
	name, loopback := host(g.r)
	return g.cfg.Guard.Source(name, loopback, g.user)
}

// paused refuses a password unseen after too many wrong ones.
func (g *guess) paused() error {
	pause := g.cfg.Guard.Pause(g.user, g.source(), time.Now())
	if pause <= 0 {
		return nil
	}
	seconds := strconv.Itoa(int((pause + time.Second - 1) / time.Second))
	g.w.Header().Set("Retry-After", seconds)
	g.cfg.SignIns.Refused(g.door, event.CausePaused, g.user, g.r.RemoteAddr)
	return chat.Refuse(answer.CodeTooMany, "too many wrong passwords: try again in %s s", seconds)
}

// ownPassword returns nil if the password is the one that the pool has for the user. One that the account's authority
// refuses is not compared, so nobody can test it.
func (g *guess) ownPassword() error {
	if g.st.CheckOwnPassword(g.user) != nil {
		return logins.ErrWrong
	}
	account, _ := g.st.User(g.user)
	hashes, err := g.cfg.Vault.Open(g.user, &account.Secret)
	if err != nil {
		g.cfg.Logger.Error("a password cannot be checked", slog.String("user", string(g.user)), slog.String("error", err.Error()))
		return chat.Refuse(chat.CodeUnavailable, "this server cannot check passwords: ask an administrator")
	}
	if !hashes.Match(g.user, g.password) {
		return logins.ErrWrong
	}
	return nil
}

// judge counts and records the result of a check, and returns what the client is told.
func (g *guess) judge(result error) error {
	var account *ldapconn.AccountError
	var risk *logins.LockoutRiskError
	cause, told, counts := event.CauseWrong, g.refuseWrong(), true
	switch {
	case result == nil:
		g.cfg.Guard.Right(g.user, g.source(), time.Now())
		return nil
	case errors.As(result, new(*chat.Refusal)):
		return result
	case errors.Is(result, logins.ErrWrong):
		if g.scheme == "" && g.st.DependsOnProvider(g.user) {
			cause = event.CauseProviderOnly
		}
	case errors.As(result, &account):
		cause, told = event.CauseDirectory, chat.Refuse(chat.CodeForbidden, "the directory says that %s", account.Reason)
	case errors.As(result, &risk) && risk.Wait == lockout.Moment:
		g.w.Header().Set("Retry-After", "1")
		cause, told, counts = event.CauseUnchecked, errCheckedElsewhere, g.hasOwnPassword()
	case errors.As(result, &risk) && risk.Lasting:
		cause, told = event.CausePaused, errLastingRisk
	case errors.As(result, &risk): // it counts, so that a client that keeps trying meets the cheaper pauses
		cause, told = event.CausePaused, g.refuseLockoutRisk(risk.Wait)
	case errors.Is(result, logins.ErrElsewhere):
		cause, told = event.CauseUnchecked, chat.Refuse(chat.CodeForbidden, "%v: ask an administrator", result)
	default:
		g.cfg.Logger.Warn("a directory cannot check a password", slog.String("error", result.Error()))
		cause, told, counts = event.CauseUnchecked, errNoDirectory, g.hasOwnPassword()
	}
	if counts {
		g.cfg.Guard.Wrong(g.user, g.source(), time.Now())
	}
	g.cfg.SignIns.Refused(g.door, cause, g.user, g.r.RemoteAddr)
	return told
}

// hasOwnPassword reports whether the pool has a password for the user. Then a password that no directory has checked
// still counts as wrong: otherwise the pool's password could be guessed without pauses.
func (g *guess) hasOwnPassword() bool {
	u, _ := g.st.User(g.user)
	return len(u.Secret.Sealed)+len(u.Secret.HA1SHA256) > 0 && g.st.CheckOwnPassword(g.user) == nil
}

// refuseLockoutRisk tells the user why a password was not sent to the directory, and for how long.
func (g *guess) refuseLockoutRisk(wait time.Duration) *chat.Refusal {
	seconds := int((wait + time.Second - 1) / time.Second)
	g.w.Header().Set("Retry-After", strconv.Itoa(seconds))
	when := strconv.Itoa(seconds) + " s"
	if seconds > 90 {
		when = strconv.Itoa((seconds+59)/60) + " minutes"
	}
	return chat.Refuse(answer.CodeTooMany,
		"too many wrong passwords, and one more would lock your account in the directory: try again in %s", when)
}

// locks has a lock for each key.
type locks struct{ held sync.Map }

func (l *locks) lock(key string) (unlock func()) {
	mine := make(chan struct{})
	for other, held := l.held.LoadOrStore(key, mine); held; other, held = l.held.LoadOrStore(key, mine) {
		<-other.(chan struct{})
	}
	return func() { l.held.Delete(key); close(mine) }
}

// errOldPassword is not refuseWrong, whose status would tell the page that its sign-in has ended.
var errOldPassword = &chat.Refusal{Code: chat.CodeForbidden, Text: "the current password is wrong"}

// SetPassword stores the password of a user who was identified against the state st,
// and signs the browser in.
func (s *Service) SetPassword(
	w http.ResponseWriter, r *http.Request, st *chat.State, user event.Principal, password string,
) error {
	account, _ := st.User(user)
	secret, err := s.newSecret(st, user, password)
	if err != nil {
		return err
	}
	o := chat.Origin{By: user, Node: s.cfg.Node, Proven: st.Offset()}.AsPool()
	if _, err := s.cfg.Pool.Give(r.Context(), o, &chat.ChangeUser{User: user, Info: account.Info, Secret: secret, Revision: account.Revision}); err != nil {
		return err
	}
	return s.start(w, r, s.cfg.Pool.State(), user, &chat.SignIn{Door: event.DoorPage})
}

// newSecret checks a new password of an existing account, and returns what the pool stores for it.
func (s *Service) newSecret(st *chat.State, user event.Principal, password string) (event.Secret, error) {
	env := objects.Env{Vault: s.cfg.Vault, DigestMD5: s.cfg.DigestMD5}
	return env.Secret(st, user, new(event.UserInfo), password)
}

// ConfirmPassword checks the password that the pool has for a user who has signed in. A wrong one counts as a guess.
func (s *Service) ConfirmPassword(
	w http.ResponseWriter, r *http.Request, st *chat.State, user event.Principal, password string,
) error {
	if err := s.CheckWithoutProvider(r, user, event.DoorPage); err != nil {
		return err
	}
	g := &guess{Service: s, w: w, r: r, st: st, door: event.DoorPage, password: password, user: user}
	err := g.paused()
	if err == nil {
		err = g.judge(g.ownPassword())
	}
	if refused, ok := errors.AsType[*chat.Refusal](err); ok && refused.Code == answer.CodeUnauthenticated {
		return errOldPassword
	}
	return err
}

// WithPassword signs a browser in by a password, and returns its user.
func (s *Service) WithPassword(
	w http.ResponseWriter, r *http.Request, address, password string,
) (event.Principal, error) {
	st := s.cfg.Pool.State()
	user, scheme, err := s.Identify(w, r, st, event.DoorPage, address, password)
	if err != nil {
		return "", err
	}
	if err := s.cfg.CheckCapacity(user); err != nil {
		return "", err
	}
	if err := s.start(w, r, st, user, &chat.SignIn{Door: event.DoorPage, Scheme: scheme}); err != nil {
		return "", err
	}
	return user, nil
}
