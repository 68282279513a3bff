package backup

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"filippo.io/age"

	"parley/internal/base/class"
	"parley/internal/text/userinput"
)

// ScryptWorkFactor is the logarithm of the cost of trying a passphrase: age's default, about a second.
// Only tests lower it.
var ScryptWorkFactor = 18

// Lock encrypts files, in the age format (https://age-encryption.org/v1).
//
// To try a passphrase takes a second, so it encrypts only a random key, which is the same for all files of a backup. Each
// file has a copy of this sealed key.
type Lock struct {
	recipients []age.Recipient
	passphrase string // "": the recipients are public keys of the user
	sealed     []byte // the key for the recipients, encrypted with the passphrase
	mark       string // for Header.Recipients
}

// Key decrypts files. nil: there is none.
type Key struct {
	identities []age.Identity
	sealed     []byte       // the sealed key that was opened last
	opened     age.Identity // its content
}

func passphrase(file string) (string, error) {
	p, err := userinput.FirstLine(file)
	if err == nil && p == "" {
		err = fmt.Errorf("the first line of %s is empty; write the passphrase there", file)
	}
	return p, err
}

// NewLock returns a lock for a file with a passphrase, or for public keys (age1…). It returns nil if both are empty.
func NewLock(passphraseFile string, recipients []string) (*Lock, error) {
	if passphraseFile != "" {
		p, err := passphrase(passphraseFile)
		if err != nil {
			return nil, err
		}
		return &Lock{passphrase: p}, nil
	}
	var l Lock
	for _, text := range recipients {
		//nolint:staticcheck // keys that earlier releases accepted must still work
		all, err := age.ParseRecipients(strings.NewReader(text))
		if err != nil {
			return nil, fmt.Errorf("%q is not a public key of age (age1…): %w", text, err)
		}
		l.recipients = append(l.recipients, all...)
	}
	if len(l.recipients) == 0 {
		return nil, nil
	}
	sum := sha256.Sum256([]byte(strings.Join(slices.Sorted(slices.Values(recipients)), " ")))
	l.mark = hex.EncodeToString(sum[:8])
	return &l, nil
}

// replaces reports whether the lock is for other recipients than an encrypted file is known to be. l and last may be nil.
func (l *Lock) replaces(last *Part) bool {
	return l != nil && last != nil && l.mark != "" && (last.SealedKey > 0 || last.Recipients != "" && last.Recipients != l.mark)
}

// NewKey returns the key for a file with a passphrase, or for a file with private keys of age-keygen. It returns nil
// if both are empty.
func NewKey(passphraseFile, identityFile string) (*Key, error) {
	switch {
	case passphraseFile != "":
		p, err := passphrase(passphraseFile)
		if err != nil {
			return nil, err
		}
		return passphraseKey(p)
	case identityFile != "":
		f, err := os.Open(identityFile)
		if err != nil {
			return nil, err
		}
		defer f.Close() //nolint:errcheck // it was only read
		ids, err := age.ParseIdentities(f)
		if err != nil {
			return nil, fmt.Errorf("%s has no private keys of age-keygen: %w", identityFile, err)
		}
		return &Key{identities: ids}, nil
	}
	return nil, nil
}

func passphraseKey(passphrase string) (*Key, error) {
	id, err := age.NewScryptIdentity(passphrase)
	if err != nil {
		return nil, err
	}
	return &Key{identities: []age.Identity{id}}, nil
}

// prepare makes the lock ready for the files of a run. They have the key of the encrypted file that they continue; last is
// its name, "" if there is none. It fails if the passphrase does not open that file.
func (l *Lock) prepare(st store, last string) error {
	if l.passphrase == "" {
		return nil
	}
	if last != "" {
		key, err := passphraseKey(l.passphrase)
		if err != nil {
			return err
		}
		if err := key.fits(st, last); err != nil {
			return err
		}
		if id, ok := key.opened.(*age.HybridIdentity); ok {
			l.recipients, l.sealed = []age.Recipient{id.Recipient()}, key.sealed
			return nil
		}
	}
	id, err := age.GenerateHybridIdentity()
	if err != nil {
		return err
	}
	r, err := age.NewScryptRecipient(l.passphrase)
	if err != nil {
		return err
	}
	r.SetWorkFactor(ScryptWorkFactor)
	var sealed bytes.Buffer
	w, err := age.Encrypt(&sealed, r)
	if err != nil {
		return err
	}
	if _, err := io.WriteString(w, id.String()); err != nil {
		return err
	}
	if err := w.Close(); err != nil {
		return err
	}
	l.recipients, l.sealed = []age.Recipient{id.Recipient()}, sealed.Bytes()
	return nil
}

func (l *Lock) encrypt(w io.Writer) (io.WriteCloser, error) { return age.Encrypt(w, l.recipients...) }

// ErrKey says that a file needs another key.
var ErrKey = errors.New("wrong key")

// decrypt returns the content of an encrypted file after its header. sealed is the key in the header, if there is one.
func (k *Key) decrypt(name string, sealed []byte, r io.Reader) (io.Reader, error) {
	if k == nil {
		return nil, fmt.Errorf("%s is encrypted: give its passphrase with --passphrase-file FILE, or its private key with --identity FILE", name)
	}
	if len(sealed) == 0 {
		return open(name, r, k.identities...)
	}
	if !bytes.Equal(sealed, k.sealed) {
		in, err := open(name, bytes.NewReader(sealed), k.identities...)
		if err != nil {
			return nil, err
		}
		text, err := io.ReadAll(in)
		if err != nil {
			return nil, damagedBy(name, err)
		}
		id, err := age.ParseHybridIdentity(string(text))
		if err != nil {
			return nil, damagedBy(name, err)
		}
		k.sealed, k.opened = sealed, id
	}
	return open(name, r, k.opened)
}

func open(name string, r io.Reader, identities ...age.Identity) (io.Reader, error) {
	out, err := age.Decrypt(r, identities...)
	var none *age.NoIdentityMatchError
	switch {
	case errors.As(err, &none):
		return nil, class.Errorf(ErrKey, "%s was encrypted with another passphrase or key; give that one. The file of --identity may have several keys", name)
	case err != nil:
		return nil, damagedBy(name, err)
	}
	return out, nil
}

// fits checks that the key opens a file.
func (k *Key) fits(st store, name string) error {
	f, err := st.open(name)
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // it was only read
	h, _, err := headerOf(f, name)
	if err != nil {
		return err
	}
	_, err = h.decrypt(bufio.NewReader(f), name, k)
	return err
}
