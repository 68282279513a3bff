package proof

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"parley/internal/export/verdict"
)

// Checkpoint is the state of a pool's log: the number of its events and the hash of the Merkle tree over them. Its text
// is a C2SP tlog-checkpoint with the lines origin, size and hash (base64), and an extension line for each loss.
type Checkpoint struct {
	Origin string // the name of the pool's key
	Size   int64  // events
	Root   tlog.Hash
	// Losses has the rollbacks and recoveries in the log, and then the losses that the signer suspects.
	Losses []verdict.Loss `json:",omitempty"`
}

// MaxCheckpoint is the maximum size of a signed checkpoint in bytes. C2SP signed-note asks for at least 16 signatures, and those
// that quantum computers cannot forge have up to 5 kB each.
const MaxCheckpoint = 128 << 10

// Sign returns the checkpoint as a C2SP signed note.
func (c Checkpoint) Sign(by ...note.Signer) ([]byte, error) {
	out, err := note.Sign(&note.Note{Text: c.text()}, by...)
	if err != nil {
		return nil, fmt.Errorf("cannot sign the checkpoint of %d events: %w", c.Size, err)
	}
	return out, nil
}

// ErrOtherKey says that the pool's key, as it was given, has not signed a checkpoint.
var ErrOtherKey = errors.New("the checkpoint is not signed with the given key")

// keyName returns the name and the hash of a key, as they are at the beginning of a public key.
func keyName(name string, hash uint32) string { return fmt.Sprintf("%s+%08x", name, hash) }

// bom is the byte order mark of UTF-8.
const bom = "\xef\xbb\xbf"

// lines returns a text of parley as it was before an editor or a mail program saved it with a byte order mark or other line ends.
func lines(b []byte) []byte {
	return bytes.ReplaceAll(bytes.TrimPrefix(b, []byte(bom)), []byte("\r\n"), []byte("\n"))
}

// Saved returns a checkpoint as it was signed, from a file that an editor or a mail program has saved with a byte order mark,
// other line ends, or another number of them at the end.
func Saved(checkpoint []byte) []byte {
	return append(bytes.TrimRight(lines(checkpoint), "\n"), '\n')
}

// lossLine has the cause of a loss, its event, its beginning and its end, and whether the beginning is an estimate.
const lossLine = "loss %s %d %d %d %t"

func (c Checkpoint) text() string {
	text := fmt.Appendf(nil, "%s\n%d\n%s\n", c.Origin, c.Size, base64.StdEncoding.EncodeToString(c.Root[:]))
	for _, l := range c.Losses {
		text = fmt.Appendf(text, lossLine+"\n", l.Cause, uint64(l.Event), int64(l.Since), int64(l.Until), l.Noticed)
	}
	return string(text)
}

// OpenCheckpoint reads a signed checkpoint. All verifiers must have signed it. The first is the pool's own, and its
// name must be the origin. Every signature by one of them must be valid. Those of other keys are ignored.
func OpenCheckpoint(signed []byte, verifiers ...note.Verifier) (Checkpoint, error) {
	if len(verifiers) == 0 {
		return Checkpoint{}, fmt.Errorf("no public key was given to check the checkpoint with")
	}
	if len(signed) > MaxCheckpoint {
		return Checkpoint{}, fmt.Errorf("the checkpoint has %d bytes; the maximum is %d", len(signed), MaxCheckpoint)
	}
	n, err := note.Open(signed, note.VerifierList(verifiers...))
	var unknown *note.UnverifiedNoteError
	var invalid *note.InvalidSignatureError
	switch {
	case errors.As(err, &unknown):
		var by []string
		for _, s := range unknown.Note.UnverifiedSigs {
			by = append(by, keyName(s.Name, s.Hash))
		}
		return Checkpoint{}, fmt.Errorf("%w %s, but with %s", ErrOtherKey, keyName(verifiers[0].Name(), verifiers[0].KeyHash()), strings.Join(by, " and "))
	case errors.As(err, &invalid):
		return Checkpoint{}, fmt.Errorf("the checkpoint was altered after it was signed, so its signature by %s is not valid", keyName(invalid.Name, invalid.Hash))
	case isAmbiguousKey(err):
		return Checkpoint{}, errors.New("the same public key was given twice; give a witness's own key")
	case err != nil:
		return Checkpoint{}, errors.New("this is not a signed checkpoint as `parley log checkpoint` prints it")
	}
	for _, v := range verifiers {
		ok := false
		for _, s := range n.Sigs {
			ok = ok || s.Name == v.Name() && s.Hash == v.KeyHash()
		}
		if !ok {
			return Checkpoint{}, fmt.Errorf("the checkpoint is not signed by %s", keyName(v.Name(), v.KeyHash()))
		}
	}
	c, err := ParseCheckpoint(n.Text)
	if err != nil {
		return c, err
	}
	if c.Origin != verifiers[0].Name() {
		return Checkpoint{}, fmt.Errorf("the checkpoint is from the log %q, but the key belongs to %q", c.Origin, verifiers[0].Name())
	}
	for line := range strings.Lines(string(signed[len(n.Text)+1:])) {
		if err := checkSignature(n.Text, line, verifiers); err != nil {
			return Checkpoint{}, err
		}
	}
	return c, nil
}

// OpenAny reads a checkpoint that one of a pool's keys has signed. by is the index of that key.
func OpenAny[V note.Verifier](signed []byte, keys []V) (c Checkpoint, by int, err error) {
	for i, v := range keys {
		c, e := OpenCheckpoint(signed, v)
		if e == nil {
			return c, i, nil
		}
		if err == nil || !errors.Is(e, ErrOtherKey) {
			err = e
		}
	}
	return Checkpoint{}, 0, err
}

// checkSignature checks one signature line of a note, because note.Open checks only the first one of each key.
func checkSignature(text, line string, verifiers []note.Verifier) error {
	n, err := note.Open([]byte(text+"\n"+line), note.VerifierList(verifiers...))
	var unknown *note.UnverifiedNoteError
	if errors.As(err, &unknown) {
		n, err = unknown.Note, nil
	}
	if err != nil {
		return err
	}
	for _, s := range append(n.Sigs, n.UnverifiedSigs...) {
		if _, err := base64.StdEncoding.Strict().DecodeString(s.Base64); err != nil {
			return fmt.Errorf("the signature of %s on the checkpoint is not valid: %w", s.Name, err)
		}
	}
	return nil
}

// ParseCheckpoint reads the text of a checkpoint whose signatures were checked before.
func ParseCheckpoint(text string) (Checkpoint, error) {
	lines := strings.Split(text, "\n")
	if len(lines) < 4 || lines[len(lines)-1] != "" {
		return Checkpoint{}, fmt.Errorf("the checkpoint does not have the three lines origin, size and hash")
	}
	c := Checkpoint{Origin: lines[0]}
	var err error
	if c.Size, err = strconv.ParseInt(lines[1], 10, 64); err != nil || c.Size < 0 || lines[1] != strconv.FormatInt(c.Size, 10) {
		return Checkpoint{}, fmt.Errorf("the checkpoint has the size %q, which is not a number of events", lines[1])
	}
	if c.Root, err = tlog.ParseHash(lines[2]); err != nil {
		return Checkpoint{}, fmt.Errorf("the checkpoint has no valid hash: %w", err)
	}
	for _, line := range lines[3 : len(lines)-1] {
		var l verdict.Loss
		if _, err := fmt.Sscanf(line, lossLine, &l.Cause, &l.Event, &l.Since, &l.Until, &l.Noticed); err != nil {
			return Checkpoint{}, fmt.Errorf("the checkpoint has a line after origin, size and hash that names no loss")
		}
		c.Losses = append(c.Losses, l)
	}
	// Base64 has spare bits at its end that decoding ignores, so compare with what we would write.
	if text != c.text() {
		return Checkpoint{}, fmt.Errorf("the checkpoint was changed after it was signed")
	}
	return c, nil
}

// SizeOf returns the size of a checkpoint without checking its signatures.
func SizeOf(signed []byte) (int64, error) {
	lines := strings.SplitN(string(signed), "\n", 4)
	if len(lines) == 4 {
		if n, err := strconv.ParseInt(lines[1], 10, 64); err == nil && n > 0 {
			return n, nil
		}
	}
	return 0, fmt.Errorf("this is not a checkpoint, such as `parley log checkpoint` prints")
}

// isAmbiguousKey reports whether two verifiers have the same key. Package note does not export the type of this error.
func isAmbiguousKey(err error) bool {
	return err != nil && strings.HasPrefix(err.Error(), "ambiguous key")
}
