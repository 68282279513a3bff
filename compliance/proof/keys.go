package proof

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"parley/internal/text/jsonerror"
	"parley/log/event"
)

// FormatKeys is the format name in keys.json.
const FormatKeys = "parley-keys/1"

// FormatBareKeys is the format of keys.json in a selection; see Keys.Bare.
const FormatBareKeys = "parley-keys/2"

// keyFormats are the names that this version knows.
var keyFormats = []string{FormatKeys, FormatBareKeys}

// Limits of keys.json. The pool does not rotate its key more often.
const (
	maxRotations = 64
	maxKeys      = 1 << 20 // bytes
)

// Keys is keys.json: the rotations from the pool's first key to the one that signs the checkpoint.
type Keys struct {
	Format    string     `json:"format"`
	Rotations []Rotation `json:"rotations"`
}

// Rotation is an event that replaces the key, with the proof that it is in the log.
type Rotation struct {
	Offset    event.Offset `json:"offset"`
	At        event.Time   `json:"at"`        // nanoseconds since 1970
	Event     []byte       `json:"event"`     // stored bytes
	Inclusion []tlog.Hash  `json:"inclusion"` // RFC 6962 section 2.1.1, in the tree of the checkpoint
}

// Encode returns the one valid encoding. Empty lists are [], not null.
func (k *Keys) Encode() ([]byte, error) {
	x := *k
	x.Rotations = append([]Rotation{}, k.Rotations...)
	for i := range x.Rotations {
		x.Rotations[i].Inclusion = append([]tlog.Hash{}, x.Rotations[i].Inclusion...)
	}
	b, err := json.MarshalIndent(x, "", "  ")
	if err != nil {
		return nil, err
	}
	return append(b, '\n'), nil
}

// ParseKeys reads keys.json.
func ParseKeys(b []byte) (*Keys, error) {
	if len(b) > maxKeys {
		return nil, fmt.Errorf("%s has %d bytes; the maximum is %d", FileKeys, len(b), maxKeys)
	}
	if err := newerKeys(b); err != nil {
		return nil, err
	}
	k := new(Keys)
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(k); err != nil {
		return nil, fmt.Errorf("%s: %w", FileKeys, jsonerror.Reword(err))
	}
	if !slices.Contains(keyFormats, k.Format) {
		return nil, fmt.Errorf("%s has format %q, but this program supports %q", FileKeys, k.Format, keyFormats)
	}
	if again, err := k.Encode(); err != nil || !bytes.Equal(again, b) {
		return nil, fmt.Errorf("%s was changed after it was written", FileKeys)
	}
	if n := len(k.Rotations); n == 0 || n > maxRotations {
		return nil, fmt.Errorf("%s has %d changes of the signing key; it must have 1 to %d", FileKeys, n, maxRotations)
	}
	return k, nil
}

// ProveKeys returns the proof for the rotations at some offsets, in order, under a checkpoint of a size; nil if there
// are none. stored returns the time and the stored bytes of an event.
func ProveKeys(ctx context.Context, src Source, at []event.Offset, size int64,
	stored func(context.Context, event.Offset) (event.Time, []byte, error)) (*Keys, error) {
	if len(at) == 0 {
		return nil, nil
	}
	tree, err := src.Tree(ctx, size)
	if err != nil {
		return nil, err
	}
	k := &Keys{Format: FormatKeys}
	for _, o := range at {
		r := Rotation{Offset: o}
		if r.At, r.Event, err = stored(ctx, o); err != nil {
			return nil, fmt.Errorf("cannot read the change of the signing key at event %d: %w", o, err)
		}
		if r.Inclusion, err = tlog.ProveRecord(size, int64(o)-1, tree); err != nil {
			return nil, fmt.Errorf("cannot prove that event %d is one of the first %d: %w", o, size, err)
		}
		k.Rotations = append(k.Rotations, r)
	}
	return k, nil
}

// Rotated is a rotation in a proof.
type Rotated struct {
	Offset event.Offset
	At     event.Time
	By     event.Principal
	event.SigningKeyRotated
}

// link is a key in the chain.
type link struct {
	note.Verifier
	public string       // "" if only the verifier was given
	until  event.Offset // it does not sign checkpoints of this size or more; 0: no limit
	why    string
}

// chain has the keys of a pool in order. It includes the key that the auditor trusts, so that another key with the same
// short hash is not mistaken for it.
type chain []link

// otherKeyError says that the trusted key is not in the chain.
type otherKeyError struct{ error }

// follow reads the rotations of a proof. If the trusted key comes before the last one, it vouches for the next, and so
// on to the last. Whether the events are in the log is checked by included.
func follow(k *Keys, trusted note.Verifier) (c chain, told []Rotated, err error) {
	if k == nil {
		return chain{{Verifier: trusted}}, nil, nil
	}
	found := 0
	verifier := func(public string) (note.Verifier, error) {
		v, err := note.NewVerifier(public)
		if err != nil {
			return nil, fmt.Errorf("public key %q: %w", public, err)
		}
		if v.Name() != trusted.Name() {
			const text = "the key belongs to %q, but the given key belongs to %q"
			return nil, otherKeyError{fmt.Errorf(text, v.Name(), trusted.Name())}
		}
		if v.KeyHash() == trusted.KeyHash() {
			found++
			return trusted, nil
		}
		return v, nil
	}
	for i, r := range k.Rotations {
		h, err := event.ParseHead(r.Offset, r.At, r.Event)
		if err != nil {
			return nil, nil, fmt.Errorf("event %d: %w", r.Offset, err)
		}
		e, ok := h.Event.(*event.SigningKeyRotated)
		switch {
		case !ok:
			return nil, nil, fmt.Errorf("event %d is not a change of the signing key", r.Offset)
		case i > 0 && (r.Offset <= k.Rotations[i-1].Offset || e.Old != c[i].public):
			return nil, nil, fmt.Errorf("the change of the signing key at event %d does not follow the one at event %d", r.Offset, k.Rotations[i-1].Offset)
		case i == 0:
			v, err := verifier(e.Old)
			if err != nil {
				return nil, nil, fmt.Errorf("change of the signing key at event %d: %w", r.Offset, err)
			}
			c = chain{{Verifier: v, public: e.Old}}
		}
		next, err := verifier(e.New)
		if err != nil {
			return nil, nil, fmt.Errorf("change of the signing key at event %d: %w", r.Offset, err)
		}
		n, err := note.Open([]byte(e.Statement()+"\n"+e.Signatures), note.VerifierList(c[i].Verifier, next))
		if err == nil && len(n.Sigs) != 2 {
			err = errors.New("one signature is missing")
		}
		if err != nil {
			return nil, nil, fmt.Errorf("the change of the signing key at event %d is not signed with both keys: %w", r.Offset, err)
		}
		if c[i].until, c[i].why = r.Offset, "replaced"; e.RevokedFrom > 0 && e.RevokedFrom <= r.Offset {
			c[i].until, c[i].why = e.RevokedFrom, "revoked"
		}
		c = append(c, link{Verifier: next, public: e.New})
		told = append(told, Rotated{Offset: r.Offset, At: r.At, By: h.By, SigningKeyRotated: *e})
	}
	if found != 1 {
		given := keyName(trusted.Name(), trusted.KeyHash())
		return nil, nil, otherKeyError{fmt.Errorf("the given key, %s, is not a key of this pool", given)}
	}
	return c, told, nil
}

// has reports whether a public key may be in the chain.
func (c chain) has(public string) bool {
	v, err := note.NewVerifier(public)
	return err != nil || slices.ContainsFunc(c, func(l link) bool { return l.KeyHash() == v.KeyHash() })
}

// included checks that the rotations are in the signed log.
func (k *Keys) included(c Checkpoint) error {
	for _, r := range k.Rotations {
		h, err := event.ParseHead(r.Offset, r.At, r.Event)
		if err != nil {
			return fmt.Errorf("event %d: %w", r.Offset, err)
		}
		if r.Offset < 1 || uint64(r.Offset) > uint64(c.Size) {
			return fmt.Errorf("event %d is not in the signed log, which has %d events", r.Offset, c.Size)
		}
		if err := tlog.CheckRecord(r.Inclusion, c.Size, c.Root, int64(r.Offset)-1, h.RecordHash()); err != nil {
			return fmt.Errorf("the change of the signing key at event %d is not in the log that the pool signed: %w", r.Offset, err)
		}
	}
	return nil
}

// earlier opens an earlier checkpoint, signed by the key that the pool had then.
func (c chain) earlier(signed []byte) (Checkpoint, error) {
	old, i, err := OpenAny(signed, c)
	if err != nil {
		return Checkpoint{}, err
	}
	if u := c[i].until; u > 0 && uint64(old.Size) >= uint64(u) {
		return Checkpoint{}, fmt.Errorf("the checkpoint of %d events is signed with key %08x, which was %s "+
			"from event %d on: either the checkpoint is forged, or the pool has lost events, as in a restore",
			old.Size, c[i].KeyHash(), c[i].why, u)
	}
	return old, nil
}

// keys reads the pool's keys and finds the one that signs.
func (v *verifier) keys(trusted note.Verifier) (ok bool, err error) {
	b, err := readSmall(v.dir, FileKeys, maxKeys)
	switch {
	case err == nil:
		if v.rotations, err = ParseKeys(lines(b)); err != nil {
			v.find(FileKeys, "%v", err)
			return false, nil
		}
	case !errors.Is(err, fs.ErrNotExist):
		return false, v.missing(FileKeys, err)
	}
	if v.chain, v.report.Rotations, err = follow(v.rotations, trusted); err != nil {
		v.report.OtherKey = errors.As(err, new(otherKeyError))
		v.find(FileKeys, "%v", err)
		return false, nil
	}
	last := v.chain[len(v.chain)-1]
	v.report.Followed = last.KeyHash() != trusted.KeyHash()
	isFollowed := false
	for _, rotation := range v.report.Rotations {
		isFollowed = isFollowed || strings.HasPrefix(rotation.Old, keyName(trusted.Name(), trusted.KeyHash())+"+")
		v.report.viaRevokedKey = v.report.viaRevokedKey || isFollowed && rotation.RevokedFrom > 0
	}
	return true, nil
}
