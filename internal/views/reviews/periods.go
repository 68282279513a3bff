package reviews

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
)

const (
	seedBytes = 32
	// seedPurpose is bound to a sealed seed, so that it opens as no other kind of secret.
	seedPurpose = "\x00seed of a review period"
)

// NewSeed returns a random seed that only the pool's key opens. It is empty if the node has no usable key, and the
// rules then open no period.
func NewSeed(vault *passwords.Vault) chatcmd.SealedSeed {
	if vault == nil || vault.CheckSealing() != nil {
		return chatcmd.SealedSeed{}
	}
	seed := make([]byte, seedBytes)
	rand.Read(seed)
	hash := sha256.Sum256(seed)
	return chatcmd.SealedSeed{SHA256: hash[:], Secret: vault.Conceal(seedPurpose, string(seed))}
}

// Pool is the node, as a Scheduler uses it.
type Pool interface {
	Submit(ctx context.Context, c chat.Command) (chat.Outcome, error)
	State() *chat.State
}

// Scheduler closes periods on the leader. It stores nothing, so a new leader just goes on.
type Scheduler struct {
	Pool   Pool
	Vault  *passwords.Vault
	Now    func() event.Time
	Logger *slog.Logger
}

// ClosePeriods closes the periods that are over.
func (s *Scheduler) ClosePeriods(ctx context.Context) error {
	var failures []error
	st := s.Pool.State()
	for supervision := range st.Supervisions() {
		if !supervision.Period.IsOver(max(s.Now(), st.At())) {
			continue
		}
		seed, seedErr := s.Vault.Reveal(seedPurpose, &supervision.Period.SealedSeed)
		_, err := s.Pool.Submit(ctx, &chatcmd.CloseReviewPeriod{
			Supervision: supervision.ID, Period: supervision.Period.Number, Last: st.Offset(), Chain: st.Chain(),
			Seed: []byte(seed), Next: NewSeed(s.Vault),
		})
		if err != nil {
			failures = append(failures, fmt.Errorf("supervision %q: %w", supervision.Name, err))
		} else if seedErr != nil {
			s.Logger.Warn("a sample was drawn without its seed, because the key of the seed is missing or revoked",
				"supervision", supervision.Name, "period", supervision.Period.Number)
		}
	}
	return errors.Join(failures...)
}
