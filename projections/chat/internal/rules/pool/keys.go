package pool

import (
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/keys"
)

// RotateSigningKey replaces the key that signs checkpoints. It needs the signatures of both keys, so only a node that
// has both can make it.
type RotateSigningKey struct{ Rotation event.SigningKeyRotated }

func (m *RotateSigningKey) Code(c *wire.Coder) {
	wire.Str(c, 1, &m.Rotation.Old)
	wire.Str(c, 2, &m.Rotation.New)
	wire.Uint(c, 3, &m.Rotation.RevokedFrom)
	wire.Str(c, 4, &m.Rotation.Reason)
	wire.Str(c, 5, &m.Rotation.Signatures)
}

// Limits of rotations.
const (
	MaxRotations  = 64   // auditors follow the chain of keys; with one rotation a year this is a lifetime
	maxSignatures = 4096 // bytes
)

func (d Decider) RotateSigningKey(c *RotateSigningKey) (rules.Decision, error) {
	refuse := func(code refusal.Code, format string, args ...any) (rules.Decision, error) {
		return rules.Decision{}, refusal.Refuse(code, "cannot change the signing key: "+format, args...)
	}
	e, head, all, active := c.Rotation, d.State.Offset(), d.State.Keys.Rotations(), d.State.Keys.Active()
	switch {
	case active != "" && active == e.New:
		return rules.Decision{}, nil
	case active != "" && active != e.Old:
		return refuse(refusal.CodeConflict, "somebody else has changed it meanwhile; `parley pool key list` shows the present key")
	case len(all) >= MaxRotations:
		return refuse(refusal.CodeTooLarge, "it was changed %d times already, which is the maximum", MaxRotations)
	case e.RevokedFrom > head+1:
		return refuse(refusal.CodeInvalid, "the old key is to be invalid from event %d on, but the log ends at event %d", e.RevokedFrom, head)
	case len(e.Signatures) > maxSignatures:
		return refuse(refusal.CodeTooLarge, "the signatures have %d bytes; the maximum is %d", len(e.Signatures), maxSignatures)
	}
	for _, old := range all {
		if old.Old == e.New {
			return refuse(refusal.CodeConflict, "the new key was in use before, until event %d; make another one", old.Offset)
		}
	}
	if err := rules.CheckText("the reason for the change of the signing key", e.Reason, rules.MaxNameCharacters); err != nil {
		return rules.Decision{}, err
	}
	if err := keys.CheckSignatures(&e); err != nil {
		return refuse(refusal.CodeInvalid, "%v", err)
	}
	return d.One("", &e, rules.Result{})
}
