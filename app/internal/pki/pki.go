// Package pki creates and loads the credentials of nodes and administrators: the pool's own certificate authority, a
// certificate for each node, the certificate for clients, signing keys and admin tokens.
package pki

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"parley/internal/text/userinput"
	"parley/log/event"
)

// SigningName is the end of the name of the pool's signing keys, after its domain.
const SigningName = "/parley"

// NewSigningKey creates the key that signs checkpoints of a pool's log, as a C2SP note key, and returns it with its
// public half.
func NewSigningKey(domain string) (key, public string, err error) {
	return note.GenerateKey(rand.Reader, domain+SigningName)
}

// SigningKey is a key that signs checkpoints.
type SigningKey struct {
	note.Signer
	Public string // as a C2SP note key
	Seed   []byte // the private key
}

// LoadSigningKeys reads keys that were created by NewSigningKey, one a line, in the order of the file. All must have
// the same name, because it is the origin of checkpoints.
func LoadSigningKeys(file string) ([]SigningKey, error) {
	text, err := userinput.File(file)
	if err != nil {
		return nil, fmt.Errorf("read the signing keys: %w", err)
	}
	return ParseSigningKeys(file, text)
}

// Seeds returns the private keys.
func Seeds(keys []SigningKey) (out [][]byte) {
	for _, k := range keys {
		out = append(out, k.Seed)
	}
	return out
}

// ParseSigningKeys is LoadSigningKeys for the text of a file. The name of the file is for errors.
func ParseSigningKeys(file, text string) ([]SigningKey, error) {
	var out []SigningKey
	for _, line := range strings.Fields(text) {
		s, err := note.NewSigner(line)
		if err != nil {
			return nil, fmt.Errorf("%s has a line that is not a private signing key, such as those in pool.key", file)
		}
		k := SigningKey{Signer: s}
		if k.Public, k.Seed, err = parts(line); err != nil {
			return nil, fmt.Errorf("%s has a line that is %w, such as those in pool.key", file, err)
		}
		for _, other := range out {
			if other.Public == k.Public || other.Name() != k.Name() {
				return nil, fmt.Errorf("%s has the signing key %s twice, or with another name than the first key; remove that line", file, k.Public)
			}
		}
		out = append(out, k)
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("%s has no signing key", file)
	}
	return out, nil
}

// HasKey reports whether the text of a key file has the private half of a public key.
func HasKey(file []byte, public string) bool {
	return slices.ContainsFunc(strings.Fields(string(file)), func(private string) bool {
		p, _, err := parts(private)
		return err == nil && p == public
	})
}

// SignRotation signs the replacement of e.Old by e.New with both keys, which must be among those given.
func SignRotation(keys []SigningKey, e event.SigningKeyRotated) (event.SigningKeyRotated, error) {
	var by []note.Signer
	for _, public := range []string{e.Old, e.New} {
		for _, k := range keys {
			if k.Public == public {
				by = append(by, k)
			}
		}
	}
	if len(by) != 2 {
		return e, fmt.Errorf("this node needs the private keys of both %s and %s; add the missing one to its key file (signing_key)", e.Old, e.New)
	}
	b, err := note.Sign(&note.Note{Text: e.Statement()}, by...)
	if err != nil {
		return e, err
	}
	e.Signatures = strings.TrimPrefix(string(b), e.Statement()+"\n")
	return e, nil
}

// parts returns the public half and the seed of a private note key. The format is PRIVATE+KEY+NAME+HASH+BASE64; the
// last part has an algorithm byte (1: Ed25519) and the seed.
func parts(private string) (public string, seed []byte, err error) {
	fields := strings.SplitN(private, "+", 5)
	if len(fields) < 5 {
		return "", nil, errors.New("not a private signing key")
	}
	key, err := base64.StdEncoding.DecodeString(fields[4])
	if err != nil || len(key) != 1+ed25519.SeedSize {
		return "", nil, errors.New("not a private signing key")
	}
	public, err = note.NewEd25519VerifierKey(fields[2], ed25519.NewKeyFromSeed(key[1:]).Public().(ed25519.PublicKey))
	return public, key[1:], err
}

// NewToken returns an admin token with 256 random bits, and its hash for the configuration.
func NewToken() (token, hash string) {
	var b [32]byte
	rand.Read(b[:]) // never fails (crypto/rand)
	token = "parley_" + base64.RawURLEncoding.EncodeToString(b[:])
	return token, HashToken(token)
}

// HashToken returns the SHA-256 of a token in hex. A plain hash is enough, because nobody can guess 256 random bits.
func HashToken(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}
