package ediscovery

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"parley/app/internal/apiclient"
	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/text/userinput"
	"parley/log/event"
)

// Continues returns an error if the log of a checkpoint does not begin with the log of an earlier checkpoint, which is
// in a file. hashes is the consistency proof (RFC 6962) that the node returned for the size of the earlier checkpoint.
// The node does not know the earlier root, so it cannot check that itself. Continues does not check signatures.
func Continues(file string, hashes []tlog.Hash, checkpoint []byte) error {
	text, err := userinput.File(file)
	if err != nil {
		return fmt.Errorf("cannot read the checkpoint: %w", err)
	}
	earlier, err := parse([]byte(text))
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	c, err := parse(checkpoint)
	if err != nil {
		return fmt.Errorf("read the answer of the node: %w", err)
	}
	if tlog.CheckTree(hashes, c.Size, c.Root, earlier.Size, earlier.Root) != nil {
		return otherLog(file, earlier.Size)
	}
	return nil
}

// otherLog is the error for a checkpoint whose events the log does not begin with.
func otherLog(file string, size int64) error {
	return fmt.Errorf("%s is a checkpoint of %d events, but the log does not begin with these events: the checkpoint is of another pool, or this pool was put back to an older copy "+
		"and continued from there. Keep the checkpoint: it shows that events were lost or changed, unless the file itself was altered (`parley log verify --checkpoint FILE --key pool.vkey` finds that)", file, size)
}

// contains returns an error if the events of a proof, which are in a file, are not those of a signed log.
func contains(c proof.Checkpoint, p *proof.Proof, entries string) error {
	f, err := os.Open(entries)
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // read only
	return p.Under(c, f)
}

// open reads the checkpoint in a file, as it was signed. One of the keys must have signed it, or, if there are none, a key that the
// pool used for a log of that size.
func open(ctx context.Context, c *apiclient.Client, file string, keys []note.Verifier) (signed []byte, opened proof.Checkpoint, err error) {
	text, err := userinput.File(file)
	if err != nil {
		return nil, opened, fmt.Errorf("cannot read the checkpoint: %w", err)
	}
	signed = proof.Saved([]byte(text))
	size, err := proof.SizeOf(signed)
	if err != nil {
		return nil, opened, fmt.Errorf("%s: %w", file, err)
	}
	if len(keys) == 0 {
		if keys, err = keysFor(ctx, c, size); err != nil {
			return nil, opened, fmt.Errorf("get the pool's keys, to check %s: %w; give the public key with --key FILE", file, err)
		}
	}
	if len(keys) == 0 {
		return nil, opened, fmt.Errorf("%s: the pool has no key to check the checkpoint with; give the public key with --key FILE", file)
	}
	opened, _, err = proof.OpenAny(signed, keys)
	switch {
	case errors.Is(err, proof.ErrOtherKey):
		return nil, opened, fmt.Errorf("%s: %w; if that is a key of this pool too, give it with --key FILE", file, err)
	case err != nil:
		return nil, opened, fmt.Errorf("%s: %w", file, err)
	}
	return signed, opened, nil
}

// keysFor returns the keys with which the pool may have signed a log of a size.
func keysFor(ctx context.Context, c *apiclient.Client, size int64) (out []note.Verifier, err error) {
	var all []objects.Key
	if err := c.Do(ctx, apiclient.Get(nil, "keys"), &all); err != nil {
		return nil, err
	}
	for _, k := range all {
		ended := func(at event.Offset) bool { return at != 0 && uint64(size) >= uint64(at) }
		if k.State == objects.KeyReady || ended(k.Until) || ended(k.RevokedFrom) {
			continue
		}
		v, err := note.NewVerifier(k.Key)
		if err != nil {
			return nil, fmt.Errorf("read the answer of the node: key %q: %w", k.Key, err)
		}
		out = append(out, v)
	}
	return out, nil
}

func parse(signed []byte) (proof.Checkpoint, error) {
	text, _, _ := strings.Cut(string(proof.Saved(signed)), "\n\n")
	return proof.ParseCheckpoint(text + "\n")
}

// continues is Continues for a proof; file is "" if there is no earlier checkpoint.
func continues(file string, p *proof.Proof, checkpoint []byte) error {
	if file == "" {
		return nil
	}
	if p.Since == nil {
		return errors.New("the node did not say whether the log continues the earlier checkpoint; ask another node")
	}
	return Continues(file, p.Since.Consistency, checkpoint)
}

// Checkpoint gets a new checkpoint. If since names the file of an earlier one, it returns the size of that too, and checks that the
// log continues it.
func Checkpoint(ctx context.Context, c *apiclient.Client, since string) (out adminapi.LogCheckpoint, old int64, err error) {
	q := url.Values{}
	if since != "" {
		if old, err = SizeOf(since); err != nil {
			return out, 0, err
		}
		q.Set("since", strconv.FormatInt(old, 10))
	}
	if err := c.Do(ctx, apiclient.Get(q, "checkpoint"), &out); err != nil || since == "" {
		return out, 0, err
	}
	hashes := make([]tlog.Hash, len(out.Consistency))
	for i, text := range out.Consistency {
		if hashes[i], err = tlog.ParseHash(text); err != nil {
			return out, 0, fmt.Errorf("read the answer: %w", err)
		}
	}
	return out, old, Continues(since, hashes, []byte(out.Checkpoint))
}
