package ediscovery

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof"
	"parley/internal/export/disclosure"
)

// withPage writes a case with its page, one file after the other. The page follows from the finished case, so that is kept on the
// disk meanwhile. What can leave at once does.
func (p *Prover) withPage(ctx context.Context, c *disclosure.Case) (made disclosure.Written, err error) {
	key, err := p.public(c.Key)
	if err != nil {
		return made, err
	}
	kept, err := newSpool(p.Spool())
	if err != nil {
		return made, err
	}
	defer func() { err = errors.Join(err, kept.Close()) }()
	out := c.Out
	c.WithPage, c.Out = true, func(name string, piece []byte) error {
		if err := kept.add(name, piece); err != nil || !c.Unbroken(name) {
			return err
		}
		return out(proof.PageDir+"/"+name, piece)
	}
	if made, err = c.Write(ctx, p.logFor(c)); err != nil {
		return made, err
	}
	buffer := make([]byte, disclosure.Piece/16)
	send := func(name string, content io.Reader) error {
		for {
			n, err := content.Read(buffer)
			if err != nil && err != io.EOF {
				return err
			}
			if failed := errors.Join(ctx.Err(), out(name, buffer[:n])); failed != nil || err == io.EOF {
				return failed
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(kept.files)) {
		if !c.Unbroken(name) && path.Dir(name) != proof.SharedDir && name != proof.FileTexts {
			if err := send(proof.PageDir+"/"+name, kept.reader(name)); err != nil {
				return made, err
			}
		}
	}
	return made, proof.WritePage(&passing{kept, func(piece []byte) error {
		return errors.Join(ctx.Err(), out(proof.PageDir+"/"+proof.FileTexts, piece))
	}}, key, c.Key, send)
}

// passing passes the file texts on while it is read for the first time. The check reads it to its end, and takes long enough that
// a proxy would give up a silent download.
type passing struct {
	*spool
	texts func(piece []byte) error
}

// Open implements fs.FS.
func (p *passing) Open(name string) (fs.File, error) {
	if name != proof.FileTexts || p.texts == nil {
		return p.spool.Open(name)
	}
	f, to := p.reader(name), writer(p.texts)
	f.Reader, p.texts = io.TeeReader(f.Reader, to), nil
	return f, to(nil) // an empty file exists too
}

type writer func([]byte) error

func (w writer) Write(b []byte) (int, error) { return len(b), w(b) }

// public returns the public key of one that this node signs with.
func (p *Prover) public(of note.Signer) (note.Verifier, error) {
	held, err := p.Keys.Held()
	for _, text := range held {
		if v, err := note.NewVerifier(text); err == nil && v.Name() == of.Name() && v.KeyHash() == of.KeyHash() {
			return v, nil
		}
	}
	return nil, errors.Join(fmt.Errorf("the public key of the one that signs: %w", fs.ErrNotExist), err)
}
