package backup

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"filippo.io/age"

	"parley/app/internal/config"
)

func TestCopyOfAPoolWithAKeyIsEncrypted(t *testing.T) {
	defer func(was int) { ScryptWorkFactor = was }(ScryptWorkFactor)
	ScryptWorkFactor = 10
	file := func(text string) string {
		name := filepath.Join(t.TempDir(), "key")
		if err := os.WriteFile(name, []byte(text+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	key := func(passphraseFile, identityFile string) *Key {
		k, err := NewKey(passphraseFile, identityFile)
		if err != nil {
			t.Fatal(err)
		}
		return k
	}
	identity, err := age.GenerateHybridIdentity()
	if err != nil {
		t.Fatal(err)
	}
	secret, wrong := file("correct horse"), key(file("wrong horse"), "")
	const text = "who has reported it"
	broken := errors.New("the shared files are away")
	for name, c := range map[string]struct {
		pool config.Backup
		key  *Key
	}{
		"passphrase": {config.Backup{PassphraseFile: secret}, key(secret, "")},
		"recipients": {config.Backup{Recipients: []string{identity.Recipient().String()}},
			key("", file(identity.String()))},
	} {
		for _, failure := range []error{nil, broken} {
			var sent, got bytes.Buffer
			get := func(w io.Writer) error {
				return lockCopy(&c.pool, io.MultiWriter(&sent, w), func(w io.Writer) error {
					_, err := io.WriteString(w, text)
					return errors.Join(err, failure)
				})
			}
			if err := unlockCopy(c.key, get, &got); !errors.Is(err, failure) || got.String() != text {
				t.Errorf("%s: the key opens %q, %v; want the error %v", name, &got, err, failure)
			}
			if bytes.Contains(sent.Bytes(), []byte(text)) {
				t.Errorf("%s: the node sends plain text", name)
			}
			if err := unlockCopy(wrong, get, io.Discard); failure == nil && !errors.Is(err, ErrKey) {
				t.Errorf("%s: another key: %v", name, err)
			}
		}
	}
}
