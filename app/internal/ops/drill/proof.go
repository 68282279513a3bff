package drill

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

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

// proofNamesRecovery exports the room. The proof must verify, and tell its recipient that events may be lost.
func (r *run) proofNamesRecovery() error {
	key, err := r.publicKey()
	if err != nil {
		return err
	}
	dir := filepath.Join(r.pool.sandbox.Dir(), "export-"+rand.Text())
	if err := r.verb("case", "export", "--format", "jsonl", "--room", r.pool.room, "--out", dir); err != nil {
		return err
	}
	rep, err := proof.Verify(os.DirFS(dir), nil, key)
	if err != nil {
		return err
	}
	v := rep.Verdict()
	if len(v.Findings) > 0 {
		return fmt.Errorf("the proof of an export fails: %s", v.Findings[0])
	}
	if !v.Has(verdict.Recovery) {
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
