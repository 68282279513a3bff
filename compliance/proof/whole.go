package proof

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"strings"

	"golang.org/x/mod/sumdb/note"
)

// The Merkle tree shows that the events in the file context are those of the log, but not that none is missing there. So the
// pool signs a case as a whole: the hashes of proof.json, which has those of the files, and of context. The signature is one
// more line of the checkpoint, under a name of its own, which other programs ignore.

// signsCase is the end of the name in the line.
const signsCase = "/case"

// NewContextHash returns the hash that SignFiles needs of each file.
func NewContextHash() hash.Hash { return sha256.New() }

// SignFiles adds the signature of a case or a report to its signed checkpoint. files has the hashes of its files, from
// NewContextHash.
func SignFiles(checkpoint, proof []byte, files map[string]hash.Hash, by note.Signer) ([]byte, error) {
	return addSignature(checkpoint, signsCase, caseText(proof, files), by)
}

// addSignature adds a line to a signed checkpoint. Its name is that of the key with a suffix.
func addSignature(checkpoint []byte, suffix string, text []byte, by note.Signer) ([]byte, error) {
	sig, err := by.Sign(text)
	if err != nil {
		return nil, fmt.Errorf("cannot sign the proof: %w", err)
	}
	encoded := base64.StdEncoding.EncodeToString(append(binary.BigEndian.AppendUint32(nil, by.KeyHash()), sig...))
	return fmt.Appendf(bytes.Clone(checkpoint), "— %s%s %s\n", by.Name(), suffix, encoded), nil
}

// signatures returns the values of the lines that addSignature has added with a suffix.
func signatures(checkpoint []byte, suffix string, by note.Verifier) (values []string) {
	for line := range strings.Lines(string(checkpoint)) {
		if value, ok := strings.CutPrefix(strings.TrimSuffix(line, "\n"), "— "+by.Name()+suffix+" "); ok {
			values = append(values, value)
		}
	}
	return values
}

// isSignatureOf reports whether the value of such a line is a key's signature of a text.
func isSignatureOf(value string, text []byte, by note.Verifier) bool {
	sig, err := base64.StdEncoding.Strict().DecodeString(value)
	return err == nil && len(sig) >= 4 && binary.BigEndian.Uint32(sig) == by.KeyHash() && by.Verify(text, sig[4:])
}

// caseText returns what is signed. A file that does not exist counts as empty.
func caseText(proof []byte, files map[string]hash.Hash) []byte {
	head, sum := headOf(proof), sha256.Sum256(proof)
	text := fmt.Appendf(nil, "%s\n%s\n", head.Format, base64.StdEncoding.EncodeToString(sum[:]))
	for _, name := range head.signedFiles() {
		h := files[name]
		if h == nil {
			h = NewContextHash()
		}
		text = fmt.Appendf(text, "%s\n", base64.StdEncoding.EncodeToString(h.Sum(nil)))
	}
	return text
}

// hash returns the hash of a file for the signature; nil if it does not exist.
func (v *verifier) hash(name string) (hash.Hash, error) {
	f, err := v.dir.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	h := NewContextHash()
	if name == FileKeys || name == FileReport { // it was read before, so it is small
		b, err := io.ReadAll(f)
		h.Write(lines(b))
		return h, errors.Join(err, f.Close())
	}
	_, err = io.Copy(h, f)
	return h, errors.Join(err, f.Close())
}

// whole checks the signature of a case, or of the report on a wall, by the key that signed its checkpoint. Every release that exports cases signs them.
func (v *verifier) whole(checkpoint, proof []byte) (err error) {
	by, what := v.chain[len(v.chain)-1], "export"
	if v.proof.Case == nil {
		what = "report"
	}
	for _, signature := range signatures(checkpoint, signsCase, by) {
		names, files := v.proof.signedFiles(), map[string]hash.Hash{}
		for _, name := range names {
			if files[name], err = v.hash(name); err != nil {
				return err
			}
		}
		text := caseText(proof, files)
		if !isSignatureOf(signature, text, by) {
			v.find(FileProof, "it, or the file %s, was changed after the pool wrote the %s", strings.Join(names, " or "), what)
		}
		v.report.Said.Signed, v.signedText = true, text
		v.listsLosses = v.proof.Has(featureLosses) || hasLossesSignature(checkpoint, text, by)
	}
	if !v.report.Said.Signed {
		v.find(FileCheckpoint, "lacks the pool's signature of the %[1]s, the line with %[2]s%[3]s. Without it, nothing shows that the %[1]s is as it was exported", what, by.Name(), signsCase)
	}
	return nil
}
