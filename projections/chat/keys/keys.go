// Package keys remembers which keys have signed the checkpoints of the log. Each replacement of the key is an event,
// called a rotation. The first key of a pool is only in the nodes' key files, so the package knows no key until the
// first rotation.
package keys

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/internal/table"
)

// Rotation is the replacement of one key by the next.
type Rotation struct {
	Offset event.Offset // of its event: checkpoints of the new key have at least this size
	event.SigningKeyRotated
}

func (r *Rotation) code(c *wire.Coder) {
	wire.Uint(c, 1, &r.Offset)
	wire.Str(c, 2, &r.Old)
	wire.Str(c, 3, &r.New)
	wire.Uint(c, 4, &r.RevokedFrom)
	wire.Str(c, 5, &r.Reason)
	wire.Str(c, 6, &r.Signatures)
}

// row returns a key that sorts by offset.
func (r *Rotation) row() string { return fmt.Sprintf("%020d", r.Offset) }

// Keys has all rotations. It is a copy-on-write value: Copy takes O(1).
type Keys struct{ rows table.Keyed[string, Rotation] }

// New returns an empty Keys. prefix is the row prefix of the table.
func New(prefix byte) Keys { return Keys{table.NewKeyed(prefix, 0, (*Rotation).row, (*Rotation).code)} }

// Copy returns an independent copy in O(1). Only the owner of k may call it.
func (k *Keys) Copy() Keys { return Keys{table.Copy(k.rows)} }

// Rows returns the table.
func (k *Keys) Rows() table.Rows { return k.rows }

// Rotations returns all rotations in order.
func (k *Keys) Rotations() []Rotation { return slices.Collect(k.rows.All()) }

// Active returns the public key that signs now, "" before the first rotation.
func (k *Keys) Active() (key string) {
	k.rows.Scan(func(r *Rotation) bool { key = r.New; return true })
	return key
}

// Revoked returns the keys that are no longer safe, and the key that the last revocation has put into use. Key files
// keep the earlier keys, so whoever has stolen a key has those too.
func (k *Keys) Revoked() (revoked []string, successor string) {
	var replaced []string
	k.rows.Scan(func(r *Rotation) bool {
		replaced = append(replaced, r.Old)
		if r.RevokedFrom != 0 {
			revoked, successor = replaced, r.New
		}
		return true
	})
	return revoked, successor
}

// Fold applies a rotation; known is false for other events. An error means that the event cannot have happened.
func (k *Keys) Fold(e *event.Envelope, save table.Saver) (known bool, err error) {
	v, ok := e.Event.(*event.SigningKeyRotated)
	if !ok {
		return false, nil
	}
	if a := k.Active(); a != "" && a != v.Old {
		return true, fmt.Errorf("the signing key %s is replaced, but %s is in use", v.Old, a)
	}
	k.rows.Put(save, &Rotation{e.Offset, *v})
	return true, nil
}

// CheckSignatures checks that both keys have signed a rotation. Auditors accept no other.
func CheckSignatures(e *event.SigningKeyRotated) error {
	var keys []note.Verifier
	for _, key := range []string{e.Old, e.New} {
		if strings.ContainsAny(key, "\r\n") {
			return fmt.Errorf("the public key has more than one line")
		}
		v, err := note.NewVerifier(key)
		if err != nil {
			return fmt.Errorf("public key %q: %w", key, err)
		}
		keys = append(keys, v)
	}
	if keys[0].Name() != keys[1].Name() || e.Old == e.New {
		return fmt.Errorf("key %q cannot replace %q: it must be another key with the same name", e.New, e.Old)
	}
	n, err := note.Open([]byte(e.Statement()+"\n"+e.Signatures), note.VerifierList(keys...))
	if err != nil {
		return fmt.Errorf("the signatures of the change are not valid: %w", err)
	}
	if len(n.Sigs) != len(keys) {
		return fmt.Errorf("the change must be signed with both the old and the new key")
	}
	return nil
}
