package ediscovery

import (
	"errors"
	"fmt"
	"slices"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/internal/base/class"
	"parley/internal/text/userinput"
	"parley/log/event"
)

// Kept is a checkpoint that somebody kept outside of the pool.
type Kept struct {
	File string
	proof.Checkpoint
}

// ReadKeys reads public keys of a pool.
func ReadKeys(files []string) (out []note.Verifier, err error) {
	for _, name := range files {
		text, err := userinput.File(name)
		if err != nil {
			return nil, fmt.Errorf("cannot read the public key: %w", err)
		}
		v, err := note.NewVerifier(userinput.Trim(text))
		if err != nil {
			return nil, fmt.Errorf("%s is not a public key of a pool, such as pool.vkey", name)
		}
		out = append(out, v)
	}
	return out, nil
}

// ReadKept reads checkpoints. If there are keys, one of them must have signed each.
func ReadKept(files, keys []string) (out []Kept, err error) {
	verifiers, err := ReadKeys(keys)
	if err != nil {
		return nil, err
	}
	for _, name := range files {
		text, err := userinput.File(name)
		if err != nil {
			return nil, fmt.Errorf("cannot read the checkpoint: %w", err)
		}
		c, err := openKept(proof.Saved([]byte(text)), verifiers)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if c.Size == 0 {
			return nil, fmt.Errorf("%s is a checkpoint of an empty log and proves nothing; use a later one", name)
		}
		out = append(out, Kept{name, c})
	}
	return out, nil
}

func openKept(signed []byte, verifiers []note.Verifier) (c proof.Checkpoint, err error) {
	if len(verifiers) == 0 {
		var unverified *note.UnverifiedNoteError
		if _, err := note.Open(signed, nil); !errors.As(err, &unverified) {
			return c, errors.New("this is not a signed checkpoint, such as `parley log checkpoint` prints")
		}
		return proof.ParseCheckpoint(unverified.Note.Text)
	}
	c, _, err = proof.OpenAny(signed, verifiers)
	return c, err
}

// Sizes returns the sizes of checkpoints.
func Sizes(k []Kept) (out []int64) {
	for _, c := range k {
		out = append(out, c.Size)
	}
	return out
}

// Continued compares the checkpoints with the beginnings of a log. An error is of class event.ErrCorrupt.
func Continued(k []Kept, trees []adminapi.Tree) error {
	for _, c := range k {
		i := slices.IndexFunc(trees, func(t adminapi.Tree) bool { return t.Size == c.Size })
		switch {
		case i < 0:
			return fmt.Errorf("the log cannot be compared with the checkpoint %s, because the node did not send the hash of the first %d events. Ask another node", c.File, c.Size)
		case trees[i].Root == "":
			return class.Errorf(event.ErrCorrupt, "the log has fewer events than the checkpoint %s (%s, %d events): events were cut off, or the pool was put back to an older state",
				c.File, c.Origin, c.Size)
		case trees[i].Root != c.Root.String():
			return class.Errorf(event.ErrCorrupt, "the log does not continue the checkpoint %s (%s, %d events): at least one of these events is different now. It was altered, "+
				"or the pool was put back to an older state and continued from there", c.File, c.Origin, c.Size)
		}
	}
	return nil
}
