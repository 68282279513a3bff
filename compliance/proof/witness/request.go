// Package witness lets an independent organisation countersign a pool's checkpoints, so that the pool cannot have two
// histories. A witness remembers the last checkpoint that it signed. It signs another one only with a proof that the
// log still begins with what it signed before.
//
// The formats are those of C2SP: requests follow tlog-witness (add-checkpoint), and signatures follow tlog-cosignature
// (cosignature/v1). So parley can use other witnesses, and this witness can sign for other logs.
//
// The witness syncs the checkpoint to disk before it returns the signature. If the stored checkpoint is damaged or
// missing, the witness returns an error and signs nothing.
package witness

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/tlog"

	"parley/compliance/proof"
)

// Limits of a request (tlog-witness): a proof has at most 63 hashes.
const (
	maxProof   = 63
	MaxRequest = proof.MaxCheckpoint + 4<<10 // bytes
)

// Request asks for a cosignature.
type Request struct {
	Old        int64 // size of the checkpoint at which the proof starts; 0: none
	Proof      tlog.TreeProof
	Checkpoint []byte // signed note
}

// EncodeRequest returns the body of add-checkpoint: the size at which the proof starts (0: none), its hashes in base64,
// and the signed checkpoint.
func EncodeRequest(old int64, proof []string, checkpoint []byte) []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "old %d\n", old)
	for _, h := range proof {
		fmt.Fprintln(&b, h)
	}
	b.WriteByte('\n')
	b.Write(checkpoint)
	return b.Bytes()
}

// ErrRequest says that a request has an invalid format.
var ErrRequest = errors.New("this is not a request for a cosignature")

// ParseRequest reads the body of add-checkpoint.
func ParseRequest(b []byte) (*Request, error) {
	if len(b) > MaxRequest {
		return nil, fmt.Errorf("%w: it has %d bytes; the maximum is %d", ErrRequest, len(b), MaxRequest)
	}
	head, rest, ok := bytes.Cut(b, []byte("\n\n"))
	lines := strings.Split(string(head), "\n")
	size, isOld := strings.CutPrefix(lines[0], "old ")
	if !ok || !isOld || len(lines) > 1+maxProof || len(rest) > proof.MaxCheckpoint {
		return nil, ErrRequest
	}
	r := &Request{Checkpoint: rest}
	var err error
	if r.Old, err = strconv.ParseInt(size, 10, 64); err != nil || r.Old < 0 || size != strconv.FormatInt(r.Old, 10) {
		return nil, fmt.Errorf("%w: the size is %q", ErrRequest, size)
	}
	for _, l := range lines[1:] {
		h, err := base64.StdEncoding.Strict().DecodeString(l)
		if err != nil || len(h) != tlog.HashSize {
			return nil, fmt.Errorf("%w: the hash is %q", ErrRequest, l)
		}
		r.Proof = append(r.Proof, tlog.Hash(h))
	}
	return r, nil
}
