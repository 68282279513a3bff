package drill

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/app/internal/pooldir"
	"parley/compliance/proof"
	"parley/internal/export/verdict"
)

// proveArchive checks a proof as parley-verify does, with nothing but its directory and the pool's public key. Then it alters a message
// in the proof's copy of the archive, which must be found.
func (r *run) proveArchive() error {
	key, err := r.publicKey()
	if err != nil {
		return err
	}
	return r.withArchive(func(a archive) error {
		a.dir += "-proof"
		if err := r.verb("feed", "prove", "--feed", a.feed, "--out", a.dir); err != nil {
			return err
		}
		rep, err := proof.Verify(os.DirFS(a.dir), nil, key)
		if err != nil {
			return err
		}
		if len(rep.Findings) > 0 {
			return fmt.Errorf("the proof of an unchanged archive fails: %s: %s", rep.Findings[0].Where, rep.Findings[0].What)
		}
		r.note("", "%d files with the events %d to %d are proven with the pool's public key alone", rep.Files, rep.First, rep.Last)
		if err := alter(a, r.crowd.name); err != nil {
			return err
		}
		if rep, err = proof.Verify(os.DirFS(a.dir), nil, key); err != nil {
			return err
		}
		if len(rep.Findings) == 0 {
			return errors.New("an archive with an altered message passes as proven")
		}
		r.note("", "one altered letter is found: %s: %s", rep.Findings[0].Where, rep.Findings[0].What)
		return nil
	})
}

// publicKey returns the key with which recipients check the pool's proofs.
func (r *run) publicKey() (note.Verifier, error) {
	public, err := os.ReadFile(filepath.Join(r.pool.o.Dir.Dir, pooldir.VerifyFile))
	if err != nil {
		return nil, err
	}
	return note.NewVerifier(strings.TrimSpace(string(public)))
}

// exportRoom exports the room's messages since a time, or all of them. It returns the verdict of the proof, which must
// verify, and whether it warns of left-out nodes.
func (r *run) exportRoom(since time.Time) (v verdict.Verdict, warned bool, err error) {
	key, err := r.publicKey()
	if err != nil {
		return v, false, err
	}
	dir := filepath.Join(r.pool.sandbox.Dir(), "export-"+rand.Text())
	args := []string{"case", "export", "--format", "jsonl", "--room", r.pool.room, "--out", dir}
	if !since.IsZero() {
		args = append(args, "--since", since.UTC().Format(time.RFC3339Nano))
	}
	if err := r.verb(args...); err != nil {
		return v, false, err
	}
	rep, err := proof.Verify(os.DirFS(dir), nil, key)
	if err != nil {
		return v, false, err
	}
	if v = rep.Verdict(); len(v.Findings) > 0 {
		return v, false, fmt.Errorf("the proof of an export fails: %s", v.Findings[0])
	}
	isOfLeftOut := func(l verdict.Loss) bool { return l.IsSuspected() && l.Cause == verdict.Recovery }
	return v, slices.ContainsFunc(rep.Checkpoint.Losses, isOfLeftOut), nil
}

// exportWarns checks that the recipient of an export hears of the left-out nodes that have not returned.
func (r *run) exportWarns() error {
	_, warned, err := r.exportRoom(time.Time{})
	if err != nil {
		return err
	}
	if !warned {
		return errors.New("an export does not warn that the nodes that the recovery left out may have further messages")
	}
	r.note("", "an export warns that the lost site may have further messages")
	return nil
}

// proofNamesRecovery checks that the proof for the time since some moment tells its recipient that events may be lost.
// All nodes must be back.
func (r *run) proofNamesRecovery(since time.Time) error {
	v, warned, err := r.exportRoom(since)
	switch {
	case err != nil:
		return err
	case warned:
		return errors.New("an export warns of left-out nodes although they are back")
	case !v.Has(verdict.Recovery):
		return fmt.Errorf("the proof of an export does not name the recovery: %s", v.Summary)
	}
	r.note("", "the proof of an export verifies, and names the recovery")
	return nil
}

// alter changes one letter of a text in an archive.
func alter(a archive, text string) error {
	files, err := a.files()
	if err != nil {
		return err
	}
	for _, file := range files {
		b, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if i := bytes.Index(b, []byte(text)); i >= 0 {
			b[i]++
			return errors.Join(os.Remove(file), os.WriteFile(file, b, 0o600)) // the file may be read-only
		}
	}
	return errors.New("the proof has no message of the drill")
}
