package witness

import (
	"crypto/ed25519"
	"crypto/mldsa"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof"
)

// Algorithm is a signature type of C2SP signed-note for cosignatures. golang.org/x/mod supports only plain Ed25519 (1).
type Algorithm byte

// The algorithms of C2SP tlog-cosignature. The specification recommends ML-DSA-44 for new witnesses: quantum computers
// cannot forge it.
const (
	Ed25519 Algorithm = 4
	MLDSA44 Algorithm = 6
)

// Algorithms are the algorithms by name.
var Algorithms = map[string]Algorithm{"ed25519": Ed25519, "ml-dsa-44": MLDSA44}

// A signature begins with its time: seconds since 1970, 8 bytes, big-endian.
const sizeOfTime = 8

// sizeOfSeed is the size of a private key in bytes, for both algorithms.
const sizeOfSeed = 32

// signed returns the message that a witness signs for a checkpoint.
func (v *Verifier) signed(at uint64, text []byte) ([]byte, error) {
	if v.algorithm == Ed25519 {
		return append(fmt.Appendf(nil, "cosignature/v1\ntime %d\n", at), text...), nil
	}
	c, err := proof.ParseCheckpoint(string(text))
	if err != nil {
		return nil, err
	}
	if len(v.name) > math.MaxUint8 || len(c.Origin) > math.MaxUint8 || c.Origin == "" {
		return nil, errors.New("the name of a witness or of a log has more than 255 bytes")
	}
	b := []byte("subtree/v1\n\x00")
	b = append(append(b, byte(len(v.name))), v.name...)
	b = binary.BigEndian.AppendUint64(b, at)
	b = append(append(b, byte(len(c.Origin))), c.Origin...)
	b = binary.BigEndian.AppendUint64(b, 0) // the first leaf
	b = binary.BigEndian.AppendUint64(b, uint64(c.Size))
	return append(b, c.Root[:]...), nil
}

// Verifier is a witness's public key.
type Verifier struct {
	name      string
	algorithm Algorithm
	key       []byte
}

var _ note.Verifier = (*Verifier)(nil)

// Name implements note.Verifier.
func (v *Verifier) Name() string { return v.name }

// material returns the algorithm and the key, as C2SP signed-note encodes them.
func (v *Verifier) material() []byte { return append([]byte{byte(v.algorithm)}, v.key...) }

// KeyHash implements note.Verifier. It is the key ID of C2SP signed-note.
func (v *Verifier) KeyHash() uint32 {
	h := sha256.New()
	h.Write([]byte(v.name + "\n"))
	h.Write(v.material())
	return binary.BigEndian.Uint32(h.Sum(nil))
}

// Verify implements note.Verifier.
func (v *Verifier) Verify(text, sig []byte) bool {
	if len(sig) < sizeOfTime {
		return false
	}
	at, sig := binary.BigEndian.Uint64(sig), sig[sizeOfTime:]
	msg, err := v.signed(at, text)
	if err != nil || at > math.MaxInt64 {
		return false
	}
	if v.algorithm == Ed25519 {
		return len(sig) == ed25519.SignatureSize && ed25519.Verify(v.key, msg, sig)
	}
	key, err := mldsa.NewPublicKey(mldsa.MLDSA44(), v.key)
	return err == nil && mldsa.Verify(key, msg, sig, nil) == nil
}

// Public returns the key as a C2SP verifier key.
func (v *Verifier) Public() string {
	return fmt.Sprintf("%s+%08x+%s", v.name, v.KeyHash(), base64.StdEncoding.EncodeToString(v.material()))
}

// ParseVerifier reads the public key of a witness. note.NewVerifier reads plain keys.
func ParseVerifier(public string) (*Verifier, error) {
	name, hash, algorithm, key, err := split(public)
	if err != nil {
		return nil, errors.New("this is not a public key of a witness")
	}
	v := &Verifier{name, algorithm, key}
	switch algorithm {
	case Ed25519:
		if len(key) != ed25519.PublicKeySize {
			return nil, errors.New("this is not a public key of a witness: its length is wrong")
		}
	default:
		if _, err := mldsa.NewPublicKey(mldsa.MLDSA44(), key); err != nil {
			return nil, fmt.Errorf("this is not a public key of a witness: %w", err)
		}
	}
	if hash != v.KeyHash() {
		return nil, errors.New("this is not a public key of a witness: its hash is wrong")
	}
	return v, nil
}

// split reads the parts of a key: name+hash+base64(algorithm || key).
func split(text string) (name string, hash uint32, a Algorithm, key []byte, err error) {
	parts := strings.SplitN(text, "+", 3)
	if len(parts) != 3 || !validName(parts[0]) {
		return "", 0, 0, nil, errors.New("it is not NAME+HASH+KEY")
	}
	n, err := strconv.ParseUint(parts[1], 16, 32)
	if err != nil {
		return "", 0, 0, nil, err
	}
	raw, err := base64.StdEncoding.Strict().DecodeString(parts[2])
	if err != nil {
		return "", 0, 0, nil, err
	}
	if len(raw) == 0 || Algorithm(raw[0]) != Ed25519 && Algorithm(raw[0]) != MLDSA44 {
		return "", 0, 0, nil, errors.New("its algorithm cannot make cosignatures")
	}
	return parts[0], uint32(n), Algorithm(raw[0]), raw[1:], nil
}

// validName has the rule of package note for names.
func validName(name string) bool { return name != "" && !strings.ContainsAny(name, " \t\r\n+") }

// signer signs with a time.
type signer struct {
	Verifier
	sign func(msg []byte) ([]byte, error)
	at   time.Time
}

// Sign implements note.Signer.
func (s *signer) Sign(text []byte) ([]byte, error) {
	at := s.at.Unix()
	if at <= 0 {
		return nil, errors.New("the clock of this machine shows a time before 1970; set it")
	}
	msg, err := s.signed(uint64(at), text)
	if err != nil {
		return nil, err
	}
	sig, err := s.sign(msg)
	return append(binary.BigEndian.AppendUint64(nil, uint64(at)), sig...), err
}

// newSigner returns the signer for a private key.
func newSigner(name string, a Algorithm, seed []byte) (*signer, error) {
	if a == Ed25519 {
		key := ed25519.NewKeyFromSeed(seed)
		return &signer{Verifier: Verifier{name, a, key.Public().(ed25519.PublicKey)}, sign: func(msg []byte) ([]byte, error) { return ed25519.Sign(key, msg), nil }}, nil
	}
	key, err := mldsa.NewPrivateKey(mldsa.MLDSA44(), seed)
	if err != nil {
		return nil, err
	}
	return &signer{Verifier: Verifier{name, a, key.PublicKey().Bytes()}, sign: func(msg []byte) ([]byte, error) { return key.Sign(nil, msg, &mldsa.Options{}) }}, nil
}

const privatePrefix = "PRIVATE+KEY+"

// NewKey makes the private and the public key of a witness. name should be a URL without a scheme, such as
// witness.example.org.
func NewKey(name string, a Algorithm) (private string, public *Verifier, err error) {
	if !validName(name) {
		return "", nil, fmt.Errorf("the name %q has spaces or plus signs; leave them out", name)
	}
	seed := make([]byte, sizeOfSeed)
	if _, err := rand.Read(seed); err != nil {
		return "", nil, err
	}
	s, err := newSigner(name, a, seed)
	if err != nil {
		return "", nil, err
	}
	return fmt.Sprintf("%s%s+%08x+%s", privatePrefix, name, s.KeyHash(), base64.StdEncoding.EncodeToString(append([]byte{byte(a)}, seed...))), &s.Verifier, nil
}

// parsePrivate reads a private key.
func parsePrivate(text string) (*signer, error) {
	rest, ok := strings.CutPrefix(strings.TrimSpace(text), privatePrefix)
	name, hash, a, seed, err := split(rest)
	if !ok || err != nil || len(seed) != sizeOfSeed {
		return nil, errors.New("this is not a private key of a witness")
	}
	s, err := newSigner(name, a, seed)
	if err != nil {
		return nil, err
	}
	if hash != s.KeyHash() {
		return nil, errors.New("this is not a private key of a witness: its hash is wrong")
	}
	return s, nil
}
