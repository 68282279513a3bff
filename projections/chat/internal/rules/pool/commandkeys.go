package pool

import (
	"crypto/aes"
	"slices"

	"parley/log/event"
	"parley/projections/chat/internal/rules"
)

// RenewCommandKey sets the key for the ids of commands, if one is due (State.CommandKeyDue).
type RenewCommandKey struct {
	Key [aes.BlockSize]byte `wire:"1"`
} // random

func (d Decider) RenewCommandKey(c *RenewCommandKey) (out rules.Decision, err error) {
	if !d.State.CommandKeyDue(d.Env.At) {
		return out, nil
	}
	out.Events = append(out.Events, d.Draft("", &event.CommandKeySet{Key: slices.Clone(c.Key[:])}))
	if erase, _ := d.State.CommandKeys.Retire(); len(erase) > 0 {
		out.Events = append(out.Events, d.Draft("", &event.TextsErased{Events: erase}))
	}
	return out, nil
}
