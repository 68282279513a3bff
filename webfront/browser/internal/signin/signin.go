// Package signin finds out who a browser or a bot is: by password, Kerberos ticket or single sign-on, and by a second
// factor. It stores the sign-in in the pool, and checks the cookie or token that stands for it. It knows no rooms.
package signin

import (
	"context"
	"log/slog"
	"net/http"
	"time"

	"parley/internal/front/access/lockout"
	"parley/internal/front/access/logins"
	"parley/internal/front/access/signins"
	"parley/internal/front/admission"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/provider"
)

// Config configures a Service. browser.Config describes the fields that it shares.
type Config struct {
	Node           event.NodeID
	Pool           *commands.Client
	Guard          *passwords.Guard
	Vault          *passwords.Vault
	Logger         *slog.Logger
	SignIns        *signins.Recorder
	Admission      *admission.Queue
	Attempts       *lockout.Ledger
	OtherAttempts  func(ctx context.Context, user event.UserID) []lockout.History
	Trial          bool
	Unchallenged   bool
	Provider       *provider.Provider
	CallbackPath   string // to which the provider sends the browser back
	Tickets        func(token []byte) (*logins.Ticket, error)
	CreateAccounts bool
	Now            func() event.Time // the pool's clock; nil: that of this machine
	PublicURL      string
	DigestMD5      bool
	Lifetime       time.Duration // of a browser's sign-in; 0: DefaultLifetime

	// CheckSignOn is renewal.Renewer.Check.
	CheckSignOn func(context.Context, *chat.SignedIn) error
	// CheckCapacity refuses a user for whom the node has no room.
	CheckCapacity func(event.Principal) error

	// CheckLeaver refuses a person with a role whom a closed pool must not admit either. It may be nil.
	CheckLeaver func(*chat.State, event.Principal) error
}

// Service signs browsers and bots in on one node.
type Service struct {
	cfg         Config
	directories logins.Directories
	binds       chan struct{} // has an element for each password that a directory checks
	guessing    locks         // by account
}

// New returns a service.
func New(c Config) *Service {
	return &Service{
		cfg: c,
		directories: logins.Directories{
			Vault: c.Vault, Attempts: c.Attempts, OtherAttempts: c.OtherAttempts, Trial: c.Trial,
		},
		binds: make(chan struct{}, maxBinds),
	}
}

// wait returns when the turn of a request has come, or refuses it.
func (s *Service) wait(r *http.Request, k admission.Kind, n int) error {
	return s.cfg.Admission.Wait(r.Context(), k, n, admission.Briefly)
}

// CheckWithoutProvider refuses and records a way in that oidc.only has closed. Call it before the credential is looked
// at, so that nobody can test passwords.
func (s *Service) CheckWithoutProvider(r *http.Request, user event.Principal, door event.Door) error {
	err := s.cfg.Pool.State().CheckWithoutProvider(user, door)
	if err != nil {
		s.cfg.SignIns.Refused(door, event.CauseProviderOnly, user, r.RemoteAddr)
	}
	return err
}
